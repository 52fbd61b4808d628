//! Time travel: a run that can be shown at any time.
//!
//! A run depends only on its scenario, its seed and its commands, so its past does not have to be recorded. A seek
//! replays the run from the nearest checkpoint (a saved earlier state), with the same commands at the same instants.
//!
//! A *step* executes one event of the simulator, and may write several journal entries. A long seek is done in short
//! *slices*, one per call, so that the app stays responsive. A *mark* is a notable event, such as a fault or a stale
//! read, that the app shows on its timeline.

mod cases;
mod checkpoints;
mod drawn;
mod landmarks;
mod messages;
mod verdicts;
mod write_replay;

pub use crate::observers::{ChangeKind, Column, Mark, MarkKind};
pub use cases::{Among, Case, CaseKind};
pub use drawn::{Drawn, DrawnMessages};
pub use landmarks::{Landmark, SearchBack, SearchForward};
pub use write_replay::WriteReplay;

use ringside_sorted::{SortedMap, SortedSet};
use std::collections::VecDeque;

use ringside_sim::EntryKind;
use ringside_store::{Duration, Instant, RequestId};

use crate::lab::Lab;
use crate::run::{CommandError, LinkError};
use crate::scenario::{Command, Scenario};
use crate::verdict::ViolatingAnswer;
use checkpoints::Checkpoints;

/// The number of journal entries that one slice of a seek replays. This is a few milliseconds of work.
const ENTRIES_PER_SEEK_SLICE: u64 = 4_000;
/// [`Timeline::step_back`] saves a checkpoint this many journal entries before its target, so that the next step back
/// has little to replay.
const NEAR_CHECKPOINT_DISTANCE: u64 = 400;
/// The number of marks that are kept.
const MAX_MARKS: usize = 50_000;

/// A run that can be shown at any moment: a [`Lab`] with checkpoints of its past. After a rewind, the timeline also
/// remembers the future that the run had already reached.
///
/// ```
/// use ringside_lab::timeline::Timeline;
/// use ringside_lab::{BuiltIn, Instant, Lab};
///
/// let lab = Lab::open(BuiltIn::find("healthy").unwrap().scenario().unwrap()).unwrap();
/// let mut timeline = Timeline::new(lab);
/// let second = |second: u64| Instant::from_us(second * 1_000_000);
/// timeline.advance_to(second(3));
/// let digest_at_3s = timeline.lab().digest();
/// timeline.advance_to(second(20));
/// timeline.seek(second(3));
/// assert_eq!(timeline.lab().digest(), digest_at_3s);
/// assert_eq!(timeline.furthest(), second(20));
/// ```
#[derive(Clone, Debug)]
pub struct Timeline {
    lab: Lab,
    checkpoints: Checkpoints,
    /// The latest time that the run has reached. After a rewind, it is later than the present time.
    furthest: Instant,
    /// The marks of the run up to its furthest moment, oldest first.
    marks: VecDeque<Mark>,
    /// The operations whose answers made a key's history non-linearizable, each with the location of its answer and a
    /// text that explains the violation.
    violating_answers: SortedMap<RequestId, (ViolatingAnswer, String)>,
    /// The result of the last seek to an entry.
    last_seek: Option<EntrySeek>,
    /// The result of [`Timeline::columns`] before the last rewind, so that the app can still draw the known future.
    columns_before_rewind: Vec<Column>,
}

/// The position of the run after a seek to an entry.
#[derive(Clone, Copy, Debug)]
struct EntrySeek {
    /// The run's time after the seek.
    at: Instant,
    /// The number of the target entry.
    target_entry: u64,
    /// The number of the first entry that was written in the same step as the target.
    first_entry_of_step: u64,
    /// The number of entries that the run had written after the seek.
    entries_written: u64,
}

impl Timeline {
    /// Creates a timeline for a lab. If the lab has already advanced, the timeline can seek to its past too.
    pub fn new(lab: Lab) -> Self {
        let furthest = lab.now();
        let checkpoints = Checkpoints::new(lab.at_start());
        let marks = VecDeque::new();
        let violating_answers = SortedMap::new();
        Self {
            lab,
            checkpoints,
            furthest,
            marks,
            violating_answers,
            last_seek: None,
            columns_before_rewind: Vec::new(),
        }
        .with_progress_recorded()
    }

