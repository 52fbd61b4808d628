//! Suggests actions that complete a task of the checklist. The checklist gives a new user small goals, such as "get a
//! stale read". Each action is a button that sends commands to the run.

pub use crate::observers::checklist::Task;

use ringside_language::text;
use ringside_store::settings::{Order, ReadRepair};
use ringside_store::{NodeId, Operation};
use thiserror::Error;

use crate::format::Person;
use crate::scenario::Command;
use crate::views::frame::{Frame, KeyFrame};

/// One user action, which the checklist offers as a button.
#[derive(Clone, Debug, PartialEq)]
pub struct TaskAction {
    /// The button's label, in the imperative: `Cut off C`.
    pub label: String,
    /// The commands that the action issues, all at once.
    pub commands: Vec<Command>,
}

/// The reason why a task cannot be completed with the run's settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum TaskError {
    /// No key is selected.
    #[error("{}", text!("Type a key first."))]
    NoKey,
    /// Fewer than two replicas of the key are running.
    #[error("{}", text!("This needs two running replicas: raise N, or restart a node."))]
    TooFewRunningReplicas,
    /// The task needs a failed write, but with a sloppy quorum, fallback nodes would acknowledge the write.
    #[error("{}", text!("With a sloppy quorum, fallback nodes vote instead. Switch to a strict quorum first."))]
    SloppyQuorum,
    /// N is 1.
    #[error("{}", text!("This needs two replicas: raise N."))]
    SingleReplica,
    /// The task needs siblings, but last write wins keeps only one version.
    #[error("{}", text!("Last write wins would drop one of the two writes. Choose dotted version vectors first."))]
    LastWriteWins,
    /// The task needs siblings, but the keys are linearizable registers, which keep only one version.
    #[error("{}", text!("Keys are registers here, so they have only one value. Switch registers off first."))]
    Registers,
    /// Both read repair and anti-entropy are off.
    #[error("{}", text!("Read repair is off here. Switch it on first."))]
    NoRepair,
}

/// The values that the actions can write. Values that a replica already holds are skipped.
const VALUES: [&str; 8] = ["blue", "red", "green", "yellow", "orange", "violet", "pink", "teal"];

/// Returns up to four actions that complete a task. `frame` is a snapshot of the run, and the actions use its selected
/// key.
///
/// The actions assume that a write replaces the versions that the user has already read, even if the read had a
/// different coordinator. To ensure this, the caller must issue [`Command::Inform`] before a write whenever
/// [`can_be_informed`](crate::frame::can_be_informed) is true.
///
/// # Errors
///
/// Fails if the task can't be completed with the run's settings.
pub fn actions(task: Task, frame: &Frame) -> Result<Vec<TaskAction>, TaskError> {
    let Some(key_frame) = frame.key.as_ref().filter(|key_frame| !key_frame.replicas.is_empty())
    else {
        return Err(TaskError::NoKey);
    };
    let planner = ActionPlanner { frame, key_frame };
    match task {
        Task::ReadBack => Ok(planner.read_back()),
        Task::StaleRead => planner.stale_read(),
        Task::FailedPut => planner.failed_write(),
        Task::Siblings => planner.siblings(),
        Task::Repair => planner.repair(),
    }
}

/// Plans the actions of a task from the state of a run and the selected key.
struct ActionPlanner<'a> {
    frame: &'a Frame,
    key_frame: &'a KeyFrame,
}

