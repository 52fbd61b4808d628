//! Distributions of message delays.

use serde::Serialize;

use crate::Draws;

/// The longest delay that a model can draw: 1,000 days in microseconds.
///
/// The limit keeps sums of times far from overflow. It is far above any realistic delay, so it does not noticeably
/// distort the distributions.
const MAX_DELAY_US: f64 = 86_400e9;

/// A latency model: a distribution of one-way delays, in microseconds.
///
/// These are the kinds of distribution that the PBS paper (Bailis et al., VLDB 2012, section 5) fits to production
/// systems: an exponential or a Pareto distribution, or a mixture of both for a long tail.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Latency {
    /// Always the same delay.
    Constant {
        /// The delay.
        us: u64,
    },
    /// A whole number of microseconds between two inclusive bounds. Every value is equally likely.
    Uniform {
        /// The shortest delay.
        min_us: u64,
        /// The longest delay.
        max_us: u64,
    },
    /// Memoryless delays.
    Exponential {
        /// The mean delay, which is one over the rate.
        mean_us: f64,
    },
    /// A heavy tail: the chance of exceeding `x` is `(scale / x)^shape`.
    Pareto {
        /// The shortest delay, called `x_m` in the literature.
        scale_us: f64,
        /// The tail index, called alpha. A smaller value gives a heavier tail.
        shape: f64,
    },
    /// A list of `(weight, model)`. Each delay comes from one of the models, which is chosen in proportion to its
    /// weight.
    Mixture(Vec<(f64, Latency)>),
}

/// The reason why a latency model is invalid.
#[derive(Clone, Debug, PartialEq)]
pub enum LatencyError {
    /// A parameter is zero, negative, infinite or NaN.
    NotPositive {
        /// The field's name.
        field: &'static str,
        /// Its value.
        value: f64,
    },
    /// The bounds of a uniform model are in the wrong order.
    BoundsReversed,
    /// A delay is longer than 1,000 days.
    TooLong {
        /// The field's name.
        field: &'static str,
    },
    /// A mixture has no parts.
    EmptyMixture,
    /// Mixtures are nested too deeply.
    TooDeep,
}

impl Latency {
    /// The maximum nesting depth of mixtures.
    pub const DEEPEST: usize = 4;

    /// Checks that delays can be drawn from the model.
    ///
    /// # Errors
    ///
    /// Returns an error for the first invalid parameter.
    pub fn check(&self) -> Result<(), LatencyError> {
        self.check_at_depth(0)
    }

    /// Checks a model that is nested inside `depth` mixtures.
    fn check_at_depth(&self, depth: usize) -> Result<(), LatencyError> {
        match self {
            Self::Constant { us } => check_not_too_long("the delay", *us as f64),
            Self::Uniform { min_us, max_us } if min_us > max_us => {
                Err(LatencyError::BoundsReversed)
            }
            Self::Uniform { max_us, .. } => check_not_too_long("max", *max_us as f64),
            Self::Exponential { mean_us } => {
                check_positive("mean", *mean_us)?;
                check_not_too_long("mean", *mean_us)
            }
            Self::Pareto { scale_us, shape } => {
                check_positive("scale", *scale_us)?;
                check_not_too_long("scale", *scale_us)?;
                check_positive("shape", *shape)
            }
            Self::Mixture(_) if depth >= Self::DEEPEST => Err(LatencyError::TooDeep),
            Self::Mixture(parts) if parts.is_empty() => Err(LatencyError::EmptyMixture),
            Self::Mixture(parts) => parts.iter().try_for_each(|(weight, part)| {
                check_positive("weight", *weight)?;
                part.check_at_depth(depth + 1)
            }),
        }
    }

    /// Draws one delay from the model, rounded to the nearest microsecond.
    ///
    /// A model that fails [`Latency::check`] yields an arbitrary delay, and never panics.
    pub fn sample_us(&self, rng: &mut Draws) -> u64 {
        match self {
            Self::Constant { us } => *us,
            Self::Uniform { min_us, max_us } => {
                min_us.saturating_add(rng.below(max_us.saturating_sub(*min_us).saturating_add(1)))
            }
            // Inverse transform sampling. `rng.unit()` is uniform in (0, 1], so its logarithm is finite.
            Self::Exponential { mean_us } => round_to_us(-mean_us * libm::log(rng.unit())),
            Self::Pareto { scale_us, shape } => {
                round_to_us(scale_us * libm::pow(rng.unit(), -1.0 / shape))
            }
            Self::Mixture(parts) => {
                let total_weight: f64 = parts.iter().map(|(weight, _)| weight).sum();
                let mut remaining_weight = rng.unit() * total_weight;
                let last_part = parts.last();
                let chosen = parts.iter().find(|(weight, _)| {
                    remaining_weight -= weight;
                    remaining_weight <= 0.0
                });
                // Rounding errors can leave a little weight after the last part, so that no part is chosen. In that
                // case, use the last part.
                chosen.or(last_part).map_or(0, |(_, part)| part.sample_us(rng))
            }
        }
    }

