//! Everyday wordings, and answers that a line expects.

use ringside_teaching::example::{
    Script, TextKind, TextbookHistory, statement_without_answer, with_stored_partitions,
};

use crate::examples::{answers_in, compile};

const SETUP: &str = "x = 0\nlikes is a counter\ncart is a set\n";

#[test]
fn an_everyday_wording_is_the_same_run_as_the_form_of_the_manual() {
    for (typed, form) in [
        ("B crashes", "crash B"),
        ("node B goes down", "crash B"),
        ("Servers A and C are down.", "crash A C"),
        ("then kill server C # a comment", "crash C"),
        ("crash node B", "crash B"),
        ("crash B\nB comes back again", "restart B"),
        ("B loses its disk", "wipe B"),
        ("add node D", "join D"),
        ("remove C from the cluster", "leave C"),
        ("A and B sync", "sync A B"),
        ("compare the Merkle trees of A and C", "sync A C"),
        ("forget node C", "leave C"),
        ("C is partitioned from A and B", "partition A B | C"),
        ("B is disconnected", "isolate B"),
        ("isolate node C from the rest", "isolate C"),
        ("partition C", "partition others | C"),
        ("the network recovers", "heal"),
        ("partition {A, B} {C}", "partition A B | C"),
        ("heal the partition", "heal"),
        ("A's clock is 5 seconds fast", "clock A +5 seconds"),
        ("replication factor 3", "N=3"),
        ("set W to 3", "W=3"),
        ("read repair on", "with read repair"),
        ("last write wins", "with last write wins"),
        ("Ann writes x = 2 with W=1, lost to B", "Ann writes x = 2, W=1, lost to B"),
        ("Ann reads x at QUORUM ?", "Ann reads x, R=quorum"),
        ("Ann writes x = 2 with consistency ALL", "Ann writes x = 2, W=all"),
        ("Ann reads x from node B and node C", "Ann reads x from B and C"),
        ("client 1 writes x = 5", "client1 writes x = 5"),
        ("Ann writes x = 2 but only B gets it", "Ann writes x = 2, only to B"),
        ("Ann writes x = 2, but C misses it", "Ann writes x = 2, lost to C"),
        ("Ann increments likes by 2 via A", "Ann adds 2 to likes via A"),
        ("Ann deletes milk from the cart", "Ann removes milk from cart"),
        ("heal\nAt the same time, Ben reads x", "meanwhile Ben reads x"),
        ("Ann reads x = 0", "Ann reads x -> 0"),
    ] {
        let text = format!("{SETUP}{typed}");
        let readings = Script::parse(&text).expect(typed).readings();
        let reading = readings.last().map(|(_, reading)| reading.trim_end_matches(" ?"));
        assert_eq!(reading, Some(form), "{typed}");
        let (earlier, _) = text.rsplit_once('\n').expect("several lines");
        let plain = format!("{earlier}\n{form}");
        assert_eq!(Script::parse(&plain).expect(form).readings(), [], "{form}");
        assert_eq!(compile(&text).expect(typed).events, compile(&plain).expect(form).events);
    }
}

#[test]
fn the_short_forms_mean_their_numbers_and_lists() {
    let events = |line: &str| compile(&format!("N=5\n{line}")).expect(line).events;
    for (short, long) in [
        ("Ann reads x, R=quorum", "Ann reads x, R=3"),
        ("Ann writes x = 1, W=all", "Ann writes x = 1, W=5"),
        (
            "x on A B C D E\nAnn writes x = 1, only to B C",
            "x on A B C D E\nAnn writes x = 1, lost to A D E",
        ),
        ("partition others | C", "partition A B D E | C"),
    ] {
        assert_eq!(events(short), events(long), "{short}");
    }
}

#[test]
fn a_wording_with_two_meanings_is_refused_with_both() {
    for (typed, meanings) in [
        ("Ann reads x at A", "“Ann reads x via A” or “Ann reads x from A”"),
        ("Ann writes x = 1 at node A", "“Ann writes x = 1 via A” or “Ann writes x = 1, only to A”"),
        ("B is unreachable", "“crash B” or “isolate B”"),
        ("remove C", "“leave C” or “Ann deletes C”"),
    ] {
        let error = compile(typed).expect_err(typed);
        assert!(error.reason.contains(meanings), "{typed}: {error}");
    }
}

#[test]
fn a_valid_text_is_never_rewritten() {
    for text in [
        "nodes node B\ncrash node B",
        "nodes the others\npartition others | the",
        "nodes A -> ok\nAnn writes x = 1, lost to A -> ok",
        "cart is a set with node B",
        "enable read repair",
        "Ann writes x = ->",
        "Ann writes again = now",
    ] {
        assert_eq!(Script::parse(text).expect(text).readings(), [], "{text}");
        compile(text).expect(text);
    }
}

#[test]
fn a_wording_never_drops_a_part_of_a_value_or_a_negation() {
    for line in [
        "Ann writes x = server B",
        "B is not down",
        "read repair off",
        "add milk",
        "= 5",
        "Ann writes x to node B",
    ] {
        assert!(compile(&format!("{SETUP}{line}")).is_err(), "{line}");
    }
}

#[test]
fn an_error_in_a_rewritten_line_shows_the_reading() {
    let error = compile("Z goes down").expect_err("no such node");
    assert!(
        error.reason.starts_with("The line is read as “crash Z”. There is no such node"),
        "{error}"
    );
}

