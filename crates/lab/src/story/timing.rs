//! Finds the times at which the steps of a story happen in a run.

use std::fmt;
use std::sync::Arc;

use ringside_language::text;
use ringside_sim::Entry;
use ringside_store::{Instant, Operation, RequestId};

use super::moment::Moment;
use super::watched::Watched;
use super::{Step, Story, View};
use crate::lab::Lab;
use crate::observers::Mark;
use crate::scenario::Scenario;
use crate::scenario::ScenarioError;

/// The number of journal entries that are examined at once.
const SLICE: u64 = 2_000;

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
    pub step: Step,
    /// The virtual time at which the step's condition is met.
    pub at: Instant,
    /// The virtual time from which the step's operation is followed. This is the start of the operation, but not before
    /// the previous step.
    pub from: Instant,
    /// The virtual time at which the caption appears while the story plays. This is usually `at`, but a caption that
    /// introduces a write appears when the write begins.
    pub shown: Instant,
    /// The operation or background task that triggered the step, if any.
    pub request: Option<RequestId>,
    /// The key to select. It comes from the step, or else from the step's operation, or else from an earlier step.
    pub key: Option<String>,
    /// The view to show. It comes from the step or from an earlier step, and is `None` if no step so far names a view.
    pub view: Option<View>,
}

/// A step whose condition was not met before the scenario ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnreachedStep {
    /// The index of the step.
    pub step: usize,
    /// The name of the step's condition.
    pub condition: &'static str,
}

impl fmt::Display for UnreachedStep {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (step, condition) = (self.step + 1, self.condition);
        f.write_str(&text!("step {step} ({condition}) did not happen before the scenario ended"))
    }
}

impl Scenario {
    /// Runs the scenario and finds the time of each step of its story. Returns `None` if the scenario has no story.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn tell(&self) -> Result<Option<TimedStory>, ScenarioError> {
        let Some(mut search) = StepSearch::begin(self)? else { return Ok(None) };
        while !search.advance(u64::MAX) {}
        Ok(Some(search.into_timed_story()))
    }
}

/// Searches a separate run for the times of a story's steps. It works in slices, so that the app stays responsive.
#[derive(Debug)]
pub struct StepSearch {
    story: Arc<Story>,
    lab: Lab,
    end: Instant,
    steps: Vec<TimedStep>,
    watched: Watched,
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
        Ok(Some(Self { story, lab, end, steps: Vec::new(), watched: Watched::default() }))
    }

    /// Continues the search for about `max_entries` journal entries. Returns whether the search is over.
    pub fn advance(&mut self, max_entries: u64) -> bool {
        let (end, stop) = (self.end, self.lab.written().saturating_add(max_entries));
        while self.steps.len() < self.story.steps.len() {
            let mut entries = Vec::new();
            let arrived =
                self.lab.advance_with(end, SLICE, &mut |entry| entries.push(entry.clone()));
            let marks = self.lab.take_marks();
            for entry in &entries {
                self.examine(entry, &marks);
            }
            if arrived {
                self.pass(end);
                return true;
            }
            if self.lab.written() >= stop {
                return false;
            }
        }
        true
    }

    /// Returns the steps that have been found so far.
    pub fn steps(&self) -> &[TimedStep] {
        &self.steps
    }

    /// Ends the search, and returns the steps that were found.
    pub fn into_timed_story(self) -> TimedStory {
        let step = self.steps.len();
        let unreached = self
            .story
            .steps
            .get(step)
            .map(|next| UnreachedStep { step, condition: next.when.name() });
        TimedStory { steps: self.steps, unreached }
    }

    /// Checks whether a journal entry, or a mark between it and the next entry, triggers the next steps.
    fn examine(&mut self, entry: &Entry, marks: &[Mark]) {
        self.pass(entry.at);
        let request = self.watched.note(entry);
        let Some(next) = self.story.steps.get(self.steps.len()) else { return };
        let own = self.watched.of(request);
        let mut has_triggered = next.when.is(entry, own);
        if has_triggered {
            let key = own.map(|seen| seen.key.clone());
            self.tell(entry.at, request, key);
        }
        let mut now = entry.at;
        let first = marks.partition_point(|mark| mark.number < entry.number);
        for mark in marks[first..].iter().take_while(|mark| mark.number == entry.number) {
            // An entry and its marks trigger at most one step. Only a mark with a later time can trigger another step.
            if mark.at > now {
                now = mark.at;
                self.pass(now);
                has_triggered = false;
            }
            has_triggered = has_triggered || self.examine_mark(mark);
        }
    }

    /// Compares a mark with the condition of the next step. Returns whether it is met.
    fn examine_mark(&mut self, mark: &Mark) -> bool {
        let Some(next) = self.story.steps.get(self.steps.len()) else { return false };
        let seen = self.watched.of(mark.request);
        let is_met = next.when.is_mark(mark, seen);
        if is_met {
            let key = seen.map(|seen| seen.key.clone());
            self.tell(mark.at, mark.request, key);
        }
        is_met
    }

    /// Adds the next steps whose trigger is a fixed time that is not after `now`.
    fn pass(&mut self, now: Instant) {
        while let Some(Step { when: Moment::At(at), .. }) = self.story.steps.get(self.steps.len()) {
            let at = Instant::ZERO + *at;
            if at > now {
                break;
            }
            self.tell(at.max(self.last()), None, None);
        }
    }

    /// Returns the time of the last step that was found.
    fn last(&self) -> Instant {
        self.steps.last().map_or(Instant::ZERO, |step| step.at)
    }

    fn tell(&mut self, at: Instant, request: Option<RequestId>, key: Option<String>) {
        let step = self.story.steps[self.steps.len()].clone();
        let begun = request.and_then(|request| self.watched.begun(request));
        let from = begun.unwrap_or(at).max(self.last());
        let before = self.steps.last().and_then(|step| step.key.clone());
        let key = step.look.key.clone().or(key).or(before);
        let view = step.look.view.or(self.steps.last().and_then(|step| step.view));
        let shown = if self.introduces_write(&step, request) { from } else { at };
        self.steps.push(TimedStep { step, at, from, shown, request, key, view });
    }

    /// Whether a step is the first to mention a successful write. Its caption can then appear early without revealing
    /// an outcome. This does not apply if the story stops for a question at this step or the previous step.
    fn introduces_write(&self, step: &Step, request: Option<RequestId>) -> bool {
        let is_write =
            self.watched.of(request).is_some_and(|operation| operation.operation != Operation::Get);
        let is_asked = step.stop || self.steps.last().is_some_and(|last| last.step.stop);
        let is_known = self.steps.iter().any(|timed_step| timed_step.request == request);
        matches!(step.when, Moment::Succeeds(_)) && is_write && !is_asked && !is_known
    }
}
