//! Time travel: a run that can be shown at any time.
//!
//! A run depends only on its scenario, its seed and its commands, so its past does not have to be recorded. A seek
//! replays the run from the nearest checkpoint, with the same commands at the same instants.

mod checkpoints;
mod diff;
mod landmarks;
mod sequences;
mod verdicts;

pub use crate::observers::{Column, Mark, MarkKind};
pub use diff::FrameDiff;
pub use landmarks::{Landmark, SearchBack, SearchForward};

use ringside_sorted::{SortedMap, SortedSet};
use std::collections::VecDeque;

use ringside_sim::EntryKind;
use ringside_store::{Instant, RequestId};

use crate::lab::Lab;
use crate::run::{CommandError, LinkError};
use crate::scenario::Command;
use crate::views::verdict::Breach;
use checkpoints::Checkpoints;

/// The number of entries that one slice of a seek writes before it returns to its caller: a few milliseconds of
/// work.
const SEEK_SLICE: u64 = 4_000;
/// How many entries before its target a step back leaves a checkpoint, so that the next step back is fast.
const APPROACH: u64 = 400;
/// The number of marks that are kept.
const MAX_MARKS: usize = 50_000;

/// A run that can be shown at any moment: a [`Lab`] with checkpoints in its past and, after a seek to the past,
/// a known future.
///
/// ```
/// use ringside_lab::timeline::Timeline;
/// use ringside_lab::{BuiltIn, Instant, Lab};
///
/// let lab = Lab::open(BuiltIn::find("healthy").unwrap().scenario().unwrap()).unwrap();
/// let mut timeline = Timeline::new(lab);
/// let second = |second: u64| Instant::from_us(second * 1_000_000);
/// timeline.advance_to(second(3));
/// let then = timeline.lab().digest();
/// timeline.advance_to(second(20));
/// timeline.seek(second(3));
/// assert_eq!(timeline.lab().digest(), then);
/// assert_eq!(timeline.furthest(), second(20));
/// ```
#[derive(Clone, Debug)]
pub struct Timeline {
    lab: Lab,
    checkpoints: Checkpoints,
    furthest: Instant,
    /// The marks of the run up to its furthest moment, oldest first.
    marks: VecDeque<Mark>,
    /// The answers that made a key's history non-linearizable, by operation, each with an explanation.
    breaches: SortedMap<RequestId, (Breach, String)>,
    /// The result of the last seek to an entry.
    sought: Option<Sought>,
    /// The timeline's columns from before the last rewind, so that the known future stays visible.
    line_ahead: Vec<Column>,
}

/// The position of the run after a seek to an entry.
#[derive(Clone, Copy, Debug)]
struct Sought {
    /// The run's time after the seek.
    at: Instant,
    /// The number of the target entry.
    number: u64,
    /// The number of the first entry that was written in the same step as the target.
    first: u64,
    /// The number of entries that the run had written after the seek.
    written: u64,
}

impl Timeline {
    /// Creates a timeline for a lab. If the lab has already advanced, the timeline can seek to its past too.
    pub fn new(lab: Lab) -> Self {
        let furthest = lab.now();
        let checkpoints = Checkpoints::new(lab.at_start());
        let (marks, breaches) = (VecDeque::new(), SortedMap::new());
        Self { lab, checkpoints, furthest, marks, breaches, sought: None, line_ahead: Vec::new() }
            .noted()
    }

    fn noted(mut self) -> Self {
        self.note();
        self
    }

    /// Returns the run at the present moment.
    pub const fn lab(&self) -> &Lab {
        &self.lab
    }

    /// Returns the present moment.
    pub const fn now(&self) -> Instant {
        self.lab.now()
    }

    /// Returns the furthest moment that the run has reached.
    pub const fn furthest(&self) -> Instant {
        self.furthest
    }

    /// Whether the run has been rewound to before its furthest moment.
    pub fn is_in_the_past(&self) -> bool {
        self.now() < self.furthest
    }

    /// Runs until `until`, including the events that are due at `until`.
    pub fn advance_to(&mut self, until: Instant) {
        while !self.advance(until, u64::MAX) {}
    }

