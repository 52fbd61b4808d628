//! Decodes a log's histograms in parallel batches, because decoding takes nearly all the time of reading a log.

use std::num::NonZero;
use std::panic::resume_unwind;
use std::thread::{self, ScopedJoinHandle};

use crate::latencies::hdr_histogram::{BucketCounts, Decoder, merge_sums};
use crate::latencies::problem::LatencyProblem;

const MAX_BATCHES_PER_TAG: usize = 16;
const MIN_BATCH_SIZE: usize = 1_000;

/// A batch of histograms with the same tag. Batches are decoded independently.
#[derive(Debug)]
pub(super) struct Batch<'text> {
    /// The index of their tag.
    tag: usize,
    /// Each encoded histogram with its line number.
    histograms: &'text [(u32, &'text str)],
}

/// The decoded histograms of a batch.
#[derive(Debug)]
pub(super) struct Decoded {
    tag: usize,
    /// The sums, or the number of the first invalid line with the reason.
    sums: Result<Vec<BucketCounts>, (u32, LatencyProblem)>,
}

impl Batch<'_> {
    /// Decodes the histograms.
    pub(super) fn decode(&self) -> Decoded {
        let mut decoder = Decoder::new();
        let mut sums = Vec::new();
        let mut add = |(line, histogram): &(u32, &str)| {
            decoder.add(histogram, &mut sums).map_err(|problem| (*line, problem))
        };
        let result = self.histograms.iter().try_for_each(&mut add);
        Decoded { tag: self.tag, sums: result.map(|()| sums) }
    }
}

/// Splits the histograms of all tags into batches.
pub(super) fn batches<'text>(
    tags: impl Iterator<Item = &'text [(u32, &'text str)]>,
) -> Vec<Batch<'text>> {
    let split = |(tag, histograms): (usize, &'text [(u32, &'text str)])| {
        let length = histograms.len().div_ceil(MAX_BATCHES_PER_TAG).max(MIN_BATCH_SIZE);
        histograms.chunks(length).map(move |histograms| Batch { tag, histograms })
    };
    tags.enumerate().flat_map(split).collect()
}

/// Decodes the batches of a log, on all cores if threads are available.
pub(super) fn decode(batches: &[Batch<'_>]) -> Vec<Decoded> {
    let cores = thread::available_parallelism().map_or(1, NonZero::get);
    if cores == 1 {
        return batches.iter().map(Batch::decode).collect();
    }
    let batches_per_thread = batches.len().div_ceil(cores).max(1);
    thread::scope(|scope| {
        let decode = |batches: &[Batch<'_>]| batches.iter().map(Batch::decode).collect::<Vec<_>>();
        let threads: Vec<_> = batches
            .chunks(batches_per_thread)
            .map(|batches| scope.spawn(move || decode(batches)))
            .collect();
        let joined = threads.into_iter().map(ScopedJoinHandle::join);
        joined.flat_map(|decoded| decoded.unwrap_or_else(|panic| resume_unwind(panic))).collect()
    })
}

/// Adds up the batches of each tag. Fails with the first invalid line if there is one.
pub(super) fn sums(
    tag_count: usize,
    decoded: Vec<Decoded>,
) -> Result<Vec<Vec<BucketCounts>>, (u32, LatencyProblem)> {
    let mut sums: Vec<Vec<BucketCounts>> = (0..tag_count).map(|_| Vec::new()).collect();
    let mut first_error: Option<(u32, LatencyProblem)> = None;
    for Decoded { tag, sums: batch_sums } in decoded {
        match batch_sums {
            Ok(batch_sums) => merge_sums(&mut sums[tag], batch_sums),
            Err(error) => {
                first_error = first_error.into_iter().chain([error]).min_by_key(|(line, _)| *line);
            }
        }
    }
    first_error.map_or(Ok(sums), Err)
}
