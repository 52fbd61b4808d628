//! The open hazards in words.

use ringside_language::{count, text};
use ringside_store::NodeId;
use ringside_store::settings::Order;

use crate::format::list;
use crate::lab::Lab;
use crate::observers::hazards::{
    Cause, Facts, Hazard, MAX_LISTED, MissedChange, Setup, is_change_stalled, missed_change,
};

/// A reason why a guarantee is not given although R + W > N.
#[derive(Clone, Debug, PartialEq)]
pub enum Exception {
    /// The quorum is sloppy, so fallbacks answer in place of suspected nodes. These nodes are suspected now.
    Fallbacks(Vec<NodeId>),
    /// Last write wins compares wall clocks, and the clocks of these nodes are wrong.
    WrongClocksWithTimestamps(Vec<NodeId>),
    /// Some nodes read from other replicas than others write to.
    RingsDiffer(MissedChange),
    /// This many keys have an acknowledged write on so few replicas that a read can miss it.
    UnderReplicated(u64, Cause),
    /// The quorums overlap only in the clients' data centre, which is down.
    ClientsAway,
    /// Any other open hazard.
    Open(Hazard),
}

/// Lists the hazards that a request meets if it begins now under `setup`.
pub(super) fn open_hazards(lab: &Lab, setup: &Setup) -> Vec<Exception> {
    let facts = Facts::new(lab.cluster(), &lab.checker.metrics, setup, &lab.hazards);
    let mut found = Vec::from_iter(missed_change(lab.cluster()).map(Exception::RingsDiffer));
    if setup.overlap_at_home.is_some() && lab.cluster().are_clients_away() {
        found.push(Exception::ClientsAway);
    }
    for hazard in lab.hazards.open_now(&facts) {
        found.push(match hazard {
            Hazard::FewReplicas(_) if found.iter().any(Exception::is_about_earlier_writes) => {
                continue;
            }
            Hazard::FewReplicas(cause) if let count @ 1.. = facts.under_replicated_keys() => {
                Exception::UnderReplicated(count, cause)
            }
            _ => Exception::Open(hazard),
        });
    }
    found
}

/// Adds the hazards of a stalled change and of a stranded write, which takes a look at every key. They withhold only
/// agreement, which no operation can break, so they need no record.
pub(super) fn hazards_of_invariants(lab: &Lab, setup: &Setup) -> Vec<Exception> {
    let mut found = open_hazards(lab, setup);
    let facts = || Facts::new(lab.cluster(), &lab.checker.metrics, setup, &lab.hazards);
    if !found.is_empty() && facts().is_any_key_exposed(Hazard::Stranded) {
        found.push(Exception::Open(Hazard::Stranded));
    }
    if is_change_stalled(lab.cluster()) {
        found.push(Exception::Open(Hazard::StalledChange));
    }
    found
}

impl Exception {
    pub(super) fn of_clocks(setup: &Setup) -> Option<Self> {
        let do_harm = setup.orders_by(Order::LastWriteWins) && !setup.wrong_clocks.is_empty();
        do_harm.then(|| Self::WrongClocksWithTimestamps(setup.wrong_clocks.clone()))
    }

    pub(super) const fn hazard(&self) -> Hazard {
        match *self {
            Self::Fallbacks(_) => Hazard::Fallbacks,
            Self::WrongClocksWithTimestamps(_) => Hazard::WrongTimestamps,
            Self::RingsDiffer(_) => Hazard::FewReplicas(Cause::RingsDiffered),
            Self::UnderReplicated(_, cause) => Hazard::FewReplicas(cause),
            Self::ClientsAway => Hazard::FewReplicas(Cause::OtherCentre),
            Self::Open(hazard) => hazard,
        }
    }

    pub(super) const fn is_about_earlier_writes(&self) -> bool {
        matches!(
            self,
            Self::UnderReplicated(..) | Self::Open(Hazard::FewReplicas(_) | Hazard::Fallbacks)
        )
    }

