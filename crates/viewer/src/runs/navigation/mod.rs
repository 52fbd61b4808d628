//! Navigation: opening other runs, sharing the current run, and telling stories.
//!
//! A *story* plays a scenario step by step, with captions. The *opening* (module `opening`) is the scripted write and
//! read that the app plays on a first visit. The guided tour uses the same scenario as the opening. Each run gets its
//! own entry in the browser's history.

pub(crate) mod lectures;
pub(crate) mod links;
pub(crate) mod other_cluster;
pub(crate) mod sharing;
pub(crate) mod stories;
mod way_back;

pub use crate::message::{RunMessage, StoryMessage};

use ringside_lab::model_checking::{Question, ShortestRun};
use ringside_lab::story::{Picture, opening};
use ringside_lab::{BuiltIn, Lab, LinkError, Scenario, ScenarioError};
use ringside_language::{text, translated};
use ringside_teaching::gallery::FOR_OPERATORS;

use super::url::{fragment, replace_url, save_url, try_reserve_url_write};
use crate::effect::{Effect, HistoryEffect};
use crate::environment::Deadline;
use crate::format;
use crate::message::{Direction, FeatureMessage, Message};
use crate::model::Feature;
use crate::session::{EntryKind, Playback, Replay, Run, SavedState, Session, UndoEntry};
use crate::state::former_run::ClusterSetting;
use crate::state::history::{HistoryEntry, Origin};
use crate::state::notice::Notice;
use crate::state::place::{ExampleStep, Step};
use crate::state::puzzle_address;
use crate::state::storage::StorageKey;
use crate::state::view::ViewKind;
use crate::state::view_params::ViewParams;
use crate::views::cases::spec::CaseMessage;
use crate::views::versions::spec::VersionsMessage;
use links::{follow_url, remove_name_from_address, start};
use other_cluster::restart_with;
use sharing::{copy_link, hand_in, hand_in_run};
use stories::{continue_preparing_story, handle_story, tell_story};

/// The feature that opens runs.
#[derive(Debug, Default)]
pub struct Navigation {
    /// The number of steps of the tour's open part that are to be taken at once.
    tour_goal: Option<usize>,
}

/// A message for [`Navigation`], which both opens runs and tells their stories.
#[derive(Debug)]
pub enum NavigationMessage {
    /// Opens another run.
    Run(RunMessage),
    /// Moves through a story.
    Story(StoryMessage),
}

impl FeatureMessage for NavigationMessage {
    fn from_message(message: Message) -> Option<Self> {
        match message {
            Message::Run(message) => Some(Self::Run(message)),
            Message::Story(message) => Some(Self::Story(message)),
            _ => None,
        }
    }
}

impl Feature for Navigation {
    type Message = NavigationMessage;

    fn handle(&mut self, session: &mut Session, message: NavigationMessage) {
        match message {
            NavigationMessage::Run(message) => {
                self.tour_goal = match message {
                    RunMessage::OpenTourStep { steps_done, .. } => Some(steps_done),
                    _ => None,
                };
                handle_run_message(session, message);
            }
            NavigationMessage::Story(message) => handle_story(session, message),
        }
    }

    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        continue_preparing_story(session, deadline);
        if let Some(goal) = self.tour_goal {
            let is_over = session.guide.tour_part().is_none()
                || session.guide.left_guide().is_some()
                || session.approach_step(goal);
            self.tour_goal.take_if(|_| is_over);
        }
    }

    fn is_busy(&self, _session: &Session) -> bool {
        self.tour_goal.is_some()
    }

    fn update(&mut self, session: &mut Session) {
        stories::prepare_to_resume(session);
    }
}

/// Returns the empty scenario that stands behind the course and the built-in puzzles.
fn puzzles_scenario() -> Scenario {
    Scenario { title: "Learn".to_owned(), ..Scenario::default() }
}

