//! Explains why a read returned its result. An *answer* is what one replica sends to the coordinator, and the *result*
//! is what the client gets.
//!
//! The run's checker has already found the read's anomalies, such as staleness. This file finds the writes that caused
//! the result, and describes them. Each `explain_*` method returns a sentence, or `None` if its case does not apply.

use ringside_language::text;
use ringside_sim::{ClientId, EntryKind};
use ringside_store::settings::Order;
use ringside_store::version::{Context, Siblings, Version};
use ringside_store::{Event, NodeId, Operation};

use super::reasons::counted_fallbacks;
use super::record::RequestRecord;
use super::update_reasons::surprise_among;
use super::{Status, describe_value, describe_values, values_of};
use crate::format::{capitalised, client_text, first_few, list};
use crate::observers::{Anomaly, describe_anomalies};

/// The maximum number of nodes that a sentence lists by name.
const MAX_NAMED_NODES: usize = 5;
/// The maximum number of earlier reads whose results are compared with this read's result.
const MAX_COMPARED_READS: usize = 10;

/// Explains a successful read, using the requests on its key that began before the read ended.
pub(super) struct ReadExplainer<'run> {
    /// The read to explain.
    read: &'run RequestRecord,
    result: &'run Siblings,
    earlier_requests: &'run [&'run RequestRecord],
    /// The nodes whose answers counted towards the quorum.
    voters: Vec<NodeId>,
    /// The versions that the read returned, and all versions that they replace.
    result_context: Context,
}

