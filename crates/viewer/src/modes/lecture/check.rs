//! Replays a lecture's steps in the background, to find those whose run differs from what was recorded. That can happen
//! after a later release has corrected the store.

use ringside_sorted::{SortedMap, SortedSet};
use ringside_teaching::lecture::{Lecture, LectureStep};

use super::step::StepRun;
use crate::environment::Deadline;
use crate::state::view_params::Position;

#[derive(Default)]
pub(super) struct Checks {
    /// For the run of each checked step: the digest of its run in this release, or `None` if it does not open.
    digests: SortedMap<String, Option<String>>,
    /// The address of the step that was replayed last, and its run.
    replayed: Option<(String, StepRun)>,
}

impl Checks {
    /// Takes the digests of the steps that a change has added, because those were recorded in this release.
    pub(super) fn trust_new_steps(&mut self, former: &Lecture, changed: &Lecture) {
        let known: SortedSet<&str> = former.steps().map(|step| step.digest.as_str()).collect();
        for step in changed
            .steps()
            .filter(|step| !step.digest.is_empty() && !known.contains(&step.digest.as_str()))
        {
            self.digests.insert(run_of(step), Some(step.digest.clone()));
        }
    }

    /// Whether a step does not open, or has another run than was recorded. A slide shows no run.
    pub(super) fn has_changed(&self, step: &LectureStep) -> bool {
        self.digests.get(&run_of(step)).is_some_and(|digest| match digest {
            Some(digest) => !step.is_slide() && !step.digest.is_empty() && *digest != step.digest,
            None => true,
        })
    }

    pub(super) fn changed_count(&self, lecture: &Lecture) -> usize {
        lecture.steps().filter(|step| self.has_changed(step)).count()
    }

    fn is_checked(&self, step: &LectureStep) -> bool {
        step.address.is_empty() || self.digests.contains_key(&run_of(step))
    }

    pub(super) fn is_done(&self, lecture: &Lecture) -> bool {
        lecture.steps().all(|step| self.is_checked(step))
    }

    pub(super) fn work(&mut self, lecture: &Lecture, deadline: &Deadline) {
        for step in lecture.steps() {
            if !self.is_checked(step) && (!self.replay(step, deadline) || deadline.has_passed()) {
                return;
            }
        }
        self.replayed = None;
    }

    /// Finds a step's digest. Returns `false` if the deadline came first.
    fn replay(&mut self, step: &LectureStep, deadline: &Deadline) -> bool {
        if self.replayed.as_ref().is_none_or(|(address, _)| *address != step.address) {
            let Ok(mut run) = StepRun::read(&step.address) else {
                self.digests.insert(run_of(step), None);
                return true;
            };
            if let Some((_, mut earlier)) =
                self.replayed.take().filter(|(_, earlier)| run.continues(earlier))
            {
                earlier.start.replace_commands(run.commands().to_vec());
                run.start = earlier.start;
            }
            self.replayed = Some((step.address.clone(), run));
        }
        let Some((_, StepRun { start: timeline, position, .. })) = &mut self.replayed else {
            unreachable!("the step's run has been read")
        };
        let Position { at, entry_count } = *position;
        let has_arrived = deadline.repeat_until(&mut || timeline.restore_slice(at, entry_count));
        if has_arrived {
            self.digests.insert(run_of(step), Some(timeline.lab().digest().to_string()));
        }
        has_arrived
    }
}

/// Returns a step's address without its view, which does not affect the digest.
fn run_of(step: &LectureStep) -> String {
    let is_of_run = |piece: &&str| {
        !piece.contains('=') || piece.starts_with("at=") || piece.starts_with("scenario=")
    };
    step.address.split(['?', '&']).filter(is_of_run).collect()
}
