//! Suggests `--initial` if a read returned a value before anyone wrote it.

use ringside_lab::checker::register::presumed_initial;
use ringside_lab::checker::{Datum, RecordedHistory};

/// Returns the value, and the question up to the result of the answer "yes".
pub(super) fn question<'record>(
    record: &'record RecordedHistory,
    initial: &Datum,
) -> Option<(&'record Datum, String)> {
    let value = presumed_initial(&record.history, initial)?;
    // Siblings are a list of values that were written, and no value.
    let written = |value: &&Datum| {
        record.history.operations().iter().any(|operation| operation.call.written() == Some(*value))
    };
    let parts = value.as_list();
    if !parts.is_empty() && parts.iter().all(|part| written(&part)) {
        return None;
    }
    let argument = argument(value)?;
    Some((value, format!("Did the registers begin with {value}? With --initial {argument}")))
}

/// Returns the text from which the command line reads a value, or `None` if there is none.
fn argument(value: &Datum) -> Option<String> {
    let reads = |text: &str| text.parse().as_ref() == Ok(value);
    let plain = value.to_string();
    let is_one_word =
        plain.chars().all(|character| character.is_alphanumeric() || ":-_.".contains(character));
    if is_one_word && reads(&plain) {
        return Some(plain);
    }
    let quoted = serde_json::to_string(value).ok()?;
    (reads(&quoted) && !quoted.contains('\'')).then(|| format!("'{quoted}'"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_proposed_value_is_read_as_itself() {
        for (text, expected) in [
            ("0", "0"),
            ("-7", "-7"),
            (":x", ":x"),
            ("blue", "blue"),
            ("\"0\"", "'\"0\"'"),
            ("two words", "'\"two words\"'"),
            ("[1 2]", "'[1,2]'"),
            ("1.5", "1.5"),
        ] {
            let value: Datum = text.parse().expect("any text");
            let argument = argument(&value).expect(text);
            assert_eq!(argument, expected);
            assert_eq!(argument.trim_matches('\'').parse(), Ok(value), "{argument}");
        }
    }
}
