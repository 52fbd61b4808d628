//! A run with its checker and observers. This is the interface that the app and the command line use.

use std::ops::Range;

use ringside_sim::{Cluster, Digest, Entry, EntryKind, InFlight, Observation, ObservationKind};
use ringside_store::{Instant, Key, RequestId, Token};

use crate::faults::ActiveFaults;
use crate::observers::hazards::Hazards;
use crate::observers::metrics::{KEPT_SECONDS, Summary};
use crate::observers::ring::Shares;
use crate::observers::{Anomaly, Interest, Mark, Observers, RunChecker};
use crate::run::{CommandError, LinkError, Refusal, Run};
use crate::scenario::Command;
use crate::scenario::ScenarioError;
use crate::scenario::{LatencyModel, Legs, Scenario, Service, Workload};

/// The maximum number of journal entries that the cluster writes before the observers read them. With smaller slices,
/// the cluster and the observers push each other out of the processor's cache. With larger slices, the entries do.
const ENTRIES_PER_SLICE: u64 = 8_192;
/// The number of journal entries that are kept if the run's [`Interest`] asks for details. Otherwise none are kept.
pub(crate) const JOURNAL_CAPACITY: u64 = 20_000;
/// The number of journal entries that a checkpoint keeps. A few are enough, because a run that continues from the
/// checkpoint fills its journal again.
const CHECKPOINT_JOURNAL_CAPACITY: u64 = 1_000;
/// [`Lab::step`] gives up after this many timers per node have fired without any effect. For scale: a node's timer for
/// hint delivery fires once a second, so that timer alone reaches the limit in a minute.
const IDLE_TIMERS_PER_NODE: u64 = 60;

/// A run with its checker and observers. A run is a scenario with its seed, and the commands given to it.
///
/// The same scenario, seed and commands give the same journal, whichever observers are on and however the time is
/// divided into steps.
#[derive(Clone, Debug)]
pub struct Lab {
    pub(crate) run: Run,
    /// Measures the run and finds its anomalies. It is always on.
    pub(crate) checker: RunChecker,
    /// The observers that collect details for the app's views. They are on only if `interest` asks for details.
    pub(crate) observers: Observers,
    pub(crate) hazards: Hazards,
    /// The fraction of the ring that each node owns.
    pub(crate) shares: Shares,
    /// The number of journal entries that the checker and the observers have read.
    observed_entry_count: u64,
    /// How much detail the caller wants to have recorded.
    interest: Interest,
}

