//! The simulated cluster: nodes, clients and the network under one virtual clock.
//!
//! A *person*, such as Ann, is a named client that can have a hidden node of its own. That node coordinates the
//! person's requests and stores no keys. An *intervention* is a change from outside, such as a crash.

mod busy_keys;
mod chaos;
mod clients;
mod coordinators;
mod exchange_observations;
mod faults;
mod gauges;
mod handling;
mod host;
mod links;
mod mailbox;
mod membership;
mod messages;
mod observations;
mod repairs;
mod service;
mod settings;
mod swizzle;
mod transmit;
mod work;

use ringside_sorted::SortedMap;
use std::sync::Arc;

use ringside_random::{PopularityError, Seed};
use ringside_store::{
    Config as NodeConfig, Disk, Duration, Event, Instant, Key, MessageKind, Node, NodeId, Output,
    RequestId, Ring, Rings,
};

use crate::clients::Clients;
use crate::journal::{EntryKind, Journal};
use crate::network::Network;
use crate::queue::Queue;
use crate::workload::{Arrivals, InsertedKeys};
use crate::{
    Channels, ClientId, ClockSkew, Config, Contents, CoordinatorChoice, Endpoint, InFlight,
    Intervention, MessageId, Payload, Service, Workload,
};
use chaos::Chaos;
use host::{Host, Hosts, State};
use observations::Observations;
use swizzle::Swizzles;
use transmit::Packet;

pub use exchange_observations::{DifferingKey, ExchangeBegun, ExchangeSent};
pub use gauges::NodeGauges;
pub use handling::Handling;
pub use host::NodeView;
pub use observations::{Observation, ObservationKind};
pub use work::{NodeWork, WorkCount, WorkTotals};

/// Labels for the independent streams of random numbers. Each label derives its own seed from the run's seed.
mod purpose {
    pub(super) const CHANNELS: u64 = 1;
    pub(super) const WORKLOAD: u64 = 2;
    pub(super) const COORDINATOR: u64 = 3;
    pub(super) const FIXED_COORDINATOR: u64 = 4;
    pub(super) const SERVICE: u64 = 5;
    pub(super) const SWIZZLE: u64 = 6;
    pub(super) const CHAOS: u64 = 7;
    pub(super) const NODES: u64 = 8;
}

/// An event in the simulation's queue.
#[derive(Clone, Debug)]
enum QueuedEvent {
    /// A message arrives.
    Message(Packet),
    /// A node's timeout is due.
    Wake(NodeId),
    /// The workload's next operation is due. It is skipped if `epoch` is no longer the current `workload_epoch`.
    WorkloadOperation { epoch: u64 },
    /// A client's operation exceeds its timeout.
    ClientDeadline,
    /// A node has spent the time that it needs to process a message, and now handles the message. `turn` is a serial
    /// number for that period of work, so that the event can be ignored if the node was stopped or paused in the
    /// meantime.
    Served { node: NodeId, turn: u64 },
    /// The next step of the swizzle with this ID is due. A swizzle isolates nodes one after another, and reconnects
    /// them in another order.
    Swizzle(u64),
    /// A random fault begins. Each change of the rate of random faults starts a new epoch, and the event is skipped if
    /// `epoch` is no longer the current one.
    FaultStart { epoch: u64 },
    /// The random fault with this ID ends.
    FaultEnd(u64),
}

impl QueuedEvent {
    /// Returns the sender and receiver of a message, or `None` for any other event.
    const fn link(&self) -> Option<(Endpoint, Endpoint)> {
        match self {
            Self::Message(packet) => Some((packet.envelope.from, packet.envelope.to)),
            _ => None,
        }
    }
}