fn handle_run_message(session: &mut Session, message: RunMessage) {
    let is_playing = session.is_playing();
    let origin = session.run.origin;
    match message {
        RunMessage::Start(fragment) => {
            start(session, &fragment);
            remove_name_from_address(session);
        }
        RunMessage::UrlChanged { fragment, entry } => {
            follow_url(session, fragment, entry);
            remove_name_from_address(session);
        }
        RunMessage::AnchorFollowed => {
            session.tag_history_entry();
            session.url_state.mark_outdated();
            if let Some(address) =
                session.url_state.fragment.clone().filter(|_| session.lecture.is_some())
            {
                replace_url(session, address);
            }
        }
        RunMessage::OpenBuiltIn(built_in) => open_built_in(session, built_in),
        RunMessage::OpenScenario(scenario) => {
            open_with_undo(session, (*scenario).clone(), Origin::Own, is_playing);
        }
        RunMessage::SetSeed(seed) => {
            let scenario = Scenario { seed, ..(*session.run.scenario).clone() };
            open_with_undo(session, scenario, origin, is_playing);
        }
        RunMessage::SetVirtualNodes(choice) => {
            change_cluster(session, ClusterSetting::Tokens(choice));
        }
        RunMessage::SetWeight(node, weight) => {
            change_cluster(session, ClusterSetting::Weight(node, weight));
            // Only this picture shows what the size of a machine does.
            session.set_picture(Picture::Ranges);
        }
        RunMessage::SetNodeCount(count) => change_cluster(session, ClusterSetting::Nodes(count)),
        RunMessage::SetReplicas(count) => change_cluster(session, ClusterSetting::Replicas(count)),
        RunMessage::SetSloLimit(index, limit) => {
            if let Err(error) = set_slo_limit(session, index, limit) {
                session.refuse(error.to_string());
            }
        }
        RunMessage::ReplayOpening => {
            if open_with_undo(session, opening::scenario(), Origin::Own, false) {
                session.show_view(ViewKind::Ring);
                session.reset_form();
                session.begin_opening();
            }
        }
        RunMessage::OpenTour(part) | RunMessage::OpenTourStep { part, .. } => {
            open_tour(session, part);
        }
        RunMessage::OpenShortestRun(question, run) => show_shortest_run(session, question, &run),
        RunMessage::OpenPuzzle(address) => open_puzzle(session, address),
        RunMessage::Reset => reset_run_and_form(session),
        RunMessage::Undo(direction) => {
            if session.next_entry(direction).is_some_and(|entry| !entry.changes_lecture()) {
                let state = session.pass_entry(direction);
                return_to_left_run(session, &state, direction);
            }
        }
        RunMessage::BackToOwnRun => return_to_own_run(session),
        RunMessage::BackToGuide => way_back::return_to_guide(session),
        RunMessage::CutReplay => cut_replay(session),
        RunMessage::CopyLink => copy_link(session),
        RunMessage::ShareLink => sharing::share_link(session),
        RunMessage::CopySolution(fragment) => hand_in(session, Ok(fragment)),
        RunMessage::HandIn => hand_in_run(session),
        RunMessage::SetStudent(name) => session.save_in_browser(StorageKey::Student, &name),
    }
}

fn change_cluster(session: &mut Session, setting: ClusterSetting) {
    if let Err(error) = restart_with(session, setting) {
        session.refuse(error.to_string());
    }
}

/// Replays the run up to the present moment, measured against another limit.
pub(crate) fn set_slo_limit(
    session: &mut Session,
    index: usize,
    limit: f64,
) -> Result<(), ScenarioError> {
    let mut scenario = (*session.run.scenario).clone();
    scenario.set_slo_limit(index, limit);
    let lab = session.lab().restart_with_scenario(scenario)?;
    let replay = match session.playback {
        Playback::Replaying(replay) => Replay { skip_from: None, ..replay },
        _ => Replay {
            until: session.run.timeline.furthest(),
            position: Some(session.run.position()),
            then_play: session.is_playing(),
            skip_from: None,
        },
    };
    let layout = session.layout;
    let key = session.selection.key.clone();
    open_lab(session, lab, Origin::Own);
    session.layout = layout;
    session.selection.key = key;
    session.set_playback(Playback::Replaying(replay));
    Ok(())
}

/// Resets the run and the form. If the run is the opening or a lesson's challenge, it then stays paused until the
/// user acts. Any other run keeps playing if it was playing.
pub(crate) fn reset_run_and_form(session: &mut Session) {
    let is_playing = session.is_playing();
    let step = session.guide.place().map(|place| place.step);
    reopen_scenario(session, text!("The run was reset."));
    session.reset_form();
    if let Some(Step::Example(step)) = step {
        session.go_to_place(Step::Example(ExampleStep { line: 0, slide: None, ..step }).into());
    } else if opening::is_opening_scenario(&session.run.scenario) {
        session.advance_past_initial_write();
    } else if session.guide.challenge_start().is_some() {
        session.go_to_challenge_start();
    } else {
        session.set_playing(is_playing);
    }
}

/// Opens the run as far as its replay has come. The whole run keeps its entry in the browser's history.
fn cut_replay(session: &mut Session) {
    if !session.is_replaying_link() {
        return;
    }
    let mut run = Run { has_actions: false, ..session.run.clone() };
    let at = run.timeline.now();
    run.timeline.advance_to(at);
    let commands = run.timeline.lab().commands().to_vec();
    run.timeline.rewind_for(&commands, at);
    let view = ViewParams { place: None, operation: None, ..session.view_params() };
    open_run(session, run);
    session.apply_view(&view);
    let at = format::moment(at);
    session.notify(Notice::undoable(text!(
        "The replay has stopped at {at}. Undo returns to the whole run."
    )));
}

