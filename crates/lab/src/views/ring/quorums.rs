//! The write quorum and the read quorum that explain an operation, and the rule that says whether such quorums must meet.

use ringside_language::text;
use ringside_store::{NodeId, Operation, Quorum};

use super::holders::{HolderFrame, Role, add_holder};
use crate::analysis::OperationAnalysis;
use crate::analysis::delivery::WriteFate;
use crate::frame::{Frame, OperationFrame};
use crate::guarantees::{ReadGuarantee, Strength, guarantee_under};
use crate::lab::Lab;
use crate::observers::OperationRecord;

/// A write quorum and a read quorum.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Quorums {
    /// The quorum of the shown write, or of the write that the shown read has missed or returned.
    pub write: Voters,
    /// The value of that write, if it is a put.
    pub written_value: Option<String>,
    /// The quorum of the shown read.
    pub read: Voters,
    /// The members of both quorums that answered the read without the write, each with the reason.
    pub lapses: Vec<(NodeId, &'static str)>,
    /// The rule for quorums of these sizes, if there is a read.
    pub rule: Option<OverlapRule>,
}

/// The members of one quorum.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Voters {
    /// The nodes whose votes were counted, in the order of their votes. The list is empty if they are unknown.
    pub nodes: Vec<NodeId>,
    /// The number of votes that the request needs.
    pub needed: usize,
    /// The number of these that will not come.
    pub missing: usize,
}

/// Whether a read quorum must meet a write quorum, as Guarantees says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OverlapRule {
    /// N, R and W, unless levels, fallbacks or moving ranges make their sum meaningless.
    sizes: Option<Quorum>,
    /// The conclusion, as a sentence.
    pub verdict: &'static str,
    /// Whether reads are guaranteed to see the write.
    pub is_kept: bool,
}

impl OverlapRule {
    pub(super) fn new(guarantee: &ReadGuarantee, sizes: Option<Quorum>) -> Self {
        let is_plain =
            !guarantee.has_levels && !guarantee.is_sloppy && !guarantee.are_ranges_moving;
        let sizes = sizes.filter(|_| is_plain);
        let verdict = match guarantee.strength() {
            Strength::Kept if sizes.is_some() => text!("The quorums must meet."),
            Strength::Absent if sizes.is_some() => text!("The quorums can miss each other."),
            _ => guarantee.describe_simply(),
        };
        Self { sizes, verdict, is_kept: guarantee.strength() == Strength::Kept }
    }

    /// Returns the sum in letters and in numbers, if it applies.
    pub fn sums(self) -> Option<[String; 2]> {
        self.sizes.map(crate::format::overlap_sums)
    }

    /// Returns the whole rule in one line.
    pub fn describe(self) -> String {
        let sums =
            self.sums().map_or_default(|[letters, numbers]| format!("{letters}: {numbers}. "));
        sums + self.verdict
    }
}

impl Voters {
    fn of_write(write: &OperationRecord) -> Self {
        let votes = &write.votes;
        let needed = usize::from(votes.needed);
        let has_failed = votes.is_closed && !write.has_succeeded();
        let missing = if has_failed { needed - votes.voters.len() } else { 0 };
        Self { nodes: votes.voters.to_vec(), needed, missing }
    }

    fn of_read(read: &OperationFrame) -> Self {
        let needed = usize::from(read.needed);
        let is_closed = read.decided_at.is_some() || read.outcome.is_some();
        let missing = if is_closed { needed - read.counted_votes.len() } else { 0 };
        Self { nodes: read.voters(), needed, missing }
    }
}

impl Quorums {
    /// Lists the members of both quorums that brought the write into the read.
    pub fn in_both(&self) -> Vec<NodeId> {
        let mut nodes = self.read.nodes.clone();
        nodes.retain(|node| {
            self.write.nodes.contains(node) && self.lapses.iter().all(|(other, _)| other != node)
        });
        nodes
    }

