//! The label of each person: their last request for a key, or the value that they know without a request.

use ringside_language::text;
use ringside_store::{Instant, Key, NodeId, Value};

use super::answer::verb;

use crate::format::Person;
use crate::lab::Lab;
use crate::observers::OperationRecord;
use crate::scenario::Command;

/// A person is idle once another person has made this many requests in a row since theirs.
const REQUESTS_UNTIL_IDLE: usize = 2;

/// The last use of a key by one person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LastUse {
    /// The person.
    pub person: Person,
    /// What the person did, such as `read`, or `knows`. It is empty if the person knows nothing of the key.
    pub verb: String,
    /// The values that the person has read, has written or knows. `None` is a delete.
    pub values: Vec<Option<String>>,
    /// Whether the person's request has failed.
    pub has_failed: bool,
    /// Whether the person has no part in what happens now.
    pub is_idle: bool,
    /// A node that the person reaches, if a partition has put them on a side.
    pub near: Option<NodeId>,
}

fn text_of(value: Option<&Value>) -> Option<String> {
    value.map(|value| value.as_str().to_owned())
}

impl LastUse {
    fn new(lab: &Lab, person: Person) -> Self {
        let cuts = lab.cluster().cuts();
        let is_on_a_side = cuts.iter().any(|(from, _)| *from == person.node());
        let near = is_on_a_side.then(|| {
            lab.members().into_iter().find(|node| !cuts.contains(&(person.node(), *node)))
        });
        Self {
            person,
            verb: String::new(),
            values: Vec::new(),
            has_failed: false,
            is_idle: true,
            near: near.flatten(),
        }
    }

    fn set_request(&mut self, record: &OperationRecord) {
        verb(record).clone_into(&mut self.verb);
        self.has_failed = record.returned.is_some() && !record.has_succeeded();
        match record.read_result() {
            Some(result) if result.is_live() => {
                self.values.extend(result.iter().map(|version| text_of(version.value.as_ref())));
            }
            Some(_) => self.verb = format!("{} {}", self.verb, text!("nothing")),
            None if self.has_failed => {}
            None => self.values.extend(text_of(record.value.as_ref()).map(Some)),
        }
    }
}

/// Lists all people, in the order of their last requests for a key, the latest first.
pub(super) fn last_uses(lab: &Lab, key: &Key) -> Vec<LastUse> {
    let log = &lab.observers.operation_log;
    // A write that is complete at time zero only gives a key its starting value.
    let requests: Vec<&OperationRecord> = log
        .records()
        .iter()
        .rev()
        // The log may drop a request once the traffic has written its key, so the labels do not depend on such a request.
        .take_while(|record| record.client().is_user() || !record.is_write() || record.key != *key)
        .filter(|record| {
            record.client().is_user()
                && record.key == *key
                && record.returned.as_ref().is_none_or(|(end, _)| end.at > Instant::ZERO)
        })
        .collect();
    let streak =
        requests.iter().take_while(|record| record.client() == requests[0].client()).count();
    // Before a partition, the app tells the people the key's value without a request.
    let informed_at = lab.commands().iter().rev().find_map(|(at, command)| {
        matches!(command, Command::InformPeople { key: name } if name == key.name()).then_some(*at)
    });
    let named_count = lab.scenario().names.people.len();
    let place_of =
        |person: Person| requests.iter().position(|record| record.client() == person.client());
    let last_use = |person: Person| {
        let mut last = LastUse::new(lab, person);
        if let Some(place) = place_of(person) {
            last.set_request(requests[place]);
            last.is_idle = named_count == 0 && place > 0 && streak >= REQUESTS_UNTIL_IDLE;
            if requests[place].returned.as_ref().is_none_or(|(end, _)| Some(end.at) > informed_at) {
                return last;
            }
        }
        let context = lab.cluster().client_context(key, person.client());
        if context.is_empty() {
            return last;
        }
        let known = lab.observers.lineages.newest_versions(key, &|dot| context.contains(dot));
        let known: Vec<_> = known.iter().map(|version| text_of(version.value.as_ref())).collect();
        if known.iter().any(|value| value.is_some() && !last.values.contains(value)) {
            last = LastUse {
                verb: text!("knows").to_owned(),
                values: known,
                has_failed: false,
                ..last
            };
        }
        last
    };
    let count = if named_count == 0 { Person::PLAYED.len() } else { named_count };
    let mut people: Vec<Person> = (0..count).map(Person::on_side).collect();
    ringside_sorted::sort_few_by_key(&mut people, |person| place_of(*person).unwrap_or(usize::MAX));
    people.into_iter().map(last_use).collect()
}
