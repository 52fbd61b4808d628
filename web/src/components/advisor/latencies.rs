//! The selector for the latencies from which the advisor recommends N, R and W. The latencies come from a preset, from
//! the current run's network, or from a file of measurements.

use std::rc::Rc;

use ringside_lab::format::shortened_message;
use ringside_lab::pbs::Preset;
use ringside_language::text;
use ringside_planning::latencies::{Format, Note, Setting, Unit};
use ringside_viewer::features::advisor::{
    AdvisorMessage, AdvisorState, Field, LatencyFile, LatencySource,
};
use ringside_viewer::features::files::FileMessage;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::{File, HtmlInputElement};
use yew::prelude::*;

use super::form::{select_field, text_field};
use super::view::SharedAdvisorState;
use crate::browser::files;
use crate::components::widgets::{Choice, Select};
use crate::runtime::{Runtime, use_runtime};

/// The option values for the two sources that are not presets.
const NETWORK_CHOICE: &str = "network";
const FILE_CHOICE: &str = "file";

/// The props of `LatencySelector`.
#[derive(PartialEq, Properties)]
pub(super) struct LatencySelectorProps {
    /// The advisor's state.
    pub(super) state: SharedAdvisorState,
}

/// The selector for latencies, with a summary of the chosen file.
#[component]
pub(super) fn LatencySelector(props: &LatencySelectorProps) -> Html {
    let runtime = use_runtime();
    let input_ref = use_node_ref();
    let state = &props.state.0;
    let mut choices = vec![Choice::new("", text!("Choose\u{2026}"))];
    choices.extend(Preset::ALL.into_iter().map(|preset| Choice::new(preset.name(), preset.name())));
    choices.push(Choice::new(NETWORK_CHOICE, text!("This run\u{2019}s network")));
    // `file.job` is the request to parse the file, with the file's name and the settings that the user has given.
    choices.extend(state.file.iter().map(|file| Choice::new(FILE_CHOICE, file.job.name.clone())));
    let value = match &state.latencies {
        None => "",
        Some((LatencySource::Preset(preset), _)) => preset.name(),
        Some((LatencySource::Network, _)) => NETWORK_CHOICE,
        Some((LatencySource::File, _)) => FILE_CHOICE,
    };
    let on_choose = {
        let runtime = runtime.clone();
        Callback::from(move |value: String| select_source(&runtime, &value))
    };
    let on_open_click = {
        let input_ref = input_ref.clone();
        Callback::from(move |_: MouseEvent| {
            // A file input looks different in each browser, so it is hidden and this button clicks it.
            if let Some(input) = input_ref.cast::<HtmlInputElement>() {
                input.click();
            }
        })
    };
    let on_file_chosen = Callback::from({
        let runtime = runtime.clone();
        move |event: Event| {
            let input =
                event.target().and_then(|target| target.dyn_into::<HtmlInputElement>().ok());
            if let Some(input) = input {
                let file = input.files().and_then(|files| files.get(0));
                file.into_iter().for_each(|file| read_latency_file(runtime.clone(), file));
                // Clear the input, so that the same file can be chosen again after it has changed.
                input.set_value("");
            }
        }
    });
    html! {
        <section class="advisor-latencies" aria-label={text!("Latencies")}>
            <div class="advisor-source">
                <Select label={text!("Latencies")} {choices} {value} {on_choose} />
                <button type="button" onclick={on_open_click}>{ text!("Open a file") }</button>
                <input ref={input_ref} type="file" hidden={true} aria-label={text!("Latency file")} onchange={on_file_chosen} />
                if state.latencies.is_none() && state.file.is_none() {
                    <p class="advisor-hint">
                        { text!("HdrHistogram, YCSB or cassandra-stress logs, nodetool percentiles, \
                             Prometheus metrics, or a table of percentiles, operations or delays. \
                             You can also drag the file onto the app. It stays in your browser.") }
                    </p>
                }
            </div>
            if let Some(file) = file_to_describe(state) {
                { file_summary(&runtime, state, file) }
            }
        </section>
    }
}

/// Reads a file and sends it to the advisor. If the file is a scenario, the advisor uses its network delays.
fn read_latency_file(runtime: Runtime, file: File) {
    spawn_local(async move {
        match files::read(&file).await {
            Ok(bytes) => runtime.send(AdvisorMessage::ReadFile(file.name(), Rc::new(bytes))),
            Err(reason) => runtime.send(FileMessage::Unreadable(file.name(), reason)),
        }
    });
}

/// Returns the opened file if it needs a summary: either the file is the chosen source, or it cannot be used until the
/// user supplies more information.
fn file_to_describe(state: &AdvisorState) -> Option<&LatencyFile> {
    let is_used = matches!(state.latencies, Some((LatencySource::File, _)));
    state.file.as_ref().filter(|file| is_used || file.content.models.is_err())
}

