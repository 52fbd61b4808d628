//! The table: its settings, its rows and columns, and the cells that have been measured.

use std::cmp::Reverse;

use ringside_lab::format::{
    configured_duration, configured_duration_ms, indicator_name, indicator_value, percent, rounded,
    thousands,
};
use ringside_lab::present::usual_traffic;
use ringside_lab::scenario::{Event, MAX_DURATION, Tokens, Workload};
use ringside_lab::views::staleness::{assumes_coordinator, model_coordinator};
use ringside_lab::{Command, Scenario, ScenarioError};
use ringside_language::text;
use ringside_sim::CoordinatorChoice;
use ringside_sorted::sort_by_key;
use ringside_store::{Duration, Levels, Operation};
use serde::{Deserialize, Serialize};

use super::victim::{self, Victim};
use super::{Cell, Column, Harm, QuorumChoice, Situation, Survival};

/// The least length of a phase, in seconds and in request timeouts.
const PHASE_SECONDS: u64 = 10;
const PHASE_TIMEOUTS: u64 = 4;
/// The least and the most seconds of traffic before the first phase.
const WARM_UP_SECONDS: [u64; 2] = [5, 600];
/// The reads from which a coordinator has measured its peers well enough to speculate.
const WARM_UP_READS: f64 = 30.0;

/// The row and the column of a cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// The row.
    pub choice: QuorumChoice,
    /// The column.
    pub situation: Situation,
}

/// The choices of R and W for one cluster, as far as they have been measured.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Table {
    /// The settings, with the present choice.
    scenario: Scenario,
    present: QuorumChoice,
    victims: Vec<Victim>,
    /// The columns with the victims of the present choice.
    columns: Vec<Column>,
    cells: Vec<(Place, Cell)>,
    /// Whether the other SLOs are left out, as in [`Self::with_replica_coordinators`].
    pub(super) tests_only_staleness: bool,
}

impl Table {
    /// Creates an empty table for the settings that
    /// [`scenario_under_traffic`](ringside_lab::present::scenario_under_traffic) gives.
    ///
    /// # Errors
    ///
    /// Fails if no run can start with these settings.
    pub fn new(mut scenario: Scenario) -> Result<Self, ScenarioError> {
        // A request of the schedule would be caught by the fault, and count as traffic.
        scenario.events.retain(|event| matches!(event.command, Command::Preload { .. }));
        if scenario.check().is_err() {
            // Nodes have joined or left since their names and positions were chosen.
            scenario.names.nodes.clear();
            scenario.reshape(scenario.shape());
        }
        if scenario.check().is_err() {
            scenario.replace_tokens(Tokens::evenly_spaced(scenario.cluster.nodes));
        }
        scenario.clients.first_node = None;
        let victims = Victim::list(&scenario)?;
        let present = QuorumChoice {
            quorum: scenario.cluster.quorum_in_force()?,
            levels: scenario.cluster.levels(),
        };
        let mut table = Self {
            scenario,
            present,
            victims,
            columns: Vec::new(),
            cells: Vec::new(),
            tests_only_staleness: false,
        };
        table.set_present(present);
        Ok(table)
    }

    /// Whether two scenarios give the same cells. They may differ in R and W.
    pub fn has_same_cells(one: &Scenario, other: &Scenario) -> bool {
        let [one, other] = [one, other].map(|scenario| {
            let mut scenario = scenario.clone();
            scenario.title.clear();
            scenario.description.clear();
            scenario.duration = Duration::ZERO;
            scenario.events.retain(|event| matches!(event.command, Command::Preload { .. }));
            scenario.clients.first_node = None;
            scenario.cluster.r = 1;
            scenario.cluster.w = 1;
            scenario.cluster.read_level = None;
            scenario.cluster.write_level = None;
            scenario
        });
        one == other
    }

