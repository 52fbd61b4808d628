//! The dialog of the scenario editor, and the button that opens it.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_lab::present::present_scenario_with_schedule;
use ringside_language::text;
use ringside_viewer::features::navigation::RunMessage;
use web_sys::HtmlDialogElement;
use yew::prelude::*;

use super::form::ShortForm;
use super::located_error::LocatedError;
use super::text::ScenarioText;
use crate::components::widgets::{Picture, icon, read_more};
use crate::runtime::use_runtime;

/// A button, and the dialog that it opens: the present settings and the schedule as text, checked as a scenario file is. The
/// changes stay until they are opened or discarded, also while the dialog is closed.
#[component]
pub(crate) fn ScenarioEditor() -> Html {
    let runtime = use_runtime();
    let dialog = use_node_ref();
    let draft = use_state(|| None::<Rc<str>>);
    let error = use_state(|| None::<Rc<LocatedError>>);
    // The settings are written out each time that the dialog opens.
    let written = use_state(String::new);
    let text: Rc<str> = (*draft).clone().unwrap_or_else(|| written.as_str().into());
    let close = {
        let dialog = dialog.clone();
        Callback::from(move |()| {
            if let Some(dialog) = dialog.cast::<HtmlDialogElement>() {
                dialog.close();
            }
        })
    };
    let on_show = {
        let dialog = dialog.clone();
        let runtime = runtime.clone();
        Callback::from(move |_: MouseEvent| {
            written.set(runtime.read_when_finished(|viewer| {
                present_scenario_with_schedule(viewer.lab()).to_json()
            }));
            if let Some(dialog) = dialog.cast::<HtmlDialogElement>().filter(|dialog| !dialog.open())
            {
                // This fails only if the dialog is already open or not in the document, and neither is the case here.
                let _ = dialog.show_modal();
            }
        })
    };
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
        let close = close.clone();
        let text = text.clone();
        let set_draft = set_draft;
        let error = error.clone();
        Callback::from(move |_: MouseEvent| match Scenario::parse(&text) {
            Ok(scenario) => {
                runtime.send(RunMessage::OpenScenario(Rc::new(scenario)));
                set_draft.emit(None);
                close.emit(());
            }
            Err(reason) => error.set(Some(Rc::new(LocatedError::new(&reason, &text)))),
        })
    };
    html! {
        <>
            <button type="button" aria-haspopup="dialog" onclick={on_show}>{ text!("Edit scenario") }</button>
            <dialog ref={dialog} class="editor" aria-labelledby="editor-heading">
                { head(&close) }
                <ShortForm text={text.clone()} on_edit={on_edit.clone()} />
                <ScenarioText {text} error={(*error).clone()} {on_edit} />
                { foot(draft.is_some(), on_open, on_discard) }
            </dialog>
        </>
    }
}

fn head(close: &Callback<()>) -> Html {
    html! {
        <div class="dialog-header">
            <h2 id="editor-heading" tabindex="-1" autofocus=true>{ text!("Edit scenario") }</h2>
            { read_more("scenario-format.html") }
            <button type="button" class="icon-button" aria-label={text!("Close the editor")}
                onclick={close.reform(|_| ())}>
                { icon(Picture::Close) }
            </button>
        </div>
    }
}

fn foot(changed: bool, on_open: Callback<MouseEvent>, on_discard: Callback<MouseEvent>) -> Html {
    html! {
        <div class="editor-buttons">
            <button type="button" class="primary" onclick={on_open}>{ text!("Open") }</button>
            <button type="button" disabled={!changed} onclick={on_discard}>
                { text!("Discard changes") }
            </button>
            <p class="empty">
                { text!("“Open” starts a new run at time zero. Until then your changes stay here.") }
            </p>
        </div>
    }
}
