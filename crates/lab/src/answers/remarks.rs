//! Remarks on the lines of a typed example that do something else than their author may expect.

use std::collections::BTreeMap;

use ringside_language::text;
use ringside_sim::{Entry, EntryKind, Intervention};
use ringside_store::{Instant, NodeId};

use super::hint_fates::HintFates;
use super::{Report, ReportSubject};
use crate::scenario::{Command, Scenario};

#[derive(Debug, Default)]
pub(super) struct Remarks {
    /// The removed nodes, each with the journal entry of its removal.
    removals: BTreeMap<NodeId, u64>,
    /// The remarks, each with the time and the command that it is about.
    remarks: Vec<(Instant, Command, String)>,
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
                self.remarks.push((entry.at, Command::Restart(node), remark));
            }
            Intervention::DeliverHints => {
                let remarks = hint_fates.describe_undelivered(entry.at).into_iter();
                self.remarks
                    .extend(remarks.map(|remark| (entry.at, Command::DeliverHints, remark)));
            }
            _ => {}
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
            let later = &self.remarks[self.remarks.partition_point(|(at, ..)| *at < now)..];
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
