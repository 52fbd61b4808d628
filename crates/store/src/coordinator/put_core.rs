//! The pure core of a put or a delete.

use ringside_sorted::sort_few_by_key;
use std::sync::Arc;

use smallvec::SmallVec;

use crate::settings::{Order, Truncation};
use crate::version::{Actor, Context, Dot, Siblings, Version};
use crate::{Duration, Instant, Key, NodeId, Operation, RequestId, Response, Value};

/// A put or delete in progress: a version on its way to the replicas.
#[derive(Clone, Debug, Hash)]
pub(super) struct PutCore {
    pub(super) operation: Operation,
    pub(super) dot: Dot,
    value: Option<Value>,
    past: Context,
    ttl: Option<Duration>,
    /// In register mode, the versions that the put's read has found so far. `None` once the put writes, and in all
    /// other modes.
    found: Option<Siblings>,
    /// The new version, once [`PutCore::write`] has created it.
    version: Option<Arc<Version>>,
    /// The versions that are sent to replicas: the new version, or with plain vectors all of the coordinator's
    /// siblings.
    pub(super) siblings: Siblings,
    /// The replicas for which another node keeps the write as a hint.
    pub(super) hinted: SmallVec<NodeId, 2>,
    /// Whether hinted handoff was on when the write was sent. The write then gets its hints even if it is off by the timeout.
    pub(super) is_owed_hints: bool,
}

/// A write on its way to the replicas.
#[derive(Clone, Debug, Hash)]
pub(crate) struct Write {
    pub(crate) request: RequestId,
    pub(crate) key: Key,
    pub(crate) dot: Dot,
    /// The new version, or with plain vectors all of the coordinator's siblings.
    pub(crate) siblings: Siblings,
}

impl PutCore {
    /// Creates a put with this dot, or a delete if `value` is `None`.
    pub(super) fn new(
        dot: Dot,
        value: Option<Value>,
        past: Context,
        ttl: Option<Duration>,
    ) -> Self {
        let siblings = Siblings::new();
        let hinted = SmallVec::new();
        let operation = if value.is_some() { Operation::Put } else { Operation::Delete };
        Self {
            operation,
            dot,
            value,
            past,
            ttl,
            found: None,
            version: None,
            siblings,
            hinted,
            is_owed_hints: false,
        }
    }

    /// Creates the write that replicates a counter's or set's state after an update. The version already exists, so
    /// do not call [`PutCore::write`].
    pub(super) fn from_state(operation: Operation, version: Version) -> Self {
        let put = Self::new(version.dot, None, Context::new(), None);
        let version = Arc::new(version);
        Self {
            operation,
            siblings: Siblings::of(Arc::clone(&version)),
            version: Some(version),
            ..put
        }
    }

    /// Makes the put read a quorum before it writes.
    pub(super) fn read_first(&mut self) {
        self.found = Some(Siblings::new());
    }

    /// Whether the put is still reading.
    pub(super) const fn is_reading(&self) -> bool {
        self.found.is_some()
    }

    /// Adds the versions that the put's read found at a replica.
    pub(super) fn add_found(&mut self, siblings: &Siblings, order: Order) {
        if let Some(found) = &mut self.found {
            found.merge(siblings, order);
        }
    }

    /// Truncates the write's clock to the size that `rule` allows, by removing the actors that have not written for
    /// the longest time. Returns the removed actors. `last_write_time` returns the wall-clock time of an actor's last write.
    pub(super) fn truncate(
        &mut self,
        rule: Truncation,
        wall: Instant,
        last_write_time: impl Fn(Actor) -> Instant,
    ) -> Vec<Actor> {
        // The writer itself is never removed, because the dot names it.
        let others = self.past.actors().filter(|&actor| actor != self.dot.actor);
        let mut actors: Vec<Actor> = others.collect();
        // The sort is stable, so actors with the same write time stay in order.
        sort_few_by_key(&mut actors, |&actor| last_write_time(actor));
        let surplus = (actors.len() + 1).saturating_sub(usize::from(rule.entries));
        actors.truncate(surplus);
        actors.retain(|&actor| last_write_time(actor) + rule.age <= wall);
        actors.iter().for_each(|&actor| self.past.forget(actor));
        actors
    }

