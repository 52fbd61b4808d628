//! Random streams of trials.

use ringside_random::Seed;

/// The number of different draws. They lie in the middles of as many equal parts of the interval from 0 to
/// 1, so that none is at an end of a part of a mixture.
pub(super) const DRAWS: f64 = (1_u64 << 31) as f64;

/// The multiplier of the generator.
const MULTIPLIER: u64 = 4_294_883_355;

/// The random stream of one trial: the generator MWC64X (Thomas, 2011), which multiplies with carry and starts
/// from the 64 bits of a [`Seed`].
///
/// [`Draws`](ringside_random::Draws) multiplies numbers of 64 bits, twice for each draw. This one multiplies
/// numbers of 32 bits, once, so that the compiler turns a loop over streams into vector instructions.
#[derive(Clone, Copy, Debug)]
pub(super) struct Stream(u64);

impl Stream {
    /// Returns the stream of an identity.
    #[inline]
    pub(super) const fn new(seed: Seed, identity: u64) -> Self {
        Self(seed.child(identity).bits())
    }

    /// Draws a number between 0 and 1, which are both excluded.
    #[inline]
    pub(super) const fn draw(&mut self) -> f64 {
        let carry = self.0 >> 32;
        let digit = self.0 & u32::MAX as u64;
        self.0 = digit * MULTIPLIER + carry;
        // The bits become the leading ones of the fraction of a float from 1 to 2.
        let fraction = ((digit ^ carry) >> 1) << 21;
        f64::from_bits(1.0_f64.to_bits() | fraction) - (1.0 - 0.5 / DRAWS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The values of a few draws of the same stream, and of the same draw of neighbouring streams.
    #[test]
    fn draws_are_uniform_and_uncorrelated() {
        const STREAMS: u64 = 200_000;
        let draws = |identity| {
            let mut stream = Stream::new(Seed::new(8), identity);
            [(); 6].map(|()| stream.draw() - 0.5)
        };
        // The variance of a draw is 1/12, so that five standard deviations of a mean product are 5/12 over the
        // root of the number.
        let bound = 5.0 / 12.0 / libm::sqrt(STREAMS as f64);
        let mean =
            |product: &dyn Fn(u64) -> f64| (0..STREAMS).map(product).sum::<f64>() / STREAMS as f64;
        for first in 0..6 {
            assert!(mean(&|id| draws(id)[first]).abs() < 4.0 * bound, "draw {first}");
            assert!(
                mean(&|id| draws(id)[first] * draws(id + 1)[first]).abs() < bound,
                "neighbours"
            );
            for second in 0..first {
                let correlation = mean(&|id| draws(id)[first] * draws(id)[second]);
                assert!(correlation.abs() < bound, "draws {first} and {second}: {correlation}");
            }
        }
    }
}