#[test]
fn an_expected_answer_is_compared_with_that_of_the_store() {
    let lines = [
        ("Ann reads x -> nothing", true),
        ("Ann writes x = 1 -> ok", true),
        ("Ben writes x = 2 -> fails", false),
        ("Cy reads x -> 2 and 1 ?", true),
        ("Cy reads x with R=1 ? → 2", false),
        ("Cy writes x = 3, lost to A B -> failed", true),
        ("Cy retries -> unknown", false),
    ];
    let text = lines.map(|(line, _)| line).join("\n");
    let mut answers = answers_in(compile(&text).expect("it is valid"));
    let expectations = Script::parse(&text).expect("it is valid").review(&mut answers);
    let found: Vec<bool> = expectations.iter().map(|expectation| expectation.is_met).collect();
    assert_eq!(found, lines.map(|(_, is_met)| is_met));
    assert!(answers[4].reason.starts_with("This differs from the expected answer, 2."));
    assert_eq!(statement_without_answer("Cy reads x -> 2 # why"), "Cy reads x");
    assert_eq!(statement_without_answer("b -> c"), "b -> c");
    for line in ["Ann writes x = 1 -> 1", "show x -> 1", "Ann reads x ->"] {
        assert!(compile(line).is_err(), "{line}");
    }
}

#[test]
fn a_line_that_is_not_understood_gets_the_advice_for_its_topic() {
    for (line, advice) in [
        ("A can't talk to B", "A single link cannot be cut. For example: partition A B | C"),
        ("B hands its hints to A", "For example: deliver hints"),
        ("A syncs to B", "always goes both ways"),
        ("Ann writes x = 2, the ack from B is lost", "not the answer of one replica"),
        ("Ann writes x = 2 with timestamp 100", "You cannot type the timestamp"),
        ("which nodes have v1?", "For example: show x"),
        ("blah blah", "This line is not understood"),
    ] {
        let error = compile(line).expect_err(line).to_string();
        assert!(error.contains(advice), "{line}: {error}");
    }
}

#[test]
fn a_first_attempt_is_answered_with_the_line_that_works() {
    for (typed, advice) in [
        ("5 nodes, N=3, R=2, W=2", "Type “nodes 5”, and below it “N=3, R=2, W=2”."),
        ("3 nodes: a, b, c", "“nodes a b c”"),
        ("nodes 5\ncrash B C\nforget B and C", "Type “leave B”, and below it “leave C”."),
        ("nodes A at 10,000, B at 25,000", "thousands. Try: nodes A at 10000, B at 25000"),
        (
            "with tombstones kept for 864,000 seconds",
            "Try: with tombstones kept for 864000 seconds",
        ),
        ("c is a counter\nAnn adds 1,000 to c", "Try: Ann adds 1000 to c"),
        ("c is a counter\nAnn adds -5 to c", "For example: Ann subtracts 5 from c"),
        ("P1: send m1\nP2: receive m1", "“P1: send(m1)”"),
    ] {
        let error = Script::parse(typed).and_then(|script| script.compile("")).expect_err(typed);
        assert!(error.to_string().contains(advice), "{typed}: {error}");
    }
    let warnings = Script::parse("RF=5\nAnn writes x = 1").expect("valid").warnings();
    assert!(warnings[0].message().ends_with("type “RF 5”."), "{warnings:?}");
    let events = |text| compile(text).expect(text).events;
    assert_eq!(events("wait 2 weeks\nAnn reads x"), events("wait 14 days\nAnn reads x"));
    assert_eq!(events("servers A B C\nAnn reads x"), events("nodes A B C\nAnn reads x"));
}

#[test]
fn a_history_takes_other_notations_and_words_for_nil() {
    let history = |text: &str| {
        assert_eq!(TextKind::of(text), TextKind::History, "{text}");
        TextbookHistory::parse(text).expect(text).record
    };
    let plain = history("A: W(r)1\nB: R(r)NIL R(r)1");
    for text in [
        "A: r.write(1)\nB: r.read() -> null r.read(1)",
        "A: W(r)1\nB: nil = R(r), 1 = R(r)",
        "A: W(r)1\nB: R(r)nothing R(r)1",
        "A: W(r)1\nB: R(r)None R(r)1",
    ] {
        assert_eq!(history(text), plain, "{text}");
    }
    assert_ne!(history("A: W(r)none\nB: R(r)none"), history("A: W(r)none\nB: R(r)NIL"));
}

#[test]
fn a_stored_run_in_which_isolate_replaced_a_partition_keeps_that_meaning() {
    let mut stored = compile("isolate B\npartition others | C\nheal\nisolate A").expect("valid");
    let text = "isolate B\nC is disconnected # now\nheal\nisolate A";
    text.clone_into(&mut stored.example.as_mut().expect("an example").text);
    let kept = with_stored_partitions(&stored);
    assert_eq!(kept, "isolate B\npartition others | C # now\nheal\nisolate A");
    assert_eq!(compile(&kept).expect("valid").events, stored.events);
}

#[test]
fn advice_is_about_the_real_mistake() {
    let error = compile("nodes A at 5 and 9, B at 20, A at 45").expect_err("A is listed twice");
    assert!(error.to_string().contains("nodes A at 5 and 9 and 45"), "{error}");

    let history = "P1:\n  W(x)1\n  W(y)1\nP2:\n  R(y)1\n  R(x)0";
    assert_eq!(TextKind::of(history), TextKind::History);
    let error = TextbookHistory::parse(history).expect_err("the operations have no process");
    assert!(error.reason.contains("has all operations of that process"), "{error}");

    let warnings = |text| Script::parse(text).expect("valid").warnings();
    let found = format!("{:?}", warnings("nodes A B C\nA = 40\nshow k"));
    assert!(found.contains("“nodes A at 40”"), "{found}");
    assert_eq!(warnings("nodes A B C\nA = 10\nAnn reads A"), []);
}
