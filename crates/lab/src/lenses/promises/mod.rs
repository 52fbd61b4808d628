//! Guarantees for reads: whether every read sees the last write, now and with other N, R and W.
//!
//! R + W > N is a guarantee about one set of N replicas. It does not apply if fallback nodes vote, if the nodes
//! disagree about who the replicas are, or if a write was acknowledged under other rules. A [`Promise`] holds the
//! arithmetic, and everything that currently invalidates it.
//!
//! The list of [`Invariant`]s goes further: what else the configuration guarantees, and what has held in the run.

mod centres;
mod effect;
mod exceptions;
mod invariants;
mod needs;
mod quorum_facts;

use ringside_language::{count, text};
use ringside_store::{Duration, Levels, Needed, NodeId, Operation, Quorum};

pub use centres::CentresPromise;
pub use invariants::{Evidence, Finding, Invariant, InvariantStatus, Outcome};
pub use needs::{Dependent, Need, needs};
pub use quorum_facts::{QuorumFacts, p_stale_at_once};

use crate::lab::Lab;
use crate::words::{list, span};

/// The most nodes that a sentence names one by one.
const NAMED: usize = 3;

/// The promise to reads under one choice of N, R and W.
#[derive(Clone, Debug, PartialEq)]
pub struct Promise {
    /// The least number of replicas that a read set and a write set share, by their sizes alone. At zero or
    /// below, they may share none.
    pub shared: i32,
    /// The reasons why a read can miss the last write although the sets share replicas. Empty if there are
    /// none, or if the sets may share none anyway.
    pub exceptions: Vec<Exception>,
    /// Whether ranges are moving to other nodes.
    pub is_moving: bool,
    /// Whether consistency levels are in force. The sets can share replicas then although R + W is not above N.
    pub has_levels: bool,
    /// Whether fallbacks can vote in place of replicas.
    pub is_sloppy: bool,
}

/// The extent of a promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Strength {
    /// Every read that begins now meets every acknowledged write.
    Kept,
    /// The sizes of the sets promise it, but something contradicts them.
    Broken,
    /// The sizes of the sets do not promise it.
    Absent,
}

/// A reason why a read can miss the last write although R + W > N.
#[derive(Clone, Debug, PartialEq)]
pub enum Exception {
    /// The quorum is sloppy: stand-ins answer for nodes that are believed to be down, which are these.
    StandIns(Vec<NodeId>),
    /// The replicas of this many keys lack an acknowledged write in such numbers that a read can miss it. It
    /// was written under other rules, is kept as a hint, or was lost with a disk.
    FewCopies(u64),
    /// A node was removed, and not all nodes know it: they have different rings.
    TwoRings,
    /// The last write wins by wall clocks, and those of these nodes are off.
    Clocks(Vec<NodeId>),
    /// Values expire by wall clocks, and those of these nodes are off.
    Expiry(Vec<NodeId>),
    /// Tombstones are dropped after this time: a replica that missed a delete brings the value back.
    Tombstones(Duration),
    /// Single requests have chosen quorums that are too small to overlap.
    OwnQuorums,
}

impl Exception {
    /// Describes the reason in a sentence.
    pub fn words(&self) -> String {
        match self {
            Self::StandIns(down) if down.is_empty() => {
                text!("Sloppy quorum: fallbacks vote in place of suspected nodes.").to_owned()
            }
            Self::StandIns(down) if down.len() > NAMED => text!(
                "Sloppy quorum: fallbacks vote in place of {number} nodes.",
                number = down.len()
            ),
            Self::StandIns(down) => {
                text!("Sloppy quorum: fallbacks vote in place of {nodes}.", nodes = list(down))
            }
            Self::FewCopies(keys) => count!(
                *keys,
                "# key has its last write on too few replicas.",
                "# keys have their last write on too few replicas."
            ),
            Self::OwnQuorums => text!("Some requests have chosen a smaller R or W.").to_owned(),
            Self::TwoRings => {
                text!("Nodes disagree about who is in the ring, so they ask different replicas.")
                    .to_owned()
            }
            Self::Clocks(off) => text!(
                "The latest timestamp wins, and {clocks}: acknowledged writes can be lost.",
                clocks = clocks_are_off(off)
            ),
            Self::Expiry(off) => {
                text!(
                    "Values expire by wall clock time, and {clocks}.",
                    clocks = clocks_are_off(off)
                )
            }
            Self::Tombstones(grace) => text!(
                "Tombstones are dropped after {grace}: a replica that missed a delete brings the \
                 value back.",
                grace = span(*grace)
            ),
        }
    }
}

