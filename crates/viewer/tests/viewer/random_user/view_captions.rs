//! The property about the captions of the views other than the ring. It looks each claim up in the picture and the figures
//! beside the caption, or in the cluster.

use ringside_lab::format::moment;
use ringside_lab::story::Picture;
use ringside_lab::views::merkle::{ExchangeEnding, ExchangeFrame, ShownNode, ShownTrees};
use ringside_lab::views::ring::Caption;
use ringside_lab::views::versions::{ClockEntry, Lineage, LineageVersion, WriteOutcome};
use ringside_planning::compare::QuorumChoice;
use ringside_viewer::format::short_value;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::views::gossip::{GossipFrame, Opinion};
use ringside_viewer::views::merkle::MerkleFrame;
use ringside_viewer::views::messages::MessagesFrame;
use ringside_viewer::views::twins::TwinsFrame;
use ringside_viewer::views::versions::{StatesFrame, VersionsFrame};
use ringside_viewer::{Snapshot, ViewFrame, ViewModel};

use super::captions::{items, parts, without_key_name};
use super::charts::{of_nodes, of_over_time, of_slos};
use super::one_write::{of_one_write, of_windows};
use super::ranges::of_ranges;

/// Asserts that the property knows the headline, and that neither line is untrue.
#[track_caller]
pub(crate) fn every_view_caption_agrees_with_its_picture(model: &ViewModel) {
    let snapshot = &*model.snapshot;
    let caption = &snapshot.caption;
    // The ring's caption has its own property. During a seek, the snapshot may be of another view than the open one.
    if *caption == snapshot.ring.caption || model.seeking.is_some() {
        return;
    }
    let caption = &without_subject(caption, snapshot);
    let check = |text: &str| match &snapshot.view_frame {
        ViewFrame::Strips(chart) if model.layout.chart() == Picture::Slos => {
            of_slos(text, chart, snapshot)
        }
        ViewFrame::Strips(chart) => of_over_time(text, chart, snapshot),
        ViewFrame::OneWrite(chart) => of_one_write(text, chart.as_ref().map(|chart| &chart.write)),
        ViewFrame::Nodes(table) => of_nodes(text, table, snapshot),
        ViewFrame::Versions(frame) => of_versions(text, frame),
        ViewFrame::States(frame) => of_states(text, frame),
        ViewFrame::Gossip(frame) => of_gossip(text, frame),
        ViewFrame::Ranges(frame) => of_ranges(text, frame, snapshot),
        // Its property needs the run: see `all_keys/captions.rs`.
        ViewFrame::AllKeys(_) => Some(true),
        ViewFrame::Merkle(frame) => of_merkle(text, frame, snapshot),
        ViewFrame::Twins(frame) => of_twins(text, frame, snapshot),
        ViewFrame::Messages(frame) => of_messages(text, frame, snapshot),
        ViewFrame::History(_) | ViewFrame::Diagram(_) => {
            panic!("a figure has the caption of its editor")
        }
        ViewFrame::Nothing | ViewFrame::Compare(_) => of_predictions(text, model),
    };
    assert_eq!(check(&caption.headline), Some(true), "{caption:?} is unknown or untrue");
    assert_ne!(check(&caption.detail), Some(false), "{caption:?} is untrue");
}

/// Checks that a caption about one key or range says so while traffic runs, and returns it without that label.
#[track_caller]
fn without_subject(caption: &Caption, snapshot: &Snapshot) -> Caption {
    let frame = &snapshot.frame;
    match &snapshot.view_frame {
        ViewFrame::Messages(messages) if messages.paging.is_some() => caption.clone(),
        ViewFrame::Messages(_)
        | ViewFrame::Versions(_)
        | ViewFrame::States(_)
        | ViewFrame::Twins(_)
        | ViewFrame::OneWrite(_) => without_key_name(caption, frame, true),
        ViewFrame::Merkle(merkle) if frame.workload.on && merkle.trees.is_some() => {
            let of_range = caption.headline.strip_prefix("One range: ");
            let is_of_all = caption.headline.contains("all their ranges")
                || caption.headline.contains("has failed");
            assert!(of_range.is_some() || is_of_all, "{caption:?} names no range");
            Caption::new(of_range.unwrap_or(&caption.headline), &caption.detail)
        }
        _ => caption.clone(),
    }
}

