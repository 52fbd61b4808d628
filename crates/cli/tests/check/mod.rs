//! `ringside check`.

use serde_json::Value;

use crate::{Scratch, refused, ringside};

/// Two writes one after the other, and then a read of the first.
const STALE: &str = r#"{"process": 0, "type": "invoke", "f": "write", "key": "cart", "value": 1}
{"process": 0, "type": "ok", "f": "write", "key": "cart", "value": 1}
{"process": 1, "type": "invoke", "f": "write", "key": "cart", "value": 2}
{"process": 1, "type": "ok", "f": "write", "key": "cart", "value": 2}
{"process": 1, "type": "invoke", "f": "read", "key": "cart", "value": null}
{"process": 1, "type": "ok", "f": "read", "key": "cart", "value": 1}
"#;

/// A successful cas and a write of unknown outcome, as Jepsen writes them.
const FINE: &str = "{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :cas, :value [1 2]}
{:process 2, :type :invoke, :f :write, :value 3}
{:process 1, :type :ok, :f :cas, :value [1 2]}
{:process 2, :type :info, :f :write, :value 3}
{:process 3, :type :invoke, :f :read, :value nil}
{:process 3, :type :ok, :f :read, :value 3}
";

/// Checks a history and returns the exit status and the JSON object.
fn check(text: &str, name: &str, more: &[&str]) -> (Option<i32>, Value) {
    let file = Scratch::new(name, text);
    let output = ringside(&[&["check", file.name(), "--json"], more].concat());
    let value = serde_json::from_slice(&output.stdout).expect("one JSON value and nothing else");
    (output.status.code(), value)
}

#[test]
fn a_history_that_holds_exits_with_0() {
    let (status, result) = check(FINE, "fine.edn", &[]);
    assert_eq!((status, &result["linearizable"]), (Some(0), &true.into()), "{result}");
    assert_eq!((&result["operations"], &result["keys"]), (&4.into(), &1.into()));
    assert!(result["time_ms"].as_f64() >= Some(0.0));
    assert!(result["witness"].is_null() && result["exhausted"].is_null());
}

#[test]
fn a_history_that_does_not_hold_exits_with_1_and_has_a_witness() {
    let (status, result) = check(STALE, "stale.jsonl", &[]);
    assert_eq!((status, &result["linearizable"]), (Some(1), &false.into()), "{result}");
    let witness = &result["witness"];
    assert_eq!((&witness["key"], &witness["minimal"]), (&"cart".into(), &true.into()));
    assert!(witness["why"].as_str().is_some_and(|why| why.contains("process 1's read of 1")));
    let operations = witness["operations"].as_array().expect("an array");
    let lines: Vec<_> =
        operations.iter().filter_map(|operation| operation["line"].as_u64()).collect();
    assert_eq!(lines, [1, 3, 5]);
}

#[test]
fn each_session_guarantee_is_checked_separately() {
    let (status, result) = check(STALE, "sessions.jsonl", &["--model", "session"]);
    assert_eq!((status, &result["holds"]), (Some(1), &false.into()), "{result}");
    let rows = result["guarantees"].as_array().expect("an array");
    let verdicts: Vec<_> = rows.iter().filter_map(|row| row["judgement"].as_str()).collect();
    assert_eq!(verdicts, ["broken", "holds", "holds", "holds"], "{result}");
    assert_eq!(rows[0]["guarantee"], "read your writes");
    assert!(rows[0]["witness"]["why"].is_string());
}

#[test]
fn an_undecidable_history_exits_with_3() {
    let siblings = STALE.replace(
        "\"read\", \"key\": \"cart\", \"value\": 1",
        "\"read\", \"key\": \"cart\", \"value\": [2, 1]",
    );
    let (status, result) = check(&siblings, "siblings.jsonl", &["--model", "session"]);
    assert_eq!((status, &result["holds"]), (Some(3), &"unknown".into()), "{result}");
    for guarantee in result["guarantees"].as_array().expect("an array") {
        assert_eq!(guarantee["judgement"], "unknown");
        let why = guarantee["why"].as_str().expect("a sentence");
        assert!(why.contains("returned siblings") && why.contains("line 5"), "{why}");
    }
}

