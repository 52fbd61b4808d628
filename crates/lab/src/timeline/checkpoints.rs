//! Checkpoints: complete snapshots of a run, from which it can continue.

use std::sync::Arc;

use crate::lab::Lab;

/// The maximum number of checkpoints. It is odd, so that the last checkpoint is never one of the halfway checkpoints
/// that get dropped. Checkpoints take most of a long run's memory, but with fewer of them a seek takes longer.
const MAX_CHECKPOINTS: usize = 25;
/// The first distance between two checkpoints, in journal entries. It doubles each time that there would be too
/// many checkpoints.
const FIRST_DISTANCE: u64 = 16_000;
/// The number of nodes for which that distance is meant. A larger cluster takes longer to copy, so its distance grows with it.
const NODES_PER_DISTANCE: u64 = 8;

/// Snapshots of a lab at several times, oldest first. A fork of the run shares them.
#[derive(Clone, Debug)]
pub(super) struct Checkpoints {
    labs: Vec<Arc<Lab>>,
    /// A copy shortly before the present moment, for going back step by step.
    near: Option<Arc<Lab>>,
    distance: u64,
    /// The number of checkpoints at half the distance that were dropped.
    thinned: usize,
}

impl Checkpoints {
    /// Creates checkpoints with a run at time zero, which is always kept.
    pub(super) fn new(start: Lab) -> Self {
        let distance =
            FIRST_DISTANCE * (start.cluster().nodes().count() as u64).div_ceil(NODES_PER_DISTANCE);
        Self { labs: vec![Arc::new(start)], near: None, distance, thinned: 0 }
    }

    /// Keeps the present state, if it is far enough from the last checkpoint.
    ///
    /// Once there are the most checkpoints, each new one replaces one halfway between two others, from the
    /// oldest on. So neither memory nor time is used in bursts.
    pub(super) fn save_if_due(&mut self, lab: &mut Lab) {
        if lab.entries_written() < self.next() {
            return;
        }
        if self.labs.len() == MAX_CHECKPOINTS {
            self.thinned += 1;
            self.labs.remove(self.thinned);
            self.thinned %= MAX_CHECKPOINTS / 2;
        }
        self.labs.push(Arc::new(lab.checkpoint()));
        if self.labs.len() == MAX_CHECKPOINTS && self.thinned == 0 {
            self.distance *= 2;
        }
    }

    /// Keeps the present state as the near checkpoint, in place of the previous one.
    pub(super) fn save_near(&mut self, lab: &mut Lab) {
        self.near = Some(Arc::new(lab.checkpoint()));
    }

    /// Returns the number of entries up to the next checkpoint; at least one.
    pub(super) fn entries_until_next(&self, lab: &Lab) -> u64 {
        let next = self.next();
        if lab.entries_written() < next { next - lab.entries_written() } else { self.distance }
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
        let kept = self.labs.iter().take_while(|lab| lab.entries_written() < written).count();
        self.truncate(kept);
        self.near = self.near.take().filter(|near| near.entries_written() < written);
    }

    /// Keeps the oldest checkpoints up to the first that does not fit, and the start of the run.
    pub(super) fn keep(&mut self, fits: impl Fn(&Lab) -> bool) {
        let kept = self.labs.iter().take_while(|lab| fits(lab)).count();
        self.truncate(kept);
        self.near = self.near.take().filter(|near| fits(near));
    }

    /// Keeps the `kept` oldest checkpoints, and the start of the run.
    fn truncate(&mut self, kept: usize) {
        if kept < self.labs.len() {
            self.labs.truncate(kept.max(1));
            self.thinned = 0;
        }
    }

    fn next(&self) -> u64 {
        self.labs.last().map_or(0, |lab| lab.entries_written()).saturating_add(self.distance)
    }
}

#[cfg(test)]
mod tests {
    use ringside_store::Duration;

    use super::*;
    use crate::scenario::BuiltIn;
    use crate::timeline::Timeline;

    #[test]
    fn checkpoints_are_bounded_and_evenly_spaced() {
        let mut scenario = BuiltIn::find("healthy").unwrap().scenario().unwrap();
        scenario.workload.rate = 5_000.0;
        let mut timeline = Timeline::new(Lab::open(scenario).unwrap());
        let mut most = 0;
        while timeline.lab().entries_written() < 9 * FIRST_DISTANCE * MAX_CHECKPOINTS as u64 / 8 {
            timeline.advance_to(timeline.now() + Duration::from_ms(20));
            let Checkpoints { labs, distance, .. } = &timeline.checkpoints;
            let kept = labs
                .iter()
                .map(|lab| lab.entries_written())
                .chain([timeline.lab().entries_written()]);
            let kept: Vec<u64> = kept.collect();
            // A single step can write a few more entries.
            let gaps = kept.windows(2).map(|pair| pair[1] - pair[0]);
            assert!(gaps.max() <= Some(distance + 50), "{kept:?}");
            assert!(kept[0] == 0 && labs.len() <= MAX_CHECKPOINTS);
            most = most.max(labs.len());
        }
        assert_eq!(most, MAX_CHECKPOINTS);
        assert_eq!(timeline.checkpoints.distance, 2 * FIRST_DISTANCE);
    }
}