/// Tells the advisor to use the source whose option value is `value`. The "Choose…" placeholder is ignored.
fn select_source(runtime: &Runtime, value: &str) {
    let source = match value {
        FILE_CHOICE => Some(LatencySource::File),
        NETWORK_CHOICE => Some(LatencySource::Network),
        _ => value.parse().ok().map(LatencySource::Preset),
    };
    if let Some(source) = source {
        runtime.send(AdvisorMessage::UseLatencies(source));
    }
}

/// Renders a summary of the file: what it contains, its problems, fields for missing information, and the assumptions
/// that were made to interpret it.
fn file_summary(runtime: &Runtime, state: &AdvisorState, file: &LatencyFile) -> Html {
    let LatencyFile { job, content, .. } = file;
    let models = content.models.as_ref().ok();
    // The advisor needs one-way delays, but many files hold round trips. There is one latency model for each way of
    // splitting a round trip into one-way delays.
    let latency_models = models.map_or(&[][..], |models| &models.all[..]);
    let assumptions = latency_models
        .iter()
        .map(|model| &model.assumption)
        .filter(|assumption| !assumption.is_empty());
    let notes = || content.notes.iter().chain(models.iter().flat_map(|models| &models.notes));
    let error_reason = content.models.as_ref().err().map(|error| &error.reason);
    let problems =
        notes().filter(|note| note.is_warning).map(|note| &note.message).chain(error_reason);
    let problem_line = |message: &String| {
        let full_stop = if message.ends_with('?') { "" } else { "." };
        html! { <p class="advisor-problem" role="alert">{ shortened_message(&format!("{}: {message}{full_stop}", job.name)) }</p> }
    };
    let note_item = |note: &Note| html! { <li>{ shortened_message(&note.message) }</li> };
    html! {
        <div class="advisor-file">
            if !content.summary.is_empty() {
                <p role="status"><b>{ &job.name }</b>{ format!(": {}.", content.summary) }</p>
            }
            { for problems.map(problem_line) }
            { missing_information_fields(runtime, state, file) }
            <details>
                <summary>{ text!("Assumptions") }</summary>
                <ul class="advisor-notes">
                    { for notes().filter(|note| !note.is_warning).map(note_item) }
                    { for assumptions.map(|assumption| html! { <li>{ assumption }</li> }) }
                </ul>
                if latency_models.len() > 1 {
                    <p>{ text!("The one-way delays were not measured. The last {ways} assumptions are ways to estimate them, and each figure is the range of their results.",
                        ways = latency_models.len()) }</p>
                }
            </details>
        </div>
    }
}

/// Renders a field for each piece of information that the file does not supply.
fn missing_information_fields(runtime: &Runtime, state: &AdvisorState, file: &LatencyFile) -> Html {
    let LatencyFile { job, content, series_names, columns } = file;
    let select =
        |field: Field, label: &'static str, placeholder: &'static str, choices: Vec<Choice>| {
            select_field(
                runtime,
                state,
                field,
                label,
                [vec![Choice::new("", placeholder)], choices].concat(),
            )
        };
    let from_file_placeholder = text!("as the file says");
    let measurement_points = [
        ("client", text!("a client")),
        ("coordinator", text!("a coordinator")),
        ("replica", text!("a replica")),
    ];
    html! {
        <div class="advisor-form">
            // A field appears if the parser needs its value, and stays visible once the user has filled it in.
            if content.asks_about(Setting::Format) || !job.format.is_empty() {
                { select(Field::Format, text!("Read it as"), text!("Choose\u{2026}"), Format::ALL.map(|format| Choice::new(format.id(), format.name())).into()) }
            }
            if content.asks_about(Setting::Unit) || !job.unit.is_empty() {
                { select(Field::Unit, text!("Time unit"), text!("Choose\u{2026}"), Unit::ALL.map(|unit| Choice::new(unit.symbol(), unit.name())).into()) }
            }
            if !columns.is_empty() {
                { select(Field::Column, text!("Latency column"), text!("Choose\u{2026}"), columns.iter().map(|name| Choice::new(name.clone(), name.clone())).collect()) }
            }
            if series_names.len() > 1 {
                { select(Field::SeriesName, text!("Series" in "file"), text!("all"), series_names.iter().map(|name| Choice::new(name.clone(), name.clone())).collect()) }
            }
            // To split a round trip into one-way delays, the advisor must know where and how it was measured.
            if content.has_round_trips {
                { select(Field::MeasuredAt, text!("Measured at"), from_file_placeholder, measurement_points.map(|(id, name)| Choice::new(id, name)).into()) }
                { text_field(state, Field::Level, text!("Measured level"), text!("such as QUORUM")) }
                { text_field(state, Field::RoundTrip, text!("Network round trip"), text!("such as 0.5ms")) }
            }
        </div>
    }
}
