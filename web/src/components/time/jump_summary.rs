//! The summary of a jump in time.

use std::rc::Rc;

use ringside_lab::RequestId;
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::{Picture, client_text, icon};
use ringside_viewer::state::time::JumpSummary;

/// The jump, and what can be done about it.
#[derive(PartialEq, Properties)]
pub(crate) struct JumpSummaryCardProps {
    pub(crate) jump: Rc<JumpSummary>,
    /// Hides the summary.
    pub(crate) on_dismiss: Callback<()>,
    /// Explains the outcome of the operation that the jump led to.
    pub(crate) on_why: Callback<RequestId>,
}

/// The destination of a jump, its distance, and what changed.
#[component]
pub(super) fn JumpSummaryCard(props: &JumpSummaryCardProps) -> Html {
    let JumpSummary {
        destination: mark_label,
        time_apart,
        changes: parts,
        request,
        old_and_new_key: keys,
    } = &*props.jump;
    let request = *request;
    html! {
        <div class="landing">
            <p class="landing-position">
                if !mark_label.is_empty() {
                    <b>{ mark_label }</b>
                }
                <span class="landing-apart">{ time_apart }</span>
                if let Some(request) = request {
                    <button type="button" class="why-button" onclick={props.on_why.reform(move |_| request)}>
                        { text!("Why?") }
                    </button>
                }
                <button type="button" class="icon-button" aria-label={text!("Hide what changed")}
                    onclick={props.on_dismiss.reform(|_| ())}>
                    { icon(Picture::Close) }
                </button>
            </p>
            if let Some([before, selected]) = keys {
                <p class="landing-key">
                    { text!("Selected another key: ") }<b>{ client_text(selected) }</b>
                    { text!(". Before: ") }{ client_text(before) }{ "." }
                </p>
            }
            if parts.is_empty() {
                <p class="empty">{ text!("Nothing else has changed.") }</p>
            } else {
                <ul aria-label={text!("What changed")}>
                    { for parts.iter().map(|part| html! { <li>{ part }</li> }) }
                </ul>
            }
        </div>
    }
}
