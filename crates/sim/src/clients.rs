//! Clients: their pending operations and the writes that they have seen.
//!
//! A client has one *session* for each key. The session holds the client's *context*: the writes that the client has
//! seen, which its next write replaces.
//!
//! The user has several clients, one at each node. When one of these clients sees a write, the write is *offered* to
//! the other clients. An offered write enters a client's session only when [`Clients::accept_offered_writes`] is
//! called.

use std::collections::VecDeque;
use std::sync::Arc;

use ringside_sorted::SortedMap;
use ringside_store::crdt::Update;
use ringside_store::version::{Context, Version, VersionVector};
use ringside_store::{
    Duration, HashTable, Instant, Key, NodeId, Operation, PreferenceList, Request, RequestId,
    Response, Value,
};

use crate::ClientId;

/// An operation that a client waits for.
#[derive(Clone, Debug)]
pub(crate) struct PendingOperation {
    /// The request. If a node refuses it, the client sends it to the next candidate. It is boxed because it is large.
    pub(crate) request: Box<Request>,
    /// The nodes that the client may ask to coordinate the request, in the order in which it tries them.
    candidates: PreferenceList,
    /// The number of candidates tried so far.
    tried_count: usize,
    /// If this is the get of a read-modify-write, the put that follows when the get succeeds.
    pub(crate) follow_up_put: Option<FollowUpPut>,
}

impl PendingOperation {
    /// Returns the client and the key if the operation writes, or reads in order to write.
    fn writer(&self, id: RequestId) -> Option<(ClientId, Key)> {
        let writes = self.request.operation() != Operation::Get || self.follow_up_put.is_some();
        writes.then(|| (ClientId::of(id), self.request.key().clone()))
    }
}

/// The put of a read-modify-write whose get has not returned yet.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FollowUpPut {
    /// The time to live of the written value, if any.
    pub(crate) ttl: Option<Duration>,
}

/// A client and one of the keys that it uses.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct SessionKey {
    client: ClientId,
    key: Key,
}

/// The state that a client remembers about one key.
#[derive(Clone, Debug, Default)]
struct Session {
    /// The writes that the client has seen.
    context: Context,
    /// If the key is a set: each member that the client has added, with the set's clock after that add.
    added_members: Vec<(Value, VersionVector)>,
    /// The replica that answered first in the client's last read of the key. With `CoordinatorChoice::Fastest`, the
    /// client prefers this replica as its coordinator.
    fastest_replica: Option<NodeId>,
}

/// All clients of a cluster.
#[derive(Clone, Debug, Default)]
pub(crate) struct Clients {
    pending: HashTable<RequestId, PendingOperation>,
    /// For each client and key, the number of these operations that write, or that read in order to write.
    write_counts: HashTable<(ClientId, Key), u32>,
    /// The deadlines of operations, earliest first. All operations have the same timeout, so appending keeps the
    /// order. The deadline of a finished operation stays until it reaches the front.
    deadlines: VecDeque<(Instant, RequestId)>,
    /// The session of each client for each key. A clone shares each session until it changes.
    sessions: HashTable<SessionKey, Arc<Session>>,
    /// The writes that were offered to each client, by key. Requests do not use these writes until
    /// [`Clients::accept_offered_writes`] adds them to the client's session.
    offered_writes: HashTable<(ClientId, Key), Context>,
    /// The number of requests that each of the user's clients has made.
    request_counts: SortedMap<ClientId, u64>,
}

impl Clients {
    /// Allocates the id of this client's next request.
    pub(crate) fn allocate_request_id(&mut self, client: ClientId) -> RequestId {
        let request_count = self.request_counts.entry(client).or_default();
        let id = client.request(*request_count);
        *request_count += 1;
        id
    }

    /// Returns the writes to `key` that a client has seen.
    pub(crate) fn context(&self, client: ClientId, key: &Key) -> Context {
        let session = self.sessions.get(&SessionKey { client, key: key.clone() });
        session.map_or_default(|session| session.context.clone())
    }

    /// Returns a clock that tells which adds of `member` to the set `key` a client has seen. A client sees an add by
    /// reading the set, or by making the add itself. If the client removes the member, only the adds that the clock
    /// covers are cancelled.
    pub(crate) fn seen_adds(&self, client: ClientId, key: &Key, member: &Value) -> VersionVector {
        let session = self.sessions.get(&SessionKey { client, key: key.clone() });
        let Some(session) = session else { return VersionVector::new() };
        let mut clock_of_seen_adds = session.context.to_vector();
        if let Some((_, clock)) = session.added_members.iter().find(|(added, _)| added == member) {
            clock_of_seen_adds.merge(clock);
        }
        clock_of_seen_adds
    }

    /// Returns the context that a client would have after [`Clients::accept_offered_writes`], without changing its
    /// session.
    pub(crate) fn context_with_offered_writes(&self, client: ClientId, key: &Key) -> Context {
        let mut context = self.context(client, key);
        if let Some(offered) = self.offered_writes.get(&(client, key.clone())) {
            context.merge(offered);
        }
        context
    }

    /// Merges a client's offered writes for `key` into the client's session. Returns the offered writes, or `None` if
    /// there are none.
    pub(crate) fn accept_offered_writes(&mut self, client: ClientId, key: &Key) -> Option<Context> {
        let offered = self.offered_writes.get(&(client, key.clone()))?;
        let session_key = SessionKey { client, key: key.clone() };
        Arc::make_mut(self.sessions.entry(session_key).or_default()).context.merge(offered);
        Some(offered.clone())
    }

    /// Offers the writes in `seen` to a client. They enter its session at the next [`Clients::accept_offered_writes`].
    pub(crate) fn offer_writes(&mut self, client: ClientId, key: &Key, seen: &Context) {
        self.offered_writes.entry((client, key.clone())).or_default().merge(seen);
    }

