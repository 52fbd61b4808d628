//! Figures: numbers that are measured on a run. A lesson uses them to find the correct answer to a question, or to
//! score a challenge.

use ringside_language::text;
use ringside_sim::{EntryKind, Intervention};
use ringside_store::{Instant, NodeId, Ring};
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantNames};

use ringside_lab::Lab;
use ringside_lab::format::rounded;
use ringside_lab::views::merkle;
use ringside_store::Quorum;

use super::Harm;
use super::shortfall::unfilled_nodes;

/// A number that is measured on a run. Counts and percentiles cover the whole run so far.
///
/// Some variants are serialised under other names, to keep the format of lesson files stable.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr, VariantNames,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Figure {
    /// The share of the reads that were stale, from 0 to 1.
    StaleShare,
    /// The number of stale reads.
    StaleReads,
    /// The 95th percentile of staleness age (how long a read's result had been out of date), in milliseconds.
    AgeP95Ms,
    /// The 99th percentile of staleness age, in milliseconds.
    AgeP99Ms,
    /// The median latency of reads, in milliseconds.
    ReadP50Ms,
    /// The 99th percentile of read latency, in milliseconds.
    ReadP99Ms,
    /// The median latency of writes, in milliseconds.
    WriteP50Ms,
    /// The 99th percentile of write latency, in milliseconds.
    WriteP99Ms,
    /// The number of operations that succeeded.
    Succeeded,
    /// The number of reads that failed.
    FailedReads,
    /// The number of writes that failed.
    FailedWrites,
    /// The number of acknowledged writes that are lost.
    LostWrites,
    /// The number of acknowledged writes that have not reached all their replicas.
    #[serde(rename = "pending")]
    #[strum(serialize = "pending")]
    PendingWrites,
    /// The number of reads that returned siblings.
    Conflicts,
    /// The number of reads that returned an older version than the same client had read before.
    BackwardReads,
    /// The repair backlog: the number of stale replicas right now, summed over all keys.
    #[serde(rename = "debt")]
    #[strum(serialize = "debt")]
    Backlog,
    /// The peak number of undelivered hints.
    #[serde(rename = "hints_most")]
    #[strum(serialize = "hints_most")]
    PeakHints,
    /// The current number of undelivered hints.
    Hints,
    /// The number of replicas that reads have repaired.
    ReadRepairs,
    /// The number of times that a Merkle exchange has repaired a key at a replica.
    MerkleRepairs,
    /// The share of the ring, from 0 to 1, whose replicas have changed since the lesson asked its question.
    RingMoved,
    /// The imbalance of the ring: the largest share of the ring that any node replicates, divided by the mean share.
    #[serde(rename = "ring_peak")]
    #[strum(serialize = "ring_peak")]
    RingImbalance,
    /// The number of messages that were sent.
    Messages,
    /// The smallest N that was in force while time ran.
    SmallestN,
    /// The smallest W that was in force while time ran.
    SmallestW,
    /// The number of hashes that differ between the Merkle trees of the first two nodes, in a range that differs.
    DifferingHashes,
    /// The number of hashes that the latest Merkle exchange has compared.
    ComparedHashes,
    /// The number of reads and writes that failed.
    Failed,
    /// The number of reads that were answered too late for their SLO.
    SlowReads,
    /// The sum of the failed requests, the stale reads, the lost writes and the slow reads.
    Harm,
    /// The number of members that are down now.
    NodesDown,
    /// R + W - N, as they are now.
    Overlap,
    /// The number of acknowledged writes that were lost because their last disk was wiped.
    WipedWrites,
    /// The number of wiped nodes that lack data, and are not fetching it.
    UnfilledNodes,
}

