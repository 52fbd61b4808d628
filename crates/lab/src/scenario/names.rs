//! Checks of the names of nodes and people.

use ringside_language::text;
use ringside_sim::MAX_NODES;
use ringside_store::{Names, NodeId};

use super::ScenarioError;
use super::bounds::CheckResult;

/// The most characters of a node's name. A longer one would not fit beside the ring.
pub const LONGEST_NODE_NAME: usize = 8;
/// The most characters of a person's name.
pub const LONGEST_PERSON_NAME: usize = 16;

/// Checks that a name is one word of at most `longest` characters.
///
/// # Errors
///
/// Says what a name must be.
pub fn check_name(name: &str, longest: usize) -> CheckResult {
    let is_allowed = |letter: char| {
        !letter.is_whitespace() && !letter.is_control() && letter != '"' && letter != '\\'
    };
    if (1..=longest).contains(&name.chars().count()) && name.chars().all(is_allowed) {
        return Ok(());
    }
    Err(ScenarioError::new("", text!("a name is one word of up to {longest} characters")))
}

pub(super) fn check(names: &Names) -> CheckResult {
    let lists = [
        ("nodes", &names.nodes, usize::from(MAX_NODES), LONGEST_NODE_NAME),
        ("people", &names.people, NodeId::MAX_PEOPLE, LONGEST_PERSON_NAME),
    ];
    let mut taken: Vec<&str> = Vec::new();
    for (field, list, most, longest) in lists {
        if list.len() > most {
            let reason = text!("{number} entries, but the maximum is {most}", number = list.len());
            return Err(ScenarioError::new(field, reason));
        }
        for (index, name) in list.iter().enumerate() {
            let path = format!("{field}[{index}]");
            check_name(name, longest).map_err(|error| error.within(&path))?;
            if taken.contains(&name.as_str()) {
                return Err(ScenarioError::new(path, text!("{at} appears twice", at = name)));
            }
            taken.push(name);
        }
    }
    Ok(())
}
