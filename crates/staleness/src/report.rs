//! Measurements as plain data, for files, tables and charts.
//!
//! Times are in milliseconds of virtual time; a quantile is `None` if nothing was measured.
//!
//! The measurements come from the *oracle*, an observer that sees every node's data and every client's operations. An
//! acknowledged write is *pending* until all replicas of its key have it, and has then *converged*. A pair of key and
//! replica is *divergent* while the replica lacks an acknowledged write of the key that no later write has replaced.
//! The divergent pairs are the *repair backlog*.
//!
//! The field names are also the names in output files, so some keep an older financial metaphor: `debt` is the repair
//! backlog, `accrued` pairs have entered it, `paid` pairs were repaired, and `written_off` pairs left it unrepaired.
//! A field named `most` is the peak value so far.

use serde::{Deserialize, Serialize};

use crate::pbs::Share;

/// All measurements of a run so far.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Measured {
    /// The staleness of reads.
    pub staleness: Staleness,
    /// The time that acknowledged writes took to reach all their replicas.
    pub convergence_ms: Convergence,
    /// The conflicts that reads returned and that merges created.
    pub conflicts: Conflicts,
    /// Operations that met their quorum, and those that did not.
    pub quorums: Quorums,
    /// How many replicas had not yet acknowledged each write when it met its quorum.
    pub replica_lag: ReplicaLag,
    /// The repair backlog: divergent pairs of key and replica.
    pub debt: Backlog,
    /// Hints that nodes hold for others.
    pub hint_queue: HintQueue,
    /// Differences that repairs found and fixed.
    pub repairs: Repairs,
    /// Violations of session guarantees.
    pub sessions: Sessions,
}

/// The staleness of reads.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Staleness {
    /// Reads that met their quorum.
    pub reads: u64,
    /// Reads that were stale.
    pub stale: u64,
    /// The share of stale reads, from 0 to 1, or `None` without reads.
    pub stale_rate: Option<f64>,
    /// The staleness age of all reads: the time from the acknowledgement of the first write that a read missed to the
    /// start of the read. A fresh read has an age of zero.
    pub age_ms: Ages,
    /// The version lag of all reads: how many acknowledged writes each answer was behind. A fresh read has a lag of
    /// zero.
    pub version_lag: Lags,
}

/// Quantiles of staleness age.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Ages {
    /// The median.
    pub p50: Option<f64>,
    /// The 95th percentile.
    pub p95: Option<f64>,
    /// The 99th percentile.
    pub p99: Option<f64>,
    /// The maximum.
    pub max: Option<f64>,
}

/// The version lag of reads: how many acknowledged writes their answers were behind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Lags {
    /// The mean over all reads.
    pub mean: Option<f64>,
    /// The 99th percentile.
    pub p99: Option<u64>,
    /// The maximum.
    pub max: Option<u64>,
}

/// The time that acknowledged writes took to reach all their replicas.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Convergence {
    /// Writes that have converged.
    pub writes: u64,
    /// The median.
    pub p50: Option<f64>,
    /// The 99th percentile.
    pub p99: Option<f64>,
    /// The 99.9th percentile.
    #[serde(rename = "p99.9")]
    pub p99_9: Option<f64>,
    /// The maximum.
    pub max: Option<f64>,
    /// Acknowledged writes that have not converged yet.
    pub pending: u64,
    /// The time since the oldest pending write was acknowledged.
    pub oldest_pending: Option<f64>,
    /// Acknowledged writes that are gone from every node, because the store wrongly replaced them, or because the disks
    /// that held them were wiped. This includes the writes in `lost_later`.
    pub lost: u64,
    /// Writes that converged, and were lost afterwards.
    pub lost_later: u64,
    /// Writes that the oracle stopped tracking before they converged, because too many were pending.
    pub given_up: u64,
}

/// The conflicts that reads returned and that merges created.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Conflicts {
    /// Reads that returned two siblings or more.
    pub reads: u64,
    /// Merges at replicas that increased the number of siblings.
    pub merges: u64,
    /// The total number of siblings, summed over all the reads and merges counted in `reads` and `merges`.
    pub conflict_versions_total: u64,
}

/// Operations that met their quorum, and those that did not.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quorums {
    /// Reads and writes that met their quorum.
    pub met: u64,
    /// Reads that missed their quorum, were refused, or timed out.
    pub failed_reads: u64,
    /// Writes that missed their quorum, were refused, or timed out.
    pub failed_writes: u64,
}