impl<'run> ReadExplainer<'run> {
    pub(super) fn new(
        read: &'run RequestRecord,
        result: &'run Siblings,
        earlier_requests: &'run [&'run RequestRecord],
    ) -> Self {
        // `read.frame()` is the state of the request at the time when the client got its result.
        let voters = read.frame().counted_votes.iter().map(|vote| vote.node).collect();
        Self { read, result, earlier_requests, voters, result_context: result.context() }
    }

    /// Explains the result of a read of an ordinary key. `is_history_complete` is true if `earlier_requests` omits no
    /// earlier request on the key. Only then is it safe to say that nobody has written the key.
    pub(super) fn reasons(&self, anomalies: &[Anomaly], is_history_complete: bool) -> Vec<String> {
        let staleness_reason = if anomalies.iter().any(Anomaly::is_stale) {
            self.explain_missed_write()
        } else {
            self.explain_newer_earlier_read()
        };
        let reasons = [
            staleness_reason,
            self.explain_siblings(),
            self.explain_unconfirmed_write(),
            self.explain_dropped_write(),
        ];
        let mut sentences: Vec<String> = reasons.into_iter().flatten().collect();
        if sentences.is_empty() {
            if !anomalies.is_empty() {
                sentences.push(format!("{}.", capitalised(&describe_anomalies(anomalies))));
            } else if is_history_complete && self.writes().next().is_none() {
                sentences
                    .push(text!("Nobody has written {key}.", key = client_text(&self.read.key)));
            } else {
                sentences.extend(self.explain_disagreement());
            }
        }
        sentences.extend(self.explain_repairs());
        sentences
    }

    /// Explains the result of a read of a counter or a set.
    pub(super) fn reasons_for_crdt(&self, anomalies: &[Anomaly]) -> Vec<String> {
        let staleness_reason = self.explain_missed_write().or_else(|| {
            (!anomalies.is_empty())
                .then(|| format!("{}.", capitalised(&describe_anomalies(anomalies))))
        });
        // These are the updates that the result includes. `surprise_among` describes one of them, if its effect would
        // surprise a user.
        let applied_writes: Vec<&RequestRecord> = self
            .writes()
            .filter(|write| write.dot.is_some_and(|dot| self.result_context.contains(dot)))
            .collect();
        let reasons = [
            staleness_reason,
            self.explain_merge(),
            surprise_among(&applied_writes, self.result),
            self.explain_repairs(),
        ];
        reasons.into_iter().flatten().collect()
    }

    /// Names two replicas whose counter or set states each lacked an update that the other replica had.
    fn explain_merge(&self) -> Option<String> {
        let states = || {
            self.counted_answers()
                .filter_map(|(node, siblings)| Some((node, siblings.with_state()?)))
        };
        states().find_map(|(first_node, first)| {
            let (second_node, second) = states().find(|(_, second)| !first.includes(second) && !second.includes(first))?;
            Some(text!(
                "{one} answered {first} and {other} answered {second}, and the read merged their states.",
                first = first.value.as_ref()?,
                second = second.value.as_ref()?, one = first_node, other = second_node
            ))
        })
    }

    /// Lists the replicas' answers that counted towards the quorum.
    fn counted_answers(&self) -> impl Iterator<Item = (NodeId, &Siblings)> {
        self.read.entries_until_result().iter().filter_map(|entry| match &entry.kind {
            EntryKind::Node { event: Event::Answered { from, siblings, .. }, .. }
                if self.voters.contains(from) =>
            {
                Some((*from, siblings))
            }
            _ => None,
        })
    }

    /// Lists the earlier writes of the key, the latest first.
    fn writes(&self) -> impl Iterator<Item = &'run RequestRecord> {
        self.earlier_requests
            .iter()
            .rev()
            .copied()
            .filter(|other| other.operation != Operation::Get)
    }

    /// Lists the writes that were acknowledged before the read began, the latest first.
    fn acknowledged_writes(&self) -> impl Iterator<Item = (&'run RequestRecord, &'run Version)> {
        let ended_writes = self.writes().filter(|write| write.has_ended_by(self.read.invoked));
        ended_writes.filter_map(|write| Some((write, &**write.acknowledged()?)))
    }

    fn write_that_created(&self, version: &Version) -> Option<&'run RequestRecord> {
        self.writes().find(|write| write.dot == Some(version.dot))
    }

    /// Whether the result contains `version`, or a version that replaces it.
    fn result_includes(&self, version: &Version) -> bool {
        let is_last_write_wins = self.read.order == Some(Order::LastWriteWins);
        match self.result.iter().next() {
            // Under last write wins, a key keeps only the version that sorts last, so compare the versions' places in
            // that order. The same goes for a linearizable register, whose versions have `rank > 0`. It does not go for
            // counters and sets, whose versions have a `state` and are merged.
            Some(found) if found.state.is_none() && (is_last_write_wins || found.rank > 0) => {
                found.last_write_rank() >= version.last_write_rank()
            }
            _ => self.result_context.contains(version.dot),
        }
    }

    /// Names the latest acknowledged write that the result lacks.
    fn explain_missed_write(&self) -> Option<String> {
        let (write, _) =
            self.acknowledged_writes().find(|(_, version)| !self.result_includes(version))?;
        let nodes = list_nodes(&self.voters);
        let mut sentence = text!(
            "The read is stale: the answer came from {nodes}, which did not have {write}.",
            write = write.describe()
        );
        let fallbacks = counted_fallbacks(&write.frame());
        if !fallbacks.is_empty() {
            sentence.push(' ');
            sentence += &text!(
                "That write had a sloppy quorum, with votes from {nodes}.",
                nodes = list(&fallbacks)
            );
        }
        Some(sentence)
    }

    /// Names an earlier read that returned a newer version than this read.
    fn explain_newer_earlier_read(&self) -> Option<String> {
        let ended_requests = self
            .earlier_requests
            .iter()
            .rev()
            .filter(|other| other.has_ended_by(self.read.invoked));
        // `found()` returns the result of a successful read, and `None` for any other request.
        ended_requests.filter(|other| other.found().is_some()).take(MAX_COMPARED_READS).find_map(|earlier_read| {
            let newer = earlier_read.found()?.iter().find(|version| !self.result_includes(version))?;
            Some(text!(
                "An earlier read by {who} returned {write}, but this answer came from {nodes}, which did not have it.",
                who = earlier_read.client_name(),
                write = self.write_that_created(newer)?.describe(),
                nodes = list_nodes(&self.voters)
            ))
        })
    }

    /// Names two concurrent writes whose versions the read returned as siblings.
    fn explain_siblings(&self) -> Option<String> {
        if self.result.len() < 2 || !self.result.is_live() {
            return None;
        }
        let mut writes =
            self.writes().filter(|write| write.dot.is_some_and(|dot| self.result.contains(dot)));
        let later = writes.next()?;
        let earlier = writes.next()?;
        let who = later.client_name();
        let other = earlier.describe();
        let is_retry = ClientId::of(later.request) == ClientId::of(earlier.request)
            && later.value == earlier.value;
        Some(match later.value.as_ref().map(|value| describe_value(value.as_str())) {
            // With dotted version vectors, siblings prove that one writer had not seen the other write. With other
            // kinds of clock they do not, so just say what the clocks show.
            _ if later.order != Some(Order::Dotted) => {
                text!(
                    "Siblings: the clock of {write} does not cover the clock of {other}.",
                    write = later.describe()
                )
            }
            Some(value) if is_retry => text!(
                "Siblings: {who} got no confirmation for {value} and wrote it again, so both writes stay."
            ),
            Some(value) => text!("Siblings: {who} wrote {value} without having seen {other}."),
            None => text!("The delete replaces only what {who} had seen, so {other} stays."),
        })
    }

    /// Names a write whose value the read returned, although the writer got no acknowledgement.
    fn explain_unconfirmed_write(&self) -> Option<String> {
        let (read_end, _) = self.read.returned.as_ref()?;
        let mut writes = self.result.iter().filter_map(|version| self.write_that_created(version));
        let write =
            writes.find(|write| write.status() != Status::Ok || !write.has_ended_by(*read_end))?;
        let name = write.describe_capitalised();
        Some(match write.status() {
            _ if !write.has_ended_by(*read_end) => {
                text!("{name} has not ended yet, but a read can already see it.")
            }
            Status::Failed => text!("{name} failed, but a failed write is not undone."),
            _ => text!("{name} got no reply, but it was stored."),
        })
    }

    /// Names an acknowledged write that last write wins dropped in favour of a concurrent write.
    fn explain_dropped_write(&self) -> Option<String> {
        let winning_version =
            self.result.iter().next().filter(|_| self.read.order == Some(Order::LastWriteWins))?;
        let winner = self.write_that_created(winning_version)?;
        let (loser, losing_version) =
            self.acknowledged_writes().find(|(_, version)| version.dot != winning_version.dot)?;
        if winning_version.past.contains(losing_version.dot)
            || !self.result_includes(losing_version)
        {
            return None;
        }
        let lost = loser.describe();
        let won = winner.describe();
        Some(if losing_version.written == winning_version.written {
            text!(
                "Last write wins: {won} and {lost} have the same timestamp, and a tie-break drops the second."
            )
        } else if loser.invoked > winner.invoked {
            text!(
                "Last write wins: {lost} came after {won}, but it got an earlier timestamp, so it is lost."
            )
        } else {
            text!("Last write wins: {won} has the later timestamp, so {lost} is lost.")
        })
    }

    /// Names two replicas that answered with different values.
    fn explain_disagreement(&self) -> Option<String> {
        let (behind, old_siblings) =
            self.counted_answers().find(|(_, siblings)| *siblings != self.result)?;
        let (ahead, _) = self.counted_answers().find(|(_, siblings)| *siblings == self.result)?;
        let old = describe_values(&values_of(old_siblings));
        Some(if self.result.is_live() {
            text!("{behind} answered {old}, but {ahead} has a newer version.")
        } else {
            text!("{behind} answered {old}, but {ahead} has a newer tombstone.")
        })
    }

    /// Names the replicas that read repair updated.
    fn explain_repairs(&self) -> Option<String> {
        let repaired = self.read.entries.iter().filter_map(|entry| match entry.kind {
            EntryKind::Node { node, event: Event::Repaired { changed: true, .. } } => Some(node),
            _ => None,
        });
        let repaired: Vec<NodeId> = repaired.collect();
        let repaired_non_voters: Vec<NodeId> =
            repaired.iter().copied().filter(|node| !self.voters.contains(node)).collect();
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
fn list_nodes(nodes: &[NodeId]) -> String {
    if nodes.len() > MAX_NAMED_NODES { first_few(nodes, MAX_NAMED_NODES) } else { list(nodes) }
}