impl Lab {
    /// Opens a run at time zero.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn open(scenario: Scenario) -> Result<Self, ScenarioError> {
        Run::open(scenario).map(Self::with_observers)
    }

    /// Like [`Self::open`], for a scenario that is known to be valid. The app's first screen opens no others, so it
    /// need not load the checks.
    ///
    /// # Errors
    ///
    /// Finds only some of the faults of an invalid scenario.
    pub fn open_valid(scenario: Scenario) -> Result<Self, ScenarioError> {
        Run::open_valid(scenario).map(Self::with_observers)
    }

    /// Opens the run that a shared link encodes, at time zero. Also returns the virtual time at which the link was
    /// made. Advancing to that time replays all of the link's commands.
    ///
    /// # Errors
    ///
    /// Fails if the link is damaged, has an unsupported format, or contains an invalid run.
    pub fn open_link(link: &str) -> Result<(Self, Instant), LinkError> {
        Run::open_link(link).map(|(run, moment)| (Self::with_observers(run), moment))
    }

    /// Attaches the checker and the observers to a run at time zero.
    fn with_observers(mut run: Run) -> Self {
        // Make the cluster report observations: facts that the observers need, but that are not in the journal.
        run.cluster.watch();
        run.cluster.keep_gauges(KEPT_SECONDS);
        let cluster = &run.cluster;
        Self {
            checker: RunChecker::begin(cluster, &run.scenario),
            observers: Observers::begin(cluster),
            hazards: Hazards::begin(cluster),
            shares: Shares::of(cluster.ring(), cluster.quorum().n()),
            run,
            observed_entry_count: 0,
            interest: Interest::default(),
        }
    }

    /// Records only as much detail as `interest` asks for, which saves time and memory. Call this before the run
    /// begins.
    #[must_use]
    pub fn for_interest(mut self, interest: Interest) -> Self {
        self.interest = interest;
        if interest == Interest::Operations {
            self.run.cluster.journal_mut().store_only_operations();
        }
        self
    }

    /// Returns a new run of `scenario` at time zero, which will replay this run's user commands.
    ///
    /// `scenario` may differ from the current scenario only in ways that [do not affect the
    /// run](Scenario::has_same_run), such as its SLOs.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid field of the scenario.
    pub fn restart_with_scenario(&self, scenario: Scenario) -> Result<Self, ScenarioError> {
        Self::open(scenario).map(|lab| lab.with_commands_of(self))
    }

    /// Encodes the run up to now as the text of a link.
    ///
    /// Commands that are due at this instant are executed first, so that the link identifies one exact state.
    pub fn link(&mut self) -> String {
        self.advance_to(self.now());
        self.run.link().pack()
    }

    /// Like [`Lab::link`], but fails if the link is too long, and does not advance the run. If the run was stopped
    /// between two events of one instant, the link opens at the end of that instant.
    ///
    /// # Errors
    ///
    /// Fails if the run is too long for a link.
    pub fn link_to_now(&self) -> Result<String, LinkError> {
        self.run.link().try_pack()
    }

    /// Encodes the whole run as the text of a link, including the commands that lie in the future after a rewind. The
    /// link opens at the time `furthest`, or at the time of the last command if that is later. The run does not
    /// advance.
    ///
    /// # Errors
    ///
    /// Fails if the run is too long for a link.
    pub fn whole_link(&self, furthest: Instant) -> Result<String, LinkError> {
        self.run.link_with_future_commands(furthest).try_pack()
    }

    /// Returns the scenario of the run.
    pub const fn scenario(&self) -> &Scenario {
        &self.run.scenario
    }

    /// Returns the latency model between nodes.
    pub const fn latency(&self) -> &LatencyModel {
        &self.run.latency
    }

    /// Returns the delays of the four legs: a write, its acknowledgement, a read and its answer. Returns `None` if
    /// these messages use the general latency model.
    pub const fn legs(&self) -> Option<&Legs> {
        self.run.legs.as_ref()
    }

    /// Returns the workload's settings, even while the workload is off.
    pub const fn workload(&self) -> &Workload {
        &self.run.workload
    }

    /// Returns how long a node takes to handle a message, and how many messages it can queue.
    pub const fn service(&self) -> &Service {
        &self.run.service
    }

    /// Returns the cluster.
    pub const fn cluster(&self) -> &Cluster {
        &self.run.cluster
    }

    /// Returns the faults that hold now.
    pub fn faults(&self) -> &ActiveFaults {
        &self.checker.metrics.faults
    }

    /// Returns the key of this name, with its position on this run's ring.
    pub fn key(&self, name: &str) -> Key {
        self.run.cluster.key(name)
    }

    /// Returns the virtual time.
    pub const fn now(&self) -> Instant {
        self.run.now()
    }

    /// Returns the digest of the journal.
    pub fn digest(&self) -> Digest {
        self.run.cluster.journal().digest()
    }

    /// Returns the summary statistics of the run so far.
    pub const fn summary(&self) -> &Summary {
        &self.checker.summary
    }

    /// Returns the user's commands up to now, each with its time.
    pub fn commands(&self) -> &[(Instant, Command)] {
        self.run.executed_commands()
    }

    /// Returns the scheduled commands that have been refused so far, oldest first.
    pub fn refusals(&self) -> &[Refusal] {
        self.run.schedule.refusals()
    }

    /// Returns a scenario that reproduces the current state: the run's scenario with the user's commands added to its
    /// schedule.
    pub fn to_scenario(&self) -> Scenario {
        self.run.to_scenario(self.commands(), self.now())
    }

    /// Runs until `until`, including the events that are due at `until`.
    pub fn advance_to(&mut self, until: Instant) {
        while !self.advance(until, u64::MAX) {}
    }

    /// Runs until `until`, but stops once about `max_entries` journal entries are written. Returns `true` if it
    /// reached `until`.
    pub fn advance(&mut self, until: Instant, max_entries: u64) -> bool {
        self.advance_with(until, max_entries, &mut |_| {})
    }

    /// Like [`Lab::advance`], but also passes every journal entry to `sink`.
    pub fn advance_with(
        &mut self,
        until: Instant,
        max_entries: u64,
        sink: &mut dyn FnMut(&Entry),
    ) -> bool {
        let entry_limit = self.entries_written().saturating_add(max_entries);
        loop {
            let command_at = self.run.next_command_time();
            let written = self.entries_written();
            if written >= entry_limit {
                return false;
            }
            let target = command_at.map_or(until, |at| at.min(until));
            let has_reached_target =
                self.advance_cluster(target, ENTRIES_PER_SLICE.min(entry_limit - written));
            self.observe(sink);
            if !has_reached_target {
                continue;
            }
            if command_at.is_none_or(|at| at > until) {
                return true;
            }
            self.execute_next_command(sink);
        }
    }

    /// Executes the next event or command, and advances the virtual time to it. Returns `false` if there is nothing to
    /// execute. Also gives up and returns `false` after many timers have fired without any effect, although the virtual
    /// time has then advanced.
    pub fn step(&mut self) -> bool {
        let cluster = &self.run.cluster;
        let max_idle_timers = IDLE_TIMERS_PER_NODE * cluster.nodes().count() as u64;
        let stepped = if let Some(at) = self.run.next_command_time() {
            // If the cluster has no event before the next command, go to that command and execute it.
            if !self.run.cluster.step(at) {
                self.run.cluster.advance(at, u64::MAX);
                self.observe(&mut |_| {});
                self.execute_next_command(&mut |_| {});
            }
            true
        } else {
            self.run.cluster.step_within(Instant::from_us(u64::MAX), max_idle_timers)
        };
        self.observe(&mut |_| {});
        stepped
    }

    /// Executes a command now, after all events that are due at this instant. Returns the request ID if the command is
    /// a put, get or delete.
    ///
    /// Future commands that were waiting to be replayed from a link are discarded.
    ///
    /// # Errors
    ///
    /// Fails if a value is invalid or the cluster's state does not allow the command. The command then has no effect,
    /// and does not appear in links.
    pub fn command(&mut self, command: Command) -> Result<Option<RequestId>, CommandError> {
        self.advance_to(self.now());
        command.check(self.run.cluster.nodes().count() as u16)?;
        self.scenario().check_type(&command)?;
        self.review_hazards(true);
        let request = self.run.execute(&command)?;
        self.run.add_command(command);
        self.observe(&mut |_| {});
        self.review_hazards(true);
        Ok(request)
    }

    /// Lists the journal entries whose numbers are in this range, oldest first. Only about the latest 20,000 are kept.
    pub fn journal(&self, numbers: Range<u64>) -> impl DoubleEndedIterator<Item = &Entry> {
        self.run.cluster.journal().range(numbers)
    }

    /// Returns the number of the entry from which to look for those of a request. Most of the journal is older.
    pub(crate) fn first_entry_of(&self, request: RequestId) -> u64 {
        self.observers.operation_log.get(request).map_or(0, |record| record.invoked.number)
    }

    /// Lists the journal entries of the latest 20,000 interventions, oldest first. An intervention is a change to the
    /// cluster from outside, such as a crash or a new setting.
    pub fn interventions(&self) -> impl DoubleEndedIterator<Item = &Entry> {
        self.observers.interventions.iter()
    }

    /// Lists the anomalies of a recent operation.
    pub fn anomalies(&self, request: RequestId) -> &[Anomaly] {
        self.checker.anomalies.for_request(request)
    }

    /// Whether an operation or a background task is still waiting for answers, or has messages in flight.
    pub fn is_under_way(&self, request: RequestId) -> bool {
        self.run.cluster.deadline(request).is_some()
                // A held message stays where it is until a command releases it, so it does not count.
                || self.in_flight().any(|message| message.request == request && message.held.is_none())
    }

    /// Lists the messages that are in flight or held, in no particular order.
    pub fn in_flight(&self) -> impl Iterator<Item = InFlight> {
        self.run.cluster.in_flight()
    }

    /// Returns the ring's tokens, clockwise. A token's position divided by 2^64 is its place as a fraction of the
    /// circle.
    pub fn tokens(&self) -> &[Token] {
        self.run.cluster.ring().tokens()
    }

    /// Returns the number of journal entries that have been written.
    pub const fn entries_written(&self) -> u64 {
        self.run.cluster.journal().written()
    }

    /// Removes and returns the marks that were made since the last call, oldest first. A mark is a notable event that
    /// the timeline shows, such as a fault or a stale read. Of more than 10,000 marks, the oldest may have been
    /// dropped.
    pub fn take_marks(&mut self) -> Vec<Mark> {
        self.checker.take_marks()
    }

    /// Returns the same run at time zero. The user's commands will be replayed as it advances.
    #[must_use]
    pub fn at_start(&self) -> Self {
        // The scenario was valid when this run was opened, so the fallback is never used.
        let start = Self::open_valid(self.run.scenario.clone()).unwrap_or_else(|_| self.clone());
        start.with_commands_of(self).for_interest(self.interest)
    }

    /// Returns a checkpoint: a clone from which the run can continue. The clone keeps only the latest journal entries.
    pub(crate) fn checkpoint(&mut self) -> Self {
        let first_entry = self.entries_written().saturating_sub(CHECKPOINT_JOURNAL_CAPACITY);
        Self {
            run: self.run.clone_with_journal_from(first_entry),
            checker: self.checker.clone_for_checkpoint(),
            observers: self.observers.clone_for_checkpoint(),
            hazards: self.hazards.clone(),
            shares: self.shares.clone(),
            observed_entry_count: self.observed_entry_count,
            interest: self.interest,
        }
    }

    /// Replaces this run's user commands with those of `other`, so that this run replays them as it advances. Both runs
    /// must have had the same commands up to this run's current time.
    #[must_use]
    pub fn with_commands_of(mut self, other: &Self) -> Self {
        self.run.set_commands(other.run.all_commands().to_vec());
        // If `other` records how strongly one node suspects another (phi), record the same pair in this run.
        self.watch_phi(other.watched_phi());
        self
    }

    /// Executes the next command that is scheduled or waiting to be replayed.
    fn execute_next_command(&mut self, sink: &mut dyn FnMut(&Entry)) {
        self.review_hazards(true);
        self.run.execute_next();
        self.observe(sink);
        self.review_hazards(true);
    }

    /// Advances the cluster, but stops where the observer of hazards must see it. Returns whether it reached `target`.
    fn advance_cluster(&mut self, target: Instant, max_entries: u64) -> bool {
        let stop =
            if self.interest.has_details() { self.hazards.unwatched_until() } else { target };
        let cluster = &mut self.run.cluster;
        cluster.advance(target.min(stop), max_entries)
            && (target <= stop || cluster.advance(target, 1))
    }

    fn review_hazards(&mut self, is_at_command: bool) {
        let own_quorum = self.run.own_quorum.take();
        if self.interest.has_details() {
            if let Some((operation, size)) = own_quorum {
                self.hazards.on_own_quorum(operation, size);
            }
            self.hazards.review(&self.run.cluster, &self.checker.metrics, is_at_command);
        }
    }

    /// Passes the new journal entries and observations to the checker and the observers, and drops old entries. An
    /// observation is a fact from the simulator that is not in the journal.
    fn observe(&mut self, sink: &mut dyn FnMut(&Entry)) {
        // Take the journal out of the run, so that the observers can be mutated while the journal is borrowed.
        let mut journal = std::mem::take(self.run.cluster.journal_mut());
        let reads_without_write = self.run.cluster.reads_without_write().to_vec();
        let mut observations = self.run.cluster.take_observations().into_iter();
        let has_details = self.interest.has_details();
        for entry in journal.since(self.observed_entry_count) {
            // Record the observations that were made before this entry. `observation.before` is the number of the
            // entry that follows the observation.
            let is_earlier = |observation: &Observation| observation.before <= entry.number;
            while observations.as_slice().first().is_some_and(is_earlier) {
                observations
                    .next()
                    .into_iter()
                    .for_each(|observation| self.record_observation(observation));
            }
            if let EntryKind::Returned { request, outcome } = &entry.kind
                && outcome.is_ok()
                && self.run.cluster.is_preload(*request)
            {
                self.checker.summary.end_preload(*request);
            }
            self.checker.on_entry(entry);
            if has_details {
                self.observers.observe(entry, &self.checker.anomalies);
                let phases = &mut self.observers.phases;
                match entry.kind {
                    EntryKind::Intervention(_) => {
                        phases.on_intervention(entry, &self.checker);
                    }
                    EntryKind::Returned { .. } => {
                        phases.on_return(entry, &self.checker, &reads_without_write);
                    }
                    _ => {}
                }
                self.hazards.on_entry(entry, &self.run.cluster);
            }
            sink(entry);
        }
        observations.for_each(|observation| self.record_observation(observation));
        self.checker.advance_to(self.run.now(), &journal);
        self.checker.summary.skipped_writes = self.run.cluster.skipped_writes();
        self.observed_entry_count = journal.written();
        let capacity = if has_details { JOURNAL_CAPACITY } else { 0 };
        journal.forget_before(self.observed_entry_count.saturating_sub(capacity));
        *self.run.cluster.journal_mut() = journal;
        self.review_hazards(false);
        self.shares.recompute_if_changed(self.run.cluster.ring(), self.run.cluster.quorum().n());
    }

    /// Passes an observation to the checker, and to the observers if they are on.
    fn record_observation(&mut self, observation: Observation) {
        if self.interest.has_details() {
            self.observers.record(&observation);
            self.hazards.on_observation(&observation.kind, &self.checker.metrics);
        }
        let is_new_ring = matches!(observation.kind, ObservationKind::Ring { .. });
        self.checker.on_observation(observation);
        if is_new_ring {
            self.observers.phases.count_faults(&self.checker.metrics.faults);
        }
    }
}
