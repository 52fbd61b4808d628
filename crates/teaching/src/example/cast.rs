//! The cast of a typed example: the nodes, people and keys that it mentions. People, such as Ann, make the requests.
//!
//! A typed example is a short script that the user types, with lines such as `Ann reads x`.
//!
//! Names are case-insensitive, and keep the spelling of their first mention. A `Token` is a word of the example's text.

use std::collections::BTreeMap;

use ringside_lab::Person;
use ringside_lab::format::first_few;
use ringside_lab::scenario::{
    Cluster, LONGEST_NODE_NAME, LONGEST_PERSON_NAME, MAX_KEY_BYTES, MAX_VALUE_BYTES, check_name,
};
use ringside_language::text;
use ringside_sim::MAX_NODES;
use ringside_store::{Names, NodeId};

use super::cursor::RESERVED_WORDS;
use super::error::{ExampleError, first_names};
use super::line::{Line, Token};
use super::statement::{NewNode, ParsedLine, Statement};

/// The number of nodes if the example has no `nodes` line. If such an example sets a greater N, the cluster has N
/// nodes.
const DEFAULT_NODE_COUNT: u32 = 3;

/// The nodes, people and keys that an example mentions.
#[derive(Debug, Default)]
pub(super) struct Cast {
    /// The names of the nodes and the people. Nodes that join later come after the initial nodes.
    pub(super) names: Names,
    /// The number of nodes at the beginning.
    pub(super) initial_node_count: u16,
    /// The first spelling of each key, indexed by the lowercase key.
    key_spellings: BTreeMap<String, String>,
    /// The ID of each node and person, indexed by the lowercase name. A person has a `NodeId` too, because each person
    /// has a hidden node that coordinates their requests.
    ids_by_name: BTreeMap<String, NodeId>,
}

impl Cast {
    pub(super) fn from_lines(lines: &[ParsedLine]) -> Result<Self, ExampleError> {
        let mut cast = Self::default();
        cast.add_initial_nodes(lines)?;
        for ParsedLine { line, statement, .. } in lines {
            match statement {
                Statement::Join(NewNode { name, .. }) => cast.add_node(line, name)?,
                Statement::Request(request) => {
                    cast.add_person(line, &request.person)?;
                    cast.add_key(line, &request.key, request.value.as_ref())?;
                }
                Statement::StartingValue { key, value } => cast.add_key(line, key, Some(value))?,
                Statement::KeyType { key, values, .. } => {
                    // Only the length of a value is checked, so it is enough to pass the longest value.
                    cast.add_key(line, key, values.iter().max_by_key(|value| value.text.len()))?;
                }
                Statement::KeyOnNodes { key, .. }
                | Statement::KeyAtPosition { key, .. }
                | Statement::Show(key)
                | Statement::ShowClocks(key) => cast.add_key(line, key, None)?,
                _ => {}
            }
        }
        Ok(cast)
    }

    /// Adds the nodes that the cluster starts with. `nodes A B C` names them, while `nodes 5` gives only their number.
    fn add_initial_nodes(&mut self, lines: &[ParsedLine]) -> Result<(), ExampleError> {
        let mut node_count = DEFAULT_NODE_COUNT;
        for ParsedLine { line, statement, .. } in lines {
            // The token that sets `node_count`. If the count is out of range, the error points at this token.
            let count_token = match statement {
                Statement::Nodes(nodes)
                    if let [NewNode { name, positions }] = &nodes[..]
                        && positions.is_empty()
                        && let Ok(number) = name.text.parse() =>
                {
                    node_count = number;
                    name
                }
                Statement::Nodes(nodes) => {
                    for node in nodes {
                        check_positions_are_together(line, nodes, node)?;
                        self.add_node(line, &node.name)?;
                    }
                    continue;
                }
                Statement::QuorumSizes([Some(n), ..])
                    if !lines
                        .iter()
                        .any(|other| matches!(other.statement, Statement::Nodes(_))) =>
                {
                    node_count = node_count.max(n.value);
                    &n.token
                }
                _ => continue,
            };
            if !(1..=u32::from(MAX_NODES)).contains(&node_count) {
                return Err(line.error_with_correction(
                    count_token,
                    text!("A cluster has 1 to {MAX_NODES} nodes."),
                    "3",
                ));
            }
        }
        // If the example names no nodes, they get the default names A, B, C and so on.
        if self.names.nodes.is_empty() {
            for node in (0..node_count as u16).map(NodeId) {
                let name = Names::default().of(node);
                self.ids_by_name.insert(name.to_lowercase(), node);
                self.names.nodes.push(name);
            }
        }
        self.initial_node_count = self.names.nodes.len() as u16;
        Ok(())
    }

    fn add_node(&mut self, line: &Line, name: &Token) -> Result<(), ExampleError> {
        let id = NodeId(self.names.nodes.len() as u16);
        if id.0 == MAX_NODES {
            return Err(line.error(
                name,
                text!("A cluster has 1 to {MAX_NODES} nodes."),
                "nodes A B C",
            ));
        }
        validate_name(line, name, LONGEST_NODE_NAME)?;
        if self.ids_by_name.insert(name.lowercase(), id).is_some()
            || name.is_any_keyword(RESERVED_WORDS)
        {
            return Err(line.error_with_sample(name, text!("This name is taken.")));
        }
        self.names.nodes.push(name.text.clone());
        Ok(())
    }

