//! Model checking: its answers, their runs, and the guarantees that they prove.

use std::assert_matches;
use std::collections::BTreeSet;

use ringside_lab::guarantees::{Finding, Invariant, invariants_of_all_keys};
use ringside_lab::model_checking::{
    Inquiry, ModelCheckResult, ModelSetup, OutcomeSearch, Question, Script, SearchProgress,
};
use ringside_lab::{BuiltIn, Lab, Person, Scenario};
use ringside_model_checker::{Faults, Limits};
use ringside_test_size::size;

const NONE: Faults = Faults { losses: 0, duplicates: 0, crashes: 0, wipes: 0, timeouts: 0 };

/// Opens the healthy cluster without its load, with these sizes and other fields.
fn run([n, r, w]: [u16; 3], fields: &[&str]) -> Lab {
    let mut file =
        serde_json::to_value(BuiltIn::find("healthy").unwrap().scenario().unwrap()).unwrap();
    let sizes = [format!("cluster.n={n}"), format!("cluster.r={r}"), format!("cluster.w={w}")];
    for field in
        sizes.iter().map(String::as_str).chain(["load.on=false"]).chain(fields.iter().copied())
    {
        let (path, value) = field.split_once('=').unwrap();
        ringside_lab::scenario::set(&mut file, path, value).unwrap();
    }
    Lab::open(Scenario::from_value(file).unwrap()).unwrap()
}

fn ask(sizes: [u16; 3], fields: &[&str], faults: Faults, question: Question) -> ModelCheckResult {
    let setting = ModelSetup::of_run(&run(sizes, fields)).unwrap().with_faults(faults).unwrap();
    Inquiry::new(&setting, question, Limits::default()).finish()
}

/// Returns the length of the shortest run, or `None` for never. The run's link must show what was asked.
fn moves(sizes: [u16; 3], fields: &[&str], faults: Faults, question: Question) -> Option<u32> {
    match ask(sizes, fields, faults, question) {
        ModelCheckResult::Never { .. } => None,
        ModelCheckResult::Possible { step_count, run, .. } => {
            let (mut lab, moment) = Lab::open_link(&run.link).unwrap();
            lab.advance_to(moment);
            assert!(lab.refusals().is_empty(), "{:?}", lab.refusals());
            let mut marks = lab.take_marks().into_iter();
            let kind =
                format!("{:?}", marks.rfind(|mark| mark.request == run.request).unwrap().kind);
            assert!(
                ["StaleRead", "BackwardRead", "MissedOwnWrite", "Conflict", "LostWrite"]
                    .contains(&kind.as_str())
            );
            let is_asked =
                |invariant: &Invariant| Question::of_invariant(*invariant) == Some(question);
            assert!(
                Invariant::ALL
                    .into_iter()
                    .filter(is_asked)
                    .all(|invariant| broken(&lab).contains(&invariant))
            );
            let timed_story = run.scenario(question).unwrap().time_story().unwrap().unwrap();
            assert_eq!(timed_story.steps.len(), step_count as usize + 1, "{:?}", run.steps);
            Some(step_count)
        }
        other => panic!("{sizes:?} {fields:?} {faults:?} {question:?}: {other:?}"),
    }
}

fn broken(lab: &Lab) -> BTreeSet<Invariant> {
    let all = invariants_of_all_keys(lab).into_iter();
    all.filter(|status| matches!(status.finding, Finding::Broken(_)))
        .map(|status| status.invariant)
        .collect()
}

fn all_sizes() -> impl Iterator<Item = [u16; 3]> {
    (1..=3).flat_map(|n| (1..=n).flat_map(move |r| (1..=n).map(move |w| [n, r, w])))
}

#[test]
fn three_replicas_have_the_known_answers() {
    let known = [
        (1, 1, Some(2), Some(3)),
        (1, 2, Some(4), Some(3)),
        (2, 1, Some(4), Some(7)),
        (2, 2, None, Some(7)),
        (3, 1, None, None),
        (1, 3, None, Some(3)),
    ];
    for (r, w, stale, backward) in known {
        let found = [Question::StaleRead, Question::BackwardRead]
            .map(|question| moves([3, r, w], &[], NONE, question));
        assert_eq!(found, [stale, backward], "R {r}, W {w}");
    }
}

#[test]
fn the_shortest_run_is_described_step_by_step() {
    let ModelCheckResult::Possible { run, .. } = ask([3, 2, 1], &[], NONE, Question::StaleRead)
    else {
        panic!()
    };
    let descriptions: Vec<&str> =
        run.steps.iter().map(|(_, description)| description.as_str()).collect();
    let expected = [
        "Ben writes yellow through A.",
        "Ann reads through B, before the write reaches it.",
        "C answers before the write reaches it.",
        "The answer of C reaches B.",
    ];
    assert_eq!(descriptions, expected);
}

