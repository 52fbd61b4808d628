//! Measures staleness in a simulated cluster, for comparison with WARS, the latency model of PBS.
//!
//! Each trial writes a new key. After the write has met its quorum, the trial reads the key once at each of the *read
//! times*, which are the offsets in `read_times_us`. As WARS assumes, the cluster has no failures, no message loss and
//! no read repair.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};
use std::sync::Arc;

use ringside_lab::pbs::{Coordinator, Delay, Level, Preset, ReadsTo};
use ringside_random::{Draws, Latency, Seed};
use ringside_sim::{
    Channels, Cluster, Config, CoordinatorChoice, Entry, EntryKind, Legs, Outcome, Regions, Service,
};
use ringside_store::settings::{Ask, QuorumRules, ReadRepair};
use ringside_store::{
    Duration, Event, Instant, Key, Levels, NodeId, Operation, Partitioning, Placement, Quorum,
    RequestId, Response, Settings, Value,
};

/// The number of nodes. It is large enough that most nodes are not replicas of a given key, and it divides evenly among
/// the WAN preset's three regions.
pub const NODE_COUNT: u16 = 9;
/// The number of regions in the WAN preset.
const REGION_COUNT: u16 = 3;
/// The maximum number of trials in one cluster. The limit bounds memory, because each trial leaves a key behind.
const BATCH_SIZE: u32 = 1_000;
/// A timeout that is longer than any operation takes, so that no trial fails.
const NO_TIMEOUT: Duration = Duration::from_secs(1_000_000_000);

/// The settings of the trials.
#[derive(Clone, Copy, Debug)]
pub struct Setup {
    /// The preset with the delay distributions of the four WARS legs: write, acknowledgement, read and answer.
    pub preset: Preset,
    /// N, R and W.
    pub quorum_sizes: (u16, u16, u16),
    /// The replicas that a read contacts.
    pub reads_to: ReadsTo,
    /// Which nodes can coordinate an operation: replicas of the key, other nodes, or both.
    pub coordinator: Coordinator,
    /// The consistency levels of reads and of writes, or `None` to use R and W. With levels, the cluster has two data
    /// centres, each with half of the replicas.
    pub levels: Option<[Level; 2]>,
}

/// The one-way delay between the two data centres, in milliseconds.
pub(super) const CENTRE_DELAY_MS: u16 = 30;

/// The measurements of the trials.
#[derive(Clone, Debug)]
pub struct Measured {
    /// The number of trials.
    pub trial_count: u32,
    /// The number of fresh reads at each read time, in the order of `read_times_us`.
    pub fresh_counts: Vec<u32>,
    /// The latency of each read, in microseconds, ascending.
    pub read_latencies_us: Vec<u64>,
    /// The latency of each write, in microseconds, ascending.
    pub write_latencies_us: Vec<u64>,
    /// The number of events that the simulators took from their event queues.
    pub handled_events: u64,
}

/// Runs the trials. `read_times_us` lists the read times, in microseconds after the write has met its quorum.
///
/// # Panics
///
/// Panics if an operation fails. That should be impossible, because the cluster has no faults and practically no
/// timeouts.
pub fn measure(setup: &Setup, read_times_us: &[u64], trial_count: u32, seed: u64) -> Measured {
    measure_with(setup, read_times_us, trial_count, seed, &mut |_, _| {})
}

/// Like [`measure`], but also passes each journal entry to `sink`. The trials run in batches, each in a new cluster,
/// and the first argument of `sink` is the index of the batch.
///
/// # Panics
///
/// Panics in the same cases as [`measure`].
pub fn measure_with(
    setup: &Setup,
    read_times_us: &[u64],
    trial_count: u32,
    seed: u64,
    sink: &mut dyn FnMut(u32, &Entry),
) -> Measured {
    let fresh_counts = vec![0; read_times_us.len()];
    let read_latencies_us = Vec::new();
    let write_latencies_us = Vec::new();
    let mut measured = Measured {
        trial_count,
        fresh_counts,
        read_latencies_us,
        write_latencies_us,
        handled_events: 0,
    };
    for (batch_index, first_trial) in (0..).zip((0..trial_count).step_by(BATCH_SIZE as usize)) {
        let seed = Seed::new(seed).child(u64::from(batch_index));
        let mut trial_batch = TrialBatch::new(setup, read_times_us, seed);
        trial_batch.write_all(BATCH_SIZE.min(trial_count - first_trial));
        trial_batch.run_to_end(&mut measured, &mut |entry| sink(batch_index, entry));
        measured.handled_events += trial_batch.cluster.handled();
    }
    measured.read_latencies_us.sort_unstable();
    measured.write_latencies_us.sort_unstable();
    measured
}