/// Whether a text names these items in any order, or names some and counts the others: `A, B and 2 more`.
pub(super) fn names<T: ToString>(named: &str, all: impl IntoIterator<Item = T>) -> bool {
    let mut all: Vec<String> = all.into_iter().map(|item| item.to_string()).collect();
    all.sort();
    let Some([first, more]) = parts(named, "* and * more") else { return items(named) == all };
    let first = items(first);
    first.iter().all(|item| all.contains(item)) && more.parse() == Ok(all.len() - first.len())
}

/// Whether a text is a value, or its shortened form.
pub(super) fn is_named(named: &str, value: &str) -> bool {
    named == value || named.strip_suffix('…').is_some_and(|start| value.starts_with(start))
}

/// Checks the captions of Compare and of the chart "After a write".
fn of_predictions(text: &str, model: &ViewModel) -> Option<bool> {
    let frame = &model.snapshot.frame;
    let guarantee = frame.read_guarantee.describe_simply();
    Some(if text == "Which R and W meet your SLOs?" {
        model.layout.view() == ViewKind::Compare
    } else if let ViewFrame::Compare(compared) = &model.snapshot.view_frame {
        // The tests of `planning` check the answer itself.
        compared.table.present().quorum == frame.quorum
            && compared.answer.as_ref()?.caption.headline == text
    } else if model.layout.view() == ViewKind::Compare {
        let [r, w, rest] = parts(text, "R *, W *: *")?;
        [r, w] == [frame.quorum.r(), frame.quorum.w()].map(|size| size.to_string())
            && rest == guarantee
    } else if let Some([share]) =
        parts(text, "Right after a write, *% of the reads are predicted to miss it.")
    {
        let (_, fresh) = model.snapshot.predictions.row(QuorumChoice::of(frame))?.fresh.first()?;
        (share.parse::<f64>().ok()? / 100.0 + fresh.value - 1.0).abs() < 0.006
    } else if text == guarantee {
        true
    } else {
        let plot = model.snapshot.staleness_readings.details.as_ref()?.windows.as_ref()?;
        of_windows(text, &plot.windows)?
    })
}

fn is_version(named: &str, version: &LineageVersion) -> bool {
    named == version.value.as_deref().map_or("the delete".to_owned(), short_value)
}

/// Whether `one` includes a write that `other` does not include.
fn is_ahead(one: &LineageVersion, other: &LineageVersion) -> bool {
    let writes = |entry: &ClockEntry| -> Vec<u64> {
        (1..=entry.upto).chain(entry.beyond.iter().cloned().flatten()).collect()
    };
    one.clock_entries.iter().zip(&other.clock_entries).any(|(own, theirs)| {
        let theirs = writes(theirs);
        writes(own).iter().any(|write| !theirs.contains(write))
    })
}

