//! Describes what changed between two times in a run.

use ringside_language::{count, number, text};
use ringside_sorted::SortedSet;
use ringside_store::{Duration, NodeId, Status};

use crate::format::{describe_levels, joined, list, percent};
use crate::observers::metrics::OutcomeCounts;
use crate::views::frame::{Frame, NodeFrame};

/// The maximum number of links that are listed by name.
const NAMED_LINKS: usize = 3;

/// The differences between two moments of one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FrameDiff {
    /// Whether the diff goes back in time. If so, the parts describe how things were at the earlier time. Otherwise
    /// they describe what has changed.
    pub back: bool,
    /// The time between the two frames.
    pub apart: Duration,
    /// A phrase for each difference, the most important first. Empty if the frames do not differ.
    pub parts: Vec<String>,
}

impl Frame {
    /// Describes how this frame differs from `other`, which is a frame of the same run at an earlier or later time.
    pub fn diff_since(&self, other: &Self) -> FrameDiff {
        let back = (self.now, self.totals.events) < (other.now, other.totals.events);
        let apart = if back { other.now.since(self.now) } else { self.now.since(other.now) };
        let mut diff = FrameDiff { back, apart, parts: Vec::new() };
        diff.nodes(&other.nodes, &self.nodes);
        diff.links(other, self);
        diff.sizes(other, self);
        diff.channels(other, self);
        diff.rules(other, self);
        diff.key(other, self);
        diff.operations(other, self);
        diff
    }
}

impl FrameDiff {
    /// Adds a phrase if `differs` is true. Uses `came` if the diff goes forward in time, and `was` if it goes back.
    fn add<T: Into<String>, U: Into<String>>(
        &mut self,
        differs: bool,
        came: impl FnOnce() -> T,
        was: impl FnOnce() -> U,
    ) {
        if differs {
            self.parts.push(if self.back { was().into() } else { came().into() });
        }
    }

