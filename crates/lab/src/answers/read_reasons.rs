//! Puts the analysis of a successful read into sentences. In the code, an *answer* is what one replica sends to the
//! coordinator, and the *result* is what the client gets. *Voters* are the nodes whose answers counted towards R.
//!
//! Each `explain_*` method returns a sentence, or `None` if its case does not apply.

use ringside_language::{count, text};
use ringside_sim::{Entry, EntryKind};
use ringside_store::settings::Order;
use ringside_store::version::Siblings;
use ringside_store::{Event, NodeId};

use super::erasures::Erasure;
use super::recorder::Recorder;
use super::update_reasons::explain_surprising_update;
use super::{describe_values, values_of};
use crate::analysis::{OperationAnalysis, Tiebreak};
use crate::format::{capitalised, client_name, client_text, describe_value, first_few, list};
use crate::observers::{Anomaly, OperationRecord, describe_anomalies};
use crate::sentences::{self, payload_name};

/// The maximum number of nodes that a sentence lists by name.
const MAX_NAMED_NODES: usize = 5;

/// A successful read with its analysis.
pub(super) struct ReadExplainer<'run> {
    pub(super) recorder: &'run Recorder,
    pub(super) analysis: &'run OperationAnalysis<'run>,
    pub(super) result: &'run Siblings,
    /// The journal entries of the read.
    pub(super) entries: Vec<&'run Entry>,
}