    fn with_progress_recorded(mut self) -> Self {
        self.record_progress();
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
        let entry_limit = self.lab.entries_written().saturating_add(max_entries);
        loop {
            self.checkpoints.plan_for(&self.lab, until);
            let remaining = entry_limit.saturating_sub(self.lab.entries_written());
            let max_entries = remaining.min(self.checkpoints.entries_until_next(&self.lab));
            let has_reached_until = match self.checkpoints.trail_start(&self.lab, until) {
                Some(start) if self.now() < start => {
                    self.lab.advance(start, max_entries);
                    false
                }
                Some(_) => {
                    self.checkpoints.extend_trail_if_due(&mut self.lab);
                    self.lab.advance(until, max_entries.min(ENTRIES_PER_SEEK_SLICE))
                }
                None => self.lab.advance(until, max_entries),
            };
            self.record_progress();
            if has_reached_until || self.lab.entries_written() >= entry_limit {
                return has_reached_until;
            }
        }
    }

    /// Executes the next event, however far ahead it is due. Returns `false` if there is no event.
    pub fn step(&mut self) -> bool {
        let stepped = self.lab.step();
        self.record_progress();
        stepped
    }

    /// Executes a command now. Returns the request ID if the command is a put, get or delete. If the run was rewound,
    /// this discards the known future; clone the timeline first to keep it.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Lab::command`]. The future is not discarded in that case.
    pub fn command(&mut self, command: Command) -> Result<Option<RequestId>, CommandError> {
        let entries_written = self.lab.entries_written();
        let request = self.lab.command(command)?;
        self.checkpoints.keep_before_action(entries_written);
        self.discard_future();
        Ok(request)
    }

    /// Returns the user's commands with their times, before and after the present.
    pub fn commands(&self) -> &[(Instant, Command)] {
        self.lab.run.all_commands()
    }

    /// Lists the values that the scenario and then the user's commands write to a key, before and after the present.
    pub fn written_values(&self, key: &str) -> impl Iterator<Item = &str> {
        let scheduled = self.lab.scenario().events.iter().map(|event| &event.command);
        let given = self.commands().iter().map(|(_, command)| command);
        scheduled.chain(given).filter_map(move |command| command.value_written_to(key))
    }

    /// Whether the user has given any command, before or after the present.
    pub fn has_commands(&self) -> bool {
        !self.commands().is_empty()
    }

    /// Turns this run into the beginning of one that has these commands and ends at `end`. It keeps as much as both runs have
    /// in common, so that little remains to be replayed up to `end`.
    pub fn rewind_for(&mut self, commands: &[(Instant, Command)], end: Instant) {
        self.replace_commands(commands.to_vec());
        if self.furthest > end {
            if self.now() > end {
                self.restore_checkpoint(|lab| lab.now() <= end);
            }
            self.discard_future();
        }
    }

    /// Returns the moment up to which [`Timeline::rewind_for`] would spare a replay.
    pub fn shared_until(&self, commands: &[(Instant, Command)], end: Instant) -> Instant {
        let end = self.divergence(commands).map_or(end, |(_, at)| at.min(end));
        if self.now() <= end {
            self.now()
        } else {
            self.checkpoints.last(|lab| lab.now() <= end).now()
        }
    }

    /// Returns the number of commands that the run has in common with others, and the time of the first that differs.
    fn divergence(&self, commands: &[(Instant, Command)]) -> Option<(usize, Instant)> {
        let own = self.commands();
        let common_count = own.iter().zip(commands).take_while(|(own, other)| own == other).count();
        let differing = [own.get(common_count), commands.get(common_count)];
        Some((common_count, differing.into_iter().flatten().map(|(at, _)| *at).min()?))
    }

    /// Makes the present moment the end of the run, and drops the checkpoints and marks after it.
    fn discard_future(&mut self) {
        let entries_written = self.lab.entries_written();
        self.checkpoints.forget_after(entries_written);
        let now = self.now();
        self.retain_marks(|mark| mark.at <= now && mark.entry_number < entries_written);
        self.furthest = self.lab.now();
        self.columns_before_rewind.clear();
        self.record_progress();
    }

    /// Lists the latest 50,000 marks up to the run's furthest moment, oldest first.
    pub fn marks(&self) -> impl DoubleEndedIterator<Item = &Mark> + ExactSizeIterator {
        self.marks.iter()
    }