    /// Creates the version and the set that is sent to replicas, and returns the version's rank.
    /// `held` are the coordinator's own versions of the key.
    pub(super) fn write(&mut self, order: Order, wall: Instant, held: &Siblings) -> u64 {
        debug_assert!(
            self.version.is_none(),
            "a dot must never be reused, but {} is written a second time",
            self.dot
        );
        let found = self.found.take();
        let highest_rank = found.iter().flat_map(Siblings::iter).map(|version| version.rank).max();
        let rank = found.as_ref().map_or(0, |_| highest_rank.unwrap_or(0) + 1);
        let mut past = std::mem::take(&mut self.past);
        found.iter().for_each(|found| past.merge(&found.context()));
        if order == Order::Plain {
            past = Context::from_vector(past.to_vector());
        }
        let expires = self.ttl.map(|ttl| wall + ttl);
        let dot = self.dot;
        let value = self.value.clone();
        let version =
            Arc::new(Version { dot, past, rank, written: wall, expires, value, state: None });
        self.siblings = if order == Order::Plain {
            let mut set = held.clone();
            set.put_plain(&version);
            set
        } else {
            Siblings::of(Arc::clone(&version))
        };
        self.version = Some(version);
        rank
    }

    /// Returns the write to send to the replicas. Call it after [`PutCore::write`].
    pub(super) fn to_write(&self, request: RequestId, key: &Key) -> Write {
        debug_assert!(
            self.siblings.contains(self.dot),
            "a write must carry its own version, but {} is missing from {:?}",
            self.dot,
            self.siblings
        );
        Write { request, key: key.clone(), dot: self.dot, siblings: self.siblings.clone() }
    }

    /// Returns the response of a put that met its quorum, or `None` before it writes.
    pub(super) fn response(&self) -> Option<Response> {
        self.version.as_ref().map(|version| Response::Stored { version: Arc::clone(version) })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    fn actor(node: u16) -> Actor {
        Actor { node: NodeId(node), generation: 0 }
    }

    proptest! {
        /// The naive model drops the oldest entry that may be dropped, one by one.
        #[test]
        fn truncation_keeps_the_youngest_entries(
            stamps in prop::collection::btree_map(0..8_u16, 0..30_u64, 0..8),
            own in 0..8_u16,
            entries in 1..6_u16,
            age in 0..30_u64,
        ) {
            let mut past = Context::new();
            for &node in stamps.keys() {
                past.insert(Dot { actor: actor(node), counter: 1 });
                past.insert(Dot { actor: actor(node), counter: 3 });
            }
            let dot = Dot { actor: actor(own), counter: 9 };
            let rule = Truncation { entries, age: Duration::from_us(age) };
            let wall = Instant::from_us(30);
            let mut left: BTreeMap<u16, u64> = stamps.clone();
            left.remove(&own);
            let mut expected = Vec::new();
            while left.len() + 1 > usize::from(entries) {
                let Some((&node, &stamp)) = left.iter().min_by_key(|(_, stamp)| **stamp) else { break };
                if stamp + age > 30 {
                    break;
                }
                left.remove(&node);
                expected.push(actor(node));
            }
            let mut put = PutCore::new(dot, None, past, None);
            let written = |of: Actor| Instant::from_us(stamps[&of.node.0]);
            prop_assert_eq!(put.truncate(rule, wall, written), expected);
            let named: Vec<Actor> = put.past.actors().filter(|actor| *actor != dot.actor).collect();
            prop_assert_eq!(named, left.keys().map(|&node| actor(node)).collect::<Vec<_>>());
            let own_past = put.past.contains(Dot { actor: dot.actor, counter: 1 });
            prop_assert_eq!(own_past, stamps.contains_key(&own), "the writer's entry is kept");
        }
    }
}
