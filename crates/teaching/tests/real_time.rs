//! Histories with bars: their verdicts against a brute force, and their errors.

use proptest::prelude::*;
use ringside_lab::checker::register::SearchLimits;
use ringside_teaching::example::{TextKind, TextbookHistory};
use ringside_teaching::ordering::{Consistency, ExplainedVerdict};

use crate::examples::verdicts;

fn check(text: &str, model: Consistency) -> ExplainedVerdict {
    assert_eq!(TextKind::of(text), TextKind::History, "{text}");
    let typed = TextbookHistory::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    model.check(&typed.record.history, &typed.initial_value().0, SearchLimits::default())
}

#[test]
fn a_contradiction_names_the_operations_and_their_times() {
    let verdict =
        check("C1: |-Wx1-| |-Wx2-|\nC2:  |Ry0|           |-Rx1-|", Consistency::Linearizable);
    assert_eq!(verdict.contradiction.len(), 3);
    assert_eq!(
        verdict.sentences[1],
        "C1:W(x)2 ends before C2:R(x)1 begins, so the value 2 comes before the value 1."
    );
}

#[test]
fn bars_that_touch_overlap_with_a_warning_unless_they_share_a_line() {
    let touching = "initially 0\nC1: |-Wx1-|\nC2:       |-Rx0-|";
    assert_eq!(check(touching, Consistency::Linearizable).holds, Some(true));
    let warnings = TextbookHistory::parse(touching).expect("a history").warnings;
    assert!(warnings[0].message().contains("in which C1:W(x)1 ends"), "{warnings:?}");
    let shared = "initially 0\nC1: |-Wx1-|-Rx0-|";
    assert_eq!(verdicts(shared), "linearizable no, sequential no, causal no");
    assert_eq!(TextbookHistory::parse(shared).expect("a history").warnings, []);
}

#[test]
fn a_text_that_another_program_has_changed_gives_the_same_verdicts() {
    let text = "C1: |--Wx1--| |--Wx2--|\nC2:                      |--Rx1--|\n";
    for changed in [
        format!("\u{feff}{}", text.replace('\n', "\r\n")),
        text.replace('\n', "\r"),
        text.replace('\n', " \t\n"),
        text.replace(' ', "\u{a0}"),
        text.replace('C', "> c").replace("Rx", "RX"),
        text.replace('-', "─"),
    ] {
        assert_eq!(TextKind::of(&changed), TextKind::History, "{changed:?}");
        assert_eq!(
            verdicts(&changed),
            "linearizable no, sequential yes, causal yes",
            "{changed:?}"
        );
    }
}

#[test]
fn bars_whose_time_is_uncertain_are_refused() {
    for (line, part) in [
        ("C2:\t|--Rx1--|", "A tab hides the columns"),
        ("客: |--Rx1--|", "one column wide"),
        ("C2: Rx1", "all operations need one"),
        ("C2: |-Rx1-|  Rx1  |-Rx1-|", "all operations need one"),
        ("C2: |--Rx1--", "needs a | at its end"),
        ("C2: |-----|", "has no operation"),
        ("C2: |-Rx1-Rx2-|", "A bar has one operation"),
        ("C2: |--rx1--|", "A bar has one operation"),
        ("C1:    |--Rx1--|", "two of its bars overlap"),
    ] {
        let error = TextbookHistory::parse(&format!("C1: |--Wx1--|\n{line}")).expect_err(line);
        assert!(error.line == 2 && error.reason.contains(part), "{line}: {error}");
    }
}

#[derive(Clone, Copy, Debug)]
struct Drawn {
    process: usize,
    is_write: bool,
    key: usize,
    value: u8,
    start: usize,
    end: usize,
}

/// Whether some order of the `remaining` operations keeps `precedes` and lets each read return the latest write.
fn has_order(remaining: &[Drawn], values: [u8; 2], precedes: fn(&Drawn, &Drawn) -> bool) -> bool {
    remaining.is_empty()
        || remaining.iter().enumerate().any(|(index, next)| {
            let mut rest = remaining.to_vec();
            rest.remove(index);
            let mut after = values;
            after[next.key] = next.value;
            (next.is_write || after == values)
                && !rest.iter().any(|other| precedes(other, next))
                && has_order(&rest, after, precedes)
        })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn verdicts_and_orders_agree_with_a_brute_force(
        processes in prop::collection::vec(
            prop::collection::vec((any::<bool>(), 0..2_usize, 0..3_u8, 0..9_usize, 0..9_usize), 1..4), 1..4),
    ) {
        let mut lines = vec!["initially 0".to_owned()];
        let mut drawn = Vec::new();
        for (process, operations) in processes.iter().enumerate() {
            let mut line = format!("C{process}:");
            for &(is_write, key, value, gap, dashes) in operations {
                line += &" ".repeat(gap);
                let start = line.len();
                let bar = format!("|{}{}{}{value}|", "-".repeat(dashes), ["R", "W"][usize::from(is_write)], ["x", "y"][key]);
                line += &bar;
                drawn.push(Drawn { process, is_write, key, value, start, end: line.len() - 1 });
            }
            lines.push(line);
        }
        let text = lines.join("\n");
        let sequential = has_order(&drawn, [0; 2], |one, other| one.process == other.process && one.end < other.start);
        prop_assert_eq!(check(&text, Consistency::Sequential).holds, Some(sequential));
        let linearizable = has_order(&drawn, [0; 2], |one, other| one.end < other.start);
        let verdict = check(&text, Consistency::Linearizable);
        prop_assert_eq!(verdict.holds, Some(linearizable));
        prop_assert_eq!(verdict.orders.len(), usize::from(linearizable));
        // The history numbers its operations by their beginnings.
        drawn.sort_by_key(|operation| operation.start);
        for explanation in &verdict.orders {
            let order: Vec<Drawn> = explanation.order.iter().map(|id| drawn[id.0 as usize]).collect();
            prop_assert_eq!(order.len(), drawn.len());
            let mut values = [0; 2];
            for (index, operation) in order.iter().enumerate() {
                prop_assert!(order[index..].iter().all(|later| later.end >= operation.start));
                prop_assert!(operation.is_write || values[operation.key] == operation.value);
                values[operation.key] = operation.value;
            }
        }
    }
}
