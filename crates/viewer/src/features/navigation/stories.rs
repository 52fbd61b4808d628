//! Beginning a story, going from step to step, and closing it.

use std::rc::Rc;

use ringside_lab::frame::planned_event_indices;
use ringside_lab::story::StepSearch;
use ringside_lab::{Command, Scenario};
use ringside_language::{count, text};

use super::StoryMessage;
use crate::environment::Deadline;
use crate::guide::{PreparedStory, StoryPosition, story_of};
use crate::part::Part;
use crate::session::{Playback, Session};
use crate::state::notice::Notice;

impl Session {
    pub(super) fn handle_story(&mut self, message: StoryMessage) {
        self.complete_seek();
        match message {
            StoryMessage::Tell => self.tell_story(),
            StoryMessage::Next | StoryMessage::Previous => {
                let forward = matches!(message, StoryMessage::Next);
                if let Some(position) =
                    self.guide.story().and_then(|story| story.neighbour(forward))
                {
                    self.go_to_story_position(position, self.is_playing());
                }
            }
            StoryMessage::Resume(position) => self.go_to_story_position(position, true),
            StoryMessage::Close => {
                self.close_story();
                self.cancel_story_plans();
            }
        }
    }

    /// Tells the story of the run's scenario, from the beginning of the run.
    pub(crate) fn tell_story(&mut self) {
        let Some(story) = story_of(&self.run.scenario) else {
            return self.refuse(text!("This scenario has no story."));
        };
        let scenario = Scenario { story: Some(story.clone()), ..(*self.run.scenario).clone() };
        match StepSearch::begin(&scenario) {
            Ok(Some(search)) => {
                self.reopen_scenario(text!("The run was reset."));
                self.set_playback(Playback::PreparingStory(story, Box::new(search)));
                self.begin_story(None);
                // The navigation feature prepares the story. It may not be loaded yet if a lesson or a search called
                // this.
                self.load_part(Part::Navigation);
            }
            Ok(None) => unreachable!("the scenario has a story"),
            Err(error) => self.refuse(error.to_string()),
        }
    }

    /// Continues the search for the moments of a story, and plays the story once they are known.
    pub(super) fn continue_preparing_story(&mut self, deadline: &Deadline) {
        let Playback::PreparingStory(_, search) = &mut self.playback else { return };
        if !deadline.repeat_until(&mut || search.advance(1)) {
            return;
        }
        let Playback::PreparingStory(story, search) =
            std::mem::replace(&mut self.playback, Playback::Paused)
        else {
            unreachable!("the search has not changed the playback");
        };
        let prepared_story = PreparedStory { story, timed_story: search.into_timed_story() };
        if let Some(unreached) = &prepared_story.timed_story.unreached {
            self.notify(Notice::refused(text!(
                "The story is not complete: {untold}.",
                untold = unreached
            )));
        }
        if prepared_story.timed_story.steps.is_empty() {
            return self.close_story();
        }
        self.begin_story(Some(Rc::new(prepared_story)));
        if self.environment.reduced_motion {
            self.seek_story_step(0, false);
        } else {
            self.set_playback(Playback::Playing);
        }
    }

    /// Goes to a position in the story. If the user has changed the run, the story's original run replaces it.
    pub(crate) fn go_to_story_position(&mut self, position: StoryPosition, should_play: bool) {
        let Some(story) = self.guide.story().filter(|story| story.prepared().is_some()) else {
            return;
        };
        let StoryPosition::Step(index) = position else {
            self.guide.show_summary();
            return self.set_playback(Playback::Paused);
        };
        if !story.has_original_run() {
            let prepared_story = story.prepared().cloned();
            let lesson = self.guide.lesson().cloned();
            self.reopen_scenario(text!("The story continues in the run without your changes."));
            self.guide.set_lesson(lesson);
            self.begin_story(prepared_story);
        }
        self.seek_story_step(index, should_play);
    }

    /// Cancels the rest of the scenario's schedule, so that only the user acts from now on.
    fn cancel_story_plans(&mut self) {
        if self.run.timeline.is_in_the_past() {
            return;
        }
        let mut cancelled = 0_u64;
        for number in planned_event_indices(self.lab()) {
            cancelled += u64::from(self.execute(Command::Cancel(number)).is_ok());
        }
        if cancelled > 0 {
            self.notify(Notice::info(count!(
                cancelled,
                "The story is closed. Its # remaining action is cancelled.",
                "The story is closed. Its # remaining actions are cancelled."
            )));
        }
    }
}
