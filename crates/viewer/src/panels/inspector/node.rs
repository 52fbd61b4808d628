//! The panel of a node: its state, its disk and its actions.

use ringside_lab::frame::{Frame, NodeFrame};
use ringside_lab::panels::inspector::{NodeContents, node_contents};
use ringside_lab::scenario::{Clock, Skew};
use ringside_lab::views::staleness::{NodeFigures, present_node_figures};
use ringside_lab::{Command, DirectedLink, Duration, NodeId, Scenario, Status};
use ringside_language::{count, text};

use crate::format;
use crate::message::{Departure, FormMessage, Message, RunMessage};
use crate::model::Snapshot;
use crate::session::Session;
use crate::state::request_form::Verb;

/// The time that "Slow" and "Overload" add to each message. It is longer than a usual round trip.
const SLOWNESS: Duration = Duration::from_ms(200);
/// The errors that a clock can be given, in milliseconds.
const SKEWS_MS: [i64; 9] = [60_000, 10_000, 1_000, 100, 0, -100, -1_000, -10_000, -60_000];
/// The maximum number of other nodes that are named.
const MAX_NAMED: usize = 8;

/// The data of a node's panel.
#[derive(Debug)]
pub struct NodeCard {
    /// The node.
    pub node: NodeId,
    /// Its state in short phrases, such as `4 keys` and `suspects B`.
    pub facts: Vec<String>,
    /// Its keys and hints.
    pub contents: NodeContents,
    /// Its actions, always in the same order. A challenge leaves out those that it forbids.
    pub actions: Vec<NodeAction>,
    /// How Slow and Overload differ, if it has both.
    pub note: Option<&'static str>,
}

/// Something that can be done to a node.
#[derive(Debug)]
pub struct NodeAction {
    /// The heading of its row.
    pub group: &'static str,
    /// The name.
    pub label: &'static str,
    /// The effect, for a tooltip.
    pub effect: &'static str,
    /// The control.
    pub control: NodeControl,
    /// Whether the action is possible now.
    pub is_enabled: bool,
}

/// The control of a [`NodeAction`].
#[derive(Debug)]
pub enum NodeControl {
    /// A button.
    Button(Message),
    /// A button that is pressed (`true`) or not.
    Toggle(Message, bool),
    /// A list of named choices.
    List(Vec<(String, Message)>),
}

impl NodeAction {
    const fn new(label: &'static str, effect: &'static str, control: NodeControl) -> Self {
        Self { group: "", label, effect, control, is_enabled: true }
    }

    fn button(label: &'static str, effect: &'static str, message: impl Into<Message>) -> Self {
        Self::new(label, effect, NodeControl::Button(message.into()))
    }

    fn list(label: &'static str, effect: &'static str, choices: Vec<(String, Message)>) -> Self {
        let is_enabled = !choices.is_empty();
        Self::new(label, effect, NodeControl::List(choices)).only_if(is_enabled)
    }

    fn only_if(self, is_enabled: bool) -> Self {
        Self { is_enabled, ..self }
    }
}

