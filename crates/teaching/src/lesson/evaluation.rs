//! Finds out which of a lesson's conditions hold, by simulating a scenario separately from the run on screen.
//!
//! An evaluation decides which choice of a question is correct, and whether the goals of a challenge are met. A
//! condition is a tree of `All`, `Any` and `Not`. The evaluation collects evidence for each leaf, and at the end
//! combines the evidence into one `ConditionResult` per condition.
//!
//! A *figure* is a quantity that is measured on the run, such as the share of stale reads. `Condition::Figure` requires
//! a figure to be within bounds.

use std::collections::BTreeMap;

use ringside_lab::format::{list, moment};
use ringside_lab::guarantees::{first_request_without, invariants};
use ringside_language::text;
use ringside_sim::{Entry, EntryKind, Outcome};
use ringside_store::{Duration, Instant, NodeId, RequestId, Response};

use super::condition::{Bounds, Condition, ExpectedRead, ExpectedValues, quoted};
use super::evidence::ConditionResult;
use super::figure::differing_hashes;
use super::figure::{Figure, Placement};
use super::question::Answer;
use ringside_lab::Focus;
use ringside_lab::Lab;
use ringside_lab::Scenario;
use ringside_lab::ScenarioError;
use ringside_lab::fault_history::partitions_since;
use ringside_lab::frame::KeyFrame;
use ringside_lab::guarantees;
use ringside_lab::guarantees::Invariant;
use ringside_lab::story::{Trigger, WatchedOperation};

/// The approximate number of journal entries that are collected before they are examined.
const ENTRIES_PER_SLICE: u64 = 2_000;
/// The virtual time between two samples of the figures.
const SAMPLE_INTERVAL: Duration = Duration::from_ms(1_000);

/// A run that evaluates conditions between the times `from` and `until`. It advances in slices, so that the
/// app stays responsive.
#[derive(Debug)]
pub struct Evaluation {
    lab: Lab,
    conditions: Vec<Condition>,
    /// The leaves of all condition trees, in order.
    leaves: Vec<Leaf>,
    /// The key, value and kind of each operation that has begun. Conditions use this data to filter events.
    watched_operations: BTreeMap<RequestId, WatchedOperation>,
    from: Instant,
    until: Instant,
    /// The next time at which to sample the figures, or `None` if no condition uses a figure.
    next_sample_at: Option<Instant>,
    /// The placement of replicas at `from`, or `None` until the run has reached that time.
    initial_placement: Option<Placement>,
}

/// A condition without subconditions, and the evidence collected for it so far.
#[derive(Debug)]
struct Leaf {
    condition: Condition,
    /// The time that the finding will report, or `None` while there is no evidence. It depends on the condition:
    ///
    /// - `Happens` and `Never`: the time of the first event that matches the trigger.
    /// - `Returns`: the time of the latest matching read.
    /// - `Figure`: the time since which the figure has been out of bounds.
    evidence_at: Option<Instant>,
    /// The client's request that gave the evidence, if one did.
    request: Option<RequestId>,
    /// The values of the latest matching read, for a `Condition::Returns`.
    last_read_values: Option<Vec<String>>,
    /// Whether reads count by now, for a `Condition::Returns`.
    counts_reads: bool,
    /// The samples of the figure, for a `Condition::Figure` with a time window.
    samples: Vec<(Instant, f64)>,
}

