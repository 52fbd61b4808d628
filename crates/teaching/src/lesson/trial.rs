//! A trial is a separate run that simulates ahead, to find out which conditions hold.

use ringside_sim::{Entry, EntryKind, Outcome};
use ringside_store::{Duration, Instant, NodeId, RequestId, Response};

use super::condition::{Condition, Held, Returned};
use super::evidence::Finding;
use super::figure::Placement;
use super::question::Answer;
use ringside_lab::Focus;
use ringside_lab::Lab;
use ringside_lab::Scenario;
use ringside_lab::ScenarioError;
use ringside_lab::frame::KeyFrame;
use ringside_lab::guarantees;
use ringside_lab::guarantees::Invariant;
use ringside_lab::story::{Moment, WatchedOperation, WatchedOperations};

/// The number of journal entries that are examined at once.
const SLICE: u64 = 2_000;
/// The interval at which metrics are sampled.
const LOOK_EVERY: Duration = Duration::from_ms(1_000);

/// A run that evaluates conditions over an interval. It advances in slices, so that the app stays responsive.
#[derive(Debug)]
pub struct Trial {
    lab: Lab,
    conditions: Vec<Condition>,
    /// The leaves of all condition trees, in order.
    leaves: Vec<Leaf>,
    watched: WatchedOperations,
    from: Instant,
    until: Instant,
    /// The next time at which to sample the metrics, or `None` if no condition uses a metric.
    look: Option<Instant>,
    /// The placement of replicas at `from`, or `None` until the run has reached that time.
    before: Option<Placement>,
}

/// A condition without subconditions, and the evidence collected for it so far.
#[derive(Debug)]
struct Leaf {
    condition: Condition,
    /// The time of the event that decided the condition, if that event has happened.
    decided: Option<Instant>,
    /// The values of the latest matching read, for a `Condition::Returns`.
    returned: Option<Vec<String>>,
}

