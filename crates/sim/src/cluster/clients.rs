//! Client operations, from the request through retries to the response or timeout, and the workload.
//!
//! Besides the workload's clients, there are the *user's clients*: [`ClientId::USER`], one client at each node, and one
//! client for each *person*, such as Ann or Ben. A person can have a hidden node of their own, which
//! coordinates their requests and stores no keys.
//!
//! A client's *session* holds a *context* for each key: the writes that the client has seen, and that its next write
//! replaces. A write that one of the user's clients has seen is *offered* to the others. An offered write enters a
//! client's session only when that client is *informed* (see [`Cluster::inform`]).
//!
//! An *update* is an operation on a counter or a set. A [`Handling`] scripts the fate of one request's messages, such
//! as "lost to C".

use ringside_random::PopularityError;
use ringside_store::crdt::Update;
use ringside_store::version::{Context, Siblings};
use ringside_store::{
    Duration, Key, NodeId, Operation, PreferenceList, Request, RequestId, Response, Value,
};

use super::busy_keys::KeySearches;
use super::{Cluster, Handling, ObservationKind, QueuedEvent, purpose};
use crate::clients::{FollowUpPut, add_response_writes};
use crate::journal::{EntryKind, Outcome};
use crate::message::Payload;
use crate::workload::{Arrival, ArrivalKind, Arrivals};
use crate::{ClientId, ClusterError, Endpoint, Intervention, Workload};

/// An operation to be started by a client.
struct ClientOperation {
    id: RequestId,
    operation: Operation,
    key: Key,
    value: Option<Value>,
    ttl: Option<Duration>,
    /// The versions that a write replaces, or `None` to replace every version that its client has seen.
    replaced_versions: Option<Siblings>,
    /// For the get of a read-modify-write, the put that follows.
    follow_up_put: Option<FollowUpPut>,
    /// The only node to ask, or `None` to choose a coordinator.
    coordinator: Option<NodeId>,
}

impl Cluster {
    /// Starts an operation of the user now, and returns its request ID. `value` is the value of a put, the amount by
    /// which a counter changes, or the member that is added to or removed from a set.
    ///
    /// If `coordinator` names a node, the request goes to that node only, and comes from the client at that node. Each
    /// node has its own client with its own session, so two puts through two nodes are concurrent. If `coordinator` is
    /// `None`, the client chooses a coordinator, by default one of the key's replicas, and tries the next candidate if
    /// that node is stopped.
    ///
    /// # Errors
    ///
    /// Refuses an unknown node, and an operation that does not fit the key's type; nothing has changed then.
    pub fn request(
        &mut self,
        operation: Operation,
        key: &Key,
        value: Option<Value>,
        coordinator: Option<NodeId>,
    ) -> Result<RequestId, ClusterError> {
        self.request_as(ClientId::through(coordinator), operation, key, value, None, coordinator)
    }

    /// Starts a put like [`Cluster::request`], with a time to live for its value.
    ///
    /// # Errors
    ///
    /// As [`Cluster::request`].
    pub fn put_with_ttl(
        &mut self,
        ttl: Duration,
        key: &Key,
        value: Value,
        coordinator: Option<NodeId>,
    ) -> Result<RequestId, ClusterError> {
        let client = ClientId::through(coordinator);
        self.request_as(client, Operation::Put, key, Some(value), Some(ttl), coordinator)
    }

    /// Starts an operation of one of the user's clients now, and returns its request ID. If the client is a person
    /// with their own node, that node coordinates, unless `coordinator` names another node.
    ///
    /// # Errors
    ///
    /// As [`Cluster::request`].
    pub fn request_as(
        &mut self,
        client: ClientId,
        operation: Operation,
        key: &Key,
        value: Option<Value>,
        ttl: Option<Duration>,
        coordinator: Option<NodeId>,
    ) -> Result<RequestId, ClusterError> {
        self.check_request(operation, key, value.as_ref(), coordinator)?;
        let id = self.clients.allocate_request_id(client);
        let own_node = client.person().map(NodeId::of_person);
        let own_node = own_node.filter(|own_node| self.hosts.get(*own_node).is_some());
        let coordinator = match (coordinator, own_node) {
            (None, Some(own_node)) if operation.is_update() => {
                self.reachable_replica(id, own_node, key)
            }
            _ => coordinator,
        };
        let coordinator = coordinator.or(own_node);
        self.start_operation(ClientOperation {
            id,
            operation,
            key: key.clone(),
            value,
            ttl,
            replaced_versions: None,
            follow_up_put: None,
            coordinator,
        });
        Ok(id)
    }

