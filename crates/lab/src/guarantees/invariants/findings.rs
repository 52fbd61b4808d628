//! Checks whether a run has kept its invariants so far.

use ringside_checker::sessions::Guarantee;
use ringside_language::text;
use ringside_sim::ClientId;

use super::{Finding, Invariant, Violation};
use crate::format::Person;
use crate::lab::Lab;
use crate::observers::{Anomaly, FirstAnomaly};
use crate::verdict::{Verdict, ViolatingAnswer};

/// Returns whether an invariant has held so far. `verdict` is the verdict on the selected key.
pub(super) fn finding(lab: &Lab, invariant: Invariant, verdict: Option<&Verdict>) -> Finding {
    let measured = |is: fn(Anomaly) -> bool| {
        lab.checker.anomalies.find_first(is).copied().map(Violation::from)
    };
    let broken = |evidence: Option<Violation>| evidence.map_or(Finding::Holds, Finding::Broken);
    match invariant {
        Invariant::Durable => broken(measured(|anomaly| matches!(anomaly, Anomaly::Lost { .. }))),
        Invariant::Overlap => broken(measured(|anomaly| matches!(anomaly, Anomaly::Stale { .. }))),
        Invariant::Agreement => agreement(lab, verdict.map(|verdict| verdict.key.as_str())),
        Invariant::ReadYourWrites => broken(measured(|anomaly| anomaly == Anomaly::MissedOwnWrite)),
        Invariant::MonotonicReads => broken(measured(|anomaly| anomaly == Anomaly::BackwardRead)),
        // A counter or a set has no siblings.
        Invariant::Siblings
            if verdict.is_some_and(|verdict| lab.key(&verdict.key).data_type().is_some()) =>
        {
            Finding::Holds
        }
        of_key => verdict.map_or_else(
            || Finding::Unknown(text!("no key is selected").to_owned()),
            |verdict| finding_from_verdict(of_key, verdict),
        ),
    }
}

fn agreement(lab: &Lab, selected: Option<&str>) -> Finding {
    let differing = lab.checker.metrics.key_statuses().filter(|status| {
        // All replicas may agree and still lack a write that only a fallback holds.
        !status.is_full() || status.debtors().next().is_some()
    });
    let names: Vec<&str> = differing.map(|status| status.key().name()).collect();
    match selected.filter(|key| names.contains(key)).or(names.first().copied()) {
        Some(key) => Finding::Differs { key_count: names.len() as u64, key: key.to_owned() },
        None => false_value(lab).map_or(Finding::Holds, Finding::Broken),
    }
}

/// Returns the evidence that the replicas of a counter or a set agree on a state which its updates do not explain. After
/// a lost write that is to be expected.
fn false_value(lab: &Lab) -> Option<Violation> {
    if finding(lab, Invariant::Durable, None) != Finding::Holds {
        return None;
    }
    let cluster = lab.cluster();
    let mut keys = lab.checker.metrics.key_statuses().map(|status| status.key());
    keys.find_map(|key| {
            let truth = lab.checker.metrics.true_values.of(key)?;
            let replica = *cluster.preference_list(key).first()?;
            let state = cluster.nodes().find(|view| view.id == replica)?.disk.get(key)?.state()?;
            (!truth.admits(state)).then(|| Violation {
                at: lab.now(),
                entry: cluster.journal().written().saturating_sub(1),
                request: None,
                key: Some(key.name().to_owned()),
                why: text!(
                    "The replicas of {key} agree on {value}, but the key’s updates cannot produce that value.",
                    value = state.value()
                ),
            })
        })
}

/// Returns the finding on a per-key invariant, from the verdict on that key.
fn finding_from_verdict(invariant: Invariant, verdict: &Verdict) -> Finding {
    if let (None, Some(why)) = (verdict.linearizable, &verdict.unknown_reason)
        && (invariant == Invariant::Linearizable || verdict.sessions.is_empty())
    {
        return Finding::Unknown(why.clone());
    }
    let evidence = match invariant {
        Invariant::MonotonicWrites => violation(verdict, Guarantee::MonotonicWrites),
        Invariant::WritesFollowReads => violation(verdict, Guarantee::WritesFollowReads),
        Invariant::Siblings => verdict
            .false_siblings
            .as_ref()
            .map(|related| evidence(verdict, related.read, &related.why)),
        _ => {
            let why = verdict.witness.as_ref().map(|witness| witness.why.as_str());
            verdict.broken_by.map(|violation| evidence(verdict, violation, why.unwrap_or_default()))
        }
    };
    evidence.map_or(Finding::Holds, Finding::Broken)
}

/// Returns the evidence that a key's history breaks a session guarantee, or `None` if it does not.
fn violation(verdict: &Verdict, guarantee: Guarantee) -> Option<Violation> {
    let session = verdict.sessions.iter().find(|session| session.guarantee == guarantee.name())?;
    Some(evidence(verdict, session.broken_by?, &session.witness.as_ref()?.why))
}

fn evidence(verdict: &Verdict, violation: ViolatingAnswer, why: &str) -> Violation {
    let ViolatingAnswer { request, at, entry } = violation;
    let key = Some(verdict.key.clone());
    Violation { at, entry, request: Some(request), key, why: why.to_owned() }
}

impl From<FirstAnomaly> for Violation {
    fn from(FirstAnomaly { at, entry_number: entry, request, anomaly }: FirstAnomaly) -> Self {
        let is_write = matches!(anomaly, Anomaly::Lost { .. } | Anomaly::Overwritten { .. });
        let anomaly = anomaly.describe();
        let why = match (request.map(ClientId::of), is_write) {
            (Some(client), true) if let Some(person) = Person::of(client) => {
                text!("{who}’s write: {anomaly}.", who = person.name())
            }
            (Some(client), false) if let Some(person) = Person::of(client) => {
                text!("{who}’s read: {anomaly}.", who = person.name())
            }
            (Some(client), true) if let Some(node) = client.node() => {
                text!("The write through {node}: {anomaly}.")
            }
            (Some(client), false) if let Some(node) = client.node() => {
                text!("The read through {node}: {anomaly}.")
            }
            (Some(ClientId(client)), true) => text!("Client {client}’s write: {anomaly}."),
            (Some(ClientId(client)), false) => text!("Client {client}’s read: {anomaly}."),
            (None, true) => text!("A write: {anomaly}."),
            (None, false) => text!("A read: {anomaly}."),
        };
        Self { at, entry, request, key: None, why }
    }
}
