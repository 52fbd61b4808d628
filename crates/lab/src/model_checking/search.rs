//! Model-checks a [`Script`], which is a few operations on one key. An *outcome* is one combination of results of those
//! operations. The search finds all possible outcomes, and replays each of them as an ordinary run.
//!
//! A *step* of a run begins an operation, delivers a message, or causes a fault. The *depth* of a search is the number
//! of steps in the runs that it is exploring.

use std::sync::Arc;

use ringside_model_checker::{Explorer, Limits, Progress};

use super::start::StartState;
use super::{ModelCheckError, ModelSetup, Puzzle, Replay, Script};

/// The maximum number of states that one call of [`OutcomeSearch::advance`] explores. This cap is needed because the
/// explorers' total states and memory are compared with the [`Limits`] only once per call.
const MAX_STATES_PER_CALL: u32 = 2_000;

/// The result of one call of [`OutcomeSearch::advance`].
#[derive(Debug)]
pub enum SearchProgress {
    /// The search has found nothing new yet.
    Searching,
    /// The search has found a new outcome. This is a shortest run that leads to it.
    Outcome(Box<Replay>),
    /// All outcomes have been found.
    Exhausted,
    /// The search reached a limit, after it had checked all runs of up to this many steps.
    Stopped(u32),
}

/// A search for all outcomes of a script on a small cluster.
///
/// There can be several starting states, such as different partitions. Each has its own subsearch, with a breadth-first
/// explorer. The subsearch with the smallest depth always goes next, so the outcomes with the shortest runs are found
/// first.
///
/// If the total states or memory of all subsearches reach the [`Limits`], all but the first subsearch are abandoned.
/// The first continues until it finishes or reaches a limit on its own.
#[derive(Debug)]
pub struct OutcomeSearch {
    setup: ModelSetup,
    script: Script,
    limits: Limits,
    /// The starting states that have no explorer yet, as a stack. It is `None` until the first call of `advance`.
    pending_starts: Option<Vec<StartState>>,
    subsearches: Vec<Subsearch>,
    /// If some subsearches were abandoned at a limit, the depth up to which all runs had been checked by then.
    abandoned_at_depth: Option<u32>,
    /// The number of states explored by the subsearches that have finished or were abandoned.
    ended_subsearch_states: u32,
    /// The number of steps tried by the same subsearches.
    ended_subsearch_steps: u64,
}

/// The part of the search that begins in one starting state.
#[derive(Debug)]
struct Subsearch {
    puzzle: Arc<Puzzle>,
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
            subsearches: Vec::new(),
            abandoned_at_depth: None,
            ended_subsearch_states: 0,
            ended_subsearch_steps: 0,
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
        self.ended_subsearch_states + self.explorers().map(Explorer::state_count).sum::<u32>()
    }

    /// Returns the number of steps that were tried so far.
    pub fn steps_tried(&self) -> u64 {
        self.ended_subsearch_steps + self.explorers().map(Explorer::steps_tried).sum::<u64>()
    }

    /// Whether a run of `step_count` steps is known to be a shortest run to its outcome. Returns `false` if an
    /// abandoned subsearch might have found a shorter run.
    pub fn is_shortest(&self, step_count: u32) -> bool {
        self.abandoned_at_depth.is_none_or(|depth| step_count <= depth + 1)
    }

    /// Continues the search until it finds an outcome or ends, but explores at most `max_states` states.
    ///
    /// # Errors
    ///
    /// Returns the reason if the cluster can't be set up, or if a replay does not reproduce the outcome that was found.
    pub fn advance(&mut self, max_states: u32) -> Result<SearchProgress, ModelCheckError> {
        // The preparation is spread over several calls too. The first call lists the starting states, and each of the
        // next calls creates one explorer.
        let Some(pending_starts) = &mut self.pending_starts else {
            let starts = StartState::all(&self.setup, &self.script)?;
            self.pending_starts = Some(starts.into_iter().rev().collect());
            return Ok(SearchProgress::Searching);
        };
        if let Some(start) = pending_starts.pop() {
            let puzzle = Arc::new(start.open(&self.script, self.setup.faults)?);
            let explorer = Explorer::new(puzzle.plan(), self.limits);
            self.subsearches.push(Subsearch { puzzle, explorer });
            return Ok(SearchProgress::Searching);
        }
        let depths = self.explorers().map(Explorer::depth).enumerate();
        let Some((index, depth)) = depths.min_by_key(|(_, depth)| *depth) else {
            return Ok(self
                .abandoned_at_depth
                .map_or(SearchProgress::Exhausted, SearchProgress::Stopped));
        };
        let megabytes = self.explorers().map(Explorer::estimated_bytes).sum::<u64>() / 1_000_000;
        let states: u32 = self.explorers().map(Explorer::state_count).sum();
        if self.subsearches.len() > 1
            && (states >= self.limits.states || megabytes >= self.limits.megabytes.into())
        {
            self.abandoned_at_depth = Some(depth);
            while self.subsearches.len() > 1 {
                self.end_subsearch(1);
            }
            return Ok(SearchProgress::Searching);
        }
        let Subsearch { puzzle, explorer } = &mut self.subsearches[index];
        Ok(match explorer.advance(max_states.min(MAX_STATES_PER_CALL)) {
            Progress::Searching => SearchProgress::Searching,
            Progress::Outcome(run) => {
                SearchProgress::Outcome(Box::new(Replay::new(puzzle).continued(&run)?))
            }
            Progress::Exhausted => {
                self.end_subsearch(index);
                SearchProgress::Searching
            }
            Progress::Stopped(depth) => {
                SearchProgress::Stopped(self.abandoned_at_depth.unwrap_or(depth))
            }
        })
    }

    fn end_subsearch(&mut self, index: usize) {
        let Subsearch { explorer, .. } = self.subsearches.remove(index);
        self.ended_subsearch_states += explorer.state_count();
        self.ended_subsearch_steps += explorer.steps_tried();
    }

    fn explorers(&self) -> impl Iterator<Item = &Explorer> {
        self.subsearches.iter().map(|subsearch| &subsearch.explorer)
    }
}
