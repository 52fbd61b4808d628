//! The cost of the simulator: a whole run compared with its bare queue operations. Also generates a log for the
//! benchmark of the readers.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::time;

use hdrhistogram::Histogram;
use hdrhistogram::serialization::V2DeflateSerializer;
use hdrhistogram::serialization::interval_log::IntervalLogWriterBuilder;
use ringside_lab::scenario::{Distribution, LatencyModel, Workload};
use ringside_lab::{BuiltIn, Scenario};
use ringside_random::{Latency, Seed};
use ringside_sim::{Cluster, EntryKind};
use ringside_store::{Duration, Instant};

/// Returns the measured scenario: five nodes under a load of `rate` operations per second, with
/// latencies that keep some hundred messages in flight.
///
/// # Panics
///
/// If the healthy scenario can't be opened, which a test of the lab rules out.
pub fn scenario(rate: f64) -> Scenario {
    let scenario = BuiltIn::find("healthy").map(BuiltIn::scenario);
    let mut scenario: Scenario =
        scenario.expect("it is built in").expect("a test reads every built-in scenario");
    scenario.network.latency = LatencyModel::Exponential { mean: Duration::from_ms(10) };
    scenario.workload = Workload {
        on: true,
        rate,
        read_share: 0.5,
        keys: 1_000,
        distribution: Distribution::Uniform,
        clients: 8,
        ..Workload::default()
    };
    scenario
}

/// Builds the cluster of that scenario, without observers.
///
/// # Panics
///
/// The same as [`scenario`].
pub fn cluster(rate: f64) -> Cluster {
    let config = scenario(rate).to_config().expect("the scenario is possible");
    Cluster::new(config).expect("the workload is possible")
}

/// Runs the cluster for `seconds` of virtual time, dropping its journal in batches, and returns the
/// number of handled queue events.
pub fn run(cluster: &mut Cluster, seconds: u64) -> u64 {
    let until = Instant::from_us(seconds * 1_000_000);
    while !cluster.advance(until, 512) {
        let written = cluster.journal().written();
        cluster.journal_mut().forget_before(written);
    }
    cluster.handled()
}

/// A push of a due time, or a pop.
#[derive(Clone, Copy, Debug)]
pub enum HeapStep {
    /// An event is due at this time, in microseconds.
    Push(u64),
    /// The event that is due first is removed.
    Pop,
}

/// Returns the pushes and pops of messages in the first `seconds` of the run.
pub fn trace(mut cluster: Cluster, seconds: u64) -> Vec<HeapStep> {
    cluster.advance(Instant::from_us(seconds * 1_000_000), u64::MAX);
    let steps = cluster.journal().since(0).filter_map(|entry| match &entry.kind {
        EntryKind::Sent { arrives, .. } => Some(HeapStep::Push(arrives.as_us())),
        EntryKind::Delivered { .. } | EntryKind::Lost { .. } => Some(HeapStep::Pop),
        _ => None,
    });
    steps.collect()
}

/// Repeats the pushes and pops on a bare binary heap of small keys, and returns a sum over the popped
/// keys, so that no work can be optimised away, and the number of pops.
pub fn replay(steps: &[HeapStep]) -> (u64, u64) {
    let mut heap: BinaryHeap<Reverse<(u64, u64, u32)>> = BinaryHeap::new();
    let mut order = 0_u64;
    let mut sum = 0_u64;
    let mut pops = 0_u64;
    for step in steps {
        match *step {
            HeapStep::Push(at) => {
                heap.push(Reverse((at, order, order as u32)));
                order += 1;
            }
            HeapStep::Pop => {
                let Some(Reverse((at, order, _))) = heap.pop() else { continue };
                sum = sum.wrapping_add(at ^ order);
                pops += 1;
            }
        }
    }
    (sum, pops)
}

/// Returns a log of `HdrHistogram` with some intervals, each of which has 300 exponential latencies in microseconds.
/// After 100 intervals they repeat, because writing takes longer than reading.
///
/// # Panics
///
/// If a histogram can't be written to memory.
pub fn interval_log(intervals: usize) -> String {
    let latency = Latency::Exponential { mean_us: 2_000.0 };
    let mut log = Vec::new();
    let mut serializer = V2DeflateSerializer::new();
    let mut writer = IntervalLogWriterBuilder::new()
        .begin_log_with(&mut log, &mut serializer)
        .expect("memory can be written");
    for second in 0..100 {
        let mut histogram = Histogram::<u64>::new(3).expect("it can have three digits");
        let mut draws = Seed::new(1).child(second).draws();
        // `saturating_record` would not let the histogram grow.
        for _ in 0..300 {
            histogram.record(latency.sample_us(&mut draws)).expect("it grows");
        }
        let start = time::Duration::from_secs(second);
        let written = writer.write_histogram(&histogram, start, time::Duration::from_secs(1), None);
        written.expect("memory can be written");
    }
    let log = String::from_utf8(log).expect("a log is text");
    let lines = log.lines().cycle().take(intervals);
    lines.flat_map(|line| [line, "\n"]).collect()
}
