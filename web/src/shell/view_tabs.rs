//! The tabs of the views. Where the styles find room, the first five are tiles with a miniature and a line of state.

use std::cell::Cell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use ringside_lab::views::tiles::Tile;
use ringside_language::text;
use ringside_viewer::LayoutMessage;
use ringside_viewer::drawing::values::ValueMarks;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::tiles;
use yew::prelude::*;

use super::menus::{MORE_MENU, more};
use crate::keys;
use crate::keys::{KeyScope, ScopedAction};
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::{focus, miniature};

/// The id of the element that shows the open view.
pub(crate) const VIEW_BODY: &str = "view-body";

/// The props of `ViewTabs`.
#[derive(PartialEq, Properties)]
pub(crate) struct ViewTabsProps {
    /// The open view.
    pub(crate) view: ViewKind,
    pub(crate) tiles: Vec<Rc<Tile>>,
    pub(crate) marks: Rc<ValueMarks>,
}

/// A tab for each of the main views and for the open view, and a menu with everything else.
#[component]
pub(crate) fn ViewTabs(props: &ViewTabsProps) -> Html {
    let runtime = use_runtime();
    let shown = props.view;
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
    let menu = use_memo((), |()| more(&runtime));
    let has_tab =
        |(view, index): &(ViewKind, usize)| *index < ViewKind::TAB_COUNT || *view == shown;
    let tab = |(view, index): (ViewKind, usize)| {
        html! { <Tab key={view.name()} {view} is_chosen={view == shown} tile={props.tiles.get(index).cloned()} marks={props.marks.clone()} /> }
    };
    html! {
        <div class="view-bar">
            <div role="tablist" aria-label={text!("View")} onkeydown={switch_by_key(&runtime, shown, wanted)}>
                { for ViewKind::ALL.into_iter().zip(0..).filter(has_tab).map(tab) }
            </div>
            <button type="button" popovertarget={MORE_MENU}>{ text!("More") }</button>
            { (*menu).clone() }
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct TabProps {
    view: ViewKind,
    is_chosen: bool,
    tile: Option<Rc<Tile>>,
    marks: Rc<ValueMarks>,
}

/// One tab. As a component, it is drawn again only when its facts change.
#[component]
fn Tab(TabProps { view, is_chosen, tile, marks }: &TabProps) -> Html {
    let runtime = use_runtime();
    let line_id = format!("{}-state", view.tab_id());
    let button = html! {
        <button type="button" role="tab" id={view.tab_id()} title={format!("{} ({})", view.tooltip(), view.shortcut_key())}
            aria-keyshortcuts={format!("Alt+{0} {0}", view.shortcut_key())} aria-describedby={tile.is_some().then(|| line_id.clone())}
            aria-selected={is_chosen.to_string()} aria-controls={VIEW_BODY} tabindex={if *is_chosen { "0" } else { "-1" }}
            onclick={runtime.send_callback(LayoutMessage::ShowView(*view))}>
            { view.title() }
        </button>
    };
    if *view == ViewKind::Compare {
        return html! { <div class="tile is-plain">{ button }</div> };
    }
    let Some(tile) = tile else { return button };
    let scene = tiles::draw(&tile.miniature, marks);
    // The line describes the tab and is no part of its label, which stays the same for voice control.
    html! {
        <div class={classes!("tile", tile.is_warning.then_some("is-warning"), tile.line.is_empty().then_some("is-covered"))}>
            { button }
            { miniature(&scene) }
            <small id={line_id} aria-hidden="true">{ &tile.line }</small>
        </div>
    }
}

/// Opens the ring, and moves the focus to it.
pub(crate) fn back_to_ring(runtime: &Runtime) {
    runtime.send(LayoutMessage::ShowView(ViewKind::Ring));
    focus_view();
}

/// Moves the focus to the view that is about to be rendered. If the focus stayed on the tabs, the arrow keys would
/// switch tabs instead of stepping through the run.
pub(crate) fn focus_view() {
    Timeout::new(0, || focus_on(VIEW_BODY)).forget();
}

fn focus_on(id: &str) {
    focus(gloo::utils::document().get_element_by_id(id));
}

/// Returns the handler of the arrow keys, which lead from tab to tab.
fn switch_by_key(
    runtime: &Runtime,
    shown: ViewKind,
    wanted: Rc<Cell<Option<ViewKind>>>,
) -> Callback<KeyboardEvent> {
    let runtime = runtime.clone();
    Callback::from(move |event: KeyboardEvent| {
        let view = match keys::scoped_action(KeyScope::Tabs, &event.key()) {
            Some(ScopedAction::Previous) => shown.neighbour(false),
            Some(ScopedAction::Next) => shown.neighbour(true),
            Some(ScopedAction::First) => ViewKind::Ring,
            Some(ScopedAction::Last) => ViewKind::Ring.neighbour(false),
            _ => return,
        };
        event.prevent_default();
        wanted.set(Some(view).filter(|view| *view != shown));
        runtime.send(LayoutMessage::ShowView(view));
    })
}
