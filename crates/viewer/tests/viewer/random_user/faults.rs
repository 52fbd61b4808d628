//! Checks that each fault which a caption names or a picture draws was really present at that time.
//!
//! The true faults are read from the simulated cluster. The app takes its faults from `crates/lab/src/faults/`, so that
//! module is not used here: a bug in it would go unnoticed.

use ringside_lab::settings::Order;
use ringside_lab::views::messages::FaultMark;
use ringside_lab::{Duration, Focus, Instant, Lab};
use ringside_viewer::ViewFrame;

use super::captions::{Claims, parts};
use super::reasons::named_nodes;
use crate::harness::Tab;

/// The sentences that blame stopped nodes, as patterns in which `*` matches any text. The second `*` matches the names
/// of the nodes.
const SENTENCES_THAT_BLAME_NODES: [&str; 4] = [
    "*a quorum without *.*",
    "*Without *, *",
    "*The keys of * have no other*",
    "*No repair can reach * while it is down*",
];

/// Returns the words with which a caption names the nodes that it blames, such as `A and B`.
fn blamed_nodes(caption: &str) -> Option<&str> {
    let [_, nodes, _] =
        SENTENCES_THAT_BLAME_NODES.iter().find_map(|pattern| parts(caption, pattern))?;
    Some(nodes)
}

/// Lists the present faults of the ring's members, in the words of a chart's labels: `B down`, `partition`.
fn true_faults(lab: &Lab) -> Vec<String> {
    let cluster = lab.cluster();
    let members = lab.members();
    let mut labels = Vec::new();
    for view in cluster.nodes().filter(|view| members.contains(&view.id)) {
        let node = view.id;
        labels.extend((!view.up).then(|| format!("{node} down")));
        labels.extend(view.paused.then(|| format!("{node} paused")));
        labels.extend((cluster.send_delay(node) > Duration::ZERO).then(|| format!("{node} slow")));
        labels.extend((view.slow_by > Duration::ZERO).then(|| format!("{node} overloaded")));
        labels.extend((view.clock.skew_us != 0).then(|| format!("clock of {node} wrong")));
        for peer in members.iter().filter(|peer| cluster.cuts().contains(&(node, **peer))) {
            labels.extend([format!("{node} → {peer} cut"), "links cut".to_owned()]);
        }
    }
    labels.extend((!lab.sides().is_empty()).then(|| "partition".to_owned()));
    labels
}

/// Checks the faults that the caption of "Over time", "SLOs" or "Nodes" blames.
pub(super) fn every_fault_in_the_caption_holds(tab: &Tab) {
    let model = tab.model();
    let is_chart = matches!(model.snapshot.view_frame, ViewFrame::Strips(_) | ViewFrame::Nodes(_));
    if !is_chart
        || model.playing
        || model.seeking.is_some()
        || model.snapshot.replay_progress.is_some()
    {
        return;
    }
    let faults = true_faults(tab.viewer.lab());
    let is_stopped = |node: &str| {
        faults.iter().any(|fault| {
            [format!("{node} down"), format!("{node} paused")]
                .iter()
                .any(|stop| fault.ends_with(stop))
        })
    };
    let is_any_node_stopped = is_stopped("");
    let has_partition = faults.contains(&"partition".to_owned());
    let text = &model.snapshot.caption.detail;
    let is_true = match blamed_nodes(text) {
        // "Without a fault, …" has the form of such a sentence, but says that nothing is wrong.
        Some("a fault") => faults.is_empty(),
        Some(nodes) => named_nodes(nodes).all(|node| is_stopped(&node)),
        None if text.contains("stopped or cut off") => has_partition || is_any_node_stopped,
        None if text.contains("The cause was the partition") => was_partitioned_until(tab, text),
        None if let Some([_, named, _]) = parts(text, "*Likely cause, now over: *.*") => {
            let has_ended = |fault: &str| !faults.iter().any(|present| present == fault);
            named.split(", ").all(has_ended)
                && (!named.contains("partition") || was_ever_partitioned(tab.viewer.lab()))
        }
        None => has_partition || !text.contains("partition"),
    };
    assert!(is_true, "{text:?} is said of {faults:?}");
    if text.contains("Anti-entropy would repair that") {
        let headline = &model.snapshot.caption.headline;
        let is_beyond_repair =
            ["failed", "lost", "take", "latency"].iter().any(|harm| headline.contains(harm));
        assert!(!is_beyond_repair, "no repair helps against {headline:?}");
    }
}

fn was_ever_partitioned(lab: &Lab) -> bool {
    let mut replay = lab.at_start();
    lab.interventions().any(|change| {
        replay.advance_to(change.at);
        !replay.sides().is_empty()
    })
}

/// Whether a partition ended at the time that a caption gives in "which ended 5 s ago".
fn was_partitioned_until(tab: &Tab, text: &str) -> bool {
    let lab = tab.viewer.lab();
    let time = parts(text, "*which ended * ago.*").map_or("0 s", |[_, time, _]| time);
    let Some(seconds) = time.strip_suffix(" s").and_then(|seconds| seconds.parse::<u64>().ok())
    else {
        return lab.sides().is_empty();
    };
    let mut changes = lab
        .interventions()
        .filter(|entry| lab.now().since(entry.at).as_us() / 1_000_000 == seconds);
    changes.any(|change| {
        let mut replay = lab.at_start();
        replay.advance_to(Instant::from_us(change.at.as_us().saturating_sub(1)));
        !replay.sides().is_empty() && lab.sides().is_empty()
    })
}

