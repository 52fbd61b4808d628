//! The outcomes of a script, each as an ordinary run.

use ringside_orders::{Explorer, Limits, Plan, Planned, Progress, Through};
use ringside_sim::ClientId;
use ringside_store::{Key, Value};

use super::setting::PATIENCE;
use super::{Replay, Script, Setting};
use crate::lab::Lab;

/// The result of a slice of a search.
#[derive(Debug)]
pub enum Next {
    /// There is no news.
    Searching,
    /// A shortest run to a new outcome.
    Outcome(Box<Replay>),
    /// There is no other outcome.
    Exhausted,
    /// A limit is reached, after all runs of up to this many moves.
    Stopped(u32),
}

/// A search for the outcomes of a script in a setting.
#[derive(Debug)]
pub struct Outcomes {
    setting: Setting,
    script: Script,
    limits: Limits,
    /// The number of the setting's beginnings that were taken up.
    begun: u8,
    /// The run at the present beginning, with the search from it.
    search: Option<(Lab, Explorer)>,
    /// The states of the earlier beginnings.
    states: u32,
    /// Their moves.
    moves: u64,
}

impl Outcomes {
    /// Prepares a search. The work begins with its first slice.
    pub fn new(setting: &Setting, script: Script, limits: Limits) -> Self {
        Self {
            setting: setting.clone(),
            script,
            limits,
            begun: 0,
            search: None,
            states: 0,
            moves: 0,
        }
    }

    /// The setting.
    pub const fn setting(&self) -> &Setting {
        &self.setting
    }

    /// The number of states so far.
    pub fn states(&self) -> u32 {
        self.states + self.search.as_ref().map_or(0, |(_, explorer)| explorer.states())
    }

    /// The number of moves that were tried so far.
    pub fn moves(&self) -> u64 {
        self.moves + self.search.as_ref().map_or(0, |(_, explorer)| explorer.moves())
    }

    /// Searches on until there is news, but in no more than `most` states.
    ///
    /// # Errors
    ///
    /// Returns the reason if the cluster can't be set up, or if a run does not repeat what was found.
    pub fn advance(&mut self, most: u32) -> Result<Next, String> {
        let Some((start, explorer)) = &mut self.search else {
            if self.begun == self.setting.beginnings() {
                return Ok(Next::Exhausted);
            }
            let start = self.setting.begin(&self.script, self.begun)?;
            let limits =
                Limits { states: self.limits.states.saturating_sub(self.states), ..self.limits };
            let explorer = Explorer::new(self.plan(&start), limits);
            (self.search, self.begun) = (Some((start, explorer)), self.begun + 1);
            return Ok(Next::Searching);
        };
        Ok(match explorer.advance(most) {
            Progress::Searching => Next::Searching,
            Progress::Outcome(run) => {
                Next::Outcome(Box::new(Replay::new(start, &self.script, self.setting.hop(), &run)?))
            }
            Progress::Exhausted => {
                (self.states, self.moves, self.search) = (self.states(), self.moves(), None);
                Next::Searching
            }
            // Nothing is known of a beginning that has not been taken up.
            Progress::Stopped(_) if self.begun < self.setting.beginnings() => Next::Stopped(0),
            Progress::Stopped(moves) => Next::Stopped(moves),
        })
    }

    fn plan(&self, start: &Lab) -> Plan {
        let (cluster, lines, key) =
            (start.cluster(), &self.script.lines, Key::new(&self.script.key));
        let index = |client: ClientId| lines.iter().position(|it| it.client == client).unwrap_or(0);
        let operations = lines.iter().map(|line| Planned {
            client: index(line.client),
            operation: line.operation,
            value: line.value.as_deref().map(Value::new),
            through: line.through,
            waits: line.waits,
        });
        let names_nodes = lines.iter().any(|line| matches!(line.through, Through::Node(_)));
        Plan {
            nodes: cluster.nodes().filter_map(|view| view.node.cloned()).collect(),
            now: start.now(),
            contexts: lines.iter().map(|line| cluster.client_context(&key, line.client)).collect(),
            key,
            operations: operations.collect(),
            faults: self.setting.faults(),
            patience: PATIENCE,
            is_symmetric: self.setting.is_symmetric() && !names_nodes,
            watches_disks: self.script.watches_disks,
        }
    }
}
