//! Distributions of one-way message delays, from which a PBS prediction draws.
//!
//! "The paper" below is *Probabilistically Bounded Staleness for Practical Partial Quorums* (Bailis et al., VLDB 2012).

use ringside_random::{Latency, LatencyError};
use serde::{Deserialize, Serialize};

/// The maximum delay, 1,000 days in milliseconds. A longer parameter is invalid, and a longer draw is clamped.
///
/// Without a limit, a draw could be infinite, and the difference of two infinite delays is NaN. The limit does not
/// affect the statistics: even in the paper's heavy-tailed fit for spinning disks (LNKD-DISK), only one write in 10^16
/// would take longer.
pub(super) const MAX_DELAY_MS: f64 = 86_400e6;

/// The maximum depth of nested mixtures, which is the same as for a [`Latency`].
const MAX_MIXTURE_DEPTH: u32 = 4;

/// A distribution of one-way delays, in fractional milliseconds.
///
/// The variants cover the distributions that the paper fits to production systems (section 5.5, table 3), simple
/// distributions for teaching, and measured values.
///
/// The simulated network uses a similar type, [`Latency`], which does not suit predictions for two reasons. It draws
/// whole microseconds, which would round fitted and measured delays. It also has no variant like [`Delay::Table`].
/// [`Delay::from`] and [`Delay::to_latency`] convert between the two types.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Delay {
    /// Always the same delay.
    Constant {
        /// The delay.
        ms: f64,
    },
    /// Any delay between two bounds, equally likely.
    Uniform {
        /// The shortest delay.
        min_ms: f64,
        /// The longest delay.
        max_ms: f64,
    },
    /// Exponentially distributed delays.
    Exponential {
        /// The mean delay: one over the paper's rate lambda.
        mean_ms: f64,
    },
    /// A heavy tail: the probability of exceeding `x` is `(scale / x)^shape`.
    Pareto {
        /// The shortest delay, the paper's `x_m`.
        scale_ms: f64,
        /// The tail index, the paper's alpha: the smaller, the heavier the tail.
        shape: f64,
    },
    /// Pairs of weight and distribution. Each delay is drawn from one distribution, chosen in proportion to its weight.
    Mixture(Vec<(f64, Delay)>),
    /// Measured delays in milliseconds, in any order, all equally likely.
    Table(Vec<f64>),
}

/// The reason why a distribution of delays is invalid.
#[derive(Clone, Debug, PartialEq)]
pub enum DelayError {
    /// The distribution has an error that would also make a [`Latency`] invalid.
    Latency(LatencyError),
    /// A delay is negative, NaN, or above 1,000 days.
    NotADelay {
        /// The name of the invalid field.
        field: &'static str,
        /// The invalid value, in milliseconds.
        value: f64,
    },
    /// A table has no delays.
    EmptyTable,
}

impl From<LatencyError> for DelayError {
    fn from(error: LatencyError) -> Self {
        Self::Latency(error)
    }
}

impl Delay {
    /// Checks that the distribution is valid.
    ///
    /// # Errors
    ///
    /// Returns an error for the first invalid parameter.
    pub fn check(&self) -> Result<(), DelayError> {
        self.check_at_depth(0)
    }

    /// Checks a distribution that is nested in `depth` mixtures.
    fn check_at_depth(&self, depth: u32) -> Result<(), DelayError> {
        match self {
            Self::Constant { ms } => check_delay("the delay", *ms),
            Self::Uniform { min_ms, max_ms } => {
                check_delay("min", *min_ms)?;
                check_delay("max", *max_ms)?;
                if min_ms > max_ms { Err(LatencyError::BoundsReversed.into()) } else { Ok(()) }
            }
            Self::Exponential { mean_ms } => {
                check_positive("mean", *mean_ms)?;
                check_delay("mean", *mean_ms)
            }
            Self::Pareto { scale_ms, shape } => {
                check_positive("scale", *scale_ms)?;
                check_delay("scale", *scale_ms)?;
                check_positive("shape", *shape)
            }
            Self::Mixture(_) if depth >= MAX_MIXTURE_DEPTH => Err(LatencyError::TooDeep.into()),
            Self::Mixture(parts) if parts.is_empty() => Err(LatencyError::EmptyMixture.into()),
            Self::Mixture(parts) => {
                let total_weight: f64 = parts.iter().map(|(weight, _)| weight).sum();
                check_positive("the sum of the weights", total_weight)?;
                parts.iter().try_for_each(|(weight, part)| {
                    check_positive("weight", *weight)?;
                    part.check_at_depth(depth + 1)
                })
            }
            Self::Table(values) if values.is_empty() => Err(DelayError::EmptyTable),
            Self::Table(values) => {
                values.iter().try_for_each(|&value| check_delay("a delay of the table", value))
            }
        }
    }

