//! Decodes the compressed histograms in `HdrHistogram` logs, in versions 0, 1 and 2 of the format.
//!
//! ```text
//! Base64( cookie: u32 | length: u32 | zlib( header: 40 bytes | counts ) )
//! ```
//!
//! A cookie is a magic number that identifies the version. The header has 40 bytes in versions 1 and 2, and 32 bytes in
//! version 0. It starts with a second cookie. All numbers of a fixed size are big-endian.
//!
//! In versions 0 and 1, each bucket has a count of a fixed size, which the header's cookie gives. The YCSB benchmark
//! writes version 1. In version 2, each count is a `ZigZag` varint of at most nine bytes, and a negative number `-k`
//! stands for `k` empty buckets. [`BucketLayout`] explains which values each bucket covers.

use base64::Engine as _;
use base64::alphabet::STANDARD;
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};

use super::distribution::Bucket;
use super::inflater::Inflater;
use super::problem::LatencyProblem;

/// A Base64 decoder that accepts text with or without padding, because some programs leave the padding out.
const BASE64: GeneralPurpose = GeneralPurpose::new(
    &STANDARD,
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent),
);
/// The bits of a cookie that identify the version. In versions 0 and 1, the other four bits (`0xf0`) give the size of a
/// count in bytes.
const VERSION_MASK: u32 = !0xf0;
// The cookie in the header of each version, after masking with `VERSION_MASK`.
const V0: u32 = 0x1c84_9308;
const V1: u32 = 0x1c84_9301;
const V2: u32 = 0x1c84_9303;
/// The cookies of a `DoubleHistogram`, which records floating-point values.
const DOUBLE_COOKIES: [u32; 2] = [0x0c72_124e, 0x0c72_124f];
/// The maximum number of buckets that one decoder allocates, over all of its histograms. This limits the memory that a
/// damaged file can use.
const MAX_BUCKETS: usize = 1 << 25;

/// A decoder for histograms. It reuses its buffers from one histogram to the next.
pub(super) struct Decoder {
    inflater: Inflater,
    compressed: Vec<u8>,
    /// The number of buckets that may still be allocated.
    bucket_budget: usize,
}

impl Decoder {
    pub(super) fn new() -> Self {
        Self { inflater: Inflater::new(), compressed: Vec::new(), bucket_budget: MAX_BUCKETS }
    }

    /// Decodes a histogram, and adds its counts to `sums`. Counts can be added only if their bucket layouts are equal,
    /// so `sums` has one entry for each layout. A histogram with a new layout gets a new entry.
    pub(super) fn add(
        &mut self,
        base64: &str,
        sums: &mut Vec<BucketCounts>,
    ) -> Result<(), LatencyProblem> {
        let decompressed = zlib_stream(base64, &mut self.compressed)?
            .and_then(|stream| self.inflater.unpack(stream));
        let (layout, bytes_per_count, encoded_counts) =
            decompressed.and_then(parse_header).ok_or(LatencyProblem::DamagedHistogram)?;
        let existing_index = sums.iter().position(|sum| sum.layout == layout);
        let index = existing_index.unwrap_or(sums.len());
        if existing_index.is_none() {
            sums.push(BucketCounts { layout, counts: Vec::new() });
        }
        let result = match bytes_per_count {
            Some(bytes_per_count) => {
                sums[index].add_fixed(encoded_counts, bytes_per_count, &mut self.bucket_budget)
            }
            None => sums[index].add_varints(encoded_counts, &mut self.bucket_budget),
        };
        result.ok_or(LatencyProblem::DamagedHistogram)
    }
}

