//! The changes that the simulator's caller can make to the network: to single links between nodes, or to all links.
//! The journal records each change as an *intervention*.
//!
//! A link has one direction. A *cut* link loses all its messages. A *clogged* link holds its messages back until
//! the link is unclogged. An *impaired* link has an extra delay or its own loss rate.
//!
//! The extra delay is `slower` in a `LinkImpairment` and `by` in an `Intervention`. The loss rate is `loss` in a
//! `LinkImpairment` and `share` in an `Intervention`.

use ringside_sorted::{SortedMap, SortedSet};

use ringside_random::Latency;
use ringside_store::{Duration, NodeId};

use super::{Cluster, QueuedEvent};
use crate::journal::{Intervention, Loss};
use crate::{ClusterError, Endpoint, Legs, LinkImpairment, MessageId, Regions};

/// A link in one direction: its sender and its receiver.
pub(super) type Link = (NodeId, NodeId);

impl Cluster {
    /// Cuts every link between `side` and all other nodes, in both directions. Messages on such a
    /// link are lost.
    ///
    /// # Errors
    ///
    /// Refuses unknown nodes, and a `side` that is empty or contains all nodes; nothing has changed then.
    pub fn partition(&mut self, side: &[NodeId]) -> Result<(), ClusterError> {
        let links = self.links_across(side)?;
        self.cut_validated_links(&links);
        Ok(())
    }

    /// Cuts every link between a node and all others, in both directions.
    ///
    /// # Errors
    ///
    /// Refuses an unknown node, and the only node of a cluster; nothing has changed then.
    pub fn isolate(&mut self, id: NodeId) -> Result<(), ClusterError> {
        self.partition(&[id])
    }

    /// Cuts links, each given as `(sender, receiver)`. The opposite direction is not affected. Messages on a cut link
    /// are lost.
    ///
    /// # Errors
    ///
    /// Refuses unknown nodes, and a link of a node to itself; nothing has changed then.
    pub fn cut(&mut self, links: &[(NodeId, NodeId)]) -> Result<(), ClusterError> {
        links.iter().try_for_each(|&link| self.check_link(link))?;
        self.cut_validated_links(links);
        Ok(())
    }

    /// Heals cut links, each in the given direction only. Links that are not cut stay as they are.
    ///
    /// # Errors
    ///
    /// Refuses unknown nodes, and a link of a node to itself; nothing has changed then.
    pub fn heal_links(&mut self, links: &[(NodeId, NodeId)]) -> Result<(), ClusterError> {
        links.iter().try_for_each(|&link| self.check_link(link))?;
        self.heal_validated_links(links);
        Ok(())
    }

    /// Restores every link: heals all cuts, unclogs all clogged links, and resets impaired links.
    pub fn heal(&mut self) {
        self.network.heal_all();
        self.record_intervention(Intervention::Heal);
        let clogs: Vec<Link> = self.clogs().iter().copied().collect();
        for (from, to) in clogs {
            self.release_clog(from, to);
        }
        let impaired: Vec<(Link, LinkImpairment)> =
            self.impairments().iter().map(|(link, impairment)| (*link, *impairment)).collect();
        for (link, impairment) in impaired {
            if impairment.slower > Duration::ZERO {
                self.set_link_extra_delay(link, Duration::ZERO);
            }
            if impairment.loss.is_some() {
                self.set_link_loss(link, None);
            }
        }
    }

    /// Adds a delay to messages sent from now on over the link from `from` to `to`. Zero restores the link's usual
    /// delay.
    ///
    /// # Errors
    ///
    /// Refuses unknown nodes, and a link of a node to itself; nothing has changed then.
    pub fn slow_link(
        &mut self,
        from: NodeId,
        to: NodeId,
        extra_delay: Duration,
    ) -> Result<(), ClusterError> {
        self.check_link((from, to))?;
        self.set_link_extra_delay((from, to), extra_delay);
        Ok(())
    }

    /// Adds a delay to all messages that a node sends to other nodes from now on, also to nodes that join later. Zero
    /// removes the delay, and [`Self::heal`] does not. Unlike with [`Self::slow`], no message waits for another.
    ///
    /// # Errors
    ///
    /// Refuses an unknown node; nothing has changed then.
    pub fn slow_sender(&mut self, node: NodeId, by: Duration) -> Result<(), ClusterError> {
        self.check_node(node)?;
        self.network.send_delays.insert(node, by);
        self.record_intervention(Intervention::SlowLink { from: node, to: node, by });
        Ok(())
    }

