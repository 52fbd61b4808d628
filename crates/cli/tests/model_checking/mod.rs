//! Model checking in `ringside quorum` and `ringside find --orders`.

use serde_json::Value;

use super::{json, refused, ringside};

const LAST_WRITE_WINS: &str = "store.versions.order=last_write_wins";
const SLOPPY: [&str; 3] =
    ["store.quorum.sloppy=true", "store.gossip.on=true", "store.hints.on=true"];

fn case(name: &str) -> String {
    format!("tests/model_checking/cases/{name}.json")
}

/// Returns the exit status of a command, and all that it has printed.
fn said(arguments: &[&str]) -> (i32, String) {
    let output = ringside(arguments);
    let text = [output.stdout, output.stderr].concat();
    (output.status.code().expect("no signal"), String::from_utf8(text).expect("text"))
}

/// Returns the answers of `quorum` for N = 3.
fn answers([r, w]: [&str; 2], settings: &[&str]) -> Value {
    let mut arguments = vec!["quorum", "--json", "--states", "5000", "--r", r, "--w", w];
    arguments.extend(settings.iter().flat_map(|setting| ["--set", setting]));
    json(&arguments)["orders"].take()
}

#[test]
fn quorum_answers_each_question_with_a_proof_or_a_link() {
    let answers = &json(&["quorum", "--r", "1", "--w", "1", "--json"])["orders"];
    assert_eq!(answers.as_object().unwrap().len(), 5);
    let stale = &answers["stale_read"];
    let lost = &answers["lost_write"];
    assert_eq!((&stale["possible"], &stale["moves"]), (&true.into(), &2.into()));
    assert!(
        lost["possible"] == false && lost["link"].is_null() && lost["states"].as_u64() > Some(100)
    );
    let invariants = ringside(&["invariants", stale["link"].as_str().unwrap()]);
    assert!(String::from_utf8(invariants.stdout).unwrap().contains("stale by 1 write"));
}

#[test]
fn settings_faults_and_limits_change_the_answers() {
    let possible = |more: &[&str], question: &str| {
        let all = [&["quorum", "--n", "2", "--r", "2", "--w", "1", "--json"], more].concat();
        json(&all)["orders"][question]["possible"].as_bool()
    };
    assert_eq!(possible(&[], "lost_write"), Some(false));
    assert_eq!(possible(&["--crashes", "1"], "lost_write"), Some(true));
    assert_eq!(
        possible(&["--set", "store.versions.order=last_write_wins"], "lost_write"),
        Some(true)
    );
    assert_eq!(possible(&["--states", "20"], "lost_write"), None);
    assert_eq!(possible(&["--losses", "1"], "stale_read"), Some(false));
    let sloppy =
        ["--set", "store.quorum.sloppy=true", "--set", "store.gossip.on=true", "--states", "9000"];
    assert_eq!(possible(&sloppy, "stale_read"), Some(true));
    let large = json(&["quorum", "--n", "7", "--json"]);
    assert!(large["orders"].is_null() && large["orders_reason"].is_string());
    assert!(refused(&["quorum", "--set", "store.nonsense=1"]).contains("nonsense"));
    assert!(refused(&["quorum", "--set", "cluster.r=1"]).contains("with -n, -r and -w"));
}

#[test]
fn find_model_checks_a_scenario_and_says_never_or_not_decided() {
    let status = |more: &[&str]| ringside(&[&["find"], more, &["--orders"]].concat()).status.code();
    assert_eq!(status(&["last-write-wins", "lost-write"]), Some(0));
    assert_eq!(status(&["healthy", "stale-read"]), Some(1));
    assert_eq!(status(&["healthy", "stale-read", "--set", "cluster.r=1"]), Some(0));
    assert_eq!(status(&["healthy", "stale-read", "--states", "9"]), Some(3));
    assert!(refused(&["find", "healthy", "lost-update", "--orders"]).contains("use lost-write"));
    assert!(refused(&["find", "healthy", "read-repair", "--orders"]).contains("stale-read"));
    assert!(refused(&["find", "healthy", "stale-read", "--losses", "1"]).contains("--orders"));
}

#[test]
fn what_a_run_shows_from_a_covered_starting_state_is_found() {
    for (name, condition) in [
        ("two-slow-clocks", "missed-write"),
        ("one-slow-clock", "missed-write"),
        ("old-value-ahead", "missed-write"),
        ("even-cut", "backward-read"),
        ("other-cut", "stale-read"),
        ("plain-stranger", "lost-write"),
        ("low-rank", "lost-write"),
        ("load-and-one-get", "stale-read"),
        ("old-clock-entry", "conflict"),
    ] {
        let (status, text) = said(&["find", &case(name), condition, "--orders"]);
        assert_eq!(status, 0, "{name}: {text}");
    }
}