/// Decodes Base64 into `buffer`, and returns the part that is the histogram's zlib stream. Returns `Ok(None)` if the
/// data is damaged, and an error if it is a `DoubleHistogram`, which is not supported.
fn zlib_stream<'buffer>(
    base64: &str,
    buffer: &'buffer mut Vec<u8>,
) -> Result<Option<&'buffer [u8]>, LatencyProblem> {
    buffer.resize(base64.len(), 0);
    let Ok(length) = BASE64.decode_slice(base64, buffer) else { return Ok(None) };
    let mut compressed = &buffer[..length];
    let cookie = take_bytes(&mut compressed).map(u32::from_be_bytes);
    let version = cookie.unwrap_or_default() & VERSION_MASK;
    if DOUBLE_COOKIES.iter().any(|double| cookie == Some(*double)) {
        return Err(LatencyProblem::DoubleHistogram);
    }
    let stream = take_bytes(&mut compressed)
        .and_then(|length| compressed.get(..u32::from_be_bytes(length) as usize));
    // The outer cookie of a compressed histogram is one more than `V0`, `V1` or `V2`.
    let is_compressed = [V0, V1, V2].contains(&version.wrapping_sub(1));
    Ok(stream.filter(|_| is_compressed))
}

/// Parses a histogram's header. Returns the bucket layout, the size of a count in bytes (`None` for the varints of
/// version 2), and the bytes of the counts.
///
/// Returns `None` if the header is damaged. Also returns `None` if the header shifts the bucket indices or scales the
/// values. The format allows both, but histograms in logs use neither.
fn parse_header(mut bytes: &[u8]) -> Option<(BucketLayout, Option<usize>, &[u8])> {
    let cookie = u32::from_be_bytes(take_bytes(&mut bytes)?);
    let version = cookie & VERSION_MASK;
    // Version 0 has no length field, so its counts are everything after the remaining 28 bytes of the header.
    let mut encoded_length = bytes.len().checked_sub(28)?;
    let mut is_supported = version == V0;
    if version != V0 {
        encoded_length = u32::from_be_bytes(take_bytes(&mut bytes)?) as usize;
        let index_shift = u32::from_be_bytes(take_bytes(&mut bytes)?);
        is_supported = [V1, V2].contains(&version) && index_shift == 0;
    }
    let significant_digits = u32::from_be_bytes(take_bytes(&mut bytes)?);
    let lowest_discernible_value = u64::from_be_bytes(take_bytes(&mut bytes)?);
    let _highest_trackable_value: [u8; 8] = take_bytes(&mut bytes)?;
    // `scale` is the factor that converts stored integers to values. Version 0 has the total count in these bytes
    // instead, so `scale` is ignored for that version.
    let scale = f64::from_be_bytes(take_bytes(&mut bytes)?);
    is_supported &= version == V0 || scale.total_cmp(&1.0).is_eq();
    let bytes_per_count = (version != V2).then_some((cookie & !VERSION_MASK) as usize >> 4);
    if !is_supported
        || significant_digits > 5
        || lowest_discernible_value == 0
        || bytes_per_count.is_some_and(|size| ![2, 4, 8].contains(&size))
    {
        return None;
    }
    // A histogram starts with the buckets that are one unit wide (see `BucketLayout`). Their number is
    // `2 * 10^significant_digits`, rounded up to a power of two. That power of two is `2^(group_bits + 1)`.
    let group_bits = (2 * 10_u64.pow(significant_digits)).next_power_of_two().ilog2() - 1;
    let layout = BucketLayout { unit_bits: lowest_discernible_value.ilog2(), group_bits };
    // Refuse a layout whose unit is so large that the bucket bounds could overflow.
    (layout.unit_bits + group_bits < 62).then_some((
        layout,
        bytes_per_count,
        bytes.get(..encoded_length)?,
    ))
}

/// Removes and returns the first `SIZE` bytes of a slice.
fn take_bytes<const SIZE: usize>(bytes: &mut &[u8]) -> Option<[u8; SIZE]> {
    let (first, rest) = bytes.split_first_chunk()?;
    *bytes = rest;
    Some(*first)
}

/// The bucket layout of a histogram, which says what range of values each bucket covers. The buckets come in groups
/// of `2^group_bits`. In the first two groups, each bucket is one unit wide. In every further group, the buckets are
/// twice as wide as in the group before. A unit spans `2^unit_bits` consecutive values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct BucketLayout {
    unit_bits: u32,
    group_bits: u32,
}

