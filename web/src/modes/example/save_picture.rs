//! The button that saves the example's picture, and its question about hidden answers.

use ringside_language::text;
use ringside_viewer::modes::example::{ExampleMessage, OpenQuestions};
use yew::prelude::*;

use crate::runs::export::save_view;
use crate::runtime::use_runtime;
use crate::widgets::{Modal, Switch};

/// The props of `SavePicture`.
#[derive(PartialEq, Properties)]
pub(super) struct SavePictureProps {
    pub(super) open_questions: OpenQuestions,
    pub(super) is_disabled: bool,
}

/// "Save picture". If answers are hidden, a dialog first asks whether the picture should show them. They are shown only
/// while the dialog is open.
#[component]
pub(super) fn SavePicture(props: &SavePictureProps) -> Html {
    let runtime = use_runtime();
    let is_asking = use_state(|| false);
    let on_click = {
        let is_asking = is_asking.clone();
        let runtime = runtime.clone();
        let has_open_questions = props.open_questions != OpenQuestions::None;
        move |_: MouseEvent| {
            if has_open_questions { is_asking.set(true) } else { save_view(&runtime) }
        }
    };
    let on_switch = {
        let runtime = runtime.clone();
        Callback::from(move |is_on| runtime.send(ExampleMessage::ShowAllAnswers(is_on)))
    };
    let close = {
        let is_asking = is_asking.clone();
        let on_switch = on_switch.clone();
        Callback::from(move |()| {
            is_asking.set(false);
            on_switch.emit(false);
        })
    };
    let on_save = close.reform(move |_: MouseEvent| save_view(&runtime));
    let shows_answers = props.open_questions == OpenQuestions::AnswersShown;
    html! {
        <>
            <button type="button" disabled={props.is_disabled} onclick={on_click}>{ text!("Save picture") }</button>
            <Modal name="save-picture" title={text!("Save picture")} is_open={*is_asking} on_close={close}>
                <p class="modal-buttons">
                    { text!("Should the picture show the hidden answers?") }
                    <Switch label={text!("Show hidden answers")} on={shows_answers} {on_switch} />
                </p>
                <p><button type="button" class="primary" onclick={on_save}>{ text!("Save as SVG") }</button></p>
            </Modal>
        </>
    }
}
