//! A lesson's runs with all controls at hand: the practice after the lesson, and its demo.

use ringside_lab::{Command, Scenario, ScenarioError};
use ringside_language::{text, translated};
use ringside_teaching::lesson::Lesson;

use super::Lessons;
use super::quiz::Quiz;
use super::runs::{action_key, tell_story_from};
use crate::guide::StoryState;
use crate::message::ExampleMessage;
use crate::runs::navigation::{open_scenario, open_with_undo};
use crate::session::{Playback, Session};
use crate::state::history::Origin;
use crate::state::lesson::{LessonPosition, Section};
use crate::state::proposals::{first_proposed, proposed_after};
use crate::state::view::ViewKind;

pub(super) fn practice_scenario(lesson: &Lesson) -> Result<Scenario, ScenarioError> {
    match &lesson.free_scenario {
        Some(free) => free.scenario(),
        None => lesson.runs[lesson.runs.len() - 1].scenario(&lesson.text),
    }
}

/// Goes to the end of the lesson's last run, which has just been opened, and leaves it to the student.
pub(super) fn begin_practice(session: &mut Session, lesson: &Lesson) {
    if lesson.free_scenario.is_some() {
        return session.show_view(ViewKind::Ring);
    }
    tell_story_from(session, usize::MAX);
    session.close_story();
    session.selection.stop_following();
    session.selection.operation = None;
    propose_fitting_value(session);
}

/// Lets the form go on from the run's own prices or goods, if it has any, in place of colours.
fn propose_fitting_value(session: &mut Session) {
    let scenario = session.run.scenario.clone();
    let last = scenario.events.iter().rev().find_map(|event| {
        let value = event.command.request()?.value?;
        (proposed_after(value) != first_proposed()).then_some(value)
    });
    session.propose_value_after(last);
}

/// Whether a part of a demo is over, and another follows.
pub(super) fn awaits_next_part(session: &Session, lesson: &Lesson, part: usize) -> bool {
    part + 1 < lesson.runs.len() && session.guide.story().is_some_and(StoryState::is_at_end)
}

/// Says what the main button of a demo does, if that is more than going to the next step.
pub(super) fn next_demo_action(session: &Session, lesson: &Lesson, part: usize) -> Option<String> {
    if awaits_next_part(session, lesson, part) {
        return Some(text!("Next part").to_owned());
    }
    if session.guide.story()?.is_at_end() {
        return Some(text!("End of the demo").to_owned());
    }
    action_key(session, &lesson.demo_run(part))
        .map(|key| translated(lesson.text.get(key)).to_owned())
}

/// Lets hints move by themselves once the user has acted. A typed example keeps them back until it is told to.
pub(super) fn release_hints(session: &mut Session) {
    let lab = session.lab();
    let is_live = !session.run.timeline.is_in_the_past()
        && !matches!(session.playback, Playback::Replaying(_));
    let has_hints = lab.cluster().nodes_and_people().any(|view| !view.disk.hints().is_empty());
    if is_live && has_hints && lab.cluster().holds_hints() && !lab.commands().is_empty() {
        _ = session.execute(Command::ReleaseHints);
    }
}

impl Lessons {
    pub(super) fn open_free_play(&mut self, session: &mut Session) {
        if let Some((lesson, position)) = self.current_lesson(session)
            && self.open_scenario_at(
                session,
                practice_scenario(&lesson),
                Some(position.at(Section::Practice)),
            )
        {
            begin_practice(session, &lesson);
        }
    }

    pub(super) fn open_demo(&mut self, session: &mut Session, name: &str, part: usize) {
        if let Some(lesson) = self.load_lesson(name).filter(|lesson| lesson.incident().is_none())
            && let Ok(scenario) = lesson.demo_run(part).scenario(&lesson.text)
            && if part == 0 {
                open_with_undo(session, scenario, Origin::Own, false)
            } else {
                open_scenario(session, scenario, Origin::Own)
            }
        {
            session.reset_form();
            self.go_to(session, Some(LessonPosition::goal(name).at(Section::Demo(part))));
        }
    }

    /// Tells the story of a demo. If an address names no step, it begins at the one that the run has reached, unless
    /// the teacher has changed the run.
    pub(super) fn follow_demo(&mut self, session: &mut Session, lesson: &Lesson, part: usize) {
        release_hints(session);
        let run = lesson.demo_run(part);
        if self.quiz.is_none() {
            if matches!(session.playback, Playback::Replaying(..))
                || !session.lab().commands().is_empty()
            {
                return;
            }
            let reached = session.lab().now();
            // A link has the run without its story.
            self.show_own_run(session);
            tell_story_from(session, 0);
            propose_fitting_value(session);
            let story = session.guide.story().and_then(|story| story.prepared());
            let step = story.and_then(|story| {
                story.timed_story.steps.iter().position(|step| step.at >= reached)
            });
            let position = LessonPosition::goal(&lesson.name).at(Section::Demo(part));
            self.quiz = Some(Quiz::new(position, &run, step.unwrap_or(0)));
        }
        if let Some(quiz) = &mut self.quiz {
            quiz.follow_story(session, &run, &lesson.text);
        }
    }

    pub(super) fn edit_as_text(&mut self, session: &mut Session) {
        if let Some((lesson, position)) = self.current_lesson(session)
            && let Section::Demo(part) = position.section
        {
            session.post(ExampleMessage::OpenFile(
                format!("{}.txt", lesson.text.get("title")),
                lesson.demo_run(part).example.join("\n"),
            ));
        }
    }
}