/// Checks the open chart at each of its markers and at the present, by replaying the run. A marker may name only a fault
/// of that moment, and the chart must have its red band exactly while there is a fault.
pub(super) fn every_fault_in_the_chart_held(tab: &Tab) {
    let chart = crate::staleness::chart(tab);
    let mut replay = tab.viewer.lab().at_start();
    let marks = chart.marks.iter().map(|mark| (mark.at_ms, &mark.changes[..]));
    for (at_ms, changes) in marks.chain([(tab.now().as_ms() - 1.0, &[][..])]) {
        replay.advance_to(Instant::from_us((at_ms * 1e3).round() as u64));
        let faults = true_faults(&replay);
        let has_band = chart.faults.iter().any(|band| (band.from_ms..band.to_ms).contains(&at_ms));
        assert_eq!(has_band, !faults.is_empty(), "the band at {at_ms} ms, with {faults:?}");
        for change in changes.iter().filter(|change| {
            change.fault.is_some() && !change.is_wipe() && !change.label().ends_with("healed")
        }) {
            let is_stopped_group = change
                .label()
                .strip_suffix(" down")
                .and_then(|name| super::groups::is_down(&replay.frame(&Focus::default()), name));
            assert!(
                is_stopped_group.unwrap_or(faults.contains(&change.label())),
                "{change:?} is not among {faults:?}"
            );
        }
    }
}

/// Checks that the view Messages draws exactly the stopped members as stopped. Call it when the shown request has just
/// begun, because the view draws the faults of that moment.
pub(super) fn every_stopped_lane_is_that_of_a_stopped_member(tab: &Tab) {
    let model = tab.model();
    let ViewFrame::Messages(frame) = &model.snapshot.view_frame else {
        panic!("Messages is not open")
    };
    let stops = frame.sequence.earlier_faults.iter().filter_map(|mark| match mark {
        FaultMark::Crash(node) | FaultMark::Wipe(node) => Some(format!("{node} down")),
        FaultMark::Pause(node) => Some(format!("{node} paused")),
        _ => None,
    });
    let mut drawn: Vec<String> = stops.collect();
    drawn.sort();
    let mut faults = true_faults(tab.viewer.lab());
    faults.retain(|fault| fault.ends_with("down") || fault.ends_with("paused"));
    assert_eq!(drawn, faults, "the lanes");
}

impl Claims<'_> {
    /// Returns whether a sentence of the ring's caption is true, if it reports a fault that the user has caused or ended in
    /// a node's panel, or the replicas that a smaller N has dropped. Returns `None` for any other sentence.
    pub(super) fn of_fault(&self, text: &str) -> Option<bool> {
        let is_cut = |[from, to]: [&str; 2]| {
            self.frame.cuts.contains(&(self.node(from).id, self.node(to).id))
        };
        Some(if let Some(link) = parts(text, "The link from * to * is cut.") {
            is_cut(link)
        } else if let Some(link) =
            parts(text, "The link from * to * still works.").or(parts(text, "* to * healed."))
        {
            !is_cut(link)
        } else if let Some([node]) = parts(text, "* is no longer overloaded.") {
            self.node(node).slow_by == Duration::ZERO
        } else if let Some([node]) = parts(text, "* is no longer slow.") {
            self.node(node).send_delay == Duration::ZERO
        } else if let Some([node]) =
            parts(text, "* is overloaded: messages queue, and each takes 200 ms more.")
        {
            self.node(node).slow_by == Duration::from_ms(200)
        } else if let Some([nodes, _]) =
            parts(text, "* is overloaded: *").or(parts(text, "* are overloaded: *"))
        {
            named_nodes(nodes).all(|node| self.node(&node).queued_messages > 0)
        } else if let Some([node]) = parts(text, "The clock of * is 1 min ahead.") {
            self.node(node).skew_us == 60_000_000
        } else if text == "Vector clocks do not use the time of day." {
            self.frame.settings.order() == Order::Dotted
        } else if let Some([node]) = parts(text, "* is removed from the ring, with its disk.") {
            let id = self.node(node).id;
            self.lab.is_none_or(|lab| {
                lab.cluster()
                    .nodes()
                    .filter_map(|view| view.disk.member(id))
                    .any(|entry| entry.status.is_gone())
            })
        } else if let Some([node]) = parts(text, "* is no longer in the ring.") {
            self.node(node).status.is_gone()
        } else {
            let sentence = if text.starts_with("With N") { text } else { self.headline };
            let [n, nodes] = parts(sentence, "With N = *, * is no longer a replica.")
                .or(parts(sentence, "With N = *, * are no longer replicas."))?;
            let key = &self.frame.key.as_ref()?.key;
            let has_copy = |lab: &Lab| {
                named_nodes(nodes)
                    .filter_map(|node| lab.cluster().node(self.node(&node).id))
                    .any(|view| view.disk.get(&lab.key(key)).is_some())
            };
            if text == sentence {
                n.parse() == Ok(self.frame.quorum.n())
                    && named_nodes(nodes).all(|node| self.held(&node).is_none())
            } else {
                let [start, _] = parts(text, "* spare copy is *")?;
                self.lab.is_none_or(|lab| has_copy(lab) == (start == "A"))
            }
        })
    }
}
