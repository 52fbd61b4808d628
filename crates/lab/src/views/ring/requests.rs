//! Captions for a write or a read, both while it waits for votes and after it has ended.
//!
//! A replica's *vote* is its answer to a read, or its acknowledgement of a write. The captions call an
//! acknowledgement a "confirmation".

use std::sync::Arc;

use ringside_language::{count, text};
use ringside_sim::{Endpoint, Outcome};
use ringside_store::settings::Order;
use ringside_store::version::{Siblings, Version};
use ringside_store::{NodeId, Operation};

use super::caption::{Caption, list_nodes, list_sibling_values, list_values, version_name};
use super::changes::clock_caption;
use super::obstacles::strict_obstacle;
use super::repairs::{Repair, can_arrive};
use super::{HolderFrame, sloppy_obstacle};
use crate::analysis::{AcknowledgedWrite, OperationAnalysis, Unconfirmed};
use crate::format::short_key;
use crate::format::{
    Person, capitalised, client_name, failed_write_rule, short_value, timestamp, update_clause,
    wait,
};
use crate::frame::{OperationFrame, ReplicaProgress, Vote};
use crate::lab::Lab;
use crate::observers::{Anomaly, describe_anomalies};
use crate::sentences::{cause_of_siblings, coordinator_fault, raised_quorum, sloppy_quorum};

/// An operation, with the context needed to write its caption.
pub(super) struct OperationContext<'run> {
    pub(super) operation: &'run OperationFrame,
    pub(super) analysis: &'run OperationAnalysis<'run>,
    /// The nodes that hold the key: its replicas, and the fallbacks that keep a hint.
    pub(super) holders: &'run [HolderFrame],
    pub(super) shows_times: bool,
    /// The coordinator, if it was slow. It delays the request to every other replica.
    pub(super) slow_coordinator: Option<NodeId>,
}

