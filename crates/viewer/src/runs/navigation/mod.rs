//! Navigation: the feature that receives the messages about runs and stories, and passes each to the file of its subject.
//!
//! A *story* plays a scenario step by step, with captions. The *opening* (module `opening`) is the scripted write and
//! read that the app plays on a first visit. The guided tour uses the same scenario as the opening.

mod guided_runs;
pub(crate) mod lectures;
pub(crate) mod links;
pub(crate) mod other_cluster;
mod returning;
pub(crate) mod sharing;
pub(crate) mod stories;
mod switching;
mod way_back;

pub use crate::message::{RunMessage, StoryMessage};
pub(crate) use guided_runs::{open_and_tell, show_shortest_run};
pub(crate) use returning::{restore_state, return_to_view};
pub(crate) use switching::{open_lab, open_scenario, open_with_undo};

use ringside_lab::story::{Picture, opening};
use ringside_lab::{Scenario, ScenarioError};
use ringside_language::text;

use super::url::replace_url;
use crate::environment::Deadline;
use crate::format;
use crate::message::{FeatureMessage, Message};
use crate::model::Feature;
use crate::session::{Playback, Replay, Run, Session};
use crate::state::former_run::ClusterSetting;
use crate::state::history::Origin;
use crate::state::notice::Notice;
use crate::state::place::{ExampleStep, Step};
use crate::state::storage::StorageKey;
use crate::state::view::ViewKind;
use crate::state::view_params::ViewParams;
use guided_runs::{
    begin_tour, open_built_in, open_puzzle, open_tour, puzzles_scenario, tell_story_or_play,
};
use links::{follow_url, remove_name_from_address, start};
use other_cluster::restart_with;
use returning::{return_to_left_run, return_to_own_run};
use sharing::{copy_link, hand_in, hand_in_run};
use stories::{continue_preparing_story, handle_story};
use switching::{leave_entry, open_run, reopen_scenario, switch_run};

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