/// Replica lag: N minus the number of acknowledgements that a write had when it met its quorum.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ReplicaLag {
    /// The mean over all acknowledged writes.
    pub mean: Option<f64>,
    /// A histogram: `writes[i]` is the number of writes with a replica lag of `i`. Lags of 7 or more all count at index
    /// 7, and trailing zeros are omitted.
    pub writes: Vec<u64>,
}

/// The repair backlog: the divergent pairs of key and replica.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Backlog {
    /// The current number of divergent pairs.
    pub pairs: u64,
    /// The peak number of divergent pairs.
    pub most: u64,
    /// The number of pairs that have entered the backlog since the run began.
    pub accrued: u64,
    /// The number of pairs that have been repaired since the run began.
    pub paid: u64,
    /// The number of pairs that left the backlog without a repair. This happens if the missing write is lost, if its
    /// value is deleted or expires, or if the node is no longer a replica of the key.
    pub written_off: u64,
    /// The rate at which pairs entered the backlog over the last minute.
    pub accrual_per_s: f64,
    /// The rate at which pairs were repaired over the last minute.
    pub payoff_per_s: f64,
}

/// Hints that nodes hold for others.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct HintQueue {
    /// The current number of hints.
    pub held: u64,
    /// The total size of the hints, in bytes.
    pub bytes: u64,
    /// The age of the oldest hint.
    pub oldest_ms: Option<f64>,
    /// The peak number of hints.
    pub most: u64,
}

/// Differences that repairs found and fixed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Repairs {
    /// The number of times that a read repair gave a replica missing versions.
    pub read_repairs: u64,
    /// The number of differing keys that anti-entropy found by comparing Merkle trees.
    pub merkle_found: u64,
    /// The number of times that anti-entropy gave a replica missing versions of a key.
    pub merkle_fixed: u64,
}

/// Violations of session guarantees (Terry et al., 1994).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sessions {
    /// Reads that missed a version that their client had read before.
    pub monotonic_reads: u64,
    /// Reads that missed an earlier write of their own client.
    pub read_your_writes: u64,
    /// The counts for each client that has a violation, sorted by descending number of violations.
    pub clients: Vec<ClientSessions>,
}

/// Violations of session guarantees at one client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientSessions {
    /// The client's number.
    pub client: u64,
    /// Reads that missed a version that the client had read before.
    pub monotonic_reads: u64,
    /// Reads that missed an earlier write of the client.
    pub read_your_writes: u64,
}

/// The measurements of one interval of the run. A chart shows a series of these windows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Window {
    /// The start of the window.
    pub from_ms: f64,
    /// The end of the window.
    pub to_ms: f64,
    /// Reads that met their quorum.
    pub reads: u64,
    /// Reads that were stale.
    pub stale: u64,
    /// Staleness age over the window's reads.
    pub age_ms: Ages,
    /// Writes that converged during the window.
    pub converged: u64,
    /// The time that these writes took to converge: p50, p99 and p99.9.
    pub convergence_ms: [Option<f64>; 3],
    /// Acknowledged writes that had not converged at the end of the window.
    pub pending: u64,
    /// The age of the oldest pending write at the end of the window.
    pub oldest_pending_ms: Option<f64>,
    /// Reads that returned siblings.
    pub conflicts: u64,
    /// Merges that increased the number of siblings.
    pub conflict_merges: u64,
    /// The size of the repair backlog at the end of the window.
    pub debt: u64,
    /// Pairs of key and replica that entered the backlog during the window.
    pub accrued: u64,
    /// Pairs of key and replica that were repaired during the window.
    pub paid: u64,
    /// The number of hints at the end of the window.
    pub hints: u64,
    /// The total size of the hints at the end of the window, in bytes.
    pub hint_bytes: u64,
    /// Reads and writes that did not meet their quorum.
    pub failed: u64,
    /// Writes that met their quorum.
    pub writes: u64,
    /// The latency of reads: p50, p99 and p99.9.
    pub read_ms: [Option<f64>; 3],
    /// The latency of writes: p50, p99 and p99.9.
    pub write_ms: [Option<f64>; 3],
}

/// One point of the measured staleness curve, which shows the share of fresh reads against the time since the key's
/// newest write committed.
///
/// A write *commits* when its coordinator has its quorum. Each point covers one range of delays, from `from_ms` to
/// `to_ms`, and counts the reads that began that long after the commit.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct CurvePoint {
    /// The start of the range, measured from the newest write's commit.
    pub from_ms: f64,
    /// The end of the range, exclusive.
    pub to_ms: f64,
    /// The mean time from the commit to the start of a read.
    pub mean_ms: f64,
    /// The number of reads.
    pub reads: u64,
    /// The share of fresh reads, with its confidence interval.
    pub fresh: Share,
}
