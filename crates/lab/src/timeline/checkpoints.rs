//! Checkpoints: complete snapshots of a run, from which it can continue.
//!
//! Most are spread evenly over the run, for seeks. In a long run they lie far apart, so a few more make the usual rewinds quick:
//! the *trail* follows the present moment, for Step back, and each of the last actions keeps the checkpoint before it, for Undo.

use std::sync::Arc;

use ringside_store::{Duration, Instant};

use crate::lab::Lab;

/// The maximum number of checkpoints. They take most of a long run's memory, but with fewer of them a seek takes longer.
const MAX_CHECKPOINTS: usize = 14;
/// The memory for all checkpoints, in bytes. A run with many keys or clients keeps fewer checkpoints, down to two.
const BUDGET_BYTES: usize = 200_000_000;
/// The least distance between two checkpoints, in journal entries.
const FIRST_DISTANCE: u64 = 16_000;
/// The number of nodes for which that distance is meant. A larger cluster takes longer to copy, so its distance grows with it.
const NODES_PER_DISTANCE: u64 = 8;

/// The number of checkpoints in the trail. The latest may lie too close to the present to go back from it.
const TRAIL_LENGTH: usize = 2;
/// The number of actions that keep a checkpoint.
const KEPT_ACTIONS: usize = 3;
/// The memory of a checkpoint for each journal entry between two of the trail, in bytes. Copying then takes a small part of the
/// time that the run itself takes.
const BYTES_PER_TRAIL_ENTRY: usize = 300;
/// The most virtual time that the trail covers.
const MAX_TRAIL_TIME: Duration = Duration::from_secs(20);

/// Snapshots of a lab at several times, oldest first. A fork of the run shares them.
#[derive(Clone, Debug)]
pub(super) struct Checkpoints {
    labs: Vec<Arc<Lab>>,
    /// The checkpoints shortly before the present moment.
    trail: Vec<Arc<Lab>>,
    /// The last checkpoint before each of the latest actions.
    before_actions: Vec<Arc<Lab>>,
    /// A copy a few steps before the present moment, for going back step by step.
    near: Option<Arc<Lab>>,
    /// The distance between two checkpoints of the trail, judging by the last checkpoint.
    trail_distance: u64,
    /// The least distance between two checkpoints of this cluster.
    first_distance: u64,
    /// The number of checkpoints that fit into the memory, judging by the last one.
    max_count: usize,
    /// The number of entries that the run will probably have written at its goal.
    expected_entries: u64,
}

impl Checkpoints {
    /// Creates checkpoints with a run at time zero, which is always kept.
    pub(super) fn new(start: Lab) -> Self {
        let first_distance =
            FIRST_DISTANCE * (start.cluster().nodes().count() as u64).div_ceil(NODES_PER_DISTANCE);
        Self {
            labs: vec![Arc::new(start)],
            trail: Vec::new(),
            before_actions: Vec::new(),
            near: None,
            trail_distance: first_distance,
            first_distance,
            max_count: MAX_CHECKPOINTS,
            expected_entries: 0,
        }
    }

    /// Spaces the next checkpoints for a run that goes on to `goal`. A long replay would otherwise make many that it drops again.
    pub(super) fn plan_for(&mut self, lab: &Lab, goal: Instant) {
        let growth = goal.as_us() as f64 / lab.now().as_us().max(1) as f64;
        self.expected_entries = (lab.entries_written() as f64 * growth) as u64;
    }

