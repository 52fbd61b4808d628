//! A task of the checklist, with the actions that complete it.

use std::rc::Rc;

use ringside_lab::checklist::{Task, TaskAction, actions};
use ringside_language::text;
use ringside_viewer::{Snapshot, TimeMessage};
use yew::prelude::*;

use crate::components::widgets::{Picture, icon};
use crate::runtime::use_runtime;

/// The task, and the run in which it is done.
#[derive(PartialEq, Properties)]
pub(super) struct TaskEntryProps {
    pub(super) task: Task,
    pub(super) is_done: bool,
    /// Whether its acts are shown.
    pub(super) is_opened: bool,
    /// Shows or hides its acts.
    pub(super) on_open: Callback<()>,
    /// The latest snapshot.
    pub(super) snapshot: Rc<Snapshot>,
}

/// The task as a button that opens its acts.
#[component]
pub(super) fn TaskEntry(props: &TaskEntryProps) -> Html {
    let TaskEntryProps { task, is_done, is_opened, on_open, snapshot } = props;
    let id = format!("task-{}", task.name());
    html! {
        <li class={classes!("task", is_done.then_some("is-done"))}>
            <button type="button" class="task-title" aria-expanded={is_opened.to_string()}
                aria-controls={id.clone()} onclick={on_open.reform(|_| ())}>
                <span class="task-box" aria-hidden="true">
                    if *is_done { { icon(Picture::Tick) } }
                </span>
                <span>{ task.title() }</span>
                if *is_done { <span class="visually-hidden">{ text!(" (done)") }</span> }
            </button>
            <div {id} hidden={!is_opened}>
                if *is_opened { <Acts task={*task} snapshot={snapshot.clone()} /> }
            </div>
        </li>
    }
}

/// The task, and the run.
#[derive(PartialEq, Properties)]
struct ActsProps {
    task: Task,
    snapshot: Rc<Snapshot>,
}

/// The acts as buttons, in their order. They are determined when the task is opened, and stay while it is being done.
#[component]
fn Acts(props: &ActsProps) -> Html {
    let runtime = use_runtime();
    let ActsProps { task, snapshot } = props;
    let acts = use_memo(*task, |task| actions(*task, &snapshot.frame));
    let button = |act: &TaskAction| {
        let runtime = runtime.clone();
        let commands = act.commands.clone();
        let on_click = Callback::from(move |_: MouseEvent| {
            commands.iter().for_each(|command| runtime.send(command.clone()));
            runtime.send(TimeMessage::Play(true));
        });
        html! { <li key={act.label.clone()}><button type="button" onclick={on_click}>{ &act.label }</button></li> }
    };
    html! {
        <>
            <p class="task-lesson">{ task.lesson() }</p>
            { match &*acts {
                Ok(acts) => html! { <ol class="task-acts">{ for acts.iter().map(button) }</ol> },
                Err(error) => html! { <p class="task-reason">{ error.to_string() }</p> },
            } }
        </>
    }
}