    /// Returns the columns in which the app draws the timeline. There are a few dozen, and each summarises consecutive
    /// operations and cluster changes. Together they cover the run up to its furthest moment.
    pub fn columns(&self) -> &[Column] {
        // The observers' current columns end at the present moment. After a rewind, use the columns from
        // before the rewind instead, until the run has caught up with them.
        let saved_columns_reach_further = self
            .columns_before_rewind
            .last()
            .is_some_and(|last| last.entry >= self.lab.entries_written());
        if saved_columns_reach_further {
            &self.columns_before_rewind
        } else {
            &self.lab.observers.timeline_columns.columns
        }
    }

    /// Returns the next mark after the present moment. Only marks of a kind that `is_wanted` accepts count.
    pub fn next_mark(&self, is_wanted: impl Fn(MarkKind) -> bool) -> Option<&Mark> {
        let now = self.now();
        let entries_written = self.lab.entries_written();
        let mut future_marks =
            self.marks.iter().filter(|mark| mark.is_ahead_of(now, entries_written));
        future_marks.find(|mark| is_wanted(mark.kind))
    }

    /// Returns the last mark before the present moment. Only marks of a kind that `is_wanted` accepts count.
    /// Directly after a seek to an entry, returns the last mark before that entry.
    pub fn previous_mark(&self, is_wanted: impl Fn(MarkKind) -> bool) -> Option<&Mark> {
        let is_past = |mark: &&Mark| match self.current_seek() {
            Some(last_seek) => mark.entry_number < last_seek.target_entry,
            None => mark.at < self.now(),
        };
        self.marks.iter().rev().filter(is_past).find(|mark| is_wanted(mark.kind))
    }

    /// Returns the operation to show if none is selected: the operation of the latest mark between `since` and now, or
    /// else the latest client operation. Returns `None` if the journal has none. (The journal drops old entries.)
    pub fn latest_operation(&self, since: Instant) -> Option<RequestId> {
        let now = self.now();
        let entries_written = self.lab.entries_written();
        let mut marks =
            self.marks.iter().rev().skip_while(|mark| mark.is_ahead_of(now, entries_written));
        let marked_request =
            marks.by_ref().take_while(|mark| mark.at > since).find_map(|mark| mark.request);
        marked_request.or_else(|| {
            self.lab.journal(0..entries_written).rev().find_map(|entry| match &entry.kind {
                EntryKind::Invoked { request, .. } => Some(*request),
                _ => None,
            })
        })
    }

