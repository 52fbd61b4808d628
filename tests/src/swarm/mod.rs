//! The swarm test. Each seed determines a random cluster with its settings, workload and faults, which together are the
//! seed's *plan*. The test runs the plan, heals all faults, and waits for the cluster to converge.
//!
//! Like the model checker Stateright, the swarm checks three kinds of property:
//!
//! - *Always*: no journal entry may break a rule in [`rules`], and the checks in [`accounts`] (an audit of the
//!   metrics), [`checkers`], [`faults`], [`membership`], [`toggles`], [`tiny`], [`proofs`] (the tests of the model checker) and
//!   [`data_types`] must pass.
//! - *Eventually*: after the faults, the cluster must reach [`quiescence`], which means that all replicas agree and no
//!   repair is pending. Each hint must have come to one of the ends that [`hints`] allows. After a [`split`], that
//!   holds for each side.
//! - *Sometimes*: each rare situation (*case*) in [`sometimes`] must occur for at least one of many seeds. Otherwise
//!   the swarm covers less than it should.

pub mod accounts;
pub mod checkers;
mod commands;
mod data_type_reads;
pub mod data_types;
pub mod faults;
pub mod hints;
pub mod in_force;
pub mod membership;
pub mod plan;
pub mod proofs;
pub mod quiescence;
pub mod rules;
pub mod sometimes;
pub mod split;
pub mod tiny;
pub mod toggles;

use anyhow::{Context, Result, anyhow, ensure};
use ringside_lab::guarantees::Invariant;
use ringside_lab::{Command, Lab};
use ringside_sim::{Digest, Entry};
use ringside_store::{Duration, Instant};

use accounts::MetricsAudit;
use checkers::Checkers;
use hints::HintAudit;
use in_force::InForceCounts;
use plan::Plan;
use rules::Rules;
use sometimes::CaseCounts;
use split::Removals;

/// The virtual time in which a healed cluster must become quiescent.
const QUIESCENCE_TIMEOUT: Duration = Duration::from_secs(120);
/// The virtual time between two checks for quiescence.
const CHECK_PERIOD: Duration = Duration::from_secs(1);
/// The simulation advances in slices of about this many journal entries. The entries are checked after each slice.
const SLICE_ENTRIES: u64 = 4_096;
/// The slice size for the second run of a seed, which checks that the journal does not depend on the slice size.
const RERUN_SLICE_ENTRIES: u64 = 97;
/// One seed in this many is run a second time, with `RERUN_SLICE_ENTRIES`.
const RERUN_EVERY: u64 = 32;
/// The number of tiny runs for each seed with the slow checks.
const TINY_RUNS: u64 = 20;

/// The result of one seed.
#[derive(Clone, Debug)]
pub struct SeedReport {
    /// A description of the broken property, or `None` if all properties hold.
    pub failure: Option<String>,
    /// How often each rare case occurred.
    pub case_counts: CaseCounts,
    /// The guarantees that were in force during a change of membership with a fault.
    pub in_force_counts: InForceCounts,
    /// The guarantees that were in force after settings had changed.
    pub in_force_after_toggles: InForceCounts,
    /// The guarantees that were in force at the end of the tiny runs.
    pub in_force_in_tiny_runs: InForceCounts,
    /// The digest of the run's journal.
    pub digest: Digest,
    /// The number of events that the simulator took from its event queue.
    pub handled_events: u64,
}

/// Runs one seed, and passes each journal entry to `sink`. The checks in [`checkers`], [`tiny`], [`proofs`] and
/// [`data_types`] take as long as several runs, so they are made only if `includes_slow_checks` is true.
///
/// # Panics
///
/// Panics if a node or the simulator panics, which also counts as a failure.
pub fn run(seed: u64, includes_slow_checks: bool, sink: &mut dyn FnMut(&Entry)) -> SeedReport {
    let plan = Plan::draw(seed);
    let mut report = run_once(&plan, SLICE_ENTRIES, includes_slow_checks, sink);
    if seed.is_multiple_of(RERUN_EVERY) && report.failure.is_none() {
        let rerun = run_once(&plan, RERUN_SLICE_ENTRIES, false, &mut |_| {});
        let is_same_journal = rerun.digest == report.digest;
        let failure_text = || "the journal depends on the size of the steps of time".to_owned();
        report.failure = (!is_same_journal).then(failure_text);
    }
    if report.failure.is_none() {
        let result = membership::check(seed).map(|counts| report.in_force_counts = counts);
        report.failure = describe_failure(result);
    }
    if report.failure.is_none() {
        let result = toggles::check(seed).map(|counts| report.in_force_after_toggles = counts);
        report.failure = describe_failure(result);
    }
    if includes_slow_checks && report.failure.is_none() {
        let result = (0..TINY_RUNS).try_for_each(|index| {
            let counts = tiny::check(seed.wrapping_mul(TINY_RUNS).wrapping_add(index));
            counts.map(|counts| report.in_force_in_tiny_runs.add(&counts))
        });
        report.failure = describe_failure(result.context("in a tiny run"));
    }
    if includes_slow_checks && report.failure.is_none() {
        report.failure =
            describe_failure(check_model_checker_and_data_types(seed, &mut report.case_counts));
    }
    report
}

/// Tests the model checker and the data types. Both tests make their own runs from the seed.
fn check_model_checker_and_data_types(seed: u64, case_counts: &mut CaseCounts) -> Result<()> {
    // `proofs::check` returns the number of anomalies that both a random run and the model checker found.
    case_counts.count_confirmed(proofs::check(seed)?);
    data_types::check(Plan::draw(seed), seed, case_counts)
}

