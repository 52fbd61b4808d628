//! The *companion*: a second run that the app compares with the *shown run*, which is the run that the user controls.

use ringside_sim::Entry;
use ringside_store::Instant;

use super::comparison::{Comparison, ComparisonSummary, DifferingOperation, UnpairedCounts};
use super::reader::JournalReader;
use super::setting::TwinSetting;
use crate::lab::Lab;
use crate::scenario::Command;
use crate::scenario::ScenarioError;
use crate::timeline::Timeline;

/// A run that follows the shown run through time, and is compared with it operation by operation.
///
/// The companion is either a twin or an independent run. A twin is the shown run with one setting changed from the
/// start. It repeats the shown run's commands at the same instants, but keeps its own value of that setting. Commands
/// that act on single messages are not repeated.
///
/// ```
/// use ringside_lab::timeline::Timeline;
/// use ringside_lab::twins::{Companion, TwinSetting};
/// use ringside_lab::{BuiltIn, Instant, Lab};
///
/// let scenario = BuiltIn::find("healthy").unwrap().scenario().unwrap();
/// let mut shown = Timeline::new(Lab::open(scenario).unwrap());
/// let mut twin = Companion::twin(&shown, TwinSetting::R(1)).unwrap();
/// shown.advance_to(Instant::from_us(5_000_000));
/// while !twin.follow(&shown) {}
/// assert_eq!(twin.timeline().now(), shown.now());
/// assert!(twin.first_difference().is_some(), "one answer comes sooner than two");
/// ```
#[derive(Clone, Debug)]
pub struct Companion {
    timeline: Timeline,
    setting: Option<TwinSetting>,
    /// The commands of the shown run at the latest call of `sync_commands`.
    shown_commands: Vec<(Instant, Command)>,
    /// The readers of the two journals: index 0 for the shown run, and index 1 for the companion.
    readers: [JournalReader; 2],
    comparison: Comparison,
    /// The time of the latest journal entry that was compared.
    compared_until: Instant,
}

impl Companion {
    /// Creates a twin of the shown run at time zero, with one setting changed.
    ///
    /// # Errors
    ///
    /// Returns the reason if the run's scenario is invalid with this setting.
    pub fn twin(shown: &Timeline, setting: TwinSetting) -> Result<Self, ScenarioError> {
        let mut scenario = shown.lab().scenario().clone();
        setting.apply(&mut scenario);
        let mut companion = Self::from_run(Timeline::new(Lab::open(scenario)?), shown);
        companion.setting = Some(setting);
        companion.timeline.replace_commands(setting.adapt_commands(&companion.shown_commands));
        Ok(companion)
    }

    /// Creates a companion from an independent run, such as another branch of the shown run. It does not repeat the
    /// shown run's commands.
    pub fn from_run(other: Timeline, shown: &Timeline) -> Self {
        Self {
            comparison: Comparison::new(shown.lab().scenario()),
            timeline: other,
            setting: None,
            shown_commands: shown.lab().run.all_commands().to_vec(),
            readers: [JournalReader::default(), JournalReader::default()],
            compared_until: Instant::ZERO,
        }
    }

    /// Returns the companion's run.
    pub const fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// Returns a clone of the companion's run, which the caller can advance to look ahead.
    pub fn snapshot(&mut self) -> Lab {
        self.timeline.snapshot()
    }

    /// Returns the setting that is changed in the twin, or `None` if the companion is not a twin.
    pub const fn setting(&self) -> Option<TwinSetting> {
        self.setting
    }

    /// Advances towards the present time of the shown run, and compares the operations of both runs.
    ///
    /// One call does a bounded amount of work, so that the app stays responsive. Returns `true` if the companion has
    /// caught up and nothing is left to compare; call again otherwise.
    pub fn follow(&mut self, shown: &Timeline) -> bool {
        self.sync_commands(shown);
        // `seek_slice` moves the companion a bounded distance towards `shown.now()`, and returns whether it has
        // arrived.
        let has_caught_up = self.timeline.seek_slice(shown.now());
        let Self { timeline, readers, comparison, compared_until, .. } = self;
        let mut has_read_both_journals = true;
        for (run_index, (reader, run)) in readers.iter_mut().zip([shown, &*timeline]).enumerate() {
            has_read_both_journals &= reader.read(run, &mut |entry: &Entry| {
                *compared_until = entry.at.max(*compared_until);
                comparison.observe(run_index, entry);
            });
        }
        has_caught_up && has_read_both_journals
    }

    /// Returns the progress towards the present time of the shown run, from 0 to 1.
    pub fn progress(&self, shown: &Timeline) -> f64 {
        let fraction =
            |done: u64, total: u64| if done < total { done as f64 / total as f64 } else { 1.0 };
        let time_progress = fraction(self.timeline.now().as_us(), shown.now().as_us());
        let journal_progress = fraction(self.readers[0].count(), shown.lab().entries_written());
        time_progress.min(journal_progress)
    }

    /// Among the operations whose answers or latencies differ between the runs, returns the one that was requested
    /// first. Returns `None` if no such operation has been found.
    pub const fn first_difference(&self) -> Option<&DifferingOperation> {
        self.comparison.first_difference()
    }

    /// Like [`Companion::first_difference`], but ignores operations that differ only in latency.
    pub const fn first_answer_difference(&self) -> Option<&DifferingOperation> {
        self.comparison.first_answer_difference()
    }

    /// Returns the number of operations that have ended in both runs, and how many of them got different answers.
    pub const fn comparison_counts(&self) -> (u64, u64) {
        self.comparison.comparison_counts()
    }

    /// Returns the comparison for export to a file. Its texts are in English, whatever the reader's language.
    pub fn comparison_in_english(&self) -> ComparisonSummary {
        self.comparison.in_english()
    }

    /// Counts the operations that have ended in only one run: first for the shown run, then for the companion.
    pub fn unpaired_counts(&self) -> [UnpairedCounts; 2] {
        self.comparison.unpaired_counts()
    }

    /// Returns the time of the latest journal entry that was compared.
    pub const fn compared_until(&self) -> Instant {
        self.compared_until
    }

    /// Catches up with changes to the shown run's list of commands. A twin takes over the new list. The comparison
    /// starts again if an earlier command was removed or replaced, or if a new command is dated before
    /// `compared_until`.
    fn sync_commands(&mut self, shown: &Timeline) {
        let commands = shown.lab().run.all_commands();
        if self.shown_commands == commands {
            return;
        }
        let common_prefix_len =
            self.shown_commands.iter().zip(commands).take_while(|(old, new)| old == new).count();
        let keeps_old_commands = common_prefix_len == self.shown_commands.len();
        if !keeps_old_commands
            || commands.get(common_prefix_len).is_some_and(|(at, _)| *at < self.compared_until)
        {
            self.readers = [JournalReader::default(), JournalReader::default()];
            self.comparison = Comparison::new(shown.lab().scenario());
            self.compared_until = Instant::ZERO;
        }
        self.shown_commands = commands.to_vec();
        if let Some(setting) = self.setting {
            self.timeline.replace_commands(setting.adapt_commands(&self.shown_commands));
        }
    }
}