    /// Keeps the present state, if it is far enough from the last checkpoint. If there is no room for it, it replaces
    /// the checkpoint whose neighbours are closest, so the checkpoints stay about evenly spaced.
    pub(super) fn save_if_due(&mut self, lab: &mut Lab) {
        if lab.entries_written() < self.next() {
            return;
        }
        let bytes = estimated_bytes(lab);
        self.max_count = (BUDGET_BYTES / bytes).clamp(2, MAX_CHECKPOINTS);
        self.trail_distance = self.first_distance.max((bytes / BYTES_PER_TRAIL_ENTRY) as u64);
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

    /// Returns the moment from which a run on its way to `goal` needs a trail, or `None` if the other checkpoints are close enough.
    pub(super) fn trail_start(&self, lab: &Lab, goal: Instant) -> Option<Instant> {
        let length = TRAIL_LENGTH as u64 * self.trail_distance;
        let share = length as f64 / lab.entries_written().max(1) as f64;
        let time_us = ((lab.now().as_us() as f64 * share) as u64).min(MAX_TRAIL_TIME.as_us());
        (self.distance() > length).then(|| Instant::from_us(goal.as_us().saturating_sub(time_us)))
    }

    /// Whether a replay from the last checkpoint before `goal` is short. `present` is not earlier than `goal`.
    pub(super) fn is_close_before(&self, goal: Instant, present: &Lab) -> bool {
        let checkpoint = self.last(|lab| lab.now() < goal);
        present.entries_written().saturating_sub(checkpoint.entries_written())
            <= (TRAIL_LENGTH as u64 + 1) * self.trail_distance
            || self.trail_start(present, goal).is_none_or(|start| start <= checkpoint.now())
    }

    /// Adds the present state to the trail, if it is far enough from the last checkpoint.
    pub(super) fn extend_trail_if_due(&mut self, lab: &mut Lab) {
        let written = lab.entries_written();
        let last = self.last(|earlier| earlier.entries_written() <= written);
        if written - last.entries_written() >= self.trail_distance {
            self.extend_trail(lab);
        }
    }

    /// Adds a state to the trail. It replaces the latest checkpoint if that lies ahead, and otherwise the earliest.
    pub(super) fn extend_trail(&mut self, lab: &mut Lab) {
        self.near = None;
        let is_ahead = |latest: &mut Arc<Lab>| latest.entries_written() > lab.entries_written();
        if self.trail.len() >= TRAIL_LENGTH.min(self.max_count / 2)
            && self.trail.pop_if(is_ahead).is_none()
        {
            self.trail.remove(0);
        }
        let index =
            self.trail.partition_point(|other| other.entries_written() < lab.entries_written());
        self.trail.insert(index, Arc::new(lab.checkpoint()));
    }

    /// Keeps the trail's last checkpoint for the Undo of an action, which begins at the entry with this number.
    pub(super) fn keep_before_action(&mut self, written: u64) {
        let Some(last) = self.trail.iter().rfind(|lab| lab.entries_written() < written) else {
            return;
        };
        self.before_actions.push(last.clone());
        let excess = self.before_actions.len().saturating_sub(KEPT_ACTIONS.min(self.max_count / 4));
        self.before_actions.drain(..excess);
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
        let all = self.trail.iter().chain(&self.before_actions).chain(&self.near).chain(&self.labs);
        all.filter(|lab| fits(lab)).max_by_key(|lab| lab.entries_written()).unwrap_or(&self.labs[0])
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
        self.trail.retain(|lab| fits(lab));
        self.before_actions.retain(|lab| fits(lab));
        self.near = self.near.take().filter(|near| fits(near));
    }

    /// Returns the distance from the last checkpoint to the next, which grows with the run.
    fn distance(&self) -> u64 {
        let position = self.last_position();
        // The traffic may end before the goal, so the estimate at most doubles the distance.
        let length = self.expected_entries.clamp(position, 2 * position);
        self.first_distance.max(length / self.max_count as u64)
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
    use ringside_store::NodeId;

    use super::*;
    use crate::scenario::BuiltIn;
    use crate::scenario::Command;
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
    fn a_long_run_has_checkpoints_near_the_present_and_before_the_last_actions() {
        let mut timeline = timeline(10);
        let way_back = |timeline: &Timeline, written: u64| {
            written
                - timeline.checkpoints.last(|lab| lab.entries_written() < written).entries_written()
        };
        timeline.advance_to(Instant::from_us(12_000_000));
        let mut actions = Vec::new();
        for command in
            [Command::Crash(NodeId(0)), Command::Restart(NodeId(0)), Command::Crash(NodeId(1))]
        {
            actions.push((
                timeline.now(),
                timeline.lab().entries_written(),
                timeline.lab().digest(),
            ));
            timeline.command(command).unwrap();
            timeline.advance_to(timeline.now() + Duration::from_secs(2));
        }
        let most = 2 * timeline.checkpoints.trail_distance;
        assert!(timeline.checkpoints.distance() > 2 * most);
        assert!(way_back(&timeline, timeline.lab().entries_written()) <= most);
        for (count, (at, written, digest)) in actions.into_iter().enumerate().rev() {
            assert!(way_back(&timeline, written) <= most, "action {count}");
            let commands = timeline.commands()[..count].to_vec();
            timeline.rewind_for(&commands, at);
            timeline.advance_to(at);
            assert_eq!(timeline.lab().digest(), digest);
        }
        let mut scout = None;
        let digest = timeline.lab().digest();
        for goal in (50..110).map(|tenth| Instant::from_us(tenth * 100_000)).rev().step_by(7) {
            while !timeline.prepare_rewind(goal, &mut scout) {}
            let checkpoint = timeline.checkpoints.last(|lab| lab.now() < goal);
            assert!(goal.since(checkpoint.now()) < Duration::from_secs(1), "{goal:?}");
        }
        assert_eq!(timeline.lab().digest(), digest);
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