#[test]
fn what_only_the_run_shows_is_not_decided_and_names_what_was_left_out() {
    for (name, condition, left_out) in [
        ("clock-by-command", "missed-write", "the scheduled commands (clock)"),
        ("disk-dies", "stale-read", "the scheduled commands (crash, wipe, restart)"),
        ("late-request", "lost-write", "delays between a client and its coordinator"),
        ("same-stamp", "lost-write", "writes with equal timestamps"),
    ] {
        let (status, text) = said(&["find", &case(name), condition, "--orders"]);
        assert!(
            status == 3 && text.contains("Not decided") && text.contains(left_out),
            "{name}: {text}"
        );
    }
    assert_eq!(said(&["find", "local-quorum", "stale-read", "--orders"]).0, 3);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn quorum_covers_every_starting_state() {
    let ahead =
        answers(["2", "2"], &[LAST_WRITE_WINS, r#"cluster.clocks=[{"node":"A","skew":"500ms"}]"#]);
    assert_eq!(ahead["own_write_missed"]["possible"], true);
    assert!(ahead["own_write_missed"]["start"][0].to_string().contains("the fastest"));
    let uncounted = answers(["3", "2"], &[&SLOPPY[..], &["store.hints.count=false"]].concat());
    assert_eq!(uncounted["stale_read"]["possible"], true);
    assert_eq!(answers(["1", "2"], &SLOPPY)["backward_read"]["moves"], 2);
    assert_eq!(
        answers(["1", "1"], &["store.versions.order=plain"])["lost_write"]["possible"],
        true
    );
}

#[test]
fn one_slow_clock_makes_a_client_miss_its_own_write() {
    let slow =
        answers(["2", "2"], &[LAST_WRITE_WINS, r#"cluster.clocks=[{"node":"A","skew":"-50ms"}]"#]);
    assert_eq!(slow["own_write_missed"]["possible"], true);
    assert!(!slow.to_string().contains("the clocks agree"), "{slow}");
}

#[test]
fn the_verdicts_stand_together_above_their_scopes() {
    let (_, text) = said(&["quorum", "--n", "2", "--r", "1"]);
    let after_heading = text.lines().skip_while(|line| !line.starts_with("Model checking")).skip(1);
    let verdicts: Vec<&str> = after_heading.take_while(|line| !line.is_empty()).collect();
    assert_eq!(verdicts.len(), 5, "{text}");
    assert!(text.contains("For \"A client misses its own write\":\n  Operations"), "{text}");
}

#[test]
fn every_never_has_its_scope() {
    let (_, text) = said(&["quorum", "--n", "2", "--r", "1", "--crashes", "1"]);
    for expected in [
        "Ben writes, afterwards Ann reads",
        "no disk is lost",
        "the disk may be lost",
        "an old value",
    ] {
        assert!(text.contains(expected), "{expected} is not in {text}");
    }
    let scope = &answers(["2", "2"], &[])["stale_read"]["scope"];
    assert!(
        scope["faults"][0].to_string().contains("none") && scope["left_out"].is_array(),
        "{scope}"
    );
    let (_, text) = said(&["find", "healthy", "stale-read", "--orders"]);
    assert!(text.contains("workload") && text.contains("Starting states"), "{text}");
}

#[test]
fn a_setting_changes_nothing_else_and_one_without_effect_gets_a_warning() {
    assert_eq!(answers(["2", "2"], &[]), answers(["2", "2"], &["store.hints.on=false"]));
    for (arguments, expected) in [
        (&["quorum", "--set", "store.quorum.sloppy=true"][..], "no effect while gossip is off"),
        (&["quorum", "--set", "network.loss=0.5"], "no effect on model checking; use --losses"),
        (&["quorum", "--unit", "ms"], "--unit has no effect without --latency"),
        (
            &["run", "healthy", "--until", "1s", "--set", "store.hints.window=1s"],
            "store.hints.on is false",
        ),
    ] {
        let (status, text) = said(arguments);
        assert!(status == 0 && text.contains(expected), "{arguments:?}: {text}");
    }
}

#[test]
fn the_oracle_counts_what_the_clients_have_lost_and_missed() {
    let summary = |name: &str| json(&["run", name, "--json"]);
    let cases = ["plain-stranger", "low-rank", "only-hint-dies", "hint-of-other-key"].map(case);
    for name in cases.iter().map(String::as_str).chain(["plain-vectors"]) {
        assert_eq!(summary(name)["convergence_ms"]["lost"], 1, "{name}");
    }
    assert_eq!(summary(&case("one-old-read"))["sessions"]["read_your_writes"], 1);
}
