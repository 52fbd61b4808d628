//! Distributions that say how often each key is requested: uniform, Zipf, Zipf with the newest key first, or a small
//! set of hot keys.

use crate::Draws;

/// A distribution over the key numbers `0..key_count`. Keys can be added later.
///
/// Zipf's law gives the `k`-th most popular key a weight of `1 / k^exponent`, so an exponent of zero gives the uniform
/// distribution. The YCSB benchmark (Cooper et al., `SoCC` 2010) made 0.99 the usual exponent. YCSB calls the
/// newest-first distribution *latest*, and the distribution with hot keys *hotspot*.
#[derive(Clone, Debug, PartialEq)]
pub struct Popularity {
    key_count: u32,
    shape: Shape,
}

/// The shape of the distribution.
#[derive(Clone, Debug, PartialEq)]
enum Shape {
    Uniform,
    Zipf {
        exponent: f64,
        /// The running total of the weights: element `i` is the total weight of the `i + 1` most popular keys.
        cumulative_weights: Vec<f64>,
        /// Whether the highest key number is the most popular. Otherwise key 0 is.
        newest_first: bool,
    },
    /// A hot set and a cold set of keys. Within each set, all keys are equally popular.
    Hotspot {
        /// The share of the keys that are hot. The hot keys have the lowest numbers.
        hot_key_share: f64,
        /// The probability that a sample is one of the hot keys.
        hot_sample_share: f64,
    },
}

/// The reason why a popularity distribution is invalid.
#[derive(Clone, Debug, PartialEq)]
pub enum PopularityError {
    /// The number of keys is zero or above a million.
    Keys(u32),
    /// The exponent is negative, too large or NaN.
    Exponent(f64),
    /// A hotspot's share of hot keys, or its share of samples that are hot keys, is outside 0 to 1.
    Share(f64),
}

impl Popularity {
    /// The largest number of keys.
    pub const MAX_KEYS: u32 = 1_000_000;

    /// Creates the distribution in which every key is equally popular.
    ///
    /// # Errors
    ///
    /// Refuses zero keys, and more than a million.
    pub fn uniform(key_count: u32) -> Result<Self, PopularityError> {
        if (1..=Self::MAX_KEYS).contains(&key_count) {
            Ok(Self { key_count, shape: Shape::Uniform })
        } else {
            Err(PopularityError::Keys(key_count))
        }
    }

    /// Creates a Zipf distribution, in which the most popular key is drawn `k^exponent` times as often as the `k`-th
    /// most popular key. Key 0 is the most popular.
    ///
    /// # Errors
    ///
    /// Refuses zero keys, more than a million keys, and an exponent outside 0 to 10.
    pub fn zipf(key_count: u32, exponent: f64) -> Result<Self, PopularityError> {
        Self::new_zipf(key_count, exponent, false)
    }

    /// Creates a Zipf distribution in which the highest key number is the most popular, so each added key becomes the
    /// most popular (YCSB's *latest*).
    ///
    /// # Errors
    ///
    /// As [`Popularity::zipf`].
    pub fn latest(key_count: u32, exponent: f64) -> Result<Self, PopularityError> {
        Self::new_zipf(key_count, exponent, true)
    }

    fn new_zipf(
        key_count: u32,
        exponent: f64,
        newest_first: bool,
    ) -> Result<Self, PopularityError> {
        // This call only validates the number of keys.
        Self::uniform(key_count)?;
        if !(0.0..=10.0).contains(&exponent) {
            return Err(PopularityError::Exponent(exponent));
        }
        let shape = Shape::Zipf { exponent, cumulative_weights: Vec::new(), newest_first };
        let mut popularity = Self { key_count: 0, shape };
        popularity.grow_to(key_count);
        Ok(popularity)
    }

    /// Creates a distribution with a set of hot keys (YCSB's *hotspot*). For example, with `hot_key_share` 0.2 and
    /// `hot_sample_share` 0.8, a fifth of the keys get 80% of the samples. At least one key is hot.
    ///
    /// # Errors
    ///
    /// Refuses zero keys, more than a million keys, and shares outside 0 to 1.
    pub fn hotspot(
        key_count: u32,
        hot_key_share: f64,
        hot_sample_share: f64,
    ) -> Result<Self, PopularityError> {
        let uniform = Self::uniform(key_count)?;
        match [hot_key_share, hot_sample_share]
            .into_iter()
            .find(|share| !(0.0..=1.0).contains(share))
        {
            Some(share) => Err(PopularityError::Share(share)),
            None => {
                Ok(Self { shape: Shape::Hotspot { hot_key_share, hot_sample_share }, ..uniform })
            }
        }
    }

