//! Puzzles: a script in one starting state, with the faults that may happen.

use ringside_language::text;
use ringside_model_checker::{Faults, Plan, PlannedOperation, Through, Wanted};
use ringside_sim::ClientId;
use ringside_store::{Duration, NodeId, Operation, Value};

use super::setup::{MAX_CLIENT_WAIT, REQUEST_TIMEOUT};
use super::start::{StartState, message_delay, replay_network, without_timers};
use super::{ModelCheckError, ModelSetup, Script, ScriptedOperation};
use crate::format::{Person, capitalised, client_text, list};
use crate::lab::Lab;
use crate::scenario::Scenario;

/// The longest time that a message takes in a typed puzzle. Even the longest game then ends before a request times out.
const MESSAGE_DELAY: Duration = Duration::from_ms(1);

/// A few requests in one starting state. A player, or the model checker, decides the order of their messages.
#[derive(Clone, Debug)]
pub struct Puzzle {
    /// A run in the starting state.
    pub(super) start: Lab,
    /// Sentences that describe the starting state. Empty for the default starting state.
    pub(super) start_description: Vec<String>,
    pub(super) script: Script,
    pub(super) faults: Faults,
    /// The symmetry class of each node. Nodes of one class are interchangeable in the starting state.
    pub(super) classes: Vec<usize>,
}

impl Puzzle {
    /// Changes a scenario so that only the player's moves decide what happens: no timer acts, and messages take hardly
    /// any time. `skews_us` has the skews that the clocks will get.
    pub fn stop_timers(scenario: &mut Scenario, skews_us: &[i64], has_partition: bool) {
        let needs_suspicions = has_partition && scenario.store.gossip.on;
        scenario.store = without_timers(&scenario.store, needs_suspicions);
        scenario.network = replay_network(message_delay(skews_us, &scenario.store, MESSAGE_DELAY));
        scenario.cluster.request_timeout = REQUEST_TIMEOUT;
    }

    /// Creates a puzzle that begins where `start` stands, whose scenario has been through [`Puzzle::stop_timers`].
    /// `wrong_clocks` lists the nodes whose clocks have a skew.
    pub fn new(
        start: Lab,
        key: String,
        requests: Vec<ScriptedOperation>,
        faults: Faults,
        wrong_clocks: &[NodeId],
    ) -> Self {
        let cluster = start.cluster();
        let replicas = cluster.preference_list(&start.key(&key));
        // A partition gives each node its side, and hints go to the fallbacks in the order of the ring.
        let is_each_node_special = !cluster.cuts().is_empty() || cluster.settings().hints.on;
        let role = |node: NodeId| {
            let is_special = is_each_node_special
                || wrong_clocks.contains(&node)
                || requests.iter().any(|request| request.through == Through::Node(node));
            (replicas.contains(&node), is_special.then_some(node))
        };
        let roles: Vec<_> = start.members().into_iter().map(role).collect();
        let classes = roles
            .iter()
            .map(|own| roles.iter().take_while(|other| *other != own).count())
            .collect();
        let script =
            Script { key, initial_value: None, operations: requests, looks_for_lost_writes: false };
        Self { start, start_description: Vec::new(), script, faults, classes }
    }

    /// Sets the sentences that describe the starting state.
    #[must_use]
    pub fn with_start_description(self, start_description: Vec<String>) -> Self {
        Self { start_description, ..self }
    }

    /// Returns a script in the simplest starting state of a setup.
    ///
    /// # Errors
    ///
    /// Fails if the cluster cannot be set up.
    pub fn of_script(setup: &ModelSetup, script: &Script) -> Result<Self, ModelCheckError> {
        StartState::all(setup, script)?[0].open(script, setup.faults)
    }

    /// Returns a run in the starting state.
    pub const fn start(&self) -> &Lab {
        &self.start
    }

    /// Returns the sentences that describe an unusual starting state.
    pub fn start_description(&self) -> &[String] {
        &self.start_description
    }

    /// Returns the key of all requests.
    pub fn key(&self) -> &str {
        &self.script.key
    }

    /// Returns the requests.
    pub fn requests(&self) -> &[ScriptedOperation] {
        &self.script.operations
    }

    /// Returns the faults that may happen in one game.
    pub const fn faults(&self) -> Faults {
        self.faults
    }

    /// Returns the name of the person who makes a request.
    pub fn person(&self, index: usize) -> String {
        Person::of(self.requests()[index].client)
            .map_or_else(|| text!("Somebody").to_owned(), Person::name)
    }

    /// Returns the number of a request among those of its person, from 1, or `None` if they have no other request.
    pub fn number(&self, index: usize) -> Option<usize> {
        let client = self.requests()[index].client;
        let count = |requests: &[ScriptedOperation]| {
            requests.iter().filter(|request| request.client == client).count()
        };
        (count(self.requests()) > 1).then(|| count(&self.requests()[..=index]))
    }

    /// Names a request so that it differs from all others: `Ann’s write`, or `Ben’s read 2`.
    pub fn request_name(&self, index: usize) -> String {
        let own = &self.requests()[index];
        let who = self.person(index);
        let name = match own.operation {
            Operation::Get => text!("{who}’s read"),
            Operation::Delete => text!("{who}’s delete"),
            _ => text!("{who}’s write"),
        };
        let is_alike = |other: &&ScriptedOperation| {
            (other.client, other.operation) == (own.client, own.operation)
        };
        match self.number(index) {
            Some(number) if self.requests().iter().filter(is_alike).count() > 1 => {
                format!("{name} {number}")
            }
            _ => name,
        }
    }

    /// Describes the wanted answer of a request in a sentence, or returns `None` if any answer will do.
    pub fn describe_goal(&self, index: usize) -> Option<String> {
        let request = capitalised(&self.request_name(index));
        Some(match self.requests()[index].wanted.as_ref()? {
            Wanted::Success => text!("{request} succeeds."),
            Wanted::Failure => text!("{request} fails."),
            Wanted::Values(values) if values.is_empty() => text!("{request} finds no value."),
            Wanted::Values(values) => {
                let values: Vec<String> =
                    values.iter().map(|value| client_text(value.as_str())).collect();
                text!("{request} returns {values}.", values = list(&values))
            }
        })
    }

    /// Builds the input of an explorer.
    pub(super) fn plan(&self) -> Plan {
        let cluster = self.start.cluster();
        let operations = self.requests();
        let key = self.start.key(self.key());
        // The explorer identifies a client by the index of the client's first operation.
        let client_index = |client: ClientId| {
            operations.iter().position(|scripted| scripted.client == client).unwrap_or(0)
        };
        let planned_operations = operations.iter().map(|scripted| PlannedOperation {
            client: client_index(scripted.client),
            operation: scripted.operation,
            value: scripted.value.as_deref().map(Value::new),
            through: scripted.through,
            waits_for: scripted.waits_for,
            wanted: scripted.wanted.clone(),
        });
        Plan {
            nodes: cluster.nodes().filter_map(|view| view.node.cloned()).collect(),
            now: self.start.now(),
            replicas: cluster.preference_list(&key).to_vec(),
            contexts: operations
                .iter()
                .map(|scripted| cluster.client_context(&key, scripted.client))
                .collect(),
            key,
            operations: planned_operations.collect(),
            faults: self.faults,
            timeout: MAX_CLIENT_WAIT,
            classes: self.classes.clone(),
            cuts: cluster.cuts().iter().copied().collect(),
            // To find lost writes, the contents of the disks must be part of each outcome.
            watches_disks: self.script.looks_for_lost_writes,
        }
    }
}