/// A discrete-event simulator of a cluster with its clients.
///
/// The same configuration and the same calls at the same instants give the same journal, natively
/// and in WebAssembly.
#[derive(Clone, Debug)]
pub struct Cluster {
    now: Instant,
    queue: Queue<QueuedEvent>,
    hosts: Hosts,
    /// The keys that have a data type or an explicit position.
    declared_keys: Arc<[Key]>,
    /// The ring at the start of the run.
    initial_ring: Arc<Ring>,
    /// The configuration of every node.
    config: NodeConfig,
    /// The time that a node needs for each message, and the capacity of its mailbox.
    service: Service,
    network: Network,
    /// The messages that are held back, either by an intervention or because their link is clogged (blocked without
    /// loss).
    held_messages: SortedMap<MessageId, Packet>,
    /// The message of [`Cluster::watch_message`], with its payload once it is sent.
    watched_message: Option<(MessageId, Option<Payload>)>,
    /// The special settings of individual requests, such as a request's own quorum size or a scripted message loss.
    request_handlings: SortedMap<RequestId, Handling>,
    /// The number of messages sent so far, which is also the id of the next message.
    messages_sent: u64,
    requests_begun: u64,
    hot_key: Option<Key>,
    gauge_history: gauges::GaugeHistory,
    /// The time that a correct wall clock shows at the start of the run.
    time_of_day: Duration,
    client_placement: crate::ClientPlacement,
    swizzles: Swizzles,
    /// The source of random faults.
    chaos: Chaos,
    clients: Clients,
    /// The rule by which clients choose a coordinator.
    coordinator_choice: CoordinatorChoice,
    client_timeout: Duration,
    /// The time of the queued `ClientDeadline` event, if there is one.
    client_deadline_at: Option<Instant>,
    /// The generator of the workload's operations, or `None` if the workload is off.
    workload: Option<Arrivals>,
    /// The number of times that the workload was set. A `WorkloadOperation` event from an earlier epoch is skipped.
    workload_epoch: u64,
    /// The number of workload operations started so far.
    workload_operation_count: u64,
    skipped_writes: u64,
    key_searches: busy_keys::KeySearches,
    /// The keys that workloads have inserted. They stay when the workload changes.
    inserted_keys: InsertedKeys,
    events_handled: u64,
    seed: Seed,
    journal: Journal,
    /// The changes of state that the observers have not collected yet, or `None` until [`Cluster::watch`] is called.
    observations: Option<Observations>,
}

impl Cluster {
    /// Starts a cluster at time zero: every node up and empty, no link cut.
    ///
    /// # Errors
    ///
    /// Refuses a workload with an invalid key count or exponent.
    pub fn new(config: Config) -> Result<Self, PopularityError> {
        let seed = Seed::new(config.seed);
        let ids = (0..config.nodes).map(NodeId);
        let placement = config.placement;
        let initial_ring = config.partitioning.ring(ids.clone()).with_placement(placement.clone());
        let node_config = NodeConfig {
            // Consistency levels, if there are any, determine R and W.
            quorum: config.levels.sizes(config.quorum, placement.as_deref()),
            levels: config.levels,
            placement,
            partitioning: config.partitioning,
            request_timeout: config.request_timeout,
            settings: Arc::new(config.settings),
            rings: Rings::default(),
            // Nodes deliver their hints by themselves, without waiting for `Node::deliver_hints`.
            holds_hints: false,
            seed: seed.child(purpose::NODES).draws().bits(),
        };
        let start_host = |id| {
            // The generation increases when a node loses its disk.
            let generation = 0;
            let disk = Disk::new(id, generation, ids.clone());
            let mut node = Node::new(node_config.clone(), disk, Instant::ZERO);
            // `since` turns a skew into a wall clock that has this skew from the given time on.
            let clock = config.clocks.get(&id).map(|skew| skew.since(Instant::ZERO));
            if let Some(clock) = clock {
                node.set_clock(clock);
            }
            Host::new(node, clock.unwrap_or_default())
        };
        let members = ids.clone().map(start_host).collect();
        let people = (0..config.people).map(NodeId::of_person).map(start_host).collect();
        let mut cluster = Self {
            now: Instant::ZERO,
            time_of_day: Duration::ZERO,
            client_placement: crate::ClientPlacement::default(),
            requests_begun: 0,
            hot_key: None,
            gauge_history: gauges::GaugeHistory::default(),
            queue: Queue::default(),
            hosts: Hosts { members, people },
            declared_keys: config.declared_keys.into(),
            initial_ring: Arc::new(initial_ring),
            config: node_config,
            service: config.service,
            network: Network::new(config.channels, seed.child(purpose::CHANNELS)),
            held_messages: SortedMap::new(),
            watched_message: None,
            request_handlings: SortedMap::new(),
            messages_sent: 0,
            swizzles: Swizzles::default(),
            chaos: Chaos::default(),
            clients: Clients::default(),
            coordinator_choice: config.coordinator,
            client_timeout: config.client_timeout,
            client_deadline_at: None,
            workload: None,
            workload_epoch: 0,
            workload_operation_count: 0,
            skipped_writes: 0,
            key_searches: busy_keys::KeySearches::default(),
            inserted_keys: InsertedKeys::default(),
            events_handled: 0,
            seed,
            journal: Journal::default(),
            observations: None,
        };
        for id in cluster.hosts.ids() {
            cluster.process_outputs(id);
        }
        cluster.start_workload(config.load)?;
        Ok(cluster)
    }

    /// The virtual time.
    pub const fn now(&self) -> Instant {
        self.now
    }

