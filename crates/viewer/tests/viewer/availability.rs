//! Each switch does what the Dynamo paper says: every size, every combination of the four switches, and every fault.

use ringside_lab::{Command, Duration, Focus, Lab, NodeId};
use ringside_test_size::{large_size, one_in};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::{Mechanism, Message};
use serde_json::{Value, json};

use crate::harness::{Tab, assert_says};

const KEY: &str = "colour";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Fault {
    Crash,
    Partition,
    CutOutgoing,
    CutIncoming,
    CutBoth,
}

/// A fault that keeps the coordinator from talking both ways with some nodes.
#[derive(Debug)]
struct Case {
    coordinator: NodeId,
    fault: Fault,
    unreachable: Vec<NodeId>,
}

/// Lists the faults for the key's first replica, and for the last node of its walk.
fn cases(node_count: u16) -> Vec<Case> {
    let mut cases = Vec::new();
    for coordinator in [0, node_count - 1] {
        for set in (1..1_u32 << node_count).filter(|set| set & (1 << coordinator) == 0) {
            for fault in [
                Fault::Crash,
                Fault::Partition,
                Fault::CutOutgoing,
                Fault::CutIncoming,
                Fault::CutBoth,
            ] {
                let unreachable = (0..node_count).filter(|node| set & (1 << node) != 0).map(NodeId);
                cases.push(Case {
                    coordinator: NodeId(coordinator),
                    fault,
                    unreachable: unreachable.collect(),
                });
            }
        }
    }
    cases
}

fn wait(lab: &mut Lab, seconds: u64) {
    lab.advance_to(lab.now() + Duration::from_secs(seconds));
}

fn execute(lab: &mut Lab, command: Value) {
    lab.command(serde_json::from_value(command).expect("a command")).expect("it is possible");
}

/// Writes a value or reads, and returns whether that has succeeded.
fn request(lab: &mut Lab, value: Option<&str>, through: Option<NodeId>) -> bool {
    let operation = if value.is_some() { "put" } else { "get" };
    execute(
        lab,
        json!({ "ask": { "person": "you", "operation": operation, "key": KEY, "value": value, "through": through } }),
    );
    wait(lab, 4);
    lab.frame(&Focus::default())
        .operation
        .and_then(|operation| operation.outcome)
        .expect("it has ended")
        .ok
}

fn replicas_with(lab: &Lab, value: &str) -> usize {
    let key = lab.frame(&Focus { key: Some(KEY.to_owned()), operation: None }).key.expect("a key");
    key.replicas
        .iter()
        .filter(|replica| {
            replica.versions.iter().any(|version| version.value.as_deref() == Some(value))
        })
        .count()
}

impl Case {
    fn begin(&self, lab: &mut Lab) {
        if self.fault == Fault::Partition {
            return execute(lab, json!({ "partition": self.unreachable }));
        }
        for node in &self.unreachable {
            let outgoing = json!({ "from": self.coordinator, "to": node });
            let incoming = json!({ "from": node, "to": self.coordinator });
            execute(
                lab,
                match self.fault {
                    Fault::CutOutgoing => json!({ "cut": [outgoing] }),
                    Fault::CutIncoming => json!({ "cut": [incoming] }),
                    Fault::CutBoth => json!({ "cut": [outgoing, incoming] }),
                    Fault::Crash | Fault::Partition => json!({ "crash": node }),
                },
            );
        }
    }

    fn end(&self, lab: &mut Lab) {
        if self.fault == Fault::Crash {
            self.unreachable.iter().for_each(|node| execute(lab, json!({ "restart": node })));
        } else {
            execute(lab, json!("heal"));
        }
    }

    /// Waits until the fault is noticed. Only an unanswered request reveals a cut link, and each one reveals at least one.
    fn let_it_be_noticed(&self, lab: &mut Lab) {
        let is_cut = !matches!(self.fault, Fault::Crash | Fault::Partition);
        for _ in 0..if is_cut { self.unreachable.len() } else { 1 } {
            if is_cut {
                request(lab, None, Some(self.coordinator));
            }
            let is_noticed = (0..30).any(|_| {
                wait(lab, 1);
                !lab.is_fault_unnoticed()
            });
            assert!(is_noticed, "the app would wait for ever: {self:?}");
        }
    }

