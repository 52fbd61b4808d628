//! "Why?" and the caption under every fault: one write and one read with N = 3, and each kind of fault on each node,
//! link or message at each step.

mod claims;
mod facts;

use std::collections::BTreeSet;

use ringside_lab::panels::why::explain;
use ringside_lab::scenario::{Clock, LatencyModel, Skew, Tokens};
use ringside_lab::views::ring::{Narration, ring_frame};
use ringside_lab::{Command, DirectedLink, Focus, Lab, Person, Scenario};
use ringside_store::settings::Holder;
use ringside_store::{Duration, NodeId, Operation, RequestId};

use facts::Facts;

const KEY: &str = "colour";
const NODE_COUNT: u16 = 4;
/// A delay that is longer than the timeouts of a coordinator and of a client.
const TOO_LONG: Duration = Duration::from_ms(250);

#[derive(Clone, Copy, Debug, PartialEq)]
enum Quorums {
    Strict,
    StrictWithHints,
    Sloppy,
    /// The last replica is down and suspected from the start, so that a fallback votes.
    SloppyWithFallback,
}

/// Ann's write of yellow over blue, and then Ben's read.
#[derive(Clone)]
struct Script {
    lab: Lab,
    coordinator: NodeId,
    /// The requests that have begun.
    requests: Vec<RequestId>,
}

impl Script {
    fn new(quorums: Quorums, size: u16, is_coordinator_replica: bool) -> Self {
        let mut scenario = Scenario::default();
        scenario.cluster.nodes = NODE_COUNT;
        scenario.cluster.tokens = Tokens::evenly_spaced(NODE_COUNT);
        scenario.cluster.r = size;
        scenario.cluster.w = size;
        scenario.cluster.request_timeout = Duration::from_ms(100);
        scenario.network.client_timeout = Duration::from_ms(200);
        scenario.network.client_latency = LatencyModel::Constant(Duration::from_ms(1));
        scenario.workload.on = false;
        let store = &mut scenario.store;
        store.hints.on = quorums != Quorums::Strict;
        store.hints.count = true;
        store.hints.holder = Holder::StandIn;
        store.quorum.sloppy = matches!(quorums, Quorums::Sloppy | Quorums::SloppyWithFallback);
        store.gossip.on = quorums != Quorums::Strict;

        let mut lab = Lab::open(scenario).expect("a valid scenario");
        lab.command(Command::Preload { key: KEY.to_owned(), value: "blue".to_owned() })
            .expect("a valid key");
        lab.advance_to(lab.now() + Duration::from_ms(1));
        let replicas = lab.cluster().preference_list(&lab.key(KEY));
        if quorums == Quorums::SloppyWithFallback {
            lab.command(Command::Crash(replicas[2])).expect("the node is up");
            while lab.is_fault_unnoticed() {
                lab.step();
            }
        }
        let other = nodes().find(|node| !replicas.contains(node)).expect("N is 3");
        let coordinator = if is_coordinator_replica { replicas[0] } else { other };
        let mut script = Self { lab, coordinator, requests: Vec::new() };
        script.ask(Person::FIRST, Operation::Put, Some("yellow".to_owned()));
        script
    }

    fn ask(&mut self, person: Person, operation: Operation, value: Option<String>) {
        let through = Some(self.coordinator);
        let command =
            Command::Ask { person, operation, key: KEY.to_owned(), value, through, ttl: None };
        self.requests.extend(self.lab.command(command).expect("a valid request"));
    }

    /// Goes to the next event of a request. Returns `false` if there is none.
    fn step(&mut self) -> bool {
        let is_waiting = |script: &Self| {
            script.requests.iter().any(|request| script.lab.cluster().deadline(*request).is_some())
        };
        if self.requests.len() == 1 && !is_waiting(self) {
            self.ask(Person::SECOND, Operation::Get, None);
            return true;
        }
        let start = self.lab.entries_written();
        while is_waiting(self)
            || self
                .lab
                .in_flight()
                .any(|flight| flight.held.is_none() && self.requests.contains(&flight.request))
        {
            self.lab.step();
            let mut requests =
                self.lab.journal(start..u64::MAX).filter_map(|entry| entry.kind.request());
            if requests.any(|request| self.requests.contains(&request)) {
                return true;
            }
        }
        false
    }

