//! Input and output of commands: encodings, the standard input, links, and files that must not be the same.

use std::io::Write;
use std::process::{Command, Output, Stdio};

use serde_json::{Value, json};

use crate::{Scratch, json, refused, ringside};

/// A short scenario whose schedule lets a node join and restarts one that runs. Both are refused.
fn scenario() -> Value {
    json!({
        "format": 2, "title": "Refused", "seed": 5, "duration": "3s",
        "cluster": {"nodes": 4, "tokens": 4, "n": 3, "r": 2, "w": 2, "request_timeout": "300ms"},
        "network": {
            "latency": {"constant": "20ms"}, "client_latency": {"constant": "5ms"}, "client_timeout": "1s"
        },
        "load": {
            "on": true, "rate": 20, "read_share": 0.5, "keys": 3, "distribution": "uniform", "clients": 2
        },
        "events": [{"at": "2s", "do": {"restart": "B"}}, {"at": "1500ms", "do": {"join": "E"}}]
    })
}

/// Runs a command with a text on its standard input.
fn piped(arguments: &[&str], text: &[u8]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
    command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the program starts");
    child.stdin.take().expect("it is piped").write_all(text).expect("it is read");
    child.wait_with_output().expect("it ends")
}

fn digest(output: &Output) -> Value {
    let summary: Value = serde_json::from_slice(&output.stdout).expect("one JSON value");
    summary["digest"].clone()
}

#[test]
fn a_scenario_is_read_in_every_encoding_and_from_the_standard_input() {
    let text = scenario().to_string();
    let plain = digest(&piped(&["run", "-", "--json"], text.as_bytes()));
    assert!(plain.is_string());
    let little = "\u{feff}".encode_utf16().chain(text.encode_utf16()).flat_map(u16::to_le_bytes);
    let bytes: Vec<u8> = little.collect();
    assert_eq!(digest(&piped(&["run", "-", "--json"], &bytes)), plain);
    let file = Scratch::new("mark.json", &format!("\u{feff}{text}"));
    assert_eq!(json(&["run", file.name(), "--json"])["digest"], plain);
}

#[test]
fn refused_commands_of_the_schedule_are_reported_in_their_order() {
    let file = Scratch::new("refused.json", &scenario().to_string());
    let summary = json(&["run", file.name(), "--json"]);
    let refused = summary["refused"].as_array().expect("an array");
    let reasons: Vec<&str> =
        refused.iter().filter_map(|refusal| refusal["reason"].as_str()).collect();
    assert_eq!(refused[0]["at_ms"], 1500.0);
    assert_eq!(
        (&refused[0]["command"], &refused[1]["command"]),
        (&"let E join".into(), &"restart B".into())
    );
    assert!(
        reasons[0].contains("gossip") && reasons[1].contains("is already running"),
        "{reasons:?}"
    );
    let table = String::from_utf8(ringside(&["run", file.name()]).stdout).expect("text");
    assert!(
        table.contains("\nscheduled commands that were refused\n  1.500000 s: let E join: "),
        "{table}"
    );
    let link = ringside(&["run", file.name(), "--link"]);
    assert!(String::from_utf8_lossy(&link.stderr).contains("refused at 2.000000 s: restart B: "));
    assert_eq!(json(&["run", "healthy", "--until", "1s", "--json"])["refused"], json!([]));
    let sweep = ringside(&["sweep", file.name(), "--seeds", "2", "--trials", "10"]);
    let message = String::from_utf8_lossy(&sweep.stderr);
    assert!(message.contains("in 2 of 2 runs the cluster refused scheduled commands"), "{message}");
}