/// An operation in progress.
#[derive(Clone, Copy, Debug)]
struct PendingOperation {
    began: Instant,
    /// The index of the key in `TrialBatch::keys`.
    key_index: u32,
    /// For a read, the index of its read time in `read_times_us`. `None` for a write.
    time_index: Option<usize>,
}

/// A batch of trials that share one cluster.
struct TrialBatch<'setup> {
    setup: &'setup Setup,
    read_times_us: &'setup [u64],
    cluster: Cluster,
    draws: Draws,
    keys: Vec<Key>,
    pending: BTreeMap<RequestId, PendingOperation>,
    /// The scheduled reads: the start time, the index of the key, and the index in `read_times_us`.
    scheduled_reads: BinaryHeap<Reverse<(Instant, u32, usize)>>,
    /// The number of journal entries that `process_journal` has already processed.
    processed_entry_count: u64,
}

impl<'setup> TrialBatch<'setup> {
    fn new(setup: &'setup Setup, read_times_us: &'setup [u64], seed: Seed) -> Self {
        let cluster = Cluster::new(cluster_config(setup, seed.child(0).draws().bits()));
        Self {
            setup,
            read_times_us,
            cluster: cluster.expect("a cluster without a workload"),
            draws: seed.child(1).draws(),
            keys: Vec::new(),
            pending: BTreeMap::new(),
            scheduled_reads: BinaryHeap::new(),
            processed_entry_count: 0,
        }
    }

    /// Begins the writes of all trials at the current time.
    fn write_all(&mut self, trial_count: u32) {
        let candidate_keys = (0_u32..).map(|number| Key::new(&format!("k{number}")));
        let is_suitable = |key: &Key| {
            // The WAN preset assumes that each replica is in a different region, so skip any key that has two replicas
            // in one region.
            let replicas = self.cluster.preference_list(key);
            let regions: BTreeSet<u16> =
                replicas.iter().map(|node| node.0 % REGION_COUNT).collect();
            self.setup.preset != Preset::Wan || regions.len() == replicas.len()
        };
        self.keys = candidate_keys.filter(is_suitable).take(trial_count as usize).collect();
        for key_index in 0..trial_count {
            self.begin(key_index, None);
        }
    }

    /// Begins an operation now: the write of a key if `time_index` is `None`, and otherwise a read of the key.
    fn begin(&mut self, key_index: u32, time_index: Option<usize>) {
        let key = &self.keys[key_index as usize];
        let coordinator = match self.setup.coordinator {
            // The simulated client chooses the coordinator, as set in `cluster_config`.
            Coordinator::Replica | Coordinator::Any { .. } => None,
            Coordinator::Apart | Coordinator::Unknown => {
                // The coordinator is a random node that is not a replica of the key.
                let replicas = self.cluster.preference_list(key);
                let others = (0..NODE_COUNT).map(NodeId).filter(|node| !replicas.contains(node));
                let others: Vec<NodeId> = others.collect();
                Some(others[self.draws.below(others.len() as u64) as usize])
            }
        };
        let (operation, value) = match time_index {
            None => (Operation::Put, Some(Value::new("v"))),
            Some(_) => (Operation::Get, None),
        };
        let request =
            self.cluster.request(operation, key, value, coordinator).expect("a known node");
        let pending_operation =
            PendingOperation { began: self.cluster.now(), key_index, time_index };
        self.pending.insert(request, pending_operation);
    }

    /// Runs until all operations have returned.
    fn run_to_end(&mut self, measured: &mut Measured, sink: &mut dyn FnMut(&Entry)) {
        self.process_journal(measured, sink);
        while !self.pending.is_empty() || !self.scheduled_reads.is_empty() {
            let next_read_time = self.scheduled_reads.peek().map(|Reverse((at, ..))| *at);
            // `step` returns `false` if the cluster has nothing to report before the next scheduled read. In that case,
            // advance to the read's time and begin the read.
            if !self.cluster.step(next_read_time.unwrap_or(Instant::from_us(u64::MAX))) {
                let Some(Reverse((at, key_index, time_index))) = self.scheduled_reads.pop() else {
                    panic!("{} operations never return", self.pending.len());
                };
                self.cluster.advance(at, u64::MAX);
                self.begin(key_index, Some(time_index));
            }
            self.process_journal(measured, sink);
        }
    }

