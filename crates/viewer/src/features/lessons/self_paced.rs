//! Playing a run in which each step waits for the student.

use ringside_lab::Instant;
use ringside_lab::story::{TimedStep, View};
use ringside_teaching::lesson::LessonRun;

use crate::guide::{StoryPosition, StoryState};
use crate::session::Session;

impl Session {
    /// Returns the step after the one that is shown.
    fn next_story_step(&self) -> Option<&TimedStep> {
        let story = self.guide.story()?;
        story.prepared()?.timed_story.steps.get(story.step_index()? + 1)
    }

    /// Whether the way to the next step is animated.
    pub(super) fn has_animation_ahead(&self) -> bool {
        let shown = self.guide.story().and_then(StoryState::step);
        !self.environment.reduced_motion
            && shown.zip(self.next_story_step()).is_some_and(|(shown, next)| shown.at < next.at)
    }

    /// Plays from the shown step to the next. If that is playing already, goes to its end.
    pub(super) fn play_to_next_step(&mut self) {
        let Some(shown) = self.guide.story().and_then(StoryState::step_index) else { return };
        if self.has_animation_ahead() && !self.is_playing() {
            // This also returns from whatever the student has tried in the meantime.
            self.go_to_story_position(StoryPosition::Step(shown), true);
        } else {
            self.go_to_story_position(StoryPosition::Step(shown + 1), false);
        }
        self.complete_seek();
    }

    /// Shows the script's latest request, and on the way to a step already the key of that step.
    pub(super) fn follow_script(&mut self) {
        let next_key = self.next_story_step().and_then(|step| step.key.clone());
        if let Some(key) = next_key.filter(|_| self.is_playing()) {
            self.selection.set_key(key);
        }
        self.selection.operation = None;
        // A finished request that began by the last stop, such as a starting value, is not what the caption is about.
        let now = self.lab().now();
        let story = self.guide.story().and_then(StoryState::prepared);
        let stops = story.iter().flat_map(|story| &story.timed_story.steps).map(|step| step.at);
        let last_stop = stops.filter(|at| *at < now).max().unwrap_or(Instant::ZERO);
        let latest = self.lab().frame(&self.selection.focus()).operation;
        self.selection.dismissed = latest
            .filter(|operation| operation.outcome.is_some() && operation.invoked <= last_stop)
            .map(|operation| operation.request);
    }

    /// Shows the ring behind a lesson's goal, with the key and the details of its first step.
    pub(super) fn preview(&mut self, run: &LessonRun) {
        self.set_story_view(View::Ring);
        self.selection.hidden.clone_from(&run.hide);
        let Some(look) = run.steps.first().map(|step| &step.look) else { return };
        self.selection.hidden.extend(&look.hide);
        if let Some(key) = &look.key {
            self.selection.set_key(key.clone());
        }
    }
}