    /// Returns the settings, with the present choice.
    pub const fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the table that must confirm a tick on staleness, if the coordinators are only assumed for a latency file.
    pub(super) fn with_replica_coordinators(&self) -> Option<Self> {
        let Scenario { cluster, network, .. } = &self.scenario;
        let coordinator =
            model_coordinator(cluster.coordinator, cluster.nodes, self.present.quorum.n());
        assumes_coordinator(network.legs.as_ref(), coordinator).then(|| {
            let mut table = Self { cells: Vec::new(), tests_only_staleness: true, ..self.clone() };
            table.scenario.cluster.coordinator = CoordinatorChoice::Replica;
            table
        })
    }

    /// Returns the choice that is in force.
    pub const fn present(&self) -> QuorumChoice {
        self.present
    }

    /// Notes that another choice is in force. The measured cells stay.
    pub fn set_present(&mut self, mut choice: QuorumChoice) {
        if self
            .scenario
            .cluster
            .placement
            .as_ref()
            .is_none_or(|placement| placement.replicas.len() == 1)
        {
            // In one data centre, a level only stands for its number.
            choice.levels = Levels::default();
        }
        choice.apply_to(&mut self.scenario);
        self.present = choice;
        self.update_columns();
    }

    fn update_columns(&mut self) {
        let situations = [Situation::Healthy].into_iter().chain(Situation::FAULTS);
        self.columns = situations
            .filter_map(|situation| {
                self.column_of(Place { choice: self.present, situation }).cloned()
            })
            .collect();
    }

    /// Returns the column of a cell, with the nodes whose fault has hurt its row most. Until the cell is measured, these
    /// are the ring's worst.
    pub fn column_of(&self, place: Place) -> Option<&Column> {
        let measured =
            self.cell(place.choice, place.situation).and_then(|cell| cell.column.as_ref());
        measured.or_else(|| Some(&self.by_harm(place).first()?.column))
    }

    /// Lists the victims of a cell's fault: first the one without which the most requests lose their quorum.
    fn by_harm(&self, place: Place) -> Vec<&Victim> {
        let victims =
            self.victims.iter().filter(|victim| victim.column.situation == place.situation);
        let mut harms: Vec<_> =
            victims.map(|victim| (victim, victim.harm(&self.scenario, place.choice))).collect();
        sort_by_key(&mut harms, |(_, harm)| Reverse(*harm));
        harms.into_iter().map(|(victim, _)| victim).collect()
    }

    /// Lists all victims of a cell's fault, beginning with the ring's worst.
    pub(super) fn victims_of(&self, place: Place) -> Vec<Column> {
        let listed = self.by_harm(place).into_iter().map(|victim| victim.column.clone());
        victim::with_all_pairs(&self.scenario, listed.collect())
    }

    /// Returns the largest share of one kind of request that a victim leaves without its quorum, or `None` if fallbacks
    /// may stand in.
    pub(super) fn share_without_quorum(&self, place: Place, operation: Operation) -> Option<f64> {
        if self.scenario.store.uses_fallbacks() {
            return None;
        }
        let victims = self.by_harm(place).into_iter();
        victims
            .map(|victim| victim.lost_share(&self.scenario, place.choice, operation))
            .reduce(f64::max)
    }

    /// Names the nodes that a column's fault hits, if they are the same in all rows.
    pub fn subject(&self, column: &Column) -> String {
        let is_same =
            |choice| self.column_of(Place { choice, situation: column.situation }) == Some(column);
        if self.choices().into_iter().all(is_same) {
            column.subject()
        } else {
            text!("worst case").to_owned()
        }
    }

    /// Lists the rows.
    pub fn choices(&self) -> Vec<QuorumChoice> {
        self.present.rows(self.scenario.cluster.placement.as_ref())
    }

    /// Lists the columns, beginning with the healthy cluster.
    pub fn columns(&self) -> &[Column] {
        &self.columns
    }

    /// Returns a cell, once it has been measured.
    pub fn cell(&self, choice: QuorumChoice, situation: Situation) -> Option<&Cell> {
        let place = Place { choice, situation };
        self.cells.iter().find(|(other, _)| *other == place).map(|(_, cell)| cell)
    }

