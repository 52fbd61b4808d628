//! A preview is a copy of the run that simulates ahead, to find the next operation worth following.

use ringside_sorted::SortedMap;

use ringside_sim::{ClientId, Entry, EntryKind};
use ringside_store::{Duration, Event, Instant, RequestId};

use super::follower::ShownCounts;
use crate::lab::Lab;
use crate::observers::{Mark, MarkKind};

/// The number of journal entries that are examined at once.
const SLICE: u64 = 500;
/// The maximum number of journal entries that a preview writes. Under a heavy workload the preview ends early.
const MAX_PREVIEW_ENTRIES: u64 = 40_000;
/// The time after the pause in which an anomaly is preferred to an ordinary operation.
const PREFERENCE: Duration = Duration::from_ms(500);
/// The time in which something is looked for if nothing at all is worth following before.
const FARTHEST: Duration = Duration::from_ms(60_000);
/// The number of times that each kind of event is shown without a pause before it.
const NEW: u32 = 2;

/// A part of the run that is worth following.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Highlight {
    /// The operation or background task, or `None` for a change of the cluster.
    pub request: Option<RequestId>,
    /// The key of a client's operation.
    pub key: Option<String>,
    /// The time of its beginning, from which it is followed.
    pub from: Instant,
    /// The name of what makes it stand out, or `None` for an ordinary operation.
    pub kind: Option<&'static str>,
}

/// The search for the next highlight in a copy of the run. It can be interrupted, so that a page stays responsive.
#[derive(Debug)]
pub struct Preview {
    lab: Lab,
    /// The present moment of the run.
    now: Instant,
    /// The end of the pause, from which ordinary operations are worth following.
    rest: Instant,
    stop: u64,
    shown: ShownCounts,
    /// The beginning of each operation and background task since then, with the key of a client's operation.
    begun: SortedMap<RequestId, (Instant, Option<String>)>,
    /// The first ordinary operation after the pause, and the first background task.
    ordinary: Option<Highlight>,
    background: Option<Highlight>,
    found: Option<Highlight>,
}

impl Preview {
    /// Begins the search in a copy of the run at the present moment.
    pub(super) fn new(lab: Lab, pause: Duration, shown: ShownCounts) -> Self {
        let now = lab.now();
        let stop = lab.entries_written().saturating_add(MAX_PREVIEW_ENTRIES);
        let ordinary = None;
        let background = None;
        let found = None;
        let rest = now + pause;
        let begun = SortedMap::new();
        Self { lab, now, rest, stop, shown, begun, ordinary, background, found }
    }

    /// Searches on, but stops once about `most` journal entries are examined. Returns whether the search is over.
    pub fn advance(&mut self, most: u64) -> bool {
        let stop = self.lab.entries_written().saturating_add(most);
        while self.found.is_none() && self.lab.entries_written() < self.stop {
            let has_any = self.ordinary.is_some() || self.background.is_some();
            let ahead = if has_any { PREFERENCE } else { FARTHEST };
            let end = (self.rest + ahead).max(self.lab.now());
            let mut entries = Vec::new();
            let arrived =
                self.lab.advance_with(end, SLICE, &mut |entry| entries.push(entry.clone()));
            entries.iter().for_each(|entry| self.examine(entry));
            for mark in self.lab.take_marks() {
                self.examine_mark(mark);
            }
            if arrived {
                return true;
            }
            if self.lab.entries_written() >= stop {
                return self.found.is_some();
            }
        }
        true
    }

    /// Returns what was found, or `Err` with the moment up to which nothing is worth following.
    pub(super) fn result(self) -> Result<Highlight, Instant> {
        self.found.or(self.ordinary).or(self.background).ok_or(self.lab.now())
    }

    fn examine(&mut self, entry: &Entry) {
        let (request, key) = match &entry.kind {
            EntryKind::Invoked { request, key, .. } => (*request, Some(key.name().to_owned())),
            EntryKind::Sent { message, .. } => (message.request, None),
            EntryKind::Node { event, .. } => {
                if let Some(kind) = name_of(event) {
                    // What a client's write has caused later is not a part of that operation.
                    let task =
                        event.request().filter(|request| ClientId::of(*request).is_background());
                    self.find(entry.at, task.filter(|task| self.begun.contains_key(task)), kind);
                }
                return;
            }
            _ => return,
        };
        let is_own = key.is_some();
        if !is_own && !ClientId::of(request).is_background() {
            return;
        }
        if self.begun.contains_key(&request) {
            return;
        }
        self.begun.insert(request, (entry.at, key.clone()));
        let slot = if is_own { &mut self.ordinary } else { &mut self.background };
        if entry.at >= self.rest && slot.is_none() {
            let from = entry.at;
            *slot = Some(Highlight { request: Some(request), key, from, kind: None });
        }
    }

    fn examine_mark(&mut self, mark: Mark) {
        if mark.kind != MarkKind::Alert {
            self.find(mark.at, mark.request, mark.kind.name());
        }
    }

    /// Takes an event that stands out, unless one of its kind was shown a moment ago or it began before.
    fn find(&mut self, at: Instant, request: Option<RequestId>, kind: &'static str) {
        let begun = match request {
            Some(request) => self.begun.get(&request).cloned(),
            None => Some((at, None)),
        };
        let Some((from, key)) = begun.filter(|_| at > self.now) else { return };
        let is_due = from >= self.rest || self.shown.count(kind) < NEW;
        let is_first = self.found.as_ref().is_none_or(|found| from < found.from);
        if is_due && is_first {
            self.found = Some(Highlight { request, key, from, kind: Some(kind) });
        }
    }
}

/// Returns the name of what a node does in the background, if it is worth seeing.
const fn name_of(event: &Event) -> Option<&'static str> {
    match event {
        Event::HandedOff { hint: true, .. } => Some("hint delivered"),
        Event::Exchanged { changed: true, .. } => Some("replicas reconciled"),
        Event::Suspected { .. } => Some("node suspected"),
        Event::Recovered { .. } => Some("node trusted again"),
        Event::StreamEnded { .. } => Some("range fetched"),
        _ => None,
    }
}
