//! The Find dialog, which searches for a run in which a certain event happens, such as a stale read.
//!
//! A web worker runs the current scenario with one seed after another. The condition to search for is a `Trigger`,
//! which describes a kind of event.

pub mod worker;

pub use crate::message::FindMessage;

use ringside_lab::Lab;
use ringside_lab::guarantees::Invariant;
use ringside_lab::story::Trigger;
use ringside_language::text;
use ringside_teaching::find::{DEFAULT_SEED_COUNT, Found, suggested_conditions, to_json};

use crate::effect::Effect;
use crate::format;
use crate::model::{Feature, Snapshot};
use crate::runs::navigation::{open_scenario, show_shortest_run};
use crate::session::{FollowUp, Goal, Session};
use crate::state::history::Origin;
use crate::state::layout::Dialog;
use crate::state::notice::Notice;
use crate::worker::{WorkerKind, decode, encode};
use worker::{FindAnswer, FindJob};

/// The number of seeds that a search tries.
pub const MAX_SEEDS: u32 = DEFAULT_SEED_COUNT;

/// The state of the Find dialog.
#[derive(Clone, Debug, PartialEq)]
pub struct FindState {
    /// The conditions to choose from.
    pub conditions: Vec<Trigger>,
    /// The index of the chosen condition.
    pub chosen_index: usize,
    /// Whether the search is limited to the selected key.
    pub is_limited_to_key: bool,
    /// The state of the search.
    pub phase: FindPhase,
}

/// The state of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FindPhase {
    /// No search has been started.
    Idle,
    /// The search is running, and has tried this number of seeds.
    Searching(u32),
    /// No run meets the condition.
    NotFound,
    /// The search cannot run, for this reason.
    Impossible(String),
}

impl FindState {
    fn new(condition: Option<&Trigger>) -> Self {
        let conditions = suggested_conditions();
        let chosen_index =
            conditions.iter().position(|other| Some(other) == condition).unwrap_or_default();
        Self { conditions, chosen_index, is_limited_to_key: false, phase: FindPhase::Idle }
    }

    /// Returns two things:
    ///
    /// - The condition to search for, limited to the selected `key` if that is possible and `is_limited_to_key` is set.
    /// - Whether that limit is possible, which needs a nonempty `key` and a condition about operations.
    pub fn condition_and_can_limit(&self, key: &str) -> (Trigger, bool) {
        let chosen = &self.conditions[self.chosen_index];
        match chosen.restricted_to_key(key) {
            Some(_) if key.is_empty() => (chosen.clone(), false),
            Some(key_condition) if self.is_limited_to_key => (key_condition, true),
            key_condition => (chosen.clone(), key_condition.is_some()),
        }
    }
}

/// The feature that handles the Find dialog and talks to its worker.
#[derive(Debug)]
pub struct Find {
    state: FindState,
    /// The number of the latest search. Answers to earlier searches are dropped.
    search_number: u32,
}

impl Default for Find {
    fn default() -> Self {
        Self { state: FindState::new(None), search_number: 0 }
    }
}

impl Find {
    /// Starts a search that runs the current scenario, including the user's commands, with many different seeds.
    fn start(&mut self, session: &mut Session) {
        self.state.phase = match session.run.timeline.link() {
            Ok(link) => {
                let (condition, _) = self.state.condition_and_can_limit(&session.selection.key);
                let job = FindJob { link, condition: to_json(&condition), seed_count: MAX_SEEDS };
                self.search_number += 1;
                session.emit(Effect::SendToWorker(
                    WorkerKind::Finder,
                    encode(&(self.search_number, job)),
                ));
                FindPhase::Searching(0)
            }
            Err(error) => FindPhase::Impossible(error.to_string()),
        };
    }

    const fn is_searching(&self) -> bool {
        matches!(self.state.phase, FindPhase::Searching(_))
    }

    /// Stops the search and terminates its worker, which may hold a lot of memory.
    fn stop(&mut self, session: &mut Session) {
        if self.is_searching() {
            session.emit(Effect::StopWorker(WorkerKind::Finder));
        }
        self.state.phase = FindPhase::Idle;
    }

