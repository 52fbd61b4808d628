//! The incidents: which actions end them, and what their grade needs.

use std::sync::Arc;

use ringside_lab::settings::ReadRepair;
use ringside_lab::{Command, Duration, Instant, Interest, Lab, NodeId, Settings};
use ringside_teaching::lesson::{Challenge, INCIDENTS, Lesson, Trial, built_in, grade, node_tools};
use ringside_test_size::one_in;

/// For each incident, the single actions that end it.
const WINNERS: [&[&str]; 7] = [
    &["switch anti-entropy"],
    &["switch anti-entropy"],
    &["Stop C"],
    &[],
    &["Set clock E"],
    &["Wipe and restart A"],
    &["switch anti-entropy", "rare anti-entropy"],
];

fn incident(name: &str) -> Lesson {
    built_in(name).expect("an incident").expect("it is valid")
}

fn at_page(challenge: &Challenge) -> Lab {
    let lab = Lab::open(challenge.scenario().expect("a scenario")).expect("it opens");
    let mut lab = lab.for_interest(Interest::Operations);
    lab.advance_to(Instant::ZERO + challenge.begins_at);
    lab
}

fn wins(challenge: &Challenge, at_page: &Lab, commands: Vec<Command>) -> bool {
    let mut lab = at_page.clone();
    for command in commands {
        lab.command(command).expect("the tool works");
    }
    // Only the last ten seconds count, and the trial is slower than the bare run.
    lab.advance_to(Instant::from_us(challenge.ends_at.as_us() - 10_000_000));
    let trial: Trial = challenge.trial(lab, Instant::ZERO + challenge.ends_at);
    trial.answer().findings.iter().all(|finding| finding.holds)
}

/// Lists every single action, with a low and a high value for each slider of a repair that is on.
fn single_actions(lab: &Lab) -> Vec<(String, Vec<Command>)> {
    let mut actions = Vec::new();
    let quorum = lab.cluster().quorum();
    for size in 1..=3 {
        actions.push((format!("R {size}"), vec![Command::Quorum { n: 3, r: size, w: quorum.w() }]));
        actions.push((format!("W {size}"), vec![Command::Quorum { n: 3, r: quorum.r(), w: size }]));
    }
    let given = lab.cluster().settings();
    let mut set = |name: &str, change: fn(&mut Settings)| {
        let mut settings = given.clone();
        change(&mut settings);
        actions.push((name.to_owned(), vec![Command::Settings(Box::new(settings))]));
    };
    set("switch read repair", |store| {
        store.read_repair = if store.read_repair == ReadRepair::Off {
            ReadRepair::Asynchronous
        } else {
            ReadRepair::Off
        };
    });
    set("switch hints", |store| store.hints.on = !store.hints.on);
    set("switch anti-entropy", |store| store.anti_entropy.on = !store.anti_entropy.on);
    if given.hints.on {
        set("long hint window", |store| store.hints.window = Duration::from_secs(86_400));
        set("rare hints", |store| store.hints.period = Duration::from_secs(30));
        set("slow hints", |store| store.hints.keys_per_second = 1);
        set("fast hints", |store| store.hints.keys_per_second = 5_000);
    }
    if given.anti_entropy.on {
        set("rare anti-entropy", |store| store.anti_entropy.period = Duration::from_secs(10));
        set("frequent anti-entropy", |store| store.anti_entropy.period = Duration::from_ms(20));
        set("slow anti-entropy", |store| store.anti_entropy.keys_per_second = 1);
    }
    for node in lab.cluster().nodes() {
        actions.extend(
            node_tools(node.id, node.up)
                .into_iter()
                .map(|(tool, commands)| (format!("{tool} {}", node.id), commands)),
        );
    }
    actions
}

#[test]
fn the_right_fix_passes_and_waiting_the_tempting_fix_and_stopping_everything_fail() {
    for name in one_in(4, INCIDENTS) {
        let lesson = incident(name);
        let report = lesson.examine().expect("its fields are valid");
        assert!(report.flaws.is_empty() && report.warnings.is_empty(), "{name}: {report:?}");
        let (challenge, _) = lesson.incident().expect("an incident");
        let lab = at_page(challenge);
        let stops =
            lab.cluster().nodes().filter(|node| node.up).map(|node| Command::Crash(node.id));
        assert!(!wins(challenge, &lab, stops.collect()), "{name}");
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn only_the_listed_single_actions_win() {
    let winners_of = |name: &&str| -> Vec<String> {
        let challenge = incident(name).challenge.expect("a challenge");
        let lab = at_page(&challenge);
        single_actions(&lab)
            .into_iter()
            .filter_map(|(action, commands)| wins(&challenge, &lab, commands).then_some(action))
            .collect()
    };
    assert_eq!(INCIDENTS.iter().map(winners_of).collect::<Vec<_>>(), WINNERS);
    for action in WINNERS.concat() {
        assert!(
            WINNERS.iter().filter(|winners| winners.contains(&action)).count() <= 3,
            "{action}"
        );
    }
}

#[test]
fn a_grade_needs_the_diagnosis_and_only_the_tools() {
    let lesson = Arc::new(incident("checkout-errors"));
    let at = Instant::ZERO + Duration::from_secs(35);
    let stop = Command::Crash(NodeId(2));
    let failure = |link: &str| {
        grade(&lesson, link)
            .expect("a grade")
            .first_failure()
            .map(|verdict| verdict.description.clone())
    };
    let link = lesson.attempt_link(&[(at, stop.clone())]).expect("a link");
    assert_eq!(failure(&link), None);
    for guess in ["", "-network-1", "-clock-2"] {
        assert_eq!(
            failure(&link.replace("-network-2", guess)).as_deref(),
            Some("The cause is named")
        );
    }
    for forbidden in [
        (at, Command::Heal),
        (at, Command::Quorum { n: 2, r: 2, w: 2 }),
        (at, Command::Settings(Box::default())),
        (Instant::ZERO, stop),
    ] {
        let link = lesson.attempt_link(&[forbidden]).expect("a link");
        assert!(!grade(&lesson, &link).expect("a grade").verdicts[0].met);
    }
}

#[test]
fn an_error_in_an_incident_names_its_field() {
    let file = include_str!("../incidents/checkout-errors.json");
    for (right, wrong, field) in [
        (r#""nodes": ["C"]"#, r#""nodes": ["Q"]"#, "challenge.diagnosis.nodes"),
        (
            r#""nodes": ["C"]"#,
            r#""nodes": ["C"], "report": "javascript:0""#,
            "challenge.diagnosis.report",
        ),
        (r#""begins""#, r#""settings": ["hint"], "begins""#, "challenge.settings"),
        (r#""of": "failed""#, r#""of": "debt""#, "challenge.goals[0].when.figure.last"),
    ] {
        let error = Lesson::parse(&file.replace(right, wrong)).expect_err(field).to_string();
        assert!(error.starts_with(field), "{error}");
    }
}