impl Trial {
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
        Ok(Self::of(Lab::open(scenario)?, from, until, conditions))
    }

    /// Creates a trial from a lab that is still at time zero.
    pub(super) fn of(lab: Lab, from: Instant, until: Instant, conditions: Vec<Condition>) -> Self {
        let mut found = Vec::new();
        conditions.iter().for_each(|condition| condition.leaves(&mut found));
        let has_figures = found.iter().any(|condition| matches!(condition, Condition::Figure(_)));
        let leaf = |condition: &&Condition| Leaf {
            condition: (**condition).clone(),
            decided: None,
            returned: None,
        };
        let leaves = found.iter().map(leaf).collect();
        let look = has_figures.then_some(from + LOOK_EVERY);
        let watched = WatchedOperations::default();
        Self { lab, conditions, leaves, watched, from, until, look, before: None }
    }

    /// Returns the time at which the trial ends.
    pub const fn until(&self) -> Instant {
        self.until
    }

    /// Continues the run for about `max_entries` journal entries. Returns whether the trial is over.
    pub fn advance(&mut self, max_entries: u64) -> bool {
        let stop = self.lab.entries_written().saturating_add(max_entries);
        loop {
            let target = match (&self.before, self.look) {
                (None, _) => self.from,
                (Some(_), Some(look)) => look.min(self.until),
                (Some(_), None) => self.until,
            };
            let mut entries = Vec::new();
            let arrived =
                self.lab.advance_with(target, SLICE, &mut |entry| entries.push(entry.clone()));
            self.examine(&entries);
            if arrived {
                if self.before.is_none() {
                    self.before = Some(Placement::of(&self.lab));
                } else if target >= self.until {
                    self.measure(self.until);
                    return true;
                } else {
                    self.measure(target);
                    self.look = Some(target + LOOK_EVERY);
                }
            }
            if self.lab.entries_written() >= stop {
                return false;
            }
        }
    }

    /// Runs to the end, and returns the answer.
    pub fn answer(mut self) -> Answer {
        while !self.advance(u64::MAX) {}
        Answer { findings: self.findings() }
    }

    /// Returns the finding for each condition. Call this after [`Self::advance`] has returned `true`.
    pub fn findings(&self) -> Vec<Finding> {
        let mut leaves = self.leaves.iter().map(|leaf| self.evaluate(leaf));
        self.conditions
            .iter()
            .map(|condition| condition.evaluate(&mut leaves, self.until))
            .collect()
    }

    /// Returns the lab in which the trial runs.
    pub const fn lab(&self) -> &Lab {
        &self.lab
    }

    fn examine(&mut self, entries: &[Entry]) {
        let marks = self.lab.take_marks();
        for entry in entries {
            let request = self.watched.observe(entry);
            if entry.at <= self.from && self.from > Instant::ZERO {
                continue;
            }
            let seen = self.watched.get(request);
            for leaf in &mut self.leaves {
                leaf.examine(entry, request, seen);
            }
        }
        for mark in marks.iter().filter(|mark| mark.at > self.from) {
            let seen = self.watched.get(mark.request);
            for leaf in self.leaves.iter_mut().filter(|leaf| leaf.decided.is_none()) {
                if leaf.moment().is_some_and(|moment| moment.matches_mark(mark, seen)) {
                    leaf.decided = Some(mark.at);
                }
            }
        }
    }

    /// Samples each bounded metric, and records since when it has been out of bounds.
    fn measure(&mut self, now: Instant) {
        let (lab, Some(before)) = (&self.lab, &self.before) else { return };
        for leaf in &mut self.leaves {
            let Condition::Figure(bounds) = &leaf.condition else { continue };
            let is_beyond = !bounds.contains(bounds.of.value(lab, before));
            leaf.decided = is_beyond.then(|| leaf.decided.unwrap_or(now));
        }
    }

    fn evaluate(&self, leaf: &Leaf) -> Finding {
        let end = self.until;
        let at = leaf.decided.unwrap_or(end);
        let is_same = |one: &[String], other: &[String]| sorted(one) == sorted(other);
        let holds = match &leaf.condition {
            Condition::Happens(Moment::At(time)) => {
                let at = Instant::ZERO + *time;
                return Finding::new(at > self.from && at <= end, at.min(end));
            }
            Condition::Happens(_) => leaf.decided.is_some(),
            Condition::Never(_) | Condition::Figure(_) => leaf.decided.is_none(),
            Condition::Returns(Returned { values, .. }) => {
                leaf.returned.as_ref().is_some_and(|returned| is_same(returned, values))
            }
            Condition::Holds(Held { key, node, values }) => {
                let held = self.key(key).and_then(|frame| held(&frame, *node));
                is_same(&held.unwrap_or_default(), values)
            }
            Condition::Replicas { key, nodes } => self.key(key).is_some_and(|frame| {
                frame.replicas.iter().map(|replica| replica.node).eq(nodes.iter().copied())
            }),
            Condition::Keeps { invariant, key } => {
                let broken = self.broken(*invariant, key);
                return Finding::new(broken.is_none(), broken.unwrap_or(end));
            }
            Condition::Agreed { key } => self.key(key).is_some_and(|frame| frame.agreed),
            Condition::Clocks { first, second, are } => {
                let clocks = crate::clocks::Clocks::parse(first, second);
                clocks.is_ok_and(|clocks| clocks.relation() == *are)
            }
            Condition::Quorum(choice) => choice.holds().unwrap_or(false),
            Condition::All(_) | Condition::Any(_) | Condition::Not(_) => false,
        };
        Finding::new(holds, at)
    }

    /// Returns the time at which the run violated an invariant, or `None` if the invariant holds. An undecided
    /// invariant counts as violated at the end of the trial.
    fn broken(&self, invariant: Invariant, key: &str) -> Option<Instant> {
        let verdict = self.lab.verdict(key)?;
        let list = self.lab.invariants(Some(&verdict));
        match &list.iter().find(|status| status.invariant == invariant)?.finding {
            guarantees::Finding::Holds => None,
            guarantees::Finding::Broken(evidence) => Some(evidence.at),
            _ => Some(self.until),
        }
    }

    fn key(&self, key: &str) -> Option<KeyFrame> {
        self.lab.frame(&Focus { key: Some(key.to_owned()), operation: None }).key
    }
}

impl Leaf {
    const fn moment(&self) -> Option<&Moment> {
        match &self.condition {
            Condition::Happens(moment) | Condition::Never(moment) => Some(moment),
            _ => None,
        }
    }

    fn examine(
        &mut self,
        entry: &Entry,
        request: Option<RequestId>,
        seen: Option<&WatchedOperation>,
    ) {
        if self.decided.is_none()
            && self.moment().is_some_and(|moment| moment.matches_entry(entry, seen))
        {
            self.decided = Some(entry.at);
        }
        if let (Condition::Returns(filter), EntryKind::Returned { outcome, .. }) =
            (&self.condition, &entry.kind)
            && let (Some(request), Some(seen)) = (request, seen)
            && seen.is_get_of(request, filter.key.as_deref(), filter.through)
            && let Outcome::Answered(Response::Found { siblings, .. }) = outcome
        {
            let values = siblings.iter().filter_map(|version| version.value.as_ref());
            self.returned = Some(values.map(|value| value.as_str().to_owned()).collect());
            self.decided = Some(entry.at);
        }
    }
}

/// Returns the values of a key at `node`, or `None` if the node is not a replica of the key.
fn held(frame: &KeyFrame, node: NodeId) -> Option<Vec<String>> {
    let replica = frame.replicas.iter().find(|replica| replica.node == node)?;
    Some(replica.versions.iter().filter_map(|version| version.value.clone()).collect())
}

fn sorted(values: &[String]) -> Vec<&str> {
    let mut sorted: Vec<&str> = values.iter().map(String::as_str).collect();
    ringside_sorted::sort_few(&mut sorted);
    sorted
}
