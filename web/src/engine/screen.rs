//! A second window for the projector: it shows the run of this page in step, without any control.
//!
//! The windows talk through a channel of the browser. The run crosses it as a link whenever a command changed it; apart from
//! that only the time does, since the same commands make the same run there. The view and the sentence above the ring
//! are sent as well.

use std::cell::{Cell, RefCell};

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use js_sys::{Array, JsString};
use ringside_lab::{Command, Instant};
use ringside_language::text;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{BroadcastChannel, Event, MessageEvent};

use super::Engine;
use super::opening::open_link;
use super::player::{Announcement, Goal};
use crate::browser::address;
use crate::parts::table;
use crate::state::view_params::ViewParams;
use crate::state::{Action, Notice};
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::slide::Slide;

/// Returns the name of the channel, and of the second window. A copy of the page at another path of the same host has its own:
/// it may be of another version, and show another run.
fn name() -> String {
    format!("ringside-screen {}", address::path())
}

/// The time between two pictures of the panels of the second window, in milliseconds.
const PICTURE_EVERY_MS: u32 = 100;

table! {
    /// The functions that keep two windows in step.
    SCREEN_FUNCTIONS in lessons: ScreenFunctions = ScreenFunctions {
        open: Engine::open_screen,
        follow: Engine::follow_leader,
        show: Engine::show_on_screen,
        view: Engine::show_view,
    }
}

/// The functions that keep two windows in step.
pub(crate) struct ScreenFunctions {
    /// Opens the second window.
    pub(crate) open: fn(&Engine),
    /// Lets this window follow the first one.
    pub(crate) follow: fn(&Engine),
    /// Sends the run and its time to the second window, if there is one.
    pub(super) show: fn(&Engine),
    /// Sends the view and the sentence above the ring to the second window, if there is one.
    pub(crate) view: fn(&Engine, &ViewParams, &Slide),
}

/// The identity of a run: its entry of the tab's history, the number of its commands, and the last one.
type Sent = (u64, usize, Option<(Instant, Command)>);

/// The end of the channel in this window.
pub(super) struct Screen {
    channel: BroadcastChannel,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
    /// The run that was sent.
    sent: RefCell<Option<Sent>>,
    at: Cell<Option<(Instant, u64)>>,
    /// The timer of the next picture of the panels.
    picture: RefCell<Option<Timeout>>,
    /// The view and the sentence, to be sent again when the second window has opened.
    view: RefCell<(ViewParams, Slide)>,
}

/// A message between the windows: its kind, and texts.
fn message(kind: &str, texts: &[String]) -> Array {
    let texts = texts.iter().map(|text| JsString::from(text.as_str()));
    std::iter::once(JsString::from(kind)).chain(texts).collect()
}

impl Screen {
    fn open(take: impl FnMut(MessageEvent) + 'static) -> Option<Self> {
        let channel = BroadcastChannel::new(&name()).ok()?;
        let on_message: Closure<dyn FnMut(MessageEvent)> = Closure::new(take);
        channel.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        Some(Self {
            channel,
            _on_message: on_message,
            sent: RefCell::default(),
            at: Cell::default(),
            picture: RefCell::default(),
            view: RefCell::default(),
        })
    }

    fn post(&self, kind: &str, texts: &[String]) {
        // A window that has gone needs nothing.
        let _ = self.channel.post_message(&message(kind, texts));
    }

    fn post_view(&self) {
        let view = self.view.borrow();
        self.post("view", &[view.0.behind("")]);
        self.post("slide", &view.1.written());
    }
}

impl Engine {
    fn with_screen(&self, act: impl FnOnce(&Screen)) {
        if let Some(screen) = &*self.0.screen.borrow() {
            act(screen);
        }
    }

