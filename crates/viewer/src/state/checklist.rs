//! The state of the checklist, which lasts as long as the visit.

use ringside_lab::sorted::SortedSet;

use ringside_lab::checklist::Task;

/// The tasks that the user has done in this visit, and how the list is shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Checklist {
    done: SortedSet<Task>,
    /// The tasks that were done in the run when it was opened, perhaps by the author of its link.
    known: SortedSet<Task>,
}

impl Checklist {
    /// Whether a task is done.
    pub fn has(&self, task: Task) -> bool {
        self.done.contains(&task)
    }

    /// The number of tasks that are done.
    pub fn count(&self) -> usize {
        self.done.len()
    }

    /// Notes the tasks that are done in a run that was opened: they do not count for this visit.
    pub fn exclude_tasks(&mut self, done: &SortedSet<Task>) {
        self.known.clone_from(done);
    }

    /// Adds the tasks that a run has shown since it was opened. What was done once stays done, also after a step back
    /// in time.
    pub fn record_done(&mut self, done: &SortedSet<Task>) {
        self.done.extend(done.iter().filter(|task| !self.known.contains(*task)));
    }

    /// Reads the form that [`Checklist::encode`] returns; words without a meaning do nothing.
    pub fn read(text: &str) -> Self {
        Self { done: text.split(' ').filter_map(Task::find).collect(), known: SortedSet::new() }
    }

    /// The form that the browser stores.
    pub fn encode(&self) -> String {
        let names = self.done.iter().map(|task| task.name());
        names.collect::<Vec<_>>().join(" ")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_checklist_is_stored_and_read_again() {
        let mut list = Checklist::default();
        assert_eq!(Checklist::read(&list.encode()), list);
        list.record_done(&SortedSet::from([Task::Siblings]));
        list.record_done(&SortedSet::from([Task::FailedPut]));
        list.record_done(&SortedSet::new());
        assert_eq!(
            (list.count(), list.has(Task::Siblings), list.has(Task::Repair)),
            (2, true, false)
        );
        assert_eq!(Checklist::read(&list.encode()), list);
        list.exclude_tasks(&SortedSet::from([Task::Repair]));
        list.record_done(&SortedSet::from([Task::Repair, Task::ReadBack]));
        assert!(
            !list.has(Task::Repair) && list.has(Task::ReadBack),
            "the link's author did the repair"
        );
        assert_eq!(Checklist::read("siblings, <b> \u{0} open"), Checklist::default());
    }
}