    /// Stores a measured cell.
    pub fn insert(&mut self, place: Place, cell: Cell) {
        self.cells.push((place, cell));
        let healthy = self.cell(place.choice, Situation::Healthy);
        if let Some(lost_writes) = healthy.and_then(Cell::lost_writes).cloned() {
            for (other, cell) in &mut self.cells {
                if other.choice == place.choice && other.situation != Situation::Healthy {
                    cell.inherit_lost_writes(&lost_writes);
                }
            }
        }
        self.update_columns();
    }

    /// Lists the cells that are missing: those of the present row, and then the others column by column.
    pub fn unmeasured(&self) -> Vec<Place> {
        let choices = self.choices();
        let places = self.columns.iter().flat_map(|column| {
            choices.iter().map(|choice| Place { choice: *choice, situation: column.situation })
        });
        let missing = places.filter(|place| self.cell(place.choice, place.situation).is_none());
        let (first, others): (Vec<_>, Vec<_>) =
            missing.partition(|place| place.choice == self.present);
        [first, others].concat()
    }

    /// Returns the length of the fault, of the recovery, and of a healthy run.
    pub fn phase_length(&self) -> Duration {
        let timeouts_us = self.scenario.cluster.request_timeout.as_us() * PHASE_TIMEOUTS;
        let length_us = timeouts_us.min(MAX_DURATION.as_us() / 3);
        Duration::from_secs(length_us.div_ceil(1_000_000).max(PHASE_SECONDS))
    }

    /// Returns the time for which traffic runs before the first phase, so that keys exist and coordinators know their peers.
    pub fn warm_up(&self) -> Duration {
        let Scenario { cluster, workload, store, .. } = &self.scenario;
        let reads =
            store.quorum.speculation.map_or(0.0, |_| WARM_UP_READS * f64::from(cluster.nodes));
        let seconds = (reads / (workload.rate * workload.read_share.max(0.01))).ceil() as u64;
        Duration::from_secs(seconds.clamp(WARM_UP_SECONDS[0], WARM_UP_SECONDS[1]))
    }

    /// Returns the scenario of a cell's first run.
    ///
    /// # Panics
    ///
    /// Panics if the table has no such column.
    pub fn scenario_of(&self, place: Place) -> Scenario {
        let column = self.column_of(place).expect("the table has the column");
        let mut scenario = self.scenario_with(place.choice, column);
        let cell = self.cell(place.choice, place.situation);
        if cell.is_some_and(|cell| cell.has_replica_coordinators) {
            scenario.cluster.coordinator = CoordinatorChoice::Replica;
        }
        scenario
    }

    /// Returns the scenario of the first run of a choice against a victim.
    pub(super) fn scenario_with(&self, choice: QuorumChoice, column: &Column) -> Scenario {
        let warm_up = self.warm_up();
        let length = self.phase_length();
        let mut scenario = self.scenario.clone();
        choice.apply_to(&mut scenario);
        scenario.title = format!("{}: {}", choice.label(), column.title());
        scenario.description.clear();
        let first_end = Duration::from_us(warm_up.as_us() + length.as_us());
        scenario.duration = first_end;
        if scenario.cluster.coordinator == CoordinatorChoice::Fixed {
            let victims = self.by_harm(Place { choice, situation: Situation::Node });
            let worst_node = victims.first().map(|victim| victim.column.nodes[0]);
            scenario.clients.first_node = column.nodes.first().copied().or(worst_node);
        }
        if column.situation != Situation::Healthy {
            scenario.duration += length;
        }
        for (at, commands) in [warm_up, first_end].into_iter().zip(column.commands()) {
            scenario.events.extend(commands.into_iter().map(|command| Event { at, command }));
        }
        scenario
    }

