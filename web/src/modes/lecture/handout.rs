//! Asks what the handout needs, takes its pictures, and saves it.

use gloo::timers::callback::Timeout;
use ringside_language::{count, text};
use ringside_viewer::modes::lecture::{LectureDialog, LectureMessage};
use yew::prelude::*;

use super::dialogs::on_address;
use super::{button, save};
use crate::runs::export::pictures_for_handout;
use crate::runs::public_address::PublicAddress;
use crate::runtime::{Runtime, use_runtime};

/// The time in which the browser lays a picture out and the app fits it to its room, in milliseconds.
const LAYOUT_MS: u32 = 60;

/// Renders what precedes the handout. `public_url` is `None` if the app's own address will do.
pub(super) fn options(
    runtime: &Runtime,
    changed_count: usize,
    public_url: Option<&String>,
) -> Html {
    let action = text!("Make the handout");
    html! {
        <div class="lecture-form">
            <p>{ text!("One page with every step, to pass on or to print.") }</p>
            <p class="lecture-refusal" role="status">
                if changed_count > 0 {
                    { count!(changed_count as u64, "# step now runs differently from its recording. Check it in the outline.",
                        "# steps now run differently from their recording. Check them in the outline.") }
                }
            </p>
            if let Some(stored) = public_url.cloned() {
                <PublicAddress {stored} {action} on_address={on_address(runtime, LectureMessage::BeginHandout)} />
                <p>{ text!("Without an address, the handout has no links.") }</p>
            } else {
                <div>{ button(runtime, "primary", action, LectureMessage::BeginHandout(String::new())) }</div>
            }
        </div>
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct HandoutProps {
    pub(super) dialog: LectureDialog,
}

#[component]
pub(super) fn HandoutProgress(HandoutProps { dialog }: &HandoutProps) -> Html {
    let runtime = use_runtime();
    use_effect_with((runtime.clone(), dialog.clone()), |(runtime, dialog)| {
        let runtime = runtime.clone();
        let timer = match dialog.clone() {
            LectureDialog::Handout { is_ready: true, has_picture: true, .. } => {
                runtime.read_when_finished(|_| ());
                Some(Timeout::new(LAYOUT_MS, move || {
                    runtime.send(LectureMessage::HandoutPictures(pictures_for_handout(&runtime)));
                }))
            }
            LectureDialog::Handout { is_ready: true, .. } => Some(Timeout::new(0, move || {
                runtime.send(LectureMessage::HandoutPictures(Vec::new()));
            })),
            LectureDialog::HandoutDone(html) => {
                Some(Timeout::new(0, move || save_handout(&runtime, &html)))
            }
            _ => None,
        };
        move || drop(timer)
    });
    let LectureDialog::Handout { part, part_count: count, .. } = dialog else {
        return Html::default();
    };
    html! {
        <div class="modal-buttons">
            <progress max={count.to_string()} value={part.to_string()} aria-label={text!("Progress")} />
            { text!("Part {number} of {count}", number = part + 1) }
            { button(&runtime, "", text!("Stop"), LectureMessage::CloseDialog) }
        </div>
    }
}

fn save_handout(runtime: &Runtime, html: &str) {
    runtime.send(LectureMessage::CloseDialog);
    if let Some(frame) = &runtime.model().snapshot.lecture {
        save(runtime, &frame.lecture, "-handout.html", "text/html", html);
    }
}
