//! The reasons of typed examples in which a simpler explanation would be wrong.

use ringside_lab::answers::Recorder;
use ringside_teaching::example::Script;

use crate::examples::last;
use crate::rings::reports;

#[track_caller]
fn assert_last(cases: &[(&str, &str)]) {
    for (lines, expected) in cases {
        assert_eq!(last(lines), *expected, "{lines}");
    }
}

#[test]
fn only_the_repeat_of_an_unconfirmed_update_is_a_retry() {
    let retry = "ok | An earlier attempt without a confirmation was applied too, and the store cannot recognise a retry.";
    for (later_lines, expected) in [
        ("Ann retries", retry),
        ("Ann reads c / Ann adds 1 to c", retry),
        ("Ann adds 1 to c, lost to A B C / Ann retries", retry),
        ("Ann retries / Ann adds 1 to c", "ok | "),
        ("Ann adds 5 to c / Ann adds 1 to c", "ok | "),
        ("Ben adds 1 to c", "ok | "),
    ] {
        let lines = format!("c is a counter / Ann adds 1 to c, reply lost / {later_lines}");
        assert_eq!(last(&lines), expected, "{lines}");
    }
}

#[test]
fn a_person_is_not_described_as_a_node() {
    let expected = "unknown | The update reached no replica, but Ann cannot know that.";
    assert_last(&[
        ("c is a counter / Ann adds 1 to c, lost to A B C", expected),
        ("c is a counter / crash A B C / Ann adds 1 to c", expected),
        (
            "with sloppy quorum, hints at the coordinator / R=1 W=1 / crash B / Ann writes x = 1",
            "ok | Sloppy quorum: the hint that Ann keeps counts as a vote.",
        ),
    ]);
}

#[test]
fn a_dropped_tombstone_is_not_a_missed_delete() {
    for (later_lines, expected) in [
        ("Ann deletes x / Ben reads x / wait 2 days / Ben reads x", "nothing | "),
        ("Ben reads x / Ann deletes x / wait 2 days / Ben reads x", "nothing | "),
        ("Ben reads x / Ann deletes x, reply lost / wait 2 days / Cy reads x", "nothing | "),
        ("Ann deletes x / Ben reads x / wait 2 days / Cy writes x = v1 / Ben reads x", "v1 | "),
        (
            "Ann deletes x, lost to C / wait 2 days / Ben reads x from B C",
            "v0 | The read is stale: the answer came from B and C, which did not have Ann’s delete. \
             A and B had stored the delete, but then dropped their tombstones.",
        ),
    ] {
        let lines = format!("with tombstones kept for 1 day / x = v0 / {later_lines}");
        assert_eq!(last(&lines), expected, "{lines}");
    }
}

#[test]
fn a_stale_read_names_the_wipe_behind_it() {
    assert_last(&[
        (
            "R=1 W=1 / s is a set / Ann adds x to s via A, lost to B C / wipe A / Ben reads s from B",
            "nothing | The read is stale: the answer came from B, which did not have the update “add x to s” by Ann. \
             A had stored the update, but then lost its disk.",
        ),
        (
            "R=1 W=1 / Ann writes x = 1 / wipe C / Ben reads x from C",
            "nothing | The read is stale: the answer came from C, which did not have Ann’s write of 1. \
             C had stored 1, but then lost its disk.",
        ),
        // B still has the write, so the wipe of A is not the cause.
        (
            "R=1 W=1 / Ann writes x = 1, lost to C / wipe A / Ben reads x from C",
            "nothing | The read is stale: the answer came from C, which did not have Ann’s write of 1.",
        ),
    ]);
}

#[test]
fn concurrent_deletes_are_explained_by_the_values_that_stay() {
    assert_last(&[
        ("x = v0 / Ann deletes x / Ben deletes x / Cy reads x", "nothing | "),
        (
            "Cy writes x = 1 / Ben deletes x / Ann deletes x / Ben reads x",
            "1 | The delete replaces only what Ann had seen, so Cy’s write of 1 stays.",
        ),
    ]);
}

#[test]
fn show_names_the_clocks_of_members_and_tells_equal_values_apart() {
    let after_leaves = last(
        "nodes A B C D E / x on A B C / x = v0 / leave C / leave D / Ann writes x = v1 / show x with clocks",
    );
    assert!(after_leaves.contains("clock of v1") && !after_leaves.contains("v0"), "{after_leaves}");
    assert_last(&[
        (
            "s on A B C / s is a set with x / Ann adds x to s via A, lost to C / show s with clocks",
            "A: x; B: x; C: x | The dots on A and B are {x (A,2)}, with the clock [(A,2)]. The dots on C are {x (A,1)}, with the clock [(A,1)].",
        ),
        (
            "c is a counter / Ann adds 5 to c via A / Ben subtracts 2 from c via B, lost to C / show c with clocks",
            "A: 3; B: 3; C: 5 | The totals on A and B are [(A,+5),(B,−2)]. The totals on C are [(A,+5)].",
        ),
    ]);
}

#[test]
fn an_add_replaces_the_earlier_adds_of_its_member() {
    assert_last(&[(
        "s is a set / Ann adds milk to s / Ben adds milk to s / Ben removes milk from s / Cy reads s",
        "nothing | ",
    )]);
}

