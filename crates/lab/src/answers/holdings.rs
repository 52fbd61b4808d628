//! The result of a `show` command: the values that each node stores for a key, as data and as sentences.

use std::fmt::Display;

use ringside_language::{count, text};
use ringside_store::NodeId;
use ringside_store::Settings;
use ringside_store::crdt::{AddWinsSet, DataType, PnCounter, State};
use ringside_store::settings::Order;
use ringside_store::version::{Actor, Dot, Siblings, Version};

use super::read_reasons::list_nodes;
use super::ring_reports::{MAX_LISTED, describe_walk};
use super::{describe_values, values_of, values_or_initial};
use crate::format::{client_text, counter_totals, describe_value, first_few, list, vector_clock};
use crate::lab::Lab;

/// The replicas of a key, and the values that each node holds for the key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KeyHoldings {
    /// The key's type if the key is a counter or a set, or `None` if the key holds ordinary values.
    pub data_type: Option<DataType>,
    /// The replicas, in the order of the ring.
    pub replicas: Vec<NodeId>,
    /// What each member of the cluster holds, in the order of the node IDs.
    pub nodes: Vec<NodeHolding>,
    /// The hints that nodes keep for this key.
    pub hints: Vec<Hint>,
    /// A sentence on the tokens that the walk from the key passes.
    pub walk: String,
}

/// The values that one node holds for a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeHolding {
    /// The node.
    pub node: NodeId,
    /// Whether the node is running.
    pub is_up: bool,
    /// The node's values, without tombstones.
    pub values: Vec<String>,
    /// Whether the node has only tombstones for the key.
    pub is_deleted: bool,
}

/// A hint: the values that one node keeps for a replica that it could not reach.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hint {
    /// The node that keeps the hint.
    pub holder: NodeId,
    /// The replica that the hint will be delivered to.
    pub replica: NodeId,
    /// The values. There are none for a delete.
    pub values: Vec<String>,
}

/// Returns the values that each node currently stores for a key.
pub fn holdings_of(lab: &Lab, key: &str) -> KeyHoldings {
    let key = lab.key(key);
    let members = lab.members();
    let replicas = lab.cluster().preference_list(&key).to_vec();
    let mut nodes = Vec::new();
    let mut hints = Vec::new();
    // In a typed example (a script that the user typed), a person such as Ann has a hidden coordinator node. That node
    // is not a member of the cluster, but it can keep hints.
    for view in lab.cluster().nodes_and_people() {
        for (replica, siblings, _) in view.disk.hints().of_key(&key) {
            hints.push(Hint { holder: view.id, replica, values: values_of(siblings) });
        }
        if members.contains(&view.id) {
            let siblings = view.disk.get(&key);
            let values = match siblings {
                // On a replica, a counter that nobody has changed shows as 0 and not as nothing.
                None if replicas.contains(&view.id) => values_or_initial(&key, &Siblings::new()),
                _ => siblings.map_or_default(values_of),
            };
            let is_deleted = siblings.is_some_and(|siblings| !siblings.is_live());
            nodes.push(NodeHolding { node: view.id, is_up: view.up, values, is_deleted });
        }
    }
    let walk = describe_walk(lab, key.name());
    KeyHoldings { data_type: key.data_type(), replicas, nodes, hints, walk }
}

impl KeyHoldings {
    /// Whether a node is worth mentioning: it is a replica, or it stores the key without being a replica.
    pub fn is_relevant(&self, holding: &NodeHolding) -> bool {
        self.replicas.contains(&holding.node) || holding.is_deleted || !holding.values.is_empty()
    }

    /// Lists what the nodes hold: `A: v0; B: v1; C: nothing`.
    pub(super) fn describe(&self) -> String {
        let describe_node = |holding: &NodeHolding| {
            let contents = if holding.is_deleted {
                text!("a tombstone").to_owned()
            } else {
                describe_values(&holding.values)
            };
            format!("{}: {contents}", holding.node)
        };
        self.nodes
            .iter()
            .filter(|holding| self.is_relevant(holding))
            .map(describe_node)
            .collect::<Vec<_>>()
            .join("; ")
    }

    /// Returns the sentences that accompany the values. They name the replicas (unless every node is a replica), the
    /// nodes that are down, and the hints.
    pub(super) fn remarks(&self, key: &str) -> Vec<String> {
        let mut sentences = Vec::new();
        if self.replicas.len() < self.nodes.len() {
            let key = client_text(key);
            let nodes = list(&self.replicas);
            sentences.push(count!(
                self.replicas.len() as u64,
                "The replica of {key} is {nodes}.",
                "The replicas of {key} are {nodes}."
            ));
        }
        let down_holdings =
            self.nodes.iter().filter(|holding| !holding.is_up && self.is_relevant(holding));
        sentences
            .extend(down_holdings.map(|holding| text!("{node} is down.", node = holding.node)));
        for Hint { holder, replica, values } in &self.hints {
            let contents = if values.is_empty() && self.data_type.is_none() {
                text!("a tombstone").to_owned()
            } else {
                describe_values(values)
            };
            sentences
                .push(text!("{holder} keeps {what} as a hint for {replica}.", what = contents));
        }
        sentences
    }
}

