//! The buttons that save the run's history and its event log.
//!
//! The app does not keep every event, so an export simulates the run again. It works in short slices, between which the browser
//! can paint. The browser takes each slice's text over, so the program's memory does not grow.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;
use ringside_lab::export::{MAX_EXPORT_BYTES, RecordFormat, RunExport, Transcript};
use ringside_lab::format::{measured_duration, thousands};
use ringside_lab::{Duration, Scenario};
use ringside_language::text;
use web_sys::Blob;
use yew::prelude::*;

use super::notify_of_download;
use crate::browser::files;
use crate::runtime::{Runtime, use_runtime};

/// The real time that one slice of work may take.
const SLICE_MS: f64 = 25.0;

/// The number of journal entries that are exported before the time is checked again.
const ENTRIES_PER_TIME_CHECK: u64 = 1_000;

/// The props of `HistoryExport`.
#[derive(PartialEq, Properties)]
pub(super) struct HistoryExportProps {
    /// The scenario of the shown run.
    pub(super) scenario: Rc<Scenario>,
}

/// A file that is being written.
struct Job {
    export: RunExport,
    /// The text so far, as a list of blobs.
    pieces: js_sys::Array,
    file_name: String,
    media_type: &'static str,
}

/// An export that was not begun.
#[derive(Clone, Copy)]
struct TooLarge {
    format: RecordFormat,
    bytes: u64,
    /// The virtual time that can be saved instead.
    offered: Duration,
}

impl TooLarge {
    fn describe(self) -> String {
        let [size, most] = [self.bytes, MAX_EXPORT_BYTES].map(|bytes| thousands(bytes / 1_000_000));
        text!("The whole run would take about {size} MB, and the app saves up to {most} MB.")
    }

    fn offer(self) -> String {
        let time = measured_duration(self.offered);
        match self.format {
            RecordFormat::History => text!("Save the first {time}"),
            RecordFormat::Shiviz => text!("Save the last {time}"),
        }
    }
}

/// The file that is being written, or `None`.
type CurrentJob = Rc<RefCell<Option<Job>>>;

/// Renders one button for each format, and a progress bar while a file is being written.
#[component]
pub(super) fn HistoryExport(props: &HistoryExportProps) -> Html {
    let runtime = use_runtime();
    let job: CurrentJob = use_mut_ref(|| None);
    let progress = use_state(|| None::<f64>);
    // Closing the dialog cancels the writing.
    use_effect_with((), {
        let job = job.clone();
        move |()| move || drop(job.take())
    });
    let too_large = use_state(|| None);
    let begin = |format: RecordFormat, accepts_part: bool| {
        let too_large = too_large.setter();
        let runtime = runtime.clone();
        let scenario = props.scenario.clone();
        let job = job.clone();
        let setter = progress.setter();
        Callback::from(move |_: MouseEvent| {
            let (ending, media_type) = match format {
                RecordFormat::History => ("-history.jsonl", "application/jsonl"),
                RecordFormat::Shiviz => ("-shiviz.log", "text/plain"),
            };
            let (span, bytes) = runtime.read_when_finished(|viewer| {
                (format.span(viewer.lab()), format.estimated_bytes(viewer.lab()))
            });
            if bytes > MAX_EXPORT_BYTES && !accepts_part {
                return too_large.set(Some(TooLarge {
                    format,
                    bytes,
                    offered: span.end().since(*span.start()),
                }));
            }
            too_large.set(None);
            let export = runtime.read(|viewer| RunExport::of(viewer.timeline(), format, span));
            let file_name = files::name(&scenario, ending);
            job.replace(Some(Job { export, pieces: js_sys::Array::new(), file_name, media_type }));
            setter.set(Some(0.0));
            write_slice(job.clone(), setter.clone(), runtime.clone());
        })
    };
    let on_cancel = {
        let job = job.clone();
        let progress = progress.clone();
        Callback::from(move |_: MouseEvent| {
            job.take();
            progress.set(None);
        })
    };
    let is_busy = progress.is_some();
    html! {
        <>
            <div class="export-row">
                <button type="button" disabled={is_busy} onclick={begin(RecordFormat::History, false)}>
                    { text!("Save history") }
                </button>
                <button type="button" disabled={is_busy} onclick={begin(RecordFormat::Shiviz, false)}>
                    { text!("Save ShiViz log") }
                </button>
            </div>
            if let Some(warning) = Transcript::warning(&props.scenario) {
                <p>{ warning }</p>
            }
            <div class="export-row" role="status">
                if let Some(too_large) = *too_large {
                    <span>{ too_large.describe() }</span>
                    <button type="button" onclick={begin(too_large.format, true)}>{ too_large.offer() }</button>
                }
                if let Some(share) = *progress {
                    <span>{ text!("Writing: {percent:.0}%", percent = share * 100.0) }</span>
                    <progress max="1" value={share.to_string()} aria-hidden="true" />
                    <button type="button" onclick={on_cancel}>{ text!("Stop writing") }</button>
                }
            </div>
        </>
    }
}

/// Continues the export for one slice. It then schedules the next slice, or downloads the finished file.
fn write_slice(current: CurrentJob, progress: UseStateSetter<Option<f64>>, runtime: Runtime) {
    let now = || gloo::utils::window().performance().map_or(0.0, |performance| performance.now());
    let began_ms = now();
    let (is_done, share) = {
        let mut current = current.borrow_mut();
        let Some(job) = current.as_mut() else { return };
        let mut is_done = false;
        while !is_done && now() - began_ms < SLICE_MS {
            is_done = job.export.advance(ENTRIES_PER_TIME_CHECK);
        }
        let text = js_sys::Uint8Array::from(&job.export.take_text()[..]);
        let Ok(piece) = Blob::new_with_u8_array_sequence(&js_sys::Array::of1(&text)) else {
            progress.set(None);
            return notify_of_download(&runtime, &job.file_name, false);
        };
        job.pieces.push(&piece);
        (is_done, job.export.progress())
    };
    if !is_done {
        progress.set(Some(share));
        Timeout::new(0, move || write_slice(current, progress, runtime)).forget();
        return;
    }
    progress.set(None);
    let Some(Job { pieces, file_name, media_type, .. }) = current.take() else { return };
    notify_of_download(&runtime, &file_name, files::save_pieces(&file_name, media_type, &pieces));
}
