//! The runtime passes messages to the viewer, carries out the viewer's effects, and hands each new view model to Yew.
//!
//! The *viewer* is the whole app as a state machine, without a browser.

mod effects;
mod start;

use std::cell::{Cell, OnceCell, RefCell};
use std::rc::{Rc, Weak};

use gloo::timers::callback::Timeout;
use ringside_viewer::worker::WorkerKind;
use ringside_viewer::{Chunk, LoadedFeature, Message, Timer, ViewModel, Viewer};
use wasm_bindgen::closure::Closure;
use web_sys::Performance;
use yew::{Callback, Html, hook, use_context};

use crate::browser::workers::Bridge;
use crate::lazy::Loading;

/// A function that renders a lazily loaded chunk of the app from the view model.
pub(crate) type Render = fn(&Runtime, &ViewModel) -> Html;

/// The code of a lazily loaded chunk of the app: a feature for the viewer, a render function, or both.
pub(crate) struct ChunkCode {
    pub(crate) feature: Option<LoadedFeature>,
    pub(crate) render: Option<Render>,
}

/// Something that paints itself outside Yew, such as a canvas. It is called on every animation frame, even if the view
/// model has not changed.
pub(crate) trait Painter {
    /// Paints the current state of the run.
    fn paint(&self, viewer: &Viewer);

    /// Reads the painter's colours from the stylesheet again, because the theme or the layout has changed.
    fn read_colours(&self) {}
}

/// A handle to the runtime. The runtime lives as long as the app, and all clones share it.
#[derive(Clone)]
pub(crate) struct Runtime(Rc<RuntimeState>);

/// The view model that Yew received last, and the callback that passes the next view model to Yew.
type ModelSubscription = (Rc<ViewModel>, Callback<Rc<ViewModel>>);

struct RuntimeState {
    viewer: RefCell<Viewer>,
    /// Starts to download the code of a lazily loaded chunk.
    load_chunk: fn(Chunk) -> Loading<ChunkCode>,
    /// The render functions of the chunks that are loaded.
    renderers: RefCell<Vec<(Chunk, Render)>>,
    /// Yew's subscription to view models, or `None` until `subscribe` is called.
    subscription: RefCell<Option<ModelSubscription>>,
    painters: RefCell<Vec<Weak<dyn Painter>>>,
    /// The callback for `requestAnimationFrame`.
    on_frame: OnceCell<Closure<dyn FnMut(f64)>>,
    /// Whether the browser has yet to call `on_frame`.
    is_frame_pending: Cell<bool>,
    /// The time that painting has taken since the beginning of the last frame, in milliseconds.
    paint_ms: Cell<f64>,
    /// One slot for each of the viewer's timers.
    timers: RefCell<[Option<Timeout>; Timer::COUNT]>,
    /// One slot for each kind of web worker, which holds the connection to that worker once it has started.
    workers: RefCell<[Option<Bridge>; WorkerKind::ALL.len()]>,
}

impl PartialEq for Runtime {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Returns the runtime, which `App` provides to all components.
#[hook]
pub(crate) fn use_runtime() -> Runtime {
    use_context().unwrap_or_else(|| unreachable!("App provides the runtime to all components"))
}

impl Runtime {
    /// Sends a message to the viewer.
    pub(crate) fn send(&self, message: impl Into<Message>) {
        self.handle(message.into());
    }

    /// The body of `send`. It is separate so that it is not compiled again for each type of message.
    fn handle(&self, message: Message) {
        self.0.viewer.borrow_mut().handle(message);
        self.flush();
    }

    /// Returns a callback that ignores its event and sends a message.
    pub(crate) fn send_callback<E>(&self, message: impl Into<Message>) -> Callback<E> {
        self.message_callback(message.into())
    }

    /// The body of `send_callback`. It is separate so that it is not compiled again for each type of message.
    fn message_callback<E>(&self, message: Message) -> Callback<E> {
        let runtime = self.clone();
        Callback::from(move |_| runtime.handle(message.clone()))
    }