impl Figure {
    /// Returns the figure's name as it is spelled in lesson files.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the figure's current value, or `None` if nothing was measured. `placement_at_question` is the placement
    /// of replicas at the time when the lesson asked its question. Only [`Figure::RingMoved`] uses it.
    pub(super) fn value(self, lab: &Lab, placement_at_question: &Placement) -> Option<f64> {
        let count = |number: u64| Some(number as f64);
        match self {
            Self::ReadP50Ms => lab.summary().report().reads.latency_ms.p50,
            Self::ReadP99Ms => lab.summary().report().reads.latency_ms.p99,
            Self::WriteP50Ms => lab.summary().report().writes.latency_ms.p50,
            Self::WriteP99Ms => lab.summary().report().writes.latency_ms.p99,
            Self::RingMoved => Some(placement_at_question.moved_share(&Placement::from_lab(lab))),
            Self::RingImbalance => Some(1.0 / Placement::balance_efficiency(lab)),
            Self::Messages => count(lab.cluster().journal().messages().sent.iter().sum()),
            Self::SmallestN => Some(smallest(lab, lab.scenario().cluster.n, Quorum::n).into()),
            Self::SmallestW => Some(smallest(lab, lab.scenario().cluster.w, Quorum::w).into()),
            Self::Failed => count(Harm::of(lab).failed),
            Self::SlowReads => count(lab.slow_reads()),
            Self::Harm => count(Harm::of(lab).total()),
            Self::NodesDown => count(lab.members_down().len() as u64),
            Self::WipedWrites => count(lab.wiped_writes()),
            Self::UnfilledNodes => count(unfilled_nodes(lab).len() as u64),
            Self::Overlap => {
                let quorum = lab.cluster().quorum();
                Some(f64::from(quorum.r() + quorum.w()) - f64::from(quorum.n()))
            }
            Self::DifferingHashes => count(differing_hashes(lab)?.len() as u64),
            Self::ComparedHashes => {
                let latest = merkle::exchanges(lab).first()?.id;
                Some(merkle::exchange(lab, latest, None)?.compared_hash_count().into())
            }
            _ => {
                let measured = lab.measured();
                match self {
                    Self::StaleShare => measured.staleness.stale_rate,
                    Self::StaleReads => count(measured.staleness.stale),
                    Self::AgeP95Ms => measured.staleness.age_ms.p95,
                    Self::AgeP99Ms => measured.staleness.age_ms.p99,
                    Self::Succeeded => count(measured.quorums.met),
                    Self::FailedReads => count(measured.quorums.failed_reads),
                    Self::FailedWrites => count(measured.quorums.failed_writes),
                    // Despite the name `convergence_ms`, its fields `lost` and `pending` are numbers of writes.
                    Self::LostWrites => count(measured.convergence_ms.lost),
                    Self::PendingWrites => count(measured.convergence_ms.pending),
                    Self::Conflicts => count(measured.conflicts.reads),
                    // `monotonic_reads` counts the reads that violate that guarantee.
                    Self::BackwardReads => count(measured.sessions.monotonic_reads),
                    // The backlog is counted in pairs of a key and a replica that is stale for that key.
                    Self::Backlog => count(measured.debt.pairs),
                    Self::PeakHints => count(measured.hint_queue.most),
                    Self::Hints => count(measured.hint_queue.held),
                    Self::ReadRepairs => count(measured.repairs.read_repairs),
                    // The only remaining figure is `MerkleRepairs`.
                    _ => count(measured.repairs.merkle_fixed),
                }
            }
        }
    }

    /// Whether it counts events, so that it has a value for any stretch of the run.
    pub(super) const fn counts_events(self) -> bool {
        matches!(
            self,
            Self::StaleReads
                | Self::Succeeded
                | Self::FailedReads
                | Self::FailedWrites
                | Self::Failed
                | Self::LostWrites
                | Self::WipedWrites
                | Self::SlowReads
                | Self::Harm
                | Self::Conflicts
                | Self::BackwardReads
                | Self::ReadRepairs
                | Self::MerkleRepairs
                | Self::Messages
        )
    }

    /// Formats a value of the figure with its unit.
    pub fn format(self, value: Option<f64>) -> String {
        value.map_or_else(|| text!("unknown").to_owned(), |value| rounded(value, 3) + self.unit())
    }

    /// Formats a value that stands beside a goal, whose words may not name the figure.
    pub(super) fn format_for_goal(self, value: Option<f64>) -> String {
        let number = self.format(value);
        match self {
            Self::SmallestN => format!("N = {number}"),
            Self::SmallestW => format!("W = {number}"),
            Self::Backlog => text!("{number} stale, over all keys"),
            _ => number,
        }
    }

