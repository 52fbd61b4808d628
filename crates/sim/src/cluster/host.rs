//! The simulated machine on which a node runs, with its mailbox and its wall clock.

use std::ops::{Index, IndexMut};
use std::sync::Arc;

use ringside_sorted::SortedSet;
use ringside_store::{Clock, Disk, Duration, Instant, Node, NodeId, Ring};

use super::mailbox::Mailbox;
use super::transmit::Packet;
use super::work::NodeWork;

/// A running node, or the disk that a stopped node has left behind.
#[derive(Clone, Debug)]
pub(super) enum State {
    Up(Box<Node>),
    Down(Box<Disk>),
}

/// A node with the machine that it runs on.
#[derive(Clone, Debug)]
pub(super) struct Host {
    pub(super) state: State,
    /// The time of the node's next timeout, as it was when a wake-up was last scheduled. A later timeout needs no
    /// wake-up of its own yet.
    pub(super) next_wake: Option<Instant>,
    /// The times of all wake-ups in the queue. Each wake-up schedules the next one, so two for the same time would
    /// double the work for the rest of the run.
    pub(super) queued_wakes: SortedSet<Instant>,
    /// The messages that have reached the node and are not handled yet. Pausing the node pauses its mailbox.
    pub(super) mailbox: Mailbox<Packet>,
    /// The extra time that the node takes to handle each message.
    pub(super) slow_by: Duration,
    /// The time until which the node reads the keys of the batches that it has sent.
    pub(super) reads_until: Instant,
    pub(super) clock: Clock,
    pub(super) work: NodeWork,
    /// Whether the settings changed while the node was paused. If so, the node gets them when it resumes.
    pub(super) has_missed_settings: bool,
    /// The state of the node that was last reported to the observers. Reporting begins when `Cluster::watch` is called.
    pub(super) last_observed: LastObserved,
}

/// All hosts. They are looked up by the IDs of their nodes.
#[derive(Clone, Debug)]
pub(super) struct Hosts {
    /// The nodes of the cluster, former members included.
    pub(super) members: Vec<Host>,
    /// One hidden node for each *person*: a client with a name, such as Ann. The node coordinates that person's
    /// requests and stores no keys.
    pub(super) people: Vec<Host>,
}

impl Hosts {
    pub(super) fn get(&self, id: NodeId) -> Option<&Host> {
        // The IDs of people's nodes lie above the IDs of all members. `NodeId::person` converts the ID of a person's
        // node to an index into `people`.
        self.members.get(id.index()).or_else(|| self.people.get(id.person()?))
    }

    pub(super) fn get_mut(&mut self, id: NodeId) -> Option<&mut Host> {
        self.members.get_mut(id.index()).or_else(|| self.people.get_mut(id.person()?))
    }

    /// Lists the ids of all nodes: first the members, then the people's hidden nodes.
    pub(super) fn ids(&self) -> Vec<NodeId> {
        let people = (0..self.people.len()).map(NodeId::of_person);
        (0..self.members.len() as u16).map(NodeId).chain(people).collect()
    }
}

impl Index<NodeId> for Hosts {
    type Output = Host;

    fn index(&self, id: NodeId) -> &Host {
        let Some(host) = self.get(id) else { unreachable!("only known nodes are addressed") };
        host
    }
}

impl IndexMut<NodeId> for Hosts {
    fn index_mut(&mut self, id: NodeId) -> &mut Host {
        let Some(host) = self.get_mut(id) else { unreachable!("only known nodes are addressed") };
        host
    }
}

/// The parts of a node's state that the observers last saw. They are kept in order to detect changes.
#[derive(Clone, Debug, Default)]
pub(super) struct LastObserved {
    /// A number that changes whenever the node's hints change.
    pub(super) hints_revision: u64,
    /// The node's view of the ring.
    pub(super) ring: Option<Arc<Ring>>,
}

/// The state of a node, for observers.
#[derive(Clone, Copy, Debug)]
pub struct NodeView<'a> {
    /// The node's ID.
    pub id: NodeId,
    /// Whether the node is running. A paused node counts as running.
    pub up: bool,
    /// Whether the node is paused.
    pub paused: bool,
    /// The extra time that the node takes to handle each message.
    pub slow_by: Duration,
    /// The number of messages that wait in the node's mailbox.
    pub waiting: u32,
    /// Whether the node is in the middle of handling a message. This can be `true` only if handling a message is
    /// configured to take time.
    pub serving: bool,
    /// The node's wall clock.
    pub clock: Clock,
    /// The node's disk.
    pub disk: &'a Disk,
    /// The number of operations that the node is coordinating now.
    pub coordinating: usize,
    /// The node itself, or `None` if it is stopped.
    pub node: Option<&'a Node>,
}

impl Host {
    /// Creates the host of a running node.
    pub(super) fn new(node: Node, clock: Clock) -> Self {
        Self {
            state: State::Up(Box::new(node)),
            next_wake: None,
            queued_wakes: SortedSet::new(),
            mailbox: Mailbox::default(),
            slow_by: Duration::ZERO,
            reads_until: Instant::ZERO,
            clock,
            work: NodeWork::default(),
            has_missed_settings: false,
            last_observed: LastObserved::default(),
        }
    }

    /// Returns the node, or `None` if it is stopped. A paused node is not stopped, and so is returned.
    pub(super) fn node(&self) -> Option<&Node> {
        match &self.state {
            State::Up(node) => Some(node),
            State::Down(_) => None,
        }
    }

    /// Sets the wall clock of a running node. A correct clock showed `time_of_day` at the start of the run.
    pub(super) fn apply_clock(&mut self, time_of_day: Duration) {
        if let State::Up(node) = &mut self.state {
            let skew_us = self.clock.skew_us.saturating_add_unsigned(time_of_day.as_us());
            node.set_clock(Clock { skew_us, ..self.clock });
        }
    }

    /// Whether the node is running and is not paused.
    pub(super) fn is_responsive(&self) -> bool {
        self.node().is_some() && !self.mailbox.is_paused()
    }

    /// The node's disk.
    pub(super) fn disk(&self) -> &Disk {
        match &self.state {
            State::Up(node) => node.disk(),
            State::Down(disk) => disk,
        }
    }

    /// Returns the node's state, for observers.
    pub(super) fn view(&self, id: NodeId) -> NodeView<'_> {
        let node = self.node();
        NodeView {
            id,
            up: node.is_some(),
            paused: self.mailbox.is_paused(),
            slow_by: self.slow_by,
            waiting: self.mailbox.waiting(),
            serving: self.mailbox.is_serving(),
            clock: self.clock,
            disk: self.disk(),
            coordinating: node.map_or(0, Node::coordinating),
            node,
        }
    }

    /// Stops the node if it is running. Returns the messages that it had not handled, oldest first.
    pub(super) fn stop(&mut self) -> Vec<Packet> {
        if let State::Up(node) = &mut self.state {
            // An empty disk is a temporary placeholder, so that the node can be moved out of `self.state`.
            let placeholder = State::Down(Box::new(Disk::new(node.id(), 0, [])));
            if let State::Up(node) = std::mem::replace(&mut self.state, placeholder) {
                self.state = State::Down(Box::new(node.into_disk()));
            }
        }
        self.next_wake = None;
        self.reads_until = Instant::ZERO;
        self.has_missed_settings = false;
        self.mailbox.clear()
    }
}
