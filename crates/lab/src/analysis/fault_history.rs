//! What held earlier in a run: its faults, quorums and settings.

use std::borrow::Cow;

use ringside_sim::{Entry, EntryKind, Intervention};
use ringside_store::{Duration, Instant, Levels, Quorum, Settings};

use crate::faults::ActiveFaults;
use crate::lab::Lab;
use crate::observers::FaultStep;

/// A state that lasts for less than this is only a step on the way, as between a change of R and one of W.
pub const BRIEF_PHASE: Duration = Duration::from_ms(2_500);

/// A span of time in which a fault lasted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FaultSpan {
    /// Its beginning.
    pub from: Instant,
    /// Its end, or `None` if it still lasts.
    pub until: Option<Instant>,
}

/// Visits each step of the run, oldest first, with the faults that hold after it.
pub(crate) fn replay<'run>(lab: &'run Lab, visit: &mut dyn FnMut(FaultStep<'run>, &ActiveFaults)) {
    let history = &lab.observers.interventions;
    let mut faults = history.first_faults.clone();
    for step in history.steps() {
        faults.apply(step.transition);
        visit(step, &faults);
    }
}

/// Returns the faults that held just before an entry of the journal.
pub(crate) fn faults_before(lab: &Lab, entry_number: u64) -> Cow<'_, ActiveFaults> {
    faults_after(lab, &|step| step.entry_number < entry_number)
}

/// Returns the faults that held after all changes of a moment.
pub fn faults_at(lab: &Lab, at: Instant) -> Cow<'_, ActiveFaults> {
    faults_after(lab, &|step| step.at <= at)
}

fn faults_after<'run>(
    lab: &'run Lab,
    is_past: &dyn Fn(&FaultStep<'_>) -> bool,
) -> Cow<'run, ActiveFaults> {
    let history = &lab.observers.interventions;
    if history.steps().next_back().is_none_or(|last| is_past(&last)) {
        return Cow::Borrowed(lab.faults());
    }
    let mut faults = history.first_faults.clone();
    for step in history.steps().take_while(is_past) {
        faults.apply(step.transition);
    }
    Cow::Owned(faults)
}

/// Lists the times in which the cluster had a fault, if they have lasted beyond a moment, oldest first.
pub fn faults_since(lab: &Lab, since: Instant) -> Vec<FaultSpan> {
    spans_since(lab, since, |faults| !faults.is_empty())
}

/// Lists the times in which any link was cut, if they have lasted beyond a moment, oldest first.
pub fn partitions_since(lab: &Lab, since: Instant) -> Vec<FaultSpan> {
    spans_since(lab, since, ActiveFaults::has_any_cut)
}

fn spans_since(lab: &Lab, since: Instant, has_fault: fn(&ActiveFaults) -> bool) -> Vec<FaultSpan> {
    let history = &lab.observers.interventions;
    let mut began = has_fault(&history.first_faults).then_some(history.first_at);
    let mut spans = Vec::new();
    replay(lab, &mut |step, faults| {
        if has_fault(faults) {
            began.get_or_insert(step.at);
        } else if let Some(from) = began.take()
            && step.at > since
        {
            spans.push(FaultSpan { from, until: Some(step.at) });
        }
    });
    spans.extend(began.map(|from| FaultSpan { from, until: None }));
    spans
}

/// Lists each N, R and W that was replaced by another, with the time of that change, oldest first.
pub fn former_quorums(lab: &Lab) -> Vec<(Instant, Quorum)> {
    let mut quorum = lab.run.first_quorum;
    let replaced = lab.interventions().filter_map(|entry| match entry.kind {
        EntryKind::Intervention(
            Intervention::Quorum(new) | Intervention::Levels { quorum: new, .. },
        ) if new != quorum => Some((entry.at, std::mem::replace(&mut quorum, new))),
        _ => None,
    });
    replaced.collect()
}

/// Returns the last quorum that lasted for [`BRIEF_PHASE`] before the present one, or else the run's first, with its
/// consistency levels. Returns `None` if it equals the present quorum.
pub fn previous_quorum(lab: &Lab) -> Option<(Quorum, Levels)> {
    let mut present = (lab.run.first_quorum, lab.scenario().cluster.levels());
    let mut previous = present;
    let mut since = Instant::ZERO;
    for entry in lab.interventions() {
        let new = match entry.kind {
            EntryKind::Intervention(Intervention::Quorum(quorum)) => (quorum, Levels::default()),
            EntryKind::Intervention(Intervention::Levels { quorum, levels }) => (quorum, levels),
            _ => continue,
        };
        if new != present {
            if entry.at.since(since) >= BRIEF_PHASE {
                previous = present;
            }
            present = new;
            since = entry.at;
        }
    }
    (previous != present).then_some(previous)
}

/// Returns the store's settings after all changes of a moment.
pub fn settings_at(lab: &Lab, at: Instant) -> &Settings {
    latest_settings(lab, |entry| entry.at <= at)
}

/// Returns the settings that an entry has replaced. The entry holds only the new ones.
pub(crate) fn settings_before<'run>(lab: &'run Lab, change: &Entry) -> &'run Settings {
    latest_settings(lab, |entry| entry.number < change.number)
}

fn latest_settings(lab: &Lab, is_earlier: impl Fn(&Entry) -> bool) -> &Settings {
    let mut earlier = lab.interventions().rev().filter(|entry| is_earlier(entry));
    let changed = earlier.find_map(|entry| match &entry.kind {
        EntryKind::Intervention(Intervention::Settings(settings)) => Some(&**settings),
        _ => None,
    });
    changed.unwrap_or(&lab.scenario().store)
}