    /// Lists the faults that can strike now, each as its commands.
    fn faults(&self) -> Vec<Vec<Command>> {
        let mut faults = Vec::new();
        for node in nodes() {
            faults.extend([
                Command::Crash(node),
                Command::Wipe(node),
                Command::Pause(node),
                Command::Slow { node, by: TOO_LONG },
                Command::Isolate(node),
                Command::Leave(node),
                Command::Remove { node, notified_node: None },
                Command::Clock(Clock { node, skew: Skew(1_000_000), drift_ppm: 0 }),
            ]);
            for to in nodes().filter(|other| *other != node) {
                faults.extend([
                    Command::Cut(vec![DirectedLink { from: node, to }]),
                    Command::Clog(DirectedLink { from: node, to }),
                    Command::SlowLink { from: node, to, by: TOO_LONG },
                    Command::LossyLink { from: node, to, share: Some(1.0) },
                ]);
            }
        }
        for flight in self.lab.in_flight().filter(|flight| self.requests.contains(&flight.request))
        {
            faults.extend(
                [Command::Hold, Command::Drop, Command::Duplicate].map(|fault| fault(flight.id)),
            );
            faults.push(Command::Delay { message: flight.id, by: TOO_LONG });
        }
        let restarts = nodes().map(|node| vec![Command::Crash(node), Command::Restart(node)]);
        faults.into_iter().map(|fault| vec![fault]).chain(restarts).collect()
    }

    fn caption(&self) -> String {
        let frame = self
            .lab
            .frame(&Focus { key: Some(KEY.to_owned()), operation: self.requests.last().copied() });
        let caption = ring_frame(&self.lab, &frame, Narration::Everything).caption;
        format!("{} {}", caption.headline, caption.detail)
    }

    /// Lists what is wrong with the caption, and with "Why?" for each request.
    fn flaws(&self) -> Vec<String> {
        let mut flaws = Vec::new();
        for request in &self.requests {
            let facts = Facts::new(&self.lab, *request, self.requests[0]);
            let mut text =
                explain(&self.lab, *request).expect("a recent request").reasons.join(" ");
            let unexplained =
                facts.nodes_to_explain().into_iter().filter(|node| !claims::names(&text, *node));
            flaws.extend(unexplained.map(|node| format!("silent about {node}: {text}")));
            if Some(request) == self.requests.last() {
                text = format!("{text} {}", self.caption());
            }
            for sentence in text.split(". ").map(|sentence| sentence.trim_end_matches('.')) {
                match claims::check(sentence, &facts) {
                    Some(true) => {}
                    Some(false) => flaws.push(format!("false: {sentence}")),
                    None => flaws.push(format!("unknown: {sentence}")),
                }
            }
        }
        flaws
    }

    /// Strikes with a fault, and lists the flaws from then on. Returns `None` if the cluster refuses the fault.
    fn flaws_after(mut self, fault: &[Command]) -> Option<Vec<String>> {
        let before = self.caption();
        for command in fault {
            self.lab.command(command.clone()).ok()?;
        }
        let mut flaws = self.flaws();
        if self.caption() == before {
            flaws.push(format!("unchanged: {before}"));
        }
        while self.step() {
            flaws.extend(self.flaws());
        }
        Some(flaws)
    }
}

fn nodes() -> impl Iterator<Item = NodeId> {
    (0..NODE_COUNT).map(NodeId)
}

fn check_every_fault(quorums: Quorums) {
    let mut known_flaws = BTreeSet::new();
    let mut report = Vec::new();
    let mut run_count = 0;
    for (size, is_coordinator_replica) in [(1, false), (2, true), (2, false), (3, true)] {
        let mut script = Script::new(quorums, size, is_coordinator_replica);
        for step in 0.. {
            for fault in script.faults() {
                let Some(mut flaws) = script.clone().flaws_after(&fault) else { continue };
                run_count += 1;
                flaws.retain(|flaw| known_flaws.insert(flaw.clone()));
                let case =
                    format!("R = W = {size} via {}, step {step}, {fault:?}", script.coordinator);
                report.extend(flaws.iter().map(|flaw| format!("{flaw} ({case})")));
            }
            if !script.step() {
                break;
            }
        }
    }
    assert!(report.is_empty(), "{}", report.join("\n"));
    assert!(run_count > 3_000, "only {run_count} runs");
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn every_sentence_is_true_with_strict_quorums() {
    check_every_fault(Quorums::Strict);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn every_sentence_is_true_with_strict_quorums_and_hints() {
    check_every_fault(Quorums::StrictWithHints);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn every_sentence_is_true_with_sloppy_quorums() {
    check_every_fault(Quorums::Sloppy);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn every_sentence_is_true_when_a_fallback_votes() {
    check_every_fault(Quorums::SloppyWithFallback);
}
