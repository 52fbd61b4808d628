//! Read-modify-writes that replaced the same version: lost updates, or siblings.

use std::collections::{BTreeSet, VecDeque};

use ringside_sim::{ClientId, EntryKind, Outcome};
use ringside_sorted::SortedMap;
use ringside_store::version::{Dot, LastWriteRank, Siblings};
use ringside_store::{HashTable, Key, Operation, RequestId, Response};
use serde::Serialize;

/// The number of replaced versions that are kept, the latest ones of all keys.
const MAX_REPLACED: usize = 2_000;

/// The read-modify-writes of a run so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Updates {
    /// The number of read-modify-writes that were acknowledged.
    pub ok: u64,
    /// The number of these that were lost: another one had read the same version, and a key has only one version. It is the
    /// least: an update that builds on a lost one can be gone with it.
    pub lost: u64,
    /// The number of these that became siblings of another one, which had read the same version.
    pub siblings: u64,
}

/// An update that was lost, with the one that replaced the same version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LostUpdate {
    pub(crate) lost: RequestId,
    pub(crate) by: RequestId,
}

/// A version that a read-modify-write has read.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Replaced {
    key: Key,
    /// The version's dot, or `None` for a key without any version.
    dot: Option<Dot>,
    /// A value keeps its dot when it expires, but a client that finds it gone has read something else.
    has_value: bool,
}

/// The read-modify-writes in progress, and the versions that earlier ones have replaced.
#[derive(Clone, Debug, Default)]
pub(crate) struct UpdateMeter {
    counts: Updates,
    /// The read that ended last. The put of a read-modify-write follows at once.
    last_read: Option<(RequestId, Siblings)>,
    /// The keys and the versions that were read, by the puts in progress.
    open: SortedMap<RequestId, (Key, Siblings)>,
    /// For each replaced version, the update with the highest rank among those that replaced it.
    replaced: HashTable<Replaced, (RequestId, LastWriteRank)>,
    /// The replaced versions in the order of their replacement.
    order: VecDeque<Replaced>,
    /// The keys that may have no version again after they had one, because of deletes and expiry.
    vanishing: BTreeSet<Key>,
}

impl UpdateMeter {
    pub(crate) const fn counts(&self) -> Updates {
        self.counts
    }

    /// Processes the beginning or the end of an operation, and returns an update if it turns out to be lost.
    ///
    /// `has_one` is whether a key has one version, whatever its writers have seen.
    pub(crate) fn observe(&mut self, kind: &EntryKind, has_one: bool) -> Option<LostUpdate> {
        match kind {
            EntryKind::Invoked { request, operation, key, ttl, .. } => {
                if *operation == Operation::Delete || ttl.is_some() {
                    self.vanishing.insert(key.clone());
                }
                let read = ClientId::modified_by(*request)?;
                let (_, siblings) =
                    self.last_read.take().filter(|(request, _)| *request == read)?;
                self.open.insert(*request, (key.clone(), siblings));
                None
            }
            EntryKind::Returned { request, outcome } => match outcome {
                Outcome::Answered(Response::Found { siblings, .. }) => {
                    self.last_read = Some((*request, siblings.clone()));
                    None
                }
                Outcome::Answered(Response::Stored { version }) => {
                    let (key, read) = self.open.remove(request)?;
                    if version.expires.is_some() {
                        self.vanishing.insert(key.clone());
                    }
                    self.acknowledged(*request, version.last_write_rank(), &key, &read, has_one)
                }
                _ => {
                    self.open.remove(request);
                    None
                }
            },
            _ => None,
        }
    }

    fn acknowledged(
        &mut self,
        request: RequestId,
        rank: LastWriteRank,
        key: &Key,
        read: &Siblings,
        has_one: bool,
    ) -> Option<LostUpdate> {
        self.counts.ok += 1;
        let nothing = (read.is_empty() && !self.vanishing.contains(key)).then_some(None);
        let mut earlier = None;
        for version in read.iter().map(Some).chain(nothing) {
            let version = Replaced {
                key: key.clone(),
                dot: version.map(|version| version.dot),
                has_value: version.is_some_and(|version| version.value.is_some()),
            };
            if let Some(winner) = self.replaced.get_mut(&version) {
                earlier = earlier.or(Some(*winner));
                if winner.1 < rank {
                    *winner = (request, rank);
                }
            } else {
                self.replaced.insert(version.clone(), (request, rank));
                self.order.push_back(version);
            }
        }
        while self.order.len() > MAX_REPLACED {
            let oldest = self.order.pop_front()?;
            self.replaced.swap_remove(&oldest);
        }
        let (other, other_rank) = earlier?;
        if !has_one {
            self.counts.siblings += 1;
            return None;
        }
        self.counts.lost += 1;
        let (lost, by) = if other_rank < rank { (other, request) } else { (request, other) };
        Some(LostUpdate { lost, by })
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ringside_store::version::{Actor, Context, Version};
    use ringside_store::{Instant, NodeId, Value};

    use super::*;

    #[test]
    fn an_update_of_an_expired_value_does_not_conflict_with_one_of_the_value() {
        let mut meter = UpdateMeter::default();
        let lost = [(1, Some("v")), (2, None), (3, None)].map(|(request, value)| {
            let version = Arc::new(Version {
                dot: Dot { actor: Actor { node: NodeId(0), generation: 0 }, counter: 1 },
                past: Context::new(),
                rank: 0,
                written: Instant::ZERO,
                expires: None,
                value: value.map(Value::new),
                state: None,
            });
            let rank = version.last_write_rank();
            let read = Siblings::of(version);
            meter.acknowledged(RequestId(request), rank, &Key::new("k"), &read, true).is_some()
        });
        assert_eq!(lost, [false, false, true]);
    }
}
