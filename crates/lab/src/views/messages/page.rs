//! "All messages": a run in pages of a few steps each.
//!
//! A page covers a range of journal entries, and neighbouring pages leave no gap. The work for a page does not grow
//! with the run, because its search stops after a fixed number of entries. A page of rare messages may thus be empty.

use std::ops::Range;

use ringside_sim::{Endpoint, Entry, EntryKind, MessageKind, Outcome};
use ringside_sorted::{SortedMap, SortedSet};
use ringside_store::{Instant, RequestId};

use super::{FaultMark, MessageEnding, MessagesData, SequenceStepKind, build};
use crate::lab::Lab;

/// The maximum number of steps on a page. This many fit on a phone.
const MAX_STEPS: usize = 14;
/// The maximum number of nodes on a page.
const MAX_NODES: usize = 10;
/// The maximum number of entries that a page covers.
const MAX_ENTRIES: u64 = 10_000;
/// The number of entries before a page that are searched for the contents of its messages. A journal must have room
/// for these and for the entries that the steps come from.
const CONTEXT_ENTRIES: u64 = 8_000;

/// The place of a page in a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PagePosition {
    /// A page that ends at the present moment.
    Latest,
    /// A page that ends just before the journal entry with this number.
    Before(u64),
    /// A page that begins at the journal entry with this number.
    From(u64),
}

/// A page of a run's messages.
#[derive(Clone, Debug, PartialEq)]
pub struct Page {
    /// The steps, none of which lies in the future.
    pub data: MessagesData,
    /// The times of the first and the last journal entry that this page covers.
    pub times: [Instant; 2],
    /// The previous page, or `None` at the beginning of the run.
    pub earlier: Option<PagePosition>,
    /// The next page, or `None` at the present moment.
    pub later: Option<PagePosition>,
}

/// Returns a page of the messages whose kinds `is_wanted` accepts, together with the faults among them.
///
/// If the journal no longer reaches back that far, a copy of the run is replayed, which `lab_before` provides from before
/// an entry. That never happens for the latest page, which ends where the journal does.
pub(crate) fn page_of(
    present: &Lab,
    lab_before: &dyn Fn(u64) -> Lab,
    position: PagePosition,
    is_wanted: &dyn Fn(MessageKind) -> bool,
) -> Page {
    let written = present.entries_written();
    let oldest = present.journal(0..written).next().map_or(written, |entry| entry.number);
    let searched = match position {
        PagePosition::Latest => written.saturating_sub(MAX_ENTRIES).max(oldest)..written,
        PagePosition::Before(end) => end.saturating_sub(MAX_ENTRIES)..end.min(written),
        PagePosition::From(start) => start..(start + MAX_ENTRIES).min(written),
    };
    let context_start = searched.start.saturating_sub(CONTEXT_ENTRIES);
    let replayed = (position != PagePosition::Latest && context_start < oldest).then(|| {
        let mut lab = lab_before(context_start);
        lab.advance(present.now(), searched.end.saturating_sub(lab.entries_written()));
        lab
    });
    let lab = replayed.as_ref().unwrap_or(present);

    let mut counted = lab.journal(searched.clone()).filter(|entry| is_counted(entry, is_wanted));
    let entries = if matches!(position, PagePosition::From(_)) {
        searched.start..overflow(&mut counted).map_or(searched.end, |[_, beyond]| beyond)
    } else {
        overflow(&mut counted.rev()).map_or(searched.start, |[last, _]| last)..searched.end
    };
    let time_of = |entry: Option<&Entry>| entry.map_or(lab.now(), |entry| entry.at);
    Page {
        data: page_data(lab, entries.clone(), is_wanted),
        times: [
            time_of(lab.journal(entries.clone()).next()),
            time_of(lab.journal(entries.clone()).next_back()),
        ],
        earlier: (entries.start > 0).then_some(PagePosition::Before(entries.start)),
        later: (entries.end < written).then_some(PagePosition::From(entries.end)),
    }
}

/// Whether an entry counts towards the steps of a page. An answered operation ends with the arrival of a message, so
/// its end does not count, and stays beside that message.
fn is_counted(entry: &Entry, is_wanted: &dyn Fn(MessageKind) -> bool) -> bool {
    match &entry.kind {
        EntryKind::Delivered { message } | EntryKind::Lost { message, .. } => {
            is_wanted(message.kind)
        }
        EntryKind::Returned { outcome: Outcome::Answered(_), .. } => false,
        EntryKind::Invoked { .. } | EntryKind::Returned { .. } => is_wanted(MessageKind::Request),
        _ => FaultMark::is_in(entry),
    }
}

/// Fills a page with entries. Returns the numbers of the last entry that fits and of the first that does not, or `None`
/// if all fit.
fn overflow(entries: &mut dyn Iterator<Item = &Entry>) -> Option<[u64; 2]> {
    let mut nodes = SortedSet::new();
    let mut last_number = 0;
    for (index, entry) in entries.enumerate() {
        if let EntryKind::Delivered { message } | EntryKind::Lost { message, .. } = &entry.kind {
            for endpoint in [message.from, message.to] {
                if let Endpoint::Node(node) = endpoint.shown() {
                    nodes.insert(node);
                }
            }
        }
        if index == MAX_STEPS || nodes.len() > MAX_NODES {
            return Some([last_number, entry.number]);
        }
        last_number = entry.number;
    }
    None
}

fn page_data(
    lab: &Lab,
    entries: Range<u64>,
    is_wanted: &dyn Fn(MessageKind) -> bool,
) -> MessagesData {
    let mut tasks: SortedMap<RequestId, Vec<Entry>> = SortedMap::new();
    for entry in lab.journal(entries.clone()).filter(|entry| is_counted(entry, is_wanted)) {
        if let Some(task) = entry.kind.task() {
            tasks.insert(task, Vec::new());
        }
    }
    let context = entries.start.saturating_sub(CONTEXT_ENTRIES)..entries.end + CONTEXT_ENTRIES;
    for entry in lab.journal(context) {
        if let Some(task_entries) = entry.kind.task().and_then(|task| tasks.get_mut(&task)) {
            task_entries.push(entry.clone());
        }
    }
    let mut data = build::messages_data(lab, &tasks.into_values().collect::<Vec<_>>());
    data.steps.retain(|step| {
        entries.contains(&step.entry_number)
            && match &step.kind {
                SequenceStepKind::Message(arrow) => {
                    is_wanted(arrow.kind) && arrow.ending != MessageEnding::Stalled
                }
                SequenceStepKind::Hint { .. } => is_wanted(MessageKind::Hint),
                _ => is_wanted(MessageKind::Request),
            }
    });
    data.add_anomalies(lab);
    data.add_faults(lab, entries);
    data
}
