//! Invariants of runs, compared with the marks, the counters and the checkers.

use std::collections::BTreeSet;

use ringside_lab::guarantees::{
    Finding, Invariant, InvariantStatus, Outcome, Violation, audit, invariants,
};
use ringside_lab::timeline::{Mark, MarkKind, Timeline};
use ringside_lab::verdict::Verdict;
use ringside_lab::{BuiltIn, Command, Lab, Scenario};
use ringside_sim::EntryKind;
use ringside_store::settings::Order;
use ringside_store::{Duration, Instant, NodeId, Quorum, Settings};

fn scenario(name: &str) -> Scenario {
    BuiltIn::find(name).expect("it is built in").scenario().expect("it can be read")
}

fn status(list: &[InvariantStatus], invariant: Invariant) -> &InvariantStatus {
    list.iter().find(|status| status.invariant == invariant).expect("it is listed")
}

fn evidence(list: &[InvariantStatus], invariant: Invariant) -> Option<&Violation> {
    match &status(list, invariant).finding {
        Finding::Broken(evidence) => Some(evidence),
        _ => None,
    }
}

/// Runs a scenario to its end, and returns it with the keys that clients asked for.
fn run(scenario: Scenario) -> (Lab, Vec<String>) {
    let until = Instant::ZERO + scenario.duration;
    let mut keys = BTreeSet::new();
    let mut lab = Lab::open(scenario).expect("it can be opened");
    lab.advance_with(until, u64::MAX, &mut |entry| {
        if let EntryKind::Invoked { key, .. } = &entry.kind {
            keys.insert(key.name().to_owned());
        }
    });
    (lab, keys.into_iter().collect())
}

/// Compares what is measured on all keys with the counters and the first marks.
pub(crate) fn compare_with_marks(lab: &Lab, marks: &[Mark], context: &str) {
    let measured = lab.measured();
    let first = |kind| {
        let mark = marks.iter().find(|mark| mark.kind == kind);
        mark.map(|mark| (mark.at, mark.entry_number, mark.request))
    };
    let list = invariants(lab, None);
    let stale = measured.staleness.stale;
    let sessions = &measured.sessions;
    let counted = [
        (Invariant::Durable, measured.convergence_ms.lost),
        (Invariant::Overlap, stale),
        (Invariant::ReadYourWrites, sessions.read_your_writes),
        (Invariant::MonotonicReads, sessions.monotonic_reads),
    ];
    let broken = counted.map(|(invariant, count)| {
        let broken = evidence(&list, invariant)
            .map(|evidence| (evidence.at, evidence.entry, evidence.request));
        assert_eq!(broken.is_some(), count > 0, "{context}: {invariant:?}: {count}");
        broken
    });
    let kinds = [
        MarkKind::LostWrite,
        MarkKind::StaleRead,
        MarkKind::MissedOwnWrite,
        MarkKind::BackwardRead,
    ];
    assert_eq!(broken, kinds.map(first), "{context}");
}

/// Compares what is measured on one key with the checkers' verdict on it. Returns the list.
pub(crate) fn compare_with_verdict(
    lab: &Lab,
    verdict: &Verdict,
    context: &str,
) -> Vec<InvariantStatus> {
    let list = invariants(lab, Some(verdict));
    assert_eq!(list.len(), Invariant::ALL.len());
    let broken = |invariant| evidence(&list, invariant).is_some();
    assert_eq!(broken(Invariant::Linearizable), verdict.linearizable == Some(false), "{context}");
    for session in &verdict.sessions {
        let is_it =
            |invariant: &Invariant| invariant.name().eq_ignore_ascii_case(session.guarantee);
        let invariant = Invariant::ALL.into_iter().find(is_it).expect("one of them");
        assert!(session.holds || broken(invariant), "{context}: {}: {invariant:?}", verdict.key);
    }
    list
}

#[test]
fn every_invariant_can_be_kept_and_hold_unpromised_and_all_but_one_can_break() {
    let mut shown = BTreeSet::new();
    for name in [
        "healthy",
        "register",
        "lost-overlap",
        "sibling-explosion",
        "resurrection",
        "truncation",
        "plain-vectors",
    ] {
        let mut scenario = scenario(name);
        scenario.duration = scenario.duration.min(Duration::from_secs(30));
        let (lab, keys) = run(scenario);
        for key in keys.iter().take(5) {
            let verdict = lab.verdict(key).expect("it was used");
            let list = compare_with_verdict(&lab, &verdict, name);
            shown.extend(list.iter().map(|status| (status.invariant.id(), status.outcome() as u8)));
        }
    }
    for invariant in Invariant::ALL {
        let is_seen = |outcome: Outcome| shown.contains(&(invariant.id(), outcome as u8));
        let can_break = invariant != Invariant::Agreement;
        assert_eq!(is_seen(Outcome::Broken), can_break, "{invariant:?}");
        assert!(is_seen(Outcome::HeldWithoutGuarantee), "{invariant:?} holds without a promise");
        assert!(is_seen(Outcome::Kept), "{invariant:?} is promised and held");
    }
}

