//! A suggested line never harms: it is accepted, keeps the names that were typed, and neither turns an action into a
//! setup line nor puts a keyword into quotes.

use proptest::prelude::*;
use proptest::sample::{Index, select};
use ringside_teaching::example::{ExampleError, Script, Suggestion, statement_of};
use ringside_test_size::large_size;

use crate::examples::compile;

/// The names that the generated texts use, or mistake for names.
const NAMES: &str = "A B C D Z Ann Ben Cy Alice Bob Copenhagen";
const KEYWORDS: &str = "with on at via from to lost late reply only and reads writes crash";
/// The words that show that a line is meant as an action.
const ACTION_WORDS: &str = "meanwhile goes down fails crashes writes reads";

const SETUP: &str = "x = 0\n";
const ACTIONS: [&str; 16] = [
    "Alice writes x = 2",
    "Alice writes x = 2 via A, lost to B",
    "Alice reads x from B C",
    "Alice reads x, R=1",
    "write x = 1",
    "meanwhile y = 1",
    "partition A B | C",
    "sync A B",
    "crash B",
    "B crashes",
    "node B fails",
    "node B goes down",
    "join D",
    "heal",
    "clock Bob -1s",
    "show x",
];
const STRAY_WORDS: &str =
    "node the with W=1 N=9 on at to via vai lost and A B D Z Bob Copenhagen down quickly \" ?";

/// Lists the words of a line that are among the space-separated `words`.
fn words_among<'words>(line: &str, words: &'words str) -> Vec<&'words str> {
    let is_in_line =
        |word: &&str| line.split(|letter: char| !letter.is_alphanumeric()).any(|own| own == *word);
    words.split(' ').filter(is_in_line).collect()
}

/// Asserts the property for the error of a text, if the error suggests a correction.
pub(crate) fn assert_is_harmless(text: &str, error: &ExampleError) {
    let Suggestion::Correction(corrected) = &error.suggestion else { return };
    let mut lines: Vec<&str> = text.split('\n').collect();
    let typed = statement_of(std::mem::replace(&mut lines[error.line as usize - 1], corrected));
    if let Err(next) = compile(&lines.join("\n")) {
        assert_ne!(next.line, error.line, "{text}\n{error}\nis refused: {next}");
    }
    let corrected = statement_of(corrected);
    // A read cannot have a value, so its correction drops the word after the equals sign.
    if !error.reason.starts_with("Only a write has a value") {
        let kept_names = words_among(&corrected, NAMES);
        let keeps_names = words_among(&typed, NAMES).iter().all(|name| kept_names.contains(name));
        assert!(keeps_names, "{text}\n{error}\ndrops a name");
    }
    for quoted in corrected.split('"').skip(1).step_by(2) {
        let is_new = !typed.contains(&format!("\"{quoted}\"")) && typed.matches('"').count() < 2;
        assert!(!is_new || words_among(quoted, KEYWORDS).is_empty(), "{text}\n{error}\nquotes");
    }
    let is_setup = compile(&format!("heal\n{corrected}"))
        .is_err_and(|misplaced| misplaced.reason.contains("part of the setup"));
    // In `with last writes wins`, the verb does not make the line an action. In `writes = a b`, it is the name of a key.
    let was_setup = typed.starts_with("with ") || typed.split_whitespace().nth(1) == Some("=");
    let was_action = !words_among(&typed, ACTION_WORDS).is_empty() && !was_setup;
    assert!(!is_setup || !was_action, "{text}\n{error}\nis setup");
}

#[test]
fn a_line_without_a_harmless_correction_gets_a_sample_of_its_form() {
    for (line, sample) in [
        ("node B slowly goes down", "crash C"),
        ("B is soon back", "restart C"),
        ("C is partly partitioned", "partition A B | C"),
        ("Alice writes x = 2 with luck", "Ann writes x = v1 via A, lost to B"),
        ("Alice writes x = 2 A B", "Ann writes x = \"two words\""),
        ("Alice writes x = \"two, lost to A", "Ann writes x = \"two words\""),
        ("Alice writes 5 x", "Ann writes x = v1 via A, lost to B"),
        ("y = 5 on A", "Ann writes x = v1, only to A, W=1"),
        ("y = 1, z = 2", "x = v0"),
        ("meanwhile y = 1", "meanwhile Ann writes x = v1"),
        ("Alice reads x from node Z", "Ann reads x from A B"),
        ("Alice reads x, N=3", "Ann reads x, R=1"),
        ("A writes x = 1", "Ann writes x = v1 via A"),
        ("partition A B | D", "partition A B | C"),
        ("sync A B C", "sync A B"),
        ("read repair twice", "with read repair"),
        ("delete C", "Ann deletes x, lost to B"),
        ("slow C", "Ann writes x = v1, late to B"),
        ("shew C", "show x"),
        ("D crashes", "crash C"),
        ("P says m", "Ann writes x = v1"),
        ("nodes Copenhagen Oslo", "nodes A B C"),
    ] {
        let error = compile(&format!("{SETUP}{line}")).expect_err(line);
        assert_eq!(error.suggestion, Suggestion::Sample(sample.to_owned()), "{line}");
        assert!(Script::parse(sample).is_ok(), "{sample}");
    }
}

#[test]
fn a_harmless_correction_is_offered_whatever_mistakes_other_lines_have() {
    for (text, corrected) in [
        ("crahs B", "crash B"),
        ("heal please", "heal"),
        ("node A B C D\nAnn reads x via D", "nodes A B C D"),
        ("write x = 1", "Ann writes x = 1"),
        ("Ann writes x = hello world via A", "Ann writes x = \"hello world\" via A"),
        ("clok Ben -1s\nBen reads x", "clock Ben -1s"),
        ("Ann raeds x\nBen wirtes x = 1", "Ann reads x"),
        ("crash Z\nAnn raeds x\nA reads x", "Ann reads x"),
    ] {
        let error = compile(text).expect_err(text);
        assert_eq!(error.suggestion, Suggestion::Correction(corrected.to_owned()), "{text}");
    }
}

#[test]
fn a_clock_of_an_unknown_name_explains_both_meanings() {
    let error = compile("clock Ann +2min\nBen reads x").expect_err("Ann makes no request");
    assert!(error.reason.contains("nobody with this name makes a request"), "{error}");
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(large_size(100, 500, 2_000)))]

    #[test]
    fn the_suggestion_for_an_action_with_stray_words_is_harmless(
        action in select(&ACTIONS[..]),
        strays in prop::collection::vec((any::<Index>(), select(STRAY_WORDS.split(' ').collect::<Vec<_>>())), 0..3),
    ) {
        let mut words: Vec<&str> = action.split(' ').collect();
        for (index, word) in strays {
            words.insert(1 + index.index(words.len()), word);
        }
        let text = format!("{SETUP}{}", words.join(" "));
        if let Err(error) = compile(&text) {
            assert_is_harmless(&text, &error);
        }
    }
}