    /// Returns the delay that [`Self::slow_sender`] has given to a node.
    pub fn send_delay(&self, node: NodeId) -> Duration {
        self.network.send_delay(node)
    }

    /// Sets the loss rate for messages sent from now on over the link from `from` to `to`. `None` restores the link's
    /// usual rate.
    ///
    /// # Errors
    ///
    /// Refuses unknown nodes, and a link of a node to itself; nothing has changed then.
    pub fn lossy_link(
        &mut self,
        from: NodeId,
        to: NodeId,
        loss_rate: Option<f64>,
    ) -> Result<(), ClusterError> {
        self.check_link((from, to))?;
        self.set_link_loss((from, to), loss_rate);
        Ok(())
    }

    /// Clogs a link in one direction: messages wait on it until it is unclogged, including those
    /// already on their way.
    ///
    /// # Errors
    ///
    /// Refuses unknown nodes, a link of a node to itself, and a clogged link; nothing has changed
    /// then.
    pub fn clog(&mut self, from: NodeId, to: NodeId) -> Result<(), ClusterError> {
        self.check_link((from, to))?;
        if !self.network.clog(from, to) {
            return Err(ClusterError::IsClogged(from, to));
        }
        self.record_intervention(Intervention::Clog { from, to });
        let ends = (Endpoint::Node(from), Endpoint::Node(to));
        // Take the messages in flight on the link out of the event queue, and hold them until the link is unclogged.
        let is_held_by_clog = true;
        for event in self.queue.take_where(|event| event.link() == Some(ends)) {
            if let QueuedEvent::Message(mut packet) = event {
                packet.hold(self.now, is_held_by_clog);
                self.held_messages.insert(packet.envelope.id, packet);
            }
        }
        Ok(())
    }

    /// Unclogs a link. The waiting messages continue to their receiver, or are lost if the link is cut.
    ///
    /// # Errors
    ///
    /// Refuses unknown nodes and a link that is not clogged; nothing has changed then.
    pub fn unclog(&mut self, from: NodeId, to: NodeId) -> Result<(), ClusterError> {
        self.check_link((from, to))?;
        if !self.clogs().contains(&(from, to)) {
            return Err(ClusterError::NotClogged(from, to));
        }
        self.release_clog(from, to);
        Ok(())
    }

    /// Changes the latency of messages between nodes sent from now on.
    pub fn set_latency(&mut self, latency: Latency) {
        self.network.channels.latency = latency.clone();
        self.record_intervention(Intervention::Latency(latency));
    }

    /// Sets separate latencies for the four legs of operations: a write, its acknowledgement, a read, and its answer.
    /// They apply to messages sent from now on.
    pub fn set_legs(&mut self, legs: Legs) {
        self.network.channels.legs = legs.clone();
        self.record_intervention(Intervention::Legs(Box::new(legs)));
    }

    /// Divides the nodes into regions, such as data centres, between which messages take longer. `None` removes the
    /// regions. The change applies to messages sent from now on.
    pub fn set_regions(&mut self, regions: Option<Regions>) {
        self.network.channels.regions = regions;
        self.record_intervention(Intervention::Regions(regions));
    }

    /// Sets the loss rate for messages sent between nodes from now on.
    pub fn set_loss(&mut self, loss_rate: f64) {
        self.network.channels.loss = loss_rate;
        self.record_intervention(Intervention::Loss(loss_rate));
    }

    /// Sets the duplication rate for messages sent between nodes from now on.
    pub fn set_duplication(&mut self, duplication: f64) {
        self.network.channels.duplication = duplication;
        self.record_intervention(Intervention::Duplication(duplication));
    }

    /// Sets the reordering rate for messages sent between nodes from now on. A reordered message gets a second random
    /// delay on top of its first, so that later messages can overtake it.
    pub fn set_reordering(&mut self, reordering: f64) {
        self.network.channels.reordering = reordering;
        self.record_intervention(Intervention::Reordering(reordering));
    }

    /// The links that are cut, as `(sender, receiver)`.
    pub const fn cuts(&self) -> &SortedSet<(NodeId, NodeId)> {
        self.network.cuts()
    }

    /// The links that are clogged, as `(sender, receiver)`.
    pub const fn clogs(&self) -> &SortedSet<(NodeId, NodeId)> {
        self.network.clogs()
    }

