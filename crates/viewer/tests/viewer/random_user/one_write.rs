//! The properties of the inconsistency window: what is drawn agrees with the oracle and the disks of a second run.

use std::collections::BTreeMap;

use ringside_lab::format::{rough_share_of, wait};
use ringside_lab::views::staleness::one_write::{OneWrite, WriteFate, stale_replicas};
use ringside_lab::views::staleness::windows::Windows;
use ringside_lab::{
    Anomaly, Duration, EntryKind, Instant, Lab, NodeId, Operation, Outcome, Response,
};
use ringside_viewer::ViewFrame;
use ringside_viewer::views::staleness::WriteChart;
use ringside_viewer::views::staleness::picture::Chart;

use super::captions::parts;
use super::charts::SIZES;
use crate::harness::Tab;
use crate::pictures::{assert_no_text_is_hidden, scene_texts};

/// Checks the chart "One write", if it is open.
pub(crate) fn check_one_write(tab: &Tab) {
    let model = tab.model();
    let (ViewFrame::OneWrite(Some(chart)), None) = (&model.snapshot.view_frame, &model.seeking)
    else {
        return;
    };
    let write = &chart.write;
    for size in SIZES {
        let scene = Chart::of_one_write(Some(chart), &model.snapshot.value_marks, size).scene;
        assert_no_text_is_hidden(&scene, "One write");
        let texts = scene_texts(&scene);
        let window = write
            .window()
            .filter(|[ok, closed]| ok < closed)
            .map(|[ok, closed]| wait(closed.since(ok)));
        let age =
            write.read.as_ref().and_then(|read| read.age).map(|age| format!("age {}", wait(age)));
        for figure in window.into_iter().chain(age) {
            assert!(
                texts.iter().any(|text| text.contains(&figure)),
                "{figure} is not among {texts:?}"
            );
        }
    }
    if !model.playing && model.snapshot.replay_progress.is_none() {
        check_against_a_second_run(tab.viewer.lab(), write);
        check_requests_and_copies(tab.viewer.lab(), write);
    }
    check_folds(chart);
}

/// There are at most three folds. They hide no event unless more would be needed, and never the write or the read.
fn check_folds(chart: &WriteChart) {
    let write = &chart.write;
    let mut events = vec![write.began, write.until];
    events.extend(write.ended);
    events.extend(write.read.iter().flat_map(|read| [Some(read.began), read.ended]).flatten());
    let is_shown = |at: &Instant| chart.scale.folds().all(|[from, to]| *at <= from || to <= *at);
    assert!(chart.scale.folds().count() <= 3 && events.iter().all(is_shown));
    events.extend(write.lanes.iter().flat_map(|lane| &lane.segments).map(|segment| segment.from));
    events.extend(
        write.other_writes.iter().flat_map(|other| [Some(other.began), other.ended]).flatten(),
    );
    events.extend(chart.faults.iter().flat_map(|(ends, _)| *ends));
    if write.other_reads.len() <= 6 {
        events.extend(write.other_reads.iter().map(|read| read.began));
    }
    events.retain(|at| (write.began..=write.until).contains(at));
    events.sort_unstable();
    let long_waits = events.windows(2).filter(|pair| pair[1].since(pair[0]).as_ms() > 250.0);
    assert!(long_waits.count() > 3 || events.iter().all(is_shown), "an event is in a fold");
}

