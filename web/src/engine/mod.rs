//! The engine: the run behind the page, and the loop that moves it.
//!
//! Components hold a cheap handle and call its methods; snapshots of the run come back to the reducer as
//! actions. The one animation loop runs only while time runs and the page is visible.

mod advisor;
#[cfg(test)]
mod compatibility;
mod diagram;
mod export;
mod find;
mod hook;
mod instruments;
mod invariants;
mod keeping;
mod lesson;
mod main_view;
mod merkle;
mod opening;
mod orders;
mod pace;
mod player;
mod prediction;
mod runs;
mod screen;
mod snapshot_rate;
mod story;
mod time;
mod versions;

pub(crate) use advisor::AdviceFormat;
pub(crate) use export::{DOCUMENT_WRITERS, DocumentWriters};
pub(crate) use hook::{use_engine, use_run};
pub(crate) use lesson::{Solved, find_lesson};
pub(crate) use orders::use_orders;
pub(crate) use player::{CONTROL_READINGS, LENS_RUNS, Step};
pub(crate) use prediction::use_predictions;

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use ringside_lab::frame::LogLine;
use ringside_lab::{
    Command, CommandError, Duration, Focus, Instant, MessageId, Planned, RequestId,
};
use ringside_language::text;
use ringside_viewer::pictures::ranges::Point;
use ringside_viewer::state::embedding::Embedding;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::HtmlCanvasElement;
use yew::UseReducerDispatcher;

use crate::browser::address;
use crate::graphics::messages::MessageCanvas;
use crate::state::partition::is_unnoticed;
use crate::state::versions::Resolving;
use crate::state::view_request::ViewRequest;
use crate::state::{Action, Notice, Snapshot, State};
use keeping::Keeping;
use player::Player;

pub(crate) use runs::RUN_FUNCTIONS;
pub(crate) use screen::SCREEN_FUNCTIONS;

/// The budget of the compared run before both are shown, in milliseconds.
const KEEP_STEP_MS: f64 = 12.0;

/// The longest virtual time that is waited for a failure detector, and the time between two looks at it.
const NOTICED_WITHIN: Duration = Duration::from_ms(60_000);
const NOTICE_STEP: Duration = Duration::from_ms(100);

/// A handle to the run behind the page. Clones share it.
#[derive(Clone)]
pub(crate) struct Engine(Rc<Inner>);

/// The animation frame callback, with the browser's clock in milliseconds.
type OnFrame = Closure<dyn FnMut(f64)>;

/// Returns the reason why a command is not allowed, or `None` if it is.
type Refusal = Box<dyn Fn(&Command) -> Option<String>>;

struct Inner {
    player: RefCell<Player>,
    dispatcher: RefCell<Option<UseReducerDispatcher<State>>>,
    on_frame: RefCell<Option<OnFrame>>,
    requested: Cell<bool>,
    /// The rule of the challenge that is open, if any.
    refusal: RefCell<Option<Refusal>>,
    /// The siblings that are being resolved.
    resolution: RefCell<Option<Resolving>>,
    /// The timer of the verdict that is due while time stands still.
    verdict: RefCell<Option<Timeout>>,
    /// The worker that searches for a run, while it does.
    finder: RefCell<Option<find::FinderBridge>>,
    /// The state that keeps the run in the page's address.
    keeping: Keeping,
    /// The channel to the second window, or from the first one.
    screen: RefCell<Option<screen::Screen>>,
}

impl PartialEq for Engine {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Engine {
    fn new(player: Player, keeping: Keeping) -> Self {
        Self(Rc::new(Inner {
            player: RefCell::new(player),
            dispatcher: RefCell::new(None),
            on_frame: RefCell::new(None),
            requested: Cell::new(false),
            refusal: RefCell::default(),
            resolution: RefCell::default(),
            verdict: RefCell::new(None),
            finder: RefCell::new(None),
            keeping,
            screen: RefCell::new(None),
        }))
    }

    /// Dispatches an action to the page's state.
    pub(crate) fn dispatch(&self, action: Action) {
        let dispatcher = self.0.dispatcher.borrow().clone();
        if let Some(dispatcher) = dispatcher {
            dispatcher.dispatch(action);
        }
    }

    /// Shows a notice.
    pub(crate) fn say(&self, notice: Notice) {
        self.dispatch(Action::Say(notice));
    }

