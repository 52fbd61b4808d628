//! The inconsistency windows of the latest writes, and the reads that followed them.

use ringside_sorted::{SortedMap, sort_by_key};
use ringside_store::{Duration, Position, RequestId};

use crate::lab::Lab;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Windows {
    /// The window of each write since the last change, the shortest first. It is `None` while it is open.
    pub lengths: Vec<Option<Duration>>,
    pub reads: Vec<ReadAfterWrite>,
    /// The number of all stale reads since that change, including those whose writes are not listed.
    pub stale_count: u64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ReadAfterWrite {
    pub request: RequestId,
    /// The index of the key's newest write that was acknowledged before the read began.
    pub row: usize,
    /// The time from that ok to the beginning of the read.
    pub delay: Duration,
    pub is_stale: bool,
}

impl Windows {
    pub fn of(lab: &Lab) -> Self {
        let Some(phase) = lab.traffic_phase() else { return Self::default() };
        let recent = &lab.checker.metrics.windows;
        let mut writes: Vec<_> =
            recent.writes.iter().filter(|write| write.ended.began >= phase.from).collect();
        sort_by_key(&mut writes, |write| {
            write.closed.map_or(u64::MAX, |closed| closed.since(write.ok).as_us())
        });
        let mut rows_by_key: SortedMap<Position, Vec<usize>> = SortedMap::new();
        for (row, write) in writes.iter().enumerate() {
            rows_by_key.entry(write.ended.key).or_default().push(row);
        }
        let reads = recent.reads.iter().filter_map(|&(read, is_stale)| {
            let earlier =
                rows_by_key.get(&read.key)?.iter().filter(|row| writes[**row].ok <= read.began);
            let row = *earlier.max_by_key(|row| writes[**row].ok)?;
            Some(ReadAfterWrite {
                request: read.request,
                row,
                delay: read.began.since(writes[row].ok),
                is_stale,
            })
        });
        Self {
            reads: reads.collect(),
            stale_count: phase.stale,
            lengths: writes.iter().map(|write| Some(write.closed?.since(write.ok))).collect(),
        }
    }

    /// Returns the windows of the writes that have left one.
    pub fn nonempty(&self) -> &[Option<Duration>] {
        &self.lengths[self.lengths.partition_point(|length| *length == Some(Duration::ZERO))..]
    }

    /// Whether a read began inside the window of its write.
    pub fn is_inside(&self, read: &ReadAfterWrite) -> bool {
        self.lengths[read.row].is_none_or(|length| read.delay < length)
    }
}