#[test]
fn a_link_is_read_as_people_pass_it_on() {
    let printed = ringside(&["run", "partition", "--until", "3s", "--link"]);
    let link = String::from_utf8(printed.stdout).expect("text");
    let link = link.trim().trim_start_matches('#');
    let digest = json(&["run", "partition", "--until", "3s", "--json"])["digest"].clone();
    let (start, end) = link.split_at(70);
    let mail = format!("> See <http://127.0.0.1:8080/#{start}\r\n> {end}>.\r\n");
    for passed_on in [link, &mail, &format!("http://127.0.0.1:8080/%23{start}%20{end}.")] {
        assert_eq!(json(&["run", passed_on, "--json"])["digest"], digest, "{passed_on}");
    }
    let file = Scratch::new("mail.txt", &mail);
    assert_eq!(json(&["run", file.name(), "--json"])["digest"], digest);
    assert!(
        refused(&["run", &format!("http://127.0.0.1/#{start}{}", &end[1..])]).contains("damaged")
    );
}

#[test]
fn outputs_never_share_a_file() {
    let one = Scratch::new("one", "precious");
    let other = Scratch::new("scenario.json", &scenario().to_string());
    let (folder, file) = one.name().rsplit_once(std::path::is_separator).expect("a path");
    let again = format!("{folder}/./{file}");
    let new = format!("{folder}/ringside-never-made-{}", std::process::id());
    let new_again = new.replace("/ringside-", "//ringside-");
    for (arguments, expected_texts) in [
        (["healthy", "--journal", one.name(), "--history", &again], ["--history", "--journal"]),
        (["healthy", "--shiviz", &new, "--series", &new_again], ["--series", "--shiviz"]),
        (
            [other.name(), "--until", "1s", "--journal", other.name()],
            ["--journal", "which is an input"],
        ),
    ] {
        let message = refused(&[&["run"], &arguments[..]].concat());
        expected_texts
            .iter()
            .for_each(|expected| assert!(message.contains(expected), "{expected} in {message}"));
    }
    assert_eq!(std::fs::read_to_string(one.name()).expect("it is there"), "precious");
    assert!(!std::path::Path::new(&new).exists());
}

#[cfg(unix)]
#[test]
fn several_outputs_may_go_to_the_null_device() {
    json(&[
        "run",
        "healthy",
        "--until",
        "1s",
        "--json",
        "--journal",
        "/dev/null",
        "--history",
        "/dev/null",
    ]);
}

#[cfg(unix)]
#[test]
fn a_command_that_fails_leaves_existing_files_whole() {
    let file = Scratch::new("earlier.jsonl", "earlier\n");
    let run = |script: &str| {
        let arguments = ["-c", script, env!("CARGO_BIN_EXE_ringside"), file.name()];
        let status = Command::new("bash").args(arguments).output().expect("it starts").status;
        (status.code(), std::fs::read_to_string(file.name()).expect("it is there"))
    };
    for script in [
        r#""$0" run healthy --history "$1" --series nofolder/x.csv"#,
        r#"trap '' XFSZ; ulimit -f 300; "$0" run healthy --until 20s --journal "$1""#,
        r#"trap '' XFSZ; ulimit -f 1; "$0" export prometheus healthy --out "$1""#,
    ] {
        assert_eq!(run(script), (Some(2), "earlier\n".to_owned()), "{script}");
    }
    let (status, text) = run(r#""$0" run healthy --until 1s --history "$1""#);
    assert!(status == Some(0) && text.starts_with('{'), "{text}");
}

#[cfg(unix)]
#[test]
fn a_file_that_was_cut_short_ends_at_the_end_of_a_line() {
    // One journal is stopped by a signal, the other by a limit on the size of files.
    let stopped = Scratch::new("stopped.jsonl", "");
    let full = Scratch::new("full.jsonl", "");
    let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
    command.args(["run", "healthy", "--until", "900d", "--journal", stopped.name()]);
    let child = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("it starts");
    while std::fs::metadata(stopped.name()).expect("it is there").len() < 1 << 18 {
        std::thread::sleep(std::time::Duration::from_millis(5));
    }
    let kill = Command::new("kill").args(["-INT", &child.id().to_string()]).status();
    assert!(kill.expect("kill is there").success());
    let output = child.wait_with_output().expect("it ends");
    assert_eq!(output.status.code(), Some(130));
    assert!(String::from_utf8_lossy(&output.stderr).contains("interrupted at"));
    let limited =
        r#"trap '' XFSZ; ulimit -f 300; exec "$0" run healthy --until 20s --journal "$1""#;
    let arguments = ["-c", limited, env!("CARGO_BIN_EXE_ringside"), full.name()];
    let output = Command::new("bash").args(arguments).output().expect("it starts");
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains("--journal"));
    for file in [&stopped, &full] {
        let text = std::fs::read_to_string(file.name()).expect("it is there");
        assert!(text.ends_with("}\n") && text.lines().count() > 1_000);
        let last = text.lines().last().expect("it has lines");
        serde_json::from_str::<Value>(last).expect("the last line is whole");
    }
}