    fn check_request(
        &self,
        operation: Operation,
        key: &Key,
        value: Option<&Value>,
        coordinator: Option<NodeId>,
    ) -> Result<(), ClusterError> {
        let value = value.map_or("", Value::as_str);
        Update::of(key.data_type(), operation, value).map_err(ClusterError::WrongType)?;
        coordinator.map_or(Ok(()), |node| self.check_node(node))
    }

    /// Returns the first running replica that the request `id` can reach from a person's own node without being lost or
    /// held back. A person's update goes straight to that replica, because only a replica can apply an update.
    fn reachable_replica(&self, id: RequestId, own_node: NodeId, key: &Key) -> Option<NodeId> {
        let handling = self.request_handlings.get(&id);
        self.preference_list(key).into_iter().find(|replica| {
            self.check_live(*replica).is_ok()
                && !self.cuts().contains(&(own_node, *replica))
                && handling.is_none_or(|handling| {
                    !handling.lost_to.contains(replica) && !handling.late_to.contains(replica)
                })
        })
    }

    /// Starts an operation like [`Cluster::request_as`]. `handling` scripts what happens to its messages.
    ///
    /// # Errors
    ///
    /// As [`Cluster::request`].
    pub fn request_with(
        &mut self,
        client: ClientId,
        operation: Operation,
        key: &Key,
        value: Option<Value>,
        coordinator: Option<NodeId>,
        handling: Handling,
    ) -> Result<RequestId, ClusterError> {
        self.check_request(operation, key, value.as_ref(), coordinator)?;
        if handling != Handling::default() {
            self.request_handlings.insert(self.clients.peek_request_id(client), handling);
        }
        self.request_as(client, operation, key, value, None, coordinator)
    }

    /// Writes an initial value to all replicas of a key without delay, and adds the write to every person's session.
    /// The client at the key's first replica makes the write. For a counter or a set, the write is an `Add` of `value`.
    ///
    /// # Errors
    ///
    /// Refuses a replica that is stopped or paused; nothing has changed then.
    pub fn preload(&mut self, key: &Key, value: Value) -> Result<RequestId, ClusterError> {
        let replicas = self.preference_list(key);
        replicas.iter().try_for_each(|replica| self.check_live(*replica))?;
        let coordinator = replicas.first().copied();
        let quorum = Some(replicas.len() as u16);
        let handling = Handling { quorum, is_preload: true, ..Handling::default() };
        self.request_with(
            ClientId::through(coordinator),
            if key.data_type().is_some() { Operation::Add } else { Operation::Put },
            key,
            Some(value),
            coordinator,
            handling,
        )
    }

    /// Returns a client's context for a key: the writes that the client has seen, which its next put replaces.
    pub fn client_context(&self, key: &Key, client: ClientId) -> Context {
        self.clients.context(client, key)
    }

    /// Returns the context for a key that one of the user's clients would have after [`Cluster::inform`].
    pub fn informed_context(&self, key: &Key, client: ClientId) -> Context {
        self.clients.context_with_offered_writes(client, key)
    }

    /// Whether a client waits for the answer to a write of a key.
    pub fn is_writing(&self, key: &Key, client: ClientId) -> bool {
        self.clients.is_writing(client, key)
    }