impl ActionPlanner<'_> {
    /// Plans a write, and a read that returns the written value.
    fn read_back(&self) -> Vec<TaskAction> {
        let mut actions: Vec<TaskAction> = self.heal_if_cut().into_iter().collect();
        actions.extend([self.write_action(self.unused_value(0), None), self.read_action(None)]);
        actions
    }

    /// Plans a write through one replica, and a read through a second replica that is cut off from the first.
    fn stale_read(&self) -> Result<Vec<TaskAction>, TaskError> {
        let Some([write_node, read_node]) = self.two_replicas() else {
            return Err(TaskError::TooFewRunningReplicas);
        };
        let quorum = self.frame.quorum;
        let set_quorum = (quorum.r() > 1 || quorum.w() > 1).then(|| {
            let label = text!("Set R and W to 1").to_owned();
            TaskAction { label, commands: vec![Command::Quorum { n: quorum.n(), r: 1, w: 1 }] }
        });
        let mut actions: Vec<TaskAction> = set_quorum.into_iter().collect();
        actions.extend((!self.is_cut(write_node, read_node)).then(|| cut_off_action(read_node)));
        actions.extend([
            self.write_action(self.unused_value(0), Some(write_node)),
            self.read_action(Some(read_node)),
        ]);
        Ok(actions)
    }

    /// Plans a write that fails because it needs all N replicas while one of them is cut off.
    fn failed_write(&self) -> Result<Vec<TaskAction>, TaskError> {
        if self.frame.settings.quorum.sloppy {
            return Err(TaskError::SloppyQuorum);
        }
        let quorum = self.frame.quorum;
        if quorum.n() == 1 {
            return Err(TaskError::SingleReplica);
        }
        let set_quorum = (quorum.w() < quorum.n()).then(|| {
            let n = quorum.n();
            let r = quorum.r();
            TaskAction {
                label: text!("Set W to {n}"),
                commands: vec![Command::Quorum { n, r, w: n }],
            }
        });
        let mut actions: Vec<TaskAction> = set_quorum.into_iter().collect();
        let connected_pair =
            self.two_replicas().filter(|[first, second]| !self.is_cut(*first, *second));
        actions.extend(connected_pair.map(|[_, second]| cut_off_action(second)));
        actions.push(self.write_action(self.unused_value(0), None));
        Ok(actions)
    }

    /// Plans two concurrent writes by different people, and a read that returns both values as siblings.
    fn siblings(&self) -> Result<Vec<TaskAction>, TaskError> {
        if self.frame.settings.versions.order == Order::LastWriteWins {
            return Err(TaskError::LastWriteWins);
        }
        if self.frame.settings.quorum.register {
            return Err(TaskError::Registers);
        }
        let mut actions: Vec<TaskAction> = self.heal_if_cut().into_iter().collect();
        let first_value = self.unused_value(0);
        let second_value = self.unused_value(1);
        let [first_node, second_node] = [0, 1].map(|index| self.nth_running_node(index));
        let writes =
            [(Person::FIRST, first_value, first_node), (Person::SECOND, second_value, second_node)];
        actions.push(TaskAction {
            label: text!(
                "Write \u{201c}{one}\u{201d} and \u{201c}{other}\u{201d} at once",
                one = first_value,
                other = second_value
            ),
            commands: writes
                .map(|(person, value, node)| self.request_command(person, Some(value), Some(node)))
                .into(),
        });
        actions.push(self.read_action(None));
        Ok(actions)
    }

    /// Plans a write that one replica misses. After the network is healed, a read or anti-entropy repairs that replica.
    fn repair(&self) -> Result<Vec<TaskAction>, TaskError> {
        let settings = &self.frame.settings;
        if settings.read_repair == ReadRepair::Off && !settings.anti_entropy.on {
            return Err(TaskError::NoRepair);
        }
        let Some([coordinator, missed_replica]) = self.two_replicas() else {
            return Err(TaskError::TooFewRunningReplicas);
        };
        let cut_off =
            (!self.is_cut(coordinator, missed_replica)).then(|| cut_off_action(missed_replica));
        let mut actions: Vec<TaskAction> = cut_off.into_iter().collect();
        actions.extend([
            self.write_action(self.unused_value(0), Some(coordinator)),
            heal_action(),
            self.read_action(Some(coordinator)),
        ]);
        Ok(actions)
    }

    /// Returns the action that heals the network, or `None` if no link is cut.
    fn heal_if_cut(&self) -> Option<TaskAction> {
        (!self.frame.cuts.is_empty()).then(heal_action)
    }

    /// Returns two running replicas, preferably two that are cut off from each other. Returns `None` if fewer than two
    /// replicas are running.
    fn two_replicas(&self) -> Option<[NodeId; 2]> {
        let running: Vec<NodeId> = self
            .key_frame
            .replicas
            .iter()
            .map(|replica| replica.node)
            .filter(|node| self.is_running(*node))
            .collect();
        let pairs = running.iter().flat_map(|first| running.iter().map(|second| [*first, *second]));
        let cut_pair = pairs.into_iter().find(|[first, second]| self.is_cut(*first, *second));
        cut_pair.or_else(|| {
            Some([*running.first()?, *running.last()?]).filter(|[first, second]| first != second)
        })
    }

    /// Returns the node at `index` among the running nodes, or the first running node if there are too few.
    fn nth_running_node(&self, index: usize) -> NodeId {
        let running =
            || self.frame.nodes.iter().map(|node| node.id).filter(|node| self.is_running(*node));
        running().nth(index).or_else(|| running().next()).unwrap_or(NodeId(0))
    }

    fn is_running(&self, node: NodeId) -> bool {
        self.frame.nodes.get(node.index()).is_some_and(|node| node.up && !node.paused)
    }

    /// Whether the network is cut between two nodes in both directions.
    fn is_cut(&self, first: NodeId, second: NodeId) -> bool {
        let cuts = &self.frame.cuts;
        cuts.contains(&(first, second)) && cuts.contains(&(second, first))
    }

    /// Returns a value that no replica holds: the first such value for index 0, the second for index 1, and so on. If
    /// too few values are unused, returns `VALUES[index]`.
    fn unused_value(&self, index: usize) -> &'static str {
        let versions = || self.key_frame.replicas.iter().flat_map(|replica| &replica.versions);
        let is_held =
            |value: &&str| versions().any(|version| version.value.as_deref() == Some(*value));
        VALUES.into_iter().filter(|value| !is_held(value)).nth(index).unwrap_or(VALUES[index])
    }

    fn write_action(&self, value: &str, coordinator: Option<NodeId>) -> TaskAction {
        let label = match coordinator {
            Some(node) => text!("Write \u{201c}{value}\u{201d} through {node}"),
            None => text!("Write \u{201c}{value}\u{201d}"),
        };
        TaskAction {
            label,
            commands: vec![self.request_command(Person::FIRST, Some(value), coordinator)],
        }
    }

    fn read_action(&self, coordinator: Option<NodeId>) -> TaskAction {
        let label = match coordinator {
            Some(node) => text!("Read through {node}"),
            None => text!("Read").to_owned(),
        };
        TaskAction { label, commands: vec![self.request_command(Person::FIRST, None, coordinator)] }
    }

    /// Returns the command that writes `value`, or that reads the key if `value` is `None`.
    fn request_command(
        &self,
        person: Person,
        value: Option<&str>,
        coordinator: Option<NodeId>,
    ) -> Command {
        let operation = if value.is_some() { Operation::Put } else { Operation::Get };
        let key = self.key_frame.key.clone();
        let value = value.map(str::to_owned);
        Command::Ask { person, operation, key, value, through: coordinator, ttl: None }
    }
}

fn cut_off_action(node: NodeId) -> TaskAction {
    TaskAction { label: text!("Cut off {node}"), commands: vec![Command::Isolate(node)] }
}

fn heal_action() -> TaskAction {
    TaskAction { label: text!("Heal").to_owned(), commands: vec![Command::Heal] }
}
