//! A typed text means what its author meant, or gets a warning or an error.

use std::assert_matches;

use proptest::prelude::*;
use proptest::sample::select;
use ringside_teaching::example::{
    EventDiagram, STARTERS, Script, TextKind, TextbookHistory, TypedPuzzle, Warning,
};

use crate::examples::{blocks, compile, last, verdicts};

/// Returns the warnings for lines that are separated by slashes.
fn warnings(lines: &str) -> Vec<String> {
    let text = lines.replace(" / ", "\n");
    let warnings = match TextKind::of(&text) {
        TextKind::Puzzle => TypedPuzzle::parse(&text).expect(lines).warnings,
        TextKind::History => TextbookHistory::parse(&text).expect(lines).warnings,
        TextKind::Script => Script::parse(&text).expect(lines).warnings(),
        TextKind::Diagram => EventDiagram::parse(&text).expect(lines).warnings(),
    };
    warnings.iter().map(Warning::message).collect()
}

/// Returns a history's operations, without their line numbers.
fn operations(text: &str) -> impl PartialEq + std::fmt::Debug + use<> {
    assert!(TextbookHistory::looks_like_history(text), "{text}");
    TextbookHistory::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}")).record.history
}

#[test]
fn the_other_lines_show_which_word_of_a_write_is_the_key() {
    for (lines, value) in [
        ("x = 0 / Alice writes 5 to x / Bob reads x", "5"),
        ("Alice puts blue to X via A / Bob reads x", "blue"),
        ("Alice writes w to x / Bob reads x", "w"),
        ("Alice writes x to v1 / Bob reads x", "v1"),
        ("Alice writes 5 to x / Bob reads 5", "x"),
        ("Alice sets 5 to x / Bob reads x / Bob reads 5", "x"),
    ] {
        assert_eq!(last(lines), format!("{value} | "), "{lines}");
    }
    let events = |text: &str| compile(text).expect(text).events;
    assert_eq!(
        events("Ann writes -5 to x\nAnn writes five to x"),
        events("Ann writes x = -5\nAnn writes x = five")
    );
    let error = compile("Ann writes 5 to n").expect_err("N is not a key");
    assert_eq!(error.word, "n");
}

#[test]
fn a_write_that_fits_both_readings_is_refused_with_both() {
    for (text, readings) in [
        ("Ann writes milk to cart", ["Ann writes cart = milk", "Ann writes milk = cart"]),
        ("x = 0\ny = 0\nAnn writes x to y via A", ["writes y = x via A", "writes x = y via A"]),
    ] {
        let reason = compile(text).expect_err(text).reason;
        assert!(readings.iter().all(|reading| reason.contains(reading)), "{reason}");
    }
}

#[test]
fn a_line_that_probably_means_something_else_gets_a_warning() {
    for (lines, expected) in [
        ("x = 0 / Ann writes x to B", "line 2, at “B”: This word is not read as a node"),
        ("Ann writes colour = red / Ben reads color", "line 2, at “color”: Nobody writes this key"),
        (
            "price = 10 / Ann writes prcie = 12 / Ben reads price",
            "line 2, at “prcie”: This is another key than “price”",
        ),
        (
            "price = 10 / Ann writes prcie = 12",
            "line 2, at “prcie”: This is another key than “price”",
        ),
        (
            "price = 10 / Ann reads price / Ben reads prce",
            "line 3, at “prce”: This is another key than “price”",
        ),
        ("Ann writes lang = C#", "line 1, at “C”: The # after this word"),
        ("x = 1 / Ann writes x = x+1", "line 2, at “x+1”: This value is stored as text"),
        ("enable read repair", "line 1, at “enable”: This word is read as the name of a person"),
        ("nodes A and C are down", "line 1, at “are”: This word is read as the name of a node"),
        ("cart = {milk, eggs}", "line 1, at “{milk, eggs}”: This is read as one ordinary value"),
        (
            "clock Ben -1min / Ben writes x = 1 via B",
            "line 1, at “Ben”: This clock stamps no write",
        ),
        ("clock B -1min / Ben writes x = 1", "line 1, at “B”: This clock stamps no write"),
        ("Ben writes x = 1 / clock Ben -1min", "line 2, at “Ben”: This clock stamps no write"),
        ("RF = 3", "line 1, at “RF”: This word is read as a key"),
        ("show B", "line 1, at “B”: This word is read as a key"),
        ("Ben reads x->1", "line 1, at “x->1”: An arrow needs a space"),
        ("nodes 3 servers", "line 1, at “3”: This number is read as the name"),
        ("P1: W(flag)1 / P2: R(falg)1", "line 2, at “falg”: Nobody writes this key"),
        ("P1: W(x)a / P2: R(x)A", "line 2, at “A”: Nobody writes this value"),
        ("P1: W(x)a#1 R(x)b", "line 1, at “W(x)a”: The # after this word"),
    ] {
        let found = warnings(lines);
        assert!(found.len() == 1 && found[0].starts_with(expected), "{lines}: {found:?}");
    }
}