    /// Tells one of the user's clients about the writes to `key` that the user's other clients have seen. The informed
    /// client is the one at `client_node`, or [`ClientId::USER`] if `client_node` is `None`. It does not learn of a
    /// write that another client saw while a cut link separated the two clients.
    ///
    /// This lets one user write through several nodes without creating siblings. Versions then conflict only if they
    /// were written at the same time or on two sides of a partition.
    ///
    /// # Errors
    ///
    /// Refuses an unknown node; nothing has changed then.
    pub fn inform(&mut self, key: &Key, client_node: Option<NodeId>) -> Result<(), ClusterError> {
        if let Some(node) = client_node {
            self.check_node(node)?;
        }
        self.inform_client(ClientId::through(client_node), key);
        Ok(())
    }

    /// Adds the versions of a key that its replicas hold to every person's session, as if each person had read them
    /// all. Writes on the two sides of a later partition then have a common parent.
    pub fn inform_people(&mut self, key: &Key) {
        let replicas = self.preference_list(key);
        let mut stored_writes = Context::new();
        for node in self.nodes().filter(|node| replicas.contains(&node.id)) {
            if let Some(siblings) = node.disk.get(key) {
                stored_writes.merge(&siblings.context());
            }
        }
        for client in (0..NodeId::MAX_PEOPLE).map(ClientId::of_person) {
            self.clients.offer_writes(client, key, &stored_writes);
            self.inform_client(client, key);
        }
    }

    /// Updates a client's session with the writes to `key` that the client has been offered, and tells the observers.
    fn inform_client(&mut self, client: ClientId, key: &Key) {
        if let Some(learned_writes) = self.clients.accept_offered_writes(client, key) {
            let writes = Box::new(learned_writes);
            self.observe_client(ObservationKind::Told { client, key: key.clone(), writes });
        }
    }

    /// Offers the writes in `seen` to every client that the client `from` can reach. The possible receivers are the
    /// clients at nodes and [`ClientId::USER`].
    fn offer_to_reachable_clients(&mut self, from: ClientId, key: &Key, seen: &Context) {
        let clients: Vec<ClientId> = self.ids().map(ClientId::at).chain([ClientId::USER]).collect();
        for to in clients {
            let is_reachable = match (from.node(), to.node()) {
                (Some(from), Some(to)) => !self.cuts().contains(&(from, to)),
                // `ClientId::USER` is on neither side of a partition, so it shares writes only while no link is cut.
                _ => self.cuts().is_empty(),
            };
            if is_reachable && to != from {
                self.clients.offer_writes(to, key, seen);
            }
        }
    }

    /// Changes the workload from now on; `None` turns it off. Operations in progress continue.
    ///
    /// # Errors
    ///
    /// Refuses invalid key counts and exponents; the workload is unchanged then.
    pub fn set_workload(&mut self, workload: Option<Workload>) -> Result<(), PopularityError> {
        self.start_workload(workload.clone())?;
        self.record_intervention(Intervention::Load(workload));
        Ok(())
    }

    /// Replaces the workload without writing a journal entry. This increments `workload_epoch`, so that the previous
    /// workload's next operation, which is already queued, will be ignored.
    pub(super) fn start_workload(
        &mut self,
        workload: Option<Workload>,
    ) -> Result<(), PopularityError> {
        let seed = self.seed.child(purpose::WORKLOAD);
        self.workload = workload.map(|workload| Arrivals::new(workload, seed)).transpose()?;
        self.choose_hot_key();
        self.workload_epoch += 1;
        self.key_searches = KeySearches::default();
        self.schedule_arrival();
        Ok(())
    }

    /// Queues the arrival of the workload's next operation.
    fn schedule_arrival(&mut self) {
        if let Some(arrivals) = &self.workload {
            let at = self.now + arrivals.gap(self.workload_operation_count);
            self.queue.push(at, QueuedEvent::WorkloadOperation { epoch: self.workload_epoch });
        }
    }

