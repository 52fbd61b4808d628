//! Converts measured delays into the latency models that scenarios use.

use ringside_staleness::pbs;
use ringside_staleness::pbs::{Delay, Preset};
use ringside_store::Duration;

use super::{Coordinators, Model, Models};
use ringside_lab::format::duration;
use ringside_lab::scenario::{
    ComponentModel, LatencyModel, LegModels, Legs, MAX_DURATION, MixtureComponent,
};

/// The quantiles between which a distribution is interpolated linearly. They give 16 intervals, the maximum for a
/// mixture, and are denser in the tail. The last quantile is below 1, because some tails are unbounded.
const KNOTS: [f64; 17] = [
    0.0, 0.01, 0.05, 0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 0.95, 0.99, 0.995, 0.999,
    0.999_99,
];

/// The quantiles of typed delays, each with its distance from the median of a normal distribution, in standard deviations.
/// The two ends cut off the unbounded tails.
const NORMAL_KNOTS: [(f64, f64); 9] = [
    (0.0, -2.326),
    (0.1, -1.282),
    (0.5, 0.0),
    (0.75, 0.674),
    (0.9, 1.282),
    (0.97, 1.881),
    (0.99, P99_DEVIATIONS),
    (0.999, 3.09),
    (1.0, 3.719),
];
const P99_DEVIATIONS: f64 = 2.326;

/// Returns delays that have this median and this p99, and are otherwise close to a log-normal distribution.
pub fn with_median_and_p99(median: Duration, p99: Duration) -> LatencyModel {
    let ratio = p99.as_ms() / median.as_ms();
    let ends = NORMAL_KNOTS.map(|(_, deviations)| {
        duration(median.as_ms() * libm::pow(ratio, deviations / P99_DEVIATIONS))
    });
    let mut parts = parts_between(&NORMAL_KNOTS.map(|(share, _)| share), &ends);
    // Short weights survive a scenario file exactly, so that the model is recognised again.
    for part in &mut parts {
        part.weight = (part.weight * 1e3).round();
    }
    LatencyModel::Mixture(parts)
}

/// Returns the median and the p99 of a model, or `None` if the model is invalid.
pub fn median_and_p99(model: &LatencyModel) -> Option<[Duration; 2]> {
    let delay = Delay::from(&model.to_latency().ok()?);
    Some([0.5, 0.99].map(|share| quantile(&delay, share)))
}

/// Returns the model in which a read right after a write is most often stale, at N = 3 and R = W = 1.
pub fn stalest(models: &Models) -> Option<&Model> {
    const TRIALS: u32 = 20_000;
    let fresh_count = |model: &&Model| {
        let wars = pbs::Wars::new(3, 1, 1, models.reads_to, model.legs.clone()).ok()?;
        let mut prediction = pbs::Prediction::new(wars, &[0.0], 1).ok()?;
        prediction.run(0..TRIALS);
        Some((prediction.p_at_once()?.value * f64::from(TRIALS)) as u32)
    };
    models.all.iter().min_by_key(fresh_count)
}

/// Converts the delays of the four legs into a scenario's form: the name of a preset, or a model for each leg.
pub fn legs(legs: &pbs::Legs, coordinators: Coordinators) -> Legs {
    let matches_legs = |preset: &Preset| {
        let preset_legs = preset.legs();
        [&preset_legs.w, &preset_legs.a, &preset_legs.r, &preset_legs.s]
            == [&legs.w, &legs.a, &legs.r, &legs.s]
    };
    // WAN has the same delays as LNKD-DISK. The scenario's regions add its distances.
    Preset::ALL.into_iter().find(matches_legs).map_or_else(
        || {
            let [w, a, r, s] = [&legs.w, &legs.a, &legs.r, &legs.s].map(|leg| Some(model(leg)));
            let models = LegModels { w, a, r, s };
            if coordinators == Coordinators::Unknown {
                Legs::Measured(models)
            } else {
                Legs::Custom(models)
            }
        },
        Legs::Preset,
    )
}

/// Converts a distribution of delays into a latency model. A scenario cannot hold a table, a nested mixture, or a
/// mixture of more than 16 parts. These become a mixture of uniform distributions that matches the original at each of
/// the [`KNOTS`].
fn model(delay: &Delay) -> LatencyModel {
    if let Delay::Mixture(parts) = delay
        && parts.len() < KNOTS.len()
    {
        let part = |(weight, part): &(f64, Delay)| {
            Some(MixtureComponent { weight: *weight, latency: part_model(part)? })
        };
        if let Some(parts) = parts.iter().map(part).collect() {
            return LatencyModel::Mixture(parts);
        }
    }
    let simple = part_model(delay).as_ref().map(LatencyModel::from);
    simple.unwrap_or_else(|| LatencyModel::Mixture(piecewise_uniform(delay)))
}

