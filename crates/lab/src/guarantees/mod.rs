//! The guarantee that every read sees the last write: whether it holds now, and whether it would hold with another N, R
//! and W.
//!
//! R + W > N guarantees this only for one fixed set of N replicas. It is not enough if fallback nodes count towards a
//! quorum, if the nodes disagree about who the replicas are, or if a write was acknowledged under earlier settings.
//! Such a case is called an [`Exception`]. A [`ReadGuarantee`] holds the overlap of the quorums, and the exceptions
//! that apply now.
//!
//! An [`Invariant`] is more general: it is any property that a configuration can guarantee, such as durability.

mod effect;
mod exceptions;
mod invariants;
mod needs;
mod quorum_facts;
mod tolerance;

use ringside_language::text;
use ringside_store::{Levels, NodeId, Quorum};

pub use crate::observers::hazards::{Cause, CentresGuarantee, Hazard, MissedChange};
pub use exceptions::Exception;
pub use invariants::{Coverage, Finding, Invariant, InvariantStatus, Outcome, Violation, audit};
pub use invariants::{
    first_request_without, invariants, invariants_from_verdicts, invariants_of_all_keys,
    why_key_lacks,
};
pub use needs::{DependentSetting, UnmetDependency, unmet_dependencies};
pub use quorum_facts::{QuorumFacts, p_stale_at_once};
pub use tolerance::{FailureScope, Tolerance};

use crate::lab::Lab;
use crate::observers::hazards::{Setup, are_ranges_moving, guarantee_between_centres};
use exceptions::open_hazards;
use invariants::{KeyKind, tolerates};

const SPLIT: Exception = Exception::Open(Hazard::Split);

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

impl ReadGuarantee {
    /// Returns whether reads are guaranteed to see the last write.
    pub const fn strength(&self) -> Strength {
        match (self.overlap, self.exceptions.is_empty()) {
            (..=0, _) => Strength::Absent,
            (_, true) => Strength::Kept,
            (_, false) => Strength::Broken,
        }
    }

    /// Like [`Self::strength`], but says only whether reads will see future writes.
    pub fn strength_for_new_writes(&self) -> Strength {
        match self.strength() {
            Strength::Broken if self.exceptions.iter().all(Exception::is_about_earlier_writes) => {
                Strength::Kept
            }
            strength => strength,
        }
    }

    /// Returns a sentence with the main reason why the guarantee is broken, or why it holds although ranges are moving.
    /// Returns `None` if there is nothing to explain.
    pub fn reason(&self) -> Option<String> {
        if self.are_ranges_moving && self.strength() == Strength::Kept {
            return Some(text!("While ranges move, writes go to their old and new owners.").into());
        }
        self.exceptions.first().map(Exception::describe)
    }

    /// Describes the guarantee in a sentence without technical terms.
    pub fn describe_simply(&self) -> &'static str {
        match self.strength() {
            _ if self.is_sloppy => text!("With fallbacks, any read can be stale."),
            Strength::Broken if self.exceptions != [SPLIT] => {
                text!("A read can miss the last write for now.")
            }
            Strength::Absent | Strength::Broken => text!("A read can miss the last write."),
            Strength::Kept => text!("Reads see every acknowledged write."),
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
    guarantee_of(lab, lab.hazards.setup())
}

/// Returns the guarantee that reads would have if the run switched to `quorum` and `levels` now.
pub fn guarantee_under(lab: &Lab, quorum: Quorum, levels: Levels) -> ReadGuarantee {
    guarantee_of(lab, &Setup::new(lab.cluster(), quorum, levels))
}

/// Returns the current guarantees across data centres, or `None` if there are no data centres.
pub fn centres_guarantee(lab: &Lab) -> Option<CentresGuarantee> {
    let cluster = lab.cluster();
    Some(guarantee_between_centres(cluster.quorum(), cluster.levels(), cluster.placement()?))
}

fn guarantee_of(lab: &Lab, setup: &Setup) -> ReadGuarantee {
    let mut exceptions = Vec::new();
    if setup.overlap() > 0 {
        exceptions.extend(setup.is_sloppy().then(|| Exception::Fallbacks(suspected(lab))));
        exceptions.extend(Exception::of_clocks(setup));
        exceptions.append(&mut open_hazards(lab, setup));
        let kind = KeyKind::of(lab, setup, None);
        exceptions.retain(|exception| !tolerates(Invariant::Overlap, kind, exception.hazard()));
        // The others would speak of lost disks, and of news that never comes.
        if exceptions.contains(&SPLIT) {
            exceptions = vec![SPLIT];
        }
    }
    ReadGuarantee {
        overlap: setup.overlap(),
        exceptions,
        are_ranges_moving: are_ranges_moving(lab.cluster()),
        has_levels: setup.levels != Levels::default(),
        is_sloppy: setup.is_sloppy(),
    }
}

/// Lists the members that another one believes to be down.
fn suspected(lab: &Lab) -> Vec<NodeId> {
    let members = || lab.cluster().nodes().filter(|view| !view.disk.status().is_gone());
    let is_suspected = |id: &NodeId| {
        let mut running = members().filter_map(|view| view.node);
        running.any(|node| node.ring().nodes().contains(id) && !node.believes_up(*id))
    };
    members().map(|view| view.id).filter(is_suspected).collect()
}
