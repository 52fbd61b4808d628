//! Opening the run that a URL describes.

use ringside_lab::story::opening;
use ringside_lab::{BUILT_IN, BuiltIn, Instant, Lab, LinkError, ScenarioError, clean_link};
use ringside_language::text;
use thiserror::Error;

use crate::effect::Effect;
use crate::message::LessonMessage;
use crate::session::{Replay, Run, Session};
use crate::state::history::{HistoryEntry, Origin};
use crate::state::language::Language;
use crate::state::notice::Notice;
use crate::state::view_params::ViewParams;

/// The reason why a URL's fragment opens no run. Its text completes a sentence for the user.
#[derive(Debug, Error)]
enum FragmentError {
    #[error(transparent)]
    Link(#[from] LinkError),
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
    #[error("{}", text!("there is no built-in scenario \u{201c}{name}\u{201d}"))]
    UnknownScenario { name: String },
}

/// The run and the view that a URL's fragment describes.
struct Link {
    /// The run at its beginning.
    lab: Lab,
    origin: Origin,
    /// The moment up to which the run was played, or `None` if the fragment only names a scenario.
    moment: Option<Instant>,
    view: ViewParams,
}

impl Link {
    /// Reads a fragment, which may have been passed on by mail or chat.
    fn read(fragment: &str) -> Result<Self, FragmentError> {
        let link = clean_link(fragment);
        let mut view = ViewParams::parse(&link);
        if !link.starts_with('?') || view == ViewParams::default() {
            let (lab, moment) = Lab::open_link(&link)?;
            // A link from the command line has no view. If it carries a typed example, that opens at its end.
            if view.view.is_none() && lab.scenario().example.is_some() {
                view.example_line.get_or_insert(u32::MAX);
            }
            return Ok(Self { lab, origin: Origin::Link, moment: Some(moment), view });
        }
        if view.puzzle.is_some() {
            let lab = Lab::open(super::puzzles_scenario())?;
            return Ok(Self { lab, origin: Origin::Own, moment: None, view });
        }
        if view.tour_part.is_some() || view.example_line.is_some() {
            let lab = Lab::open(opening::scenario())?;
            return Ok(Self { lab, origin: Origin::Own, moment: None, view });
        }
        let name = view.scenario.as_deref().unwrap_or(BUILT_IN[0].name);
        let Some(built_in) = BuiltIn::find(name) else {
            return Err(FragmentError::UnknownScenario { name: name.to_owned() });
        };
        let lab = built_in.scenario().and_then(Lab::open)?;
        Ok(Self { lab, origin: Origin::BuiltIn(built_in.name), moment: None, view })
    }

    fn replay(&self) -> Option<Replay> {
        self.moment.map(|until| Replay { until, position: self.view.position, then_play: false })
    }
}

impl Session {
    /// Opens the first run, in place of the run of a first visit.
    pub(super) fn start(&mut self, fragment: &str) {
        let link = match Link::read(fragment) {
            Ok(link) => link,
            Err(error) => {
                let text = text!("Sorry, {error}. The default scenario was opened instead.");
                return self.notify(Notice::damaged(text));
            }
        };
        let origin = self.environment.entry.map_or(link.origin, |entry| entry.origin);
        self.url_state.entry.origin = origin;
        self.tag_history_entry();
        let replay = link.replay();
        self.replace_run(Run::new(link.lab, origin), replay);
        self.show_linked_view(link.view, replay);
        // After a reload, the run comes from the tab's storage, and the URL may be older.
        if self.url_state.fragment.as_deref() == Some(fragment) {
            self.mark_url_saved();
        }
        self.report_startup_problems();
    }

    /// Shows the view of a link whose run was just opened. A run stands at its moment, and a scenario begins.
    fn show_linked_view(&mut self, view: ViewParams, replay: Option<Replay>) {
        let tour = view.tour_part;
        let stands_still = view.example_line.is_some() || view.puzzle.is_some();
        let has_only_lesson = view.lesson.is_some() && view.scenario.is_none() && replay.is_none();
        self.apply_view_params(view);
        if let Some(number) = tour {
            self.begin_tour(number.saturating_sub(1));
        } else if has_only_lesson && !stands_still {
            self.post(LessonMessage::ShowOwnRun);
        } else if replay.is_none() && !stands_still {
            self.tell_story_or_play();
        }
    }

    /// Shows what the URL says after the user has entered a link, or has gone back or forward.
    pub(super) fn follow_url(&mut self, fragment: Option<String>, marked: Option<HistoryEntry>) {
        self.url_state.is_navigation_pending = false;
        self.url_state.fragment.clone_from(&fragment);
        if let Some(entry) = marked {
            if entry.run_id == self.url_state.entry.run_id {
                return;
            }
            if let Some(previous) =
                self.url_state.previous.take_if(|previous| previous.entry.run_id == entry.run_id)
            {
                return self.restore_previous_run(*previous, entry);
            }
        } else if let Some(language) = fragment.as_deref().and_then(Language::from_url)
            && language != self.environment.language
        {
            return self.emit(Effect::Reload);
        }
        let Some(fragment) = fragment else {
            let entry = marked.unwrap_or_else(|| self.next_history_entry(Origin::Own));
            self.switch_run(Run::for_first_visit(), None, entry);
            self.tag_history_entry();
            return self.begin_opening();
        };
        match Link::read(&fragment) {
            Ok(link) => {
                let entry = marked.unwrap_or_else(|| self.next_history_entry(link.origin));
                let replay = link.replay();
                self.switch_run(Run::new(link.lab, entry.origin), replay, entry);
                self.tag_history_entry();
                self.show_linked_view(link.view, replay);
            }
            Err(error) => {
                self.tag_history_entry();
                let text = text!("Sorry, {error}. The current run is unchanged.");
                self.notify(Notice::damaged(text));
            }
        }
    }
}
