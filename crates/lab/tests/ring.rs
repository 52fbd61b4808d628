//! The main view: the opening, the replicas of the W and R quorums, and the operations on the timeline.

use ringside_lab::pace::TimeConverter;
use ringside_lab::scenario::Workload;
use ringside_lab::story::opening::{self, Opening, OpeningCue};
use ringside_lab::timeline::Timeline;
use ringside_lab::views::ring::{self, Narration, Quorums, RingFrame};
use ringside_lab::{Anomaly, BuiltIn, Command, Focus, Lab};
use ringside_sim::EntryKind;
use ringside_store::{Instant, NodeId, Operation};

fn opened() -> Lab {
    let mut lab = Lab::open(opening::scenario()).expect("it can be opened");
    lab.advance_to(opening::SHOWN_FROM);
    lab
}

fn built_in(name: &str) -> Lab {
    let scenario = BuiltIn::find(name).expect("it is built in").scenario().expect("it can be read");
    Lab::open(scenario).expect("it can be opened")
}

fn ring_frame(lab: &Lab) -> RingFrame {
    ring::ring_frame(
        lab,
        &lab.frame(&Focus { key: Some(opening::KEY.to_owned()), operation: None }),
        Narration::WithoutRepairs,
    )
}

/// Names the members of the write quorum, and those of the read quorum.
fn quorums(ring: &RingFrame) -> [String; 2] {
    [&ring.quorums.write, &ring.quorums.read].map(|voters| {
        let mut nodes = voters.nodes.clone();
        nodes.sort();
        nodes.iter().map(NodeId::to_string).collect()
    })
}

/// Plays the opening until this many reads are answered or it ends, and returns the real time in milliseconds.
fn play(lab: &mut Lab, opening: &mut Opening, reads: u64) -> f64 {
    let mut stride = TimeConverter::default();
    let mut real_ms = 0.0;
    while lab.reads_ended() < reads {
        match opening.cue(lab) {
            OpeningCue::Run(stretch) => {
                let mut left_ms = 100.0;
                lab.advance_to(stride.advance(lab.now(), stretch, &mut left_ms));
                opening.add_elapsed(100.0 - left_ms);
                real_ms += 100.0 - left_ms;
            }
            OpeningCue::Execute(command) => _ = lab.command(command).expect("it is possible"),
            OpeningCue::Stop => {}
            OpeningCue::End => break,
        }
    }
    real_ms
}

#[test]
fn a_read_that_the_journal_has_forgotten_marks_no_replicas() {
    let mut lab = opened();
    let mut opening = Opening::default();
    play(&mut lab, &mut opening, 1);
    assert!(ring_frame(&lab).shows_quorums);
    let workload = Workload { on: true, rate: 1_000.0, ..lab.workload().clone() };
    lab.command(Command::Workload(workload)).expect("it is possible");
    lab.advance_to(Instant::from_us(10_000_000));
    assert!(!ring_frame(&lab).shows_quorums);
}

#[test]
fn the_opening_reads_the_old_value_within_twenty_seconds_and_a_second_answer_cures_it() {
    let mut lab = opened();
    let mut opening = Opening::default();
    assert!(play(&mut lab, &mut opening, 1) < 20_000.0);
    assert_eq!(opening.cue(&lab), OpeningCue::Stop);
    let stale = ring_frame(&lab);
    assert_eq!(stale.caption.headline, "The read gets blue, a stale value.");
    assert_eq!(stale.caption.detail, "Nothing is lost: yellow is still on its way to C.");
    assert_eq!(quorums(&stale), ["AB", "C"]);

    lab.command(Command::Quorum { n: 3, r: 2, w: 2 }).expect("it is possible");
    play(&mut lab, &mut opening, 2);
    let cured = ring_frame(&lab);
    assert_eq!(cured.caption.headline, "The read gets green.");
    assert_eq!(cured.quorums.in_both().len(), 1, "C was late again");
    play(&mut lab, &mut opening, u64::MAX);
    assert_eq!((lab.summary().report().reads.ok, lab.measured().staleness.stale), (30, 1));
}

#[test]
fn before_an_operation_the_marked_quorums_share_as_few_replicas_as_possible() {
    let mut lab = opened();
    for (r, w) in (1..=3).flat_map(|r| (1..=3).map(move |w| (r, w))) {
        lab.command(Command::Quorum { n: 3, r, w }).expect("it is possible");
        let frame = ring_frame(&lab);
        assert!(frame.answer.is_none() && frame.shows_quorums);
        assert_eq!(frame.quorums.in_both().len(), usize::from(r + w).saturating_sub(3));
    }
}

#[test]
fn a_higher_w_leaves_the_marks_where_the_write_is() {
    let mut lab = opened();
    play(&mut lab, &mut Opening::default(), 1);
    lab.command(Command::Quorum { n: 3, r: 1, w: 3 }).expect("it is possible");
    assert_eq!(quorums(&ring_frame(&lab)), ["AB", "C"]);
}

#[test]
fn a_stale_read_shares_no_replica_with_the_quorum_of_the_write_that_it_misses() {
    let mut lab = built_in("latency-alone");
    lab.advance_to(Instant::from_us(10_000_000));
    let mut unshared = 0;
    for entry in lab.journal(0..u64::MAX) {
        let EntryKind::Invoked { request, operation: Operation::Get, key, .. } = &entry.kind else {
            continue;
        };
        let run = lab.frame(&Focus { key: Some(key.name().to_owned()), operation: Some(*request) });
        let frame = ring::ring_frame(&lab, &run, Narration::WithoutRepairs);
        let anomalies = run.operation.expect("it is selected").anomalies;
        let is_stale = anomalies.iter().any(|anomaly| matches!(anomaly, Anomaly::Stale { .. }));
        let answer = frame.answer.as_ref().expect("it is selected");
        if answer.values.as_ref().is_some_and(|values| !values.is_empty()) {
            let Quorums { write, read, lapses, .. } = &frame.quorums;
            assert_eq!([write.nodes.len(), read.nodes.len()], [write.needed, read.needed]);
            assert!(!is_stale || (frame.quorums.in_both().is_empty() && lapses.is_empty()));
            assert!(!is_stale || !write.nodes.is_empty());
            assert!(answer.is_warning || !is_stale);
            unshared += u64::from(is_stale);
        }
    }
    assert!(unshared > 0);
}

#[test]
fn the_line_counts_every_read_and_keeps_the_future_until_it_is_replaced() {
    let mut timeline = Timeline::new(built_in("latency-alone"));
    timeline.advance_to(Instant::from_us(30_000_000));
    let line = timeline.columns().to_vec();
    assert_eq!(line.len(), 72);
    assert_eq!(
        line.iter().map(|column| column.reads).sum::<u64>(),
        timeline.lab().summary().report().reads.ok
    );
    assert_eq!(
        line.iter().map(|column| column.stale).sum::<u64>(),
        timeline.lab().measured().staleness.stale
    );
    timeline.seek(Instant::from_us(1_000_000));
    assert_eq!(timeline.columns(), line);
    timeline.command(Command::Quorum { n: 3, r: 2, w: 2 }).expect("it is possible");
    let last = timeline.columns().last().expect("a column");
    assert_eq!((last.at, last.quorum.is_some()), (timeline.now(), true));
}
