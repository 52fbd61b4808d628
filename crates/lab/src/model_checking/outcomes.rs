//! Finds all outcomes of a script, and replays each outcome as an ordinary run.

use ringside_model_checker::{Explorer, Limits, Plan, Planned, Progress};
use ringside_sim::ClientId;
use ringside_store::{Key, Value};

use super::setting::PATIENCE;
use super::start::Start;
use super::{Replay, Script, Setting};
use crate::lab::Lab;

/// The maximum number of states that the search from one starting state explores before the shared limits are checked.
const SLICE: u32 = 2_000;

/// The result of one slice of a search.
#[derive(Debug)]
pub enum Next {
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
    setting: Setting,
    script: Script,
    limits: Limits,
    /// The starting states that are not set up yet, the next one last. `None` before the first slice.
    waiting: Option<Vec<Start>>,
    searches: Vec<StartSearch>,
    /// If some searches were abandoned at a limit, the length up to which all runs had been checked.
    given_up_at: Option<u32>,
    /// The number of states that the ended searches explored.
    states: u32,
    /// The number of steps that the ended searches tried.
    moves: u64,
}

/// The search from one starting state.
#[derive(Debug)]
struct StartSearch {
    start: Start,
    /// A run that is in the starting state.
    lab: Lab,
    explorer: Explorer,
}

impl OutcomeSearch {
    /// Prepares a search. No work is done until the first call of [`OutcomeSearch::advance`].
    pub fn new(setting: &Setting, script: Script, limits: Limits) -> Self {
        Self {
            setting: setting.clone(),
            script,
            limits,
            waiting: None,
            searches: Vec::new(),
            given_up_at: None,
            states: 0,
            moves: 0,
        }
    }

    /// Returns the cluster, the store's settings and the allowed faults.
    pub const fn setting(&self) -> &Setting {
        &self.setting
    }

    /// Returns the operations whose interleavings are checked.
    pub const fn script(&self) -> &Script {
        &self.script
    }

    /// Returns the number of states that were explored so far.
    pub fn states(&self) -> u32 {
        self.states + self.explorers().map(Explorer::states).sum::<u32>()
    }

    /// Returns the number of steps that were tried so far.
    pub fn moves(&self) -> u64 {
        self.moves + self.explorers().map(Explorer::moves).sum::<u64>()
    }

    /// Whether a run of `moves` steps is known to be shortest, which means that no abandoned search could have a
    /// shorter run.
    pub fn is_shortest(&self, moves: u32) -> bool {
        self.given_up_at.is_none_or(|depth| moves <= depth + 1)
    }

    /// Continues the search until it finds an outcome or ends, but explores at most `max_states` states.
    ///
    /// # Errors
    ///
    /// Returns the reason if the cluster can't be set up, or if a replay does not reproduce the outcome that was found.
    pub fn advance(&mut self, max_states: u32) -> Result<Next, String> {
        let Some(waiting) = &mut self.waiting else {
            let starts = Start::all(&self.setting, &self.script)?;
            self.waiting = Some(starts.into_iter().rev().collect());
            return Ok(Next::Searching);
        };
        if let Some(start) = waiting.pop() {
            let lab = start.open(&self.script)?;
            let explorer = Explorer::new(self.plan(&start, &lab), self.limits);
            self.searches.push(StartSearch { start, lab, explorer });
            return Ok(Next::Searching);
        }
        let depths = self.explorers().map(Explorer::depth).enumerate();
        let Some((index, depth)) = depths.min_by_key(|(_, depth)| *depth) else {
            return Ok(self.given_up_at.map_or(Next::Exhausted, Next::Stopped));
        };
        let megabytes = self.explorers().map(Explorer::bytes).sum::<u64>() / 1_000_000;
        let states: u32 = self.explorers().map(Explorer::states).sum();
        if self.searches.len() > 1
            && (states >= self.limits.states || megabytes >= self.limits.megabytes.into())
        {
            self.given_up_at = Some(depth);
            while self.searches.len() > 1 {
                self.end(1);
            }
            return Ok(Next::Searching);
        }
        let StartSearch { start, lab, explorer } = &mut self.searches[index];
        Ok(match explorer.advance(max_states.min(SLICE)) {
            Progress::Searching => Next::Searching,
            Progress::Outcome(run) => {
                Next::Outcome(Box::new(Replay::new(start, lab, &self.script, &run)?))
            }
            Progress::Exhausted => {
                self.end(index);
                Next::Searching
            }
            Progress::Stopped(moves) => Next::Stopped(self.given_up_at.unwrap_or(moves)),
        })
    }

    fn end(&mut self, index: usize) {
        let StartSearch { explorer, .. } = self.searches.remove(index);
        self.states += explorer.states();
        self.moves += explorer.moves();
    }

    fn explorers(&self) -> impl Iterator<Item = &Explorer> {
        self.searches.iter().map(|search| &search.explorer)
    }

    fn plan(&self, start: &Start, lab: &Lab) -> Plan {
        let cluster = lab.cluster();
        let lines = &self.script.lines;
        let key = Key::new(&self.script.key);
        let index = |client: ClientId| {
            lines.iter().position(|planned| planned.client == client).unwrap_or(0)
        };
        let operations = lines.iter().map(|line| Planned {
            client: index(line.client),
            operation: line.operation,
            value: line.value.as_deref().map(Value::new),
            through: line.through,
            waits: line.waits,
        });
        Plan {
            nodes: cluster.nodes().filter_map(|view| view.node.cloned()).collect(),
            now: lab.now(),
            replicas: cluster.preference_list(&key).to_vec(),
            contexts: lines.iter().map(|line| cluster.client_context(&key, line.client)).collect(),
            key,
            operations: operations.collect(),
            faults: self.setting.faults,
            patience: PATIENCE,
            classes: start.classes(),
            watches_disks: self.script.watches_disks,
        }
    }
}
