//! `ringside find`.

use ringside_lab::{BuiltIn, Lab};
use ringside_teaching::find::{Found, Query, Scan, SearchStatus, parse};
use serde_json::Value;

use super::{json, refused, ringside};

/// Searches one seed after the other, as the app does in its worker.
fn search_like_the_app(name: &str, condition: &str, seeds: u32) -> Option<Found> {
    let scenario = BuiltIn::find(name).expect("built in").scenario().expect("a scenario");
    let condition = parse(&[condition]).expect("a condition");
    let seed = scenario.seed;
    let query = Query::new(&scenario, condition, None).expect("a possible scenario");
    let mut scan = Scan::new(query, seed, seeds);
    loop {
        match scan.advance(30_000).expect("a possible scenario") {
            SearchStatus::Searching => {}
            SearchStatus::Found(found) => return Some(found),
            SearchStatus::NotFound => return None,
        }
    }
}

#[test]
fn any_number_of_threads_finds_the_run_that_the_app_finds() {
    // The first seeds have none, so that higher ones are searched at the same time.
    let name = "partition";
    let condition = r#"{"conflict": {"key": "k1"}}"#;
    let found = search_like_the_app(name, condition, 200).expect("some seed has siblings");
    let find =
        |jobs: &str| json(&["find", name, condition, "--seeds", "200", "--jobs", jobs, "--json"]);
    let [one, many] = [find("1"), find("5")];
    assert_eq!(one, many);
    assert_eq!(one["found"]["seed"], found.seed);
    assert_eq!(one["found"]["at_ms"], found.at.as_ms());
    assert_eq!(one["found"]["caption"], found.caption);
    assert_eq!(one["found"]["link"], found.url_fragment());
    assert_eq!(one["searched"], found.seed - 1, "the first seed is 2");
    assert_eq!(one["condition"], "a read of k1 returns siblings");
}

#[test]
fn the_printed_link_opens_the_run_at_the_moment() {
    let output = ringside(&["find", "back-in-time", "backward-read", "--seed", "3"]);
    assert!(output.status.success());
    let text = String::from_utf8(output.stdout).expect("text");
    let [caption, link] = text.lines().collect::<Vec<_>>()[..] else { panic!("{text}") };
    assert!(caption.starts_with("seed 3, at "), "{caption}");
    assert!(caption.contains("older than its client’s earlier read"), "{caption}");
    let (lab, moment) = Lab::open_link(link).expect("a link");
    assert!(caption.contains(&moment.to_string()), "{caption}");
    assert_eq!(lab.scenario().seed, 3);
}

#[test]
fn a_search_without_a_result_exits_with_1_and_says_how_far_it_went() {
    let search = ["find", "hints", "changed", "wipe", "--seeds", "3", "--until", "500ms"];
    let output = ringside(&search);
    assert_eq!(output.status.code(), Some(1));
    let error = String::from_utf8(output.stderr).expect("text");
    assert!(error.contains("in which a node loses its disk: 3 seeds were searched"), "{error}");
    let output = ringside(&[&search[..], &["--json"]].concat());
    assert_eq!(output.status.code(), Some(1));
    let answer: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!((&answer["found"], &answer["searched"]), (&Value::Null, &Value::from(3)));
}

#[test]
fn a_search_for_a_loss_names_the_write() {
    for (condition, loss) in [
        ("lost-write", "lost: acknowledged, and dropped at"),
        ("lost-update", "replaced the same version"),
        ("overwritten", "replaced the same version"),
    ] {
        let output = ringside(&["find", "lost-update", condition, "--seeds", "1"]);
        let text = String::from_utf8(output.stdout).expect("text");
        assert!(text.contains(": write k3 = ") && text.contains(loss), "{condition}: {text}");
    }
    let output = ringside(&["find", "healthy", "lost-write", "--seeds", "1", "--until", "1ms"]);
    assert!(String::from_utf8_lossy(&output.stderr).contains(": 1 seed was searched"));
}

#[test]
fn a_wrong_condition_is_refused_with_those_that_there_are() {
    assert!(
        refused(&["find", "healthy", "stale"])
            .contains("the conditions are begins, succeeds, fails")
    );
    assert!(refused(&["find", "healthy", "stale-read", "colour=red"]).contains("`key`"));
    assert!(refused(&["find", "healthy"]).contains("<CONDITION>"));
    assert!(refused(&["find", "nowhere", "stale-read"]).contains("no file or built-in scenario"));
}

#[cfg(unix)]
#[test]
fn a_stopped_search_says_how_far_it_went() {
    use std::process::{Command, Stdio};

    let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
    // A run of days, in which nothing is ever wiped.
    let endless = ["find", "healthy", "changed wipe", "--until", "900d", "--jobs", "2"];
    let child = command.args(endless).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let child = child.expect("the program starts");
    let pid = child.id().to_string();
    // The program listens for the signal once it has read its scenario; before that the signal ends it at once.
    for _ in 0..200 {
        let status = std::fs::read_to_string(format!("/proc/{pid}/status")).unwrap_or_default();
        if status.lines().any(|line| line.starts_with("Threads:") && !line.ends_with("\t1")) {
            break;
        }
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
    assert!(Command::new("kill").args(["-INT", &pid]).status().expect("kill is there").success());
    let output = child.wait_with_output().expect("it ends");
    assert_eq!(output.status.code(), Some(130));
    let error = String::from_utf8(output.stderr).expect("text");
    assert!(error.contains("interrupted: 0 of 1000 seeds were searched"), "{error}");
}