impl Evaluation {
    /// Opens a scenario to evaluate `conditions` on the interval after `from`, up to `until`.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn new(
        scenario: Scenario,
        from: Instant,
        until: Instant,
        conditions: Vec<Condition>,
    ) -> Result<Self, ScenarioError> {
        Ok(Self::from_lab(Lab::open(scenario)?, from, until, conditions))
    }

    /// Creates an evaluation from a lab that is still at time zero.
    pub(super) fn from_lab(
        lab: Lab,
        from: Instant,
        until: Instant,
        conditions: Vec<Condition>,
    ) -> Self {
        let mut leaf_conditions = Vec::new();
        conditions.iter().for_each(|condition| condition.collect_leaves(&mut leaf_conditions));
        let uses_figures =
            leaf_conditions.iter().any(|condition| matches!(condition, Condition::Figure(_)));
        let new_leaf = |condition: &&Condition| Leaf {
            condition: (**condition).clone(),
            evidence_at: None,
            request: None,
            last_read_values: None,
            counts_reads: false,
            samples: Vec::new(),
        };
        let leaves = leaf_conditions.iter().map(new_leaf).collect();
        let next_sample_at = uses_figures.then_some(from + SAMPLE_INTERVAL);
        let watched_operations = BTreeMap::new();
        Self {
            lab,
            conditions,
            leaves,
            watched_operations,
            from,
            until,
            next_sample_at,
            initial_placement: None,
        }
    }

    /// Returns the time at which the evaluation ends.
    pub const fn until(&self) -> Instant {
        self.until
    }

    /// Moves the end of the evaluation to a later time.
    pub fn extend_to(&mut self, until: Instant) {
        self.until = self.until.max(until);
    }

    /// Continues the run for about `max_entries` journal entries. Returns whether the evaluation is over.
    pub fn advance(&mut self, max_entries: u64) -> bool {
        let entry_limit = self.lab.entries_written().saturating_add(max_entries);
        loop {
            // Stop first at `from` to record the placement, then at each sample time, and finally at `until`.
            let stop_at = match (&self.initial_placement, self.next_sample_at) {
                (None, _) => self.from,
                (Some(_), Some(next_sample_at)) => next_sample_at.min(self.until),
                (Some(_), None) => self.until,
            };
            let mut entries = Vec::new();
            let has_reached_stop =
                self.lab.advance_with(stop_at, ENTRIES_PER_SLICE, &mut |entry| {
                    entries.push(entry.clone());
                });
            self.examine(&entries);
            if has_reached_stop {
                if self.initial_placement.is_none() {
                    self.initial_placement = Some(Placement::from_lab(&self.lab));
                } else if stop_at >= self.until {
                    self.sample_figures(self.until);
                    return true;
                } else {
                    self.sample_figures(stop_at);
                    self.next_sample_at = Some(stop_at + SAMPLE_INTERVAL);
                }
            }
            if self.lab.entries_written() >= entry_limit {
                return false;
            }
        }
    }

    /// Runs to the end, and returns the answer to the question that the evaluation was made for: the findings for all
    /// conditions.
    pub fn answer(mut self) -> Answer {
        while !self.advance(u64::MAX) {}
        Answer { findings: self.findings() }
    }

    /// Returns the finding for each condition. Call this after [`Self::advance`] has returned `true`.
    pub fn findings(&self) -> Vec<ConditionResult> {
        let mut leaf_findings = self.leaves.iter().map(|leaf| self.evaluate(leaf));
        self.conditions
            .iter()
            .map(|condition| condition.evaluate(&mut leaf_findings, self.until))
            .collect()
    }

    /// Returns the present value of a figure, or `None` if nothing was measured.
    pub(super) fn value_of(&self, figure: Figure) -> Option<f64> {
        figure.value(&self.lab, self.initial_placement.as_ref()?)
    }

    /// Lists the leaves of the condition with this index.
    fn leaves_of(&self, index: usize) -> impl Iterator<Item = &Leaf> {
        let mut conditions = Vec::new();
        self.conditions[index].collect_leaves(&mut conditions);
        conditions
            .into_iter()
            .filter_map(|condition| self.leaves.iter().find(|leaf| leaf.condition == *condition))
    }

    /// Returns the last request whose answer has decided the condition with this index, if an answer did.
    pub fn deciding_request(&self, index: usize) -> Option<RequestId> {
        let with_request = self.leaves_of(index).filter(|leaf| leaf.request.is_some());
        with_request.max_by_key(|leaf| leaf.evidence_at)?.request
    }

    /// Returns the present value of the first figure in the condition with this index, with its unit.
    pub fn measurement(&self, index: usize) -> Option<String> {
        let (leaf, bounds) = self.leaves_of(index).find_map(|leaf| match &leaf.condition {
            Condition::Figure(bounds) => Some((leaf, bounds)),
            _ => None,
        })?;
        Some(bounds.figure.format_for_goal(Some(leaf.within_window(
            bounds,
            self.until,
            self.value_of(bounds.figure),
        )?)))
    }

    /// Says how each figure is out of bounds in the condition with this index, if any is.
    pub fn shortfall(&self, index: usize) -> Option<String> {
        let missed = self.leaves_of(index).filter(|leaf| leaf.evidence_at.is_some());
        missed
            .filter_map(|leaf| self.describe_miss(leaf))
            .reduce(|all, next| format!("{all}. {next}"))
    }

    fn describe_miss(&self, leaf: &Leaf) -> Option<String> {
        let Condition::Figure(bounds) = &leaf.condition else { return None };
        let figure = bounds.figure;
        let total = self.value_of(figure)?;
        let calm = bounds.last.filter(|_| bounds.max == Some(0.0)).and_then(|wanted| {
            let (since, _) = leaf.samples.iter().find(|(_, earlier)| *earlier >= total)?;
            figure.describe_calm(self.until.since(*since).as_us() / 1_000_000, wanted)
        });
        let value = leaf.within_window(bounds, self.until, Some(total))?;
        Some(calm.unwrap_or_else(|| figure.describe_value(value, &self.lab)))
    }

    /// Says for each condition what the run has reached. A condition with several parts is described by the first part
    /// that has the same outcome as the whole.
    pub(super) fn reached(&self) -> Vec<Option<String>> {
        let describe = |(index, finding): (usize, ConditionResult)| {
            let deciding =
                self.leaves_of(index).find(|leaf| self.evaluate(leaf).holds == finding.holds);
            self.describe_leaf(deciding.or_else(|| self.leaves_of(index).next())?)
        };
        self.findings().into_iter().enumerate().map(describe).collect()
    }

    fn describe_leaf(&self, leaf: &Leaf) -> Option<String> {
        let finding = self.evaluate(leaf);
        let at = moment(finding.at);
        Some(match &leaf.condition {
            Condition::Figure(Bounds { figure: Figure::FailedWrites, last: None, .. }) => text!(
                "Writes: {failed} failed, {succeeded} succeeded.",
                failed = self.lab.measured().quorums.failed_writes,
                succeeded = self.lab.summary().report().writes.ok
            ),
            Condition::Figure(bounds) => text!(
                "Reached: {value}.",
                value = bounds.figure.format_for_goal(leaf.within_window(
                    bounds,
                    self.until,
                    self.value_of(bounds.figure)
                ))
            ),
            Condition::Happens(_) | Condition::InPartition(_) if finding.holds => {
                text!("It happened at {at}.")
            }
            Condition::Happens(_) | Condition::InPartition(_) => {
                text!("It did not happen.").to_owned()
            }
            Condition::Never(_) | Condition::KeepsInvariant { .. } if finding.holds => {
                text!("It held to the end.").to_owned()
            }
            Condition::Never(_) | Condition::KeepsInvariant { .. } => text!("It broke at {at}."),
            Condition::Returns(_) => match &leaf.last_read_values {
                Some(values) => text!("The last read returned {values}.", values = quoted(values)),
                None => text!("No such read was answered.").to_owned(),
            },
            Condition::NodeHolds(ExpectedValues { key, node, .. })
            | Condition::HoldsItems(ExpectedValues { key, node, .. }) => {
                let values = values_at(&self.key_frame(key)?, *node).unwrap_or_default();
                text!("{node} holds {words}.", words = quoted(&values))
            }
            Condition::Replicas { key, .. } => {
                let nodes: Vec<NodeId> =
                    self.key_frame(key)?.replicas.iter().map(|replica| replica.node).collect();
                text!("It is stored on {nodes}.", nodes = list(&nodes))
            }
            Condition::Guaranteed { invariant, key } => {
                first_request_without(&self.lab, *invariant, key)?.1
            }
            Condition::Agreed { .. } if finding.holds => text!("They are equal.").to_owned(),
            Condition::Agreed { .. } => text!("They still differ.").to_owned(),
            _ => return None,
        })
    }

    /// Returns the lab in which the evaluation runs.
    pub const fn lab(&self) -> &Lab {
        &self.lab
    }

    /// Checks the new journal entries against the leaves, and then does the same for the lab's new marks. A mark is a
    /// notable event that an observer has detected. Some events, such as a stale read, are known only from marks.
    fn examine(&mut self, entries: &[Entry]) {
        let marks = self.lab.take_marks();
        for entry in entries {
            // Note the start of each operation even before `from`, because the operation may end within the interval.
            self.watched_operations.extend(WatchedOperation::begun_by(entry));
            let request = entry.kind.task();
            // The interval excludes `from` itself, unless the interval starts at time zero.
            if entry.at <= self.from && self.from > Instant::ZERO {
                continue;
            }
            let operation = request.and_then(|id| self.watched_operations.get(&id));
            for leaf in &mut self.leaves {
                if !matches!(leaf.condition, Condition::InPartition(_))
                    || was_partitioned(&self.lab, entry.at)
                {
                    leaf.examine(entry, request, operation);
                }
            }
        }
        for mark in marks.iter().filter(|mark| mark.at > self.from) {
            let operation = mark.request.and_then(|id| self.watched_operations.get(&id));
            for leaf in self.leaves.iter_mut().filter(|leaf| leaf.evidence_at.is_none()) {
                if leaf.trigger().is_some_and(|trigger| trigger.matches_mark(mark, operation)) {
                    leaf.evidence_at = Some(mark.at);
                    leaf.request = mark.request;
                }
            }
        }
    }

    /// Samples the figure of each `Condition::Figure`. While a figure is out of bounds, `evidence_at` holds the time at
    /// which it left the bounds. When the figure is within bounds again, `evidence_at` is cleared.
    fn sample_figures(&mut self, now: Instant) {
        let (lab, Some(initial_placement)) = (&self.lab, &self.initial_placement) else { return };
        for leaf in &mut self.leaves {
            let Condition::Figure(bounds) = &leaf.condition else { continue };
            let value = bounds.figure.value(lab, initial_placement);
            leaf.samples.extend(bounds.last.and(value).map(|value| (now, value)));
            let is_out_of_bounds = !bounds.contains(leaf.within_window(bounds, now, value));
            leaf.evidence_at = is_out_of_bounds.then(|| leaf.evidence_at.unwrap_or(now));
        }
    }

    /// Decides whether a leaf holds, once the evaluation has reached its end.
    fn evaluate(&self, leaf: &Leaf) -> ConditionResult {
        let end = self.until;
        let at = leaf.evidence_at.unwrap_or(end);
        let has_same_values = |one: &[String], other: &[String]| sorted(one) == sorted(other);
        let holds = match &leaf.condition {
            // `Trigger::At` needs no event. It happens if the time lies within the interval.
            Condition::Happens(Trigger::At(time)) | Condition::Never(Trigger::At(time)) => {
                let at = Instant::ZERO + *time;
                let happens = at > self.from && at <= end;
                let must_happen = matches!(leaf.condition, Condition::Happens(_));
                return ConditionResult::new(happens == must_happen, at.min(end));
            }
            Condition::Happens(_) | Condition::InPartition(_) => leaf.evidence_at.is_some(),
            Condition::Never(_) | Condition::Figure(_) => leaf.evidence_at.is_none(),
            Condition::Returns(ExpectedRead { values, .. }) => leaf
                .last_read_values
                .as_ref()
                .is_some_and(|returned| has_same_values(returned, values)),
            Condition::NodeHolds(ExpectedValues { key, node, values }) => {
                let held_values = self.key_frame(key).and_then(|frame| values_at(&frame, *node));
                has_same_values(&held_values.unwrap_or_default(), values)
            }
            Condition::HoldsItems(ExpectedValues { key, node, values }) => {
                let held_values = self.key_frame(key).and_then(|frame| values_at(&frame, *node));
                held_values
                    .iter()
                    .flatten()
                    .any(|held| has_same_values(&items(held), &items(&values.join(" "))))
            }
            Condition::NoSiblings { key } => self.key_frame(key).is_some_and(|frame| {
                frame.replicas.iter().all(|replica| replica.versions.len() <= 1)
            }),
            Condition::Replicas { key, nodes } => self.key_frame(key).is_some_and(|frame| {
                frame.replicas.iter().map(|replica| replica.node).eq(nodes.iter().copied())
            }),
            Condition::KeepsInvariant { invariant, key } => {
                let violated_at = self.violation_time(*invariant, key);
                return ConditionResult::new(violated_at.is_none(), violated_at.unwrap_or(end));
            }
            Condition::Guaranteed { invariant, key } => {
                let failure = first_request_without(&self.lab, *invariant, key);
                return ConditionResult::new(failure.is_none(), failure.map_or(end, |(at, _)| at));
            }
            Condition::HashDiffers(number) => {
                differing_hashes(&self.lab).is_some_and(|numbers| numbers.contains(number))
            }
            Condition::Agreed { key } => self.key_frame(key).is_some_and(|frame| frame.agreed),
            Condition::Clocks { first, second, relation: expected_relation } => {
                let clocks = crate::clocks::Clocks::parse(first, second);
                clocks.is_ok_and(|clocks| clocks.relation() == *expected_relation)
            }
            Condition::Quorum(claim) => claim.holds().unwrap_or(false),
            // These conditions are never leaves.
            Condition::All(_) | Condition::Any(_) | Condition::Not(_) => false,
        };
        ConditionResult::new(holds, at)
    }

    /// Returns the time at which the run violated an invariant, or `None` if the invariant holds. If the checker could
    /// not decide, the invariant counts as violated at the end of the evaluation.
    fn violation_time(&self, invariant: Invariant, key: &str) -> Option<Instant> {
        let verdict = self.lab.verdict(key)?;
        let statuses = invariants(&self.lab, Some(&verdict));
        match &statuses.iter().find(|status| status.invariant == invariant)?.finding {
            guarantees::Finding::Holds => None,
            guarantees::Finding::Broken(violation) => Some(violation.at),
            _ => Some(self.until),
        }
    }

    /// Returns the current state of a key: its replicas and the versions that they hold.
    fn key_frame(&self, key: &str) -> Option<KeyFrame> {
        self.lab.frame(&Focus { key: Some(key.to_owned()), operation: None }).key
    }
}

