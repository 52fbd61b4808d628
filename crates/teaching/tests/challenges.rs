//! Only the idea of its lesson wins a challenge, and homework keeps its grade.
//!
//! `single_wins.txt` lists each single command that wins a challenge. `RINGSIDE_BLESS=1` rewrites it; then check that
//! each new line is an honest solution.

use std::sync::Arc;

use ringside_lab::scenario::{read_json, set};
use ringside_lab::{Command, Scenario};
use ringside_store::{Duration, Instant, NodeId};
use ringside_teaching::lesson::{Challenge, LESSONS, Lesson, grade};
use serde_json::{Value, json};

use crate::lessons::lesson;

/// The settings that one click changes, with their values.
const SETTINGS: [(&str, &[&str]); 12] = [
    ("read_repair", &["off", "asynchronous", "blocking"]),
    ("versions.order", &["dotted", "plain", "last_write_wins"]),
    ("hints.on", &["true", "false"]),
    ("hints.holder", &["stand_in", "coordinator"]),
    ("anti_entropy.on", &["true", "false"]),
    ("gossip.on", &["true", "false"]),
    ("quorum.sloppy", &["true", "false"]),
    ("quorum.register", &["true"]),
    ("quorum.digests", &["true"]),
    ("quorum.ask", &["all", "quorum"]),
    ("deletes.grace", &["null", "1s"]),
    ("deletes.default_ttl", &["1s"]),
];

/// Lists the commands that the app's controls can give in a challenge's scenario, each with a short name.
fn single_commands(challenge: &Challenge, scenario: &Scenario) -> Vec<(String, Command)> {
    let node_count = scenario.cluster.nodes;
    let key = &challenge.look.key;
    let value = challenge.value.as_deref().unwrap_or("yellow");
    let mut commands =
        vec![json!("heal"), json!({ "join": NodeId(node_count) }), json!({ "loss": 1 })];
    commands.extend((0..scenario.events.len()).map(|number| json!({ "cancel": number })));
    commands.extend(
        ["replica", "any", "fixed", "fastest", "apart"].map(|rule| json!({ "coordinator": rule })),
    );
    for node in (0..node_count).map(NodeId) {
        let faults = ["crash", "restart", "wipe", "pause", "resume", "isolate", "leave"];
        commands.extend(faults.map(|fault| json!({ fault: node })));
        commands.extend(
            ["-10s", "0s", "10s"].map(|skew| json!({ "clock": { "node": node, "skew": skew } })),
        );
        commands
            .extend(["get", "delete"].map(|verb| json!({ verb: { "key": key, "through": node } })));
        commands.push(json!({ "put": { "key": key, "value": value, "through": node } }));
        commands.push(json!({ "slow": { "node": node, "by": "200ms" } }));
        commands.push(json!({ "remove": { "node": node } }));
        commands.extend((0..node.0).map(|other| json!({ "partition": [NodeId(other), node] })));
    }
    for n in 1..=node_count {
        for r in 1..=n {
            commands.extend((1..=n).map(|w| json!({ "quorum": { "n": n, "r": r, "w": w } })));
        }
    }
    let mut named: Vec<(String, Value)> = commands
        .into_iter()
        .map(|command| (command.to_string().replace(['"', '{', '}'], ""), command))
        .collect();
    for (path, values) in SETTINGS {
        for value in values {
            let mut fields = read_json(&scenario.to_json()).expect("JSON");
            set(&mut fields, &format!("store.{path}"), value).expect("a setting");
            named.push((format!("{path}:{value}"), json!({ "settings": fields["store"] })));
        }
    }
    named
        .into_iter()
        .map(|(name, command)| (name, serde_json::from_value(command).expect("a command")))
        .collect()
}

fn wins(lesson: &Arc<Lesson>, commands: &[(Instant, Command)]) -> bool {
    // The cluster refuses some commands, such as a join without gossip.
    lesson
        .attempt_link(commands)
        .is_ok_and(|link| grade(lesson, &link).expect("it is graded").passed())
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn only_the_listed_single_commands_win() {
    let mut lines = Vec::new();
    for name in LESSONS {
        let lesson = Arc::new(lesson(name));
        let challenge = lesson.challenge.as_ref().expect("a challenge");
        let scenario = challenge.scenario().expect("a scenario");
        for (command_name, command) in single_commands(challenge, &scenario) {
            let is_tried = challenge.allows(&command, scenario.events.len())
                || matches!(command, Command::Cancel(_));
            if is_tried && wins(&lesson, &[(Instant::ZERO + challenge.begins_at, command)]) {
                lines.push(format!("{name} {command_name}\n"));
            }
        }
    }
    let found = lines.concat();
    for false_win in [" cancel:", "merkle hints", "slo quorum:n:1,"] {
        assert!(!found.contains(false_win), "{false_win} wins:\n{found}");
    }
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/single_wins.txt");
    ringside_test_files::assert_current(path, &found);
}

fn at_start(commands: Value) -> Vec<(Instant, Command)> {
    let commands: Vec<Command> = serde_json::from_value(commands).expect("commands");
    commands.into_iter().map(|command| (Instant::ZERO, command)).collect()
}

#[test]
fn a_student_may_cancel_her_own_plan() {
    let quorum = json!({ "quorum": { "n": 3, "r": 2, "w": 2 } });
    let commands = |number: u32| {
        at_start(json!([quorum, { "plan": { "at": "5s", "do": quorum } }, { "cancel": number }]))
    };
    let lesson = Arc::new(lesson("slo"));
    assert!(wins(&lesson, &commands(1)) && !wins(&lesson, &commands(0)));
}

#[test]
fn a_single_replica_fails_only_if_time_runs_with_it() {
    let lesson = Arc::new(lesson("slo"));
    let mut commands = at_start(
        json!([{ "quorum": { "n": 1, "r": 1, "w": 1 } }, { "quorum": { "n": 3, "r": 2, "w": 2 } }]),
    );
    assert!(wins(&lesson, &commands));
    commands[1].0 = Instant::ZERO + Duration::from_ms(39_999);
    assert!(!wins(&lesson, &commands));
}

#[test]
fn stored_homework_keeps_its_result_and_its_score() {
    let recorded =
        read_json(include_str!("../../../tests/compatibility/results.json")).expect("JSON");
    for line in include_str!("../../../tests/compatibility/homework.txt").lines() {
        let (name, link) = line.split_once('\t').expect("a name and a link");
        let grading = grade(&Arc::new(lesson(name)), link).expect("it is graded");
        let result = if grading.passed() { "pass" } else { "fail" };
        let found = json!({ "result": result, "score": grading.score.unwrap_or_default() });
        assert_eq!(found, recorded[format!("homework {name}")], "{name}");
    }
}

#[test]
fn a_lucky_change_of_n_does_not_win() {
    let mut commands = at_start(
        json!([{ "quorum": { "n": 5, "r": 3, "w": 3 } }, { "quorum": { "n": 4, "r": 2, "w": 3 } }]),
    );
    commands[1].0 = Instant::ZERO + Duration::from_ms(5_500);
    let lesson = Arc::new(lesson("quorums"));
    assert!(wins(&lesson, &commands[..1]) && !wins(&lesson, &commands));
}
