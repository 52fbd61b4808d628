//! The incidents: which actions end them, and what their grade needs.

use std::sync::Arc;

use ringside_lab::{Command, Interest, Lab};
use ringside_store::settings::ReadRepair;
use ringside_store::{Duration, Instant, NodeId, Settings};
use ringside_teaching::lesson::{
    Challenge, Evaluation, Harm, INCIDENTS, Lesson, built_in, grade, node_tools,
};
use ringside_test_size::{large_size, one_in};

/// For each incident, the single actions that end it.
const WINNERS: [&[&str]; 7] = [
    &["switch anti-entropy"],
    &["switch anti-entropy", "switch streaming"],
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
    // The goals need samples of only the last ten seconds, and the evaluation is slower than the bare run.
    lab.advance_to(Instant::from_us(challenge.ends_at.as_us() - 10_000_000));
    let evaluation: Evaluation = challenge.evaluation(lab, Instant::ZERO + challenge.ends_at);
    evaluation.answer().findings.iter().all(|finding| finding.holds)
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
    set("switch streaming", |store| store.streaming.on = !store.streaming.on);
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
        assert_eq!(
            Harm::of(&lab).lost > 0,
            *name == "vanishing-edits",
            "elsewhere, every loss is the student's"
        );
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

fn solution(challenge: &Challenge) -> Vec<Command> {
    challenge.solution.iter().map(|event| event.command.clone()).collect()
}

#[test]
fn a_late_solution_passes_but_not_after_wipes_that_destroy_data() {
    for name in one_in(4, INCIDENTS) {
        let challenge = incident(name).challenge.expect("a challenge");
        let mut lab = at_page(&challenge);
        let wipes =
            (1..5).map(NodeId).flat_map(|node| [Command::Wipe(node), Command::Restart(node)]);
        let mut reckless = lab.clone();
        for command in solution(&challenge).into_iter().chain(wipes) {
            reckless.command(command).expect("the tool works");
        }
        let mut evaluation = challenge.evaluation(reckless, Instant::ZERO + challenge.ends_at);
        while !evaluation.advance(u64::MAX) {}
        let reason = evaluation.shortfall(1).expect("other harm is done");
        assert!(
            reason.contains("were lost") || reason.contains("has destroyed"),
            "{name}: {reason}"
        );

        lab.advance_to(lab.now() + Duration::from_secs(20));
        assert!(wins(&challenge, &lab, solution(&challenge)), "{name}");
    }
}

#[test]
fn a_wiped_node_needs_a_repair_that_refills_it() {
    let challenge = incident("server-is-back").challenge.expect("a challenge");
    let mut lab = at_page(&challenge);
    let mut settings = lab.cluster().settings().clone();
    settings.anti_entropy.on = false;
    settings.read_repair = ReadRepair::Off;
    lab.command(Command::Settings(Box::new(settings))).expect("the tool works");
    assert!(!wins(&challenge, &lab, solution(&challenge)));
}

#[test]
fn the_switch_of_anti_entropy_refills_no_node() {
    let [a, c] = [0, 2].map(NodeId);
    for (name, period_s, commands) in [
        ("checkout-errors", 1, vec![Command::Wipe(c), Command::Restart(c), Command::Crash(c)]),
        ("server-is-back", 3_600, vec![Command::Wipe(a), Command::Restart(a)]),
    ] {
        let challenge = incident(name).challenge.expect("a challenge");
        let mut lab = at_page(&challenge);
        let mut settings = lab.cluster().settings().clone();
        settings.anti_entropy.on = true;
        settings.anti_entropy.period = Duration::from_secs(period_s);
        lab.command(Command::Settings(Box::new(settings))).expect("the tool works");
        lab.advance_to(lab.now() + Duration::from_secs(40));
        assert!(!wins(&challenge, &lab, commands), "{name}");
    }
}

/// Returns the harm at the end of a run, unless it reaches `limit`.
fn harm_below(mut lab: Lab, challenge: &Challenge, limit: u64) -> Option<u64> {
    while Harm::of(&lab).total() < limit {
        if lab.now().since_start() >= challenge.ends_at {
            return Some(Harm::of(&lab).total());
        }
        lab.advance_to(lab.now() + Duration::from_ms(250));
    }
    None
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn no_pair_of_actions_beats_the_best_known_score() {
    let after_each_action = |lab: &Lab| -> Vec<(String, Lab)> {
        let act = |(action, commands): (String, Vec<Command>)| {
            let mut lab = lab.clone();
            for command in commands {
                lab.command(command).expect("the tool works");
            }
            (action, lab)
        };
        single_actions(lab).into_iter().map(act).collect()
    };
    let mut better = Vec::new();
    for name in &INCIDENTS[..large_size(1, 1, INCIDENTS.len())] {
        let challenge = incident(name).challenge.expect("a challenge");
        let best = challenge.best.expect("a best score") as u64;
        for (first, lab) in after_each_action(&at_page(&challenge)) {
            for (second, lab) in after_each_action(&lab) {
                let harm = harm_below(lab.clone(), &challenge, best)
                    .filter(|_| wins(&challenge, &lab, Vec::new()));
                better.extend(harm.map(|harm| format!("{name}: {first}, {second}: {harm}")));
            }
        }
    }
    assert!(better.is_empty(), "{better:#?}");
}

#[test]
fn a_node_that_joined_empty_has_also_missed_writes() {
    let lesson = Arc::new(incident("missing-accounts"));
    let repair =
        lesson.challenge.as_ref().and_then(|challenge| challenge.solution.last()).expect("a fix");
    let link = lesson
        .attempt_link(&[(Instant::ZERO + repair.at, repair.command.clone())])
        .expect("a link");
    assert!(
        grade(&lesson, &link.replace("joined_empty", "missed_writes")).expect("a grade").passed()
    );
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
