//! Typed examples: the manual's, their reasons, their errors, and texts as other programs change them.

use ringside_lab::answers::{Answer, answers_of};
use ringside_lab::checker::register::SearchLimits;
use ringside_lab::{Lab, Scenario};
use ringside_store::Instant;
use ringside_teaching::example::{
    EventDiagram, ExampleError, MAX_LINES, STARTERS, Script, TextKind, TextbookHistory,
};

const MANUAL: &str = include_str!("../../../docs/examples.md");

/// Lists the manual's blocks of code in a language.
pub(crate) fn blocks(language: &str) -> Vec<&'static str> {
    MANUAL
        .split("```")
        .skip(1)
        .step_by(2)
        .filter_map(|block| block.strip_prefix(language)?.strip_prefix('\n'))
        .collect()
}

pub(crate) fn compile(text: &str) -> Result<Scenario, ExampleError> {
    Ok(Script::parse(text)?.compile("Example")?.scenario)
}

pub(crate) fn answers_in(scenario: Scenario) -> Vec<Answer> {
    scenario.names.clone().in_texts(|| answers_of(scenario)).expect("it is checked")
}

fn answers(text: &str) -> Vec<Answer> {
    answers_in(compile(text).unwrap_or_else(|error| panic!("{error}\n{text}")))
}

pub(crate) fn answer_texts(text: &str) -> Vec<String> {
    answers(text).into_iter().map(|answer| answer.summary).collect()
}

/// Returns the last answer of lines that are separated by slashes, with its reason.
pub(crate) fn last(lines: &str) -> String {
    let answer = answers(&lines.replace(" / ", "\n")).pop().expect("an answer");
    format!("{} | {}", answer.summary, answer.reason)
}

pub(crate) fn verdicts(text: &str) -> String {
    let typed = TextbookHistory::parse(text).unwrap_or_else(|error| panic!("{error}"));
    let verdicts = typed.models().iter().map(|model| {
        let name = format!("{model:?}").to_lowercase();
        let verdict =
            model.check(&typed.record.history, &typed.initial_value().0, SearchLimits::default());
        format!("{name} {}", if verdict.holds == Some(true) { "yes" } else { "no" })
    });
    verdicts.collect::<Vec<_>>().join(", ")
}