    /// Adds keys until their number is `key_count`, up to a million. Never removes keys.
    pub fn grow_to(&mut self, key_count: u32) {
        let key_count = key_count.min(Self::MAX_KEYS).max(self.key_count);
        if let Shape::Zipf { exponent, cumulative_weights, .. } = &mut self.shape {
            let mut total = cumulative_weights.last().copied().unwrap_or_default();
            cumulative_weights.extend((self.key_count + 1..=key_count).map(|rank_from_one| {
                total += libm::pow(f64::from(rank_from_one), -*exponent);
                total
            }));
        }
        self.key_count = key_count;
    }

    /// Returns the probability that a sample is the key with this number.
    pub fn share(&self, key: u32) -> f64 {
        if key >= self.key_count {
            return 0.0;
        }
        match &self.shape {
            Shape::Uniform => 1.0 / f64::from(self.key_count),
            Shape::Zipf { cumulative_weights, newest_first, .. } => {
                let rank = if *newest_first { self.key_count - 1 - key } else { key };
                let weight_up_to =
                    |rank: u32| cumulative_weights.get(rank as usize).copied().unwrap_or_default();
                let weight_before = rank.checked_sub(1).map_or(0.0, weight_up_to);
                (weight_up_to(rank) - weight_before) / weight_up_to(self.key_count - 1)
            }
            Shape::Hotspot { hot_key_share, hot_sample_share } => {
                let hot_count = hot_key_count(self.key_count, *hot_key_share);
                // If there are no cold keys, the hot keys get all samples.
                match (key < hot_count, self.key_count - hot_count) {
                    (true, 0) => 1.0 / f64::from(hot_count),
                    (true, _) => hot_sample_share / f64::from(hot_count),
                    (false, cold_count) => (1.0 - hot_sample_share) / f64::from(cold_count),
                }
            }
        }
    }

    /// Draws a key number from the random number generator `draws`.
    pub fn sample(&self, draws: &mut Draws) -> u32 {
        let key_count = self.key_count;
        match &self.shape {
            Shape::Uniform => draws.below(u64::from(key_count)) as u32,
            Shape::Zipf { cumulative_weights, newest_first, .. } => {
                // Pick a random number between zero and the total weight, and find the first rank whose running total
                // reaches that number. Rank 0 is the most popular key.
                let drawn_weight =
                    draws.unit() * cumulative_weights.last().copied().unwrap_or_default();
                let index = cumulative_weights.partition_point(|&sum| sum < drawn_weight);
                let rank = (index as u32).min(key_count - 1);
                if *newest_first { key_count - 1 - rank } else { rank }
            }
            Shape::Hotspot { hot_key_share, hot_sample_share } => {
                let hot_count = hot_key_count(key_count, *hot_key_share);
                if draws.happens(*hot_sample_share) || hot_count == key_count {
                    draws.below(u64::from(hot_count)) as u32
                } else {
                    hot_count + draws.below(u64::from(key_count - hot_count)) as u32
                }
            }
        }
    }
}

