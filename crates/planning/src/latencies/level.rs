//! The consistency level at which operations were measured, and how to derive a single replica's times from it.

use std::fmt;
use std::str::FromStr;

use ringside_language::text;
use serde::{Deserialize, Serialize};

/// The number of replicas that is assumed if a level does not give one.
const DEFAULT_REPLICAS: u16 = 3;
const MAX_REPLICAS: u16 = 64;

/// The consistency level of the measured reads and writes: `QUORUM`, `2/5`, `read=ONE,write=QUORUM`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MeasuredLevel {
    pub(super) reads: QuorumWait,
    pub(super) writes: QuorumWait,
}

/// The error for a text that is not a consistency level.
#[derive(Debug, thiserror::Error)]
#[error("{}", text!(
    "write ONE, QUORUM or ALL for three replicas, 3/5 for three of five, or read=ONE,write=QUORUM"
))]
pub struct MeasuredLevelError;

/// The number of replicas that an operation asks, and the number of answers that it waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct QuorumWait {
    pub(super) needed: u16,
    pub(super) asked: u16,
}

impl QuorumWait {
    /// Converts a quantile of the operations' times into the quantile of a single replica's times that has the same
    /// value. Assuming independent replicas, this is the `p` with `P(Binomial(asked, p) >= needed) = quantile`.
    pub(super) fn replica_quantile(self, quantile: f64) -> f64 {
        let mut low = 0.0;
        let mut high = 1.0;
        for _ in 0..50 {
            let middle = f64::midpoint(low, high);
            if self.quorum_chance(middle) < quantile { low = middle } else { high = middle }
        }
        low
    }

    /// Returns the chance that enough replicas have answered, if each has answered with probability `p`, which is below
    /// 1.
    fn quorum_chance(self, p: f64) -> f64 {
        let mut p_exactly = libm::pow(1.0 - p, self.asked.into());
        let mut p_too_few = 0.0;
        for answers in 0..self.needed {
            p_too_few += p_exactly;
            p_exactly *= f64::from(self.asked - answers) / f64::from(answers + 1) * p / (1.0 - p);
        }
        1.0 - p_too_few
    }

    fn read(text: &str) -> Option<Self> {
        let (level, asked) =
            text.split_once('/').or_else(|| text.split_once("of")).unwrap_or((text, ""));
        let asked = if asked.is_empty() { DEFAULT_REPLICAS } else { asked.trim().parse().ok()? };
        let needed = match level.trim().trim_start_matches("local_") {
            "one" => 1,
            "two" => 2,
            "three" => 3,
            "quorum" => asked / 2 + 1,
            "all" => asked,
            number => number.parse().ok()?,
        };
        ((1..=asked).contains(&needed) && asked <= MAX_REPLICAS).then_some(Self { needed, asked })
    }
}

impl fmt::Display for QuorumWait {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&text!("{part} of {all}", part = self.needed, all = self.asked))
    }
}

impl FromStr for MeasuredLevel {
    type Err = MeasuredLevelError;

    fn from_str(text: &str) -> Result<Self, MeasuredLevelError> {
        let text = text.to_lowercase();
        let level_of = |name: &str| {
            let mut parts = text.split(',').filter_map(|part| part.split_once('='));
            parts
                .find(|setting| setting.0.trim().trim_end_matches('s') == name)
                .and_then(|setting| QuorumWait::read(setting.1))
        };
        let levels = match text.split(',').count() {
            2 => level_of("read").zip(level_of("write")),
            _ => QuorumWait::read(&text).map(|quorum| (quorum, quorum)),
        };
        let (reads, writes) = levels.ok_or(MeasuredLevelError)?;
        Ok(Self { reads, writes })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_level_is_read_as_people_write_it() {
        let read = |text: &str| {
            text.parse::<MeasuredLevel>().ok().map(|level| {
                [level.reads, level.writes].map(|quorum| (quorum.needed, quorum.asked))
            })
        };
        assert_eq!([read("LOCAL_QUORUM"), read("2 of 3"), read("2")], [Some([(2, 3); 2]); 3]);
        assert_eq!(read("write=QUORUM/5, reads=one/5"), Some([(1, 5), (3, 5)]));
        assert_eq!([read("4"), read("0/3"), read("ONE,ALL"), read("1/999"), read("")], [None; 5]);
    }

    #[test]
    fn the_99th_percentile_of_a_quorum_is_the_94th_of_a_replica() {
        let of_one = |needed, asked| QuorumWait { needed, asked }.replica_quantile(0.99);
        assert!((of_one(2, 3) - 0.941_097).abs() < 1e-6);
        assert!((of_one(2, 2) - 0.99_f64.sqrt()).abs() < 1e-9 && (of_one(1, 2) - 0.9).abs() < 1e-9);
    }
}
