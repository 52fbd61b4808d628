//! The acts of the main view: requests, the first visit's run, the line of time.

use ringside_lab::copies::ShownMessage;
use ringside_lab::story::opening;
use ringside_lab::timeline::Column;
use ringside_lab::{Command, Instant};
use ringside_language::text;
use wasm_bindgen_futures::spawn_local;
use yew::Callback;

use super::player::{Announcement, Goal};
use super::{Engine, SCREEN_FUNCTIONS};
use crate::browser::offline;
use crate::state::lens::Lens;
use crate::state::{Action, Notice, Origin};
use ringside_viewer::state::time::Stride;

impl Engine {
    /// Returns a callback that acts on the engine, whatever its event is.
    pub(crate) fn on<E>(&self, act: impl Fn(&Self) + 'static) -> Callback<E> {
        let engine = self.clone();
        Callback::from(move |_| act(&engine))
    }

    /// Returns a callback that dispatches an action.
    pub(crate) fn sends<E>(&self, action: Action) -> Callback<E> {
        self.on(move |engine| engine.dispatch(action.clone()))
    }

    /// Sends a request. At the automatic pace time runs from then on; at a fixed speed that is up to the user.
    pub(crate) fn request(&self, command: Option<Command>) {
        let Some(command) = command else { return };
        self.act(command);
        if self.0.player.borrow().is_automatic() {
            self.dispatch(Action::Play(true));
        }
    }

    /// Sets or removes the receiver of the messages on the ring. It is called in each frame in which one has moved.
    pub(crate) fn watch_messages(&self, watcher: Option<Callback<Vec<ShownMessage>>>) {
        self.0.player.borrow_mut().watch_messages(watcher);
        self.repaint();
    }

    /// Plays the run of a first visit again.
    pub(crate) fn begin_again(&self) {
        self.with_runs(|engine, functions| (functions.open_first)(engine));
    }

    pub(super) fn open_first(&self) {
        self.open(opening::scenario(), Origin::Own, false);
        self.dispatch(Action::Look(Lens::Ring));
        self.begin_opening();
    }

    /// Lets the clients of the first visit's run begin, which was just opened.
    pub(super) fn begin_opening(&self) {
        let plays = self.0.player.borrow_mut().begin_opening();
        self.refresh();
        self.dispatch(Action::Play(plays));
    }

    /// Leads to the first read's answer, and from there to a read that waits for one more copy.
    pub(crate) fn go_on_in_opening(&self) {
        if self.0.player.borrow().is_at_first_answer() {
            let quorum = self.0.player.borrow().timeline.lab().cluster().quorum();
            let n = quorum.n();
            return self.act(Command::Quorum { n, r: n.min(quorum.r() + 1), w: quorum.w() });
        }
        self.0.player.borrow_mut().skip_to_first_answer();
        self.dispatch(Action::Play(false));
        self.refresh();
    }

    /// Has the browser keep the whole site, and says whether it has.
    pub(crate) fn keep_offline(&self) {
        let engine = self.clone();
        spawn_local(async move {
            engine.say(if offline::keep().await {
                Notice::done(text!("The page is kept: it opens without a network now."))
            } else {
                Notice::refused(text!("The browser has not kept the page. It needs https or localhost, and no private window."))
            });
        });
    }

    /// Opens the second window.
    pub(crate) fn present_in_window(&self) {
        self.with_part(&SCREEN_FUNCTIONS, |engine, functions| (functions.open)(engine));
    }

    /// Steps forward by one unit.
    pub(crate) fn step_by(&self, stride: Stride) {
        self.with_runs(move |engine, functions| (functions.stride)(engine, stride, true));
    }

    /// Seeks to a column of the line of time and selects its operation, or seeks to the beginning.
    pub(crate) fn go_to(&self, column: Option<Column>) {
        self.with_runs(move |engine, functions| (functions.to_column)(engine, column.as_ref()));
    }

    pub(super) fn to_column(&self, column: Option<&Column>) {
        let Some(&Column { at, entry, request, .. }) = column else {
            return self.start_seek(Goal::Moment(Instant::ZERO), Announcement::Nothing);
        };
        let telling = request.map_or(Announcement::Nothing, Announcement::Selection);
        self.start_seek(Goal::Entry { number: entry, at }, telling);
    }

    /// Runs on as fast as it goes: to the end of a challenge, or else for a thousand reads of the load.
    pub(crate) fn measure(&self) {
        self.stand_still();
        self.0.player.borrow_mut().begin_measuring();
        self.dispatch(Action::Play(true));
        self.wake();
    }
}
