//! The messages of the advisor.

use ringside_lab::Quorum;
use ringside_lab::pbs::Preset;

/// An action in the advisor.
#[derive(Clone, Debug)]
pub enum AdvisorMessage {
    /// Chooses the latencies.
    UseLatencies(LatencySource),
    /// Sets the text of a field of the form.
    SetField(Field, String),
    /// Selects a row of the advice.
    SelectRow(Quorum),
    /// Opens a run with the selected row and the chosen latencies.
    RunSelected,
    /// Compares the current run with the selected row.
    CompareSelected,
}

/// A field of the advisor's form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    /// The SLO that a choice of N, R and W has to meet.
    Slo,
    /// The smallest N to consider.
    MinN,
    /// The largest N to consider.
    MaxN,
    /// The number of a key's replicas that may be down.
    ReplicasDown,
    /// The mean time between two writes of the same key.
    WriteEvery,
    /// The number of nodes; empty if it is not known.
    NodeCount,
    /// The replicas that a read is sent to, `all` or `quorum`; empty to use the default that comes with the latencies.
    ReadsTo,
}

/// Where the advisor's latencies come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LatencySource {
    /// One of the sets of latencies in the PBS paper (Bailis et al., 2012).
    Preset(Preset),
    /// The latencies of the simulated network in the current run.
    Network,
}
