//! Settings that need another setting: alone they change nothing, and the suggested fix gives them their effect.

use ringside_lab::guarantees::{
    DependentSetting, UnmetDependency, centres_guarantee, unmet_dependencies,
};
use ringside_lab::{BuiltIn, Command, Lab, Scenario};
use ringside_sim::EntryKind;
use ringside_store::{Duration, Instant, Level, NodeId, Quorum, Settings};

/// A cluster with load in which C and E crash after three seconds.
fn lab(store: &str, (n, r, w): (u16, u16, u16)) -> Lab {
    let json = format!(
        r#"{{
            "format": 2, "title": "Needs", "seed": 5, "duration": "10s", "store": {store},
            "cluster": {{ "nodes": 5, "tokens": 8, "n": {n}, "r": {r}, "w": {w}, "request_timeout": "300ms" }},
            "network": {{
                "latency": {{ "exponential": {{ "mean": "10ms" }} }},
                "client_latency": {{ "constant": "1ms" }}, "client_timeout": "1s"
            }},
            "load": {{
                "on": true, "rate": 50, "read_share": 0.5, "keys": 20, "distribution": "uniform", "clients": 6
            }},
            "events": [{{ "at": "3s", "do": {{ "crash": "C" }} }}, {{ "at": "3s", "do": {{ "crash": "E" }} }}]
        }}"#
    );
    Lab::open(Scenario::parse(&json).expect("a scenario")).expect("a run")
}

/// Returns the answers to all clients in ten seconds, as text, and the number of digests that replicas sent.
fn answers(mut lab: Lab) -> (Vec<String>, u64) {
    let mut answers = Vec::new();
    lab.advance_with(Instant::from_us(10_000_000), u64::MAX, &mut |entry| {
        if let EntryKind::Returned { request, outcome } = &entry.kind {
            answers.push(format!("{} {request:?} {outcome:?}", entry.at));
        }
    });
    (answers, lab.summary().mechanisms().read_strategies.digests)
}

fn all_needs(lab: &Lab) -> Vec<UnmetDependency> {
    unmet_dependencies(lab.cluster().settings(), lab.cluster().quorum(), centres_guarantee(lab))
}

fn need(lab: &Lab, of: DependentSetting) -> Option<UnmetDependency> {
    all_needs(lab).into_iter().find(|need| need.setting == of)
}

/// Applies the remedy of a setting that needs another one.
fn apply_remedy(lab: &mut Lab, of: DependentSetting) -> UnmetDependency {
    let need = need(lab, of).expect("it needs another setting");
    let command = need.fix_command(lab.cluster().settings(), lab.cluster().quorum());
    lab.command(command).expect("the remedy is possible");
    need
}

