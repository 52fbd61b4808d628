//! The properties of the counters on whole runs: every counted violation appears in the history of its key, and the totals
//! balance. The swarm checks the same properties on random clusters.

use std::collections::{BTreeMap, BTreeSet};

use ringside_lab::timeline::{Mark, MarkKind};
use ringside_lab::{BuiltIn, Command, Lab, Scenario};
use ringside_staleness::Measured;
use ringside_store::settings::Order;
use ringside_store::{Duration, Instant, Key, NodeId, RequestId};

/// Checks the properties on a run that is not quiescent yet. `keys` has the key of each operation.
pub(crate) fn check(lab: &Lab, marks: &[Mark], keys: &BTreeMap<RequestId, String>, context: &str) {
    let report = lab.summary().report();
    let measured = lab.measured();
    let Measured { debt: backlog, convergence_ms: written, hint_queue: queue, .. } = &measured;
    assert_eq!(backlog.accrued, backlog.paid + backlog.written_off + backlog.pairs, "{context}");
    let never_converged = written.pending + written.lost - written.lost_later + written.given_up;
    let ended = written.writes + never_converged;
    assert_eq!(report.writes.ok, ended, "{context}");
    let hints = &report.mechanisms.hints;
    let gone = hints.delivered + hints.expired + hints.dropped;
    assert_eq!(hints.kept, gone + queue.held, "{context}");
    let is_violation = |kind| {
        matches!(kind, MarkKind::StaleRead | MarkKind::BackwardRead | MarkKind::MissedOwnWrite)
    };
    let violated = marks.iter().filter(|mark| is_violation(mark.kind));
    let violated = violated.map(|mark| &keys[&mark.request.expect("a read")]);
    for key in violated.collect::<BTreeSet<_>>() {
        let verdict = lab.verdict(key).expect("a client asked for it");
        assert_ne!(verdict.linearizable, Some(true), "{context}: {verdict:#?}");
    }
}

/// A run by hand, with one command after the other. Its key is held by the first three nodes of `nodes`.
struct ByHand {
    lab: Lab,
    nodes: Vec<NodeId>,
}

impl ByHand {
    fn new(change: impl FnOnce(&mut Scenario)) -> Self {
        let mut scenario =
            BuiltIn::find("healthy").expect("it is built in").scenario().expect("it can be read");
        (scenario.workload.on, scenario.events) = (false, Vec::new());
        change(&mut scenario);
        let lab = Lab::open(scenario).expect("it can be opened");
        let owners = lab.cluster().preference_list(&Key::new("cart"));
        let mut nodes: Vec<NodeId> = lab.cluster().nodes().map(|node| node.id).collect();
        nodes.sort_by_key(|node| {
            owners.iter().position(|owner| owner == node).unwrap_or(usize::MAX)
        });
        Self { lab, nodes }
    }

    /// Executes a command, and lets time pass.
    fn run(&mut self, command: Command, ms: u64) {
        self.lab.command(command).expect("it is possible");
        self.lab.advance_to(self.lab.now() + Duration::from_ms(ms));
    }

    fn put(&mut self, value: &str, node: usize, ms: u64) {
        let key = "cart".to_owned();
        let value = value.to_owned();
        let through = Some(self.nodes[node]);
        self.run(Command::Put { key, value, through, ttl: None }, ms);
    }

    fn delete(&mut self, node: usize, ms: u64) {
        self.run(Command::Delete { key: "cart".to_owned(), through: Some(self.nodes[node]) }, ms);
    }

    fn get(&mut self, node: usize, ms: u64) {
        self.run(Command::Get { key: "cart".to_owned(), through: Some(self.nodes[node]) }, ms);
    }

    /// Returns the number of stale reads, of reads that went back, of reads that missed an own write, and of lost
    /// writes.
    fn violations(&self) -> [u64; 4] {
        let Measured { staleness, sessions, convergence_ms, .. } = self.lab.measured();
        let back = sessions.monotonic_reads;
        let own = sessions.read_your_writes;
        [staleness.stale, back, own, convergence_ms.lost]
    }

    /// Returns the counters of the repair backlog: accrued, paid, written off and open.
    fn backlog(&self) -> [u64; 4] {
        let backlog = self.lab.measured().debt;
        [backlog.accrued, backlog.paid, backlog.written_off, backlog.pairs]
    }

