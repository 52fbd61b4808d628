//! Each node's figures, against a plain count of the journal.

use std::collections::{BTreeMap, BTreeSet};

use ringside_lab::Lab;
use ringside_lab::views::staleness::runbook::Runbook;
use ringside_lab::views::staleness::{NodeFigures, NodeTotals, node_figures, present_node_figures};
use ringside_sim::{Endpoint, Entry, EntryKind, MessageId, MessageKind};
use ringside_staleness::slo::RunbookEntry;
use ringside_store::{Duration, Event, Instant, Key, NodeId, Operation, RequestId};
use serde_json::json;

use crate::convergence::open;

fn at(second: u64) -> Instant {
    Instant::ZERO + Duration::from_secs(second)
}

/// What the journal says about one node, in a run that writes each key once.
#[derive(Default)]
struct Count {
    invoked: BTreeMap<RequestId, Instant>,
    coordinated: BTreeSet<RequestId>,
    waits: Vec<Duration>,
    failed: u64,
    gets: BTreeSet<RequestId>,
    reads: u64,
    served: u32,
    queued: BTreeSet<MessageId>,
    /// The writes of which the node is a replica.
    asked: BTreeMap<RequestId, Key>,
    acknowledged: BTreeSet<Key>,
    held: BTreeSet<Key>,
    hints: u32,
    totals: NodeTotals,
}

impl Count {
    fn read(&mut self, me: NodeId, entry: &Entry) {
        match &entry.kind {
            EntryKind::Invoked { request, operation, .. } => {
                self.invoked.insert(*request, entry.at);
                self.gets.extend((*operation == Operation::Get).then_some(*request));
            }
            EntryKind::Sent { message, .. } if message.kind == MessageKind::Request => {
                self.coordinated.remove(&message.request);
                self.coordinated
                    .extend((message.to == Endpoint::Node(me)).then_some(message.request));
            }
            EntryKind::Returned { request, outcome } => {
                self.acknowledged.extend(self.asked.remove(request).filter(|_| outcome.is_ok()));
                if self.coordinated.remove(request) {
                    self.waits.push(entry.at.since(self.invoked[request]));
                    self.reads += u64::from(outcome.is_ok() && self.gets.contains(request));
                    self.failed += u64::from(!outcome.is_ok());
                }
            }
            EntryKind::Queued { message, .. } if message.to == Endpoint::Node(me) => {
                _ = self.queued.insert(message.id);
            }
            EntryKind::Delivered { message } | EntryKind::Lost { message, .. } => {
                _ = self.queued.remove(&message.id);
                let is_delivered = matches!(entry.kind, EntryKind::Delivered { .. });
                let is_read = message.kind == MessageKind::Read && message.to == Endpoint::Node(me);
                self.served += u32::from(is_delivered && is_read);
            }
            EntryKind::Node { node, event } => self.read_event(me, *node, event),
            _ => {}
        }
    }

    fn read_event(&mut self, me: NodeId, node: NodeId, event: &Event) {
        let is_served = matches!(event, Event::Stored { .. })
            || matches!(event, Event::Coordinating { operation: Operation::Get, asked, .. } if asked.contains(&me));
        self.served += u32::from(node == me && is_served);
        let repaired = &mut self.totals.repaired;
        let mut store = |key: &Key| u64::from(node == me && self.held.insert(key.clone()));
        match event {
            Event::Coordinating { request, operation: Operation::Put, key, asked, .. }
                if asked.contains(&me) =>
            {
                self.asked.insert(*request, key.clone());
            }
            Event::Stored { key, .. } => _ = store(key),
            Event::Repaired { key, .. } => repaired.reads += store(key),
            Event::Exchanged { key, .. } => repaired.anti_entropy += store(key),
            Event::AcceptedHandoff { key, .. } => repaired.hints += store(key),
            Event::HintKept { target, .. } if *target == me => self.hints += 1,
            Event::HandedOff { target, .. } if *target == me => self.hints -= 1,
            Event::HintsExpired { target, dropped, .. } if *target == me => {
                self.hints -= dropped;
                self.totals.hints_expired += u64::from(*dropped);
            }
            _ => {}
        }
    }

