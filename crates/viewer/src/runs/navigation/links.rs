//! Opening the run that a URL describes.

use ringside_lab::story::opening::{self, OpeningStage};
use ringside_lab::{BUILT_IN, BuiltIn, Instant, Lab, LinkError, ScenarioError, clean_link};
use ringside_language::text;
use thiserror::Error;

use super::sharing::with_student;
use super::{
    begin_tour, leave_entry, restore_state, return_to_view, switch_run, tell_story_or_play,
};
use crate::effect::{Effect, HistoryEffect};
use crate::message::{Direction, LessonMessage};
use crate::runs::tab_copy::{restore_page, restore_run};
use crate::session::{Replay, Run, Session, UndoEntry};
use crate::state::history::{HistoryEntry, Origin};
use crate::state::language::Language;
use crate::state::notice::Notice;
use crate::state::place::{ExampleStep, Step, TourStep};
use crate::state::view_params::ViewParams;
use crate::views::cases::spec::CaseMessage;

/// The reason why a URL's fragment opens no run. Its text completes a sentence for the user.
#[derive(Debug, Error)]
pub(crate) enum FragmentError {
    #[error(transparent)]
    Link(#[from] LinkError),
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
    #[error("{}", text!("there is no built-in scenario “{name}”"))]
    UnknownScenario { name: String },
}

/// The run and the view that a URL's fragment describes.
pub(crate) struct Link {
    /// The run at its beginning.
    pub(crate) lab: Lab,
    pub(super) origin: Origin,
    /// The moment up to which the run was played, or `None` if the fragment only names a scenario.
    pub(crate) moment: Option<Instant>,
    pub(crate) view: ViewParams,
}

impl Link {
    /// Reads a fragment, which may have been passed on by mail or chat.
    pub(crate) fn read(fragment: &str) -> Result<Self, FragmentError> {
        let link = clean_link(fragment);
        let mut view = ViewParams::parse(&link);
        if !link.starts_with('?') || view == ViewParams::default() {
            let (lab, moment) = Lab::open_link(&link)?;
            // A link from the command line has no view. If it carries a typed example, that opens at its end.
            if view.picture.is_none() && lab.scenario().example.is_some() {
                view.place.get_or_insert(Step::Example(ExampleStep::at_line(u32::MAX)).into());
            }
            return Ok(Self { lab, origin: Origin::Link, moment: Some(moment), view });
        }
        if view.puzzle.is_some() {
            let lab = Lab::open(super::puzzles_scenario())?;
            return Ok(Self { lab, origin: Origin::Own, moment: None, view });
        }
        let is_lecture = view.lecture.is_some() && view.scenario.is_none();
        if view.text.is_some()
            || is_lecture
            || matches!(view.step(), Some(Step::Opening(_) | Step::Tour(_) | Step::Example(_)))
        {
            let lab = Lab::open(opening::scenario())?;
            return Ok(Self { lab, origin: Origin::Own, moment: None, view });
        }
        let name = view.scenario.as_deref().unwrap_or(BUILT_IN[0].name);
        let Some(built_in) = BuiltIn::find(name) else {
            return Err(FragmentError::UnknownScenario { name: name.to_owned() });
        };
        let lab = built_in.scenario().and_then(Lab::open)?;
        let moment = view.position.map(|position| position.at);
        Ok(Self { lab, origin: Origin::BuiltIn(built_in.name), moment, view })
    }

