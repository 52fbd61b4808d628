//! Time travel: a run that can be shown at any time.
//!
//! A run depends only on its scenario, its seed and its commands. So its past is not recorded. It is executed again
//! from the nearest checkpoint, with the same commands at the same instants.

mod checkpoints;
mod diff;
mod judged;
mod landmarks;
mod sequences;

pub use crate::observers::{Column, Mark, MarkKind};
pub use diff::FrameDiff;
pub use landmarks::{Landmark, SearchBack, SearchForward};

use ringside_sorted::{SortedMap, SortedSet};
use std::collections::VecDeque;

use ringside_sim::EntryKind;
use ringside_store::{Instant, RequestId};

use crate::lab::Lab;
use crate::lenses::verdict::Breach;
use crate::run::{CommandError, LinkError};
use crate::scenario::Command;
use checkpoints::Checkpoints;

/// The number of entries that one slice of a seek writes before it returns to its caller: a few milliseconds of
/// work.
const SEEK_SLICE: u64 = 4_000;
/// The distance in entries of the checkpoint that a step back keeps for the next step back.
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
    /// The answers that broke the history of a key, by their operations, each with the contradiction.
    breaches: SortedMap<RequestId, (Breach, String)>,
    /// The result of the last seek to an entry.
    sought: Option<Sought>,
    /// The line of operations as it was before the run went back.
    line_ahead: Vec<Column>,
}

/// The position of the run after a seek to an entry.
#[derive(Clone, Copy, Debug)]
struct Sought {
    /// The time of the run then.
    at: Instant,
    /// The number of the entry.
    number: u64,
    /// The number of the first entry that was written together with it.
    first: u64,
    /// The number of entries written then.
    written: u64,
}

impl Timeline {
    /// Creates the timeline of a lab, whose past can be shown as well.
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

    /// Whether the present moment is before the furthest one.
    pub fn is_in_the_past(&self) -> bool {
        self.now() < self.furthest
    }

    /// Runs until `until`, including what is due at `until`.
    pub fn advance_to(&mut self, until: Instant) {
        while !self.advance(until, u64::MAX) {}
    }

    /// Runs until `until`, but stops once about `most` journal entries are written. Returns `true` if it reached
    /// `until`.
    pub fn advance(&mut self, until: Instant, most: u64) -> bool {
        let stop = self.lab.written().saturating_add(most);
        loop {
            let left = stop.saturating_sub(self.lab.written());
            let arrived = self.lab.advance(until, left.min(self.checkpoints.distance(&self.lab)));
            self.note();
            if arrived || self.lab.written() >= stop {
                return arrived;
            }
        }
    }

    /// Executes the next event, at any time. Returns `false` if there is none.
    pub fn step(&mut self) -> bool {
        let stepped = self.lab.step();
        self.note();
        stepped
    }

    /// Executes a command now. Returns the request of a put, get or delete. At a past moment, the future is
    /// discarded; a clone of the timeline keeps it.
    ///
    /// # Errors
    ///
    /// As [`Lab::command`]; nothing is discarded then.
    pub fn command(&mut self, command: Command) -> Result<Option<RequestId>, CommandError> {
        let request = self.lab.command(command)?;
        self.discard_future();
        Ok(request)
    }

    /// Takes back all commands but the first `kept`, and goes to a position before them, as [`Timeline::restore`] does.
    /// The run ends there.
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

    /// The marks of the run up to its furthest moment, oldest first: the latest 50,000.
    pub fn marks(&self) -> impl DoubleEndedIterator<Item = &Mark> + ExactSizeIterator {
        self.marks.iter()
    }

    /// The operations and changes of the run up to its furthest moment, in a few dozen columns.
    pub fn line(&self) -> &[Column] {
        let is_ahead = self.line_ahead.last().is_some_and(|last| last.entry >= self.lab.written());
        if is_ahead { &self.line_ahead } else { &self.lab.observers.line.0 }
    }

    /// Returns the next mark after the present moment, of one kind or of any.
    pub fn next_mark(&self, kind: Option<MarkKind>) -> Option<&Mark> {
        let (now, written) = (self.now(), self.lab.written());
        let mut ahead = self.marks.iter().filter(|it| it.is_ahead_of(now, written));
        ahead.find(|it| kind.is_none_or(|kind| kind == it.kind))
    }

    /// Returns the last mark before the present moment, of one kind or of any. If the run has not moved since a
    /// seek to an entry, the mark is before that entry.
    pub fn previous_mark(&self, kind: Option<MarkKind>) -> Option<&Mark> {
        let before = |mark: &&Mark| match self.sought_here() {
            Some(sought) => mark.number < sought.number,
            None => mark.at < self.now(),
        };
        self.marks.iter().rev().filter(before).find(|it| kind.is_none_or(|kind| kind == it.kind))
    }

    /// Returns the operation to look at if none is selected: that of the latest mark after `since`, or else the latest
    /// one of a client. `None` if there was none lately.
    pub fn latest_operation(&self, since: Instant) -> Option<RequestId> {
        let (now, written) = (self.now(), self.lab.written());
        let mut marks = self.marks.iter().rev().skip_while(|it| it.is_ahead_of(now, written));
        let marked = marks.by_ref().take_while(|it| it.at > since).find_map(|it| it.request);
        marked.or_else(|| {
            self.lab.journal(0..written).rev().find_map(|entry| match &entry.kind {
                EntryKind::Invoked { request, .. } => Some(*request),
                _ => None,
            })
        })
    }