fn clocks_are_off(nodes: &[NodeId]) -> String {
    match nodes {
        [node] => text!("the clock of {node} is wrong"),
        many if many.len() > NAMED => {
            text!("the clocks of {number} nodes are wrong", number = many.len())
        }
        all => text!("the clocks of {nodes} are wrong", nodes = list(all)),
    }
}

impl Promise {
    /// Returns how far the promise goes.
    pub const fn strength(&self) -> Strength {
        match (self.shared, self.exceptions.is_empty()) {
            (..=0, _) => Strength::Absent,
            (_, true) => Strength::Kept,
            (_, false) => Strength::Broken,
        }
    }

    /// Returns how far the promise goes for writes from now on. Earlier writes on too few replicas do not count.
    pub fn strength_for_new_writes(&self) -> Strength {
        let is_of_the_past = |exception| matches!(exception, &Exception::FewCopies(_));
        match self.strength() {
            Strength::Broken if self.exceptions.iter().all(is_of_the_past) => Strength::Kept,
            strength => strength,
        }
    }

    /// Returns the main reason why the promise is broken, or why it is kept although ranges are moving, in a
    /// sentence. `None` if there is nothing to explain.
    pub fn reason(&self) -> Option<String> {
        let moves = || {
            let is_kept = self.is_moving && self.strength() == Strength::Kept;
            is_kept.then(|| {
                text!("While ranges move, writes go to their old and new owners.").to_owned()
            })
        };
        self.exceptions.first().map(Exception::words).or_else(moves)
    }

    /// Describes the promise without terms.
    pub fn plain_words(&self) -> &'static str {
        match self.strength() {
            _ if self.is_sloppy => text!("With fallbacks, any read can be stale."),
            Strength::Absent => text!("A read can miss the last write."),
            Strength::Broken => text!("A read can miss the last write for now."),
            Strength::Kept => text!("Every read sees the last write."),
        }
    }

    /// Describes the promise in a sentence, without the exceptions.
    pub fn words(&self) -> String {
        match (self.strength(), self.shared) {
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

impl Lab {
    /// Returns what reads are promised now under the N, R and W or the consistency levels in force.
    pub fn promise(&self) -> Promise {
        let quorum = self.run.cluster.quorum();
        let has_levels = self.run.cluster.levels() != Levels::default();
        // Without data centres, levels are numbers of answers, as R and W are.
        let Some(placement) = self.run.cluster.placement().filter(|_| has_levels) else {
            return Promise { has_levels, ..self.promise_under(quorum) };
        };
        let shared = self.promise_between(placement).shared();
        let reads = self.needed_by_centre(placement, Operation::Get);
        Promise { has_levels, ..self.promise_of(shared, quorum, &reads) }
    }

    /// Returns what reads would be promised if N, R and W were changed to these now, without consistency levels.
    ///
    /// The call visits every key once if the sets share a replica: a tenth of a millisecond for a few thousand
    /// keys.
    pub fn promise_under(&self, quorum: Quorum) -> Promise {
        // A ring of fewer than N nodes has fewer replicas of a key, and these are all asked.
        let nodes = self.run.cluster.ring().nodes().len() as u16;
        let shared = quorum.overlap() + i32::from(quorum.n().saturating_sub(nodes));
        self.promise_of(shared, quorum, &[Needed::Any(quorum.r())])
    }

    /// Returns the promise of sets that share this many replicas. `reads` are the answers that a read can need.
    fn promise_of(&self, shared: i32, quorum: Quorum, reads: &[Needed]) -> Promise {
        let exceptions = if shared > 0 { self.exceptions(quorum, reads) } else { Vec::new() };
        let settings = self.run.cluster.settings();
        let is_sloppy = settings.quorum.sloppy && settings.gossip.on;
        Promise { shared, exceptions, is_moving: self.ranges_move(), has_levels: false, is_sloppy }
    }
}
