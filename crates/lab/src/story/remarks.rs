//! Style advice for a scenario and its story. None of it is an error.

use ringside_language::text;

use super::Rehearsal;
use crate::scenario::Scenario;

impl Scenario {
    /// Lists what readers of the scenario and viewers of its story may find too short or too long.
    pub fn remarks(&self, rehearsal: &Rehearsal) -> Vec<&'static str> {
        let title = self.title.chars().count();
        let description = self.description.chars().count();
        let seconds = rehearsal.length_ms / 1e3;
        let mut remarks = vec![
            (
                (5..=50).contains(&title),
                text!("the title should have 5 to 50 characters, so that it fits in lists"),
            ),
            (
                (100..=400).contains(&description),
                text!(
                    "the description should have 100 to 400 characters, and say what to watch for"
                ),
            ),
            (
                (3..=6).contains(&self.cluster.nodes),
                text!("use 3 to 6 nodes, so that viewers can follow all of them"),
            ),
            ((20.0..=120.0).contains(&seconds), text!("the story should last 20 to 120 seconds")),
        ];
        if let Some(story) = &self.story {
            let [steps, rules] = [story.steps.len(), story.rules.len()];
            remarks.extend([
                ((3..=8).contains(&steps), text!("the story should have 3 to 8 captions")),
                (rules > 0, text!("add a rule to remember")),
                (!story.suggestion.is_empty(), text!("add something to try")),
            ]);
        }
        remarks.into_iter().filter(|(is_fine, _)| !is_fine).map(|(_, remark)| remark).collect()
    }
}
