//! Web workers, and the channel of bytes between the app and each of them.
//!
//! A worker runs the app's own program, which the browser has already, without a window.

use std::cell::Cell;

use gloo::timers::callback::Timeout;
use gloo::worker::{HandlerId, Spawnable, WorkerBridge, WorkerScope};
use js_sys::{JsString, Reflect};
use ringside_viewer::worker::{Worker, WorkerKind};
use wasm_bindgen::prelude::*;

use crate::lazy::file_url;
use crate::translations::LanguageFile;

/// The script that starts a worker: see `static/worker.js`.
const SCRIPT: &str = "worker.js";

/// The time after which a worker looks for newer orders, in milliseconds.
const SLICE_MS: f64 = 25.0;

#[wasm_bindgen]
extern "C" {
    /// The `import.meta` of the program's script.
    type ImportMeta;

    #[wasm_bindgen(method, getter)]
    fn url(this: &ImportMeta) -> JsString;

    #[wasm_bindgen(thread_local_v2, js_namespace = import, js_name = meta)]
    static META: ImportMeta;
}

/// The app's end of the channel to a worker. Dropping it ends the worker.
pub(crate) type Bridge = WorkerBridge<Host>;

/// Starts a worker.
pub(crate) fn start(kind: WorkerKind, on_answer: impl Fn(Vec<u8>) + 'static) -> Bridge {
    let program = META.with(|meta| String::from(meta.url()));
    let wasm = format!("{}_bg.wasm", program.trim_suffix(".js"));
    let mut arguments = vec![program, wasm];
    if let Some(language) = LanguageFile::loaded() {
        arguments.extend([language.tag, language.url]);
    }
    let mut url = format!("{}#{}", script_url(), kind.name());
    for argument in arguments {
        url.push('&');
        url.push_str(&String::from(js_sys::encode_uri_component(&argument)));
    }
    Host::spawner().callback(on_answer).with_loader(true).as_module(false).spawn(&url)
}

/// Returns the URL of the script that starts a worker.
pub(crate) fn script_url() -> String {
    file_url(SCRIPT).unwrap_or_else(|| SCRIPT.to_owned())
}

/// How a worker has ended.
pub(crate) enum Failure {
    /// Its code did not arrive.
    Missing,
    Trap,
}

/// Returns the worker whose end an error reports: see `static/worker.js`.
pub(crate) fn failure_in(error: &web_sys::Event) -> Option<(WorkerKind, Failure)> {
    let message = Reflect::get(error, &"message".into()).ok()?.as_string()?;
    let (name, what) = message.split_once("The worker ")?.1.split_once(' ')?;
    let kind = WorkerKind::ALL.into_iter().find(|kind| kind.name() == name)?;
    Some((kind, if what.starts_with("could not start") { Failure::Missing } else { Failure::Trap }))
}

/// In a worker, returns what [`start`] has written into its address: its kind, and its language unless that is English.
pub(crate) fn own_task() -> Option<(WorkerKind, Option<LanguageFile>)> {
    let location = Reflect::get(&js_sys::global(), &"location".into()).ok()?;
    let fragment = Reflect::get(&location, &"hash".into()).ok()?.as_string()?;
    let mut arguments = fragment.strip_prefix('#')?.split('&');
    let name = arguments.next()?;
    let kind = WorkerKind::ALL.into_iter().find(|kind| kind.name() == name)?;
    let mut language = arguments.skip(2).filter_map(|text| js_sys::decode_uri_component(text).ok());
    let language = language.next().zip(language.next());
    Some((kind, language.map(|(tag, url)| LanguageFile { tag: tag.into(), url: url.into() })))
}

thread_local! {
    /// The worker on its way from [`Host::install`] to the host. Gloo creates the host without arguments.
    static INSTALLED: Cell<Option<Box<dyn Worker>>> = const { Cell::new(None) };
}

/// The worker's end of the channel.
pub(crate) struct Host {
    worker: Box<dyn Worker>,
    app: Option<HandlerId>,
    /// The timer of the next slice. It lets the worker first receive the orders that have arrived.
    next_slice: Option<Timeout>,
}

impl Host {
    /// Sets the worker that the host runs. Call it before the host is registered.
    pub(crate) fn install(worker: Box<dyn Worker>) {
        INSTALLED.set(Some(worker));
    }

    fn schedule(&mut self, scope: &WorkerScope<Self>) {
        let scope = scope.clone();
        self.next_slice =
            self.worker.is_busy().then(|| Timeout::new(0, move || scope.send_message(())));
    }
}

impl gloo::worker::Worker for Host {
    type Message = ();
    type Input = Vec<u8>;
    type Output = Vec<u8>;

    fn create(_scope: &WorkerScope<Self>) -> Self {
        let worker =
            INSTALLED.take().expect_throw("a worker is installed before its host is registered");
        Self { worker, app: None, next_slice: None }
    }

    fn received(&mut self, scope: &WorkerScope<Self>, order: Vec<u8>, app: HandlerId) {
        self.app = Some(app);
        self.worker.receive(&order);
        self.schedule(scope);
    }

    fn update(&mut self, scope: &WorkerScope<Self>, (): ()) {
        let end_ms = js_sys::Date::now() + SLICE_MS;
        while self.worker.is_busy() && js_sys::Date::now() < end_ms {
            if let (Some(answer), Some(app)) = (self.worker.work(), self.app) {
                scope.respond(app, answer);
            }
        }
        self.schedule(scope);
    }
}
