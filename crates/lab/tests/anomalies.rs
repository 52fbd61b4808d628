//! Anomalies: on operations, in the event log and as marks, from the same findings as the counters.

use std::collections::BTreeSet;

use ringside_lab::frame::{LogLine, OperationFrame, Tone};
use ringside_lab::timeline::{Mark, MarkKind, Timeline};
use ringside_lab::{Anomaly, BuiltIn, Command, Focus, Lab};
use ringside_staleness::slo::{Standing, TargetStatus, Timescale};
use ringside_store::{Duration, Instant, NodeId, Operation, RequestId};

fn open(name: &str) -> Timeline {
    let scenario = BuiltIn::find(name).expect("it is built in").scenario().expect("it can be read");
    Timeline::new(Lab::open(scenario).expect("it can be opened"))
}

fn ms(ms: u64) -> Instant {
    Instant::from_us(ms * 1_000)
}

fn operation(timeline: &Timeline, request: RequestId) -> OperationFrame {
    let focus = Focus { key: None, operation: Some(request) };
    let operation = timeline.frame(&focus).operation.expect("it is kept");
    assert_eq!(operation.request, request);
    operation
}

/// Returns the log's line of the end of an operation.
fn end(timeline: &Timeline, request: RequestId) -> LogLine {
    let lines = timeline.log(usize::MAX).into_iter().rev();
    let mut own =
        lines.filter(|line| line.request == Some(request) && line.text.starts_with("The client"));
    own.next().expect("the journal reaches back")
}

fn marks(timeline: &Timeline, kind: MarkKind) -> Vec<Mark> {
    timeline.marks().filter(|mark| mark.kind == kind).copied().collect()
}

#[test]
fn a_stale_read_says_so_on_the_operation_in_the_log_and_as_a_mark() {
    let mut timeline = open("healthy");
    let workload = timeline.lab().scenario().workload.clone();
    let put = |value: &str| Command::Put {
        key: "colour".to_owned(),
        value: value.to_owned(),
        through: Some(NodeId(0)),
        ttl: None,
    };
    let run = |timeline: &mut Timeline, command: Command| {
        let request = timeline.command(command).expect("it is possible");
        timeline.advance_to(timeline.now() + Duration::from_ms(200));
        request
    };
    run(
        &mut timeline,
        Command::Workload(ringside_lab::scenario::Workload { on: false, ..workload }),
    );
    run(&mut timeline, Command::Quorum { n: 3, r: 1, w: 1 });
    let standings = |timeline: &Timeline| {
        let slo_targets = timeline.lab().slo_status(Timescale::Compressed).objectives;
        slo_targets.iter().map(TargetStatus::standing).collect::<Vec<_>>()
    };
    assert_eq!(standings(&timeline), [Standing::NoData; 4]);
    let one = run(&mut timeline, put("one")).expect("an operation");
    // The write has converged, and the second in which it did has not ended.
    assert_eq!(
        standings(&timeline),
        [Standing::NoData, Standing::NoData, Standing::Measuring, Standing::Measuring]
    );
    // Every replica but the coordinator is cut off, and one of them answers the read alone.
    let focus = Focus { key: Some("colour".to_owned()), operation: None };
    let replicas = timeline.frame(&focus).key.expect("it is selected").replicas;
    let cut = replicas
        .iter()
        .map(|replica| replica.node)
        .find(|node| *node != NodeId(0))
        .expect("another one");
    run(&mut timeline, Command::Isolate(cut));
    let two = run(&mut timeline, put("two")).expect("an operation");
    let get = Command::Get { key: "colour".to_owned(), through: Some(cut) };
    let read = run(&mut timeline, get).expect("an operation");

    let acknowledged = operation(&timeline, two).outcome.expect("it has ended").at;
    let read_frame = operation(&timeline, read);
    let stale = Anomaly::Stale { writes: 1, age: read_frame.invoked.since(acknowledged) };
    assert_eq!(read_frame.anomalies, [stale]);
    assert!(stale.describe().starts_with("stale by 1 write, 1"), "{}", stale.describe());
    let line = end(&timeline, read);
    assert_eq!(line.tone, Tone::Anomaly);
    assert!(
        line.text.ends_with(&format!("the value is one; {}", stale.describe())),
        "{}",
        line.text
    );
    let found = marks(&timeline, MarkKind::StaleRead);
    assert_eq!(
        found.iter().map(|mark| (mark.entry_number, mark.request)).collect::<Vec<_>>(),
        [(line.number, Some(read))]
    );
    for write in [one, two] {
        assert_eq!(operation(&timeline, write).anomalies, []);
        assert_eq!(end(&timeline, write).tone, Tone::Success);
    }
    let explained = timeline.explain(read).expect("the journal reaches back");
    assert!(explained.details.iter().any(|detail| detail.starts_with("It missed two")));
    // Before its end nothing is known of it.
    timeline.seek(read_frame.invoked);
    assert_eq!(operation(&timeline, read).anomalies, []);
}

