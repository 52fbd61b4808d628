//! The laws that link the views: they have one subject, the tiles tell the truth, and every view answers a request.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use ringside_lab::format::rough_share_of;
use ringside_lab::frame::Frame;
use ringside_lab::ring::Topic;
use ringside_lab::versions::{WriteOutcome, lineage};
use ringside_lab::{EntryKind, Focus, Instant, Intervention, Lab, Operation, Outcome, Response};
use ringside_viewer::features::lessons::QuestionStage;
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::{ViewFrame, ViewModel};

use super::captions::parts;
use crate::harness::Tab;
use crate::lessons::stage;

pub(crate) fn check_linked_views(tab: &Tab) {
    let model = tab.model();
    let lab = tab.viewer.lab();
    if model.seeking.is_some() || model.snapshot.frame.digest != lab.digest().to_string() {
        return;
    }
    every_view_is_about_the_selected_key(&model, lab);
    the_caption_states_the_outcome(&model, lab);
    let frame = &model.snapshot.frame;
    let checks = [ring_line, messages_line, versions_line, merkle_line, staleness_line];
    // While time runs, the last two tiles may be half a second old.
    let current_count = if model.playing { 3 } else { checks.len() };
    for (tile, is_true) in model.snapshot.tiles.iter().zip(checks).take(current_count) {
        if !model.has_picture()
            || matches!(stage(&model), Some(QuestionStage::Think | QuestionStage::Choose))
        {
            assert_eq!(tile.line, "", "a tile could give the answer away");
            continue;
        }
        assert_eq!(is_true(&tile.line, lab, frame), Some(true), "{tile:?} is unknown or untrue");
    }
}

fn every_view_is_about_the_selected_key(model: &ViewModel, lab: &Lab) {
    let Some(key) = &model.snapshot.frame.key else { return assert_eq!(model.form.key, "") };
    assert_eq!(key.key, model.form.key, "the ring and the key field");
    match &model.snapshot.view_frame {
        ViewFrame::Messages(shown) if shown.selected_request.is_some() => {
            let operation =
                lab.frame(&Focus { key: None, operation: shown.selected_request }).operation;
            assert_eq!(operation.expect("the request is known").key, key.key, "Messages");
        }
        ViewFrame::Versions(shown) => assert_eq!(shown.lineage.key, key.key, "Versions"),
        // A story may point to an exchange of its own.
        ViewFrame::Merkle(shown) if model.follows_latest.is_some() => {
            let Some(exchange) = &shown.exchange_frame else { return };
            let range = &exchange.ranges[exchange.trees.as_ref().expect("trees").index];
            assert!(range.contains(key.position), "Merkle trees");
        }
        _ => {}
    }
}

fn the_caption_states_the_outcome(model: &ViewModel, lab: &Lab) {
    let snapshot = &model.snapshot;
    let (ShownCaption::Picture(caption), Some(request)) =
        (&model.caption, &snapshot.frame.operation)
    else {
        return;
    };
    let Some(outcome) = request.outcome.as_ref().filter(|_| request.client.is_user()) else {
        return;
    };
    let has_later_exchange = matches!(&snapshot.view_frame, ViewFrame::Merkle(shown)
        if shown.recent_exchanges.iter().any(|exchange| exchange.began_at >= outcome.at));
    // Neither the starting value of the opening, nor a scheduled request during a measurement, is the user's action.
    let is_other_action = request.invoked == Instant::ZERO && snapshot.opening.is_some()
        || caption.detail.starts_with("Measured with");
    if is_other_action
        || lab.interventions().any(|entry| entry.at >= outcome.at)
        || has_later_exchange
        || matches!(snapshot.ring.topic, Topic::Repair(_))
    {
        return;
    }
    let words: &[&str] = match request.operation {
        _ if !outcome.ok => &["fails", "gets no answer"],
        Operation::Get => &["The read gets"],
        _ => &["succeeds", "has applied", "was confirmed"],
    };
    assert!(
        words.iter().any(|word| caption.headline.contains(word)),
        "{caption:?} after {outcome:?}"
    );
    // Another law checks the details of the ring's sentence.
    assert_eq!(caption.headline, snapshot.ring.caption.headline);
}

fn ring_line(line: &str, lab: &Lab, _: &Frame) -> Option<bool> {
    let cluster = lab.cluster();
    let (up, down): (Vec<_>, Vec<_>) =
        lab.members().into_iter().partition(|node| cluster.node(*node).is_some_and(|node| node.up));
    Some(match line {
        "partitioned" | "links cut" => !cluster.cuts().is_empty(),
        _ if let Some([count]) = parts(line, "* nodes down") => count.parse() == Ok(down.len()),
        _ if let Some([node]) = parts(line, "* down") => {
            matches!(down[..], [only] if only.to_string() == node)
        }
        _ => {
            parts::<2>(line, "* node* up")?[0].parse() == Ok(up.len())
                && down.is_empty()
                && cluster.cuts().is_empty()
        }
    })
}