#[test]
fn the_standard_output_takes_one_file_instead_of_the_summary() {
    let output = ringside(&["run", "healthy", "--until", "1s", "--journal", "-"]);
    let text = String::from_utf8(output.stdout).expect("text");
    assert!(text.lines().all(|line| serde_json::from_str::<Value>(line).is_ok()));
    assert!(text.lines().count() > 100);
    assert!(refused(&["run", "healthy", "--journal", "-", "--json"]).contains("--journal -"));
    assert!(refused(&["run", "healthy", "--journal", "-", "--history", "-"]).contains("same file"));
}

#[test]
fn errors_are_in_plain_english_and_give_the_location() {
    let mut bad = scenario();
    bad["cluster"]["n"] = json!(9);
    let bad = Scratch::new("bad-n.json", &serde_json::to_string_pretty(&bad).expect("JSON"));
    let list = Scratch::new("list.json", "[1, 2]");
    let binary = Scratch::new("binary", "\0\0\u{1}");
    let cases: [(&[&str], &str); 14] = [
        (&["run", bad.name()], "line 3: cluster.n: n is 9, but there are only 4 nodes"),
        (&["run", bad.name(), "--set", "cluster.n=8"], ".json: cluster.n: n is 8"),
        (&["run", list.name()], "a scenario is one object with fields"),
        (&["run", binary.name()], "this is not a text file: it contains NUL bytes"),
        (&["run", "/"], "/: this is a folder, not a file"),
        (&["run", "Helthy"], "did you mean healthy?"),
        (&["run", "healthy", "--until", "-5s"], "\"-5s\" is negative"),
        (&["run", "healthy", "--until", "99999999999999999999s"], "is too long"),
        (&["sweep", "healthy", "--until", "1001d"], "the maximum duration is 1000d"),
        (
            &["run", "healthy", "--seed", "99999999999999999999999"],
            "the maximum is 18446744073709551615",
        ),
        (&["run", "healthy", "--set", "cluster=5"], "expected an object with fields, but found 5"),
        (&["sweep", "healthy", "--jobs", "-2"], "the minimum is 1"),
        (&["predict", "--latency", "WAN", "--trials", "1e6"], "write digits only"),
        (&["merge", binary.name()], "this is not a text file"),
    ];
    for (arguments, expected) in cases {
        let text = refused(arguments);
        assert!(text.contains(expected), "{arguments:?}: {text}");
    }
}

#[test]
fn the_short_address_of_a_built_in_run_opens_like_its_packed_one() {
    let digest_of =
        |arguments: &[&str]| digest(&ringside(&[&["run", "--json"], arguments].concat()));
    let paused = digest_of(&["http://localhost/#?scenario=partition&lens=ring&at=3000000~99"]);
    assert_eq!(paused, digest_of(&["partition", "--until", "3s"]));
    assert_eq!(digest_of(&["#?scenario=partition&step=2"]), digest_of(&["partition"]));
}