    fn handle_answer(&mut self, session: &mut Session, (search_number, answer): (u32, FindAnswer)) {
        if search_number != self.search_number || !self.is_searching() {
            return;
        }
        if !matches!(answer, FindAnswer::Progress(_)) {
            self.stop(session);
        }
        match answer {
            FindAnswer::Progress(tried_count) => {
                self.state.phase = FindPhase::Searching(tried_count);
            }
            FindAnswer::NotFound => self.state.phase = FindPhase::NotFound,
            FindAnswer::Impossible(reason) => self.state.phase = FindPhase::Impossible(reason),
            // The worker has model-checked a small cluster with the same settings. `run` is the shortest run of that
            // cluster that meets the condition.
            FindAnswer::Shortest(question, run) => {
                session.layout.dialog = None;
                show_shortest_run(session, question, &run);
            }
            FindAnswer::Found(found) => {
                session.layout.dialog = None;
                // Close the open side panel, to make room for the details of the operation that was found.
                session.show_panel(None);
                open_found(session, &found);
            }
        }
    }
}

impl Feature for Find {
    type Message = FindMessage;

    fn handle(&mut self, session: &mut Session, message: FindMessage) {
        // Every action in the dialog stops a running search, so `Cancel` has nothing more to do.
        self.stop(session);
        match message {
            FindMessage::Open(invariant) => {
                self.state =
                    FindState::new(invariant.and_then(Invariant::violation_trigger).as_ref());
                session.layout.dialog = Some(Dialog::Find);
            }
            FindMessage::Choose(index) => {
                self.state.chosen_index = index.min(self.state.conditions.len() - 1);
            }
            FindMessage::LimitToKey(is_limited) => self.state.is_limited_to_key = is_limited,
            FindMessage::Start => self.start(session),
            FindMessage::Cancel => {}
        }
    }

    fn on_worker_stopped(&mut self, session: &mut Session) {
        self.stop(session);
    }

    fn on_worker_answer(&mut self, session: &mut Session, answer: &[u8]) {
        self.handle_answer(session, decode(answer));
    }

    fn update(&mut self, session: &mut Session) {
        if session.layout.dialog != Some(Dialog::Find) {
            self.stop(session);
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if session.layout.dialog == Some(Dialog::Find) {
            snapshot.find_dialog = Some(self.state.clone());
        }
    }
}

/// Opens a run that the search found, seeks to the matching event, and selects that event's operation.
fn open_found(session: &mut Session, found: &Found) {
    let scenario = match Lab::open_link(&found.link) {
        Ok((lab, _)) => lab.scenario().clone(),
        Err(error) => return session.refuse(error.to_string()),
    };
    let has_commands = !session.lab().commands().is_empty();
    // Any commands that the user gave are now events of the new scenario, so that scenario counts as the user's own.
    let origin = if has_commands { Origin::Own } else { session.run.origin };
    if open_scenario(session, scenario, origin) {
        let Found { seed, at, caption, .. } = found;
        // When the seek ends, show the operation that was found, if the event has one.
        session
            .seek(Goal::Moment(*at), found.request.map_or(FollowUp::DoNothing, FollowUp::Select));
        session.notify(Notice::undoable(text!(
            "Seed {seed}, at {at}: {caption}",
            at = format::moment(*at)
        )));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_condition_of_each_invariant_can_be_chosen() {
        for trigger in Invariant::ALL.into_iter().filter_map(Invariant::violation_trigger) {
            let state = FindState { is_limited_to_key: true, ..FindState::new(Some(&trigger)) };
            assert_eq!(
                state.condition_and_can_limit("cart"),
                (trigger.restricted_to_key("cart").expect("of a key"), true)
            );
        }
    }

    #[test]
    fn only_conditions_on_operations_can_be_limited_to_a_key() {
        let mut state = FindState::new(None);
        state.is_limited_to_key = true;
        assert_eq!(
            state.condition_and_can_limit("cart").0.describe(),
            "a read of cart goes back in time"
        );
        assert!(!state.condition_and_can_limit("").1);
        let alert = state.conditions.iter().position(|condition| condition.name() == "alert");
        state.chosen_index = alert.expect("it can be chosen");
        assert!(!state.condition_and_can_limit("cart").1);
    }
}
