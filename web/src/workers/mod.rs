//! The page's web workers, so that it stays responsive: one computes PBS predictions, one searches seeds, one tries
//! every order of messages, and one reads measured latencies and predicts every choice of N, R and W with them.
//!
//! The page sends the [`Predictor`] an [`Order`]. It runs its jobs in slices and posts an [`Answer`] for each. A newer
//! order replaces an older one of the same kind, even one in progress. The [`Finder`] does the same with a [`FindJob`],
//! and the [`AdvisorWorker`] with an [`AdvisorOrder`].
//! A worker runs the page's own program, which the browser has already, without a window.

mod advisor;
mod codec;
mod finder;
mod job;
mod predictor;
mod prover;

use gloo::worker::Registrable;
use js_sys::{JsString, Reflect};
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::spawn_local;

pub(crate) use advisor::{
    AdviceJob, AdvisorAnswer, AdvisorOrder, AdvisorWorker, FileContent, FileJob,
};
pub(crate) use codec::Postcard;
pub(crate) use finder::{FindAnswer, FindJob, Finder};
pub(crate) use job::{Answer, Forecast, Job, Order, Part};
pub(crate) use predictor::Predictor;
pub(crate) use prover::{Asked, Prover};

use crate::parts::{file_address, table};
use crate::translations::Source;

/// The script that starts a worker: see `static/worker.js`.
const SCRIPT: &str = "worker.js";

/// The kind of a worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// The worker that predicts.
    Predictor,
    /// The worker that searches seeds.
    Finder,
    /// The worker that reads measured latencies, and predicts with them.
    Advisor,
    /// The worker that tries every order of messages.
    Prover,
}

impl Kind {
    /// The name in the address of the script.
    const fn name(self) -> &'static str {
        match self {
            Self::Predictor => "predictor",
            Self::Finder => "finder",
            Self::Advisor => "advisor",
            Self::Prover => "prover",
        }
    }

    /// Returns the address of the script that starts a worker of this kind.
    pub(crate) fn script(self) -> String {
        let program = META.with(|meta| String::from(meta.url()));
        let wasm = wasm_address(&program);
        let script = file_address(SCRIPT).unwrap_or_else(|| SCRIPT.to_owned());
        let language = Source::loaded().map(|it| [it.tag, it.address]);
        let named = [program, wasm].into_iter().chain(language.into_iter().flatten());
        let encoded = |it: String| format!("&{}", js_sys::encode_uri_component(&it));
        format!("{script}#{}{}", self.name(), named.map(encoded).collect::<String>())
    }
}

/// Returns the address of the WebAssembly file that belongs to the program's script.
fn wasm_address(script: &str) -> String {
    format!("{}_bg.wasm", script.strip_suffix(".js").unwrap_or(script))
}

#[wasm_bindgen]
extern "C" {
    /// The `import.meta` of the program's script.
    type ImportMeta;

    #[wasm_bindgen(method, getter)]
    fn url(this: &ImportMeta) -> JsString;

    #[wasm_bindgen(thread_local_v2, js_namespace = import, js_name = meta)]
    static META: ImportMeta;
}

table! {
    /// Registers a worker of a kind, so that it receives the page's messages.
    REGISTER in work: fn(Kind) = |kind| match kind {
        Kind::Predictor => Predictor::registrar().encoding::<Postcard>().register(),
        Kind::Finder => Finder::registrar().encoding::<Postcard>().register(),
        Kind::Prover => Prover::registrar().encoding::<Postcard>().register(),
        Kind::Advisor => AdvisorWorker::registrar().encoding::<Postcard>().register(),
    }
}

/// Starts the worker that the script's address names. Returns `false` on the page itself.
pub(crate) fn start() -> bool {
    if web_sys::window().is_some() {
        return false;
    }
    let get = |from: &JsValue, name: &str| Reflect::get(from, &name.into()).unwrap_or_default();
    let address = get(&get(&js_sys::global(), "location"), "hash").as_string().unwrap_or_default();
    let named = |kind: &Kind| address.starts_with(&format!("#{}&", kind.name()));
    let kind = [Kind::Predictor, Kind::Finder, Kind::Advisor, Kind::Prover].into_iter().find(named);
    let named = address.split('&').skip(3).map(|it| js_sys::decode_uri_component(it).ok());
    let language: Option<Vec<String>> = named.map(|it| it.map(String::from)).collect();
    spawn_local(async move {
        if let Some(Ok([tag, address])) = language.map(<[String; 2]>::try_from) {
            // Without it, the answers are English.
            let _ = Source { tag, address }.load().await;
        }
        // A part that does not arrive ends the worker, and the page goes on without it.
        if let (Ok(register), Some(kind)) = (REGISTER.load().await, kind) {
            register(kind);
        }
    });
    true
}
