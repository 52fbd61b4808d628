//! Axes of a sweep: a varied field and its values.

use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// The maximum number of values for one field.
const MAX_VALUES: usize = 100_000;

/// A field of the scenario that a sweep varies, and the values that it takes, in order.
///
/// The text form is `FIELD=ITEM,ITEM...`. An item is one of:
///
/// - a range such as `1..3`, which is 1, 2 and 3;
/// - a range with a step such as `1..9..2`, which is every second number from 1 to 9;
/// - any single value that `--set` takes, such as `5ms` or `{"constant": "5ms"}`.
///
/// Commas inside brackets, braces and quotation marks do not separate items.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Axis {
    /// The path of the field, such as `cluster.r`.
    pub field: String,
    /// The values of the field, as `--set` takes them.
    pub values: Vec<String>,
}

/// The reason why a text is not a valid axis.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AxisError {
    /// The text has no `=`.
    #[error("write FIELD=VALUES, such as cluster.r=1..3 or network.loss=0,0.1")]
    NoEqualsSign,
    /// The field is the seed, which has its own option.
    #[error(
        "the seed cannot be varied here: use --seeds to run each combination with several seeds"
    )]
    Seed,
    /// The field's name is empty.
    #[error("the field name is missing before the =")]
    NoField,
    /// An item of the list is empty.
    #[error("a value is missing: separate values with commas")]
    EmptyItem,
    /// There are more than 100,000 values.
    #[error("more than {MAX_VALUES} values")]
    TooMany,
    /// This value appears twice.
    #[error("{0} appears twice")]
    Twice(String),
    /// This item has `..`, but is not a range of whole numbers.
    #[error(
        "{0} is not a valid range: use whole numbers, such as 1..3 or 1..9..2, or list the values, \
         such as 0,0.01,0.1"
    )]
    InvalidRange(String),
    /// The step of this range is zero or negative.
    #[error("{0}: the step must be at least 1")]
    InvalidStep(String),
    /// A range ends before it begins.
    #[error("{item} is empty: {first} is above {last}")]
    EmptyRange {
        /// The range, as it was written.
        item: String,
        /// Its first number.
        first: i64,
        /// Its last number.
        last: i64,
    },
}

impl FromStr for Axis {
    type Err = AxisError;

    fn from_str(text: &str) -> Result<Self, AxisError> {
        let (field, items) = text.split_once('=').ok_or(AxisError::NoEqualsSign)?;
        let field = field.trim().to_owned();
        if field == "seed" {
            return Err(AxisError::Seed);
        }
        if field.is_empty() {
            return Err(AxisError::NoField);
        }
        let mut values: Vec<String> = Vec::new();
        for item in split_items(items)? {
            let remaining_capacity = MAX_VALUES - values.len();
            match parse_range(item)? {
                None => values.push(item.to_owned()),
                Some((first, last, step)) => {
                    let numbers = (first..=last).step_by(step);
                    values.extend(
                        numbers
                            .take(remaining_capacity.saturating_add(1))
                            .map(|number| number.to_string()),
                    );
                }
            }
            if values.len() > MAX_VALUES {
                return Err(AxisError::TooMany);
            }
        }
        let mut sorted: Vec<&String> = values.iter().collect();
        sorted.sort();
        if let Some([duplicate, _]) = sorted.array_windows().find(|[one, next]| one == next) {
            return Err(AxisError::Twice((*duplicate).clone()));
        }
        Ok(Self { field, values })
    }
}

