//! The challenge of a lesson: opening it on its own key and view, and grading it.

use std::rc::Rc;

use ringside_lab::story::Picture;
use ringside_lab::{ClientId, Lab, Operation, Scenario};
use ringside_language::{text, translated};
use ringside_teaching::course::KeptSolution;
use ringside_teaching::lesson::{Challenge, Grader, Lesson};

use super::goals::LiveGoals;
use super::{AfterGrading, ChallengeError, ENTRIES_PER_DEADLINE_CHECK, Lessons};
use crate::environment::Deadline;
use crate::guide::Guide;
use crate::message::FormMessage;
use crate::modes::course::{change_course_progress, protect_solutions};
use crate::runs::navigation::sharing::{hand_in_run, shared_fragment};
use crate::session::{Playback, Session};
use crate::state::history::Origin;
use crate::state::lesson::{LessonPosition, Section};
use crate::state::view::ViewKind;

/// Puts a challenge in force in its run, which has just been opened, and goes to its beginning.
pub(super) fn begin_challenge(session: &mut Session, challenge: &Challenge) {
    session.set_story_picture(challenge.look.view.unwrap_or(if challenge.diagnosis.is_some() {
        Picture::Slos
    } else {
        Picture::OneKey
    }));
    session.reset_form();
    enforce_challenge(&mut session.guide, &session.run.scenario, challenge);
    session.go_to_challenge_start();
    select_challenge_key(session, challenge);
}

/// Applies a challenge's rules to a run of its scenario, whose scripted events belong to the task.
fn enforce_challenge(guide: &mut Guide, scenario: &Scenario, challenge: &Challenge) {
    guide.begin_challenge(Rc::new(challenge.clone()), scenario.events.len());
}

/// Selects the challenge's own key and value, if it has them.
pub(super) fn select_challenge_key(session: &mut Session, challenge: &Challenge) {
    if let Some(key) = &challenge.look.key {
        session.selection.stop_following();
        session.selection.set_key(key.clone());
    }
    restore_challenge_look(session, challenge);
}

/// Sets what a link to the challenge does not carry: its value, its highlighted nodes and what its ring hides.
fn restore_challenge_look(session: &mut Session, challenge: &Challenge) {
    session.selection.hidden.clone_from(&challenge.look.hide);
    session.selection.outlined = Rc::new(challenge.look.nodes.clone());
    if let Some(value) = challenge.value.as_ref().filter(|_| !session.form.value.is_typed()) {
        session.post(FormMessage::SetValue(value.clone()));
    }
}

/// Whether the student's last command is a read, and they still wait for an answer. The workload's requests do not count.
fn awaits_read(lab: &Lab) -> bool {
    let Some(last) = lab.commands().last().and_then(|(_, command)| command.request()) else {
        return false;
    };
    let is_awaited =
        |request| ClientId::of(request) == last.client && lab.cluster().deadline(request).is_some();
    last.operation == Operation::Get && lab.in_flight().any(|message| is_awaited(message.request))
}

impl Lessons {
    /// Opens a lesson's challenge, or its scenario for free experiments if it has none.
    pub(super) fn open_challenge(&mut self, session: &mut Session, lesson: &Lesson) {
        let Some(challenge) = &lesson.challenge else { return self.open_free_play(session) };
        let position = LessonPosition::goal(&lesson.name).at(if challenge.diagnosis.is_some() {
            Section::Incident("".into())
        } else {
            Section::Challenge
        });
        if self.open_scenario_at(session, challenge.scenario(), Some(position)) {
            begin_challenge(session, challenge);
        }
    }

    /// Ticks the goals. A run with a workload never rests, so it stops when a goal's event happens.
    pub(super) fn update_goals(&mut self, session: &mut Session, deadline: &Deadline) {
        let Some(challenge) = session.guide.challenge() else {
            return self.goals = LiveGoals::default();
        };
        if self.goals.catch_up(challenge, deadline)
            && session.lab().workload().on
            && matches!(session.playback, Playback::Playing)
        {
            session.set_playing(false);
        }
    }