#[test]
fn an_acknowledged_write_that_was_dropped_is_a_lost_update() {
    let mut timeline = open("dropped-update");
    timeline.advance_to(ms(4_500));
    let lost = marks(&timeline, MarkKind::LostWrite);
    let [Mark { at, request: Some(request), .. }] = lost[..] else { panic!("{lost:?}") };
    let write = operation(&timeline, request);
    assert_eq!((write.operation, write.value.as_deref()), (Operation::Put, Some("milk, bread")));
    assert_eq!(write.anomalies, [Anomaly::Lost { at }]);
    let line = end(&timeline, request);
    assert!(line.tone == Tone::Anomaly && line.text.contains("; lost: acknowledged"), "{line:?}");
    let explained = timeline.explain(request).expect("the journal reaches back");
    assert_eq!(explained.heading, "Why was the write lost?");
    assert!(
        explained.reasons.iter().any(|sentence| sentence.contains("timestamp")),
        "{explained:#?}"
    );
    // The mark leads to the moment from which the loss is known.
    assert!(timeline.seek_entry(lost[0].entry_number));
    assert_eq!(operation(&timeline, request).anomalies, [Anomaly::Lost { at }]);
}

#[test]
fn the_answer_that_breaks_a_history_has_a_mark_whenever_the_key_is_checked() {
    let mut late = open("not-linearizable");
    late.advance_to(ms(14_000));
    assert_eq!(marks(&late, MarkKind::NotLinearizable), []);
    let verdict = late.verdict("cart").expect("the key was used");
    let violation = verdict.broken_by.expect("it is not linearizable");
    let witness = verdict.witness.expect("a contradiction");
    assert!(
        witness.operations.iter().any(|operation| operation.request == violation.request),
        "{witness:#?}"
    );
    let [mark] = marks(&late, MarkKind::NotLinearizable)[..] else { panic!("one mark") };
    let at = violation.at;
    let number = violation.entry;
    let request = Some(violation.request);
    assert_eq!((mark.at, mark.entry_number, mark.request), (at, number, request));
    assert!(late.marks().is_sorted_by_key(|mark| (mark.at, mark.entry_number)));

    // The read through D came after the new value had been read, and returned the old one.
    let read = operation(&late, violation.request);
    assert_eq!((read.operation, read.client.node()), (Operation::Get, Some(NodeId(3))));
    assert_eq!(read.anomalies, [Anomaly::NotLinearizable]);
    assert_eq!(read.outcome.expect("it has ended").at, at);
    assert_eq!(end(&late, violation.request).number, number);
    assert!(end(&late, violation.request).text.contains("; not linearizable"));
    let explained = late.explain(violation.request).expect("the journal reaches back");
    assert!(explained.details.contains(&witness.why), "{explained:#?}");

    // A run that is checked at exactly that entry gets the same verdict. Just before it, the key is linearizable.
    let mut early = open("not-linearizable");
    early.advance_to(at);
    assert!(early.seek_entry(number));
    let same = early.verdict("cart").expect("the key was used");
    let why = same.witness.map(|witness| witness.why);
    assert_eq!((same.broken_by, why), (Some(violation), Some(witness.why)));
    early.seek(Instant::from_us(at.as_us() - 1));
    assert_eq!(early.verdict("cart").expect("the key was used").linearizable, Some(true));
    assert_eq!(operation(&early, violation.request).anomalies, [], "it has not ended");

    // Another future takes the mark away.
    early.command(Command::Crash(NodeId(0))).expect("it is possible");
    assert_eq!(marks(&early, MarkKind::NotLinearizable), []);
}

/// Returns the times at which alerts began and ended by the board.
fn alerts(timeline: &Timeline) -> BTreeSet<Instant> {
    let alerts = timeline.lab().slo_status(Timescale::Compressed).alerts;
    let times = alerts.iter().flat_map(|alert| [Some(alert.since_ms), alert.until_ms]);
    times.flatten().map(|at_ms| Instant::from_us((at_ms * 1e3) as u64)).collect()
}

