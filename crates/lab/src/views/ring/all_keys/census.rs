//! A count of all stored keys by their place on the ring: their stale replicas and their conflicts.

use ringside_sim::Workload;
use ringside_staleness::oracle::KeyStatus;
use ringside_store::{Key, Operation};

use crate::frame::FULL_TURN;
use crate::lab::Lab;
use crate::observers::metrics::RingsideStore;
use crate::scenario::Command;
use crate::views::ring::ranges::is_overdue;
use crate::views::staleness::has_one_writer_for_each_key;

/// The number of bins around the ring. On a laptop, a bin is less than two pixels wide.
pub const BINS: usize = 720;
const HOT_KEY_COUNT: usize = 10;
/// The keys are called hot only among at least this many. Ten of twenty equally popular keys get half the requests too.
const LEAST_KEYS_WITH_HOT_ONES: usize = 3 * HOT_KEY_COUNT;

/// The stored keys in one bin.
#[derive(Clone, Debug, PartialEq)]
pub struct Spot {
    /// The key with the most stale replicas, or else the first.
    pub key: Key,
    /// The number of that key's replicas that lack an acknowledged write.
    pub stale: usize,
    /// Whether a replica has been stale for longer than the request timeout.
    pub is_overdue: bool,
    /// A key that is among [`Census::conflicts`].
    pub conflict: Option<Key>,
}

impl Spot {
    pub fn turn(&self) -> f64 {
        turn_of(&self.key)
    }
}

fn turn_of(key: &Key) -> f64 {
    key.position() as f64 / FULL_TURN
}

/// The ten keys that have had the most requests.
#[derive(Clone, Debug, PartialEq)]
pub struct HotKeys {
    pub turns: Vec<f64>,
    /// Their share of all requests of the run.
    pub share: f64,
}

/// The result of one pass over all keys.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Census {
    /// The [`BINS`], clockwise. A bin without a stored key is `None`.
    pub bins: Vec<Option<Spot>>,
    /// The number of keys that some replica holds.
    pub stored: u64,
    /// The number of stale replicas that have been stale for longer than the request timeout.
    pub overdue: u64,
    /// The number of keys whose versions are siblings. A key of the traffic with only one writer is left out, because
    /// its siblings are a side effect of a failed write.
    pub conflicts: u64,
    /// The hot keys, if they are a small part of the keys and get most requests.
    pub hot: Option<HotKeys>,
}

/// Lists the keys of the traffic that a person has written too.
fn traffic_keys_written_by_people(lab: &Lab) -> impl Iterator<Item = &str> {
    let scheduled = lab.scenario().events.iter().map(|event| &event.command);
    let commands = scheduled.chain(lab.commands().iter().map(|(_, command)| command));
    let writes = commands.filter_map(Command::request);
    let writes = writes.filter(|request| request.operation != Operation::Get);
    writes.map(|write| write.key).filter(|key| Workload::key_number(&lab.key(key)).is_some())
}

/// Whether only the traffic has written a key.
pub fn is_key_of_traffic(lab: &Lab, key: &str) -> bool {
    Workload::key_number(&lab.key(key)).is_some()
        && traffic_keys_written_by_people(lab).all(|other| other != key)
}

/// A pass over all keys, which can be spread over several moments of a run.
#[derive(Debug)]
pub struct CensusPass {
    census: Census,
    /// The index of the next key, in the order of first use.
    next: usize,
    /// The keys with the most requests so far, the hottest first.
    hottest: Vec<(u32, Key)>,
    request_count: u64,
    has_one_writer_for_each_key: bool,
    /// The keys of the traffic that a person has written too.
    personal_keys: Vec<String>,
}

impl CensusPass {
    pub fn new(lab: &Lab) -> Self {
        Self {
            census: Census { bins: vec![None; BINS], ..Census::default() },
            next: 0,
            hottest: Vec::new(),
            request_count: 0,
            has_one_writer_for_each_key: has_one_writer_for_each_key(lab),
            personal_keys: traffic_keys_written_by_people(lab).map(str::to_owned).collect(),
        }
    }

    /// Counts up to `max_keys` further keys. Returns the census once all keys are counted, which ends the pass.
    pub fn advance(&mut self, lab: &Lab, max_keys: usize) -> Option<Census> {
        let oracle = lab.checker.metrics.monitor.oracle();
        let end = oracle.used_key_count().min(self.next.saturating_add(max_keys));
        for status in (self.next..end).filter_map(|index| oracle.key_status_at(index)) {
            self.count_requests(&status);
            self.count_replicas(lab, &status);
        }
        self.next = end;
        (end == oracle.used_key_count()).then(|| self.finish())
    }

    fn count_requests(&mut self, status: &KeyStatus<'_, RingsideStore>) {
        self.request_count += u64::from(status.asked());
        let rank = self.hottest.partition_point(|(asked, _)| *asked >= status.asked());
        if rank < HOT_KEY_COUNT {
            self.hottest.insert(rank, (status.asked(), status.key().clone()));
            self.hottest.truncate(HOT_KEY_COUNT);
        }
    }

    fn count_replicas(&mut self, lab: &Lab, status: &KeyStatus<'_, RingsideStore>) {
        let key = status.key();
        let is_stored = status.is_held();
        let stale = status.debtors().count();
        if !is_stored && stale == 0 {
            return;
        }
        let overdue = status.debtors().filter(|(_, since)| is_overdue(lab, *since)).count();
        let is_in_conflict = self.may_have_several_writers(key) && status.has_siblings();
        let census = &mut self.census;
        census.stored += u64::from(is_stored);
        census.overdue += overdue as u64;
        census.conflicts += u64::from(is_in_conflict);
        let bin = &mut census.bins[((turn_of(key) * BINS as f64) as usize).min(BINS - 1)];
        let spot = bin.get_or_insert_with(|| Spot {
            key: key.clone(),
            stale,
            is_overdue: false,
            conflict: None,
        });
        if stale > spot.stale {
            spot.key = key.clone();
            spot.stale = stale;
        }
        spot.is_overdue |= overdue > 0;
        if is_in_conflict {
            spot.conflict = Some(key.clone());
        }
    }

    fn may_have_several_writers(&self, key: &Key) -> bool {
        !self.has_one_writer_for_each_key
            || Workload::key_number(key).is_none()
            || self.personal_keys.iter().any(|name| name == key.name())
    }

    fn finish(&mut self) -> Census {
        let hot_requests: u64 = self.hottest.iter().map(|(asked, _)| u64::from(*asked)).sum();
        let share = hot_requests as f64 / self.request_count.max(1) as f64;
        let turns = self.hottest.iter().map(|(_, key)| turn_of(key)).collect();
        let are_hot = self.next >= LEAST_KEYS_WITH_HOT_ONES && share > 0.5;
        Census {
            hot: are_hot.then_some(HotKeys { turns, share }),
            ..std::mem::take(&mut self.census)
        }
    }
}
