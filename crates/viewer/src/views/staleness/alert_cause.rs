//! What the caption of an alert names as its cause, and what would clear it.

use ringside_lab::fault_history::{faults_at, faults_since, partitions_since};
use ringside_lab::faults::{ActiveFaults, Fault, Impact};
use ringside_lab::format::{configured_duration, first_few};
use ringside_lab::guarantees::{Strength, read_guarantee};
use ringside_lab::settings::{Ask, Order};
use ringside_lab::slo::{Indicator, TargetStatus};
use ringside_lab::views::staleness::{ClusterChange, State, last_harm, lasting_state};
use ringside_lab::{Duration, Instant, Lab, Levels, NodeId};
use ringside_language::{count, text};

use super::name_nodes;
use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;

const SECOND: Duration = Duration::from_secs(1);

/// A sentence that names the faults behind an alert.
pub(super) enum Blame {
    /// They still hold, and this offer deals with them.
    Holds(String, Offer),
    Ended(String),
}

/// Names the faults that held when an SLO last saw harm, and that can cause it. Of several kinds, a partition wins.
pub(super) fn blame_faults(lab: &Lab, slo: &TargetStatus) -> Option<Blame> {
    let indicator = slo.objective.indicator;
    let harmed_at = last_harm(lab, slo).unwrap_or(lab.now());
    // A request that began under a fault can end a timeout later, and some figures count whole seconds.
    let reach_us = lab.scenario().cluster.request_timeout.as_us() + SECOND.as_us();
    let spans = faults_since(lab, Instant::from_us(harmed_at.as_us().saturating_sub(reach_us)));
    let span = spans.iter().rfind(|span| span.from <= harmed_at)?;
    let at = span
        .until
        .filter(|end| *end <= harmed_at)
        .map_or(harmed_at, |end| Instant::from_us(end.as_us().saturating_sub(1)));
    let faults = faults_at(lab, at);
    let mut causes = lasting_state(lab, &[], at);
    causes.retain(|cause| {
        !cause.is_side_effect
            && cause.fault.is_some_and(|fault| can_cause(lab, &faults, fault, indicator))
    });
    // All cuts are one fault, so a later cut must not pass for an earlier one.
    let holds = |cause: &ClusterChange| match cause.state {
        State::Partition => !lab.sides().is_empty(),
        State::LinkCut(from, to) => lab.faults().cuts().any(|cut| cut == (from, to)),
        _ => cause.fault.is_some_and(|fault| lab.faults().holds(fault)),
    };
    if !causes.is_empty() && !causes.iter().any(holds) {
        return Some(Blame::Ended(describe_ended(lab, &causes, at)));
    }
    causes.retain(holds);
    if causes.iter().any(|cause| cause.state == State::Partition) {
        let sentence = if indicator.is_about_requests() {
            text!("The partition keeps some clients from a quorum.")
        } else {
            text!("Writes cannot reach the replicas beyond the partition.")
        };
        return Some(Blame::Holds(sentence.to_owned(), Offer::Heal));
    }
    let offer = match causes.first()?.state {
        State::Holds(Fault::Down(node)) => Offer::Restart(node),
        _ => Offer::ShowNodes,
    };
    Some(Blame::Holds(text!("Likely cause: {faults}.", faults = name_faults(&causes)), offer))
}

fn name_faults(causes: &[ClusterChange]) -> String {
    first_few(&causes.iter().map(ClusterChange::label).collect::<Vec<_>>(), 3)
}

/// Names the faults that held at a moment, and have ended since.
fn describe_ended(lab: &Lab, causes: &[ClusterChange], at: Instant) -> String {
    let is_partition = causes.iter().any(|cause| cause.state == State::Partition);
    let healed = partitions_since(lab, at).first().and_then(|span| span.until);
    match healed.filter(|_| is_partition).map(|end| lab.now().since(end).as_us() / SECOND.as_us()) {
        Some(0) => text!("The cause was the partition, which has just ended.").to_owned(),
        Some(seconds) => text!(
            "The cause was the partition, which ended {time} ago.",
            time = configured_duration(Duration::from_secs(seconds))
        ),
        None => text!("Likely cause, now over: {faults}.", faults = name_faults(causes)),
    }
}

fn can_cause(lab: &Lab, faults: &ActiveFaults, fault: Fault, indicator: Indicator) -> bool {
    let cluster = lab.cluster();
    let quorum = cluster.quorum();
    let has_levels = cluster.levels() != Levels::default();
    let is_sloppy = cluster.settings().uses_fallbacks();
    let spare_replicas = usize::from(quorum.n() - quorum.r().max(quorum.w()));
    match (indicator, fault.impact()) {
        (Indicator::LostWrites, impact) => {
            impact == Impact::Misdates && cluster.settings().order() == Order::LastWriteWins
        }
        (_, Impact::Misdates) => false,
        // Clients avoid a node that is down, so it fails requests only by the votes that they lack. A read that
        // asks only R replicas has no spare vote, and a lost message uses one up.
        (Indicator::FailedRequests, _) if matches!(fault, Fault::Down(_)) => {
            let is_loss = |fault: &Fault| matches!(fault, Fault::Loss | Fault::LossyLink(..));
            has_levels
                || faults.nodes_with(Impact::Stops).len() > spare_replicas
                || cluster.settings().quorum.ask != Ask::All
                || faults.list().iter().any(is_loss)
        }
        (
            Indicator::FailedRequests
            | Indicator::ReadLatency { .. }
            | Indicator::Convergence { .. },
            _,
        )
        | (_, Impact::Blocks) => true,
        // A node that gives no answer gives no stale one, but its fallback can.
        (_, Impact::Stops(_)) => is_sloppy,
        _ => read_guarantee(lab).strength_for_new_writes() != Strength::Kept,
    }
}

/// Names the nodes that lag, and offers anti-entropy if it is off and could reach them.
pub(super) fn blame_lag(lab: &Lab, lagging: &[NodeId]) -> (String, Option<Offer>) {
    let mut lagging = lagging.to_vec();
    ringside_sorted::sort_few(&mut lagging);
    let nodes = name_nodes(&lagging);
    let sentence = count!(lagging.len() as u64, "{nodes} is behind.", "{nodes} are behind.");
    let has_outage = lab
        .faults()
        .list()
        .iter()
        .any(|fault| matches!(fault.impact(), Impact::Stops(_) | Impact::Blocks));
    if has_outage || lab.backlog() == 0 || lab.cluster().settings().anti_entropy.on {
        return (sentence, Some(Offer::ShowNodes));
    }
    (
        format!("{sentence} {}", text!("Anti-entropy would repair that.")),
        Some(Offer::SwitchOn(Mechanism::AntiEntropy)),
    )
}
