//! Beginning a story, going from step to step, and closing it.

use std::rc::Rc;

use ringside_lab::frame::planned_event_indices;
use ringside_lab::story::StepSearch;
use ringside_lab::{Command, Scenario};
use ringside_language::{count, text};

use super::StoryMessage;
use super::reopen_scenario;
use crate::environment::Deadline;
use crate::guide::{PreparedStory, StoryPosition, story_of};
use crate::part::Part;
use crate::session::{Playback, Session};
use crate::state::notice::Notice;

pub(super) fn handle_story(session: &mut Session, message: StoryMessage) {
    session.complete_seek();
    match message {
        StoryMessage::Tell => tell_story(session),
        StoryMessage::Next | StoryMessage::Previous => {
            let forward = matches!(message, StoryMessage::Next);
            if let Some(position) = session.guide.story().and_then(|story| story.neighbour(forward))
            {
                go_to_story_position(session, position, session.is_playing());
            }
        }
        StoryMessage::Resume(position) => go_to_story_position(session, position, true),
        StoryMessage::Close => {
            session.close_story();
            cancel_story_plans(session);
        }
    }
}

/// Tells the story of the run's scenario, from the beginning of the run.
pub(crate) fn tell_story(session: &mut Session) {
    let Some(story) = story_of(&session.run.scenario) else {
        return session.refuse(text!("This scenario has no story."));
    };
    let scenario = Scenario { story: Some(story.clone()), ..(*session.run.scenario).clone() };
    match StepSearch::begin(&scenario) {
        Ok(Some(search)) => {
            reopen_scenario(session, text!("The run was reset."));
            session.set_playback(Playback::PreparingStory(story, Box::new(search)));
            session.begin_story(None);
            // The story's captions are about its own percentile.
            session.layout.percentile = None;
            // The navigation feature prepares the story. It may not be loaded yet if a lesson or a search called
            // this.
            session.load_part(Part::Navigation);
        }
        Ok(None) => unreachable!("the scenario has a story"),
        Err(error) => session.refuse(error.to_string()),
    }
}

/// Continues the search for the moments of a story, and plays the story once they are known.
pub(crate) fn continue_preparing_story(session: &mut Session, deadline: &Deadline) {
    let Playback::PreparingStory(_, search) = &mut session.playback else { return };
    if !deadline.repeat_until(&mut || search.advance(1)) {
        return;
    }
    let Playback::PreparingStory(story, search) =
        std::mem::replace(&mut session.playback, Playback::Paused)
    else {
        unreachable!("the search has not changed the playback");
    };
    let prepared_story = PreparedStory { story, timed_story: search.into_timed_story() };
    if let Some(unreached) = &prepared_story.timed_story.unreached {
        session.notify(Notice::refused(text!(
            "The story is not complete: {untold}.",
            untold = unreached
        )));
    }
    if prepared_story.timed_story.steps.is_empty() {
        return session.close_story();
    }
    session.begin_story(Some(Rc::new(prepared_story)));
    if session.environment.reduced_motion {
        session.seek_story_step(0, false);
    } else {
        session.set_playback(Playback::Playing);
    }
}

/// Goes to a position in the story. If the user has changed the run, the story's original run replaces it.
pub(crate) fn go_to_story_position(
    session: &mut Session,
    position: StoryPosition,
    should_play: bool,
) {
    let Some(story) = session.guide.story().filter(|story| story.prepared().is_some()) else {
        return;
    };
    let StoryPosition::Step(index) = position else {
        session.guide.show_summary();
        return session.set_playback(Playback::Paused);
    };
    if !story.has_original_run() {
        let prepared_story = story.prepared().cloned();
        let lesson = session.guide.lesson().cloned();
        reopen_scenario(session, text!("The story continues in the run without your changes."));
        session.guide.set_lesson(lesson);
        session.begin_story(prepared_story);
    }
    session.seek_story_step(index, should_play);
}

/// Cancels the rest of the scenario's schedule, so that only the user acts from now on.
fn cancel_story_plans(session: &mut Session) {
    let cancelled = cancel_planned_events(session);
    if cancelled > 0 {
        session.notify(Notice::info(count!(
            cancelled,
            "The story is closed. Its # remaining action is cancelled.",
            "The story is closed. Its # remaining actions are cancelled."
        )));
    }
}

/// Cancels the scenario's events that are still to come, unless the run is rewound. Returns their number.
pub(crate) fn cancel_planned_events(session: &mut Session) -> u64 {
    if session.run.timeline.is_in_the_past() {
        return 0;
    }
    let planned = planned_event_indices(session.lab()).into_iter();
    planned.filter(|number| session.execute(Command::Cancel(*number)).is_ok()).count() as u64
}
