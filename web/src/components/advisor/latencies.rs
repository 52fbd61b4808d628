//! The choice of latencies: a preset, the run's network, or a file.

use std::rc::Rc;

use ringside_lab::pbs::Preset;
use ringside_language::text;
use ringside_planning::latencies::Unit;
use wasm_bindgen::JsCast;
use wasm_bindgen_futures::spawn_local;
use web_sys::{File, HtmlInputElement};
use yew::prelude::*;

use super::form::{select_field, text_field};
use super::view::Shared;
use crate::browser::files;
use crate::components::widgets::{Choice, Select};
use crate::engine::{Engine, use_run};
use crate::state::Notice;
use crate::state::advisor::{AdvisorAction, AdvisorState, Field, LatencyFile, Source};
use crate::state::staleness::InstrumentReadings;

/// The values of the choices that are no presets.
const NETWORK: &str = "network";
const FILE: &str = "file";

/// The props of `LatencyChoice`.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    /// The advisor's state.
    pub(super) state: Shared,
    /// The readings of the instruments, with the delays of the run's network.
    pub(super) readings: Rc<InstrumentReadings>,
}

/// The choice of latencies, and the description of the file.
#[component]
pub(super) fn LatencyChoice(props: &Props) -> Html {
    let engine = use_run();
    let input = use_node_ref();
    let state = &props.state.0;
    let mut choices = vec![Choice::new("", text!("Choose\u{2026}"))];
    choices.extend(Preset::ALL.into_iter().map(|it| Choice::new(it.name(), it.name())));
    choices.push(Choice::new(NETWORK, text!("This run\u{2019}s network")));
    choices.extend(state.file.iter().map(|it| Choice::new(FILE, it.job.name.clone())));
    let value = match &state.latencies {
        None => "",
        Some((Source::Preset(preset), _)) => preset.name(),
        Some((Source::Network, _)) => NETWORK,
        Some((Source::File, _)) => FILE,
    };
    let on_choose = {
        let (engine, readings) = (engine.clone(), props.readings.clone());
        Callback::from(move |value: String| choose(&engine, &readings, &value))
    };
    let on_open = {
        let input = input.clone();
        Callback::from(move |_: MouseEvent| {
            // A file field looks different in each browser, so a button stands in for it.
            if let Some(input) = input.cast::<HtmlInputElement>() {
                input.click();
            }
        })
    };
    let on_file = Callback::from({
        let engine = engine.clone();
        move |event: Event| {
            let input = event.target().and_then(|it| it.dyn_into::<HtmlInputElement>().ok());
            if let Some(input) = input {
                let file = input.files().and_then(|files| files.get(0));
                file.into_iter().for_each(|file| open(engine.clone(), file));
                // The same file can be chosen again after it has changed.
                input.set_value("");
            }
        }
    });
    html! {
        <section class="advisor-latencies" aria-label={text!("Latencies")}>
            <div class="advisor-source">
                <Select label={text!("Latencies")} {choices} {value} {on_choose} />
                <button type="button" onclick={on_open}>{ text!("Open a file") }</button>
                <input ref={input} type="file" hidden={true} aria-label={text!("Latency file")} onchange={on_file} />
                if state.latencies.is_none() && state.file.is_none() {
                    <p class="advisor-hint">
                        { text!("Logs of HdrHistogram, YCSB or cassandra-stress, percentiles of nodetool, histograms of Prometheus, \
                            or a CSV table. You can also drop the file on the page. It stays in your browser.") }
                    </p>
                }
            </div>
            if let Some(file) = shown_file(state) {
                { describe(&engine, state, file) }
            }
        </section>
    }
}

/// Reads a file that was chosen here: of a scenario, the delays of its network.
fn open(engine: Engine, file: File) {
    spawn_local(async move {
        match files::read(&file).await {
            Ok(bytes) => engine.read_latencies(&file.name(), bytes),
            Err(reason) => engine.refuse_file(&file.name(), &reason),
        }
    });
}

/// Returns the file if it is in use, or if something is missing before it can be.
fn shown_file(state: &AdvisorState) -> Option<&LatencyFile> {
    let is_used = matches!(state.latencies, Some((Source::File, _)));
    state.file.as_ref().filter(|file| is_used || file.content.split.is_err())
}

fn choose(engine: &Engine, readings: &InstrumentReadings, value: &str) {
    if value == FILE {
        return engine.advise(AdvisorAction::UseFile);
    }
    if let Ok(preset) = value.parse::<Preset>() {
        return engine.advise(AdvisorAction::Use(Source::Preset(preset), preset.legs()));
    }
    if value == NETWORK {
        match readings.close.as_ref().map(|close| &close.model_parameters) {
            Some(Ok(model)) => {
                engine.advise(AdvisorAction::Use(Source::Network, model.wars.legs().clone()));
            }
            Some(Err(reason)) => engine.say(Notice::refused(reason.clone())),
            None => {}
        }
    }
}

/// Describes the file's content and the assumptions, and asks for missing facts.
fn describe(engine: &Engine, state: &AdvisorState, file: &LatencyFile) -> Html {
    let LatencyFile { job, content, tags } = file;
    let units = || {
        let first = [Choice::new("", text!("Choose\u{2026}"))].into_iter();
        first.chain(Unit::ALL.into_iter().map(|it| Choice::new(it.symbol(), it.name()))).collect()
    };
    let series = || {
        let first = [Choice::new("", text!("all"))].into_iter();
        first.chain(tags.iter().map(|it| Choice::new(it.clone(), it.clone()))).collect()
    };
    let splittings = content.split.as_ref().map_or(&[][..], |split| &split.legs[..]);
    let assumed = splittings.iter().map(|(words, _)| words).filter(|words| !words.is_empty());
    html! {
        <div class="advisor-file">
            if !content.found.is_empty() {
                <p role="status"><b>{ &job.name }</b>{ format!(": {}.", content.found) }</p>
            }
            if let Err(reason) = &content.split {
                <p class="advisor-problem" role="alert">{ format!("{}: {reason}.", job.name) }</p>
            }
            <div class="advisor-form">
                if content.asks_unit {
                    { select_field(engine, state, Field::Unit, text!("Unit of the times"), units()) }
                }
                if tags.len() > 1 {
                    { select_field(engine, state, Field::Tag, text!("Series" in "file"), series()) }
                }
                if content.has_round_trips {
                    { text_field(state, Field::RoundTrip, text!("Network round trip"),
                        text!("such as 0.5ms")) }
                }
            </div>
            <details>
                <summary>{ text!("What is assumed") }</summary>
                <ul class="advisor-notes">
                    { for content.notes.iter().map(|note| html! { <li>{ note }</li> }) }
                    { for assumed.map(|words| html! { <li>{ words }</li> }) }
                </ul>
                if splittings.len() > 1 {
                    <p>{ text!("Nobody measured the single ways, so every figure is a range over the last {ways} of these assumptions.",
                        ways = splittings.len()) }</p>
                }
            </details>
        </div>
    }
}