    /// Handles every event that is due at `until` or earlier, but stops early once it has written about `max_entries`
    /// journal entries.
    ///
    /// Returns `true` if the virtual time has reached `until`. Otherwise the virtual time is that of the last handled
    /// event, and the caller should call again.
    pub fn advance(&mut self, until: Instant, max_entries: u64) -> bool {
        let entry_limit = self.journal.written().saturating_add(max_entries);
        while self.journal.written() < entry_limit {
            let Some((at, event)) = self.queue.pop_until(until) else {
                self.sample_gauges(until);
                self.now = self.now.max(until);
                return true;
            };
            self.handle(at, event);
        }
        false
    }

    /// Handles events until one of them writes a journal entry, but no events after `until`. Returns whether an entry
    /// was written.
    pub fn step(&mut self, until: Instant) -> bool {
        self.step_within(until, u64::MAX)
    }

    /// Like [`Cluster::step`], but gives up after `max_events` events. Periodic timers, such as the check for hints
    /// to deliver, can fire forever without writing an entry.
    pub fn step_within(&mut self, until: Instant, max_events: u64) -> bool {
        let written_before = self.journal.written();
        for _ in 0..max_events {
            let Some((at, event)) = self.queue.pop_until(until) else { return false };
            self.handle(at, event);
            if self.journal.written() > written_before {
                return true;
            }
        }
        false
    }

    /// The number of events handled so far: arrivals of messages and operations, wake-ups and
    /// deadlines.
    pub const fn handled(&self) -> u64 {
        self.events_handled
    }

    /// The number of events that wait to be handled.
    pub fn queued(&self) -> usize {
        self.queue.iter().count()
    }

    /// The journal.
    pub const fn journal(&self) -> &Journal {
        &self.journal
    }

    /// Mutable access to the journal, to drop entries that are no longer needed.
    pub const fn journal_mut(&mut self) -> &mut Journal {
        &mut self.journal
    }