    /// Runs until `until`, but stops once about `max_entries` journal entries are written. Returns `true` if it reached
    /// `until`.
    pub fn advance(&mut self, until: Instant, max_entries: u64) -> bool {
        let stop = self.lab.written().saturating_add(max_entries);
        loop {
            let left = stop.saturating_sub(self.lab.written());
            let arrived = self.lab.advance(until, left.min(self.checkpoints.distance(&self.lab)));
            self.note();
            if arrived || self.lab.written() >= stop {
                return arrived;
            }
        }
    }

    /// Executes the next event, whenever it is due. Returns `false` if there is no event.
    pub fn step(&mut self) -> bool {
        let stepped = self.lab.step();
        self.note();
        stepped
    }

    /// Executes a command now. Returns the request ID if the command is a put, get or delete. If the run was rewound,
    /// this discards the known future; clone the timeline first to keep it.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Lab::command`]. The future is not discarded in that case.
    pub fn command(&mut self, command: Command) -> Result<Option<RequestId>, CommandError> {
        let request = self.lab.command(command)?;
        self.discard_future();
        Ok(request)
    }

    /// Undoes all but the first `kept` commands, and seeks to a position before the undone commands, as
    /// [`Timeline::restore`] does. That position becomes the end of the run.
    pub fn take_back(&mut self, kept: usize, at: Instant, written: u64) {
        let commands = self.lab.run.all_commands().iter().take(kept).cloned().collect();
        self.adopt(commands);
        self.restore(at, written);
        self.discard_future();
    }

    fn discard_future(&mut self) {
        let written = self.lab.written();
        self.checkpoints.forget_after(written);
        let now = self.now();
        self.keep_marks(|mark| mark.at <= now && mark.number < written);
        self.furthest = self.lab.now();
        self.line_ahead.clear();
        self.note();
    }

    /// Lists the latest 50,000 marks up to the run's furthest moment, oldest first.
    pub fn marks(&self) -> impl DoubleEndedIterator<Item = &Mark> + ExactSizeIterator {
        self.marks.iter()
    }

    /// Returns the operations and changes up to the run's furthest moment, grouped into a few dozen columns.
    pub fn line(&self) -> &[Column] {
        let is_ahead = self.line_ahead.last().is_some_and(|last| last.entry >= self.lab.written());
        if is_ahead { &self.line_ahead } else { &self.lab.observers.line.0 }
    }

    /// Returns the next mark after the present moment. If `kind` is given, only marks of that kind count.
    pub fn next_mark(&self, kind: Option<MarkKind>) -> Option<&Mark> {
        let (now, written) = (self.now(), self.lab.written());
        let mut ahead = self.marks.iter().filter(|mark| mark.is_ahead_of(now, written));
        ahead.find(|mark| kind.is_none_or(|kind| kind == mark.kind))
    }

    /// Returns the last mark before the present moment. If `kind` is given, only marks of that kind count. Directly
    /// after a seek to an entry, returns the last mark before that entry.
    pub fn previous_mark(&self, kind: Option<MarkKind>) -> Option<&Mark> {
        let before = |mark: &&Mark| match self.sought_here() {
            Some(sought) => mark.number < sought.number,
            None => mark.at < self.now(),
        };
        self.marks
            .iter()
            .rev()
            .filter(before)
            .find(|mark| kind.is_none_or(|kind| kind == mark.kind))
    }

    /// Returns the operation to show if none is selected: the operation of the latest mark after `since`, or else the
    /// latest client operation. Returns `None` if the kept journal has no operation.
    pub fn latest_operation(&self, since: Instant) -> Option<RequestId> {
        let (now, written) = (self.now(), self.lab.written());
        let mut marks = self.marks.iter().rev().skip_while(|mark| mark.is_ahead_of(now, written));
        let marked =
            marks.by_ref().take_while(|mark| mark.at > since).find_map(|mark| mark.request);
        marked.or_else(|| {
            self.lab.journal(0..written).rev().find_map(|entry| match &entry.kind {
                EntryKind::Invoked { request, .. } => Some(*request),
                _ => None,
            })
        })
    }