#[test]
fn a_number_that_may_have_a_separator_for_thousands_gets_a_warning() {
    for separator in [",", " ", "\u{a0}", "\u{202f}"] {
        for line in [
            "nodes A at 1_200, B at 2_500",
            "nodes 1 at -1_200, 2 at 5",
            "nodes 1_000",
            "nodes A at 1, B at 2 / join C at 1_200_000",
            "cart is a set with 1_200",
        ] {
            let found = warnings(&line.replace('_', separator));
            assert!(found[0].contains("read as the two numbers"), "{line}: {found:?}");
        }
    }
    for (lines, words) in [
        ("x = 1200 / Ann reads x -> 1,200", "read as the two numbers"),
        ("wait 1.200 s", "decimal point"),
        ("clock A -1.200ms / Ann writes x = 1 via A", "decimal point"),
        ("with tombstones kept for 86.400 s", "decimal point"),
        ("wait 1 30 s", "joined"),
    ] {
        assert!(warnings(lines).iter().any(|warning| warning.contains(words)), "{lines}");
    }
    for lines in [
        "nodes A at 1, 200, B at 2 and 500",
        "nodes A at 10 20, B at 1200 300",
        "nodes 40 at 40 120 at 120 / crash 40 120",
        "wait 1 200 s / wait 0.125 s / wait 1.5 s",
        "nodes 1 at 1, 2 at 2 / clock 1 5 s / Ann writes x = v via 1",
    ] {
        assert_eq!(warnings(lines), [""; 0], "{lines}");
    }
}

#[test]
fn the_advice_for_an_operators_cure_works() {
    let error = |text: &str| compile(text).expect_err(text).to_string();
    for line in ["nodetool repair", "repair C"] {
        assert!(error(line).contains("sync A C"), "{line}");
    }
    assert!(
        error("nodes 4\nrack 1: A B").contains("Racks, zones and data centres need a scenario")
    );
    let token = "85070591730234615865843651857942052864";
    assert!(error(&format!("nodes A at 0, B at {token}")).contains("and 9223372036854775807"));
    for cure in ["restart C", "wipe C"] {
        assert_eq!(
            last(&format!("nodes 4 / x = 1 / crash C / {cure} / leave C / Ann reads x")),
            "1 | "
        );
    }
}

#[test]
fn the_advice_for_a_position_or_a_removal_is_about_that() {
    for (text, advice) in [
        ("ring 360\nnodes A at 200.5, B at 290.7", "nodes A at 10, B at 40"),
        ("ring 360\nnodes A B C\njoin D at 0.5", "join F at 25"),
        ("nodes S1 S2\nS2 removes S1", "“leave S1”"),
    ] {
        let error = compile(text).expect_err(text).to_string();
        assert!(error.contains(advice), "{error}");
    }
}