/// Lists the timestamps of each process's events, and then the answers to the questions.
pub(crate) fn diagram_answers(text: &str) -> Vec<String> {
    let diagram = EventDiagram::parse(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let by_process =
        diagram.events.chunk_by(|one, next| one.process == next.process).map(|events| {
            let stamps =
                events.iter().map(|event| format!("{} {}", event.lamport, event.vector_text()));
            stamps.collect::<Vec<_>>().join(", ")
        });
    let orders = diagram
        .questions
        .iter()
        .map(|question| diagram.order(question.events[0], question.events[1]));
    by_process.chain(orders.map(|order| order.word().to_owned())).collect()
}

fn digest(scenario: Scenario) -> impl PartialEq + std::fmt::Debug {
    let end = Instant::ZERO + scenario.duration;
    let mut lab = Lab::open(scenario).expect("it is checked");
    assert!(lab.advance(end, u64::MAX));
    lab.digest()
}

#[test]
fn the_scenario_in_the_manual_gives_the_answers_of_its_example() {
    let scenario = Scenario::parse(blocks("json")[0]).expect("a scenario");
    let found: Vec<String> =
        answers_in(scenario).into_iter().map(|answer| answer.summary).collect();
    assert_eq!(found, ["ok", "v0", "Oslo: v1; Rome: v1; Lima: v1"]);
}

#[test]
fn an_example_is_the_same_run_as_a_file_and_as_a_link() {
    let starters = STARTERS.iter().map(|starter| starter.text);
    for text in
        starters.chain(blocks("ringside")).filter(|text| TextKind::of(text) == TextKind::Script)
    {
        let scenario = compile(text).expect("it is valid");
        assert_eq!(Scenario::parse(&scenario.to_json()).as_ref(), Ok(&scenario), "{text}");
        let link = Lab::open(scenario.clone()).expect("it is checked").link();
        assert_eq!(*Lab::open_link(&link).expect("its own link").0.scenario(), scenario, "{text}");
    }
}

#[test]
fn names_do_not_change_a_run() {
    let of = |text: &str| digest(compile(text).expect("it is valid"));
    assert_eq!(
        of("nodes A B C\nAnn writes x = 1, lost to A\ncrash B\nBen reads x"),
        of("nodes Oslo Rome Lima\nMia writes x = 1, lost to Oslo\ncrash Rome\nTom reads x")
    );
}

#[test]
fn a_surprising_answer_has_its_reason() {
    for (lines, expected) in [
        (
            "Ann writes x = 1 / Ben writes x = 2 / Cy reads x",
            "1 and 2 | Siblings: Ben wrote 2 without having seen Ann’s write of 1.",
        ),
        (
            "R=1 W=1 / x = 0 / Ann writes x = 1, lost to C / Ben reads x from C",
            "0 | The read is stale: the answer came from C, which did not have Ann’s write of 1.",
        ),
        (
            "crash B C / Ann writes x = 1",
            "failed | It needed 2 votes, and got 1. B and C were down. A has stored it anyway.",
        ),
        (
            "Ann writes x = 1, lost to B C / Ben reads x from A B",
            "1 | Ann’s write of 1 failed, but a failed write is not undone.",
        ),
        (
            "Ann writes x = 1, reply lost / Ann retries / Ben reads x",
            "1 and 1 | Siblings: Ann got no confirmation for 1 and wrote it again, so both writes stay. Ann’s write of 1 got no reply, but it was stored.",
        ),
        (
            "x = 0 / Ann deletes x / Ben writes x = 1 / Cy reads x",
            "1 | Siblings: Ben wrote 1 without having seen Ann’s delete.",
        ),
        (
            "with read repair / x = 0 / Ann writes x = 1, lost to A / Ben reads x from A B",
            "1 | A answered 0, but B has a newer version. Read repair updates A.",
        ),
        ("Ann reads x", "nothing | Nobody has written x."),
        ("x = \"a and b\" / Ann reads x", "“a and b” | "),
    ] {
        assert_eq!(last(lines), expected, "{lines}");
    }
}

#[test]
fn a_stale_read_names_the_hint_only_while_it_waits() {
    let read_after = |line: &str| {
        last(&format!(
            "nodes 5 / with hints at the coordinator / x on D E A / crash D / Ann writes x = new via C / crash A E / \
             start D / {line} / Ben reads x via C, R=1"
        ))
    };
    assert!(read_after("wait 1min").contains("The hint for D was still waiting."));
    assert!(read_after("deliver hints").starts_with("new"));
    assert!(read_after("wipe C").contains("The hint for D was lost with its holder’s disk."));
    let error = compile("Ann writes x = b, without context").expect_err("no such clause");
    assert!(error.to_string().contains("another person"), "{error}");
}

#[test]
fn show_names_hints_and_clocks() {
    let hinted = |mechanism| {
        last(&format!(
            "nodes 5 / with {mechanism} / x on B C D / crash B / Ann writes x = 1 via A / show x"
        ))
    };
    assert!(hinted("hinted handoff").ends_with("B is down. E keeps 1 as a hint for B."));
    assert!(hinted("hints at the coordinator").ends_with("A keeps 1 as a hint for B."));
    let clocks = last(
        "Ann writes x = 1 via A / Ben reads x / Ann writes x = 2 via B / Ben writes x = 3 via C / show x with clocks",
    );
    assert!(
        clocks.ends_with("The clock of 2 is [(A,1),(B,1)]. The clock of 3 is [(A,1),(C,1)]."),
        "{clocks}"
    );
    let clocks = last("Ann writes x = 1 via A / Ben writes x = 2 via A / show clocks of x");
    assert!(clocks.ends_with("The clock of 2 is A:2, saw none."), "{clocks}");
}

#[test]
fn an_error_names_the_line_and_the_word_and_suggests_a_line() {
    for (text, parts) in [
        ("x = 0\nAnn wirtes x = 1", ["line 2, at “wirtes”", "Try: Ann writes x = 1"]),
        ("Ann writes x = 1, lost A", ["line 1, at “lost”", "Try: Ann writes x = 1, lost to A"]),
        ("Ann writes x = two words", ["needs quotes", "Try: Ann writes x = \"two words\""]),
        ("Ann reads x via D", ["line 1, at “D”", "A"]),
        ("R=4", ["at “4”", "Try: R=3"]),
        ("P sends m", ["A diagram of events", "For example: b -> c"]),
        ("P1: a b\nP2: c", ["an arrow for each message", "For example: b -> c"]),
        ("crash C\ncrash C", ["line 2", "is already down"]),
        ("Ann reads x\ny = 1", ["before the first action", "Try: Ann writes y = 1"]),
        ("Ann cas x 1 2", ["at “cas”", "no compare-and-set"]),
        ("leader A", ["at “leader”", "no leader"]),
        ("Ann begins transaction", ["line 1", "no transactions"]),
        ("forget tombstones", ["at “tombstones”", "with tombstones kept for"]),
    ] {
        let error = compile(text).expect_err(text).to_string();
        assert!(parts.iter().all(|part| error.contains(part)), "{text}: {error}");
    }
}

#[test]
fn the_longest_text_runs_and_a_longer_one_is_refused() {
    let pair = "Ann writes x = 1\nBen reads x\n";
    assert_eq!(answers(&pair.repeat(MAX_LINES / 2)).len(), MAX_LINES);
    let error = compile(&pair.repeat(MAX_LINES)).expect_err("too long");
    assert_eq!(error.line as usize, MAX_LINES + 1, "{error}");
}

#[test]
fn a_text_that_windows_a_slide_or_a_mail_has_changed_gives_the_same_answers() {
    let text = "nodes A B C\nwith last write wins\nx = \"a b\"\nclock B -1min\nAnn writes x = \"c d\" via B, lost to A\nBen reads x ?\n";
    let each_line =
        |before: &str| text.lines().flat_map(|line| [before, line, "\n"]).collect::<String>();
    for changed in [
        format!("\u{feff}{}", text.replace('\n', "\r\n")),
        text.replace('\n', "\r"),
        text.replace('\n', "\u{b}"),
        text.replace('\n', " \n\n"),
        text.replace(' ', "\u{a0}").replace("a\u{a0}b", "a b").replace("c\u{a0}d", "c d"),
        text.replace("= \"", "= “").replace('"', "”"),
        text.replace('-', "\u{2013}"),
        text.replace("nodes", "Nodes").replace("with", "With").replace("\nx", "\nX"),
        each_line("> "),
        each_line("•\t"),
        each_line("- "),
    ] {
        assert_eq!(answer_texts(&changed), answer_texts(text), "{changed:?}");
    }
    let wrapped =
        compile(&text.replace(", lost to A", ", lost\nto A")).expect_err("a mail has wrapped it");
    assert_eq!(wrapped.line, 5);
}

#[test]
fn a_history_can_give_its_initial_value() {
    let history = "P1: W(x)1 R(y)0\nP2: W(y)1 R(x)0";
    for first in ["", "initially 0", "x = y = 0", "initially x=0, y=0"] {
        let text = format!("{first}\n{history}");
        assert!(TextbookHistory::looks_like_history(&text));
        assert_eq!(verdicts(&text), "sequential no, causal yes", "{first}");
        let (_, remark) = TextbookHistory::parse(&text).expect("a history").initial_value();
        assert_eq!(remark.is_some(), first.is_empty(), "a presumed value is named");
    }
    for first in ["x = 0", "x = 0, y = 1"] {
        let error = TextbookHistory::parse(&format!("{first}\n{history}")).expect_err(first);
        assert_eq!(error.reason, "All keys must begin with the same value.");
    }
}

#[test]
fn counters_and_sets_answer_with_reasons() {
    let cases = [
        ("likes is a counter / Ann reads likes", "0 | "),
        ("stock is a counter with 1 / Ann subtracts 3 from stock / Ben reads stock", "-2 | "),
        (
            "cart is a set / Ann adds milk to cart / Ann removes milk from cart / Ben reads cart",
            "nothing | ",
        ),
        // The user's own add of another member shows them nothing.
        (
            "cart is a set / Ben adds milk to cart / Ann adds eggs to cart / Ann removes milk from cart / Ben reads cart",
            "eggs and milk | An add wins: milk stays, because Ann removed it without having seen all its adds.",
        ),
        (
            "cart is a set with milk / Ann removes milk from cart / Ben adds milk to cart / Ann reads cart",
            "milk | ",
        ),
        (
            "nodes A B C D / likes on A B C / likes is a counter / Ann adds 1 to likes via D",
            "ok | D is not a replica, so it forwards the update to A.",
        ),
        (
            "likes on A B C / likes is a counter / crash A / Ann adds 1 to likes / Ben reads likes",
            "1 | ",
        ),
        (
            "with last write wins / clock B -1min / likes is a counter / Ann adds 1 to likes via A / Ben adds 1 to likes via B / Ann reads likes",
            "2 | ",
        ),
        (
            "likes is a counter / Ann adds 5 to likes via A / wipe A / Ann adds 1 to likes via A / Ben reads likes from B C",
            "6 | ",
        ),
        (
            "cart is a set with milk / Ann removes milk from cart, lost to C / sync A C / show cart",
            "A: nothing; B: nothing; C: nothing | The dots on A, B and C are {}, with the clock [(A,2)].",
        ),
    ];
    for (lines, expected) in cases {
        assert_eq!(last(lines), expected, "{lines}");
    }
}

#[test]
fn a_read_that_lacks_an_older_update_is_stale() {
    let lines = "R=1 W=1 / likes is a counter / partition A B | C / Ben adds 3 to likes via C / Ann adds 2 to likes via A / Ann reads likes via A";
    assert!(last(lines).starts_with("2 | The read is stale"), "{}", last(lines));
}

#[test]
fn an_operation_of_the_wrong_type_names_its_line_and_a_valid_one() {
    let cases = [
        (
            "likes is a counter\nAnn writes likes = 2",
            "line 2, at “likes”: The key is a counter",
            "Ann adds 1 to likes",
        ),
        (
            "likes is a counter\nAnn adds two to likes",
            "line 2, at “two”: The amount",
            "Ann adds 1 to likes",
        ),
        (
            "cart is a set\nAnn subtracts 1 from cart",
            "line 2, at “cart”: The key is a set",
            "Ann adds milk to cart",
        ),
        (
            "Ann adds 1 to likes",
            "line 1, at “likes”: The key is not declared",
            "likes is a counter",
        ),
        ("x is a set\nx is a counter", "line 2, at “x”: Line 1", "x is a set"),
        ("x is a map", "line 1, at “map”: A key can be", "cart is a set with milk, eggs"),
    ];
    for (text, start, end) in cases {
        let error = compile(text).expect_err(text).to_string();
        assert!(error.starts_with(start) && error.ends_with(end), "{error}");
    }
}

#[test]
fn the_scenario_with_counters_and_sets_in_the_manual_runs() {
    let page = include_str!("../../../docs/counters-and-sets.md");
    let json =
        page.split("```").nth(1).and_then(|block| block.strip_prefix("json")).expect("a block");
    let answers = answers_in(Scenario::parse(json).expect("it is valid"));
    assert_eq!(
        answers.iter().map(|answer| answer.summary.as_str()).collect::<Vec<_>>(),
        ["ok", "ok", "ok", "2"]
    );
    let wrong = Scenario::parse(&json.replace("\"remove\"", "\"subtract\""))
        .expect_err("a set has no such operation");
    assert!(wrong.to_string().contains("events[2].do.request: the key is a set"), "{wrong}");
}

#[test]
fn the_figures_of_the_manual_give_the_answers_that_it_prints() {
    let rows = MANUAL.lines().filter(|line| line.starts_with('|') && line.contains(" / "));
    assert!(rows.clone().count() > 5);
    for row in rows {
        let cells: Vec<&str> = row.split('|').map(str::trim).collect();
        let text = cells[2].trim_matches('`').replace(" / ", "\n");
        let found = match TextKind::of(&text) {
            TextKind::History => Some(verdicts(&text)),
            TextKind::Diagram => diagram_answers(&text).pop(),
            _ => answer_texts(&text).pop(),
        };
        assert_eq!(found.as_deref(), Some(cells[3]), "{row}");
    }
}
