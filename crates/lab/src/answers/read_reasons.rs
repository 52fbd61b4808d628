//! Explains why a read returned its result.
//!
//! The oracle decides whether a read is stale. This file only finds the writes that explain the result.

use ringside_language::text;
use ringside_sim::{ClientId, EntryKind};
use ringside_store::settings::Order;
use ringside_store::version::{Context, Siblings, Version};
use ringside_store::{Event, NodeId, Operation};

use super::reasons::counted_fallbacks;
use super::record::RequestRecord;
use super::update_reasons::surprise_among;
use super::{Status, describe_value, describe_values, values_of};
use crate::format::{capital, client_text, first_few, list};
use crate::observers::{Anomaly, describe_anomalies};

/// The maximum number of nodes that a sentence lists by name.
const NAMED: usize = 5;
/// The maximum number of earlier reads whose results are compared with this read's result.
const COMPARED_READS: usize = 10;

/// Explains a successful read, using the requests on its key that began before the read ended.
pub(super) struct Read<'run> {
    record: &'run RequestRecord,
    found: &'run Siblings,
    earlier: &'run [&'run RequestRecord],
    /// The nodes whose answers counted towards the quorum.
    voters: Vec<NodeId>,
    /// The versions that the read returned, and all versions that they replace.
    included: Context,
}