#[test]
fn blocking_read_repair_waits_only_for_a_reads_own_r() {
    for lines in [
        "Ann writes x = new, lost to C / Ben reads x only from C at ONE",
        "crash A / crash B / Ben reads x, R=1",
    ] {
        let answer = last(&format!("with blocking read repair / x = old / {lines}"));
        assert!(answer.starts_with("old | "), "{lines}: {answer}");
    }
    let larger = "with blocking read repair / R=1 / x = old / Ann writes x = new, lost to C / Ben reads x, R=3 / Cy reads x only from C";
    assert!(last(larger).starts_with("new | "), "{}", last(larger));
}

#[test]
fn an_answer_says_where_cassandra_differs() {
    let hints = "with hints at the coordinator, last write wins, tombstones kept for 1min / x = old / crash C / Ann writes x = new via A";
    let read = "restart C / deliver hints / Ben reads x only from C, R=1";
    let deleted =
        "restart C / Ann deletes x via B, W=3 / wait 5min / deliver hints / Ben reads x, R=3";
    let tie = "with last write wins / Ann writes x = pear via A / meanwhile Ben writes x = apple via B / Cy reads x";
    for (lines, expected) in [
        (format!("{hints} / wait 4h / {read}"), "The hint for C had expired"),
        (
            format!("{hints} / wait 4h / Ann writes x = newer via A / {read}"),
            "No hint was kept for C",
        ),
        (format!("{hints} / {deleted}"), "A hint has brought the value back"),
        (tie.to_owned(), "Cassandra would keep the larger value"),
    ] {
        assert!(last(&lines).contains(expected), "{}", last(&lines));
    }
    assert_eq!(last(&format!("{hints} / wait 10min / {read}")), "new | ");
}

#[test]
fn clear_texts_get_no_warning() {
    let others = [
        "Alice writes 5 to x",
        "Alice sets x to 5",
        "Ann writes 5 to A / Ben reads A",
        "Ann writes lang = \"C#\"# a comment",
        "Ann reads x",
        "nodes 1 2 3",
        "Ben writes x = 1, reply lost / clock Ben -1min / Ben retries",
        "P1: W(x)0 R(y)0",
    ];
    for text in STARTERS.iter().map(|starter| starter.text).chain(blocks("ringside")).chain(others)
    {
        assert_eq!(warnings(text), Vec::<String>::new(), "{text}");
    }
}

#[test]
fn the_initial_value_of_a_history_has_several_spellings() {
    for first in ["Initially: x=0, y=0", "Initial values: X = Y = 0", "initially, x=0 y=0"] {
        let text = format!("{first}\nP1: W(x)1 R(Y)0\nP2: W(y)1 R(X)0");
        assert!(TextbookHistory::looks_like_history(&text), "{first}");
        assert_eq!(verdicts(&text), "sequential no, causal yes", "{first}");
    }
    assert_eq!(verdicts("Init: W(x)1\nP1: R(x)1"), "sequential yes, causal yes");
}

#[test]
fn a_dash_or_a_point_inside_a_value_is_part_of_it() {
    for (written, read) in [("-1", "1"), ("a-b", "a"), ("1.5", "1")] {
        let text = format!("P1: W(x){written}\nP2: R(x){read}");
        assert_eq!(verdicts(&text), "sequential no, causal no", "{text}");
    }
    assert_eq!(operations("P1: W(x)\u{2212}1 R(x)->-1"), operations("P1: W(x,-1) R(x:=-1)"));
}

#[test]
fn a_history_that_cannot_be_read_with_certainty_is_refused_at_its_line() {
    for (text, line) in [
        ("P1: W(x)1\nP2: R(x)?", 2),
        ("P1: W(x)---- R(x)1", 1),
        ("P1: W(x)a->b", 1),
        ("initially x=1 y=0\nP1: R(x)0", 1),
        ("Exercise 3\nP1: W(x)1", 1),
    ] {
        assert!(TextbookHistory::looks_like_history(text), "{text}");
        assert_eq!(TextbookHistory::parse(text).expect_err(text).line, line, "{text}");
    }
}

