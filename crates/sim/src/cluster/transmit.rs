//! Transmission of messages: sending, losing, delivering.
//!
//! A message can be *held*: it stops on its way until it is released. A *clogged* link holds all its messages. A
//! message that the network loses at random travels half of its way first, so that the app can show the loss.

use ringside_store::{Duration, Instant, Message, Node, NodeId, Request, RequestId, Response};

use super::{Cluster, QueuedEvent};
use crate::journal::{EntryKind, Envelope, Intervention, Loss, Outcome};
use crate::message::Payload;
use crate::network::{Fate, Identity};
use crate::{ClientId, Endpoint, InFlight, MessageId};

/// A message in flight or held, with its content.
#[derive(Clone, Debug)]
pub(super) struct Packet {
    pub(super) envelope: Envelope,
    pub(super) sent: Instant,
    pub(super) arrives: Instant,
    /// The time since which the message has been held, or `None` if it is moving.
    pub(super) held_since: Option<Instant>,
    /// Whether the message is held by a clogged link, rather than by [`Cluster::hold`].
    pub(super) clogged: bool,
    /// The reason why the message will be lost halfway, or `None` if it will arrive.
    planned_loss: Option<Loss>,
    /// A number that tells this message apart from others with the same request, kind, sender and receiver.
    sequence_number: u32,
    is_duplicate: bool,
    pub(super) payload: Payload,
}

impl Packet {
    /// Returns the time at which the message arrives, or is lost halfway.
    pub(super) fn due_at(&self) -> Instant {
        if self.planned_loss.is_some() {
            let delay = self.arrives.since(self.sent);
            self.sent + Duration::from_us(delay.as_us() / 2)
        } else {
            self.arrives
        }
    }

    /// Holds the message where it is. `clogged` says whether a clogged link is the cause.
    pub(super) const fn hold(&mut self, now: Instant, clogged: bool) {
        self.held_since = Some(now);
        self.clogged = clogged;
    }

    /// Releases a held message, which continues from where it stopped. Its send and arrival times both move forward
    /// by the time that it was held.
    pub(super) fn release(&mut self, now: Instant) {
        let waited = now.since(self.held_since.take().unwrap_or(now));
        self.sent = self.sent + waited;
        self.arrives = self.arrives + waited;
        self.clogged = false;
    }

    /// Delays the message's arrival by `by`.
    ///
    /// The app draws a message along its link, in proportion to how much of the time from `sent` to `arrives` has
    /// passed. A later arrival would make the message jump back. To prevent that, this method also moves `sent`
    /// earlier, so that the proportion stays the same. `sent` cannot precede the start of the run, so a small jump may
    /// remain.
    pub(super) fn delay(&mut self, now: Instant, by: Duration) {
        let last_moved_at = self.held_since.unwrap_or(now);
        let elapsed = last_moved_at.since(self.sent);
        let remaining = self.arrives.since(last_moved_at);
        self.arrives = self.arrives + by;
        if remaining > Duration::ZERO {
            let new_remaining = u128::from(self.arrives.since(last_moved_at).as_us());
            let scaled_elapsed_us =
                u128::from(elapsed.as_us()) * new_remaining / u128::from(remaining.as_us());
            let scaled_elapsed_us = u64::try_from(scaled_elapsed_us).unwrap_or(u64::MAX);
            self.sent = Instant::from_us(last_moved_at.as_us().saturating_sub(scaled_elapsed_us));
        }
    }

    /// Returns a duplicate that is sent now and has the same total delay as this message.
    pub(super) fn duplicate(&self, id: MessageId, now: Instant) -> Self {
        let envelope = Envelope { id, ..self.envelope };
        let arrives = now + self.arrives.since(self.sent);
        let held_since = None;
        let clogged = false;
        let planned_loss = None;
        let is_duplicate = true;
        Self {
            envelope,
            sent: now,
            arrives,
            held_since,
            clogged,
            planned_loss,
            is_duplicate,
            ..self.clone()
        }
    }