    /// Returns the latest operation of a client that has been answered, on one key or on any, or `None` if there was none
    /// lately.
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

    /// Returns a copy of the run at the present moment, without most of its journal, to run ahead of it.
    pub fn copy_ahead(&mut self) -> Lab {
        self.lab.checkpoint()
    }

    /// Packs the run up to now into a link's text, after what is due at this instant. See [`Lab::link`].
    ///
    /// # Errors
    ///
    /// Refuses a run that is too long for a link.
    pub fn link(&mut self) -> Result<String, LinkError> {
        self.lab.advance_to(self.lab.now());
        self.lab.link_to_now()
    }

    /// Packs the whole run up to its furthest moment into a link's text. Unlike [`Timeline::link`], it does not
    /// move the run, and keeps the commands ahead of the present moment. [`Timeline::restore`] leads back to that
    /// moment.
    ///
    /// # Errors
    ///
    /// Refuses a run that is too long for a link.
    pub fn whole_link(&self) -> Result<String, LinkError> {
        self.lab.whole_link(self.furthest)
    }

    /// Seeks to the position at which `at` was the time and `written` the number of journal entries, as
    /// [`Timeline::now`] and [`Lab::written`] returned them. Several steps can share one instant, which a seek to a
    /// moment would complete.
    pub fn restore(&mut self, at: Instant, written: u64) {
        self.seek(at);
        if self.lab.written() > written {
            match written.checked_sub(1) {
                Some(last) => _ = self.seek_entry(last),
                None => self.go_back(|lab| lab.written() == 0),
            }
            // Steps that write nothing may have led from that entry to the instant.
            while self.now() < at && self.lab.written() == written && self.step() {}
        }
    }

    /// Seeks to a moment in the past or the future, after what is due then. Beyond the furthest moment, the run
    /// continues.
    pub fn seek(&mut self, to: Instant) {
        while !self.seek_some(to) {}
    }

    /// Does a slice of a seek, so that a page stays responsive. Returns `true` once the moment is reached.
    pub fn seek_some(&mut self, to: Instant) -> bool {
        if to < self.now() || self.checkpoints.is_nearer(&self.lab, |lab| lab.now() <= to) {
            self.go_back(|lab| lab.now() <= to);
        }
        self.advance(to, SEEK_SLICE)
    }

    /// Seeks to just after the journal entry of this number, in the past or the future. Entries that are written
    /// together, as a message's arrival and its effects at the receiver, are not separated. Returns `false` if the
    /// run up to its furthest moment has no such entry.
    pub fn seek_entry(&mut self, number: u64) -> bool {
        if number < self.lab.written() {
            self.go_back(|lab| lab.written() <= number);
        }
        let mut first = self.lab.written();
        while self.lab.written() <= number {
            first = self.lab.written();
            // Single steps only near the entry.
            let far = number.saturating_sub(first) > SEEK_SLICE;
            if self.lab.now() > self.furthest || !self.step_or_run(far) {
                return false;
            }
        }
        let (at, written) = (self.now(), self.lab.written());
        self.sought = Some(Sought { at, number, first, written });
        true
    }

    /// Does a slice of a seek to just after the entry of this number, which was written at `at`. Returns `true`
    /// once it is reached. See [`Timeline::seek_entry`].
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
        // One step can write several entries. So the steps up to here are counted, and all but the last one
        // are executed again.
        let mut steps = 0_u32;
        while self.step() && self.lab.written() < here {
            steps += 1;
        }
        self.lab = start;
        (0..steps).for_each(|_| _ = self.step());
        true
    }

    /// Returns the run at a checkpoint before the entry of this number.
    pub(crate) fn lab_before(&self, number: u64) -> Lab {
        let past = self.checkpoints.last(|lab| lab.written() <= number).clone();
        past.with_commands_of(&self.lab)
    }

    /// Replaces the user's commands. If the run has executed other ones, it goes back to before the first of
    /// them.
    pub(crate) fn adopt(&mut self, commands: Vec<(Instant, Command)>) {
        let own = self.lab.run.all_commands();
        let same = own.iter().zip(&commands).take_while(|(own, it)| own == it).count();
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

    /// Runs to shortly before a distant entry, and keeps a checkpoint there.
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
            // A single step wrote more entries than that.
            self.lab = start;
        }
    }

    /// Updates the furthest moment and the marks, and keeps a checkpoint if one is due.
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
        self.sought.filter(|it| (it.at, it.written) == (self.now(), self.lab.written()))
    }

    fn step_or_run(&mut self, far: bool) -> bool {
        if far {
            !self.advance(self.furthest, SEEK_SLICE) || self.is_in_the_past()
        } else {
            self.step()
        }
    }

    /// Goes back to the last checkpoint that `fits`. Later commands of the user will be repeated.
    fn go_back(&mut self, fits: impl Fn(&Lab) -> bool) {
        self.line_ahead = self.line().to_vec();
        let past = self.checkpoints.last(fits).clone();
        self.lab = past.with_commands_of(&self.lab);
    }
}
