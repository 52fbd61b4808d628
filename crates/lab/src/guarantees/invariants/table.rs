//! The table of guarantees: the settings that each invariant requires, and the hazards that it tolerates.
//!
//! The app, `ringside invariants`, reports and the swarm all use this table. `docs/guarantees.md` explains it.

use super::Invariant;
use super::requirements::Requirement;
use crate::guarantees::Exception;
use crate::lab::Lab;
use crate::observers::hazards::{Hazard, Setup};

/// A kind of key. Keys of one kind have the same guarantees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum KeyKind {
    Ordinary,
    /// A key whose writes are each ordered by a read.
    Register,
    /// A counter or a set.
    Crdt,
}

impl KeyKind {
    /// Returns the kind of a key. For all keys together, that is `Crdt` only until a client uses another key.
    pub(crate) fn of(lab: &Lab, setup: &Setup, key: Option<&str>) -> Self {
        let mut types = lab.checker.metrics.key_statuses().map(|used| used.key().data_type());
        let is_crdt = match key {
            Some(key) => lab.key(key).data_type().is_some(),
            None => lab.scenario().has_data_types() && types.all(|kind| kind.is_some()),
        };
        match (is_crdt, setup.settings.quorum.register) {
            (true, _) => Self::Crdt,
            (false, true) => Self::Register,
            (false, false) => Self::Ordinary,
        }
    }
}

/// Lists the settings that an invariant requires. The user is told of the first one that is missing.
const fn requirements(invariant: Invariant, kind: KeyKind) -> &'static [Requirement] {
    use Invariant as I;
    use KeyKind::{Crdt, Ordinary, Register};
    use Requirement as R;
    match (invariant, kind) {
        (I::Durable, Ordinary) => &[R::NoTimestamps, R::ExactVectors, R::Strict, R::SafeDeletes],
        (I::Durable, Register) => &[R::NoTruncation, R::Overlap, R::RightClocks, R::SafeDeletes],
        (I::Durable, Crdt) => &[R::Strict],
        (I::Overlap | I::ReadYourWrites, Crdt) => &[R::Overlap],
        (I::Overlap | I::ReadYourWrites, _) => &[R::Overlap, R::RightClocks],
        (I::Agreement, Crdt) => &[R::Repairs],
        (I::Agreement, _) => &[R::Repairs, R::DeletesSettle],
        (I::MonotonicReads, Crdt) => &[R::Overlap, R::StableReads],
        (I::MonotonicReads, _) => &[R::Overlap, R::RightClocks, R::StableReads, R::Tombstones],
        // A counter or a set has no siblings.
        (I::Siblings, Crdt) => &[],
        (I::Siblings, _) => &[R::ExactVectors, R::Contexts],
        (_, Crdt) => &[R::OrderedUpdates],
        (I::Linearizable, _) => &[R::Register, R::Overlap, R::RightClocks, R::Tombstones],
        (I::MonotonicWrites | I::WritesFollowReads, Ordinary) => {
            &[R::NoTruncation, R::Contexts, R::RightClocks]
        }
        (I::MonotonicWrites | I::WritesFollowReads, Register) => {
            &[R::NoTruncation, R::Contexts, R::RightClocks, R::Overlap]
        }
    }
}

/// Whether an invariant holds despite a hazard. What this does not list withholds the guarantee.
pub(crate) fn tolerates(invariant: Invariant, kind: KeyKind, hazard: Hazard) -> bool {
    use Hazard as H;
    use Invariant as I;
    let is_crdt = kind == KeyKind::Crdt;
    // Only a register reads in order to write.
    let needs_no_read = kind != KeyKind::Register;
    let needs_only_contexts = invariant == I::Siblings
        || (needs_no_read && matches!(invariant, I::MonotonicWrites | I::WritesFollowReads));
    let is_kept_on_disk = needs_only_contexts || (needs_no_read && invariant == I::Durable);
    let needs_only_acknowledged_writes = is_kept_on_disk
        || invariant == I::Overlap
        || (needs_no_read && invariant == I::ReadYourWrites);
    match hazard {
        // A hint can expire, and neither reads nor anti-entropy find it. Nor do they find a write across a split.
        H::Fallbacks | H::Split => needs_only_contexts,
        // Anti-entropy compares only replicas. `FewReplicas` covers the reads.
        H::Stranded | H::StalledChange => invariant != I::Agreement,
        // Replicas may keep different winners. A counter or a set merges without any order.
        H::OtherOrder => is_crdt,
        // Replicas can agree on a wrong or an old value.
        _ if invariant == I::Agreement => true,
        // It does harm only with a lost disk or a move, which open their own hazards.
        H::BelowW => true,
        // The write is still there, although a read may miss it.
        H::FewReplicas(_) => is_kept_on_disk,
        // A version that is gone cannot hide a later write.
        H::SeenVersionLost if invariant == I::Durable => true,
        // These concern what a read has returned, and not which writes were acknowledged.
        H::UnstableReads(_) | H::SeenVersionLost | H::StaleRanks(_) | H::WrongRanks(_) => {
            needs_only_acknowledged_writes
        }
        // `FewReplicas` covers the reads of a lost write. A register also needs the ranks on those disks.
        H::DisksLost(..) => {
            needs_only_contexts
                || (needs_no_read && matches!(invariant, I::Overlap | I::ReadYourWrites))
        }
        // An expired write is not lost, and counters and sets never expire.
        H::Expiry => is_crdt || is_kept_on_disk,
        // An old value returns or wins, but each write still says what it replaces.
        H::TombstoneDropped | H::RanksLost => is_crdt || needs_only_contexts,
        // A write that replaces too little leaves siblings, and loses nothing. A register reads for itself.
        H::PartialContexts => is_crdt || !invariant.is_per_key() || invariant == I::Linearizable,
        // Timestamps choose the wrong version, but make no siblings.
        H::WrongTimestamps => is_crdt || invariant == I::Siblings,
        // A read still finds the write, or a version that claims to replace it.
        H::InexactVectors => is_crdt || invariant == I::Overlap,
        // Counters and sets have no ranks.
        H::RanksEnded => is_crdt,
    }
}

/// Returns the reason why an invariant is not guaranteed, or `None` if it is.
pub(super) fn why_not_guaranteed(
    invariant: Invariant,
    kind: KeyKind,
    setup: &Setup,
    open: &[Exception],
) -> Option<String> {
    let unmet = requirements(invariant, kind).iter().find_map(|required| required.why_unmet(setup));
    let harmful = open.iter().filter(|exception| !tolerates(invariant, kind, exception.hazard()));
    // A split explains the other hazards of its removals.
    let reason = harmful.min_by_key(|exception| exception.hazard() != Hazard::Split);
    unmet.or_else(|| reason.map(Exception::describe))
}
