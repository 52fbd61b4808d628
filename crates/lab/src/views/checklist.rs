//! The actions that complete a checklist task, as commands to the run.

pub use crate::observers::checklist::Task;

use ringside_language::text;
use ringside_store::settings::{Order, ReadRepair};
use ringside_store::{NodeId, Operation};

use crate::format::Person;
use crate::scenario::Command;
use crate::views::frame::{Frame, KeyFrame};

/// One user action, which the checklist offers as a button.
#[derive(Clone, Debug, PartialEq)]
pub struct Act {
    /// The button's label, in the imperative: `Cut off C`.
    pub label: String,
    /// The commands that the action issues, all at once.
    pub commands: Vec<Command>,
}

/// The values that the actions can write. Values that a replica already holds are skipped.
const VALUES: [&str; 8] = ["blue", "red", "green", "yellow", "orange", "violet", "pink", "teal"];

/// Returns up to four actions that complete a task, starting from the state in `frame` and using the frame's key. The
/// actions assume that the user's writes include what the user has read through other clients, where
/// [`Lab::can_be_informed`](crate::Lab::can_be_informed) allows that.
///
/// # Errors
///
/// Returns a sentence that explains why the task can't be completed with the run's settings.
pub fn acts(task: Task, frame: &Frame) -> Result<Vec<Act>, &'static str> {
    let Some(key) = frame.key.as_ref().filter(|key| !key.replicas.is_empty()) else {
        return Err(text!("Type a key first."));
    };
    let state = State { frame, key };
    match task {
        Task::ReadBack => Ok(state.read_back()),
        Task::StaleRead => state.stale_read(),
        Task::FailedPut => state.failed_put(),
        Task::Siblings => state.siblings(),
        Task::Repair => state.repair(),
    }
}

/// Plans the actions of a task from the state of a run and the selected key.
struct State<'a> {
    frame: &'a Frame,
    key: &'a KeyFrame,
}