#[test]
fn waits_that_are_too_long_are_refused_before_anything_runs() {
    // If the example were run, `restart A` would be refused first.
    let waits = "wait 30 days\n".repeat(20);
    let error = compile(&format!("nodes 100\nwith hinted handoff\nrestart A\n{waits}"))
        .expect_err("too much gossip");
    assert!(error.line == 9 && error.reason.contains("gossip"), "{error}");
    let error = compile(&format!("restart A\n{}", "wait 30 days\n".repeat(40))).expect_err("days");
    assert!(error.line == 35 && error.reason.contains("1,000 days"), "{error}");
    compile(&"wait 30 days\n".repeat(33)).expect("990 days");
    compile("with hinted handoff\ncrash A B C\nwait 30 days").expect("nobody gossips");
}

/// An operation of a history: its verb, key and value, whether its key is capitalised, and the marks after it.
type MarkedOperation = (&'static str, &'static str, &'static str, bool, &'static str);

fn marked_operation() -> impl Strategy<Value = MarkedOperation> {
    let marks = [" ", "? ", "-", "-----", " -- ", "->", " --> ", "→", "─", " · ", "... "];
    (
        select(vec!["W", "R"]),
        select(vec!["x", "flag"]),
        select(vec!["0", "1", "-1", "a", "a-b", "1.5", "NIL"]),
        any::<bool>(),
        select(marks.to_vec()),
    )
}

proptest! {
    #[test]
    fn marks_and_the_letter_case_of_keys_do_not_change_a_history(
        processes in prop::collection::vec(prop::collection::vec(marked_operation(), 1..4), 1..4),
    ) {
        // The first line fixes the spelling of both keys.
        let mut plain = vec!["P0: W(x)7 W(flag)7".to_owned()];
        let mut marked = plain.clone();
        for (process, number) in processes.iter().zip(1..) {
            let mut plain_line = vec![format!("P{number}:")];
            let mut marked_line = vec![format!("P{number}: --")];
            for (verb, key, value, is_capitalised, marks) in process {
                plain_line.push(format!("{verb}({key}){value}"));
                let key = if *is_capitalised { key.to_uppercase() } else { (*key).to_owned() };
                marked_line.push(format!("{verb}({key}){value}{marks}"));
            }
            plain.push(plain_line.join(" "));
            marked.push(marked_line.concat());
        }
        prop_assert_eq!(operations(&marked.join("\n")), operations(&plain.join("\n")));
    }

    #[test]
    fn a_write_with_to_is_the_write_with_an_equals_sign_if_its_key_is_read(
        key in select(vec!["x", "cart", "7"]),
        value in select(vec!["5", "-1", "v1", "\"a b\"", "[a, b]"]),
        is_value_first in any::<bool>(),
    ) {
        let events = |write: String| {
            compile(&format!("Ann writes {write}, lost to A\nBen reads {key}")).expect(&write).events
        };
        let write = if is_value_first { format!("{value} to {key}") } else { format!("{key} to {value}") };
        prop_assert_eq!(events(write), events(format!("{key} = {value}")));
    }
}

