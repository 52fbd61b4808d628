//! Records the hazards of a run. A cause opens a hazard, and an observed fact closes it.
//!
//! The facts are *reviewed* around each command, and at the first entry of each [`REVIEW_PERIOD_US`]. The run stops
//! there, so the record does not depend on the steps in which it advances.

mod causes;
mod centres;
mod facts;
mod rings;
mod setup;

use std::sync::Arc;

use ringside_sim::{Cluster, NodeView};
use ringside_store::{HashTable, Instant, NodeId, RequestId};

pub use causes::{Cause, Hazard};
pub use centres::CentresGuarantee;
pub(crate) use centres::{guarantee_between_centres, needed_by_centre};
pub(crate) use facts::Facts;
pub use rings::MissedChange;
pub(crate) use rings::{MAX_LISTED, are_ranges_moving, is_change_stalled, missed_change};
pub(crate) use setup::Setup;

use super::metrics::MetricsObserver;
use causes::DiskContents;

const REVIEW_PERIOD_US: u64 = 200_000;

/// The time and the number of a journal entry.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Moment {
    pub(crate) at: Instant,
    pub(crate) entry: u64,
}

#[derive(Clone, Copy, Debug)]
struct OpenHazard {
    hazard: Hazard,
    /// The moment of its latest cause.
    caused: Moment,
    /// The number of keys, in the oracle's order, that were found safe since.
    safe_keys: usize,
}

/// A part of the run with one setup and one set of open hazards. It lasts until the next one begins.
#[derive(Debug)]
pub(crate) struct Period {
    pub(crate) start: Moment,
    pub(crate) setup: Arc<Setup>,
    pub(crate) hazards: Vec<Hazard>,
    /// The requests that began in an earlier period, and had not ended at the start.
    pub(crate) earlier_requests: Vec<RequestId>,
}

/// What the writes have taken from the wall clocks.
#[derive(Clone, Copy, Debug, Default)]
struct WrittenTimes {
    latest_timestamp: Instant,
    has_wrong_timestamps: bool,
    has_expiry: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Hazards {
    pub(crate) periods: Vec<Arc<Period>>,
    /// The periods in which requests have begun, after a review of their hazards, each with its first request's time.
    pub(crate) served: Vec<(Instant, Arc<Period>)>,
    /// The time of the first request since the last review.
    new_request_at: Option<Instant>,
    /// The open hazards, with the latest cause first, and a change of members last.
    open: Vec<OpenHazard>,
    /// The setup that was used last, and a newer one that nothing has used yet.
    used: Arc<Setup>,
    unused: Option<(Arc<Setup>, Moment)>,
    /// The requests in progress, each with the number of its first entry.
    requests: HashTable<RequestId, u64>,
    /// The unfinished work at the last review, each with an entry that was not after its start.
    work: HashTable<RequestId, u64>,
    /// The fewest replicas that a write was sure to reach, and the disks that were lost since.
    fewest_acks: Option<u16>,
    lost_disks: u16,
    /// The nodes that were removed at some time.
    removed_nodes: Vec<NodeId>,
    /// The nodes that `lost_disks` counts, until they return.
    counted_nodes: Vec<NodeId>,
    /// What was on the disk that was wiped last.
    wiped: DiskContents,
    /// Whether a key may have had concurrent versions when the setup last changed.
    may_have_siblings: bool,
    times: WrittenTimes,
    are_rings_changing: bool,
    last_cause_entry: u64,
    reviewed: Moment,
    now: Moment,
}

impl Hazards {
    pub(crate) fn begin(cluster: &Cluster) -> Self {
        let mut hazards = Self {
            periods: Vec::new(),
            served: Vec::new(),
            new_request_at: None,
            open: Vec::new(),
            used: Arc::new(Setup::new(cluster, cluster.quorum(), cluster.levels())),
            unused: None,
            requests: HashTable::default(),
            work: HashTable::default(),
            fewest_acks: None,
            lost_disks: 0,
            removed_nodes: Vec::new(),
            counted_nodes: Vec::new(),
            wiped: DiskContents::Nothing,
            may_have_siblings: true,
            times: WrittenTimes::default(),
            are_rings_changing: false,
            last_cause_entry: 0,
            reviewed: Moment::default(),
            now: Moment::default(),
        };
        hazards.begin_period();
        hazards
    }

    pub(crate) fn setup(&self) -> &Setup {
        self.unused.as_ref().map_or(&self.used, |(setup, _)| setup)
    }

    /// Lists the hazards that a request meets if it begins now under the setup of `facts`, the latest first.
    pub(crate) fn open_now(&self, facts: &Facts<'_>) -> Vec<Hazard> {
        let caused = self.now;
        let new = self.hazards_of_change(facts.setup).into_iter().rev();
        let new = new.map(|hazard| OpenHazard { hazard, caused, safe_keys: 0 });
        let all = new.chain(self.open.iter().copied());
        all.filter_map(|open| facts.first_unsafe_key(self, &open).and(Some(open.hazard))).collect()
    }

    /// Returns the time after which the run must be observed event by event.
    pub(crate) const fn unwatched_until(&self) -> Instant {
        if self.are_rings_changing { Instant::ZERO } else { self.end_of_review_period() }
    }

    const fn end_of_review_period(&self) -> Instant {
        Instant::from_us((self.reviewed.at.as_us() / REVIEW_PERIOD_US + 1) * REVIEW_PERIOD_US - 1)
    }

