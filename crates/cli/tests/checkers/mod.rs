//! Runs and histories on which `run`, `invariants` and `check` must agree. The files are in `cases/`.

use serde_json::Value;

use super::invariants::row;
use super::{Scratch, json, refused, ringside};

/// Returns the path of a file with an extension; any other name is a built-in scenario.
fn case(name: &str) -> String {
    if name.contains('.') { format!("tests/checkers/cases/{name}") } else { name.to_owned() }
}

fn printed(arguments: &[&str]) -> String {
    String::from_utf8(ringside(arguments).stdout).expect("text")
}

fn summary(name: &str) -> Value {
    json(&["run", &case(name), "--json"])
}

fn invariant(name: &str, id: &str, more: &[&str]) -> Value {
    row(&json(&[&["invariants", &case(name), "--json"], more].concat()), id).clone()
}

/// Returns what `check` prints of the history of a run.
fn checked(name: &str, more: &[&str]) -> String {
    let history = Scratch::new(&format!("judged-{name}.jsonl"), "");
    json(&["run", &case(name), "--json", "--history", history.name()]);
    printed(&[&["check", history.name()], more].concat())
}

#[test]
fn what_breaks_was_not_guaranteed_before() {
    for (name, id) in [
        ("one-slow-link.json", "monotonic_reads"),
        ("own-update-unseen.json", "monotonic_writes"),
        ("own-update-unseen.json", "writes_follow_reads"),
        ("own-update-unseen.json", "siblings"),
        ("acked-gone", "overlap"),
    ] {
        let at = invariant(name, id, &[])["broken_at_ms"].as_f64();
        let before =
            format!("{}ms", at.unwrap_or_else(|| panic!("{name} keeps {id}")) as u64 - 100);
        assert_eq!(invariant(name, id, &["--until", &before])["promised"], false, "{name}: {id}");
    }
    let durable = invariant("register-of-one.json", "durable", &["--until", "1190ms"]);
    assert_eq!(durable["promised"], false);
}

#[test]
fn a_busy_client_keeps_the_order_of_its_own_updates() {
    assert_eq!(invariant("updates-at-once.json", "monotonic_writes", &[])["holds"], true);
}

#[test]
fn a_session_guarantee_has_one_verdict() {
    for (name, id, holds) in [
        ("blind-delete.json", "read_your_writes", true),
        ("opposite-orders.json", "monotonic_reads", true),
        ("late-clock.json", "read_your_writes", false),
        ("failed-draft.json", "read_your_writes", true),
        ("truncation", "read_your_writes", true),
        ("resurrection", "read_your_writes", false),
        ("resurrection", "monotonic_reads", false),
    ] {
        assert_eq!(summary(name)["sessions"][id] == 0, holds, "run {name}: {id}");
        assert_eq!(invariant(name, id, &[])["holds"], holds, "invariants {name}: {id}");
        let report = checked(name, &["--model", "session", "--json"]);
        let report: Value = serde_json::from_str(&report).expect("JSON");
        let mut rows = report["guarantees"].as_array().expect("an array").iter();
        let guarantee_row =
            rows.find(|row| row["guarantee"] == id.replace('_', " ")).expect("its row");
        assert_ne!(
            guarantee_row["judgement"],
            if holds { "broken" } else { "holds" },
            "{name}: {id}"
        );
    }
    assert!(ringside(&["find", "resurrection", "backward-read", "--seeds", "1"]).status.success());
}

#[test]
fn a_write_is_lost_with_its_only_disk() {
    assert_eq!(summary("only-disk-dies.json")["convergence_ms"]["lost"], 1);
    assert_eq!(invariant("only-disk-dies.json", "durable", &[])["holds"], false);
}

#[test]
fn lost_updates_are_counted_by_final_values_or_are_a_bound() {
    let lost = |name| summary(name)["updates"]["lost"].as_u64().expect("a count");
    assert_eq!(lost("updates.json"), lost("updates-after-other-delete.json"));
    assert!(printed(&["run", &case("five-clients.json")]).contains("at least"));
    let again = printed(&["check", &case("same-value-again.jsonl")]);
    assert!(again.contains("lost updates: none of 2"), "{again}");
    let unread = checked("siblings-not-read.json", &[]);
    assert!(unread.contains("or became siblings that no read returned"), "{unread}");
}

#[test]
fn replicas_do_not_agree_while_an_owner_lacks_the_key() {
    let name = "stand-in-holds-hints.json";
    assert!(summary(name)["debt"]["pairs"].as_u64() > Some(0));
    assert_ne!(invariant(name, "agreement", &[])["holds"], true);
}

#[test]
fn the_sum_of_a_clock_is_in_json_only() {
    assert!(!printed(&["clock", "A:2,B:7", "A:1,B:8"]).contains("Lamport"));
    assert!(printed(&["clock", "A:2,B:7", "A:1,B:8", "--json"]).contains("\"lamport\""));
}

#[test]
fn neither_siblings_nor_accounts_are_the_value_of_a_register() {
    let report = printed(&["check", &case("siblings.jsonl")]);
    assert!(report.starts_with("linearizable: no") && !report.contains("begin with ["), "{report}");
    assert!(refused(&["check", &case("bank-reads.edn")]).contains("accounts"));
}

#[test]
fn a_long_clock_loses_its_quietest_entry_where_the_coordinator_is_no_replica() {
    let journal = printed(&["run", &case("truncation-elsewhere.json"), "--journal", "-"]);
    let cuts = journal.lines().filter(|line| line.contains("\"truncated\""));
    let cuts = cuts.map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    let node = |cut: Value| cut["what"]["node"]["event"]["truncated"]["dropped"][0]["node"].clone();
    assert_eq!(cuts.map(node).collect::<Vec<_>>(), ["E"]);
}

#[test]
fn among_three_nodes_a_read_at_once_is_fresh_only_through_the_node_of_the_write() {
    let fresh = |through| {
        let asked =
            "predict --latency LNKD-DISK --n 3 --r 1 --w 1 --nodes 3 --t 0 --json --through";
        let asked: Vec<&str> = asked.split(' ').chain([through]).collect();
        json(&asked)["p_consistent"][0]["value"].as_f64().expect("a share")
    };
    for (through, share) in [("same", 1.0), ("any", 1.0 / 3.0), ("another", 0.0)] {
        assert!((fresh(through) - share).abs() < 0.01, "{through}");
    }
    let too_few =
        ["quorum", "--n", "3", "--r", "1", "--w", "1", "--nodes", "2", "--latency", "WAN"];
    assert!(refused(&too_few).contains("--nodes"));
    assert!(refused(&too_few[..9]).contains("--nodes"), "also without latencies");
}

#[test]
fn a_local_quorum_tolerates_failures_by_data_centre() {
    let settings = [
        "cluster.placement.replicas=[3,3]",
        r#"network.regions={"count":2,"apart":"30ms"}"#,
        "cluster.write_level=LOCAL_QUORUM",
    ];
    let settings = settings.map(|setting| ["--set", setting]);
    let text = printed(&[&["quorum", "-n", "6"], settings.as_flattened()].concat());
    for (start, end) in [
        ("writes tolerate", "1 replica down"),
        ("LOCAL_QUORUM", "1 in the local centre"),
        ("EACH_QUORUM", "1 in each centre"),
    ] {
        assert!(text.lines().any(|line| line.starts_with(start) && line.ends_with(end)), "{text}");
    }
}