#[test]
fn a_doubtful_line_keeps_its_meaning_and_the_warning_has_the_line_to_type() {
    for (doubtful, advice, corrected) in [
        (
            "N=1 / x = v0 / N=3 / show x",
            "Ann writes x = v0",
            "N=1 / Ann writes x = v0 / N=3 / show x",
        ),
        (
            "nodes A at 10, B at 70 / show 55",
            "55 at 55",
            "nodes A at 10, B at 70 / 55 at 55 / show 55",
        ),
        ("nodes 12, 40 / show x", "nodes 12 at 12, 40 at 40", "nodes 12 at 12, 40 at 40 / show x"),
        (
            "P: send1 send2 / Q: recv2 b / send1 and b?",
            "send2 -> recv2",
            "P: send1 send2 / Q: recv2 b / send2 -> recv2",
        ),
        (
            "P: send(m) / Q: recv(n)",
            "send(m) -> recv(n)",
            "P: send(m) / Q: recv(n) / send(m) -> recv(n)",
        ),
    ] {
        let found = warnings(doubtful);
        assert_matches!(&found[..], [only] if only.contains(advice), "{doubtful}: {found:?}");
        assert_eq!(warnings(corrected), [""; 0], "{corrected}");
    }
    assert_eq!(warnings("nodes 1 2 3 / N=3 / N=3 R=1 / show 55"), [""; 0]);
}

#[test]
fn a_refusal_says_what_to_do_instead() {
    for (lines, advice) in [
        ("Ann writes x = 1 at t=20", "You cannot type the timestamp"),
        ("x = 1 on A", "only to A"),
        ("Ann writes x = 1, y = 2", "Each write needs a line of its own"),
        ("replicas A, B, C, D / show x", "Try: nodes A, B, C, D"),
        ("ring 4294967296 / nodes A at 0, B at 900", "1 to 1000000000 positions"),
        ("nodes 12, 40 / x at 20", "nodes 12 at 12, 40 at 40"),
        ("nodes 4 / x = v / crash D / leave C", "restart D"),
        ("P1: W x,1 / P2: R x,1", "P1: W(x)a R(x)b"),
        ("A: <--W(x)1--> / B: <--R(x)0-->", "A bar needs a | at each end"),
    ] {
        let text = lines.replace(" / ", "\n");
        let error = match TextKind::of(&text) {
            TextKind::History => TextbookHistory::parse(&text).expect_err(lines),
            _ => compile(&text).expect_err(lines),
        };
        assert!(error.to_string().contains(advice), "{lines}: {error}");
    }
}

#[test]
fn the_notations_of_lecture_notes_mean_the_same_as_the_manual() {
    assert_eq!(operations("P1: put(x,1)\nP2: get(x)->1"), operations("P1: W(x)1\nP2: R(x)1"));
    assert_eq!(
        operations("|-Wx4-|  |-Wx5-|\n                   |-Rx4-|"),
        operations("P1: |-Wx4-|  |-Wx5-|\nP2:                    |-Rx4-|")
    );
    assert_eq!(last("replicas P, Q, S / x = 1 / show x"), last("nodes P Q S / x = 1 / show x"));
}

#[test]
fn a_tie_break_names_the_value_that_it_drops() {
    let answer =
        last("with lww / Ann writes x = b via A / meanwhile Ben writes x = a via B / Cy reads x");
    assert!(
        answer.starts_with("a | ")
            && answer.ends_with("write of b is lost. Cassandra would keep the larger value."),
        "{answer}"
    );
}

/// Returns how a text was read and answered, or `None` after a warning or a refusal.
fn silent_answer(text: &str) -> Option<String> {
    match TextKind::of(text) {
        TextKind::Script => {
            let script = Script::parse(text).ok().filter(|script| script.warnings().is_empty())?;
            let scenario = script.compile("").ok()?.scenario;
            Some(format!("{} {:?}", script.summary(&scenario), scenario.events))
        }
        TextKind::Puzzle => TypedPuzzle::parse(text)
            .ok()
            .filter(|typed| typed.warnings.is_empty())
            .map(|typed| format!("{} {:?}", typed.summary, typed.puzzle.requests())),
        TextKind::Diagram => EventDiagram::parse(text)
            .ok()
            .filter(|typed| typed.warnings().is_empty())
            .map(|typed| format!("{} {:?}", typed.summary(), typed.events)),
        TextKind::History => TextbookHistory::parse(text)
            .ok()
            .filter(|typed| typed.warnings.is_empty())
            .map(|typed| format!("{} {:?}", typed.summary, typed.record.history)),
    }
}