    /// Processes the new journal entries. When a write meets its quorum, schedules the reads of its key. When an
    /// operation returns, records the result.
    fn process_journal(&mut self, measured: &mut Measured, sink: &mut dyn FnMut(&Entry)) {
        let entry_count = self.cluster.journal().written();
        for entry in self.cluster.journal().since(self.processed_entry_count) {
            sink(entry);
            let Entry { at, kind, .. } = entry;
            match kind {
                EntryKind::Node { event: Event::QuorumMet { request, .. }, .. } => {
                    let Some(PendingOperation { key_index, time_index: None, .. }) =
                        self.pending.get(request)
                    else {
                        continue;
                    };
                    for (time_index, &us) in self.read_times_us.iter().enumerate() {
                        self.scheduled_reads.push(Reverse((
                            *at + Duration::from_us(us),
                            *key_index,
                            time_index,
                        )));
                    }
                }
                EntryKind::Returned { request, outcome } => {
                    let operation =
                        self.pending.remove(request).expect("every returned request is pending");
                    measured.record(operation, *at, outcome);
                }
                _ => {}
            }
        }
        self.processed_entry_count = entry_count;
        self.cluster.journal_mut().forget_before(entry_count);
    }
}

impl Measured {
    /// Records an operation that has returned. Messages between clients and nodes take no time here, so the measured
    /// latency is the latency at the coordinator.
    fn record(&mut self, operation: PendingOperation, at: Instant, outcome: &Outcome) {
        let latency_us = at.since(operation.began).as_us();
        match (outcome, operation.time_index) {
            (Outcome::Answered(Response::Stored { .. }), None) => {
                self.write_latencies_us.push(latency_us);
            }
            (Outcome::Answered(Response::Found { siblings, .. }), Some(time_index)) => {
                self.read_latencies_us.push(latency_us);
                // Each key is written only once, so a read is fresh if it finds any version.
                self.fresh_counts[time_index] += u32::from(!siblings.is_empty());
            }
            other => panic!("an operation failed: {other:?}"),
        }
    }
}

fn cluster_config(setup: &Setup, seed: u64) -> Config {
    let (n, r, w) = setup.quorum_sizes;
    let fitted_legs = setup.preset.legs();
    let leg_latency = |delay: &Delay| {
        Some(delay.to_latency().expect("preset delays are distributions, not tables"))
    };
    let legs = Legs {
        w: leg_latency(&fitted_legs.w),
        a: leg_latency(&fitted_legs.a),
        r: leg_latency(&fitted_legs.r),
        s: leg_latency(&fitted_legs.s),
    };
    let ask = if setup.reads_to == ReadsTo::All { Ask::All } else { Ask::Quorum };
    let quorum_rules = QuorumRules { ask, ..QuorumRules::default() };
    let regions = match setup.levels {
        None => Regions {
            count: REGION_COUNT,
            apart: Duration::from_us((fitted_legs.remote_ms * 1e3) as u64),
        },
        Some(_) => Regions { count: 2, apart: Duration::from_ms(CENTRE_DELAY_MS.into()) },
    };
    // The store and the predictor have separate types for levels, so match them by name.
    let levels = setup.levels.map(|levels| {
        levels.map(|level| {
            let store_level = ringside_store::Level::ALL
                .into_iter()
                .find(|candidate| candidate.name() == level.name());
            store_level.expect("both have Cassandra's levels")
        })
    });
    let levels = levels.map_or_else(Levels::default, |[read, write]| Levels {
        read: Some(read),
        write: Some(write),
    });
    let placement = setup.levels.map(|_| Placement { replicas: vec![n / 2; 2], racks: Vec::new() });
    Config {
        seed,
        nodes: NODE_COUNT,
        people: 0,
        declared_keys: Vec::new(),
        partitioning: Partitioning::RandomTokens { tokens: 8 },
        quorum: Quorum::new(n, r, w).expect("N, R and W are valid"),
        levels,
        placement: placement.map(Arc::new),
        request_timeout: NO_TIMEOUT,
        settings: Settings {
            quorum: quorum_rules,
            read_repair: ReadRepair::Off,
            ..Settings::default()
        },
        service: Service::default(),
        clocks: [].into(),
        channels: Channels {
            // This default latency is never used, because `legs` sets the delay of every kind of message in a trial.
            latency: Latency::Constant { us: 1_000_000 },
            legs,
            regions: Some(regions),
            client_latency: Latency::Constant { us: 0 },
            loss: 0.0,
            duplication: 0.0,
            reordering: 0.0,
            links: [].into(),
        },
        coordinator: match setup.coordinator {
            Coordinator::Any { .. } => CoordinatorChoice::Any,
            Coordinator::Apart | Coordinator::Unknown | Coordinator::Replica => {
                CoordinatorChoice::Replica
            }
        },
        client_timeout: NO_TIMEOUT,
        load: None,
    }
}
