//! Reads a typed clock, in the notations of textbooks and papers.

use ringside_language::text;
use ringside_store::NodeId;
use ringside_store::version::VersionVector;
use thiserror::Error;

use super::actor_of;

/// The maximum number of distinct node names in the two clocks together.
const MAX_NAMES: usize = 26;
/// The brackets that may enclose a clock. The last two are the mathematical angle brackets.
const BRACKETS: &str = "{}()[]<>⟨⟩";

/// The mistake in the text of one clock.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub(super) enum ClockMistake {
    #[error("{}", text!("it is empty; write an empty clock as {empty}", empty = "{}"))]
    Empty,
    #[error("{}", text!("“{entry}” is not a valid entry: write a name and a counter, as in A:2"))]
    InvalidEntry { entry: String },
    #[error("{}", text!("“{entry}” has no name before its counter"))]
    MissingName { entry: String },
    #[error("{}", text!("more than {most} names", most = MAX_NAMES))]
    TooManyNames,
    #[error("{}", text!("{name} appears twice"))]
    RepeatedName { name: String },
}

/// Rewrites each bracketed pair of a name and a counter with a colon, so that `(A,2)`, `[A,2]` and `{A,2}` become `A:2`.
fn pairs_with_colons(text: &str) -> String {
    let mut rewritten = String::new();
    for piece in text.split_inclusive([')', ']', '}']) {
        let pair = piece
            .strip_suffix([')', ']', '}'])
            .and_then(|piece| piece.rsplit_once(['(', '[', '{']));
        let pair = pair.and_then(|(before, pair)| Some((before, pair.split_once(',')?)));
        match pair {
            // Rewrite only a name followed by a number. `(2,7)` and `(A:2,7)` are whole clocks, and stay as they are.
            Some((before, (name, counter)))
                if !name.contains([':', '='])
                    && !before.trim_end().ends_with(char::is_alphanumeric)
                    && name.trim().parse::<u64>().is_err()
                    && counter.trim().parse::<u64>().is_ok() =>
            {
                // The user may leave out the comma between pairs, as in `(A,2)(B,7)`. Insert it in that case.
                let comma =
                    if rewritten.is_empty() || before.contains([',', ';']) { "" } else { "," };
                rewritten.extend([before, comma, name, ":", counter]);
            }
            _ => rewritten.push_str(piece),
        }
    }
    rewritten
}

/// Removes the name that figure 3 of the Dynamo paper puts before a list of pairs: the `D1` of `D1([Sx,1])`.
/// Also removes the label before a list of counters without names: the `V1 =` of `V1 = 1, 2, 0`.
fn without_version_name(text: &str) -> &str {
    if let Some((label, counters)) = text.split_once(['=', ':'])
        && label.trim().chars().all(char::is_alphanumeric)
        && (counters.contains(',') || is_spaced_list(counters))
        && (text.contains('=') || counters.trim_start().starts_with(['(', '[']))
        && !counters.contains(['=', ':'])
        && !counters.contains(char::is_alphabetic)
    {
        return counters;
    }
    let clock = text.trim_start().trim_start_matches(char::is_alphanumeric).trim_start();
    let is_list = clock
        .strip_prefix(['(', '['])
        .is_some_and(|rest| rest.trim_start().starts_with(['(', '[']));
    if is_list { clock } else { text }
}

/// Whether a text is several counters in brackets, with only spaces between them: `[1 0 2]`.
fn is_spaced_list(text: &str) -> bool {
    let is_bracket = |character| BRACKETS.contains(character);
    let inner = text.trim().strip_circumfix(is_bracket, is_bracket);
    let counters: Vec<&str> = inner.unwrap_or_default().split_whitespace().collect();
    counters.len() > 1 && counters.iter().all(|counter| counter.parse::<u64>().is_ok())
}

/// A clock, and how many of its counters were typed with a name and without one.
#[derive(Default)]
pub(super) struct TypedClock {
    pub(super) vector: VersionVector,
    pub(super) named_count: usize,
    pub(super) unnamed_count: usize,
}

/// Parses one clock, and appends any new node names to `names`.
pub(super) fn parse_clock(text: &str, names: &mut Vec<String>) -> Result<TypedClock, ClockMistake> {
    let is_padding = |character: char| character.is_whitespace() || BRACKETS.contains(character);
    let with_colons = pairs_with_colons(without_version_name(text));
    let inner = with_colons.trim_matches(is_padding);
    let mut clock = TypedClock::default();
    if inner.is_empty() {
        return if text.trim().is_empty() { Err(ClockMistake::Empty) } else { Ok(clock) };
    }
    // The clock itself cannot tell which names have appeared, because it does not store a counter of 0.
    let mut seen_indices = Vec::new();
    let entries: Vec<&str> = if is_spaced_list(&with_colons) {
        inner.split_whitespace().collect()
    } else {
        inner.split([',', ';']).map(str::trim).collect()
    };
    for (index, entry) in entries.into_iter().enumerate() {
        let (name, counter) = if let Some((name, counter)) = entry.split_once([':', '=']) {
            clock.named_count += 1;
            (name.trim().trim_matches(['"', '\'']).to_owned(), counter.trim())
        } else {
            clock.unnamed_count += 1;
            (NodeId(index as u16).to_string(), entry)
        };
        let counter: u64 =
            counter.parse().map_err(|_| ClockMistake::InvalidEntry { entry: entry.to_owned() })?;
        if name.contains(|character| BRACKETS.contains(character)) {
            return Err(ClockMistake::InvalidEntry { entry: entry.to_owned() });
        }
        if name.is_empty() {
            return Err(ClockMistake::MissingName { entry: entry.to_owned() });
        }
        let node_index =
            names.iter().position(|known_name| *known_name == name).unwrap_or_else(|| {
                names.push(name.clone());
                names.len() - 1
            });
        if node_index >= MAX_NAMES {
            return Err(ClockMistake::TooManyNames);
        }
        if seen_indices.contains(&node_index) {
            return Err(ClockMistake::RepeatedName { name });
        }
        seen_indices.push(node_index);
        clock.vector.raise(actor_of(NodeId(node_index as u16)), counter);
    }
    Ok(clock)
}

/// Whether a clock mixes counters with and without a name, or the names of one clock differ from those that the other
/// clock's counters get. Both clocks have `name_count` different names in all.
pub(super) fn has_doubtful_names(clocks: &[TypedClock; 2], name_count: usize) -> bool {
    let is_mixed = |clock: &TypedClock| clock.named_count > 0 && clock.unnamed_count > 0;
    let lacks_names = |clock: &TypedClock| clock.named_count + clock.unnamed_count < name_count;
    clocks.iter().any(is_mixed)
        || (clocks.iter().any(|clock| clock.unnamed_count > 0) && clocks.iter().all(lacks_names))
}
