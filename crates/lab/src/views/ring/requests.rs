//! Captions for a write or a read, both while it waits for votes and after it has ended.

use std::sync::Arc;

use ringside_language::{count, text};
use ringside_sim::Endpoint;
use ringside_store::version::Version;
use ringside_store::{NodeId, Operation};

use super::HolderFrame;
use super::caption::{Caption, names, short, values, values_of};
use super::history::EarlierOperations;
use super::repairs::Repair;
use crate::format::{Person, capital, update_clause};
use crate::lab::Lab;
use crate::observers::{Anomaly, describe_anomalies};
use crate::views::frame::{Ask, OperationFrame, OutcomeFrame, Vote};

/// An operation, with the context needed to write its caption.
pub(super) struct Request<'run> {
    pub(super) operation: &'run OperationFrame,
    pub(super) history: &'run EarlierOperations,
    pub(super) holders: &'run [HolderFrame],
}

impl Request<'_> {
    /// Whether the oracle found the read to be stale.
    pub(super) fn is_stale(&self) -> bool {
        self.operation.anomalies.iter().any(Anomaly::is_stale)
    }

    /// Returns an acknowledged write that the read missed: a newer version, or a sibling of the returned versions.
    pub(super) fn missed(&self) -> Option<&Arc<Version>> {
        let returned = &self.operation.outcome.as_ref()?.versions;
        let missed = &self.history.missed;
        if missed.state().is_some() {
            // A counter's or a set's state merges many updates, so there is no single missed write to name.
            None
        } else if self.is_stale() {
            missed.iter().last()
        } else if returned.iter().any(|version| version.value.is_some()) {
            missed.iter().filter(|version| version.value.is_some()).last()
        } else {
            // The read found no value, which may be correct if the value has expired.
            None
        }
    }

    /// Returns the caption. If the operation caused a `repair`, the second line describes that repair.
    pub(super) fn sentence(&self, lab: &Lab, repair: Option<&Repair>) -> Caption {
        let mut sentence = match &self.operation.outcome {
            None => self.under_way(lab),
            Some(outcome) if !outcome.ok => self.failure(),
            Some(outcome) if self.operation.operation == Operation::Get => self.read(lab, outcome),
            Some(_) => self.write(),
        };
        // If a fallback's vote counted, describing that vote is more useful than describing its hint.
        if let Some(repair) = repair
            && self.counted(|ask| ask == Ask::Hint).is_empty()
        {
            sentence.detail = repair.describe(lab, &lab.key(&self.operation.key));
        }
        sentence
    }

    fn who(&self) -> String {
        Person::of(self.operation.client).map_or_else(|| text!("A client").to_owned(), Person::name)
    }

    /// Lists the nodes whose votes counted, keeping only those whose kind of request passes the filter.
    fn counted(&self, accepts: impl Fn(Ask) -> bool) -> Vec<NodeId> {
        let operation = self.operation;
        let counted = operation.counted_votes.iter().map(|vote| vote.node).filter(|node| {
            operation.replicas.iter().any(|asked| asked.node == *node && accepts(asked.ask))
        });
        counted.collect()
    }

    fn under_way(&self, lab: &Lab) -> Caption {
        let operation = self.operation;
        let who = self.who();
        let quorum = lab.cluster().quorum();
        let (point, size) = match (operation.operation, operation.value.as_deref().map(short)) {
            (Operation::Get, _) => (text!("{who} reads."), quorum.r()),
            (update, Some(value)) if update.is_update() => (
                format!("{}.", update_clause(&who, update, &value, &short(&operation.key))),
                quorum.w(),
            ),
            (_, Some(value)) => (text!("{who} writes {value}."), quorum.w()),
            (_, None) => (text!("{who} deletes the value."), quorum.w()),
        };
        let needed =
            u64::from(if operation.coordinator.is_some() { operation.needed } else { size });
        let mut detail = if operation.operation == Operation::Get {
            count!(needed, "The quorum is # answer.", "The quorum is # answers.")
        } else {
            count!(needed, "The quorum is # confirmation.", "The quorum is # confirmations.")
        };
        let voters = self.counted(|_| true);
        if !voters.is_empty() {
            let nodes = names(&voters);
            detail.push(' ');
            let voted = voters.len() as u64;
            detail += &if operation.operation == Operation::Get {
                count!(voted, "{nodes} has answered.", "{nodes} have answered.")
            } else {
                count!(voted, "{nodes} has confirmed.", "{nodes} have confirmed.")
            };
        }
        Caption { point, detail }
    }

    fn failure(&self) -> Caption {
        let operation = self.operation;
        let is_read = operation.operation == Operation::Get;
        let point = match Person::of(operation.client).map(Person::name) {
            Some(who) if is_read => text!("{who}\u{2019}s read fails."),
            Some(who) => text!("{who}\u{2019}s write fails."),
            None if is_read => text!("The read fails.").to_owned(),
            None => text!("The write fails.").to_owned(),
        };
        let keepers =
            self.holders.iter().filter(|holder| holder.is_written).map(|holder| holder.node);
        let keepers: Vec<NodeId> = keepers.collect();
        let detail = match (operation.counted_votes.len(), usize::from(operation.needed)) {
            (_, 0) if operation.operation.is_update() => {
                text!("No replica has applied it.").to_owned()
            }
            (_, 0) => text!("No node accepted it, so no replica was asked.").to_owned(),
            (got, needed) if got >= needed => {
                text!("The answer did not reach the client in time.").to_owned()
            }
            (got, needed) if is_read || keepers.is_empty() => {
                text!("It got {got} of the {needed} votes that it needs.")
            }
            (got, needed) => text!(
                "It got {got} of {needed} votes. The write is not undone on {nodes}.",
                nodes = names(&keepers)
            ),
        };
        Caption { point, detail }
    }

    fn write(&self) -> Caption {
        let operation = self.operation;
        if operation.anomalies.iter().any(|anomaly| matches!(anomaly, Anomaly::Lost { .. })) {
            return Caption::new(
                text!("The write was confirmed, and is lost."),
                text!("No replica has it any more."),
            );
        }
        let state = self.history.written.as_ref().filter(|version| version.state.is_some());
        let point = match Person::of(operation.client).map(Person::name) {
            _ if let Some(Version { dot, value: Some(value), .. }) = state.map(Arc::as_ref) => {
                text!(
                    "{node} has applied the update, and its new state is {value}.",
                    node = dot.actor.node,
                    value = short(value.as_str())
                )
            }
            Some(who) => text!("{who}\u{2019}s write succeeds."),
            None => text!("The write succeeds.").to_owned(),
        };
        let fallbacks = self.counted(|ask| ask == Ask::Hint);
        let siblings = self.siblings_of_write();
        let detail = if !fallbacks.is_empty() {
            let nodes = names(&fallbacks);
            count!(
                fallbacks.len() as u64,
                "Sloppy quorum: the fallback {nodes} counts as a vote.",
                "Sloppy quorum: the fallbacks {nodes} count as votes."
            )
        } else if !siblings.is_empty() {
            let value = values(siblings.into_iter());
            text!("Its writer had not seen {value}, so they are siblings.")
        } else if self.history.last_read.values().count() > 1 {
            text!(
                "One version replaces the siblings {value}.",
                value = values_of(&self.history.last_read)
            )
        } else {
            self.votes_of_write()
        };
        Caption { point, detail }
    }

    /// Lists the values that a replica keeps as siblings of the write's version.
    fn siblings_of_write(&self) -> Vec<&str> {
        let Some(written) = &self.history.written else { return Vec::new() };
        let dot = written.dot.to_string();
        let mut held = self.holders.iter().map(|holder| &holder.versions);
        let beside =
            held.find(|held| held.len() > 1 && held.iter().any(|version| version.dot == dot));
        let others = beside.into_iter().flatten().filter(|version| version.dot != dot);
        others.filter_map(|version| version.value.as_deref()).collect()
    }

    /// Describes which replicas formed the quorum of a write, and what happened to the other replicas.
    fn votes_of_write(&self) -> String {
        let voters = names(&self.counted(|_| true));
        let with_vote = |accepts: fn(Vote) -> bool| {
            let replicas = self.operation.replicas.iter();
            let replicas = replicas.filter(|asked| asked.ask != Ask::Hint && accepts(asked.vote));
            let nodes: Vec<NodeId> = replicas.map(|asked| asked.node).collect();
            (!nodes.is_empty()).then(|| names(&nodes))
        };
        if let Some(nodes) = with_vote(|vote| vote == Vote::Waiting) {
            text!("{voters} confirmed it. It did not wait for {nodes}.")
        } else if let Some(nodes) =
            with_vote(|vote| matches!(vote, Vote::Never | Vote::Lost { .. }))
        {
            text!("{voters} confirmed it. No vote came from {nodes}.")
        } else if let Some(nodes) = with_vote(|vote| matches!(vote, Vote::Late(_))) {
            text!("{voters} confirmed it. {nodes} came late, after the quorum.")
        } else {
            text!("{voters} confirmed it.")
        }
    }

    fn read(&self, lab: &Lab, outcome: &OutcomeFrame) -> Caption {
        let returned = || outcome.versions.iter().filter_map(|version| version.value.as_deref());
        let value = values(returned());
        let found = returned().count();
        let voters = self.counted(|_| true);
        let nodes = names(&voters);
        if lab.key(&self.operation.key).data_type().is_some() {
            return self.read_of_state(&value, &voters);
        }
        let missed = self.missed().and_then(|version| version.value.as_ref());
        match missed.map(|missed| short(missed.as_str())) {
            Some(missed) if self.history.misses_sibling && found > 0 => {
                return Caption::new(
                    text!("The read gets {value}, and misses its sibling {missed}."),
                    text!("The answer came from {nodes}."),
                );
            }
            missed if self.is_stale() => return self.stale_read(lab, &value, found, missed),
            _ => {}
        }
        if found > 1 {
            let parent = self.history.parent.as_ref().and_then(|parent| parent.value.as_ref());
            let detail = match parent.map(|parent| short(parent.as_str())) {
                Some(parent) => {
                    text!("Each writer replaced {parent} without seeing the other write.")
                }
                None => text!("The store keeps them side by side until a write replaces them.")
                    .to_owned(),
            };
            return Caption::new(text!("The read gets siblings: {value}."), detail);
        }
        if self.history.failed.is_live() {
            return Caption::new(
                text!("The read gets {value}, from the write that failed."),
                text!("A failed write is not undone where it was stored."),
            );
        }
        let shared =
            self.holders.iter().filter(|holder| holder.is_shared()).map(|holder| holder.node);
        let shared: Vec<NodeId> = shared.collect();
        let detail = if !self.operation.anomalies.is_empty() {
            format!("{}.", capital(&describe_anomalies(&self.operation.anomalies)))
        } else if shared.is_empty() || shared.len() == voters.len() {
            text!("The answer came from {nodes}.")
        } else {
            text!(
                "{nodes} answered. The newer value, from {shared}, wins.",
                shared = names(&shared)
            )
        };
        Caption { point: text!("The read gets {value}."), detail }
    }

    /// Returns the caption for a read of a counter or a set.
    fn read_of_state(&self, value: &str, voters: &[NodeId]) -> Caption {
        let point = if self.is_stale() {
            text!("The read gets {value}, and misses a write.")
        } else {
            text!("The read gets {value}.")
        };
        let nodes = names(voters);
        let detail = if voters.len() > 1 {
            text!("It merged the states of {nodes}.")
        } else {
            text!("The answer came from {nodes}.")
        };
        Caption { point, detail }
    }

    fn stale_read(&self, lab: &Lab, value: &str, found: usize, missed: Option<String>) -> Caption {
        let point = match found {
            1 => text!("The read gets {value}, a stale value."),
            _ => text!("The read gets {value}, and misses a write."),
        };
        let voters = self.counted(|_| true);
        let nodes = names(&voters);
        let is_coming = self.history.last_write.is_some_and(|(write, _)| {
            voters.iter().all(|node| {
                lab.in_flight()
                    .any(|flight| flight.request == write && flight.to == Endpoint::Node(*node))
            })
        });
        let detail = match missed {
            Some(value) if is_coming => {
                text!("Nothing is lost: {value} is still on its way to {nodes}.")
            }
            _ => text!("The last write was not on {nodes} when the read arrived."),
        };
        Caption { point, detail }
    }
}
