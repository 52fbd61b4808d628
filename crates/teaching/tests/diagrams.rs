//! Diagrams of events: their timestamps against a brute force, and their errors.

use proptest::prelude::*;
use proptest::sample::Index;
use ringside_teaching::example::{EventDiagram, EventOrder, MAX_LINES, TextKind};

use crate::examples::diagram_answers;

const TEXT: &str = "P1: a b\nP2: c d\nP3: e f\nb -> c\nd -> f\nb and e?\nf and a?\n";

fn parse(text: &str) -> EventDiagram {
    assert_eq!(TextKind::of(text), TextKind::Diagram, "{text}");
    EventDiagram::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

#[test]
fn a_question_is_answered_with_a_path_or_with_two_entries() {
    let diagram = parse(TEXT);
    let answers: Vec<String> =
        diagram.questions.iter().map(|question| diagram.answer(*question).join(" ")).collect();
    assert_eq!(
        answers,
        [
            "b and e are concurrent. b is ahead in the entry of P1: 2 > 0. e is ahead in the entry of P3: 1 > 0.",
            "f happened after a. The path is a → b → c → d → f."
        ]
    );
}

#[test]
fn an_arrow_with_a_question_mark_is_a_question_and_no_message() {
    for question in ["a -> b?", "a->b ?", "a || b?", "a, b?", "A vs B?"] {
        let diagram = parse(&format!("P: a\nQ: b\n{question}"));
        assert!(diagram.messages.is_empty() && diagram.questions[0].events == [0, 1], "{question}");
    }
}

#[test]
fn a_text_that_another_program_has_changed_gives_the_same_timestamps() {
    for changed in [
        format!("\u{feff}{}", TEXT.replace('\n', "\r\n")),
        TEXT.replace('\n', "\r"),
        TEXT.replace('\n', " \t\n\n"),
        TEXT.replace(" -> ", "→"),
        TEXT.replace("b -> c\nd -> f", "B --> C, D -> F."),
        TEXT.replace("P1: a b", "- P1: a,").replace("b -> c", "p1: b # continued\nb -> c"),
    ] {
        assert_eq!(TextKind::of(&changed), TextKind::Diagram, "{changed:?}");
        assert_eq!(diagram_answers(&changed), diagram_answers(TEXT), "{changed:?}");
    }
}

#[test]
fn a_mistake_names_its_line() {
    for (text, line, part) in [
        ("P: a b\nQ: c d\nb -> c\nd -> a", 4, "cycle: a → b → c → d → a."),
        ("P: a b\nb -> a", 2, "cycle: a → b → a."),
        ("P: z\nQ: a\na -> a\na -> z", 3, "cycle: a → a."),
        ("P: a\nQ: b\na -> c", 3, "“c”: No process lists"),
        ("P: a\nQ: A\na -> a", 2, "Another event has this name"),
        ("P: send(m)\nQ: recv(m)\nR: recv(m)", 3, "as in “recv1(m)” and “recv2(m)”"),
        ("P: a\nQ: b\na and A?", 3, "two different events"),
        ("P: a\nQ: b\na -> b\nm: b -> a", 4, "either “m: b a” or “b -> a”"),
        ("P: a\nQ: b\na -> b\na and b", 4, "For example: a and d?"),
    ] {
        assert_eq!(TextKind::of(text), TextKind::Diagram, "{text}");
        let error = EventDiagram::parse(text).expect_err(text);
        assert!(error.line == line && error.to_string().contains(part), "{text}: {error}");
    }
}

#[test]
fn texts_of_the_other_kinds_stay_what_they_were() {
    for (text, kind) in [
        ("nodes: A B C\nAnn: reads x", TextKind::Script),
        ("nodes: Wx1 Rx2\ntitle -> x", TextKind::Script),
        ("Ann: writes x = a->b\nBen: reads x?", TextKind::Script),
        ("title a -> b\nP1: W(x)a\nP2: R(x)->a", TextKind::History),
    ] {
        assert_eq!(TextKind::of(text), kind, "{text}");
    }
}

#[test]
fn the_longest_diagram_is_answered_and_a_longer_one_is_refused() {
    let event = |index: usize| format!("P{}: e{index}\ne{index} -> e{}\n", index % 100, index + 1);
    let text: String = (1..MAX_LINES / 2).map(event).collect();
    let longest = format!("{text}P0: e{last}\ne1 and e{last}?", last = MAX_LINES / 2);
    let diagram = parse(&longest);
    assert_eq!(diagram.events.iter().map(|event| event.lamport).max(), Some(MAX_LINES as u32 / 2));
    let error = EventDiagram::parse(&format!("{longest}\ne1 and e2?")).expect_err("too long");
    assert_eq!(error.line as usize, MAX_LINES + 1);
}

/// Returns for each pair of events the length of the longest path between them, or `None` if there is no path.
fn longest_paths(count: usize, edges: &[[usize; 2]]) -> Vec<Vec<Option<u32>>> {
    let mut paths = vec![vec![None; count]; count];
    for [from, to] in edges {
        paths[*from][*to] = Some(1);
    }
    for middle in 0..count {
        for from in 0..count {
            for to in 0..count {
                let through = paths[from][middle].zip(paths[middle][to]);
                paths[from][to] = paths[from][to]
                    .max(through.map(|(one, other): (u32, u32)| one.saturating_add(other)));
            }
        }
    }
    paths
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn timestamps_answers_and_cycles_agree_with_the_transitive_closure(
        lengths in prop::collection::vec(1..5_usize, 2..5),
        arrows in prop::collection::vec(any::<[Index; 2]>(), 0..5),
    ) {
        let process_of: Vec<usize> = lengths.iter().enumerate().flat_map(|(process, length)| vec![process; *length]).collect();
        let count = process_of.len();
        let mut lines: Vec<String> = process_of.iter().enumerate().map(|(event, process)| format!("P{process}: e{event}")).collect();
        let mut edges: Vec<[usize; 2]> = arrows.iter().map(|ends| ends.map(|end| end.index(count))).collect();
        lines.extend(edges.iter().map(|[from, to]| format!("e{from} -> e{to}")));
        edges.extend((1..count).filter(|event| process_of[event - 1] == process_of[*event]).map(|event| [event - 1, event]));
        let paths = longest_paths(count, &edges);
        let parsed = EventDiagram::parse(&lines.join("\n"));
        prop_assert_eq!(parsed.is_err(), (0..count).any(|event| paths[event][event].is_some()));
        let Ok(diagram) = parsed else { return Ok(()) };
        for (event, timed) in diagram.events.iter().enumerate() {
            let past = || (0..count).filter(|other| *other == event || paths[*other][event].is_some());
            prop_assert_eq!(timed.lamport, 1 + past().filter_map(|other| paths[other][event]).max().unwrap_or(0));
            let vector = (0..lengths.len()).map(|process| past().filter(|other| process_of[*other] == process).count() as u32);
            prop_assert_eq!(&timed.vector, &vector.collect::<Vec<_>>());
            for other in (0..count).filter(|other| *other != event) {
                let (order, ends) = match (paths[event][other], paths[other][event]) {
                    (Some(_), _) => (EventOrder::Before, Some((&event, &other))),
                    (_, Some(_)) => (EventOrder::After, Some((&other, &event))),
                    _ => (EventOrder::Concurrent, None),
                };
                prop_assert_eq!(diagram.order(event, other), order);
                let path = diagram.path(event, other);
                prop_assert_eq!(path.first().zip(path.last()), ends);
                let is_step = |step: &[usize]| edges.contains(&[step[0], step[1]]) || (process_of[step[0]] == process_of[step[1]] && step[0] < step[1]);
                prop_assert!(path.windows(2).all(is_step), "{path:?}");
            }
        }
    }
}

#[test]
fn a_send_is_paired_with_its_receives_unless_an_arrow_says_otherwise() {
    let diagram = parse("P1: a send(m)\nP2: recv(m) b");
    assert_eq!((diagram.order(0, 3), &diagram.events[3].vector), (EventOrder::Before, &vec![2, 2]));
    assert_eq!(parse("P: Send(M)\nQ: recv1(m)\nR: receive(m)").messages, [[0, 1], [0, 2]]);
    assert_eq!(parse("P: a send(m)\nQ: recv(m)\na -> recv(m)").messages, [[0, 2]]);
    assert_eq!(parse("P: send(m)\nQ: recv(m) b\nsend(m) -> b").messages, [[0, 2]]);
    assert_eq!(parse("P: send1(m) send2(m)\nQ: recv(m)").warnings().len(), 1);
    assert!(EventDiagram::parse("P: recv(n) send(m)\nQ: recv(m) send(n)").is_err());
}
