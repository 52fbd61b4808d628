//! Coordination of the updates of counters and sets.
//!
//! As in Riak, one replica applies the update, and then replicates its new state like any write. So a state has entries only
//! for nodes that are or were replicas, and merging it twice does no harm.

use std::sync::Arc;

use super::put_core::PutCore;
use crate::crdt::Update;
use crate::node::Node;
use crate::version::Version;
use crate::{Instant, Key, Message, NodeId, Request, RequestId, RequestOptions};

impl Node {
    /// Begins an update: forwards it, or applies it and sends the new state to the replicas.
    pub(crate) fn begin_update(
        &mut self,
        now: Instant,
        request: RequestId,
        key: Key,
        update: Update,
        options: RequestOptions,
    ) {
        self.forward_or_apply(now, request, (key, update), options, None);
    }

    /// Tells the node that `peer` has refused a message, as a stopped process refuses a connection. A forwarded update
    /// then goes to the next replica. A timeout would not allow that, because the update could be applied twice.
    pub fn handle_refusal(&mut self, now: Instant, peer: NodeId, message: Message) {
        if let Message::Forward { request, update, options } = message
            && let Request::Update { key, update } = *update
            && !self.is_coordinating(request)
            && (self.config.settings.quorum.sloppy
                || self.forward_target(&key, Some(peer)).is_some())
        {
            self.forward_or_apply(now, request, (key, update), options, Some(peer));
        }
    }

    fn forward_or_apply(
        &mut self,
        now: Instant,
        request: RequestId,
        (key, update): (Key, Update),
        options: RequestOptions,
        refused_by: Option<NodeId>,
    ) {
        // Views of the ring may differ, so an update is forwarded only once.
        if options.forwarder.is_none()
            && let Some(replica) = self.forward_target(&key, refused_by)
        {
            let update = Box::new(Request::Update { key, update });
            return self.replica.send(replica, Message::Forward { request, update, options });
        }
        let disk = &self.replica.disk;
        let held = disk.storage.state_to_update(&key);
        let held = held.with_state().map(Arc::as_ref);
        let version = Version::updated(held, disk.actor, &update, self.replica.wall_time(now));
        self.begin_write(
            now,
            request,
            key,
            options,
            PutCore::from_state(update.operation(), version),
        );
    }

    /// Accepts an update that another node has forwarded.
    pub(crate) fn handle_forward(
        &mut self,
        now: Instant,
        from: NodeId,
        id: RequestId,
        update: Request,
        options: RequestOptions,
    ) {
        if !self.is_coordinating(id) {
            self.handle_request_with(
                now,
                id,
                update,
                RequestOptions { forwarder: Some(from), ..options },
            );
        }
    }

    /// Returns the next replica that is believed to be up. Returns `None` if this node applies the update: it is a replica,
    /// or it is a fallback because all replicas are down.
    fn forward_target(&self, key: &Key, refused_by: Option<NodeId>) -> Option<NodeId> {
        let view = &self.cluster_view;
        let replicas = view.ring().preference_list(key.position(), self.config.quorum.n());
        if replicas.contains(&self.replica.id) {
            return None;
        }
        let tried = replicas
            .iter()
            .position(|replica| Some(*replica) == refused_by)
            .map_or(0, |index| index + 1);
        replicas.into_iter().skip(tried).find(|replica| view.believes_up(*replica))
    }
}