/// Returns a sentence for each state of a counter or a set that a member holds, with its totals or its dots.
pub(super) fn describe_states(lab: &Lab, key: &str) -> Vec<String> {
    let key = lab.key(key);
    let members = lab.members();
    let mut entries: Vec<(&State, Vec<NodeId>)> = Vec::new();
    for view in lab.cluster().nodes().filter(|view| members.contains(&view.id)) {
        let Some(state) = view.disk.get(&key).and_then(Siblings::state) else { continue };
        match entries.iter_mut().find(|(other, _)| *other == state) {
            Some((_, holders)) => holders.push(view.id),
            None => entries.push((state, vec![view.id])),
        }
    }
    let describe_entry = |(state, holders): &(&State, Vec<NodeId>)| {
        let nodes = list_nodes(holders);
        match state {
            State::Counter(counter) => {
                text!("The totals on {nodes} are {totals}.", totals = format_totals(counter))
            }
            State::Set(set) => text!(
                "The dots on {nodes} are {dots}, with the clock {clock}.",
                dots = format_dots(set),
                clock = format_clock_entries(set.clock().iter())
            ),
        }
    };
    entries.iter().map(describe_entry).collect()
}

/// Returns a sentence for each version of a key that a member holds. The sentence gives the version's vector clock, or
/// its timestamp under last write wins.
pub(super) fn describe_clocks(lab: &Lab, key: &str) -> Vec<String> {
    let key = lab.key(key);
    let members = lab.members();
    let settings = lab.cluster().settings();
    // Each entry has the nodes whose versions get the same sentence.
    let mut entries: Vec<(String, &Version, Vec<NodeId>)> = Vec::new();
    for view in lab.cluster().nodes().filter(|view| members.contains(&view.id)) {
        for version in view.disk.get(&key).into_iter().flat_map(Siblings::iter) {
            let sentence = describe_clock(version, &name_of(version), settings);
            match entries.iter_mut().find(|(other, ..)| *other == sentence) {
                Some((.., nodes)) if nodes.contains(&view.id) => {}
                Some((.., nodes)) => nodes.push(view.id),
                None => entries.push((sentence, &**version, vec![view.id])),
            }
        }
    }
    let describe_entry = |(sentence, version, holders): &(String, &Version, Vec<NodeId>)| {
        let nodes = list_nodes(holders);
        // Versions with equal values are told apart by their nodes, and siblings with equal values also by their dots.
        let equals = entries.iter().filter(|(other_sentence, other, _)| {
            other_sentence != sentence && other.value == version.value
        });
        let other_holders: Vec<&NodeId> = equals.flat_map(|(.., holders)| holders).collect();
        if other_holders.is_empty() {
            return sentence.clone();
        }
        let mut value = name_of(version);
        if other_holders.iter().any(|node| holders.contains(node)) {
            value = format!("{value} ({})", version.dot);
        }
        describe_clock(version, &text!("{value} on {nodes}"), settings)
    };
    entries.iter().map(describe_entry).collect()
}

fn name_of(version: &Version) -> String {
    let value = version.value.as_ref();
    value.map_or_else(|| text!("the tombstone").to_owned(), |value| describe_value(value.as_str()))
}

/// Gives the vector clock, the timestamp or the rank of the version that `name` names.
fn describe_clock(version: &Version, name: &str, settings: &Settings) -> String {
    // The version's `dot` identifies the write that created it, and `past` holds the writes that the version
    // replaces. `past` consists of a vector, plus any dots `beyond` that vector.
    let Dot { actor, counter } = version.dot;
    let mut clock = version.past.to_vector();
    if settings.quorum.register {
        text!("The rank of {name} is {rank}.", rank = version.rank)
    } else if settings.order() == Order::LastWriteWins {
        text!("The timestamp of {name} is {time} ms.", time = version.written.as_ms())
    } else if !version.past.has_gaps() && clock.get(actor) + 1 >= counter {
        clock.raise(actor, counter);
        text!("The clock of {name} is {clock}.", clock = format_clock_entries(clock.iter()))
    } else {
        // The clock has a gap, which a vector cannot express.
        let clock = vector_clock(version.dot, &version.past, Order::Dotted, &|_| true);
        text!("The clock of {name} is {clock}.")
    }
}

/// Writes what each node has added to a counter and subtracted from it: `[(A,+5),(B,+1 −2)]`.
fn format_totals(counter: &PnCounter) -> String {
    format_clock_entries(
        counter.entries().iter().map(|(actor, count)| (*actor, counter_totals(*count))),
    )
}

/// Writes the members of a set, once with each of their dots: `{eggs (B,1), milk (A,2)}`.
fn format_dots(set: &AddWinsSet) -> String {
    let adds = set.adds().iter().map(|(member, Dot { actor, counter })| {
        format!("{} ({actor},{counter})", describe_value(member.as_str()))
    });
    format!("{{{}}}", first_few(&adds.collect::<Vec<_>>(), MAX_LISTED))
}

/// Formats the entries of a clock, or a list of dots, as the Dynamo paper does: `[(A,2),(B,1)]`.
fn format_clock_entries(entries: impl Iterator<Item = (Actor, impl Display)>) -> String {
    let pairs: Vec<String> =
        entries.map(|(actor, counter)| format!("({actor},{counter})")).collect();
    format!("[{}]", pairs.join(","))
}
