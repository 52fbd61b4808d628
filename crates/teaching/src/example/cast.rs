//! The cast of a typed example: the nodes, people and keys that it mentions. People, such as Ann, make the requests.
//!
//! A typed example is a short script that the user types, with lines such as `Ann reads x`.
//!
//! Names are case-insensitive, and keep the spelling of their first mention. A `Token` is a word of the example's text.

use std::collections::BTreeMap;

use ringside_lab::format::first_few;
use ringside_lab::scenario::{
    LONGEST_NODE_NAME, LONGEST_PERSON_NAME, MAX_KEY_BYTES, MAX_VALUE_BYTES, check_name,
};
use ringside_lab::{MAX_NODES, Names, NodeId, Person};
use ringside_language::text;

use super::cursor::RESERVED_WORDS;
use super::error::{ExampleError, closest_match};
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
                    if let [NewNode { name, position: None }] = &nodes[..]
                        && let Ok(number) = name.text.parse() =>
                {
                    node_count = number;
                    name
                }
                Statement::Nodes(nodes) => {
                    nodes.iter().try_for_each(|node| self.add_node(line, &node.name))?;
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
        if self.ids_by_name.insert(name.text.to_lowercase(), id).is_some()
            || name.is_any_keyword(RESERVED_WORDS)
        {
            return Err(line.error_with_correction(
                name,
                text!("This name is taken."),
                &self.names.of(id),
            ));
        }
        self.names.nodes.push(name.text.clone());
        Ok(())
    }

    fn add_person(&mut self, line: &Line, name: &Token) -> Result<(), ExampleError> {
        let suggested_name = self.names.of(NodeId::of_person(0));
        match self.ids_by_name.get(&name.text.to_lowercase()) {
            Some(id) if id.person().is_some() => return Ok(()),
            Some(_) => {
                let reason = text!(
                    "This is a node, but only people make requests. Use \u{201c}via\u{201d} to choose the coordinator."
                );
                return Err(line.error_with_correction(name, reason, &suggested_name));
            }
            None if self.names.people.len() == NodeId::MAX_PEOPLE => {
                return Err(line.error_with_correction(
                    name,
                    text!("An example can have up to {most} people.", most = NodeId::MAX_PEOPLE),
                    &suggested_name,
                ));
            }
            None => validate_name(line, name, LONGEST_PERSON_NAME)?,
        }
        self.ids_by_name
            .insert(name.text.to_lowercase(), NodeId::of_person(self.names.people.len()));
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
            return Err(line.error_with_correction(
                key,
                text!("A key has 1 to {LONGEST_KEY} bytes.", LONGEST_KEY = MAX_KEY_BYTES),
                "x",
            ));
        }
        if let Some(value) = value.filter(|value| value.text.len() > MAX_VALUE_BYTES) {
            return Err(line.error_with_correction(
                value,
                text!(
                    "A value can have up to {LONGEST_VALUE} bytes.",
                    LONGEST_VALUE = MAX_VALUE_BYTES
                ),
                "v1",
            ));
        }
        self.key_spellings.entry(key.text.to_lowercase()).or_insert_with(|| key.text.clone());
        Ok(())
    }

    /// Returns a key with the spelling of its first mention.
    pub(super) fn key_spelling(&self, key: &Token) -> String {
        self.key_spellings[&key.text.to_lowercase()].clone()
    }

    /// Looks up a node by name. `node_count` is the number of nodes that exist when `line` runs, so a node that joins
    /// later is not found.
    pub(super) fn node(
        &self,
        line: &Line,
        name: &Token,
        node_count: usize,
    ) -> Result<NodeId, ExampleError> {
        let node = self
            .ids_by_name
            .get(&name.text.to_lowercase())
            .filter(|node| node.index() < node_count);
        let names = &self.names.nodes[..node_count.min(self.names.nodes.len())];
        node.copied().ok_or_else(|| {
            unknown_name_error(
                line,
                name,
                text!(
                    "There is no such node here. The nodes are {nodes}.",
                    nodes = first_few(names, 10)
                ),
                names,
            )
        })
    }

    /// Looks up a person or a node by name. `node_count` is the number of nodes that exist when `line` runs.
    pub(super) fn node_or_person(
        &self,
        line: &Line,
        name: &Token,
        node_count: usize,
    ) -> Result<NodeId, ExampleError> {
        self.person(line, name).map(Person::node).or_else(|person_error| {
            // The name is not a person's, so try the nodes. If that fails too, there are two errors to choose from.
            // Report `person_error` if the name resembles a person's name, and `node_error` otherwise.
            let people: Vec<&str> = self.names.people.iter().map(String::as_str).collect();
            let resembles_person =
                name.text.chars().count() > 2 && closest_match(&name.text, &people).is_some();
            self.node(line, name, node_count)
                .map_err(|node_error| if resembles_person { person_error } else { node_error })
        })
    }

    /// Looks up a person by name. A person exists if they make a request anywhere in the example.
    pub(super) fn person(&self, line: &Line, name: &Token) -> Result<Person, ExampleError> {
        let person =
            self.ids_by_name.get(&name.text.to_lowercase()).and_then(|node| Person::of_node(*node));
        person.ok_or_else(|| {
            unknown_name_error(
                line,
                name,
                text!("Nobody with this name makes a request.").to_owned(),
                &self.names.people,
            )
        })
    }
}

fn validate_name(line: &Line, name: &Token, max_length: usize) -> Result<(), ExampleError> {
    check_name(&name.text, max_length).map_err(|_| {
        let corrected_name: String =
            name.text.chars().filter(|letter| letter.is_alphanumeric()).take(max_length).collect();
        line.error_with_correction(
            name,
            text!("A name is one word of up to {longest} characters.", longest = max_length),
            &corrected_name,
        )
    })
}

/// Builds the error for an unknown name, and suggests the most similar known name.
fn unknown_name_error(
    line: &Line,
    name: &Token,
    reason: String,
    known_names: &[String],
) -> ExampleError {
    let known_names: Vec<&str> = known_names.iter().map(String::as_str).collect();
    match closest_match(&name.text, &known_names).or(known_names.last().copied()) {
        Some(similar) => line.error_with_correction(name, reason, similar),
        None => line.error(name, reason, "Ann reads x"),
    }
}