    /// Starts the workload's next operation.
    pub(super) fn start_next_workload_operation(&mut self) {
        let operation_number = self.workload_operation_count;
        let Some(arrivals) = &mut self.workload else {
            debug_assert!(
                false,
                "no operation may arrive while the workload is off, but number {operation_number} does"
            );
            return;
        };
        // A blind write carries an empty context, as if its client had seen no version.
        let Arrival { client, kind, key_number, is_blind } =
            arrivals.arrival(operation_number, &self.inserted_keys);
        let key = arrivals.key(key_number);
        let ttl = arrivals.workload().ttl;
        // Use the type and the ring position that the scenario has declared for this key name, if any.
        let key = if self.declared_keys.is_empty() { key } else { self.key(key.name()) };
        let id = client.request(operation_number);
        if kind == ArrivalKind::Insert {
            // Other clients use a newly inserted key only after its insert has ended.
            self.inserted_keys.begin(id);
        }
        self.workload_operation_count += 1;
        self.schedule_arrival();
        let operation = kind.operation();
        // On a counter or a set, every write of the workload becomes an update.
        if let Some(data_type) = key.data_type().filter(|_| kind != ArrivalKind::Get) {
            let (operation, value) =
                Workload::counter_or_set_update(data_type, kind, operation_number);
            return self.start_operation(ClientOperation {
                id,
                operation,
                key,
                value: Some(value),
                ttl: None,
                replaced_versions: None,
                follow_up_put: None,
                coordinator: None,
            });
        }
        let Some(key) = self.key_for(client, kind, key) else { return };
        let is_put = operation == Operation::Put;
        self.start_operation(ClientOperation {
            id,
            operation,
            key,
            // Values are unique, so that a checker can tell which write a read returned.
            value: is_put.then(|| Workload::value(operation_number)),
            ttl: ttl.filter(|_| is_put),
            replaced_versions: is_blind.then(Siblings::new),
            follow_up_put: (kind == ArrivalKind::Modify).then_some(FollowUpPut { ttl }),
            coordinator: None,
        });
    }

    /// Builds the request for an operation, writes the invocation to the journal, and sends the request.
    fn start_operation(&mut self, client_operation: ClientOperation) {
        let ClientOperation {
            id,
            operation,
            key,
            value,
            ttl,
            replaced_versions,
            follow_up_put,
            coordinator,
        } = client_operation;
        let context = || match &replaced_versions {
            Some(versions) => versions.context(),
            None => self.clients.context(ClientId::of(id), &key),
        };
        let request = Box::new(match (operation, &value) {
            (Operation::Get, _) => Request::Get { key: key.clone() },
            (Operation::Put, Some(value)) => {
                let value = value.clone();
                Request::Put { key: key.clone(), value, context: context(), ttl }
            }
            (Operation::Put | Operation::Delete, _) => {
                Request::Delete { key: key.clone(), context: context() }
            }
            (_, value) => self.update_request(id, operation, &key, value.as_ref()),
        });
        let candidates = match coordinator {
            Some(node) => PreferenceList::inline([node]),
            None => self.candidates(self.coordinator_choice, id, &key),
        };
        self.requests_begun += 1;
        self.journal
            .write(self.now, EntryKind::Invoked { request: id, operation, key, value, ttl });
        if let Some(siblings) = replaced_versions {
            // Tell the observers which versions this write replaces.
            self.observe_client(ObservationKind::Basis { request: id, siblings });
        }
        self.clients.add_pending(id, request, candidates, follow_up_put);
        // If the request's handling holds messages back, the timeout starts only when they are released.
        if !self.options_of(id).postpones_timeout {
            self.start_client_timeout(id);
        }
        self.ask_next_candidate(id);
    }

    /// Builds the request for an update. A remove from a set carries the adds that its client has seen, because it
    /// cancels only those adds.
    fn update_request(
        &mut self,
        id: RequestId,
        operation: Operation,
        key: &Key,
        value: Option<&Value>,
    ) -> Request {
        let value = value.map_or("", Value::as_str);
        let Ok(Some(mut update)) = Update::of(key.data_type(), operation, value) else {
            unreachable!("the operation was checked against the type of its key");
        };
        if let Update::Remove(member, seen) = &mut update {
            *seen = self.clients.seen_adds(ClientId::of(id), key, member);
        }
        let observed_update = Box::new(update.clone());
        self.observe_client(ObservationKind::Updating {
            request: id,
            key: key.clone(),
            update: observed_update,
        });
        Request::Update { key: key.clone(), update }
    }

