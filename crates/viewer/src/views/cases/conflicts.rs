//! Why the traffic has conflicts, or hardly any.

use ringside_lab::fault_history::former_quorums;
use ringside_lab::scenario::Workload;
use ringside_lab::settings::Order;
use ringside_lab::views::staleness::are_conflicts_from_failed_writes;
use ringside_lab::{EntryKind, Intervention, Lab, Levels};
use ringside_language::text;

/// Whether any client writes any key, and reads it first.
pub(crate) fn has_shared_keys(traffic: &Workload) -> bool {
    traffic.on && traffic.shared_keys && traffic.modify_share >= 1.0 && traffic.blind == 0.0
}

/// Says that failed writes have made the traffic's conflicts, if they have.
pub(crate) fn blame_failed_writes(lab: &Lab) -> Option<&'static str> {
    are_conflicts_from_failed_writes(lab)
        .then(|| text!("Failed writes made these conflicts: each key has only one writer."))
}

/// What a partition does to shared keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PartitionEffect {
    OneSideWrites,
    DroppedWrites,
    FailedWritesStay,
    BothSidesWrite,
}

impl PartitionEffect {
    /// Returns the effect of the present partition, or of the last one if R and W have not changed since it began.
    pub(crate) fn of(lab: &Lab) -> Option<Self> {
        let mut entries = lab.interventions().rev();
        let cut = entries
            .find(|entry| matches!(entry.kind, EntryKind::Intervention(Intervention::Cut(_))))?;
        let is_unchanged = !lab.sides().is_empty()
            || former_quorums(lab).iter().all(|(until, _)| *until <= cut.at);
        let cluster = lab.cluster();
        let settings = cluster.settings();
        let is_plain = !settings.quorum.register && cluster.levels() == Levels::default();
        if !(has_shared_keys(lab.workload()) && is_unchanged && is_plain) {
            return None;
        }
        let quorum = cluster.quorum();
        let is_majority = |size: u16| 2 * size > quorum.n() && !settings.uses_fallbacks();
        Some(if is_majority(quorum.r()) {
            Self::OneSideWrites
        } else if settings.order() == Order::LastWriteWins {
            Self::DroppedWrites
        } else if is_majority(quorum.w()) {
            Self::FailedWritesStay
        } else {
            Self::BothSidesWrite
        })
    }

    pub(crate) fn describe(self) -> &'static str {
        match self {
            Self::OneSideWrites => {
                text!("A client that cannot read does not write, so only one side writes each key.")
            }
            Self::DroppedWrites => {
                text!("Last write wins makes no siblings: it drops one side’s write.")
            }
            Self::FailedWritesStay => {
                text!("Both sides can read, and a write that fails still leaves its version.")
            }
            Self::BothSidesWrite => {
                text!("In a partition, both sides write a key without seeing the other’s version.")
            }
        }
    }
}
