//! The network model: it decides whether each message is delayed, lost or duplicated.
//!
//! A *link* is one direction between two nodes, and [`Channels`] describes how links normally behave. A fault can
//! change a link in three ways. A *cut* link loses all messages. A *clogged* link holds its messages until it is
//! unclogged. An *impaired* link has an extra delay or a different loss rate.

use ringside_sorted::{SortedMap, SortedSet};

use ringside_random::{Latency, Seed};
use ringside_store::{Duration, NodeId, RequestId};
use serde::{Deserialize, Serialize};

use crate::{Endpoint, MessageKind};

/// The normal behaviour of all links: their latency, loss, duplication and reordering.
#[derive(Clone, Debug, PartialEq)]
pub struct Channels {
    /// The latency of messages between nodes.
    pub latency: Latency,
    /// Overrides of `latency` for writes, reads and their answers.
    pub legs: Legs,
    /// The regions, or `None` if all nodes are near each other.
    pub regions: Option<Regions>,
    /// The latency of messages between a client and a node. These messages are never lost, because losing them would
    /// obscure the behaviour of the store.
    pub client_latency: Latency,
    /// The share of messages between nodes that are lost, from 0 to 1.
    pub loss: f64,
    /// The share of messages between nodes that arrive twice, from 0 to 1. The duplicate has its own random delay and
    /// loss.
    pub duplication: f64,
    /// The share of messages between nodes whose delay is the sum of two draws from the latency model, from 0 to 1.
    /// Later messages can then overtake them even if the latency is constant.
    pub reordering: f64,
    /// The links that override these defaults, by sender and receiver.
    pub links: SortedMap<(NodeId, NodeId), LinkModel>,
}

/// Reliable channels: a message takes 10 ms between nodes, and 2 ms between a client and a node.
impl Default for Channels {
    fn default() -> Self {
        Self {
            latency: Latency::Constant { us: 10_000 },
            legs: Legs::default(),
            regions: None,
            client_latency: Latency::Constant { us: 2_000 },
            loss: 0.0,
            duplication: 0.0,
            reordering: 0.0,
            links: SortedMap::new(),
        }
    }
}

impl Channels {
    /// Returns the latency model for a message on a link without an override, and the extra delay between regions.
    fn default_latency(&self, kind: MessageKind, from: NodeId, to: NodeId) -> (&Latency, Duration) {
        let crosses_regions = |regions: &Regions| regions.of(from) != regions.of(to);
        let region_delay =
            self.regions.filter(crosses_regions).map_or(Duration::ZERO, |regions| regions.apart);
        (self.legs.latency_for(kind).unwrap_or(&self.latency), region_delay)
    }
}

/// The latencies of the four *legs* of the WARS model: the write, its acknowledgement, the read and its answer (Bailis
/// et al., VLDB 2012, section 4.1). A leg that is `None` uses [`Channels::latency`].
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Legs {
    /// A write from its coordinator to a replica.
    pub w: Option<Latency>,
    /// The acknowledgement of a write.
    pub a: Option<Latency>,
    /// A read from its coordinator to a replica, whether it asks for the versions or only for their digest.
    pub r: Option<Latency>,
    /// The answer to a read.
    pub s: Option<Latency>,
}

impl Legs {
    /// Returns the latency model for a kind of message, or `None` if the default applies.
    const fn latency_for(&self, kind: MessageKind) -> Option<&Latency> {
        match kind {
            MessageKind::Write => self.w.as_ref(),
            MessageKind::WriteAck => self.a.as_ref(),
            MessageKind::Read | MessageKind::Digest => self.r.as_ref(),
            MessageKind::ReadAnswer | MessageKind::DigestAnswer => self.s.as_ref(),
            _ => None,
        }
    }
}

/// Regions, such as data centres. Messages between regions take longer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Regions {
    /// The number of regions. The nodes are assigned to them round-robin.
    pub count: u16,
    /// The extra delay of a message between two regions.
    pub apart: Duration,
}

impl Regions {
    /// Returns the number of a node's region, from zero.
    pub const fn of(&self, node: NodeId) -> u16 {
        if self.count == 0 { 0 } else { node.0 % self.count }
    }
}

/// The settings of one link that override the defaults in [`Channels`].
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LinkModel {
    /// The latency of all messages on this link, regardless of their kind and of regions, or `None` for the default.
    pub latency: Option<Latency>,
    /// The share of messages that are lost, or `None` for the default.
    pub loss: Option<f64>,
}

