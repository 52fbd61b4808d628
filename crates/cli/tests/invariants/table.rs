//! The table of guarantees, and a run that breaks each guarantee that the default settings do not give.

use serde_json::Value;

use super::row;
use crate::{Scratch, json};

/// A first use of an ordinary key, of a counter and of a set.
const VALUE: &str = "Ann writes x = 1";
const COUNTER: &str = "x is a counter / Ann adds 1 to x";
const SET: &str = "x is a set / Ann adds 1 to x";

/// Runs a command on a typed example, whose lines are separated by slashes.
fn output(test: &str, command: &str, lines: &str) -> Value {
    let file = Scratch::new(&format!("{test}.txt"), &lines.replace(" / ", "\n"));
    json(&[command, file.name(), "--json"])
}

/// Lists the invariants that an example does not guarantee at its end.
fn unguaranteed(test: &str, lines: &str) -> Vec<String> {
    let list = output(test, "invariants", lines);
    let rows = list.as_array().expect("an array").iter().filter(|row| row["promised"] == false);
    rows.map(|row| row["id"].as_str().expect("an ID").to_owned()).collect()
}

#[test]
fn guarantees_depend_on_the_settings_and_on_the_type_of_key() {
    let order = "monotonic_writes writes_follow_reads linearizable";
    // Each row has a setup, and what it does not guarantee for an ordinary key and for a counter or a set.
    let rows = [
        ("R=2 W=2", "agreement monotonic_reads linearizable", "agreement monotonic_reads"),
        ("R=3 W=1", "agreement linearizable", "agreement"),
        ("with blocking read repair", "agreement linearizable", "agreement"),
        ("with linearizable registers", "agreement", "agreement"),
        ("R=3 / with last write wins", "durable agreement linearizable", "agreement"),
        (
            "R=3 / with tombstones kept for 1 day",
            "durable agreement monotonic_reads linearizable",
            "agreement",
        ),
        (
            "R=1 W=1",
            "overlap agreement read_your_writes monotonic_reads linearizable",
            "overlap agreement read_your_writes monotonic_reads",
        ),
    ];
    for (setup, of_value, of_data_type) in rows {
        let missing = |usage: &str| unguaranteed("table", &format!("{setup} / {usage}")).join(" ");
        assert_eq!(missing(VALUE), of_value, "{setup}");
        assert_eq!(missing(COUNTER), format!("{of_data_type} {order}"), "{setup}");
        assert_eq!(missing(SET), format!("{of_data_type} {order}"), "{setup}");
    }
}

#[test]
fn a_run_with_both_kinds_of_key_has_only_the_guarantees_of_both() {
    for usage in ["Ann writes x = 1 / Ann adds 1 to c", "Ann adds 1 to c / Ann writes x = 1"] {
        let lines = format!("R=3 / with last write wins / c is a counter / {usage}");
        assert_eq!(
            unguaranteed("both", &lines).join(" "),
            "durable agreement monotonic_writes writes_follow_reads linearizable"
        );
    }
}

#[test]
fn every_guarantee_that_the_defaults_do_not_give_is_broken_by_a_run() {
    let kinds = [
        (VALUE, "x = 0", "writes x = 1"),
        (COUNTER, "x is a counter", "adds 1 to x"),
        (SET, "x is a set", "adds 1 to x"),
    ];
    for (usage, setup, write) in kinds {
        let backward_read = format!(
            "{setup} / Ann {write} via A, lost to B C / Ben reads x only from A B / Ben reads x only from B C"
        );
        let list = output("defaults", "invariants", &backward_read);
        // The ordinary checkers do not decide the order of the updates of a counter or a set, so the answers show it.
        let answers = |steps: &str| -> Vec<Value> {
            let run = output("defaults", "run", &format!("{setup} / {steps}"));
            let requests = run["requests"].as_array().expect("an array").iter();
            let reads = requests.filter(|request| request["operation"] == "read");
            reads.map(|read| read["values"].clone()).collect()
        };
        // Cy's read hears from A before both updates, and from B after them.
        let slow_read = "Cy reads x, late to B, lost to C / Ann adds 1 to x via A, lost to B";
        for id in unguaranteed("defaults", usage) {
            match id.as_str() {
                "linearizable" if usage != VALUE => {
                    let steps = backward_read.split_once(" / ").expect("several lines").1;
                    let reads = answers(steps);
                    assert!(
                        reads[0] == serde_json::json!(["1"]) && reads[1] != reads[0],
                        "{setup}"
                    );
                }
                "monotonic_writes" => {
                    let reads = answers(&format!("{slow_read} / Ann adds 10 to x via B / deliver"));
                    assert_eq!(reads, [serde_json::json!(["10"])], "{setup}");
                }
                "writes_follow_reads" => {
                    let reads = answers(&format!(
                        "{slow_read} / Ben reads x only from A C / Ben adds 10 to x via B / deliver"
                    ));
                    assert_eq!(reads, [["10"], ["1"]].map(Value::from), "{setup}");
                }
                _ => assert_eq!(row(&list, &id)["holds"], false, "{setup}: {id}"),
            }
        }
    }
}

#[test]
fn a_lost_disk_ends_the_guarantee_of_monotonic_reads() {
    for setup in ["R=3 W=2", "with blocking read repair", "with linearizable registers"] {
        let second_read = if setup.starts_with('R') { "" } else { " only from A C" };
        let lines = format!(
            "{setup} / x is a counter / Ann adds 1 to x via A, lost to B C / Ben reads x{} / wipe A / Ben reads x{second_read}",
            second_read.replace('C', "B")
        );
        let list = output("wiped", "invariants", &lines);
        let status = row(&list, "monotonic_reads");
        assert!(status["holds"] == false && status["promised"] == false, "{setup}: {status}");
    }
}

#[test]
fn a_later_update_does_not_make_up_for_a_lost_update_of_a_counter() {
    let lines = "R=3 W=1 / x is a counter / Ann adds 1 to x via A, lost to B C / wipe A \
                 / Ann adds 10 to x via B / Ann reads x";
    let list = output("lost", "invariants", lines);
    for id in ["overlap", "read_your_writes"] {
        let status = row(&list, id);
        assert!(status["holds"] == false && status["promised"] == false, "{status}");
    }
}
