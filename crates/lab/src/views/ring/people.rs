//! What each person knows of a key: the last value that she has read or written.

use ringside_language::text;
use ringside_store::{Instant, Key, Operation, Value};

use super::answer::verbs;
use crate::format::Person;
use crate::lab::Lab;
use crate::observers::OperationRecord;
use crate::scenario::Command;

/// The number of people for whom the ring has places.
const MAX_PEOPLE: usize = 3;

/// The last use of a key by one person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LastUse {
    /// The person.
    pub person: Person,
    /// What she did, such as `read`.
    pub verb: String,
    /// The values that she has read or written. `None` is a delete among siblings.
    pub values: Vec<Option<String>>,
}

fn text_of(value: Option<&Value>) -> Option<String> {
    value.map(|value| value.as_str().to_owned())
}

impl LastUse {
    fn of(person: Person, record: &OperationRecord) -> Self {
        let [_, verb] = verbs(record.operation);
        let mut last = Self { person, verb: verb.to_owned(), values: Vec::new() };
        match record.read_result() {
            Some(result) if result.is_live() => {
                last.values.extend(result.iter().map(|version| text_of(version.value.as_ref())));
            }
            Some(_) => last.verb = format!("{verb} {}", text!("nothing")),
            None => last.values.extend(text_of(record.value.as_ref()).map(Some)),
        }
        last
    }
}

/// Lists the last successful request of each person for a key, the latest first.
pub(super) fn last_uses(lab: &Lab, key: &Key) -> Vec<LastUse> {
    let records = lab.observers.operation_log.records().iter().rev();
    let records = records.filter(|record| record.client().is_user() && record.key == *key);
    // Before a partition, the app tells Ann and Ben the key's value without a request.
    let informed_at = lab.commands().iter().rev().find_map(|(at, command)| {
        matches!(command, Command::InformPeople { key: name } if name == key.name()).then_some(*at)
    });
    let mut uses: Vec<LastUse> = Vec::new();
    let mut add = |last: LastUse| {
        if uses.len() < MAX_PEOPLE && uses.iter().all(|other| other.person != last.person) {
            uses.push(last);
        }
    };
    for record in records {
        let is_before_news = informed_at.is_some_and(|at| record.invoked.at < at);
        let is_informed = |person: &Person| is_before_news && Person::ANN_AND_BEN.contains(person);
        // A write that is complete at time zero only gives a key its starting value.
        let counts = record.has_succeeded()
            && record.returned.as_ref().is_some_and(|(end, _)| end.at > Instant::ZERO);
        if let Some(person) =
            Person::of(record.client()).filter(|person| counts && !is_informed(person))
        {
            add(LastUse::of(person, record));
        }
        if let Some(dot) = record.dot.filter(|_| is_before_news && !record.operation.is_update()) {
            let has_seen =
                |person: &Person| lab.cluster().client_context(key, person.client()).contains(dot);
            for person in Person::ANN_AND_BEN.into_iter().filter(has_seen) {
                let [_, verb] = verbs(Operation::Get);
                add(LastUse {
                    person,
                    verb: verb.to_owned(),
                    values: vec![text_of(record.value.as_ref())],
                });
            }
        }
    }
    uses
}