impl NodeCard {
    pub(super) fn new(session: &Session, snapshot: &Snapshot, id: NodeId) -> Option<Self> {
        let frame = &snapshot.frame;
        let node = frame.nodes.get(id.index())?;
        let is_member = snapshot.members.contains(&id);
        let peers: Vec<NodeId> =
            snapshot.members.iter().copied().filter(|peer| *peer != id && is_member).collect();
        let is_coordinator = session.request_form().chosen_coordinator == Some(id);
        let [crash, pause] = running_actions(node);
        let wipe = NodeAction::button(
            text!("Wipe"),
            text!("Stops the node and erases its disk"),
            Command::Wipe(id),
        );
        let [slow, overload] = speed_actions(node, session.run.scenario.cluster.request_timeout);
        let offers_both_speeds = [&slow, &overload].iter().all(|action| matches!(&action.control, NodeControl::Button(message) if session.guide.allows(message)));
        let membership =
            membership_action(node, is_member).only_if(!is_member || !peers.is_empty());
        let coordinate = NodeAction::new(
            text!("Coordinate"),
            text!("Write and Read go through this node until you click again"),
            NodeControl::Toggle(
                FormMessage::SetCoordinator((!is_coordinator).then_some(id)).into(),
                is_coordinator,
            ),
        );
        let mut roles = vec![coordinate.only_if(is_member), membership];
        if session.guide.lesson().is_none()
            && session.may_offer()
            && !session.guide.is_in_challenge()
            && session.run.scenario.example.is_none()
        {
            roles.push(size_action(&session.run.scenario, id).only_if(is_member));
        }
        let groups = [
            (text!("Outage"), vec![crash, pause, wipe]),
            (text!("Network"), link_actions(frame, id, &peers).into()),
            (text!("Role"), roles),
            (text!("Time"), vec![slow, overload, clock_action(id)]),
        ];
        let mut actions = Vec::new();
        for (group, members) in groups {
            actions.extend(members.into_iter().map(|action| NodeAction { group, ..action }));
        }
        actions.retain(|action| match &action.control {
            NodeControl::Button(message) => session.guide.allows(message),
            NodeControl::List(choices) => {
                choices.iter().all(|(_, message)| session.guide.allows(message))
            }
            NodeControl::Toggle(..) => [Verb::Put, Verb::Get]
                .into_iter()
                .any(|verb| session.guide.allows(&Message::Request(verb))),
        });
        let contents =
            node_contents(session.lab(), id, session.selection.shown_key().unwrap_or_default())?;
        Some(Self {
            note: offers_both_speeds.then(|| {
                text!("Slow delays each message. Overload makes them queue, so the wait grows.")
            }),
            node: id,
            facts: facts(snapshot, node, &present_node_figures(session.lab())[id.index()]),
            contents,
            actions,
        })
    }
}

/// Returns the actions that crash and pause a node, or undo that.
fn running_actions(node: &NodeFrame) -> [NodeAction; 2] {
    let id = node.id;
    [
        if node.up {
            NodeAction::button(
                text!("Crash"),
                text!("Stops the node: its memory is lost, its disk stays"),
                Command::Crash(id),
            )
        } else {
            NodeAction::button(
                text!("Restart"),
                text!("Starts the node from its disk"),
                Command::Restart(id),
            )
        },
        if node.paused {
            NodeAction::button(
                text!("Resume"),
                text!("The node continues where it stopped"),
                Command::Resume(id),
            )
        } else {
            NodeAction::button(
                text!("Pause node"),
                text!("The node keeps its memory but handles nothing"),
                Command::Pause(id),
            )
            .only_if(node.up)
        },
    ]
}

/// Returns the actions that slow and overload a node, or undo that.
fn speed_actions(node: &NodeFrame, request_timeout: Duration) -> [NodeAction; 2] {
    let id = node.id;
    // Requests must survive a slow replica, also in a scenario with a short timeout.
    let delay = SLOWNESS.min(Duration::from_us(request_timeout.as_us() * 2 / 5));
    [
        if node.send_delay == Duration::ZERO {
            NodeAction::button(
                text!("Slow"),
                text!("The node’s messages take longer to arrive"),
                Command::SlowSender { node: id, by: delay },
            )
        } else {
            NodeAction::button(
                text!("Full speed"),
                text!("The node returns to its normal speed"),
                Command::SlowSender { node: id, by: Duration::ZERO },
            )
        },
        if node.slow_by == Duration::ZERO {
            NodeAction::button(
                text!("Overload"),
                text!("The node needs 200 ms more for each message, so messages queue"),
                Command::Slow { node: id, by: SLOWNESS },
            )
        } else {
            NodeAction::button(
                text!("End overload"),
                text!("The node returns to its normal speed"),
                Command::Slow { node: id, by: Duration::ZERO },
            )
        },
    ]
}

/// Returns the actions that cut all links of a node, and one link in one direction.
fn link_actions(frame: &Frame, from: NodeId, peers: &[NodeId]) -> [NodeAction; 2] {
    let is_cut_off = peers
        .iter()
        .all(|&to| frame.cuts.contains(&(from, to)) && frame.cuts.contains(&(to, from)));
    let choice = |&to: &NodeId| {
        let link = vec![DirectedLink { from, to }];
        if frame.cuts.contains(&(from, to)) {
            (text!("Heal {from} → {to}"), Command::HealLinks(link).into())
        } else {
            (text!("Cut {from} → {to}"), Command::Cut(link).into())
        }
    };
    [
        NodeAction::button(
            text!("Cut off"),
            text!("Partitions the node from all others"),
            Command::Isolate(from),
        )
        .only_if(!is_cut_off),
        NodeAction::list(
            text!("Cut a link"),
            text!("Messages in this direction are lost"),
            peers.iter().map(choice).collect(),
        ),
    ]
}