#[test]
fn the_list_is_of_the_moment_shown() {
    let mut checked = 0;
    for (name, key) in [
        ("back-in-time", "k0"),
        ("sibling-explosion", "k0"),
        ("resurrection", "cart"),
        ("dropped-update", "cart"),
        ("not-linearizable", "cart"),
        ("sloppy-quorum", "k1"),
    ] {
        let (lab, keys) = run(scenario(name));
        let mut timeline = Timeline::new(lab);
        let key = if keys.iter().any(|candidate| candidate == key) { key } else { &keys[0] };
        let verdict = timeline.verdict(key);
        let last = invariants(timeline.lab(), verdict.as_ref());
        for invariant in Invariant::ALL {
            let Some(first) = evidence(&last, invariant).cloned() else { continue };
            let context = format!("{name}: {invariant:?}: {first:?}");
            assert!(timeline.seek_entry(first.entry), "{context}");
            let verdict = timeline.verdict(key);
            let then = invariants(timeline.lab(), verdict.as_ref());
            assert_eq!(evidence(&then, invariant), Some(&first), "{context}");
            timeline.step_back();
            let verdict = timeline.verdict(key);
            let before = invariants(timeline.lab(), verdict.as_ref());
            let broken = before.iter().find(|status| status.invariant == invariant);
            let is_broken = broken.is_some_and(|status| status.outcome() == Outcome::Broken);
            assert!(!is_broken, "{context}: {before:#?}");
            checked += 1;
        }
    }
    assert!(checked >= 15, "{checked} crosses");
}

fn churned(seed: u64, store: &str) -> Scenario {
    let json = format!(
        r#"{{
            "format": 2, "title": "Invariants", "seed": {seed}, "duration": "10s", "store": {store},
            "cluster": {{ "nodes": 5, "tokens": 8, "n": 3, "r": 2, "w": 2, "request_timeout": "300ms" }},
            "network": {{
                "latency": {{ "exponential": {{ "mean": "10ms" }} }},
                "client_latency": {{ "constant": "1ms" }}, "client_timeout": "1s"
            }},
            "load": {{
                "on": true, "rate": 100, "read_share": 0.6, "keys": 8, "distribution": "uniform", "clients": 6,
                "shared_keys": true
            }}
        }}"#
    );
    Scenario::parse(&json).expect("a scenario")
}

/// Whenever an invariant breaks, it was not guaranteed at some time shortly before, while the operation was in
/// progress.
#[test]
fn nothing_breaks_while_it_is_guaranteed() {
    let stores = [
        r#"{ "gossip": { "on": true } }"#,
        r#"{ "quorum": { "register": true } }"#,
        r#"{ "read_repair": "blocking", "anti_entropy": { "on": true } }"#,
        r#"{ "gossip": { "on": true }, "hints": { "on": true }, "quorum": { "sloppy": true } }"#,
        r#"{ "versions": { "order": "last_write_wins" } }"#,
        r#"{ "versions": { "order": "plain" } }"#,
    ];
    let mut broken = 0;
    let mut kept = 0;
    for seed in 1..=18 {
        let store = stores[seed as usize % stores.len()];
        let mut lab = Lab::open(churned(seed, store)).expect("a run");
        let mut state = seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) | 1;
        // The latest time at which each invariant was not guaranteed, and the invariants that are broken.
        let mut last_unguaranteed = [None::<Instant>; Invariant::ALL.len()];
        let mut known = BTreeSet::new();
        for step in 0..320_u64 {
            if step % 20 == 19 {
                state ^= state << 13;
                state ^= state >> 7;
                state ^= state << 17;
                let node = NodeId((state >> 11) as u16 % 5);
                let _ = lab.command(match (state >> 33) % 8 {
                    0 => Command::Crash(node),
                    1 | 2 => Command::Restart(node),
                    3 => Command::Wipe(node),
                    4 => Command::Quorum { n: 3, r: 1, w: 1 },
                    5 => Command::Quorum { n: 3, r: 2, w: 2 },
                    6 => Command::Partition(vec![node]),
                    _ => Command::Heal,
                });
            }
            let verdict = (step % 20 == 18).then(|| lab.verdict("k1")).flatten();
            let list = invariants(&lab, verdict.as_ref());
            for status in &list {
                let index = status.invariant as usize;
                if status.why_not_guaranteed.is_some() {
                    last_unguaranteed[index] = Some(lab.now());
                }
                let Finding::Broken(evidence) = &status.finding else {
                    kept += u32::from(status.outcome() == Outcome::Kept);
                    continue;
                };
                if known.insert(status.invariant) {
                    let is_excused = last_unguaranteed[index]
                        .is_some_and(|at| at + Duration::from_secs(1) >= evidence.at);
                    assert!(is_excused, "seed {seed}, {store}: {status:#?}");
                    broken += 1;
                }
            }
            lab.advance_to(lab.now() + Duration::from_ms(30));
        }
    }
    assert!(broken > 20 && kept > 1_000, "{broken} broken, {kept} times kept");
}

