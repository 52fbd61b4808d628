//! Content that is folded until the user opens it.

use web_sys::Element;
use yew::prelude::*;

use super::reveal;

/// Renders a title that unfolds its content.
pub(crate) fn fold(title: &str, content: Html) -> Html {
    let ontoggle = |event: Event| {
        reveal(event.target_dyn_into::<Element>().filter(|details| details.has_attribute("open")));
    };
    html! { <details class="folded" {ontoggle}><summary>{ title }</summary>{ content }</details> }
}