    /// Describes the reason in a sentence or two.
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
            Self::WrongClocksWithTimestamps(nodes) => text!(
                "The latest timestamp wins, and {clocks}: acknowledged writes can be lost.",
                clocks = describe_wrong_clocks(nodes)
            ),
            Self::RingsDiffer(change) => change.describe(),
            Self::UnderReplicated(key_count, cause) => count!(
                *key_count,
                "{cause}: # key has a write on too few replicas.",
                "{cause}: # keys have a write on too few replicas.",
                cause = describe_cause(*cause)
            ),
            Self::ClientsAway => {
                text!("The clients’ data centre is down, and another may lack their writes.")
                    .to_owned()
            }
            Self::Open(hazard) => describe_hazard(*hazard),
        }
    }
}

fn describe_hazard(hazard: Hazard) -> String {
    let sentence = match hazard {
        Hazard::FewReplicas(cause) => {
            &text!("{cause}: a read may miss a write.", cause = describe_cause(cause))
        }
        Hazard::UnstableReads(cause) => &text!(
            "{cause}: a read may miss a write that an earlier read has seen.",
            cause = describe_cause(cause)
        ),
        Hazard::DisksLost(lost, acks) => &count!(
            acks,
            "{lost}, and a write may have been on only # replica.",
            "{lost}, and a write may have been on only # replicas.",
            lost = count!(lost, "# disk was lost", "# disks were lost")
        ),
        Hazard::BelowW => text!("A write may be on fewer than W replicas."),
        Hazard::Fallbacks => text!("A write under the sloppy quorum may be on too few replicas."),
        Hazard::TombstoneDropped => {
            text!("A tombstone was dropped, and an older value may return.")
        }
        Hazard::Expiry => text!("A wrong clock may let a value expire at the wrong time."),
        Hazard::OtherOrder => text!("Earlier versions were written under another order."),
        Hazard::PartialContexts => {
            text!("Earlier writes did not say all that their writers had seen.")
        }
        Hazard::SeenVersionLost => text!(
            "A version that a client has seen may be gone for good, with a disk, a hint, a tombstone or a change of order."
        ),
        Hazard::InexactVectors => {
            text!(
                "Plain or truncated vectors have lost what writers had seen, and no repair restores that."
            )
        }
        Hazard::WrongTimestamps => {
            text!("A clock was wrong earlier, and its timestamps may still hide later writes.")
        }
        Hazard::RanksEnded => text!(
            "Registers were switched off, but their versions keep their ranks, which may hide later writes."
        ),
        Hazard::StaleRanks(cause) => &text!(
            "{cause}: a register may have ranked a write below an older one.",
            cause = describe_cause(cause)
        ),
        Hazard::WrongRanks(cause) => &text!(
            "{cause}: a register may have ranked a write below an older one, and no repair restores the order.",
            cause = describe_cause(cause)
        ),
        Hazard::StalledChange => {
            text!(
                "Gossip is off, so the nodes cannot finish a change of members, and may disagree about the replicas."
            )
        }
        Hazard::RanksLost => text!(
            "A rank is gone for good with a disk, a hint or a tombstone, so a register may rank a new write below an older one."
        ),
        Hazard::Split => text!("Nodes have removed each other, so the cluster is split."),
        Hazard::Stranded => text!(
            "A write is only on former replicas or in hints, where anti-entropy does not look."
        ),
    };
    sentence.to_owned()
}

fn describe_cause(cause: Cause) -> String {
    let words = match cause {
        Cause::SmallerW => text!("W was smaller earlier"),
        Cause::SmallerR => text!("R was larger earlier"),
        Cause::OtherQuorums => text!("N or the quorums have changed"),
        Cause::OwnQuorum => text!("A request has chosen its own R or W"),
        Cause::DiskLost(node) => &text!("The disk of {node} was lost"),
        Cause::OtherCentre => text!("A client has used another data centre"),
        Cause::HeldRequest => text!("A request was held during a change of members"),
        Cause::Siblings => text!("Keys may have had siblings when they became registers"),
        Cause::Members => text!("The members have changed"),
        Cause::RingsDiffered => text!("A node may have missed a change of the ring"),
    };
    words.to_owned()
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