/// The identity of a message, which seeds its random draws. The identity does not depend on when the message was sent
/// or on what happened before.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Identity {
    /// The request that caused the message.
    pub(crate) request: RequestId,
    pub(crate) kind: MessageKind,
    pub(crate) from: Endpoint,
    pub(crate) to: Endpoint,
    /// A number that distinguishes messages whose request, kind, sender and receiver are all equal, such as the
    /// successive messages of a Merkle exchange. It is 0 for most messages.
    pub(crate) sequence_number: u32,
    /// Whether the message is a duplicate that the network made.
    pub(crate) is_duplicate: bool,
}

/// Labels that are passed to `Seed::child` to derive independent seeds from a message's seed. They start at 2^32, so
/// that they cannot collide with `Identity::sequence_number`, which is also used as a label.
const IS_DUPLICATE_LABEL: u64 = 1 << 32;
const DUPLICATION_DRAW_LABEL: u64 = 2 << 32;
const REORDERING_DRAW_LABEL: u64 = 3 << 32;

impl Identity {
    /// Derives this message's seed from `base_seed`. Callers pass a different base seed for each purpose, such as
    /// network delays or service times.
    pub(crate) const fn seed(&self, base_seed: Seed) -> Seed {
        // Pack the kind, the sender and the receiver into one label. An endpoint's `identity()` is a number, which
        // gets 20 bits.
        let kind_and_endpoints =
            (self.kind.number() as u64) << 40 | self.from.identity() << 20 | self.to.identity();
        let mut seed = base_seed.child(self.request.0).child(kind_and_endpoints);
        if self.sequence_number != 0 {
            seed = seed.child(self.sequence_number as u64);
        }
        if self.is_duplicate {
            seed = seed.child(IS_DUPLICATE_LABEL);
        }
        seed
    }
}

/// The effect of the network on one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Fate {
    pub(crate) delay: Duration,
    /// Whether the message is lost on its way.
    pub(crate) lost: bool,
    /// Whether the network also sends a duplicate. A duplicate is never duplicated again.
    pub(crate) duplicated: bool,
}

/// A fault that makes one link slower or changes its loss rate. It applies on top of the settings in [`Channels`].
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LinkImpairment {
    /// The additional delay of each message.
    pub slower: Duration,
    /// The share of messages that are lost, or `None` to keep the link's usual share.
    pub loss: Option<f64>,
}

/// The network: the channels, and the current cuts, clogs and impairments.
#[derive(Clone, Debug)]
pub(crate) struct Network {
    pub(crate) channels: Channels,
    cuts: SortedSet<(NodeId, NodeId)>,
    clogs: SortedSet<(NodeId, NodeId)>,
    impairments: SortedMap<(NodeId, NodeId), LinkImpairment>,
    /// The slow nodes, each with the extra delay of all its outgoing links.
    pub(crate) send_delays: SortedMap<NodeId, Duration>,
    seed: Seed,
}

impl Network {
    pub(crate) const fn new(channels: Channels, seed: Seed) -> Self {
        Self {
            channels,
            cuts: SortedSet::new(),
            clogs: SortedSet::new(),
            impairments: SortedMap::new(),
            send_delays: SortedMap::new(),
            seed,
        }
    }

    /// Draws the fate of a message. The random draws depend on the message's identity, and not on earlier messages.
    pub(crate) fn fate(&self, message: &Identity) -> Fate {
        let channels = &self.channels;
        let is_between_nodes =
            matches!((message.from, message.to), (Endpoint::Node(_), Endpoint::Node(_)));
        // A third of all messages go to or from a client, and usually need no draw.
        if !is_between_nodes && let Latency::Constant { us } = channels.client_latency {
            return Fate { delay: Duration::from_us(us), lost: false, duplicated: false };
        }
        let seed = message.seed(self.seed);
        let mut draws = seed.draws();
        // The draw for loss always comes first, so that changing the loss rate does not change the delays.
        let loss_draw = draws.unit();
        let (Endpoint::Node(from), Endpoint::Node(to)) = (message.from, message.to) else {
            let delay = Duration::from_us(channels.client_latency.sample_us(&mut draws));
            return Fate { delay, lost: false, duplicated: false };
        };
        let link_model = channels.links.get(&(from, to));
        let impairment = self.impairment(from, to);
        let loss =
            impairment.loss.or(link_model.and_then(|link| link.loss)).unwrap_or(channels.loss);
        let (latency, region_delay) = match link_model.and_then(|link| link.latency.as_ref()) {
            Some(latency) => (latency, Duration::ZERO),
            None => channels.default_latency(message.kind, from, to),
        };
        let mut delay_us = latency.sample_us(&mut draws).saturating_add(region_delay.as_us());
        // Reordering and duplication have separate seeds, so that changing their rates does not change other draws.
        if channels.reordering > 0.0 {
            let mut reordering_draws = seed.child(REORDERING_DRAW_LABEL).draws();
            if reordering_draws.happens(channels.reordering) {
                delay_us = delay_us.saturating_add(latency.sample_us(&mut reordering_draws));
            }
        }
        delay_us = delay_us.saturating_add(impairment.slower.as_us());
        delay_us = delay_us.saturating_add(self.send_delay(from).as_us());
        // Between two nodes, a `Request` is a client's request that one node forwards to another. It is never
        // duplicated, because an increment of a counter that arrived twice would count twice.
        let duplicated = channels.duplication > 0.0
            && message.kind != MessageKind::Request
            && !message.is_duplicate
            && seed.child(DUPLICATION_DRAW_LABEL).draws().happens(channels.duplication);
        Fate { delay: Duration::from_us(delay_us), lost: loss_draw <= loss, duplicated }
    }

