//! The form that asks for the address at which students find the app.

use ringside_language::text;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::browser::{styles, url};

#[derive(PartialEq, Properties)]
pub(crate) struct PublicAddressProps {
    pub(crate) stored: String,
    /// The label of the button that goes on.
    pub(crate) action: &'static str,
    /// Receives the typed address, or the app's own.
    pub(crate) on_address: Callback<String>,
}

#[component]
pub(crate) fn PublicAddress(
    PublicAddressProps { stored, action, on_address }: &PublicAddressProps,
) -> Html {
    styles::add(include_str!("../../../static/styles/public-address.css"));
    let typed = use_state(|| stored.clone());
    let address = (*typed).clone();
    let onsubmit = on_address.reform(move |event: SubmitEvent| {
        event.prevent_default();
        address.clone()
    });
    let oninput = typed
        .setter()
        .to_callback()
        .reform(|event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value());
    html! {
        <form class="public-address" {onsubmit}>
            <p>{ text!("This app’s address works only on this computer. Type the address at which your students find the app.") }</p>
            <label class="field">{ text!("Public address") }<input type="text" inputmode="url" spellcheck="false" value={(*typed).clone()} {oninput} /></label>
            <div>
                <button type="submit" class="primary">{ *action }</button>
                <button type="button" class="link" onclick={on_address.reform(|_| url::page())}>{ text!("Use the local address") }</button>
            </div>
        </form>
    }
}