#[test]
fn a_setting_that_needs_another_one_changes_no_answer_without_it() {
    let cases = [
        (DependentSetting::Sloppy, (3, 2, 2), "{}", r#"{ "quorum": { "sloppy": true } }"#),
        (
            DependentSetting::Digests,
            (3, 1, 2),
            r#"{ "quorum": { "ask": "quorum" } }"#,
            r#"{ "quorum": { "ask": "quorum", "digests": true } }"#,
        ),
        (DependentSetting::Speculation, (3, 2, 2), "{}", r#"{ "quorum": { "speculation": 0.5 } }"#),
    ];
    for (of, quorum, without, with) in cases {
        assert_eq!(need(&lab(without, quorum), of), None);
        let plain = answers(lab(without, quorum));
        assert!(plain.0.len() > 400 && plain.1 == 0);
        assert!(answers(lab(with, quorum)) == plain, "{of:?} has an effect of its own");
        let mut fixed_lab = lab(with, quorum);
        apply_remedy(&mut fixed_lab, of);
        assert_eq!(need(&fixed_lab, of), None, "{of:?} is mended");
        assert!(answers(fixed_lab) != plain, "{of:?} has no effect yet");
    }
}

fn failed_writes(mut lab: Lab) -> u64 {
    lab.advance_to(Instant::from_us(10_000_000));
    lab.measured().quorums.failed_writes
}

#[test]
fn a_sloppy_quorum_needs_gossip_and_hints_that_count() {
    let store = |hints: &str| {
        format!(
            r#"{{ "quorum": {{ "sloppy": true }}, "gossip": {{ "on": true }}, "hints": {hints} }}"#
        )
    };
    let remedies = [
        (r#"{ "on": false }"#, "Switch hinted handoff on"),
        (r#"{ "on": true, "count": false }"#, "Let hints count towards W"),
        (r#"{ "on": true, "holder": "coordinator" }"#, "Let the next node keep hints"),
    ];
    let whole = lab(&store(r#"{ "on": true }"#), (3, 2, 2));
    assert_eq!(need(&whole, DependentSetting::Sloppy), None);
    let fewest = failed_writes(whole);
    for (hints, remedy) in remedies {
        let mut fixed_lab = lab(&store(hints), (3, 2, 2));
        if hints.contains("count") || hints.contains("holder") {
            assert!(failed_writes(fixed_lab.clone()) > fewest + 10, "{hints}");
        }
        assert_eq!(apply_remedy(&mut fixed_lab, DependentSetting::Sloppy).fix_description, remedy);
        assert_eq!(failed_writes(fixed_lab), fewest, "{hints}");
    }
    // One button sets both.
    let mut strict = lab(r#"{ "quorum": { "sloppy": true } }"#, (3, 2, 2));
    let need = apply_remedy(&mut strict, DependentSetting::Sloppy);
    assert_eq!(need.fix_description, "Switch gossip and hints on");
    let Settings { gossip, hints, .. } = strict.cluster().settings();
    assert!(gossip.on && hints.on);
}

#[test]
fn fallbacks_deliver_nothing_without_hinted_handoff() {
    let store =
        r#"{ "quorum": { "sloppy": true }, "gossip": { "on": true }, "read_repair": "off" }"#;
    let held = |fixed_lab: bool| {
        let mut lab = lab(store, (3, 2, 2));
        if fixed_lab {
            apply_remedy(&mut lab, DependentSetting::Sloppy);
        }
        lab.advance_to(Instant::from_us(8_000_000));
        for node in [2, 4].map(NodeId) {
            lab.command(Command::Restart(node)).expect("a restart");
        }
        lab.advance_to(lab.now() + Duration::from_secs(20));
        lab.measured().hint_queue.held
    };
    assert!(held(false) > 0);
    assert_eq!(held(true), 0);
}

#[test]
fn a_register_needs_an_overlap_and_a_strict_quorum() {
    let store = |sloppy: bool| {
        format!(
            r#"{{ "quorum": {{ "register": true, "sloppy": {sloppy} }}, "gossip": {{ "on": true }} }}"#
        )
    };
    let stale = |mut lab: Lab| {
        lab.command(Command::Partition(vec![NodeId(0), NodeId(1)])).expect("a cut");
        lab.advance_to(Instant::from_us(10_000_000));
        lab.measured().staleness.stale
    };
    let mut weak = lab(&store(false), (5, 1, 1));
    assert!(stale(weak.clone()) > 0);
    apply_remedy(&mut weak, DependentSetting::Register);
    assert_eq!(weak.cluster().quorum(), Quorum::new(5, 3, 3).expect("possible sizes"));
    assert_eq!(stale(weak), 0);
    let mut sloppy = lab(&store(true), (3, 2, 2));
    assert_eq!(
        apply_remedy(&mut sloppy, DependentSetting::Register).fix_description,
        "Make the quorum strict"
    );
    assert_eq!(need(&sloppy, DependentSetting::Register), None);
}

#[test]
fn consistency_levels_can_make_a_register_where_r_and_w_alone_do_not() {
    let scenario = BuiltIn::find("local-quorum").expect("built in").scenario().expect("a scenario");
    let mut lab = Lab::open(scenario).expect("a run");
    let mut settings = lab.cluster().settings().clone();
    settings.quorum.register = true;
    lab.command(Command::Settings(Box::new(settings))).expect("settings can change");
    let write_at = |lab: &mut Lab, write| {
        let levels = Command::Levels { read: Some(Level::LocalQuorum), write: Some(write) };
        lab.command(levels).expect("it has data centres");
        (lab.cluster().quorum().overlap() > 0, need(lab, DependentSetting::Register).is_some())
    };
    assert_eq!(
        write_at(&mut lab, Level::EachQuorum),
        (false, false),
        "R + W is N, and yet they meet"
    );
    assert_eq!(write_at(&mut lab, Level::LocalQuorum), (false, true));
    apply_remedy(&mut lab, DependentSetting::Register);
    assert_eq!(lab.cluster().quorum(), Quorum::new(6, 4, 4).expect("possible sizes"));
    assert_eq!(need(&lab, DependentSetting::Register), None);
}

#[test]
fn truncation_and_membership_need_vectors_and_gossip() {
    let store = r#"{ "versions": { "order": "last_write_wins", "truncation": { "entries": 1, "age": "0ms" } } }"#;
    let mut lab = lab(store, (3, 2, 2));
    let join = Command::Join(NodeId(5));
    assert!(lab.command(join.clone()).is_err());
    apply_remedy(&mut lab, DependentSetting::Membership);
    lab.command(join).expect("gossip is on");
    apply_remedy(&mut lab, DependentSetting::Truncation);
    assert!(all_needs(&lab).is_empty());
}
