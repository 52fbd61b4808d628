//! A run of a lesson: its steps, its questions, and the student's own answers in the picture.

use std::rc::Rc;

use ringside_lab::{Command, Lab, NodeId};
use ringside_language::{text, translated};
use ringside_teaching::lesson::{Lesson, LessonRun, Question};

use super::progress::Event;
use super::self_paced::{has_animation_ahead, is_awaited, play_to_next_step};
use super::{LessonFrame, Lessons, QuestionStage};
use crate::guide::{Phase, StoryPosition, StoryState};
use crate::model::Feature;
use crate::modes::course::change_course_progress;
use crate::runs::navigation::stories::{
    continue_preparing_story, go_to_story_position, tell_story,
};
use crate::session::{Run, Session, UndoEntry};
use crate::state::history::Origin;
use crate::state::lesson::Section;

impl Lessons {
    /// Gives a choice as the answer. Before a class, it is only picked, because the teacher decides when to go on.
    pub(super) fn tap(&mut self, session: &mut Session, choice: usize) {
        if self.quiz.as_ref().is_some_and(|quiz| quiz.progress.stage == Some(QuestionStage::Choose))
        {
            self.apply_to_quiz(Event::Pick(choice));
            session.dismiss_action_notice();
            if !session.stage().is_projected {
                self.click_main_button(session);
            }
        }
    }

    pub(super) fn tap_node(&mut self, session: &mut Session, node: NodeId) {
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        let (Section::Run(index), Some(quiz)) = (position.section, &self.quiz) else { return };
        let Some(Question { choices, .. }) = quiz.open_question(&lesson.runs[index].questions)
        else {
            return;
        };
        if let Some(choice) = choices.iter().position(|choice| choice.node == Some(node)) {
            self.tap(session, choice);
        } else if choices.iter().any(|choice| choice.node.is_some()) {
            session.notify_no_effect(text!("{node} is not one of the answers."));
        }
    }

    pub(super) fn act(&mut self, session: &mut Session, command: Command) {
        if self.quiz.as_ref().is_some_and(|quiz| quiz.progress.stage.is_none())
            && is_awaited(session, &command)
        {
            session.show_panel(None);
            self.click_main_button(session);
        } else {
            _ = session.execute_user_command(command);
        }
    }

    /// Returns from a wrong choice to its question, in the lesson's own run.
    pub(super) fn try_again(&mut self, session: &mut Session) {
        if let Some((lesson, position)) = self.current_lesson(session)
            && let Section::Run(index) = position.section
        {
            self.apply_to_quiz(Event::TryAgain);
            self.replay_to_question(session, &lesson, &lesson.runs[index]);
        }
    }

    /// Replaces the run with one that is equal up to the open question, and goes to that question.
    fn replay_to_question(&mut self, session: &mut Session, lesson: &Lesson, run: &LessonRun) {
        let Some(quiz) = &self.quiz else { return };
        let Some(question) = quiz.open_question(&run.questions) else { return };
        let lab = match run.scenario(&lesson.text).and_then(Lab::open) {
            Ok(lab) => lab,
            Err(error) => return session.refuse(error.to_string()),
        };
        session.replace_run(Run::new(lab, Origin::Own), None, UndoEntry::Record);
        session.guide.set_lesson(Some(quiz.position.clone()));
        tell_story_from(session, question.step_index());
    }

    /// Performs the main button's action in the lesson's run with this index. Returns the index of a run that the
    /// caller must begin: the next run if this run is over, or this run again if its story was closed. Otherwise
    /// returns `None`.
    pub(super) fn advance_in_run(
        &mut self,
        session: &mut Session,
        lesson: &Lesson,
        index: usize,
    ) -> Option<usize> {
        // The last seek may have ended at a step with a question, which must not be skipped.
        self.update(session);
        let quiz = self.quiz.as_mut()?;
        let run = &lesson.runs[index];
        let questions = &run.questions;
        if quiz.progress.picked_choice.is_some() {
            quiz.continue_solving(&session.deadline(f64::INFINITY));
        }
        match (quiz.progress.stage, quiz.open_question(questions).zip(quiz.wrong_choice(questions)))
        {
            (Some(QuestionStage::Choose), Some((question, choice))) => {
                self.replay_to_question(session, lesson, &run.with_choice(question, choice));
            }
            // The student goes on without another try, so the right choice is played.
            (Some(QuestionStage::Explain), Some(_)) => self.try_again(session),
            _ => {}
        }
        let quiz = self.quiz.as_mut()?;
        let play = |session: &mut Session| {
            if run.is_self_paced() {
                play_to_next_step(session);
            } else {
                session.set_playing(true);
            }
        };
        let is_story_over = session.guide.story().is_some_and(StoryState::is_at_end);
        // `neighbour(true)` is the story position after the current one.
        let next_story_position = session.guide.story().and_then(|story| story.neighbour(true));
        match quiz.progress.stage {
            Some(QuestionStage::Think) => quiz.progress.apply(Event::ShowChoices),
            Some(QuestionStage::Choose)
                if quiz.open_question(questions).is_some_and(Question::has_picture)
                    && (!run.is_self_paced() || has_animation_ahead(session)) =>
            {
                quiz.progress.apply(Event::Reveal);
                play(session);
            }
            // There is nothing to watch, or the user has clicked again while the run plays. Jump straight to the
            // story step that shows the answer.
            Some(QuestionStage::Choose | QuestionStage::Await) => {
                quiz.continue_solving(&session.deadline(f64::INFINITY));
                let story_position = quiz
                    .answering_step(session, questions)
                    .map(StoryPosition::Step)
                    .or(next_story_position);
                quiz.progress.apply(Event::Reveal);
                quiz.progress.apply(Event::Answered);
                session.set_playing(false);
                go_to_story_position(session, story_position?, false);
            }
            Some(QuestionStage::Explain) => {
                quiz.progress.apply(Event::Continue);
                if is_story_over && quiz.progress.next_question_step().is_none() {
                    return Some(index + 1);
                }
                let step = session.guide.story().and_then(StoryState::step_index);
                let has_more = quiz.progress.next_question_step() == step
                    || action_key(session, run).is_some();
                if !is_story_over && !has_more {
                    play(session);
                }
            }
            None if session.guide.story().is_none() => return Some(index),
            None if is_story_over => return Some(index + 1),
            None if run.is_self_paced() => play(session),
            // `true` makes the run continue to play from the new position.
            None => go_to_story_position(session, next_story_position?, true),
        }
        None
    }

