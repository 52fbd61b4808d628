//! Replays a lecture's steps in the background, to find those whose run differs from what was recorded. That can happen
//! after a later release has corrected the store.

use ringside_sorted::SortedMap;
use ringside_teaching::lecture::{Lecture, LectureStep};

use super::step::StepRun;
use crate::environment::Deadline;
use crate::state::view_params::Position;

/// The number of journal entries between two deadline checks.
const ENTRIES_PER_SLICE: u64 = 200;

#[derive(Default)]
pub(super) struct Checks {
    /// For the address of each checked step: whether it opens and has its digest.
    results: SortedMap<String, bool>,
    /// The address of the step that was replayed last, and its run.
    replayed: Option<(String, StepRun)>,
}

impl Checks {
    /// Notes that a step was recorded in this release.
    pub(super) fn trust(&mut self, step: &LectureStep) {
        self.results.insert(step.address.clone(), true);
    }

    pub(super) fn has_failed(&self, step: &LectureStep) -> bool {
        self.results.get(&step.address) == Some(&false)
    }

    fn first_unchecked<'lecture>(
        &self,
        lecture: &'lecture Lecture,
    ) -> Option<&'lecture LectureStep> {
        let mut steps = lecture.parts.iter().flat_map(|part| &part.steps);
        steps.find(|step| !self.results.contains_key(&step.address))
    }

    pub(super) fn is_done(&self, lecture: &Lecture) -> bool {
        self.first_unchecked(lecture).is_none()
    }

    pub(super) fn work(&mut self, lecture: &Lecture, deadline: &Deadline) {
        while let Some(step) = self.first_unchecked(lecture) {
            if let Some(is_same) = self.replay(step, deadline) {
                self.results.insert(step.address.clone(), is_same);
            }
            if deadline.has_passed() {
                return;
            }
        }
        self.replayed = None;
    }

    /// Returns whether the step has its digest, or `None` if the deadline came first.
    fn replay(&mut self, step: &LectureStep, deadline: &Deadline) -> Option<bool> {
        if self.replayed.as_ref().is_none_or(|(address, _)| *address != step.address) {
            let Ok(mut run) = StepRun::read(&step.address) else { return Some(false) };
            if let Some((_, mut earlier)) =
                self.replayed.take().filter(|(_, earlier)| run.continues(earlier))
            {
                earlier.start.replace_commands(run.commands().to_vec());
                run.start = earlier.start;
            }
            self.replayed = Some((step.address.clone(), run));
        }
        let (_, StepRun { start: timeline, position, .. }) = self.replayed.as_mut()?;
        let Position { at, entry_count } = *position;
        deadline.repeat_until(&mut || timeline.advance(at, ENTRIES_PER_SLICE)).then(|| {
            timeline.restore(at, entry_count);
            step.digest.is_empty() || step.digest == timeline.lab().digest().to_string()
        })
    }
}
