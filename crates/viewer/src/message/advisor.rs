//! The messages of the advisor.

use std::rc::Rc;

use ringside_lab::Quorum;
use ringside_lab::pbs::Preset;

/// An action in the advisor.
#[derive(Clone, Debug)]
pub enum AdvisorMessage {
    /// Chooses the latencies.
    UseLatencies(LatencySource),
    /// Reads latencies from a file, given its name and its bytes. The advisor opens once the file is read.
    ReadFile(String, Rc<Vec<u8>>),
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
    /// The unit of the times in the file; empty if the file states its unit.
    Unit,
    /// The name of the series of times to read from the file; empty for all series. Jobs call this name the `tag`.
    SeriesName,
    /// The time of a round trip in the network; empty if it is not known.
    RoundTrip,
    /// The format of the file; empty to detect the format from the content.
    Format,
    /// Where the latencies were measured, such as at a replica or at a coordinator; empty to infer that from the file.
    MeasuredAt,
    /// The consistency level of the measured operations; empty if it is not known.
    Level,
    /// The replicas that a read is sent to, `all` or `quorum`; empty to use the default that comes with the latencies.
    ReadsTo,
    /// The column that holds the times, if the file is a table.
    Column,
}

/// Where the advisor's latencies come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LatencySource {
    /// One of the sets of latencies in the PBS paper (Bailis et al., 2012).
    Preset(Preset),
    /// The latencies of the simulated network in the current run.
    Network,
    /// The latencies in a file that the user has opened.
    File,
}
