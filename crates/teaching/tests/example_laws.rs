//! Random texts: each is either run or refused with the error's location, and none makes the program panic.

use proptest::prelude::*;
use proptest::sample::{Index, select};
use ringside_lab::answers::holdings_of;
use ringside_lab::{Lab, NodeId};
use ringside_teaching::example::{
    EventDiagram, Script, Suggestion, TextbookHistory, looks_like_example, normalized, statement_of,
};
use ringside_test_size::large_size;

use crate::examples::{answers_in, blocks, compile};
use crate::suggestions::assert_is_harmless;

const WORDS: &str = "title format nodes ring with partition heal crash restart wipe join leave clock deliver hints sync wait \
    show clocks meanwhile Ann Ben writes reads deletes retries via only from lost late to reply on at and A B C D x y N R W = = , | ? # \" \
    “ [ ] 0 1 3 64 65536 99999999999 -1min 1s read repair sloppy quorum P1: W(x)a R(x)NIL ( ) : initially éİ 😀 \u{a0} > - \
    -> |--Wx1--| |- Rx1 P2: a b -7 node goes down the {A,B} [ others quorum";

const SETUPS: [&str; 9] = [
    "x = 0",
    "x on B C D",
    "R=1 W=1",
    "with read repair",
    "with sloppy quorum",
    "with hints at the coordinator",
    "with last write wins",
    "with linearizable registers",
    "with tombstones kept for 1s",
];

const ACTIONS: [&str; 29] = [
    "Ann writes x = 1",
    "Ben writes x = 2 via B",
    "Ann writes x = 3, lost to B",
    "Cy writes x = 4, late to B C",
    "Ben writes x = 5, reply lost",
    "Cy deletes x, W=1",
    "Ann reads x",
    "Ben reads x only from C",
    "Cy reads x via A, R=3 ?",
    "meanwhile Cy reads y",
    "meanwhile crash D",
    "Ben retries",
    "partition A B | C D Ben",
    "heal",
    "isolate node C",
    "Ann writes x = 6, only to B -> ok",
    "then B comes back",
    "crash B",
    "restart B",
    "wipe C",
    "join E",
    "leave A",
    "clock Ann -5s",
    "deliver",
    "deliver hints",
    "sync B C",
    "wait 2s",
    "N=2 R=1 W=1",
    "show x with clocks",
];

fn word() -> impl Strategy<Value = &'static str> {
    select(WORDS.split(' ').chain(["\n", "\n", "\r", ""]).collect::<Vec<_>>())
}

/// An example of the manual in which a few words are replaced.
fn mistyped() -> impl Strategy<Value = String> {
    (select(blocks("ringside")), prop::collection::vec((any::<Index>(), word()), 1..3)).prop_map(
        |(text, changes)| {
            let statements: Vec<String> = text.lines().map(statement_of).collect();
            let text = statements.join(" \n ");
            let mut words: Vec<&str> = text.split(' ').collect();
            for (index, word) in changes {
                *index.get_mut(&mut words) = word;
            }
            words.join(" ")
        },
    )
}

#[test]
fn a_correction_keeps_a_quoted_word_apart_from_its_neighbours() {
    let error = compile("Ann reads x, R=\"9\"via A").expect_err("a quorum that is too large");
    assert_eq!(error.suggestion, Suggestion::Correction("Ann reads x, R=3 via A".to_owned()));
}

fn assert_is_run_or_refused(text: &str) {
    looks_like_example(text);
    let normalized = normalized(text);
    let lines: Vec<&str> = normalized.split('\n').collect();
    for error in
        [TextbookHistory::parse(text).err(), EventDiagram::parse(text).err()].iter().flatten()
    {
        assert!((1..=lines.len()).contains(&(error.line as usize)), "{error}");
    }
    match compile(text) {
        Ok(scenario) => assert!(answers_in(scenario).iter().all(|answer| answer.line.is_some())),
        Err(error) => {
            assert!((1..=lines.len()).contains(&(error.line as usize)), "{error}");
            if let Suggestion::Correction(line) = &error.suggestion {
                assert_ne!(line, lines[error.line as usize - 1], "{error}");
                assert!(Script::parse(line).is_ok(), "{error}");
            }
            assert_is_harmless(&normalized, &error);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(large_size(100, 400, 2_000)))]

    #[test]
    fn any_characters_are_run_or_refused(text in "(?s).{0,60}") {
        assert_is_run_or_refused(&text);
    }

    #[test]
    fn words_of_the_format_in_any_order_are_run_or_refused(words in prop::collection::vec(word(), 0..9), gap in select(vec![" ", " ", ""])) {
        assert_is_run_or_refused(&words.join(gap));
    }

    #[test]
    fn a_mistyped_example_is_run_or_refused(text in mistyped()) {
        assert_is_run_or_refused(&text);
    }

    #[test]
    fn valid_lines_in_any_order_are_run_or_refused(
        setup in prop::sample::subsequence(&SETUPS[..], 0..4),
        actions in prop::collection::vec(select(&ACTIONS[..]), 0..7),
    ) {
        assert_is_run_or_refused(&[&["nodes A B C D"], &setup[..], &actions[..]].concat().join("\n"));
    }
}

proptest! {
    #[test]
    fn every_placed_key_is_where_its_line_says(
        orders in prop::collection::vec(Just(vec![0, 1, 2, 3, 4]).prop_shuffle(), 2..=5),
        node_count in 4..=5_u16,
    ) {
        let mut lines = vec![format!("nodes {node_count}"), "Ann writes x = 1".to_owned()];
        let mut expected = Vec::new();
        for (order, key) in orders.into_iter().zip(["x", "y", "cart", "k1", "row"]) {
            let replicas: Vec<NodeId> = order.into_iter().filter(|node| *node < node_count).take(3).map(NodeId).collect();
            lines.insert(lines.len() - 1, format!("{key} on {} {} {}", replicas[0], replicas[1], replicas[2]));
            expected.push((key, replicas));
        }
        let lab = Lab::open(compile(&lines.join("\n")).expect("valid")).expect("valid");
        for (key, replicas) in expected {
            prop_assert_eq!(holdings_of(&lab, key).replicas, replicas, "{}", key);
        }
    }
}
