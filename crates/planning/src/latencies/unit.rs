//! Units of measured times.

use ringside_lab::format::{duration, measured_duration, rounded};
use ringside_language::text;

use super::problem::LatencyProblem;
use super::{Distribution, LatencyData, Note, Options, SeriesKind, Setting, series};

/// A median below this many milliseconds is too short for an operation that crosses a network.
const TOO_SHORT_MS: f64 = 0.02;
/// A median above this many milliseconds is too long, because clients would have timed out.
const TOO_LONG_MS: f64 = 10_000.0;

/// A unit of the times in a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// `ns`
    Nanoseconds,
    /// `us`
    Microseconds,
    /// `ms`
    Milliseconds,
    /// `s`
    Seconds,
}

impl Unit {
    /// All units, from the shortest to the longest.
    pub const ALL: [Self; 4] =
        [Self::Nanoseconds, Self::Microseconds, Self::Milliseconds, Self::Seconds];

    /// Finds a unit by one of its names, such as `us`, `micros` or `microseconds`.
    pub fn find(name: &str) -> Option<Self> {
        Some(match name {
            "ns" | "nsec" | "nanos" | "nanosecond" | "nanoseconds" => Self::Nanoseconds,
            "us" | "\u{b5}s" | "\u{3bc}s" | "usec" | "micros" | "microsecond" | "microseconds" => {
                Self::Microseconds
            }
            "ms" | "msec" | "millis" | "millisecond" | "milliseconds" => Self::Milliseconds,
            "s" | "sec" | "secs" | "second" | "seconds" => Self::Seconds,
            _ => return None,
        })
    }

    /// Finds the unit in a name of several words: a symbol at the end or in brackets, or a spelled-out unit anywhere.
    /// The `us` in `us_east_latency` is not a unit.
    pub(super) fn in_name(name: &str) -> Option<Self> {
        if Self::is_rate(name) {
            return None;
        }
        let name = name.to_lowercase();
        let words = || series::split_words(&name);
        let bracketed =
            name.split(['(', '[']).skip(1).filter_map(|rest| rest.split([')', ']']).next());
        let long_words = words().filter(|word| word.len() > 3 && *word != "second");
        bracketed.chain(words().last()).chain(long_words).find_map(Self::find)
    }

    /// Whether a name describes a rate, such as `ops/s` or `reads per second`.
    pub(super) fn is_rate(name: &str) -> bool {
        let name = name.to_lowercase().replace('/', " per ");
        let words: Vec<&str> = series::split_words(&name).collect();
        words.windows(2).any(|pair| pair[0] == "per" && Self::find(pair[1]) == Some(Self::Seconds))
    }

    /// Returns the symbol, which [`Self::find`] finds: `us`.
    pub const fn symbol(self) -> &'static str {
        match self {
            Self::Nanoseconds => "ns",
            Self::Microseconds => "us",
            Self::Milliseconds => "ms",
            Self::Seconds => "s",
        }
    }

    /// Returns the name in the language of the reader: `microseconds`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Nanoseconds => text!("nanoseconds"),
            Self::Microseconds => text!("microseconds"),
            Self::Milliseconds => text!("milliseconds"),
            Self::Seconds => text!("seconds"),
        }
    }

    /// Returns the length in milliseconds.
    pub const fn ms(self) -> f64 {
        match self {
            Self::Nanoseconds => 1e-6,
            Self::Microseconds => 1e-3,
            Self::Milliseconds => 1.0,
            Self::Seconds => 1e3,
        }
    }
}

impl Options {
    /// Returns the unit that the file states or the user gave. Fails if the two differ, or if there is neither. `unscaled`
    /// has the unscaled times, whose median the error message shows.
    pub(super) fn resolve_unit(
        &self,
        stated: Option<Unit>,
        unscaled: Option<&Distribution>,
    ) -> Result<Unit, LatencyProblem> {
        match (stated, self.unit) {
            (Some(stated), Some(given)) if stated != given => {
                Err(LatencyProblem::ConflictingUnits { stated, given })
            }
            (Some(unit), _) | (None, Some(unit)) => Ok(unit),
            (None, None) => Err(LatencyProblem::NoUnit {
                median: unscaled.map_or(0.0, Distribution::median_ms),
            }),
        }
    }

    /// Returns the user's unit, or else the tool's default unit if that gives plausible latencies.
    pub(super) fn resolve_unit_or(
        &self,
        tool_default: Unit,
        unscaled: Option<&Distribution>,
    ) -> Result<Unit, LatencyProblem> {
        let is_plausible = unscaled.is_none_or(|distribution| {
            distribution.median_ms() * tool_default.ms() >= TOO_SHORT_MS
        });
        self.resolve_unit((self.unit.is_none() && is_plausible).then_some(tool_default), unscaled)
    }
}

/// Returns a warning about the unit if the times are too long or too short for a store.
pub(super) fn implausible_unit_warning(content: &LatencyData) -> Option<Note> {
    let typical_ms = match content {
        LatencyData::Legs(legs) => {
            Some(&legs.w).filter(|delay| delay.chance_above(TOO_LONG_MS) > 0.5)?.mean_ms()
        }
        LatencyData::Measured(all_series) => {
            series::used_for_predictions(all_series).find_map(|series| {
                // A replica's own work may take microseconds.
                let is_local =
                    matches!(series.kind, SeriesKind::LocalRead | SeriesKind::LocalWrite);
                let min_ms = if is_local { TOO_SHORT_MS / 100.0 } else { TOO_SHORT_MS };
                Some(series.distribution.median_ms())
                    .filter(|ms| !(min_ms..=TOO_LONG_MS).contains(ms))
            })?
        }
    };
    let time = if typical_ms < 1.0 {
        format!("{} ms", rounded(typical_ms, 6))
    } else {
        measured_duration(duration(typical_ms))
    };
    let message = text!("a typical time in it is {time}: is the unit right?");
    Some(Note { is_warning: true, ..Note::about(Setting::Unit, message) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_is_no_part_of_a_name() {
        for (name, unit) in [
            ("read_latency_us", Some(Unit::Microseconds)),
            ("Latency (ms) of reads", Some(Unit::Milliseconds)),
            ("request_seconds_read", Some(Unit::Seconds)),
            ("us_east_read_latency", None),
            ("k8s_ns_s_latency", None),
            ("second_replica_latency", None),
            ("status", None),
        ] {
            assert_eq!(Unit::in_name(name), unit, "{name}");
        }
    }
}
