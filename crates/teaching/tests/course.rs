//! The course as a whole: its order, its terms, its questions, and the conditions in its rules.

use ringside_lab::answers::answers_of;
use ringside_teaching::course::{TERMS, split_at_terms, unit_names};
use ringside_teaching::example::Script;
use ringside_teaching::lesson::{INCIDENTS, LESSONS, Lesson};
use ringside_teaching::puzzle::{LEVELS, Level, objection_to};

use crate::lessons::lesson;

const GLOSSARY: &str = include_str!("../../../docs/glossary.md");

fn position(name: &str) -> usize {
    unit_names().position(|other| other == name).expect(name)
}

/// Lists the texts that a student reads, apart from the titles of books and papers.
fn student_texts(lesson: &Lesson) -> impl Iterator<Item = &str> {
    let is_left_out =
        |key: &str| ["note.", "role.", "reading"].iter().any(|start| key.starts_with(start));
    lesson.text.keys().filter(move |key| !is_left_out(key)).map(|key| lesson.text.get(key))
}

#[test]
fn the_course_has_each_unit_once_and_the_lessons_in_their_order() {
    assert!(LESSONS.iter().copied().map(position).is_sorted());
    assert!(LEVELS.iter().all(|level| unit_names().any(|name| name == level.name)));
    assert_eq!(unit_names().count(), LESSONS.len() + LEVELS.len() + INCIDENTS.len());
}

#[test]
fn no_lesson_uses_a_term_before_the_lesson_that_introduces_it() {
    let never_introduced: Vec<&str> = GLOSSARY
        .lines()
        .filter_map(|line| line.strip_prefix("## "))
        .filter(|name| split_at_terms(name).len() == 1 && *name != "N, R, W")
        .collect();
    assert!(never_introduced.contains(&"PBS"));
    let mut too_early = Vec::new();
    for name in LESSONS {
        for text in student_texts(&lesson(name)) {
            let later_terms = split_at_terms(text).into_iter().filter_map(|(words, term)| {
                (position(term?.lesson?) > position(name)).then_some(words)
            });
            let unknown_terms =
                never_introduced.iter().copied().filter(|term| text.contains(&format!(" {term}")));
            let quorum_sizes = text
                .split([' ', ',', '.'])
                .filter(|word| matches!(*word, "R" | "W") && position(name) < position("stale"));
            too_early.extend(
                later_terms
                    .chain(unknown_terms)
                    .chain(quorum_sizes)
                    .map(|term| format!("{name} uses {term}: {text}")),
            );
        }
    }
    assert!(too_early.is_empty(), "{too_early:#?}");
}

#[test]
fn each_term_is_in_a_caption_of_its_lesson_and_has_the_meaning_of_the_glossary() {
    let letters = |text: &str| text.replace(|letter: char| !letter.is_alphanumeric(), "");
    let glossary = letters(&GLOSSARY.replace("(counters-and-sets.md)", ""));
    for term in &TERMS {
        let Some(lesson) = term.lesson.map(lesson) else { continue };
        let steps = lesson.runs.iter().flat_map(|run| &run.steps);
        let mut pieces = steps.flat_map(|step| split_at_terms(lesson.text.get(&step.caption_key)));
        assert!(
            pieces.any(|(_, found)| found.is_some_and(|found| std::ptr::eq(found, term))),
            "{term:?}"
        );
        assert!(glossary.contains(&letters(term.meaning.text())), "{term:?}");
    }
}

#[test]
fn a_term_is_marked_once_as_a_whole_word_and_in_its_longest_form() {
    let text = "Sloppy quorums are slow, “monkeys” say: virtual nodes, nodes and nodes";
    let pieces = split_at_terms(text);
    assert_eq!(pieces.iter().map(|(words, _)| *words).collect::<String>(), text);
    let terms: Vec<&str> = pieces.iter().filter_map(|(words, term)| term.map(|_| *words)).collect();
    assert_eq!(terms, ["Sloppy quorums", "virtual nodes", "nodes"]);
}

#[test]
fn the_position_of_a_choice_gives_nothing_away() {
    let runs = LESSONS.iter().flat_map(|name| lesson(name).runs);
    let questions: Vec<_> = runs.flat_map(|run| run.questions).collect();
    for (choice_count, most_percent) in [(2, 60), (3, 45)] {
        let asked = || questions.iter().filter(|question| question.choices.len() == choice_count);
        for index in 0..choice_count {
            let right = asked()
                .filter(|question| question.choices[index].id == question.explained_choice_id)
                .count();
            assert!(
                100 * right <= most_percent * asked().count(),
                "choice {index} of {choice_count} is right {right} times"
            );
        }
    }
}

#[test]
fn in_each_lesson_the_student_acts_twice_and_gets_few_rules_and_a_reading() {
    for name in LESSONS {
        let lesson = lesson(name);
        let steps = lesson.runs.iter().flat_map(|run| &run.steps);
        assert!(steps.filter(|step| step.action_key.is_some()).count() >= 2, "{name}");
        assert!(
            lesson.text.list("rule").count() <= 3 && lesson.text.find("reading").is_some(),
            "{name}"
        );
    }
}

/// Checks that a text of a lesson states a condition, and that the example refutes the text without that condition.
/// The example's lines are separated by ` / `, and name the answers that refute it.
#[track_caller]
fn assert_needs_condition(name: &str, key: &str, condition: &str, example: &str) {
    assert!(lesson(name).text.get(key).contains(condition), "{name}.{key} lacks \"{condition}\"");
    let script = Script::parse(&example.replace(" / ", "\n")).expect("an example");
    let mut answers = answers_of(script.compile(name).expect("it runs").scenario).expect("answers");
    let expectations = script.review(&mut answers);
    assert!(
        !expectations.is_empty()
            && expectations.iter().all(|expectation| expectation.remark().is_none()),
        "{expectations:?}"
    );
}

