//! Scripts: the operations whose orders are tried.

use ringside_orders::Through;
use ringside_sim::ClientId;
use ringside_store::{NodeId, Operation};

use crate::scenario::{Command, Scenario};
use crate::words::Person;

/// The key of a script that names none.
const KEY: &str = "colour";
/// The value that it has at the beginning.
const OLD: &str = "blue";
/// The values of its puts, in turn.
const NEW: [&str; 3] = ["yellow", "green", "red"];
/// The number of operations that are taken from a scenario.
const FIRST_OPERATIONS: usize = 3;

/// An operation of a script.
#[derive(Clone, Debug)]
pub(super) struct Line {
    pub(super) client: ClientId,
    pub(super) operation: Operation,
    pub(super) value: Option<String>,
    pub(super) through: Through,
    /// Whether it waits for the earlier operations of other clients too.
    pub(super) waits: bool,
}

/// Operations on one key. Each client makes its own one after the other.
#[derive(Clone, Debug)]
pub struct Script {
    pub(super) key: String,
    /// The value that all replicas have and both persons have seen at the beginning, or `None` if the key is new.
    pub(super) old: Option<&'static str>,
    pub(super) lines: Vec<Line>,
    pub(super) watches_disks: bool,
}

impl Default for Script {
    fn default() -> Self {
        Self { key: KEY.to_owned(), old: Some(OLD), lines: Vec::new(), watches_disks: false }
    }
}

impl Script {
    /// Returns the first operations that a scenario's schedule has on its first key, or `None` if it has none.
    pub fn of_scenario(scenario: &Scenario) -> Option<Self> {
        let mut events: Vec<_> = scenario.events.iter().collect();
        ringside_sorted::sort_by_key(&mut events, |event| event.at);
        let mut requests = events.iter().filter_map(|event| event.command.request()).peekable();
        let key = requests.peek()?.key;
        let lines = requests.filter(|it| it.key == key).take(FIRST_OPERATIONS).map(|it| Line {
            client: it.client,
            operation: it.operation,
            value: it.value.map(str::to_owned),
            through: it.through.map_or(Through::Any, Through::Node),
            waits: false,
        });
        Some(Self { key: key.to_owned(), old: None, lines: lines.collect(), watches_disks: false })
    }

    /// The key.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// Lists the kinds of the operations.
    pub fn operations(&self) -> impl Iterator<Item = Operation> {
        self.lines.iter().map(|line| line.operation)
    }

    /// Adds a put through any node.
    #[must_use]
    pub fn put(self, person: Person) -> Self {
        let puts = self.operations().filter(|it| *it == Operation::Put).count();
        self.add(person, Operation::Put, Some(NEW[puts % NEW.len()]), false)
    }

    /// Adds a get through any node.
    #[must_use]
    pub fn get(self, person: Person) -> Self {
        self.add(person, Operation::Get, None, false)
    }

    /// Adds a get that begins when all operations so far have ended.
    #[must_use]
    pub fn then_get(self, person: Person) -> Self {
        self.add(person, Operation::Get, None, true)
    }

    /// Lets the last operation go through another node than those before it.
    #[must_use]
    pub fn elsewhere(mut self) -> Self {
        self.lines.last_mut().into_iter().for_each(|line| line.through = Through::Another);
        self
    }

    /// Makes the copies on the disks a part of each outcome, and lets a crash lose a disk.
    #[must_use]
    pub const fn watching_disks(mut self) -> Self {
        self.watches_disks = true;
        self
    }

    fn add(
        mut self,
        person: Person,
        operation: Operation,
        value: Option<&str>,
        waits: bool,
    ) -> Self {
        let (client, value) = (person.client(), value.map(str::to_owned));
        self.lines.push(Line { client, operation, value, through: Through::Any, waits });
        self
    }

    /// Returns the command of an operation of a client.
    pub(super) fn command(
        &self,
        client: ClientId,
        operation: Operation,
        value: Option<&str>,
        node: NodeId,
    ) -> Command {
        let (key, through, value) = (self.key.clone(), Some(node), value.map(str::to_owned));
        let person = Person::of(client);
        match (person, value) {
            (Some(person), value) => {
                Command::Ask { person, operation, key, value, through, ttl: None }
            }
            (None, Some(value)) => Command::Put { key, value, through, ttl: None },
            (None, None) if operation == Operation::Get => Command::Get { key, through },
            (None, None) => Command::Delete { key, through },
        }
    }
}
