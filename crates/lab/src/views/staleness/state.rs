//! The value that a change gives to its subject, and the short label for it.

use ringside_language::{count, text};
use ringside_sim::{Intervention, PopularKeys};
use ringside_store::{Duration, Level, Levels, NodeId, Quorum, Settings};

use crate::faults::Fault;
use crate::format::{configured_duration, describe_intervention, percent, rounded, setting_label};
use crate::frame::NodeGroup;

/// What holds after a change. Two states can differ although they have the same label.
#[derive(Clone, Debug, PartialEq)]
pub enum State {
    Quorum {
        quorum: Quorum,
        levels: Levels,
        names_n: bool,
    },
    /// The requests in a second, or `None` without traffic.
    Rate(Option<f64>),
    ReadShare(f64),
    KeyCount(u32),
    SharedKeys(bool),
    Popularity {
        popular: PopularKeys,
        exponent: f64,
    },
    Clients(u16),
    /// The shares of deletes, blind writes, read-modify-writes and inserts, and the lifetime of values.
    KindsOfWrites([f64; 4], Option<Duration>),
    Setting(SettingValue),
    Holds(Fault),
    Ended(Fault),
    Partition,
    /// A partition right after another was healed.
    NewPartition,
    LinkCut(NodeId, NodeId),
    LinkHealed(NodeId, NodeId),
    Loss(f64),
    Wiped(NodeId),
    Joins(NodeId),
    Leaves(NodeId),
    Removed(NodeId),
    GroupDown(NodeGroup),
    GroupBack(NodeGroup),
    HintWindowOver(NodeId),
    Paged,
    Other(OtherValue),
}

/// One setting of the store. The other settings only help to word it.
#[derive(Clone, Debug)]
pub struct SettingValue {
    pub(super) path: String,
    pub(super) value: String,
    pub(super) settings: Box<Settings>,
}

impl PartialEq for SettingValue {
    fn eq(&self, other: &Self) -> bool {
        self.path == other.path && self.value == other.value
    }
}

/// An intervention that equals another if the journal records the same for both.
#[derive(Clone, Debug)]
pub struct OtherValue(pub(super) Box<Intervention>);

impl PartialEq for OtherValue {
    fn eq(&self, other: &Self) -> bool {
        postcard::to_vec(&self.0) == postcard::to_vec(&other.0)
    }
}

impl State {
    pub(super) fn label(&self) -> String {
        match self {
            Self::Quorum { quorum, levels, names_n } => quorum_label(*names_n, *quorum, *levels),
            Self::Rate(None) => text!("{name} off", name = text!("Traffic")),
            Self::Rate(Some(rate)) => text!("{rate} requests/s", rate = rounded(*rate, 1)),
            Self::ReadShare(share) => text!("{share} reads", share = percent(*share)),
            Self::KeyCount(keys) => count!(*keys, "# key", "# keys"),
            Self::SharedKeys(true) => text!("writing the same keys").to_owned(),
            Self::SharedKeys(false) => text!("one writer per key").to_owned(),
            Self::Popularity { popular, exponent } => popularity_label(*popular, *exponent),
            Self::Clients(clients) => count!(*clients, "# client", "# clients"),
            Self::KindsOfWrites(..) => text!("other kinds of writes").to_owned(),
            Self::Setting(SettingValue { path, settings, .. }) => setting_label(path, settings),
            Self::Holds(fault) => fault_label(*fault, true),
            Self::Ended(fault) => fault_label(*fault, false),
            Self::Partition => text!("partition").to_owned(),
            Self::NewPartition => text!("healed, new partition").to_owned(),
            Self::LinkCut(from, to) => text!("{from} → {to} cut"),
            Self::LinkHealed(from, to) => text!("{from} → {to} healed"),
            Self::Loss(share) => text!("{share} message loss", share = percent(*share)),
            Self::Wiped(node) => text!("{node} wiped"),
            Self::Joins(node) => text!("{node} joins"),
            Self::Leaves(node) => text!("{node} leaves"),
            Self::Removed(node) => text!("{node} removed"),
            Self::GroupDown(group) => text!("{node} down", node = group.name()),
            Self::GroupBack(group) => text!("{node} back", node = group.name()),
            Self::HintWindowOver(node) => text!("hint window for {node} over"),
            Self::Paged => text!("paged").to_owned(),
            Self::Other(OtherValue(intervention)) => intervention_label(intervention),
        }
    }
}

fn quorum_label(names_n: bool, quorum: Quorum, levels: Levels) -> String {
    let name = |level: Option<Level>, size: u16| {
        level.map_or(size.to_string(), |level| level.name().to_owned())
    };
    let label =
        format!("R {}, W {}", name(levels.read, quorum.r()), name(levels.write, quorum.w()));
    if names_n { format!("N {}, {label}", quorum.n()) } else { label }
}

fn popularity_label(popular: PopularKeys, exponent: f64) -> String {
    match popular {
        PopularKeys::First if exponent == 0.0 => text!("equally popular keys").to_owned(),
        PopularKeys::First => text!("hot keys (Zipf {exponent})", exponent = rounded(exponent, 2)),
        PopularKeys::Hotspot { keys, .. } => text!("{share} hot keys", share = percent(keys)),
        PopularKeys::Newest => text!("newest keys first").to_owned(),
    }
}

fn intervention_label(intervention: &Intervention) -> String {
    match intervention {
        Intervention::Latency(latency) if latency.mean_us().is_finite() => {
            text!("mean delay {ms} ms", ms = rounded(latency.mean_us() / 1e3, 1))
        }
        Intervention::Latency(_) | Intervention::Legs(_) => text!("other delays").to_owned(),
        Intervention::Regions(Some(regions)) => {
            text!("centres {time} apart", time = configured_duration(regions.apart))
        }
        Intervention::Sync(..) => text!("trees compared").to_owned(),
        other => describe_intervention(other),
    }
}

fn fault_label(fault: Fault, holds: bool) -> String {
    match (fault, holds) {
        (Fault::Down(node), true) => text!("{node} down"),
        (Fault::Paused(node), true) => text!("{node} paused"),
        (Fault::Down(node) | Fault::Paused(node), false) => text!("{node} back"),
        (Fault::Slow(node), true) => text!("{node} slow"),
        (Fault::Slow(node), false) => text!("{node} fast"),
        (Fault::Overloaded(node), true) => text!("{node} overloaded"),
        (Fault::Overloaded(node), false) => text!("{node} relieved"),
        (Fault::WrongClock(node), true) => text!("clock of {node} wrong"),
        (Fault::WrongClock(node), false) => text!("clock of {node} right"),
        (Fault::Cuts, true) => text!("links cut").to_owned(),
        (Fault::Cuts, false) => text!("healed").to_owned(),
        (Fault::Clog(from, to), true) => text!("{from} → {to} clogged"),
        (Fault::Clog(from, to), false) => text!("{from} → {to} unclogged"),
        (Fault::SlowLink(from, to), true) => text!("{from} → {to} slow"),
        (Fault::SlowLink(from, to), false) => text!("{from} → {to} fast"),
        (Fault::LossyLink(from, to), true) => text!("{from} → {to} lossy"),
        (Fault::LossyLink(from, to), false) => text!("{from} → {to} restored"),
        (Fault::Loss, true) => text!("message loss").to_owned(),
        (Fault::Loss, false) => text!("message loss off").to_owned(),
        (Fault::UnreliableLinks, _) => text!("lossy links").to_owned(),
    }
}
