//! Bounds of values in scenarios and commands, with the errors that explain them.

use std::fmt::Display;
use std::ops::RangeInclusive;

use ringside_language::text;
use ringside_store::{Duration, NodeId};

use crate::scenario::ScenarioError;

/// The result of a check.
pub type CheckResult = Result<(), ScenarioError>;

/// The longest duration that a field may hold, such as that of a run, a timeout or a delay.
pub const MAX_DURATION: Duration = Duration::from_secs(1_000 * 86_400);

/// Checks that a value lies within bounds.
///
/// # Errors
///
/// Names the field at `path`, with the bounds.
pub fn check_range<T: PartialOrd + Display + Copy>(
    path: &str,
    value: T,
    bounds: RangeInclusive<T>,
) -> CheckResult {
    if bounds.contains(&value) {
        return Ok(());
    }
    let low = bounds.start();
    let high = bounds.end();
    Err(ScenarioError::new(path, text!("{value} is out of bounds: use {low} to {high}")))
}

/// Checks that a duration is neither zero nor too long.
pub(crate) fn check_positive(path: &str, duration: Duration) -> CheckResult {
    if duration == Duration::ZERO {
        return Err(ScenarioError::new(path, text!("must be longer than zero")));
    }
    check_max_duration(path, duration)
}

/// Checks that a duration is at most [`MAX_DURATION`].
pub(crate) fn check_max_duration(path: &str, duration: Duration) -> CheckResult {
    if duration > MAX_DURATION {
        // Give the duration in days, like the limit. Round up, so that it is visibly longer than the limit.
        let centidays = duration.as_us().div_ceil(86_400_000_000 / 100);
        let duration = format!("{}d", centidays as f64 / 100.0);
        return Err(ScenarioError::new(
            path,
            text!("{duration} is longer than {LONGEST}", LONGEST = MAX_DURATION),
        ));
    }
    Ok(())
}

/// Checks that a text has at most `most` bytes.
///
/// # Errors
///
/// Names the field at `path`, with the bounds.
pub fn check_length(path: &str, text: &str, most: usize) -> CheckResult {
    if text.len() > most {
        let reason = text!("{length} bytes long, but the maximum is {most}", length = text.len());
        return Err(ScenarioError::new(path, reason));
    }
    Ok(())
}

/// Checks that a node is one of the first `nodes`.
pub(crate) fn check_node(path: &str, node: NodeId, nodes: u16) -> CheckResult {
    if node.0 < nodes {
        return Ok(());
    }
    let first = NodeId(0);
    let last = NodeId(nodes.saturating_sub(1));
    let reason = text!("there is no node {node}: the nodes are {first} to {last}");
    Err(ScenarioError::new(path, reason))
}

/// As [`check_node`], but accepts a person's own node too.
pub(crate) fn check_node_or_person(path: &str, node: NodeId, nodes: u16) -> CheckResult {
    if node.person().is_some() { Ok(()) } else { check_node(path, node, nodes) }
}
