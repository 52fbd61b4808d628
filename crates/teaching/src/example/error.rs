//! Errors and warnings of typed examples.

use std::fmt;

use ringside_lab::format::{client_text, first_few, shortened};
use ringside_language::text;

use crate::plain_word::why_not_plain;

/// An error in a line that cannot be parsed or run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExampleError {
    /// The line number, starting at 1.
    pub line: u32,
    /// The offending word, or the last word of the line if something is missing after it.
    pub word: String,
    /// The reason, in whole sentences.
    pub reason: String,
    /// A valid line to suggest to the user.
    pub suggestion: Suggestion,
}

/// A valid line to suggest instead of an invalid line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Suggestion {
    /// The same line with a correction. The example accepts this line, and it has all the names that were typed.
    Correction(String),
    /// A sample of the kind of line that the user probably meant.
    Sample(String),
    /// No suggestion would help, for example because the text is too long.
    Nothing,
}

impl ExampleError {
    /// Formats the location and the reason, without the suggestion.
    pub fn message(&self) -> String {
        located(self.line, &self.word, &self.reason)
    }
}

/// A remark on a line that is accepted, but probably means something else.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    /// The line number, starting at 1.
    pub line: u32,
    word: String,
    reason: String,
}

impl Warning {
    /// Returns the warning for a name that is no plain word.
    pub(super) fn about_name(line: u32, name: &str) -> Option<Self> {
        Some(Self::new(line, name, why_not_plain(name)?))
    }

    pub(super) fn new(line: u32, word: &str, reason: impl Into<String>) -> Self {
        Self { line, word: word.to_owned(), reason: reason.into() }
    }

    /// Formats the location and the reason.
    pub fn message(&self) -> String {
        located(self.line, &self.word, &self.reason)
    }
}

fn located(line: u32, word: &str, reason: &str) -> String {
    if word.is_empty() {
        return text!("line {line}: {reason}");
    }
    let word = displayed_word(word);
    text!("line {line}, at “{word}”: {reason}")
}

/// Shortens a user's word for a message, and replaces its control characters.
pub(super) fn displayed_word(word: &str) -> String {
    client_text(&shortened(&word.replace(char::is_control, "\u{fffd}"), 40))
}

/// Lists the first few of a user's names, for the line that says how a text was read.
pub(super) fn first_names(names: &[String]) -> String {
    first_few(&names.iter().map(|name| displayed_word(name)).collect::<Vec<_>>(), 6)
}

impl fmt::Display for ExampleError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message())?;
        match &self.suggestion {
            Suggestion::Correction(line) => {
                write!(f, " {}", text!("Try: {line}", line = super::statement_of(line)))
            }
            Suggestion::Sample(line) => write!(f, " {}", text!("For example: {line}")),
            Suggestion::Nothing => Ok(()),
        }
    }
}

impl std::error::Error for ExampleError {}

/// Returns the candidate that `word` is most likely a misspelling of, or `None` if no candidate is similar enough.
pub(super) fn closest_match<'word>(word: &str, candidates: &[&'word str]) -> Option<&'word str> {
    let word = word.to_lowercase();
    let distances = candidates.iter().filter_map(|candidate| {
        let lowercase = candidate.to_lowercase();
        let distance = strsim::osa_distance(&word, &lowercase);
        // Two edits can make another word, such as "reads" from "sends", so the words must also begin alike.
        let begins_alike = word.chars().take(2).eq(lowercase.chars().take(2));
        let max_distance = if word.chars().count() > 4 && begins_alike { 2 } else { 1 };
        (distance <= max_distance).then_some((distance, *candidate))
    });
    distances.min_by_key(|(distance, _)| *distance).map(|(_, candidate)| candidate)
}

/// If `word` names a feature that a Dynamo-style store lacks, returns an explanation and a sample of a valid line.
pub(super) fn unsupported_feature(word: &str) -> Option<(&'static str, &'static str)> {
    let word = word.to_lowercase();
    let stem = word.split(['(', ':']).next().unwrap_or_default();
    let is_among = |keywords: &str| {
        keywords
            .split(' ')
            .any(|keyword| stem == keyword || stem.strip_suffix('s') == Some(keyword))
    };
    if is_among("cas compare compare-and-set compare-and-swap swap if") {
        let reason = text!(
            "This store has no compare-and-set: a write cannot depend on the current value. Read first, and then write."
        );
        Some((reason, "Ann reads x"))
    } else if is_among(
        "leader primary master follower backup elect election promote raft paxos consensus",
    ) {
        let reason = text!(
            "This store has no leader and no consensus: any node can coordinate any request."
        );
        Some((reason, "Ann writes x = v1 via A"))
    } else if is_among("transaction begin commit abort rollback lock unlock 2pc") {
        let reason = text!(
            "This store has no transactions and no locks: each request reads or writes one key."
        );
        Some((reason, "Ann writes x = v1"))
    } else if is_among("increment decrement append counter") {
        let reason = text!(
            "Only a counter or a set can be updated in place. Declare it with “likes is a counter” or “cart is a set”."
        );
        Some((reason, "Ann adds 1 to likes"))
    } else {
        None
    }
}