    fn add_person(&mut self, line: &Line, name: &Token) -> Result<(), ExampleError> {
        match self.ids_by_name.get(&name.lowercase()) {
            Some(id) if id.person().is_some() => return Ok(()),
            Some(_) => {
                let reason = text!(
                    "This is a node, but only people make requests. Use “via” to choose the coordinator."
                );
                return Err(line.error(name, reason, "Ann writes x = v1 via A"));
            }
            None if self.names.people.len() == NodeId::MAX_PEOPLE => {
                return Err(line.error_with_sample(
                    name,
                    text!("An example can have up to {most} people.", most = NodeId::MAX_PEOPLE),
                ));
            }
            None => validate_name(line, name, LONGEST_PERSON_NAME)?,
        }
        self.ids_by_name.insert(name.lowercase(), NodeId::of_person(self.names.people.len()));
        self.names.people.push(name.text.clone());
        Ok(())
    }

    /// Checks the lengths of a key and of its value, and records the key's spelling if this is its first mention.
    fn add_key(
        &mut self,
        line: &Line,
        key: &Token,
        value: Option<&Token>,
    ) -> Result<(), ExampleError> {
        if !(1..=MAX_KEY_BYTES).contains(&key.text.len()) {
            return Err(line.error_with_sample(key, text!("A key has 1 to {MAX_KEY_BYTES} bytes.")));
        }
        if let Some(value) = value.filter(|value| value.text.len() > MAX_VALUE_BYTES) {
            let reason = text!("A value can have up to {MAX_VALUE_BYTES} bytes.");
            return Err(line.error_with_sample(value, reason));
        }
        self.key_spellings.entry(key.lowercase()).or_insert_with(|| key.text.clone());
        Ok(())
    }

    /// Says in one line how the text was read. `cluster` is the one that its setup has made.
    pub(super) fn summary(&self, Cluster { n, r, w, .. }: &Cluster) -> String {
        let listed = |names: &[String]| match names {
            [] => text!("none").to_owned(),
            _ => first_names(names),
        };
        text!(
            "Nodes: {nodes}. N={n} R={r} W={w}. Keys: {keys}. People: {people}.",
            nodes = listed(&self.names.nodes[..self.initial_node_count.into()]),
            keys = listed(&self.key_spellings.values().cloned().collect::<Vec<_>>()),
            people = listed(&self.names.people)
        )
    }

    pub(super) fn has_key(&self, word: &Token) -> bool {
        self.key_spellings.contains_key(&word.lowercase())
    }

    pub(super) fn has_node_or_person(&self, word: &Token) -> bool {
        self.ids_by_name.contains_key(&word.lowercase())
    }

    /// Returns a key with the spelling of its first mention.
    pub(super) fn key_spelling(&self, key: &Token) -> String {
        self.key_spellings[&key.lowercase()].clone()
    }

    /// Looks up a node by name. `node_count` is the number of nodes that exist when `line` runs, so a node that joins
    /// later is not found.
    pub(super) fn node(
        &self,
        line: &Line,
        name: &Token,
        node_count: usize,
    ) -> Result<NodeId, ExampleError> {
        let node = self.ids_by_name.get(&name.lowercase()).filter(|node| node.index() < node_count);
        node.copied().ok_or_else(|| {
            let nodes = self.list_nodes(node_count);
            line.error_with_sample(
                name,
                text!("There is no such node here. The nodes are {nodes}."),
            )
        })
    }

    /// Lists the names of the first `node_count` nodes for a message.
    fn list_nodes(&self, node_count: usize) -> String {
        first_few(&self.names.nodes[..node_count.min(self.names.nodes.len())], 10)
    }

    /// Looks up a person or a node by name. `node_count` is the number of nodes that exist when `line` runs.
    pub(super) fn node_or_person(
        &self,
        line: &Line,
        name: &Token,
        node_count: usize,
    ) -> Result<NodeId, ExampleError> {
        let person = self.person(line, name).map(Person::node);
        person.or_else(|_| self.node(line, name, node_count)).map_err(|_| {
            let reason = text!(
                "There is no such node here, and nobody with this name makes a request. The nodes are {nodes}.",
                nodes = self.list_nodes(node_count)
            );
            line.error_with_sample(name, reason)
        })
    }

    /// Looks up a person by name. A person exists if they make a request anywhere in the example.
    pub(super) fn person(&self, line: &Line, name: &Token) -> Result<Person, ExampleError> {
        let person =
            self.ids_by_name.get(&name.lowercase()).and_then(|node| Person::of_node(*node));
        person.ok_or_else(|| {
            line.error(name, text!("Nobody with this name makes a request."), "Ann reads x")
        })
    }
}

fn validate_name(line: &Line, name: &Token, max_length: usize) -> Result<(), ExampleError> {
    check_name(&name.text, max_length).map_err(|_| {
        let reason =
            text!("A name is one word of up to {longest} characters.", longest = max_length);
        line.error_with_sample(name, reason)
    })
}

/// Refuses a line such as `nodes A at 5, B at 20, A at 45`, which lists tokens in the order of the ring.
fn check_positions_are_together(
    line: &Line,
    nodes: &[NewNode],
    node: &NewNode,
) -> Result<(), ExampleError> {
    let same = nodes.iter().filter(|other| other.name.text == node.name.text);
    let positions: Vec<&str> =
        same.flat_map(|other| &other.positions).map(|at| at.token.text.as_str()).collect();
    if positions.len() == node.positions.len() {
        return Ok(());
    }
    Err(line.error(
        &node.name,
        text!("A node is listed once, with all its positions."),
        format!("nodes {} at {}", node.name.text, positions.join(" and ")),
    ))
}
