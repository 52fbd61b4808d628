//! Navigation: opening other runs, sharing the current run, and telling stories.
//!
//! A *story* plays a scenario step by step, with captions. The *opening* (module `opening`) is the scripted write and
//! read that the app plays on a first visit. The guided tour uses the same scenario as the opening. Each run gets its
//! own entry in the browser's history.

mod links;
mod other_ring;
mod sharing;
mod stories;

pub use crate::message::{RunMessage, StoryMessage};

use ringside_lab::model_checking::{Question, ShortestRun};
use ringside_lab::story::opening;
use ringside_lab::{BuiltIn, Lab, LinkError, Scenario};
use ringside_language::{text, translated};

use crate::effect::{Effect, HistoryEffect};
use crate::environment::Deadline;
use crate::features::Feature;
use crate::format;
use crate::message::{FeatureMessage, Message};
use crate::session::{PreviousRun, Replay, Run, Session};
use crate::state::history::{HistoryEntry, Origin};
use crate::state::notice::Notice;
use crate::state::puzzle_address;
use crate::state::view::ViewKind;

/// The feature that opens runs.
#[derive(Debug, Default)]
pub struct Navigation;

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
            NavigationMessage::Run(message) => session.handle_run_message(message),
            NavigationMessage::Story(message) => session.handle_story(message),
        }
    }

    fn work(&mut self, session: &mut Session, deadline: &Deadline) {
        session.continue_preparing_story(deadline);
    }
}

/// Returns the empty scenario that stands behind the course and the built-in puzzles.
fn puzzles_scenario() -> Scenario {
    Scenario { title: "Learn".to_owned(), ..Scenario::default() }
}

impl Session {
    fn handle_run_message(&mut self, message: RunMessage) {
        let is_playing = self.is_playing();
        let origin = self.run.origin;
        match message {
            RunMessage::Start(fragment) => self.start(&fragment),
            RunMessage::UrlChanged { fragment, entry } => self.follow_url(fragment, entry),
            RunMessage::AnchorFollowed => {
                self.tag_history_entry();
                self.url_state.mark_outdated();
            }
            RunMessage::OpenBuiltIn(built_in) => self.open_built_in(built_in),
            RunMessage::OpenScenario(scenario) => {
                self.open_with_undo((*scenario).clone(), Origin::Own, is_playing);
            }
            RunMessage::SetSeed(seed) => {
                let scenario = Scenario { seed, ..(*self.run.scenario).clone() };
                self.open_with_undo(scenario, origin, is_playing);
            }
            RunMessage::SetVirtualNodes(is_on) => self.set_virtual_nodes(is_on),
            RunMessage::SetNodeCount(count) => self.set_node_count(count),
            RunMessage::ReplayOpening => {
                if self.open_with_undo(opening::scenario(), Origin::Own, false) {
                    self.show_view(ViewKind::Ring);
                    self.reset_form();
                    self.begin_opening();
                }
            }
            RunMessage::OpenTour(part) => self.open_tour(part),
            RunMessage::OpenShortestRun(question, run) => self.show_shortest_run(question, &run),
            RunMessage::OpenPuzzle(address) => self.open_puzzle(address),
            RunMessage::Reset => self.reset_run_and_form(),
            RunMessage::Undo => self.return_to_previous_run(),
            RunMessage::CopyLink => self.copy_link(),
        }
    }

    /// Resets the run and the form. If the run is the opening or a lesson's challenge, it then stays paused until the
    /// user acts. Any other run keeps playing if it was playing.
    fn reset_run_and_form(&mut self) {
        let is_playing = self.is_playing();
        self.reopen_scenario(text!("The run was reset."));
        self.reset_form();
        if opening::is_opening_scenario(&self.run.scenario) {
            self.advance_past_initial_write();
        } else if self.guide.challenge_start().is_some() {
            self.go_to_challenge_start();
        } else {
            self.set_playing(is_playing);
        }
    }

    /// Opens the part of the tour with this index. Undo is offered on entering the tour, but not between its parts.
    fn open_tour(&mut self, part: usize) {
        self.layout.dialog = None;
        let was_opened = if self.guide.tour().is_some() {
            self.open_scenario(opening::scenario(), Origin::Own)
        } else {
            self.open_with_undo(opening::scenario(), Origin::Own, false)
        };
        if was_opened {
            self.begin_tour(part);
        }
    }

    /// Begins a part of the tour. The caller must have just opened `opening::scenario()`.
    fn begin_tour(&mut self, part: usize) {
        self.show_panel(None);
        self.show_view(ViewKind::Ring);
        self.speed = self.speed.with_automatic(true);
        self.reset_form();
        self.advance_past_initial_write();
        self.guide.begin_tour(part);
    }

    /// Opens the puzzles in a new entry of the browser's history. The current run carries the text of a user's own
    /// puzzle.
    fn open_puzzle(&mut self, address: String) {
        self.layout.dialog = None;
        let scenario = if address == puzzle_address::OWN {
            (*self.run.scenario).clone()
        } else {
            puzzles_scenario()
        };
        if self.open_scenario(scenario, Origin::Own) {
            self.guide.set_lesson(None);
            self.guide.begin_puzzle(Some(address));
            self.save_url();
        }
    }

    fn open_built_in(&mut self, built_in: BuiltIn) {
        self.layout.dialog = None;
        match built_in.scenario() {
            Ok(scenario) => {
                if self.open_with_undo(scenario, Origin::BuiltIn(built_in.name), false) {
                    self.reset_form();
                    self.tell_story_or_play();
                }
            }
            Err(error) => self.refuse(error.to_string()),
        }
    }