    /// Returns the fields that identify the message. They are the seed for its random delay and loss.
    pub(super) const fn identity(&self) -> Identity {
        let Envelope { kind, request, from, to, .. } = self.envelope;
        Identity {
            request,
            kind,
            from,
            to,
            sequence_number: self.sequence_number,
            is_duplicate: self.is_duplicate,
        }
    }

    pub(super) const fn in_flight(&self) -> InFlight {
        let Envelope { id, kind, request, from, to } = self.envelope;
        InFlight {
            id,
            kind,
            request,
            from,
            to,
            sent: self.sent,
            arrives: self.arrives,
            held: self.held_since,
        }
    }
}

impl Cluster {
    /// Sends a message from one node to another.
    pub(super) fn send_between(&mut self, from: NodeId, to: NodeId, message: Message) {
        self.charge_sender(from, &message);
        let request = message.cause();
        let sequence_number = message.step();
        self.send(
            request,
            sequence_number,
            Endpoint::Node(from),
            Endpoint::Node(to),
            Payload::Node(message),
        );
    }

    /// Sends a coordinator's response to the client that asked.
    pub(super) fn reply(&mut self, from: NodeId, request: RequestId, response: Response) {
        if from.person().is_some() {
            // A person, such as Ann, is a client that coordinates its own requests on a hidden node. So the reply needs
            // no message. The request's `Handling`, which scripts the fate of its messages, can still lose the reply.
            let is_lost =
                self.request_handlings.get(&request).is_some_and(|handling| handling.loses_reply);
            return self.finish_operation(
                request,
                if is_lost { Outcome::Silence } else { Outcome::Answered(response) },
            );
        }
        let client = Endpoint::Client(ClientId::of(request));
        self.send(request, 0, Endpoint::Node(from), client, Payload::Reply(response));
    }

    /// Sends a message, and sends it a second time if the network duplicates it.
    /// `sequence_number` tells apart messages with the same request, kind, sender and receiver.
    pub(super) fn send(
        &mut self,
        request: RequestId,
        sequence_number: u32,
        from: Endpoint,
        to: Endpoint,
        payload: Payload,
    ) {
        let identity = Identity {
            request,
            kind: payload.kind(),
            from,
            to,
            sequence_number,
            is_duplicate: false,
        };
        // Draw the message's delay, and whether it is lost or duplicated.
        let fate = self.network.fate(&identity);
        if fate.duplicated {
            self.put_on_link(identity, &fate, payload.clone());
            let duplicate = Identity { is_duplicate: true, ..identity };
            self.put_on_link(duplicate, &self.network.fate(&duplicate), payload);
        } else {
            self.put_on_link(identity, &fate, payload);
        }
    }

    /// Puts a message on its link.
    fn put_on_link(&mut self, identity: Identity, fate: &Fate, payload: Payload) {
        let Identity { request, kind, from, to, sequence_number, is_duplicate } = identity;
        let id = MessageId(self.messages_sent);
        self.messages_sent += 1;
        let envelope = Envelope { id, kind, request, from, to };
        let mut planned_loss = fate.lost.then_some(Loss::Chance);
        let mut delay = fate.delay;
        let mut is_held = false;
        // A `Handling` scripts the fate of a request's messages, and overrides the random fate.
        // The messages that write an initial value (a preload) are not lost at random.
        if let Some(handling) = self.request_handlings.get(&request) {
            if handling.loses(&identity) {
                planned_loss = Some(Loss::Dropped);
            } else if handling.is_preload {
                planned_loss = None;
            }
            delay = self.scripted_delay(handling, &identity, delay);
            is_held = handling.holds(from, to);
        }
        let sent = self.now;
        let arrives = sent + delay;
        // Report the message to the observers, but not its duplicate.
        if let (Payload::Node(content), false) = (&payload, is_duplicate) {
            self.observe_message(envelope, content);
        }
        self.keep_if_watched(id, &payload);
        self.journal.write_sent(self.now, envelope, arrives);
        if self.network.is_cut(from, to) {
            return self.lose(envelope, Loss::Cut);
        }
        let held_since = None;
        let clogged = false;
        let mut packet = Packet {
            envelope,
            sent,
            arrives,
            held_since,
            clogged,
            planned_loss,
            sequence_number,
            is_duplicate,
            payload,
        };
        if is_held {
            packet.hold(self.now, false);
            self.held_messages.insert(id, packet);
            self.record_intervention(Intervention::Hold(id));
        } else {
            self.queue_or_clog(packet);
        }
    }

