//! The functions that lead elsewhere: to another run, another moment or a story. They are loaded when they are first
//! needed; a run can be opened, watched and acted on without them.

use ringside_lab::timeline::Column;
use ringside_lab::{LinkError, RequestId};
use ringside_language::text;
use wasm_bindgen_futures::spawn_local;

use super::Engine;
use super::opening::{Linked, begin_story, open_link};
use super::player::{Clock, Player, SeekResult};
use crate::parts::{Table, table};
use crate::state::{Notice, State};
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::time::Stride;

/// The functions that lead elsewhere.
pub(crate) struct RunFunctions {
    /// Opens the run or the scenario of an address's fragment at its beginning.
    pub(super) open_link: fn(&str) -> Result<Linked, String>,
    /// Begins the story of the run that was just opened.
    pub(super) begin_story: fn(&mut Player, &State) -> State,
    /// Packs the whole run of a player into a link's text.
    pub(super) pack: fn(&Player) -> Result<String, LinkError>,
    /// Opens the run of a first visit again.
    pub(super) open_first: fn(&Engine),
    /// Seeks to a column of the line of time, or to the beginning.
    pub(super) to_column: fn(&Engine, Option<&Column>),
    /// Steps forward or back.
    pub(super) stride: fn(&Engine, Stride, bool),
    /// Explains the outcome of an operation.
    explain: fn(&Engine, RequestId),
    /// Shows what the address says.
    follow_address: fn(&Engine),
    /// Shows the result of a seek.
    pub(super) arrive: fn(&Engine, SeekResult),
    /// Continues a seek for one frame's budget.
    pub(super) advance_seek: fn(&mut Player, Clock<'_>) -> Option<SeekResult>,
    /// Completes a seek at once.
    pub(super) finish_seek: fn(&mut Player) -> Option<SeekResult>,
    /// Continues the search for the moments of a story.
    pub(super) search_story: fn(&mut Player, Clock<'_>),
    /// Runs on at the pace of a story for one frame.
    pub(super) narrate: fn(&mut Player, f64, SpeedChoice, Clock<'_>),
    /// Shows what has happened in a story.
    pub(super) follow_story: fn(&Engine),
}

table! {
    /// The functions that lead elsewhere.
    RUN_FUNCTIONS in runs: RunFunctions = RunFunctions {
        open_link,
        begin_story,
        pack: |player| player.timeline.whole_link(),
        open_first: Engine::open_first,
        to_column: Engine::to_column,
        stride: Engine::stride,
        explain: Engine::explain,
        follow_address: Engine::show_address,
        arrive: Engine::arrive,
        advance_seek: Player::advance_seek,
        finish_seek: Player::finish_seek,
        search_story: Player::search_story,
        narrate: Player::narrate,
        follow_story: Engine::follow_story,
    }
}

impl Engine {
    /// Calls a function with a table of a part of the program, once the part is loaded. If it does not arrive, a notice
    /// says so.
    pub(crate) fn with_part<T: 'static>(
        &self,
        table: &'static Table<T>,
        call: impl FnOnce(&Self, &'static T) + 'static,
    ) {
        if let Some(functions) = table.get() {
            return call(self, functions);
        }
        let engine = self.clone();
        spawn_local(async move {
            match table.load().await {
                Ok(functions) => call(&engine, functions),
                Err(_) => engine.say(Notice::refused(text!(
                    "A part of the page did not arrive. Check the network and try again."
                ))),
            }
        });
    }

    /// Calls one of the functions that lead elsewhere, once they are loaded.
    pub(super) fn with_runs(&self, call: impl FnOnce(&Self, &'static RunFunctions) + 'static) {
        self.with_part(&RUN_FUNCTIONS, call);
    }

    /// Stops time and explains the outcome of an operation, or its state so far.
    pub(crate) fn why(&self, request: RequestId) {
        self.with_runs(move |engine, functions| (functions.explain)(engine, request));
    }

    /// Shows what the address says: the user has opened a link, or gone back or forward.
    pub(super) fn follow_address(&self) {
        self.with_runs(|engine, functions| (functions.follow_address)(engine));
    }
}