/// Returns the model of a distribution, or `None` if it is a table or a mixture.
fn part_model(delay: &Delay) -> Option<ComponentModel> {
    // A mean or a scale of zero would be invalid.
    let positive = |ms: f64| duration(ms).max(Duration::from_us(1));
    Some(match *delay {
        Delay::Constant { ms } => ComponentModel::Constant(duration(ms)),
        Delay::Uniform { min_ms, max_ms } => {
            ComponentModel::Uniform { min: duration(min_ms), max: duration(max_ms) }
        }
        Delay::Exponential { mean_ms } => ComponentModel::Exponential { mean: positive(mean_ms) },
        Delay::Pareto { scale_ms, shape } => {
            ComponentModel::Pareto { scale: positive(scale_ms), shape }
        }
        Delay::Mixture(_) | Delay::Table(_) => return None,
    })
}

/// Approximates a delay by one uniform distribution between each pair of neighbouring [`KNOTS`].
fn piecewise_uniform(delay: &Delay) -> Vec<MixtureComponent> {
    parts_between(&KNOTS, &KNOTS.map(|share| quantile(delay, share)))
}

/// Returns a uniform distribution between each pair of neighbouring quantiles, whose delays are `ends`.
fn parts_between(knots: &[f64], ends: &[Duration]) -> Vec<MixtureComponent> {
    let shares = knots.windows(2).map(|knots| knots[1] - knots[0]);
    let part = |(weight, ends): (f64, &[Duration])| {
        let min = ends[0];
        let max = ends[1];
        let latency = if min == max {
            ComponentModel::Constant(min)
        } else {
            ComponentModel::Uniform { min, max }
        };
        MixtureComponent { weight, latency }
    };
    shares.zip(ends.windows(2)).map(part).collect()
}

/// Returns a quantile of a delay, for a share from 0 to 1. A share of 0 gives the shortest delay.
fn quantile(delay: &Delay, share: f64) -> Duration {
    // The small margins allow for rounding errors in the chance.
    let max_chance_above = if share > 0.0 { 1.0 - share + 1e-12 } else { 1.0 - 1e-9 };
    let mut low = 0;
    let mut high = MAX_DURATION.as_us();
    while low < high {
        let middle = low + (high - low) / 2;
        if delay.chance_above(middle as f64 / 1e3) <= max_chance_above {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    Duration::from_us(low)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Compares the share of delays above some times in the model and in the distribution, in points.
    fn apart(delay: &Delay, times_ms: impl Iterator<Item = f64>) -> f64 {
        let latency = model(delay).to_latency().expect("a scenario can have it");
        let of_model = Delay::from(&latency);
        let differences =
            times_ms.map(|ms| (delay.chance_above(ms) - of_model.chance_above(ms)).abs() * 100.0);
        differences.fold(0.0, f64::max)
    }

    #[test]
    fn a_table_keeps_its_percentiles() {
        // The quantiles of a Pareto distribution of shape 2.
        let values: Vec<f64> =
            (0..20_000).map(|index| 5.0 / ((f64::from(index) + 0.5) / 20_000.0).sqrt()).collect();
        let table = Delay::Table(values);
        let at_cuts = [0.1, 0.5, 0.9, 0.99, 0.999].map(|share| quantile(&table, share).as_ms());
        assert!((at_cuts[3] / 50.0 - 1.0).abs() < 0.01, "{at_cuts:?}");
        assert!(apart(&table, at_cuts.into_iter()) < 0.05);
        assert!(apart(&table, (0..2_000).map(|index| f64::from(index) / 10.0)) < 1.5);
    }

    #[test]
    fn few_values_and_deep_mixtures_have_a_model() {
        let few = Delay::Table(vec![3.0, 1.0, 1.0, 1.0]);
        assert_eq!(quantile(&few, 0.0), Duration::from_ms(1));
        assert!(apart(&few, [0.5, 1.0, 3.0].into_iter()) < 5.1, "one cut lies on each side of 75%");
        let tail = Delay::Pareto { scale_ms: 2.0, shape: 1.2 };
        let deep = Delay::Mixture(vec![(1.0, few), (1.0, Delay::Mixture(vec![(1.0, tail)]))]);
        assert!(apart(&deep, [0.5, 1.5, 200.0].into_iter()) < 5.1);
    }

    #[test]
    fn presets_are_named_and_simple_models_are_exact() {
        assert_eq!(legs(&Preset::Ymmr.legs(), Coordinators::Apart), Legs::Preset(Preset::Ymmr));
        assert_eq!(legs(&Preset::Wan.legs(), Coordinators::Apart), Legs::Preset(Preset::LnkdDisk));
        let part = |ms| Delay::Exponential { mean_ms: ms };
        let delay = Delay::Mixture(vec![(3.0, part(1.0)), (1.0, part(0.000_1))]);
        assert!(apart(&delay, [0.2, 1.0, 5.0].into_iter()) < 1e-9);
    }
}
