//! Links that shorten the keyboard's way. Each is shown only while it has the focus.

use ringside_language::text;
use yew::prelude::*;

use crate::widgets::focus;

/// Renders the links at the start of the main screen.
pub(crate) fn skip_links(has_tabs: bool) -> Html {
    html! {
        <nav aria-label={text!("Skip links")}>
            { skip_to_next_step() }
            { skip_link(text!("Jump to the controls"), &[".sends button", ".stage-controls .bold", ".side .primary", ".side button"]) }
            if has_tabs { { skip_link(text!("Jump to the views"), &["[role=tab][aria-selected=true]"]) } }
        </nav>
    }
}

/// Renders the link to what the caption or the lesson offers, or else to the controls.
pub(crate) fn skip_to_next_step() -> Html {
    skip_link(
        text!("Jump to the next step"),
        &[".caption-acts :enabled", "#lesson-next", ".sends button", ".side button"],
    )
}

/// Renders a link that gives the focus to the first of `targets` that exists.
fn skip_link(label: &'static str, targets: &'static [&'static str]) -> Html {
    let onclick = move |event: MouseEvent| {
        // The fragment of the address holds the run.
        event.prevent_default();
        let document = gloo::utils::document();
        focus(targets.iter().find_map(|target| document.query_selector(target).ok().flatten()));
    };
    html! { <a class="visually-hidden skip-link" href="#" {onclick}>{ label }</a> }
}
