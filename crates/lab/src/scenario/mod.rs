//! Scenarios: the initial state and the schedule of a run, as a readable and versioned file.
//!
//! A scenario can be made from a *typed example*: a short script that the user types, with lines such as `Ann reads x`.

pub mod bounds;
mod built_in;
pub(crate) mod check;
mod clock;
mod command;
mod defaults;
mod error;
mod json;
mod keys;
mod latency;
pub(crate) mod legs;
mod links;
mod locate;
mod migrate;
mod names;
mod packed;
mod placement;
mod plain_error;
mod planned;
mod read;
mod request;
mod request_slo;
mod same_run;
mod shape;
mod tokens;
mod workload;

pub use bounds::MAX_DURATION;
pub use built_in::{BUILT_IN, BuiltIn};
pub use check::{MAX_EVENTS, MAX_EXAMPLE_BYTES, MAX_KEY_BYTES, MAX_VALUE_BYTES};
pub use clock::{Clock, Skew};
pub(crate) use command::link_endpoints;
pub use command::{Command, CommandKind, DirectedLink};
pub use error::{ErrorLocation, ScenarioError};
pub use json::{duplicate_field_warnings, is_json_object, read_json};
pub use keys::DeclaredKey;
pub use latency::{ComponentModel, LatencyModel, MixtureComponent};
pub use legs::{LegModels, Legs};
pub(crate) use migrate::OLDEST_FORMAT;
pub use names::{LONGEST_NODE_NAME, LONGEST_PERSON_NAME, check_name};
pub use planned::Planned;
pub use read::{deserialize, set};
pub use request::{DetailedRequest, UserRequest};
pub use request_slo::RequestSlo;
pub use ringside_sim::ClientPlacement;
pub use shape::Shape;
pub use tokens::{MAX_TOKENS, PlacedTokens, Tokens, WeightedTokens};
pub use workload::{Distribution, MAX_CLIENTS, MAX_KEYS, MAX_RATE, Workload};

use std::sync::Arc;

use ringside_sim::{CoordinatorChoice, Regions};
use ringside_staleness::slo::Slo;
use ringside_store::{Duration, Level, Names, NodeId, Placement, Settings};
use serde::{Deserialize, Serialize};

use crate::story::Story;

/// The version of the scenario format that this program writes.
pub const FORMAT: u32 = 2;

/// A scenario, in the form of its file. Every field has a default: see `defaults.rs`.
// `remote = "Self"` turns the derived serde code into inherent functions. The trait implementations in `packed.rs` call
// them for JSON files, and use a binary form for the URLs that share a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self", default, deny_unknown_fields)]
pub struct Scenario {
    /// The version of the scenario format: 2. Files of format 1 can be read as well.
    pub format: u32,
    /// The title of the scenario.
    pub title: String,
    /// A description of one or two sentences.
    pub description: String,
    /// The seed of all randomness.
    pub seed: u64,
    /// The virtual time at which a non-interactive run ends, for example on the command line.
    pub duration: Duration,
    /// The moment at which the app has saved this run, and at which it opens the file. It does not affect the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub saved_at: Option<Duration>,
    /// The names of the nodes, and of the people: the named clients of a typed example, such as Ann. If a person's
    /// request names no coordinator, a hidden node that belongs to that person coordinates it.
    #[serde(skip_serializing_if = "Names::is_empty")]
    pub names: Names,
    /// The keys that need a declaration: counters, sets, and keys whose ring position or replicas are set explicitly.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub keys: Vec<DeclaredKey>,
    /// The nodes, their tokens, and the quorum sizes.
    pub cluster: Cluster,
    /// The settings of the store.
    pub store: Settings,
    /// The latency, loss and regions of the network.
    pub network: Network,
    /// The workload: operations that the clients send automatically. Files call this field `load`.
    #[serde(rename = "load")]
    pub workload: Workload,
    /// Where the clients are.
    #[serde(skip_serializing_if = "ClientPlacement::is_default")]
    pub clients: ClientPlacement,
    /// The staleness SLOs, and the rules for their alerts.
    pub slo: Slo,
    /// The SLOs for failures and latency, over the window of `slo`.
    #[serde(skip_serializing_if = "RequestSlo::is_default")]
    pub request_slo: RequestSlo,
    /// The schedule: commands, each with its time.
    pub events: Vec<Event>,
    /// The typed example that the scenario was made from, if any. It does not affect the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub example: Option<ExampleText>,
    /// The story: a series of captions that narrate the run. `None` if the scenario has no story.
    ///
    /// A scenario file has the story in the field `story`. That field is read separately, so serde skips it here.
    /// Built-in scenarios keep their stories in [`BuiltIn::story`]. The URL that shares a run does not contain the
    /// story, because the story does not affect the run.
    #[serde(skip)]
    pub story: Option<Arc<Story>>,
}