    /// Runs a command; a refusal is shown as a notice. On a past moment it begins a fork.
    pub(crate) fn act(&self, command: Command) {
        if Embedding::read(&address::parameters()) == Some(Embedding::ReadOnly) {
            return self.say(Notice::done(text!(
                "This run is here to be watched. Open it in Ringside to act on it."
            )));
        }
        self.dispatch(Action::CloseNodeMenu);
        if let Some(reason) = self.refusal(&command) {
            self.refuse_resolution(&reason);
            return self.say(Notice::refused(reason));
        }
        self.finish();
        self.leave_story();
        if self.has_future() {
            return self.act_on_fork(command);
        }
        let was_in_the_past = self.0.player.borrow().timeline.is_in_the_past();
        let is_beside = self.0.player.borrow().is_beside_own(&command);
        let result = self.0.player.borrow_mut().command(command);
        if was_in_the_past && result.is_ok() {
            self.turn();
        }
        let is_done = result.is_ok();
        if is_done && self.0.player.borrow().is_at_first_answer() {
            self.dispatch(Action::Play(true));
        }
        self.tell(result);
        if is_beside && is_done {
            self.say(Notice::done(text!(
                "Your last put is still on its way: this one can\u{2019}t replace it."
            )));
        }
    }

    /// Returns the reason why the challenge that is open has no place for a command now, if any.
    fn refusal(&self, command: &Command) -> Option<String> {
        let player = self.0.player.borrow();
        let is_over = player.end.is_some_and(|end| player.timeline.now() >= end);
        let refused = self.0.refusal.borrow().as_ref()?(command);
        refused.or_else(|| {
            is_over.then(|| {
                text!("The challenge is judged up to here. Go back on the line of time to act.")
                    .to_owned()
            })
        })
    }

    /// Runs a command after a delay, or at once if there is none.
    pub(crate) fn act_later(&self, command: Command, later: Option<Duration>) {
        let Some(later) = later else { return self.act(command) };
        self.finish();
        let now = self.0.player.borrow().timeline.now();
        let at = (now + later).since_start();
        self.act(Command::Plan(Planned { at, command: Box::new(command) }));
    }

    /// Reports the result of a command.
    fn tell(&self, result: Result<Option<RequestId>, CommandError>) {
        match result {
            Ok(Some(request)) => {
                self.note_resolution(request);
                self.dispatch(Action::FollowOwn);
                let value = self.operation(request).and_then(|operation| operation.value);
                value.into_iter().for_each(|value| self.dispatch(Action::HasPut(value)));
            }
            Ok(None) => {}
            Err(error) => {
                self.refuse_resolution(&error.to_string());
                self.say(Notice::refused(error.to_string()));
            }
        }
        self.keep();
        self.refresh();
    }

    /// Stops time and steps to the next event.
    pub(crate) fn step(&self) {
        self.stand_still();
        let stepped = self.0.player.borrow_mut().timeline.step();
        if !stepped {
            self.say(Notice::done(text!("Nothing is left to happen: no message is in flight.")));
        }
        self.refresh();
    }

    /// Runs on until nodes have noticed which replicas of the selected key they can't reach.
    pub(crate) fn run_until_noticed(&self) {
        self.finish();
        self.leave_story();
        // The wait is for this key. A view that follows the load would turn to another one.
        self.dispatch(Action::SetFollowing(false));
        {
            let mut player = self.0.player.borrow_mut();
            let focus = Focus { key: player.selected_key(), operation: None };
            let timeline = &mut player.timeline;
            let latest = timeline.now() + NOTICED_WITHIN;
            while is_unnoticed(&timeline.frame(&focus)) && timeline.now() < latest {
                let next = timeline.now() + NOTICE_STEP;
                timeline.advance(next, u64::MAX);
            }
        }
        self.refresh();
    }

    /// Selects the operation of a request.
    pub(crate) fn select(&self, request: RequestId) {
        let focus = Focus { key: None, operation: Some(request) };
        let operation = self.0.player.borrow().timeline.lab().frame(&focus).operation;
        if let Some(operation) = operation.filter(|operation| operation.request == request) {
            self.dispatch(Action::TakeOperation(request, operation.key));
        } else {
            let text = text!("That operation is too old: its steps are no longer kept.");
            self.say(Notice::done(text));
        }
    }

    /// Lets the view follow the run, beginning with its latest operation that is worth a look, or hold what it shows.
    pub(crate) fn follow_run(&self, follows: bool) {
        self.leave_story();
        self.dispatch(Action::SetFollowing(follows));
        let latest = self.0.player.borrow().latest(Instant::ZERO).filter(|_| follows);
        if let Some((request, key)) = latest {
            self.dispatch(Action::Follow(request, key));
        }
    }

    /// Lists the lines of the log up to one of them.
    pub(crate) fn log_up_to(&self, number: u64) -> Rc<Vec<LogLine>> {
        self.0.player.borrow().log_up_to(number)
    }

    /// Selects the message near a place on the canvas, or else the key whose mark is there.
    pub(crate) fn pick(&self, x: f64, y: f64) {
        let found: Option<MessageId> = self.0.player.borrow().find(x, y);
        if let Some(message) = found {
            self.dispatch(Action::Pick(message));
            return;
        }
        let key = self.0.player.borrow().find_key(x, y);
        if let Some(key) = key {
            self.dispatch(Action::SetKey(key));
        }
    }

