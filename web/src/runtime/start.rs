//! The start of the app: reading the browser's state, and listening to its events.

use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::runs::url::UrlMessage;
use ringside_viewer::state::language::Language;
use ringside_viewer::state::storage::{Storage, StorageKey};
use ringside_viewer::{BrowserMessage, Chunk, Environment, Message, Viewer};
use wasm_bindgen_futures::spawn_local;
use web_sys::MediaQueryList;

use super::{ChunkCode, Runtime, RuntimeState, clock_ms};
use crate::browser::{double_click, history, storage, url, windows, workers};
use crate::lazy::{Loading, Missing};
use crate::translations::LanguageFile;

const PREFERS_DARK: &str = "(prefers-color-scheme: dark)";
const SMALL_WINDOW: &str = "(width < 860px), (height < 500px)";
const REDUCED_MOTION: &str = "(prefers-reduced-motion: reduce)";

/// The time after which a visible tab loads the code that stores a run, even without any input. An untouched first
/// minute must download only the first screen.
const SETTLED_MS: u32 = 60_000;

/// The events that count as the user's first input.
const INPUTS: [&str; 5] = ["pointermove", "pointerdown", "keydown", "focusin", "dragenter"];

impl Runtime {
    /// Loads the language and what the address needs, and starts the viewer. `load_chunk` loads the code of a chunk.
    ///
    /// # Errors
    ///
    /// The address holds a run, and the code that opens it did not arrive.
    pub(crate) async fn start(
        load_chunk: fn(Chunk) -> Loading<ChunkCode>,
    ) -> Result<Self, Missing> {
        let mut environment = environment();
        let has_run = environment.first_fragment().is_some();
        if has_run {
            // This only fetches the file while the language is loading. No text is read before that.
            spawn_local(async move { _ = load_chunk(Chunk::Navigation).await });
        }
        load_language(&mut environment).await;
        let navigation = if has_run { Some(load_chunk(Chunk::Navigation).await?) } else { None };
        let runtime = Self(Rc::new(RuntimeState {
            viewer: RefCell::new(Viewer::new(environment, Rc::new(clock_ms))),
            load_chunk,
            renderers: RefCell::default(),
            subscription: RefCell::default(),
            painters: RefCell::default(),
            on_frame: OnceCell::new(),
            is_frame_pending: Cell::default(),
            paint_ms: Cell::default(),
            timers: RefCell::default(),
            workers: RefCell::default(),
        }));
        if let Some(navigation) = navigation {
            runtime.install(Chunk::Navigation, navigation);
        }
        runtime.listen();
        double_click::ignore_second_clicks();
        Ok(runtime)
    }

    fn listen(&self) {
        let window = gloo::utils::window();
        let on = |name: &'static str, handle: fn(&Self)| {
            let runtime = self.clone();
            EventListener::new(&window, name, move |_| handle(&runtime)).forget();
        };
        // Not every browser has both events for a link that is entered into the address bar.
        on("popstate", Self::report_url);
        on("hashchange", Self::report_url);
        on("online", |runtime| runtime.send(BrowserMessage::RetryChunks));
        on("offline", |runtime| runtime.send(BrowserMessage::PageReachable(false)));
        on("pagehide", |runtime| runtime.send_while_leaving(UrlMessage::LeavePage.into()));
        on("storage", |runtime| {
            for key in StorageKey::SHARED_BY_TABS {
                runtime.send(Message::Stored(key, storage::load(key).unwrap_or_default()));
            }
        });
        let runtime = self.clone();
        let cancelable = EventListenerOptions::enable_prevent_default();
        EventListener::new_with_options(&window, "beforeunload", cancelable, move |event| {
            if runtime.0.viewer.try_borrow().is_ok_and(|viewer| viewer.model().has_unsaved_work()) {
                event.prevent_default();
            }
        })
        .forget();
        let runtime = self.clone();
        EventListener::new(&window, "error", move |event| {
            if let Some((kind, failure)) = workers::failure_in(event) {
                runtime.report_failure(kind, &failure);
            }
        })
        .forget();
        for name in INPUTS {
            let runtime = self.clone();
            EventListener::once(&window, name, move |_| runtime.send(BrowserMessage::FirstInput))
                .forget();
        }
        let runtime = self.clone();
        let delay_ms = if gloo::utils::document().hidden() { 0 } else { SETTLED_MS };
        Timeout::new(delay_ms, move || runtime.send(BrowserMessage::Settled)).forget();
        let runtime = self.clone();
        let on_hiding = move |_: &_| runtime.send_while_leaving(BrowserMessage::Settled.into());
        EventListener::once(&gloo::utils::document(), "visibilitychange", on_hiding).forget();
        self.report_changes(REDUCED_MOTION, BrowserMessage::ReducedMotion);
        self.report_changes(SMALL_WINDOW, BrowserMessage::SmallWindow);
    }

    /// Sends a message if the viewer is free. To navigate, Firefox may stop a frame halfway, which then never releases it.
    fn send_while_leaving(&self, message: Message) {
        if self.0.viewer.try_borrow_mut().is_ok() {
            self.send(message);
        }
    }

    fn report_changes(&self, query: &'static str, message: fn(bool) -> BrowserMessage) {
        if let Some(list) = media_query(query) {
            let runtime = self.clone();
            EventListener::new(&list, "change", move |_| runtime.send(message(matches(query))))
                .forget();
        }
    }

    fn report_url(&self) {
        let fragment = url::fragment();
        let entry = history::current();
        if entry.is_none() && fragment.as_deref().is_some_and(url::names_an_element) {
            self.send(RunMessage::AnchorFollowed);
        } else {
            self.send(RunMessage::UrlChanged { fragment, entry });
        }
    }
}

fn environment() -> Environment {
    Environment {
        app_url: url::page(),
        parameters: url::parameters(),
        fragment: url::fragment(),
        watched_student: url::take_watched_student(),
        entry: history::current(),
        storage: Storage::read(storage::load),
        is_storage_persistent: None,
        started_ms: (js_sys::Date::now() - clock_ms()) as u64,
        language: Language::English,
        missing_language: None,
        is_in_frame: windows::is_in_frame(),
        prefers_dark: matches(PREFERS_DARK),
        reduced_motion: matches(REDUCED_MOTION),
        is_window_small: matches(SMALL_WINDOW),
        tab_id: ((js_sys::Math::random() * 1e15) as u64).to_string(),
    }
}

/// Loads the texts of the language that the app should be in. If they do not arrive, the app is in English.
async fn load_language(environment: &mut Environment) {
    let language = environment.wanted_language();
    if language == Language::English {
        return;
    }
    if LanguageFile::of(language.tag()).load().await.is_ok() {
        environment.language = language;
        _ = gloo::utils::document_element().set_attribute("lang", language.tag());
    } else {
        environment.missing_language = Some(language);
    }
}

fn media_query(query: &str) -> Option<MediaQueryList> {
    gloo::utils::window().match_media(query).ok().flatten()
}

fn matches(query: &str) -> bool {
    media_query(query).is_some_and(|list| list.matches())
}
