//! Checks whether an invariant was guaranteed when it broke. The app, the command line and the swarm all ask here.
//!
//! Asking for the guarantees after every event would slow every run down. So the audit replays the run, and asks only
//! from the start of the offending operation until the violation.

use std::cell::OnceCell;

use ringside_sim::{ClientId, ClockSkew, EntryKind, Intervention};
use ringside_store::Instant;

use super::table::{KeyKind, cause_against, why_not_guaranteed};
use super::{Finding, Invariant, InvariantStatus, Violation};
use crate::lab::Lab;

/// Whether a guarantee covered a violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Coverage {
    /// The guarantee was withdrawn in time.
    Withdrawn {
        /// The time at which the audit found it withdrawn.
        at: Instant,
        /// The reason that was given then.
        reason: String,
    },
    /// The guarantee was given, so the store or the table of guarantees has a bug.
    Given,
}

/// A replay of a run that finds the [`Coverage`] of some violations.
#[derive(Debug)]
pub struct Audit {
    replay: Lab,
    cases: Vec<Case>,
    /// The last moments before changes of settings that the replay has not passed yet, the earliest last.
    ends_of_settings: Vec<Instant>,
}

#[derive(Debug)]
struct Case {
    invariant: Invariant,
    violation: Violation,
    /// A time before the start of the offending operation. From then on, the replay goes event by event.
    watched_from: Instant,
    has_begun: bool,
    coverage: Option<Coverage>,
}

impl Audit {
    /// Begins the audit of violations that `lab` has reached.
    pub fn new(lab: &Lab, violations: Vec<(Invariant, Violation)>) -> Self {
        let timeout_us = lab.scenario().network.client_timeout.as_us();
        let case = |(invariant, violation): (Invariant, Violation)| {
            // A write can be lost at any later time, and a typed example can postpone a timeout.
            let can_be_old = invariant == Invariant::Durable
                || violation.request.is_some_and(|request| ClientId::of(request).is_user());
            let watched_from =
                if can_be_old { Instant::ZERO } else { before(violation.at, timeout_us + 1) };
            Case { invariant, violation, watched_from, has_begun: false, coverage: None }
        };
        let changes = lab
            .interventions()
            .rev()
            .filter(|entry| entry.at > Instant::ZERO && changes_settings(&entry.kind));
        Self {
            replay: lab.at_start(),
            cases: violations.into_iter().map(case).collect(),
            ends_of_settings: changes.map(|entry| before(entry.at, 1)).collect(),
        }
    }

    /// Begins the audit of the broken invariants among `statuses`.
    pub fn of(lab: &Lab, statuses: &[InvariantStatus]) -> Self {
        let violations = statuses.iter().filter_map(|status| match &status.finding {
            Finding::Broken(violation) => Some((status.invariant, violation.clone())),
            _ => None,
        });
        Self::new(lab, violations.collect())
    }

    /// Audits the broken invariants among `statuses` in one go. That can take as long as the run took.
    pub fn complete(lab: &Lab, mut statuses: Vec<InvariantStatus>) -> Vec<InvariantStatus> {
        let mut audit = Self::of(lab, &statuses);
        audit.advance(u64::MAX);
        audit.annotate(&mut statuses);
        statuses
    }

    /// Replays about `max_entries` more journal entries. Returns `true` if the audit is finished.
    pub fn advance(&mut self, max_entries: u64) -> bool {
        let entry_limit = self.replay.entries_written().saturating_add(max_entries);
        loop {
            let now = self.replay.now();
            let open_cases = || self.cases.iter().filter(|case| case.coverage.is_none());
            let Some(next_stop) = open_cases().map(|case| case.next_stop(now)).min() else {
                return true;
            };
            let budget = entry_limit.saturating_sub(self.replay.entries_written());
            if budget == 0 {
                return false;
            }
            let is_watching = open_cases().any(|case| case.watched_from <= now);
            let until = self.ends_of_settings.last().map_or(next_stop, |end| next_stop.min(*end));
            self.replay_towards(until, if is_watching { 1 } else { budget });
        }
    }

    fn replay_towards(&mut self, until: Instant, max_entries: u64) {
        let has_arrived = self.replay.advance_with(until, max_entries, &mut |entry| {
            if let EntryKind::Invoked { request, .. } = entry.kind {
                for case in &mut self.cases {
                    case.has_begun |= case.violation.request == Some(request);
                }
            }
        });
        let do_settings_end =
            has_arrived && self.ends_of_settings.pop_if(|end| *end == until).is_some();
        for case in self.cases.iter_mut().filter(|case| case.coverage.is_none()) {
            if let Some(reason) = case.excuse(&self.replay, do_settings_end) {
                case.coverage = Some(Coverage::Withdrawn { at: self.replay.now(), reason });
            } else if has_arrived && until == case.violation.at {
                case.coverage = Some(Coverage::Given);
            }
        }
    }

    /// Adds the results so far to `statuses`. Returns `false` if they have a violation that this audit does not check.
    pub fn annotate(&self, statuses: &mut [InvariantStatus]) -> bool {
        let mut checks_all = true;
        for status in statuses {
            let Finding::Broken(violation) = &status.finding else { continue };
            let is_same = |case: &&Case| {
                case.invariant == status.invariant && case.violation.entry == violation.entry
            };
            match self.cases.iter().find(is_same) {
                Some(case) => status.coverage.clone_from(&case.coverage),
                None => checks_all = false,
            }
        }
        checks_all
    }

    /// Lists the violations so far that happened while their invariants were guaranteed.
    pub fn bugs(&self) -> impl Iterator<Item = (Invariant, &Violation)> {
        let bugs = self.cases.iter().filter(|case| case.coverage == Some(Coverage::Given));
        bugs.map(|case| (case.invariant, &case.violation))
    }
}

impl Case {
    fn next_stop(&self, now: Instant) -> Instant {
        if now < self.watched_from { self.watched_from } else { self.violation.at }
    }

    /// Returns the reason why the invariant is not guaranteed at this moment of the replay, if the moment counts.
    fn excuse(&self, replay: &Lab, do_settings_end: bool) -> Option<String> {
        let Self { invariant, ref violation, .. } = *self;
        let kind = || match &violation.key {
            Some(key) if invariant.is_per_key() => KeyKind::of(replay, key),
            _ => KeyKind::of_run(replay),
        };
        if replay.now() >= violation.at && replay.entries_written() > violation.entry {
            return cause_against(replay, invariant, kind());
        }
        // These invariants relate an operation to earlier ones, which may have run under other settings.
        let relates_operations = invariant.is_about_order() || invariant == Invariant::Siblings;
        if self.has_begun || (do_settings_end && relates_operations) {
            why_not_guaranteed(replay, invariant, kind(), &OnceCell::new())
        } else {
            None
        }
    }
}

fn before(moment: Instant, us: u64) -> Instant {
    Instant::from_us(moment.as_us().saturating_sub(us))
}

/// Whether an entry changes a setting, so that a guarantee may begin.
fn changes_settings(entry: &EntryKind) -> bool {
    use Intervention::{Clock, Levels, Load, Quorum, Settings};
    match entry {
        EntryKind::Intervention(Settings(_) | Quorum(_) | Levels { .. } | Load(_)) => true,
        EntryKind::Intervention(Clock { skew, .. }) => *skew == ClockSkew::default(),
        _ => false,
    }
}
