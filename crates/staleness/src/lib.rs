//! Predicts the staleness of reads for a cluster, and measures it in a run.
//!
//! - [`pbs`] predicts staleness from the delays of the network and from N, R and W alone, as Bailis et
//!   al. do ("Probabilistically Bounded Staleness for Practical Partial Quorums", VLDB 2012).
//! - [`oracle`] observes a run and finds how stale each read is.
//! - [`Monitor`] counts the findings, and watches the service level objectives of [`slo`].
//!
//! This crate does not depend on nodes, messages or the cluster, so it cannot inherit the bugs of what it measures. It
//! reads no clock, starts no thread and touches no file. Its results are bit for bit the same natively and in
//! WebAssembly.
//!
//! ```
//! use ringside_staleness::pbs::{Prediction, Preset, ReadsTo, Wars};
//!
//! // R = W = 1, on a cluster with slow disks.
//! let wars = Wars::new(3, 1, 1, ReadsTo::All, Preset::LnkdDisk.legs()).expect("possible sizes");
//! let mut prediction = Prediction::new(wars, &[0.0, 10.0], 7).expect("possible times");
//!
//! // A caller that must stay responsive runs a slice at a time; the result is the same.
//! prediction.run(0..40_000);
//! prediction.run(40_000..100_000);
//!
//! let at_once = prediction.p_consistent()[0].share;
//! assert!((at_once.value - 0.439).abs() < 0.01, "the paper's 43.9%");
//! assert!(at_once.low < at_once.value && at_once.value < at_once.high);
//! ```

mod finding;
mod histogram;
mod monitor;
pub mod oracle;
pub mod pbs;
mod report;
mod sli;
pub mod slo;
mod tallies;
mod units;

pub use finding::{Finding, Gauges, OperationKind, Read, Write};
pub use histogram::Histogram;
pub use monitor::Monitor;
pub use report::{
    Ages, Backlog, ClientSessions, Conflicts, Convergence, CurvePoint, HintQueue, Lags, Measured,
    Quorums, Repairs, ReplicaLag, Sessions, Staleness, Window,
};
pub use sli::{Latencies, LatencySeries, Meters};
pub use tallies::{OperationTally, Tallies};
