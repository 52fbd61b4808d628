//! Files that are dropped on the app.

use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use ringside_language::text;
use ringside_viewer::runs::files::FileMessage;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::{DataTransfer, DragEvent, Event, File};
use yew::prelude::*;

use crate::browser::files;
use crate::runtime::{Runtime, use_runtime};

/// The whole page as a target of files, with a hint while a file is dragged over it. The export
/// dialog has a button for the same.
#[component]
pub(crate) fn DropTarget() -> Html {
    let runtime = use_runtime();
    let dragging = use_state(|| false);
    use_effect_with(runtime, {
        let setter = dragging.setter();
        move |runtime| {
            let listeners = listeners(runtime, &setter);
            move || drop(listeners)
        }
    });
    let class = classes!("drop-target", dragging.then_some("is-over"));
    html! {
        <div {class} role="status">
            if *dragging {
                <p>{ text!("Drop a scenario, lesson, lecture, class list or latency file to open it") }</p>
            }
        </div>
    }
}

fn listeners(runtime: &Runtime, dragging: &UseStateSetter<bool>) -> [EventListener; 4] {
    let document = gloo::utils::document();
    let on = |name: &'static str, act: Box<dyn Fn(&DragEvent)>| {
        let options = EventListenerOptions::enable_prevent_default();
        EventListener::new_with_options(&document, name, options, move |event: &Event| {
            if let Some(event) = event.dyn_ref::<DragEvent>().filter(|event| has_files(event)) {
                act(event);
            }
        })
    };
    let over = |dragging: UseStateSetter<bool>| {
        Box::new(move |event: &DragEvent| {
            // Otherwise the browser would leave the app to show the file.
            event.prevent_default();
            dragging.set(true);
        })
    };
    let on_leave = {
        let dragging = dragging.clone();
        Box::new(move |event: &DragEvent| {
            // The event has a related target from one element to the next, but not out of the window.
            if event.related_target().is_none() {
                dragging.set(false);
            }
        })
    };
    let on_drop = {
        let runtime = runtime.clone();
        let dragging = dragging.clone();
        Box::new(move |event: &DragEvent| {
            event.prevent_default();
            dragging.set(false);
            // The grading of a class takes its own files, and folders too.
            if runtime.model().guide.is_grading_class() {
                return;
            }
            let files = event.data_transfer().and_then(|transfer| transfer.files());
            if let Some(file) = files.and_then(|files| files.get(0)) {
                open(runtime.clone(), file);
            }
        })
    };
    [
        on("dragenter", over(dragging.clone())),
        on("dragover", over(dragging.clone())),
        on("dragleave", on_leave),
        on("drop", on_drop),
    ]
}

/// Reads a file and opens what it holds.
pub(super) fn open(runtime: Runtime, file: File) {
    spawn_local(async move {
        runtime.send(match files::read(&file).await {
            Ok(bytes) => FileMessage::Open(file.name(), Rc::new(bytes)),
            Err(reason) => FileMessage::Unreadable(file.name(), reason),
        });
    });
}

/// Whether the user is dragging files, rather than text or an element.
fn has_files(event: &DragEvent) -> bool {
    let types = event.data_transfer().map(|transfer: DataTransfer| transfer.types());
    types.is_some_and(|types| types.iter().any(|kind| kind.as_string().as_deref() == Some("Files")))
}
