//! The guarantee that every read sees the last write: whether it holds now, and whether it would hold with another N, R
//! and W.
//!
//! R + W > N guarantees this only for one fixed set of N replicas. It is not enough if fallback nodes count towards a
//! quorum, if the nodes disagree about who the replicas are, or if a write was acknowledged under earlier settings.
//! Such a case is called an [`Exception`]. A [`ReadGuarantee`] holds the overlap of the quorums, and the exceptions
//! that apply now.
//!
//! An [`Invariant`] is more general: it is any property that a configuration can guarantee, such as durability.

mod centres;
mod effect;
mod exceptions;
mod invariants;
mod needs;
mod quorum_facts;
mod rings;

use ringside_language::{count, text};
use ringside_store::{Duration, Levels, Needed, NodeId, Operation, Quorum};

pub use centres::CentresGuarantee;
pub use centres::centres_guarantee;
pub use invariants::invariants;
pub use invariants::invariants_from_verdicts;
pub use invariants::invariants_of_all_keys;
pub use invariants::why_key_lacks;
pub use invariants::{Audit, Coverage, Finding, Invariant, InvariantStatus, Outcome, Violation};
pub use needs::{DependentSetting, UnmetDependency, unmet_dependencies};
pub use quorum_facts::{QuorumFacts, p_stale_at_once};
pub use rings::MissedChange;

use crate::format::{configured_duration, list};
use crate::lab::Lab;
use centres::guarantee_between_centres;
use centres::needed_by_centre;
use exceptions::are_ranges_moving;
use exceptions::exceptions;

/// The maximum number of nodes that a sentence lists by name.
const MAX_LISTED: usize = 3;

/// The guarantee for reads under one choice of N, R and W.
#[derive(Clone, Debug, PartialEq)]
pub struct ReadGuarantee {
    /// The minimum number of replicas that a read quorum and a write quorum share, based on their sizes alone: usually
    /// R + W - N. At zero or below, a read quorum can miss a write quorum entirely.
    pub overlap: i32,
    /// The reasons why a read can miss the last write although the quorums overlap. Empty if there are no such reasons,
    /// or if `overlap` is zero or below.
    pub exceptions: Vec<Exception>,
    /// Whether ranges of the ring are moving to other nodes, because a node joins or leaves.
    pub are_ranges_moving: bool,
    /// Whether consistency levels, such as `LOCAL_QUORUM`, are in use. With levels, the quorums can overlap even if
    /// R + W is not above N.
    pub has_levels: bool,
    /// Whether fallback nodes can count towards a quorum in place of replicas.
    pub is_sloppy: bool,
}

/// Whether reads are guaranteed to see the last write.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Strength {
    /// Every read that begins now sees every acknowledged write.
    Kept,
    /// The quorums are large enough to overlap, but an [`Exception`] applies.
    Broken,
    /// The quorums are too small to always overlap.
    Absent,
}

/// A reason why a read can miss the last write although R + W > N.
#[derive(Clone, Debug, PartialEq)]
pub enum Exception {
    /// The quorum is sloppy, so fallback nodes answer in place of nodes that are suspected to be down. The listed nodes
    /// are the ones that are suspected now.
    Fallbacks(Vec<NodeId>),
    /// This many keys have an acknowledged write on so few replicas that a read can miss it. Either the write was made
    /// under other settings, or it is kept only as a hint, or a disk that held it was lost.
    UnderReplicated(u64),
    /// Some nodes read from other replicas than others write to.
    RingsDiffer(MissedChange),
    /// A replica has dropped a tombstone while another node, such as a former replica, still held the deleted value.
    ValueOutlivedTombstone,
    /// All clocks are right now, but a wrong clock may have ordered earlier writes.
    ClocksWereWrong,
    /// A register may have lost its highest rank with a disk or a tombstone. The rank can return from another node.
    RanksLost,
    /// Last write wins compares wall clocks, and the clocks of these nodes are wrong.
    WrongClocksWithTimestamps(Vec<NodeId>),
    /// Values expire by wall clock time, and the clocks of these nodes are wrong.
    WrongClocksWithExpiry(Vec<NodeId>),
    /// Tombstones are dropped after this time, so a replica that missed a delete can bring the value back.
    TombstonesDropped(Duration),
    /// Individual requests have chosen quorums that are too small to overlap.
    PerRequestQuorums,
    /// A counter or a set has lost an acknowledged update with its disks.
    UpdateLost,
}