    /// Whether a link is cut in this direction. A client's links are never cut.
    pub(crate) fn is_cut(&self, from: Endpoint, to: Endpoint) -> bool {
        contains_link(&self.cuts, from, to)
    }

    /// Whether a link is clogged in this direction. A client's links are never clogged.
    pub(crate) fn is_clogged(&self, from: Endpoint, to: Endpoint) -> bool {
        contains_link(&self.clogs, from, to)
    }

    /// Cuts a link in one direction. Returns `false` if it was cut already, or if `from` equals `to`.
    pub(crate) fn cut(&mut self, from: NodeId, to: NodeId) -> bool {
        from != to && self.cuts.insert((from, to))
    }

    /// Heals a link in one direction. Returns `false` if it was not cut.
    pub(crate) fn heal_link(&mut self, from: NodeId, to: NodeId) -> bool {
        self.cuts.remove(&(from, to))
    }

    /// Heals every cut link.
    pub(crate) fn heal_all(&mut self) {
        self.cuts.clear();
    }

    /// Clogs a link in one direction. Returns `false` if it was clogged already, or if `from` equals `to`.
    pub(crate) fn clog(&mut self, from: NodeId, to: NodeId) -> bool {
        from != to && self.clogs.insert((from, to))
    }

    /// Unclogs a link in one direction. Returns `false` if it was not clogged.
    pub(crate) fn unclog(&mut self, from: NodeId, to: NodeId) -> bool {
        self.clogs.remove(&(from, to))
    }

    /// Returns the extra delay of all outgoing links of a node.
    pub(crate) fn send_delay(&self, node: NodeId) -> Duration {
        self.send_delays.get(&node).copied().unwrap_or_default()
    }

    /// Returns the impairment of a link in one direction.
    pub(crate) fn impairment(&self, from: NodeId, to: NodeId) -> LinkImpairment {
        self.impairments.get(&(from, to)).copied().unwrap_or_default()
    }

    /// Sets the impairment of a link in one direction.
    pub(crate) fn set_impairment(&mut self, from: NodeId, to: NodeId, impairment: LinkImpairment) {
        if impairment == LinkImpairment::default() {
            self.impairments.remove(&(from, to));
        } else {
            self.impairments.insert((from, to), impairment);
        }
    }

    /// The impaired links, by sender and receiver.
    pub(crate) const fn impairments(&self) -> &SortedMap<(NodeId, NodeId), LinkImpairment> {
        &self.impairments
    }

    /// The cut links, by sender and receiver.
    pub(crate) const fn cuts(&self) -> &SortedSet<(NodeId, NodeId)> {
        &self.cuts
    }

    /// The clogged links, by sender and receiver.
    pub(crate) const fn clogs(&self) -> &SortedSet<(NodeId, NodeId)> {
        &self.clogs
    }
}