    /// Closes the hazards that are over, if a review is due.
    pub(crate) fn review(&mut self, cluster: &Cluster, keys: &MetricsObserver, at_command: bool) {
        let has_changed = self.last_cause_entry >= self.reviewed.entry
            || self.new_request_at.is_some()
            || cluster.now() > self.reviewed.at;
        if self.now.at <= self.end_of_review_period() && !(at_command && has_changed) {
            return;
        }
        self.now = Moment { at: cluster.now(), entry: cluster.journal().written() };
        let setup = Arc::clone(&self.used);
        let facts = Facts::new(cluster, keys, &setup, self);
        self.work = cluster.unfinished_work().map(|work| (work, self.start_of(work))).collect();
        if at_command && self.unused.is_some() {
            self.may_have_siblings =
                !self.work.is_empty() || facts.is_any_key_exposed(Hazard::OtherOrder);
        }
        let before = std::mem::take(&mut self.open);
        for open in &before {
            if let Some(safe_keys) = facts.first_unsafe_key(self, open) {
                self.open.push(OpenHazard { safe_keys, ..*open });
            } else if open.hazard == Hazard::BelowW {
                self.fewest_acks = self.fewest_acks.and(Some(setup.quorum.w()));
                self.lost_disks = 0;
                self.counted_nodes.clear();
            } else if open.hazard == Hazard::WrongTimestamps {
                self.times.has_wrong_timestamps = false;
            }
        }
        if self.open.len() < before.len() {
            self.begin_period();
        }
        if let Some((at, period)) = self.new_request_at.take().zip(self.periods.last())
            && self.served.last().is_none_or(|(_, last)| !Arc::ptr_eq(last, period))
        {
            self.served.push((at, Arc::clone(period)));
        }
        self.review_rings(cluster, facts.are_keys_moving());
        self.reviewed = self.now;
    }

    /// Returns an entry that was not after the start of some unfinished work.
    fn start_of(&self, work: RequestId) -> u64 {
        self.requests.get(&work).or(self.work.get(&work)).copied().unwrap_or(self.reviewed.entry)
    }

    fn review_rings(&mut self, cluster: &Cluster, are_keys_moving: bool) {
        let ring = cluster.ring().nodes();
        let may_have_other_ring = |view: NodeView<'_>| match view.node {
            Some(node) => node.ring().nodes() != ring,
            None => self.are_rings_changing && ring.contains(&view.id),
        };
        self.are_rings_changing = are_keys_moving || cluster.nodes().any(may_have_other_ring);
        if rings::is_split(cluster, &self.removed_nodes) {
            self.keep_open(Hazard::Split);
        }
        // Streaming relies on W replicas having each write.
        let is_safe = cluster.settings().streaming.on && !self.is_open(Hazard::BelowW);
        if are_keys_moving && !is_safe && self.is_open(Hazard::UnstableReads(Cause::Members)) {
            self.open(Hazard::FewReplicas(Cause::Members));
        }
        let setup = Setup::new(cluster, cluster.quorum(), cluster.levels());
        let replicas = cluster.ring().preference_list(0, setup.quorum.n());
        self.fewest_acks = self.fewest_acks.min(Some(replicas.len() as u16));
        if setup.replicas != self.used.replicas {
            self.change_setup(setup);
        }
    }

    fn change_setup(&mut self, setup: Setup) {
        let moves_keys = setup.replicas != self.used.replicas;
        self.unused = Some((Arc::new(setup), self.now));
        if moves_keys {
            self.use_setup();
        }
    }

    fn use_setup(&mut self) {
        let Some((setup, since)) = self.unused.take() else { return };
        let hazards = self.hazards_of_change(&setup);
        self.used = setup;
        self.open.iter_mut().for_each(|open| open.safe_keys = 0);
        self.begin_period();
        for hazard in hazards {
            self.open_since(hazard, since);
        }
    }

    fn is_open(&self, hazard: Hazard) -> bool {
        self.open.iter().any(|open| open.hazard == hazard)
    }

    fn open(&mut self, hazard: Hazard) {
        self.open_since(hazard, self.now);
    }

    /// Opens a hazard unless it is open already. An open hazard keeps the moment of its cause.
    fn keep_open(&mut self, hazard: Hazard) {
        if !self.is_open(hazard) {
            self.open(hazard);
        }
    }

    fn open_since(&mut self, hazard: Hazard, caused: Moment) {
        if let Hazard::FewReplicas(cause) = hazard {
            self.open_since(Hazard::BelowW, caused);
            self.open_since(Hazard::UnstableReads(cause), caused);
        }
        let is_new = !self.is_open(hazard);
        self.open.retain(|open| open.hazard != hazard);
        // Other causes, such as a removal, change the members too, and are the better reason.
        let is_of_members = matches!(
            hazard,
            Hazard::FewReplicas(Cause::Members) | Hazard::UnstableReads(Cause::Members)
        );
        let index = if is_of_members { self.open.len() } else { 0 };
        self.open.insert(index, OpenHazard { hazard, caused, safe_keys: 0 });
        self.last_cause_entry = self.now.entry;
        if is_new {
            self.begin_period();
        }
    }

    fn begin_period(&mut self) {
        let earlier = self.requests.iter().filter(|(_, began)| **began < self.now.entry);
        self.periods.push(Arc::new(Period {
            start: self.now,
            setup: Arc::clone(&self.used),
            hazards: self.open.iter().map(|open| open.hazard).collect(),
            earlier_requests: earlier.map(|(request, _)| *request).collect(),
        }));
    }
}