/// Splits a list at the commas outside of brackets, braces and quotation marks.
fn split_items(text: &str) -> Result<Vec<&str>, AxisError> {
    let mut depth = 0_u32;
    let mut in_quotes = false;
    let mut escaped = false;
    let mut start = 0;
    let mut items = Vec::new();
    for (index, character) in text.char_indices() {
        match character {
            _ if escaped => escaped = false,
            '\\' if in_quotes => escaped = true,
            '"' => in_quotes = !in_quotes,
            _ if in_quotes => {}
            '[' | '{' => depth += 1,
            ']' | '}' => depth = depth.saturating_sub(1),
            ',' if depth == 0 => {
                items.push(text[start..index].trim());
                start = index + 1;
            }
            _ => {}
        }
    }
    items.push(text[start..].trim());
    if items.contains(&"") {
        return Err(AxisError::EmptyItem);
    }
    Ok(items)
}

/// Parses a range of whole numbers into its first and last number and its step, or returns `None` if the item
/// is a single value.
fn parse_range(item: &str) -> Result<Option<(i64, i64, usize)>, AxisError> {
    if !item.contains("..") || item.starts_with(['"', '{', '[']) {
        return Ok(None);
    }
    let numbers: Vec<Option<i64>> =
        item.split("..").map(|number| number.trim().parse().ok()).collect();
    let (first, last, step) = match numbers[..] {
        [Some(first), Some(last)] => (first, last, 1),
        [Some(first), Some(last), Some(step)] => (first, last, step),
        _ => return Err(AxisError::InvalidRange(item.to_owned())),
    };
    let step = usize::try_from(step).ok().filter(|step| *step > 0);
    let Some(step) = step else {
        return Err(AxisError::InvalidStep(item.to_owned()));
    };
    if first > last {
        return Err(AxisError::EmptyRange { item: item.to_owned(), first, last });
    }
    Ok(Some((first, last, step)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn values(text: &str) -> Vec<String> {
        text.parse::<Axis>().unwrap_or_else(|error| panic!("{text}: {error}")).values
    }

    #[test]
    fn items_are_numbers_in_a_range_or_any_values() {
        assert_eq!(values("cluster.r=1..3"), ["1", "2", "3"]);
        assert_eq!(values("cluster.r=2..2"), ["2"]);
        assert_eq!(values("a=1..9..4"), ["1", "5", "9"]);
        assert_eq!(values("a=1..8..4"), ["1", "5"], "a range does not exceed its last number");
        assert_eq!(values("a=-1..1, 7"), ["-1", "0", "1", "7"]);
        assert_eq!(values("network.loss=0,0.01,0.1"), ["0", "0.01", "0.1"]);
        assert_eq!(values("load.on=true,false"), ["true", "false"]);
        assert_eq!(
            values(r#"network.latency={"uniform":{"min":"1ms","max":"2ms"}},{"constant":"5ms"}"#),
            [r#"{"uniform":{"min":"1ms","max":"2ms"}}"#, r#"{"constant":"5ms"}"#]
        );
        assert_eq!(values(r#"title="a, \"b..c\"",d"#), [r#""a, \"b..c\"""#, "d"]);
        assert_eq!(" cluster.r = 1".parse::<Axis>().expect("fine").field, "cluster.r");
    }

    #[test]
    fn an_error_explains_why_a_text_is_no_axis() {
        for (text, word) in [
            ("cluster.r", "FIELD=VALUES"),
            ("=1", "name is missing"),
            ("a=", "a value is missing"),
            ("a=1,,2", "a value is missing"),
            ("a=3..1", "3..1 is empty"),
            ("a=1..x", "1..x is not a valid range"),
            ("a=0.1..0.5", "0.1..0.5 is not a valid range"),
            ("a=1..2..3..4", "is not a valid range"),
            ("a=1..9..0", "the step must be at least 1"),
            ("a=1..9..-1", "the step must be at least 1"),
            ("a=1..3,2", "2 appears twice"),
            ("a=1..9223372036854775807", "more than 100000 values"),
            ("a=-9223372036854775808..0..2", "more than 100000 values"),
            ("seed=1..3", "--seeds"),
        ] {
            let error = text.parse::<Axis>().expect_err(text).to_string();
            assert!(error.contains(word), "{text}: {error}");
        }
    }
}