    /// Returns the latest client operation that has ended, on `key` if one is given. Returns `None` if the kept journal
    /// has no such operation.
    pub fn latest_answered(&self, key: Option<&str>) -> Option<RequestId> {
        let mut answered = SortedSet::new();
        let entries = self.lab.journal(0..self.lab.written());
        entries.rev().find_map(|entry| match &entry.kind {
            EntryKind::Returned { request, .. } => {
                answered.insert(*request);
                None
            }
            EntryKind::Invoked { request, key: of, .. } => {
                let is_it = answered.contains(request) && key.is_none_or(|key| of.name() == key);
                is_it.then_some(*request)
            }
            _ => None,
        })
    }

    /// Returns a copy of the run at the present moment, which the caller can advance to look ahead. The copy keeps only
    /// the latest journal entries.
    pub fn snapshot(&mut self) -> Lab {
        self.lab.checkpoint()
    }

    /// Executes the events that are due at this instant, and encodes the run up to now as a link. See [`Lab::link`].
    ///
    /// # Errors
    ///
    /// Fails if the run is too long for a link.
    pub fn link(&mut self) -> Result<String, LinkError> {
        self.lab.advance_to(self.lab.now());
        self.lab.link_to_now()
    }

    /// Encodes the whole run up to its furthest moment as a link. Unlike [`Timeline::link`], this does not advance the
    /// run, and includes future commands. After opening the link, use [`Timeline::restore`] to return to the present
    /// moment.
    ///
    /// # Errors
    ///
    /// Fails if the run is too long for a link.
    pub fn whole_link(&self) -> Result<String, LinkError> {
        self.lab.whole_link(self.furthest)
    }

    /// Seeks to the exact position at which [`Timeline::now`] returned `at` and [`Lab::written`] returned `written`. A
    /// seek by time alone is not exact, because it executes all steps that share the instant.
    pub fn restore(&mut self, at: Instant, written: u64) {
        self.seek(at);
        if self.lab.written() > written {
            match written.checked_sub(1) {
                Some(last) => _ = self.seek_entry(last),
                None => self.go_back(|lab| lab.written() == 0),
            }
            // Steps that write no entries may lie between that entry and `at`.
            while self.now() < at && self.lab.written() == written && self.step() {}
        }
    }

    /// Seeks to a time in the past or the future, including the events that are due then. Beyond the furthest moment,
    /// the run simply continues.
    pub fn seek(&mut self, to: Instant) {
        while !self.seek_some(to) {}
    }

    /// Does one slice of a seek, so that the app stays responsive. Returns `true` once the run has reached `to`.
    pub fn seek_some(&mut self, to: Instant) -> bool {
        if to < self.now() || self.checkpoints.is_nearer(&self.lab, |lab| lab.now() <= to) {
            self.go_back(|lab| lab.now() <= to);
        }
        self.advance(to, SEEK_SLICE)
    }

    /// Seeks to just after the journal entry with this number, in the past or the future. Entries of one step, such as
    /// a message's arrival and its effects at the receiver, are not separated. Returns `false` if the run has no such
    /// entry up to its furthest moment.
    pub fn seek_entry(&mut self, number: u64) -> bool {
        if number < self.lab.written() {
            self.go_back(|lab| lab.written() <= number);
        }
        let mut first = self.lab.written();
        while self.lab.written() <= number {
            first = self.lab.written();
            // Advance in large slices while the entry is far away, and in single steps near it.
            let far = number.saturating_sub(first) > SEEK_SLICE;
            if self.lab.now() > self.furthest || !self.step_or_run(far) {
                return false;
            }
        }
        let (at, written) = (self.now(), self.lab.written());
        self.sought = Some(Sought { at, number, first, written });
        true
    }