/// Opens the part of the tour with this index. Undo is offered on entering the tour, but not between its parts.
fn open_tour(session: &mut Session, part: usize) {
    session.layout.dialog = None;
    let was_opened = if session.guide.tour_part().is_some() {
        open_scenario(session, opening::scenario(), Origin::Own)
    } else {
        open_with_undo(session, opening::scenario(), Origin::Own, false)
    };
    if was_opened {
        begin_tour(session, part);
    }
}

/// Begins a part of the tour. The caller must have just opened `opening::scenario()`.
fn begin_tour(session: &mut Session, part: usize) {
    session.show_panel(None);
    session.speed = session.speed.with_automatic(true);
    session.reset_form();
    session.advance_past_initial_write();
    let view = session.guide.begin_tour(part);
    session.show_view(view);
}

/// Opens the puzzles in a new entry of the browser's history. The current run carries the text of a user's own
/// puzzle.
fn open_puzzle(session: &mut Session, address: String) {
    session.layout.dialog = None;
    let scenario = if address == puzzle_address::OWN {
        (*session.run.scenario).clone()
    } else {
        puzzles_scenario()
    };
    if open_scenario(session, scenario, Origin::Own) {
        session.guide.set_lesson(None);
        session.guide.begin_puzzle(Some(address));
        save_url(session);
    }
}

fn open_built_in(session: &mut Session, built_in: BuiltIn) {
    session.layout.dialog = None;
    match built_in.scenario() {
        Ok(scenario) => {
            if open_with_undo(session, scenario, Origin::BuiltIn(built_in.name), false) {
                session.reset_form();
                tell_story_or_play(session);
            }
        }
        Err(error) => session.refuse(error.to_string()),
    }
}

/// Begins a built-in scenario that was just opened, either by telling its story or by playing the run. The story is
/// told if the user has chosen the automatic pace.
fn tell_story_or_play(session: &mut Session) {
    if session.guide.chosen_speed(session.speed).is_automatic && session.guide.lesson().is_none() {
        tell_story(session);
    } else {
        if let Origin::BuiltIn(name) = session.run.origin
            && FOR_OPERATORS.contains(&name)
            && let Some(view) =
                BuiltIn::find(name).and_then(|built_in| built_in.story().ok()?.steps[0].look.view)
        {
            session.set_story_picture(view);
        }
        session.set_playing(!session.has_reduced_motion());
    }
}

/// Opens the shortest run in which model checking found the anomaly `question`, and tells that run's story.
pub(crate) fn show_shortest_run(session: &mut Session, question: Question, run: &ShortestRun) {
    let scenario = if session.guide.is_in_challenge() {
        let way_back = text!("Your settings allow this. Undo takes you back to your challenge.");
        run.scenario_ending_in(format!("{}. {way_back}", question.describe()), way_back)
    } else {
        run.scenario(question)
    };
    open_and_tell(session, scenario);
}

/// Opens a scenario in the Ring view, and tells its story.
pub(crate) fn open_and_tell(session: &mut Session, scenario: Result<Scenario, LinkError>) {
    match scenario {
        Ok(scenario) => {
            session.show_panel(None);
            session.show_view(ViewKind::Ring);
            if open_with_undo(session, scenario, Origin::Own, false) {
                tell_story(session);
            }
        }
        Err(error) => session.refuse(error.to_string()),
    }
}

/// Reopens the run's scenario, and shows `notice_text` with an Undo button. It does nothing if the run has not
/// begun.
fn reopen_scenario(session: &mut Session, notice_text: &str) {
    if session.run.has_begun() {
        let Ok(lab) = Lab::open((*session.run.scenario).clone()) else {
            unreachable!("the scenario has been opened before");
        };
        open_lab(session, lab, session.run.origin);
        session.notify(Notice::undoable(notice_text));
    }
}

/// Opens a scenario, and returns whether that succeeded. If the user loses any progress in the previous run, a
/// notice offers Undo.
pub(crate) fn open_with_undo(
    session: &mut Session,
    scenario: Scenario,
    origin: Origin,
    should_play: bool,
) -> bool {
    let notice = (session.run.has_begun() && !session.is_untouched_demo()).then(|| {
        let title = translated(&session.run.scenario.title);
        let at = format::moment(session.run.timeline.now());
        Notice::undoable(text!("You left “{title}” at {at}."))
    });
    if !open_scenario(session, scenario, origin) {
        return false;
    }
    session.set_playing(should_play);
    if let Some(notice) = notice {
        session.notify(notice);
    }
    true
}

