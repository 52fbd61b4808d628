//! The table of guarantees: the conditions under which each invariant is guaranteed, for each kind of key.
//!
//! The app, `ringside invariants`, reports and the swarm all use this table. `docs/guarantees.md` explains it.

use std::cell::OnceCell;

use super::Invariant;
use super::reasons::why_unmet;
use crate::lab::Lab;
use crate::views::guarantees::ReadGuarantee;
use crate::views::guarantees::exceptions::has_ordinary_keys;

/// A kind of key. Keys of one kind have the same guarantees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum KeyKind {
    /// A key whose values the store does not interpret.
    Ordinary,
    /// A counter or a set.
    Crdt,
}

impl KeyKind {
    /// Returns the kind of a key.
    pub(super) fn of(lab: &Lab, key: &str) -> Self {
        if lab.key(key).data_type().is_some() { Self::Crdt } else { Self::Ordinary }
    }

    /// Returns the kind that decides an invariant over all keys. For these invariants, an ordinary key needs every
    /// condition that a counter or a set needs.
    pub(super) fn of_run(lab: &Lab) -> Self {
        if has_ordinary_keys(lab) { Self::Ordinary } else { Self::Crdt }
    }
}

/// A property of the settings, or of the run so far, that a guarantee needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Condition {
    /// Every read asks a replica that has the last acknowledged write.
    QuorumsOverlap,
    /// Once a read has returned an unacknowledged write, every later read finds that write.
    ReadsStayVisible,
    /// A write does not replace a concurrent write.
    ConcurrentWritesKept,
    /// The order of versions can tell which sibling a writer had seen.
    ExactSiblings,
    /// Vector clocks are not truncated.
    NoTruncation,
    /// Every write carries all versions that its client has written or read.
    WritersReportAllTheySaw,
    /// The clocks are right, if their timestamps order the versions.
    TimestampsAreRight,
    /// If keys are registers, the read that begins a write finds every version that a client has seen.
    RegisterReadsAreFresh,
    /// Only replicas count towards a quorum.
    StrictQuorum,
    /// Tombstones are kept forever, or an acknowledged delete is on all replicas.
    DeletesReachAllReplicas,
    /// Tombstones are kept forever. Whatever W is, a read can see a failed delete that reached only some replicas.
    TombstonesKept,
    /// Fewer disks were lost than a write needs acknowledgements.
    EnoughDisks,
    /// Anti-entropy is on.
    AntiEntropy,
    /// Tombstones are kept, or clocks are not truncated.
    DeletesSettle,
    /// Keys are linearizable registers.
    Register,
    /// An update of a counter or a set includes all that its client has written or read. No setting provides this.
    OrderedUpdates,
}

/// Lists the conditions that together guarantee an invariant for one kind of key. The user is told of the first
/// condition that is not met.
const fn conditions(invariant: Invariant, kind: KeyKind) -> &'static [Condition] {
    use Condition as C;
    use Invariant as I;
    use KeyKind::{Crdt, Ordinary};
    match (invariant, kind) {
        (I::Durable, Ordinary) => &[
            C::ConcurrentWritesKept,
            C::NoTruncation,
            C::RegisterReadsAreFresh,
            C::StrictQuorum,
            C::DeletesReachAllReplicas,
            C::EnoughDisks,
        ],
        (I::Durable, Crdt) => &[C::StrictQuorum, C::EnoughDisks],
        (I::Overlap, _) | (I::ReadYourWrites, Crdt) => &[C::QuorumsOverlap],
        (I::ReadYourWrites, Ordinary) => &[C::QuorumsOverlap, C::RegisterReadsAreFresh],
        (I::Agreement, Ordinary) => &[C::AntiEntropy, C::DeletesSettle],
        (I::Agreement, Crdt) => &[C::AntiEntropy],
        (I::MonotonicReads, Ordinary) => {
            &[C::QuorumsOverlap, C::ReadsStayVisible, C::TombstonesKept]
        }
        (I::MonotonicReads, Crdt) => &[C::QuorumsOverlap, C::ReadsStayVisible],
        (I::MonotonicWrites | I::WritesFollowReads, Ordinary) => &[
            C::NoTruncation,
            C::WritersReportAllTheySaw,
            C::TimestampsAreRight,
            C::RegisterReadsAreFresh,
        ],
        (I::Siblings, Ordinary) => &[C::ExactSiblings, C::NoTruncation, C::WritersReportAllTheySaw],
        // A counter or a set has no siblings.
        (I::Siblings, Crdt) => &[],
        (I::Linearizable, Ordinary) => {
            &[C::Register, C::QuorumsOverlap, C::ReadsStayVisible, C::TombstonesKept]
        }
        (I::MonotonicWrites | I::WritesFollowReads | I::Linearizable, Crdt) => &[C::OrderedUpdates],
    }
}

/// Returns the reason why an invariant is not guaranteed now for one kind of key, or `None` if it is guaranteed.
/// `guarantee` caches the guarantee for reads between calls at one moment.
pub(super) fn why_not_guaranteed(
    lab: &Lab,
    invariant: Invariant,
    kind: KeyKind,
    guarantee: &OnceCell<ReadGuarantee>,
) -> Option<String> {
    conditions(invariant, kind).iter().find_map(|condition| why_unmet(lab, *condition, guarantee))
}

/// Like [`why_not_guaranteed`], but returns only a cause, such as a setting or a lost disk. It leaves out the conditions
/// that look at what the replicas lack, because after a violation they would merely describe the damage.
pub(super) fn cause_against(lab: &Lab, invariant: Invariant, kind: KeyKind) -> Option<String> {
    let mut causes = conditions(invariant, kind).iter().filter(|condition| {
        !matches!(condition, Condition::QuorumsOverlap | Condition::RegisterReadsAreFresh)
    });
    causes.find_map(|condition| why_unmet(lab, *condition, &OnceCell::new()))
}