impl Exception {
    /// Describes the reason in a sentence.
    pub fn describe(&self) -> String {
        match self {
            Self::Fallbacks(suspected) if suspected.is_empty() => {
                text!("Sloppy quorum: fallbacks vote in place of suspected nodes.").to_owned()
            }
            Self::Fallbacks(suspected) if suspected.len() > MAX_LISTED => text!(
                "Sloppy quorum: fallbacks vote in place of {number} nodes.",
                number = suspected.len()
            ),
            Self::Fallbacks(suspected) => {
                text!("Sloppy quorum: fallbacks vote in place of {nodes}.", nodes = list(suspected))
            }
            Self::UnderReplicated(key_count) => count!(
                *key_count,
                "# key has its last write on too few replicas.",
                "# keys have their last write on too few replicas."
            ),
            Self::PerRequestQuorums => {
                text!("Some requests have chosen a smaller R or W.").to_owned()
            }
            Self::UpdateLost => text!(
                "A counter or a set has lost an acknowledged update, and later updates do not replace it."
            )
            .to_owned(),
            Self::RingsDiffer(change) => change.describe(),
            Self::ValueOutlivedTombstone => {
                text!("A node has kept a deleted value for longer than its tombstone lasted.").to_owned()
            }
            Self::RanksLost => {
                text!("After the loss of a disk or a tombstone, a register may rank a new write below an older one.").to_owned()
            }
            Self::ClocksWereWrong => {
                text!("A clock was wrong earlier, and its timestamps may still hide later writes.").to_owned()
            }
            Self::WrongClocksWithTimestamps(nodes) => text!(
                "The latest timestamp wins, and {clocks}: acknowledged writes can be lost.",
                clocks = describe_wrong_clocks(nodes)
            ),
            Self::WrongClocksWithExpiry(nodes) => {
                text!(
                    "Values expire by wall clock time, and {clocks}.",
                    clocks = describe_wrong_clocks(nodes)
                )
            }
            Self::TombstonesDropped(grace) => text!(
                "Tombstones are dropped after {grace}: a replica that missed a delete brings the \
                 value back.",
                grace = configured_duration(*grace)
            ),
        }
    }
}

fn describe_wrong_clocks(nodes: &[NodeId]) -> String {
    match nodes {
        [node] => text!("the clock of {node} is wrong"),
        many if many.len() > MAX_LISTED => {
            text!("the clocks of {number} nodes are wrong", number = many.len())
        }
        all => text!("the clocks of {nodes} are wrong", nodes = list(all)),
    }
}

impl ReadGuarantee {
    /// Returns whether reads are guaranteed to see the last write.
    pub const fn strength(&self) -> Strength {
        match (self.overlap, self.exceptions.is_empty()) {
            (..=0, _) => Strength::Absent,
            (_, true) => Strength::Kept,
            (_, false) => Strength::Broken,
        }
    }

    /// Like [`Self::strength`], but says only whether reads will see future writes. It therefore ignores
    /// [`Exception::UnderReplicated`] and [`Exception::UpdateLost`], which concern earlier writes.
    pub fn strength_for_new_writes(&self) -> Strength {
        let concerns_earlier_writes = |exception| {
            matches!(exception, &Exception::UnderReplicated(_) | &Exception::UpdateLost)
        };
        match self.strength() {
            Strength::Broken if self.exceptions.iter().all(concerns_earlier_writes) => {
                Strength::Kept
            }
            strength => strength,
        }
    }

