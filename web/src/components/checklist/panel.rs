//! The panel of the checklist.

use std::rc::Rc;

use ringside_lab::checklist::Task;
use ringside_language::text;
use yew::prelude::*;

use super::task_entry::TaskEntry;
use crate::components::widgets::{Icon, Picture, draw};
use crate::engine::use_run;
use crate::state::checklist::Checklist;
use crate::state::{Action, Snapshot};

/// The checklist, and the run in which its tasks are done.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The tasks that are done.
    pub(crate) checklist: Checklist,
    /// Whether the list is open unless the user has decided.
    pub(crate) is_open: bool,
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
}

/// The tasks, each with a tick once the run has shown it, under a heading that opens and closes the list.
#[component]
pub(crate) fn ChecklistPanel(props: &Props) -> Html {
    let engine = use_run();
    let Props { checklist, snapshot, .. } = props;
    let opened = use_state(|| None::<Task>);
    let is_open = checklist.is_open.unwrap_or(props.is_open);
    let on_toggle =
        Callback::from(move |_: MouseEvent| engine.dispatch(Action::OpenChecklist(!is_open)));
    let entry = |task: Task| {
        let is_opened = *opened == Some(task);
        let opened = opened.clone();
        let on_open = Callback::from(move |()| opened.set((!is_opened).then_some(task)));
        draw!(TaskEntry { task, is_done: checklist.has(task), is_opened, on_open,
                snapshot: snapshot.clone() }, key: task.name())
    };
    let (done, all) = (checklist.count(), Task::ALL.len());
    html! {
        <section class={classes!("checklist", is_open.then_some("is-open"))}
            aria-labelledby="checklist-heading">
            <h2 id="checklist-heading">
                <button type="button" aria-expanded={is_open.to_string()} aria-controls="checklist-tasks"
                    onclick={on_toggle}>
                    <span>{ text!("To try") }</span>
                    <span class="checklist-count">{ text!("{done} of {all} done") }</span>
                    { draw!(Icon { picture: Picture::Later }) }
                </button>
            </h2>
            // A live region must be on the page before it has something to say.
            <p class="visually-hidden" role="status">{ latest(checklist) }</p>
            <ul id="checklist-tasks" hidden={!is_open}>{ for Task::ALL.into_iter().map(entry) }</ul>
        </section>
    }
}

/// Lists what is done, for the announcement.
fn latest(checklist: &Checklist) -> String {
    let done = Task::ALL.into_iter().filter(|task| checklist.has(*task));
    let titles: Vec<&str> = done.map(Task::title).collect();
    if titles.is_empty() {
        String::new()
    } else {
        text!("Done: {tasks}", tasks = titles.join("; "))
    }
}
