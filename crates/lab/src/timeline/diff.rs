//! Describes in words what changed between two times in a run, by comparing two frames. A [`Frame`] is a snapshot of
//! the run's state at one time.

use ringside_language::{count, number, text};
use ringside_sorted::SortedSet;
use ringside_store::{Duration, NodeId, Status};

use crate::format::{describe_levels, joined, list, percent};
use crate::observers::metrics::OutcomeCounts;
use crate::views::frame::{Frame, NodeFrame};

/// The maximum number of network links that are listed by name.
const MAX_NAMED_LINKS: usize = 3;

/// The differences between two frames of one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FrameDiff {
    /// Whether the diff goes back in time, as after a rewind. If so, the phrases describe how things were at the
    /// earlier time, such as "chaos was off". Otherwise they describe what has changed, such as "chaos is now off".
    pub is_backward: bool,
    /// The time between the two frames.
    pub time_apart: Duration,
    /// A phrase for each difference, the most important first. Empty if the frames do not differ.
    pub changes: Vec<String>,
}

impl Frame {
    /// Describes how this frame differs from `other`, which is a frame of the same run at an earlier or later time.
    pub fn diff_from(&self, other: &Self) -> FrameDiff {
        // Two frames can have the same time. The number of journal entries (`events`) then tells which is earlier.
        let is_backward = (self.now, self.totals.events) < (other.now, other.totals.events);
        let time_apart =
            if is_backward { other.now.since(self.now) } else { self.now.since(other.now) };
        let mut diff = FrameDiff { is_backward, time_apart, changes: Vec::new() };
        diff.compare_nodes(&other.nodes, &self.nodes);
        diff.compare_links(other, self);
        diff.compare_quorum_and_workload(other, self);
        diff.compare_network(other, self);
        diff.compare_settings(other, self);
        diff.compare_key_agreement(other, self);
        diff.compare_operations(other, self);
        diff
    }
}

impl FrameDiff {
    /// Adds a phrase if `differs` is true. Uses `forward_text` if the diff goes forward in time, and `backward_text` if
    /// it goes back.
    fn add_phrase_if<T: Into<String>, U: Into<String>>(
        &mut self,
        differs: bool,
        forward_text: impl FnOnce() -> T,
        backward_text: impl FnOnce() -> U,
    ) {
        if differs {
            self.changes.push(if self.is_backward {
                backward_text().into()
            } else {
                forward_text().into()
            });
        }
    }