#[test]
fn a_remark_a_quote_a_label_or_a_range_never_changes_an_answer_silently() {
    let samples = STARTERS.iter().map(|starter| starter.text).chain(blocks("ringside"));
    let mut misread = Vec::new();
    for sample in samples.step_by(ringside_test_size::large_size(12, 7, 1)) {
        let answer = silent_answer(sample).expect(sample);
        for (at, _) in sample.match_indices([' ', '\n']) {
            for extra in ["(local)", "[see above]", "\"local\"", "Note:", "P-T", "n1..n5"] {
                let (before, after) = sample.split_at(at);
                // Quotes are the way to give a set any member.
                if extra.starts_with('"')
                    && before.lines().last().is_some_and(|line| line.contains("is a set"))
                {
                    continue;
                }
                let texts = [
                    format!("{before} {extra}{after}"),
                    format!("{before}{}{extra} {}", &after[..1], &after[1..]),
                ];
                // A value in brackets is any text, so the words must arrive in that value, and change nothing else.
                let expected = match before.rsplit_once("= [") {
                    Some((_, start)) if !start.contains(']') => answer.replace(
                        &format!("[{start}"),
                        &format!("[{start} {}", extra.escape_debug()),
                    ),
                    _ => answer.clone(),
                };
                misread.extend(
                    texts
                        .into_iter()
                        .filter(|text| silent_answer(text).is_some_and(|other| other != expected)),
                );
            }
        }
    }
    assert!(misread.is_empty(), "{misread:?}");
}

#[test]
fn the_notations_of_exercises_get_a_warning_at_their_word() {
    for (lines, word) in [
        ("P: r (internal), s / Q: t / s -> t", "(internal)"),
        ("P: r, then s / Q: t / s -> t", "then"),
        ("NW = 5 / Ann writes x = 1", "NW"),
        ("gc_grace_seconds = 5 / Ann writes x = 1", "gc_grace_seconds"),
        ("H: w1(x)a w2(x)b", "w2"),
        ("ring 64 / nodes N5 at 5, N14 at 14 / N=1 / show K10", "K10"),
        ("nodes A-E / show x", "A-E"),
        ("P: a b / Q: c d / a -> c / b -> d Note:", "b -> d Note"),
    ] {
        assert!(warnings(lines).concat().contains(&format!("at “{word}”")), "{lines}");
    }
    let plain = "nodes eu-1 eu-2 Zürich\nO’Neil writes user:42 = 1, W=ONE";
    assert!(
        silent_answer(plain)
            .expect(plain)
            .starts_with("Nodes: eu-1, eu-2, Zürich. N=3 R=2 W=2. Keys: user:42. People: O’Neil.")
    );
    assert!(
        compile("Ann writes serial 5").is_err_and(|error| error.reason.contains("A key needs"))
    );
    for level in ["at LOCAL_QUORUM", "at ANY", ", W=LOCAL_ONE"] {
        let error = compile(&format!("Ann writes x = 1 {level}")).expect_err(level);
        assert!(error.reason.contains("supports the levels"), "{error}");
    }
}

#[test]
fn a_key_just_after_a_token_is_not_printed_at_that_token() {
    let scenario =
        compile("ring 16\nnodes A at 2, D at 14, E at 15\nN=1\nshow x").expect("an example");
    let tokens = scenario.placed_tokens().expect("tokens");
    assert_eq!([14.0, 14.1, 15.5].map(|at| tokens.number_at(at / 16.0)), [14, 15, 0].map(Some));
    assert_eq!(tokens.number_at(7.5 / 16.0), Some(7));
}

#[test]
fn a_number_sign_before_a_digit_is_text_in_a_title() {
    for (line, title) in [
        ("title Exercise #3: quorums # a comment", "Exercise #3: quorums"),
        ("title #1 of many", "#1 of many"),
    ] {
        assert_eq!(compile(&format!("{line}\nx = 1")).expect(line).title, title);
    }
}
