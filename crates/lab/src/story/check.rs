//! Checks of stories.

use ringside_language::text;

use super::{Step, Story};
use crate::scenario::ScenarioError;
use crate::scenario::bounds::{check_length, check_node};

/// The most steps that a story may have.
const MAX_STEPS: usize = 40;
/// The longest caption, rule or suggestion, in bytes: three sentences at most.
const LONGEST_CAPTION: usize = 400;

impl Story {
    /// Checks every value of a story in a scenario with this number of nodes, those that join included.
    ///
    /// # Errors
    ///
    /// The first invalid field, and the reason.
    pub(crate) fn check(&self, nodes: u16) -> Result<(), ScenarioError> {
        let error = |path: &str, reason: String| Err(ScenarioError::new(path, reason));
        if self.steps.is_empty() || self.steps.len() > MAX_STEPS {
            let count = self.steps.len();
            return error(
                "steps",
                text!("{count} entries, but it needs 1 to {MOST_STEPS}", MOST_STEPS = MAX_STEPS),
            );
        }
        for (index, step) in self.steps.iter().enumerate() {
            step.check(nodes).map_err(|error| error.within(format!("steps[{index}]")))?;
        }
        for (index, rule) in self.rules.iter().enumerate() {
            check_length(&format!("rules[{index}]"), rule, LONGEST_CAPTION)?;
        }
        check_length("try", &self.suggestion, LONGEST_CAPTION)
    }
}

impl Step {
    fn check(&self, nodes: u16) -> Result<(), ScenarioError> {
        if self.caption.trim().is_empty() {
            return Err(ScenarioError::new("caption", text!("must not be empty")));
        }
        check_length("caption", &self.caption, LONGEST_CAPTION)?;
        for (index, node) in self.look.nodes.iter().enumerate() {
            check_node(&format!("look.nodes[{index}]"), *node, nodes)?;
        }
        Ok(())
    }
}