/// Returns the number of keys in a hot set.
fn hot_key_count(key_count: u32, hot_key_share: f64) -> u32 {
    ((f64::from(key_count) * hot_key_share) as u32).clamp(1, key_count)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Seed;

    fn counts(popularity: &Popularity, keys: usize, draws: u64) -> Vec<u32> {
        let seed = Seed::new(21);
        let mut counts = vec![0; keys];
        for id in 0..draws {
            counts[popularity.sample(&mut seed.child(id).draws()) as usize] += 1;
        }
        counts
    }

    #[test]
    fn zipf_weights_fall_with_rank() {
        let popularity = Popularity::zipf(4, 1.0).expect("a possible distribution");
        // 1 + 1/2 + 1/3 + 1/4 = 25/12, so the first key has 12 in 25 of the draws.
        let counts = counts(&popularity, 4, 100_000);
        let expected = [48_000, 24_000, 16_000, 12_000];
        for (count, expected) in counts.iter().zip(expected) {
            assert!(count.abs_diff(expected) < 700, "{counts:?} against {expected:?}");
        }
    }

    #[test]
    fn uniform_draws_every_key() {
        let popularity = Popularity::uniform(10).expect("a possible distribution");
        let counts = counts(&popularity, 10, 50_000);
        assert!(counts.iter().all(|count| count.abs_diff(5_000) < 300), "{counts:?}");
    }

    #[test]
    fn shares_are_normalized_weights() {
        let shares = |popularity: Result<Popularity, PopularityError>| -> Vec<f64> {
            let popularity = popularity.expect("a possible distribution");
            (0..5).map(|key| popularity.share(key) * 25.0).collect()
        };
        let is_near = |shares: Vec<f64>, expected: [f64; 5]| {
            shares.iter().zip(expected).all(|(share, expected)| (share - expected).abs() < 1e-12)
        };
        assert!(is_near(shares(Popularity::zipf(4, 1.0)), [12.0, 6.0, 4.0, 3.0, 0.0]));
        assert!(is_near(shares(Popularity::uniform(4)), [6.25, 6.25, 6.25, 6.25, 0.0]));
    }

    #[test]
    fn impossible_distributions_are_refused() {
        assert_eq!(Popularity::uniform(0), Err(PopularityError::Keys(0)));
        assert_eq!(Popularity::zipf(5, -1.0), Err(PopularityError::Exponent(-1.0)));
        assert!(Popularity::zipf(5, f64::NAN).is_err());
        assert!(Popularity::zipf(Popularity::MAX_KEYS + 1, 1.0).is_err());
        assert_eq!(Popularity::hotspot(5, 0.2, 1.5), Err(PopularityError::Share(1.5)));
        assert!(Popularity::hotspot(5, f64::NAN, 0.5).is_err());
    }

    /// Returns the probabilities of all keys, each from its definition.
    fn naive(keys: u32, weight: impl Fn(u32) -> f64) -> Vec<f64> {
        let total: f64 = (0..keys).map(&weight).sum();
        (0..keys).map(|key| weight(key) / total).collect()
    }

    /// Compares a distribution's shares and draws with expected probabilities.
    fn assert_chooses(popularity: &Popularity, expected: &[f64]) {
        const DRAWS: u64 = 100_000;
        let counts = counts(popularity, expected.len(), DRAWS);
        for ((key, expected), count) in (0..).zip(expected).zip(counts) {
            assert!((popularity.share(key) - expected).abs() < 1e-9, "key {key} of {popularity:?}");
            let deviation = (expected * (1.0 - expected) / DRAWS as f64).sqrt();
            let drawn = f64::from(count) / DRAWS as f64;
            assert!((drawn - expected).abs() <= 5.0 * deviation, "key {key}: {drawn}, {expected}");
        }
    }

    #[test]
    fn the_newest_keys_are_the_most_popular_however_many_were_added() {
        for (before, keys) in [(30, 30), (1, 30), (12, 30)] {
            let mut popularity = Popularity::latest(before, 0.99).expect("a possible distribution");
            popularity.grow_to(keys);
            popularity.grow_to(3);
            let weight = |key: u32| libm::pow(f64::from(keys - key), -0.99);
            assert_chooses(&popularity, &naive(keys, weight));
            assert_eq!(popularity, Popularity::latest(keys, 0.99).expect("the same"));
        }
    }

    #[test]
    fn a_hot_set_takes_its_share_of_the_draws() {
        for (keys, hot_keys, hot_draws, hot_count) in
            [(50, 0.2, 0.8, 10), (7, 0.5, 0.1, 3), (10, 0.0, 0.5, 1), (10, 1.0, 0.3, 10)]
        {
            let popularity = Popularity::hotspot(keys, hot_keys, hot_draws).expect("possible");
            let weight = |key: u32| match key < hot_count {
                _ if hot_count == keys => 1.0,
                true => hot_draws / f64::from(hot_count),
                false => (1.0 - hot_draws) / f64::from(keys - hot_count),
            };
            assert_chooses(&popularity, &naive(keys, weight));
        }
    }
}
