//! The focus of a panel, a menu or a screen that comes and goes.

use gloo::timers::callback::Timeout;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::{Element, HtmlElement, ScrollIntoViewOptions, ScrollLogicalPosition};
use yew::prelude::*;

use super::is_focus_lost;
use crate::keys::{self, KeyScope, ScopedAction};

/// Leads the focus to an element whenever it shows another `subject`, and back when the element goes. Returns the reference
/// for the element, and its handler of Escape.
#[hook]
pub(crate) fn use_focus_inside(
    subject: u64,
    on_leave: Callback<()>,
) -> (NodeRef, Callback<KeyboardEvent>) {
    let element = use_node_ref();
    use_effect_with((), |()| {
        let before = opener();
        move || {
            // The element is removed once the current task of the browser is done.
            Timeout::new(0, move || focus(before.filter(|_| is_focus_lost()))).forget();
        }
    });
    use_effect_with((element.clone(), subject), |(element, _)| {
        element.cast::<Element>().inspect(|element| element.set_scroll_top(0));
        // The focus alone would scroll to the middle of a tall element.
        reveal(element.cast());
        focus(element.cast());
    });
    let on_key = Callback::from(move |event: KeyboardEvent| {
        let dialog = event
            .target_dyn_into::<Element>()
            .and_then(|element| element.closest("dialog").ok().flatten());
        if dialog.is_none()
            && keys::scoped_action(KeyScope::Panel, &event.key()) == Some(ScopedAction::Leave)
        {
            event.stop_propagation();
            on_leave.emit(());
        }
    });
    (element, on_key)
}

/// Returns the focused element, or the button before its menu, which is about to close.
fn opener() -> Option<Element> {
    let focused = gloo::utils::document().active_element()?;
    let menu = focused.closest("[popover]").ok().flatten();
    menu.map_or(Some(focused), |menu| menu.previous_element_sibling())
}

/// Moves the focus to an element, if there is one.
pub(crate) fn focus(element: Option<Element>) {
    if let Some(element) = element.and_then(|element| element.dyn_into::<HtmlElement>().ok()) {
        // This fails only for an element that is no longer in the document.
        let _ = element.focus();
    }
}

/// Scrolls as little as is needed to show an element, if there is one.
pub(crate) fn reveal(element: Option<Element>) {
    let options = ScrollIntoViewOptions::new();
    options.set_block(ScrollLogicalPosition::Nearest);
    element.inspect(|element| element.scroll_into_view_with_scroll_into_view_options(&options));
}

/// Returns the reference for a section that is revealed each time that it opens, or appears open.
#[hook]
pub(crate) fn use_reveal_on_opening(is_open: bool) -> NodeRef {
    let section = use_node_ref();
    use_effect_with((section.clone(), is_open), move |(section, is_open)| {
        if *is_open {
            // A group that is open within the section is what the user has asked for.
            let section: Option<Element> = section.cast();
            let group =
                section.as_ref().and_then(|section| section.query_selector(".is-open").ok()?);
            // A panel that opens at the same time first scrolls to its top.
            spawn_local(async move { reveal(group.or(section)) });
        }
    });
    section
}

#[derive(PartialEq, Properties)]
pub(crate) struct StartAtTopProps {
    /// Names what the screen shows.
    pub(crate) place: String,
}

/// Scrolls to the top at each new place, and moves the focus to `main` if that can take it.
#[component]
pub(crate) fn StartAtTop(StartAtTopProps { place }: &StartAtTopProps) -> Html {
    use_effect_with(place.clone(), |_| {
        focus(gloo::utils::document().query_selector("main[tabindex]").ok().flatten());
        gloo::utils::document_element().set_scroll_top(0);
    });
    Html::default()
}
