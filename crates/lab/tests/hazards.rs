//! Hazards open only with a cause, name it, and close again.

use std::assert_matches;

use ringside_lab::guarantees::Invariant::{Agreement, Durable, MonotonicReads, Overlap};
use ringside_lab::guarantees::{
    Coverage, Invariant, InvariantStatus, Violation, audit, invariants, why_key_lacks,
};
use ringside_lab::scenario::{read_json, set};
use ringside_lab::{Command, Lab, Scenario};
use ringside_store::settings::{Order, ReadRepair};
use ringside_store::{Duration, Instant, NodeId, Settings};
use serde_json::json;

const A: NodeId = NodeId(0);
const B: NodeId = NodeId(1);
const C: NodeId = NodeId(2);

/// Opens four nodes without repairs. The key "x" is on A, B and C, and a fifth node would replace C.
fn open(r: u16, w: u16) -> Lab {
    let scenario = json!({
        "cluster": {"nodes": 4, "r": r, "w": w, "tokens": {"ring": 100, "at": [10, 20, 30, 40, 25]}},
        "keys": [{"key": "x", "at": 5}],
        "store": {"read_repair": "off", "gossip": {"on": true}},
    });
    Lab::open(Scenario::parse(&scenario.to_string()).expect("a scenario")).expect("a run")
}

/// Executes each command, and gives it three seconds.
fn play(lab: &mut Lab, commands: &[Command]) {
    for command in commands {
        lab.command(command.clone()).expect("the command is possible");
        lab.advance_to(lab.now() + Duration::from_secs(3));
    }
}

fn switch(lab: &mut Lab, change: impl Fn(&mut Settings)) {
    let mut settings = lab.cluster().settings().clone();
    change(&mut settings);
    play(lab, &[Command::Settings(Box::new(settings))]);
}

fn write() -> Command {
    Command::Put { key: "x".to_owned(), value: "v".to_owned(), through: Some(A), ttl: None }
}

fn read(node: NodeId) -> Command {
    Command::Get { key: "x".to_owned(), through: Some(node) }
}

const fn sizes(r: u16, w: u16) -> Command {
    Command::Quorum { n: 3, r, w }
}

/// Returns the reason why a guarantee is withheld, which is empty if it is given.
fn reason(lab: &Lab, invariant: Invariant) -> String {
    why_key_lacks(lab, invariant, "x").unwrap_or_default()
}

#[test]
fn after_any_change_of_r_and_w_overlap_is_given_exactly_if_no_read_can_miss_the_write() {
    let pairs = || (1..=3).flat_map(|r| (1..=3).map(move |w| (r, w)));
    for (old_r, old_w) in pairs() {
        let mut before = open(old_r, old_w);
        let missing = &[A, B, C][old_w.into()..];
        missing.iter().for_each(|node| play(&mut before, &[Command::Crash(*node)]));
        play(&mut before, &[write()]);
        missing.iter().for_each(|node| play(&mut before, &[Command::Restart(*node)]));
        for (r, w) in pairs().filter(|(r, w)| r + w > 3) {
            let mut lab = before.clone();
            lab.command(sizes(r, w)).expect("valid sizes");
            let expected = if r + old_w > 3 {
                ""
            } else {
                "W was smaller earlier: 1 key has a write on too few replicas."
            };
            assert_eq!(reason(&lab, Overlap), expected, "{old_r} {old_w} to {r} {w}");
            play(&mut lab, &[write()]);
            assert_eq!(reason(&lab, Overlap), "");
        }
    }
}

#[test]
fn settings_that_nothing_has_used_change_no_guarantee() {
    let mut lab = open(3, 2);
    play(&mut lab, &[Command::Crash(C), write(), Command::Restart(C), read(A)]);
    let reasons = |lab: &Lab| Invariant::ALL.map(|invariant| reason(lab, invariant));
    let before = reasons(&lab);
    let settings = Command::Settings(Box::new(lab.cluster().settings().clone()));
    switch(&mut lab, |settings| {
        settings.quorum.sloppy = true;
        settings.quorum.register = true;
        settings.versions.order = Order::Plain;
    });
    play(&mut lab, &[sizes(1, 1), sizes(3, 2), settings, read(A)]);
    assert_eq!(reasons(&lab), before);
    play(&mut lab, &[Command::Wipe(A), Command::Remove { node: A, notified_node: None }]);
    assert_eq!(reason(&lab, Durable), "", "one disk is lost, and the write had W = 2");
}