    /// Does one slice of a seek to just after the entry with this number, which was written at `at`. Returns `true`
    /// once the run is there. See [`Timeline::seek_entry`].
    pub fn seek_entry_some(&mut self, number: u64, at: Instant) -> bool {
        let before = Instant::from_us(at.as_us().saturating_sub(1));
        let is_close = self.lab.written() <= number && self.now() >= before;
        if !is_close && !self.seek_some(before) {
            return false;
        }
        // Only the few entries of that instant are left.
        self.seek_entry(number);
        true
    }

    /// Goes back by one step. Returns `false` at the beginning of the run.
    pub fn step_back(&mut self) -> bool {
        let here = self.lab.written();
        if here == 0 {
            return false;
        }
        self.go_back(|lab| lab.written() < here);
        self.approach(here);
        let start = self.lab.clone();
        // One step can write several entries, so count the steps up to the old position, and replay all but the last.
        let mut steps = 0_u32;
        while self.step() && self.lab.written() < here {
            steps += 1;
        }
        self.lab = start;
        (0..steps).for_each(|_| _ = self.step());
        true
    }

    /// Returns a copy of the run at the last checkpoint before the entry with this number.
    pub(crate) fn lab_before(&self, number: u64) -> Lab {
        let past = self.checkpoints.last(|lab| lab.written() <= number).clone();
        past.with_commands_of(&self.lab)
    }

    /// Replaces the user's commands. If the run has already passed the first command that differs, it rewinds to a
    /// checkpoint before that command.
    pub(crate) fn adopt(&mut self, commands: Vec<(Instant, Command)>) {
        let own = self.lab.run.all_commands();
        let same = own.iter().zip(&commands).take_while(|(own, new)| own == new).count();
        let changes = [own.get(same), commands.get(same)];
        let Some(from) = changes.into_iter().flatten().map(|(at, _)| *at).min() else { return };
        let fits = |lab: &Lab| lab.commands().len() <= same && lab.now() <= from;
        self.checkpoints.keep(fits);
        if !fits(&self.lab) {
            self.lab = self.checkpoints.last(fits).clone();
        }
        self.furthest = self.lab.now();
        self.line_ahead.clear();
        let written = self.lab.written();
        let now = self.now();
        self.keep_marks(|mark| mark.at <= now && mark.number < written);
        self.lab.run.set_commands(commands);
    }

    /// If the entry with this number is far ahead, runs to shortly before it and saves a checkpoint there.
    fn approach(&mut self, number: u64) {
        let far = number.saturating_sub(APPROACH).saturating_sub(self.lab.written());
        if far <= APPROACH {
            return;
        }
        let start = self.lab.clone();
        self.lab.advance(self.furthest, far);
        if self.lab.written() < number {
            self.checkpoints.keep_near(&mut self.lab);
        } else {
            // A single step wrote so many entries that it passed the target.
            self.lab = start;
        }
    }

    /// Updates the furthest moment and the marks, and saves a checkpoint if one is due.
    fn note(&mut self) {
        self.furthest = self.furthest.max(self.lab.now());
        let known = self.marks.back().map(|mark| (mark.at, mark.number));
        for mark in self.lab.take_marks() {
            if known.is_none_or(|known| (mark.at, mark.number) > known) {
                if self.marks.len() == MAX_MARKS {
                    self.marks.pop_front();
                }
                self.marks.push_back(mark);
            }
        }
        self.checkpoints.note(&mut self.lab);
    }

    /// Returns the result of the last seek to an entry, or `None` if the run has moved since.
    fn sought_here(&self) -> Option<Sought> {
        self.sought.filter(|seek| (seek.at, seek.written) == (self.now(), self.lab.written()))
    }

    /// Advances by a slice if the target is far, or else by one step. Returns `false` if the run can go no further.
    fn step_or_run(&mut self, far: bool) -> bool {
        if far {
            !self.advance(self.furthest, SEEK_SLICE) || self.is_in_the_past()
        } else {
            self.step()
        }
    }

    /// Continues from the last checkpoint that `fits` accepts. The user's later commands will be replayed.
    fn go_back(&mut self, fits: impl Fn(&Lab) -> bool) {
        self.line_ahead = self.line().to_vec();
        let past = self.checkpoints.last(fits).clone();
        self.lab = past.with_commands_of(&self.lab);
    }
}
