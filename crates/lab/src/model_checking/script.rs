//! Scripts for model checking: a few operations on one key. The model checker tries all their interleavings, to answer
//! a [`Question`] such as "can a read be stale?".

use ringside_model_checker::{Through, Wanted};
use ringside_sim::ClientId;
use ringside_sorted::SortedMap;
use ringside_store::{NodeId, Operation};

use super::Question;
use crate::format::Person;
use crate::scenario::{Command, Scenario};

/// The key that a script uses unless it comes from a scenario.
const DEFAULT_KEY: &str = "colour";
/// The value that the default key has at the start.
const INITIAL_VALUE: &str = "blue";
/// The values that successive puts write.
const PUT_VALUES: [&str; 3] = ["yellow", "green", "red"];
/// The operations of a script are chosen from at most this many of a scenario's earliest requests on a key.
const MAX_CANDIDATES: usize = 24;

/// An operation of a script.
#[derive(Clone, Debug)]
pub struct ScriptedOperation {
    /// The client.
    pub client: ClientId,
    /// A put, a get or a delete.
    pub operation: Operation,
    /// The value of a put.
    pub value: Option<String>,
    /// The nodes that may coordinate the operation.
    pub through: Through,
    /// The operations that must end before this one begins, as a bit mask. The operation also waits for the earlier
    /// operations of its own client.
    pub waits_for: u8,
    /// The answer that a puzzle wants.
    pub wanted: Option<Wanted>,
}

/// A few operations on one key. Each client performs its own operations one after the other.
#[derive(Clone, Debug)]
pub struct Script {
    pub(super) key: String,
    /// The value that all replicas hold and all clients have seen at the start, or `None` if the key is new.
    pub(super) initial_value: Option<String>,
    pub(super) operations: Vec<ScriptedOperation>,
    /// Whether the model checker also looks for lost writes. It then inspects the disks, and lets a crash wipe a disk.
    pub(super) looks_for_lost_writes: bool,
}

impl Default for Script {
    fn default() -> Self {
        Self {
            key: DEFAULT_KEY.to_owned(),
            initial_value: Some(INITIAL_VALUE.to_owned()),
            operations: Vec::new(),
            looks_for_lost_writes: false,
        }
    }
}

impl Script {
    /// Builds a script from a scenario's scheduled requests. It picks the earliest three requests on one key that
    /// together could show the anomaly that `question` asks about. If a key has fewer than three requests, it picks
    /// them all if they could show the anomaly. Returns `None` if no key has suitable requests.
    pub(super) fn of_scenario(
        scenario: &Scenario,
        question: Question,
        may_wipe_disks: bool,
    ) -> Option<Self> {
        let mut events: Vec<_> = scenario.events.iter().collect();
        ringside_sorted::sort_by_key(&mut events, |event| event.at);
        let requests = || events.iter().filter_map(|event| event.command.request());
        let mut candidates_by_key: SortedMap<&str, Vec<ScriptedOperation>> = SortedMap::new();
        // Skip counters and sets, which model checking does not support.
        for request in requests().filter(|request| scenario.data_type(request.key).is_none()) {
            let candidates = candidates_by_key.entry(request.key).or_default();
            if candidates.len() < MAX_CANDIDATES {
                candidates.push(ScriptedOperation {
                    client: request.client,
                    operation: request.operation,
                    value: request.value.map(str::to_owned),
                    through: request.through.map_or(Through::Any, Through::Node),
                    waits_for: 0,
                    wanted: None,
                });
            }
        }
        // Try the keys in the order of their first requests. `remove` ensures that each key is tried once.
        requests().find_map(|request| {
            let candidates = candidates_by_key.remove(request.key)?;
            let chosen = choose_up_to_three(&candidates, |operations| {
                can_show_anomaly(operations, question, may_wipe_disks)
            })?;
            Some(Self {
                key: request.key.to_owned(),
                initial_value: None,
                operations: chosen,
                looks_for_lost_writes: false,
            })
        })
    }

    /// Uses another key and its values, and swaps the two people, so that Ann writes as she does in the lessons.
    pub(super) fn about(mut self, key: &str, values: &[&str]) -> Self {
        key.clone_into(&mut self.key);
        for scripted in &mut self.operations {
            scripted.client =
                if scripted.client == ClientId::USER { ClientId::OTHER } else { ClientId::USER };
        }
        let written = self.operations.iter_mut().filter_map(|scripted| scripted.value.as_mut());
        for (default, value) in self.initial_value.iter_mut().chain(written).zip(values) {
            (*value).clone_into(default);
        }
        self
    }

    /// Returns the key that all operations use.
    pub fn key(&self) -> &str {
        &self.key
    }

