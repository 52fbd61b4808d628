//! Buttons that move the focus past the controls that come first on the page.

use ringside_language::{Label, label};
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

/// The text of each button, and the selector of the element that gets the focus.
const DESTINATIONS: [(Label, &str); 2] = [
    (label!("Skip to Put"), ".key-form [type=submit]"),
    (label!("Skip to Play and Pause"), ".transport .play"),
];

/// One button per destination, shown while it has the focus. They are no links, because the address describes
/// the run and a link to a part of the page would replace it.
#[component]
pub(crate) fn SkipButtons() -> Html {
    let button = |(label, selector): (Label, &'static str)| {
        let on_click = Callback::from(move |_: MouseEvent| focus(selector));
        html! { <button key={selector} type="button" onclick={on_click}>{ label.text() }</button> }
    };
    html! { <div class="skip-buttons">{ for DESTINATIONS.into_iter().map(button) }</div> }
}

fn focus(selector: &str) {
    let found = gloo::utils::document().query_selector(selector).ok().flatten();
    if let Some(element) = found.and_then(|it| it.dyn_into::<HtmlElement>().ok()) {
        let _ = element.focus();
    }
}
