//! What a new run takes over from the run that it replaces: the present nodes, and the keys that the user has written.

use std::borrow::Cow;

use ringside_sim::MAX_NODES;
use ringside_sorted::{SortedSet, sort_by_key};
use ringside_store::version::Siblings;
use ringside_store::{Duration, Instant, NodeId, Operation};

use crate::frame::merged_versions;
use crate::lab::Lab;
use crate::present::present_scenario;
use crate::scenario::{Command, Event, Scenario, Tokens};

/// The number of nodes that can join a new run before the name of a departed node is used again.
const UNUSED_NAMES: u16 = 20;

/// The start of a run that continues another one.
#[derive(Clone, Debug)]
pub struct Successor {
    /// The present settings, nodes and keys.
    pub scenario: Scenario,
    /// The keys whose writes are left out, because no starting value can stand for them.
    pub omitted_keys: Vec<String>,
    /// The nodes' new numbers.
    pub numbers: Renumbering,
}

/// New numbers for the nodes of a run. A run begins with the lowest numbers, so the departed nodes get the highest.
#[derive(Clone, Debug)]
pub struct Renumbering {
    /// The old number of each node, by its new number. It is empty if no node has departed.
    old_numbers: Vec<NodeId>,
}

impl Renumbering {
    fn of(lab: &Lab) -> Self {
        let members = lab.members();
        let node_count = lab.cluster().nodes().count() as u16;
        if members.len() == usize::from(node_count) {
            return Self { old_numbers: Vec::new() };
        }
        // Nodes are dealt to the data centres in turn, so this order keeps as many as possible in theirs.
        let centres = lab.scenario().shape().centres;
        let mut old_numbers = members.clone();
        sort_by_key(&mut old_numbers, |node| {
            let centre = node.0 % centres;
            let earlier =
                members.iter().filter(|other| *other < node && other.0 % centres == centre);
            earlier.count() * usize::from(centres) + usize::from(centre)
        });
        let named_count = lab.scenario().names.nodes.len() as u16;
        let unused = node_count..(node_count + UNUSED_NAMES).clamp(named_count, MAX_NODES);
        let departed = (0..node_count).map(NodeId).filter(|node| !members.contains(node));
        old_numbers.extend(unused.map(NodeId).chain(departed));
        Self { old_numbers }
    }

    /// Whether every node keeps its number.
    pub const fn is_unchanged(&self) -> bool {
        self.old_numbers.is_empty()
    }

    /// Returns the number that a node of the old run has in the new one.
    pub fn new_number(&self, node: NodeId) -> NodeId {
        let index = self.old_numbers.iter().position(|old| *old == node);
        index.map_or(node, |index| NodeId(index as u16))
    }

    /// Gives each node of `new` the name, size, zone, clock and links that it has in `old`.
    fn apply(&self, old: &Scenario, new: &mut Scenario) {
        let present = &self.old_numbers[..usize::from(new.cluster.nodes)];
        new.names.nodes = self.old_numbers.iter().map(|node| old.names.of(*node)).collect();
        if let Tokens::Weighted(weighted) = &old.cluster.tokens {
            let weights = present.iter().map(|node| old.cluster.tokens.weight_of(*node));
            new.cluster.tokens = Tokens::weighted(weighted.random, weights.collect());
        }
        if let Some(placement) = &mut new.cluster.placement {
            placement.racks = present.iter().map_while(|node| placement.rack(*node)).collect();
        }
        new.cluster.clocks.clone_from(&old.cluster.clocks);
        new.network.links.clone_from(&old.network.links);
        new.keys.clone_from(&old.keys);
        new.clients = old.clients;
        let mentions = (new.cluster.clocks.iter_mut().map(|clock| &mut clock.node))
            .chain(new.network.links.iter_mut().flat_map(|link| [&mut link.from, &mut link.to]))
            .chain(new.keys.iter_mut().flat_map(|key| &mut key.on))
            .chain(&mut new.clients.first_node);
        for node in mentions {
            *node = self.new_number(*node);
        }
        new.forget_missing_nodes();
    }
}

impl Successor {
    /// Returns the start of a run that continues `lab`, without its history and its faults.
    pub fn of(lab: &Lab) -> Self {
        let numbers = Renumbering::of(lab);
        let mut scenario = present_scenario(lab);
        if !numbers.is_unchanged() {
            numbers.apply(lab.scenario(), &mut scenario);
        }
        let mut cluster = Cow::Borrowed(lab.cluster());
        // The user's last write may not have reached a replica yet.
        let last_request = lab.observers.user_operations.last();
        if let Some((_, deadline)) = last_request.and_then(|request| cluster.deadline(request)) {
            cluster.to_mut().advance(deadline, u64::MAX);
        }
        let mut omitted_keys = Vec::new();
        for key in written_keys(lab) {
            match preloads(&scenario, key, &merged_versions(&cluster, key)) {
                Some(preloads) => replace_starting_data(&mut scenario.events, key, preloads),
                None => omitted_keys.push(key.to_owned()),
            }
        }
        Self { scenario, omitted_keys, numbers }
    }
}

/// Lists the keys that the user or the schedule has written since the starting data.
fn written_keys(lab: &Lab) -> SortedSet<&str> {
    let scheduled = (lab.scenario().events.iter())
        .filter(|event| event.at > Duration::ZERO && Instant::ZERO + event.at <= lab.now())
        .map(|event| &event.command);
    scheduled
        .chain(lab.commands().iter().map(|(_, command)| command))
        .filter_map(written_key)
        .collect()
}

fn written_key(command: &Command) -> Option<&str> {
    match command {
        Command::Preload { key, .. } => Some(key),
        _ => command
            .request()
            .filter(|asked| asked.operation != Operation::Get)
            .map(|asked| asked.key),
    }
}

/// Returns the events that give a key its present value. Returns `None` if it has siblings or expires, or if it is a counter
/// below zero.
fn preloads(scenario: &Scenario, key: &str, versions: &Siblings) -> Option<Vec<Event>> {
    let live = versions.iter().filter(|version| version.value.is_some());
    let values = match (versions.state(), &live.collect::<Vec<_>>()[..]) {
        (Some(state), _) => state.values(),
        (None, []) => Vec::new(),
        (None, [only]) if only.expires.is_none() => vec![only.value.as_ref()?.as_str().to_owned()],
        (None, _) => return None,
    };
    let preload = |value| {
        let command = Command::Preload { key: key.to_owned(), value };
        scenario.check_type(&command).is_ok().then_some(Event { at: Duration::ZERO, command })
    };
    values.into_iter().map(preload).collect()
}

/// Puts `preloads` in the place of the events that write a key, or else before all events.
fn replace_starting_data(events: &mut Vec<Event>, key: &str, preloads: Vec<Event>) {
    let writes_key = |event: &Event| written_key(&event.command) == Some(key);
    let index = events.iter().position(writes_key).unwrap_or(0);
    events.retain(|event| !writes_key(event));
    events.splice(index..index, preloads);
}