impl Leaf {
    /// Subtracts from a figure's `value` what was counted before the time window of its bounds.
    fn within_window(&self, bounds: &Bounds, now: Instant, value: Option<f64>) -> Option<f64> {
        let before =
            bounds.last.and_then(|last| self.samples.iter().rfind(|(at, _)| *at + last <= now));
        Some(value? - before.map_or(0.0, |(_, earlier)| *earlier))
    }

    /// Returns the trigger of a `Happens` or a `Never` condition, which describes the event to look for.
    const fn trigger(&self) -> Option<&Trigger> {
        match &self.condition {
            Condition::Happens(trigger) | Condition::Never(trigger) => Some(trigger),
            _ => None,
        }
    }

    /// Records a journal entry as evidence, if it is the first matching event or the result of a matching read.
    fn examine(
        &mut self,
        entry: &Entry,
        request: Option<RequestId>,
        operation: Option<&WatchedOperation>,
    ) {
        if self.evidence_at.is_none()
            && let Condition::Happens(trigger)
            | Condition::Never(trigger)
            | Condition::InPartition(trigger) = &self.condition
            && trigger.matches_entry(entry, operation)
        {
            self.evidence_at = Some(entry.at);
            self.request = request.filter(|_| matches!(entry.kind, EntryKind::Returned { .. }));
        }
        let Condition::Returns(expected_read) = &self.condition else { return };
        self.counts_reads |=
            expected_read.after.as_ref().is_none_or(|after| after.matches_entry(entry, operation));
        if self.counts_reads
            && let EntryKind::Returned { outcome, .. } = &entry.kind
            && let (Some(request), Some(operation)) = (request, operation)
            && operation.is_get_of(request, expected_read.key.as_deref(), expected_read.through)
            && let Outcome::Answered(Response::Found { siblings, .. }) = outcome
        {
            let values = siblings.iter().filter_map(|version| version.value.as_ref());
            self.last_read_values = Some(values.map(|value| value.as_str().to_owned()).collect());
            self.request = Some(request);
            self.evidence_at = Some(entry.at);
        }
    }
}

/// Whether a link was cut at a moment. The moment of healing counts, because time stops at a failure, and the student heals there.
fn was_partitioned(lab: &Lab, at: Instant) -> bool {
    let spans = partitions_since(lab, Instant::ZERO);
    spans.iter().any(|span| span.from <= at && span.until.is_none_or(|until| at <= until))
}

/// Returns the values of a key at `node`, or `None` if the node is not a replica of the key.
fn values_at(frame: &KeyFrame, node: NodeId) -> Option<Vec<String>> {
    let replica = frame.replicas.iter().find(|replica| replica.node == node)?;
    Some(replica.versions.iter().filter_map(|version| version.value.clone()).collect())
}

fn sorted(values: &[String]) -> Vec<&str> {
    let mut sorted: Vec<&str> = values.iter().map(String::as_str).collect();
    ringside_sorted::sort_few(&mut sorted);
    sorted
}

/// Splits a list such as "Tea and pen" into its words, in small letters.
fn items(list: &str) -> Vec<String> {
    let words = list.split(|character: char| !character.is_alphanumeric()).map(str::to_lowercase);
    words.filter(|word| !["", "and", "und"].contains(&word.as_str())).collect()
}