    /// The links that are impaired, as `(sender, receiver)`, each with its extra delay and loss rate.
    pub const fn impairments(&self) -> &SortedMap<(NodeId, NodeId), LinkImpairment> {
        self.network.impairments()
    }

    /// Returns every link between `side` and all other nodes, in both directions.
    pub(super) fn links_across(&self, side: &[NodeId]) -> Result<Vec<Link>, ClusterError> {
        side.iter().try_for_each(|&node| self.check_node(node))?;
        let side: SortedSet<NodeId> = side.iter().copied().collect();
        let all_nodes = self.hosts.ids().into_iter();
        let others: Vec<NodeId> = all_nodes.filter(|node| !side.contains(node)).collect();
        if side.is_empty() || others.is_empty() {
            return Err(ClusterError::OneSided);
        }
        let pairs = side.iter().flat_map(|&near| others.iter().map(move |&far| (near, far)));
        Ok(pairs.flat_map(|(near, far)| [(near, far), (far, near)]).collect())
    }

    /// Cuts links whose nodes the caller has already validated. Returns the links that were not already cut.
    pub(super) fn cut_validated_links(&mut self, links: &[Link]) -> Vec<Link> {
        let mut newly_cut = links.to_vec();
        // `Network::cut` cuts the link, and returns whether it was intact before.
        newly_cut.retain(|&(from, to)| self.network.cut(from, to));
        self.record_intervention(Intervention::Cut(newly_cut.clone()));
        self.drop_messages_on_cut_links();
        newly_cut
    }

    /// Heals links whose nodes the caller has already validated.
    pub(super) fn heal_validated_links(&mut self, links: &[Link]) {
        let mut healed = links.to_vec();
        // `Network::heal_link` heals the link, and returns whether it was cut before.
        healed.retain(|&(from, to)| self.network.heal_link(from, to));
        // The journal's name for healing only some links is `Intervention::Mend`.
        self.record_intervention(Intervention::Mend(healed));
    }

    fn set_link_extra_delay(&mut self, (from, to): Link, extra_delay: Duration) {
        let impairment = self.network.impairment(from, to);
        self.network.set_impairment(from, to, LinkImpairment { slower: extra_delay, ..impairment });
        self.record_intervention(Intervention::SlowLink { from, to, by: extra_delay });
    }

    fn set_link_loss(&mut self, (from, to): Link, loss_rate: Option<f64>) {
        let impairment = self.network.impairment(from, to);
        self.network.set_impairment(from, to, LinkImpairment { loss: loss_rate, ..impairment });
        self.record_intervention(Intervention::LossyLink { from, to, share: loss_rate });
    }

    /// Unclogs a link, and releases the messages that wait on it.
    fn release_clog(&mut self, from: NodeId, to: NodeId) {
        self.network.unclog(from, to);
        let ends = (Endpoint::Node(from), Endpoint::Node(to));
        let clogged_messages = self.held_messages.iter().filter(|(_, packet)| {
            packet.clogged && (packet.envelope.from, packet.envelope.to) == ends
        });
        let clogged_ids: Vec<MessageId> = clogged_messages.map(|(&id, _)| id).collect();
        let mut packets = Vec::new();
        for id in clogged_ids {
            packets.extend(self.held_messages.remove(&id));
        }
        for packet in &mut packets {
            packet.release(self.now);
        }
        let released = packets.iter().map(|packet| (packet.envelope.id, packet.arrives)).collect();
        self.record_intervention(Intervention::Unclog { from, to, released });
        for packet in packets {
            self.queue_or_lose(packet);
        }
    }

    /// Checks that a link connects two different, known nodes.
    pub(super) fn check_link(&self, (from, to): Link) -> Result<(), ClusterError> {
        self.check_node(from)?;
        self.check_node(to)?;
        if from == to { Err(ClusterError::SelfLink(from)) } else { Ok(()) }
    }

    /// Drops the messages in flight on cut links.
    fn drop_messages_on_cut_links(&mut self) {
        let network = &self.network;
        let is_cut =
            |event: &QueuedEvent| event.link().is_some_and(|(from, to)| network.is_cut(from, to));
        for event in self.queue.take_where(is_cut) {
            if let QueuedEvent::Message(packet) = event {
                self.lose(packet.envelope, Loss::Cut);
            }
        }
    }
}