/// Opens a scenario, paused, and returns whether that succeeded. If the scenario is invalid, a notice says why and
/// the current run stays.
pub(crate) fn open_scenario(session: &mut Session, scenario: Scenario, origin: Origin) -> bool {
    match Lab::open(scenario) {
        Ok(lab) => {
            open_lab(session, lab, origin);
            true
        }
        Err(error) => {
            session.refuse(error.to_string());
            false
        }
    }
}

/// Opens a run, paused, in a new entry of the browser's history.
pub(crate) fn open_lab(session: &mut Session, lab: Lab, origin: Origin) {
    open_run(session, Run::new(lab, origin));
}

fn open_run(session: &mut Session, run: Run) {
    if session.lecture.is_some() {
        return session.replace_run(run, None, UndoEntry::Record);
    }
    // Save the current run first, so that its history entry is up to date.
    save_url(session);
    let entry = session.next_history_entry(run.origin);
    switch_run(session, run, None, entry);
    match fragment(session) {
        // Browsers limit how often the URL may change, so `try_reserve_url_write` can refuse.
        Ok(fragment) if try_reserve_url_write(session) => {
            session.url_state.fragment = Some(fragment.clone());
            session.emit(Effect::History(HistoryEffect::Push(entry, fragment)));
        }
        _ => session.url_state.mark_outdated(),
    }
}

/// Shows the run of another history entry.
fn switch_run(session: &mut Session, run: Run, replay: Option<Replay>, entry: HistoryEntry) {
    let left = leave_entry(session, entry);
    session.undo.record(left, EntryKind::Run);
    session.replace_run(run, replay, UndoEntry::Record);
}

/// Goes on in another history entry, and returns the state in which the present one is left. A lecture belongs to its entry.
fn leave_entry(session: &mut Session, entry: HistoryEntry) -> SavedState {
    let state = session.leave_state();
    session.lecture = None;
    let left = std::mem::replace(&mut session.url_state.entry, entry);
    SavedState { left_entry: Some(left.run_id), ..state }
}

/// Shows a view as the user has left it, with her place in its guide and the way back from its case.
pub(crate) fn return_to_view(session: &mut Session, view: ViewParams) {
    if let Some(way_back) = &view.way_back {
        session.post(CaseMessage::Resume(way_back.clone()));
    }
    session.selection.way_back.clone_from(&view.way_back);
    if let Some(value) = &view.merge {
        session.post(VersionsMessage::ResumeMerge(
            Some(value.clone()).filter(|value| !value.is_empty()),
        ));
    }
    let is_opening = matches!(view.step(), Some(Step::Opening(_)));
    session.apply_view_params(view);
    if is_opening {
        restart_untouched_opening(session);
    }
    stories::prepare_to_resume(session);
}

/// Plays the opening from its start if the user has neither acted in it nor seen its first answer.
fn restart_untouched_opening(session: &mut Session) {
    session.complete_replay();
    if session.is_untouched_demo() && session.guide.is_before_first_answer(&session.run.timeline) {
        session.replace_run(Run::for_first_visit(), None, UndoEntry::Record);
        session.reset_form();
        session.show_ring_for_opening();
        session.begin_opening();
    }
}

/// Returns to the user's own run, for which the shown one stands in.
fn return_to_own_run(session: &mut Session) {
    let own_id = session.run.stands_in_for.as_ref().map(|own| own.id);
    let states = session.undo.entries(Direction::Undo).map(|entry| &entry.state);
    let own_state = states.into_iter().find(|state| Some(state.run_id) == own_id).cloned();
    if let Some(state) = own_state {
        let left = session.leave_state();
        session.undo.record(left, EntryKind::Run);
        return_to_left_run(session, &state, Direction::Undo);
    }
}

fn return_to_left_run(session: &mut Session, state: &SavedState, direction: Direction) {
    restore_state(session, state);
    if direction == Direction::Undo && !session.guide.is_in_puzzle() && !session.is_untouched_demo()
    {
        session.notify(Notice::info(text!("You are back in the run that you had left.")));
    }
}

/// Shows a saved state with its own run. It neither opens nor closes a lecture.
pub(crate) fn restore_state(session: &mut Session, state: &SavedState) {
    session.show_run_of(state);
    session.url_state.entry.origin = state.origin;
    session.form = state.form.clone();
    session.return_to_stop(state);
    return_to_view(session, ViewParams { lecture: None, ..state.view.clone() });
    // The URL is not updated while time runs, so it may hold an older state than the restored run. Save it now, or
    // a reload would lose the difference.
    save_url(session);
}
