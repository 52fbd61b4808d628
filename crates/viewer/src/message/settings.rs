//! The messages of the panel Settings.

use std::rc::Rc;

use ringside_planning::latencies::Setting;

/// An action in Settings.
#[derive(Clone, Debug)]
pub enum SettingsMessage {
    /// Gives a control the text that was typed, or the name of a choice.
    Set(Control, String),
    /// Takes the network's delays from a file, given its name and its bytes.
    ReadFile(String, Rc<Vec<u8>>),
}

/// A field or a list in Settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Control {
    /// The number of nodes.
    Nodes,
    /// The number of data centres.
    Centres,
    /// The data centre of the clients.
    Clients,
    /// The number of zones in each data centre.
    Zones,
    /// The virtual nodes.
    Tokens,
    /// The request timeout.
    Timeout,
    /// The distribution of the delays.
    Delay,
    /// Their mean.
    Mean,
    /// The median of the user's own delays.
    Median,
    /// Their p99.
    P99,
    /// The extra delay between data centres.
    CentreDelay,
    /// The share of lost messages.
    Loss,
    /// Something that a latency file does not say.
    File(Setting),
    /// A built-in workload.
    Preset,
    /// The requests in a second.
    Rate,
    /// The share of reads.
    Reads,
    /// The number of keys.
    Keys,
    /// The popularity of the keys.
    Popularity,
    /// The limit of the SLO with this index.
    Slo(usize),
}