impl State<'_> {
    fn read_back(&self) -> Vec<Act> {
        let mut acts: Vec<Act> = self.whole().into_iter().collect();
        acts.extend([self.put(self.value(0), None), self.get(None)]);
        acts
    }

    fn stale_read(&self) -> Result<Vec<Act>, &'static str> {
        let Some([here, there]) = self.two_replicas() else {
            return Err(text!("This needs two running replicas: raise N, or restart a node."));
        };
        let quorum = self.frame.quorum;
        let set = (quorum.r() > 1 || quorum.w() > 1).then(|| {
            let label = text!("Set R and W to 1").to_owned();
            Act { label, commands: vec![Command::Quorum { n: quorum.n(), r: 1, w: 1 }] }
        });
        let mut acts: Vec<Act> = set.into_iter().collect();
        acts.extend((!self.is_cut(here, there)).then(|| cut_off(there)));
        acts.extend([self.put(self.value(0), Some(here)), self.get(Some(there))]);
        Ok(acts)
    }

    fn failed_put(&self) -> Result<Vec<Act>, &'static str> {
        if self.frame.settings.quorum.sloppy {
            return Err(text!(
                "With a sloppy quorum, fallback nodes vote instead. Switch to a strict quorum first."
            ));
        }
        let quorum = self.frame.quorum;
        if quorum.n() == 1 {
            return Err(text!("This needs two replicas: raise N."));
        }
        let set = (quorum.w() < quorum.n()).then(|| {
            let (n, r) = (quorum.n(), quorum.r());
            Act { label: text!("Set W to {n}"), commands: vec![Command::Quorum { n, r, w: n }] }
        });
        let mut acts: Vec<Act> = set.into_iter().collect();
        let apart = self.two_replicas().filter(|[here, there]| !self.is_cut(*here, *there));
        acts.extend(apart.map(|[_, there]| cut_off(there)));
        acts.push(self.put(self.value(0), None));
        Ok(acts)
    }

    fn siblings(&self) -> Result<Vec<Act>, &'static str> {
        if self.frame.settings.versions.order == Order::LastWriteWins {
            return Err(text!(
                "Last write wins would drop one of the two writes. Choose dotted version vectors first."
            ));
        }
        if self.frame.settings.quorum.register {
            return Err(text!(
                "Keys are registers here, so they have only one value. Switch registers off first."
            ));
        }
        let mut acts: Vec<Act> = self.whole().into_iter().collect();
        let (one, other) = (self.value(0), self.value(1));
        let [first, second] = [0, 1].map(|index| self.coordinator(index));
        let puts = [(Person::FIRST, one, first), (Person::SECOND, other, second)];
        acts.push(Act {
            label: text!("Write \u{201c}{one}\u{201d} and \u{201c}{other}\u{201d} at once"),
            commands: puts
                .map(|(person, value, node)| self.ask(person, Some(value), Some(node)))
                .into(),
        });
        acts.push(self.get(None));
        Ok(acts)
    }

    fn repair(&self) -> Result<Vec<Act>, &'static str> {
        let settings = &self.frame.settings;
        if settings.read_repair == ReadRepair::Off && !settings.anti_entropy.on {
            return Err(text!("Read repair is off here. Switch it on first."));
        }
        let Some([here, there]) = self.two_replicas() else {
            return Err(text!("This needs two running replicas: raise N, or restart a node."));
        };
        let cut = (!self.is_cut(here, there)).then(|| cut_off(there));
        let mut acts: Vec<Act> = cut.into_iter().collect();
        acts.extend([self.put(self.value(0), Some(here)), heal(), self.get(Some(here))]);
        Ok(acts)
    }

    /// Returns the action that heals the network, or `None` if no link is cut.
    fn whole(&self) -> Option<Act> {
        (!self.frame.cuts.is_empty()).then(heal)
    }

    /// Returns two running replicas, preferably two that are cut off from each other. Returns `None` if fewer than two
    /// replicas are running.
    fn two_replicas(&self) -> Option<[NodeId; 2]> {
        let up: Vec<NodeId> = self
            .key
            .replicas
            .iter()
            .map(|replica| replica.node)
            .filter(|node| self.is_up(*node))
            .collect();
        let pairs = up.iter().flat_map(|here| up.iter().map(|there| [*here, *there]));
        let cut = pairs.into_iter().find(|[here, there]| self.is_cut(*here, *there));
        cut.or_else(|| Some([*up.first()?, *up.last()?]).filter(|[here, there]| here != there))
    }

    /// Returns the running node at an index among the running nodes, or the first running node if there are too few.
    fn coordinator(&self, index: usize) -> NodeId {
        let up = || self.frame.nodes.iter().map(|node| node.id).filter(|node| self.is_up(*node));
        up().nth(index).or_else(|| up().next()).unwrap_or(NodeId(0))
    }

    fn is_up(&self, node: NodeId) -> bool {
        self.frame.nodes.get(node.index()).is_some_and(|node| node.up && !node.paused)
    }

    fn is_cut(&self, here: NodeId, there: NodeId) -> bool {
        let cuts = &self.frame.cuts;
        cuts.contains(&(here, there)) && cuts.contains(&(there, here))
    }

    /// Returns a value that no replica holds. Different indices give different values.
    fn value(&self, index: usize) -> &'static str {
        let versions = || self.key.replicas.iter().flat_map(|replica| &replica.versions);
        let is_held =
            |value: &&str| versions().any(|version| version.value.as_deref() == Some(*value));
        VALUES.into_iter().filter(|value| !is_held(value)).nth(index).unwrap_or(VALUES[index])
    }

    fn put(&self, value: &str, through: Option<NodeId>) -> Act {
        let label = match through {
            Some(node) => text!("Write \u{201c}{value}\u{201d} through {node}"),
            None => text!("Write \u{201c}{value}\u{201d}"),
        };
        Act { label, commands: vec![self.ask(Person::FIRST, Some(value), through)] }
    }

    fn get(&self, through: Option<NodeId>) -> Act {
        let label = match through {
            Some(node) => text!("Read through {node}"),
            None => text!("Read").to_owned(),
        };
        Act { label, commands: vec![self.ask(Person::FIRST, None, through)] }
    }

    /// Returns the command that writes `value`, or that reads the key if `value` is `None`.
    fn ask(&self, person: Person, value: Option<&str>, through: Option<NodeId>) -> Command {
        let operation = if value.is_some() { Operation::Put } else { Operation::Get };
        let (key, value) = (self.key.key.clone(), value.map(str::to_owned));
        Command::Ask { person, operation, key, value, through, ttl: None }
    }
}

fn cut_off(node: NodeId) -> Act {
    Act { label: text!("Cut off {node}"), commands: vec![Command::Isolate(node)] }
}

fn heal() -> Act {
    Act { label: text!("Heal").to_owned(), commands: vec![Command::Heal] }
}
