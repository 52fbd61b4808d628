//! Takes the pictures for the handout, and saves it.

use gloo::timers::callback::Timeout;
use ringside_language::text;
use ringside_viewer::modes::lecture::{LectureDialog, LectureMessage};
use yew::prelude::*;

use super::{button, save};
use crate::runs::export::view_without_caption;
use crate::runtime::{Runtime, use_runtime};

/// The time in which the browser lays a picture out and the app fits it to its room, in milliseconds.
const LAYOUT_MS: u32 = 60;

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
                    runtime.send(LectureMessage::HandoutPicture(view_without_caption(&runtime)));
                }))
            }
            LectureDialog::Handout { is_ready: true, .. } => {
                Some(Timeout::new(0, move || runtime.send(LectureMessage::HandoutPicture(None))))
            }
            LectureDialog::HandoutDone(html) => {
                Some(Timeout::new(0, move || save_handout(&runtime, &html)))
            }
            _ => None,
        };
        move || drop(timer)
    });
    let LectureDialog::Handout { done, count, .. } = dialog else { return Html::default() };
    html! {
        <div class="modal-buttons">
            <progress max={count.to_string()} value={done.to_string()} aria-label={text!("Progress")} />
            { text!("Step {step} of {steps}", step = done + 1, steps = count) }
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
