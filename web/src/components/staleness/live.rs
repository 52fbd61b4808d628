//! A live chart: a canvas with the strips, and their names, values and marks around it.

use std::rc::Rc;

use ringside_language::text;
use ringside_viewer::pictures::strips::{Strip, Strips};
use ringside_viewer::state::theme::Theme;
use web_sys::HtmlCanvasElement;
use yew::prelude::*;

use super::chart::use_canvas_layout;
use super::slo::badge;
use crate::components::widgets::glossary::Term;
use crate::graphics::charts::paint_strips;

/// The share of the time axis below which a label is left out, because no word of it could be read.
const LEAST_LABEL_PERCENT: f64 = 6.0;

/// The props of `LiveChart`.
#[derive(PartialEq, Properties)]
pub(super) struct LiveChartProps {
    pub(super) title: &'static str,
    pub(super) strips: Rc<Strips>,
    pub(super) theme: Theme,
}

/// The strips of the last minute, each with its name and its present value.
#[component]
pub(super) fn LiveChart(props: &LiveChartProps) -> Html {
    let LiveChartProps { title, strips, theme } = props;
    let canvas = use_node_ref();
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
    html! {
        <figure class="live" aria-label={*title}><div>
            <div class="live-marks" aria-hidden="true">{ for marks }</div>
            <canvas ref={canvas} role="img" aria-label={summary(strips)} />
            <div class="live-partitions" aria-hidden="true">{ for partitions }</div>
            <dl class="live-values">{ for strips.strips.iter().map(present_value) }</dl>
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

fn present_value(strip: &Strip) -> Html {
    html! {
        <div>
            <dt data-term={strip.standing.map(|_| Term::Slo.english_name())}>{ &strip.axis.name }</dt>
            <dd class={classes!(strip.is_alarming.then_some("is-alarming"))}>
                <b>{ strip.current_value.as_deref().unwrap_or("\u{2013}") }</b>
                if strip.current_value.is_some() {
                    <small>{ strip.period_label() }</small>
                }
                { strip.standing.map(badge) }
            </dd>
            <dd class="live-axis" aria-hidden="true">
                { for strip.axis_labels().iter().map(|(height, text)| html! { <span style={format!("bottom:{:.1}%", height * 100.0)}>{ text }</span> }) }
            </dd>
        </div>
    }
}

/// Describes the last minute for screen readers: the highest value of each strip, the partitions and the changes.
fn summary(strips: &Strips) -> String {
    let time = &strips.time;
    let highest = strips.strips.iter().filter_map(|strip| {
        let most = strip.values.iter().filter_map(|(_, value)| *value).reduce(f64::max)?;
        Some(text!(
            "{name}: at most {most}.",
            name = strip.axis.name,
            most = strip.axis.format_value(most)
        ))
    });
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
    let sentences: Vec<String> = highest.chain(partitions).chain(marks).collect();
    text!("The last minute. {facts}", facts = sentences.join(" "))
}
