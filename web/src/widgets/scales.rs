//! The scales of the app's sliders. A scale lists the values that a slider can take. All times are in milliseconds.

use ringside_language::label;
use ringside_viewer::views::staleness::SELECTABLE_TIMES_MS;

use super::scale::{Scale, Unit};

/// Creates a scale without an infinite value, so it needs no label for infinity.
const fn scale(values: &'static [f64], unit: Unit) -> Scale {
    Scale { values, unit, infinity_label: None }
}

const INFINITY: f64 = f64::INFINITY;
const SECOND: f64 = 1e3;
const MINUTE: f64 = 60.0 * SECOND;
const HOUR: f64 = 60.0 * MINUTE;
const DAY: f64 = 24.0 * HOUR;

/// The times after a write that the user can select, to see the chance of a stale read at that time.
pub(crate) static TIME_AFTER_WRITE: Scale = scale(&SELECTABLE_TIMES_MS, Unit::Time);

/// The share of messages that are lost, duplicated or reordered.
pub(crate) static MESSAGE_FAULT_SHARE: Scale = scale(
    &[0.0, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.15, 0.2, 0.3, 0.4, 0.5, 0.75, 1.0],
    Unit::Percent,
);

/// The period of a repeated activity, such as anti-entropy.
pub(crate) static PERIOD: Scale = scale(
    &[
        50.0,
        100.0,
        200.0,
        500.0,
        SECOND,
        2.0 * SECOND,
        5.0 * SECOND,
        10.0 * SECOND,
        30.0 * SECOND,
        MINUTE,
        5.0 * MINUTE,
        HOUR,
    ],
    Unit::Time,
);

/// A retention time, such as how long a hint is kept.
pub(crate) static RETENTION_TIME: Scale = scale(
    &[
        SECOND,
        2.0 * SECOND,
        5.0 * SECOND,
        10.0 * SECOND,
        30.0 * SECOND,
        MINUTE,
        10.0 * MINUTE,
        HOUR,
        3.0 * HOUR,
        DAY,
    ],
    Unit::Time,
);

/// A lifetime, such as the time to live of a value. It may be unlimited.
pub(crate) static LIFETIME: Scale = Scale {
    values: &[
        0.5 * SECOND,
        SECOND,
        2.0 * SECOND,
        5.0 * SECOND,
        10.0 * SECOND,
        30.0 * SECOND,
        MINUTE,
        10.0 * MINUTE,
        HOUR,
        DAY,
        10.0 * DAY,
        INFINITY,
    ],
    unit: Unit::Time,
    infinity_label: Some(label!("forever")),
};

/// A rate limit, in keys per second.
pub(crate) static KEYS_PER_SECOND: Scale = scale(
    &[1.0, 2.0, 5.0, 10.0, 20.0, 50.0, 100.0, 200.0, 500.0, 1_000.0, 5_000.0],
    Unit::PerSecond,
);

/// A count without a unit, such as a batch size.
pub(crate) static COUNT: Scale = scale(
    &[1.0, 2.0, 3.0, 5.0, 10.0, 20.0, 50.0, 100.0, 200.0, 500.0, 1_000.0, 10_000.0],
    Unit::Plain,
);

/// A limit on the number of operations in progress, which may be unlimited.
pub(crate) static CONCURRENCY_LIMIT: Scale = Scale {
    values: &[1.0, 2.0, 3.0, 5.0, 10.0, 20.0, 50.0, 100.0, 500.0, INFINITY],
    unit: Unit::Plain,
    infinity_label: Some(label!("unlimited")),
};

/// A quantile of latencies.
pub(crate) static QUANTILE: Scale = scale(&[0.5, 0.75, 0.9, 0.95, 0.99], Unit::Quantile);

/// The suspicion threshold of the phi accrual failure detector.
pub(crate) static PHI: Scale = scale(&[0.5, 1.0, 2.0, 3.0, 5.0, 8.0, 12.0, 16.0], Unit::Plain);

/// The depth of a Merkle tree.
pub(crate) static MERKLE_DEPTH: Scale =
    scale(&[0.0, 1.0, 2.0, 3.0, 4.0, 5.0, 6.0, 7.0, 8.0, 9.0, 10.0, 11.0, 12.0], Unit::Plain);

/// The time that a node needs to process a message.
pub(crate) static SERVICE_TIME: Scale =
    scale(&[0.0, 0.1, 0.2, 0.5, 1.0, 2.0, 5.0, 10.0, 20.0, 50.0, 100.0], Unit::Time);

/// The number of messages that can wait at a node to be processed.
pub(crate) static MAILBOX_SIZE: Scale = scale(
    &[0.0, 1.0, 2.0, 4.0, 8.0, 16.0, 32.0, 64.0, 128.0, 256.0, 1_024.0, 10_000.0],
    Unit::Plain,
);

/// The intensity of chaos mode, in which the simulator injects random faults.
pub(crate) static CHAOS: Scale = scale(&[0.0, 0.05, 0.1, 0.2, 0.3, 0.5, 0.75, 1.0], Unit::Percent);

/// The extra delay of a slow link between two nodes.
pub(crate) static LINK_DELAY: Scale = scale(
    &[0.0, 5.0, 10.0, 20.0, 50.0, 100.0, 200.0, 500.0, SECOND, 2.0 * SECOND, 5.0 * SECOND],
    Unit::Time,
);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scales_ascend_and_find_their_own_stops() {
        let all = [
            &MESSAGE_FAULT_SHARE,
            &PERIOD,
            &RETENTION_TIME,
            &LIFETIME,
            &KEYS_PER_SECOND,
            &COUNT,
            &CONCURRENCY_LIMIT,
            &QUANTILE,
            &PHI,
            &MERKLE_DEPTH,
            &SERVICE_TIME,
            &MAILBOX_SIZE,
            &CHAOS,
            &LINK_DELAY,
        ];
        for scale in all {
            assert!(scale.values.is_sorted_by(|one, other| one < other));
            for stop in 0..=scale.last() {
                assert_eq!(scale.nearest(scale.value(stop)), stop);
            }
        }
        assert_eq!(PERIOD.nearest(1.1 * PERIOD.value(3)), 3);
        assert_eq!(PERIOD.nearest(INFINITY), 0, "infinity does not panic");
        assert_eq!(LIFETIME.nearest(20.0 * DAY), LIFETIME.last() - 1);
    }

    #[test]
    fn values_are_written_with_their_unit() {
        assert_eq!(PERIOD.written(10.9), "10.9 ms");
        assert_eq!(MESSAGE_FAULT_SHARE.written(0.005), "0.5%");
        assert_eq!(PERIOD.written(500.0), "500 ms");
        assert_eq!([LIFETIME.written(3.0 * HOUR), LIFETIME.written(INFINITY)], ["3 h", "forever"]);
        assert_eq!(
            [QUANTILE.written(0.95), CONCURRENCY_LIMIT.written(INFINITY)],
            ["p95", "unlimited"]
        );
        assert_eq!([COUNT.written(10_000.0), PHI.written(0.5)], ["10\u{202f}000", "0.5"]);
    }
}