impl ReadExplainer<'_> {
    /// Explains the result of a read of an ordinary key.
    pub(super) fn reasons(&self) -> Vec<String> {
        let analysis = self.analysis;
        let describe = |write: &OperationRecord| self.describe_write(write);
        let staleness_reason = if analysis.is_stale() {
            self.explain_missed_write()
        } else {
            self.explain_newer_earlier_read()
        };
        let unconfirmed = analysis.unconfirmed_write();
        let reasons = [
            staleness_reason,
            self.explain_siblings(),
            unconfirmed.map(|(write, why)| sentences::unconfirmed_write(&describe(write), why)),
            analysis.dropped_write().map(|dropped| sentences::dropped_write(&dropped, &describe)),
            self.compare_tie_with_cassandra(),
        ];
        let mut reasons: Vec<String> = reasons.into_iter().flatten().collect();
        if reasons.is_empty() {
            let reason = self.explain_anomalies().or_else(|| self.explain_unwritten_key());
            reasons.extend(reason.or_else(|| self.explain_disagreement()));
        }
        reasons.extend(self.explain_repairs());
        reasons
    }

    /// Explains the result of a read of a counter or a set.
    pub(super) fn reasons_for_crdt(&self) -> Vec<String> {
        let reasons = [
            self.explain_missed_write().or_else(|| self.explain_anomalies()),
            self.explain_merge(),
            explain_surprising_update(self.recorder, &self.analysis.applied_writes(), self.result),
            self.explain_repairs(),
        ];
        reasons.into_iter().flatten().collect()
    }

    fn describe_write(&self, write: &OperationRecord) -> String {
        self.recorder.request(write).describe()
    }

    fn explain_anomalies(&self) -> Option<String> {
        let mut anomalies = self.analysis.anomalies.to_vec();
        // Concurrent tombstones are siblings too, but the client sees no value that conflicts with another.
        if !self.result.is_live() {
            anomalies.retain(|anomaly| !matches!(anomaly, Anomaly::Conflict { .. }));
        }
        (!anomalies.is_empty())
            .then(|| format!("{}.", capitalised(&describe_anomalies(&anomalies))))
    }

    /// Says that nobody has written the key, if the analysis has seen every request on the key.
    fn explain_unwritten_key(&self) -> Option<String> {
        let analysis = self.analysis;
        let is_history_complete = !self.recorder.has_workload() && !analysis.is_cut_short();
        let key = client_text(analysis.operation.key.name());
        (is_history_complete && !analysis.others.iter().any(|other| other.is_write()))
            .then(|| text!("Nobody has written {key}."))
    }

    /// Names two replicas whose counter or set states each lacked an update that the other replica had.
    fn explain_merge(&self) -> Option<String> {
        let answers = self.analysis.counted_answers(&self.entries);
        let states =
            || answers.iter().filter_map(|(node, answer)| Some((node, answer.with_state()?)));
        states().find_map(|(one, first)| {
            let (other, second) =
                states().find(|(_, second)| !first.includes(second) && !second.includes(first))?;
            let first = first.value.as_ref()?;
            let second = second.value.as_ref()?;
            Some(text!(
                "{one} answered {first} and {other} answered {second}, and the read merged their states."
            ))
        })
    }

    fn explain_missed_write(&self) -> Option<String> {
        let write = self.recorder.request(self.analysis.missed_write()?.record);
        let mut reasons = vec![text!(
            "The read is stale: the answer came from {nodes}, which did not have {write}.",
            nodes = list_nodes(&self.analysis.voters),
            write = write.describe()
        )];
        let fallbacks = write.frame().voting_fallbacks();
        if !fallbacks.is_empty() {
            reasons.push(text!(
                "That write had a sloppy quorum, with votes from {nodes}.",
                nodes = list(&fallbacks)
            ));
        }
        reasons.extend(self.explain_erasures(&write.record));
        reasons.extend(self.explain_removed_voters());
        reasons.extend(self.explain_hints(&write.record));
        Some(reasons.join(" "))
    }

    /// Names the voters that had been removed from the ring.
    fn explain_removed_voters(&self) -> Option<String> {
        let read_start = self.analysis.operation.invoked.number;
        let mut removed = self.analysis.voters.clone();
        removed.retain(|node| self.recorder.remarks.was_removed(*node, read_start));
        (!removed.is_empty()).then(|| {
            text!(
                "The vote of {nodes} counted, although it had been removed from the ring.",
                nodes = list_nodes(&removed)
            )
        })
    }

    /// Says what has become of the hint with a missed write, or that an older hint has outlived a missed delete.
    fn explain_hints(&self, missed: &OperationRecord) -> Option<String> {
        if self.recorder.has_workload() {
            return None;
        }
        let Recorder { hint_fates, erasures, .. } = self.recorder;
        let read_start = self.analysis.operation.invoked.number;
        let read = self.analysis.operation.request;
        let obstacle_of =
            |node: &NodeId| hint_fates.obstacle(read, read_start, missed.request, *node);
        let mut voters = self.analysis.voters.clone();
        if let Some(obstacle) = voters.iter().filter_map(obstacle_of).min() {
            voters.retain(|node| obstacle_of(node) == Some(obstacle));
            return Some(obstacle.describe(&list_nodes(&voters)));
        }
        let has_revived = |write: &OperationRecord| {
            voters.iter().any(|node| {
                hint_fates.delivery(write.request, *node).is_some_and(|at| {
                    at < read_start
                        && erasures.of(missed, *node, at) == Some(Erasure::DroppedTombstone)
                })
            })
        };
        self.analysis.returned_writes().any(has_revived).then(|| {
            text!("A hint has brought the value back. In Cassandra, it would have expired before the tombstone.").to_owned()
        })
    }

    fn compare_tie_with_cassandra(&self) -> Option<String> {
        let tie = self
            .analysis
            .dropped_write()
            .filter(|dropped| matches!(dropped.tiebreak, Tiebreak::SameTimestamp))?;
        let rule = if tie.loser.value.is_some() && tie.winner.value.is_some() {
            text!("Cassandra would keep the larger value.")
        } else {
            text!("In Cassandra, the delete would win.")
        };
        Some(rule.to_owned())
    }

    /// Names an earlier read that returned a newer version than this read.
    fn explain_newer_earlier_read(&self) -> Option<String> {
        let seen = self.analysis.missed_previously_read_write()?;
        let mut reasons = vec![text!(
            "An earlier read by {who} returned {write}, but this answer came from {nodes}, which did not have it.",
            who = client_name(seen.read.client()),
            write = self.describe_write(seen.write?),
            nodes = list_nodes(&self.analysis.voters)
        )];
        reasons.extend(self.explain_erasures(seen.write?));
        Some(reasons.join(" "))
    }

    /// Names the voters that had stored a missed write and then lost it. If every node that had stored the write has
    /// lost it, they are all named.
    fn explain_erasures(&self, write: &OperationRecord) -> Vec<String> {
        let read_start = self.analysis.operation.invoked.number;
        let erasure_at = |node: NodeId| self.recorder.erasures.of(write, node, read_start);
        let mut holders = write.replicas_stored_before(read_start);
        holders.extend(self.recorder.erasures.wiped_holders(write, read_start));
        ringside_sorted::sort_few(&mut holders);
        holders.dedup();
        if holders.iter().any(|node| erasure_at(*node).is_none()) {
            holders.retain(|node| self.analysis.voters.contains(node));
        }
        let nodes_with = |erasure: Erasure| -> Vec<NodeId> {
            holders.iter().copied().filter(|node| erasure_at(*node) == Some(erasure)).collect()
        };
        let mut reasons = Vec::new();
        let wiped = nodes_with(Erasure::Wipe);
        if !wiped.is_empty() {
            reasons.push(sentences::lost_disks(&wiped, &payload_name(write), list_nodes));
        }
        let forgetful = nodes_with(Erasure::DroppedTombstone);
        if !forgetful.is_empty() {
            reasons.push(count!(
                forgetful.len() as u64,
                "{nodes} had stored the delete, but then dropped its tombstone.",
                "{nodes} had stored the delete, but then dropped their tombstones.",
                nodes = list_nodes(&forgetful)
            ));
        }
        reasons
    }

    /// Names two concurrent writes whose versions the read returned as siblings.
    fn explain_siblings(&self) -> Option<String> {
        if !self.result.is_live() {
            return None;
        }
        let mut writes = self.analysis.returned_writes();
        let later = writes.next()?;
        // A delete is explained by a value that stays, and not by another tombstone.
        let earlier = writes.find(|write| later.value.is_some() || write.value.is_some())?;
        let who = client_name(later.client());
        let other = self.describe_write(earlier);
        let is_retry = later.client() == earlier.client()
            && later.value == earlier.value
            && !earlier.has_succeeded();
        Some(match later.value.as_ref().map(|value| describe_value(value.as_str())) {
            // With dotted version vectors, siblings prove that one writer had not seen the other write. With other
            // kinds of clock they do not, so just say what the clocks show.
            _ if !later.rule.is_only(Order::Dotted) => {
                text!(
                    "Siblings: the clock of {write} does not cover the clock of {other}.",
                    write = self.describe_write(later)
                )
            }
            Some(value) if is_retry => text!(
                "Siblings: {who} got no confirmation for {value} and wrote it again, so both writes stay."
            ),
            Some(value) => text!("Siblings: {who} wrote {value} without having seen {other}."),
            None => text!("The delete replaces only what {who} had seen, so {other} stays."),
        })
    }

    /// Names two replicas that answered with different values.
    fn explain_disagreement(&self) -> Option<String> {
        let disagreement = self.analysis.disagreement(&self.entries)?;
        let stale_values = describe_values(&values_of(disagreement.stale_answer));
        Some(sentences::disagreement(&disagreement, &stale_values, self.result))
    }

    /// Names the replicas that read repair updated.
    fn explain_repairs(&self) -> Option<String> {
        let repaired = self.entries.iter().filter_map(|entry| match entry.kind {
            EntryKind::Node { node, event: Event::Repaired { changed: true, .. } } => Some(node),
            _ => None,
        });
        let repaired: Vec<NodeId> = repaired.collect();
        let repaired_non_voters: Vec<NodeId> =
            repaired.iter().copied().filter(|node| !self.analysis.voters.contains(node)).collect();
        let nodes = list_nodes(&repaired);
        if repaired_non_voters.is_empty() {
            (!repaired.is_empty()).then(|| text!("Read repair updates {nodes}."))
        } else {
            Some(text!(
                "Read repair updates {nodes}: it also waits for the later answer of {late}.",
                late = list_nodes(&repaired_non_voters)
            ))
        }
    }
}

/// Lists nodes for a sentence. A long list is cut short.
pub(super) fn list_nodes(nodes: &[NodeId]) -> String {
    if nodes.len() > MAX_NAMED_NODES { first_few(nodes, MAX_NAMED_NODES) } else { list(nodes) }
}