/// A cas between each two of four values, all of which overlap, and one more than an order can have.
fn hard() -> String {
    let pairs = (0..4).flat_map(|from| (0..4).map(move |to| (from, to)));
    let pairs = pairs.filter(|(from, to)| from != to).chain([(0, 1), (0, 1), (2, 1)]);
    let event = |process: usize, kind: &str, (from, to): (i32, i32)| {
        format!("{{:process {process}, :type :{kind}, :f :cas, :value [{from} {to}]}}\n")
    };
    let pairs: Vec<_> = pairs.enumerate().collect();
    let all = |kind| pairs.iter().map(|(process, pair)| event(*process, kind, *pair)).collect();
    let [invoked, ended]: [String; 2] = ["invoke", "ok"].map(all);
    invoked + &ended
}

#[test]
fn the_limits_of_a_search_can_be_set() {
    let initial = ["--initial", "0"];
    let (status, result) = check(&hard(), "hard.edn", &initial);
    assert_eq!((status, &result["linearizable"]), (Some(1), &false.into()), "{result}");
    for (limit, more) in
        [("--max-steps=300", "--max-steps 3000"), ("--max-memory=0", "--max-memory 4")]
    {
        let (status, result) = check(&hard(), "limited.edn", &[&initial[..], &[limit]].concat());
        assert_eq!((status, &result["linearizable"]), (Some(3), &"unknown".into()), "{result}");
        let why = result["exhausted"]["why"].as_str().expect("a sentence");
        assert!(why.contains(more), "{why}");
    }
}

/// A register that began with 0: it is read first, and written later.
const BEGAN_WITH_0: &str = "{:process 0, :type :invoke, :f :read, :value nil}
{:process 0, :type :ok, :f :read, :value 0}
{:process 1, :type :invoke, :f :write, :value 0}
{:process 1, :type :fail, :f :write, :value 0}
";

#[test]
fn the_first_value_is_proposed_and_can_be_given() {
    for text in [BEGAN_WITH_0.to_owned(), BEGAN_WITH_0.replace(":fail", ":ok")] {
        let (status, result) = check(&text, "zero.edn", &[]);
        assert_eq!(status, Some(1));
        let hint = "Did the registers begin with 0? With --initial 0, the history is linearizable.";
        assert_eq!(result["hint"], hint, "{result}");
        assert_eq!(check(&text, "zero.edn", &["--initial", "0"]).0, Some(0));
    }
    let (_, result) = check(BEGAN_WITH_0, "blamed.edn", &[]);
    let why = "process 0's read of 0 returned a value that was never written";
    assert_eq!(result["witness"]["why"], why, "the write came after the read");
    let (status, result) = check(STALE, "no-hint.jsonl", &[]);
    assert_eq!((status, result.get("hint")), (Some(1), None));
}

#[test]
fn a_verdict_says_what_it_is_about() {
    let (_, result) = check(FINE, "about.edn", &[]);
    let counts = ["operations", "keys", "processes", "succeeded", "failed", "open"]
        .map(|name| result[name].as_u64());
    assert_eq!(counts, [4, 1, 4, 3, 0, 1].map(Some), "{result}");
    assert_eq!(result.get("remark"), None);
    let file = Scratch::new("about.txt", FINE);
    let text = String::from_utf8(ringside(&["check", file.name()]).stdout).expect("text");
    let size = "4 operations on 1 key by 4 processes (3 succeeded, 1 of unknown outcome), ";
    assert!(text.contains(size), "{text}");
    let writes: Vec<&str> = STALE.lines().take(4).collect();
    let (status, result) = check(&writes.join("\n"), "writes.jsonl", &[]);
    assert_eq!(status, Some(0));
    assert_eq!(
        result["remark"],
        "no operation returned a value, so the history could not fail this check"
    );
}

