//! Formats numbers, times and lists.
//!
//! The imported function `number` applies the decimal separator of the current language, and `thousands` groups digits.

use std::fmt::Display;

use ringside_language::{count, grouped as thousands, number, text};
use ringside_staleness::slo::READS_FOR_A_RATE;
use ringside_store::{Duration, Instant};

/// Formats a measured duration with about three digits: `999 µs`, `12.3 ms`, `250 ms`, `1.50 s`, `600 s`. From 1,000
/// seconds on, it uses two units: `108 min 20 s`, `3 h 5 min`.
pub fn measured_duration(duration: Duration) -> String {
    match duration.as_us() {
        us @ 0..1_000 => format!("{us} µs"),
        1_000..100_000 => number(&format!("{:.1} ms", duration.as_ms())),
        100_000..1_000_000 => format!("{:.0} ms", duration.as_ms()),
        1_000_000..100_000_000 => number(&format!("{:.2} s", duration.as_ms() / 1e3)),
        100_000_000..1_000_000_000 => format!("{:.0} s", duration.as_ms() / 1e3),
        us @ ..7_200_000_000 => two_units(us / 1_000_000, ["min", "s"]),
        us => two_units(us / 60_000_000, ["h", "min"]),
    }
}

/// Formats the time for which a request has waited, in whole milliseconds where that is exact enough: `84 ms`.
pub fn wait(duration: Duration) -> String {
    match duration.as_us() {
        us @ (0 | 1_000..1_000_000) => format!("{} ms", (us + 500) / 1_000),
        _ => measured_duration(duration),
    }
}

/// Formats a count of seconds as minutes and seconds, or a count of minutes as hours and minutes. Omits a zero
/// remainder.
fn two_units(small_units: u64, [large_name, small_name]: [&str; 2]) -> String {
    match (small_units / 60, small_units % 60) {
        (large, 0) => format!("{large} {large_name}"),
        (large, remainder) => format!("{large} {large_name} {remainder} {small_name}"),
    }
}

/// Formats a duration from a setting, with at most two decimals: `500 ms`, `1.5 s`, `100 s`, `3 h`.
///
/// It prefers the largest unit that shows the value exactly, as a number from 1 to below 10,000. If no unit does, the
/// value is rounded, and shown in the largest unit that gives a number of at least 1.
pub fn configured_duration(duration: Duration) -> String {
    const UNITS: [(u64, &str); 6] = [
        (86_400_000_000, "d"),
        (3_600_000_000, "h"),
        (60_000_000, "min"),
        (1_000_000, "s"),
        (1_000, "ms"),
        (1, "µs"),
    ];
    let us = duration.as_us();
    let mut fitting_units = UNITS.into_iter().filter(|(size, _)| us >= *size);
    let is_exact = |(size, _): &(u64, &str)| us / size < 10_000 && (us * 100).is_multiple_of(*size);
    match fitting_units.clone().find(is_exact).or_else(|| fitting_units.next()) {
        Some((size, unit)) => format!("{} {unit}", rounded(us as f64 / size as f64, 2)),
        None => "0 ms".to_owned(),
    }
}

/// Like [`measured_duration`], for a duration in milliseconds.
pub fn measured_duration_ms(ms: f64) -> String {
    measured_duration(Duration::from_us(ms_to_whole_us(ms)))
}

/// Like [`configured_duration`], for a duration in milliseconds.
pub fn configured_duration_ms(ms: f64) -> String {
    configured_duration(Duration::from_us(ms_to_whole_us(ms)))
}

/// Like [`moment`], for a time in milliseconds.
pub fn moment_ms(ms: f64) -> String {
    moment(Instant::from_us(ms_to_whole_us(ms)))
}

fn ms_to_whole_us(ms: f64) -> u64 {
    (ms * 1e3).round().max(0.0) as u64
}

/// Formats an instant in seconds, to the nearest millisecond: `12.034 s`.
pub fn moment(at: Instant) -> String {
    let ms = (at.as_us() + 500) / 1_000;
    let fraction = number(&format!(".{:03}", ms % 1_000));
    format!("{}{fraction} s", thousands(ms / 1_000))
}

/// Formats a share from 0 to 1 as a percentage with at most two decimals. Very small shares get enough decimals for two
/// significant digits: `0.5%`, `99.95%`, `0.0012%`.
pub fn percent(share: f64) -> String {
    let percentage = share * 100.0;
    let decimals = match percentage.abs() {
        0.1.. => 2,
        0.01.. => 3,
        0.001.. => 4,
        _ => 6,
    };
    text!("{number}%", number = rounded(percentage, decimals))
}

