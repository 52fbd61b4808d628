//! The replica side of a node: its stored keys, their Merkle trees, and the queue of the node's outputs.

use std::collections::VecDeque;
use std::sync::Arc;

use smallvec::SmallVec;

use crate::coordinator::Write;
use crate::disk::Disk;
use crate::merkle_forest::MerkleForest;
use crate::settings::{Order, Settings};
use crate::storage::Change;
use crate::version::Siblings;
use crate::{
    Clock, Duration, Event, Instant, Key, Message, NodeId, Output, Position, RequestId, Response,
};

/// The part of a node that stores data and queues outputs. It is a separate struct for the borrow checker: the node can
/// mutably borrow an operation that it coordinates, and still store versions, send messages and emit events.
#[derive(Clone, Debug)]
pub(crate) struct Replica {
    pub(crate) id: NodeId,
    pub(crate) disk: Disk,
    pub(crate) outputs: VecDeque<Output>,
    /// The rule that decides which of two versions replaces the other.
    pub(crate) order: Order,
    pub(crate) settings: Arc<Settings>,
    /// The node's wall clock, which may be skewed.
    pub(crate) clock: Clock,
    /// The Merkle trees of the node's ranges, or `None` if anti-entropy is off.
    pub(crate) merkle_forest: Option<MerkleForest>,
    /// A log for observers: each key that has changed, with its new versions. It is `None` if recording is off.
    pub(crate) recorded_changes: Option<Vec<(Key, Siblings)>>,
    /// For observers: the position of the key of each read and write that the replica has served for a client's request.
    pub(crate) served: SmallVec<Position, 2>,
}

impl Replica {
    pub(crate) fn new(disk: Disk, order: Order, settings: Arc<Settings>) -> Self {
        let id = disk.node();
        let outputs = VecDeque::new();
        let clock = Clock::default();
        Self {
            id,
            disk,
            outputs,
            order,
            settings,
            clock,
            merkle_forest: None,
            recorded_changes: None,
            served: SmallVec::new(),
        }
    }

    /// Returns all versions of a key that this node knows. With a sloppy quorum, the result includes the versions in
    /// the hints that this node keeps for other replicas. Expired values are returned as tombstones.
    pub(crate) fn read(&self, now: Instant, key: &Key) -> Siblings {
        let mut versions = self.disk.get(key).cloned().unwrap_or_default();
        if self.settings.quorum.sloppy && !self.disk.hints.is_empty() {
            self.disk.hints.merge_into(key, &mut versions, self.order);
        }
        versions.expire(self.wall_time(now));
        versions
    }

    /// Like [`Self::read`], for a client's request.
    pub(crate) fn serve_read(&mut self, now: Instant, key: &Key) -> Siblings {
        self.served.push(key.position());
        self.read(now, key)
    }

    /// Merges versions into a key, and updates the Merkle trees. Values that have expired are stored as tombstones.
    ///
    /// If the node has nothing stored for the key, it ignores incoming tombstones whose grace period has passed. This
    /// is needed because each replica drops a tombstone after that period, at a slightly different time. The replicas
    /// would otherwise keep sending the dropped tombstone back to each other.
    pub(crate) fn merge(&mut self, now: Instant, key: &Key, versions: &Siblings) -> Change {
        debug_assert_eq!(
            self.disk.get(key).and_then(|stored| stored.find_reused_dot(versions)),
            None,
            "a dot must never be reused, but {} received a different write of {key} with a stored dot",
            self.id
        );
        let wall_time = self.wall_time(now);
        let after_expiry = versions.expires_by(wall_time).then(|| {
            let mut after_expiry = versions.clone();
            after_expiry.expire(wall_time);
            after_expiry
        });
        let versions = after_expiry.as_ref().unwrap_or(versions);
        if self.is_past_grace(now, versions) && self.disk.get(key).is_none() {
            return Change::default();
        }
        // Truncation drops the oldest entries of a vector clock, so it needs the time of each entry's latest write.
        if self.settings.versions.truncation.is_some() {
            self.disk.storage.note_write_times(key, versions);
        }
        let order = self.order;
        self.change_key(key, |disk| disk.storage.merge(key, versions, order))
    }