    /// Adds the differences between the nodes. Nodes with the same difference share a phrase: "A and B went down".
    ///
    /// In this and the following methods, `from` is the state that the user saw before, and `to` is the state that is
    /// shown now. If the diff goes back in time, `to` is the earlier of the two.
    fn compare_nodes(&mut self, from: &[NodeFrame], to: &[NodeFrame]) {
        let mut nodes_by_phrase: Vec<(&'static str, Vec<NodeId>)> = Vec::new();
        let mut add_phrase = |node: NodeId, phrase: &'static str| match nodes_by_phrase
            .iter_mut()
            .find(|group| group.0 == phrase)
        {
            Some((_, nodes)) => nodes.push(node),
            None => nodes_by_phrase.push((phrase, vec![node])),
        };
        for (from, to) in from.iter().zip(to) {
            for phrase in node_differences(from, to, self.is_backward) {
                add_phrase(to.id, phrase);
            }
        }
        // Nodes are only ever appended, so extra nodes in either list have joined between the two times.
        for newcomer in to.iter().skip(from.len()) {
            add_phrase(newcomer.id, text!("began to join"));
        }
        for newcomer in from.iter().skip(to.len()) {
            add_phrase(newcomer.id, text!("had not begun to join"));
        }
        self.changes.extend(nodes_by_phrase.into_iter().map(|(phrase, nodes)| {
            text!("{nodes} {words}", nodes = joined(&nodes), words = phrase)
        }));
    }

    fn compare_links(&mut self, from: &Frame, to: &Frame) {
        let [cuts_in_from, cuts_in_to] = [from, to].map(|frame| undirected_pairs(&frame.cuts));
        let added_cuts: Vec<_> =
            cuts_in_to.iter().filter(|pair| !cuts_in_from.contains(pair)).copied().collect();
        let removed_cuts: Vec<_> =
            cuts_in_from.iter().filter(|pair| !cuts_in_to.contains(pair)).copied().collect();
        self.add_phrase_if(
            !added_cuts.is_empty(),
            || text!("{links} cut", links = describe_links(&added_cuts)),
            || text!("{links} still cut", links = describe_links(&added_cuts)),
        );
        self.add_phrase_if(
            !removed_cuts.is_empty(),
            || text!("{links} healed", links = describe_links(&removed_cuts)),
            || text!("{links} not cut", links = describe_links(&removed_cuts)),
        );
        // A clogged link holds its messages until it is unclogged.
        let clog_count = to.clogs.len() as u64;
        self.add_phrase_if(
            from.clogs.len() != to.clogs.len(),
            || count!(clog_count, "messages now wait on # link", "messages now wait on # links"),
            || count!(clog_count, "messages waited on # link", "messages waited on # links"),
        );
    }

    fn compare_quorum_and_workload(&mut self, from: &Frame, to: &Frame) {
        let quorum = to.quorum;
        let quorum_sizes = format!("{}, {}, {}", quorum.n(), quorum.r(), quorum.w());
        self.add_phrase_if(
            from.quorum != quorum,
            || text!("N, R, W are now {sizes}", sizes = quorum_sizes),
            || text!("N, R, W were {sizes}", sizes = quorum_sizes),
        );
        self.add_phrase_if(
            from.levels != to.levels,
            || {
                text!(
                    "the consistency levels are now: {levels}",
                    levels = describe_levels(to.levels)
                )
            },
            || text!("the consistency levels were: {levels}", levels = describe_levels(to.levels)),
        );
        let state_and_rate = |workload: &crate::scenario::Workload| {
            (workload.on, workload.on.then_some(workload.rate))
        };
        let differs = state_and_rate(&from.workload) != state_and_rate(&to.workload);
        if to.workload.on {
            let rate = number(&to.workload.rate.to_string());
            self.add_phrase_if(
                differs,
                || text!("the workload is now {rate} operations a second"),
                || text!("the workload was {rate} operations a second"),
            );
        } else {
            self.add_phrase_if(
                differs,
                || text!("the workload is now off"),
                || text!("the workload was off"),
            );
        }
    }

    fn compare_network(&mut self, from: &Frame, to: &Frame) {
        // `legs` holds a delay for each kind of message: a write, its acknowledgement, a read and its answer.
        let delays = |frame: &Frame| (frame.latency.clone(), frame.legs.clone(), frame.regions);
        self.add_phrase_if(
            delays(from) != delays(to),
            || text!("the delays between nodes were changed"),
            || text!("the delays between nodes were different"),
        );
        let shares_differ = |from: f64, to: f64| from.to_bits() != to.to_bits();
        let share = percent(to.loss);
        self.add_phrase_if(
            shares_differ(from.loss, to.loss),
            || text!("{share} of messages between nodes are lost now"),
            || text!("{share} of messages between nodes were lost"),
        );
        let share = percent(to.duplication);
        self.add_phrase_if(
            shares_differ(from.duplication, to.duplication),
            || text!("{share} of messages between nodes arrive twice now"),
            || text!("{share} of messages between nodes arrived twice"),
        );
        let share = percent(to.reordering);
        self.add_phrase_if(
            shares_differ(from.reordering, to.reordering),
            || text!("{share} of messages between nodes are delayed a second time now"),
            || text!("{share} of messages between nodes were delayed a second time"),
        );
    }

    fn compare_settings(&mut self, from: &Frame, to: &Frame) {
        self.add_phrase_if(
            from.settings != to.settings,
            || text!("the mechanisms’ settings changed"),
            || text!("the mechanisms’ settings differed"),
        );
        self.add_phrase_if(
            from.coordinator_choice != to.coordinator_choice,
            || text!("the choice of a coordinator changed"),
            || text!("the choice of a coordinator differed"),
        );
        self.add_phrase_if(
            from.service != to.service,
            || text!("the nodes\u{2019} service time changed"),
            || text!("the nodes\u{2019} service time differed"),
        );
        // `chaos` is the rate at which random faults are injected.
        let differs = from.chaos.to_bits() != to.chaos.to_bits();
        if to.chaos > 0.0 {
            let chaos = number(&to.chaos.to_string());
            self.add_phrase_if(
                differs,
                || text!("chaos is now at {chaos}"),
                || text!("chaos was at {chaos}"),
            );
        } else {
            self.add_phrase_if(differs, || text!("chaos is now off"), || text!("chaos was off"));
        }
    }

    /// Adds a phrase if the replicas of the selected key agree in one frame but not in the other.
    fn compare_key_agreement(&mut self, from: &Frame, to: &Frame) {
        let Some((from_key, to_key)) = from.key.as_ref().zip(to.key.as_ref()) else { return };
        let key = &to_key.key;
        let differs = from_key.key == to_key.key && from_key.agreed != to_key.agreed;
        if to_key.agreed {
            self.add_phrase_if(
                differs,
                || text!("the replicas of {key} agree again"),
                || text!("the replicas of {key} agreed"),
            );
        } else {
            self.add_phrase_if(
                differs,
                || text!("the replicas of {key} no longer agree"),
                || text!("the replicas of {key} did not agree"),
            );
        }
    }

    fn compare_operations(&mut self, from: &Frame, to: &Frame) {
        let (earlier, later) = if self.is_backward { (to, from) } else { (from, to) };
        let earlier = &earlier.totals;
        let later = &later.totals;
        let stale_reads = later.stale_reads.saturating_sub(earlier.stale_reads);
        let reads = EndedOperations::between(&earlier.reads, &later.reads);
        let writes = EndedOperations::between(&earlier.writes, &later.writes);
        let count_texts = [
            (reads.total > 0)
                .then(|| reads.with_details(count!(reads.total, "# read", "# reads"), stale_reads)),
            (writes.total > 0)
                .then(|| writes.with_details(count!(writes.total, "# write", "# writes"), 0)),
        ];
        let count_texts: Vec<String> = count_texts.into_iter().flatten().collect();
        let operations = list(&count_texts);
        self.add_phrase_if(
            !count_texts.is_empty(),
            || operations.as_str(),
            || text!("{operations} were still to come"),
        );
        let lost_messages = later.lost.saturating_sub(earlier.lost);
        self.add_phrase_if(
            lost_messages > 0,
            || count!(lost_messages, "# message lost", "# messages lost"),
            || {
                count!(
                    lost_messages,
                    "# message had not been lost yet",
                    "# messages had not been lost yet"
                )
            },
        );
    }
}

/// Returns a phrase for each way in which a node's state differs, such as "went down". In `text!("up" in "node")`, the
/// part after `in` is only a context that selects the right translation.
fn node_differences(from: &NodeFrame, to: &NodeFrame, is_backward: bool) -> Vec<&'static str> {
    let mut phrases = Vec::new();
    let mut add = |differs: bool, forward_text: &'static str, backward_text: &'static str| {
        if differs {
            phrases.push(if is_backward { backward_text } else { forward_text });
        }
    };
    let (forward_text, backward_text) = if to.up {
        (text!("came up"), text!("up" in "node"))
    } else {
        (text!("went down"), text!("down" in "node"))
    };
    add(from.up != to.up, forward_text, backward_text);
    add(from.wipe_count != to.wipe_count, text!("lost its disk"), text!("still had its disk"));
    let (forward_text, backward_text) = if to.paused {
        (text!("paused" in "node"), text!("paused" in "node"))
    } else {
        (text!("resumed after a pause"), text!("not paused"))
    };
    add(from.paused != to.paused, forward_text, backward_text);
    let (forward_text, backward_text) = if to.slow_by > Duration::ZERO {
        (text!("slow now"), text!("slow" in "node"))
    } else {
        (text!("back at full speed"), text!("not slow"))
    };
    add(from.slow_by != to.slow_by, forward_text, backward_text);
    let (forward_text, backward_text) = match to.status {
        Status::Joining => (text!("began to join"), text!("joining" in "node")),
        Status::Normal => (text!("holds its ranges"), text!("holding its ranges")),
        Status::Leaving => (text!("began to leave"), text!("leaving" in "node")),
        Status::Left => (text!("left" in "node"), text!("gone" in "node")),
        Status::Removed => (text!("was removed"), text!("removed" in "node")),
    };
    add(from.status != to.status, forward_text, backward_text);
    phrases
}