/// Shortens a text to `max_chars` characters by replacing its middle with an ellipsis. The end is kept because values
/// often share a prefix, and differ only at the end.
pub fn shortened(text: &str, max_chars: usize) -> String {
    let char_count = text.chars().count();
    if char_count <= max_chars {
        return text.to_owned();
    }
    let head = max_chars / 2;
    let tail = max_chars.saturating_sub(1) / 2;
    text.chars().take(head).chain(['…']).chain(text.chars().skip(char_count - tail)).collect()
}

/// Limits the length of each word of an error message, and of the whole message. A message may quote words and lines
/// from a user's file, and those can have any length.
pub fn shortened_message(message: &str) -> String {
    let words: Vec<String> = message.split(' ').map(|word| shortened(word, 300)).collect();
    shortened(&words.join(" "), 1_000)
}

/// Formats `part` as a share of `cases`: as `3 of 41` if there are fewer than 100 cases, and otherwise as a percentage.
/// With few cases, a percentage would suggest too much precision. The limit of 100 is `READS_FOR_A_RATE`, the number
/// of reads that an SLO needs for a meaningful rate of stale reads.
pub fn share_of(part: u64, cases: u64) -> String {
    if cases < READS_FOR_A_RATE {
        return text!("{part} of {cases}");
    }
    percent(part as f64 / cases as f64)
}

/// Formats a share that is still being counted, so that it changes seldom: `15%`, `0.3%`, or `3 of 41`.
pub fn rough_share_of(part: u64, cases: u64) -> String {
    share_beside_limit(part, cases, 0.0)
}

/// Like [`rough_share_of`], but with as many digits as it takes to show on which side of a limit the share lies.
pub fn share_beside_limit(part: u64, cases: u64, limit: f64) -> String {
    if cases < READS_FOR_A_RATE {
        return share_of(part, cases);
    }
    let share = part as f64 / cases as f64;
    let is_faithful = |decimals: &u8| {
        let steps = f64::from(10_u32.pow(u32::from(*decimals) + 2));
        (part == 0 || share * steps >= 1.0)
            && ((share * steps).round() / steps).total_cmp(&limit) == share.total_cmp(&limit)
    };
    text!("{number}%", number = rounded(100.0 * share, (0..7).find(is_faithful).unwrap_or(7)))
}

/// Formats a number with at most `decimals` decimals, without trailing zeros: `2.5`, `12`.
pub fn rounded(value: f64, decimals: u8) -> String {
    let scale = f64::from(10_u32.pow(decimals.into()));
    localise_without_minus_zero(&format!("{}", (value * scale).round() / scale))
}

/// Formats a number with exactly `decimals` decimals: `2.5`, `12.0`.
pub fn fixed(value: f64, decimals: u8) -> String {
    localise_without_minus_zero(&format!("{value:.*}", usize::from(decimals)))
}

/// Turns a formatted `-0` or `-0.0` into a plain zero, and applies the decimal separator of the current language.
/// Negative zero does occur, because in Rust the sum of an empty list of floats is `-0.0`.
fn localise_without_minus_zero(text: &str) -> String {
    number(match text.strip_prefix('-') {
        Some(digits) if digits.chars().all(|character| matches!(character, '0' | '.')) => digits,
        _ => text,
    })
}

/// Formats a count of things whose plural ends in `s`: `1 key`, `12 keys`.
pub fn count(amount: impl Into<u64>, noun: &str) -> String {
    let amount = amount.into();
    let plural = if amount == 1 { "" } else { "s" };
    format!("{} {noun}{plural}", thousands(amount))
}

/// Converts a number of milliseconds to a [`Duration`], rounded to microseconds.
pub fn duration(ms: f64) -> Duration {
    Duration::from_us((ms * 1e3).round() as u64)
}

/// Formats a number of bytes in decimal units with at most one decimal: `512 bytes`, `4.1 KB`.
pub fn bytes(bytes: u64) -> String {
    match bytes {
        0..1_000 => count!(bytes, "# byte", "# bytes"),
        1_000..1_000_000 => number(&format!("{:.1} KB", bytes as f64 / 1e3)),
        _ => number(&format!("{:.1} MB", bytes as f64 / 1e6)),
    }
}

/// Returns the text with its first letter in upper case.
pub fn capitalised(text: &str) -> String {
    let mut characters = text.chars();
    characters
        .next()
        .map_or_else(String::new, |first| first.to_uppercase().chain(characters).collect())
}

/// Joins items in a sentence: `A`, `A and B`, `A, B and C`.
pub fn list<T: Display>(items: &[T]) -> String {
    match items {
        [] => String::new(),
        [one] => one.to_string(),
        [leading @ .., last] => text!("{all} and {last}", all = joined(leading)),
    }
}