fn of_versions(text: &str, frame: &VersionsFrame) -> Option<bool> {
    let Lineage { versions, current, edges, key, .. } = &frame.lineage;
    let current_versions: Vec<&LineageVersion> =
        current.iter().map(|index| &versions[*index]).collect();
    let winner_and_loser = |[winner, loser]: [&str; 2]| {
        let winner = current_versions.iter().find(|version| is_version(winner, version))?;
        let mut lost = frame.losers.iter().rev().map(|index| &versions[*index]);
        Some((*winner, lost.find(|version| is_version(loser, version))?))
    };
    Some(if text == "No key is selected." {
        key.is_empty()
    } else if text.starts_with("No replica has a version of") {
        frame.lineage.holders.iter().all(|holder| holder.version_count == 0)
    } else if let Some([_, value]) = parts(text, "* has one version: *.") {
        matches!(current_versions[..], [only] if is_version(value, only))
    } else if let Some([value]) = parts(text, "The write of * failed, but its version stays.") {
        matches!(current_versions[..], [only] if is_version(value, only) && only.outcome == WriteOutcome::Failed)
    } else if let Some([value, replaced]) = parts(text, "The write of * replaces *.") {
        let parents = edges.iter().filter(|(_, child)| current[..] == [*child]);
        let parents: Vec<&LineageVersion> = parents.map(|(parent, _)| &versions[*parent]).collect();
        let are_named = match parents[..] {
            [only] => is_version(replaced, only),
            // A value can contain "and", so each place of that word is tried.
            [one, other] => replaced.match_indices(" and ").any(|(index, word)| {
                is_version(&replaced[..index], one)
                    && is_version(&replaced[index + word.len()..], other)
            }),
            _ => replaced == format!("{} siblings", parents.len()),
        };
        is_version(value, current_versions[0]) && are_named
    } else if let Some([_, number]) = parts(text, "* has * siblings.") {
        number.parse() == Ok(current.len())
    } else if text.ends_with("the writes are concurrent.") {
        matches!(current_versions[..], [one, other] if is_ahead(one, other) && is_ahead(other, one))
    } else if text.starts_with("Failed writes made") {
        current_versions
            .iter()
            .filter(|version| version.outcome == WriteOutcome::Acknowledged)
            .count()
            <= 1
    } else if let Some([value, _, _]) =
        parts(text, "The write of * came later, but the clock of * was *.")
    {
        let time = |version: &LineageVersion| version.writer.map(|writer| writer.at);
        let loser = &versions[*frame.losers.last()?];
        is_version(value, loser) && time(current_versions[0]) < time(loser)
    } else if text.starts_with("Every replica has the siblings now") {
        let mut replicas = frame.lineage.holders.iter().filter(|holder| holder.rank.is_some());
        replicas.all(|replica| replica.version_count == current.len())
    } else if text.starts_with("A false conflict") {
        matches!(current[..], [one, other] if frame.lineage.descends(one, other) || frame.lineage.descends(other, one))
    } else if let Some(named) = parts(text, "Last write wins: * has a later timestamp than *.") {
        winner_and_loser(named).is_some_and(|(winner, loser)| winner.wall_time > loser.wall_time)
    } else if let Some(named) = parts(text, "Last write wins: * and * have the same timestamp.") {
        winner_and_loser(named).is_some_and(|(winner, loser)| winner.wall_time == loser.wall_time)
    } else if let Some(named) = parts(text, "A plain version vector treats * as newer than *.") {
        winner_and_loser(named).is_some()
    } else if text.contains("merge") || text.contains("has seen the siblings") {
        // These captions are about the requests of a merge, and only while a key is selected.
        !key.is_empty()
    } else {
        return None;
    })
}

fn of_states(text: &str, table: &StatesFrame) -> Option<bool> {
    // A story or a question may hide the result.
    let is_result = |value| table.result.as_ref().is_none_or(|row| is_named(value, &row.value));
    Some(
        if let Some([value]) = parts(text, "The replicas hold different states, which merge to *.")
        {
            is_result(value) && !table.are_inputs_historical && table.inputs.len() > 1
        } else if let Some([value]) = parts(text, "The states have merged to *, without siblings.")
        {
            is_result(value) && table.are_inputs_historical
        } else {
            let [_, value] = parts(text, "“*” is *.")?;
            is_result(value)
        },
    )
}

fn of_gossip(text: &str, frame: &GossipFrame) -> Option<bool> {
    let suspecting = frame.opinions.iter().filter(|(_, opinion)| *opinion == Opinion::Down);
    let suspecting: Vec<_> = suspecting.map(|(node, _)| *node).collect();
    let is_responsive = frame.peer_views.true_states[frame.subject.index()].is_responsive();
    let informed = frame
        .opinions
        .iter()
        .filter(|(_, opinion)| !matches!(opinion, Opinion::Unknown | Opinion::Gone))
        .count();
    let is_subject = |name: &str| name == frame.subject.to_string();
    Some(if text.starts_with("Gossip is off") {
        !frame.peer_views.is_gossip_on
    } else if let Some([subject, number, all]) =
        parts(text.trim_end_matches(['s', '.']), "The news of * has reached * of * node")
    {
        is_subject(subject)
            && number.parse() == Ok(informed)
            && all.parse() == Ok(frame.opinions.len())
    } else if let Some([_, subject, _]) = parts(text, "* knew of * after *.") {
        is_subject(subject) && informed == frame.opinions.len()
    } else if text == "No node suspects any other node." {
        suspecting.is_empty()
    } else if let Some([subject]) = parts(text, "No node suspects *.") {
        is_subject(subject) && suspecting.is_empty()
    } else if let Some([subject]) = parts(text, "* is silent, and no node suspects it yet.") {
        is_subject(subject) && suspecting.is_empty() && !is_responsive
    } else if let Some([_, subject]) = parts(text, "All *running nodes suspect *.") {
        is_subject(subject) && suspecting.len() == frame.opinions.len()
    } else if let Some([subject, _]) = parts(text, "* is running, *") {
        is_subject(subject) && is_responsive
    } else {
        let [nodes, subject] = parts(text, "* suspects *.").or(parts(text, "* suspect *."))?;
        is_subject(subject) && names(nodes, suspecting)
    })
}