    /// Keeps the challenge in force, shows its task until time has moved, and grades it once it has been run to its end.
    pub(super) fn follow_challenge(
        &mut self,
        session: &mut Session,
        lesson: &Lesson,
        challenge: &Challenge,
    ) {
        if !session.guide.is_in_challenge() {
            enforce_challenge(&mut session.guide, &session.run.scenario, challenge);
            restore_challenge_look(session, challenge);
        }
        // A student may begin at a teacher's link. Once they act, the run is their own, also after a reload.
        if session.run.has_actions && session.run.origin == Origin::Link {
            session.run.origin = Origin::Own;
            session.url_state.entry.origin = Origin::Own;
            session.tag_history_entry();
        }
        if !session.is_seeking() && !session.is_replaying() {
            self.goals.follow(challenge, session.lab());
            let is_secret =
                session.guide.lesson().is_some_and(|position| position.hides_cause(challenge));
            if !self.has_arrived && session.is_time_up() && !is_secret && self.grader.is_none() {
                let is_from_link = session.run.origin == Origin::Link;
                let after_grading =
                    if is_from_link { AfterGrading::Watch } else { AfterGrading::ShowGrade };
                self.begin_grading(session, after_grading);
            }
            self.has_arrived = true;
        }
        let has_moved = session.run.timeline.now().since_start() > challenge.begins_at;
        // Versions shows what the replicas hold, which the student may take for the answer to their read.
        let is_reading = session.layout.view() == ViewKind::Versions && awaits_read(session.lab());
        let task = (!has_moved).then(|| translated(lesson.text.get("challenge")));
        session.guide.set_lesson_caption(
            is_reading.then(|| text!("Your read is still under way.")).or(task).map(str::to_owned),
        );
        // If time has stopped before the end, the user has paused, which cancels the grading.
        if let Some(after_grading) = self.pending_grading.take_if(|_| !session.is_playing())
            && session.is_time_up()
        {
            self.begin_grading(session, after_grading);
        }
    }

    /// Runs the challenge to its end, and grades it there.
    pub(super) fn grade_challenge(&mut self, session: &mut Session, after_grading: AfterGrading) {
        self.forget_grade();
        if !session.guide.is_in_challenge() {
            return;
        }
        session.dismiss_action_notice();
        // A panel would cover the verdict.
        session.show_panel(None);
        if after_grading == AfterGrading::ShowGradeAndCopyLink {
            // Safari allows a copy only within the click.
            hand_in_run(session);
        }
        if session.is_time_up() {
            self.begin_grading(session, after_grading);
        } else {
            // `start_measurement` plays the run at full speed to the end of the challenge. `update` then begins the
            // grading.
            session.start_measurement();
            self.pending_grading = Some(after_grading);
        }
    }

    pub(super) fn continue_grading(&mut self, session: &mut Session, deadline: &Deadline) {
        let finished_grader = self.grader.take_if(|(grader, _)| {
            deadline.repeat_until(&mut || grader.advance(ENTRIES_PER_DEADLINE_CHECK))
        });
        if let Some((grader, after_grading)) = finished_grader {
            let grading = grader.grading();
            let is_progress = grading.passed() && after_grading != AfterGrading::Watch;
            if let Some((lesson, position)) = self.current_lesson(session).filter(|_| is_progress) {
                let score = grading.score_value;
                let solution =
                    shared_fragment(session).ok().map(|fragment| KeptSolution { fragment, score });
                change_course_progress(session, |progress| {
                    let record = progress.work_on(&position.name);
                    // The teacher may have changed their challenge since the kept solution.
                    let is_better = |kept: &KeptSolution| {
                        kept.score < score && Grader::new(&lesson, &kept.fragment).is_ok()
                    };
                    record.solution = record.solution.take().filter(is_better).or(solution);
                    match position.section {
                        Section::Incident(_) => record.is_finished = true,
                        _ => record.is_challenge_solved = true,
                    }
                });
                protect_solutions(session);
            }
            self.grade = Some(Rc::new(Ok(grading)));
        }
    }

    /// Begins to grade the run so far, in the same way as `ringside grade` grades the run's link.
    fn begin_grading(&mut self, session: &mut Session, after_grading: AfterGrading) {
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        // The grader reads the lesson's name from the link's `lesson` parameter.
        let grader = session.run.timeline.link().map_err(ChallengeError::Link).and_then(|link| {
            let link = format!("{link}?lesson={}", position.encode());
            Grader::new(&lesson, &link).map_err(ChallengeError::Grade)
        });
        match grader {
            Ok(grader) => self.grader = Some((grader, after_grading)),
            Err(error) => self.grade = Some(Rc::new(Err(error))),
        }
    }
}