#[test]
fn other_settings_and_faults_have_other_answers() {
    use Question::{BackwardRead, LostWrite, OwnWriteMissed, Siblings, StaleRead};
    let latest = "store.versions.order=last_write_wins";
    let skewed = [latest, r#"cluster.clocks=[{"node": "D", "skew": "-50ms"}]"#];
    let sloppy = ["store.quorum.sloppy=true", "store.gossip.on=true", "store.hints.on=true"];
    let crash = Faults { crashes: 1, ..NONE };
    let all = Faults { losses: 1, duplicates: 1, crashes: 1, wipes: 0, timeouts: 1 };
    let cases: [(_, &[&str], _, _, _); 13] = [
        ([3, 2, 2], &[], NONE, Siblings, true),
        ([3, 2, 2], &[], NONE, LostWrite, false),
        ([3, 2, 2], &[latest], NONE, Siblings, false),
        ([3, 2, 2], &[latest], NONE, LostWrite, true),
        ([3, 3, 3], &[latest], NONE, OwnWriteMissed, false),
        ([3, 3, 3], &skewed, NONE, LostWrite, true),
        ([3, 2, 2], &sloppy, NONE, StaleRead, true),
        ([3, 2, 2], &sloppy[..1], NONE, StaleRead, false),
        ([3, 2, 2], &["store.read_repair=blocking"], NONE, BackwardRead, false),
        ([3, 2, 1], &[], crash, LostWrite, true),
        ([2, 1, 2], &[], crash, LostWrite, false),
        ([3, 2, 2], &[], all, StaleRead, false),
        ([2, 2, 2], &["store.hints.on=true"], all, BackwardRead, false),
    ];
    for (sizes, fields, faults, question, is_possible) in cases {
        let found = moves(sizes, fields, faults, question);
        assert_eq!(found.is_some(), is_possible, "{sizes:?} {fields:?} {faults:?} {question:?}");
    }
}

#[test]
fn a_limit_leaves_the_question_open_and_large_clusters_are_refused() {
    let limits = Limits { states: 300, ..Limits::default() };
    let answer =
        Inquiry::new(&ModelSetup::with_defaults(3, 3, 1).unwrap(), Question::BackwardRead, limits)
            .finish();
    assert_matches!(
        answer,
        ModelCheckResult::Undecided { state_count: 300..330, step_count: 3.. },
        "{answer:?}"
    );
    assert_eq!(answer.is_possible(), None);
    assert_eq!(
        ModelSetup::with_defaults(6, 3, 4).unwrap_err().to_string(),
        "Model checking supports up to 5 replicas."
    );
    let centres = Lab::open(BuiltIn::find("local-quorum").unwrap().scenario().unwrap()).unwrap();
    assert!(ModelSetup::of_run(&centres).is_err());
}

/// Returns the invariants that some order of some script breaks.
fn breakable(setting: &ModelSetup) -> BTreeSet<Invariant> {
    let none = Script::default;
    let scripts = [
        none().put(Person::FIRST).get(Person::FIRST),
        none().put(Person::SECOND).get(Person::FIRST).get(Person::FIRST),
        none()
            .put(Person::FIRST)
            .put(Person::SECOND)
            .then_get(Person::FIRST)
            .looking_for_lost_writes(),
        none().put(Person::FIRST).put(Person::FIRST).get(Person::SECOND),
        none().put(Person::SECOND).get(Person::FIRST).put(Person::FIRST),
    ];
    let mut all = BTreeSet::new();
    for script in scripts {
        let mut outcomes = OutcomeSearch::new(setting, script, Limits::default());
        loop {
            match outcomes.advance(u32::MAX).unwrap() {
                SearchProgress::Searching => {}
                SearchProgress::Outcome(replay) => all.extend(broken(&replay.lab)),
                SearchProgress::Exhausted => break,
                SearchProgress::Stopped(_) => panic!("{setting:?} is too large"),
            }
        }
    }
    all
}

/// Checks for some quorum sizes that each guaranteed invariant holds in every interleaving. Returns the invariants that
/// hold although they are not guaranteed.
fn prove(all: impl Iterator<Item = [u16; 3]>, fields: &[&str]) -> Vec<String> {
    let mut unbroken = Vec::new();
    for sizes in all {
        let mut lab = run(sizes, fields);
        let breakable = breakable(&ModelSetup::of_run(&lab).unwrap());
        lab.command(ringside_lab::Command::Get { key: "colour".into(), through: None }).unwrap();
        for status in invariants_of_all_keys(&lab)
            .into_iter()
            .filter(|status| status.invariant != Invariant::Agreement)
        {
            let breaks = breakable.contains(&status.invariant);
            assert!(
                status.why_not_guaranteed.is_some() || !breaks,
                "{sizes:?} promises {:?}",
                status.invariant
            );
            if status.why_not_guaranteed.is_some() && !breaks {
                unbroken.push(format!("{sizes:?} {}", status.invariant.id()));
            }
        }
    }
    unbroken
}

#[test]
fn the_guarantees_of_the_plain_store_are_proved() {
    assert_eq!(prove(all_sizes().filter(|[n, ..]| size(*n < 3, true)), &[]), [""; 0]);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_guarantees_of_blocking_repair_are_proved() {
    // Two reads overlap there, though a read can miss a write: the guarantee is more cautious than necessary.
    assert_eq!(prove(all_sizes(), &["store.read_repair=blocking"]), ["[3, 2, 1] monotonic_reads"]);
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_guarantees_of_the_last_write_are_proved() {
    let unbroken = prove(all_sizes(), &["store.versions.order=last_write_wins"]);
    // With exact clocks and no timeout, reads of all replicas are linearizable.
    let all_read =
        all_sizes().filter(|[n, r, _]| n == r).map(|sizes| format!("{sizes:?} linearizable"));
    assert_eq!(unbroken, all_read.collect::<Vec<_>>());
}

#[test]
fn the_guarantees_of_a_register_are_proved() {
    // Two puts on three nodes have more than two million states.
    let unbroken = prove(all_sizes().filter(|sizes| sizes[0] < 3), &["store.quorum.register=true"]);
    // Of two writes that miss each other the later one wins. A lower rank for a later write takes a third, as in the case
    // `low-rank` of the command line's tests.
    let with_three_puts = ["durable", "monotonic_writes", "writes_follow_reads"];
    assert_eq!(unbroken, with_three_puts.map(|invariant| format!("[2, 1, 1] {invariant}")));
}

#[test]
fn a_lost_write_is_found_when_no_coordinator_is_a_replica() {
    for w in 1..=2 {
        let mut lab = run([2, 1, w], &["store.versions.order=last_write_wins"]);
        let replicas = lab.cluster().preference_list(&ringside_store::Key::new("k"));
        let outsiders = (0..).map(ringside_store::NodeId).filter(|node| !replicas.contains(node));
        for (node, value) in outsiders.zip(["a", "b"]) {
            lab.command(ringside_lab::Command::Put {
                key: "k".into(),
                value: value.into(),
                through: Some(node),
                ttl: None,
            })
            .unwrap();
        }
        let scheduled = Lab::open(lab.to_scenario()).unwrap();
        let inquiry =
            Inquiry::of_scenario(&scheduled, Question::LostWrite, NONE, Limits::default());
        assert_eq!(inquiry.unwrap().finish().is_possible(), Some(true), "W {w}");
    }
}

/// If both writes had the same timestamp in the search, the delete would win there, but lose in the replay.
#[test]
fn a_write_that_its_coordinator_only_keeps_as_a_hint_gets_its_own_timestamp() {
    use ringside_lab::Command;
    use ringside_store::{NodeId, Operation};
    let fields = [
        "cluster.nodes=2",
        "store.versions.order=last_write_wins",
        "store.quorum.sloppy=true",
        "store.gossip.on=true",
    ];
    for coordinator in [NodeId(0), NodeId(1)] {
        let mut lab = run([1, 1, 1], &fields);
        for (person, operation, value) in [
            (Person::SECOND, Operation::Delete, None),
            (Person::FIRST, Operation::Put, Some("v".to_owned())),
            (Person::FIRST, Operation::Get, None),
        ] {
            let key = "k".to_owned();
            let through = Some(coordinator);
            let request = Command::Ask { person, operation, key, value, through, ttl: None };
            lab.command(request).unwrap();
        }
        let scheduled = Lab::open(lab.to_scenario()).unwrap();
        let inquiry = Inquiry::of_scenario(&scheduled, Question::Siblings, NONE, Limits::default());
        let result = inquiry.unwrap().finish();
        assert_eq!(result.is_possible(), Some(false), "through {coordinator}: {result:?}");
    }
}

#[test]
fn a_run_that_is_found_after_the_limit_is_not_called_the_shortest() {
    let sloppy = ["store.quorum.sloppy=true", "store.gossip.on=true", "store.hints.on=true"];
    let setting = ModelSetup::of_run(&run([3, 2, 2], &sloppy)).unwrap();
    let describe_result = |states| {
        Inquiry::new(&setting, Question::Siblings, Limits { states, ..Limits::default() })
            .finish()
            .describe()
    };
    assert_eq!(describe_result(300_000), "The shortest such run takes 9 steps.");
    assert_eq!(describe_result(12_000), "One such run takes 9 steps; there may be a shorter one.");
    assert!(describe_result(500).starts_with("Not decided"));
}
