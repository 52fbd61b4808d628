//! Names, durations and numbers as monitoring systems write them.

use std::fmt::Write as _;

/// The maximum length of an object's name, according to RFC 1123.
const MAX_NAME_LENGTH: usize = 63;

/// Converts a text into an RFC 1123 name: lower-case letters and digits, separated by single dashes. A text without any
/// ASCII letter or digit becomes `run`.
pub(super) fn slug(text: &str) -> String {
    let lower = text.to_lowercase();
    let words = lower
        .split(|character: char| !character.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty());
    let name = words.collect::<Vec<_>>().join("-");
    if name.is_empty() { "run".to_owned() } else { shortened(&name, MAX_NAME_LENGTH).to_owned() }
}

/// Joins two names. If the result is too long, the first name is shortened, because the second distinguishes objects.
pub(super) fn join_names(first: &str, second: &str) -> String {
    let room = MAX_NAME_LENGTH.saturating_sub(second.len() + 1);
    format!("{}-{second}", shortened(first, room))
}

/// Truncates a name to at most `max_length` bytes, at a word boundary if possible.
fn shortened(name: &str, max_length: usize) -> &str {
    if name.len() <= max_length {
        return name;
    }
    let beginning = &name[..max_length];
    beginning.rfind('-').map_or(beginning, |end| &beginning[..end])
}

/// Returns a name in the form of alerts: `convergence-p99-9` becomes `ConvergenceP99_9`.
pub(super) fn alert_name(name: &str) -> String {
    let mut alert = String::new();
    for word in name.split('-') {
        let is_number = word.starts_with(|first: char| first.is_ascii_digit());
        if is_number && alert.ends_with(|last: char| last.is_ascii_digit()) {
            alert.push('_');
        }
        alert.push_str(&word[..1].to_ascii_uppercase());
        alert.push_str(&word[1..]);
    }
    alert
}

/// Writes a duration as Prometheus does: `1h`, `59m30s`, `500ms`.
pub(super) fn duration(ms: u64) -> String {
    let mut remaining_ms = ms;
    let mut text = String::new();
    for (unit, unit_ms) in
        [("d", 86_400_000), ("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)]
    {
        if remaining_ms >= unit_ms {
            // Writing to a string can't fail.
            let _ = write!(text, "{}{unit}", remaining_ms / unit_ms);
            remaining_ms %= unit_ms;
        }
    }
    if text.is_empty() { "0s".to_owned() } else { text }
}

/// Writes a number without the rounding errors of its computation: 1 - 0.95 is `0.05`.
pub(super) fn decimal(value: f64) -> String {
    ((value * 1e12).round() / 1e12).to_string()
}

/// Returns the matcher of a histogram's bucket with this limit. Prometheus 2 stores a whole number as the client writes
/// it, `5` or `5.0`, and Prometheus 3 always as `5.0`.
pub(super) fn bucket_matcher(limit_ms: f64) -> String {
    let label = bucket_label(limit_ms);
    match label.strip_suffix(".0") {
        Some(whole) => format!("le=~\"{whole}|{label}\""),
        None => format!("le=\"{label}\""),
    }
}

/// Returns the limit of a histogram's bucket in seconds, as Prometheus 3 stores it.
pub(super) fn bucket_label(limit_ms: f64) -> String {
    let seconds = (limit_ms * 1e6).round() / 1e9;
    let scientific = format!("{seconds:e}");
    let (digits, exponent) = scientific.split_once('e').unwrap_or((&scientific, "0"));
    match exponent.parse::<i32>() {
        // Go's shortest float format uses an exponent in these ranges.
        Ok(exponent @ (..-4 | 6..)) if seconds > 0.0 => {
            let sign = if exponent < 0 { '-' } else { '+' };
            format!("{digits}e{sign}{:02}", exponent.unsigned_abs())
        }
        _ => format!("{seconds:?}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_have_letters_digits_and_dashes() {
        assert_eq!(slug("A partition"), "a-partition");
        assert_eq!(slug("convergence, p99.9"), "convergence-p99-9");
        assert_eq!(slug("  Überlauf: 100% -- ?"), "berlauf-100");
        assert_eq!(slug("…"), "run");
        let longest = slug(&"four ".repeat(40));
        assert!(longest.len() <= MAX_NAME_LENGTH && longest.ends_with("four"), "{longest}");
        let long = join_names(&slug(&"word ".repeat(40)), "convergence-p99-9");
        assert!(long.len() <= MAX_NAME_LENGTH && long.ends_with("-convergence-p99-9"), "{long}");
    }

    #[test]
    fn alerts_have_capitals() {
        assert_eq!(alert_name("stale-read-rate"), "StaleReadRate");
        assert_eq!(alert_name("convergence-p99-9"), "ConvergenceP99_9");
    }

    #[test]
    fn durations_have_the_units_of_prometheus() {
        let durations = [
            (0, "0s"),
            (500, "500ms"),
            (59_500, "59s500ms"),
            (3_570_000, "59m30s"),
            (3_600_000, "1h"),
            (2_592_000_000, "30d"),
        ];
        for (ms, text) in durations {
            assert_eq!(duration(ms), text);
        }
    }

    #[test]
    fn numbers_have_no_rounding_errors() {
        assert_eq!([1.0 - 0.95, 1.0 - 0.999, 0.000_5].map(decimal), ["0.05", "0.001", "0.0005"]);
    }

    #[test]
    fn limits_of_buckets_are_written_as_prometheus_stores_them() {
        let labels = [
            (0.0, "0.0"),
            (0.01, "1e-05"),
            (0.1, "0.0001"),
            (300.0, "0.3"),
            (5_000.0, "5.0"),
            (1_234_567_000.0, "1.234567e+06"),
        ];
        for (ms, label) in labels {
            assert_eq!(bucket_label(ms), label);
        }
        assert_eq!(bucket_matcher(500.0), "le=\"0.5\"");
        assert_eq!(bucket_matcher(5_000.0), "le=~\"5|5.0\"");
    }
}
