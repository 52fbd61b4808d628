//! A reader of Jepsen's log and `history.txt`, which have an event on a line: process, type, function and value.

use std::collections::BTreeMap;

use super::{ReadError, edn};
use crate::Datum;

/// The types of events, as they are logged.
const TYPES: [&str; 4] = [":invoke", ":ok", ":fail", ":info"];

/// Whether one of a text's first lines is an invocation, and the text does not begin like EDN.
pub(super) fn is_log(text: &str) -> bool {
    let is_edn = text.trim_start().starts_with(['{', '[', '(', '#', ';']);
    !is_edn && text.lines().take(1_000).filter_map(fields).any(|[_, phase, ..]| phase == ":invoke")
}

/// Passes on the events of a text with their lines. A log has other lines too, which are skipped.
pub(super) fn read(
    text: &str,
    mut event: impl FnMut(u32, Datum) -> Result<(), ReadError>,
) -> Result<(), ReadError> {
    for (line, text) in (1..).zip(text.lines()) {
        let Some(fields) = fields(text) else { continue };
        let mut map = BTreeMap::new();
        for (name, text) in ["process", "type", "f", "value"].into_iter().zip(fields) {
            let datum = edn::parse_first(text).ok_or_else(|| ReadError {
                line,
                problem: format!("the {name} of this event, {text}, is not EDN"),
            })?;
            map.insert(Datum::Text(name.to_owned()), datum);
        }
        event(line, Datum::Map(map))?;
    }
    Ok(())
}

/// Returns the process, type and function of an event, and the text from its value on, or `None` for another line.
fn fields(line: &str) -> Option<[&str; 4]> {
    // In a log, the time and the source of the message come first.
    let mut rest = line.split_once(" - ").map_or(line, |(_, event)| event).trim();
    let mut word = || {
        let (word, after) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
        rest = after.trim_start();
        word
    };
    let [process, phase, f] = [word(), word(), word()];
    let value = if rest.is_empty() { "nil" } else { rest };
    (TYPES.contains(&phase) && !f.is_empty()).then_some([process, phase, f, value])
}
