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

/// A story with the moments of its steps in one run.
#[derive(Clone, Debug, PartialEq)]
pub struct Telling {
    /// The steps whose moments came, in order.
    pub steps: Vec<ToldStep>,
    /// The first step whose moment did not come, or `None` if the story is complete.
    pub untold: Option<Untold>,
}

/// A step of a story, with its moment.
#[derive(Clone, Debug, PartialEq)]
pub struct ToldStep {
    /// The step.
    pub step: Step,
    /// The virtual time of its moment.
    pub at: Instant,
    /// The virtual time from which its operation is followed: the beginning of the operation, but not before the
    /// previous step.
    pub from: Instant,
    /// The virtual time at which its caption appears while the story plays: its moment, or the beginning of a write that
    /// the caption introduces.
    pub shown: Instant,
    /// The operation or background task of its event, or `None` if it has none.
    pub request: Option<RequestId>,
    /// The key to select: that of the step, of its operation, or of an earlier step.
    pub key: Option<String>,
    /// The view of the run: that of the step or of an earlier one, or `None` if no step names one.
    pub lens: Option<View>,
}

/// A step whose moment did not come within the scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Untold {
    /// The index of the step.
    pub step: usize,
    /// The name of its condition.
    pub condition: &'static str,
}

impl fmt::Display for Untold {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (step, condition) = (self.step + 1, self.condition);
        f.write_str(&text!("step {step} ({condition}) did not happen before the scenario ended"))
    }
}

impl Scenario {
    /// Runs the scenario and finds the moments of its story, or returns `None` if it has no story.
    ///
    /// # Errors
    ///
    /// Names the field of the scenario that is impossible.
    pub fn tell(&self) -> Result<Option<Telling>, ScenarioError> {
        let Some(mut search) = Search::begin(self)? else { return Ok(None) };
        while !search.advance(u64::MAX) {}
        Ok(Some(search.telling()))
    }
}

/// The search for the moments of a story, in a run of its own. It can be interrupted, so that a page stays responsive.
#[derive(Debug)]
pub struct Search {
    story: Arc<Story>,
    lab: Lab,
    end: Instant,
    steps: Vec<ToldStep>,
    watched: Watched,
}

impl Search {
    /// Starts the search at the beginning of a scenario, or returns `None` if it has no story.
    ///
    /// # Errors
    ///
    /// Names the field of the scenario that is impossible.
    pub fn begin(scenario: &Scenario) -> Result<Option<Self>, ScenarioError> {
        let Some(story) = scenario.story.clone() else { return Ok(None) };
        let lab = Lab::open(scenario.clone())?;
        let end = Instant::ZERO + scenario.duration;
        Ok(Some(Self { story, lab, end, steps: Vec::new(), watched: Watched::default() }))
    }

    /// Searches on, but stops once about `most` journal entries are examined. Returns whether the search is over.
    pub fn advance(&mut self, most: u64) -> bool {
        let (end, stop) = (self.end, self.lab.written().saturating_add(most));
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

    /// The steps whose moments have come so far.
    pub fn steps(&self) -> &[ToldStep] {
        &self.steps
    }

    /// Returns what was found.
    pub fn telling(self) -> Telling {
        let step = self.steps.len();
        let untold =
            self.story.steps.get(step).map(|next| Untold { step, condition: next.when.name() });
        Telling { steps: self.steps, untold }
    }

    /// Compares an entry, and what the instruments have found up to the next one, with the conditions of the next
    /// steps.
    fn examine(&mut self, entry: &Entry, marks: &[Mark]) {
        self.pass(entry.at);
        let request = self.watched.note(entry);
        let Some(next) = self.story.steps.get(self.steps.len()) else { return };
        let own = self.watched.of(request);
        let mut is_told = next.when.is(entry, own);
        if is_told {
            let key = own.map(|seen| seen.key.clone());
            self.tell(entry.at, request, key);
        }
        let mut now = entry.at;
        let first = marks.partition_point(|mark| mark.number < entry.number);
        for mark in marks[first..].iter().take_while(|mark| mark.number == entry.number) {
            // An entry is the moment of one step. What was found at a later time is another moment.
            if mark.at > now {
                now = mark.at;
                self.pass(now);
                is_told = false;
            }
            is_told = is_told || self.examine_mark(mark);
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

    /// Adds the next steps whose moment is a time that has come.
    fn pass(&mut self, now: Instant) {
        while let Some(Step { when: Moment::At(at), .. }) = self.story.steps.get(self.steps.len()) {
            let at = Instant::ZERO + *at;
            if at > now {
                break;
            }
            self.tell(at.max(self.last()), None, None);
        }
    }

    /// The moment of the last step that was told.
    fn last(&self) -> Instant {
        self.steps.last().map_or(Instant::ZERO, |step| step.at)
    }

    fn tell(&mut self, at: Instant, request: Option<RequestId>, key: Option<String>) {
        let step = self.story.steps[self.steps.len()].clone();
        let begun = request.and_then(|request| self.watched.begun(request));
        let from = begun.unwrap_or(at).max(self.last());
        let before = self.steps.last().and_then(|step| step.key.clone());
        let key = step.look.key.clone().or(key).or(before);
        let lens = step.look.lens.or(self.steps.last().and_then(|step| step.lens));
        let shown = if self.introduces_write(&step, request) { from } else { at };
        self.steps.push(ToldStep { step, at, from, shown, request, key, lens });
    }

    /// Whether a step is the first to speak of a write that succeeds. Its caption then has no outcome to give away, unless
    /// a question is asked at it or just before it.
    fn introduces_write(&self, step: &Step, request: Option<RequestId>) -> bool {
        let is_write = self.watched.of(request).is_some_and(|it| it.operation != Operation::Get);
        let is_asked = step.stop || self.steps.last().is_some_and(|last| last.step.stop);
        let is_known = self.steps.iter().any(|told| told.request == request);
        matches!(step.when, Moment::Succeeds(_)) && is_write && !is_asked && !is_known
    }
}
