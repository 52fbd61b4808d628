//! Decodes a log's histograms in parallel batches, because decoding takes nearly all the time of reading a log.

use std::num::NonZero;
use std::panic::resume_unwind;
use std::thread::{self, ScopedJoinHandle};

use crate::latencies::hdr_histogram::{Counts, Decoder, join};

const PARTS: usize = 16;
const LEAST: usize = 1_000;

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
    sums: Result<Vec<Counts>, (u32, String)>,
}

impl Batch<'_> {
    /// Decodes the histograms.
    pub(super) fn decode(&self) -> Decoded {
        let (mut decoder, mut sums) = (Decoder::new(), Vec::new());
        let mut add = |(line, histogram): &(u32, &str)| {
            decoder.add(histogram, &mut sums).map_err(|error| (*line, error))
        };
        let added = self.histograms.iter().try_for_each(&mut add);
        Decoded { tag: self.tag, sums: added.map(|()| sums) }
    }
}

/// Splits the histograms of all tags into batches.
pub(super) fn parts<'text>(
    tags: impl Iterator<Item = &'text [(u32, &'text str)]>,
) -> Vec<Batch<'text>> {
    let cut = |(tag, histograms): (usize, &'text [(u32, &'text str)])| {
        let length = histograms.len().div_ceil(PARTS).max(LEAST);
        histograms.chunks(length).map(move |histograms| Batch { tag, histograms })
    };
    tags.enumerate().flat_map(cut).collect()
}

/// Decodes the batches of a log, on all cores if threads are available.
pub(super) fn decode(parts: &[Batch<'_>]) -> Vec<Decoded> {
    let cores = thread::available_parallelism().map_or(1, NonZero::get);
    if cores == 1 {
        return parts.iter().map(Batch::decode).collect();
    }
    let share = parts.len().div_ceil(cores).max(1);
    thread::scope(|scope| {
        let decode = |parts: &[Batch<'_>]| parts.iter().map(Batch::decode).collect::<Vec<_>>();
        let threads: Vec<_> =
            parts.chunks(share).map(|parts| scope.spawn(move || decode(parts))).collect();
        let joined = threads.into_iter().map(ScopedJoinHandle::join);
        joined.flat_map(|decoded| decoded.unwrap_or_else(|panic| resume_unwind(panic))).collect()
    })
}

/// Adds up the batches of each tag. Fails with the first invalid line if there is one.
pub(super) fn sums(tags: usize, decoded: Vec<Decoded>) -> Result<Vec<Vec<Counts>>, (u32, String)> {
    let mut sums: Vec<Vec<Counts>> = (0..tags).map(|_| Vec::new()).collect();
    let mut fault: Option<(u32, String)> = None;
    for Decoded { tag, sums: part } in decoded {
        match part {
            Ok(part) => join(&mut sums[tag], part),
            Err(error) => fault = fault.into_iter().chain([error]).min(),
        }
    }
    fault.map_or(Ok(sums), Err)
}