#[test]
fn a_history_without_successful_operations_is_refused() {
    let failed = FINE.replace(":type :ok", ":type :fail");
    for (name, text, why) in [
        (
            "failed.edn",
            &failed[..],
            "(0 succeeded, 3 failed, 1 of unknown outcome): there is nothing",
        ),
        ("nothing.edn", "", "line 1: this file has no events"),
    ] {
        let file = Scratch::new(name, text);
        for model in ["register", "session"] {
            let message = refused(&["check", file.name(), "--model", model]);
            assert!(message.contains(why), "{message}");
        }
    }
}

#[test]
fn the_standard_input_and_a_folder_of_jepsen_are_read() {
    use std::io::Write;
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_ringside"));
    let pipe = std::process::Stdio::piped;
    let child = command.args(["check", "-"]).stdin(pipe()).stdout(pipe()).spawn();
    let mut child = child.expect("the program starts");
    child.stdin.take().expect("a pipe").write_all(STALE.as_bytes()).expect("it reads");
    assert_eq!(child.wait().expect("it ends").code(), Some(1));

    let folder = std::env::temp_dir().join(format!("ringside-{}-store", std::process::id()));
    std::fs::create_dir_all(&folder).expect("the folder can be written");
    let name = folder.to_str().expect("a path of plain text");
    let empty = refused(&["check", name]);
    std::fs::write(folder.join("history.jsonl"), STALE).expect("a file");
    let json_lines = ringside(&["check", name]).status.code();
    std::fs::write(folder.join("history.edn"), FINE).expect("a file");
    let edn = ringside(&["check", name]).status.code();
    std::fs::remove_dir_all(&folder).ok();
    assert!(empty.contains(name) && empty.contains("history.edn"), "{empty}");
    assert_eq!((json_lines, edn), (Some(1), Some(0)), "what Jepsen writes comes first");
}

#[test]
fn without_json_the_lines_of_the_witness_are_printed() {
    let file = Scratch::new("people.jsonl", STALE);
    let output = ringside(&["check", file.name()]);
    assert_eq!(output.status.code(), Some(1));
    let text = String::from_utf8(output.stdout).expect("text");
    for word in
        ["linearizable: no\n", "line      5  process 1's read of 1\n", "3 operations on 1 key"]
    {
        assert!(text.contains(word), "{word} in {text}");
    }
}

#[test]
fn a_bad_file_exits_with_2_and_names_the_line() {
    let cases = [
        ("half.jsonl", format!("{STALE}{{\"process\": 1"), "line 7"),
        ("unasked.edn", "\n{:process 0, :type :ok, :f :read, :value 1}".to_owned(), "line 2"),
    ];
    for (name, text, line) in cases {
        let file = Scratch::new(name, &text);
        let message = refused(&["check", file.name()]);
        assert!(message.contains(file.name()) && message.contains(line), "{message}");
    }
    assert!(refused(&["check", "/nowhere/at/all"]).contains("/nowhere/at/all"));
    assert!(refused(&["check", "-", "--model", "queue"]).contains("--model"));
}

#[test]
fn models_without_real_time_cannot_judge_siblings() {
    let history = r#"{"process": 0, "type": "invoke", "f": "write", "value": 1}
{"process": 0, "type": "ok", "f": "write", "value": 1}
{"process": 1, "type": "invoke", "f": "write", "value": 2}
{"process": 1, "type": "ok", "f": "write", "value": 2}
{"process": 2, "type": "invoke", "f": "read"}
{"process": 2, "type": "ok", "f": "read", "value": [1, 2]}"#;
    for model in ["sequential", "causal"] {
        let (status, answer) = check(history, "siblings.jsonl", &["--model", model]);
        assert!(
            status == Some(3) && answer.to_string().contains("cannot judge siblings"),
            "{answer}"
        );
    }
}