    fn nodes(&mut self, from: &[NodeFrame], to: &[NodeFrame]) {
        let mut phrases: Vec<(&'static str, Vec<NodeId>)> = Vec::new();
        let mut say = |node: NodeId, phrase: &'static str| match phrases
            .iter_mut()
            .find(|group| group.0 == phrase)
        {
            Some((_, nodes)) => nodes.push(node),
            None => phrases.push((phrase, vec![node])),
        };
        for (from, to) in from.iter().zip(to) {
            for phrase in differences(from, to, self.back) {
                say(to.id, phrase);
            }
        }
        for newcomer in to.iter().skip(from.len()) {
            say(newcomer.id, text!("began to join"));
        }
        for newcomer in from.iter().skip(to.len()) {
            say(newcomer.id, text!("had not begun to join"));
        }
        self.parts.extend(phrases.into_iter().map(|(phrase, nodes)| {
            text!("{nodes} {words}", nodes = joined(&nodes), words = phrase)
        }));
    }

    fn links(&mut self, from: &Frame, to: &Frame) {
        let [was_cut, is_cut] = [from, to].map(|frame| pairs(&frame.cuts));
        let cut: Vec<_> = is_cut.iter().filter(|pair| !was_cut.contains(pair)).copied().collect();
        let whole: Vec<_> = was_cut.iter().filter(|pair| !is_cut.contains(pair)).copied().collect();
        self.add(
            !cut.is_empty(),
            || text!("{links} cut", links = linked(&cut)),
            || text!("{links} still cut", links = linked(&cut)),
        );
        self.add(
            !whole.is_empty(),
            || text!("{links} healed", links = linked(&whole)),
            || text!("{links} not cut", links = linked(&whole)),
        );
        let [clogged, now_clogged] = [from.clogs.len() as u64, to.clogs.len() as u64];
        self.add(
            clogged != now_clogged,
            || count!(now_clogged, "messages now wait on # link", "messages now wait on # links"),
            || count!(now_clogged, "messages waited on # link", "messages waited on # links"),
        );
    }

    fn sizes(&mut self, from: &Frame, to: &Frame) {
        let quorum = to.quorum;
        let sizes = format!("{}, {}, {}", quorum.n(), quorum.r(), quorum.w());
        self.add(
            from.quorum != quorum,
            || text!("N, R, W are now {sizes}"),
            || text!("N, R, W were {sizes}"),
        );
        self.add(
            from.levels != to.levels,
            || {
                text!(
                    "the consistency levels are now: {levels}",
                    levels = describe_levels(to.levels)
                )
            },
            || text!("the consistency levels were: {levels}", levels = describe_levels(to.levels)),
        );
        let seen = |workload: &crate::scenario::Workload| {
            (workload.on, workload.on.then_some(workload.rate))
        };
        let differs = seen(&from.workload) != seen(&to.workload);
        if to.workload.on {
            let rate = number(&to.workload.rate.to_string());
            self.add(
                differs,
                || text!("the workload is now {rate} operations a second"),
                || text!("the workload was {rate} operations a second"),
            );
        } else {
            self.add(
                differs,
                || text!("the workload is now off"),
                || text!("the workload was off"),
            );
        }
    }

    fn channels(&mut self, from: &Frame, to: &Frame) {
        let delays = |frame: &Frame| (frame.latency.clone(), frame.legs.clone(), frame.regions);
        self.add(
            delays(from) != delays(to),
            || text!("the delays between nodes were changed"),
            || text!("the delays between nodes were different"),
        );
        let differ = |from: f64, to: f64| from.to_bits() != to.to_bits();
        let share = percent(to.loss);
        self.add(
            differ(from.loss, to.loss),
            || text!("{share} of messages between nodes are lost now"),
            || text!("{share} of messages between nodes were lost"),
        );
        let share = percent(to.duplication);
        self.add(
            differ(from.duplication, to.duplication),
            || text!("{share} of messages between nodes arrive twice now"),
            || text!("{share} of messages between nodes arrived twice"),
        );
        let share = percent(to.reordering);
        self.add(
            differ(from.reordering, to.reordering),
            || text!("{share} of messages between nodes are delayed a second time now"),
            || text!("{share} of messages between nodes were delayed a second time"),
        );
    }

    fn rules(&mut self, from: &Frame, to: &Frame) {
        self.add(
            from.settings != to.settings,
            || text!("the mechanisms’ settings changed"),
            || text!("the mechanisms’ settings differed"),
        );
        self.add(
            from.coordinator != to.coordinator,
            || text!("the choice of a coordinator changed"),
            || text!("the choice of a coordinator differed"),
        );
        self.add(
            from.service != to.service,
            || text!("the nodes\u{2019} service time changed"),
            || text!("the nodes\u{2019} service time differed"),
        );
        let differs = from.chaos.to_bits() != to.chaos.to_bits();
        if to.chaos > 0.0 {
            let chaos = number(&to.chaos.to_string());
            self.add(
                differs,
                || text!("chaos is now at {chaos}"),
                || text!("chaos was at {chaos}"),
            );
        } else {
            self.add(differs, || text!("chaos is now off"), || text!("chaos was off"));
        }
    }

    fn key(&mut self, from: &Frame, to: &Frame) {
        let Some((before, now)) = from.key.as_ref().zip(to.key.as_ref()) else { return };
        let (key, differs) = (&now.key, before.key == now.key && before.agreed != now.agreed);
        if now.agreed {
            self.add(
                differs,
                || text!("the replicas of {key} agree again"),
                || text!("the replicas of {key} agreed"),
            );
        } else {
            self.add(
                differs,
                || text!("the replicas of {key} no longer agree"),
                || text!("the replicas of {key} did not agree"),
            );
        }
    }

    fn operations(&mut self, from: &Frame, to: &Frame) {
        let (earlier, later) = if self.back { (to, from) } else { (from, to) };
        let (earlier, later) = (&earlier.totals, &later.totals);
        let stale = later.stale.saturating_sub(earlier.stale);
        let reads = EndedOperations::between(&earlier.reads, &later.reads);
        let writes = EndedOperations::between(&earlier.writes, &later.writes);
        let parts = [
            (reads.all > 0).then(|| reads.noted(count!(reads.all, "# read", "# reads"), stale)),
            (writes.all > 0).then(|| writes.noted(count!(writes.all, "# write", "# writes"), 0)),
        ];
        let parts: Vec<String> = parts.into_iter().flatten().collect();
        let operations = list(&parts);
        self.add(
            !parts.is_empty(),
            || operations.as_str(),
            || text!("{operations} were still to come"),
        );
        let lost = later.dropped.saturating_sub(earlier.dropped);
        self.add(
            lost > 0,
            || count!(lost, "# message lost", "# messages lost"),
            || count!(lost, "# message had not been lost yet", "# messages had not been lost yet"),
        );
    }
}

fn differences(from: &NodeFrame, to: &NodeFrame, back: bool) -> Vec<&'static str> {
    let mut phrases = Vec::new();
    let mut add = |differs: bool, came: &'static str, was: &'static str| {
        if differs {
            phrases.push(if back { was } else { came });
        }
    };
    let (came, was) = if to.up {
        (text!("came up"), text!("up" in "node"))
    } else {
        (text!("went down"), text!("down" in "node"))
    };
    add(from.up != to.up, came, was);
    add(from.wipes != to.wipes, text!("lost its disk"), text!("still had its disk"));
    let (came, was) = if to.paused {
        (text!("paused" in "node"), text!("paused" in "node"))
    } else {
        (text!("resumed after a pause"), text!("not paused"))
    };
    add(from.paused != to.paused, came, was);
    let (came, was) = if to.slow_by > Duration::ZERO {
        (text!("slow now"), text!("slow" in "node"))
    } else {
        (text!("back at full speed"), text!("not slow"))
    };
    add(from.slow_by != to.slow_by, came, was);
    let (came, was) = match to.status {
        Status::Joining => (text!("began to join"), text!("joining" in "node")),
        Status::Normal => (text!("holds its ranges"), text!("holding its ranges")),
        Status::Leaving => (text!("began to leave"), text!("leaving" in "node")),
        Status::Left => (text!("left" in "node"), text!("gone" in "node")),
        Status::Removed => (text!("was removed"), text!("removed" in "node")),
    };
    add(from.status != to.status, came, was);
    phrases
}