    /// Begins a built-in scenario that was just opened, either by telling its story or by playing the run. The story is
    /// told if the user has chosen the automatic pace.
    fn tell_story_or_play(&mut self) {
        if self.guide.chosen_speed(self.speed).is_automatic && self.guide.lesson().is_none() {
            self.tell_story();
        } else {
            self.set_playing(!self.environment.reduced_motion);
        }
    }

    /// Opens the shortest run in which model checking found the anomaly `question`, and tells that run's story.
    pub(crate) fn show_shortest_run(&mut self, question: Question, run: &ShortestRun) {
        self.open_and_tell(run.scenario(question));
    }

    /// Opens a scenario in the Ring view, and tells its story.
    pub(crate) fn open_and_tell(&mut self, scenario: Result<Scenario, LinkError>) {
        match scenario {
            Ok(scenario) => {
                self.show_panel(None);
                self.show_view(ViewKind::Ring);
                if self.open_with_undo(scenario, Origin::Own, false) {
                    self.tell_story();
                }
            }
            Err(error) => self.refuse(error.to_string()),
        }
    }

    /// Reopens the run's scenario, and shows `notice_text` with an Undo button. It does nothing if the run has not
    /// begun.
    fn reopen_scenario(&mut self, notice_text: &str) {
        self.complete_seek();
        if self.run.has_begun() {
            let Ok(lab) = Lab::open((*self.run.scenario).clone()) else {
                unreachable!("the scenario has been opened before");
            };
            self.open_lab(lab, self.run.origin);
            self.notify(Notice::undoable(notice_text));
        }
    }

    /// Opens a scenario, and returns whether that succeeded. If the user loses any progress in the previous run, a
    /// notice offers Undo.
    pub(crate) fn open_with_undo(
        &mut self,
        scenario: Scenario,
        origin: Origin,
        should_play: bool,
    ) -> bool {
        self.complete_seek();
        let notice = (self.run.has_begun() && !self.is_untouched_demo()).then(|| {
            let title = translated(&self.run.scenario.title);
            let at = format::moment(self.run.timeline.now());
            Notice::undoable(text!("You left \u{201c}{title}\u{201d} at {at}."))
        });
        if !self.open_scenario(scenario, origin) {
            return false;
        }
        self.set_playing(should_play);
        if let Some(notice) = notice {
            self.notify(notice);
        }
        true
    }

    /// Opens a scenario, paused, and returns whether that succeeded. If the scenario is invalid, a notice says why and
    /// the current run stays.
    pub(crate) fn open_scenario(&mut self, scenario: Scenario, origin: Origin) -> bool {
        match Lab::open(scenario) {
            Ok(lab) => {
                self.open_lab(lab, origin);
                true
            }
            Err(error) => {
                self.refuse(error.to_string());
                false
            }
        }
    }

    /// Opens a run, paused, in a new entry of the browser's history.
    pub(crate) fn open_lab(&mut self, lab: Lab, origin: Origin) {
        self.complete_seek();
        // Save the current run first, so that its history entry is up to date.
        self.save_url();
        let entry = self.next_history_entry(origin);
        self.switch_run(Run::new(lab, origin), None, entry);
        if let Some(previous) = &mut self.url_state.previous {
            previous.is_undoable = true;
        }
        match self.fragment() {
            // Browsers limit how often the URL may change, so `try_reserve_url_write` can refuse.
            Ok(fragment) if self.try_reserve_url_write() => {
                self.url_state.fragment = Some(fragment.clone());
                self.emit(Effect::History(HistoryEffect::Push(entry, fragment)));
            }
            _ => self.url_state.on_write_refused(),
        }
    }

    /// Shows the run of another history entry, and remembers the previous run.
    fn switch_run(&mut self, run: Run, replay: Option<Replay>, entry: HistoryEntry) {
        self.complete_seek();
        let view_params = self.view_params();
        let (previous_run, previous_replay) = self.replace_run(run, replay);
        let previous_entry = std::mem::replace(&mut self.url_state.entry, entry);
        self.url_state.previous = Some(Box::new(PreviousRun {
            entry: previous_entry,
            run: previous_run,
            replay: previous_replay,
            view_params,
            is_reachable_by_back: true,
            is_undoable: false,
        }));
        self.url_state.has_warned_of_length = false;
    }

    /// Returns to the run that was open before the current run. If the browser's Back button leads there, this goes
    /// back, so that the history stays consistent. Otherwise it restores the previous run directly.
    fn return_to_previous_run(&mut self) {
        if !self.url_state.previous.as_ref().is_some_and(|previous| previous.is_undoable) {
            return;
        }
        match self.url_state.previous.take_if(|previous| !previous.is_reachable_by_back) {
            Some(previous) => self.restore_previous_run(*previous, self.url_state.entry),
            None if self.url_state.previous.is_some() => {
                self.emit(Effect::History(HistoryEffect::Back));
            }
            None => {}
        }
    }

    /// Shows a previous run in the state in which the user left it.
    fn restore_previous_run(&mut self, previous: PreviousRun, entry: HistoryEntry) {
        self.switch_run(previous.run, previous.replay, entry);
        self.apply_view_params(previous.view_params);
        // The URL is not updated while time runs, so it may hold an older state than the restored run. Save it now, or
        // a reload would lose the difference.
        self.save_url();
    }
}