    /// Returns the mean delay in microseconds, or infinity if the tail is too heavy to have one.
    pub fn mean_us(&self) -> f64 {
        match self {
            Self::Constant { us } => *us as f64,
            Self::Uniform { min_us, max_us } => f64::midpoint(*min_us as f64, *max_us as f64),
            Self::Exponential { mean_us } => *mean_us,
            Self::Pareto { shape, .. } if *shape <= 1.0 => f64::INFINITY,
            Self::Pareto { scale_us, shape } => scale_us * shape / (shape - 1.0),
            Self::Mixture(parts) => {
                let total_weight: f64 = parts.iter().map(|(weight, _)| weight).sum();
                parts.iter().map(|(weight, part)| weight / total_weight * part.mean_us()).sum()
            }
        }
    }
}

fn check_positive(field: &'static str, value: f64) -> Result<(), LatencyError> {
    if value > 0.0 && value.is_finite() {
        Ok(())
    } else {
        Err(LatencyError::NotPositive { field, value })
    }
}

fn check_not_too_long(field: &'static str, us: f64) -> Result<(), LatencyError> {
    if us <= MAX_DELAY_US { Ok(()) } else { Err(LatencyError::TooLong { field }) }
}

/// Rounds to whole microseconds, capped at [`MAX_DELAY_US`]. NaN also becomes [`MAX_DELAY_US`].
fn round_to_us(us: f64) -> u64 {
    (us.min(MAX_DELAY_US) + 0.5) as u64
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Seed;
    use proptest::prelude::*;

    fn sample_mean_us(latency: &Latency, count: u64) -> f64 {
        let seed = Seed::new(11);
        let total: u64 = (0..count).map(|id| latency.sample_us(&mut seed.child(id).draws())).sum();
        total as f64 / count as f64
    }

    #[test]
    fn sample_means_agree_with_the_models() {
        let exponential = Latency::Exponential { mean_us: 5_000.0 };
        let pareto = Latency::Pareto { scale_us: 2_000.0, shape: 4.0 };
        let models = [
            Latency::Constant { us: 1_234 },
            Latency::Uniform { min_us: 1_000, max_us: 9_000 },
            exponential.clone(),
            pareto.clone(),
            Latency::Mixture(vec![(9.0, exponential), (1.0, pareto)]),
        ];
        for model in models {
            let sampled = sample_mean_us(&model, 200_000);
            let exact = model.mean_us();
            assert!((sampled / exact - 1.0).abs() < 0.01, "{model:?}: {sampled} against {exact}");
        }
    }

    #[test]
    fn the_tail_of_a_pareto_sample_agrees_with_the_model() {
        // P(X > x) = (scale / x)^shape: at ten times the scale and shape 2, one in a hundred.
        let pareto = Latency::Pareto { scale_us: 1_000.0, shape: 2.0 };
        let seed = Seed::new(5);
        let beyond = (0..100_000_u64)
            .filter(|&id| pareto.sample_us(&mut seed.child(id).draws()) > 10_000)
            .count();
        assert!((900..1_100).contains(&beyond), "{beyond} of 100,000 are beyond");
    }

    #[test]
    fn impossible_models_are_refused_with_the_reason() {
        let not_positive = |field, value| LatencyError::NotPositive { field, value };
        let refused = [
            (Latency::Uniform { min_us: 2, max_us: 1 }, LatencyError::BoundsReversed),
            (Latency::Exponential { mean_us: 0.0 }, not_positive("mean", 0.0)),
            (Latency::Pareto { scale_us: 1.0, shape: -1.0 }, not_positive("shape", -1.0)),
            (Latency::Constant { us: u64::MAX }, LatencyError::TooLong { field: "the delay" }),
            (Latency::Mixture(vec![]), LatencyError::EmptyMixture),
        ];
        for (model, error) in refused {
            assert_eq!(model.check(), Err(error));
        }
        assert!(Latency::Exponential { mean_us: f64::NAN }.check().is_err());
    }

    proptest! {
        #[test]
        fn arbitrary_numbers_never_panic(a: f64, b: f64, min: u64, max: u64, seed: u64) {
            let models = vec![
                (a, Latency::Pareto { scale_us: a, shape: b }),
                (b, Latency::Exponential { mean_us: a }),
                (1.0, Latency::Uniform { min_us: min / 2, max_us: max / 2 }),
            ];
            let model = Latency::Mixture(models);
            let _ = model.check();
            let _ = model.sample_us(&mut Seed::new(seed).draws());
        }
    }
}