impl BucketLayout {
    /// Returns the number of buckets that cover all 63-bit values.
    const fn bucket_count(self) -> usize {
        ((64 - self.unit_bits - self.group_bits) as usize) << self.group_bits
    }

    /// Returns a bucket's inclusive lower bound and exclusive upper bound.
    const fn bounds(self, index: usize) -> (u64, u64) {
        // `doublings` is how many times the width has doubled before this bucket. `lower_in_widths` is the bucket's
        // lower bound, as a multiple of its own width.
        let doublings = ((index >> self.group_bits) as u32).saturating_sub(1);
        let lower_in_widths = index as u64 - ((doublings as u64) << self.group_bits);
        let width_bits = self.unit_bits + doublings;
        (lower_in_widths << width_bits, (lower_in_widths + 1) << width_bits)
    }
}

/// Adds each entry of `other_sums` to the entry of `sums` that has the same bucket layout.
pub(super) fn merge_sums(sums: &mut Vec<BucketCounts>, other_sums: Vec<BucketCounts>) {
    for mut other in other_sums {
        let Some(sum) = sums.iter_mut().find(|sum| sum.layout == other.layout) else {
            sums.push(other);
            continue;
        };
        if sum.counts.len() < other.counts.len() {
            std::mem::swap(sum, &mut other);
        }
        for (count, other_count) in sum.counts.iter_mut().zip(other.counts) {
            *count = count.saturating_add(other_count);
        }
    }
}

/// The count of each bucket, summed over histograms that have the same bucket layout.
#[derive(Debug)]
pub(super) struct BucketCounts {
    layout: BucketLayout,
    counts: Vec<u64>,
}

impl BucketCounts {
    /// Adds the varint counts of a version 2 histogram. Returns `None` if they are damaged.
    fn add_varints(&mut self, mut bytes: &[u8], bucket_budget: &mut usize) -> Option<()> {
        let mut index = 0_usize;
        // In `ZigZag` encoding, the lowest bit is the sign, and `magnitude` is the other bits. An even number is a
        // count of `magnitude`. An odd number skips `magnitude + 1` empty buckets.
        while !bytes.is_empty() {
            // A fast path for varints of one byte, which nearly all varints are. Counts and skips alternate
            // unpredictably, so a branch between them would be slow. Instead, both updates always run, and
            // the update that does not apply is multiplied by zero.
            while let ([byte @ 0..0x80, rest @ ..], Some(count)) =
                (bytes, self.counts.get_mut(index))
            {
                let magnitude = u64::from(byte >> 1);
                let is_skip = u64::from(byte & 1);
                *count = count.saturating_add(magnitude * (1 - is_skip));
                index += 1 + (magnitude * is_skip) as usize;
                bytes = rest;
            }
            if bytes.is_empty() {
                break;
            }
            let number = read_varint(&mut bytes)?;
            let magnitude = number >> 1;
            if number & 1 == 1 {
                index = index.checked_add(usize::try_from(magnitude).ok()?.checked_add(1)?)?;
                continue;
            }
            self.add_to_bucket(index, magnitude, bucket_budget)?;
            index += 1;
        }
        Some(())
    }

    /// Adds counts of a fixed size, one for each bucket. Returns `None` if they are damaged.
    fn add_fixed(
        &mut self,
        bytes: &[u8],
        bytes_per_count: usize,
        bucket_budget: &mut usize,
    ) -> Option<()> {
        let big_endian =
            |bytes: &[u8]| bytes.iter().fold(0, |sum, byte| sum << 8 | u64::from(*byte));
        let mut non_empty = bytes
            .chunks_exact(bytes_per_count)
            .map(big_endian)
            .enumerate()
            .filter(|bucket| bucket.1 > 0);
        non_empty.try_for_each(|(index, amount)| self.add_to_bucket(index, amount, bucket_budget))
    }

