//! The alert that says that the program has stopped.

use ringside_language::text;
use yew::prelude::*;

use crate::widgets::manual_link;

/// Renders the alert in a closed dialog. No Rust runs after a trap, so `static/failure.js` opens it and handles its button.
pub(super) fn stopped_alert() -> Html {
    html! {
        <dialog id="stopped" aria-labelledby="stopped-title">
            <div role="alert">
                <h2 id="stopped-title">{ text!("Ringside has stopped") }</h2>
                <p>{ text!("Reload to go on with your run. Its last few seconds may be lost.") }</p>
            </div>
            <button type="button">{ text!("Reload") }</button>
            <p>
                { text!("Please report this, with the address of this tab and the error below.") }{ " " }
                { manual_link("about.html#source-and-bug-reports", text!("How to report a bug")) }
            </p>
            <code />
        </dialog>
    }
}
