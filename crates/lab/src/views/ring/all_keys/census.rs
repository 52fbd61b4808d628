//! A count of all stored keys by their place on the ring: their replicas, the stale ones, and the conflicts.

use ringside_sim::Workload;
use ringside_staleness::oracle::KeyStatus;
use ringside_store::{Key, Operation};

use crate::frame::FULL_TURN;
use crate::lab::Lab;
use crate::observers::metrics::RingsideStore;
use crate::scenario::Command;
use crate::views::ring::ranges::is_overdue;

/// The greatest N at which each replica has a track of its own. Above it, all replicas share the first track.
pub const MAX_TRACKS: usize = 5;
/// Up to this number of keys, each key has a spot of its own. Above it, a spot is a bin of keys.
const MAX_SINGLE_KEYS: usize = 1_000;
/// The number of bins around the ring.
const BINS: usize = 240;
const HOT_KEY_COUNT: usize = 10;

/// One stored key, or a bin of neighbouring keys.
#[derive(Clone, Debug, PartialEq)]
pub struct Spot {
    /// The turn of the key, or of the middle of the bin.
    pub turn: f64,
    /// The key. For a bin, it is a key in conflict, or else one with a stale replica, if there is any.
    pub key: Key,
    /// The number of replicas that each track stands for.
    pub replicas: u32,
    /// For each track, the number of these replicas that hold a version.
    pub held: [u32; MAX_TRACKS],
    /// For each track, the number of these replicas that lack an acknowledged write.
    pub stale: [u32; MAX_TRACKS],
    /// The number of keys whose versions are siblings.
    pub conflicts: u32,
}

impl Spot {
    fn of(status: &KeyStatus<'_, RingsideStore>, has_one_track: bool) -> Self {
        let mut spot = Self {
            turn: status.key().position() as f64 / FULL_TURN,
            key: status.key().clone(),
            replicas: if has_one_track { status.replicas().count() as u32 } else { 1 },
            held: [0; MAX_TRACKS],
            stale: [0; MAX_TRACKS],
            conflicts: status.has_siblings().into(),
        };
        for (place, (node, is_held)) in status.replicas().zip(status.are_held()).enumerate() {
            let track = if has_one_track { 0 } else { place };
            spot.held[track] += u32::from(is_held);
            spot.stale[track] += u32::from(status.debtors().any(|(debtor, _)| debtor == node));
        }
        spot
    }

    pub fn stale_count(&self) -> u32 {
        self.stale.iter().sum()
    }

    fn add(&mut self, other: Self) {
        let interest = |spot: &Self| (spot.conflicts > 0, spot.stale_count() > 0);
        if interest(&other) > interest(self) {
            self.key = other.key;
        }
        self.replicas += other.replicas;
        self.conflicts += other.conflicts;
        for track in 0..MAX_TRACKS {
            self.held[track] += other.held[track];
            self.stale[track] += other.stale[track];
        }
    }
}

/// The ten keys that have had the most requests.
#[derive(Clone, Debug, PartialEq)]
pub struct HotKeys {
    /// Each key with its turn.
    pub keys: Vec<(Key, f64)>,
    /// Their share of all requests of the run.
    pub share: f64,
}

/// The result of one pass over all keys.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Census {
    pub spots: Vec<Spot>,
    /// The width of a bin in turns, or `None` if each spot is one key.
    pub bin_width: Option<f64>,
    /// The N that the spots were counted for.
    pub n: usize,
    /// The number of keys that some replica holds.
    pub stored: u64,
    /// The number of stale replicas that have been stale for longer than the request timeout.
    pub overdue: u64,
    /// The number of keys whose versions are siblings.
    pub conflicts: u64,
    /// Whether a person may have written one of these keys.
    pub has_personal_conflict: bool,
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
    bins: Vec<Option<Spot>>,
    /// The keys with the most requests so far, the hottest first.
    hottest: Vec<(u32, Key)>,
    request_count: u64,
    /// The keys of the traffic that a person has written too.
    personal_keys: Vec<String>,
}

impl CensusPass {
    pub fn new(lab: &Lab) -> Self {
        let has_bins = lab.checker.metrics.monitor.oracle().used_key_count() > MAX_SINGLE_KEYS;
        Self {
            census: Census {
                bin_width: has_bins.then_some(1.0 / BINS as f64),
                n: lab.cluster().quorum().n().into(),
                ..Census::default()
            },
            next: 0,
            bins: vec![None; if has_bins { BINS } else { 0 }],
            hottest: Vec::new(),
            request_count: 0,
            personal_keys: traffic_keys_written_by_people(lab).map(str::to_owned).collect(),
        }
    }

    /// Counts up to `max_keys` further keys. Returns the census once all keys are counted, and begins a new pass.
    pub fn advance(&mut self, lab: &Lab, max_keys: usize) -> Option<Census> {
        if self.next == 0 || self.census.n != usize::from(lab.cluster().quorum().n()) {
            *self = Self::new(lab);
        }
        let oracle = lab.checker.metrics.monitor.oracle();
        let end = oracle.used_key_count().min(self.next.saturating_add(max_keys));
        for status in (self.next..end).filter_map(|index| oracle.key_status_at(index)) {
            self.count(lab, &status);
        }
        self.next = end;
        (end == oracle.used_key_count()).then(|| self.finish())
    }

    fn count(&mut self, lab: &Lab, status: &KeyStatus<'_, RingsideStore>) {
        let key = status.key();
        self.request_count += u64::from(status.asked());
        let rank = self.hottest.partition_point(|(asked, _)| *asked >= status.asked());
        if rank < HOT_KEY_COUNT {
            self.hottest.insert(rank, (status.asked(), key.clone()));
            self.hottest.truncate(HOT_KEY_COUNT);
        }
        let is_stored = status.is_held();
        if !is_stored && status.debtors().next().is_none() {
            return;
        }
        let spot = Spot::of(status, self.census.n > MAX_TRACKS);
        let census = &mut self.census;
        census.stored += u64::from(is_stored);
        census.overdue +=
            status.debtors().filter(|(_, since)| is_overdue(lab, *since)).count() as u64;
        census.conflicts += u64::from(spot.conflicts);
        census.has_personal_conflict |= spot.conflicts > 0
            && (Workload::key_number(key).is_none()
                || self.personal_keys.iter().any(|name| name == key.name()));
        let index = ((spot.turn * BINS as f64) as usize).min(BINS - 1);
        match self.bins.get_mut(index) {
            Some(Some(bin)) => bin.add(spot),
            Some(empty) => *empty = Some(Spot { turn: (index as f64 + 0.5) / BINS as f64, ..spot }),
            None => census.spots.push(spot),
        }
    }

    fn finish(&mut self) -> Census {
        let mut census = std::mem::take(&mut self.census);
        census.spots.extend(self.bins.drain(..).flatten());
        let hot_requests: u64 = self.hottest.iter().map(|(asked, _)| u64::from(*asked)).sum();
        let share = hot_requests as f64 / self.request_count.max(1) as f64;
        // Ten of twenty keys that are equally popular get half the requests too.
        let are_few = self.next >= 3 * HOT_KEY_COUNT;
        let with_turn = |(_, key): (u32, Key)| {
            let turn = key.position() as f64 / FULL_TURN;
            (key, turn)
        };
        census.hot = (are_few && share > 0.5)
            .then(|| HotKeys { keys: self.hottest.drain(..).map(with_turn).collect(), share });
        self.next = 0;
        census
    }
}
