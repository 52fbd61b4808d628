//! The dialog of the scenario editor.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_lab::present::present_scenario_with_schedule;
use ringside_language::text;
use ringside_viewer::LayoutMessage;
use ringside_viewer::runs::navigation::RunMessage;
use yew::prelude::*;

use super::located_error::LocatedError;
use super::text::ScenarioText;
use crate::runs::export::open_file_button;
use crate::runtime::use_runtime;
use crate::widgets::{Modal, read_more};

/// The props of `ScenarioEditor`.
#[derive(PartialEq, Properties)]
pub(crate) struct ScenarioEditorProps {
    pub(crate) is_open: bool,
}

/// The present settings and the schedule as text, checked as a scenario file is. The changes stay until they are opened
/// or discarded, also while the dialog is closed.
#[component]
pub(crate) fn ScenarioEditor(&ScenarioEditorProps { is_open }: &ScenarioEditorProps) -> Html {
    let runtime = use_runtime();
    let draft = use_state(|| None::<Rc<str>>);
    let error = use_state(|| None::<Rc<LocatedError>>);
    // The settings are written out each time that the dialog opens.
    let written = use_memo(is_open, |is_open| {
        is_open
            .then(|| runtime.read(|viewer| present_scenario_with_schedule(viewer.lab()).to_json()))
    });
    let text: Rc<str> =
        (*draft).clone().unwrap_or_else(|| written.as_deref().unwrap_or_default().into());
    let on_close = runtime.send_callback(LayoutMessage::ShowDialog(None));
    let set_draft = {
        let draft = draft.clone();
        let error = error.clone();
        Callback::from(move |text: Option<Rc<str>>| {
            draft.set(text);
            error.set(None);
        })
    };
    let on_edit = set_draft.reform(|text: String| Some(text.into()));
    let on_discard = set_draft.reform(|_: MouseEvent| None);
    let on_open = {
        let runtime = runtime.clone();
        let text = text.clone();
        let error = error.clone();
        Callback::from(move |_: MouseEvent| match Scenario::parse(&text) {
            Ok(scenario) => {
                runtime.send(LayoutMessage::ShowDialog(None));
                runtime.send(RunMessage::OpenScenario(Rc::new(scenario)));
                set_draft.emit(None);
            }
            Err(reason) => error.set(Some(Rc::new(LocatedError::new(&reason, &text)))),
        })
    };
    let aside = read_more("scenario-format.html").unwrap_or_default();
    html! {
        <Modal name="editor" title={text!("Edit scenario")} {aside} {is_open} {on_close}>
            <p class="empty">{ text!("“Open” starts a new run at time zero. Until then your changes stay here.") }</p>
            <ScenarioText {text} error={(*error).clone()} {on_edit} />
            <div class="modal-buttons">
                <button type="button" class="primary" onclick={on_open}>{ text!("Open") }</button>
                <button type="button" onclick={on_discard}>{ text!("Discard changes") }</button>
                { open_file_button(&runtime, text!("Open a scenario file")) }
            </div>
        </Modal>
    }
}
