//! Summary of a run: messages by kind, operations by outcome, latencies.

use ringside_sorted::SortedMap;

use hdrhistogram::Histogram;
use ringside_sim::{Entry, EntryKind, Journal, MessageCounts, MessageKind, Observation};
use ringside_store::{Duration, HashTable, Instant, Operation, RequestId};
use serde::Serialize;

use crate::observers::Mechanisms;

/// A count for each kind of message, in the order of [`MessageKind::ALL`].
type CountsByKind = [u64; MessageKind::ALL.len()];

/// The counters of a run, kept up to date from its journal.
#[derive(Clone, Debug, Default)]
pub struct Summary {
    /// The number of events. Each event is one journal entry.
    events: u64,
    messages: MessageCounts,
    reads: OperationCounters,
    writes: OperationCounters,
    /// The number of the successful writes that were preloads.
    preloads: u64,
    pub(crate) skipped_writes: u64,
    /// The counters of the store's mechanisms, such as hinted handoff, read repair and anti-entropy.
    mechanisms: Mechanisms,
    /// The start time and the kind of each operation that has not ended.
    in_progress: HashTable<RequestId, (Instant, Operation)>,
}

/// The counters for either reads or writes.
#[derive(Clone, Debug)]
struct OperationCounters {
    ok: u64,
    failed: u64,
    /// The latencies of successful operations, in microseconds.
    latency_us: Histogram<u64>,
}

impl Default for OperationCounters {
    fn default() -> Self {
        // Three significant digits are more than any table shows. The histogram grows as needed.
        let latency_us = Histogram::new(3).expect("hdrhistogram supports three significant digits");
        Self { ok: 0, failed: 0, latency_us }
    }
}

impl Summary {
    /// Updates the mechanisms' counters from an observation: a report of node state that the journal does not contain.
    pub(crate) fn record_observation(&mut self, observation: &Observation) {
        self.mechanisms.on_observation(observation);
    }

    /// Takes the counts of events and messages from the journal.
    pub(crate) const fn copy_counts(&mut self, journal: &Journal) {
        (self.events, self.messages) = (journal.written(), *journal.messages());
    }

    /// Updates the counters from a journal entry. The caller may skip entries about sent and delivered messages,
    /// because `copy_counts` provides those numbers.
    pub(crate) fn observe(&mut self, entry: &Entry) {
        self.mechanisms.on_entry(entry);
        match &entry.kind {
            EntryKind::Invoked { request, operation, .. } => {
                self.in_progress.insert(*request, (entry.at, *operation));
            }
            EntryKind::Returned { request, outcome } => {
                let Some((started_at, operation)) = self.in_progress.swap_remove(request) else {
                    return;
                };
                let counters = match operation {
                    Operation::Get => &mut self.reads,
                    _ => &mut self.writes,
                };
                counters.record(outcome.is_ok(), entry.at.since(started_at));
            }
            _ => {}
        }
    }

    /// Counts a successful preload before its entry is observed. It takes no time, so it has no latency.
    pub(crate) fn end_preload(&mut self, request: RequestId) {
        self.in_progress.swap_remove(&request);
        self.writes.ok += 1;
        self.preloads += 1;
    }

    /// Returns the counters of the store's mechanisms, such as hinted handoff and read repair.
    pub const fn mechanisms(&self) -> &Mechanisms {
        &self.mechanisms
    }

    /// Returns the totals that the app displays. The summary does not count stale reads, so the caller passes their
    /// number.
    pub(crate) fn totals(&self, stale_reads: u64) -> Totals {
        Totals {
            events: self.events,
            sent: self.messages.sent.iter().sum(),
            delivered: self.messages.delivered.iter().sum(),
            lost: self.messages.lost.iter().sum(),
            reads: self.reads.outcomes(),
            stale_reads,
            writes: self.writes.outcomes(),
            skipped_writes: self.skipped_writes,
        }
    }

    /// Returns the counters as plain data, for files and tables.
    pub fn report(&self) -> SummaryReport {
        SummaryReport {
            events: self.events,
            messages: MessageReport {
                sent: counts_by_name(&self.messages.sent),
                delivered: counts_by_name(&self.messages.delivered),
                lost: counts_by_name(&self.messages.lost),
            },
            reads: self.reads.report(),
            writes: self.writes.report(),
            preloads: self.preloads,
            skipped_writes: self.skipped_writes,
            in_progress: self.in_progress.len() as u64,
            mechanisms: self.mechanisms.clone(),
        }
    }
}