#[test]
fn a_join_keeps_overlap_right_after_a_change_of_w() {
    let mut lab = open(1, 1);
    play(&mut lab, &[write(), sizes(2, 2)]);
    lab.command(Command::Join(NodeId(4))).expect("a join");
    while lab.cluster().nodes().any(|view| view.disk.status().is_moving()) {
        assert_eq!(reason(&lab, Overlap), "");
        lab.step();
    }
}

#[test]
fn lost_disks_are_named_until_the_write_is_replaced() {
    let mut lab = open(2, 2);
    play(&mut lab, &[Command::Crash(C), write(), Command::Wipe(A), Command::Wipe(B)]);
    assert_eq!(
        reason(&lab, Overlap),
        "The disk of B was lost: 1 key has a write on too few replicas."
    );
    assert_eq!(
        reason(&lab, Durable),
        "2 disks were lost, and a write may have been on only 2 replicas."
    );

    play(&mut lab, &[Command::Restart(A), Command::Restart(B), Command::Restart(C), write()]);
    assert_eq!([reason(&lab, Overlap), reason(&lab, Durable)], ["", ""]);
}

#[test]
fn a_failed_write_that_was_read_withholds_monotonic_reads_until_all_replicas_have_it() {
    let mut lab = open(1, 1);
    play(&mut lab, &[sizes(3, 2), Command::Partition(vec![A]), write(), Command::Heal, read(B)]);
    assert_eq!(reason(&lab, MonotonicReads), "");
    switch(&mut lab, |settings| settings.read_repair = ReadRepair::Blocking);
    play(&mut lab, &[sizes(2, 2), Command::Crash(A), read(B), Command::Restart(A)]);
    let status = invariants(&lab, None).pop().expect("monotonic reads come last");
    let Some(Coverage::Withdrawn { reason: then, .. }) = status.coverage else {
        panic!("{status:?}")
    };
    assert!(then.starts_with("R was larger earlier"), "{then}");
    play(&mut lab, &[read(A)]);
    assert_eq!(reason(&lab, MonotonicReads), "");

    // Neither the closed hazard nor the first settings would excuse a later violation.
    let request = lab.command(read(B)).expect("a read");
    lab.advance_to(lab.now() + Duration::from_ms(1));
    let violation = Violation {
        at: lab.now(),
        entry: lab.entries_written(),
        request,
        key: None,
        why: String::new(),
    };
    assert_eq!(audit(&lab, MonotonicReads, &violation), Coverage::Given);
}

#[test]
fn replicas_need_not_agree_while_fallbacks_keep_their_writes() {
    let mut lab = open(2, 2);
    switch(&mut lab, |settings| settings.anti_entropy.on = true);
    assert_eq!(reason(&lab, Agreement), "");
    switch(&mut lab, |settings| settings.quorum.sloppy = true);
    assert!(reason(&lab, Agreement).contains("hinted handoff is off"));
}

#[test]
fn the_audit_does_not_depend_on_the_steps_of_the_run() {
    let mut whole = open(1, 1);
    let workload =
        ringside_lab::scenario::Workload { on: true, keys: 3, ..whole.workload().clone() };
    play(
        &mut whole,
        &[Command::Workload(workload), Command::Partition(vec![A]), sizes(2, 2), Command::Heal],
    );
    let mut stepped = whole.at_start();
    while stepped.now() < whole.now() && stepped.step() {}
    let given_at = |lab: &Lab| -> Vec<u64> {
        let violation = |entry| Violation {
            at: whole.now(),
            entry,
            request: None,
            key: None,
            why: String::new(),
        };
        (1..whole.entries_written())
            .filter(|entry| audit(lab, Overlap, &violation(*entry)) == Coverage::Given)
            .collect()
    };
    assert!(given_at(&whole)[0] > 1);
    assert_eq!(given_at(&whole), given_at(&stepped));
}

