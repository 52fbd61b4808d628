//! Virtual time: instants and durations in whole microseconds.

use std::fmt;
use std::ops::{Add, AddAssign, Sub};
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// A point of virtual time, in microseconds since the run began.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
#[serde(transparent)]
pub struct Instant(u64);

impl Instant {
    /// The start of the run.
    pub const ZERO: Self = Self(0);

    /// Creates an instant from microseconds since the run began.
    pub const fn from_us(us: u64) -> Self {
        Self(us)
    }

    /// Returns the microseconds since the run began.
    pub const fn as_us(self) -> u64 {
        self.0
    }

    /// Returns the milliseconds since the run began, with a fraction.
    pub const fn as_ms(self) -> f64 {
        self.0 as f64 / 1e3
    }

    /// Returns the time since the run began.
    pub const fn since_start(self) -> Duration {
        Duration(self.0)
    }

    /// Returns the time that has passed since `earlier`, or zero if `earlier` is after `self`.
    #[must_use]
    pub const fn since(self, earlier: Self) -> Duration {
        Duration(self.0.saturating_sub(earlier.0))
    }
}

impl Add<Duration> for Instant {
    type Output = Self;

    fn add(self, duration: Duration) -> Self {
        Self(self.0.saturating_add(duration.0))
    }
}

impl fmt::Display for Instant {
    /// Writes the time in seconds with six decimals, such as `12.034567 s`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:06} s", self.0 / 1_000_000, self.0 % 1_000_000)
    }
}

/// A length of virtual time, in whole microseconds.
///
/// It is serialized with a unit in text formats, such as `250ms`, and as a number of microseconds in binary formats.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Duration(u64);

/// The units in which a duration can be written, largest first, each with its number of microseconds.
const UNITS: [(&str, u64); 6] = [
    ("d", 86_400_000_000),
    ("h", 3_600_000_000),
    ("min", 60_000_000),
    ("s", 1_000_000),
    ("ms", 1_000),
    ("us", 1),
];

impl Duration {
    /// The duration of zero.
    pub const ZERO: Self = Self(0);

    /// Creates a duration from microseconds.
    pub const fn from_us(us: u64) -> Self {
        Self(us)
    }

    /// Creates a duration from milliseconds.
    pub const fn from_ms(ms: u64) -> Self {
        Self(ms.saturating_mul(1_000))
    }

    /// Creates a duration from seconds.
    pub const fn from_secs(secs: u64) -> Self {
        Self(secs.saturating_mul(1_000_000))
    }

    /// Returns the duration in microseconds.
    pub const fn as_us(self) -> u64 {
        self.0
    }

    /// Returns the duration in milliseconds, with a fraction.
    pub const fn as_ms(self) -> f64 {
        self.0 as f64 / 1e3
    }
}

/// A node's wall clock, described by its deviation from virtual time.
///
/// Write timestamps and expiry use this clock. Timeouts use virtual time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Clock {
    /// The time by which the clock is ahead, in microseconds; negative if it is behind.
    pub skew_us: i64,
    /// The rate at which the clock runs fast, in microseconds per second; negative if it runs slow.
    pub drift_ppm: i32,
    /// The time at which the drift began.
    pub since: Instant,
}

impl Clock {
    /// Returns the time that this clock shows at the virtual time `now`. A result below zero is clamped to zero.
    pub fn wall(self, now: Instant) -> Instant {
        if self.skew_us == 0 && self.drift_ppm == 0 {
            return now;
        }
        let wall_us = i128::from(now.0) + self.offset_us(now);
        Instant(u64::try_from(wall_us.max(0)).unwrap_or(u64::MAX))
    }

    /// Returns the microseconds by which this clock is ahead at the virtual time `now`, from its skew and its drift.
    /// A slow clock has its full lag here, even while [`Self::wall`] still shows zero.
    pub fn offset_us(self, now: Instant) -> i128 {
        let drift_us = i128::from(now.since(self.since).0) * i128::from(self.drift_ppm) / 1_000_000;
        i128::from(self.skew_us) + drift_us
    }

