//! Content that is folded until the user opens it.

use yew::prelude::*;

/// Renders a title that unfolds its content.
pub(crate) fn fold(title: &str, content: Html) -> Html {
    html! { <details class="folded"><summary>{ title }</summary>{ content }</details> }
}
