//! Samples a distribution of delays by inverse transform: one uniform draw gives one delay.

use super::delay::Delay;
use super::quantile_lines::QuantileLines;

use super::stream::DRAWS;

/// A [`Delay`] with its mixtures flattened and its tables computed.
///
/// Within each component of a mixture, the delay is a monotonic function of the draw. Each leg takes exactly one draw,
/// so its randomness does not depend on the distributions of the other legs.
#[derive(Clone, Debug)]
pub(super) struct Sampler {
    parts: Vec<MixturePart>,
}

/// One component of the mixture, or two adjacent components, with the range of draws that select it.
#[derive(Clone, Debug)]
struct MixturePart {
    /// The upper end of the range of draws.
    up_to: f64,
    /// The draw from which distances are measured: the upper end, or the boundary between the two components.
    pivot: f64,
    quantiles: Quantiles,
}

/// The function that maps a draw's distance from the pivot to a delay in milliseconds.
#[derive(Clone, Debug)]
enum Quantiles {
    Lines(QuantileLines),
    /// The delays in descending order, and the factor that converts a distance to an index.
    Table(Vec<f64>, f64),
}

impl Sampler {
    /// Prepares a distribution, which must have passed [`Delay::check`].
    pub(super) fn new(delay: &Delay) -> Self {
        let mut components = Vec::new();
        flatten(delay, 1.0, &mut components);
        let mut sum = 0.0;
        let mut from = 0.0;
        let slices = components.into_iter().map(|(weight, delay)| {
            sum += weight;
            let up_to = (sum * DRAWS).round() / DRAWS;
            let width = up_to - from;
            from = up_to;
            (up_to, width, delay)
        });
        // Leave out any component whose weight is too small for a draw to select it.
        let mut slices = slices.filter(|(_, width, _)| *width > 0.0).peekable();
        let mut parts = Vec::new();
        while let Some((pivot, width, delay)) = slices.next() {
            let (up_to, quantiles) = if let Delay::Table(values) = delay {
                let mut values = values.clone();
                values.sort_by(f64::total_cmp);
                values.reverse();
                let scale = values.len() as f64 / width;
                (pivot, Quantiles::Table(values, scale))
            } else if let Some((up_to, second_width, second)) =
                slices.next_if(|(.., next)| !matches!(next, Delay::Table(_)))
            {
                let both = [(width, delay), (second_width, second)];
                (up_to, Quantiles::Lines(QuantileLines::new(&both)))
            } else {
                (pivot, Quantiles::Lines(QuantileLines::new(&[(width, delay)])))
            };
            parts.push(MixturePart { up_to, pivot, quantiles });
        }
        Self { parts }
    }

    /// Replaces each draw with its delay in milliseconds.
    pub(super) fn sample<const COUNT: usize>(&self, draws: &mut [f64; COUNT]) {
        match &self.parts[..] {
            [MixturePart { pivot, quantiles: Quantiles::Lines(lines), .. }] => {
                lines.look_up(*pivot, draws);
            }
            parts => draws.iter_mut().for_each(|draw| *draw = delay_ms(parts, *draw)),
        }
    }
}

/// Returns the delay of a draw, in milliseconds.
fn delay_ms(parts: &[MixturePart], draw: f64) -> f64 {
    let found = parts.iter().find(|part| draw < part.up_to);
    found.map_or(0.0, |part| match &part.quantiles {
        Quantiles::Lines(lines) => {
            let mut delay_ms = [draw];
            lines.look_up(part.pivot, &mut delay_ms);
            delay_ms[0]
        }
        Quantiles::Table(values, scale) => {
            let index = ((part.pivot - draw) * scale) as usize;
            values.get(index).or(values.last()).copied().unwrap_or(0.0)
        }
    })
}

