//! The commands that a user or a schedule gives to a run: their file format, their validation, and their descriptions.

use ringside_language::{number, text};
use ringside_sim::{ClientId, CoordinatorChoice, MAX_NODES, MessageId, Regions};
use ringside_store::{Duration, Level, Levels, NodeId, Operation, Settings};
use serde::{Deserialize, Serialize};
use strum::{EnumDiscriminants, IntoStaticStr, VariantArray};

use super::bounds::{
    CheckResult, check_length, check_max_duration, check_node, check_positive, check_range,
};
use super::check::{self, MAX_KEY_BYTES, MAX_VALUE_BYTES};
use super::links::{check_link, check_links, check_partition, check_swizzle};
use super::planned::Planned;
use super::request::{DetailedRequest, UserRequest};
use super::{Clock, LatencyModel, Legs, Service, Workload, legs};
use crate::format::{
    Person, client_name, client_text, describe_coordinator_choice, describe_levels, describe_links,
    describe_update_command, joined, operation_name,
};
use crate::scenario::ScenarioError;

/// A command of the user or of a scenario's schedule. Commands are data: a run is a scenario, a seed and
/// the commands with their times.
///
/// In files a command is written as `{"crash": "A"}` or `"heal"`.
///
/// A link in this file is the network connection from one node to another. A person is a named client, such as Ann.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, IntoStaticStr, EnumDiscriminants)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
#[strum(serialize_all = "snake_case")]
#[strum_discriminants(name(CommandKind), derive(VariantArray))]
pub enum Command {
    /// Write a value, replacing the versions that the user has read of the key.
    Put {
        /// The key.
        key: String,
        /// The value.
        value: String,
        /// The node that is asked to coordinate; `None` leaves the choice to the client.
        #[serde(default)]
        through: Option<NodeId>,
        /// The time after which the value expires; `None` uses the default from the store's settings.
        #[serde(default)]
        ttl: Option<Duration>,
    },
    /// Read a key.
    Get {
        /// The key.
        key: String,
        /// The node that is asked to coordinate; `None` leaves the choice to the client.
        #[serde(default)]
        through: Option<NodeId>,
    },
    /// Write a tombstone, replacing the versions that the user has read of the key.
    Delete {
        /// The key.
        key: String,
        /// The node that is asked to coordinate; `None` leaves the choice to the client.
        #[serde(default)]
        through: Option<NodeId>,
    },
    /// Change N, R and W of the running cluster. This clears the consistency levels, so any R replicas form a read
    /// quorum, and any W form a write quorum. If the cluster has data centres, N is the sum of their replica counts and
    /// can't be changed.
    Quorum {
        /// The number of replicas of a key.
        n: u16,
        /// The number of answers that a read needs.
        r: u16,
        /// The number of acknowledgements that a write needs.
        w: u16,
    },
    /// Change the clients' workload.
    #[serde(rename = "load")]
    #[strum(serialize = "load")]
    Workload(Workload),
    /// Change the latency model between nodes.
    Latency(LatencyModel),
    /// Change the share of messages between nodes that are lost, from 0 to 1.
    Loss(f64),
    /// Stop a node: its memory is lost, its disk stays.
    Crash(NodeId),
    /// Start a stopped node with the data on its disk.
    Restart(NodeId),
    /// Stop a node and erase its disk; [`Command::Restart`] starts it empty.
    Wipe(NodeId),
    /// Cut every link between these nodes and the others, in both directions.
    Partition(Vec<NodeId>),
    /// Heal every link: restore cut links, unclog clogged links, and reset slow and lossy links.
    Heal,
    /// Hold a message in flight where it is, until it is released.
    Hold(MessageId),
    /// Release a held message.
    Release(MessageId),
    /// Drop one message, in flight or held.
    Drop(MessageId),
    /// Change the service time of nodes and the capacity of their mailboxes.
    Service(Service),
    /// Pause a node: its memory stays, and it handles nothing until it is resumed.
    Pause(NodeId),
    /// Resume a paused node.
    Resume(NodeId),
    /// Make a node take longer for each message.
    Slow {
        /// The node.
        node: NodeId,
        /// The additional time per message; zero restores the normal speed.
        by: Duration,
    },
    /// Cut single links, each in one direction.
    Cut(Vec<DirectedLink>),
    /// Cut a node off from all others, in both directions.
    Isolate(NodeId),
    /// Heal single links, each in one direction.
    #[serde(rename = "mend")]
    #[strum(serialize = "mend")]
    HealLinks(Vec<DirectedLink>),
    /// Make messages wait on a link, in one direction, until it is unclogged.
    Clog(DirectedLink),
    /// Let the messages that wait on a clogged link continue, and stop holding new messages.
    Unclog(DirectedLink),
    /// Change the share of messages between nodes that arrive twice, from 0 to 1.
    Duplication(f64),
    /// Change the share of messages between nodes that get a second network delay, so that later messages overtake
    /// them. The share is from 0 to 1.
    Reordering(f64),
    /// Isolate nodes one after another, and then reconnect them in a different order.
    Swizzle {
        /// The nodes, in the order in which they are isolated.
        nodes: Vec<NodeId>,
        /// The time from each step to the next.
        every: Duration,
    },
    /// Set the intensity of random faults, from 0 to 1 (about one fault a second). Zero also ends the active random
    /// faults.
    Chaos(f64),
    /// Set the skew and drift of a node's wall clock.
    Clock(Clock),
    /// Change the nodes that clients choose as coordinators.
    Coordinator(CoordinatorChoice),
    /// Change the settings of the store.
    Settings(Box<Settings>),
    /// Let a node join the cluster. The node must either have the next unused name (F after A to E), or be a former
    /// member.
    Join(NodeId),
    /// Let a node leave the cluster.
    Leave(NodeId),
    /// Tell a node that another node is removed from the cluster.
    Remove {
        /// The removed node.
        node: NodeId,
        /// The node that is notified; `None` uses the lowest-numbered other node that is up.
        #[serde(default)]
        #[serde(rename = "by")]
        notified_node: Option<NodeId>,
    },
    /// Set separate delays for the four legs of an operation: write, acknowledgement, read and answer. `None` makes
    /// these messages use the general latency model.
    Legs(Option<Legs>),
    /// Change the network's regions. Messages between regions take extra time. `None` puts all nodes into one region,
    /// unless [`Command::Legs`] has selected a preset that defines regions.
    Regions(Option<Regions>),
    /// Duplicate a message between nodes that is in flight or held.
    Duplicate(MessageId),
    /// Delay one message, in flight or held.
    Delay {
        /// The message.
        message: MessageId,
        /// The additional time.
        by: Duration,
    },
    /// Make messages take longer on one direction of a link.
    SlowLink {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// The additional time; zero resets it.
        by: Duration,
    },
    /// Change the share of messages that one direction of a link loses.
    LossyLink {
        /// The sender.
        from: NodeId,
        /// The receiver.
        to: NodeId,
        /// The share, from 0 to 1; `None` resets it.
        #[serde(default)]
        share: Option<f64>,
    },
    /// Schedule another command for later.
    Plan(Planned),
    /// Cancel a scheduled command by its number. The scenario's events are numbered first, from zero, and the commands
    /// of [`Command::Plan`] follow.
    Cancel(u32),
    /// Share what the user has seen of a key between the user's clients. The user has a separate client for each
    /// coordinator. The client for `through` learns the versions that the other clients have seen, so its next write
    /// replaces those versions too. A version is not shared if the other client saw it while cut off from the client
    /// for `through`.
    Inform {
        /// The key.
        key: String,
        /// The node whose client learns the versions; `None` means the user's client that is not tied to a node.
        #[serde(default)]
        through: Option<NodeId>,
    },
    /// Change the consistency levels, which also sets R and W. [`Command::Quorum`] clears the levels.
    Levels {
        /// The level of reads; `None` leaves it as it is.
        #[serde(default)]
        read: Option<Level>,
        /// The level of writes; `None` leaves it as it is.
        #[serde(default)]
        write: Option<Level>,
    },
    /// Read or write a key as a person. A person remembers the versions they have read, whichever node coordinates.
    Ask {
        /// The person.
        person: Person,
        /// The operation.
        operation: Operation,
        /// The key.
        key: String,
        /// The value to write. For a counter this is the amount, and for a set it is the member to add or remove.
        #[serde(default)]
        value: Option<String>,
        /// The node that is asked to coordinate; `None` leaves the choice to the client.
        #[serde(default)]
        through: Option<NodeId>,
        /// The time after which the value expires; `None` uses the default from the store's settings.
        #[serde(default)]
        ttl: Option<Duration>,
    },
    /// Tell all people which versions of a key its replicas hold now, as if each person had read them all. Their next
    /// writes replace these versions.
    InformPeople {
        /// The key.
        key: String,
    },
    /// Read or write a key as a person, with options that apply only to this request: a different R or W, or faults
    /// such as a lost or late message.
    Request(Box<DetailedRequest>),
    /// Send a person's last request again, as a new request and without its faults.
    Retry(Person),
    /// Give a key a starting value, which all its replicas hold and all people have read. No virtual time passes.
    Preload {
        /// The key.
        key: String,
        /// The value.
        value: String,
    },
    /// Release the late messages that are addressed to these nodes, or to any node if the list is empty. A late message
    /// is one that a fault of a [`Command::Request`] has held back.
    Deliver(Vec<NodeId>),
    /// From now on, make nodes keep their hints until [`Command::DeliverHints`] is given.
    HoldHints,
    /// Let every node deliver its hints to the replicas that it believes to be up.
    DeliverHints,
    /// Let the first node begin one Merkle exchange with the second.
    Sync(NodeId, NodeId),
    /// List each node's values for this key in the run's output, next to the answers to requests. This has no effect on
    /// the cluster.
    Show(String),
    /// Like [`Command::Show`], but also list the vector clock or the timestamp of each version.
    ShowClocks(String),
    /// Make every message that a node sends to another node take longer. [`Command::Heal`] does not end this.
    SlowSender {
        /// The node.
        node: NodeId,
        /// The additional time; zero resets it.
        by: Duration,
    },
    /// End [`Command::HoldHints`], so that nodes deliver their hints by themselves again.
    ReleaseHints,
}