/// Whether `links` contains the link from `from` to `to`. Returns `false` if either endpoint is a client.
fn contains_link(links: &SortedSet<(NodeId, NodeId)>, from: Endpoint, to: Endpoint) -> bool {
    match (from, to) {
        (Endpoint::Node(from), Endpoint::Node(to)) => {
            !links.is_empty() && links.contains(&(from, to))
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn network(loss: f64) -> Network {
        let channels = Channels {
            latency: Latency::Exponential { mean_us: 5_000.0 },
            legs: Legs::default(),
            regions: None,
            client_latency: Latency::Constant { us: 1_000 },
            loss,
            duplication: 0.0,
            reordering: 0.0,
            links: SortedMap::from([(
                (NodeId(0), NodeId(1)),
                LinkModel { latency: Some(Latency::Constant { us: 7 }), loss: Some(0.0) },
            )]),
        };
        Network::new(channels, Seed::new(1))
    }

    fn node(id: u16) -> Endpoint {
        Endpoint::Node(NodeId(id))
    }

    fn message(request: u64, kind: MessageKind, from: Endpoint, to: Endpoint) -> Identity {
        Identity {
            request: RequestId(request),
            kind,
            from,
            to,
            sequence_number: 0,
            is_duplicate: false,
        }
    }

    /// Returns the fates of a thousand writes from B to C.
    fn fates(network: &Network) -> Vec<Fate> {
        let write = |n| network.fate(&message(n, MessageKind::Write, node(1), node(2)));
        (0..1_000).map(write).collect()
    }

    #[test]
    fn a_change_of_the_loss_leaves_the_delays_as_they_were() {
        let calm = fates(&network(0.0));
        let rough = fates(&network(0.5));
        assert!(calm.iter().zip(&rough).all(|(a, b)| a.delay == b.delay));
        assert!(calm.iter().all(|fate| !fate.lost));
        let lost = rough.iter().filter(|fate| fate.lost).count();
        assert!((430..570).contains(&lost), "{lost} of 1,000 lost at one half");
    }

    #[test]
    fn an_impairment_slows_and_loses_messages_of_its_link_only() {
        let plain = network(0.1);
        let mut impaired = network(0.1);
        let slower = Duration::from_ms(40);
        let loss = Some(0.6);
        impaired.set_impairment(NodeId(1), NodeId(2), LinkImpairment { slower, loss });
        let pairs: Vec<_> = fates(&plain).into_iter().zip(fates(&impaired)).collect();
        let by = slower.as_us();
        assert!(pairs.iter().all(|(was, is)| is.delay.as_us() == was.delay.as_us() + by));
        assert!(
            pairs.iter().all(|(was, is)| is.lost || !was.lost),
            "a message that was lost still is"
        );
        let gone = pairs.iter().filter(|(_, is)| is.lost).count();
        assert!((530..670).contains(&gone), "{gone} of 1,000 lost at six tenths");

        let back = |network: &Network, n| {
            network.fate(&message(n, MessageKind::WriteAck, node(2), node(1)))
        };
        assert!(
            (0..500).all(|n| back(&plain, n) == back(&impaired, n)),
            "the other direction is unchanged"
        );
        // A link with a model and a loss of its own is impaired as well.
        let own =
            |network: &Network| network.fate(&message(1, MessageKind::Write, node(0), node(1)));
        impaired.set_impairment(NodeId(0), NodeId(1), LinkImpairment { slower, loss: Some(1.0) });
        assert_eq!(own(&impaired).delay.as_us(), own(&plain).delay.as_us() + by);
        assert_eq!((own(&plain).lost, own(&impaired).lost), (false, true));

        impaired.set_impairment(NodeId(1), NodeId(2), LinkImpairment::default());
        assert_eq!(fates(&impaired), fates(&plain));
        assert_eq!(impaired.impairments().len(), 1, "a default impairment is not listed");
    }

    #[test]
    fn duplication_and_reordering_take_their_shares_and_change_no_other_draws() {
        let plain = fates(&network(0.3));
        let mut odd = network(0.3);
        (odd.channels.duplication, odd.channels.reordering) = (0.2, 0.4);
        let odd = fates(&odd);
        assert!(plain.iter().zip(&odd).all(|(a, b)| a.lost == b.lost && a.delay <= b.delay));
        let late = plain.iter().zip(&odd).filter(|(a, b)| a.delay < b.delay).count();
        let duplicated = odd.iter().filter(|fate| fate.duplicated).count();
        assert!((340..460).contains(&late), "{late} of 1,000 late at four tenths");
        assert!((150..250).contains(&duplicated), "{duplicated} of 1,000 duplicated at two tenths");
        assert!(plain.iter().all(|fate| !fate.duplicated));
    }

    #[test]
    fn each_leg_step_and_duplicate_has_its_own_draws() {
        let network = network(0.0);
        let fate = |message: Identity| network.fate(&message).delay;
        let write = message(9, MessageKind::Write, node(1), node(2));
        let delays = [
            fate(write),
            fate(Identity { kind: MessageKind::WriteAck, ..write }),
            fate(Identity { from: node(2), to: node(1), ..write }),
            fate(Identity { to: node(3), ..write }),
            fate(Identity { sequence_number: 1, ..write }),
            fate(Identity { sequence_number: 2, ..write }),
            fate(Identity { is_duplicate: true, ..write }),
            fate(Identity { sequence_number: 1, is_duplicate: true, ..write }),
        ];
        for (index, delay) in delays.iter().enumerate() {
            assert!(!delays[..index].contains(delay), "{delays:?}");
        }
    }

    #[test]
    fn a_duplicate_is_not_duplicated_again() {
        let mut network = network(0.0);
        network.channels.duplication = 1.0;
        let write = message(1, MessageKind::Write, node(1), node(2));
        assert!(network.fate(&write).duplicated);
        assert!(!network.fate(&Identity { is_duplicate: true, ..write }).duplicated);
    }

    #[test]
    fn links_and_clients_have_models_of_their_own() {
        let mut network = network(1.0);
        (network.channels.duplication, network.channels.reordering) = (1.0, 0.0);
        let own = network.fate(&message(1, MessageKind::Read, node(0), node(1)));
        assert_eq!((own.delay, own.lost), (Duration::from_us(7), false));
        let client = Endpoint::Client(crate::ClientId::USER);
        let ask = network.fate(&message(1, MessageKind::Request, client, node(1)));
        assert_eq!(ask, Fate { delay: Duration::from_ms(1), lost: false, duplicated: false });
        assert!(network.fate(&message(1, MessageKind::Read, node(1), node(0))).lost);
    }

    #[test]
    fn legs_have_models_of_their_own_and_other_messages_the_usual_one() {
        let mut network = network(0.0);
        let usual: Vec<Fate> = MessageKind::ALL.map(|kind| fate_of(&network, kind)).into();
        let constant = |us| Some(Latency::Constant { us });
        network.channels.legs =
            Legs { w: constant(1), a: constant(2), r: constant(3), s: constant(4) };
        for (kind, usual) in MessageKind::ALL.into_iter().zip(usual) {
            let expected = match kind {
                MessageKind::Write => 1,
                MessageKind::WriteAck => 2,
                MessageKind::Read | MessageKind::Digest => 3,
                MessageKind::ReadAnswer | MessageKind::DigestAnswer => 4,
                _ => usual.delay.as_us(),
            };
            assert_eq!(fate_of(&network, kind).delay.as_us(), expected, "{kind}");
        }
        network.channels.legs.a = None;
        let ack = message(1, MessageKind::WriteAck, node(1), node(2));
        assert!(
            network.fate(&ack).delay > Duration::from_us(2),
            "a leg without a model is as usual"
        );
    }

    fn fate_of(network: &Network, kind: MessageKind) -> Fate {
        network.fate(&message(1, kind, node(1), node(2)))
    }

    #[test]
    fn messages_between_regions_take_longer_and_no_draws_change() {
        let near = network(0.3);
        let mut far = network(0.3);
        far.channels.regions = Some(Regions { count: 3, apart: Duration::from_ms(75) });
        let delay = |network: &Network, from, to| {
            let fate = network.fate(&message(1, MessageKind::Gossip, node(from), node(to)));
            (fate.delay.as_us(), fate.lost)
        };
        for (from, to) in [(1, 2), (2, 1), (5, 7), (1, 4), (9, 0)] {
            let (usual, lost) = delay(&near, from, to);
            let expected = if from % 3 == to % 3 { usual } else { usual + 75_000 };
            assert_eq!(delay(&far, from, to), (expected, lost), "{from} to {to}");
        }
        assert_eq!(delay(&far, 0, 1).0, 7, "a link's own model includes the distance");
    }

    #[test]
    fn cuts_and_clogs_have_a_direction() {
        let mut network = network(0.0);
        assert!(network.cut(NodeId(0), NodeId(1)));
        assert!(!network.cut(NodeId(0), NodeId(1)), "already cut");
        assert!(network.is_cut(node(0), node(1)) && !network.is_cut(node(1), node(0)));
        assert!(
            network.heal_link(NodeId(0), NodeId(1)) && !network.heal_link(NodeId(0), NodeId(1))
        );
        assert!(!network.is_cut(node(0), node(1)));
        network.cut(NodeId(0), NodeId(1));
        network.heal_all();
        assert!(!network.is_cut(node(0), node(1)));
        assert!(network.clog(NodeId(2), NodeId(1)) && !network.clog(NodeId(2), NodeId(1)));
        assert!(network.is_clogged(node(2), node(1)) && !network.is_clogged(node(1), node(2)));
        assert!(network.unclog(NodeId(2), NodeId(1)) && !network.unclog(NodeId(2), NodeId(1)));
    }
}