/// Converts cut links, which have a direction, into pairs of nodes without a direction. A to B and B to A give one
/// pair.
fn undirected_pairs(cuts: &[(NodeId, NodeId)]) -> SortedSet<(NodeId, NodeId)> {
    SortedSet::from_unsorted(cuts.iter().map(|&(a, b)| (a.min(b), a.max(b))))
}

/// Lists a few links by name, or gives only their number if there are many.
fn describe_links(links: &[(NodeId, NodeId)]) -> String {
    if links.len() > MAX_NAMED_LINKS {
        return text!("{number} links", number = links.len());
    }
    let names: Vec<String> = links.iter().map(|(a, b)| format!("{a}–{b}")).collect();
    count!(links.len() as u64, "link {names}", "links {names}", names = joined(&names))
}

/// The operations of one kind that ended between two frames.
struct EndedOperations {
    total: u64,
    failed: u64,
}

impl EndedOperations {
    fn between(earlier: &OutcomeCounts, later: &OutcomeCounts) -> Self {
        let failed = later.failed.saturating_sub(earlier.failed);
        Self { total: later.ok.saturating_sub(earlier.ok) + failed, failed }
    }

    /// Appends the numbers of stale and failed operations to a text such as "3 reads".
    fn with_details(&self, count_text: String, stale: u64) -> String {
        let failed = self.failed;
        match (stale, failed) {
            (0, 0) => count_text,
            (_, 0) => text!("{words} ({stale} stale)", words = count_text),
            (0, _) => text!("{words} ({failed} failed)", words = count_text),
            _ => text!("{words} ({stale} stale, {failed} failed)", words = count_text),
        }
    }
}
