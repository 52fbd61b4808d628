//! Beginning a story, going from step to step, and closing it.

use std::rc::Rc;

use ringside_lab::frame::planned_event_indices;
use ringside_lab::story::StepSearch;
use ringside_lab::{Command, Scenario};
use ringside_language::{count, text};

use super::StoryMessage;
use super::reopen_scenario;
use crate::environment::Deadline;
use crate::guide::{Event, PreparedStory, StoryPosition, story_of};
use crate::part::Part;
use crate::session::{Playback, Session};
use crate::state::notice::Notice;
use crate::state::story_place::StoryPlace;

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
    if let Some(preparation) = begin_search(session) {
        reopen_scenario(session, text!("The run was reset."));
        prepare_story(session, preparation);
        // The story's captions are about its own percentile.
        session.layout.percentile = None;
    }
}

/// Prepares the story to which an address returns, as soon as the address's run has been replayed.
pub(super) fn prepare_to_resume(session: &mut Session) {
    if session.url_state.story_to_resume.is_none() || session.is_replaying() {
        return;
    }
    if !matches!(session.playback, Playback::PreparingStory(..)) {
        match begin_search(session) {
            Some(preparation) => prepare_story(session, preparation),
            None => session.url_state.story_to_resume = None,
        }
    }
}

/// Begins the search for the moments of the scenario's story, or tells the user why it cannot.
fn begin_search(session: &mut Session) -> Option<Playback> {
    let Some(story) = story_of(&session.run.scenario) else {
        session.refuse(text!("This scenario has no story."));
        return None;
    };
    let scenario = Scenario { story: Some(story.clone()), ..(*session.run.scenario).clone() };
    let search =
        StepSearch::begin(&scenario).inspect_err(|error| session.refuse(error.to_string()));
    let search = search.ok()?.expect("the scenario has a story");
    Some(Playback::PreparingStory(story, Box::new(search)))
}

fn prepare_story(session: &mut Session, preparation: Playback) {
    session.set_playback(preparation);
    session.begin_story(None);
    // The navigation feature prepares the story. It may not be loaded yet if a lesson or a search called this.
    session.load_part(Part::Navigation);
}

/// Returns to a place in the story that has just been prepared, and leaves the run paused.
fn resume_story(session: &mut Session, place: StoryPlace, last_step: usize) {
    let index = match place.position {
        StoryPosition::Step(index) => index.min(last_step),
        StoryPosition::Summary => last_step,
    };
    if session.run.timeline.has_commands() {
        session.guide.handle(Event::Command { is_takeover: true });
    }
    session.is_view_model_outdated = true;
    if place.is_suspended {
        session.guide.show_step(index);
        return session.guide.handle(Event::Interruption);
    }
    go_to_story_position(session, StoryPosition::Step(index), false);
    if place.position == StoryPosition::Summary {
        session.complete_seek();
        go_to_story_position(session, StoryPosition::Summary, false);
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
    let last_step = prepared_story.timed_story.steps.len() - 1;
    session.begin_story(Some(Rc::new(prepared_story)));
    if let Some(place) = session.url_state.story_to_resume.take() {
        resume_story(session, place, last_step);
    } else if session.environment.reduced_motion {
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