    /// Returns the place of the ring at a place on the canvas, or `None` without a canvas.
    pub(crate) fn place(&self, x: f64, y: f64) -> Option<Point> {
        self.0.player.borrow().place(x, y)
    }

    /// Sets or removes the canvas on which messages are painted.
    pub(crate) fn set_canvas(&self, canvas: Option<HtmlCanvasElement>) {
        self.0.player.borrow_mut().set_screen(canvas.and_then(MessageCanvas::new));
        self.repaint();
    }

    /// Fits the painting to a canvas of another size.
    pub(crate) fn fit(&self) {
        if let Some(screen) = self.0.player.borrow_mut().screen_mut() {
            screen.fit();
        }
        self.repaint();
    }

    fn read_colours(&self) {
        {
            let mut player = self.0.player.borrow_mut();
            if let Some(screen) = player.screen_mut() {
                screen.read_colours();
            }
            if let Some(screen) = player.lenses.diagram.screen_mut() {
                screen.read_colours();
            }
        }
        self.repaint();
    }

    /// Shows what the page wants to see from now on.
    fn show(&self, request: &ViewRequest) {
        self.0.player.borrow_mut().show(request);
        self.refresh();
        self.wake();
    }

    fn repaint(&self) {
        let player = self.0.player.borrow();
        if !player.is_on_the_way() {
            player.paint();
        }
    }

    /// Shows the run as it is now.
    pub(crate) fn refresh(&self) {
        if self.0.player.borrow().is_on_the_way() {
            // The result of the seek will be shown.
            return;
        }
        self.0.player.borrow_mut().keep_step(KEEP_STEP_MS, &clock_ms);
        let snapshot = self.0.player.borrow_mut().snapshot(clock_ms());
        self.repaint();
        self.present(snapshot);
        if !self.0.player.borrow().is_playing() {
            self.keep();
        }
        // The compared run may still be behind.
        self.wake();
        self.show_in_step();
    }

    /// Shows the run in the second window, if there is one.
    fn show_in_step(&self) {
        if let Some(functions) = SCREEN_FUNCTIONS.get()
            && Embedding::read(&address::parameters()) != Some(Embedding::Screen)
        {
            (functions.show)(self);
        }
    }

    /// Shows a snapshot. Every snapshot comes this way, so that the verdict that one of them owes always follows.
    fn present(&self, snapshot: Rc<Snapshot>) {
        self.dispatch(Action::Snapshot(snapshot));
        self.follow_resolution();
        self.await_verdict();
    }

    /// Sets the timer of the verdict that the last snapshot owes, if nothing else will bring it.
    fn await_verdict(&self) {
        let due = self.0.player.borrow().verdict_due(clock_ms());
        let timer = due.map(|due_ms| {
            let engine = Rc::downgrade(&self.0);
            Timeout::new(due_ms.ceil() as u32, move || {
                if let Some(inner) = engine.upgrade() {
                    Self(inner).refresh();
                }
            })
        });
        self.0.verdict.replace(timer);
    }

    /// Requests the next frame of the loop, unless it is already requested or the loop has no reason to run.
    fn wake(&self) {
        let hidden = gloo::utils::document().hidden();
        if self.0.requested.get() || hidden || !self.0.player.borrow().is_moving() {
            return;
        }
        let mut on_frame = self.0.on_frame.borrow_mut();
        let on_frame = on_frame.get_or_insert_with(|| {
            // A weak handle: the loop must not keep itself alive.
            let engine = Rc::downgrade(&self.0);
            Closure::new(move |now_ms| {
                if let Some(inner) = engine.upgrade() {
                    Self(inner).on_frame(now_ms);
                }
            })
        });
        let callback = on_frame.as_ref().unchecked_ref();
        let asked = gloo::utils::window().request_animation_frame(callback);
        self.0.requested.set(asked.is_ok());
    }

    fn on_frame(&self, now_ms: f64) {
        self.0.requested.set(false);
        if !self.0.player.borrow().is_moving() {
            return;
        }
        let snapshot = self.0.player.borrow_mut().tick(now_ms, &clock_ms);
        if let Some(snapshot) = snapshot {
            self.present(snapshot);
        }
        if self.0.player.borrow_mut().is_at_end() {
            self.refresh();
            self.dispatch(Action::Play(false));
        }
        self.show_in_step();
        self.follow(now_ms);
        if let Some(functions) = RUN_FUNCTIONS.get() {
            (functions.follow_story)(self);
        }
        let followed = self.0.player.borrow_mut().take_followed();
        if let Some((request, key)) = followed {
            self.dispatch(Action::Follow(request, key));
        }
        self.wake();
    }
}

/// Reads the browser's clock, in milliseconds.
fn clock_ms() -> f64 {
    gloo::utils::window().performance().map_or(0.0, |performance| performance.now())
}