    /// Returns the unit to append to a value, with a leading space, or an empty string if there is no unit.
    pub const fn unit(self) -> &'static str {
        match self {
            Self::AgeP95Ms
            | Self::AgeP99Ms
            | Self::ReadP50Ms
            | Self::ReadP99Ms
            | Self::WriteP50Ms
            | Self::WriteP99Ms => " ms",
            _ => "",
        }
    }

    /// Describes the figure in a phrase, without its unit.
    pub fn describe(self) -> &'static str {
        match self {
            Self::StaleShare => text!("the share of stale reads"),
            Self::StaleReads => text!("the number of stale reads"),
            Self::AgeP95Ms => text!("the p95 of staleness age"),
            Self::AgeP99Ms => text!("the p99 of staleness age"),
            Self::ReadP50Ms => text!("the median latency of reads"),
            Self::ReadP99Ms => text!("the p99 latency of reads"),
            Self::WriteP50Ms => text!("the median latency of writes"),
            Self::WriteP99Ms => text!("the p99 latency of writes"),
            Self::Succeeded => text!("the number of operations that succeeded"),
            Self::FailedReads => text!("the number of failed reads"),
            Self::FailedWrites => text!("the number of failed writes"),
            Self::LostWrites => text!("the number of lost writes"),
            Self::PendingWrites => {
                text!("the number of writes that have not reached all their replicas")
            }
            Self::Conflicts => text!("the number of reads with siblings"),
            Self::BackwardReads => text!("the number of reads that went back in time"),
            Self::Backlog => text!("the number of stale replicas"),
            Self::PeakHints => text!("the greatest number of hints"),
            Self::Hints => text!("the number of undelivered hints"),
            Self::ReadRepairs => text!("the number of read repairs"),
            Self::MerkleRepairs => text!("the number of repairs by Merkle exchanges"),
            Self::RingMoved => text!("the share of the ring that has moved"),
            Self::RingImbalance => text!("the largest node’s share, divided by the mean,"),
            Self::Messages => text!("the number of messages"),
            Self::Failed => text!("the number of failed requests"),
            Self::SlowReads => text!("the number of slow reads"),
            Self::Harm => text!("the number of failed, stale, lost or slow requests"),
            Self::NodesDown => text!("the number of nodes that are down"),
            Self::WipedWrites => text!("the number of writes that a wipe has destroyed"),
            Self::UnfilledNodes => text!("the number of wiped nodes that are not refilled"),
            Self::Overlap => "R + W \u{2212} N",
            Self::SmallestN => text!("the smallest N"),
            Self::SmallestW => text!("the smallest W"),
            Self::DifferingHashes => text!("the number of hashes that differ"),
            Self::ComparedHashes => text!("the number of compared hashes"),
        }
    }
}

/// Lists the hashes in which the Merkle trees of the first two nodes differ, in a range that differs.
pub(super) fn differing_hashes(lab: &Lab) -> Option<Vec<u32>> {
    let trees = merkle::current_merkle_trees(lab, [NodeId(0), NodeId(1)], None)?.trees?;
    Some(trees.nodes.iter().filter(|node| node.differs()).map(|node| node.number).collect())
}

/// Returns the smallest N or W that was in force while time ran.
fn smallest(lab: &Lab, initial: u16, size_of: fn(Quorum) -> u16) -> u16 {
    let mut smallest = size_of(lab.cluster().quorum());
    let mut size = initial;
    let mut since = Instant::ZERO;
    for entry in lab.interventions() {
        if let EntryKind::Intervention(Intervention::Quorum(quorum)) = entry.kind {
            if entry.at > since {
                smallest = smallest.min(size);
            }
            size = size_of(quorum);
            since = entry.at;
        }
    }
    smallest
}

/// A snapshot of the ring and of N, which together decide the replicas of every key.
#[derive(Clone, Debug, Default)]
pub(super) struct Placement {
    /// The ring, or `None` in `Placement::default()`. If either of two placements has no ring, `moved_share` returns 0.
    ring: Option<std::sync::Arc<Ring>>,
    n: u16,
}

impl Placement {
    /// Takes a snapshot of the lab's current placement.
    pub(super) fn from_lab(lab: &Lab) -> Self {
        Self {
            ring: Some(std::sync::Arc::clone(lab.cluster().ring())),
            n: lab.cluster().quorum().n(),
        }
    }

    /// Returns the share of the ring, from 0 to 1, whose replicas differ between this placement and `other`.
    fn moved_share(&self, other: &Self) -> f64 {
        let (Some(ring), Some(other_ring)) = (&self.ring, &other.ring) else { return 0.0 };
        // The tokens of both rings together divide the ring into arcs. All keys in one such arc have the same replicas,
        // so it is enough to compare the replicas at the end of each arc.
        let mut positions: Vec<u64> =
            ring.tokens().iter().chain(other_ring.tokens()).map(|token| token.position).collect();
        ringside_sorted::sort_few(&mut positions);
        positions.dedup();
        let mut moved_width = 0_u128;
        for (index, position) in positions.iter().enumerate() {
            let previous = if index == 0 { positions.last() } else { positions.get(index - 1) };
            let width = position.wrapping_sub(*previous.unwrap_or(position));
            let arc_end = *position;
            let sorted_replicas = |ring: &Ring, n| {
                let mut nodes = ring.preference_list(arc_end, n).to_vec();
                ringside_sorted::sort_few(&mut nodes);
                nodes
            };
            if sorted_replicas(ring, self.n) != sorted_replicas(other_ring, other.n) {
                // With a single token, `width` is 0, but the arc is the whole ring.
                moved_width += if positions.len() == 1 { 1 << 64 } else { u128::from(width) };
            }
        }
        moved_width as f64 / (1_u128 << 64) as f64
    }

    /// Returns the mean of the nodes' shares of the ring, divided by the largest share. A perfect balance gives 1.
    fn balance_efficiency(lab: &Lab) -> f64 {
        lab.cluster().ring().load_balance_efficiency(lab.cluster().quorum().n())
    }
}
