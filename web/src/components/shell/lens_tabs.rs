//! The tabs of the views.

use std::cell::Cell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use ringside_language::text;
use ringside_viewer::LayoutMessage;
use ringside_viewer::state::lens::Lens;
use yew::prelude::*;

use super::menus::{MORE_MENU, more};
use crate::components::widgets::focus;
use crate::keys;
use crate::keys::{KeyScope, Navigation};
use crate::runtime::{Runtime, use_runtime};

/// The id of the element that shows the open view.
pub(crate) const LENS_BODY: &str = "lens-body";

/// The props of `LensTabs`.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The open view.
    pub(crate) lens: Lens,
}

/// A tab for each of the main views and for the open view, and a menu with everything else.
#[component]
pub(crate) fn LensTabs(props: &Props) -> Html {
    let (runtime, shown) = (use_runtime(), props.lens);
    // An arrow key can move the focus to a tab that is rendered only once its view is open.
    let wanted = use_memo((), |()| Cell::new(None));
    use_effect({
        let wanted = wanted.clone();
        move || {
            if wanted.get() == Some(shown) {
                wanted.set(None);
                focus_on(shown.tab_id());
            }
        }
    });
    let has_tab = |(lens, place): &(Lens, usize)| *place < Lens::IN_ROW || *lens == shown;
    let tab = |lens: Lens| {
        let chosen = lens == shown;
        let on_click = runtime.sends(LayoutMessage::ShowLens(lens));
        html! {
            <button key={lens.name()} type="button" role="tab" id={lens.tab_id()}
                title={format!("{} ({})", lens.words(), lens.key())}
                aria-keyshortcuts={format!("Alt+{0} {0}", lens.key())}
                aria-selected={chosen.to_string()} aria-controls={LENS_BODY}
                tabindex={if chosen { "0" } else { "-1" }} onclick={on_click}>
                { lens.title() }
            </button>
        }
    };
    html! {
        <div class="lens-bar">
            <div role="tablist" aria-label={text!("View")} onkeydown={switch_by_key(&runtime, shown, wanted)}>
                { for Lens::ALL.into_iter().zip(0..).filter(has_tab).map(|(lens, _)| tab(lens)) }
            </div>
            <button type="button" popovertarget={MORE_MENU}>{ text!("More") }</button>
            { more(&runtime) }
        </div>
    }
}

/// Opens the ring, and moves the focus to it.
pub(crate) fn back_to_ring(runtime: &Runtime) {
    runtime.send(LayoutMessage::ShowLens(Lens::Ring));
    focus_lens();
}

/// Moves the focus to the view that is about to be rendered. If the focus stayed on the tabs, the arrow keys would
/// switch tabs instead of stepping through the run.
pub(crate) fn focus_lens() {
    Timeout::new(0, || focus_on(LENS_BODY)).forget();
}

fn focus_on(id: &str) {
    focus(gloo::utils::document().get_element_by_id(id));
}

/// Returns the handler of the arrow keys, which lead from tab to tab.
fn switch_by_key(
    runtime: &Runtime,
    shown: Lens,
    wanted: Rc<Cell<Option<Lens>>>,
) -> Callback<KeyboardEvent> {
    let runtime = runtime.clone();
    Callback::from(move |event: KeyboardEvent| {
        let lens = match keys::within(KeyScope::Tabs, &event.key()) {
            Some(Navigation::Previous) => shown.beside(false),
            Some(Navigation::Next) => shown.beside(true),
            Some(Navigation::First) => Lens::Ring,
            Some(Navigation::Last) => Lens::Ring.beside(false),
            _ => return,
        };
        event.prevent_default();
        wanted.set(Some(lens).filter(|it| *it != shown));
        runtime.send(LayoutMessage::ShowLens(lens));
    })
}
