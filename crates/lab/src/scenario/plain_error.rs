//! Rewords JSON errors so that they do not mention this program's types.

use ringside_language::text;

/// Returns the reason of an error of `serde` in plain words: what was expected, and what was found.
///
/// Other reasons stay as they are, in the language of the reader.
pub(super) fn plain_reason(reason: &str) -> String {
    if let Some(reason) = reason_of_text(reason) {
        return reason;
    }
    let Some((found, expected)) = reason.rsplit_once(", expected ") else {
        return reason.to_owned();
    };
    let found = match found.split_once(": ") {
        Some(("invalid type" | "invalid value", found)) => plain_value(found),
        // An object with fields is also read from a list of their values, if that has the right length.
        None if found.starts_with("invalid length") && expected.starts_with("struct") => {
            text!("a list")
        }
        _ => return reason.to_owned(),
    };
    text!("expected {expected}, but found {found}", expected = plain_type(expected))
}

/// Returns the reason why a text is no name or no time, which the store gives in English, in the language of the reader.
fn reason_of_text(reason: &str) -> Option<String> {
    let written = |after| reason.strip_suffix(after);
    if let Some(name) = written(" is not a node name: nodes are called A, B, C and so on") {
        return Some(text!("{name} is not a node name: nodes are called A, B, C and so on"));
    }
    if let Some(written) = written(" is too long") {
        return Some(text!("{written} is too long"));
    }
    if let Some(written) = written(" is negative, but a duration must be zero or more") {
        return Some(text!("{written} is negative, but a duration must be zero or more"));
    }
    let written = written(
        " is not a valid duration: write a number and a unit (us, ms, s, min, h, d), as in \
         \"250ms\"",
    )?;
    Some(text!(
        "{written} is not a valid duration: write a number and a unit (us, ms, s, min, h, d), as in \
         \"250ms\""
    ))
}

fn plain_value(found: &str) -> &str {
    let value = ["integer `", "floating point `", "boolean `", "string "];
    let value = value.into_iter().find_map(|kind| found.strip_prefix(kind));
    match found {
        "map" => text!("an object"),
        "sequence" => text!("a list"),
        "unit variant" => text!("a name without a value"),
        _ => value.map_or(found, |value| value.trim_end_matches('`')),
    }
}

fn plain_type(expected: &str) -> String {
    let whole = |most: u64| text!("a whole number from 0 to {most}");
    match expected.split(' ').next().unwrap_or_default() {
        "u8" => whole(u8::MAX.into()),
        "u16" => whole(u16::MAX.into()),
        "u32" => whole(u32::MAX.into()),
        "u64" => whole(u64::MAX),
        "i32" | "i64" => text!("a whole number").to_owned(),
        "f64" => text!("a number").to_owned(),
        "struct" | "map" => text!("an object with fields").to_owned(),
        "newtype" => text!("an object that gives this name a value").to_owned(),
        _ => match expected {
            "a sequence" => text!("a list"),
            "a boolean" => text!("true or false"),
            "a string" => text!("a string"),
            "a duration with a unit, such as \"250ms\"" => {
                text!("a duration with a unit, such as \"250ms\"")
            }
            "string or map" => text!("a name, or an object with one field"),
            other => other,
        }
        .to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::plain_reason;

    #[test]
    fn reasons_name_no_type_of_the_program() {
        for (reason, plain) in [
            (
                "invalid value: integer `-1`, expected u16",
                "expected a whole number from 0 to 65535, but found -1",
            ),
            (
                "invalid length 2, expected struct Scenario with 11 elements",
                "expected an object with fields, but found a list",
            ),
            ("invalid type: map, expected a sequence", "expected a list, but found an object"),
            (
                "invalid type: string \"x, expected y\", expected f64",
                "expected a number, but found \"x, expected y\"",
            ),
            ("missing field `apart`", "missing field `apart`"),
            ("unknown field `x`, expected `a` or `b`", "unknown field `x`, expected `a` or `b`"),
        ] {
            assert_eq!(plain_reason(reason), plain);
        }
    }
}
