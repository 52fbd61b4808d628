//! Formats of numbers, times and names: the lab's vocabulary, and the formats that only the app uses.

use ringside_lab::frame::NodeFrame;
use ringside_lab::{Duration, Endpoint, Instant, MessageKind, Quorum, Status};
use ringside_language::{number, text};

pub use ringside_lab::format::{
    bytes, capitalised, client_name, client_text, configured_duration, configured_duration_ms,
    describe_value, endpoint_name, first_few, fixed, joined, kind_name, loss_reason,
    measured_duration, measured_duration_ms, moment, moment_ms, percent, share_of, short_key,
    short_value, thousands, timestamp, wait,
};

/// Says why a higher rate of requests changes nothing.
pub(crate) fn describe_unlimited_nodes() -> &'static str {
    text!("Nodes are infinitely fast here, so no rate overloads them.")
}

/// Formats the time from one instant to a later one: `+12.3 ms`.
pub fn after(from: Instant, to: Instant) -> String {
    format!("+{}", measured_duration(to.since(from)))
}

/// Splits an instant into whole seconds, and the three digits of the milliseconds and of the
/// microseconds.
pub fn clock(now: Instant) -> [String; 3] {
    let us = now.as_us();
    let part = us % 1_000_000;
    [thousands(us / 1_000_000), format!("{:03}", part / 1_000), format!("{:03}", part % 1_000)]
}

/// Formats an instant in seconds, to the hundredth of a millisecond, as the log does: `12.03456`.
pub fn log_time(now: Instant) -> String {
    let us = now.as_us();
    number(&format!("{}.{:05}", us / 1_000_000, us % 1_000_000 / 10))
}

/// Formats an instant to the tenth of a second: `12.0 s`.
pub fn seconds(at: Instant) -> String {
    let tenths = (at.as_us() + 50_000) / 100_000;
    format!("{}{} s", thousands(tenths / 10), number(&format!(".{}", tenths % 10)))
}

/// Formats a share in whole percent: `15%`.
pub fn whole_percent(share: f64) -> String {
    percent((share * 100.0).round() / 100.0)
}

/// Names a quorum by its R and W, and by its N if that differs from the N of the `usual` quorum.
pub fn quorum_label(usual: Quorum, quorum: Quorum) -> String {
    let label = format!("R {}, W {}", quorum.r(), quorum.w());
    if usual.n() == quorum.n() { label } else { format!("N {}, {label}", quorum.n()) }
}

/// Returns the one word for a node that is not well, or `None` if it is well or gone.
pub fn node_state(node: &NodeFrame) -> Option<&'static str> {
    match node.status {
        Status::Left | Status::Removed => None,
        _ if !node.up => Some(text!("down" in "on the ring")),
        _ if node.paused => Some(text!("paused")),
        Status::Joining => Some(text!("joining")),
        Status::Leaving => Some(text!("leaving")),
        Status::Normal => node.is_slow().then_some(text!("slow")),
    }
}

/// Describes the error of a clock: `clock 1 min behind`.
pub(crate) fn clock_error(skew_us: i64) -> String {
    let size = configured_duration(Duration::from_us(skew_us.unsigned_abs()));
    match skew_us {
        0 => text!("clock correct").to_owned(),
        1.. => text!("clock {size} ahead"),
        _ => text!("clock {size} behind"),
    }
}

/// Names a message by its sender, its receiver and its kind.
pub fn message_name(kind: MessageKind, from: Endpoint, to: Endpoint) -> String {
    text!(
        "Message from {from} to {to}: {kind}",
        from = endpoint_name(from),
        to = endpoint_name(to),
        kind = kind_name(kind)
    )
}

/// Formats a position in a list: `1st`.
pub fn ordinal(number: usize) -> String {
    match (number % 10, number % 100) {
        (1, last_two_digits) if last_two_digits != 11 => text!("{number}st"),
        (2, last_two_digits) if last_two_digits != 12 => text!("{number}nd"),
        (3, last_two_digits) if last_two_digits != 13 => text!("{number}rd"),
        _ => text!("{number}th"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clocks_keep_their_digits_in_place() {
        assert_eq!(clock(Instant::from_us(1_234_000_567)), ["1\u{202f}234", "000", "567"]);
        assert_eq!(log_time(Instant::from_us(12_034_567)), "12.03456");
        assert_eq!(seconds(Instant::from_us(1_012_094_567)), "1\u{202f}012.1 s");
    }

    #[test]
    fn endings_and_signs_agree_with_their_numbers() {
        assert_eq!(
            [1, 2, 3, 4, 11, 22, 113].map(ordinal).join(" "),
            "1st 2nd 3rd 4th 11th 22nd 113th"
        );
    }
}
