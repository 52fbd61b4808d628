//! Describes the scope of a model-checking search: the cases that it covers. A result of "this anomaly never happens"
//! is true only for those cases.
//!
//! A search tries all interleavings of a [`Script`], which is a few operations on one key.

use ringside_language::{count, text};
use ringside_model_checker::{Faults, Through};
use ringside_store::Operation;
use ringside_store::settings::Order;
use serde::{Deserialize, Serialize};

use super::script::ScriptedOperation;
use super::setup::uses_timestamp_order;
use super::{ModelSetup, Puzzle, Question, Script};
use crate::format::{Person, client_text};
use crate::scenario::{Command, Scenario};

/// A description of the cases that a search covers. Each string is a clause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scope {
    /// The operations whose interleavings are checked.
    pub operations: String,
    /// The number of nodes and replicas.
    pub cluster: String,
    /// The faults that may happen.
    pub faults: Vec<String>,
    /// The states in which the search begins.
    pub starting_states: Vec<String>,
    /// The behaviours that an ordinary run can have, but that the search does not cover. JSON calls this field
    /// `left_out`, like its heading.
    #[serde(rename = "left_out")]
    pub omissions: Vec<String>,
}

impl Scope {
    pub(super) fn new(setup: &ModelSetup, script: &Script, question: Question) -> Self {
        let nodes = setup.node_count(script);
        let [n, ..] = setup.n_r_w();
        Self {
            operations: describe_operations(script),
            cluster: describe_cluster(nodes, n),
            // A crash may wipe a disk only in a search that looks for lost writes.
            faults: describe_faults(setup.faults, script.looks_for_lost_writes),
            starting_states: describe_starting_states(setup, script),
            omissions: describe_omissions(setup, script, question),
        }
    }

    /// Returns the scope of the verdict that a puzzle is impossible.
    pub fn of_puzzle(puzzle: &Puzzle) -> Self {
        let store = &puzzle.start.scenario().store;
        let cluster = &puzzle.start.scenario().cluster;
        let omissions = [
            (true, text!("delays between a client and its coordinator")),
            (true, text!("everything that waits for a timer, such as the delivery of hints")),
            (store.hints.on, text!("new suspicions between the nodes")),
            (uses_timestamp_order(store), text!("clock drift, and writes with equal timestamps")),
        ];
        let omissions = omissions.into_iter().filter(|(applies, _)| *applies);
        Self {
            operations: count!(
                puzzle.requests().len() as u64,
                "the puzzle’s # request, in every order of its messages",
                "the puzzle’s # requests, in every order of their messages"
            ),
            cluster: describe_cluster(cluster.nodes, cluster.n),
            faults: describe_faults(puzzle.faults, false),
            starting_states: vec![text!("the puzzle’s setup").to_owned()],
            omissions: omissions.map(|(_, clause)| clause.to_owned()).collect(),
        }
    }

    /// Adds to `omissions` the parts of a scenario that the search does not cover. `checked_count` is the number of
    /// the scenario's scheduled requests that are in the script.
    pub(super) fn add_scenario_omissions(&mut self, scenario: &Scenario, checked_count: usize) {
        let commands = || scenario.events.iter().map(|event| &event.command);
        let mut clauses = Vec::new();
        if scenario.workload.on {
            clauses.push(text!("the scenario’s workload").to_owned());
        }
        let omitted_count = commands().filter_map(Command::request).count() - checked_count;
        if omitted_count > 0 {
            clauses.push(count!(
                omitted_count as u64,
                "# scheduled request",
                "# scheduled requests"
            ));
        }
        let mut command_names: Vec<&str> = Vec::new();
        for command in commands().filter(|command| command.request().is_none()) {
            if !command_names.contains(&command.name()) {
                command_names.push(command.name());
            }
        }
        if !command_names.is_empty() {
            clauses
                .push(text!("the scheduled commands ({names})", names = command_names.join(", ")));
        }
        if commands().filter_map(Command::request).any(|request| request.ttl.is_some()) {
            clauses.push(text!("the time to live of scheduled writes").to_owned());
        }
        let network = &scenario.network;
        if network.has_loss() || network.duplication > 0.0 {
            clauses.push(text!("the network’s rates of loss and duplication").to_owned());
        }
        // Put the scenario's omissions before the general omissions.
        self.omissions.splice(0..0, clauses);
    }

