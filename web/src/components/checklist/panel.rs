//! The panel of the checklist.

use std::rc::Rc;

use ringside_lab::checklist::Task;
use ringside_language::text;
use ringside_viewer::Snapshot;
use ringside_viewer::state::checklist::Checklist;
use ringside_viewer::state::layout::SidePanel;
use yew::prelude::*;

use super::task_entry::TaskEntry;
use crate::components::widgets::Panel;

/// The checklist, and the run in which its tasks are done.
#[derive(PartialEq, Properties)]
pub(crate) struct ChecklistPanelProps {
    /// The tasks that are done.
    pub(crate) checklist: Checklist,
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
}

/// The tasks, each with a tick once the run has shown it, under a heading that opens and closes the list.
#[component]
pub(crate) fn ChecklistPanel(props: &ChecklistPanelProps) -> Html {
    let ChecklistPanelProps { checklist, snapshot } = props;
    let opened = use_state(|| None::<Task>);
    let entry = |task: Task| {
        let is_opened = *opened == Some(task);
        let opened = opened.clone();
        let on_open = Callback::from(move |()| opened.set((!is_opened).then_some(task)));
        html! {
            <TaskEntry key={task.name()} {task} is_done={checklist.has(task)} {is_opened} {on_open}
                snapshot={snapshot.clone()} />
        }
    };
    let done = checklist.count();
    let all = Task::ALL.len();
    html! {
        <Panel name="checklist" title={SidePanel::Checklist.title()}>
            <p class="empty">{ text!("{done} of {all} done") }</p>
            // A live region must be in the document before its text changes, or screen readers miss the change.
            <p class="visually-hidden" role="status">{ latest(checklist) }</p>
            <ul>{ for Task::ALL.into_iter().map(entry) }</ul>
        </Panel>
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