    /// Says which traffic the runs have.
    pub fn describe_traffic(&self) -> String {
        let traffic = &self.scenario.workload;
        let rate = if traffic.rate < 1e3 {
            rounded(traffic.rate, 3)
        } else {
            thousands(traffic.rate as u64)
        };
        let reads = percent(traffic.read_share);
        if *traffic == (Workload { on: true, ..usual_traffic() }) {
            text!("Measured with the app’s traffic: {rate} requests/s, {reads} reads.")
        } else {
            text!("Measured with this run’s traffic: {rate} requests/s, {reads} reads.")
        }
    }

    /// Says what the answer assumes and leaves out.
    pub fn describe_conditions(&self, survival: Survival) -> String {
        let mut sentences = Vec::new();
        let has_convergence =
            self.scenario.slo_limits().iter().any(|(sli, _)| Harm::of(*sli) == Harm::Convergence);
        if has_convergence
            && self.columns[1..].iter().any(|column| survival.includes(column.situation))
        {
            sentences.push(text!("Convergence counts only in Healthy.").to_owned());
        }
        if self.scenario.shape().centres > 1 {
            sentences.push(match self.scenario.clients.centre {
                Some(centre) => text!(
                    "Clients leave centre {number} only while all of it is down.",
                    number = centre + 1
                ),
                None => text!("Clients use the same keys in all centres.").to_owned(),
            });
        }
        sentences.join(" ")
    }

    /// Lists each SLO's name and limit.
    pub fn describe_slos(&self) -> Vec<Vec<String>> {
        let limits = self.scenario.slo_limits().into_iter();
        limits.map(|(sli, limit)| vec![indicator_name(sli), indicator_value(sli, limit)]).collect()
    }

    /// Says how the cells are measured, and what they cannot show.
    pub fn describe_method(&self) -> Vec<String> {
        let length = configured_duration(self.phase_length());
        let mut sentences = vec![
            text!("Each fault lasts {length}, and so does the recovery. A cell shows the worse of the two. A request that waits until the fault ends can still succeed. Convergence counts only when healthy."),
            text!("Traffic runs for {time} first. It does not count, nor do the requests that are open when the fault begins.", time = configured_duration(self.warm_up())),
            text!("A ✓ needs runs without each node, pair, zone or data centre that the fault can hit, and shows the worst. The first case that gets no ✓ ends the search. If there are too many cases, the cell is not measured.").to_owned(),
            text!("If an SLO limits staleness, a ✓ under a fault also needs quorums that rule out stale reads, because a longer outage leaves more stale replicas. Only a sloppy quorum with R + W > N and R above 1 gets a ✓ from its runs alone, and only with one node down.").to_owned(),
            text!("A client that still waits for a write of a key writes another key, or skips the write. So fewer writes than reads may fail.").to_owned(),
            text!("A cell runs with more seeds until its verdict is clear. If its budget ends first, it says “too close to call” or “not measured”.").to_owned(),
        ];
        if let Some(ms) = self.scenario.network.client_latency.mean_ms().filter(|ms| *ms > 0.0) {
            let time = configured_duration_ms(2.0 * ms);
            sentences.push(text!("The waits are those of Healthy, with {time} for the trip between client and coordinator."));
        }
        if self.with_replica_coordinators().is_some() {
            sentences.push(text!("A latency file does not say whether coordinators are replicas, so a ✓ needs few enough stale reads in both cases.").to_owned());
        }
        let store = &self.scenario.store;
        let repairs = [
            store.hints.on.then_some((text!("Hinted handoff"), store.hints.period)),
            store.anti_entropy.on.then_some((text!("Anti-entropy"), store.anti_entropy.period)),
        ];
        for (repair, period) in repairs.into_iter().flatten() {
            if period > self.phase_length() {
                let period = configured_duration(period);
                sentences.push(text!(
                    "{repair} runs only every {period}, so a run may end before it helps."
                ));
            }
        }
        sentences.push(
            text!("This measures Ringside’s store, and proves nothing about production.")
                .to_owned(),
        );
        sentences
    }
}
