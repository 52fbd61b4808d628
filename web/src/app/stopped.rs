//! The alert that says that the program has stopped.

use ringside_language::text;
use yew::prelude::*;

use crate::widgets::manual_link;

/// Renders the alert in a closed dialog. No Rust runs after a trap, so `static/failure.js` opens it and handles its buttons.
pub(super) fn stopped_alert(is_run_too_long: bool) -> Html {
    let advice = if is_run_too_long {
        text!(
            "This run has grown too long for an address. Reload returns to the last moment that still fitted."
        )
    } else {
        text!("Reload to go on with your run. Its last few seconds may be lost.")
    };
    html! {
        <dialog id="stopped" aria-labelledby="stopped-title">
            <div role="alert">
                <h2 id="stopped-title">{ text!("Ringside has stopped") }</h2>
                <p>{ advice }</p>
            </div>
            <p>
                <button type="button">{ text!("Reload") }</button>{ " " }
                <button type="button">{ text!("Start a new run") }</button>
            </p>
            <p>
                { text!("Please report this, with the address of this tab and the error below.") }{ " " }
                { manual_link("about.html#source-and-bug-reports", text!("How to report a bug")) }
            </p>
            <code />
        </dialog>
    }
}
