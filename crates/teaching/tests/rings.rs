//! Rings with typed positions, and the reports of `sync`, `join` and `leave`.

use ringside_lab::answers::{Recorder, Report, holdings_of};
use ringside_lab::{Lab, Scenario};
use ringside_store::Instant;
use ringside_teaching::example::Script;

use crate::examples::{answers_in, compile, last};

const TOKENS: &str = "nodes n1 at 13 and 16, n2 at 19 and 23, n3 at -6 and 20, n4 at 3 and 28";

pub(crate) fn reports(lines: &str) -> Vec<Report> {
    let scenario = compile(&lines.replace(" / ", "\n")).expect(lines);
    scenario.names.clone().in_texts(|| {
        let (recorder, lab) = Recorder::of_whole_run(scenario).expect("it is checked");
        recorder.reports(&lab)
    })
}

fn reason_of_show(lines: &str) -> String {
    let text = lines.replace(" / ", "\n");
    let mut answers = answers_in(compile(&text).expect(lines));
    Script::parse(&text).expect(lines).review(&mut answers);
    answers.pop().expect("an answer").reason
}

#[test]
fn show_gives_the_walk_in_the_typed_numbers() {
    for (lines, walk) in [
        (
            format!("{TOKENS} / row at 7"),
            "row at 7: n1 at 13, n1 at 16 (skipped), n2 at 19, n3 at 20.",
        ),
        (format!("{TOKENS} / row at 29"), "row at 29: n3 at -6, n4 at 3, n1 at 13."),
        (
            format!("ring 64 / {TOKENS} / row at \u{2212}6"),
            "row at -6: n3 at -6, n4 at 3, n1 at 13.",
        ),
        ("ring 32 / nodes 1 at 8 and 2 at 20 / row at 9".to_owned(), "row at 9: 2 at 20, 1 at 8."),
        (
            "nodes A at -9223372036854775808, B at 9223372036854775807 / row at 0".to_owned(),
            "row at 0: B at 9223372036854775807, A at -9223372036854775808.",
        ),
    ] {
        let reason = reason_of_show(&format!("{lines} / show row"));
        assert!(reason.starts_with(&format!("Clockwise from {walk}")), "{lines}: {reason}");
    }
    assert_eq!(reason_of_show("x = 0 / show x"), "", "the text gives no positions");
    let placed = reason_of_show(&format!("{TOKENS} / row on n3 n2 n4 / show row"));
    assert!(placed.ends_with("The replicas of row are n3, n2 and n4."), "{placed}");
}

#[test]
fn a_wrong_position_is_refused() {
    for (text, part) in [
        ("nodes A at 1 and 5, B at 5", "Another token has this position"),
        ("nodes A at 1, B", "every node needs its position"),
        ("join D at 5", "every node needs its position"),
        ("x at 5", "only if the nodes have positions"),
        ("ring 16\nnodes A at -1, B at 8", "are -8 to 7"),
    ] {
        let error = compile(text).expect_err(text);
        assert!(error.reason.contains(part), "{text}: {error}");
    }
}

#[test]
fn a_join_and_a_leave_name_the_ranges_and_the_keys_that_move() {
    let lines =
        format!("{TOKENS} / N=1 / x at 10 / y at 17 / x = 0 / join n5 at 11 and 30 / leave n2");
    let reasons: Vec<String> = reports(&lines).into_iter().map(|report| report.reason).collect();
    assert_eq!(
        reasons,
        [
            "2 ranges get a new owner: (3, 11] from n1 to n5, (28, 30] from n3 to n5. Keys that move: x from n1 to n5.",
            "2 ranges get a new owner: (16, 19] from n2 to n3, (20, 23] from n2 to n4. Keys that move: y from n2 to n3."
        ]
    );
    // The store has done what the report says.
    let scenario: Scenario = compile(&lines.replace(" / ", "\n")).expect("it is valid");
    let end = Instant::ZERO + scenario.duration;
    let mut lab = Lab::open(scenario).expect("it is checked");
    lab.advance_to(end);
    let holders = holdings_of(&lab, "x").nodes.into_iter().filter(|held| !held.values.is_empty());
    assert_eq!(holders.map(|held| held.node.index()).collect::<Vec<_>>(), [4]);
}