#[test]
fn staying_with_one_node_does_not_keep_reads_from_going_back() {
    let example = "R=2 W=1 / x = 0 / Ann writes x = 1, only to A -> ok / Ben reads x via B, from B A -> 1 / Ben reads x via B, from B C -> 0";
    assert_needs_condition("linearizable", "note.2", "is a replica and answers alone", example);
}

#[test]
fn a_tombstone_that_outlasts_the_downtime_is_not_enough() {
    let example = "with tombstones kept for 10 days / x = v0 / crash C / Ann deletes x / restart C / wait 11 days / Ben reads x from B C -> v0";
    assert_needs_condition("deletes", "rule.2", "every replica is repaired before", example);
    assert_needs_condition("carts", "rule.2", "as long as the store keeps", example);
}

#[test]
fn reads_that_write_back_are_not_enough_for_several_writers() {
    let example =
        "with blocking read repair / Ann writes x = 1 / Ben writes x = 2 / Cy reads x -> 1 and 2";
    assert_needs_condition(
        "linearizable",
        "rule.2",
        "writes first ask for the highest rank",
        example,
    );
}

#[test]
fn a_strict_quorum_can_accept_writes_on_both_sides() {
    let example = "W=1 / partition A B | C Ben / Ann writes x = 1 -> ok / Ben writes x = 2 -> ok";
    assert_needs_condition("partition", "rule.2", "fewer than W replicas", example);
}

#[test]
fn overlap_does_not_survive_a_lost_disk() {
    let example = "x = 0 / Ann writes x = 1, lost to C -> ok / wipe A / Ben reads x from A C -> 0";
    assert_needs_condition("quorums", "rule.1", "intact disks", example);
    assert_needs_condition("repair", "note.1", "after one lost disk", example);
    assert_needs_condition(
        "linearizable",
        "rule.2",
        "intact disks",
        &format!("with linearizable registers / {example}"),
    );
}

#[test]
fn fallbacks_change_the_arithmetic_of_quorums() {
    let example = "nodes 5 / with sloppy quorum / x on A B C / x = 0 / crash B C / Ann writes x = 1 -> ok / restart B C / Ben reads x from B C -> 0";
    assert_needs_condition("quorums", "rule.1", "the same N replicas", example);
    assert_needs_condition("quorums", "rule.2", "If only replicas vote", example);
}

#[test]
fn a_wrong_clock_can_drop_a_write_that_the_quorums_share() {
    let example = "with last write wins / clock B -1min / Ann writes x = 1 via A / Ann writes x = 2 via B -> ok / Ann reads x -> 1";
    assert_needs_condition("quorums", "rule.1", "reaches a replica that", example);
}

#[test]
fn each_repair_has_its_limit() {
    let unreached = "with read repair / x = 0 / Ann writes x = 1, lost to C / Ben reads x, lost to C / Ben reads x from C, R=1 -> 0";
    assert_needs_condition("repair", "rule.1", "both answer a read", unreached);
    let lost_hint = "nodes 4 / with hinted handoff / x on A B C / x = 0 / crash C / Ann writes x = 1 / wipe D / restart C / deliver hints / Ben reads x from C, R=1 -> 0";
    assert_needs_condition("handoff", "rule.2", "is lost first", lost_hint);
}

#[test]
fn each_wrong_reason_of_a_puzzle_has_an_objection() {
    let reasons = LEVELS.iter().filter_map(Level::puzzle).flat_map(|puzzle| puzzle.texts.reasons);
    for reason in reasons.filter(|reason| !reason.is_right) {
        assert!(objection_to(&reason.text).is_some(), "{}", reason.text);
    }
}

#[test]
fn a_late_message_brings_a_value_back_although_every_replica_had_the_tombstone() {
    let example = "nodes A B C / with tombstones kept for 10 days / Ann writes photo = beach via A, late to C / Ann deletes photo via A / wait 11 days / deliver / Ben reads photo via C -> beach";
    assert_needs_condition("deletes", "rule.2", "no late message or hint", example);
}

#[test]
fn a_stale_cart_is_merged_if_the_read_misses_its_successor() {
    let example = "nodes A B C / R=1 W=1 / Ann writes cart = book via A / Ann writes cart = tea via A, lost to C / Ben writes cart = pen via C / Cy reads cart via C -> book and pen";
    assert_needs_condition("carts", "rule.2", "if the read also reaches", example);
}

#[test]
fn one_coordinator_can_make_siblings() {
    let example = "cart = empty / Ann writes cart = milk via A / Ben writes cart = eggs via A / Cy reads cart -> milk and eggs";
    assert_needs_condition("siblings", "rule.3", "through one node can be concurrent", example);
}

#[test]
fn timestamps_break_a_tie_between_ranks() {
    for (first, second) in [("A", "C"), ("C", "A")] {
        let example = format!(
            "R=1 W=1 / with linearizable registers / Ann writes x = 1 via {first}, only to {first} / Ben writes x = 2 via {second}, only to {second} / Cy reads x, R=3 -> 2"
        );
        assert_needs_condition("linearizable", "rule.3", "timestamps then break the tie", &example);
    }
}

#[test]
fn replicas_do_not_agree_by_waiting() {
    let example =
        "R=1 W=1 / x = 0 / Ann writes x = 1, lost to C / wait 10 days / Ben reads x via C -> 0";
    assert_needs_condition("stale", "rule.3", "must repair", example);
}