fn messages_line(line: &str, lab: &Lab, frame: &Frame) -> Option<bool> {
    let Some(operation) = &frame.operation else { return Some(line == "no request") };
    let entries =
        lab.journal(0..u64::MAX).filter(|entry| entry.kind.request() == Some(operation.request));
    let entries: Vec<_> = entries.collect();
    if !entries.first().is_some_and(|first| matches!(first.kind, EntryKind::Invoked { .. })) {
        // Traffic has pushed the request out of the journal.
        return Some(line != "no request");
    }
    let lost = entries.iter().filter(|entry| matches!(entry.kind, EntryKind::Lost { .. })).count();
    let sent = entries.iter().filter(|entry| matches!(entry.kind, EntryKind::Sent { .. })).count();
    let arrived =
        entries.iter().filter(|entry| matches!(entry.kind, EntryKind::Delivered { .. })).count();
    let (number, state) = line.split_once(' ')?;
    let expected = match state {
        "lost" => lost,
        "delivered" if lost == 0 => arrived,
        "on its way" | "on their way" => sent - arrived - lost,
        _ => return None,
    };
    Some(number.parse() == Ok(expected))
}

fn versions_line(line: &str, lab: &Lab, frame: &Frame) -> Option<bool> {
    let lineage = lineage(lab, frame.key.as_ref().map_or("", |key| &key.key));
    let is_named = |name: &str, index: usize| {
        lineage.versions[index].value.as_ref().is_some_and(|value| {
            name.split_once('\u{2026}').map_or(value == name, |(start, end)| {
                value.starts_with(start) && value.ends_with(end)
            })
        })
    };
    Some(match lineage.current[..] {
        [] => line == "no version",
        // The merged state of a counter or a set is no version of the lineage.
        _ if frame.has_data_types => !line.contains("conflicting") || lineage.current.len() > 1,
        [only] if line == "deleted" => lineage.versions[only].value.is_none(),
        [only] if line == "a failed write stays" => {
            lineage.versions[only].outcome != WriteOutcome::Acknowledged
        }
        [only] if let Some([new, old]) = parts(line, "* replaces *") => {
            let is_old = |index| is_named(old, index) && lineage.descends(only, index);
            is_named(new, only)
                && (lineage.complete_since.is_some() || (0..lineage.versions.len()).any(is_old))
        }
        [only] => is_named(line.strip_prefix("newest: ")?, only),
        _ => line == format!("{} conflicting versions", lineage.current.len()),
    })
}

fn merkle_line(line: &str, lab: &Lab, frame: &Frame) -> Option<bool> {
    let Some(key) = frame.key.as_ref().filter(|key| key.replicas.len() > 1) else {
        return Some(line == "nothing to compare");
    };
    let [one, other, state] = parts(line, "* and * *")?;
    let disk = |name: &str| {
        let replica = key.replicas.iter().find(|replica| replica.node.to_string() == name)?;
        Some(lab.cluster().node(replica.node)?.disk)
    };
    let disks = [disk(one)?, disk(other)?];
    let range = lab.cluster().ring().arc_of(lab.key(&key.key).position())?;
    let keys: BTreeSet<_> = disks.iter().flat_map(|disk| disk.keys_in(range)).collect();
    Some(match keys.into_iter().filter(|key| disks[0].get(key) != disks[1].get(key)).count() {
        0 => state == "agree",
        count => state.starts_with(&format!("differ in {count} key")),
    })
}

/// Counts the answered reads since N, R or W changed. If the journal has forgotten that moment, there can be more.
fn reads_under_quorum(lab: &Lab) -> RangeInclusive<u64> {
    let mut reads = 0;
    for entry in lab.journal(0..u64::MAX).rev() {
        match entry.kind {
            EntryKind::Intervention(Intervention::Quorum(_)) => return reads..=reads,
            EntryKind::Returned { outcome: Outcome::Answered(Response::Found { .. }), .. } => {
                reads += 1;
            }
            _ if entry.number == 0 => return reads..=reads,
            _ => {}
        }
    }
    reads..=lab.reads_ended()
}

fn staleness_line(line: &str, lab: &Lab, frame: &Frame) -> Option<bool> {
    // Another test compares the phases with the journal.
    Some(if let Some(phase) = lab.traffic_phase() {
        line == format!("{} of reads stale", rough_share_of(phase.stale, phase.reads))
            || line == format!("{} of requests fail", rough_share_of(phase.failed, phase.requests))
            || line.starts_with(&format!("{} of {} read", phase.stale, phase.reads))
            || line.starts_with("no read") && phase.reads == 0
    } else if line.starts_with("no read") {
        reads_under_quorum(lab).contains(&0)
    } else {
        let [part, whole, _] = parts(line, "* of * read* stale")?;
        let number = |text: &str| text.replace(|digit: char| !digit.is_ascii_digit(), "").parse();
        let (stale, all): (u64, u64) = (number(part).ok()?, number(whole).ok()?);
        let earlier_reads = lab.reads_ended().checked_sub(all)?;
        reads_under_quorum(lab).contains(&all)
            && (stale..=stale + earlier_reads).contains(&frame.totals.stale_reads)
    })
}
