//! Style advice for a scenario and its story. None of it is an error.

use ringside_language::text;

use super::Rehearsal;
use crate::scenario::Scenario;

impl Scenario {
    /// Lists what readers of the scenario and viewers of its story may find too short or too long.
    pub fn remarks(&self, rehearsal: &Rehearsal) -> Vec<&'static str> {
        let (title, description) = (self.title.chars().count(), self.description.chars().count());
        let seconds = rehearsal.length_ms / 1e3;
        let mut remarks = vec![
            ((5..=50).contains(&title), text!("a title of 5 to 50 characters fits into lists")),
            (
                (100..=400).contains(&description),
                text!("a description of 100 to 400 characters says what to watch for, and is read"),
            ),
            ((3..=6).contains(&self.cluster.nodes), text!("3 to 6 nodes can be watched at once")),
            (
                (20.0..=120.0).contains(&seconds),
                text!("a story of 20 to 120 seconds is watched to its end"),
            ),
        ];
        if let Some(story) = &self.story {
            let [steps, rules] = [story.steps.len(), story.rules.len()];
            remarks.extend([
                ((3..=8).contains(&steps), text!("3 to 8 captions are enough for one thing")),
                (rules > 0, text!("a rule to remember is missing")),
                (!story.suggestion.is_empty(), text!("something to try is missing")),
            ]);
        }
        remarks.into_iter().filter(|(is_fine, _)| !is_fine).map(|(_, remark)| remark).collect()
    }
}
