//! The states of a counter or a set that merge into its value.

use std::sync::Arc;

use ringside_sorted::SortedSet;
use ringside_store::crdt::{DataType, State};
use ringside_store::settings::Order;
use ringside_store::version::{Dot, Siblings, Version, VersionVector};
use ringside_store::{NodeId, Value};

use crate::lab::Lab;
use crate::observers::metrics::TrueValue;
use crate::observers::versions::VersionEvent;

/// A counter or a set, with the states that it comes from.
#[derive(Clone, Debug, PartialEq)]
pub struct Merge {
    /// The key.
    pub key: String,
    /// Its type.
    pub data_type: DataType,
    /// The states that the nodes hold, if these differ. Otherwise they are the latest earlier states.
    pub inputs: Vec<HeldState>,
    /// The merge of all states that the nodes hold, as replicas or in hints.
    pub result: HeldState,
    /// The relation of the result to the inputs.
    pub relation: Relation,
    /// The adds that a set had in its recent states, including those that are removed or replaced now.
    pub recent_adds: SortedSet<(Value, Dot)>,
    /// What the clients' updates amount to.
    pub truth: TrueValue,
}

/// The relation of a counter or a set to the states that are shown with it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// The nodes hold different states, whose merge it is.
    WillMerge,
    /// It is the merge of earlier states, and no node holds another.
    Merged,
    /// It follows from an update of earlier states, or there are no earlier states.
    Updated,
}

/// A state with the nodes that hold it, or held it.
#[derive(Clone, Debug, PartialEq)]
pub struct HeldState {
    /// The state.
    pub state: State,
    /// The updates that it has.
    pub clock: VersionVector,
    /// The nodes.
    pub nodes: Vec<NodeId>,
}

/// Distinct states, each with its nodes.
#[derive(Default)]
struct States(Vec<(Arc<Version>, Vec<NodeId>)>);

impl States {
    fn add(&mut self, version: &Arc<Version>, node: NodeId) {
        match self.0.iter_mut().find(|(known, _)| known.past == version.past) {
            Some((_, nodes)) if nodes.contains(&node) => {}
            Some((_, nodes)) => nodes.insert(nodes.partition_point(|other| *other < node), node),
            None => self.0.push((Arc::clone(version), vec![node])),
        }
    }

    /// Adds a state unless a later one is known, and drops the earlier ones.
    fn add_latest(&mut self, version: &Arc<Version>, node: NodeId) {
        let is_later =
            |one: &Version, other: &Version| one.includes(other) && one.past != other.past;
        if !self.0.iter().any(|(known, _)| is_later(known, version)) {
            self.0.retain(|(known, _)| !is_later(version, known));
            self.add(version, node);
        }
    }

    fn merged(&self) -> Siblings {
        let mut merged = Siblings::new();
        for (version, _) in &self.0 {
            merged.merge(&Siblings::of(Arc::clone(version)), Order::Dotted);
        }
        merged
    }
}

/// Returns the states of a counter or a set, or `None` if the key is neither.
pub fn crdt_states(lab: &Lab, key: &str) -> Option<Merge> {
    let key = lab.key(key);
    let data_type = key.data_type()?;
    let mut inputs = States::default();
    for view in lab.cluster().nodes() {
        let hints = view.disk.hints().of_key(&key).map(|(_, siblings, _)| siblings);
        for version in view.disk.get(&key).into_iter().chain(hints).filter_map(Siblings::with_state)
        {
            inputs.add(version, view.id);
        }
    }
    let merged = inputs.merged();
    let describe = |siblings: &Siblings, nodes: &[NodeId]| HeldState {
        state: siblings.state().cloned().unwrap_or_else(|| State::new(data_type)),
        clock: siblings.clock(),
        nodes: nodes.to_vec(),
    };
    let holders = inputs.0.iter().find(|(version, _)| Some(version) == merged.with_state());
    let result = describe(&merged, holders.map_or(&[], |(_, nodes)| nodes));
    let mut earlier = States::default();
    let mut recent_adds = SortedSet::new();
    for event in lab.observers.lineages.history_of(&key).1 {
        let VersionEvent::Held(node, held) = &event.kind else { continue };
        if let Some(State::Set(set)) = held.state() {
            set.adds().iter().for_each(|add| _ = recent_adds.insert(add.clone()));
        }
        if let Some(version) =
            held.with_state().filter(|version| result.clock.dominates(version.past.vector()))
        {
            earlier.add_latest(version, *node);
        }
    }
    let mut relation = Relation::WillMerge;
    if inputs.0.len() < 2 {
        inputs = earlier;
        let is_merge = inputs.0.len() > 1 && inputs.merged() == merged;
        relation = if is_merge { Relation::Merged } else { Relation::Updated };
    }
    let inputs =
        inputs.0.into_iter().map(|(version, nodes)| describe(&Siblings::of(version), &nodes));
    let truth = lab.checker.metrics.true_values.of(&key).cloned().unwrap_or_default();
    Some(Merge {
        key: key.name().to_owned(),
        data_type,
        inputs: inputs.collect(),
        result,
        relation,
        recent_adds,
        truth,
    })
}
