//! The built-in lessons.

use super::{Lesson, Text};
use ringside_lab::ScenarioError;

/// Embeds the lessons. Each lesson has two files that are named after it: its structure and its English texts.
macro_rules! lessons {
    ($($name:literal),+ $(,)?) => {
        /// The names of the built-in lessons, in the order of the course.
        pub const LESSONS: &[&str] = &[$($name),+];

        /// Returns the contents of a lesson's two files: its structure and its English texts.
        fn files(name: &str) -> Option<[&'static str; 2]> {
            match name {
                $($name => Some([
                    include_str!(concat!("../../lessons/", $name, ".json")),
                    include_str!(concat!("../../lessons/en/", $name, ".json")),
                ]),)+
                _ => None,
            }
        }
    };
}

lessons! {
    "replicas", "keys", "stale", "quorums", "repair", "siblings", "partition", "handoff", "gossip", "clocks", "carts",
    "crdts", "merkle", "deletes", "durability", "linearizable", "slo",
}

/// Embeds the incidents. Each is one file with its texts, like a leader's own.
macro_rules! incidents {
    ($($name:literal),+ $(,)?) => {
        /// The names of the built-in incidents, from easy to hard. A name tells the complaint, and not the cause.
        pub const INCIDENTS: &[&str] = &[$($name),+];

        fn incident_file(name: &str) -> Option<&'static str> {
            match name {
                $($name => Some(include_str!(concat!("../../incidents/", $name, ".json"))),)+
                _ => None,
            }
        }
    };
}

incidents! {
    "old-prices", "missing-accounts", "checkout-errors", "error-pages", "vanishing-edits", "server-is-back", "rush-hour",
}

/// Parses a built-in lesson or incident, or returns `None` if no lesson has this name.
///
/// # Errors
///
/// Returns an error if an embedded file is invalid, which a test rules out.
pub fn built_in(name: &str) -> Option<Result<Lesson, ScenarioError>> {
    let Some([structure, text]) = files(name) else {
        return incident_file(name).map(Lesson::parse_unchecked);
    };
    Some(
        Lesson::parse_unchecked(structure)
            .and_then(|lesson| Ok(Lesson { text: Text::parse(text)?, ..lesson })),
    )
}
