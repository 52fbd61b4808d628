//! Remarks on the lines of a typed example that do something else than their author may expect.

use std::collections::{BTreeMap, BTreeSet};

use ringside_language::{count, text};
use ringside_sim::{Entry, EntryKind, Intervention};
use ringside_sorted::sort_by_key;
use ringside_store::{Instant, NodeId};

use super::hint_fates::HintFates;
use super::{Report, ReportSubject};
use crate::format::first_few;
use crate::scenario::{Command, Scenario};
use crate::sentences::group_by_cause;

#[derive(Debug, Default)]
pub(super) struct Remarks {
    /// The removed nodes, each with the journal entry of its removal.
    removals: BTreeMap<NodeId, u64>,
    /// The remarks, each with the time and the command that it is about.
    by_time: Vec<(Instant, Command, String)>,
    /// The links that are cut.
    cuts: BTreeSet<(NodeId, NodeId)>,
    /// The time of the last heal, and the links that it has restored and that were not cut again at that time.
    healed: (Instant, BTreeSet<(NodeId, NodeId)>),
}

impl Remarks {
    pub(super) fn observe(&mut self, entry: &Entry, hint_fates: &mut HintFates) {
        let EntryKind::Intervention(intervention) = &entry.kind else { return };
        match *intervention {
            Intervention::Remove { node, .. } => _ = self.removals.insert(node, entry.number),
            Intervention::Join(node) => _ = self.removals.remove(&node),
            Intervention::Restart(node) if self.removals.contains_key(&node) => {
                let remark = text!(
                    "{node} was removed from the ring, and comes back with its old data. It can vote until it hears of its removal. It then hands its keys over, which can bring deleted values back."
                );
                self.by_time.push((entry.at, Command::Restart(node), remark));
            }
            Intervention::DeliverHints => {
                let remarks = hint_fates.describe_undelivered(entry.at).into_iter();
                self.by_time
                    .extend(remarks.map(|remark| (entry.at, Command::DeliverHints, remark)));
            }
            Intervention::Heal => self.healed = (entry.at, std::mem::take(&mut self.cuts)),
            Intervention::Cut(ref links) => self.observe_cut(entry.at, links),
            _ => {}
        }
    }

    /// A partition that replaces another one is a heal, and one or more cuts at the same time.
    fn observe_cut(&mut self, now: Instant, links: &[(NodeId, NodeId)]) {
        self.cuts.extend(links);
        let (healed_at, restored) = &mut self.healed;
        if *healed_at != now {
            return;
        }
        restored.retain(|link| !self.cuts.contains(link));
        self.by_time.pop_if(|(at, command, _)| *at == now && *command == Command::Heal);
        if !restored.is_empty() {
            self.by_time.push((now, Command::Heal, describe_reconnection(restored)));
        }
    }

    /// Whether a node had been removed before a journal entry.
    pub(super) fn was_removed(&self, node: NodeId, before: u64) -> bool {
        self.removals.get(&node).is_some_and(|removal| *removal < before)
    }

    /// Returns one report for each line that has remarks.
    pub(super) fn reports(&self, scenario: &Scenario) -> Vec<Report> {
        let lines = scenario.example.iter().flat_map(|example| &example.lines);
        let mut by_line: BTreeMap<u32, Vec<&str>> = BTreeMap::new();
        for (event, line) in scenario.events.iter().zip(lines) {
            let now = Instant::ZERO + event.at;
            let later = &self.by_time[self.by_time.partition_point(|(at, ..)| *at < now)..];
            for (_, command, remark) in later.iter().take_while(|(at, ..)| *at == now) {
                if *command == event.command {
                    by_line.entry(*line).or_default().push(remark);
                }
            }
        }
        let report = |(line, remarks): (u32, Vec<&str>)| Report {
            line,
            summary: String::new(),
            reason: remarks.join(" "),
            subject: ReportSubject::Remark,
            moved_keys: Vec::new(),
        };
        by_line.into_iter().map(report).collect()
    }
}

/// Says who is connected by these links. Each link is mentioned once.
fn describe_reconnection(links: &BTreeSet<(NodeId, NodeId)>) -> String {
    /// The most nodes in a list.
    const MAX_NAMED: usize = 8;
    let senders: BTreeSet<NodeId> = links.iter().map(|(from, _)| *from).collect();
    let peers_of = |node: NodeId| -> Vec<NodeId> {
        links.iter().filter(|(from, _)| *from == node).map(|(_, to)| *to).collect()
    };
    let mut groups = group_by_cause(senders.into_iter().map(|node| (node, peers_of(node))));
    sort_by_key(&mut groups, |(_, nodes)| nodes.len());
    let mut sentences = vec![text!("This replaces the earlier partition.").to_owned()];
    let mut described: Vec<NodeId> = Vec::new();
    for (mut peers, nodes) in groups {
        peers.retain(|peer| !described.contains(peer));
        if !peers.is_empty() {
            sentences.push(count!(
                nodes.len() as u64,
                "{nodes} is reconnected with {others}.",
                "{nodes} are reconnected with {others}.",
                nodes = first_few(&nodes, MAX_NAMED),
                others = first_few(&peers, MAX_NAMED)
            ));
        }
        described.extend(nodes);
    }
    sentences.join(" ")
}
