//! Counts the work of the nodes: what each serves as a replica, and the messages that reach it.

use ringside_store::{Key, MessageKind, NodeId, Position};

use super::Cluster;
use super::host::State;
use super::transmit::Packet;
use crate::workload::Arrivals;

/// A count, with the part of it that is due to [`Cluster::hot_key`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct WorkCount {
    /// The count over all keys.
    pub all: u64,
    /// The part that is about the hot key.
    pub of_hot_key: u64,
}

/// The work of one node since the start of the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NodeWork {
    /// The reads, digests and writes that it has served for clients' requests.
    pub served: WorkCount,
    /// The messages that have reached it while it was running, including those that its mailbox has refused.
    pub arrived: WorkCount,
}

/// The work of a cluster since the start of the run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WorkTotals {
    /// The work of each node, by number.
    pub nodes: Vec<NodeWork>,
    /// The number of requests that clients have begun.
    pub requests: u64,
    /// The messages that were sent, in the order of [`MessageKind::ALL`].
    pub sent: [u64; MessageKind::ALL.len()],
}

impl WorkCount {
    fn add(&mut self, key: Option<Position>, hot_key: Option<&Key>) {
        self.all += 1;
        self.of_hot_key += u64::from(hot_key.is_some_and(|hot| key == Some(hot.position())));
    }
}

impl Cluster {
    /// Returns the workload's most popular key, if it is meant to get over a tenth of the requests.
    pub fn hot_key(&self) -> Option<&Key> {
        self.hot_key.as_ref()
    }

    pub(super) fn choose_hot_key(&mut self) {
        let key = self.workload.as_ref().and_then(Arrivals::hot_key);
        self.hot_key = key.map(|key| self.key(key.name()));
    }

    pub(super) fn work_totals(&self) -> WorkTotals {
        WorkTotals {
            nodes: self.hosts.members.iter().map(|host| host.work).collect(),
            requests: self.requests_begun,
            sent: self.journal.messages().sent,
        }
    }

    pub(super) fn count_served(&mut self, id: NodeId) {
        let host = &mut self.hosts[id];
        let State::Up(node) = &mut host.state else { return };
        for key in node.take_served() {
            host.work.served.add(Some(key), self.hot_key.as_ref());
        }
    }

    pub(super) fn count_arrival(&mut self, id: NodeId, packet: &Packet) {
        let hot_key = self.hot_key.as_ref();
        let key = hot_key.and_then(|_| packet.payload.contents(None).1).map(Key::position);
        let host = &mut self.hosts[id];
        if host.node().is_some() {
            host.work.arrived.add(key, hot_key);
        }
    }
}
