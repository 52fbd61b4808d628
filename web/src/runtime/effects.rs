//! Carrying out the viewer's effects in the browser.

use gloo::timers::callback::Timeout;
use ringside_viewer::modes::lecture::LectureMessage;
use ringside_viewer::state::storage::{StorageKey, with_line};
use ringside_viewer::worker::WorkerKind;
use ringside_viewer::{BrowserMessage, Chunk, Effect, Message, WindowMessage};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use wasm_bindgen_futures::spawn_local;

use super::{ChunkCode, Runtime};
use crate::browser::workers::Failure;
use crate::browser::{history, memory, storage, url, windows, workers};

/// The budget of the simulation in one frame, in milliseconds.
const FRAME_BUDGET_MS: f64 = 8.0;

impl Runtime {
    pub(super) fn carry_out(&self, effect: Effect) {
        let runtime = self.clone();
        match effect {
            Effect::RequestFrame => self.request_frame(),
            Effect::Paint => self.paint(),
            Effect::SetTimer(timer, after_ms) => {
                let timeout =
                    Timeout::new(after_ms, move || runtime.send(BrowserMessage::Timer(timer)));
                self.0.timers.borrow_mut()[timer as usize] = Some(timeout);
            }
            Effect::LoadChunk(chunk) => spawn_local(async move {
                match (runtime.0.load_chunk)(chunk).await {
                    Ok(code) => runtime.install(chunk, code),
                    Err(_) => runtime.report_missing(BrowserMessage::ChunkMissing(chunk)),
                }
            }),
            Effect::History(effect) => {
                if history::change(&effect).is_err() {
                    self.send(BrowserMessage::UrlRefused);
                }
            }
            Effect::Reload => _ = gloo::utils::window().location().reload(),
            Effect::Store(key, text) => {
                if !storage::save(key, &text) {
                    self.send(BrowserMessage::NotStored(key));
                }
            }
            Effect::StoreLecture(source, entry) => {
                let key = StorageKey::Lectures;
                let stored = storage::load(key).unwrap_or_default();
                if !storage::save(key, &with_line(&stored, &source, entry.as_deref())) {
                    self.send(LectureMessage::NotStored { source, stored });
                }
            }
            Effect::PersistStorage => spawn_local(async move {
                runtime.send(BrowserMessage::StoragePersistent(storage::persist().await));
            }),
            Effect::CopyToClipboard { text, done, refused } => spawn_local(async move {
                runtime.send(if url::copy_to_clipboard(&text).await { done } else { refused });
            }),
            Effect::SendToWorker(kind, order) => self.send_to_worker(kind, order),
            Effect::StopWorker(kind) => self.0.workers.borrow_mut()[kind as usize] = None,
            Effect::OpenSecondWindow(url) => {
                if !windows::open(&url, &self.model().tab_id) {
                    self.send(WindowMessage::Blocked);
                }
            }
        }
    }

    pub(super) fn install(&self, chunk: Chunk, code: ChunkCode) {
        self.0.renderers.borrow_mut().extend(code.render.map(|render| (chunk, render)));
        self.0.viewer.borrow_mut().install(chunk, code.feature);
        self.flush();
    }

    /// Reports that some code did not arrive, and then whether a reload would succeed.
    fn report_missing(&self, message: BrowserMessage) {
        self.send(message);
        let runtime = self.clone();
        spawn_local(async move {
            runtime.send(BrowserMessage::PageReachable(url::is_reachable(&url::page()).await));
        });
    }

    pub(super) fn report_failure(&self, worker: WorkerKind, failure: &Failure) {
        self.send(Message::WorkerStopped(worker));
        if matches!(failure, Failure::Missing) {
            self.report_missing(BrowserMessage::WorkerMissing);
        }
    }

    /// Requests an animation frame. The browser holds it back while the tab is hidden.
    fn request_frame(&self) {
        if self.0.is_frame_pending.replace(true) {
            return;
        }
        let on_frame = self.0.on_frame.get_or_init(|| {
            let runtime = self.clone();
            Closure::new(move |now_ms| {
                runtime.0.is_frame_pending.set(false);
                runtime.tick(now_ms);
            })
        });
        _ = gloo::utils::window().request_animation_frame(on_frame.as_ref().unchecked_ref());
    }

    /// Does the work of a frame that the browser is holding back.
    pub(crate) fn tick_now(&self) {
        if let Some(clock) = gloo::utils::window().performance() {
            self.tick(clock.now());
        }
    }

    fn tick(&self, now_ms: f64) {
        memory::reserve();
        let mut viewer = self.0.viewer.borrow_mut();
        viewer.record_memory(memory::size());
        viewer.record_paint_time(self.0.paint_ms.take());
        viewer.tick(now_ms, FRAME_BUDGET_MS);
        drop(viewer);
        self.flush();
    }

    fn send_to_worker(&self, kind: WorkerKind, order: Vec<u8>) {
        let mut bridges = self.0.workers.borrow_mut();
        let bridge = bridges[kind as usize].get_or_insert_with(|| {
            // The app hears nothing if the worker's own script does not arrive.
            let runtime = self.clone();
            spawn_local(async move {
                if !url::is_reachable(&workers::script_url()).await {
                    runtime.report_failure(kind, &Failure::Missing);
                }
            });
            let runtime = self.clone();
            workers::start(kind, move |answer| {
                let runtime = runtime.clone();
                // An answer can stop its worker, which gloo does not allow while it delivers that answer.
                spawn_local(async move { runtime.send(Message::WorkerAnswer(kind, answer)) });
            })
        });
        bridge.send(order);
    }
}