/// Returns the pairs of nodes that do not reach each other in at least one direction.
fn pairs(cuts: &[(NodeId, NodeId)]) -> SortedSet<(NodeId, NodeId)> {
    SortedSet::of_many(cuts.iter().map(|&(a, b)| (a.min(b), a.max(b))))
}

/// Lists a few links by name, or gives only their number if there are many.
fn linked(links: &[(NodeId, NodeId)]) -> String {
    if links.len() > NAMED_LINKS {
        return text!("{number} links", number = links.len());
    }
    let names: Vec<String> = links.iter().map(|(a, b)| format!("{a}–{b}")).collect();
    count!(links.len() as u64, "link {names}", "links {names}", names = joined(&names))
}

/// The operations of one kind that ended between two moments.
struct EndedOperations {
    all: u64,
    failed: u64,
}

impl EndedOperations {
    fn between(earlier: &OutcomeCounts, later: &OutcomeCounts) -> Self {
        let failed = later.failed.saturating_sub(earlier.failed);
        Self { all: later.ok.saturating_sub(earlier.ok) + failed, failed }
    }

    /// Appends the numbers of stale and failed operations to a text such as "3 reads".
    fn noted(&self, count_text: String, stale: u64) -> String {
        let failed = self.failed;
        match (stale, failed) {
            (0, 0) => count_text,
            (_, 0) => text!("{words} ({stale} stale)", words = count_text),
            (0, _) => text!("{words} ({failed} failed)", words = count_text),
            _ => text!("{words} ({stale} stale, {failed} failed)", words = count_text),
        }
    }
}
