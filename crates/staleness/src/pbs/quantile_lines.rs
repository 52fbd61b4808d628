//! Quantile functions as piecewise linear tables. A prediction spends most of its time here.
//!
//! A million trials at N = 3 take twelve million delays. A logarithm or a power for each would take longer
//! than everything else. So each quantile function is replaced by short lines between exact points:
//!
//! ```text
//!   delay
//!     |\
//!     | \        The points are denser towards a distance of 0, where the delays are longest: each
//!     |  \.      octave (from 1/2 to 1, from 1/4 to 1/2 and so on) has 128 of them, evenly spaced. So
//!     |    `-._  the exponent of the distance and the bits after it are the index of its line.
//!     +--------- distance of the draw from an end of its part of the distribution
//! ```
//!
//! The error between two points is at most 10^-5 of the mean for exponential delays, and 2 * 10^-4 of the delay
//! for a Pareto tail of shape 0.25, which is less than the width of a histogram's bucket. The points are computed
//! with `libm`, the rest is `+` and `*`: the same bits on every target.

use super::delay::{Delay, MAX_DELAY_MS};

/// The number of lines in an octave: a power of two, so that the index of a line is some bits of the
/// distance.
const CELLS: usize = 128;
/// The number of octaves, for distances from 2^-32 to 1.
const OCTAVES: usize = 32;
/// The number of lines of one quantile function.
const LINES: usize = OCTAVES * CELLS;
/// The bits of a float below its exponent.
const MANTISSA_BITS: u32 = 52;
/// The factor of distances in the second part.
const SECOND: f64 = 1.0 / (1_u64 << OCTAVES) as f64;
/// The greatest power of a Pareto tail, for greater ones leave the range of a float. With this one, more than
/// nine tenths of the delays are [`MAX_DELAY_MS`] already.
const POWER_MAX: f64 = 900.0;

/// A line: the delay at a distance of zero, and the slope.
type Line = (f64, f64);

/// The quantile functions of one or two neighbouring parts of a distribution. The distance from the point
/// where both meet is positive in the first part and negative in the second.
///
/// In place of a sign, the distances of the second part get a factor of 2^-32. So they have octaves of their own
/// below those of the first, in the same table, and no branch chooses the part, which a processor could not predict.
#[derive(Clone, Debug)]
pub(super) struct QuantileLines(Box<[Line; 2 * LINES]>);

impl QuantileLines {
    /// Computes the lines of one or two parts, each with its width as a share of all draws.
    pub(super) fn new(parts: &[(f64, &Delay)]) -> Self {
        let mut lines = vec![(0.0, 0.0); 2 * LINES];
        for (&(width, delay), factor) in parts.iter().zip([1.0, SECOND]) {
            fill(delay, width, factor, &mut lines);
        }
        Self(lines.try_into().expect("the length is that of the array"))
    }

    /// Replaces draws by their delays in milliseconds, for parts that meet at `pivot`.
    pub(super) fn look_up<const COUNT: usize>(&self, pivot: f64, draws: &mut [f64; COUNT]) {
        // In two loops, because the compiler vectorises only the first.
        for draw in draws.iter_mut() {
            let bits = (pivot - *draw).to_bits();
            let octaves = (bits >> 63) * OCTAVES as u64;
            *draw = f64::from_bits((bits & !(1 << 63)) - (octaves << MANTISSA_BITS));
        }
        for distance in draws {
            let (start_ms, slope) = self.0[index_of(*distance)];
            *distance = start_ms + slope * *distance;
        }
    }
}

/// Returns the index of a distance's line: the last bits of the exponent, and the first ones after it.
#[inline]
fn index_of(distance: f64) -> usize {
    (distance.to_bits() >> (MANTISSA_BITS - CELLS.ilog2())) as usize % (2 * LINES)
}

