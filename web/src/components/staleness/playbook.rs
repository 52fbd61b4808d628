//! The playbook: a table with one row per choice of N, R and W.

use std::rc::Rc;

use crate::workers::Forecast;
use ringside_lab::instruments::QuorumFigures;
use ringside_lab::promises::{Exception, Promise, Strength};
use ringside_lab::{Command, Instant, Quorum};
use ringside_language::text;
use yew::prelude::*;

use crate::engine::{Engine, use_run};
use crate::format;
use crate::state::playbook::{level_names, rows, survives};
use crate::state::prediction::Predictions;
use crate::state::staleness::{Close, InstrumentReadings};

/// The props of `Playbook`.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) readings: Rc<InstrumentReadings>,
    /// The predictions of PBS.
    pub(super) predictions: Rc<Predictions>,
    /// The N, R and W in force.
    pub(super) quorum: Quorum,
    /// The number of nodes, which N cannot exceed.
    pub(super) nodes: usize,
}

/// The text of a cell whose value is unknown.
const NOTHING: &str = "\u{2013}";

/// A table with one row per choice: what it promises, what PBS predicts, what was measured while it was in
/// force, and a button that applies it.
#[component]
pub(super) fn Playbook(props: &Props) -> Html {
    let engine = use_run();
    let close = props.readings.close.as_ref();
    let row = |quorum: Quorum| row(&engine, props, quorum);
    let promise = close.and_then(|close| close.promise(props.quorum));
    html! {
        <section class="playbook" aria-labelledby="playbook-heading">
            <h3 id="playbook-heading" class="visually-hidden">{ text!("Playbook") }</h3>
            <div class="playbook-room" tabindex="0" role="region" aria-label={text!("Playbook, as a table")}>
                <table>
                    <caption class="visually-hidden">
                        { text!("Choices of N, R and W, what each promises, what PBS predicts and what was measured") }
                    </caption>
                    { head() }
                    <tbody>{ for rows(props.quorum).into_iter().map(row) }</tbody>
                </table>
            </div>
            if let Some(promise) = promise {
                <p class="playbook-effect">{ effect_in_force(props.quorum, promise) }</p>
            }
            <p class="sentence">{ legend(close.map_or(Instant::ZERO, |it| it.by_quorum_since)) }</p>
        </section>
    }
}

/// Describes the choice in force, its effect, and what contradicts its promise.
fn effect_in_force(quorum: Quorum, promise: &Promise) -> String {
    let (n, r, w) = (quorum.n(), quorum.r(), quorum.w());
    let mut sentences = vec![format!("N = {n}, R = {r}, W = {w}: {}.", promise.effect(quorum))];
    sentences.extend(promise.exceptions.iter().map(Exception::words));
    sentences.join(" ")
}

/// Describes the columns of figures. Those that are measured begin again at `since`.
fn legend(since: Instant) -> String {
    let since = if since > Instant::ZERO {
        text!(
            " since {time}, when the latency, the load or a mechanism was last changed",
            time = format::moment(since)
        )
    } else {
        String::new()
    };
    text!(
        "Predicted: the share of reads that are fresh the moment a write is acknowledged, and how long the \
         slowest one in a hundred takes, if a key\u{2019}s own replicas answer. Measured: while a row was in force{since}."
    )
}

fn head() -> Html {
    let of = |text: &'static str| html! { <th scope="col">{ text }</th> };
    html! {
        <thead>
            <tr>
                <th scope="col" rowspan="2">{ text!("N, R, W") }</th>
                <th scope="col" rowspan="2" class="is-wrapped">
                    <abbr title={text!(
                        "Whether every read meets the last write: R + W is above N, and nothing contradicts it now"
                    )}>
                        { text!("meets the last write") }
                    </abbr>
                </th>
                <th scope="colgroup" colspan="2">{ text!("survives failures") }</th>
                <th scope="colgroup" colspan="3">{ text!("predicted") }</th>
                <th scope="colgroup" colspan="3">{ text!("measured") }</th>
            </tr>
            <tr>
                { of(text!("reads" in "short")) }{ of(text!("writes" in "short")) }
                { of(text!("fresh")) }{ of(text!("read p99")) }{ of(text!("write p99")) }
                { of(text!("stale")) }{ of(text!("read p99")) }{ of(text!("write p99")) }
            </tr>
        </thead>
    }
}