    /// Adds `amount` to a bucket's count. Returns `None` if there is no such bucket, or if `bucket_budget` is
    /// exhausted.
    #[inline]
    fn add_to_bucket(
        &mut self,
        index: usize,
        amount: u64,
        bucket_budget: &mut usize,
    ) -> Option<()> {
        let bucket_count = self.layout.bucket_count();
        if index >= bucket_count {
            return None;
        }
        if amount > 0 && index >= self.counts.len() {
            let length = (index + 1).next_power_of_two().min(bucket_count);
            *bucket_budget = bucket_budget.checked_sub(length - self.counts.len())?;
            self.counts.resize(length, 0);
        }
        if let Some(count) = self.counts.get_mut(index) {
            *count = count.saturating_add(amount);
        }
        Some(())
    }

    /// Returns the non-empty buckets with their bounds in milliseconds. `ms_per_value` is 0.001 if the histogram
    /// recorded microseconds.
    pub(super) fn buckets(&self, ms_per_value: f64) -> impl Iterator<Item = Bucket> {
        let non_empty = self.counts.iter().enumerate().filter(|(_, count)| **count > 0);
        non_empty.map(move |(index, &count)| {
            let (from, to) = self.layout.bounds(index);
            let [from_ms, to_ms] = [from, to].map(|value| value as f64 * ms_per_value);
            Bucket { from_ms, to_ms, weight: count as f64 }
        })
    }
}

/// Reads a little-endian varint with seven bits per byte. The ninth byte, if there is one, has eight bits.
fn read_varint(bytes: &mut &[u8]) -> Option<u64> {
    let mut number = 0;
    for byte_index in 0..9 {
        let (&byte, rest) = bytes.split_first()?;
        *bytes = rest;
        if byte_index == 8 || byte < 0x80 {
            return Some(number | u64::from(byte) << (7 * byte_index));
        }
        number |= u64::from(byte & 0x7f) << (7 * byte_index);
    }
    None
}

#[cfg(test)]
mod tests {
    use hdrhistogram::Histogram;
    use hdrhistogram::serialization::{Serializer as _, V2DeflateSerializer, V2Serializer};
    use proptest::prelude::*;

    use super::*;
    use crate::latencies::Distribution;

    fn encoded(histogram: &Histogram<u64>) -> String {
        let mut bytes = Vec::new();
        V2DeflateSerializer::new().serialize(histogram, &mut bytes).expect("it can be written");
        BASE64.encode(bytes)
    }

    fn distribution(sums: &[BucketCounts]) -> Distribution {
        let buckets = sums.iter().flat_map(|sum| sum.buckets(1.0)).collect();
        Distribution::new(buckets, true).expect("it has times")
    }

    #[test]
    fn older_versions_have_the_same_times() {
        let mut histogram = Histogram::<u64>::new(2).expect("two digits");
        let mut counts = [0_u64; 400];
        // From 256 on, a bucket is two wide.
        for (value, bucket, count) in [(3, 3, 7), (300, 278, 500)] {
            histogram.record_n(value, count).expect("it grows");
            counts[bucket] = count;
        }
        let sums = |payload: String| {
            let mut sums = Vec::new();
            Decoder::new().add(&payload, &mut sums).expect("it is read");
            distribution(&sums)
        };
        let bounds =
            [&2_u32.to_be_bytes()[..], &1_u64.to_be_bytes(), &1_000_u64.to_be_bytes()].concat();
        for size in [2_u32, 8] {
            let counts: Vec<u8> = counts
                .iter()
                .flat_map(|count| count.to_be_bytes()[8 - size as usize..].to_vec())
                .collect();
            let zero = [&bounds[..], &507_u64.to_be_bytes()].concat();
            let one =
                [&(400 * size).to_be_bytes()[..], &[0; 4], &bounds, &1_f64.to_be_bytes()].concat();
            for (version, header) in [(V0, zero), (V1, one)] {
                let cookie = version + (size << 4);
                let plain = [&cookie.to_be_bytes()[..], &header, &counts].concat();
                let packed = miniz_oxide::deflate::compress_to_vec_zlib(&plain, 1);
                let head = [cookie + 1, packed.len() as u32].map(u32::to_be_bytes).concat();
                assert_eq!(sums(BASE64.encode([head, packed].concat())), sums(encoded(&histogram)));
            }
        }
    }

