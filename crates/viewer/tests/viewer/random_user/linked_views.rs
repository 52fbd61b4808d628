//! The properties that link the views: they have one subject, the tiles tell the truth, and every view answers a request.

use std::collections::BTreeSet;

use ringside_lab::frame::Frame;
use ringside_lab::views::ring::Topic;
use ringside_lab::views::versions::{WriteOutcome, lineage};
use ringside_lab::{EntryKind, Focus, Instant, Lab, Operation};
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::modes::lesson::QuestionStage;
use ringside_viewer::{ViewFrame, ViewModel};

use super::captions::{names_nodes, parts};
use super::labels::{check_labels, staleness_line};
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
    check_labels(tab);
    let frame = &model.snapshot.frame;
    let headline = model.snapshot.caption.headline.trim_start_matches("One range: ");
    if headline.contains(" differ in ") && !model.guide.is_in_control() && frame.key.is_some() {
        assert_eq!(merkle_line(headline, lab, frame), Some(true), "{headline}");
    }
    let checks = [
        ring_line,
        messages_line,
        versions_line,
        merkle_line,
        |line: &str, lab: &Lab, _: &Frame| staleness_line(line, lab),
    ];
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
        ViewFrame::Merkle(shown) if !model.guide.is_in_control() => {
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
    // The view's own finding leads once the outcome is no longer news. The tests of the lecture check when that is.
    let is_view_leading =
        snapshot.caption != snapshot.ring.caption && caption.headline == snapshot.caption.headline;
    if is_other_action
        || is_view_leading
        || lab.interventions().any(|entry| entry.at >= outcome.at)
        || has_later_exchange
        || matches!(snapshot.ring.topic, Topic::Repair(_))
    {
        return;
    }
    let words: &[&str] = match request.operation {
        _ if !outcome.ok => &["fails", "gets no answer"],
        Operation::Get => &["The read gets", "own write, and gets"],
        _ => &["succeeds", "has applied", "was confirmed"],
    };
    assert!(
        words.iter().any(|word| caption.headline.contains(word)),
        "{caption:?} after {outcome:?}"
    );
    // Another property checks the details of the ring's sentence.
    assert_eq!(caption.headline, snapshot.ring.caption.headline);
}

fn ring_line(line: &str, lab: &Lab, _: &Frame) -> Option<bool> {
    let cluster = lab.cluster();
    let members = || lab.members().into_iter().filter_map(|node| cluster.node(node));
    let mut faults = Vec::new();
    if !cluster.cuts().is_empty() {
        faults.push(if lab.sides().is_empty() { "links cut" } else { "partitioned" }.to_owned());
    }
    let down: Vec<_> = members().filter(|node| !node.up).collect();
    let paused: Vec<_> = members().filter(|node| node.paused).collect();
    for (state, nodes) in [("down", down), ("paused", paused)] {
        match nodes[..] {
            [] => {}
            [only] => faults.push(format!("{} {state}", only.id)),
            _ => faults.push(format!("{} nodes {state}", nodes.len())),
        }
    }
    Some(if faults.is_empty() {
        parts::<2>(line, "* node* up")?[0].parse() == Ok(members().count())
    } else {
        line == faults.join(", ")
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
    let key = lab.key(&operation.key);
    let earlier = lab.cluster().in_flight_with_contents(Some(&key)).filter(|(flight, _, about)| {
        flight.request != operation.request
            && ringside_lab::ClientId::of(flight.request).is_user()
            && *about == Some(&key)
    });
    let (number, state) = line.split_once(' ')?;
    let expected = match state {
        "lost" => lost,
        "delivered" if lost == 0 => arrived,
        "on its way" | "on their way" => sent - arrived - lost + earlier.count(),
        _ => return None,
    };
    Some(number.parse() == Ok(expected))
}

fn versions_line(line: &str, lab: &Lab, frame: &Frame) -> Option<bool> {
    let lineage = lineage(lab, frame.key.as_ref().map_or("", |key| &key.key));
    let is_named = |name: &str, index: usize| {
        let name = name.trim_matches(['“', '”', '\u{2068}', '\u{2069}']);
        lineage.versions[index].value.as_ref().is_some_and(|value| {
            name.split_once('…').map_or(value == name, |(start, end)| {
                value.starts_with(start) && value.ends_with(end)
            })
        })
    };
    Some(match lineage.current[..] {
        [] => line == "no version",
        // The merged state of a counter or a set is no version of the lineage.
        _ if frame.has_data_types => !line.contains("conflicting") || lineage.current.len() > 1,
        _ if line == "deleted" => {
            lineage.current.iter().all(|index| lineage.versions[*index].value.is_none())
        }
        [only] if let Some([new, count]) = parts(line, "* replaces * versions") => {
            let parents = lineage.edges.iter().filter(|(_, child)| *child == only);
            is_named(new, only)
                && (lineage.complete_since.is_some() || count.parse() == Ok(parents.count()))
        }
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
    let range = lab.cluster().ring().arc_of(lab.key(&key.key).position())?;
    let differing = |other: &str| {
        let disks = [disk(one)?, disk(other)?];
        let keys: BTreeSet<_> = disks.iter().flat_map(|disk| disk.keys_in(range)).collect();
        Some(keys.into_iter().filter(|key| disks[0].get(key) != disks[1].get(key)).count())
    };
    let mut others = key
        .replicas
        .iter()
        .map(|replica| replica.node)
        .filter(|node| differing(&node.to_string()) != Some(0));
    Some(match differing(other)? {
        0 if state == "agree" => others.next().is_none(),
        0 => names_nodes(state.strip_prefix("agree, but not ")?, others),
        count => state.starts_with(&format!("differ in {count} key")),
    })
}