    /// Lists the kinds of the operations.
    pub fn operation_kinds(&self) -> impl Iterator<Item = Operation> {
        self.operations.iter().map(|scripted| scripted.operation)
    }

    /// Adds a put by `person`, a named client. Any node may coordinate it.
    #[must_use]
    pub fn put(self, person: Person) -> Self {
        let put_count =
            self.operation_kinds().filter(|operation| *operation == Operation::Put).count();
        self.add(person, Operation::Put, Some(PUT_VALUES[put_count % PUT_VALUES.len()]), false)
    }

    /// Adds a get by `person`. Any node may coordinate it.
    #[must_use]
    pub fn get(self, person: Person) -> Self {
        self.add(person, Operation::Get, None, false)
    }

    /// Adds a get by `person` that begins when all operations so far have ended.
    #[must_use]
    pub fn then_get(self, person: Person) -> Self {
        self.add(person, Operation::Get, None, true)
    }

    /// Requires the last operation to use a different coordinator than the earlier operations.
    #[must_use]
    pub fn through_another_node(mut self) -> Self {
        self.operations
            .last_mut()
            .into_iter()
            .for_each(|scripted| scripted.through = Through::Another);
        self
    }

    /// Makes the model checker inspect the disks as well as the clients' results, and allows a crash to wipe a disk.
    #[must_use]
    pub const fn looking_for_lost_writes(mut self) -> Self {
        self.looks_for_lost_writes = true;
        self
    }

    fn add(
        mut self,
        person: Person,
        operation: Operation,
        value: Option<&str>,
        waits_for_others: bool,
    ) -> Self {
        let client = person.client();
        let value = value.map(str::to_owned);
        self.operations.push(ScriptedOperation {
            client,
            operation,
            value,
            through: Through::Any,
            waits_for: if waits_for_others { (1 << self.operations.len()) - 1 } else { 0 },
            wanted: None,
        });
        self
    }

    /// Returns the command that starts a client's operation, with `node` as the coordinator.
    pub(super) fn command(
        &self,
        client: ClientId,
        operation: Operation,
        value: Option<&str>,
        node: NodeId,
    ) -> Command {
        let key = self.key.clone();
        let through = Some(node);
        let value = value.map(str::to_owned);
        let person = Person::of(client);
        // `Ask` is a request by a named person. The other commands are requests by an unnamed client at the node.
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

/// Returns the earliest three candidates that `is_suitable` accepts together. If there are fewer than three candidates,
/// returns them all if `is_suitable` accepts them.
fn choose_up_to_three(
    candidates: &[ScriptedOperation],
    is_suitable: impl Fn(&[&ScriptedOperation]) -> bool,
) -> Option<Vec<ScriptedOperation>> {
    if candidates.len() < 3 {
        return is_suitable(&candidates.iter().collect::<Vec<_>>()).then(|| candidates.to_vec());
    }
    for third in 2..candidates.len() {
        for second in 1..third {
            for first in 0..second {
                let three = [&candidates[first], &candidates[second], &candidates[third]];
                if is_suitable(&three) {
                    return Some(three.into_iter().cloned().collect());
                }
            }
        }
    }
    None
}

/// Whether these operations on a new key could show the question's anomaly at all, whatever the store's settings are.
fn can_show_anomaly(
    operations: &[&ScriptedOperation],
    question: Question,
    may_wipe_disks: bool,
) -> bool {
    let indices_of =
        |kind| (0..operations.len()).filter(move |index| operations[*index].operation == kind);
    let puts = || indices_of(Operation::Put);
    let gets = || indices_of(Operation::Get);
    let writes = || puts().chain(indices_of(Operation::Delete));
    let is_same_client =
        |one: usize, other: usize| operations[one].client == operations[other].client;
    // A client's operations keep their order, but operations of different clients can happen in either order.
    let may_precede = |write: usize, read: usize| write < read || !is_same_client(write, read);
    let may_find_value = |read: usize| puts().any(|put| may_precede(put, read));
    match question {
        Question::StaleRead => gets().any(may_find_value),
        Question::BackwardRead => gets().any(|earlier_read| {
            may_find_value(earlier_read)
                && gets().any(|later_read| {
                    earlier_read < later_read && is_same_client(earlier_read, later_read)
                })
        }),
        Question::OwnWriteMissed => gets().any(|read| {
            may_find_value(read)
                && writes().any(|write| write < read && is_same_client(write, read))
        }),
        Question::Siblings => {
            gets().any(|read| writes().filter(|write| may_precede(*write, read)).count() > 1)
        }
        // A put can be lost when a disk is wiped, or when another write wins a conflict with it.
        Question::LostWrite => puts().count() > 0 && (may_wipe_disks || writes().count() > 1),
    }
}
