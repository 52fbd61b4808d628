//! The program as a web worker: it loads one of the viewer's workers and runs it.

use gloo::worker::Registrable;
use ringside_viewer::modes::lesson::worker::LessonChecker;
use ringside_viewer::panels::find::worker::Finder;
use ringside_viewer::panels::guarantees::worker::Prover;
use ringside_viewer::panels::settings::worker::LatencyReader;
use ringside_viewer::views::compare::worker::Comparer;
use ringside_viewer::views::staleness::worker::Predictor;
use ringside_viewer::worker::{Worker, WorkerKind};

use crate::browser::workers::{self, Host};
use crate::lazy::{Loading, lazy};

/// Runs the worker that the address of the script names.
pub(crate) async fn run() {
    let Some((kind, language)) = workers::own_task() else { return };
    let loading = load(kind);
    if let Some(language) = language {
        // Without the texts, the answers are English.
        _ = language.load().await;
    }
    let Ok(worker) = loading.await else {
        // worker.js passes an unhandled rejection on to the app, which offers to try again.
        _ = js_sys::Promise::reject(&"its code did not arrive".into());
        return;
    };
    Host::install(worker);
    Host::registrar().register();
}

fn load(kind: WorkerKind) -> Loading<Box<dyn Worker>> {
    match kind {
        WorkerKind::Predictor => lazy!(predictor: Box<dyn Worker> = Box::new(Predictor::default())),
        WorkerKind::Finder => lazy!(finder: Box<dyn Worker> = Box::new(Finder::default())),
        WorkerKind::Comparer => {
            lazy!(comparer: Box<dyn Worker> = Box::new(Comparer::default()))
        }
        WorkerKind::LatencyReader => {
            lazy!(latency_reader: Box<dyn Worker> = Box::new(LatencyReader::default()))
        }
        WorkerKind::LessonChecker => {
            lazy!(lesson_checker: Box<dyn Worker> = Box::new(LessonChecker::default()))
        }
        WorkerKind::Prover => lazy!(prover: Box<dyn Worker> = Box::new(Prover::default())),
    }
}