/// Runs a plan of one's own with ordinary keys, and then with counters and sets.
pub fn run_plan(plan: Plan) -> SeedReport {
    let mut report = run_once(&plan, SLICE_ENTRIES, true, &mut |_| {});
    if report.failure.is_none() {
        report.failure = describe_failure(data_types::check(plan, 0, &mut report.case_counts));
    }
    report
}

/// Formats an error with all its causes, or returns `None` if the check has passed.
fn describe_failure(result: Result<()>) -> Option<String> {
    result.err().map(|error| format!("{error:#}"))
}

/// Runs a plan once, in slices of `slice_entries` journal entries.
fn run_once(
    plan: &Plan,
    slice_entries: u64,
    includes_slow_checks: bool,
    sink: &mut dyn FnMut(&Entry),
) -> SeedReport {
    let mut run = SwarmRun {
        lab: Lab::open(plan.scenario.clone()).expect("every plan has a valid scenario"),
        rules: Rules::new(plan),
        metrics_audit: MetricsAudit::default(),
        hint_audit: HintAudit::default(),
        removals: Removals::default(),
        checkers: None,
        case_counts: CaseCounts::default(),
        sink,
        slice_entries,
    };
    run.checkers = includes_slow_checks.then(|| Checkers::new(&run.lab));
    let failure = describe_failure(run.run_plan(plan));
    let digest = run.lab.digest();
    let handled_events = run.lab.cluster().handled();
    SeedReport {
        failure,
        case_counts: run.case_counts,
        in_force_counts: InForceCounts::default(),
        in_force_after_toggles: InForceCounts::default(),
        in_force_in_tiny_runs: InForceCounts::default(),
        digest,
        handled_events,
    }
}

/// A run in progress, with its observers.
struct SwarmRun<'a> {
    lab: Lab,
    rules: Rules,
    metrics_audit: MetricsAudit,
    hint_audit: HintAudit,
    removals: Removals,
    checkers: Option<Checkers>,
    case_counts: CaseCounts,
    sink: &'a mut dyn FnMut(&Entry),
    slice_entries: u64,
}

impl SwarmRun<'_> {
    /// Applies the plan, heals the cluster, and waits until it is quiescent.
    fn run_plan(&mut self, plan: &Plan) -> Result<()> {
        for (at, command) in &plan.commands {
            self.advance(*at)?;
            self.execute(command.clone())?;
        }
        self.advance(plan.end)?;
        self.metrics_audit.check(&mut self.lab)?;
        if let Some(checkers) = self.checkers.take() {
            checkers.check(&mut self.lab)?;
        }
        let node_count = self.lab.cluster().nodes().count() as u16;
        for command in plan.healing_commands(node_count) {
            self.execute(command)?;
        }
        let deadline = plan.end + QUIESCENCE_TIMEOUT;
        let mut quiescence_result = Err(anyhow!("it was never checked"));
        while quiescence_result.is_err() && self.lab.now() < deadline {
            self.advance(self.lab.now() + CHECK_PERIOD)?;
            quiescence_result = self.check_quiescent();
        }
        quiescence_result
            .with_context(|| format!("not quiescent {QUIESCENCE_TIMEOUT} after healing"))?;
        self.rules.check_quiescent(self.lab.cluster())?;
        self.case_counts.count_redirected(self.hint_audit.check_quiescent(self.lab.cluster())?);
        self.metrics_audit.check(&mut self.lab)
    }

    fn check_quiescent(&mut self) -> Result<()> {
        if quiescence::check(self.lab.cluster(), &self.removals)?.is_none() {
            return accounts::check_quiescent(&self.lab);
        }
        // The metrics follow one ring, where the other side's writes stay in the backlog.
        let withheld = checkers::unguaranteed_invariants(&self.lab);
        for invariant in [Invariant::Overlap, Invariant::Durable, Invariant::Agreement] {
            ensure!(withheld.contains(&invariant), "{invariant:?} is given in a split cluster");
        }
        self.case_counts.split_runs += 1;
        Ok(())
    }

    /// Executes a command, and checks the resulting journal entries. The cluster may refuse a command that does not fit
    /// its current state. A refused command changes nothing, and does not fail the test.
    fn execute(&mut self, command: Command) -> Result<()> {
        let first_entry = self.lab.entries_written();
        let _ = self.lab.command(command);
        faults::check(&self.lab)?;
        let entries: Vec<Entry> =
            self.lab.journal(first_entry..self.lab.entries_written()).cloned().collect();
        entries.iter().try_for_each(|entry| self.observe(entry))
    }

    /// Runs until `until`, and checks each entry against the rules.
    fn advance(&mut self, until: Instant) -> Result<()> {
        loop {
            let mut entries = Vec::new();
            let has_reached_end = self
                .lab
                .advance_with(until, self.slice_entries, &mut |entry| entries.push(entry.clone()));
            entries.iter().try_for_each(|entry| self.observe(entry))?;
            if has_reached_end {
                return Ok(());
            }
        }
    }

    fn observe(&mut self, entry: &Entry) -> Result<()> {
        self.case_counts.observe(entry);
        self.metrics_audit.observe(entry);
        self.hint_audit.observe(entry);
        self.removals.observe(entry);
        if let Some(checkers) = &mut self.checkers {
            checkers.observe(entry);
        }
        (self.sink)(entry);
        self.rules.observe(entry).with_context(|| format!("entry {} at {}", entry.number, entry.at))
    }
}