impl OperationContext<'_> {
    /// Lists the writes that the read missed, the latest last. It lists none for a counter or a set, because the `state` of
    /// such a version merges many updates, and so does not identify the missed update.
    pub(super) fn missed_writes(&self) -> Vec<AcknowledgedWrite<'_>> {
        let mut missed = self.analysis.missed_writes();
        missed.retain(|write| write.version.state.is_none());
        missed
    }

    /// Returns the caption. If the operation caused a `repair`, the caption's second line (`detail`) describes that
    /// repair. `news` is a sentence about a change that came after the operation's last step, and takes that line too.
    pub(super) fn caption(
        &self,
        lab: &Lab,
        repair: Option<&Repair>,
        news: Option<String>,
    ) -> Caption {
        let mut caption = match &self.operation.outcome {
            None => self.in_progress_caption(lab),
            Some(outcome) if !outcome.ok => self.failure_caption(lab),
            Some(_) if self.operation.operation == Operation::Get => self.read_caption(lab),
            Some(_) => self.write_caption(lab),
        };
        // If a fallback's vote counted, keep the `detail` that says so. The `repair` would only add that the fallback
        // stored a hint.
        if let Some(repair) = repair
            && self.operation.voting_fallbacks().is_empty()
        {
            caption.detail = repair.describe(lab, &lab.key(&self.operation.key));
        }
        if let Some(sentence) = sloppy_obstacle(lab, self.operation)
            .or_else(|| self.describe_wait().filter(|_| !self.analysis.is_lost(lab)))
        {
            // The headline of a successful write ends with its time, which this sentence explains.
            caption.detail = if self.analysis.operation.acknowledged_version().is_some() {
                format!("{sentence} {}", caption.detail).trim_end().to_owned()
            } else {
                format!("{} {sentence}", caption.detail)
            };
        }
        if let Some(sentence) = strict_obstacle(lab, self.operation) {
            caption.detail = format!("{} {sentence}", caption.detail);
        }
        let fault = self.analysis.coordinator_fault(lab).map(coordinator_fault);
        if let Some(sentence) = fault.or(news) {
            caption.detail = sentence;
        }
        caption
    }

    /// Whether the client gave up, and so does not know the outcome.
    fn got_no_answer(&self) -> bool {
        matches!(self.analysis.operation.outcome(), Some(Outcome::Silence))
    }

    fn client_name(&self) -> String {
        Person::of(self.operation.client).map_or_else(|| text!("A client").to_owned(), Person::name)
    }

    fn in_progress_caption(&self, lab: &Lab) -> Caption {
        let operation = self.operation;
        let who = self.client_name();
        let quorum = lab.cluster().quorum();
        let (headline, quorum_size) =
            match (operation.operation, operation.value.as_deref().map(short_value)) {
                (Operation::Get, _) => (text!("{who} reads."), quorum.r()),
                // An update is an operation that changes a counter or a set.
                (update, Some(value)) if update.is_update() => (
                    format!("{}.", update_clause(&who, update, &value, &short_key(&operation.key))),
                    quorum.w(),
                ),
                (_, Some(value)) => (text!("{who} writes {value}."), quorum.w()),
                (_, None) => (text!("{who} deletes the value."), quorum.w()),
            };
        // Until a coordinator has the request, the number of votes needed is unknown, so use the cluster's R or W.
        let needed =
            u64::from(if operation.coordinator.is_some() { operation.needed } else { quorum_size });
        let mut detail = if operation.operation == Operation::Get {
            count!(needed, "The quorum is # answer.", "The quorum is # answers.")
        } else {
            count!(needed, "The quorum is # confirmation.", "The quorum is # confirmations.")
        };
        let voters = &self.analysis.voters;
        if !voters.is_empty() {
            let nodes = list_nodes(voters);
            detail.push(' ');
            let voter_count = voters.len() as u64;
            detail += &if operation.operation == Operation::Get {
                count!(voter_count, "{nodes} has answered.", "{nodes} have answered.")
            } else {
                count!(voter_count, "{nodes} has confirmed.", "{nodes} have confirmed.")
            };
        }
        Caption { headline, detail }
    }

    fn failure_caption(&self, lab: &Lab) -> Caption {
        let operation = self.operation;
        let is_read = operation.operation == Operation::Get;
        let headline = match Person::of(operation.client).map(Person::name) {
            _ if self.got_no_answer() => text!("{who} gets no answer.", who = self.client_name()),
            Some(who) if is_read => text!("{who}’s read fails."),
            Some(who) => text!("{who}’s write fails."),
            None if is_read => text!("The read fails.").to_owned(),
            None => text!("The write fails.").to_owned(),
        };
        let nodes_with_write = self.analysis.surviving_holders(lab);
        // `needed` is still 0 if no node ever began to coordinate the operation.
        let detail = match (operation.counted_votes.len(), usize::from(operation.needed)) {
            _ if let Some(overload) = lab.describe_overload() => overload,
            (_, 0) if operation.operation.is_update() => {
                text!("No replica has applied it.").to_owned()
            }
            _ if self.got_no_answer() && !self.analysis.was_accepted(lab) => {
                text!("No node began to coordinate it in time.").to_owned()
            }
            (_, 0) => text!("Every node that the client tried was down or full.").to_owned(),
            (got, needed) if got >= needed => {
                text!("The answer did not reach the client in time.").to_owned()
            }
            (got, needed) if is_read || nodes_with_write.is_empty() => {
                count!(
                    needed as u64,
                    "It got {got} of the # vote that it needs.",
                    "It got {got} of the # votes that it needs."
                )
            }
            (got, needed) if operation.operation == Operation::Put => count!(
                nodes_with_write.len() as u64,
                "It got {got} of {needed} votes, but {nodes} has kept the value.",
                "It got {got} of {needed} votes, but {nodes} have kept the value.",
                nodes = list_nodes(&nodes_with_write)
            ),
            (got, needed) => text!(
                "It got {got} of {needed} votes. The write is not undone on {nodes}.",
                nodes = list_nodes(&nodes_with_write)
            ),
        };
        Caption { headline, detail }
    }

    fn write_caption(&self, lab: &Lab) -> Caption {
        let operation = self.operation;
        if self.analysis.is_lost(lab) {
            return Caption::new(
                text!("The write was confirmed, and is lost."),
                match (self.slow_clock(lab), self.compare_timestamps()) {
                    (Some(clock), Some(timestamps)) => format!("{clock} {timestamps}"),
                    (None, Some(timestamps)) => timestamps,
                    (_, None) => text!("No replica has it any more.").to_owned(),
                },
            );
        }
        // The written version, if the key is a counter or a set. Only versions of these types have a `state`.
        let crdt_version = self
            .analysis
            .operation
            .acknowledged_version()
            .filter(|version| version.state.is_some());
        let headline = match Person::of(operation.client).map(Person::name) {
            _ if let Some(Version { dot, value: Some(value), .. }) =
                crdt_version.map(Arc::as_ref) =>
            {
                text!(
                    "{node} has applied the update, and its new state is {value}.",
                    node = dot.actor.node,
                    value = short_value(value.as_str())
                )
            }
            Some(who) if operation.operation == Operation::Delete => {
                text!("{who}’s delete succeeds, and leaves a tombstone.")
            }
            Some(who)
                if self.shows_times
                    && let Some(outcome) = &operation.outcome =>
            {
                text!("{who}’s write succeeds after {time}.", time = wait(outcome.latency))
            }
            Some(who) => text!("{who}’s write succeeds."),
            None => text!("The write succeeds.").to_owned(),
        };
        let siblings = self.siblings_of_write();
        let detail = if let Some(sentence) =
            sloppy_quorum(&operation.voting_fallbacks(), list_nodes)
                .or_else(|| self.compare_timestamps())
        {
            sentence
        } else if !siblings.is_empty() {
            let value = list_values(siblings.into_iter());
            text!("Its writer had not seen {value}, so they are siblings.")
        } else if let Some(previous_result) = self.analysis.previous_read()
            && previous_result.len() > 1
            && previous_result.is_live()
        {
            // The client's previous operation read several siblings, so this write replaces them.
            text!(
                "One version replaces the siblings {value}.",
                value = list_sibling_values(previous_result)
            )
        } else {
            raised_quorum(lab, &self.analysis.operation, operation.needed)
                .unwrap_or_else(|| self.describe_write_votes())
        };
        Caption { headline, detail }
    }

    /// Says how far the coordinator's clock is behind, if it is.
    fn slow_clock(&self, lab: &Lab) -> Option<String> {
        let node =
            lab.cluster().nodes().find(|node| Some(node.id) == self.operation.coordinator)?;
        let skew_us = node.clock.offset_us(lab.now()) as i64;
        (skew_us < 0).then(|| clock_caption(lab, node.id, skew_us).headline)
    }

    /// Compares two timestamps, if last write wins has decided between two writes whose writers had not seen each other,
    /// or against the operation's own write.
    fn compare_timestamps(&self) -> Option<String> {
        let record = &self.analysis.operation;
        let [winner, loser] = if let Some(own) = record.acknowledged_version() {
            let mut held = self.holders.iter().flat_map(|holder| holder.siblings().iter());
            let winner = held.find(|other| {
                other.written >= own.written
                    && other.dot != own.dot
                    && !other.past.contains(own.dot)
            })?;
            [winner, own]
        } else {
            [
                record.read_result()?.iter().next()?,
                self.analysis.dropped_write()?.loser.acknowledged_version()?,
            ]
        };
        if !record.rule.is_only(Order::LastWriteWins) || winner.state.is_some() {
            return None;
        }
        let [later, earlier] = [winner, loser].map(|version| timestamp(version.written));
        let is_tie = winner.written == loser.written;
        let [winner, loser] = [winner, loser].map(|version| version_name(version));
        Some(if is_tie {
            text!("Last write wins: {winner} and {loser} have the same timestamp.")
        } else {
            text!("By their timestamps, {winner} ({later}) beats {loser} ({earlier}).")
        })
    }

    /// Lists the values that are siblings of the written version, at the first node that has such siblings.
    fn siblings_of_write(&self) -> Vec<String> {
        let Some(written) = self.analysis.operation.acknowledged_version() else {
            return Vec::new();
        };
        let mut held = self.holders.iter().map(HolderFrame::siblings);
        let siblings = held.find(|siblings| siblings.len() > 1 && siblings.contains(written.dot));
        let others = siblings
            .into_iter()
            .flat_map(Siblings::iter)
            .filter(|version| version.dot != written.dot);
        others.map(|version| version_name(version)).collect()
    }

    /// Describes which replicas formed the quorum of a write, unless [`Self::describe_wait`] will, and what happened to the
    /// other replicas.
    fn describe_write_votes(&self) -> String {
        let list_replicas_whose_vote = |predicate: fn(Vote) -> bool| {
            let mut nodes = self.operation.nodes_with_vote(&predicate);
            nodes.retain(|node| !self.operation.is_fallback(*node));
            (!nodes.is_empty()).then(|| list_nodes(&nodes))
        };
        let others = if let Some(nodes) = list_replicas_whose_vote(|vote| vote == Vote::Waiting) {
            text!("It did not wait for {nodes}.")
        } else if let Some(nodes) = list_replicas_whose_vote(|vote| {
            matches!(vote, Vote::NoAnswerComing | Vote::Lost { .. })
        }) {
            text!("No vote came from {nodes}.")
        } else if let Some(nodes) = list_replicas_whose_vote(|vote| matches!(vote, Vote::Late(_))) {
            text!("{nodes} came late, after the quorum.")
        } else {
            String::new()
        };
        if self.describe_wait().is_some() {
            return others;
        }
        let confirmed = text!("{voters} confirmed it.", voters = list_nodes(&self.analysis.voters));
        format!("{confirmed} {others}").trim_end().to_owned()
    }

    fn read_caption(&self, lab: &Lab) -> Caption {
        let result = self.analysis.operation.read_result().filter(|result| result.is_live());
        let value = result.map_or_else(|| text!("nothing").to_owned(), list_sibling_values);
        let value_count = result.map_or(0, Siblings::len);
        // `data_type` is `Some` only for a counter or a set.
        if lab.key(&self.operation.key).data_type().is_some() {
            return self.crdt_read_caption(&value, &self.analysis.voters);
        }
        let mut caption = self.value_read_caption(lab, &value, value_count);
        if self.misses_own_write() {
            let client = self.analysis.operation.client();
            let write = match client.person() {
                Some(_) => text!("{who}’s own write", who = client_name(client)),
                None => text!("its client’s own write").to_owned(),
            };
            caption.headline = if self.analysis.is_stale() && value_count == 1 {
                text!("The read misses {write}, and gets {value}, a stale value.")
            } else {
                text!("The read misses {write}, and gets {value}.")
            };
        }
        caption
    }

    /// Whether the read lacks an acknowledged write of its own client.
    fn misses_own_write(&self) -> bool {
        let client = self.analysis.operation.client();
        self.missed_writes().iter().any(|write| write.record.client() == client)
            || self.analysis.anomalies.contains(&Anomaly::MissedOwnWrite)
    }

    /// Returns the caption for a read of an ordinary key. `value` lists the returned values, and `value_count` is their
    /// number.
    fn value_read_caption(&self, lab: &Lab, value: &str, value_count: usize) -> Caption {
        let nodes = list_nodes(&self.analysis.voters);
        let missed = self.missed_writes();
        let is_sibling = |write: &AcknowledgedWrite<'_>| {
            write.version.value.is_some() && self.analysis.is_sibling_of_result(*write)
        };
        if !missed.is_empty() && missed.iter().all(is_sibling) {
            let number = missed.len() as u64;
            let missed = list_values(missed.iter().map(|write| version_name(write.version)));
            let headline = count!(
                number,
                "The read gets {value}, and misses its sibling {missed}.",
                "The read gets {value}, and misses its siblings {missed}."
            );
            let detail = if self.analysis.is_stale() {
                text!("The answer came from {nodes}.")
            } else if self.misses_own_write() {
                count!(
                    number,
                    "Only a missed later write makes a read stale, and {missed} is a sibling.",
                    "Only a missed later write makes a read stale, and {missed} are siblings."
                )
            } else {
                text!("It missed no later write, so it counts as fresh.").to_owned()
            };
            return Caption { headline, detail };
        }
        if self.analysis.is_stale() {
            return self.stale_read_caption(lab, value, value_count, missed.last().copied());
        }
        if value_count > 1 {
            let has_cause = self.analysis.parent_value().is_some()
                || self.analysis.unconfirmed_write().is_some();
            let detail =
                cause_of_siblings(self.analysis).filter(|_| has_cause).unwrap_or_else(|| {
                    text!("The store keeps them side by side until a write replaces them.")
                        .to_owned()
                });
            return Caption::new(text!("The read gets siblings: {value}."), detail);
        }
        if let Some((write, why)) = self.analysis.unconfirmed_write()
            && why != Unconfirmed::InProgress
            && write.value.is_some()
            && value_count > 0
        {
            if why == Unconfirmed::NoReply {
                return Caption::new(
                    text!("The read gets {value}, from the write that got no answer."),
                    text!("A write without an answer can still take effect."),
                );
            }
            return Caption::new(
                text!("The read gets {value}, from the write that failed."),
                format!("{}.", failed_write_rule()),
            );
        }
        self.fresh_read_caption(value)
    }

    /// Returns the caption for a read that has missed no acknowledged write, and has found no siblings.
    fn fresh_read_caption(&self, value: &str) -> Caption {
        let voters = &self.analysis.voters;
        let nodes = list_nodes(voters);
        let returned = self.operation.outcome.as_ref().map_or(&[][..], |outcome| &outcome.versions);
        // A digest that did not match would have been replaced by a full answer.
        let has_result = |replica: &ReplicaProgress| {
            !replica.is_answer_known
                || replica.versions.iter().any(|version| returned.contains(version))
        };
        let mut sources = voters.clone();
        sources.retain(|node| self.operation.replica(*node).is_some_and(has_result));
        ringside_sorted::sort_few(&mut sources);
        let detail = if let Some(comparison) = self.compare_timestamps() {
            comparison
        } else if !self.operation.anomalies.is_empty() {
            format!("{}.", capitalised(&describe_anomalies(&self.operation.anomalies)))
        } else if sources.is_empty() || sources.len() == voters.len() {
            text!("The answer came from {nodes}.")
        } else {
            text!(
                "{nodes} answered. The newer value, from {shared}, wins.",
                shared = list_nodes(&sources)
            )
        };
        let headline = if self.operation.anomalies.contains(&Anomaly::BackwardRead) {
            text!("The read gets {value}, and goes back in time.")
        } else {
            text!("The read gets {value}.")
        };
        Caption { headline, detail }
    }

    /// Returns the caption for a read of a counter or a set.
    fn crdt_read_caption(&self, value: &str, voters: &[NodeId]) -> Caption {
        let headline = if self.analysis.is_stale() {
            text!("The read gets {value}, and misses a write.")
        } else {
            text!("The read gets {value}.")
        };
        let nodes = list_nodes(voters);
        let detail = if voters.len() > 1 {
            text!("It merged the states of {nodes}.")
        } else {
            text!("The answer came from {nodes}.")
        };
        Caption { headline, detail }
    }

    /// Returns the caption for a stale read. `value` is a text that lists the returned values, and `value_count` is
    /// their number. `missed_write` is `None` if the write is not known.
    fn stale_read_caption(
        &self,
        lab: &Lab,
        value: &str,
        value_count: usize,
        missed_write: Option<AcknowledgedWrite<'_>>,
    ) -> Caption {
        let headline = match value_count {
            1 => text!("The read gets {value}, a stale value."),
            _ => text!("The read gets {value}, and misses a write."),
        };
        let voters = &self.analysis.voters;
        let nodes = list_nodes(voters);
        let is_on_its_way = |request| {
            voters.iter().all(|node| {
                lab.in_flight()
                    .any(|flight| flight.request == request && flight.to == Endpoint::Node(*node) && matches!(flight.from, Endpoint::Node(from) if can_arrive(lab, from, *node)))
            })
        };
        let detail = if let Some(write) = missed_write
            && let Some(value) = &write.version.value
            && is_on_its_way(write.record.request)
        {
            let value = short_value(value.as_str());
            text!("Nothing is lost: {value} is still on its way to {nodes}.")
        } else {
            text!("The last write was not on {nodes} when the read arrived.")
        };
        Caption { headline, detail }
    }
}
