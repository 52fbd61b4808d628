//! What the student does in an incident: they let time pass, act, name the cause, and open the review.

use std::rc::Rc;

use ringside_lab::scenario::Event;
use ringside_lab::story::Picture;
use ringside_lab::{Command, Duration, Instant, Lab};
use ringside_language::text;
use ringside_teaching::lesson::{Challenge, Guess, Harm, HarmReplay, REVIEW_SUFFIX};

use super::{AfterGrading, ENTRIES_PER_DEADLINE_CHECK, Lessons};
use crate::environment::Deadline;
use crate::message::{IncidentMessage, TimeMessage};
use crate::runs::navigation::open_lab;
use crate::session::{Playback, Session};
use crate::state::history::Origin;
use crate::state::layout::ReviewPage;
use crate::state::lesson::Section;
use crate::state::notice::Notice;
use crate::state::storage::StorageKey;
use crate::state::view::ViewKind;

/// The time that passes at one click.
const STRETCH: Duration = Duration::from_secs(10);

/// How long before the fault the replay on the ring begins.
const LEAD_IN: Duration = Duration::from_secs(1);

/// What is known of an incident beside its run.
#[derive(Clone, Debug, Default)]
pub(crate) struct IncidentRecord {
    /// The diagnoses that the student has made in this tab.
    pub(crate) guesses: Vec<(Instant, Guess)>,
    /// The run at the moment at which the student took over.
    pub(crate) at_takeover: Option<Rc<Lab>>,
    /// For the review, the harm so far at each second: in the student's run, had they done nothing, with the
    /// tempting fix, and with the sound one.
    pub(crate) harm: Option<Rc<[Vec<Harm>]>>,
}

/// The replays that fill in an [`IncidentRecord`], a slice at a time.
#[derive(Default)]
pub(super) struct IncidentReplays {
    pub(super) record: IncidentRecord,
    to_takeover: Option<(Lab, Instant)>,
    harm: Vec<HarmReplay>,
}

impl IncidentReplays {
    /// Starts the replays that are missing.
    pub(super) fn update(&mut self, session: &Session, challenge: &Challenge, is_graded: bool) {
        let Some(diagnosis) = &challenge.diagnosis else { return };
        let lab = session.lab();
        if self.record.at_takeover.is_none() && self.to_takeover.is_none() {
            self.record.guesses = stored_guesses(session);
            let untouched =
                Lab::open(lab.scenario().clone()).expect("the scenario has been opened before");
            self.to_takeover = Some((untouched, Instant::ZERO + challenge.begins_at));
        }
        if !is_graded {
            self.record.harm = None;
            self.harm.clear();
        } else if self.record.harm.is_none() && self.harm.is_empty() {
            self.harm.push(HarmReplay::new(lab.at_start(), challenge));
            // An invalid fix gets no line, and so the later ones do not. `lesson check` tells its author.
            let fixes: [&[Event]; 3] = [&[], &diagnosis.tempting, &challenge.solution];
            self.harm.extend(fixes.iter().map_while(|fix| HarmReplay::of_fix(challenge, fix).ok()));
        }
    }

    pub(super) const fn is_busy(&self) -> bool {
        self.to_takeover.is_some() || !self.harm.is_empty()
    }

    pub(super) fn work(&mut self, deadline: &Deadline) {
        let arrived = self.to_takeover.take_if(|(lab, until)| {
            deadline.repeat_until(&mut || lab.advance(*until, ENTRIES_PER_DEADLINE_CHECK))
        });
        if let Some((lab, _)) = arrived {
            self.record.at_takeover = Some(Rc::new(lab));
        }
        let replays = &mut self.harm;
        if !replays.is_empty()
            && deadline.repeat_until(&mut || {
                replays.iter_mut().all(|replay| replay.advance(ENTRIES_PER_DEADLINE_CHECK))
            })
        {
            self.record.harm = Some(replays.drain(..).map(|replay| replay.seconds).collect());
        }
    }
}

fn store_guesses(session: &mut Session, guesses: &[(Instant, Guess)]) {
    let word = |(at, guess): &(Instant, Guess)| format!("{}~{}", at.as_us(), guess.encode());
    let words = guesses.iter().map(word).collect::<Vec<_>>().join(" ");
    let storage = &session.environment.storage;
    let stored =
        storage.with_line(StorageKey::Diagnoses, &session.run.id.to_string(), Some(&words));
    session.save_in_browser(StorageKey::Diagnoses, &stored);
}

fn stored_guesses(session: &Session) -> Vec<(Instant, Guess)> {
    let read = |word: &str| {
        let (at_us, guess) = word.split_once('~')?;
        Some((Instant::from_us(at_us.parse().ok()?), Guess::decode(guess)?))
    };
    let words =
        session.environment.storage.line(StorageKey::Diagnoses, &session.run.id.to_string());
    words.unwrap_or_default().split(' ').filter_map(read).collect()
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
        let Some((_, diagnosis)) = lesson.incident() else { return };
        let is_over =
            self.grade.is_some() || self.grader.is_some() || self.pending_grading.is_some();
        match message {
            IncidentMessage::Diagnose(guess) if !is_over => {
                if position.guess() != Some(guess) {
                    self.replays.record.guesses.push((session.lab().now(), guess));
                    store_guesses(session, &self.replays.record.guesses);
                }
                session
                    .guide
                    .set_lesson(Some(position.at(Section::Incident(guess.encode().into()))));
            }
            IncidentMessage::Review if !is_over => {
                self.grade_challenge(session, AfterGrading::ShowGrade);
                let place = position.guess().map_or_default(Guess::encode) + REVIEW_SUFFIX;
                session.guide.set_lesson(Some(position.at(Section::Incident(place.into()))));
                session.layout.choose_for_its_view(Picture::OverTime);
                session.layout.review_page = ReviewPage::Evidence;
            }
            IncidentMessage::ReplayOnRing if self.grade.is_some() => {
                let lab = session.lab().clone();
                open_lab(session, lab, Origin::Own);
                self.go_to(session, None);
                session.notify(Notice::undoable(text!("You left the incident.")));
                session.show_view(ViewKind::Ring);
                let before_fault = diagnosis.at.as_us().saturating_sub(LEAD_IN.as_us());
                session.post(TimeMessage::ToMoment(Instant::from_us(before_fault)));
            }
            _ => {}
        }
    }
}