/// Checks the ends of each bar against the journal, and the copies of a lost write against the disks.
fn check_requests_and_copies(lab: &Lab, write: &OneWrite) {
    let mut writes = BTreeMap::new();
    let mut dot = None;
    lab.at_start().advance_with(write.until, u64::MAX, &mut |entry| match &entry.kind {
        _ if entry.number >= lab.entries_written() => {}
        EntryKind::Invoked { request, operation, key, .. }
            if *operation != Operation::Get && key.name() == write.key =>
        {
            writes.insert(*request, (entry.at, None));
        }
        EntryKind::Returned { request, outcome } => {
            writes.entry(*request).and_modify(|(_, ended)| *ended = Some(entry.at));
            if let (Outcome::Answered(Response::Stored { version }), true) =
                (outcome, *request == write.request)
            {
                dot = Some(version.dot);
            }
        }
        _ => {}
    });
    assert_eq!(writes.remove(&write.request), Some((write.began, write.ended)));
    for other in &write.other_writes {
        assert_eq!(writes.remove(&other.request), Some((other.began, other.ended)), "{other:?}");
    }
    // Only a write that has ended before, or began before the replay, may lack a bar.
    let without_bar = writes.values().filter(|(began, _)| *began > write.began).count();
    assert!(without_bar == 0 || write.other_writes.len() == 60, "{writes:?}");
    let Some(loss) = &write.loss else { return };
    let holders = |run: &Lab| -> Vec<NodeId> {
        let key = run.key(&write.key);
        let nodes = run.cluster().nodes().filter_map(|node| Some((node.id, node.disk.get(&key)?)));
        nodes
            .filter(|(_, held)| held.iter().any(|version| Some(version.dot) == dot))
            .map(|(node, _)| node)
            .collect()
    };
    assert!(holders(lab).iter().all(|node| loss.holders.contains(node)), "{loss:?}");
    if let Some(gone) = loss.last_copy_gone.filter(|gone| *gone < lab.now()) {
        let mut second = lab.at_start();
        second.advance_to(gone);
        assert_eq!(holders(&second), [], "{loss:?}");
    }
}

fn check_against_a_second_run(lab: &Lab, write: &OneWrite) {
    let reads = || write.read.iter().chain(&write.other_reads);
    let changes = write.lanes.iter().flat_map(|lane| &lane.segments).map(|segment| segment.from);
    let mut moments: Vec<Instant> = changes
        .chain(write.window().into_iter().flatten())
        .chain(reads().filter_map(|read| read.ended))
        .flat_map(|at| [Instant::from_us(at.as_us().saturating_sub(1)), at])
        .filter(|at| (write.began..=write.until).contains(at))
        .collect();
    moments.sort();
    moments.dedup();
    let mut second = lab.at_start();
    for at in moments {
        second.advance_to(at);
        // The present moment may have more events to come.
        let run = if at == lab.now() { lab } else { &second };
        check_moment(run, write, at);
        for read in reads().filter(|read| read.ended == Some(at)) {
            assert_eq!(
                read.age,
                run.anomalies(read.request).iter().find_map(Anomaly::age),
                "{read:?}"
            );
        }
    }
    if let Some(read) = write.read.as_ref().filter(|read| read.age.is_some()) {
        assert_eq!(
            read.age,
            write.ended.map(|ok| read.began.since(ok)),
            "the age counts from the ok"
        );
    }
}

fn check_moment(run: &Lab, write: &OneWrite, at: Instant) {
    let key = run.key(&write.key);
    let mut lacking = Vec::new();
    for node in
        run.cluster().nodes().filter(|node| run.cluster().preference_list(&key).contains(&node.id))
    {
        let lane =
            write.lanes.iter().find(|lane| lane.node == node.id).expect("each replica has a lane");
        let versions = node.disk.get(&key).cloned().unwrap_or_default();
        let values: Vec<Option<String>> = versions
            .iter()
            .map(|version| Some(version.value.as_ref()?.as_str().to_owned()))
            .collect();
        assert_eq!(lane.at(at).values, values, "{} at {at:?}", node.id);
        lacking.extend((!lane.at(at).has_write).then_some(node.id));
    }
    let Some([ok, closed]) = write.window().filter(|_| !matches!(write.fate, WriteFate::Lost(_)))
    else {
        return;
    };
    if at >= ok && (at < closed || write.fate == WriteFate::Open) {
        let stale = stale_replicas(run, &write.key);
        assert!(
            !lacking.is_empty() && lacking.iter().all(|node| stale.contains(node)),
            "at {at:?}, {lacking:?} lack it and {stale:?} are stale: {write:?}"
        );
    } else if at == closed && run.interventions().all(|entry| entry.at != at) {
        assert_eq!(lacking, [], "{write:?}");
    }
}