    fn end_second(&mut self, node: NodeId) -> NodeFigures {
        let mut waits = std::mem::take(&mut self.waits);
        waits.sort();
        let mut gauges = ringside_sim::NodeGauges::default();
        gauges.queue = self.queued.len() as u32;
        gauges.hints_waiting = self.hints;
        gauges.keys = self.held.len() as u32;
        NodeFigures {
            node,
            requests: waits.len() as u64,
            requests_per_s: waits.len() as f64,
            served_per_s: std::mem::take(&mut self.served).into(),
            failed: std::mem::take(&mut self.failed),
            reads: std::mem::take(&mut self.reads),
            // The quorums of these runs overlap.
            stale_reads: 0,
            p99_ms: waits.iter().nth_back(waits.len() / 100).map(|wait| wait.as_ms()),
            stale_copies: self.acknowledged.difference(&self.held).count() as u64,
            gauges,
            totals: self.totals,
        }
    }
}

/// C is down for longer than its hints live, and B is paused in that time.
fn outage(seed: u64) -> Lab {
    let scenario = json!({
        "seed": seed,
        "store": { "hints": { "on": true, "window": "3s" }, "read_repair": "asynchronous", "anti_entropy": { "on": true, "keys_per_second": 5 } },
        "load": { "rate": 100, "keys": 1, "read_share": 0.5, "insert_share": 1, "distribution": { "latest": { "exponent": 1 } } },
    });
    let events = [
        (1.5, json!({ "crash": "C" })),
        (3.5, json!({ "pause": "B" })),
        (5.5, json!({ "resume": "B" })),
        (9.5, json!({ "restart": "C" })),
    ];
    open(scenario, &events)
}

#[test]
fn the_figures_of_each_second_equal_a_count_of_the_journal() {
    for seed in 1..=3 {
        let mut lab = outage(seed);
        let mut journal = Vec::new();
        lab.advance_with(at(21), u64::MAX, &mut |entry| journal.push(entry.clone()));
        for node in lab.members() {
            let mut count = Count::default();
            let mut entries = journal.iter().peekable();
            for second in 0..20 {
                while let Some(entry) = entries.next_if(|entry| entry.at < at(second + 1)) {
                    count.read(node, entry);
                }
                assert_eq!(
                    node_figures(&lab, second..second + 1)[node.index()],
                    count.end_second(node),
                    "seed {seed}, second {second}"
                );
            }
        }
        let paused = node_figures(&lab, 0..5);
        assert!(
            paused[0].failed > 0
                && paused[1].gauges.queue > 0
                && paused[2].gauges.hints_waiting > 0
        );
        let NodeTotals { hints_expired, repaired, .. } = present_node_figures(&lab)[2].totals;
        assert!(
            ![hints_expired, repaired.hints, repaired.reads, repaired.anti_entropy].contains(&0),
            "{repaired:?}"
        );
    }
}

#[test]
fn the_keys_to_fetch_are_those_that_are_streamed_later() {
    let scenario = json!({ "store": { "gossip": { "on": true }, "streaming": { "keys_per_second": 10 } }, "load": { "rate": 200, "keys": 500 } });
    let mut lab = open(
        scenario,
        &[(8.0, json!({ "load": { "on": false } })), (10.0, json!({ "join": "D" }))],
    );
    lab.advance_to(at(14));
    let before = present_node_figures(&lab)[3];
    let mut streamed = 0;
    lab.advance_with(at(100), u64::MAX, &mut |entry| {
        if let EntryKind::Node { event: Event::Streamed { changed, .. }, .. } = entry.kind {
            streamed += changed;
        }
    });
    let after = present_node_figures(&lab)[3];
    assert!(streamed > 0);
    assert_eq!((before.gauges.keys_to_fetch, after.gauges.keys_to_fetch), (streamed, 0));
    assert_eq!(after.totals.repaired.streaming, u64::from(after.gauges.keys));
}

#[test]
fn only_the_last_minute_is_kept() {
    let mut lab = open(json!({ "load": { "rate": 50 } }), &[]);
    lab.advance_to(at(100));
    let requests =
        |seconds| node_figures(&lab, seconds).iter().map(|node| node.requests).sum::<u64>();
    assert_eq!(requests(0..38), 0);
    assert!(requests(40..41) > 0);
}

#[test]
fn the_runbook_names_the_lagging_replica_and_its_hints() {
    let mut lab = outage(1);
    lab.advance_to(at(14));
    let NodeFigures { stale_copies, totals, .. } = present_node_figures(&lab)[2];
    let expected = format!(
        "C: {stale_copies} stale replicas, no hints waiting, {} expired",
        totals.hints_expired
    );
    assert_eq!(Runbook::of(&lab).figures(RunbookEntry::LaggingReplicas), expected);
}
