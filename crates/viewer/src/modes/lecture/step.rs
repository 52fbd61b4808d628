//! The run of a recorded step: writing its address, reading it, and showing it.

use ringside_lab::timeline::Timeline;
use ringside_lab::{Command, Instant, Lab, LinkError, Person, Scenario};
use ringside_teaching::lecture::LectureStep;

use crate::runs::navigation::links::{FragmentError, Link};
use crate::runs::navigation::return_to_view;
use crate::session::{Run, SavedBranch, Session, UndoEntry};
use crate::state::history::Origin;
use crate::state::timeline_position::RunName;
use crate::state::view_params::{Position, ViewParams};

pub(super) struct StepRun {
    /// The run at its beginning, with the step's commands ahead of it.
    pub(super) start: Timeline,
    pub(super) position: Position,
    pub(super) view: ViewParams,
}

/// Records the run up to the present moment, and the view.
pub(super) fn record(session: &Session) -> Result<LectureStep, LinkError> {
    let address = view_at(session, session.run.position()).append_to(&session.lab().link_to_now()?);
    Ok(LectureStep::new(address, session.lab().digest().to_string()))
}

/// Returns the open view, the panel and the selection, for a step at this position.
pub(super) fn view_at(session: &Session, position: Position) -> ViewParams {
    let mut view = only_view(session.view_params());
    // A step has no story that would hide these.
    view.emphasis.hidden = session.selection.hidden_details();
    let panel = session.shown_panel().filter(|panel| !panel.is_form());
    ViewParams { position: Some(position), panel, ..view }
}

/// Changes the view in an address.
pub(super) fn change_view(address: &mut String, change: impl FnOnce(&mut ViewParams)) {
    let mut view = ViewParams::parse(address);
    change(&mut view);
    *address = view.append_to(address.split('?').next().unwrap_or_default());
}

/// Returns an address without what only its own step shows: its panel, its highlight and its notes.
pub(super) fn bare_run(address: &str) -> String {
    let mut address = address.to_owned();
    change_view(&mut address, |view| {
        view.panel = None;
        view.emphasis = view.emphasis.without_highlight();
    });
    address
}

/// Forgets the choices that an address leaves as they are, so that those of a detour reach no later step.
pub(super) fn forget_choices(session: &mut Session) {
    session.show_panel(None);
    session.layout.percentile = None;
    session.compare_with = None;
    session.selection.clear_nodes();
    session.form.person = Person::FIRST;
    session.form.chosen_coordinator = None;
}

/// Leaves out what belongs to one user or to a guide.
fn only_view(view: ViewParams) -> ViewParams {
    ViewParams {
        scenario: None,
        text: None,
        speed: None,
        place: None,
        way_back: None,
        // A merge would go on by itself. Its write is among the commands of a later step.
        merge: None,
        merge_request: None,
        puzzle: None,
        student: None,
        language: None,
        lecture: None,
        ..view
    }
}

/// Whether two scenarios show the same. A link leaves a scenario's story out.
pub(super) fn is_same_scenario(one: &Scenario, other: &Scenario) -> bool {
    one.title == other.title
        && one.slo == other.slo
        && one.request_slo == other.request_slo
        && one.has_same_run(other)
}

impl StepRun {
    pub(super) fn read(address: &str) -> Result<Self, FragmentError> {
        let Link { lab, moment, view, .. } = Link::read(address)?;
        let end = Position::end_of(moment.unwrap_or_default());
        Ok(Self {
            start: Timeline::new(lab),
            position: view.position.unwrap_or(end),
            view: only_view(view),
        })
    }

    /// Returns the address of this run just before its first command, or an empty text if it has none.
    pub(super) fn address_before_commands(&self) -> String {
        let Some((at, _)) = self.commands().first() else { return String::new() };
        let mut lab = Lab::open_valid(self.start.lab().scenario().clone())
            .expect("the scenario has been opened before");
        lab.advance_to(*at);
        lab.link_to_now().unwrap_or_default()
    }

    pub(super) fn commands(&self) -> &[(Instant, Command)] {
        self.start.commands()
    }

    pub(super) fn has_scenario(&self, scenario: &Scenario) -> bool {
        is_same_scenario(self.start.lab().scenario(), scenario)
    }

    /// Whether this step is not earlier than another of the same scenario, and only adds commands from that moment on.
    pub(super) fn continues(&self, other: &Self) -> bool {
        let added = self.commands().strip_prefix(other.commands());
        self.has_scenario(other.start.lab().scenario())
            && self.position.at >= other.position.at
            && added.is_some_and(|added| added.iter().all(|(at, _)| *at >= other.position.at))
    }

    /// Whether the shown run is this step's, at any moment.
    pub(super) fn is_shown(&self, session: &Session) -> bool {
        self.has_scenario(&session.run.scenario)
            && [session.run.timeline.commands(), session.lab().commands()]
                .contains(&self.commands())
            && session.guide.place().is_none()
            && !session.guide.is_in_puzzle()
    }

    /// Whether the shown run, which must be this step's, ends exactly at the step.
    pub(super) fn is_reached(&self, session: &Session) -> bool {
        session.run.position() == self.position
            && session.run.timeline.commands() == self.commands()
            && !session.run.timeline.is_in_the_past()
    }

    /// Shows the step. What the shown run has in common with it is not replayed.
    pub(super) fn open(&self, session: &mut Session) {
        self.open_from(session, None);
    }

    /// Like [`Self::open`], but continues from a run that was `left` earlier, if that has more in common with the step.
    pub(super) fn open_from(&self, session: &mut Session, left: Option<&Timeline>) {
        let mut run = Run::new(self.start.lab().clone(), Origin::Link);
        let known = left.into_iter().chain([&session.run.timeline]);
        let known = known.filter(|timeline| self.has_scenario(timeline.lab().scenario()));
        if let Some(best) =
            known.max_by_key(|timeline| timeline.shared_until(self.commands(), self.position.at))
        {
            run.timeline = best.clone();
        }
        let position = self.position;
        let commands = self.commands().into();
        let branch =
            SavedBranch { name: RunName::FIRST, commands, furthest: position.at, position };
        let replay = branch.restore(&mut run.timeline);
        session.replace_run(run, replay, UndoEntry::Omit);
        forget_choices(session);
        return_to_view(session, self.view.clone());
    }

    /// Pauses a run that has played to this step. Its motions go on.
    pub(super) fn arrive(&self, session: &mut Session) {
        session.set_playing(false);
        session.process_due_events();
        if !self.is_reached(session) {
            return self.open(session);
        }
        if let Some(key) = self.view.key.clone().filter(|key| *key != session.selection.key) {
            session.pick_key(key);
        }
        session.selection.operation = None;
        return_to_view(session, self.view.clone());
    }

    /// Returns to the step's picture, which a request or another key may have left.
    pub(super) fn show_picture(&self, session: &mut Session) {
        session.set_picture(self.view.picture.unwrap_or_default());
    }
}