    fn check(&self, mut lab: Lab) {
        let lab = &mut lab;
        let switches =
            Mechanism::MAIN.into_iter().filter(|switch| switch.is_on(lab.cluster().settings()));
        let switches: Vec<Mechanism> = switches.collect();
        let quorum = lab.cluster().quorum();
        let what = format!("{self:?}, {switches:?}, {quorum:?}");
        let replicas = lab.cluster().preference_list(&lab.key(KEY)).to_vec();
        let is_sloppy = switches.contains(&Mechanism::SloppyQuorum);
        let voters = if is_sloppy { lab.members() } else { replicas.clone() };
        let reachable = voters.iter().filter(|node| !self.unreachable.contains(node)).count();
        self.begin(lab);
        // After crashes, the client finds a coordinator by itself.
        let through = (self.fault != Fault::Crash).then_some(self.coordinator);
        if is_sloppy {
            self.let_it_be_noticed(lab);
        } else {
            assert_eq!(request(lab, None, through), reachable >= quorum.r().into(), "read: {what}");
        }
        let is_acknowledged = request(lab, Some("new"), through);
        assert_eq!(is_acknowledged, reachable >= quorum.w().into(), "write: {what}");
        let has_replica = replicas_with(lab, "new") > 0;
        self.end(lab);
        wait(lab, 20);
        if (is_acknowledged && switches.contains(&Mechanism::HintedHandoff))
            || (has_replica && switches.contains(&Mechanism::AntiEntropy))
        {
            assert_eq!(replicas_with(lab, "new"), replicas.len(), "repair: {what}");
        }
        if has_replica && switches.contains(&Mechanism::ReadRepair) {
            request(lab, None, through);
            assert_eq!(replicas_with(lab, "new"), replicas.len(), "read repair: {what}");
        }
    }
}

fn check_cluster(node_count: u16) {
    let sizes = (1..=node_count).flat_map(|n| (1..=n).map(move |w| (n, w)));
    let settings = sizes.flat_map(|sizes| (0..16).map(move |combination| (sizes, combination)));
    for ((n, w), combination) in settings.step_by(large_size(13, 13, 1)) {
        let mut tab = Tab::first_visit();
        tab.send(RunMessage::SetNodeCount(node_count));
        tab.set_quorum(n, n + 1 - w, w);
        // The sloppy quorum comes first, because it turns hints on.
        for (index, switch) in Mechanism::MAIN.into_iter().rev().enumerate() {
            tab.send(Message::SwitchMechanism(switch, combination & (1 << index) != 0));
        }
        let mut lab = tab.viewer.lab().clone();
        wait(&mut lab, 10);
        assert_eq!(replicas_with(&lab, "blue"), usize::from(n), "the value follows N");
        one_in(11, cases(node_count)).for_each(|case| case.check(lab.clone()));
    }
}

#[test]
fn three_nodes_keep_the_three_rules() {
    check_cluster(3);
}

#[test]
fn five_nodes_keep_the_three_rules() {
    check_cluster(5);
}

#[test]
fn the_caption_and_why_say_why_a_mechanism_cannot_help() {
    let mut tab = Tab::first_visit();
    tab.click_partition();
    tab.click_write();
    tab.play_for_ms(2_000);
    for (mechanism, reason) in [
        (Mechanism::HintedHandoff, "C is stale: hinted handoff was off during the write."),
        (Mechanism::AntiEntropy, "C is stale, and anti-entropy reaches no newer replica"),
    ] {
        tab.send(Message::SwitchMechanism(mechanism, true));
        assert_says(tab.caption(), reason);
        assert_says(why(&tab), reason);
    }
    tab.send(Command::Heal);
    tab.send(Message::SwitchMechanism(Mechanism::SloppyQuorum, true));
    let cut = json!({ "cut": [{ "from": "A", "to": "B" }, { "from": "A", "to": "C" }] });
    tab.send(serde_json::from_value::<Command>(cut).expect("a command"));
    assert!(!tab.write_at(NodeId(0), "first").ok);
    assert_says(tab.caption(), "No fallback voted for B and C");
    assert_says(why(&tab), "No fallback voted for B and C");
    assert!(tab.write_at(NodeId(0), "second").ok);
}

fn why(tab: &Tab) -> String {
    ringside_lab::panels::why::explain(tab.viewer.lab(), tab.operation().request)
        .expect("it is known")
        .reasons
        .join(" ")
}