/// Joins items with commas: `A, B, C`.
pub fn joined<T: Display>(items: &[T]) -> String {
    items.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ")
}

/// Joins items with commas. If there are more than `max_items`, lists only the first few and counts the others:
/// `A, B and 98 more`.
pub fn first_few<T: Display>(items: &[T], max_items: usize) -> String {
    if items.len() <= max_items {
        return joined(items);
    }
    let shown_count = max_items.saturating_sub(1);
    text!(
        "{shown} and {others} more",
        shown = joined(&items[..shown_count]),
        others = items.len() - shown_count
    )
}

#[cfg(test)]
mod tests {
    use ringside_store::NodeId;

    use super::*;

    #[test]
    fn measured_lengths_have_about_three_digits() {
        let us = |us| measured_duration(Duration::from_us(us));
        assert_eq!([us(0), us(999), us(12_340)], ["0 µs", "999 µs", "12.3 ms"]);
        assert_eq!([us(250_000), us(1_500_000), us(600_000_000)], ["250 ms", "1.50 s", "600 s"]);
        let ms = |ms| measured_duration(Duration::from_ms(ms));
        assert_eq!([ms(6_500_000), ms(86_400_000)], ["108 min 20 s", "24 h"]);
        assert_eq!([ms(7_199_999), ms(11_100_000)], ["119 min 59 s", "3 h 5 min"]);
    }

    #[test]
    fn set_spans_have_no_needless_digits() {
        let us = |us| configured_duration(Duration::from_us(us));
        assert_eq!([us(0), us(100), us(500_000)], ["0 ms", "100 µs", "500 ms"]);
        assert_eq!([us(1_500_000), us(10_800_000_000)], ["1.5 s", "3 h"]);
        assert_eq!(us(86_400_000_000), "1 d");
        let ms = |ms| configured_duration(Duration::from_ms(ms));
        assert_eq!([ms(60_000), ms(90_000), ms(100_000)], ["1 min", "1.5 min", "100 s"]);
        assert_eq!([ms(12_500), ms(6_500_000)], ["12.5 s", "6500 s"]);
        // No unit says these exactly.
        assert_eq!([us(1_234_567), us(514_285_714)], ["1.23 s", "8.57 min"]);
        assert_eq!(configured_duration(Duration::from_us(u64::MAX)), "213503982.33 d");
    }

    #[test]
    fn moments_are_rounded_to_milliseconds() {
        let us = |us| moment(Instant::from_us(us));
        assert_eq!([us(0), us(1_201_999)], ["0.000 s", "1.202 s"]);
        assert_eq!(us(1_012_094_567), "1\u{202f}012.095 s");
    }

    #[test]
    fn numbers_agree_with_their_nouns() {
        assert_eq!([count(1_u64, "key"), count(0_u64, "key")], ["1 key", "0 keys"]);
        assert_eq!(count(12_345_u64, "key"), "12\u{202f}345 keys");
        assert_eq!([bytes(1), bytes(999), bytes(4_100)], ["1 byte", "999 bytes", "4.1 KB"]);
        assert_eq!([percent(0.005), percent(0.07), percent(1.0)], ["0.5%", "7%", "100%"]);
        assert_eq!([share_of(1, 37), share_of(3, 400)], ["1 of 37", "0.75%"]);
        assert_eq!(
            [percent(0.000_012), percent(0.0), percent(1e-7)],
            ["0.0012%", "0%", "0.00001%"]
        );
        assert_eq!([rounded(2.54, 1), rounded(2.0, 1)], ["2.5", "2"]);
        assert_eq!([fixed(2.54, 1), fixed(2.0, 1), fixed(-1.0, 0)], ["2.5", "2.0", "-1"]);
    }

    #[test]
    fn zero_has_no_sign() {
        let nothing: f64 = [0.0_f64; 0].into_iter().sum();
        assert_eq!([fixed(nothing, 1), fixed(-0.04, 1), fixed(-0.06, 1)], ["0.0", "0.0", "-0.1"]);
        assert_eq!([rounded(nothing, 1), rounded(-0.04, 1), percent(nothing)], ["0", "0", "0%"]);
    }

    #[test]
    fn lists_end_in_and() {
        let nodes: Vec<NodeId> = (0..5).map(NodeId).collect();
        assert_eq!([list(&nodes[..1]), list(&nodes[..2])], ["A", "A and B"]);
        assert_eq!([list(&nodes[..3]), joined(&nodes[..3])], ["A, B and C", "A, B, C"]);
        assert_eq!(
            [first_few(&nodes, 5), first_few(&nodes, 4)],
            ["A, B, C, D, E", "A, B, C and 2 more"]
        );
        assert_eq!([capitalised("stale read"), capitalised("")], ["Stale read", ""]);
    }
}
