//! Reads the numbers that the user types: with a unit or without, and with a point or a comma.

use std::ops::RangeInclusive;

use ringside_lab::format::{configured_duration_ms, duration, percent, rounded};
use ringside_lab::{Duration, ScenarioError};
use ringside_language::{number, text};
use ringside_planning::latencies::MeasuredLevelError;
use thiserror::Error;

/// The longest time that can be typed.
const LONGEST_TIME: Duration = Duration::from_secs(86_400);

/// Why a text changes nothing.
#[derive(Debug, Error)]
pub(super) enum Problem {
    #[error("{}", text!("Type a number."))]
    NoNumber,
    #[error("{}", text!("Type a whole number."))]
    NotWhole,
    #[error("{}", text!("Type a time, such as 8 ms or 2 s."))]
    NoTime,
    #[error("{}", text!("That can be read in two ways. Type thousands without a separator."))]
    Ambiguous,
    #[error("{}", text!("Use a value from {least} to {most}."))]
    OutOfRange { least: String, most: String },
    #[error("{}", text!("The median cannot be above the p99. Change the other one first."))]
    MedianAboveP99,
    #[error(transparent)]
    Level(#[from] MeasuredLevelError),
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
}

/// Splits a text into its number and its unit.
fn split(text: &str) -> Result<(f64, String), Problem> {
    let text: String = text.split_whitespace().collect();
    let end = text
        .find(|character| !matches!(character, '0'..='9' | '.' | ',' | '-'))
        .unwrap_or(text.len());
    let (digits, unit) = text.split_at(end);
    let thousands_separator = if number("0.5") == "0.5" { ',' } else { '.' };
    if digits
        .split_once(thousands_separator)
        .is_some_and(|(whole, rest)| whole.starts_with(|digit| digit != '0') && rest.len() == 3)
    {
        return Err(Problem::Ambiguous);
    }
    let value = digits.replace(',', ".").parse().map_err(|_| Problem::NoNumber)?;
    Ok((value, unit.to_ascii_lowercase()))
}

fn within(
    value: f64,
    range: RangeInclusive<f64>,
    format: fn(f64) -> String,
) -> Result<f64, Problem> {
    if range.contains(&value) {
        Ok(value)
    } else {
        Err(Problem::OutOfRange { least: format(*range.start()), most: format(*range.end()) })
    }
}

/// Reads a number, which may be followed by its unit.
pub(super) fn amount(text: &str, unit: &str, range: RangeInclusive<f64>) -> Result<f64, Problem> {
    match split(text)? {
        (value, typed) if typed.is_empty() || typed == unit => {
            within(value, range, |end| rounded(end, 2))
        }
        _ => Err(Problem::NoNumber),
    }
}

/// Reads a percentage, and returns it as a share.
pub(super) fn share(text: &str, range: RangeInclusive<f64>) -> Result<f64, Problem> {
    within(amount(text, "%", f64::NEG_INFINITY..=f64::INFINITY)? / 100.0, range, percent)
}

/// Reads a time. It needs a unit, unless the field showed its `old` time in milliseconds.
pub(super) fn time(text: &str, old: Duration, least: Duration) -> Result<Duration, Problem> {
    let (value, mut unit) = split(text).map_err(|problem| {
        if matches!(problem, Problem::NoNumber) { Problem::NoTime } else { problem }
    })?;
    if unit.is_empty() {
        if value != 0.0
            && old != Duration::ZERO
            && !(Duration::from_ms(1)..Duration::from_secs(1)).contains(&old)
        {
            return Err(Problem::NoTime);
        }
        unit.push_str("ms");
    }
    let one: Duration = format!("1{}", unit.replace(['\u{b5}', '\u{3bc}'], "u"))
        .parse()
        .map_err(|_| Problem::NoTime)?;
    within(value * one.as_ms(), least.as_ms()..=LONGEST_TIME.as_ms(), configured_duration_ms)
        .map(duration)
}

/// Like [`time`], for a time that cannot be zero.
pub(super) fn positive_time(text: &str, old: Duration) -> Result<Duration, Problem> {
    time(text, old, Duration::from_us(1))
}
