//! Where the user is in the open guide, and how the guide returns to such a place.

use ringside_lab::Lab;
use ringside_lab::story::opening::Opening;

use super::{Guide, OpenLesson, Phase, State, StoryState};
use crate::state::offer::GuideKind;
use crate::state::place::{LessonStep, Place, Step, TourStep};
use crate::state::speed::SpeedChoice;

impl Guide {
    /// Returns where the user is, or `None` if no guide is open.
    pub fn place(&self) -> Option<Place> {
        let step = match &self.state {
            State::Free | State::AfterTour(_) | State::Puzzle(_) => return None,
            State::Waiting(place) => return Some(place.clone()),
            State::Opening(opening) => Step::Opening(opening.stage()),
            State::Tour { step, .. } => Step::Tour(*step),
            State::Story(story) => Step::Story(story.position()?),
            State::Lesson(OpenLesson { position, story, question, .. }) => {
                Step::Lesson(LessonStep {
                    position: position.clone(),
                    story: story.as_ref().and_then(StoryState::position),
                    question: question.clone(),
                })
            }
            State::Example(position) => Step::Example(position.step),
        };
        Some(Place { step, is_away: self.left_guide().is_some() })
    }

    /// Returns the guide that the user has left, and that waits for their return.
    pub fn left_guide(&self) -> Option<GuideKind> {
        let is_suspended = self.story().is_some_and(|story| story.phase() == Phase::Suspended);
        match &self.state {
            State::Tour { is_away: true, .. } => Some(GuideKind::Tour),
            State::Lesson(lesson) if is_suspended && lesson.position.has_steps() => {
                Some(GuideKind::Lesson)
            }
            _ if is_suspended => Some(GuideKind::Story),
            State::Waiting(place) if place.is_away => Some(GuideKind::Example),
            _ => None,
        }
    }

    /// Whether Undo may lead to a place. The opening and the first five minutes begin again after an action has ended
    /// them, but any other guide that was closed stays closed.
    pub(crate) fn can_undo_to(&self, step: &Step) -> bool {
        match (step, self.place().map(|place| place.step)) {
            (
                Step::Opening(_) | Step::Tour(TourStep { part: None, .. }),
                None | Some(Step::Opening(_) | Step::Tour(TourStep { part: None, .. })),
            ) => true,
            (Step::Lesson(earlier), Some(Step::Lesson(present))) => {
                earlier.position == present.position && earlier.story.is_some()
            }
            (_, present) => present.is_some_and(|present| step.has_guide_of(&present)),
        }
    }

    /// Goes to a place. A story, a lesson and an example then wait until their features have resumed them, and the
    /// opening waits for [`Guide::resume_opening`].
    pub(crate) fn go_to(&mut self, place: Place, speed: &mut SpeedChoice) {
        let is_away = place.is_away;
        match place.step {
            Step::Opening(_) => self.state = State::Waiting(place.step.into()),
            Step::Example(_) => self.state = State::Waiting(place),
            Step::Tour(step) => self.go_to_tour_step(step, is_away),
            Step::Story(position) => self.return_to_story(position, is_away, speed),
            Step::Lesson(LessonStep { position, story, question }) => {
                if self.lesson() != Some(&position) {
                    self.set_lesson(Some(position.clone()));
                }
                if let Some(story) = story {
                    self.set_question_place(question);
                    self.return_to_story(story, is_away, speed);
                }
            }
        }
    }

    /// Returns the step of the opening or the example that is about to be resumed.
    pub(crate) const fn awaited_step(&self) -> Option<&Step> {
        match &self.state {
            State::Waiting(Place { step, is_away: false }) => Some(step),
            _ => None,
        }
    }

    /// Lets a waiting opening go on in its run.
    pub(crate) fn resume_opening(&mut self, lab: &Lab) {
        if let Some(Step::Opening(stage)) = self.awaited_step() {
            self.state = State::Opening(Opening::resume(*stage, lab));
        }
    }
}
