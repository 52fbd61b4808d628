//! A live chart: a canvas with the strips, and their names, values and marks around it.

use std::rc::Rc;

use ringside_lab::axis::Tick;
use ringside_language::text;
use ringside_viewer::LayoutMessage;
use ringside_viewer::pictures::strips::{Series, SloRow, Strip, Strips, TimeSpan};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::theme::Theme;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use super::chart::use_canvas_layout;
use crate::components::widgets::glossary::Term;
use crate::graphics::charts::paint_strips;
use crate::runtime::use_runtime;

/// The share of the time axis below which a label is left out, because no word of it could be read.
const LEAST_LABEL_PERCENT: f64 = 6.0;

/// The props of `LiveChart`.
#[derive(PartialEq, Properties)]
pub(super) struct LiveChartProps {
    pub(super) title: &'static str,
    pub(super) strips: Rc<Strips>,
    pub(super) theme: Theme,
    /// A button for the row of the last SLO.
    pub(super) remedy: Option<Html>,
}

/// The strips of the last minute, each with its name and its present value.
#[component]
pub(super) fn LiveChart(props: &LiveChartProps) -> Html {
    let LiveChartProps { title, strips, theme, remedy } = props;
    let canvas = use_node_ref();
    let open_runbook = use_runtime().send_callback(LayoutMessage::ShowPanel(Some(SidePanel::Slos)));
    let visibility = use_canvas_layout(&canvas);
    use_effect_with(
        (canvas.clone(), strips.clone(), *theme, visibility),
        |(canvas, strips, ..)| {
            if let Some(canvas) = canvas.cast::<HtmlCanvasElement>() {
                paint_strips(&canvas, strips);
            }
        },
    );
    let time = &strips.time;
    let ends = strips.marks.iter().skip(1).map(|mark| Some(mark.at_ms)).chain([None]);
    let marks = strips
        .marks
        .iter()
        .zip(ends)
        .map(|(mark, end)| label(strips, &mark.label, mark.at_ms, end));
    let partitions = strips.partitions.iter().enumerate().map(|(index, band)| {
        let next = strips.partitions.get(index + 1);
        label(strips, text!("partition"), band.from_ms, next.map(|next| next.from_ms))
    });
    let ticks = time.ticks.iter().map(|tick| label(strips, &tick.text, tick.value, None));
    let rows = strips.strips.iter().enumerate().map(|(index, shown)| {
        let remedy = remedy.clone().filter(|_| index + 1 == strips.strips.len());
        let head = shown.slo.as_ref().map(|slo| slo_head(strips, slo, &open_runbook, remedy));
        strip(shown, head)
    });
    html! {
        <figure class="live" aria-label={*title}><div>
            <div class="live-marks" aria-hidden="true">{ for marks }</div>
            <canvas ref={canvas} role="img" aria-label={summary(strips)} />
            <div class="live-partitions" aria-hidden="true">{ for partitions }</div>
            <div class="live-strips">{ for rows }</div>
            <div class="live-ticks" aria-hidden="true">{ for ticks }</div>
        </div></figure>
    }
}

/// Renders a label that begins at a moment, and is cut off at another one.
fn label(strips: &Strips, text: &str, from_ms: f64, to_ms: Option<f64>) -> Html {
    let left = strips.time.position(from_ms) * 100.0;
    let width = to_ms.map_or(100.0, |to_ms| strips.time.position(to_ms) * 100.0 - left);
    if width < LEAST_LABEL_PERCENT {
        return Html::default();
    }
    html! { <span style={format!("left:{left:.2}%;max-width:{width:.2}%")}>{ text }</span> }
}

fn strip(strip: &Strip, head: Option<Html>) -> Html {
    let at_height = |class: &'static str, tick: &Tick| {
        html! { <span {class} style={format!("bottom:{:.1}%", strip.axis.position(tick.value) * 100.0)}>{ &tick.text }</span> }
    };
    let figure = |line: &Series| {
        html! {
            <p class={classes!(line.is_alarming.then_some("is-alarming"))}>
                <b>{ line.figure.as_deref().unwrap_or("\u{2013}") }</b>{ " " }
                <small>
                    if let Some(slo) = &strip.slo { <strong>{ slo.verdict }</strong>{ ", " } }
                    { &line.name }
                </small>
            </p>
        }
    };
    let is_calm =
        strip.slo.as_ref().is_some_and(|slo| slo.alerts.is_empty() && !strip.lines[0].is_alarming);
    html! {
        <div class={classes!("live-strip", is_calm.then_some("is-calm"),  (strip.lines.len() > 1).then_some("is-large"))}>
            { head }
            <div class="live-figures">{ for strip.lines.iter().map(figure) }</div>
            <div class="live-plot" aria-hidden="true">
                { for strip.axis.ticks.iter().map(|tick| at_height("live-tick", tick)) }
                if let Some(slo) = &strip.slo {
                    <span class="live-name">{ &strip.axis.name }</span>
                    { at_height("live-limit", &slo.threshold) }
                }
            </div>
        </div>
    }
}

/// Renders an SLO in words, and its alerts as bands above the scale.
fn slo_head(
    strips: &Strips,
    slo: &SloRow,
    open_runbook: &Callback<MouseEvent>,
    remedy: Option<Html>,
) -> Html {
    let band = |span: &TimeSpan| {
        let [from, to] =
            [span.from_ms, span.to_ms].map(|at_ms| strips.time.position(at_ms) * 100.0);

        html! { <span style={format!("left:{from:.2}%;width:{:.2}%", to - from)} /> }
    };
    html! {
        <>
            <div class="live-head">
                <b data-term={Term::Slo.english_name()}>{ &slo.statement }</b>
                { remedy }
                if let Some(clearing) = &slo.clearing {
                    <button type="button" class="link" title={text!("Runbook")} onclick={open_runbook}>{ clearing }</button>
                }
            </div>
            <div class="live-alerts" aria-hidden="true">{ for slo.alerts.iter().map(band) }</div>
        </>
    }
}

/// Describes the chart for screen readers: its plots, the figures of the phases, the partitions and the changes.
fn summary(strips: &Strips) -> String {
    let time = &strips.time;
    let lines = strips.strips.iter().flat_map(|strip| &strip.lines);
    let figures = lines
        .flat_map(|line| &line.labels)
        .map(|label| format!("{}: {}.", time.format_value(label.span.from_ms), label.text));
    let partitions = strips.partitions.iter().map(|band| {
        text!(
            "A partition from {from} to {to}.",
            from = time.format_value(band.from_ms),
            to = time.format_value(band.to_ms)
        )
    });
    let marks = strips
        .marks
        .iter()
        .map(|mark| format!("{}: {}.", time.format_value(mark.at_ms), mark.label));
    let names = strips.strips.iter().map(|strip| {
        format!("{}.", strip.slo.as_ref().map_or(&strip.axis.name, |slo| &slo.statement))
    });
    let sentences: Vec<String> = names.chain(figures).chain(partitions).chain(marks).collect();
    text!("A chart. {facts}", facts = sentences.join(" "))
}