/// Plays steps such as `wipe A / hints.on = true / {"loss": 0}`. No guarantee may break while it is given.
fn play_text(lab: &mut Lab, steps: &str) {
    for step in steps.split(" / ").filter(|step| !step.is_empty()) {
        let command = match step.split(' ').collect::<Vec<_>>()[..] {
            _ if step.starts_with(['{', '"']) => read_json(step).expect("JSON"),
            [path, "=", value] => {
                let mut settings = json!(lab.cluster().settings());
                set(&mut settings, path, value).expect("a setting");
                json!({ "settings": settings })
            }
            ["put", node] => {
                json!({ "put": { "key": "x", "value": lab.now().to_string(), "through": node } })
            }
            [verb @ ("get" | "delete"), node] => json!({ verb: { "key": "x", "through": node } }),
            ["remove", node] => json!({ "remove": { "node": node } }),
            ["clock", node, skew] => json!({ "clock": { "node": node, "skew": skew } }),
            [verb, node] => json!({ verb: node }),
            _ => panic!("{step} is no step"),
        };
        play(lab, &[serde_json::from_value(command).expect("a command")]);
    }
    assert!(!invariants(lab, None).iter().any(InvariantStatus::is_bug), "{steps}");
}

#[test]
fn each_hazard_opens_with_its_cause_and_closes_with_its_fact() {
    let repair = "anti_entropy.period = 500ms / anti_entropy.on = true / get A / put A";
    for line in include_str!("hazards.txt").lines().filter(|line| !line.starts_with('#')) {
        let [id, cause, words, cure] = line.split(" | ").collect::<Vec<_>>()[..] else {
            panic!("{line}")
        };
        let invariant = serde_json::from_value(json!(id)).expect("an invariant");
        let mut lab = open(2, 2);
        play_text(&mut lab, cause);
        let given = reason(&lab, invariant);
        assert!(given.contains(words) || (given.is_empty() && words == "given"), "{line}: {given}");
        play_text(&mut lab, &cure.replace("never", "repair").replace("repair", repair));
        let given = reason(&lab, invariant);
        assert_eq!(given.is_empty(), cure != "never", "{line}: in the end: {given}");
    }
}

#[test]
fn a_write_is_lost_with_its_last_holder_unless_that_node_can_hand_it_over() {
    for (steps, lost) in
        [("crash A / crash B / remove A / remove B", 1), ("remove A / remove B", 0)]
    {
        let mut lab = open(2, 2);
        play_text(&mut lab, &format!("crash C / put A / restart C / {steps}"));
        assert_eq!(lab.measured().convergence_ms.lost, lost, "{steps}");
    }
}

#[test]
fn a_held_write_of_a_register_breaks_only_guarantees_that_were_withdrawn() {
    let links = include_str!("held_register_writes.txt").lines();
    for (link, invariant) in links.zip([Invariant::ReadYourWrites, Invariant::Linearizable]) {
        let (mut lab, end) = Lab::open_link(link).expect("a link");
        lab.advance_to(end);
        let statuses = invariants(&lab, lab.verdict("k0").as_ref());
        let status =
            statuses.iter().find(|status| status.invariant == invariant).expect("a status");
        assert_matches!(status.coverage, Some(Coverage::Withdrawn { .. }), "{status:?}");
    }
}

#[test]
fn a_late_hint_and_an_unheard_join_break_only_guarantees_that_were_withdrawn() {
    for (text, invariant) in [
        (include_str!("hint_after_tombstone.json"), Overlap),
        (include_str!("join_unheard.json"), MonotonicReads),
    ] {
        let mut lab = Lab::open(Scenario::parse(text).expect("a scenario")).expect("a run");
        lab.advance_to(Instant::ZERO + lab.scenario().duration);
        let statuses = invariants(&lab, lab.verdict("x").as_ref());
        let status =
            statuses.iter().find(|status| status.invariant == invariant).expect("a status");
        assert!(status.coverage.is_some(), "{invariant:?} has held");
        assert!(!statuses.iter().any(InvariantStatus::is_bug), "{statuses:?}");
    }
}

#[test]
fn reads_of_a_counter_are_unstable_while_only_a_former_replica_has_some_of_its_updates() {
    // D has replaced A as the only replica of k2. Both have D's latest update, but only A has A's.
    let link = include_str!("counter_on_former_replica.txt").trim();
    let (mut lab, _) = Lab::open_link(link).expect("a link");
    lab.advance_to(Instant::from_us(6_050_000));
    let reason = why_key_lacks(&lab, MonotonicReads, "k2").unwrap_or_default();
    assert!(reason.starts_with("The members have changed"), "{reason:?}");
}
