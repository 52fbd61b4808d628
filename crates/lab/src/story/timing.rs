//! Finds the times at which the steps of a story happen in a run.
//!
//! A story narrates a scenario in steps. Each step has a caption and a trigger (`Step::when`), which is a fixed time
//! or a condition such as "a read is stale". Conditions are tested against journal entries and against marks. A mark is
//! a notable event that an observer has found, such as a stale read or an alert.

use std::fmt;
use std::sync::Arc;

use ringside_language::text;
use ringside_sim::Entry;
use ringside_store::{Instant, Operation, RequestId};

use super::moment::Trigger;
use super::watched::WatchedOperations;
use super::{Picture, Step, Story};
use crate::lab::Lab;
use crate::observers::Mark;
use crate::scenario::Scenario;
use crate::scenario::ScenarioError;

/// The number of journal entries that the search simulates before it tests them against the triggers.
const ENTRIES_PER_SLICE: u64 = 2_000;

/// A story with the times at which its steps happen in one run.
#[derive(Clone, Debug, PartialEq)]
pub struct TimedStory {
    /// The steps that happened, in order.
    pub steps: Vec<TimedStep>,
    /// The first step that never happened, or `None` if the story is complete.
    pub unreached: Option<UnreachedStep>,
}

/// A step of a story, with the time at which it happens.
#[derive(Clone, Debug, PartialEq)]
pub struct TimedStep {
    /// The step as the story defines it.
    pub definition: Step,
    /// The virtual time at which the step's trigger fires.
    pub at: Instant,
    /// The virtual time from which the run is played slowly to show the step's operation. This is the start of the
    /// operation or the time of the previous step, whichever is later.
    pub slow_motion_from: Instant,
    /// The virtual time at which the caption appears while the story plays. This is usually `at`, but a caption that
    /// introduces a write appears when the write begins.
    pub caption_at: Instant,
    /// The operation or background task that triggered the step, if any.
    pub request: Option<RequestId>,
    /// The key to select. It comes from the step, or else from the step's operation, or else from an earlier step.
    pub key: Option<String>,
    /// The view to show. It comes from the step or from an earlier step, and is `None` if no step so far names a view.
    pub view: Option<Picture>,
}

/// A step whose trigger did not fire before the scenario ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnreachedStep {
    /// The index of the step.
    pub step_index: usize,
    /// The name of the step's trigger.
    pub condition: &'static str,
}

impl fmt::Display for UnreachedStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let step = self.step_index + 1;
        let condition = self.condition;
        f.write_str(&text!("step {step} ({condition}) did not happen before the scenario ended"))
    }
}

impl Scenario {
    /// Runs the scenario and finds the time of each step of its story. Returns `None` if the scenario has no story.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn time_story(&self) -> Result<Option<TimedStory>, ScenarioError> {
        let Some(mut search) = StepSearch::begin(self)? else { return Ok(None) };
        while !search.advance(u64::MAX) {}
        Ok(Some(search.into_timed_story()))
    }
}

/// Finds the times of a story's steps by simulating the scenario in a separate run. The search can be done a little at
/// a time, so that the app stays responsive.
#[derive(Debug)]
pub struct StepSearch {
    story: Arc<Story>,
    lab: Lab,
    /// The time at which the scenario ends.
    end: Instant,
    /// The steps that have been found so far. The next step to find is `story.steps[timed_steps.len()]`.
    timed_steps: Vec<TimedStep>,
    /// The operations that the search has seen, which the steps' triggers are tested against.
    operations: WatchedOperations,
}

