//! The search for a run that meets a condition, in a web worker of its own.

use crate::workers::{FindAnswer, FindJob, Finder, Kind, Postcard};
use gloo::worker::{Spawnable, WorkerBridge};
use ringside_lab::Lab;
use ringside_lab::story::Moment;
use ringside_language::text;
use ringside_teaching::find::{Found, written};

use super::Engine;
use super::player::{Announcement, Goal};
use crate::state::find::{FindAction, FindPhase, MOST_SEEDS};
use crate::state::{Action, Notice, Origin};
use ringside_viewer::format;

/// The page's end of the worker that searches. Dropping it ends the search.
pub(super) type FinderBridge = WorkerBridge<Finder>;

impl Engine {
    fn show_search(&self, phase: FindPhase) {
        self.dispatch(Action::Find(FindAction::Show(phase)));
    }

    /// Searches all orders and then the seeds of the run's scenario for a run that meets a condition, and opens it. What
    /// was done by hand is part of the scenario.
    pub(crate) fn find_run(&self, condition: &Moment) {
        self.finish();
        let link = self.0.player.borrow_mut().timeline.link();
        let link = match link {
            Ok(link) => link,
            Err(error) => return self.show_search(FindPhase::Impossible(error.to_string())),
        };
        let engine = std::rc::Rc::downgrade(&self.0);
        let on_answer = move |answer: FindAnswer| {
            if let Some(inner) = engine.upgrade() {
                Self(inner).take_answer(answer);
            }
        };
        let finder = Finder::spawner()
            .encoding::<Postcard>()
            .callback(on_answer)
            .spawn_with_loader(&Kind::Finder.script());
        let condition = written(condition);
        finder.send(FindJob { link, condition, seeds: MOST_SEEDS });
        self.0.finder.replace(Some(finder));
        self.show_search(FindPhase::Searching(0));
    }

    /// Ends the search, if there is one.
    pub(crate) fn stop_finding(&self) {
        self.0.finder.take();
        self.show_search(FindPhase::Idle);
    }

    fn take_answer(&self, answer: FindAnswer) {
        if self.0.finder.borrow().is_none() {
            // It was cancelled, and the answer was on its way.
            return;
        }
        match answer {
            FindAnswer::Searched(seeds) => return self.show_search(FindPhase::Searching(seeds)),
            FindAnswer::Nothing => self.show_search(FindPhase::Nothing),
            FindAnswer::Impossible(reason) => self.show_search(FindPhase::Impossible(reason)),
            FindAnswer::Shortest(question, run) => {
                self.dispatch(Action::Find(FindAction::Close));
                self.show_shortest(question, &run);
            }
            FindAnswer::Found(found) => {
                self.dispatch(Action::Find(FindAction::Close));
                // The operation takes the place of the invariants.
                self.dispatch(Action::ShowPanel(None));
                self.open_found(&found);
            }
        }
        self.0.finder.take();
    }

    /// Opens a run that was found at its moment, with the operation selected. The run that is left can be brought back.
    fn open_found(&self, found: &Found) {
        let scenario = match Lab::open_link(&found.link) {
            Ok((lab, _)) => lab.scenario().clone(),
            Err(error) => return self.say(Notice::refused(error.to_string())),
        };
        let origin = {
            let player = self.0.player.borrow();
            let is_changed = !player.timeline.lab().commands().is_empty();
            if is_changed { Origin::Own } else { player.origin() }
        };
        if !self.open_scenario(scenario, origin, false) {
            return;
        }
        let Found { seed, at, caption, .. } = found;
        let caption = text!("Seed {seed}, at {at}: {caption}", at = format::moment(*at));
        let telling = found.request.map_or(Announcement::Changes, Announcement::Operation);
        self.seek(Goal::Moment(found.at), telling);
        self.say(Notice::undoable(caption));
    }
}
