//! Finds all outcomes of a script, and replays each outcome as an ordinary run.

use ringside_model_checker::{Explorer, Limits, Plan, PlannedOperation, Progress};
use ringside_sim::ClientId;
use ringside_store::{Key, Value};

use super::setup::MAX_CLIENT_WAIT;
use super::start::StartState;
use super::{ModelCheckError, ModelSetup, Replay, Script};
use crate::lab::Lab;

/// The maximum number of states that the search from one starting state explores before the shared limits are checked.
const STATES_PER_SLICE: u32 = 2_000;

/// The result of one slice of a search.
#[derive(Debug)]
pub enum SearchProgress {
    /// The search has found nothing new yet.
    Searching,
    /// A shortest run to a new outcome.
    Outcome(Box<Replay>),
    /// All outcomes have been found.
    Exhausted,
    /// The search reached a limit, after it had checked all runs of up to this many steps.
    Stopped(u32),
}

/// A search for all outcomes of a script on a small cluster.
///
/// It searches from all starting states in turn, one step deeper at a time, so outcomes are found in order of their
/// length. When the searches together reach a limit, only the first remaining search continues, up to the same limit.
#[derive(Debug)]
pub struct OutcomeSearch {
    setup: ModelSetup,
    script: Script,
    limits: Limits,
    /// The starting states that are not set up yet, the next one last. `None` before the first slice.
    pending_starts: Option<Vec<StartState>>,
    searches: Vec<StartSearch>,
    /// If some searches were abandoned at a limit, the length up to which all runs had been checked.
    abandoned_at_depth: Option<u32>,
    /// The number of states that the ended searches explored.
    finished_states: u32,
    /// The number of steps that the ended searches tried.
    finished_moves: u64,
}

/// The search from one starting state.
#[derive(Debug)]
struct StartSearch {
    start: StartState,
    /// A run that is in the starting state.
    lab: Lab,
    explorer: Explorer,
}

impl OutcomeSearch {
    /// Prepares a search. No work is done until the first call of [`OutcomeSearch::advance`].
    pub fn new(setup: &ModelSetup, script: Script, limits: Limits) -> Self {
        Self {
            setup: setup.clone(),
            script,
            limits,
            pending_starts: None,
            searches: Vec::new(),
            abandoned_at_depth: None,
            finished_states: 0,
            finished_moves: 0,
        }
    }

    /// Returns the cluster, the store's settings and the allowed faults.
    pub const fn setup(&self) -> &ModelSetup {
        &self.setup
    }

    /// Returns the operations whose interleavings are checked.
    pub const fn script(&self) -> &Script {
        &self.script
    }

    /// Returns the number of states that were explored so far.
    pub fn states(&self) -> u32 {
        self.finished_states + self.explorers().map(Explorer::states).sum::<u32>()
    }

    /// Returns the number of steps that were tried so far.
    pub fn moves(&self) -> u64 {
        self.finished_moves + self.explorers().map(Explorer::steps_tried).sum::<u64>()
    }

    /// Whether a run of `moves` steps is known to be shortest, which means that no abandoned search could have a
    /// shorter run.
    pub fn is_shortest(&self, moves: u32) -> bool {
        self.abandoned_at_depth.is_none_or(|depth| moves <= depth + 1)
    }

    /// Continues the search until it finds an outcome or ends, but explores at most `max_states` states.
    ///
    /// # Errors
    ///
    /// Returns the reason if the cluster can't be set up, or if a replay does not reproduce the outcome that was found.
    pub fn advance(&mut self, max_states: u32) -> Result<SearchProgress, ModelCheckError> {
        let Some(pending_starts) = &mut self.pending_starts else {
            let starts = StartState::all(&self.setup, &self.script)?;
            self.pending_starts = Some(starts.into_iter().rev().collect());
            return Ok(SearchProgress::Searching);
        };
        if let Some(start) = pending_starts.pop() {
            let lab = start.open(&self.script)?;
            let explorer = Explorer::new(self.plan(&start, &lab), self.limits);
            self.searches.push(StartSearch { start, lab, explorer });
            return Ok(SearchProgress::Searching);
        }
        let depths = self.explorers().map(Explorer::depth).enumerate();
        let Some((index, depth)) = depths.min_by_key(|(_, depth)| *depth) else {
            return Ok(self
                .abandoned_at_depth
                .map_or(SearchProgress::Exhausted, SearchProgress::Stopped));
        };
        let megabytes = self.explorers().map(Explorer::bytes).sum::<u64>() / 1_000_000;
        let states: u32 = self.explorers().map(Explorer::states).sum();
        if self.searches.len() > 1
            && (states >= self.limits.states || megabytes >= self.limits.megabytes.into())
        {
            self.abandoned_at_depth = Some(depth);
            while self.searches.len() > 1 {
                self.end_search(1);
            }
            return Ok(SearchProgress::Searching);
        }
        let StartSearch { start, lab, explorer } = &mut self.searches[index];
        Ok(match explorer.advance(max_states.min(STATES_PER_SLICE)) {
            Progress::Searching => SearchProgress::Searching,
            Progress::Outcome(run) => {
                SearchProgress::Outcome(Box::new(Replay::new(start, lab, &self.script, &run)?))
            }
            Progress::Exhausted => {
                self.end_search(index);
                SearchProgress::Searching
            }
            Progress::Stopped(moves) => {
                SearchProgress::Stopped(self.abandoned_at_depth.unwrap_or(moves))
            }
        })
    }

    fn end_search(&mut self, index: usize) {
        let StartSearch { explorer, .. } = self.searches.remove(index);
        self.finished_states += explorer.states();
        self.finished_moves += explorer.steps_tried();
    }

    fn explorers(&self) -> impl Iterator<Item = &Explorer> {
        self.searches.iter().map(|search| &search.explorer)
    }

    fn plan(&self, start: &StartState, lab: &Lab) -> Plan {
        let cluster = lab.cluster();
        let operations = &self.script.operations;
        let key = Key::new(&self.script.key);
        let client_index = |client: ClientId| {
            operations.iter().position(|planned| planned.client == client).unwrap_or(0)
        };
        let planned_operations = operations.iter().map(|scripted| PlannedOperation {
            client: client_index(scripted.client),
            operation: scripted.operation,
            value: scripted.value.as_deref().map(Value::new),
            through: scripted.through,
            waits: scripted.waits_for_others,
        });
        Plan {
            nodes: cluster.nodes().filter_map(|view| view.node.cloned()).collect(),
            now: lab.now(),
            replicas: cluster.preference_list(&key).to_vec(),
            contexts: operations
                .iter()
                .map(|scripted| cluster.client_context(&key, scripted.client))
                .collect(),
            key,
            operations: planned_operations.collect(),
            faults: self.setup.faults,
            timeout: MAX_CLIENT_WAIT,
            classes: start.symmetry_classes(),
            watches_disks: self.script.watches_disks,
        }
    }
}
