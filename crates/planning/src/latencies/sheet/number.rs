//! Delays as people, programs and spreadsheets write them: `1.5`, `1,5`, `1 200.5`, `1.5e-3`, `300us`.

use ringside_staleness::pbs::Delay;

use crate::latencies::Unit;
use crate::latencies::problem::LatencyProblem;

/// The decimal separator. The other mark is then the thousands separator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::latencies) enum DecimalMark {
    Point,
    Comma,
}

impl DecimalMark {
    /// Reads a number that has this mark.
    pub(in crate::latencies) fn read(self, text: &str) -> Option<f64> {
        number(text, self)
    }
}

/// The reason why a cell is not a valid delay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CellError {
    NotANumber,
    Negative,
    TooLong,
}

impl CellError {
    /// Returns the problem of a `cell` that has this error.
    pub(super) fn in_cell(self, cell: &str) -> LatencyProblem {
        let cell = cell.to_owned();
        match self {
            Self::NotANumber => LatencyProblem::NotATime { cell },
            Self::Negative => LatencyProblem::NegativeTime { cell },
            Self::TooLong => LatencyProblem::TimeTooLong { cell },
        }
    }
}

/// Splits a cell that ends in a unit into its number and the unit.
pub(super) fn split_unit(cell: &str) -> Option<(&str, Unit)> {
    let number = cell.trim_end_matches(char::is_alphabetic);
    let letters = Some(&cell[number.len()..]).filter(|letters| !letters.is_empty())?;
    Some((number, Unit::find(&letters.to_lowercase())?))
}

/// Parses a delay into milliseconds. `unit_ms` is the unit of a cell that does not have its own.
pub(super) fn delay_ms(cell: &str, mark: DecimalMark, unit_ms: f64) -> Result<f64, CellError> {
    let (text, unit_ms) =
        split_unit(cell).map_or((cell, unit_ms), |(number, unit)| (number, unit.ms()));
    let value = number(text.trim(), mark).ok_or(CellError::NotANumber)? * unit_ms;
    match (Delay::Constant { ms: value }).check() {
        Ok(()) => Ok(value),
        Err(_) if value < 0.0 => Err(CellError::Negative),
        Err(_) => Err(CellError::TooLong),
    }
}

fn number(text: &str, mark: DecimalMark) -> Option<f64> {
    if mark == DecimalMark::Point && text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.')
    {
        return text.parse().ok();
    }
    let (decimal_mark, group_mark) = match mark {
        DecimalMark::Point => ('.', ','),
        DecimalMark::Comma => (',', '.'),
    };
    let (whole, fraction) = text.split_once(decimal_mark).unwrap_or((text, ""));
    let groups: Vec<&str> = whole
        .split(|character: char| {
            character == group_mark || "\u{a0}\u{202f} '’_".contains(character)
        })
        .collect();
    if let [first, rest @ ..] = &groups[..]
        && !rest.is_empty()
    {
        let is_grouped = (1..=3).contains(&first.len())
            && !first.starts_with('0')
            && rest.iter().all(|group| group.len() == 3)
            && groups.iter().all(|group| group.bytes().all(|byte| byte.is_ascii_digit()));
        if !is_grouped {
            return None;
        }
    }
    let text = format!("{}.{fraction}", groups.concat());
    // An exponent follows the fraction, or the whole number if there is no fraction.
    let text = if fraction.is_empty() { groups.concat() } else { text };
    // Rust's parser would also accept `inf` and `nan`.
    let is_number = text.bytes().all(|byte| byte.is_ascii_digit() || b".eE+-".contains(&byte));
    if is_number { text.parse().ok() } else { None }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn numbers_with_either_mark_are_read() {
        use DecimalMark::{Comma, Point};
        for (cell, point, comma) in [
            ("1.5", Ok(1.5), Err(CellError::NotANumber)),
            ("1,5", Err(CellError::NotANumber), Ok(1.5)),
            ("1,234", Ok(1234.0), Ok(1.234)),
            ("0,123", Err(CellError::NotANumber), Ok(0.123)),
            ("1,234.5", Ok(1234.5), Err(CellError::NotANumber)),
            ("1.234,5", Err(CellError::NotANumber), Ok(1234.5)),
            ("1\u{a0}234", Ok(1234.0), Ok(1234.0)),
            ("12 34", Err(CellError::NotANumber), Err(CellError::NotANumber)),
            ("1.5e1", Ok(15.0), Err(CellError::NotANumber)),
            ("2E1", Ok(20.0), Ok(20.0)),
            (".5", Ok(0.5), Err(CellError::NotANumber)),
            ("-1", Err(CellError::Negative), Err(CellError::Negative)),
            ("1e99", Err(CellError::TooLong), Err(CellError::TooLong)),
            ("inf", Err(CellError::NotANumber), Err(CellError::NotANumber)),
            ("NaN", Err(CellError::NotANumber), Err(CellError::NotANumber)),
            ("500 us", Ok(0.5), Ok(0.5)),
            ("500\u{b5}s", Ok(0.5), Ok(0.5)),
            ("2ms", Ok(2.0), Ok(2.0)),
            ("0.25 s", Ok(250.0), Err(CellError::NotANumber)),
        ] {
            assert_eq!(delay_ms(cell, Point, 1.0), point, "{cell}, point");
            assert_eq!(delay_ms(cell, Comma, 1.0), comma, "{cell}, comma");
        }
        assert_eq!(delay_ms("0.25", Point, 1e3), Ok(250.0));
        assert_eq!(
            delay_ms("7ms", Point, 1e3),
            Ok(7.0),
            "the unit of a cell is before the column's"
        );
    }

    proptest! {
        #[test]
        fn any_cell_is_read_or_refused(cell in ".{0,12}", near in "[0-9.,eE+\\-' mus]{0,9}") {
            for (cell, mark) in [(&cell, DecimalMark::Point), (&near, DecimalMark::Comma)] {
                if let Ok(ms) = delay_ms(cell, mark, 1e3) {
                    prop_assert!((0.0..=86_400e6).contains(&ms));
                }
            }
        }
    }
}
