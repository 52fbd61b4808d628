//! Beginning a story, going from step to step, and closing it.

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::Scenario;
use ringside_lab::story::{StepSearch, Story};
use ringside_language::{count, text};

use super::StoryMessage;
use super::reopen_scenario;
use crate::chunk::Chunk;
use crate::environment::Deadline;
use crate::guide::{PreparedStory, StoryPosition, StoryState, story_of};
use crate::session::{Playback, Session};
use crate::state::notice::Notice;
use crate::state::storage::StorageKey;

pub(super) fn handle_story(session: &mut Session, message: StoryMessage) {
    match message {
        StoryMessage::Tell => tell_story(session),
        StoryMessage::Next | StoryMessage::Previous => {
            let forward = matches!(message, StoryMessage::Next);
            if let Some(position) = session.guide.story().and_then(|story| story.neighbour(forward))
            {
                go_to_story_position(session, position, session.is_playing());
            }
        }
        StoryMessage::Last => {
            let last = session.guide.story().map_or(0, StoryState::step_count).saturating_sub(1);
            go_to_story_position(session, StoryPosition::Step(last), false);
            if session.guide.standalone_story().is_some() {
                session.seek_story_summary(last);
            }
        }
        StoryMessage::Close => {
            cancel_story_plans(session);
            session.close_story();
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
        store_own_story(session);
    }
}

/// Keeps a scenario's own story in the tab, because its link leaves the story out.
fn store_own_story(session: &mut Session) {
    if let Some(story) =
        session.run.scenario.story.as_deref().filter(|_| session.guide.lesson().is_none())
    {
        let json = serde_json::to_string(story).expect("a story is plain data");
        let name = run_name(&session.run.scenario);
        session.save_in_browser(StorageKey::Story, &format!("{name}{json}"));
    }
}

/// Gives the run the story that the tab has kept for it, if there is one.
fn restore_own_story(session: &mut Session) {
    let stored = session.environment.storage.get(StorageKey::Story).unwrap_or_default();
    let json = stored.strip_prefix(&run_name(&session.run.scenario));
    if let Some(story) = json.and_then(|json| serde_json::from_str::<Story>(json).ok()) {
        Rc::make_mut(&mut session.run.scenario).story.get_or_insert(Arc::new(story));
    }
}

/// Returns a line that tells a scenario from others.
fn run_name(scenario: &Scenario) -> String {
    let json = serde_json::to_vec(scenario).expect("a scenario is plain data");
    format!("{:?}\n", ringside_lab::checksum(&json))
}

/// Resumes the story to which an address or Undo returns. A lesson resumes its own story.
pub(super) fn prepare_to_resume(session: &mut Session) {
    if session.guide.standalone_story().is_some_and(StoryState::is_returning)
        && !session.is_replaying()
    {
        restore_own_story(session);
        if story_of(&session.run.scenario).is_some() {
            resume_story(session);
        } else {
            session.close_story();
        }
    }
}

/// Lets a returning story stand at its step, or else begins to search for the times of its steps.
pub(crate) fn resume_story(session: &mut Session) {
    if let Some(prepared) = session.guide.story().and_then(StoryState::prepared).cloned() {
        session.resume_story(&prepared);
    } else if !matches!(session.playback, Playback::PreparingStory(..)) {
        match begin_search(session) {
            Some(preparation) => session.set_playback(preparation),
            None => session.close_story(),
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
    session.load_chunk(Chunk::Navigation);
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
    session.is_view_model_outdated = true;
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
    if session.guide.story().is_some_and(StoryState::is_returning) {
        return session.resume_story(&Rc::new(prepared_story));
    }
    session.begin_story(Some(Rc::new(prepared_story)));
    if session.has_reduced_motion() {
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
        let form = session.form.clone();
        reopen_scenario(session, text!("The story continues in the run without your changes."));
        session.form = form;
        session.guide.set_lesson(lesson);
        session.begin_story(prepared_story);
    }
    session.seek_story_step(index, should_play);
}

/// Cancels the rest of the scenario's schedule, so that only the user acts from now on.
fn cancel_story_plans(session: &mut Session) {
    // Closing is no action on the run, so it leaves the future of a rewound run alone.
    let cancelled =
        if session.run.timeline.is_in_the_past() { 0 } else { session.cancel_guide_plan() };
    if cancelled > 0 {
        session.notify(Notice::info(count!(
            cancelled,
            "The story is closed. Its # remaining action is cancelled.",
            "The story is closed. Its # remaining actions are cancelled."
        )));
    }
}