/// A link in one direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DirectedLink {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
}

impl Command {
    /// Returns the command's name as it is written in files.
    pub fn name(&self) -> &'static str {
        self.into()
    }

    /// Returns the number of nodes after the command, given the number before it. The number grows by one if the
    /// command lets a new node join, or schedules such a join.
    pub(crate) fn node_count_after(&self, node_count: u16) -> u16 {
        match self {
            Self::Join(node) if node.0 == node_count => node_count.saturating_add(1).min(MAX_NODES),
            Self::Plan(planned) => planned.command.node_count_after(node_count),
            _ => node_count,
        }
    }

    /// Checks the command's values against a cluster of `node_count` nodes.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid value. Errors that depend on the cluster's state, such as a node that is
    /// already down, are found only when the command is executed.
    pub(crate) fn check(&self, node_count: u16) -> CheckResult {
        self.check_values(node_count).map_err(|error| error.within(self.name()))
    }

    /// Does the checks of [`Command::check`]. If a command has only one value, which has no name, an error gives `""`
    /// as the name of the field.
    fn check_values(&self, node_count: u16) -> CheckResult {
        match self {
            Self::Deliver(receivers) => {
                receivers.iter().try_for_each(|node| check_node("", *node, node_count))
            }
            Self::Sync(from, to) => check_link(DirectedLink { from: *from, to: *to }, node_count),
            Self::Quorum { n, r, w } => {
                check::checked_quorum(*n, *r, *w)?;
                check_n_fits_cluster(*n, node_count)
            }
            Self::Workload(workload) => workload.check(),
            Self::Service(service) => service.to_sim().map(|_| ()),
            Self::Settings(settings) => check::check_settings(settings),
            Self::Latency(model) => model.to_latency().map(|_| ()),
            Self::Legs(leg_delays) => legs::to_sim(leg_delays.as_ref()).map(|_| ()),
            Self::Regions(regions) => legs::check_regions(*regions),
            Self::Loss(share)
            | Self::Duplication(share)
            | Self::Reordering(share)
            | Self::Chaos(share) => check_range("", *share, 0.0..=1.0),
            Self::Crash(node)
            | Self::Restart(node)
            | Self::Wipe(node)
            | Self::Pause(node)
            | Self::Resume(node)
            | Self::Leave(node) => check_node("", *node, node_count),
            Self::Slow { node, by } | Self::SlowSender { node, by } => {
                check_node("node", *node, node_count)?;
                check_max_duration("by", *by)
            }
            Self::Clock(clock) => clock.check(node_count),
            Self::Join(node) => check_join(*node, node_count),
            Self::Remove { node, notified_node } => {
                check_node("node", *node, node_count)?;
                notified_node
                    .map_or(Ok(()), |notified_node| check_node("by", notified_node, node_count))
            }
            Self::Partition(side) => check_partition(side, node_count),
            Self::Isolate(node) => {
                check_node("", *node, node_count)?;
                check_partition(&[*node], node_count)
            }
            Self::Cut(links) | Self::HealLinks(links) => check_links(links, node_count),
            Self::Clog(link) | Self::Unclog(link) => check_link(*link, node_count),
            Self::SlowLink { from, to, by } => {
                check_link(DirectedLink { from: *from, to: *to }, node_count)?;
                check_max_duration("by", *by)
            }
            Self::LossyLink { from, to, share } => {
                check_link(DirectedLink { from: *from, to: *to }, node_count)?;
                share.map_or(Ok(()), |share| check_range("share", share, 0.0..=1.0))
            }
            Self::Swizzle { nodes: isolated, every } => check_swizzle(isolated, *every, node_count),
            Self::Delay { message: _, by } => check_positive("by", *by),
            Self::Plan(planned) => planned.check(node_count),
            _ => self.check_key_command(node_count),
        }
    }

    /// Checks a command that names a key. Accepts every other command.
    fn check_key_command(&self, node_count: u16) -> CheckResult {
        self.request().map_or(Ok(()), |request| check_user_request(&request, node_count))?;
        match self {
            Self::Inform { key, through } => check_key_and_coordinator(key, *through, node_count),
            Self::InformPeople { key } | Self::Show(key) | Self::ShowClocks(key) => {
                check_key_and_coordinator(key, None, node_count)
            }
            Self::Request(request) => request.check(node_count),
            Self::Preload { key, value } => {
                check_length("value", value, MAX_VALUE_BYTES)?;
                check_key_and_coordinator(key, None, node_count)
            }
            _ => Ok(()),
        }
    }

    /// Describes the command in the imperative: `crash A`.
    ///
    /// The journal contains the English description of each command that a [`Command::Plan`] schedules. Changing these
    /// texts therefore changes the digests of runs that use `Plan`.
    #[expect(clippy::too_many_lines, reason = "one arm for each command")]
    pub fn describe(&self) -> String {
        match self {
            Self::Put { .. }
            | Self::Get { .. }
            | Self::Delete { .. }
            | Self::Ask { .. }
            | Self::Request(_) => self.request().map_or_default(describe_request),
            Self::Retry(person) => text!("let {who} retry", who = person.name()),
            Self::Preload { key, value } => {
                text!(
                    "start with {key} = {value}",
                    key = client_text(key),
                    value = client_text(value)
                )
            }
            Self::Deliver(_) => text!("deliver late messages").to_owned(),
            Self::HoldHints => text!("hold hints").to_owned(),
            Self::DeliverHints | Self::ReleaseHints => text!("deliver hints").to_owned(),
            Self::Sync(node, peer) => text!("sync {node} with {peer}"),
            Self::Show(key) | Self::ShowClocks(key) => text!("show {key}", key = client_text(key)),
            Self::Inform { key, through } => {
                let client = match through {
                    Some(node) => client_name(ClientId::at(*node)),
                    None => text!("you").to_owned(),
                };
                text!("tell {client} which versions of {key} you have read", key = client_text(key))
            }
            Self::InformPeople { key } => {
                let [first, second] = Person::ANN_AND_BEN.map(Person::name);
                text!("tell {first} and {second} the value of {key}", key = client_text(key))
            }
            Self::Quorum { n, r, w } => text!("set N, R, W to {n}, {r}, {w}"),
            Self::Levels { read, write } => text!(
                "change the consistency levels: {levels}",
                levels = describe_levels(Levels { read: *read, write: *write })
            ),
            Self::Workload(workload) if workload.on => {
                text!(
                    "start traffic of {rate} operations a second",
                    rate = number(&workload.rate.to_string())
                )
            }
            Self::Workload(_) => text!("stop the traffic").to_owned(),
            Self::Service(_) => text!("change the nodes’ service time").to_owned(),
            Self::Coordinator(choice) => {
                text!("send requests to {node}", node = describe_coordinator_choice(*choice))
            }
            Self::Settings(_) => text!("change the store’s settings").to_owned(),
            Self::Latency(_) | Self::Legs(_) => text!("change the network latency").to_owned(),
            Self::Regions(_) => text!("change the regions").to_owned(),
            Self::Loss(share) => text!("lose {share:.1}% of messages", share = share * 100.0),
            Self::Duplication(share) => {
                text!("duplicate {share:.1}% of messages", share = share * 100.0)
            }
            Self::Reordering(share) => {
                text!("reorder {share:.1}% of messages", share = share * 100.0)
            }
            Self::Chaos(intensity) if *intensity > 0.0 => {
                text!("set chaos to {dial}", dial = number(&intensity.to_string()))
            }
            Self::Chaos(_) => text!("end chaos").to_owned(),
            Self::Crash(node) => text!("crash {node}"),
            Self::Restart(node) => text!("restart {node}"),
            Self::Wipe(node) => text!("wipe {node}"),
            Self::Pause(node) => text!("pause {node}"),
            Self::Resume(node) => text!("resume {node}"),
            Self::Slow { node, by: Duration::ZERO }
            | Self::SlowSender { node, by: Duration::ZERO } => {
                text!("restore the speed of {node}")
            }
            Self::Slow { node, by } => text!("slow {node} down by {by} per message"),
            Self::SlowSender { node, by } => text!("delay the messages of {node} by {by}"),
            Self::Clock(Clock { node, skew, .. }) => {
                text!("skew the wall clock of {node} by {skew}")
            }
            Self::Join(node) => text!("let {node} join"),
            Self::Leave(node) => text!("let {node} leave"),
            Self::Remove { node, .. } => text!("remove {node}"),
            Self::Partition(side) => {
                text!("cut {nodes} off from the others", nodes = joined(side))
            }
            Self::Isolate(node) => text!("isolate {node}"),
            Self::Heal => text!("heal the network").to_owned(),
            Self::Cut(links) => {
                text!("cut {links}", links = describe_links(&link_endpoints(links)))
            }
            Self::HealLinks(links) => {
                text!("heal {links}", links = describe_links(&link_endpoints(links)))
            }
            Self::Clog(DirectedLink { from, to }) => text!("clog {from} to {to}"),
            Self::Unclog(DirectedLink { from, to }) => text!("unclog {from} to {to}"),
            Self::SlowLink { from, to, by } => text!("slow {from} to {to} by {by}"),
            Self::LossyLink { from, to, share: None } => {
                text!("stop the extra loss from {from} to {to}")
            }
            Self::LossyLink { from, to, share: Some(share) } => {
                text!("lose {share:.1}% from {from} to {to}", share = share * 100.0)
            }
            Self::Swizzle { nodes, .. } => text!("swizzle {nodes}", nodes = joined(nodes)),
            Self::Hold(MessageId(id)) => text!("hold message {id}"),
            Self::Release(MessageId(id)) => text!("release message {id}"),
            Self::Drop(MessageId(id)) => text!("drop message {id}"),
            Self::Duplicate(MessageId(id)) => text!("duplicate message {id}"),
            Self::Delay { message: MessageId(id), by } => text!("delay message {id} by {by}"),
            Self::Plan(planned) => text!("schedule: {order}", order = planned.command.describe()),
            Self::Cancel(number) => text!("cancel scheduled command {number}"),
        }
    }
}