fn row(engine: &Engine, props: &Props, quorum: Quorum) -> Html {
    let close = props.readings.close.as_ref();
    let promise = close.and_then(|close| close.promise(quorum));
    let strength = promise.map(Promise::strength);
    let measured = close
        .and_then(|close: &Close| close.by_quorum.iter().find(|figures| figures.quorum == quorum));
    let predicted = props.predictions.row(quorum);
    let (n, r, w) = (quorum.n(), quorum.r(), quorum.w());
    let runs = quorum == props.quorum;
    let too_many = usize::from(n) > props.nodes;
    let on_click = {
        let engine = engine.clone();
        Callback::from(move |_: MouseEvent| engine.act(Command::Quorum { n, r, w }))
    };
    let title = match promise {
        _ if too_many => text!("It needs {n} nodes"),
        promise => promise.map(|promise| promise.effect(quorum)).unwrap_or_default(),
    };
    let cell = |text: String| html! { <td>{ text }</td> };
    html! {
        <tr key={format!("{n}-{r}-{w}")} class={classes!(runs.then_some("is-running"))}
            aria-current={runs.then_some("true")}>
            <th scope="row">
                <button type="button" class="playbook-row" {title} disabled={too_many}
                    aria-label={text!("Apply {n}, {r}, {w} as N, R, W")} onclick={on_click}>
                    { format!("{n}, {r}, {w}") }
                </button>
                <small class="playbook-levels">{ level_names(quorum) }</small>
                if runs {
                    <span class="visually-hidden">{ text!("runs now") }</span>
                }
            </th>
            { cell(strength.map_or(NOTHING, meets).to_owned()) }
            { cell(survives(quorum, r)) }
            { cell(survives(quorum, w)) }
            { for forecast(predicted, strength).map(cell) }
            { for figures(measured).map(cell) }
        </tr>
    }
}

/// Whether every read meets the last write, in a word.
fn meets(strength: Strength) -> &'static str {
    match strength {
        Strength::Kept => text!("always"),
        Strength::Broken => text!("not now"),
        Strength::Absent => text!("not always"),
    }
}

/// Writes the predicted share of fresh reads at once, and the predicted 99% quantiles of latency. PBS knows nothing
/// of what breaks a promise: its share is then the most that can be.
fn forecast(forecast: Option<&Forecast>, strength: Option<Strength>) -> [String; 3] {
    let Some(forecast) = forecast else { return [NOTHING; 3].map(str::to_owned) };
    let fresh = forecast.fresh.first().map(|(_, share)| (share.value * 1e3).round() / 1e3);
    let p99 = |quantiles: &[ringside_lab::pbs::Quantile]| {
        let found = quantiles.iter().find(|it| (it.quantile - 0.99).abs() < 1e-9);
        short(found.map(|it| it.value_ms))
    };
    let at_most = if strength == Some(Strength::Broken) { "\u{2264} " } else { "" };
    [
        fresh.map_or(NOTHING.to_owned(), |share| format!("{at_most}{}", format::percent(share))),
        p99(&forecast.read_ms),
        p99(&forecast.write_ms),
    ]
}

/// Writes the measured share of stale reads, and the measured 99% quantiles of latency.
fn figures(figures: Option<&QuorumFigures>) -> [String; 3] {
    let Some(figures) = figures else { return [NOTHING; 3].map(str::to_owned) };
    let stale = (figures.reads > 0).then(|| format::share_of(figures.stale, figures.reads));
    [
        stale.unwrap_or_else(|| NOTHING.to_owned()),
        short(figures.read_p99_ms),
        short(figures.write_p99_ms),
    ]
}

fn short(ms: Option<f64>) -> String {
    ms.map_or(NOTHING.to_owned(), format::length_ms)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_broken_promise_limits_its_prediction() {
        let share = ringside_lab::pbs::Share { value: 1.0, low: 1.0, high: 1.0 };
        let certain = Forecast { fresh: vec![(0.0, share)], ..Forecast::default() };
        let fresh = |strength| forecast(Some(&certain), Some(strength))[0].clone();
        assert_eq!(fresh(Strength::Kept), "100%");
        assert_eq!(fresh(Strength::Broken), "\u{2264} 100%");
    }

    #[test]
    fn measured_columns_name_their_beginning() {
        assert!(legend(Instant::ZERO).ends_with("while a row was in force."));
        assert!(legend(Instant::from_us(2_500_000)).contains("since 2.500 s, when the latency"));
    }

    #[test]
    fn unknown_figures_are_dashes() {
        assert_eq!(forecast(None, None), [NOTHING; 3]);
        assert_eq!(figures(None), [NOTHING; 3]);
        let figures = figures(Some(&QuorumFigures {
            quorum: Quorum::new(3, 1, 1).expect("possible sizes"),
            in_force_ms: 1.0,
            reads: 400,
            stale: 3,
            writes: 0,
            failed: 0,
            read_p99_ms: Some(21.26),
            write_p99_ms: None,
        }));
        assert_eq!(figures, ["0.75%", "21.3 ms", NOTHING]);
    }
}
