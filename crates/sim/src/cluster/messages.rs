//! Interventions in single messages: hold, release, drop, duplicate, delay.

use ringside_store::{Duration, MessageKind};

use super::transmit::Packet;
use super::{Cluster, QueuedEvent};
use crate::journal::{Intervention, Loss};
use crate::{ClusterError, MessageId, Payload};

impl Cluster {
    /// Keeps the payload of a message that is still to be sent, in place of the last watched message. The journal has no
    /// payloads, so a past message is read by replaying the run with a watch. The run itself does not change.
    pub fn watch_message(&mut self, id: MessageId) {
        self.watched_message = Some((id, None));
    }

    /// Returns the payload of a message that is in flight, held or watched.
    pub fn payload(&self, id: MessageId) -> Option<&Payload> {
        match &self.watched_message {
            Some((watched, Some(payload))) if *watched == id => Some(payload),
            _ => self.packet(id).map(|packet| &packet.payload),
        }
    }

    pub(super) fn keep_if_watched(&mut self, id: MessageId, payload: &Payload) {
        if let Some((watched, kept)) = &mut self.watched_message
            && *watched == id
        {
            *kept = Some(payload.clone());
        }
    }

    /// Holds a message in flight where it is.
    ///
    /// # Errors
    ///
    /// Refuses a message that is not in flight; nothing has changed then.
    pub fn hold(&mut self, id: MessageId) -> Result<(), ClusterError> {
        if self.held_messages.get(&id).is_some_and(|packet| packet.clogged) {
            return Err(ClusterError::AtClog(id));
        }
        let Some(QueuedEvent::Message(mut packet)) = self.take_message(id) else {
            return Err(ClusterError::NotInFlight(id));
        };
        packet.hold(self.now, false);
        self.held_messages.insert(id, packet);
        self.record_intervention(Intervention::Hold(id));
        Ok(())
    }

    /// Releases a held message. It is lost if its link was cut meanwhile, and keeps waiting if its
    /// link was clogged.
    ///
    /// # Errors
    ///
    /// Refuses a message that is not held; nothing has changed then.
    pub fn release(&mut self, id: MessageId) -> Result<(), ClusterError> {
        let packet = self.held_messages.get(&id).ok_or(ClusterError::NotHeld(id))?;
        if packet.clogged {
            return Err(ClusterError::AtClog(id));
        }
        let Some(mut packet) = self.held_messages.remove(&id) else {
            return Err(ClusterError::NotHeld(id));
        };
        packet.release(self.now);
        self.record_intervention(Intervention::Release(id, packet.arrives));
        let from = packet.envelope.from;
        let to = packet.envelope.to;
        if self.network.is_clogged(from, to) {
            self.queue_or_clog(packet);
        } else {
            self.queue_or_lose(packet);
        }
        Ok(())
    }

    /// Loses one message, in flight or held.
    ///
    /// # Errors
    ///
    /// Refuses a message that is neither; nothing has changed then.
    pub fn drop_message(&mut self, id: MessageId) -> Result<(), ClusterError> {
        let envelope = match (self.held_messages.remove(&id), self.take_message(id)) {
            (Some(packet), _) | (None, Some(QueuedEvent::Message(packet))) => packet.envelope,
            _ => return Err(ClusterError::NotInFlight(id)),
        };
        self.lose(envelope, Loss::Dropped);
        Ok(())
    }

    /// Sends a second copy of a message, in flight or held. The copy takes as long as the message
    /// takes in all, is not lost by chance, and is not held.
    ///
    /// # Errors
    ///
    /// Refuses a message that is neither, and a client's request or its reply, also if it is forwarded: a client's channel
    /// never duplicates messages. Nothing has changed then.
    pub fn duplicate(&mut self, id: MessageId) -> Result<(), ClusterError> {
        let packet = self.packet(id).ok_or(ClusterError::NotInFlight(id))?;
        if matches!(packet.envelope.kind, MessageKind::Request | MessageKind::Reply) {
            return Err(ClusterError::ClientMessage(id));
        }
        let copy = packet.duplicate(MessageId(self.messages_sent), self.now);
        self.messages_sent += 1;
        let message = copy.envelope;
        let arrives = copy.arrives;
        self.record_intervention(Intervention::Duplicate { message: id, copy: message.id });
        self.keep_if_watched(message.id, &copy.payload);
        self.journal.write_sent(self.now, message, arrives);
        if self.network.is_cut(message.from, message.to) {
            self.lose(message, Loss::Cut);
        } else {
            self.queue_or_clog(copy);
        }
        Ok(())
    }

    /// Delays a message, in flight or held. A held one takes longer once it is released.
    ///
    /// # Errors
    ///
    /// Refuses a message that is neither; nothing has changed then.
    pub fn delay(&mut self, id: MessageId, by: Duration) -> Result<(), ClusterError> {
        let now = self.now;
        let arrives = if let Some(packet) = self.held_messages.get_mut(&id) {
            packet.delay(now, by);
            packet.arrives
        } else {
            let Some(QueuedEvent::Message(mut packet)) = self.take_message(id) else {
                return Err(ClusterError::NotInFlight(id));
            };
            packet.delay(now, by);
            let arrives = packet.arrives;
            self.queue.push(packet.due_at(), QueuedEvent::Message(packet));
            arrives
        };
        self.record_intervention(Intervention::Delay { message: id, by, arrives });
        Ok(())
    }

    /// Queues the rest of a message's way, or loses it if its link is cut.
    pub(super) fn queue_or_lose(&mut self, packet: Packet) {
        if self.network.is_cut(packet.envelope.from, packet.envelope.to) {
            self.lose(packet.envelope, Loss::Cut);
        } else {
            self.queue.push(packet.due_at(), QueuedEvent::Message(packet));
        }
    }

    fn take_message(&mut self, id: MessageId) -> Option<QueuedEvent> {
        let is_it = |due: &QueuedEvent| matches!(due, QueuedEvent::Message(packet) if packet.envelope.id == id);
        self.queue.take_where(is_it).pop()
    }

    fn packet(&self, id: MessageId) -> Option<&Packet> {
        let queued = self.queue.iter().filter_map(|due| match due {
            QueuedEvent::Message(packet) => Some(packet),
            _ => None,
        });
        queued.chain(self.held_messages.values()).find(|packet| packet.envelope.id == id)
    }
}
