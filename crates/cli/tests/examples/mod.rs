//! Typed examples and textbook histories as files.

use serde_json::json as value;

use crate::{Scratch, json, refused, ringside};

const TEXT: &str = "# A slide\nnodes <b> Rome =1+1\nx = v0\nMia writes x = <i>, lost to Rome\nTom reads x ?\nshow x\n";

fn printed(arguments: &[&str]) -> String {
    let output = ringside(arguments);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("text")
}

fn example(name: &str) -> Scratch {
    Scratch::new(name, &TEXT.replace("<b>", "Oslo").replace("=1+1", "Lima"))
}

#[test]
fn run_prints_each_answer_and_no_percentiles() {
    let file = example("answers.txt");
    let text = printed(&["run", file.name()]);
    assert!(
        text.lines().any(|line| line.starts_with("5  Tom reads x") && line.ends_with("-> <i>")),
        "{text}"
    );
    assert!(!text.contains("p99") && !text.contains("SLO"), "{text}");
    let requests = &json(&["run", file.name(), "--json"])["requests"];
    assert_eq!(
        (&requests[1]["line"], &requests[1]["client"], &requests[1]["values"]),
        (&value!(5), &value!("Tom"), &value!(["<i>"]))
    );
    assert_eq!(requests[2]["held"], value!({"Oslo": ["<i>"], "Rome": ["v0"], "Lima": ["<i>"]}));
}

#[test]
fn a_file_that_holds_a_link_is_a_link() {
    let file = example("linked.txt");
    let link = Scratch::new("link.txt", &printed(&["run", file.name(), "--link"]));
    let [by_text, by_link] = [&file, &link].map(|file| json(&["run", file.name(), "--json"]));
    assert_eq!(
        (&by_text["digest"], &by_text["requests"]),
        (&by_link["digest"], &by_link["requests"])
    );
}

#[test]
fn the_other_commands_take_an_example() {
    let file = example("others.txt");
    assert!(printed(&["tell", file.name()]).contains("Tom reads x: <i>."));
    assert!(
        printed(&["invariants", file.name()]).contains("held     yes           No acknowledged")
    );
    assert!(printed(&["export", "prometheus", file.name()]).contains("groups:"));
    let report = printed(&["report", file.name()]);
    assert!(report.contains("| reads | 1, and 0 failed |"), "{report}");
}

#[test]
fn a_mistake_is_refused_with_its_file_and_line() {
    let file = Scratch::new("mistake.txt", TEXT);
    let error = refused(&["run", file.name()]);
    assert!(error.contains("mistake.txt") && error.contains("line 2"), "{error}");
}

#[test]
fn check_decides_a_textbook_history() {
    let file = Scratch::new("history.txt", "P1: W(x)1 R(y)0\nP2: W(y)1 R(x)0\n");
    let sequential = ringside(&["check", file.name(), "--model", "sequential"]);
    assert_eq!(sequential.status.code(), Some(1));
    assert!(String::from_utf8_lossy(&sequential.stderr).contains("assumed to begin with 0"));
    assert!(printed(&["check", file.name(), "--model", "causal"]).contains("An order for P1: "));
    assert!(
        refused(&["check", file.name(), "--model", "register"]).contains("model needs real time")
    );
}

#[test]
fn check_asks_for_the_initial_value_only_if_the_option_can_set_it() {
    let asks = |name: &str, text: &str| {
        let output = ringside(&["check", Scratch::new(name, text).name()]);
        assert_eq!(output.status.code(), Some(1), "{text}");
        String::from_utf8_lossy(&output.stdout).contains("--initial")
    };
    assert!(asks("zero-later.txt", "P1: R(x)0 W(x)1 W(x)0"));
    assert!(!asks("stated.txt", "initially 0\nP1: R(x)5"));
}

#[test]
fn a_doubtful_line_gets_a_warning() {
    for (command, name, text) in [
        ("run", "doubtful-run.txt", "Ann writes colour = red\nBen reads color"),
        ("check", "doubtful-history.txt", "P1: W(colour)red\nP2: R(color)red"),
    ] {
        let output = ringside(&[command, Scratch::new(name, text).name()]);
        let warnings = String::from_utf8_lossy(&output.stderr);
        assert!(warnings.contains("line 2, at \u{201c}color\u{201d}"), "{warnings}");
    }
}

#[test]
fn a_mistake_in_the_only_request_is_reported_as_a_mistake_in_an_example() {
    for text in ["Ann wirtes x = 1", "x = 0\nAnn writes x = two words", "crash", "B comes back"] {
        let error = refused(&["run", Scratch::new("only-request.txt", text).name()]);
        assert!(!error.contains("not a scenario"), "{error}");
    }
}

#[test]
fn an_empty_scenario_and_a_printed_one_run() {
    assert!(
        json(&["run", Scratch::new("empty.json", "{}").name(), "--json"])["digest"].is_string()
    );
    let printed = Scratch::new("printed.json", &printed(&["scenarios", "partition"]));
    let [by_file, by_name] =
        [printed.name(), "partition"].map(|name| json(&["run", name, "--json"])["digest"].clone());
    assert_eq!(by_file, by_name);
}

#[test]
fn clock_takes_the_notation_of_the_dynamo_paper() {
    assert_eq!(
        printed(&["clock", "[(A,2),(B,1)]", "[(A,2),(C,1)]"]),
        printed(&["clock", "A:2,B:1", "A:2,C:1"])
    );
}