    /// Returns the first virtual time at which this clock shows `wall_time` or later. If it never does, the result is
    /// the largest possible `Instant`.
    pub fn reaches(self, wall_time: Instant) -> Instant {
        if self.drift_ppm == 0 {
            let virtual_us = i128::from(wall_time.0) - i128::from(self.skew_us);
            return Instant(u64::try_from(virtual_us.max(0)).unwrap_or(u64::MAX));
        }
        // Use a binary search, which requires that the clock never runs backwards. That holds unless `drift_ppm` is
        // below -1,000,000.
        let mut low = 0;
        let mut high = u64::MAX;
        while low < high {
            let middle = low + (high - low) / 2;
            if self.wall(Instant(middle)) >= wall_time { high = middle } else { low = middle + 1 }
        }
        Instant(low)
    }
}

impl AddAssign for Duration {
    fn add_assign(&mut self, other: Self) {
        self.0 = self.0.saturating_add(other.0);
    }
}

impl Sub for Duration {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self(self.0.saturating_sub(other.0))
    }
}

impl fmt::Display for Duration {
    /// Writes the duration as a whole number of the largest possible unit, such as `250ms`. Parsing the text returns
    /// the same duration.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 == 0 {
            return f.write_str("0s");
        }
        // `UNITS[5]` is the microsecond, which divides every duration, so the fallback is never needed.
        let (unit, unit_us) =
            UNITS.iter().find(|(_, unit_us)| self.0.is_multiple_of(*unit_us)).unwrap_or(&UNITS[5]);
        write!(f, "{}{unit}", self.0 / unit_us)
    }
}

/// The error for a text that is not a valid duration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseDurationError {
    text: String,
    fault: DurationFault,
}

/// The reason why a text is not a duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DurationFault {
    /// The microseconds do not fit in 64 bits.
    TooLong,
    /// The text starts with a minus sign.
    Negative,
    /// The text is not a number with a unit.
    Malformed,
}

impl ParseDurationError {
    /// Returns the text that was refused, cut to 40 characters.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns the reason why the text was refused.
    pub const fn fault(&self) -> DurationFault {
        self.fault
    }
}

impl fmt::Display for ParseDurationError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let reason = match self.fault {
            DurationFault::TooLong => "is too long",
            DurationFault::Negative => "is negative, but a duration must be zero or more",
            DurationFault::Malformed => {
                "is not a valid duration: write a number and a unit (us, ms, s, min, h, d), as in \
                 \"250ms\""
            }
        };
        write!(f, "{:?} {reason}", self.text)
    }
}

impl std::error::Error for ParseDurationError {}

impl FromStr for Duration {
    type Err = ParseDurationError;

    /// Reads a decimal number and a unit: `250ms`, `1.5s`, `10 min`.
    fn from_str(text: &str) -> Result<Self, ParseDurationError> {
        let fault = match parse(text) {
            Some(Ok(duration)) => return Ok(duration),
            Some(Err(TooLong)) => DurationFault::TooLong,
            None if text.trim_start().starts_with('-') => DurationFault::Negative,
            None => DurationFault::Malformed,
        };
        Err(ParseDurationError { text: text.chars().take(40).collect(), fault })
    }
}

/// The error for a duration whose microseconds do not fit in 64 bits.
#[derive(Clone, Copy, Debug)]
struct TooLong;

/// Parses a number and its unit. Returns `None` if the text is malformed, and `Some(Err(TooLong))` if it is well formed
/// but the duration overflows.
fn parse(text: &str) -> Option<Result<Duration, TooLong>> {
    let text = text.trim();
    let unit_start =
        text.find(|character: char| !character.is_ascii_digit() && character != '.')?;
    let (number, unit) = text.split_at(unit_start);
    let (_, unit_us) = UNITS.iter().find(|(name, _)| *name == unit.trim())?;
    let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
    if whole.is_empty() || fraction.len() > 6 || fraction.contains('.') {
        return None;
    }
    // Pad the decimals to six digits, so that ".5" becomes 500,000 millionths of the unit. This avoids floating point.
    let millionths: u64 = format!("{fraction:0<6}").parse().ok()?;
    // `whole` has only digits, so parsing it fails only on overflow. From here on, `None` means overflow.
    let whole_us = whole.parse::<u64>().ok().and_then(|whole| whole.checked_mul(*unit_us));
    let summands = whole_us.zip(millionths.checked_mul(*unit_us));
    let total_us = summands.and_then(|(whole_us, fraction_us_times_million)| {
        whole_us.checked_add(fraction_us_times_million / 1_000_000)
    });
    Some(total_us.map(Duration).ok_or(TooLong))
}