    /// Returns a callback that ignores its event and calls a function with the runtime.
    pub(crate) fn callback<E>(&self, action: impl Fn(&Self) + 'static) -> Callback<E> {
        let runtime = self.clone();
        Callback::from(move |_| action(&runtime))
    }

    /// Returns the latest view model, which Yew may not have rendered yet.
    pub(crate) fn model(&self) -> Rc<ViewModel> {
        self.0.viewer.borrow().model()
    }

    /// Whether a control that sends this message may be shown. A challenge has only the controls that it allows.
    pub(crate) fn allows(&self, message: &Message) -> bool {
        self.model().guide.allows(message)
    }

    /// Reads data from the viewer that is too large or too short-lived for the view model.
    pub(crate) fn read<T>(&self, read: impl FnOnce(&Viewer) -> T) -> T {
        read(&self.0.viewer.borrow())
    }

    /// Like [`Runtime::read`], but first completes any pending jump in time and all background work.
    pub(crate) fn read_when_finished<T>(&self, read: impl FnOnce(&Viewer) -> T) -> T {
        self.0.viewer.borrow_mut().finish_work();
        self.flush();
        self.read(read)
    }

    /// Renders a lazily loaded chunk. Returns `None` if the chunk is not loaded yet, or has no render function.
    pub(crate) fn render(&self, chunk: Chunk, model: &ViewModel) -> Option<Html> {
        let renderers = self.0.renderers.borrow();
        let (_, render) = renderers.iter().find(|(loaded_chunk, _)| *loaded_chunk == chunk)?;
        Some(render(self, model))
    }

    /// Passes each new view model to `on_model`. The caller already has the view model `rendered`, so `on_model` is not
    /// called for that one.
    pub(crate) fn subscribe(&self, rendered: Rc<ViewModel>, on_model: Callback<Rc<ViewModel>>) {
        self.0.subscription.replace(Some((rendered, on_model)));
        self.flush();
    }

    /// Registers a painter, which paints now and on every frame for as long as the caller keeps it alive.
    pub(crate) fn add_painter(&self, painter: &Rc<dyn Painter>) {
        self.0.painters.borrow_mut().push(Rc::downgrade(painter));
        self.paint();
    }

    /// Makes all painters read their colours again, and repaints.
    pub(crate) fn read_colours(&self) {
        for painter in self.0.painters.borrow().iter().filter_map(Weak::upgrade) {
            painter.read_colours();
        }
        self.paint();
    }

    /// Calls all painters that are still alive.
    pub(crate) fn paint(&self) {
        let start_ms = clock_ms();
        self.0.painters.borrow_mut().retain(|painter| painter.strong_count() > 0);
        let viewer = self.0.viewer.borrow();
        for painter in self.0.painters.borrow().iter().filter_map(Weak::upgrade) {
            painter.paint(&viewer);
        }
        self.0.paint_ms.set(self.0.paint_ms.get() + clock_ms() - start_ms);
    }

    /// Carries out the viewer's effects, and publishes the view model if it has changed.
    fn flush(&self) {
        loop {
            // Carrying out an effect can send a message, which borrows the viewer. So poll in a separate statement,
            // which ends this borrow first.
            let effect = self.0.viewer.borrow_mut().poll_effect();
            let Some(effect) = effect else { break };
            self.carry_out(effect);
        }
        let model = self.model();
        if let Some((last_model, on_model)) = &mut *self.0.subscription.borrow_mut()
            && !Rc::ptr_eq(last_model, &model)
        {
            *last_model = model.clone();
            on_model.emit(model);
        }
    }
}

/// Reads the browser's clock, in milliseconds.
pub(crate) fn clock_ms() -> f64 {
    thread_local! {
        // Looking the clock up costs more than reading it.
        static CLOCK: Option<Performance> = gloo::utils::window().performance();
    }
    CLOCK.with(|clock| clock.as_ref().map_or(0.0, Performance::now))
}