    /// Asks the questions of a run as its story reaches them, and records how far the student has come.
    pub(super) fn follow_run(&mut self, session: &mut Session, lesson: &Lesson, index: usize) {
        let questions = &lesson.runs[index].questions;
        let Some(quiz) = &mut self.quiz else { return };
        quiz.follow_story(session, &lesson.runs[index], &lesson.text);
        let choices = quiz
            .open_question(questions)
            .filter(|_| quiz.progress.stage == Some(QuestionStage::Choose))
            .map_or(&[][..], |question| &question.choices);
        let nodes: Vec<NodeId> = choices.iter().filter_map(|choice| choice.node).collect();
        if !nodes.is_empty() {
            session.selection.outlined = Rc::new(nodes);
        }
        let shown_question =
            quiz.shown_question(lesson, questions).filter(|_| session.stage().is_projected);
        session.guide.set_question(quiz.is_asking(), shown_question);
        session.guide.set_question_place(quiz.progress.place());
        let is_led = session.guide.story().is_some_and(|story| story.phase() != Phase::Suspended);
        let caption = quiz.caption(lesson, questions).filter(|_| is_led);
        session.guide.set_lesson_caption(caption.map(|caption| translated(caption).to_owned()));
        let step = quiz.place(session, questions).unwrap_or(0);
        let is_retry = self.questions_to_retry.is_some();
        change_course_progress(session, |progress| {
            let record = progress.work_on(&lesson.name);
            record.place = (!is_retry).then_some((index, step));
            if let (Some(question), Some(is_right)) =
                (quiz.open_question(questions), quiz.is_answer_right())
            {
                record.add_first_answer(&question.id, is_right);
            }
        });
    }

    /// Fills in what a run shows: the picture of an arithmetic question, and the captions that have been replaced.
    pub(super) fn show_run(
        &self,
        session: &Session,
        lesson: &Lesson,
        index: usize,
        frame: &mut LessonFrame,
    ) {
        let Some(quiz) = &self.quiz else { return };
        let questions = &lesson.runs[index].questions;
        frame.awaited_action = action_key(session, &lesson.runs[index])
            .filter(|_| quiz.progress.stage.is_none() && !session.is_playing())
            .map(|key| translated(lesson.text.get(key)).to_owned());
        let is_answered = quiz.progress.stage == Some(QuestionStage::Explain);
        let wrong = quiz.wrong_choice(questions).filter(|_| is_answered);
        frame.wrong_choice = wrong.map(|choice| choice.id.clone());
        frame.illustration = quiz.open_question(questions).and_then(|question| {
            let shown = wrong.map_or(&question.explained_choice_id, |choice| &choice.id);
            question.illustration(is_answered.then_some(shown))
        });
        let Some(story) = session.guide.story().filter(|_| frame.illustration.is_none()) else {
            return;
        };
        let (Some(prepared), Some(shown)) = (story.prepared(), story.step_index()) else { return };
        let step_caption =
            |step: usize| prepared.timed_story.steps[step].definition.caption.as_str();
        let mut captions: Vec<&str> = (0..shown).map(step_caption).collect();
        // Before a class, the question has taken the place of its setup.
        if frame.is_before_class && quiz.is_asking() {
            captions.push(quiz.caption(lesson, questions).unwrap_or_else(|| step_caption(shown)));
        }
        frame.earlier_captions =
            captions.into_iter().map(|caption| translated(caption).to_owned()).collect();
    }

    pub(super) fn apply_to_quiz(&mut self, event: Event) {
        if let Some(quiz) = &mut self.quiz {
            quiz.progress.apply(event);
        }
    }
}

/// Returns the key of the text of the shown step's action, if the step has one.
pub(super) fn action_key<'run>(session: &Session, run: &'run LessonRun) -> Option<&'run str> {
    run.steps.get(session.guide.story()?.step_index()?)?.action_key.as_deref()
}

/// Opens the story of the run at a step, or at its last step if it has fewer.
pub(super) fn tell_story_from(session: &mut Session, step: usize) {
    tell_story(session);
    continue_preparing_story(session, &session.deadline(f64::INFINITY));
    let last = session.guide.story().map_or(0, StoryState::step_count).saturating_sub(1);
    session.jump_to_story_step(step.min(last));
}