    pub(super) fn replay(&self) -> Option<Replay> {
        self.moment.map(|until| Replay {
            until,
            position: self.view.position,
            then_play: false,
            skip_from: None,
        })
    }
}

/// Opens the first run, in place of the run of a first visit.
pub(super) fn start(session: &mut Session, fragment: &str) {
    let mut link = match Link::read(fragment) {
        Ok(link) => link,
        Err(error) => {
            let text = text!("Sorry, {error}. The default scenario was opened instead.");
            session.show_ring_for_opening();
            return session.notify(Notice::damaged(text));
        }
    };
    // The runs of a lecture share one entry.
    let origin = session
        .environment
        .entry
        .filter(|_| link.view.lecture.is_none())
        .map_or(link.origin, |entry| entry.origin);
    session.url_state.entry.origin = origin;
    link.view.student = session.environment.watched_student.take().or(link.view.student);
    session.tag_history_entry();
    let replay = link.replay();
    session.replace_run(Run::new(link.lab, origin), replay, UndoEntry::Omit);
    restore_page(session);
    show_linked_view(session, link.view, replay.is_some());
    // After a reload, the run comes from the tab's storage, and the URL may be older.
    if session.url_state.fragment.as_deref() == Some(fragment) {
        session.mark_url_saved();
    }
    session.report_startup_problems();
}

/// Removes a student's name from the address, which the browser would keep in its history.
pub(super) fn remove_name_from_address(session: &mut Session) {
    let Some(fragment) = session.url_state.fragment.as_deref().map(clean_link) else { return };
    let unsigned = with_student(&fragment, None);
    if unsigned != fragment {
        session.url_state.fragment = Some(unsigned.clone());
        session.emit(Effect::History(HistoryEffect::Replace(session.url_state.entry, unsigned)));
    }
}

/// Shows the view of a link whose run was just opened. A run stands at its moment, and a scenario begins.
pub(super) fn show_linked_view(session: &mut Session, mut view: ViewParams, has_run: bool) {
    let is_covered = view.text.is_some()
        || view.puzzle.is_some()
        || (view.lecture.is_some() && view.place.is_none());
    let has_scenario = view.scenario.is_some();
    if !has_run
        && matches!(view.step(), Some(Step::Opening(_) | Step::Tour(TourStep { part: None, .. })))
    {
        // Without their run, the opening and the first five minutes begin again.
        view.place = Some(Step::Opening(OpeningStage::default()).into());
    }
    let step = view.step().cloned();
    return_to_view(session, view);
    match step {
        _ if has_run || is_covered => {}
        Some(Step::Tour(TourStep { part: Some(part), .. })) => begin_tour(session, part),
        Some(Step::Lesson(lesson)) if lesson.story.is_some() => {}
        Some(Step::Lesson(_)) if !has_scenario => session.post(LessonMessage::ShowOwnRun),
        Some(Step::Lesson(_)) | None => tell_story_or_play(session),
        Some(_) => {}
    }
}

/// Shows what the URL says after the user has entered a link, or has gone back or forward.
pub(super) fn follow_url(
    session: &mut Session,
    fragment: Option<String>,
    marked: Option<HistoryEntry>,
) {
    session.url_state.is_navigation_pending = false;
    session.url_state.fragment.clone_from(&fragment);
    if let Some(entry) = marked {
        if entry.run_id == session.url_state.entry.run_id {
            if session.url_state.run_with_case_entry.take().is_some() {
                session.post(CaseMessage::Back);
                session.url_state.mark_outdated();
            }
            return;
        }
        if return_to_entry(session, entry) {
            return;
        }
    } else if let Some(language) = fragment.as_deref().and_then(Language::from_url)
        && language != session.environment.language
    {
        return session.emit(Effect::Reload);
    }
    // As after a reload, the tab's copy of a run is newer than its URL.
    let copy = marked.and_then(|entry| session.environment.storage.fragment_of(entry));
    let Some(fragment) = copy.map(str::to_owned).or(fragment) else {
        let entry = marked.unwrap_or_else(|| session.next_history_entry(Origin::Own));
        switch_run(session, Run::for_first_visit(), None, entry);
        session.tag_history_entry();
        session.show_ring_for_opening();
        return session.begin_opening();
    };
    match Link::read(&fragment) {
        Ok(link) => {
            let entry = marked.unwrap_or_else(|| session.next_history_entry(link.origin));
            let replay = link.replay();
            switch_run(session, Run::new(link.lab, entry.origin), replay, entry);
            session.tag_history_entry();
            restore_run(session);
            show_linked_view(session, link.view, replay.is_some());
        }
        Err(error) => {
            session.tag_history_entry();
            let text = text!("Sorry, {error}. The current run is unchanged.");
            session.notify(Notice::damaged(text));
        }
    }
}

/// Lets Back act as Undo, and Forward as Redo, if the undo stack has the state in which the entry was left. Returns whether
/// it has.
fn return_to_entry(session: &mut Session, entry: HistoryEntry) -> bool {
    session.undo.forget_lecture_changes(session.run.id);
    let found = [Direction::Undo, Direction::Redo].into_iter().find_map(|direction| {
        let mut states = session.undo.entries(direction).map(|entry| &entry.state);
        Some((direction, states.position(|state| state.left_entry == Some(entry.run_id))?))
    });
    let Some((direction, index)) = found else { return false };
    let left = leave_entry(session, entry);
    let state = session.undo.travel(direction, index + 1, left);
    session.lecture.clone_from(&state.view.lecture);
    restore_state(session, &state);
    true
}