/// Computes the lines of one part, whose distances have this factor.
fn fill(delay: &Delay, width: f64, factor: f64, lines: &mut [Line]) {
    let power =
        if let Delay::Pareto { shape, .. } = delay { POWER_MAX.min(1.0 / shape) } else { 0.0 };
    // At `edge * position`, the quantile is `start + factor * shape`: the shape depends on the position within
    // the octave only, and the two others on the octave's lower edge.
    let shapes: [f64; CELLS + 1] = std::array::from_fn(|cell| {
        let position = 1.0 + cell as f64 / CELLS as f64;
        match delay {
            Delay::Exponential { .. } => libm::log(position),
            Delay::Pareto { .. } => libm::pow(position, -power),
            _ => position,
        }
    });
    for octave in 1..=OCTAVES {
        let edge = libm::exp2(-(octave as f64));
        let (start_ms, factor_ms) = match delay {
            Delay::Constant { ms } => (*ms, 0.0),
            Delay::Uniform { min_ms, max_ms } => (*max_ms, (min_ms - max_ms) * edge / width),
            Delay::Exponential { mean_ms } => (-mean_ms * libm::log(edge / width), -mean_ms),
            Delay::Pareto { scale_ms, .. } => (0.0, scale_ms * libm::pow(edge / width, -power)),
            // Neither is a smooth function, and the sampler puts none here.
            Delay::Mixture(_) | Delay::Table(_) => (0.0, 0.0),
        };
        let point_ms = |cell: usize| (start_ms + factor_ms * shapes[cell]).min(MAX_DELAY_MS);
        let step = edge / CELLS as f64;
        let first = index_of(edge * factor);
        for (cell, line) in lines[first..first + CELLS].iter_mut().enumerate() {
            let from_ms = point_ms(cell);
            let to_ms = point_ms(cell + 1);
            let slope = (to_ms - from_ms) / step;
            *line = (from_ms - slope * (edge + step * cell as f64), slope / factor);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Returns the delays of draws from a distribution that is one part.
    fn delays_ms<const COUNT: usize>(delay: &Delay, mut draws: [f64; COUNT]) -> [f64; COUNT] {
        QuantileLines::new(&[(1.0, delay)]).look_up(1.0, &mut draws);
        draws
    }

    #[test]
    fn the_ends_are_precise() {
        let least = libm::exp2(-32.0);
        let ends = [1.0 - least, least];
        let [longest, shortest] = delays_ms(&Delay::Exponential { mean_ms: 1.0 }, ends);
        assert!((longest - 32.0 * std::f64::consts::LN_2).abs() < 1e-12, "{longest}");
        assert!((0.0..1e-9).contains(&shortest), "{shortest}");
        let [longest, shortest] = delays_ms(&Delay::Pareto { scale_ms: 2.0, shape: 4.0 }, ends);
        assert!((longest - 512.0).abs() < 1e-9 && (shortest - 2.0).abs() < 1e-9);
        let constant = delays_ms(&Delay::Constant { ms: 0.3 }, ends);
        assert_eq!(constant.map(f64::to_bits), [0.3_f64.to_bits(); 2]);
    }

    proptest! {
        #[test]
        fn quantiles_agree_with_libm(
            distances in prop::array::uniform32(1e-9..1.0),
            width in 1e-3..0.999,
            shape in 0.25..10.0,
        ) {
            // No draw of a sampler is nearer to an end of its part.
            let least = 1.001 * libm::exp2(-32.0) / f64::min(width, 1.0 - width);
            let distances = distances.map(|distance| f64::max(distance, least));
            let exponential = Delay::Exponential { mean_ms: 1.0 };
            let pareto = Delay::Pareto { scale_ms: 1.0, shape };
            let lines = QuantileLines::new(&[(width, &exponential), (1.0 - width, &pareto)]);
            let mut first = distances.map(|distance| width * (1.0 - distance));
            let mut second = distances.map(|distance| width + distance * (1.0 - width));
            lines.look_up(width, &mut first);
            lines.look_up(width, &mut second);
            for ((distance, first), second) in distances.into_iter().zip(first).zip(second) {
                let exact = -libm::log(distance);
                prop_assert!((first - exact).abs() < 1e-5, "{first} {exact}");
                let exact = libm::pow(distance, -1.0 / shape);
                // The line that reaches the longest delay ends there, and not where the tail goes on.
                let is_precise = (second / exact - 1.0).abs() < 2e-4;
                let is_cut = exact > 0.9 * MAX_DELAY_MS && second > 0.9 * MAX_DELAY_MS;
                prop_assert!(is_precise || is_cut, "{second} {exact}");
            }
        }
    }
}