impl Serialize for Duration {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.collect_str(self)
        } else {
            serializer.serialize_u64(self.0)
        }
    }
}

impl<'de> Deserialize<'de> for Duration {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            deserializer.deserialize_str(DurationVisitor)
        } else {
            u64::deserialize(deserializer).map(Self)
        }
    }
}

/// A serde visitor that reads a duration with its unit.
struct DurationVisitor;

impl de::Visitor<'_> for DurationVisitor {
    type Value = Duration;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a duration with a unit, such as \"250ms\"")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Duration, E> {
        text.parse().map_err(E::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn durations_are_parsed_with_units() {
        let read = |text: &str| text.parse::<Duration>().map(Duration::as_us);
        assert_eq!(read("250ms"), Ok(250_000));
        assert_eq!(read("1.5s"), Ok(1_500_000));
        assert_eq!(read(" 10 min "), Ok(600_000_000));
        assert_eq!(read("0.25ms"), Ok(250));
        let none = ["", "5", "ms", "1.s.", "1 fortnight", "1e3s"]
            .map(|bad| (bad, "is not a valid duration"));
        let out_of_range = [("-1s", "is negative"), ("99999999999999d", "is too long")];
        for (bad, reason) in none.into_iter().chain(out_of_range) {
            let error = read(bad).expect_err(bad).to_string();
            assert!(error.contains(reason), "{error}");
        }
    }

    #[test]
    fn a_wall_clock_is_skewed_and_drifts() {
        let clock = Clock { skew_us: -500, drift_ppm: 100, since: Instant::from_us(1_000) };
        assert_eq!(clock.wall(Instant::from_us(100)), Instant::ZERO, "never is negative");
        assert_eq!(clock.wall(Instant::from_us(10_001_000)), Instant::from_us(10_001_500));
        assert_eq!(Clock::default().wall(Instant::from_us(7)), Instant::from_us(7));
        let fast = Clock { skew_us: i64::MAX, drift_ppm: i32::MAX, since: Instant::ZERO };
        assert_eq!(fast.wall(Instant::from_us(u64::MAX)), Instant::from_us(u64::MAX));
    }

    proptest! {
            /// The first instant is verified: at the one before it the clock shows less.
            #[test]
            fn a_clock_reaches_a_time_when_it_first_shows_it(
                skew_us in -5_000_i64..5_000,
                drift_ppm in -900_000..900_000,
                since in 0..10_000_u64,
                wall in 0..20_000_u64,
            ) {
                let clock = Clock { skew_us, drift_ppm, since: Instant::from_us(since) };
                let wall = Instant::from_us(wall);
    let first = clock.reaches(wall);
                prop_assert!(clock.wall(first) >= wall);
                let before = first.as_us().checked_sub(1).map(Instant::from_us);
                prop_assert!(before.is_none_or(|before| clock.wall(before) < wall));
            }

            #[test]
            fn display_and_parse_are_inverse(us: u64) {
                let duration = Duration::from_us(us);
                prop_assert_eq!(duration.to_string().parse(), Ok(duration));
            }

            #[test]
            fn a_number_of_any_length_is_a_duration_or_too_long(number in "[1-9][0-9]{0,30}") {
                match format!("{number}us").parse::<Duration>() {
                    Ok(duration) => prop_assert_eq!(duration.as_us().to_string(), number.as_str()),
                    Err(error) => prop_assert!(error.to_string().ends_with("is too long"), "{error}"),
                }
                let error = format!("-{number}us").parse::<Duration>().expect_err("is negative");
                prop_assert!(error.to_string().contains("is negative"), "{error}");
            }

            #[test]
            fn parsing_any_text_never_panics(text: String) {
                let _ = text.parse::<Duration>();
            }
        }
}