#[test]
fn the_slo_status_and_the_alert_marks_change_at_the_same_time() {
    let mut seen = 0;
    for name in ["dropped-update", "partition", "lost-overlap"] {
        let mut timeline = open(name);
        for step in 1..=600 {
            timeline.advance_to(ms(step * 50));
            let marked: BTreeSet<Instant> =
                marks(&timeline, MarkKind::Alert).iter().map(|mark| mark.at).collect();
            assert_eq!(marked, alerts(&timeline), "{name} at {step}");
        }
        assert!(timeline.marks().is_sorted_by_key(|mark| (mark.at, mark.entry_number)), "{name}");
        // Jumps lead to the moment at which the board changes, one after the other, and back.
        let all = marks(&timeline, MarkKind::Alert);
        seen += all.len();
        timeline.seek(Instant::ZERO);
        for mark in &all {
            assert_eq!(timeline.next_mark(|kind| kind == MarkKind::Alert), Some(mark), "{name}");
            timeline.seek(mark.at);
            assert!(alerts(&timeline).contains(&mark.at));
        }
        assert_eq!(timeline.next_mark(|kind| kind == MarkKind::Alert), None);
        for mark in all.iter().rev().skip(1) {
            assert_eq!(
                timeline.previous_mark(|kind| kind == MarkKind::Alert),
                Some(mark),
                "{name}"
            );
            timeline.seek(mark.at);
        }
    }
    assert!(seen > 2, "{seen}");
}

/// A write that does not converge raises an alert by time alone, in between the faults of chaos.
#[test]
fn an_alert_has_its_mark_in_time_where_no_client_does_anything() {
    let mut timeline = open("healthy");
    let workload = timeline.lab().scenario().workload.clone();
    let focus = Focus { key: Some("colour".to_owned()), operation: None };
    let replicas = timeline.frame(&focus).key.expect("it is selected").replicas;
    let put = Command::Put {
        key: "colour".to_owned(),
        value: "blue".to_owned(),
        through: Some(replicas[0].node),
        ttl: None,
    };
    let workload = ringside_lab::scenario::Workload { on: false, ..workload };
    for command in [Command::Workload(workload), Command::Isolate(replicas[2].node), put] {
        timeline.command(command).expect("it is possible");
    }
    timeline.advance_to(ms(1_000));
    timeline.command(Command::Chaos(1.0)).expect("it is possible");
    timeline.advance_to(ms(12_000));
    let alert = *marks(&timeline, MarkKind::Alert).first().expect("the write is overdue");
    assert_eq!(marks(&timeline, MarkKind::Alert).len(), alerts(&timeline).len());
    assert!(marks(&timeline, MarkKind::Fault).last().is_some_and(|mark| mark.at > alert.at));
    assert!(timeline.marks().is_sorted_by_key(|mark| (mark.at, mark.entry_number)));
    timeline.seek(Instant::from_us(alert.at.as_us() - 1));
    assert_eq!(timeline.next_mark(|kind| kind == MarkKind::Alert), Some(&alert));
}

#[test]
fn there_are_as_many_marks_as_the_counters_say() {
    let mut stale = 0;
    let mut back = 0;
    let mut conflicts = 0;
    for name in [
        "partition",
        "lost-overlap",
        "sibling-explosion",
        "last-write-wins",
        "lost-update",
        "chaos",
        "pbs",
    ] {
        let mut timeline = open(name);
        timeline.advance_to(ms(15_000));
        let count = |kind| marks(&timeline, kind).len() as u64;
        let measured = timeline.lab().measured();
        let sessions = measured.sessions;
        assert_eq!(count(MarkKind::StaleRead), measured.staleness.stale, "{name}");
        assert_eq!(count(MarkKind::BackwardRead), sessions.monotonic_reads, "{name}");
        assert_eq!(count(MarkKind::MissedOwnWrite), sessions.read_your_writes, "{name}");
        assert_eq!(count(MarkKind::Conflict), measured.conflicts.reads, "{name}");
        assert_eq!(count(MarkKind::LostWrite), measured.convergence_ms.lost, "{name}");
        let overwritten = timeline.lab().updates().lost;
        assert_eq!(count(MarkKind::LostUpdate), overwritten, "{name}");
        assert_eq!(overwritten > 0, name == "lost-update", "{name}");
        stale += measured.staleness.stale;
        back += sessions.monotonic_reads;
        conflicts += measured.conflicts.reads;
    }
    assert!(stale > 20 && back > 5 && conflicts > 20, "{stale} {back} {conflicts}");
}
