//! The work that waits for each node, now and at the ends of the last seconds.

use std::collections::VecDeque;
use std::sync::Arc;

use ringside_store::{Instant, Node};
use serde::Serialize;

use super::{Cluster, WorkTotals};

const SECOND_US: u64 = 1_000_000;

/// What a node holds and what waits for it, at one moment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct NodeGauges {
    /// The number of messages in its mailbox.
    pub queue: u32,
    /// The number of hints that other nodes keep for it.
    pub hints_waiting: u32,
    /// The number of keys that it lacks in the ranges that it has yet to fetch.
    pub keys_to_fetch: u32,
    /// The number of keys with a value on its disk.
    pub keys: u32,
}

/// The gauges at the ends of the latest seconds in which something happened.
#[derive(Clone, Debug, Default)]
pub(super) struct GaugeHistory {
    capacity: usize,
    /// The end of the second of the last event.
    second_end: Instant,
    samples: VecDeque<Sample>,
}

#[derive(Clone, Debug)]
struct Sample {
    /// The time of the event until which the figures held.
    until: Instant,
    gauges: Arc<[NodeGauges]>,
    work: Arc<WorkTotals>,
}

impl GaugeHistory {
    fn sample_at(&self, second_end: Instant) -> Option<&Sample> {
        self.samples.iter().find(|sample| sample.until >= second_end)
    }
}

impl Cluster {
    /// Keeps the gauges of this many seconds from now on. A new cluster keeps none.
    pub const fn keep_gauges(&mut self, seconds: usize) {
        self.gauge_history.capacity = seconds;
    }

    /// Returns the gauges of all nodes just before `second_end`, which is the end of a kept second, or else now.
    pub fn gauges_at(&self, second_end: Instant) -> Arc<[NodeGauges]> {
        let sample = self.gauge_history.sample_at(second_end);
        sample.map_or_else(|| self.gauges(), |sample| sample.gauges.clone())
    }

    /// Like [`Self::gauges_at`], for the work that was done until then.
    pub fn work_at(&self, second_end: Instant) -> Arc<WorkTotals> {
        match self.gauge_history.sample_at(second_end) {
            _ if second_end == Instant::ZERO => Arc::default(),
            Some(sample) => sample.work.clone(),
            None => Arc::new(self.work_totals()),
        }
    }

    /// Takes a sample if time is about to pass the end of a second on its way to `until`.
    pub(super) fn sample_gauges(&mut self, until: Instant) {
        if self.gauge_history.capacity == 0 || until < self.gauge_history.second_end {
            return;
        }
        let sample = Sample { until, gauges: self.gauges(), work: Arc::new(self.work_totals()) };
        let history = &mut self.gauge_history;
        if history.samples.len() >= history.capacity {
            history.samples.pop_front();
        }
        history.samples.push_back(sample);
        history.second_end =
            Instant::from_us((until.as_us() / SECOND_US + 1).saturating_mul(SECOND_US));
    }

    fn gauges(&self) -> Arc<[NodeGauges]> {
        let mut gauges = vec![NodeGauges::default(); self.hosts.members.len()];
        for view in self.nodes_and_people() {
            if let Some(own) = gauges.get_mut(view.id.index()) {
                own.queue = view.waiting;
                own.keys = view.disk.live_keys();
                own.keys_to_fetch = view.node.map_or(0, |node| self.keys_to_fetch(node));
            }
            for (target, count) in view.disk.hints().targets() {
                gauges[target.index()].hints_waiting += count;
            }
        }
        gauges.into()
    }

    fn keys_to_fetch(&self, node: &Node) -> u32 {
        let mut count = 0;
        for fetch in node.fetches() {
            let replicas = node.ring().preference_list(fetch.range.end, self.quorum().n());
            if let Some(source) =
                fetch.source.or(replicas.into_iter().find(|other| *other != node.id()))
            {
                let keys = self.hosts[source].disk().keys_in(fetch.range);
                count += keys.filter(|key| node.disk().get(key).is_none()).count() as u32;
            }
        }
        count
    }
}
