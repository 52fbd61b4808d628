//! The run that was opened, and its branches.

use std::rc::Rc;

use ringside_lab::timeline::Timeline;
use ringside_lab::{Command, Instant};

use super::Replay;
use crate::state::timeline_position::RunName;
use crate::state::view_params::Position;

/// The maximum number of branches: each keeps its checkpoints.
const MAX_BRANCHES: usize = 6;

/// All that is needed to replay a branch of a scenario.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SavedBranch {
    pub(crate) name: RunName,
    pub(crate) commands: Rc<[(Instant, Command)]>,
    pub(crate) furthest: Instant,
    pub(crate) position: Position,
}

/// The branches of a run, oldest first.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SavedBranches {
    pub(crate) list: Vec<SavedBranch>,
    /// The index of the branch that is shown.
    pub(crate) shown: usize,
}

/// The branches of the shown run. The timeline of the shown branch is in the [`Run`](super::Run).
#[derive(Clone)]
pub(crate) struct Branches {
    /// The other branches as they were left. Of the shown branch, only the name is up to date.
    saved: SavedBranches,
    /// The timelines of other branches, by number. They only spare a replay, so a branch need not have one.
    timelines: Vec<(u32, Timeline)>,
}

impl SavedBranch {
    /// Describes a timeline, which may still be on its way to the end of `replay`.
    fn new(name: RunName, timeline: &Timeline, replay: Option<Replay>) -> Self {
        let position = replay.map_or(Position::of(timeline), |replay| {
            replay.position.unwrap_or(Position::end_of(replay.until))
        });
        let furthest = replay.map_or(timeline.furthest(), |replay| replay.until);
        Self { name, commands: timeline.commands().into(), furthest, position }
    }

    /// Turns any timeline of the same scenario into this branch, and returns the replay that this still needs.
    pub(crate) fn restore(&self, timeline: &mut Timeline) -> Option<Replay> {
        timeline.rewind_for(&self.commands, self.furthest);
        let is_there =
            timeline.furthest() >= self.furthest && Position::of(timeline) == self.position;
        let position = Some(self.position);
        (!is_there).then_some(Replay {
            until: self.furthest,
            position,
            then_play: false,
            skip_from: None,
        })
    }
}

impl SavedBranches {
    pub(crate) fn shown(&self) -> &SavedBranch {
        &self.list[self.shown]
    }
}

impl Branches {
    /// Starts with the run that was opened.
    pub(crate) fn new(timeline: &Timeline) -> Self {
        let list = vec![SavedBranch::new(RunName::FIRST, timeline, None)];
        Self { saved: SavedBranches { list, shown: 0 }, timelines: Vec::new() }
    }

    pub(crate) fn names(&self) -> Vec<RunName> {
        self.saved.list.iter().map(|branch| branch.name).collect()
    }

    /// Returns the index of the shown branch.
    pub(crate) const fn shown(&self) -> usize {
        self.saved.shown
    }

    /// Returns the name of the shown branch.
    pub(crate) fn name(&self) -> RunName {
        self.saved.shown().name
    }

    /// Returns a timeline with the commands of the branch that has this number. `shown` is the shown branch's.
    pub(crate) fn timeline_of(&self, number: u32, shown: &Timeline) -> Option<Timeline> {
        let branch = self.saved.list.iter().find(|branch| branch.name.number == number)?;
        let kept = self.timelines.iter().find(|(other, _)| *other == number);
        let mut timeline = kept.map_or(shown, |(_, timeline)| timeline).clone();
        timeline.rewind_for(&branch.commands, branch.furthest);
        Some(timeline)
    }

    /// Describes all branches, given the shown timeline and the replay of its link.
    pub(super) fn save(&self, shown: &Timeline, replay: Option<Replay>) -> SavedBranches {
        let mut saved = self.saved.clone();
        saved.list[saved.shown] = SavedBranch::new(self.name(), shown, replay);
        saved
    }

    /// Takes on saved branches, and makes `shown` the timeline of the one that they show. Returns the replay that it needs.
    pub(crate) fn restore(
        &mut self,
        saved: &SavedBranches,
        shown: &mut Timeline,
    ) -> Option<Replay> {
        let [left, wanted] = [self.name(), saved.shown().name].map(|name| name.number);
        if left != wanted {
            let kept = self.timelines.extract_if(.., |(number, _)| *number == wanted).next();
            let timeline = kept.map_or_else(|| shown.clone(), |(_, timeline)| timeline);
            self.timelines.push((left, std::mem::replace(shown, timeline)));
        }
        self.saved = saved.clone();
        self.drop_unused_timelines();
        saved.shown().restore(shown)
    }

    /// Takes on saved branches, of which the shown one is the shown timeline already.
    pub(crate) fn adopt(&mut self, saved: SavedBranches) {
        *self = Self { saved, timelines: Vec::new() };
    }

    /// Keeps the run as it was `left` before a command at `at`, and shows a new branch from now on. Returns the oldest branch
    /// if that was dropped to make room.
    pub(super) fn branch(&mut self, left: Timeline, at: Instant) -> Option<RunName> {
        let mut list = self.save(&left, None).list;
        let number = list.last().map_or(0, |latest| latest.name.number) + 1;
        list.push(SavedBranch::new(RunName { number, forked_at: Some(at) }, &left, None));
        let oldest = usize::from(self.shown() == 0);
        let dropped = (list.len() > MAX_BRANCHES).then(|| list.remove(oldest).name);
        self.timelines.push((self.name().number, left));
        self.saved = SavedBranches { shown: list.len() - 1, list };
        self.drop_unused_timelines();
        dropped
    }

    fn drop_unused_timelines(&mut self) {
        let list = &self.saved.list;
        self.timelines
            .retain(|(number, _)| list.iter().any(|branch| branch.name.number == *number));
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::{BUILT_IN, Lab};

    use super::*;

    #[test]
    fn the_oldest_branch_is_dropped_and_never_the_one_just_left() {
        let lab = Lab::open(BUILT_IN[0].scenario().expect("a scenario")).expect("a run");
        let mut timeline = Timeline::new(lab);
        let mut branches = Branches::new(&timeline);
        for number in 0..10_u32 {
            let left = branches.name();
            let dropped = branches.branch(timeline.clone(), Instant::ZERO);
            let names = branches.names();
            assert_eq!(dropped.is_some(), number >= 5);
            assert!(dropped.is_none_or(|gone| !names.contains(&gone)));
            assert!(names.contains(&left) && names.len() <= MAX_BRANCHES);
            assert_eq!(branches.name().number, number + 2);
            if number == 6 {
                let oldest = SavedBranches { shown: 0, ..branches.save(&timeline, None) };
                branches.restore(&oldest, &mut timeline);
            }
        }
    }
}
