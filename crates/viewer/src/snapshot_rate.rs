//! Decides how often the view gets a new snapshot of the run.

/// The time between two snapshots during the replay of a link, in milliseconds.
const PROGRESS_INTERVAL_MS: f64 = 1_000.0;

/// The minimum time between two snapshots, in milliseconds.
const MIN_INTERVAL_MS: f64 = 100.0;

/// The time between two snapshots of a busy run, in milliseconds. It leaves the user time to read a number.
const BUSY_INTERVAL_MS: f64 = 500.0;

/// The time between two snapshots of a run with many moving messages on a slow machine, where each costs several frames.
const STRAINED_INTERVAL_MS: f64 = 1_000.0;

/// A run is busy if its messages are too fast to follow, or if it has more new journal entries than this.
const MANY_ENTRIES: u64 = 300;

/// The minimum number of frames between two snapshots.
const FRAMES_PER_SNAPSHOT: f64 = 6.0;

/// Decides which frames build a snapshot: at most ten a second, and fewer if much happens or frames are slow. Drawing
/// the panels then does not keep a slow machine from moving the messages.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SnapshotRate {
    last_frame_at_ms: f64,
    last_snapshot_at_ms: f64,
    /// The number of journal entries at the last snapshot.
    last_entry_count: u64,
    /// The moving average of the time between two frames.
    average_frame_ms: f64,
}

impl SnapshotRate {
    /// Whether the frame at `now_ms` should build a snapshot, given the number of journal entries so far. `is_slow` says
    /// that advancing and painting the run is much work for this machine.
    pub(crate) fn is_due(
        &mut self,
        now_ms: f64,
        entry_count: u64,
        is_too_fast: bool,
        is_slow: bool,
    ) -> bool {
        let frame_ms = (now_ms - self.last_frame_at_ms).clamp(0.0, BUSY_INTERVAL_MS);
        self.last_frame_at_ms = now_ms;
        self.average_frame_ms += (frame_ms - self.average_frame_ms) * 0.1;
        let is_crowded = entry_count.abs_diff(self.last_entry_count) > MANY_ENTRIES;
        let interval_ms = if is_crowded && is_slow && !is_too_fast {
            STRAINED_INTERVAL_MS
        } else if is_crowded || is_too_fast {
            BUSY_INTERVAL_MS
        } else {
            (self.average_frame_ms * FRAMES_PER_SNAPSHOT).clamp(MIN_INTERVAL_MS, BUSY_INTERVAL_MS)
        };
        let is_due = now_ms - self.last_snapshot_at_ms >= interval_ms;
        if is_due {
            self.last_snapshot_at_ms = now_ms;
            self.last_entry_count = entry_count;
        }
        is_due
    }

    /// Like [`Self::is_due`], during the replay of a link. Nobody watches that, so only its progress has to move.
    pub(crate) fn is_progress_due(&mut self, now_ms: f64) -> bool {
        let is_due = now_ms - self.last_snapshot_at_ms >= PROGRESS_INTERVAL_MS;
        if is_due {
            self.last_snapshot_at_ms = now_ms;
        }
        is_due
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Counts the snapshots in ten seconds of frames of `frame_ms`, with `entries` new journal entries each.
    fn snapshots(frame_ms: f64, entries: u64) -> usize {
        let mut rate = SnapshotRate::default();
        let frames = (10_000.0 / frame_ms) as u32;
        let is_due = |frame: &u32| {
            rate.is_due(
                f64::from(*frame) * frame_ms,
                u64::from(*frame) * entries,
                false,
                frame_ms > 50.0,
            )
        };
        (1..=frames).filter(is_due).count()
    }

    #[test]
    fn there_are_at_most_ten_a_second_and_fewer_on_a_slow_machine() {
        assert!((80..=100).contains(&snapshots(16.7, 0)));
        assert!((90..=100).contains(&snapshots(8.0, 0)));
        assert!((20..=30).contains(&snapshots(90.0, 0)));
    }

    #[test]
    fn there_are_fewer_where_much_happens() {
        assert!((80..=100).contains(&snapshots(16.7, 40)));
        assert!((18..=20).contains(&snapshots(16.7, 60)));
        assert!((9..=10).contains(&snapshots(90.0, 1_000)));
    }
}