pub(super) fn of_one_write(text: &str, write: Option<&OneWrite>) -> Option<bool> {
    let Some(write) = write else {
        return (text.starts_with("No write of") || text.starts_with("Replaying")).then_some(true);
    };
    let window = write.window().map(|[ok, closed]| closed.since(ok));
    let time = window.map_or_default(wait);
    let has_closed = matches!(write.fate, WriteFate::Converged(_));
    let age = write.read.as_ref().and_then(|read| read.age);
    let is_inside = write.read.as_ref().zip(write.window()).is_some_and(|(read, [ok, closed])| {
        read.began >= ok && (read.began < closed || write.fate == WriteFate::Open)
    });
    let gone = write.loss.as_ref().and_then(|loss| loss.last_copy_gone);
    let missed_count = write.read.as_ref().map_or(0, |read| read.missed.len());
    let overlaps_a_write = write.read.as_ref().is_some_and(|read| {
        let mut others = write.other_writes.iter();
        others.any(|other| {
            Some(other.began) < read.ended && other.ended.is_none_or(|ok| ok > read.began)
        })
    });
    let claims = [
        ("A stale read: it began", is_inside && age.is_some_and(|age| text.contains(&wait(age)))),
        ("A stale read, although", !is_inside && age.is_some()),
        ("but it is fresh", is_inside && age.is_none()),
        ("has been open for", write.fate == WriteFate::Open && text.contains(&time)),
        ("The window closed", has_closed && text.contains(&time)),
        ("closed the window", has_closed && text.contains(&time)),
        ("has no inconsistency window", has_closed && window == Some(Duration::ZERO)),
        ("has no ok yet", write.ended.is_none()),
        ("The write failed", write.fate == WriteFate::Failed),
        (
            "The write was lost",
            gone.zip(write.window()).is_some_and(|(gone, [_, lost])| gone <= lost),
        ),
        ("could no longer win", matches!(write.fate, WriteFate::Lost(_)) && text.contains(&time)),
        (
            "The last copy went",
            gone.zip(write.ended).is_some_and(|(gone, ok)| text.contains(&wait(gone.since(ok)))),
        ),
        ("It is still on", write.loss.as_ref().is_some_and(|loss| !loss.holders.is_empty())),
        (
            "A stale read: it missed",
            age.is_some() && text.contains(&format!("missed {missed_count} ")),
        ),
        ("The read overlaps", age.is_none() && overlaps_a_write),
    ];
    claims.into_iter().filter(|(words, _)| text.contains(words)).map(|(_, is_true)| is_true).min()
}

pub(super) fn of_windows(text: &str, windows: &Windows) -> Option<bool> {
    let stale_count = windows.stale_count;
    let count = windows.lengths.iter().filter(|length| **length != Some(Duration::ZERO)).count();
    Some(if text.ends_with("no write leaves a window.") {
        count == 0
    } else if text.starts_with("No read is stale") {
        stale_count == 0
    } else if text.starts_with("The ok waits") {
        let plotted = windows.reads.iter().filter(|read| read.is_stale).count() as u64;
        let others = text.split(" other stale read").next().filter(|start| *start != text);
        let others = others
            .and_then(|start| start.rsplit(' ').next())
            .map(|number| number.replace('\u{202f}', ""));
        others.map_or(Ok(0), |number| number.parse()) == Ok(stale_count.saturating_sub(plotted))
    } else {
        let [_, share, _] = parts(text, "*: * of the writes leave a window*.")?;
        share == rough_share_of(count as u64, windows.lengths.len() as u64)
    })
}