#[test]
fn a_request_succeeds_where_enough_replicas_are_up() {
    for lines in [
        "nodes 5 / x on A B C / x is a counter / crash A / Ann adds 1 to x via D",
        "nodes A at 10, B at 20, C at 30, D at 40 / x at 5 / x = v0 / leave C / crash C / crash A / Ann writes x = v1",
    ] {
        assert!(last(lines).starts_with("ok"), "{lines}");
    }
}

/// Returns the reasons of a text's answers and reports, one to a line. Slashes separate the lines of the text.
fn all_reasons(lines: &str) -> String {
    let script = Script::parse(&lines.replace(" / ", "\n")).expect(lines);
    let scenario = script.compile("").expect(lines).scenario;
    scenario.names.clone().in_texts(|| {
        let (recorder, lab) = Recorder::of_whole_run(scenario).expect(lines);
        let answers = recorder.answers(&lab).into_iter();
        let answers = answers.map(|answer| format!("{} {}", answer.summary, answer.reason));
        let reports = recorder.reports(&lab).into_iter().map(|report| report.reason);
        answers.chain(reports).collect::<Vec<_>>().join("\n")
    })
}

#[test]
fn a_stale_read_and_a_delivery_say_what_became_of_a_hint() {
    let setup = "nodes 4 / with hinted handoff / x on A B C / x = old / crash C";
    for (lines, fate) in [
        (
            "Ann writes x = new / wait 1 day / restart C",
            "had expired at the end of the hint window, after 3 h",
        ),
        ("wait 4h / Ann writes x = new / restart C", "No hint was kept for C"),
        ("Ann writes x = new / crash D / restart C", "was on D, which was down"),
        ("Ann writes x = new / wipe D / restart C", "was lost with its holder’s disk"),
        ("Ann writes x = new / restart C / partition others | D", "was on D, on the other side"),
    ] {
        for ending in
            ["Ben reads x from C, R=1", "deliver hints", "deliver hints / Ben reads x from C, R=1"]
        {
            let reasons = all_reasons(&format!("{setup} / {lines} / {ending}"));
            assert_eq!(reasons.matches(fate).count(), ending.split(" / ").count(), "{reasons}");
            assert!(!reasons.contains("sends it"), "{reasons}");
        }
    }
    let reasons = |lines| all_reasons(&format!("{setup} / Ann writes x = new / {lines}"));
    assert!(reasons("deliver hints").contains("is kept, because that node is down"));
    assert!(!reasons("wait 2h / restart C / deliver hints").contains("hint"));
}

#[test]
fn two_dead_nodes_can_be_removed_and_a_removed_one_can_restart() {
    let two = all_reasons("nodes 5 / x on A B C / x = v / crash B C / leave B / leave C / show x");
    assert!(two.starts_with("A: v; D: v; E: v"), "{two}");
    let back = all_reasons(
        "nodes 4 / x on A B C / x = v / crash B / leave B / Ann writes x = w, lost to A / restart B / Ben reads x via B",
    );
    assert!(back.contains("The vote of B counted, although it had been removed"), "{back}");
    assert!(back.contains("B was removed from the ring, and comes back"), "{back}");
}

#[test]
fn a_reason_names_the_disk_the_key_and_the_node_that_mattered() {
    for (lines, expected) in [
        (
            "x = old / Ann writes x = new, lost to C / sync A C / wipe C / Ben reads x from C, R=1",
            "but then lost its disk",
        ),
        (
            "nodes A B C D / likes is a counter / likes on A B C / crash A / Ann adds 1 to likes via D",
            "forwards the update to B",
        ),
    ] {
        assert!(last(lines).contains(expected), "{lines}: {}", last(lines));
    }
    let lines = "nodes 5 / with sloppy quorum / x on A B C / crash C / Ann writes x = 1 via A / wipe D E / restart C / \
                 deliver hints";
    let reports = reports(lines);
    let sentences = format!("{:?}", reports.last().expect("a report"));
    assert!(sentences.contains("The hint for C (key x) was lost"), "{sentences}");
}

#[test]
fn a_read_from_a_replica_that_it_cannot_reach_says_so_and_why() {
    let read_after = |lines| last(&format!("R=1 W=1 / x = old / {lines} / Ben reads x from C"));
    for (lines, reason) in [
        ("partition A B | C", "A partition kept it from reaching C."),
        ("crash C", "C was down."),
        ("with sloppy quorum / crash C", "The coordinator suspected C, and sent no request there."),
    ] {
        let answer = read_after(lines);
        assert!(answer.contains("C did not answer the read."), "{answer}");
        assert!(answer.contains(reason), "{answer}");
    }
    assert!(read_after("isolate C").contains("To reach C, name Ben on that side"));
    assert!(!read_after("partition others | C Ben").contains("did not answer"));
}

#[test]
fn isolate_adds_a_side_and_partition_says_whom_it_reconnects() {
    assert!(
        last("x = old / B is disconnected / C is cut off / Ann writes x = new")
            .starts_with("failed")
    );
    let each_alone =
        "R=1 W=1 / x = 0 / isolate A / isolate B / isolate C / Ann writes x = 1 via A / show x";
    assert!(last(each_alone).starts_with("A: 1; B: 0; C: 0"));

    let reasons = |second| all_reasons(&format!("x = 0 / isolate B / {second} / Ann reads x"));
    let replaced = reasons("partition others | C");
    assert!(replaced.contains("B is reconnected with A, Ann."), "{replaced}");
    for line in ["partition A | B | C", "isolate C", "heal / isolate C"] {
        assert!(!reasons(line).contains("reconnected"), "{line}");
    }
}