impl OperationCounters {
    fn record(&mut self, ok: bool, latency: Duration) {
        if ok {
            self.ok += 1;
            // The histogram resizes itself to fit any latency, so recording does not fail.
            self.latency_us
                .record(latency.as_us())
                .expect("the histogram resizes to fit any latency");
        } else {
            self.failed += 1;
        }
    }

    const fn outcomes(&self) -> OutcomeCounts {
        OutcomeCounts { ok: self.ok, failed: self.failed }
    }

    fn report(&self) -> OperationReport {
        let latency_ms_at = |quantile: f64| {
            (!self.latency_us.is_empty())
                .then(|| self.latency_us.value_at_quantile(quantile) as f64 / 1e3)
        };
        let latency_ms = Quantiles {
            p50: latency_ms_at(0.5),
            p99: latency_ms_at(0.99),
            p99_9: latency_ms_at(0.999),
        };
        OperationReport { ok: self.ok, failed: self.failed, latency_ms }
    }
}

fn counts_by_name(counts: &CountsByKind) -> SortedMap<&'static str, u64> {
    MessageKind::ALL.iter().map(|kind| kind.name()).zip(counts.iter().copied()).collect()
}

/// Counters since the run began.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// Events. Each event is one journal entry.
    pub events: u64,
    /// Messages sent, of any kind.
    pub sent: u64,
    /// Messages delivered.
    pub delivered: u64,
    /// Messages lost.
    pub lost: u64,
    /// The numbers of successful and failed reads.
    pub reads: OutcomeCounts,
    /// Reads that met their quorum and were stale.
    pub stale_reads: u64,
    /// The numbers of successful and failed writes.
    pub writes: OutcomeCounts,
    /// The writes of the workload that were not sent, because their client was still writing that key.
    pub skipped_writes: u64,
}

/// The numbers of operations that succeeded and failed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OutcomeCounts {
    /// Operations that met their quorum.
    pub ok: u64,
    /// Operations that missed their quorum or got no answer.
    pub failed: u64,
}

/// A summary as plain data.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct SummaryReport {
    /// The number of events. Each event is one journal entry.
    pub events: u64,
    /// The messages by kind.
    pub messages: MessageReport,
    /// The reads.
    pub reads: OperationReport,
    /// The writes, including deletes.
    pub writes: OperationReport,
    /// The number of the successful writes that were preloads, and no requests of a client.
    #[serde(skip)]
    pub preloads: u64,
    /// The writes of the workload that were not sent, because their client was still writing that key.
    pub skipped_writes: u64,
    /// The number of operations that had not ended yet.
    pub in_progress: u64,
    /// The counters of each mechanism.
    #[serde(flatten)]
    pub mechanisms: Mechanisms,
}

/// Statistics of the current ring, as plain data.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct RingReport {
    /// The number of nodes in the ring.
    pub nodes: u64,
    /// The total number of the nodes' tokens.
    pub tokens: u64,
    /// How evenly the ring is divided: the nodes' mean share divided by the largest share. 1 means equal shares.
    pub balance: f64,
}

/// The numbers of messages. Each map has the name of a message kind as its key. Messages that were sent, but neither
/// delivered nor lost, are still in flight.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MessageReport {
    /// The number of messages that were sent.
    pub sent: SortedMap<&'static str, u64>,
    /// The number of messages that arrived.
    pub delivered: SortedMap<&'static str, u64>,
    /// The number of messages that were lost: at random, on a cut link, at a stopped node or by a command.
    /// It is serialised as `dropped`, to keep the JSON format stable.
    #[serde(rename = "dropped")]
    pub lost: SortedMap<&'static str, u64>,
}

/// The outcomes and latencies of either reads or writes.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct OperationReport {
    /// The number of operations that met their quorum.
    pub ok: u64,
    /// The number of operations that missed their quorum, were refused, or were not answered in time.
    pub failed: u64,
    /// The latencies of the operations that met their quorum, as their clients saw them. Preloads have none.
    pub latency_ms: Quantiles,
}

/// Latency quantiles in milliseconds, to three significant digits. Each is `None` if no operation succeeded.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Quantiles {
    /// The median.
    pub p50: Option<f64>,
    /// The 99th percentile: one operation in a hundred took longer.
    pub p99: Option<f64>,
    /// The 99.9th percentile: one operation in a thousand took longer.
    #[serde(rename = "p99.9")]
    pub p99_9: Option<f64>,
}