/// Appends the components of nested mixtures to `components`, with weights that sum to `share`.
fn flatten<'delay>(delay: &'delay Delay, share: f64, components: &mut Vec<(f64, &'delay Delay)>) {
    let Delay::Mixture(parts) = delay else {
        components.push((share, delay));
        return;
    };
    let total: f64 = parts.iter().map(|(weight, _)| weight).sum();
    for (weight, part) in parts {
        flatten(part, share * (weight / total), components);
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use ringside_random::Seed;

    use super::*;
    use crate::pbs::delay::MAX_DELAY_MS;
    use crate::pbs::stream::Stream;

    fn share_above(delay: &Delay, bound_ms: f64) -> f64 {
        let sampler = Sampler::new(delay);
        let mut stream = Stream::new(Seed::new(3), 0);
        let mut sample_ms: [f64; 1_000] = [0.0; 1_000];
        let above = (0..400).map(|_| {
            sample_ms = std::array::from_fn(|_| stream.draw());
            sampler.sample(&mut sample_ms);
            sample_ms.iter().filter(|ms| **ms > bound_ms).count()
        });
        above.sum::<usize>() as f64 / 400_000.0
    }

    #[test]
    fn sampled_tails_agree_with_the_formulas() {
        let exponential = Delay::Exponential { mean_ms: 5.0 };
        let pareto = Delay::Pareto { scale_ms: 2.0, shape: 1.5 };
        let mixture = Delay::Mixture(vec![(3.0, exponential.clone()), (1.0, pareto.clone())]);
        let nested =
            Delay::Mixture(vec![(1.0, mixture.clone()), (1.0, Delay::Constant { ms: 1.0 })]);
        let of_exponential = libm::exp(-10.0 / 5.0);
        let of_pareto = libm::pow(2.0 / 10.0, 1.5);
        let of_mixture = 0.75 * of_exponential + 0.25 * of_pareto;
        let expected = [
            (exponential, of_exponential),
            (pareto, of_pareto),
            (mixture, of_mixture),
            (nested, of_mixture / 2.0),
            (Delay::Pareto { scale_ms: 1e-3, shape: 0.2 }, libm::pow(1e-4, 0.2)),
            (Delay::Uniform { min_ms: 4.0, max_ms: 14.0 }, 0.4),
            (Delay::Table(vec![3.0, 30.0, 7.0, 11.0, 10.0]), 0.4),
            (Delay::Constant { ms: 10.0 }, 0.0),
        ];
        for (delay, share) in expected {
            assert!((delay.chance_above(10.0) - share).abs() < 1e-12, "{delay:?}");
            let sampled = share_above(&delay, 10.0);
            assert!((sampled - share).abs() < 0.003, "{delay:?}: {sampled} against {share}");
        }
    }

    #[test]
    fn a_part_that_no_draw_can_hit_is_left_out() {
        let light = Delay::Mixture(vec![
            (1.0, Delay::Constant { ms: 1.0 }),
            (1e-300, Delay::Constant { ms: 2.0 }),
        ]);
        assert_eq!(share_above(&light, 1.0), 0.0);
    }

    proptest! {
        #[test]
        fn every_draw_gives_a_delay(
            weights in prop::collection::vec(1e-9..1e9, 1..5),
            scale in 1e-9..1e9,
            shape in 1e-3..1e3,
            draw in 0..1_u32 << 31,
        ) {
            let part = |weight: f64| (weight, Delay::Mixture(vec![
                (weight, Delay::Pareto { scale_ms: scale, shape }),
                (1.0, Delay::Exponential { mean_ms: scale }),
            ]));
            let delay = Delay::Mixture(weights.into_iter().map(part).collect());
            prop_assert_eq!(delay.check(), Ok(()));
            let mut sample_ms = [(f64::from(draw) + 0.5) / DRAWS];
            Sampler::new(&delay).sample(&mut sample_ms);
            prop_assert!((0.0..=MAX_DELAY_MS).contains(&sample_ms[0]), "{}", sample_ms[0]);
        }
    }
}