impl<'run> Read<'run> {
    pub(super) fn new(
        record: &'run RequestRecord,
        found: &'run Siblings,
        earlier: &'run [&'run RequestRecord],
    ) -> Self {
        let voters = record.frame().counted_votes.iter().map(|vote| vote.node).collect();
        Self { record, found, earlier, voters, included: found.context() }
    }

    /// Explains the result. `is_history_whole` is true if the key has no requests besides the known earlier requests.
    pub(super) fn reasons(&self, anomalies: &[Anomaly], is_history_whole: bool) -> Vec<String> {
        let missed = if anomalies.iter().any(Anomaly::is_stale) {
            self.missed_write()
        } else {
            self.missed_read()
        };
        let surprises = [missed, self.siblings(), self.unconfirmed_write(), self.dropped_write()];
        let mut sentences: Vec<String> = surprises.into_iter().flatten().collect();
        if sentences.is_empty() {
            if !anomalies.is_empty() {
                sentences.push(format!("{}.", capital(&describe_anomalies(anomalies))));
            } else if is_history_whole && self.writes().next().is_none() {
                sentences
                    .push(text!("Nobody has written {key}.", key = client_text(&self.record.key)));
            } else {
                sentences.extend(self.disagreement());
            }
        }
        sentences.extend(self.repairs());
        sentences
    }

    /// Explains the result of a read of a counter or a set.
    pub(super) fn reasons_of_state(&self, anomalies: &[Anomaly]) -> Vec<String> {
        let missed = self.missed_write().or_else(|| {
            (!anomalies.is_empty()).then(|| format!("{}.", capital(&describe_anomalies(anomalies))))
        });
        let applied: Vec<&RequestRecord> = self
            .writes()
            .filter(|write| write.dot.is_some_and(|dot| self.included.contains(dot)))
            .collect();
        let surprises =
            [missed, self.merge(), surprise_among(&applied, self.found), self.repairs()];
        surprises.into_iter().flatten().collect()
    }

    /// Names two replicas whose counter or set states each lacked an update that the other replica had.
    fn merge(&self) -> Option<String> {
        let states =
            || self.answers().filter_map(|(node, siblings)| Some((node, siblings.with_state()?)));
        states().find_map(|(one, first)| {
            let (other, second) = states().find(|(_, second)| !first.includes(second) && !second.includes(first))?;
            Some(text!(
                "{one} answered {first} and {other} answered {second}, and the read merged their states.",
                first = first.value.as_ref()?,
                second = second.value.as_ref()?
            ))
        })
    }

    /// Lists the replicas' answers that counted towards the quorum.
    fn answers(&self) -> impl Iterator<Item = (NodeId, &Siblings)> {
        self.record.until_answer().iter().filter_map(|entry| match &entry.kind {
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
        self.earlier.iter().rev().copied().filter(|other| other.operation != Operation::Get)
    }

    /// Lists the writes that were acknowledged before the read began, the latest first.
    fn acknowledged(&self) -> impl Iterator<Item = (&'run RequestRecord, &'run Version)> {
        let ended = self.writes().filter(|write| write.has_ended_by(self.record.invoked));
        ended.filter_map(|write| Some((write, &**write.acknowledged()?)))
    }

    fn writer_of(&self, version: &Version) -> Option<&'run RequestRecord> {
        self.writes().find(|write| write.dot == Some(version.dot))
    }

    /// Whether the result contains `version`, or a version that replaces it.
    fn includes(&self, version: &Version) -> bool {
        let by_rank = self.record.order == Some(Order::LastWriteWins);
        match self.found.iter().next() {
            // Last write wins and registers keep only one version, so compare the ranks.
            Some(found) if found.state.is_none() && (by_rank || found.rank > 0) => {
                found.last_write_rank() >= version.last_write_rank()
            }
            _ => self.included.contains(version.dot),
        }
    }

    /// Names the latest acknowledged write that the result lacks.
    fn missed_write(&self) -> Option<String> {
        let (write, _) = self.acknowledged().find(|(_, version)| !self.includes(version))?;
        let nodes = some(&self.voters);
        let mut sentence = text!(
            "The read is stale: the answer came from {nodes}, which did not have {write}.",
            write = write.name()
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
    fn missed_read(&self) -> Option<String> {
        let ended =
            self.earlier.iter().rev().filter(|other| other.has_ended_by(self.record.invoked));
        ended.filter(|other| other.found().is_some()).take(COMPARED_READS).find_map(|read| {
            let newer = read.found()?.iter().find(|version| !self.includes(version))?;
            Some(text!(
                "An earlier read by {who} returned {write}, but this answer came from {nodes}, which did not have it.",
                who = read.who(),
                write = self.writer_of(newer)?.name(),
                nodes = some(&self.voters)
            ))
        })
    }

    /// Names two concurrent writes whose versions the read returned as siblings.
    fn siblings(&self) -> Option<String> {
        if self.found.len() < 2 || !self.found.is_live() {
            return None;
        }
        let mut writers =
            self.writes().filter(|write| write.dot.is_some_and(|dot| self.found.contains(dot)));
        let later = writers.next()?;
        let earlier = writers.next()?;
        let who = later.who();
        let other = earlier.name();
        let is_repeated = ClientId::of(later.request) == ClientId::of(earlier.request)
            && later.value == earlier.value;
        Some(match later.value.as_ref().map(|value| describe_value(value.as_str())) {
            _ if later.order != Some(Order::Dotted) => {
                text!(
                    "Siblings: the clock of {write} does not cover the clock of {other}.",
                    write = later.name()
                )
            }
            Some(value) if is_repeated => text!(
                "Siblings: {who} got no confirmation for {value} and wrote it again, so both writes stay."
            ),
            Some(value) => text!("Siblings: {who} wrote {value} without having seen {other}."),
            None => text!("The delete replaces only what {who} had seen, so {other} stays."),
        })
    }

    /// Names a write whose value the read returned, although the writer got no acknowledgement.
    fn unconfirmed_write(&self) -> Option<String> {
        let (now, _) = self.record.returned.as_ref()?;
        let mut writers = self.found.iter().filter_map(|version| self.writer_of(version));
        let write =
            writers.find(|write| write.status() != Status::Ok || !write.has_ended_by(*now))?;
        let name = write.capital_name();
        Some(match write.status() {
            _ if !write.has_ended_by(*now) => {
                text!("{name} has not ended yet, but a read can already see it.")
            }
            Status::Failed => text!("{name} failed, but a failed write is not undone."),
            _ => text!("{name} got no reply, but it was stored."),
        })
    }

    /// Names an acknowledged write that last write wins dropped, although the winning writer had not seen it.
    fn dropped_write(&self) -> Option<String> {
        let kept =
            self.found.iter().next().filter(|_| self.record.order == Some(Order::LastWriteWins))?;
        let winner = self.writer_of(kept)?;
        let (loser, dropped) = self.acknowledged().find(|(_, version)| version.dot != kept.dot)?;
        if kept.past.contains(dropped.dot) || !self.includes(dropped) {
            return None;
        }
        let lost = loser.name();
        let won = winner.name();
        Some(if dropped.written == kept.written {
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
    fn disagreement(&self) -> Option<String> {
        let (behind, old) = self.answers().find(|(_, siblings)| *siblings != self.found)?;
        let (ahead, _) = self.answers().find(|(_, siblings)| *siblings == self.found)?;
        let old = describe_values(&values_of(old));
        Some(if self.found.is_live() {
            text!("{behind} answered {old}, but {ahead} has a newer version.")
        } else {
            text!("{behind} answered {old}, but {ahead} has a newer tombstone.")
        })
    }

    /// Names the replicas that read repair updated.
    fn repairs(&self) -> Option<String> {
        let repaired = self.record.entries.iter().filter_map(|entry| match entry.kind {
            EntryKind::Node { node, event: Event::Repaired { changed: true, .. } } => Some(node),
            _ => None,
        });
        let repaired: Vec<NodeId> = repaired.collect();
        let late: Vec<NodeId> =
            repaired.iter().copied().filter(|node| !self.voters.contains(node)).collect();
        let nodes = some(&repaired);
        if late.is_empty() {
            (!repaired.is_empty()).then(|| text!("Read repair updates {nodes}."))
        } else {
            Some(text!(
                "Read repair updates {nodes}: it also waits for the later answer of {late}.",
                late = some(&late)
            ))
        }
    }
}

/// Lists nodes for a sentence. A long list is cut short.
fn some(nodes: &[NodeId]) -> String {
    if nodes.len() > NAMED { first_few(nodes, NAMED) } else { list(nodes) }
}