    /// Returns a sentence with the main reason why the guarantee is broken, or why it holds although ranges are moving.
    /// Returns `None` if there is nothing to explain.
    pub fn reason(&self) -> Option<String> {
        let moving_reason = || {
            let is_kept_while_moving = self.are_ranges_moving && self.strength() == Strength::Kept;
            is_kept_while_moving.then(|| {
                text!("While ranges move, writes go to their old and new owners.").to_owned()
            })
        };
        self.exceptions.first().map(Exception::describe).or_else(moving_reason)
    }

    /// Describes the guarantee in a sentence without technical terms.
    pub fn describe_simply(&self) -> &'static str {
        match self.strength() {
            _ if self.is_sloppy => text!("With fallbacks, any read can be stale."),
            Strength::Absent => text!("A read can miss the last write."),
            Strength::Broken => text!("A read can miss the last write for now."),
            Strength::Kept => text!("Reads see every successful write."),
        }
    }

    /// Describes the guarantee in a sentence, without listing the exceptions.
    pub fn describe(&self) -> String {
        match (self.strength(), self.overlap) {
            (Strength::Absent, _) => {
                text!("Read and write quorums may not overlap, so a read can be stale.").to_owned()
            }
            (Strength::Broken, _) if self.has_levels => text!(
                "A read can miss the last write now, although the consistency levels overlap."
            )
            .to_owned(),
            (Strength::Broken, _) => {
                text!("A read can miss the last write now, although R + W > N.").to_owned()
            }
            (Strength::Kept, 1) => {
                text!("Read and write quorums always share at least one replica.").to_owned()
            }
            (Strength::Kept, shared) => {
                text!("Read and write quorums always share at least {shared} replicas.")
            }
        }
    }
}

/// Returns the guarantee for reads under the current N, R and W or consistency levels.
pub fn read_guarantee(lab: &Lab) -> ReadGuarantee {
    let quorum = lab.run.cluster.quorum();
    let has_levels = lab.run.cluster.levels() != Levels::default();
    // Without data centres there is no `placement`. A level is then just a number of answers, so R and W describe
    // it fully.
    let Some(placement) = lab.run.cluster.placement().filter(|_| has_levels) else {
        return ReadGuarantee { has_levels, ..guarantee_under(lab, quorum) };
    };
    // With data centres, take the smallest overlap of a read and a write, wherever each is coordinated.
    let overlap = guarantee_between_centres(lab, placement).shared();
    let read_needs = needed_by_centre(lab, placement, Operation::Get);
    ReadGuarantee { has_levels, ..guarantee_for_overlap(lab, overlap, quorum, &read_needs) }
}

/// Returns the guarantee that reads would have if the run switched to `quorum` now, without consistency levels.
///
/// If the quorums overlap, the call visits every key once, which takes a tenth of a millisecond for a few thousand
/// keys.
pub fn guarantee_under(lab: &Lab, quorum: Quorum) -> ReadGuarantee {
    // If the ring has fewer than N nodes, a key has fewer than N replicas, so the quorums overlap more.
    let node_count = lab.run.cluster.ring().nodes().len() as u16;
    let overlap = quorum.overlap() + i32::from(quorum.n().saturating_sub(node_count));
    guarantee_for_overlap(lab, overlap, quorum, &[Needed::Any(quorum.r())])
}

/// Builds the guarantee for quorums that share `overlap` replicas. `read_needs` says which answers a read needs.
/// That can depend on the data centre of the read's coordinator, so there may be several entries.
fn guarantee_for_overlap(
    lab: &Lab,
    overlap: i32,
    quorum: Quorum,
    read_needs: &[Needed],
) -> ReadGuarantee {
    let exceptions = if overlap > 0 { exceptions(lab, quorum, read_needs) } else { Vec::new() };
    let settings = lab.run.cluster.settings();
    // Without gossip no node is ever suspected, so no fallback is used.
    let is_sloppy = settings.quorum.sloppy && settings.gossip.on;
    ReadGuarantee {
        overlap,
        exceptions,
        are_ranges_moving: are_ranges_moving(lab),
        has_levels: false,
        is_sloppy,
    }
}