#[test]
fn a_guarantee_depends_on_the_present_settings_and_a_finding_on_the_whole_run() {
    let mut lab = Lab::open(scenario("pbs")).expect("a run");
    lab.advance_to(Instant::from_us(5_000_000));
    let before = invariants(&lab, None);
    let overlap = status(&before, Invariant::Overlap);
    assert_eq!(overlap.outcome(), Outcome::Broken);
    let reason = overlap.why_not_guaranteed.as_deref().expect("R and W are one");
    assert_eq!(reason, "R + W is 2, which is not above N = 3, so a read can miss the last write.");
    let first = evidence(&before, Invariant::Overlap).cloned();
    assert!(first.as_ref().is_some_and(|evidence| evidence.why.contains("stale by")), "{first:?}");
    let settings = Settings::default();
    assert_eq!(settings.versions.order, Order::Dotted);
    let quorum = Quorum::new(3, 2, 3).expect("possible");
    lab.command(Command::Quorum { n: quorum.n(), r: quorum.r(), w: quorum.w() }).expect("possible");
    lab.advance_to(Instant::from_us(60_000_000));
    let after = invariants(&lab, None);
    assert_eq!(status(&after, Invariant::Overlap).why_not_guaranteed, None);
    assert_eq!(evidence(&after, Invariant::Overlap).cloned(), first, "the past stays as it was");
}

/// Returns a run in which a read through C, with R = 1, has missed a write. R is 2 afterwards.
fn with_stale_read() -> Lab {
    let events = r#"{"cluster": {"r": 1}, "events": [
        {"at": "1s", "do": {"partition": ["C"]}},
        {"at": "1s", "do": {"put": {"key": "x", "value": "v", "through": "A"}}},
        {"at": "2s", "do": {"get": {"key": "x", "through": "C"}}},
        {"at": "3s", "do": {"quorum": {"n": 3, "r": 2, "w": 2}}}]}"#;
    let mut lab = Lab::open(Scenario::parse(events).expect("a scenario")).expect("a run");
    lab.advance_to(Instant::ZERO + Duration::from_secs(4));
    lab
}

#[test]
fn the_audit_says_when_a_guarantee_was_not_given() {
    let lab = with_stale_read();
    let list = invariants(&lab, None);
    let text = status(&list, Invariant::Overlap).describe_guarantee();
    let at =
        ringside_lab::format::moment(evidence(&list, Invariant::Overlap).expect("a stale read").at);
    assert!(text.starts_with(&format!("Guaranteed now, but not at {at}: “R + W is 3,")), "{text}");
}

#[test]
fn a_violation_under_a_guarantee_is_a_bug_even_if_its_damage_ends_the_guarantee() {
    let mut lab = with_stale_read();
    let request = lab.command(Command::Get { key: "x".to_owned(), through: None }).expect("a read");
    lab.advance_to(lab.now() + Duration::from_ms(1));
    // The store has no known bug, so pretend that the wipe, which leaves too few replicas, is a stale read.
    let violation = Violation {
        at: lab.now(),
        entry: lab.entries_written(),
        request,
        key: None,
        why: String::new(),
    };
    lab.command(Command::Wipe(NodeId(0))).expect("A exists");
    let mut overlap = status(&invariants(&lab, None), Invariant::Overlap).clone();
    assert!(overlap.why_not_guaranteed.is_some());
    overlap.coverage = Some(audit(&lab, Invariant::Overlap, &violation));
    let text = overlap.describe_guarantee();
    assert!(text.contains("Ringside has a bug") && text.contains("link"), "{text}");
}