fn of_merkle(text: &str, frame: &MerkleFrame, snapshot: &Snapshot) -> Option<bool> {
    let (Some(shown), Some(trees)) = (&frame.exchange_frame, &frame.trees) else {
        return text.starts_with("No two nodes").then_some(true);
    };
    let are_ends =
        |named: [&str; 2]| trees.ends.iter().all(|node| named.contains(&node.to_string().as_str()));
    let has_write = |name: &str| {
        let write = snapshot.frame.operation.as_ref()?;
        let replica = snapshot
            .frame
            .key
            .as_ref()?
            .replicas
            .iter()
            .find(|replica| replica.node.to_string() == name)?;
        Some(
            write.operation.is_update()
                || replica.versions.iter().any(|version| version.value == write.value),
        )
    };
    Some(
        if let Some(ends) = parts(text, "* and * each hash the keys of a range into a Merkle tree.")
        {
            are_ends(ends)
        } else if let Some([one, other, _]) = parts(text, "* and * differ in *") {
            // Another property checks the count.
            are_ends([one, other]) && frame.do_roots_differ()
        } else if let Some(ends) = parts(text, "* and * compare the roots: different.") {
            are_ends(ends) && trees.root().differed == Some(true)
        } else if let Some(ends) = parts(text, "* and * found the roots equal.") {
            are_ends(ends) && trees.root().differed == Some(false)
        } else if let Some(is_true) = of_receipt(text, frame, snapshot) {
            is_true
        } else if let Some(is_true) = of_cause(text, trees, snapshot) {
            is_true
        } else if text.starts_with("One leaf of each tree") {
            trees.ends.iter().all(|node| has_write(&node.to_string()) == Some(true))
        } else if let Some([node]) =
            parts(text, "One leaf of *’s tree has changed, and each hash above it.")
        {
            has_write(node)?
        } else if text.ends_with("from the leaf up.") {
            frame.is_rippling()
        } else if text.starts_with("The roots are equal")
            || text.contains("have the same root.")
            || text.starts_with("The trees have become equal")
        {
            !frame.do_roots_differ()
        } else if text.starts_with("They follow the difference") && !frame.do_roots_differ() {
            false
        } else if text.starts_with("The partition separates them") {
            snapshot
                .sides
                .iter()
                .any(|side| side.contains(&trees.ends[0]) != side.contains(&trees.ends[1]))
        } else if text.contains("The roots differ ") {
            frame.do_roots_differ()
        } else if text.starts_with("Anti-entropy is off") {
            !snapshot.frame.settings.anti_entropy.on
        } else if let Some(ends) = parts(text, "* sends * the root of its tree.") {
            are_ends(ends) && !frame.is_compared()
        } else {
            return of_exchange(text, shown, trees);
        },
    )
}

/// Checks a sentence about a read repair of one of the trees, or about other replicas of their range.
fn of_cause(text: &str, trees: &ShownTrees, snapshot: &Snapshot) -> Option<bool> {
    let replicas = &snapshot.frame.key.as_ref()?.replicas;
    let is_replica =
        |name: &String| replicas.iter().any(|replica| replica.node.to_string() == *name);
    Some(if let Some([repaired]) = parts(text, "Read repair *, so its hashes changed.") {
        let read = snapshot.frame.operation.as_ref()?;
        let mut repairs = read.repairs.iter().filter(|repair| trees.ends.contains(&repair.replica));
        repairs.any(|repair| {
            let value = repair.versions.first().and_then(|version| version.value.as_deref());
            let node = repair.replica;
            let with_value = format!("gave {node} {}", short_value(value.unwrap_or_default()));
            repair.changed && (repaired == with_value || repaired == format!("has updated {node}"))
        })
    } else if let Some([former]) = parts(text, "This range is no longer on *.") {
        !items(former).iter().any(is_replica)
    } else if let Some([new]) = parts(text, "This range is now on * too.") {
        items(new).iter().all(is_replica)
    } else {
        let [new, former] = parts(text, "* replaces * for this range.")
            .or(parts(text, "* replace * for this range."))?;
        items(new).iter().all(is_replica) && !items(former).iter().any(is_replica)
    })
}