    /// Returns the probability that a delay exceeds `ms` milliseconds.
    pub fn chance_above(&self, ms: f64) -> f64 {
        match self {
            _ if ms < 0.0 => 1.0,
            Self::Uniform { min_ms, max_ms } if max_ms > min_ms => {
                ((max_ms - ms) / (max_ms - min_ms)).clamp(0.0, 1.0)
            }
            // A uniform distribution with equal bounds is a constant, so the probability is 0 or 1.
            Self::Constant { ms: constant_ms } | Self::Uniform { max_ms: constant_ms, .. } => {
                f64::from(u8::from(*constant_ms > ms))
            }
            Self::Exponential { mean_ms } => libm::exp(-ms / mean_ms),
            Self::Pareto { scale_ms, shape } => libm::pow((scale_ms / ms).min(1.0), *shape),
            Self::Mixture(parts) => {
                let total_weight: f64 = parts.iter().map(|(weight, _)| weight).sum();
                parts
                    .iter()
                    .map(|(weight, part)| weight / total_weight * part.chance_above(ms))
                    .sum()
            }
            Self::Table(values) => {
                let count_above = values.iter().filter(|value| **value > ms).count();
                count_above as f64 / values.len() as f64
            }
        }
    }

    /// Returns the mean delay in milliseconds, or infinity if the tail is too heavy for a finite mean.
    pub fn mean_ms(&self) -> f64 {
        match self {
            Self::Constant { ms } => *ms,
            Self::Uniform { min_ms, max_ms } => f64::midpoint(*min_ms, *max_ms),
            Self::Exponential { mean_ms } => *mean_ms,
            Self::Pareto { shape, .. } if *shape <= 1.0 => f64::INFINITY,
            Self::Pareto { scale_ms, shape } => scale_ms * shape / (shape - 1.0),
            Self::Mixture(parts) => {
                let total_weight: f64 = parts.iter().map(|(weight, _)| weight).sum();
                parts.iter().map(|(weight, part)| weight / total_weight * part.mean_ms()).sum()
            }
            Self::Table(values) => values.iter().sum::<f64>() / values.len() as f64,
        }
    }
}

impl Delay {
    /// Converts the distribution to a latency model for the simulated network. Returns `None` if it contains a
    /// [`Delay::Table`], which [`Latency`] cannot express.
    pub fn to_latency(&self) -> Option<Latency> {
        let to_us = |ms: &f64| (ms * 1e3).round() as u64;
        Some(match self {
            Self::Constant { ms } => Latency::Constant { us: to_us(ms) },
            Self::Uniform { min_ms, max_ms } => {
                Latency::Uniform { min_us: to_us(min_ms), max_us: to_us(max_ms) }
            }
            Self::Exponential { mean_ms } => Latency::Exponential { mean_us: mean_ms * 1e3 },
            Self::Pareto { scale_ms, shape } => {
                Latency::Pareto { scale_us: scale_ms * 1e3, shape: *shape }
            }
            Self::Mixture(parts) => {
                let convert_part =
                    |(weight, part): &(f64, Self)| Some((*weight, part.to_latency()?));
                Latency::Mixture(parts.iter().map(convert_part).collect::<Option<_>>()?)
            }
            Self::Table(_) => return None,
        })
    }
}

/// Converts a latency model of the simulated network, to predict how a simulated cluster will behave. The simulation
/// rounds each delay to whole microseconds, but the prediction does not.
impl From<&Latency> for Delay {
    fn from(latency: &Latency) -> Self {
        match latency {
            Latency::Constant { us } => Self::Constant { ms: *us as f64 / 1e3 },
            Latency::Uniform { min_us, max_us } => {
                Self::Uniform { min_ms: *min_us as f64 / 1e3, max_ms: *max_us as f64 / 1e3 }
            }
            Latency::Exponential { mean_us } => Self::Exponential { mean_ms: mean_us / 1e3 },
            Latency::Pareto { scale_us, shape } => {
                Self::Pareto { scale_ms: scale_us / 1e3, shape: *shape }
            }
            Latency::Mixture(parts) => Self::Mixture(
                parts.iter().map(|(weight, part)| (*weight, Self::from(part))).collect(),
            ),
        }
    }
}

fn check_positive(field: &'static str, value: f64) -> Result<(), DelayError> {
    if value > 0.0 && value.is_finite() {
        Ok(())
    } else {
        Err(LatencyError::NotPositive { field, value }.into())
    }
}