/// Returns the action that takes a node out of the ring, or brings it back. Only a running node can hand over its keys.
fn membership_action(node: &NodeFrame, is_member: bool) -> NodeAction {
    if !is_member {
        NodeAction::button(
            text!("Join again"),
            text!("The node takes over its ranges of the ring, and fetches their keys"),
            Command::Join(node.id),
        )
    } else if node.up && !node.paused && node.status != Status::Leaving {
        NodeAction::button(
            text!("Leave"),
            text!("The node hands over its keys, and leaves the ring"),
            Departure(Command::Leave(node.id)),
        )
    } else {
        NodeAction::button(
            text!("Remove"),
            text!("The other nodes take over its ranges without its help"),
            Departure(Command::Remove { node: node.id, notified_node: None }),
        )
    }
}

/// Returns the action that makes a node a larger or a smaller machine.
fn size_action(scenario: &Scenario, node: NodeId) -> NodeAction {
    let present = scenario.cluster.tokens.weight_of(node);
    let weights = [1, 2, 4].into_iter().filter(|weight| *weight != present);
    let choice =
        |weight| (text!("{weight}× the tokens"), RunMessage::SetWeight(node, weight).into());
    NodeAction::list(
        text!("Machine size"),
        text!("Starts a new run, in which the node has a multiple of the random tokens"),
        weights.map(choice).collect(),
    )
}

fn clock_action(node: NodeId) -> NodeAction {
    let choices = SKEWS_MS.map(|skew_ms| {
        let skew_us = skew_ms * 1_000;
        (
            format::clock_error(skew_us),
            Command::Clock(Clock { node, skew: Skew(skew_us), drift_ppm: 0 }).into(),
        )
    });
    NodeAction::list(
        text!("Set clock"),
        text!("Timestamps and expiry use this clock, but timers do not"),
        choices.into(),
    )
}

fn facts(snapshot: &Snapshot, node: &NodeFrame, figures: &NodeFigures) -> Vec<String> {
    let frame = &snapshot.frame;
    let stale_count = figures.stale_copies;
    let waiting = figures.gauges.hints_waiting;
    let expired = figures.totals.hints_expired;
    let hint_count: u32 = node.hints.iter().map(|(_, count)| count).sum();
    let suspicious = frame.nodes.iter().filter(|other| other.suspects.contains(&node.id));
    let suspicious: Vec<NodeId> = suspicious.map(|other| other.id).collect();
    let suspicion = if !frame.settings.gossip.on {
        text!("gossip is off").to_owned()
    } else if node.suspects.is_empty() {
        text!("suspects nobody").to_owned()
    } else {
        text!("suspects {nodes}", nodes = format::first_few(&node.suspects, MAX_NAMED))
    };
    let facts = [
        (!snapshot.members.contains(&node.id)).then(|| text!("not in the ring").to_owned()),
        format::node_state(node).map(str::to_owned),
        Some(count!(node.key_count, "# key", "# keys")),
        (frame.workload.on && node.up).then(|| {
            let load = format::thousands(figures.served_per_s.round() as u64);
            text!("serves {load} reads and writes a second")
        }),
        (stale_count > 0).then(|| count!(stale_count, "# stale replica", "# stale replicas")),
        (waiting > 0).then(|| count!(waiting, "# hint waits for it", "# hints wait for it")),
        (expired > 0)
            .then(|| count!(expired, "# hint for it has expired", "# hints for it have expired")),
        (node.tombstone_key_count > 0)
            .then(|| count!(node.tombstone_key_count, "# tombstone", "# tombstones")),
        Some(count!(hint_count, "keeps # hint for others", "keeps # hints for others")),
        node.up.then_some(suspicion),
        (!suspicious.is_empty()).then(|| {
            text!("suspected by {nodes}", nodes = format::first_few(&suspicious, MAX_NAMED))
        }),
        (node.skew_us != 0).then(|| format::clock_error(node.skew_us)),
        (node.queued_messages > 0)
            .then(|| count!(node.queued_messages, "# message waiting", "# messages waiting")),
        (node.ranges_to_fetch > 0).then(|| {
            count!(node.ranges_to_fetch, "# range still to fetch", "# ranges still to fetch")
        }),
        (node.wipe_count > 0)
            .then(|| count!(node.wipe_count, "disk lost # time", "disk lost # times")),
    ];
    facts.into_iter().flatten().chain(node.groups.iter().map(|group| group.name())).collect()
}