#[test]
fn a_join_names_all_ranges_that_the_node_replicates() {
    let report =
        &reports("ring 40 / nodes A at 0, B at 10, C at 20, D at 30 / N=2 / join E at 5")[0];
    let expected = "With N=2, E is a replica of (30, 5]. B gives up (30, 0], C gives up (0, 5].";
    assert!(report.reason.ends_with(expected), "{report:?}");
    let report = &reports("ring 40 / nodes A at 0, B at 10, C at 20, D at 30 / N=2 / leave B")[0];
    assert!(report.reason.ends_with("C takes over (30, 0], D takes over (0, 10]."), "{report:?}");
}

#[test]
fn a_sync_says_what_it_compared_and_what_moved() {
    let found = reports(
        "x on A B C / Ann writes x = 1, lost to C / sync C A / sync A C / crash B / sync A B",
    );
    let summaries: Vec<&str> = found.iter().map(|report| report.summary.as_str()).collect();
    assert_eq!(summaries, ["x moves", "no key moves", "not finished"]);
    assert_eq!(
        found[0].reason,
        "The root hashes of 3 ranges are compared. They differ for (200, 0]. Down to level 4, 8 more hashes are \
         compared, with a difference in 4. Keys that move: x from A to C."
    );
    assert_eq!(found[1].reason, "The root hashes of 3 ranges are compared. They are the same.");
}

#[test]
fn show_gives_the_totals_of_a_counter_and_the_dots_of_a_set() {
    assert_eq!(
        reason_of_show(
            "c is a counter / Ann adds 3 to c via A / Ann adds 2 to c via B, lost to C / show c"
        ),
        "The totals on A and B are [(A,+3),(B,+2)]. The totals on C are [(A,+3)]."
    );
    assert_eq!(
        reason_of_show(
            "s is a set / Ann adds milk to s via A, lost to B / Ben adds milk to s via B / sync A B / sync A C / show s"
        ),
        "The dots on A, B and C are {milk (A,1), milk (B,1)}, with the clock [(A,1),(B,1)]."
    );
}

#[test]
fn a_key_moves_only_if_it_arrives() {
    let ring = "nodes A at 10, B at 20, C at 30, D at 40 / x at 5";
    let short_grace = "with tombstones kept for 1min / x = v / Ann deletes x";
    for (lines, ending, holder) in [
        ("x = v / leave B", "Keys that move: x from B to D.", "D: v"),
        ("x = v / crash B / leave B", "Keys that move: x to D.", "D: v"),
        ("x = v / wipe B / leave B", "but nothing arrives: x from B to D.", "D: nothing"),
        ("N=1 / x = v / crash A / leave A", "but nothing arrives: x to B.", "B: nothing"),
        ("x = v / join E at 15", "Keys that move: x from C to E.", "E: v"),
        (
            "Ann writes x = v, lost to C / join E at 15",
            "but nothing arrives: x from C to E.",
            "E: nothing",
        ),
        (
            "x = v / wipe B / leave B / Ann writes x = later",
            "but nothing arrives: x from B to D.",
            "D: later",
        ),
        (
            &format!("{short_grace} / leave B / wait 5min"),
            "Keys that move: x from B to D.",
            "D: nothing",
        ),
    ] {
        let text = format!("{ring} / {lines} / show x");
        let report = &reports(&text)[0];
        assert!(report.reason.ends_with(ending), "{lines}: {}", report.reason);
        assert_eq!(report.moved_keys.is_empty(), ending.contains("nothing"), "{lines}");
        assert_eq!(report.reason.contains("so it is removed"), lines.contains("crash"), "{lines}");
        assert!(last(&text).contains(holder), "{lines}: {}", last(&text));
    }
}

#[test]
fn ranges_between_the_tokens_of_a_placed_key_are_left_out() {
    let report = format!("{:?}", reports("nodes 4 / x on A C D / x = 1 / leave B"));
    let ranges = report.split('(').filter_map(|rest| rest.split_once(']')?.0.split_once(", "));
    let ranges: Vec<_> = ranges.filter(|(start, _)| start.parse::<i64>().is_ok()).collect();
    assert!(!ranges.is_empty() && ranges.iter().all(|(start, end)| start != end), "{report}");
}