    /// Returns the nodes of the cluster in the order of their IDs, without the people's hidden nodes.
    pub fn nodes(&self) -> impl Iterator<Item = NodeView<'_>> {
        (0..).map(NodeId).zip(&self.hosts.members).map(|(id, host)| host.view(id))
    }

    /// Returns a member of the cluster or a person's hidden node, or `None` if there is no such node.
    pub fn node(&self, id: NodeId) -> Option<NodeView<'_>> {
        Some(self.hosts.get(id)?.view(id))
    }

    /// Returns the nodes of the cluster, followed by the people's hidden nodes.
    pub fn nodes_and_people(&self) -> impl Iterator<Item = NodeView<'_>> {
        self.hosts.ids().into_iter().map(|id| self.hosts[id].view(id))
    }

    /// Returns the key with this name. If the configuration declares the key, it has the declared data type and ring
    /// position. Any other key is positioned by the hash of its name.
    pub fn key(&self, name: &str) -> Key {
        let declared = self.declared_keys.iter().find(|key| key.name() == name);
        declared.cloned().unwrap_or_else(|| Key::new(name))
    }

    /// The way in which the ring is divided among the nodes.
    pub const fn partitioning(&self) -> &ringside_store::Partitioning {
        &self.config.partitioning
    }

    /// The network's settings, such as its latency and loss rate.
    pub const fn channels(&self) -> &Channels {
        &self.network.channels
    }

    /// The workload, or `None` if it is off.
    pub fn workload(&self) -> Option<&Workload> {
        self.workload.as_ref().map(Arrivals::workload)
    }

    /// Returns the time of the next event, or `None` if nothing will happen by itself.
    pub fn next_due(&self) -> Option<Instant> {
        self.queue.next()
    }

    /// Returns the messages in flight, including those that are held back, in no particular order.
    pub fn in_flight(&self) -> impl Iterator<Item = InFlight> {
        self.packets().map(Packet::in_flight)
    }

    /// Like [`Cluster::in_flight`], with each message's contents and key. An anti-entropy message can carry many keys.
    /// For such a message, the result describes only `key_of_interest`.
    pub fn in_flight_with_contents(
        &self,
        key_of_interest: Option<&Key>,
    ) -> impl Iterator<Item = (InFlight, Contents, Option<&Key>)> {
        self.packets().map(move |packet| {
            let (contents, key) = packet.payload.contents(key_of_interest);
            (packet.in_flight(), contents, key)
        })
    }

    /// Lists the requests and repairs that a message, a mailbox or a coordinator still carries, some of them repeatedly.
    pub fn unfinished_work(&self) -> impl Iterator<Item = RequestId> {
        let hosts = || self.hosts.members.iter().chain(&self.hosts.people);
        let packets = self.packets().chain(hosts().flat_map(|host| host.mailbox.messages()));
        packets
            .map(Packet::in_flight)
            .filter(|message| {
                !matches!(message.kind, MessageKind::Gossip | MessageKind::GossipAnswer)
            })
            .map(|message| message.request)
            .chain(hosts().filter_map(Host::node).flat_map(Node::coordinated_requests))
    }

    fn packets(&self) -> impl Iterator<Item = &Packet> {
        let queued = self.queue.iter().filter_map(|event| match event {
            QueuedEvent::Message(packet) => Some(packet),
            _ => None,
        });
        queued.chain(self.held_messages.values()).map(|packet| -> &Packet { packet })
    }

    /// Returns the earliest deadline of an operation, and the endpoint that has this deadline: the coordinator or the
    /// client. Returns `None` if the operation has ended.
    pub fn deadline(&self, request: RequestId) -> Option<(Endpoint, Instant)> {
        let client = (Endpoint::Client(ClientId::of(request)), self.clients.deadline(request)?);
        // The timeouts of a paused node do not fire until it resumes, so leave paused nodes out.
        let nodes = self.nodes_and_people().filter(|view| !view.paused).filter_map(|view| {
            let at = view.node?.deadline(request)?;
            Some((Endpoint::Node(view.id), at))
        });
        nodes.chain([client]).min_by_key(|(_, at)| *at)
    }

    /// Moves the virtual time to an event, and handles the event.
    fn handle(&mut self, at: Instant, event: QueuedEvent) {
        self.sample_gauges(at);
        debug_assert!(
            at >= self.now,
            "time must never go back, but at {} an event is due at {at}: {event:?}",
            self.now
        );
        self.now = at;
        self.events_handled += 1;
        match event {
            QueuedEvent::Message(packet) => self.arrive(packet),
            QueuedEvent::Wake(node) => {
                let host = &mut self.hosts[node];
                host.next_wake = None;
                host.queued_wakes.remove(&at);
                // A paused node handles its timeouts when it resumes.
                if host.is_responsive() {
                    self.call_node(node, Node::handle_timeout);
                }
            }
            QueuedEvent::WorkloadOperation { epoch } if epoch == self.workload_epoch => {
                self.start_next_workload_operation();
            }
            QueuedEvent::WorkloadOperation { .. } => {}
            QueuedEvent::ClientDeadline => self.end_overdue_operations(),
            QueuedEvent::Served { node, turn } => self.finish_service(node, turn),
            QueuedEvent::Swizzle(id) => self.step_swizzle(id),
            QueuedEvent::FaultStart { epoch } => self.start_fault(epoch),
            QueuedEvent::FaultEnd(id) => self.end_fault(id),
        }
    }

    /// If the node is running, calls `call` with the node and the current time, and then carries out the node's
    /// outputs.
    fn call_node(&mut self, id: NodeId, call: impl FnOnce(&mut Node, Instant)) {
        let State::Up(node) = &mut self.hosts[id].state else { return };
        call(node, self.now);
        self.process_outputs(id);
    }

    /// Carries out a node's outputs, and schedules its next wake-up.
    fn process_outputs(&mut self, id: NodeId) {
        debug_assert!(
            self.hosts[id].node().is_some(),
            "only a running node has outputs, but {id} is stopped"
        );
        self.observe_node(id);
        self.count_served(id);
        while let Some(output) = self.poll_output(id) {
            match output {
                Output::Send { to, message } => self.send_between(id, to, message),
                Output::Reply { id: request, response } => self.reply(id, request, response),
                Output::Event(event) => self.record_node_event(id, event),
            }
        }
        self.schedule_wake(id);
    }

    fn poll_output(&mut self, id: NodeId) -> Option<Output> {
        match &mut self.hosts[id].state {
            State::Up(node) => node.poll_output(),
            State::Down(_) => None,
        }
    }

    fn schedule_wake(&mut self, id: NodeId) {
        let host = &mut self.hosts[id];
        let State::Up(node) = &host.state else { return };
        // A timer may have expired while the node was paused. Time must not go back, so schedule such a timer for now.
        let Some(at) = node.poll_timeout().map(|at| at.max(self.now)) else { return };
        if host.next_wake.is_none_or(|queued| at < queued) {
            host.next_wake = Some(at);
            if host.queued_wakes.insert(at) {
                self.queue.push(at, QueuedEvent::Wake(id));
            }
        }
    }

    fn record_node_event(&mut self, node: NodeId, event: Event) {
        self.observe_event(node, &event);
        self.journal.write_node_event(self.now, node, event);
    }

    /// Writes an intervention into the journal.
    fn record_intervention(&mut self, intervention: Intervention) {
        self.observe_intervention(&intervention);
        self.journal.write(self.now, EntryKind::Intervention(intervention));
    }
}
