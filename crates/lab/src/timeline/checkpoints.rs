//! Checkpoints: complete snapshots of a run, from which it can continue.

use std::sync::Arc;

use crate::lab::Lab;

/// The maximum number of checkpoints. They take most of a long run's memory, but with fewer of them a seek takes longer.
const MAX_CHECKPOINTS: usize = 14;
/// The memory for all checkpoints, in bytes. A run with many keys or clients keeps fewer checkpoints, down to two.
const BUDGET_BYTES: usize = 200_000_000;
/// The least distance between two checkpoints, in journal entries.
const FIRST_DISTANCE: u64 = 16_000;
/// The number of nodes for which that distance is meant. A larger cluster takes longer to copy, so its distance grows with it.
const NODES_PER_DISTANCE: u64 = 8;

/// Snapshots of a lab at several times, oldest first. A fork of the run shares them.
#[derive(Clone, Debug)]
pub(super) struct Checkpoints {
    labs: Vec<Arc<Lab>>,
    /// A copy shortly before the present moment, for going back step by step.
    near: Option<Arc<Lab>>,
    /// The least distance between two checkpoints of this cluster.
    first_distance: u64,
    /// The number of checkpoints that fit into the memory, judging by the last one.
    max_count: usize,
}

impl Checkpoints {
    /// Creates checkpoints with a run at time zero, which is always kept.
    pub(super) fn new(start: Lab) -> Self {
        let first_distance =
            FIRST_DISTANCE * (start.cluster().nodes().count() as u64).div_ceil(NODES_PER_DISTANCE);
        Self { labs: vec![Arc::new(start)], near: None, first_distance, max_count: MAX_CHECKPOINTS }
    }

    /// Keeps the present state, if it is far enough from the last checkpoint. If there is no room for it, it replaces
    /// the checkpoint whose neighbours are closest, so the checkpoints stay about evenly spaced.
    pub(super) fn save_if_due(&mut self, lab: &mut Lab) {
        if lab.entries_written() < self.next() {
            return;
        }
        self.max_count = (BUDGET_BYTES / estimated_bytes(lab)).clamp(2, MAX_CHECKPOINTS);
        while self.labs.len() >= self.max_count {
            let gap_without = |index: &usize| {
                let later = self.labs.get(index + 1).map_or(&*lab, Arc::as_ref);
                later.entries_written() - self.labs[index - 1].entries_written()
            };
            let index = (1..self.labs.len()).min_by_key(gap_without);
            self.labs.remove(index.expect("there are at least two checkpoints"));
        }
        self.labs.push(Arc::new(lab.checkpoint()));
    }

    /// Keeps the present state as the near checkpoint, in place of the previous one.
    pub(super) fn save_near(&mut self, lab: &mut Lab) {
        self.near = Some(Arc::new(lab.checkpoint()));
    }

    /// Returns the number of entries up to the next checkpoint; at least one.
    pub(super) fn entries_until_next(&self, lab: &Lab) -> u64 {
        let next = self.next();
        if lab.entries_written() < next { next - lab.entries_written() } else { self.distance() }
    }

    /// Returns the last checkpoint that `fits`, or the start of the run.
    pub(super) fn last(&self, fits: impl Fn(&Lab) -> bool) -> &Lab {
        let far = self.labs.iter().rev().find(|lab| fits(lab)).unwrap_or(&self.labs[0]);
        match &self.near {
            Some(near) if near.entries_written() > far.entries_written() && fits(near) => near,
            _ => far,
        }
    }

    /// Whether a checkpoint that `fits` is after a lab, so that to continue from it is shorter.
    pub(super) fn is_nearer(&self, lab: &Lab, fits: impl Fn(&Lab) -> bool) -> bool {
        self.last(fits).entries_written() > lab.entries_written()
    }

    /// Drops the checkpoints after `written` entries, because the run will take another course.
    pub(super) fn forget_after(&mut self, written: u64) {
        self.keep(|lab| lab.entries_written() < written);
    }

    /// Keeps the oldest checkpoints up to the first that does not fit, and the start of the run.
    pub(super) fn keep(&mut self, fits: impl Fn(&Lab) -> bool) {
        let kept = self.labs.iter().take_while(|lab| fits(lab)).count();
        self.labs.truncate(kept.max(1));
        self.near = self.near.take().filter(|near| fits(near));
    }

    /// Returns the distance from the last checkpoint to the next, which grows with the run.
    fn distance(&self) -> u64 {
        self.first_distance.max(self.last_position() / self.max_count as u64)
    }

    fn last_position(&self) -> u64 {
        self.labs.last().map_or(0, |lab| lab.entries_written())
    }

    fn next(&self) -> u64 {
        self.last_position().saturating_add(self.distance())
    }
}

/// Estimates the memory that a checkpoint takes if it shares no session with another. The factors come from a heap
/// profile of the app.
fn estimated_bytes(lab: &Lab) -> usize {
    let oracle = lab.checker.metrics.monitor.oracle();
    let bytes_per_key = 2_000 + 250 * usize::from(lab.cluster().quorum().n());
    2_000_000 + 800 * oracle.session_count() + bytes_per_key * oracle.used_key_count()
}

#[cfg(test)]
mod tests {
    use ringside_store::Duration;

    use super::*;
    use crate::scenario::BuiltIn;
    use crate::timeline::Timeline;

    fn timeline(keys: u32) -> Timeline {
        let mut scenario = BuiltIn::find("healthy").unwrap().scenario().unwrap();
        scenario.workload.rate = 5_000.0;
        scenario.workload.keys = keys;
        Timeline::new(Lab::open(scenario).unwrap())
    }

    #[test]
    fn checkpoints_are_bounded_and_about_evenly_spaced() {
        let mut timeline = timeline(10);
        while timeline.lab().entries_written() < 3 * FIRST_DISTANCE * MAX_CHECKPOINTS as u64 {
            timeline.advance_to(timeline.now() + Duration::from_ms(20));
            let labs = &timeline.checkpoints.labs;
            let written = timeline.lab().entries_written();
            let kept: Vec<u64> =
                labs.iter().map(|lab| lab.entries_written()).chain([written]).collect();
            let widest = (2 * written / (MAX_CHECKPOINTS as u64 - 1)).max(FIRST_DISTANCE);
            // A single step can write a few more entries.
            let gaps = kept.windows(2).map(|pair| pair[1] - pair[0]);
            assert!(gaps.max() <= Some(widest + 50), "{kept:?}");
            assert!(kept[0] == 0 && labs.len() <= MAX_CHECKPOINTS);
        }
        assert_eq!(timeline.checkpoints.labs.len(), MAX_CHECKPOINTS);
    }

    #[test]
    fn a_run_with_many_keys_keeps_fewer_checkpoints_and_can_still_be_rewound() {
        let mut timeline = timeline(100_000);
        let middle = timeline.now() + Duration::from_secs(2);
        timeline.advance_to(middle);
        let digest = timeline.lab().digest();
        timeline.advance_to(middle + Duration::from_secs(2));
        let labs = &timeline.checkpoints.labs;
        assert!((2..=MAX_CHECKPOINTS / 2).contains(&labs.len()), "{}", labs.len());
        assert!(labs.iter().map(|lab| estimated_bytes(lab)).sum::<usize>() <= BUDGET_BYTES);
        timeline.seek(middle);
        assert_eq!(timeline.lab().digest(), digest);
    }
}
