//! Playing a run in which each step waits for the student.

use ringside_lab::story::{Picture, TimedStep};
use ringside_lab::{Command, Instant};
use ringside_teaching::lesson::LessonRun;

use crate::guide::{StoryPosition, StoryState};
use crate::runs::navigation::stories::go_to_story_position;
use crate::session::Session;

/// Returns the step after the one that is shown.
fn next_story_step(session: &Session) -> Option<&TimedStep> {
    let story = session.guide.story()?;
    story.prepared()?.timed_story.steps.get(story.step_index()? + 1)
}

/// Whether the way to the next step is animated.
pub(super) fn has_animation_ahead(session: &Session) -> bool {
    let shown = session.guide.story().and_then(StoryState::step);
    !session.has_reduced_motion()
        && shown.zip(next_story_step(session)).is_some_and(|(shown, next)| shown.at < next.at)
}

/// Plays from the shown step to the next. If that is playing already, goes to its end.
pub(super) fn play_to_next_step(session: &mut Session) {
    let Some(shown) = session.guide.story().and_then(StoryState::step_index) else { return };
    if has_animation_ahead(session) && !session.is_playing() {
        // This also returns from whatever the student has tried in the meantime.
        go_to_story_position(session, StoryPosition::Step(shown), true);
    } else {
        go_to_story_position(session, StoryPosition::Step(shown + 1), false);
    }
}

/// Shows the script's latest request, and on the way to a step already the key of that step.
pub(super) fn follow_script(session: &mut Session) {
    let next_key = next_story_step(session).and_then(|step| step.key.clone());
    if let Some(key) = next_key.filter(|_| session.is_playing()) {
        session.selection.set_key(key);
    }
    session.selection.operation = None;
    // A finished request that began by the last stop, such as a starting value, is not what the caption is about.
    let now = session.lab().now();
    let story = session.guide.story().and_then(StoryState::prepared);
    let stops = story.iter().flat_map(|story| &story.timed_story.steps).map(|step| step.at);
    let last_stop = stops.filter(|at| *at < now).max().unwrap_or(Instant::ZERO);
    let latest = session.lab().frame(&session.selection.focus()).operation;
    session.selection.dismissed = latest
        .filter(|operation| operation.outcome.is_some() && operation.invoked <= last_stop)
        .map(|operation| operation.request);
}

/// Shows the ring behind a lesson's goal, with the key and the details of its first step.
pub(super) fn preview(session: &mut Session, run: &LessonRun) {
    session.set_story_picture(Picture::OneKey);
    hide_unexplained(session, run);
    if let Some(key) = run.steps.first().and_then(|step| step.look.key.clone()) {
        session.selection.set_key(key);
    }
}

/// Hides the details of the ring that the first step of a run hides.
pub(super) fn hide_unexplained(session: &mut Session, run: &LessonRun) {
    session.selection.hidden.clone_from(&run.hide);
    session.selection.hidden.extend(run.steps.first().iter().flat_map(|step| &step.look.hide));
}

/// Whether the run itself gives this command on the way to the next step.
pub(super) fn is_awaited(session: &Session, command: &Command) -> bool {
    let shown = session.guide.story().and_then(StoryState::step);
    shown.zip(next_story_step(session)).is_some_and(|(shown, next)| {
        let span = shown.at.since_start()..=next.at.since_start();
        session
            .run
            .scenario
            .events
            .iter()
            .any(|event| event.command == *command && span.contains(&event.at))
    })
}
