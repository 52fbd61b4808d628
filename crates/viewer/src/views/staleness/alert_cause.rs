//! What the caption of an alert names as its cause, and what would clear it.

use ringside_lab::faults::{Fault, Impact};
use ringside_lab::format::first_few;
use ringside_lab::guarantees::{Strength, read_guarantee};
use ringside_lab::settings::{Ask, Order};
use ringside_lab::slo::{Indicator, Sli};
use ringside_lab::views::staleness::{ClusterChange, State, lasting_state};
use ringside_lab::{Lab, Levels, NodeId};
use ringside_language::{count, text};

use super::name_nodes;
use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;

/// Names the faults that hold and can cause the harm which an indicator measures. Of several kinds, a partition wins.
pub(super) fn blame_faults(lab: &Lab, indicator: Sli) -> Option<(String, Option<Offer>)> {
    let mut causes = lasting_state(lab, &[], lab.now());
    causes.retain(|cause| {
        !cause.is_side_effect && cause.fault.is_some_and(|fault| can_cause(lab, fault, indicator))
    });
    if causes.iter().any(|cause| cause.state == State::Partition) {
        let sentence = match indicator {
            Sli::Staleness(_) => text!("Writes cannot reach the replicas beyond the partition."),
            _ => text!("The partition keeps some clients from a quorum."),
        };
        return Some((sentence.to_owned(), Some(Offer::Heal)));
    }
    let offer = match causes.first()?.state {
        State::Holds(Fault::Down(node)) => Offer::Restart(node),
        _ => Offer::ShowNodes,
    };
    let labels: Vec<String> = causes.iter().map(ClusterChange::label).collect();
    Some((text!("Likely cause: {faults}.", faults = first_few(&labels, 3)), Some(offer)))
}

fn can_cause(lab: &Lab, fault: Fault, indicator: Sli) -> bool {
    let cluster = lab.cluster();
    let quorum = cluster.quorum();
    let has_levels = cluster.levels() != Levels::default();
    let is_sloppy = cluster.settings().uses_fallbacks();
    let spare_replicas = usize::from(quorum.n() - quorum.r().max(quorum.w()));
    match (indicator, fault.impact()) {
        (Sli::Staleness(Indicator::LostWrites), impact) => {
            impact == Impact::Misdates && cluster.settings().order() == Order::LastWriteWins
        }
        (_, Impact::Misdates) => false,
        // Clients avoid a node that is down, so it fails requests only by the votes that they lack. A read that
        // asks only R replicas has no spare vote, and a lost message uses one up.
        (Sli::FailedRequests, _) if matches!(fault, Fault::Down(_)) => {
            let is_loss = |fault: &Fault| matches!(fault, Fault::Loss | Fault::LossyLink(..));
            has_levels
                || lab.faults().nodes_with(Impact::Stops).len() > spare_replicas
                || cluster.settings().quorum.ask != Ask::All
                || lab.faults().list().iter().any(is_loss)
        }
        (
            Sli::FailedRequests
            | Sli::ReadLatency { .. }
            | Sli::Staleness(Indicator::Convergence { .. }),
            _,
        )
        | (_, Impact::Blocks) => true,
        // A node that gives no answer gives no stale one, but its fallback can.
        (_, Impact::Stops(_)) => is_sloppy,
        _ => read_guarantee(lab).strength_for_new_writes() != Strength::Kept,
    }
}

/// Names the nodes that lag, and offers anti-entropy if it is off and could reach them.
pub(super) fn blame_lag(lab: &Lab, mut lagging: Vec<NodeId>) -> (String, Option<Offer>) {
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
