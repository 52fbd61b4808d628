//! Which faults an entry of the journal begins or ends.

use ringside_sim::{ClockSkew, Entry, EntryKind, Intervention};
use ringside_store::{Duration, Event, NodeId, Status};

use super::Fault;

/// What an event does to the faults, or to the members that can have them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Transition<'run> {
    /// A fault begins, or changes its strength.
    Begin(Fault),
    End(Fault),
    /// A node goes down, and loses its disk.
    Wipe(NodeId),
    Cut(&'run [(NodeId, NodeId)]),
    HealLinks(&'run [(NodeId, NodeId)]),
    /// A node begins to join. If it was down, it starts.
    Join(NodeId),
    /// Another node has heard that this node joins.
    JoinHeard(NodeId),
    Leave(NodeId),
    Remove(NodeId),
    /// The ring now has these nodes, in the cluster's view.
    Ring(&'run [NodeId]),
    /// Something changes that is not a fault.
    Change(Aspect),
}

/// What can change about a cluster, besides its faults and its members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aspect {
    /// N, R and W.
    Quorum,
    /// The consistency levels.
    Levels,
    /// The store's settings.
    Settings,
    /// The workload.
    Workload,
    /// The rule by which clients choose a coordinator.
    Coordinator,
    /// The time that nodes need for a message.
    Service,
    /// The latency between nodes.
    Latency,
    /// The latencies of writes, reads and their answers.
    Legs,
    /// The regions.
    Regions,
    /// The share of messages that arrive twice.
    Duplication,
    /// The share of messages that others can overtake.
    Reordering,
    /// Chaos or a swizzle. Each fault that they cause has its own entry.
    FaultSource,
    /// A repair on request.
    Repair,
}

impl<'run> Transition<'run> {
    /// Classifies an entry. Returns `None` for the work of nodes and clients, and for an intervention that only steers
    /// messages or edits the schedule.
    pub(crate) fn of(entry: &'run Entry) -> Option<Self> {
        match entry.kind {
            EntryKind::Intervention(ref intervention) => Self::of_intervention(intervention),
            EntryKind::Node {
                node,
                event: Event::MemberChanged { member, status: Status::Joining },
            } if node != member => Some(Self::JoinHeard(member)),
            _ => None,
        }
    }

    /// Like [`Self::of`]. The match has no wildcard, so a new intervention does not compile until it is classified.
    pub(crate) fn of_intervention(intervention: &'run Intervention) -> Option<Self> {
        let set = |fault, holds| if holds { Self::Begin(fault) } else { Self::End(fault) };
        Some(match *intervention {
            Intervention::Crash(node) => Self::Begin(Fault::Down(node)),
            Intervention::Restart(node) => Self::End(Fault::Down(node)),
            Intervention::Wipe(node) => Self::Wipe(node),
            Intervention::Pause(node) => Self::Begin(Fault::Paused(node)),
            Intervention::Resume(node) => Self::End(Fault::Paused(node)),
            Intervention::Slow { node, by } => set(Fault::Overloaded(node), by > Duration::ZERO),
            Intervention::Clock { node, skew } => {
                set(Fault::WrongClock(node), skew != ClockSkew::default())
            }
            Intervention::Cut(ref links) => Self::Cut(links),
            Intervention::Mend(ref links) => Self::HealLinks(links),
            // Each other fault that healing ends has an entry of its own.
            Intervention::Heal => Self::End(Fault::Cuts),
            Intervention::Clog { from, to } => Self::Begin(Fault::Clog(from, to)),
            Intervention::Unclog { from, to, .. } => Self::End(Fault::Clog(from, to)),
            Intervention::SlowLink { from, to, by } => {
                let fault = if from == to { Fault::Slow(from) } else { Fault::SlowLink(from, to) };
                set(fault, by > Duration::ZERO)
            }
            Intervention::LossyLink { from, to, share } => {
                set(Fault::LossyLink(from, to), share > Some(0.0))
            }
            Intervention::Loss(share) => set(Fault::Loss, share > 0.0),
            Intervention::Join(node) => Self::Join(node),
            Intervention::Leave(node) => Self::Leave(node),
            Intervention::Remove { node, .. } => Self::Remove(node),
            Intervention::Quorum(_) => Self::Change(Aspect::Quorum),
            Intervention::Levels { .. } => Self::Change(Aspect::Levels),
            Intervention::Settings(_) => Self::Change(Aspect::Settings),
            Intervention::Load(_) => Self::Change(Aspect::Workload),
            Intervention::Coordinator(_) => Self::Change(Aspect::Coordinator),
            Intervention::Service(_) => Self::Change(Aspect::Service),
            Intervention::Latency(_) => Self::Change(Aspect::Latency),
            Intervention::Legs(_) => Self::Change(Aspect::Legs),
            Intervention::Regions(_) => Self::Change(Aspect::Regions),
            Intervention::Duplication(_) => Self::Change(Aspect::Duplication),
            Intervention::Reordering(_) => Self::Change(Aspect::Reordering),
            Intervention::Chaos(_) | Intervention::Swizzle { .. } => {
                Self::Change(Aspect::FaultSource)
            }
            Intervention::DeliverHints | Intervention::Sync(..) => Self::Change(Aspect::Repair),
            Intervention::Hold(_)
            | Intervention::Release(..)
            | Intervention::Duplicate { .. }
            | Intervention::Delay { .. }
            | Intervention::HoldHints
            | Intervention::Planned { .. }
            | Intervention::Cancelled(_)
            | Intervention::Refused(_) => return None,
        })
    }

    /// Returns the fault that begins or ends, wholly or in part.
    pub(crate) const fn fault(self) -> Option<Fault> {
        match self {
            Self::Begin(fault) | Self::End(fault) => Some(fault),
            Self::Wipe(node) => Some(Fault::Down(node)),
            Self::Cut(_) | Self::HealLinks(_) => Some(Fault::Cuts),
            Self::Join(_)
            | Self::JoinHeard(_)
            | Self::Leave(_)
            | Self::Remove(_)
            | Self::Ring(_)
            | Self::Change(_) => None,
        }
    }

    /// Returns the fault that begins, or grows.
    pub(crate) const fn begun_fault(self) -> Option<Fault> {
        if matches!(self, Self::End(_) | Self::HealLinks(_)) { None } else { self.fault() }
    }

    /// Whether the measured curve starts again, because its earlier reads were made under other conditions.
    pub(crate) fn restarts_curve(self) -> bool {
        matches!(self, Self::Change(aspect) if aspect.changes_model())
            || self.fault().is_some_and(|fault| !fault.defeats_predictions())
    }
}

impl Aspect {
    /// Whether predictions depend on it.
    const fn changes_model(self) -> bool {
        match self {
            Self::Quorum
            | Self::Levels
            | Self::Settings
            | Self::Coordinator
            | Self::Service
            | Self::Latency
            | Self::Legs
            | Self::Regions => true,
            Self::Workload
            | Self::Duplication
            | Self::Reordering
            | Self::FaultSource
            | Self::Repair => false,
        }
    }
}