impl StepSearch {
    /// Starts the search at the beginning of a scenario. Returns `None` if the scenario has no story.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn begin(scenario: &Scenario) -> Result<Option<Self>, ScenarioError> {
        let Some(story) = scenario.story.clone() else { return Ok(None) };
        let lab = Lab::open(scenario.clone())?;
        let end = Instant::ZERO + scenario.duration;
        Ok(Some(Self {
            story,
            lab,
            end,
            timed_steps: Vec::new(),
            operations: WatchedOperations::default(),
        }))
    }

    /// Continues the search for about `max_entries` journal entries. Returns whether the search is over.
    pub fn advance(&mut self, max_entries: u64) -> bool {
        let end = self.end;
        let entry_limit = self.lab.entries_written().saturating_add(max_entries);
        while self.timed_steps.len() < self.story.steps.len() {
            let mut entries = Vec::new();
            let has_reached_end = self
                .lab
                .advance_with(end, ENTRIES_PER_SLICE, &mut |entry| entries.push(entry.clone()));
            let marks = self.lab.take_marks();
            for entry in &entries {
                self.add_steps_triggered_by(entry, &marks);
            }
            if has_reached_end {
                self.add_steps_due_by(end);
                return true;
            }
            if self.lab.entries_written() >= entry_limit {
                return false;
            }
        }
        true
    }

    /// Returns the steps that have been found so far.
    pub fn steps(&self) -> &[TimedStep] {
        &self.timed_steps
    }

    /// Ends the search, and returns the steps that were found.
    pub fn into_timed_story(self) -> TimedStory {
        let step_index = self.timed_steps.len();
        let unreached = self
            .story
            .steps
            .get(step_index)
            .map(|next_step| UnreachedStep { step_index, condition: next_step.when.name() });
        TimedStory { steps: self.timed_steps, unreached }
    }

    /// Adds the steps that are triggered by a journal entry or by that entry's marks. An entry's marks are those that
    /// were made before the next entry, so `mark.at` may be later than `entry.at`. `marks` must be sorted by
    /// `entry_number`.
    fn add_steps_triggered_by(&mut self, entry: &Entry, marks: &[Mark]) {
        self.add_steps_due_by(entry.at);
        let request = self.operations.observe(entry);
        let Some(next_step) = self.story.steps.get(self.timed_steps.len()) else { return };
        let operation = self.operations.get(request);
        let mut has_triggered = next_step.when.matches_entry(entry, operation);
        if has_triggered {
            let key = operation.map(|operation| operation.key.clone());
            self.add_step(entry.at, request, key);
        }
        let mut now = entry.at;
        let first_mark = marks.partition_point(|mark| mark.entry_number < entry.number);
        for mark in marks[first_mark..].iter().take_while(|mark| mark.entry_number == entry.number)
        {
            // An entry and its marks together trigger at most one step per instant. So a mark can trigger a further
            // step only if its time is later.
            if mark.at > now {
                now = mark.at;
                self.add_steps_due_by(now);
                has_triggered = false;
            }
            has_triggered = has_triggered || self.add_step_if_triggered(mark);
        }
    }

    /// Adds the next step if a mark triggers it. Returns whether the step was added.
    fn add_step_if_triggered(&mut self, mark: &Mark) -> bool {
        let Some(next_step) = self.story.steps.get(self.timed_steps.len()) else { return false };
        let operation = self.operations.get(mark.request);
        let is_triggered = next_step.when.matches_mark(mark, operation);
        if is_triggered {
            let key = operation.map(|operation| operation.key.clone());
            self.add_step(mark.at, mark.request, key);
        }
        is_triggered
    }

    /// Adds the upcoming steps that are triggered by a fixed time, as long as that time is not after `now`.
    fn add_steps_due_by(&mut self, now: Instant) {
        while let Some(Step { when: Trigger::At(at), .. }) =
            self.story.steps.get(self.timed_steps.len())
        {
            let at = Instant::ZERO + *at;
            if at > now {
                break;
            }
            self.add_step(at.max(self.last_step_time()), None, None);
        }
    }

    /// Returns the time of the last step that was found.
    fn last_step_time(&self) -> Instant {
        self.timed_steps.last().map_or(Instant::ZERO, |step| step.at)
    }

    /// Records that the story's next step happens at `at`. `request` and `key` belong to the operation that triggered
    /// the step.
    fn add_step(&mut self, at: Instant, request: Option<RequestId>, key: Option<String>) {
        let definition = self.story.steps[self.timed_steps.len()].clone();
        let operation_start = request.and_then(|request| self.operations.start_time(request));
        let slow_motion_from = operation_start.unwrap_or(at).max(self.last_step_time());
        let previous_key = self.timed_steps.last().and_then(|step| step.key.clone());
        // `definition.look` holds the key and the view that the story's author has chosen for the step.
        let key = definition.look.key.clone().or(key).or(previous_key);
        let view = definition.look.view.or(self.timed_steps.last().and_then(|step| step.view));
        let caption_at =
            if self.introduces_write(&definition, request) { slow_motion_from } else { at };
        self.timed_steps.push(TimedStep {
            definition,
            at,
            slow_motion_from,
            caption_at,
            request,
            key,
            view,
        });
    }

    /// Whether a step is about a successful write that no earlier step mentions. The caption of such a step can appear
    /// as soon as the write begins, because it gives away no surprising outcome.
    ///
    /// The result is `false` if the story stops at this step or at the previous step. At a stop, the user may be asked
    /// to predict the outcome, and an early caption would reveal the answer.
    fn introduces_write(&self, step: &Step, request: Option<RequestId>) -> bool {
        let is_write = self
            .operations
            .get(request)
            .is_some_and(|operation| operation.operation != Operation::Get);
        let is_near_stop =
            step.stop || self.timed_steps.last().is_some_and(|last| last.definition.stop);
        let is_already_mentioned =
            self.timed_steps.iter().any(|timed_step| timed_step.request == request);
        matches!(step.when, Trigger::Succeeds(_))
            && is_write
            && !is_near_stop
            && !is_already_mentioned
    }
}