    /// Lists the sections of the scope, each with its heading and its clauses.
    pub fn sections(&self) -> [(&'static str, &[String]); 5] {
        [
            (text!("Operations"), std::slice::from_ref(&self.operations)),
            (text!("Cluster"), std::slice::from_ref(&self.cluster)),
            (text!("Faults"), &self.faults),
            (text!("Starting states"), &self.starting_states),
            (text!("Left out"), &self.omissions),
        ]
    }
}

fn describe_cluster(nodes: u16, n: u16) -> String {
    if nodes == n {
        count!(nodes, "# node, which is the replica", "# nodes, all of them replicas")
    } else {
        count!(
            n,
            "{nodes} nodes, # of which is a replica",
            "{nodes} nodes, # of which are replicas"
        )
    }
}

fn describe_operations(script: &Script) -> String {
    let clauses: Vec<String> = script.operations.iter().map(describe_operation).collect();
    text!("on the key {key}, {steps}", key = client_text(&script.key), steps = clauses.join(", "))
}

fn describe_operation(scripted: &ScriptedOperation) -> String {
    let who = match (Person::of(scripted.client), scripted.client.node()) {
        (Some(person), _) => person.name(),
        (None, Some(node)) => text!("the client at {node}"),
        (None, None) => text!("a client").to_owned(),
    };
    let clause = match scripted.operation {
        Operation::Delete => text!("{who} deletes"),
        Operation::Get if scripted.waits_for != 0 => text!("afterwards {who} reads"),
        Operation::Get => text!("{who} reads"),
        _ => text!("{who} writes"),
    };
    // `through` says which nodes may coordinate the operation.
    match scripted.through {
        Through::Any | Through::Among(_) => clause,
        Through::Another => text!("{words} through another node", words = clause),
        Through::Node(node) if scripted.client.node() == Some(node) => clause,
        Through::Node(node) => text!("{words} through {node}", words = clause),
    }
}

fn describe_faults(faults: Faults, may_lose_disks: bool) -> Vec<String> {
    let Faults { losses, duplicates, crashes, wipes, timeouts } = faults;
    let mut clauses = Vec::new();
    if losses > 0 {
        clauses.push(count!(losses, "up to # lost message", "up to # lost messages"));
    }
    if duplicates > 0 {
        clauses.push(count!(
            duplicates,
            "up to # duplicated message",
            "up to # duplicated messages"
        ));
    }
    if crashes > 0 {
        let crashes = count!(crashes, "up to # crash", "up to # crashes");
        clauses.push(if may_lose_disks {
            text!("{crashes} with a restart, in which the disk may be lost")
        } else {
            text!("{crashes} with a restart, in which no disk is lost")
        });
    }
    if wipes > 0 {
        clauses.push(count!(wipes, "up to # lost disk", "up to # lost disks"));
    }
    if timeouts > 0 {
        clauses.push(count!(
            timeouts,
            "up to # timeout of all requests",
            "up to # timeouts of all requests"
        ));
    }
    if clauses.is_empty() {
        clauses
            .push(text!("none, but messages between nodes can be delayed for any time").to_owned());
    }
    clauses
}

/// Describes the starting states. No time passes during a search, so the search covers effects of time, such as clock
/// skew, by beginning in several different states.
fn describe_starting_states(setup: &ModelSetup, script: &Script) -> Vec<String> {
    let store = &setup.store;
    let mut clauses = vec![match &script.initial_value {
        Some(_) => text!("all replicas hold an old value, which the clients have seen"),
        None => text!("the key is new"),
    }];
    // `uses_scenario_nodes` means that the search uses a scenario's nodes, and not just as many nodes as it needs.
    if setup.has_skew() && setup.uses_scenario_nodes {
        clauses.push(text!(
            "all writes are closer together than the clocks differ, or all are further apart"
        ));
    } else if setup.has_skew() && store.quorum.register {
        // With `quorum.register`, keys are linearizable registers.
        clauses.push(text!("the slowest and the fastest clock take part"));
    } else if setup.has_skew() {
        clauses.push(text!("the old value has the timestamp of the slowest or the fastest clock"));
    } else if uses_timestamp_order(store) && !setup.left_out.clocks {
        clauses.push(text!("the clocks agree"));
    }
    if store.versions.truncation.is_some_and(|rule| rule.age.as_us() > 0) {
        clauses.push(text!(
            "the entries of a vector clock are either all old enough to be truncated, or all too young"
        ));
    }
    if setup.is_sloppy() {
        clauses
            .push(text!("no partition, or any partition into two sides that suspect each other"));
    }
    clauses.into_iter().map(str::to_owned).collect()
}

/// Lists the behaviours that an ordinary run with these settings can have, but that the search does not cover.
fn describe_omissions(setup: &ModelSetup, script: &Script, question: Question) -> Vec<String> {
    let store = &setup.store;
    let is_last_write_wins = store.versions.order == Order::LastWriteWins && !store.quorum.register;
    let node_count = setup.node_count(script);
    let has_more_nodes = node_count < setup.cluster.nodes + setup.left_out.node_count;
    // Each entry holds whether the omission applies, and its description.
    let omissions = [
        (true, text!("more operations, and overlapping requests by one client")),
        (true, text!("changes of settings or membership")),
        (true, text!("delays between a client and its coordinator")),
        (true, text!("the lengths of timeouts, and queues at busy nodes")),
        (
            !setup.uses_scenario_nodes && node_count == setup.cluster.n,
            text!("coordinators that are not replicas"),
        ),
        (has_more_nodes && node_count > setup.cluster.n, text!("the other nodes of the cluster")),
        (setup.left_out.data_types, text!("counters and sets")),
        (setup.left_out.clocks && !setup.has_skew(), text!("wrong clocks")),
        (setup.left_out.clocks && setup.has_skew(), text!("the other wrong clocks")),
        (store.gossip.on && !setup.is_sloppy(), text!("gossip and failure detection")),
        (setup.is_sloppy(), text!("the timing of gossip and failure detection")),
        (setup.is_sloppy(), text!("a partition that begins or heals between the operations")),
        (
            // `is_sloppy` also requires gossip.
            store.quorum.sloppy && !setup.is_sloppy(),
            text!("the sloppy quorum, which has no effect without gossip"),
        ),
        (uses_timestamp_order(store), text!("clock drift, and writes with equal timestamps")),
        (
            is_last_write_wins && setup.has_skew() && question == Question::StaleRead,
            text!(
                "a write that loses to an earlier write’s timestamp, which counts as lost and not as missed"
            ),
        ),
        (store.hints.on || setup.is_sloppy(), text!("the delivery and expiry of hints")),
        (store.anti_entropy.on, text!("anti-entropy")),
        (store.quorum.speculation.is_some(), text!("speculative reads")),
        (store.deletes.default_ttl.is_some(), text!("the expiry of values")),
        (store.deletes.grace.is_some(), text!("the removal of tombstones")),
    ];
    omissions
        .into_iter()
        .filter(|(applies, _)| *applies)
        .map(|(_, clause)| clause.to_owned())
        .collect()
}