    #[test]
    fn other_kinds_are_named() {
        let refused = |bytes: &[u8]| {
            let payload = BASE64.encode(bytes);
            Decoder::new().add(&payload, &mut Vec::new()).expect_err("it is not read").to_string()
        };
        for (cookie, expected) in [
            (0x0c72_124f_u32, "DoubleHistogram"),
            (0x1c84_9314, "damaged or incomplete"),
            (7, "damaged or incomplete"),
        ] {
            let error = refused(&[cookie.to_be_bytes(), [0; 4]].concat());
            assert!(error.contains(expected), "{cookie:x}: {error}");
        }
    }

    #[test]
    fn a_histogram_that_is_not_compressed_is_damage_in_a_log() {
        let histogram = Histogram::<u64>::new(3).expect("three digits");
        let mut bytes = Vec::new();
        V2Serializer::new().serialize(&histogram, &mut bytes).expect("it can be written");
        assert!(Decoder::new().add(&BASE64.encode(bytes), &mut Vec::new()).is_err());
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(ringside_test_size::size(16, 256)))]

        #[test]
        fn a_histogram_has_the_quantiles_of_its_writer(
            values in prop::collection::vec((0_u32..62, any::<u64>(), 1_u64..1_000), 1..60),
            digits in 0_u8..=3,
            lowest in 1_u64..5_000,
        ) {
            let mut histogram =
                Histogram::<u64>::new_with_bounds(lowest, u64::MAX >> 1, digits).expect("possible");
            for (bits, value, count) in values {
                histogram.record_n(value & ((1 << bits) - 1), count).expect("it is in bounds");
            }
            let mut sums = Vec::new();
            Decoder::new().add(&encoded(&histogram), &mut sums).expect("version 2");
            let distribution = distribution(&sums);
            prop_assert_eq!(distribution.count(), Some(histogram.len() as f64));
            for quantile in (0..=8).map(|eighths| f64::from(eighths) / 8.0) {
                let Some((low, high)) = distribution.quantile_bounds_ms(quantile) else { continue };
                let value = histogram.value_at_quantile(quantile);
                prop_assert!(low <= histogram.lowest_equivalent(value) as f64, "{} {}", low, value);
                prop_assert!((histogram.next_non_equivalent(value) as f64) <= high, "{}", value);
            }
        }

        #[test]
        fn histograms_add_up(one: Vec<u32>, other: Vec<u32>, digits in 1_u8..4) {
            let of = |values: &[u32], digits| {
                let mut histogram = Histogram::<u64>::new(digits).expect("possible");
                values.iter().for_each(|&value| histogram.record(value.into()).expect("it grows"));
                histogram
            };
            prop_assume!(one.len() + other.len() > 0);
            let mut decoder = Decoder::new();
            let mut sums = Vec::new();
            for histogram in [of(&one, digits), of(&other, digits), of(&one, 4)] {
                decoder.add(&encoded(&histogram), &mut sums).expect("version 2");
            }
            prop_assert_eq!(sums.len(), 2);
            let count = (2 * one.len() + other.len()) as f64;
            prop_assert_eq!(distribution(&sums).count(), Some(count));
        }

        #[test]
        fn any_damage_is_refused_or_read(values: Vec<u16>, at: prop::sample::Index, byte: u8) {
            let mut histogram = Histogram::<u64>::new(3).expect("possible");
            values.iter().for_each(|&value| histogram.record(value.into()).expect("it grows"));
            let mut bytes = Vec::new();
            V2Serializer::new().serialize(&histogram, &mut bytes).expect("it can be written");
            let position = at.index(bytes.len());
            bytes[position] = byte;
            let packed = miniz_oxide::deflate::compress_to_vec_zlib(&bytes, 1);
            let head = [0x1c84_9314_u32, packed.len() as u32].map(u32::to_be_bytes).concat();
            let mut sums = Vec::new();
            let payload = BASE64.encode([head, packed].concat());
            if Decoder::new().add(&payload, &mut sums).is_ok() {
                prop_assert!(sums[0].buckets(1.0).all(|bucket| bucket.from_ms < bucket.to_ms));
            }
        }
    }
}
