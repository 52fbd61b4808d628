//! The run that was opened, and its branches.

use std::rc::Rc;

use ringside_lab::Instant;
use ringside_lab::timeline::Timeline;

use crate::state::timeline_position::RunName;

/// The maximum number of runs: each keeps its checkpoints.
const MAX_RUNS: usize = 6;

/// The run that was opened and its branches. The shown one is in the [`Run`](super::Run); the others are kept here, each at
/// the moment at which it was left.
#[derive(Clone)]
pub(crate) struct Branches {
    names: Rc<Vec<RunName>>,
    kept: Vec<Option<Timeline>>,
    shown: usize,
    next: u32,
}

impl Branches {
    /// Starts with the run that was opened.
    pub(crate) fn new() -> Self {
        Self { names: Rc::new(vec![RunName::FIRST]), kept: vec![None], shown: 0, next: 2 }
    }

    /// The names of the runs.
    pub(crate) fn names(&self) -> Rc<Vec<RunName>> {
        self.names.clone()
    }

    pub(crate) fn index_of(&self, number: u32) -> Option<usize> {
        self.names.iter().position(|name| name.number == number)
    }

    /// Returns a kept run by its number.
    pub(crate) fn kept(&self, number: u32) -> Option<&Timeline> {
        self.kept[self.index_of(number)?].as_ref()
    }

    /// The index of the shown run.
    pub(crate) const fn shown(&self) -> usize {
        self.shown
    }

    /// The name of the shown run.
    pub(crate) fn name(&self) -> RunName {
        self.names[self.shown]
    }

    /// The run that one more branch would discard: the oldest kept one.
    pub(crate) fn next_to_drop(&self) -> Option<RunName> {
        let oldest = (0..self.names.len()).find(|index| *index != self.shown);
        oldest.filter(|_| self.names.len() >= MAX_RUNS).map(|index| self.names[index])
    }

    /// Keeps the run as it was before a branch; the new branch is shown from now on.
    pub(crate) fn branch(&mut self, left: Timeline, at: Instant) {
        self.kept[self.shown] = Some(left);
        let names = Rc::make_mut(&mut self.names);
        if names.len() >= MAX_RUNS {
            let oldest = usize::from(self.shown == 0);
            names.remove(oldest);
            self.kept.remove(oldest);
        }
        names.push(RunName { number: self.next, forked_at: Some(at) });
        self.kept.push(None);
        self.shown = self.kept.len() - 1;
        self.next += 1;
    }

    /// Discards the shown run for the kept one with this number, and returns that. Returns `None` and changes nothing if
    /// no such run is kept.
    pub(crate) fn discard_shown(&mut self, number: u32) -> Option<Timeline> {
        let index = self.index_of(number)?;
        let kept = self.kept[index].take()?;
        Rc::make_mut(&mut self.names).remove(self.shown);
        self.kept.remove(self.shown);
        self.shown = index - usize::from(self.shown < index);
        Some(kept)
    }

    /// Replaces the shown run by a kept one and keeps the former; returns the former if there is no such run.
    pub(crate) fn switch(&mut self, to: usize, left: Timeline) -> Timeline {
        match self.kept.get_mut(to).and_then(Option::take) {
            Some(kept) => {
                self.kept[self.shown] = Some(left);
                self.shown = to;
                kept
            }
            None => left,
        }
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::{BUILT_IN, Duration, Lab};

    use super::*;

    fn timeline(ms: u64) -> Timeline {
        let [built_in, ..] = BUILT_IN;
        let lab = Lab::open(built_in.scenario().expect("a scenario")).expect("a run");
        let mut timeline = Timeline::new(lab);
        timeline.advance_to(Instant::ZERO + Duration::from_ms(ms));
        timeline
    }

    fn ms(timeline: &Timeline) -> u64 {
        timeline.now().as_us() / 1_000
    }

    #[test]
    fn each_run_is_found_as_it_was_left() {
        let mut runs = Branches::new();
        runs.branch(timeline(1), Instant::from_us(1_000));
        assert_eq!((runs.shown(), runs.name().number), (1, 2));
        let shown = runs.switch(0, timeline(2));
        assert_eq!((ms(&shown), runs.shown()), (1, 0));
        let shown = runs.switch(7, shown);
        assert_eq!((ms(&shown), runs.shown()), (1, 0), "there is no such run");
        let shown = runs.switch(0, shown);
        assert_eq!((ms(&shown), runs.shown()), (1, 0), "it is shown already");
        assert_eq!(ms(&runs.switch(1, shown)), 2);
    }

    #[test]
    fn the_oldest_branch_is_dropped_and_never_the_one_just_left() {
        let mut runs = Branches::new();
        for number in 0..10_u32 {
            let dropped = runs.next_to_drop();
            let left = runs.name();
            runs.branch(timeline(0), Instant::ZERO);
            assert_eq!(dropped.is_some(), number >= 5);
            assert!(dropped.is_none_or(|gone| !runs.names().contains(&gone) && gone != left));
            assert!(runs.names().contains(&left) && runs.names().len() <= MAX_RUNS);
            assert_eq!(runs.name().number, number + 2);
            if number == 6 {
                let shown = runs.switch(0, timeline(0));
                assert_eq!(ms(&shown), 0);
            }
        }
    }
}