/// The text of a typed example.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExampleText {
    /// The example as the user typed it.
    pub text: String,
    /// For each of the scenario's events, the number of the line in `text` that produced it, counted from 1.
    pub lines: Vec<u32>,
}

/// The cluster of a scenario: its nodes, its ring and its quorums.
// `remote = "Self"` has the same purpose as on `Scenario`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(remote = "Self", default, deny_unknown_fields)]
pub struct Cluster {
    /// The number of nodes, 1 to 100.
    pub nodes: u16,
    /// The nodes' tokens, which are their positions on the ring: random ones, or one explicit position per node. Ignored if
    /// `partitions` is set, which tokens with weights do not allow.
    pub tokens: Tokens,
    /// The number of ring partitions: equal-sized ranges of the ring, which the nodes share evenly. The number
    /// must be at least the number of nodes, and at most 4096. With `None`, `tokens` divides the ring.
    pub partitions: Option<u32>,
    /// The number of replicas of a key.
    pub n: u16,
    /// The number of answers that a read needs. Ignored if `read_level` is set.
    pub r: u16,
    /// The number of acknowledgements that a write needs. Ignored if `write_level` is set.
    pub w: u16,
    /// The time that a coordinator waits for answers and acknowledgements.
    pub request_timeout: Duration,
    /// How clients choose the node that coordinates a request.
    pub coordinator: CoordinatorChoice,
    /// The time that a node takes to process a message, and the size of its mailbox.
    pub service: Service,
    /// The wall clocks that have skew or drift.
    pub clocks: Vec<Clock>,
    /// The time that a correct wall clock shows at the start, or `None` for zero.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_of_day: Option<Duration>,
    /// The number of replicas in each data centre, and the rack of each node, such as
    /// `{"replicas": [3, 3], "racks": [0, 0, 1, 1]}`. Each data centre is one of the network's regions. With `None`,
    /// the replicas of a key are simply the next N nodes on the ring.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub placement: Option<Placement>,
    /// The consistency level of reads, such as `LOCAL_QUORUM`, or `None` if any R answers count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub read_level: Option<Level>,
    /// The consistency level of writes, or `None` if any W acknowledgements count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub write_level: Option<Level>,
}

/// The time that a node takes to process a message, and the size of its mailbox:
/// `{"time": {"constant": "2ms"}, "mailbox": 64}`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Service {
    /// The time that a node takes per message, or `None` for no delay. A node processes one message at a time.
    pub time: Option<LatencyModel>,
    /// The number of messages that may wait at a node while it is busy. Further messages are refused. This applies only
    /// if `time` is set.
    pub mailbox: u32,
}

/// The network of a scenario.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Network {
    /// The time that messages between nodes take.
    pub latency: LatencyModel,
    /// Separate delays for the four legs of an operation: write, acknowledgement, read and answer. With `None`, these
    /// messages use `latency`.
    pub legs: Option<Legs>,
    /// The regions into which the nodes are divided. Messages between regions take extra time. With `None`, all nodes
    /// are in one region, unless `legs` is a preset that defines regions.
    pub regions: Option<Regions>,
    /// The time that messages between a client and a node take.
    pub client_latency: LatencyModel,
    /// The time after which a client gives up waiting for an answer.
    pub client_timeout: Duration,
    /// The share of messages between nodes that are lost, from 0 to 1.
    pub loss: f64,
    /// The share of messages between nodes that arrive twice, from 0 to 1.
    pub duplication: f64,
    /// The share of messages between nodes that get an extra delay, so that later messages can overtake them, from 0
    /// to 1.
    pub reordering: f64,
    /// The network links that have their own latency model or loss rate.
    pub links: Vec<Link>,
}

impl Network {
    /// Whether the network, or one of its links, loses messages at random.
    pub fn has_loss(&self) -> bool {
        self.loss > 0.0 || self.links.iter().any(|link| link.loss.is_some_and(|loss| loss > 0.0))
    }
}

/// The network link from one node to another, in one direction, with its own latency or loss rate.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Link {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The time that messages take, or `None` to use the network's latency model.
    #[serde(default)]
    pub latency: Option<LatencyModel>,
    /// The share of messages that are lost, from 0 to 1, or `None` to use the network's loss rate.
    #[serde(default)]
    pub loss: Option<f64>,
}

/// A command of a scenario's schedule.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Event {
    /// The time at which the command is executed, from the start of the run.
    pub at: Duration,
    /// The command to execute. Files call this field `do`, which is a reserved word in Rust.
    #[serde(rename = "do")]
    pub command: Command,
}

impl Default for Service {
    fn default() -> Self {
        let ringside_sim::Service { time: _, mailbox } = ringside_sim::Service::default();
        Self { time: None, mailbox }
    }
}
