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
        assert!(warnings.contains("line 2, at “color”"), "{warnings}");
    }
}

#[test]
fn a_mistake_in_the_only_request_is_reported_as_a_mistake_in_an_example() {
    for text in ["Ann wirtes x = 1", "x = 0\nAnn writes x = two words", "crash", "B is soon back"] {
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

#[test]
fn clock_says_what_each_side_lacks() {
    let summary = json(&["clock", "3,2", "2,4", "--json"]);
    assert_eq!(
        (&summary["lacks"], &summary["shared"]),
        (&value!([{"B": 2}, {"A": 1}]), &value!(4))
    );
    assert!(
        printed(&["clock", "A:1", "A:1,B:2"])
            .contains("lacks 2 writes of B.\nThe second lacks nothing.")
    );
}

#[test]
fn run_answers_a_diagram_of_events_also_from_its_link() {
    let file = Scratch::new("events.txt", "P1: a b\nP2: c d\nb -> c\na and d?");
    let link = Scratch::new("events-link.txt", &printed(&["run", file.name(), "--link"]));
    for input in [&file, &link] {
        let output = json(&["run", input.name(), "--json"]);
        assert_eq!(
            output["events"][3],
            value!({"name": "d", "process": "P2", "lamport": 4, "vector": [2, 2]})
        );
        assert_eq!(output["questions"][0]["answer"], "before");
    }
    assert!(printed(&["run", file.name()]).contains("The path is a → b → c → d."));
    assert!(refused(&["run", file.name(), "--seed", "1"]).contains("does not apply to a diagram"));
    assert!(refused(&["check", file.name()]).contains("use `ringside run`"));
}

#[test]
fn check_takes_bars_as_real_time() {
    let overlapping =
        Scratch::new("overlap.txt", "C1: |-Wx1-| |----Wx2----|\nC2:           |-Rx1-|");
    let output = json(&["check", overlapping.name(), "--json"]);
    assert_eq!((&output["model"], &output["linearizable"]), (&value!("register"), &value!(true)));
    assert_eq!(output["orders"][0]["operations"][1]["words"], "C2:R(x)1");
    let late = Scratch::new("late.txt", "C1: |-Wx1-| |-Wx2-|\nC2:                  |-Rx1-|");
    assert_eq!(ringside(&["check", late.name(), "--model", "register"]).status.code(), Some(1));
}

#[test]
fn run_prints_readings_reports_and_unexpected_answers() {
    let file = Scratch::new(
        "worded.txt",
        "Ann writes x = 1, lost to C -> ok\nA and C sync\nBen reads x -> 2",
    );
    let text = printed(&["run", file.name()]);
    for part in ["Read as: sync A C", "x from A to C", "-> 1  (NOT as expected)"] {
        assert!(text.contains(part), "{part}: {text}");
    }
    let output = json(&["run", file.name(), "--json"]);
    assert_eq!(output["requests"][1]["as_expected"], false);
    assert_eq!(output["reports"][0]["keys"], value!([{"key": "x", "from": "A", "to": "C"}]));
}

#[test]
fn run_gives_all_verdicts_on_a_history() {
    let file = Scratch::new("all-models.txt", "C1: |-Wx1-| |-Wx2-|\nC2:                  |-Rx1-|");
    let verdicts = &json(&["run", file.name(), "--json"])["verdicts"];
    let found = [0, 1, 2]
        .map(|index| (verdicts[index]["model"].as_str(), verdicts[index]["holds"].as_bool()));
    assert_eq!(
        found,
        [
            (Some("linearizable"), Some(false)),
            (Some("sequential"), Some(true)),
            (Some("causal"), Some(true))
        ]
    );
}