    /// Whether a client waits for the answer to a write of a key.
    pub(crate) fn is_writing(&self, client: ClientId, key: &Key) -> bool {
        self.write_counts.contains_key(&(client, key.clone()))
    }

    /// Returns the replica that answered first in a client's last read of a key, or `None` if there was no read.
    pub(crate) fn fastest_replica(&self, client: ClientId, key: &Key) -> Option<NodeId> {
        self.sessions.get(&SessionKey { client, key: key.clone() })?.fastest_replica
    }

    /// Returns the id that this client's next request will have, without allocating it.
    pub(crate) fn peek_request_id(&self, client: ClientId) -> RequestId {
        client.request(self.request_counts.get(&client).copied().unwrap_or_default())
    }

    /// Sets the deadline of a pending operation. Deadlines must be set in chronological order.
    pub(crate) fn set_deadline(&mut self, id: RequestId, deadline: Instant) {
        debug_assert!(
            self.deadlines.back().is_none_or(|(last, _)| *last <= deadline),
            "deadlines must be added in order, but {deadline} for {id:?} follows {:?}",
            self.deadlines.back()
        );
        self.deadlines.push_back((deadline, id));
    }

    /// Adds a pending operation.
    pub(crate) fn add_pending(
        &mut self,
        id: RequestId,
        request: Box<Request>,
        candidates: PreferenceList,
        follow_up_put: Option<FollowUpPut>,
    ) {
        let pending = PendingOperation { request, candidates, tried_count: 0, follow_up_put };
        if let Some(writer) = pending.writer(id) {
            *self.write_counts.entry(writer).or_default() += 1;
        }
        self.pending.insert(id, pending);
    }

    /// Returns the next node to ask, with the request, and counts that node as tried. Returns `None` if all candidates
    /// have been tried, or if the operation is no longer pending.
    pub(crate) fn take_next_candidate(&mut self, id: RequestId) -> Option<(NodeId, Box<Request>)> {
        let pending = self.pending.get_mut(&id)?;
        let node = *pending.candidates.get(pending.tried_count)?;
        pending.tried_count += 1;
        Some((node, pending.request.clone()))
    }

    /// Removes a pending operation, or returns `None` if it has ended already.
    pub(crate) fn remove_pending(&mut self, id: RequestId) -> Option<PendingOperation> {
        let pending = self.pending.swap_remove(&id)?;
        if let Some(writer) = pending.writer(id)
            && let Some(count @ 2..) = self.write_counts.swap_remove(&writer)
        {
            self.write_counts.insert(writer, count - 1);
        }
        Some(pending)
    }

    /// Adds the writes in a response to the session of the client that asked.
    pub(crate) fn learn_from_response(
        &mut self,
        id: RequestId,
        request: &Request,
        response: &Response,
    ) {
        // A failure teaches the client nothing. Neither does a read that returns no version, unless the response names
        // the fastest replica (the field `first`).
        let fastest_replica = match response {
            Response::Found { siblings, first } if !siblings.is_empty() || first.is_some() => {
                *first
            }
            Response::Stored { .. } => None,
            _ => return,
        };
        let session_key = SessionKey { client: ClientId::of(id), key: request.key().clone() };
        let session = Arc::make_mut(self.sessions.entry(session_key).or_default());
        add_response_writes(&mut session.context, response);
        if let (Request::Update { update: Update::Add(member), .. }, Response::Stored { version }) =
            (request, response)
        {
            // For a set, `version.past` is the set's clock, which includes this add.
            match session.added_members.iter_mut().find(|(added, _)| added == member) {
                Some((_, clock)) => clock.merge(version.past.vector()),
                None => session.added_members.push((member.clone(), version.past.to_vector())),
            }
        }
        session.fastest_replica = fastest_replica.or(session.fastest_replica);
    }

    /// Returns the time at which the client gives up on an operation, or `None` if the operation has ended or has no
    /// deadline yet.
    pub(crate) fn deadline(&self, id: RequestId) -> Option<Instant> {
        self.pending.get(&id)?;
        self.deadlines.iter().find(|(_, deadline_id)| *deadline_id == id).map(|(at, _)| *at)
    }

    /// Removes the earliest deadline if it is due at `now`, and returns its operation. That operation may have ended
    /// already.
    pub(crate) fn pop_due(&mut self, now: Instant) -> Option<RequestId> {
        let (_, id) = self.deadlines.pop_front_if(|(at, _)| *at <= now)?;
        Some(id)
    }

    /// Returns the earliest deadline of a pending operation. First drops the deadlines of ended operations from the
    /// front of the queue.
    pub(crate) fn next_deadline(&mut self) -> Option<Instant> {
        let pending = &self.pending;
        while self.deadlines.pop_front_if(|(_, id)| !pending.contains_key(id)).is_some() {}
        self.deadlines.front().map(|(at, _)| *at)
    }
}

/// Adds the writes in a response to a context.
pub(crate) fn add_response_writes(context: &mut Context, response: &Response) {
    // A version's `dot` identifies its own write, and its `past` is the writes that its writer had seen.
    let mut add = |version: &Version| {
        context.merge(&version.past);
        context.insert(version.dot);
    };
    match response {
        Response::Found { siblings, .. } => siblings.iter().for_each(|version| add(version)),
        // A version has a `state` only if the key is a counter or a set. The state includes earlier updates, but an
        // acknowledgement does not show the state to the client. So the client has not seen the earlier updates, and
        // its context stays unchanged.
        Response::Stored { version } if version.state.is_none() => add(version),
        Response::Stored { .. } | Response::Unavailable { .. } => {}
    }
}