    fn is_linearizable(&self) -> Option<bool> {
        self.lab.verdict("cart").expect("a client asked for it").linearizable
    }
}

const fn last_write_wins(scenario: &mut Scenario) {
    scenario.store.versions.order = Order::LastWriteWins;
}

#[test]
fn a_later_write_that_has_not_seen_the_first_replaces_it_under_last_write_wins() {
    let mut run = ByHand::new(last_write_wins);
    run.put("one", 0, 1_000);
    run.put("two", 1, 1_000);
    run.get(0, 1_000);
    assert_eq!(run.is_linearizable(), Some(true));
    assert_eq!(run.violations(), [0; 4], "both had converged");
    let [accrued, paid, written_off, open] = run.backlog();
    assert_eq!(
        (accrued, written_off, open),
        (paid, 0, 0),
        "replicas of the last write owe nothing"
    );
}

#[test]
fn an_update_that_a_slow_clock_drops_is_lost_and_missed_by_its_client_alone() {
    let scenario = BuiltIn::find("dropped-update").expect("it is built in").scenario();
    let mut lab = Lab::open(scenario.expect("it can be read")).expect("it can be opened");
    lab.advance_to(Instant::from_us(8_000_000));
    let Measured { staleness, sessions, convergence_ms, debt: backlog, .. } = lab.measured();
    assert_eq!((staleness.stale, sessions.read_your_writes, convergence_ms.lost), (0, 1, 1));
    assert_eq!(backlog.accrued, 0);
    let verdict = lab.verdict("cart").expect("a client asked for it");
    let broken = verdict.sessions.iter().filter(|session| !session.holds);
    assert_eq!(broken.map(|session| session.guarantee).collect::<Vec<_>>(), ["read your writes"]);
}

#[test]
fn a_delete_whose_tombstones_are_dropped_is_owed_by_nobody() {
    let grace = Some(Duration::from_secs(2));
    let mut run = ByHand::new(|scenario| scenario.store.deletes.grace = grace);
    run.put("milk", 0, 1_000);
    run.delete(0, 8_000);
    run.put("bread", 1, 1_000);
    run.get(0, 1_000);
    assert_eq!(run.is_linearizable(), Some(true));
    let [accrued, paid, written_off, open] = run.backlog();
    assert_eq!(run.violations(), [0; 4]);
    assert_eq!((accrued, written_off, open), (paid, 0, 0));
}

#[test]
fn a_hint_for_a_node_that_is_removed_goes_to_the_replicas_of_its_key() {
    let mut run = ByHand::new(|scenario| {
        (scenario.store.gossip.on, scenario.store.hints.on) = (true, true);
    });
    let away = run.nodes[2];
    let by = Some(run.nodes[0]);
    run.run(Command::Crash(away), 5_000);
    run.put("milk", 0, 1_000);
    run.put("bread", 0, 1_000);
    let hints = run.lab.summary().mechanisms().hints;
    assert_eq!((hints.writes, hints.kept, hints.dropped), (2, 1, 0), "one hint has both writes");
    run.run(Command::Remove { node: away, notified_node: by }, 10_000);
    let hints = run.lab.summary().mechanisms().hints;
    // The holder is the key's new replica, so two other replicas get the hint.
    assert_eq!((hints.kept, hints.delivered, hints.expired, hints.dropped), (2, 2, 0, 0));
    assert_eq!(run.lab.measured().hint_queue.held, 0);
    let [accrued, paid, written_off, open] = run.backlog();
    assert!(written_off > 0 && open == 0 && accrued == paid + written_off);
}

#[test]
fn a_change_of_the_order_of_versions_leaves_no_backlog_behind() {
    for orders in [[Order::Dotted, Order::LastWriteWins], [Order::LastWriteWins, Order::Dotted]] {
        let mut run = ByHand::new(|scenario| scenario.store.versions.order = orders[0]);
        run.put("one", 0, 1_000);
        run.put("two", 1, 1_000);
        let mut settings = run.lab.cluster().settings().clone();
        settings.versions.order = orders[1];
        run.run(Command::Settings(Box::new(settings)), 1_000);
        run.get(0, 1_000);
        run.put("three", 0, 1_000);
        run.get(1, 1_000);
        let [stale, back, own, _] = run.violations();
        assert_eq!(([stale, back, own], run.backlog()[3]), ([0; 3], 0), "{orders:?}");
    }
}
