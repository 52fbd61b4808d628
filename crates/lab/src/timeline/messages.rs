//! The messages of a few operations, including those that are still to come, and the pages of a whole run.

use ringside_sim::{Entry, EntryKind, MessageKind};
use ringside_store::{Duration, Event, RequestId};

use super::Timeline;
use crate::lab::Lab;
use crate::panels::inspector::MessageContents;
use crate::views::messages::{Arrow, MessagesData, Page, PagePosition, build, page_of};

/// The maximum number of journal entries that a copy of the run writes while it looks for the end of the operations.
const MAX_LOOKAHEAD_ENTRIES: u64 = 30_000;
/// The virtual time by which that copy advances in each step.
const LOOKAHEAD_STEP: Duration = Duration::from_ms(20);
/// The maximum number of handoffs and Merkle exchanges that are shown with the operations.
const MAX_BACKGROUND_TASKS: usize = 4;

impl Timeline {
    /// Returns the steps of some operations on one key, and the faults among them. It leaves out the operations whose
    /// beginnings the journal no longer has. It adds the handoffs and Merkle exchanges that carry the key, up to the
    /// key's next operation.
    ///
    /// If an operation is under way, a copy of the run goes on to its end. The run itself does not move.
    pub fn messages(&self, requests: &[RequestId]) -> MessagesData {
        let mut tasks = operation_entries(self.lab(), requests);
        let Some(EntryKind::Invoked { key, .. }) = tasks.first().map(|entries| &entries[0].kind)
        else {
            return MessagesData::default();
        };
        let beginnings = || tasks.iter().map(|entries| entries[0].number);
        let start = beginnings().min().unwrap_or_default();
        let last_beginning = beginnings().max().unwrap_or_default();
        let entries = self.lab().journal(start..u64::MAX).take_while(|entry| {
            entry.number <= last_beginning
                || !matches!(&entry.kind, EntryKind::Invoked { key: other, .. } if other == key)
        });
        let background = entries.filter_map(|entry| match &entry.kind {
            EntryKind::Node {
                event:
                    Event::HandingOff { cause: task, key: carried, .. }
                    | Event::Exchanged { exchange: task, key: carried, changed: true, .. },
                ..
            } if carried == key => Some(*task),
            _ => None,
        });
        let background = background_entries(self.lab(), background.collect());
        tasks.extend(background);
        self.foresee(tasks, start, start)
    }

    /// Returns the steps of some operations of a typed example, like [`Timeline::messages`]. The reader has typed each
    /// fault and each Merkle exchange, so all of them up to the present moment are included.
    pub fn example_messages(&self, requests: &[RequestId], key: &str) -> MessagesData {
        let mut tasks = operation_entries(self.lab(), requests);
        let start = tasks.iter().map(|entries| entries[0].number).min().unwrap_or_default();
        let background = self.lab().journal(start..u64::MAX).filter_map(|entry| {
            let EntryKind::Node { event, .. } = &entry.kind else { return None };
            match event {
                Event::HandingOff { cause, key: carried, .. } if carried.name() == key => {
                    Some(*cause)
                }
                Event::ExchangeBegan { exchange, .. } => Some(*exchange),
                _ => None,
            }
        });
        tasks.extend(background_entries(self.lab(), background.collect()));
        self.foresee(tasks, start, self.lab().entries_written())
    }

    /// Returns what the message of an arrow carries, by replaying the run up to its sending. Returns `None` if that moment
    /// is not known.
    pub fn message_contents(&self, arrow: &Arrow) -> Option<MessageContents> {
        let (entry_number, sent_at) = arrow.sent?;
        let mut lab = self.lab_before(entry_number);
        lab.run.cluster.watch_message(arrow.id);
        lab.advance_to(sent_at);
        MessageContents::of(&lab, arrow.id, arrow.request)
    }

    /// Returns a page of the messages whose kinds `is_wanted` accepts, together with the faults among them.
    pub fn message_page(
        &self,
        position: PagePosition,
        is_wanted: &dyn Fn(MessageKind) -> bool,
    ) -> Page {
        page_of(self.lab(), &|entry_number| self.lab_before(entry_number), position, is_wanted)
    }

    /// Builds the steps of tasks up to their ends. Faults are included from the entry `start` up to the last step, or
    /// up to the entry `least_end` if that is later.
    fn foresee(&self, mut tasks: Vec<Vec<Entry>>, start: u64, least_end: u64) -> MessagesData {
        let ids: Vec<RequestId> =
            tasks.iter().filter_map(|entries| entries[0].kind.task()).collect();
        let is_under_way = |lab: &Lab| ids.iter().any(|id| lab.is_under_way(*id));
        let mut ahead = is_under_way(self.lab()).then(|| self.lab().clone());
        if let Some(ahead) = &mut ahead {
            let stop = ahead.entries_written() + MAX_LOOKAHEAD_ENTRIES;
            while is_under_way(ahead) && ahead.entries_written() < stop {
                ahead.advance_with(
                    ahead.now() + LOOKAHEAD_STEP,
                    MAX_LOOKAHEAD_ENTRIES,
                    &mut |entry| {
                        let task = entry.kind.task();
                        if let Some(index) = ids.iter().position(|id| Some(*id) == task) {
                            tasks[index].push(entry.clone());
                        }
                    },
                );
            }
        }
        let mut data = build::messages_data(self.lab(), &tasks);
        let furthest = ahead.as_ref().unwrap_or(self.lab());
        let last_step = data.steps.last().map_or(0, |step| step.entry_number);
        data.add_anomalies(furthest);
        data.add_missed_writes(furthest);
        data.add_faults(furthest, start..last_step.max(least_end));
        data
    }
}

/// Lists the entries of each operation whose beginning is still known.
fn operation_entries(lab: &Lab, requests: &[RequestId]) -> Vec<Vec<Entry>> {
    let has_beginning = |entries: &Vec<Entry>| {
        matches!(entries.first(), Some(Entry { kind: EntryKind::Invoked { .. }, .. }))
    };
    requests.iter().map(|request| lab.entries_of(*request)).filter(has_beginning).collect()
}

/// Lists the entries of each of the last few of some background tasks, all of which have entries in the journal.
fn background_entries(lab: &Lab, mut tasks: Vec<RequestId>) -> Vec<Vec<Entry>> {
    let mut found = Vec::new();
    while found.len() < MAX_BACKGROUND_TASKS
        && let Some(task) = tasks.pop()
    {
        tasks.retain(|other| *other != task);
        let entries = lab.journal(0..u64::MAX).filter(|entry| entry.kind.task() == Some(task));
        found.push(entries.cloned().collect());
    }
    found
}