    /// Of the client operations that have ended, returns the one that started last. If `key` is given, only operations
    /// on that key count. Returns `None` if the journal has no such operation, or has already dropped its entries.
    pub fn latest_ended_operation(&self, key: Option<&str>) -> Option<RequestId> {
        let mut answered = SortedSet::new();
        let entries = self.lab.journal(0..self.lab.entries_written());
        entries.rev().find_map(|entry| match &entry.kind {
            EntryKind::Returned { request, .. } => {
                answered.insert(*request);
                None
            }
            EntryKind::Invoked { request, key: request_key, .. } => {
                let is_match =
                    answered.contains(request) && key.is_none_or(|key| request_key.name() == key);
                is_match.then_some(*request)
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

    /// Returns the scenario that "Save scenario" writes. It has all commands up to the furthest moment, and opens at the
    /// present one.
    pub fn saved_scenario(&self) -> Scenario {
        let saved_at = Some(self.now().since(Instant::ZERO)).filter(|at| *at > Duration::ZERO);
        let run = &self.lab.run;
        Scenario { saved_at, ..run.to_scenario(run.all_commands(), self.furthest) }
    }

    /// Seeks to an exact earlier position. `at` and `entries_written` are the values that [`Timeline::now`] and
    /// [`Lab::entries_written`] returned there. A seek by time alone is not exact, because it executes all steps that
    /// share the instant.
    pub fn restore(&mut self, at: Instant, entries_written: u64) {
        while !self.restore_slice(at, entries_written) {}
    }

    /// Does one slice of [`Timeline::restore`]. Returns `true` once the run is there.
    pub fn restore_slice(&mut self, at: Instant, entries_written: u64) -> bool {
        if !self.seek_slice(at) {
            return false;
        }
        if self.lab.entries_written() > entries_written {
            match entries_written.checked_sub(1) {
                Some(last_entry) => _ = self.seek_entry(last_entry),
                None => self.restore_checkpoint(|lab| lab.entries_written() == 0),
            }
            // Steps that write no entries may lie between the last entry and `at`, so execute those steps too.
            while self.now() < at && self.lab.entries_written() == entries_written && self.step() {}
        }
        true
    }

    /// Whether going back to `to` would replay only a little.
    pub fn is_rewind_short(&self, to: Instant) -> bool {
        self.checkpoints.is_close_before(to, &self.lab)
    }

    /// Does one slice of the work that makes a rewind to `to` short, and returns `true` once it is. The run itself does not move.
    /// `scout` holds the copy that is replayed from one call to the next, and is `None` at first.
    pub fn prepare_rewind(&mut self, to: Instant, scout: &mut Option<Lab>) -> bool {
        let Some(start) =
            self.checkpoints.trail_start(&self.lab, to).filter(|_| !self.is_rewind_short(to))
        else {
            return true;
        };
        let lab = scout.get_or_insert_with(|| self.lab_before_time(to));
        let has_arrived = lab.advance(start, ENTRIES_PER_SEEK_SLICE);
        lab.take_marks();
        if has_arrived {
            self.checkpoints.extend_trail(lab);
            *scout = None;
        }
        has_arrived
    }

    /// Seeks to a time in the past or the future, including the events that are due then. Beyond the furthest moment,
    /// the run simply continues.
    pub fn seek(&mut self, to: Instant) {
        while !self.seek_slice(to) {}
    }

    /// Does one slice of a seek, so that the app stays responsive. Returns `true` once the run has reached `to`.
    pub fn seek_slice(&mut self, to: Instant) -> bool {
        // Use a checkpoint to go back, or to go forward if the checkpoint is closer to `to` than the run is.
        if to < self.now() || self.checkpoints.is_nearer(&self.lab, |lab| lab.now() <= to) {
            self.restore_checkpoint(|lab| lab.now() <= to);
        }
        self.advance(to, ENTRIES_PER_SEEK_SLICE)
    }

    /// Seeks to just after the journal entry with this number, in the past or the future. A seek cannot stop within a
    /// step, so the run also writes the remaining entries of that entry's step. Returns `false` if the run has no such
    /// entry up to its furthest moment.
    pub fn seek_entry(&mut self, entry_number: u64) -> bool {
        if entry_number < self.lab.entries_written() {
            self.restore_checkpoint(|lab| lab.entries_written() <= entry_number);
            self.save_checkpoint_shortly_before(entry_number);
        }
        let mut first_entry_of_step = self.lab.entries_written();
        while self.lab.entries_written() <= entry_number {
            first_entry_of_step = self.lab.entries_written();
            // Advance in large slices while the entry is far away, and in single steps near it.
            let is_far = entry_number.saturating_sub(first_entry_of_step) > ENTRIES_PER_SEEK_SLICE;
            if self.lab.now() > self.furthest || !self.advance_by_slice_or_step(is_far) {
                return false;
            }
        }
        let at = self.now();
        let entries_written = self.lab.entries_written();
        self.last_seek = Some(EntrySeek {
            at,
            target_entry: entry_number,
            first_entry_of_step,
            entries_written,
        });
        true
    }

    /// Does one slice of a seek to just after the entry with this number, which was written at `at`. Returns `true`
    /// once the run is there. See [`Timeline::seek_entry`].
    pub fn seek_entry_slice(&mut self, entry_number: u64, at: Instant) -> bool {
        let just_before = Instant::from_us(at.as_us().saturating_sub(1));
        let is_close = self.lab.entries_written() <= entry_number && self.now() >= just_before;
        if !is_close && !self.seek_slice(just_before) {
            return false;
        }
        // Only the few entries with the time `at` remain to be replayed, so one call can finish the seek.
        self.seek_entry(entry_number);
        true
    }

    /// Goes back by one step. Returns `false` at the beginning of the run.
    pub fn step_back(&mut self) -> bool {
        let entries_written = self.lab.entries_written();
        if entries_written == 0 {
            return false;
        }
        self.restore_checkpoint(|lab| lab.entries_written() < entries_written);
        self.save_checkpoint_shortly_before(entries_written);
        // One step can write several entries, so count the steps up to the old position, and replay all but the last.
        let mut step_count = 0_u32;
        while self.step() && self.lab.entries_written() < entries_written {
            step_count += 1;
        }
        self.restore_checkpoint(|lab| lab.entries_written() < entries_written);
        (0..step_count).for_each(|_| _ = self.step());
        true
    }

    /// Returns a copy of the run at the last checkpoint before the entry with this number.
    pub(crate) fn lab_before(&self, entry_number: u64) -> Lab {
        let checkpoint = self.checkpoints.last(|lab| lab.entries_written() <= entry_number).clone();
        checkpoint.with_commands_of(&self.lab)
    }

    /// Returns a copy of the run at the last checkpoint before a time, or at its start.
    pub(crate) fn lab_before_time(&self, at: Instant) -> Lab {
        self.checkpoints.last(|lab| lab.now() < at).clone().with_commands_of(&self.lab)
    }

    /// Replaces the user's commands. If the run has already passed the first command that differs, it rewinds to a
    /// checkpoint before that command.
    pub fn replace_commands(&mut self, commands: Vec<(Instant, Command)>) {
        let Some((common_count, diverges_at)) = self.divergence(&commands) else { return };
        let is_unaffected =
            |lab: &Lab| lab.commands().len() <= common_count && lab.now() <= diverges_at;
        self.checkpoints.keep(is_unaffected);
        if !is_unaffected(&self.lab) {
            self.lab = self.checkpoints.last(is_unaffected).clone();
        }
        self.furthest = self.lab.now();
        self.columns_before_rewind.clear();
        let entries_written = self.lab.entries_written();
        let now = self.now();
        self.retain_marks(|mark| mark.at <= now && mark.entry_number < entries_written);
        self.lab.run.set_commands(commands);
    }

    /// If the entry with this number is far ahead, runs to shortly before it and saves a checkpoint there.
    fn save_checkpoint_shortly_before(&mut self, entry_number: u64) {
        let distance = entry_number
            .saturating_sub(NEAR_CHECKPOINT_DISTANCE)
            .saturating_sub(self.lab.entries_written());
        if distance <= NEAR_CHECKPOINT_DISTANCE {
            return;
        }
        self.lab.advance(self.furthest, distance);
        if self.lab.entries_written() < entry_number {
            self.checkpoints.save_near(&mut self.lab);
        } else {
            // A single step wrote so many entries that it passed the target, so go back and save no checkpoint.
            self.restore_checkpoint(|lab| lab.entries_written() < entry_number);
        }
    }

    /// Updates the furthest moment and the marks, and saves a checkpoint if one is due.
    fn record_progress(&mut self) {
        self.furthest = self.furthest.max(self.lab.now());
        let last_mark = self.marks.back().map(|mark| (mark.at, mark.entry_number));
        for mark in self.lab.take_marks() {
            // A replay finds the same marks again, so add only the marks after the last known mark.
            if last_mark.is_none_or(|last_mark| (mark.at, mark.entry_number) > last_mark) {
                if self.marks.len() == MAX_MARKS {
                    self.marks.pop_front();
                }
                self.marks.push_back(mark);
            }
        }
        self.checkpoints.save_if_due(&mut self.lab);
    }

    /// Returns `last_seek` if the run is still where that seek ended, and `None` otherwise.
    fn current_seek(&self) -> Option<EntrySeek> {
        self.last_seek.filter(|seek| {
            (seek.at, seek.entries_written) == (self.now(), self.lab.entries_written())
        })
    }

    /// Advances by a slice if the target is far, or else by one step. Returns `false` if the run can go no further.
    fn advance_by_slice_or_step(&mut self, is_far: bool) -> bool {
        if is_far {
            !self.advance(self.furthest, ENTRIES_PER_SEEK_SLICE) || self.is_in_the_past()
        } else {
            self.step()
        }
    }

    /// Continues from the last checkpoint that `is_suitable` accepts. The user's later commands will be replayed.
    fn restore_checkpoint(&mut self, is_suitable: impl Fn(&Lab) -> bool) {
        self.columns_before_rewind = self.columns().to_vec();
        let checkpoint = self.checkpoints.last(is_suitable).clone();
        self.lab = checkpoint.with_commands_of(&self.lab);
    }
}
