//! Texts of clients: keys and values.

use ringside_language::text;
use yew::prelude::*;

/// Renders a key or a value. An empty one is visible, and one with right-to-left letters does not turn what stands
/// beside it.
pub(crate) fn client_text(text: &str) -> Html {
    if text.is_empty() {
        html! { <span class="is-empty-text">{ text!("empty") }</span> }
    } else {
        html! { <bdi>{ text.to_owned() }</bdi> }
    }
}