    pub(super) fn start_client_timeout(&mut self, id: RequestId) {
        self.clients.set_deadline(id, self.now + self.client_timeout);
        self.schedule_client_deadline();
    }

    /// Sends a request to its next candidate; ends the operation if none is left.
    pub(super) fn ask_next_candidate(&mut self, id: RequestId) {
        match self.clients.take_next_candidate(id) {
            // A person's own node gets the request directly, without a message.
            Some((node, request)) if node.person().is_some() => self.coordinate(node, id, *request),
            Some((node, request)) => {
                let client = Endpoint::Client(ClientId::of(id));
                // The 0 is the message's sequence number, which only messages between nodes need.
                self.send(id, 0, client, Endpoint::Node(node), Payload::Request(request));
            }
            None => self.finish_operation(id, Outcome::Refused),
        }
    }

    /// Ends a client's operation, unless the client has given up already. After the get of a read-modify-write, the
    /// client begins its put.
    pub(super) fn finish_operation(&mut self, id: RequestId, outcome: Outcome) {
        let Some(pending) = self.clients.remove_pending(id) else { return };
        self.inserted_keys.end(id);
        self.key_searches.release(ClientId::of(id), pending.request.key());
        let put = match (pending.follow_up_put, &outcome) {
            (Some(follow_up_put), Outcome::Answered(Response::Found { siblings, .. })) => {
                Some(put_after_read(id, pending.request.key(), siblings, follow_up_put))
            }
            (Some(_), _) => {
                if let Some(observations) = &mut self.observations {
                    observations.reads_without_write.push(id);
                }
                None
            }
            (None, _) => None,
        };
        if let Outcome::Answered(response) = &outcome {
            let client = ClientId::of(id);
            let key = pending.request.key();
            self.clients.learn_from_response(id, &pending.request, response);
            if client == ClientId::USER || client.node().is_some() {
                // Offer what this client has just seen to the user's other clients.
                let mut seen = Context::new();
                add_response_writes(&mut seen, response);
                self.offer_to_reachable_clients(client, key, &seen);
            }
        }
        self.journal.write(self.now, EntryKind::Returned { request: id, outcome });
        if self.is_preload(id) {
            self.inform_people(pending.request.key());
        }
        if let Some(put) = put {
            self.start_operation(put);
        }
    }

    /// Ends the operations that have exceeded their clients' timeout.
    pub(super) fn end_overdue_operations(&mut self) {
        self.client_deadline_at = None;
        while let Some(id) = self.clients.pop_due(self.now) {
            self.finish_operation(id, Outcome::Silence);
        }
        self.schedule_client_deadline();
    }

    /// Queues a wake-up for the earliest client deadline, unless a wake-up is already queued.
    fn schedule_client_deadline(&mut self) {
        if self.client_deadline_at.is_none() {
            self.client_deadline_at = self.clients.next_deadline();
            if let Some(at) = self.client_deadline_at {
                self.queue.push(at, QueuedEvent::ClientDeadline);
            }
        }
    }
}

/// Returns the put of a read-modify-write whose get has returned `siblings`. The put replaces exactly these versions,
/// even if its client has seen others.
fn put_after_read(
    read_id: RequestId,
    key: &Key,
    siblings: &Siblings,
    FollowUpPut { ttl }: FollowUpPut,
) -> ClientOperation {
    ClientOperation {
        id: ClientId::modification_of(read_id),
        operation: Operation::Put,
        key: key.clone(),
        value: Some(Workload::modified_value(ClientId::ordinal(read_id), siblings)),
        ttl,
        replaced_versions: Some(siblings.clone()),
        follow_up_put: None,
        coordinator: None,
    }
}
