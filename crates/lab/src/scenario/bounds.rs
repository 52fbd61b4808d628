//! Bounds of values in scenarios and commands, with the errors that explain them.

use std::fmt::Display;
use std::ops::RangeInclusive;

use ringside_language::text;
use ringside_store::{Duration, NodeId};

use crate::scenario::ScenarioError;

/// The result of a check.
pub type Check = Result<(), ScenarioError>;

/// The longest duration that a field may hold, such as that of a run, a timeout or a delay.
pub const LONGEST: Duration = Duration::from_secs(1_000 * 86_400);

/// Checks that a value lies within bounds.
///
/// # Errors
///
/// Names the field at `path`, with the bounds.
pub fn between<T: PartialOrd + Display + Copy>(
    path: &str,
    value: T,
    bounds: RangeInclusive<T>,
) -> Check {
    if bounds.contains(&value) {
        return Ok(());
    }
    let (low, high) = (bounds.start(), bounds.end());
    Err(ScenarioError::new(path, text!("{value} is out of bounds: use {low} to {high}")))
}

/// Checks that a duration is neither zero nor too long.
pub(crate) fn positive(path: &str, duration: Duration) -> Check {
    if duration == Duration::ZERO {
        return Err(ScenarioError::new(path, text!("must be longer than zero")));
    }
    not_too_long(path, duration)
}

/// Checks that a duration is at most [`LONGEST`].
pub(crate) fn not_too_long(path: &str, duration: Duration) -> Check {
    if duration > LONGEST {
        return Err(ScenarioError::new(path, text!("{duration} is longer than {LONGEST}")));
    }
    Ok(())
}

/// Checks that a text has at most `most` bytes.
///
/// # Errors
///
/// Names the field at `path`, with the bounds.
pub fn short(path: &str, text: &str, most: usize) -> Check {
    if text.len() > most {
        let reason = text!("{length} bytes long, but the maximum is {most}", length = text.len());
        return Err(ScenarioError::new(path, reason));
    }
    Ok(())
}

/// Checks that a node is one of the first `nodes`.
pub(crate) fn known(path: &str, node: NodeId, nodes: u16) -> Check {
    if node.0 < nodes {
        return Ok(());
    }
    let first = NodeId(0);
    let last = NodeId(nodes.saturating_sub(1));
    let reason = text!("there is no node {node}: the nodes are {first} to {last}");
    Err(ScenarioError::new(path, reason))
}

/// As [`known`], but accepts a person's own node too.
pub(crate) fn known_or_person(path: &str, node: NodeId, nodes: u16) -> Check {
    if node.person().is_some() { Ok(()) } else { known(path, node, nodes) }
}
