//! What the student does in an incident: she lets time pass, acts, names the cause, and opens the review.

use std::rc::Rc;

use ringside_lab::{Command, Duration, Instant, Interest, Lab};
use ringside_language::text;
use ringside_teaching::lesson::{Challenge, Guess, Harm};

use super::{AfterGrading, Lessons};
use crate::features::navigation::open_lab;
use crate::message::{IncidentMessage, TimeMessage};
use crate::session::{Playback, Session};
use crate::state::history::Origin;
use crate::state::layout::StalenessChart;
use crate::state::lesson::{LessonPosition, Section};
use crate::state::notice::Notice;
use crate::state::view::ViewKind;

/// The time that passes at one click.
const STRETCH: Duration = Duration::from_secs(10);

/// What replays of an incident have found.
#[derive(Clone, Debug, Default)]
pub(crate) struct IncidentReplays {
    /// The student's guess, with the evidence against it.
    pub(crate) refutation: Option<(Guess, String)>,
    /// For the review, the harm so far at each second: in her run, and had she done nothing.
    pub(crate) harm: Option<Rc<[Vec<Harm>; 2]>>,
}

impl IncidentReplays {
    /// Makes the replays that are missing.
    pub(super) fn update(
        &mut self,
        lab: &Lab,
        challenge: &Challenge,
        position: &LessonPosition,
        is_graded: bool,
    ) {
        let Some(diagnosis) = &challenge.diagnosis else { return };
        let untouched =
            || Lab::open(lab.scenario().clone()).expect("the scenario has been opened before");
        let wrong_guess = position.guess().filter(|guess| !diagnosis.confirms(*guess));
        if wrong_guess != self.refutation.as_ref().map(|(guess, _)| *guess) {
            self.refutation = wrong_guess.map(|guess| {
                let mut at_start = untouched();
                at_start.advance_to(Instant::ZERO + challenge.begins_at);
                (guess, guess.refute(&at_start))
            });
        }
        if is_graded != self.harm.is_some() {
            self.harm = is_graded.then(|| {
                Rc::new(
                    [lab.at_start(), untouched()].map(|run| harm_by_second(run, challenge.ends_at)),
                )
            });
        }
    }
}

fn harm_by_second(lab: Lab, length: Duration) -> Vec<Harm> {
    let mut lab = lab.for_interest(Interest::Operations);
    let harm = |second| {
        lab.advance_to(Instant::ZERO + Duration::from_secs(second).min(length));
        Harm::of(&lab)
    };
    (0..=length.as_us().div_ceil(1_000_000)).map(harm).collect()
}

/// Executes a command, or lets a stretch of time pass for `None`. A request gets just the time for its answer.
pub(super) fn take_turn(session: &mut Session, command: Option<Command>) {
    let (Some(challenge), Some(end)) = (session.guide.challenge(), session.guide.time_limit())
    else {
        return;
    };
    if !session.playback.is_paused() || session.is_time_up() {
        return;
    }
    let Some(command) = command else {
        return session.run.timeline.advance_to((session.lab().now() + STRETCH).min(end));
    };
    if !challenge.allows_settings(&command, &session.run.scenario) {
        return session.refuse(text!("This setting cannot be changed here."));
    }
    if let Ok(Some(request)) = session.execute_user_command(command) {
        let timeline = &mut session.run.timeline;
        while timeline.lab().is_under_way(request) && timeline.now() < end {
            timeline.advance_to((timeline.now() + Duration::from_ms(5)).min(end));
        }
    }
    session.set_playback(Playback::Paused);
}

impl Lessons {
    pub(super) fn handle_incident(&mut self, session: &mut Session, message: IncidentMessage) {
        let Some((lesson, position)) = self.current_lesson(session) else { return };
        let Some((challenge, _)) = lesson.incident() else { return };
        let is_over =
            self.grade.is_some() || self.grader.is_some() || self.pending_grading.is_some();
        match message {
            IncidentMessage::Diagnose(guess) if !is_over => session
                .guide
                .set_lesson(Some(position.at(Section::Incident(guess.encode().into())))),
            IncidentMessage::Review if !is_over => {
                session.layout.staleness_chart = StalenessChart::OverTime;
                self.grade_challenge(session, AfterGrading::ShowGrade);
            }
            IncidentMessage::ReplayOnRing if self.grade.is_some() => {
                let lab = session.lab().clone();
                open_lab(session, lab, Origin::Own);
                self.go_to(session, None);
                session.notify(Notice::undoable(text!("You left the incident.")));
                session.show_view(ViewKind::Ring);
                session.post(TimeMessage::ToMoment(Instant::ZERO + challenge.begins_at));
            }
            _ => {}
        }
    }
}