    /// Queues a message on a link that is not cut, or holds it if the link is clogged.
    pub(super) fn queue_or_clog(&mut self, mut packet: Packet) {
        let Envelope { id, from, to, .. } = packet.envelope;
        if self.network.is_clogged(from, to) {
            packet.hold(self.now, true);
            self.held_messages.insert(id, packet);
        } else {
            self.queue.push(packet.due_at(), QueuedEvent::Message(packet));
        }
    }

    /// Records the loss of a message.
    pub(super) fn lose(&mut self, message: Envelope, why: Loss) {
        self.journal.write(self.now, EntryKind::Lost { message, why });
    }

    /// Handles a message that is due. The message reaches its receiver, unless it was chosen to be lost halfway.
    pub(super) fn arrive(&mut self, packet: Packet) {
        debug_assert_eq!(
            packet.due_at(),
            self.now,
            "a message must arrive when it is due, but {:?} does not",
            packet.envelope
        );
        debug_assert!(
            self.is_link_open(&packet.envelope),
            "no message may cross a cut or clogged link, but {:?} does",
            packet.envelope
        );
        if let Some(why) = packet.planned_loss {
            return self.lose(packet.envelope, why);
        }
        match packet.envelope.to {
            Endpoint::Node(node) => self.receive(node, packet),
            Endpoint::Client(_) => self.deliver(packet),
        }
    }

    /// Whether the link of a message is neither cut nor clogged.
    fn is_link_open(&self, message: &Envelope) -> bool {
        !self.network.is_cut(message.from, message.to)
            && !self.network.is_clogged(message.from, message.to)
    }

    /// Drops a message that its receiver refuses. If the message is a client's request, the client tries the next
    /// node, because a client can tell a refused connection from silence.
    pub(super) fn refuse(&mut self, packet: &Packet, why: Loss) {
        self.lose(packet.envelope, why);
        if matches!(packet.payload, Payload::Request(_)) {
            self.ask_next_candidate(packet.envelope.request);
        } else if let Payload::Node(message @ Message::Forward { .. }) = &packet.payload
            && let Envelope { from: Endpoint::Node(from), to: Endpoint::Node(to), .. } =
                packet.envelope
            && self.node(from).is_some_and(|sender| sender.up && !sender.paused)
        {
            self.call_node(from, |node, now| node.handle_refusal(now, to, message.clone()));
        }
    }

    /// Lets a node coordinate a request.
    pub(super) fn coordinate(&mut self, node: NodeId, id: RequestId, request: Request) {
        let options = self.options_of(id);
        self.call_node(node, |node, now| node.handle_request_with(now, id, request, options));
    }

    /// Lets the receiver of a message handle it now.
    pub(super) fn deliver(&mut self, packet: Packet) {
        let envelope = packet.envelope;
        debug_assert!(
            !matches!(envelope.to, Endpoint::Node(node) if !self.hosts[node].is_responsive()),
            "a stopped or paused node must not handle messages, but {envelope:?} is delivered"
        );
        self.journal.write_delivered(self.now, envelope);
        let request = envelope.request;
        // Match the payload in place. Moving it into a tuple makes the compiler copy it byte by byte.
        match (envelope.from, envelope.to) {
            (_, Endpoint::Node(to)) if let Payload::Request(asked) = packet.payload => {
                self.coordinate(to, request, *asked);
            }
            (Endpoint::Node(from), Endpoint::Node(to))
                if let Payload::Node(message) = packet.payload =>
            {
                self.call_node(to, |node: &mut Node, now| node.handle_message(now, from, message));
            }
            (_, Endpoint::Client(_)) if let Payload::Reply(response) = packet.payload => {
                self.finish_operation(request, Outcome::Answered(response));
            }
            _ => unreachable!("{envelope:?} has the wrong payload"),
        }
    }
}