/// Returns the sender and the receiver of each link.
pub(crate) fn link_endpoints(links: &[DirectedLink]) -> Vec<(NodeId, NodeId)> {
    links.iter().map(|link| (link.from, link.to)).collect()
}

fn describe_request(request: UserRequest<'_>) -> String {
    let key = client_text(request.key);
    let description = match request.value {
        Some(value) if request.operation.is_update() => {
            describe_update_command(request.operation, &client_text(value), &key)
        }
        Some(value) => {
            format!("{} {key} = {}", operation_name(request.operation), client_text(value))
        }
        None => format!("{} {key}", operation_name(request.operation)),
    };
    let description = match request.through {
        Some(node) => text!("{order} through {node}", order = description),
        None => description,
    };
    // Person 0 is the user.
    let is_other_person = request.client.person().is_some_and(|person| person > 0);
    if is_other_person {
        text!("{order}, as another person", order = description)
    } else {
        description
    }
}

fn check_user_request(request: &UserRequest<'_>, node_count: u16) -> CheckResult {
    match (request.operation, request.value) {
        (Operation::Get | Operation::Delete, None) => {}
        (Operation::Get | Operation::Delete, Some(_)) => {
            return Err(ScenarioError::new("value", text!("a get or a delete takes no value")));
        }
        (_, Some(value)) => check_length("value", value, MAX_VALUE_BYTES)?,
        (operation, None) => {
            return Err(ScenarioError::new(
                "value",
                text!("the operation \"{operation}\" needs a value"),
            ));
        }
    }
    check_key_and_coordinator(request.key, request.through, node_count)?;
    if request.operation.is_update() && request.ttl.is_some() {
        return Err(ScenarioError::new("ttl", text!("counters and sets do not expire")));
    }
    request.ttl.map_or(Ok(()), |ttl| check_positive("ttl", ttl))
}

fn check_key_and_coordinator(key: &str, through: Option<NodeId>, node_count: u16) -> CheckResult {
    if key.is_empty() {
        return Err(ScenarioError::new("key", text!("must not be empty")));
    }
    check_length("key", key, MAX_KEY_BYTES)?;
    through.map_or(Ok(()), |node| check_node("through", node, node_count))
}

fn check_n_fits_cluster(n: u16, node_count: u16) -> CheckResult {
    if n <= node_count {
        return Ok(());
    }
    Err(ScenarioError::new(
        "n",
        text!("n is {n}, but there are only {nodes} nodes", nodes = node_count),
    ))
}

/// Checks that a joining node is an existing node or the next new node. Nodes are numbered from zero without gaps.
fn check_join(node: NodeId, node_count: u16) -> CheckResult {
    if node.0 >= MAX_NODES {
        return Err(ScenarioError::new("", text!("the maximum is {MAX_NODES} nodes")));
    }
    if node.0 <= node_count {
        return Ok(());
    }
    let next = NodeId(node_count);
    let reason = text!("node {node} can't join yet: the next free name is {next}");
    Err(ScenarioError::new("", reason))
}