fn check_delay(field: &'static str, value: f64) -> Result<(), DelayError> {
    if (0.0..=MAX_DELAY_MS).contains(&value) {
        Ok(())
    } else {
        Err(DelayError::NotADelay { field, value })
    }
}

#[cfg(test)]
mod tests {
    use ringside_random::Seed;

    use super::*;
    use crate::pbs::Preset;

    #[test]
    fn mixtures_may_be_as_deep_as_those_of_channels() {
        for depth in 0..8 {
            let constant = Latency::Constant { us: 1 };
            let channel = (0..depth).fold(constant, |part, _| Latency::Mixture(vec![(1.0, part)]));
            assert_eq!(Delay::from(&channel).check(), channel.check().map_err(DelayError::from));
        }
    }

    #[test]
    fn impossible_distributions_are_refused_with_the_reason() {
        let nested =
            (0..6).fold(Delay::Constant { ms: 1.0 }, |inner, _| Delay::Mixture(vec![(1.0, inner)]));
        let not_positive =
            |field| DelayError::from(LatencyError::NotPositive { field, value: 0.0 });
        let not_a_delay = |field, value| DelayError::NotADelay { field, value };
        let refused = [
            (Delay::Constant { ms: -1.0 }, not_a_delay("the delay", -1.0)),
            (Delay::Uniform { min_ms: 2.0, max_ms: 1.0 }, LatencyError::BoundsReversed.into()),
            (Delay::Exponential { mean_ms: 0.0 }, not_positive("mean")),
            (Delay::Exponential { mean_ms: 1e300 }, not_a_delay("mean", 1e300)),
            (Delay::Pareto { scale_ms: 1.0, shape: 0.0 }, not_positive("shape")),
            (Delay::Mixture(vec![]), LatencyError::EmptyMixture.into()),
            (
                Delay::Mixture(vec![(1e308, Delay::Table(vec![1.0])); 2]),
                LatencyError::NotPositive { field: "the sum of the weights", value: f64::INFINITY }
                    .into(),
            ),
            (Delay::Table(vec![]), DelayError::EmptyTable),
            (
                Delay::Table(vec![1.0, f64::INFINITY]),
                not_a_delay("a delay of the table", f64::INFINITY),
            ),
            (nested, LatencyError::TooDeep.into()),
        ];
        for (delay, error) in refused {
            assert_eq!(delay.check(), Err(error));
        }
        assert!(Delay::Constant { ms: f64::NAN }.check().is_err());
    }

    #[test]
    fn a_channels_model_is_converted_to_milliseconds() {
        let channel = Latency::Mixture(vec![
            (9.0, Latency::Exponential { mean_us: 5_000.0 }),
            (1.0, Latency::Pareto { scale_us: 2_000.0, shape: 4.0 }),
        ]);
        let delay = Delay::from(&channel);
        assert_eq!(delay.check(), Ok(()));
        assert!((delay.mean_ms() - channel.mean_us() / 1e3).abs() < 1e-12);
        assert_eq!(delay.to_latency(), Some(channel));
    }

    /// The chances come from the formulas above, and the delays from the channels' own sampler.
    #[test]
    fn a_channel_with_a_presets_delays_draws_from_its_distribution() {
        let count = 150_000_u64;
        for preset in Preset::ALL {
            let legs = preset.legs();
            for leg in [&legs.w, &legs.s] {
                let channel = leg.to_latency().expect("no table");
                let seed = Seed::new(6);
                let delays: Vec<u64> =
                    (0..count).map(|id| channel.sample_us(&mut seed.child(id).draws())).collect();
                for us in [240, 300, 700, 1_200, 2_000, 3_500, 9_000, 20_000, 400_000] {
                    let above = delays.iter().filter(|delay| **delay > us).count();
                    // Channels round to the nearest microsecond.
                    let chance = leg.chance_above((us as f64 + 0.5) / 1e3);
                    let bound = 4.0 * libm::sqrt(chance * (1.0 - chance) / count as f64) + 1e-4;
                    let share = above as f64 / count as f64;
                    assert!((share - chance).abs() < bound, "{preset} {us} us: {share} {chance}");
                }
            }
        }
    }

    #[test]
    fn all_distributions_but_tables_convert_to_channels() {
        let there_and_back = [
            Latency::Constant { us: 3 },
            Latency::Uniform { min_us: 1, max_us: 2_001 },
            Latency::Exponential { mean_us: 500.0 },
            Latency::Pareto { scale_us: 250.0, shape: 1.5 },
        ];
        for latency in there_and_back {
            assert_eq!(Delay::from(&latency).to_latency(), Some(latency));
        }
        let table = Delay::Table(vec![1.0]);
        assert_eq!(Delay::Mixture(vec![(1.0, table)]).to_latency(), None);
    }
}
