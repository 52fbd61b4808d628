//! Names of nodes and people in texts.
//!
//! Names affect only the display. Like the reader's language, they are set for all texts that a thread writes. No node
//! reads them, so they do not affect a run or its digest.

use std::cell::RefCell;

use serde::{Deserialize, Serialize};

use crate::NodeId;

/// The names of people who were given none.
const PEOPLE: [&str; NodeId::MAX_PEOPLE] = ["Ann", "Ben", "Cy", "Dee", "Eve", "Fay", "Gus", "Hal"];

/// The names of a cluster's nodes and of its people. Nodes without a name are A, B, C and so on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Names {
    /// The names of the nodes, by number. Those after the first nodes are for nodes that join.
    pub nodes: Vec<String>,
    /// The names of the people, by number.
    pub people: Vec<String>,
}

/// The names that a thread uses.
struct InUse {
    names: Names,
    /// Whether serialized text uses them too.
    is_in_file: bool,
}

static NO_NAMES: Names = Names { nodes: Vec::new(), people: Vec::new() };

thread_local! {
    static IN_USE: RefCell<InUse> = const {
        RefCell::new(InUse { names: Names { nodes: Vec::new(), people: Vec::new() }, is_in_file: false })
    };
}

impl Names {
    /// Whether no name is given.
    pub const fn is_empty(&self) -> bool {
        self.nodes.is_empty() && self.people.is_empty()
    }

    /// Displays nodes with these names from now on.
    pub fn use_in_texts(&self) {
        self.install(false);
    }

    /// Displays nodes with these names during a call.
    pub fn in_texts<T>(&self, call: impl FnOnce() -> T) -> T {
        let before = self.install(false);
        let result = call();
        IN_USE.set(before);
        result
    }

    /// Displays, serializes and deserializes nodes with these names during a call.
    pub fn in_file<T>(&self, call: impl FnOnce() -> T) -> T {
        let before = self.install(true);
        let result = call();
        IN_USE.set(before);
        result
    }

    fn install(&self, is_in_file: bool) -> InUse {
        IN_USE.replace(InUse { names: self.clone(), is_in_file })
    }

    /// Calls a function with the names that this thread shows to the user.
    pub(crate) fn with_shown_names<T>(call: impl FnOnce(&Self) -> T) -> T {
        IN_USE.with_borrow(|in_use| call(&in_use.names))
    }

    /// Calls a function with the names of the file that is being read or written. Outside a file there are none.
    pub fn with_file_names<T>(call: impl FnOnce(&Self) -> T) -> T {
        IN_USE.with_borrow(|in_use| call(if in_use.is_in_file { &in_use.names } else { &NO_NAMES }))
    }

    /// Returns the name of a node. If its default name was given to another node, a 2 is appended.
    pub fn of(&self, node: NodeId) -> String {
        let person = node.person();
        let given = person.map_or(self.nodes.get(node.index()), |person| self.people.get(person));
        if let Some(name) = given {
            return name.clone();
        }
        let mut name = person.map_or_else(|| node.letters(), |person| PEOPLE[person].to_owned());
        while self.nodes.contains(&name) || self.people.contains(&name) {
            name.push('2');
        }
        name
    }

    /// Finds the node with a name.
    pub fn find(&self, name: &str) -> Option<NodeId> {
        let among = |names: &[String]| names.iter().position(|other| other == name);
        if let Some(index) = among(&self.nodes) {
            return Some(NodeId(index as u16));
        }
        if let Some(person) = among(&self.people) {
            return (person < NodeId::MAX_PEOPLE).then(|| NodeId::of_person(person));
        }
        let default = name.trim_end_matches('2');
        let person = PEOPLE.iter().position(|other| *other == default).map(NodeId::of_person);
        person.or_else(|| NodeId::from_letters(default)).filter(|node| self.of(*node) == name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_node_has_a_name_of_its_own() {
        let owned = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
        let names = Names { nodes: owned(&["B", "M1", "D"]), people: owned(&["Ben"]) };
        let nodes = (0..5).map(NodeId).chain((0..3).map(NodeId::of_person));
        let written: Vec<String> = nodes.clone().map(|node| names.of(node)).collect();
        assert_eq!(written, ["B", "M1", "D", "D2", "E", "Ben", "Ben2", "Cy"]);
        assert!(nodes.into_iter().all(|node| names.find(&names.of(node)) == Some(node)));
        assert_eq!([names.find("A"), names.find("Ann"), names.find("E2")], [None; 3]);
    }

    #[test]
    fn names_hold_only_during_their_call_and_reach_files_only_on_request() {
        let names = Names { nodes: vec!["M1".to_owned()], people: Vec::new() };
        let both = || (NodeId(0).to_string(), Names::with_file_names(|names| names.of(NodeId(0))));
        assert_eq!(names.in_texts(both), ("M1".to_owned(), "A".to_owned()));
        assert_eq!(names.in_file(both), ("M1".to_owned(), "M1".to_owned()));
        assert_eq!(both(), ("A".to_owned(), "A".to_owned()));
    }
}