    /// Opens the second window, and sends it everything once it asks for it.
    fn open_screen(&self) {
        let engine = std::rc::Rc::downgrade(&self.0);
        let screen = Screen::open(move |event| {
            let Some(engine) = engine.upgrade().map(Self) else { return };
            let kind = Array::from(&event.data()).get(0).as_string();
            engine.dispatch(Action::Present(kind.as_deref() != Some("bye")));
            if kind.as_deref() == Some("hello") {
                engine.with_screen(|screen| {
                    screen.sent.replace(None);
                    screen.at.set(None);
                    screen.post_view();
                });
                engine.show_on_screen();
            }
        });
        let address = address::without_parameters();
        let address = address.split('#').next().unwrap_or_default();
        let address = format!("{address}{}", Embedding::Screen.written());
        let window = gloo::utils::window().open_with_url_and_target(&address, &name());
        match (screen, window) {
            (Some(screen), Ok(Some(_))) => {
                self.0.screen.replace(Some(screen));
                self.dispatch(Action::Present(true));
            }
            _ => {
                self.say(Notice::refused(text!("The browser does not open a second window here.")));
            }
        }
    }

    /// Sends the run, if a command has changed it, and its time.
    fn show_on_screen(&self) {
        let player = self.0.player.borrow();
        let lab = player.timeline.lab();
        let run =
            (self.0.keeping.entry().run, lab.commands().len(), lab.commands().last().cloned());
        self.with_screen(|screen| {
            let is_new = screen.sent.borrow().as_ref() != Some(&run);
            if is_new {
                match player.timeline.whole_link() {
                    Ok(link) => screen.post("run", &[link]),
                    Err(_) => return,
                }
                screen.sent.replace(Some(run));
            }
            // Several steps can share one instant.
            let at = (lab.now(), lab.written());
            if screen.at.replace(Some(at)) != Some(at) || is_new {
                screen.post("time", &[at.0.as_us(), at.1].map(|it| it.to_string()));
            }
        });
    }

    /// Sends the view and the sentence above the ring.
    fn show_view(&self, view: &ViewParams, slide: &Slide) {
        self.with_screen(|screen| {
            screen.view.replace((view.clone(), slide.clone()));
            screen.post_view();
        });
    }

    /// Lets this window follow the first one.
    fn follow_leader(&self) {
        let engine = std::rc::Rc::downgrade(&self.0);
        let screen = Screen::open(move |event| {
            let texts = Array::from(&event.data()).to_vec();
            if let Some(inner) = engine.upgrade() {
                Self(inner).take_message(texts.iter().filter_map(JsValue::as_string).collect());
            }
        });
        self.0.screen.replace(screen);
        self.with_screen(|screen| screen.post("hello", &[]));
        let engine = self.clone();
        let on_close = move |_: &Event| engine.with_screen(|screen| screen.post("bye", &[]));
        EventListener::once(&gloo::utils::window(), "pagehide", on_close).forget();
    }

    fn take_message(&self, mut texts: Vec<String>) {
        if texts.is_empty() {
            return;
        }
        let kind = texts.remove(0);
        let text = texts.first().cloned().unwrap_or_default();
        match kind.as_str() {
            "run" => {
                if let Ok(linked) = open_link(&text) {
                    self.replace_run(linked);
                }
            }
            "time" => {
                let written = texts.get(1).and_then(|it| it.parse().ok());
                if let (Ok(us), Some(written)) = (text.parse(), written) {
                    self.follow_time(Instant::from_us(us), written);
                }
            }
            "view" => self.dispatch(Action::Adopt(ViewParams::read(&text))),
            "slide" => self.dispatch(Action::Slide(Some(Slide::read(&texts)))),
            _ => {}
        }
    }

    /// Shows the run as it is at a time of the first window.
    fn follow_time(&self, at: Instant, written: u64) {
        if at < self.0.player.borrow().timeline.now() {
            self.seek(Goal::Moment(at), Announcement::Nothing);
        }
        self.finish();
        {
            let timeline = &mut self.0.player.borrow_mut().timeline;
            timeline.advance_to(at);
            if timeline.lab().written() != written {
                timeline.restore(at, written);
            }
        }
        self.repaint();
        // The panels follow a few times a second, and once more at the end.
        let engine = std::rc::Rc::downgrade(&self.0);
        self.with_screen(|screen| {
            screen.picture.borrow_mut().get_or_insert_with(|| {
                Timeout::new(PICTURE_EVERY_MS, move || {
                    if let Some(inner) = engine.upgrade() {
                        let engine = Self(inner);
                        engine.with_screen(|screen| drop(screen.picture.take()));
                        engine.refresh();
                    }
                })
            });
        });
    }
}