    /// Runs `modify`, which changes `key` on the disk. Then updates the Merkle trees and `recorded_changes` to match.
    pub(crate) fn change_key(
        &mut self,
        key: &Key,
        modify: impl FnOnce(&mut Disk) -> Change,
    ) -> Change {
        let change = match &mut self.merkle_forest {
            None => modify(&mut self.disk),
            Some(forest) => {
                let digest =
                    |disk: &Disk| disk.get(key).map_or(0, |siblings| siblings.digest(self.order));
                let before = digest(&self.disk);
                let change = modify(&mut self.disk);
                let after = digest(&self.disk);
                debug_assert!(
                    change.changed || before == after,
                    "a change must be reported, but the digest of {key} silently went from {before:x} to {after:x}"
                );
                // Replace the key's old digest with its new digest in the Merkle trees.
                if before != after {
                    forest.change(key, before, after);
                }
                change
            }
        };
        if let (true, Some(recorded_changes)) = (change.changed, &mut self.recorded_changes) {
            recorded_changes.push((key.clone(), self.disk.get(key).cloned().unwrap_or_default()));
        }
        change
    }

    /// Stores the versions of a write.
    pub(crate) fn store(&mut self, now: Instant, write: &Write) {
        self.served.push(write.key.position());
        let Change { changed, sibling_count } = self.merge(now, &write.key, &write.siblings);
        let request = write.request;
        let key = write.key.clone();
        let dot = write.dot;
        self.emit(Event::Stored { request, key, dot, changed, siblings: sibling_count });
    }

    /// Confirms a hint that the node has kept. If it `is_vote`, the node has served the write in place of a replica.
    pub(crate) fn confirm_hint(
        &mut self,
        to: NodeId,
        request: RequestId,
        key: &Key,
        is_vote: bool,
    ) {
        if is_vote {
            self.served.push(key.position());
            self.send(to, Message::WriteAck { request });
        } else {
            self.send(to, Message::HandOffAck { cause: request });
        }
    }

    /// Stores the versions of a read repair.
    pub(crate) fn repair(
        &mut self,
        now: Instant,
        request: RequestId,
        key: Key,
        versions: &Siblings,
    ) {
        let Change { changed, sibling_count } = self.merge(now, &key, versions);
        self.emit(Event::Repaired { request, key, changed, siblings: sibling_count });
    }

    /// Sends the response to a request. It goes to `forwarder` if a node forwarded the request, and otherwise to the
    /// client.
    pub(crate) fn respond(
        &mut self,
        request: RequestId,
        forwarder: Option<NodeId>,
        response: Response,
    ) {
        match forwarder {
            Some(node) => self.send(node, Message::ForwardReply { request, response }),
            None => self.outputs.push_back(Output::Reply { id: request, response }),
        }
    }

    /// Allocates the ID of a new background task, such as a range stream. Tasks and client requests share one ID type.
    pub(crate) fn allocate_task_id(&mut self) -> RequestId {
        let ordinal = self.disk.tasks;
        self.disk.tasks += 1;
        RequestId::background(self.id, self.disk.actor.generation, ordinal)
    }

    /// Returns the time of the node's wall clock.
    pub(crate) fn wall_time(&self, now: Instant) -> Instant {
        self.clock.wall(now)
    }

    /// Whether all versions are tombstones whose grace period has passed. Always `false` if tombstones are kept
    /// forever.
    fn is_past_grace(&self, now: Instant, versions: &Siblings) -> bool {
        let Some(grace) = self.settings.deletes.grace else { return false };
        !versions.is_live() && self.are_tombstones_older_than(versions, grace, now)
    }

    /// Whether all versions are tombstones that are at least `grace` old.
    pub(crate) fn are_tombstones_older_than(
        &self,
        versions: &Siblings,
        grace: Duration,
        now: Instant,
    ) -> bool {
        let wall_time = self.wall_time(now);
        versions
            .iter()
            .all(|version| version.dead_since().is_some_and(|since| since + grace <= wall_time))
    }

    pub(crate) fn send(&mut self, to: NodeId, message: Message) {
        self.outputs.push_back(Output::Send { to, message });
    }

    pub(crate) fn emit(&mut self, event: Event) {
        self.outputs.push_back(Output::Event(event));
    }
}