    /// Returns the quorums of an operation. The voters of an earlier write are added to `holders`.
    pub(super) fn of_operation(
        lab: &Lab,
        frame: &Frame,
        operation: &OperationFrame,
        analysis: &OperationAnalysis<'_>,
        holders: &mut Vec<HolderFrame>,
    ) -> Self {
        if operation.is_in_write_round() {
            return Self::of_write(&analysis.operation);
        }
        let read = Voters::of_read(operation);
        if operation.operation != Operation::Get {
            return Self { read, ..Self::default() };
        }
        let missed = analysis.explaining_missed_write().map(|write| write.record);
        let missed = missed.or_else(|| analysis.write_read_earlier());
        let write = match operation.outcome {
            Some(_) => missed.or_else(|| analysis.source_write()),
            None => analysis.last_write().map(|write| write.record),
        };
        let mut quorums = Self { read, ..write.map_or_default(Self::of_write) };
        if let Some(write) = write {
            for &node in &write.votes.voters {
                let role =
                    if kept_hint(write, node) { Role::Fallback } else { Role::FormerReplica };
                add_holder(lab, &write.key, holders, node, role);
            }
            quorums.lapses = lapses(lab, operation, analysis, write, missed.is_some());
        }
        // The guarantee speaks of reads that begin now, and may have returned since this one.
        let has_missed = analysis.is_stale() || missed.is_some();
        let is_misleading = |rule: &OverlapRule| has_missed && rule.is_kept && rule.sizes.is_none();
        quorums.rule = quorums.rule_for(lab, frame, holders).filter(|rule| !is_misleading(rule));
        quorums
    }

    fn of_write(write: &OperationRecord) -> Self {
        let value = write.value.as_ref().filter(|_| write.operation == Operation::Put);
        Self {
            write: Voters::of_write(write),
            written_value: value.map(|value| value.as_str().to_owned()),
            ..Self::default()
        }
    }

    /// Returns the rule for the R of the read and the W of the write, once the read has a coordinator.
    fn rule_for(&self, lab: &Lab, frame: &Frame, holders: &[HolderFrame]) -> Option<OverlapRule> {
        let Self { write, read, .. } = self;
        if read.needed == 0 {
            return None;
        }
        let w = if write.nodes.is_empty() { frame.quorum.w() } else { write.needed as u16 };
        let sizes = Quorum::new(frame.quorum.n(), read.needed as u16, w).ok();
        let guarantee = match sizes {
            Some(sizes) if sizes != frame.quorum && !frame.read_guarantee.has_levels => {
                guarantee_under(lab, sizes, frame.levels)
            }
            _ => frame.read_guarantee.clone(),
        };
        // The sum proves an overlap only for whole quorums among the same N replicas.
        let is_replica = |node: &NodeId| {
            holders.iter().any(|holder| holder.node == *node && holder.role.is_replica())
        };
        let is_whole = write.nodes.is_empty() || write.nodes.len() == write.needed;
        let applies = is_whole && write.nodes.iter().chain(&read.nodes).all(is_replica);
        Some(OverlapRule::new(&guarantee, sizes.filter(|_| applies)))
    }
}

fn kept_hint(write: &OperationRecord, node: NodeId) -> bool {
    write.stored.iter().any(|stored| stored.node == node && stored.is_hint)
}

/// Lists the voters of `write` that answered the read without that write, each with the reason.
fn lapses(
    lab: &Lab,
    read: &OperationFrame,
    analysis: &OperationAnalysis<'_>,
    write: &OperationRecord,
    is_missed: bool,
) -> Vec<(NodeId, &'static str)> {
    let dot = write.dot.map(|dot| dot.to_string());
    let has_write = |node: NodeId| {
        // The state of a counter or a set does not have the dots of all its updates.
        let answer = read.replica(node).filter(|replica| replica.is_answer_known);
        let is_told = read.outcome.is_some() && !write.operation.is_update();
        answer
            .filter(|_| is_told)
            .map(|answer| answer.versions.iter().any(|version| Some(&version.dot) == dot.as_ref()))
    };
    let lapse = |(node, fate): (NodeId, WriteFate)| {
        let is_wiped = matches!(fate, WriteFate::Wiped { .. });
        let reason = match fate {
            _ if !write.votes.voters.contains(&node) => return None,
            _ if !is_missed && has_write(node).unwrap_or(!is_wiped) => return None,
            WriteFate::Wiped { .. } => text!("lost its disk"),
            _ if kept_hint(write, node) => text!("had only a hint"),
            _ => text!("answered without the write"),
        };
        Some((node, reason))
    };
    analysis.arrivals_at_voters(lab, write).into_iter().filter_map(lapse).collect()
}