/// Checks a sentence that says which node has repaired which.
fn of_receipt(text: &str, frame: &MerkleFrame, snapshot: &Snapshot) -> Option<bool> {
    let with_value = parts(text, "* got * from *.");
    let [receiver, value, sender] = with_value.or(parts(text, "* got * in an exchange with *."))?;
    let has_repaired = frame.recent_exchanges.iter().any(|exchange| {
        exchange.has_repaired && names(&format!("{receiver} and {sender}"), exchange.ends)
    });
    let holder = snapshot.ring.holders.iter().find(|holder| holder.node.to_string() == receiver)?;
    let is_held = holder.values().into_iter().flatten().any(|held| short_value(held) == value);
    Some(has_repaired && (is_held || with_value.is_none()))
}

fn of_exchange(text: &str, shown: &ExchangeFrame, trees: &ShownTrees) -> Option<bool> {
    let summary = shown.summary.as_ref()?;
    let key_count = shown.ranges[shown.trees.as_ref()?.index].differing_key_count;
    let deepest =
        trees.nodes.iter().filter(|node| node.differed.is_some()).map(ShownNode::level).max();
    let key = |name: &str| shown.differing_keys.iter().find(|key| is_named(name, &key.key));
    Some(if text.ends_with("no key had to be sent.") {
        key_count == 0 && summary.ended.is_some()
    } else if text.ends_with("has failed.") {
        shown.lost_message().is_some() || summary.ended?.1 != ExchangeEnding::Complete
    } else if let Some([node, _, name]) = parts(text, "* had * “*”.") {
        node.ends_with(&key(name)?.winner?.to_string())
    } else if let Some([name, _]) = parts(text, "The clocks of “*” are concurrent*") {
        key(name)?.winner.is_none()
    } else if let Some([name]) = parts(text, "The two states of “*” are merged.") {
        key(name).is_some()
    } else if let Some([number, _]) =
        parts(text, "Only * key of this range *").or(parts(text, "* keys of this range *"))
    {
        number.parse() == Ok(key_count)
    } else if let Some([number]) =
        parts(text, "They found * keys that differ, in all their ranges.")
    {
        number.parse() == Ok(summary.differing_key_count)
    } else if text.starts_with("They have reached the leaves") {
        deepest == Some(shown.depth)
    } else {
        let [level] = parts(text, "They follow the difference down, to level *.")?;
        level.parse().ok() == deepest
    })
}

fn of_twins(text: &str, frame: &TwinsFrame, snapshot: &Snapshot) -> Option<bool> {
    let [shown_name, other_name] = frame.names();
    Some(if text.starts_with("There is nothing to compare with") {
        frame.runs.is_none()
    } else if text.starts_with("Both runs now have the same") {
        shown_name == other_name
    } else if text.starts_with("Two runs") {
        shown_name != other_name
    } else if text.ends_with("and so does this answer.") {
        let [one, other] = frame.runs.as_ref()?.each_ref().map(|run| run.ring.answer.as_ref());
        one?.values != other?.values
    } else if text.starts_with("Neither read is stale") {
        let [one, other] = frame.runs.as_ref()?.each_ref().map(|run| run.ring.answer.as_ref());
        [one?, other?].iter().all(|answer| answer.values.is_some() && answer.missed.is_empty())
    } else {
        let [period, different, compared, _] = parts(text, "*, * of * answer*")?;
        let true_period = if frame.compared_until > snapshot.frame.now {
            format!("Up to {}", moment(frame.compared_until))
        } else {
            "So far".to_owned()
        };
        let number = |digits: &str| digits.replace('\u{202f}', "").parse().ok();
        period == true_period && (number(compared)?, number(different)?) == frame.comparison_counts
    })
}

fn of_messages(text: &str, frame: &MessagesFrame, snapshot: &Snapshot) -> Option<bool> {
    let has_arrows = frame.sequence.arrows().next().is_some();
    Some(if text.starts_with("No request for") {
        frame.selected_request.is_none() && !has_arrows
    } else if text.starts_with("No message of these kinds") {
        !has_arrows
    } else if text.starts_with("Messages from") {
        has_arrows && frame.paging.is_some()
    } else {
        let [_, key, at] = parts(text, "The * of “*” at *.")?;
        // Without a selected operation, the picture shows the latest answered one.
        frame.selected_request.is_some()
            && snapshot.frame.operation.as_ref().is_none_or(|operation| {
                frame.selected_request == Some(operation.request)
                    && is_named(key, &operation.key)
                    && at == moment(operation.invoked)
            })
    })
}
