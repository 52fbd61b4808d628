//! Exports of a run: its history and its ShiViz log from the beginning, and its time series.

mod history;
mod series;
mod shiviz;

pub use history::Transcript;
pub use series::csv;
pub use shiviz::Shiviz;

use std::ops::RangeInclusive;

use ringside_store::{Duration, Instant};

use crate::lab::Lab;
use crate::observers::Interest;
use crate::observers::metrics::OutcomeCounts;
use crate::timeline::Timeline;

/// The size of the largest export of a whole run, in bytes.
pub const MAX_EXPORT_BYTES: u64 = 300_000_000;
/// The size of the part that is offered instead.
const PART_BYTES: u64 = 20_000_000;

/// The format of an exported run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RecordFormat {
    /// The operations of the clients as JSON lines, in the format of [`Transcript`].
    History,
    /// The events of each host with vector clocks, in the format of [`Shiviz`].
    Shiviz,
}

impl RecordFormat {
    /// Estimates the size of the whole run's export, in bytes. The factors come from the app's traffic.
    pub fn estimated_bytes(self, lab: &Lab) -> u64 {
        match self {
            Self::History => {
                let totals = lab.summary().totals(0);
                let ended = |counts: OutcomeCounts| counts.ok + counts.failed;
                (ended(totals.reads) + ended(totals.writes)) * 220
            }
            Self::Shiviz => {
                // Each event has a clock with an entry for each host.
                let hosts =
                    lab.cluster().nodes().count() as u64 + u64::from(lab.workload().clients);
                lab.entries_written() * (60 + 20 * hosts)
            }
        }
    }

    /// Returns the time that is exported: the whole run, or whole seconds of it if that would be too large. Those are the last ones,
    /// except in a history. A checker would take the reads of values from before a history's beginning for errors.
    pub fn span(self, lab: &Lab) -> RangeInclusive<Instant> {
        let bytes = self.estimated_bytes(lab);
        let now = lab.now();
        if bytes <= MAX_EXPORT_BYTES {
            return Instant::ZERO..=now;
        }
        let length =
            Duration::from_us((now.as_us() as f64 * PART_BYTES as f64 / bytes as f64) as u64);
        let seconds = Duration::from_secs(length.as_us() / 1_000_000);
        let length = if seconds > Duration::ZERO { seconds } else { length };
        match self {
            Self::History => Instant::ZERO..=Instant::ZERO + length,
            Self::Shiviz => Instant::from_us(now.as_us() - length.as_us())..=now,
        }
    }
}

/// An export of a run, or of a span of its time.
///
/// The run is replayed, because its journal may no longer reach back that far.
///
/// ```
/// use ringside_lab::export::{RecordFormat, RunExport};
/// use ringside_lab::timeline::Timeline;
/// use ringside_lab::{BuiltIn, Instant, Lab};
///
/// let scenario = BuiltIn::find("healthy").unwrap().scenario().unwrap();
/// let mut timeline = Timeline::new(Lab::open(scenario).unwrap());
/// timeline.advance_to(Instant::from_us(1_000_000));
/// let mut export = RunExport::of(&timeline, RecordFormat::History, Instant::ZERO..=timeline.now());
/// while !export.advance(1_000) {}
/// assert!(export.take_text().starts_with(b"{"));
/// ```
#[derive(Clone, Debug)]
pub struct RunExport {
    lab: Lab,
    /// The time at which the replay has begun.
    replayed_from: Instant,
    span: RangeInclusive<Instant>,
    writer: FormatWriter,
    /// What was written since it was last taken.
    text: Vec<u8>,
}

#[derive(Clone, Debug)]
enum FormatWriter {
    History(Transcript),
    Shiviz(Shiviz),
}

impl RunExport {
    /// Begins the export of a span that does not reach beyond the present. It includes everything due at its last instant.
    pub fn of(timeline: &Timeline, format: RecordFormat, span: RangeInclusive<Instant>) -> Self {
        let interest = match format {
            RecordFormat::History => Interest::Operations,
            RecordFormat::Shiviz => Interest::Journal,
        };
        let mut start = timeline.lab_before_time(*span.start()).for_interest(interest);
        start.run.set_commands(timeline.lab().commands().to_vec());
        let writer = match format {
            RecordFormat::History => FormatWriter::History(Transcript::new(&start)),
            RecordFormat::Shiviz => FormatWriter::Shiviz(Shiviz::new(false)),
        };
        Self { replayed_from: start.now(), lab: start, span, writer, text: Vec::new() }
    }

    /// Continues the export for about `max_entries` journal entries. Returns whether the export is complete.
    pub fn advance(&mut self, max_entries: u64) -> bool {
        let Self { lab, span, writer, text, .. } = self;
        lab.advance_with(*span.end(), max_entries, &mut |entry| match writer {
            _ if entry.at < *span.start() => {}
            // Writing to memory can't fail.
            FormatWriter::History(transcript) => _ = transcript.write_entry(entry, text),
            FormatWriter::Shiviz(shiviz) => {
                text.extend(shiviz.lines(entry).into_iter().flat_map(String::into_bytes));
            }
        })
    }

    /// Returns the share of the work that is done, from 0 to 1.
    pub fn progress(&self) -> f64 {
        let whole_ms = self.span.end().since(self.replayed_from).as_ms();
        if whole_ms > 0.0 {
            self.lab.now().since(self.replayed_from).as_ms() / whole_ms
        } else {
            1.0
        }
    }

    /// Removes and returns what was written since the last call, in UTF-8. A long export need not stay in memory.
    pub fn take_text(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.text)
    }
}
