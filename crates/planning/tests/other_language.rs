//! Runs in a language other than English: the texts differ, but the run does not.

use std::collections::BTreeMap;

use ringside_lab::frame::log;
use ringside_lab::guarantees::{InvariantStatus, invariants_of_all_keys};
use ringside_lab::panels::why::explain;
use ringside_lab::twins::Twins;
use ringside_lab::{BUILT_IN, Command, Focus, Lab, Planned, Scenario};
use ringside_language::{Language, choose, in_english};
use ringside_planning::report::{ReportFormat, Subject, report};
use ringside_store::{Duration, Instant, NodeId};

/// The German translation of each English text.
fn german() -> BTreeMap<String, String> {
    let texts = include_str!("../../../static/languages/de.json");
    serde_json::from_str(texts).expect("JSON")
}

/// Sets the language of this process to German.
fn speak_german() {
    let texts = german();
    let kept = |text: String| &*text.leak();
    choose(Language {
        texts: texts.into_iter().map(|(english, german)| (kept(english), kept(german))).collect(),
        decimal_separator: ",".to_owned(),
        thousands_separator: ".".to_owned(),
        plural_category: |number| if number == 1 { "one" } else { "other" }.to_owned(),
    });
}

/// Words that occur in most English sentences, and in no German sentence.
const ENGLISH: [&str; 24] = [
    "the", "of", "and", "is", "are", "with", "from", "has", "have", "had", "this", "that", "not",
    "it", "its", "for", "to", "by", "at", "which", "when", "were", "been", "no",
];

fn is_english(text: &str) -> bool {
    let mut words = text.split(|letter: char| !letter.is_alphanumeric());
    words.any(|word| ENGLISH.contains(&word))
}

/// Whether a text contains the fixed parts of a template, which are the parts around its placeholders.
fn contains(text: &str, other: &str) -> bool {
    let mut rest = text;
    other.split('{').map(|part| part.rsplit('}').next().unwrap_or_default()).all(|part| {
        let found = rest.split_once(part);
        rest = found.map_or("", |(_, after)| after);
        found.is_some()
    })
}

/// Opens a run with commands that are planned, cancelled and refused, so that their descriptions are in its journal.
fn run(scenario: Scenario) -> Lab {
    let until = Instant::ZERO + scenario.duration.min(Duration::from_secs(12));
    let mut lab = Lab::open(scenario).expect("possible");
    lab.advance_to(Instant::from_us(500_000));
    for command in [Command::Restart(NodeId(1)), Command::Crash(NodeId(1)), Command::Heal] {
        let planned = Planned { at: Duration::from_ms(1_200), command: Box::new(command) };
        lab.command(Command::Plan(planned)).expect("possible");
    }
    lab.advance_to(until);
    lab
}

#[test]
fn the_language_changes_the_texts_of_a_run_and_not_the_run() {
    speak_german();
    let mut left = Vec::new();
    for built_in in BUILT_IN {
        let scenario = built_in.scenario().expect("a scenario");
        let lab = run(scenario.clone());
        assert_eq!(lab.digest(), in_english(|| run(scenario)).digest(), "{}", built_in.name);
        let frame = lab.frame(&Focus::default());
        let mut texts: Vec<String> = log(&lab, 5_000).into_iter().map(|line| line.text).collect();
        texts.extend(frame.planned_commands.into_iter().map(|plan| plan.description));
        texts.extend(invariants_of_all_keys(&lab).iter().map(InvariantStatus::describe_finding));
        if let Some(operation) = frame.operation {
            texts.extend(operation.outcome.map(|outcome| outcome.description));
            let explanation =
                explain(&lab, operation.request).map(|explanation| format!("{explanation:?}"));
            texts.extend(explanation);
        }
        left.extend(texts.into_iter().filter(|text| is_english(text)));
    }
    // A text without a translation may be shown in English.
    let mut translated: Vec<String> = german().into_keys().collect();
    translated.retain(|text| text.matches(char::is_alphabetic).count() > 8);
    left.retain(|text| translated.iter().any(|template| contains(text, template)));
    // Names of values in the built-in scenarios.
    left.retain(|text| !text.contains("= at "));
    left.sort();
    left.dedup_by_key(|text| {
        text.chars().filter(|character| character.is_lowercase()).collect::<String>()
    });
    assert!(left.is_empty(), "{} texts are English: {left:#?}", left.len());
}

#[test]
fn a_run_from_a_link_has_its_texts_in_the_same_language() {
    speak_german();
    let built_in =
        BUILT_IN.into_iter().find(|built_in| built_in.name == "crash").expect("it is built in");
    let mut lab = run(built_in.scenario().expect("a scenario"));
    let (mut again, moment) = Lab::open_link(&lab.link()).expect("its own link");
    again.advance_to(moment);
    let texts = |lab: &Lab| log(lab, 5_000).into_iter().map(|line| line.text).collect::<Vec<_>>();
    assert_eq!(texts(&again), texts(&lab));
}

#[test]
fn a_report_is_english_in_every_language() {
    speak_german();
    let write = || {
        let open = |r| {
            let built_in = BUILT_IN.into_iter().find(|built_in| built_in.name == "crash");
            let mut scenario =
                built_in.and_then(|built_in| built_in.scenario().ok()).expect("a scenario");
            scenario.cluster.r = r;
            Lab::open(scenario).expect("possible")
        };
        let mut twins = Twins::of(open(1), open(3));
        twins.advance_to(Instant::ZERO + Duration::from_secs(10));
        let answers = twins.compared_in_english();
        assert!(answers.first_difference.is_some());
        let [run, other] = twins.sides();
        let subject = Subject { run, other: Some((other, &answers)), base_url: None };
        report(&subject, ReportFormat::Markdown)
    };
    let german = write();
    let english = in_english(write);
    for (one, other) in german.lines().zip(english.lines()) {
        assert_eq!(one, other);
    }
    assert_eq!(german.lines().count(), english.lines().count());
}
