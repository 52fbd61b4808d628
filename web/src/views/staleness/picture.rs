//! A chart that is laid out for the room that it has on the screen.

use std::rc::Rc;

use ringside_lab::axis::Tick;
use ringside_lab::plot::Plot;
use ringside_lab::story::Percentile;
use ringside_language::text;
use ringside_viewer::LayoutMessage;
use ringside_viewer::drawing::scene::Rect;
use ringside_viewer::drawing::scene::{Highlight, Size, TextStyle};
use ringside_viewer::drawing::values::ValueMarks;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::theme::Theme;
use ringside_viewer::views::cases::CaseMessage;
use ringside_viewer::views::staleness::picture::Chart;
use ringside_viewer::views::staleness::strips::{Strip, Strips};
use ringside_viewer::views::staleness::{WindowPlot, WriteChart};
use web_sys::Element;
use yew::prelude::*;

use crate::browser::resize_observer::ResizeWatcher;
use crate::graphics::charts::{Palette, paint};
use crate::runtime::{Runtime, use_runtime};
use crate::views::picture::DrawnScene;
use crate::widgets::{picker, shapes_of_group};

/// The size from which a chart grows with its room.
const USUAL: Size = Size { width: 900.0, height: 560.0 };

/// What a chart shows.
#[derive(PartialEq)]
pub(crate) enum ChartData {
    Strips(Rc<Strips>),
    OneWrite(Option<Rc<WriteChart>>, Rc<ValueMarks>),
    Plot {
        windows: Option<Rc<WindowPlot>>,
        plot: Rc<Plot>,
        legend: Vec<String>,
        description: String,
    },
}

#[derive(PartialEq, Properties)]
pub(crate) struct ChartPictureProps {
    pub(crate) data: ChartData,
    pub(crate) theme: Theme,
    /// Whether a click on the limit of an SLO changes it, and a click on a stale read opens it.
    #[prop_or_default]
    pub(crate) is_free: bool,
    #[prop_or_default]
    pub(crate) highlight: Highlight,
}

/// The room of a chart, in CSS pixels, with its style.
#[derive(Clone, Copy, PartialEq)]
struct Room {
    width: f64,
    height: f64,
    palette: Palette,
}

impl Room {
    /// Measures an element, or returns `None` if it is not displayed.
    fn of(element: &Element) -> Option<Self> {
        let room = Self {
            width: element.client_width().into(),
            height: element.client_height().into(),
            palette: Palette::of(element)?,
        };
        (room.width.min(room.height) > 50.0).then_some(room)
    }

    /// Lays out a chart, and returns it with the length of its unit in CSS pixels.
    fn lay_out(self, data: &ChartData, highlight: &Highlight) -> (Chart, f64) {
        let to_fit = |size: Size| (self.width / size.width).min(self.height / size.height);
        let mut unit_px = to_fit(USUAL).max(self.palette.letters_px / TextStyle::Note.size());
        if !matches!(data, ChartData::Plot { windows: None, .. }) {
            unit_px = unit_px.min(to_fit(Chart::LEAST_FOR_STRIPS));
        }
        let size =
            Size { width: (self.width / unit_px).floor(), height: (self.height / unit_px).floor() };
        let chart = Chart::directed(size, highlight, |size| match data {
            ChartData::Strips(strips) => Chart::of_strips(strips, size),
            ChartData::OneWrite(write, marks) => Chart::of_one_write(write.as_deref(), marks, size),
            ChartData::Plot { windows: Some(windows), plot, legend, description } => {
                Chart::of_windows(windows, plot, legend, description, size)
            }
            ChartData::Plot { windows: None, plot, legend, description } => {
                Chart::of_plot(plot, legend, description, size)
            }
        });
        (chart, unit_px)
    }
}

/// A canvas with the traces of a chart, under its texts.
#[component]
pub(crate) fn ChartPicture(props: &ChartPictureProps) -> Html {
    let runtime = use_runtime();
    let frame = use_node_ref();
    let canvas = use_node_ref();
    let room = use_state_eq(|| None);
    let setter = room.setter();
    // A new watcher reports at once, and so reads the colours of a new theme.
    use_effect_with((frame.clone(), props.theme), move |(frame, _)| {
        let element = frame.cast::<Element>();
        setter.set(element.as_ref().and_then(Room::of));
        let watcher = ResizeWatcher::watch(element.clone().as_ref(), move || {
            setter.set(element.as_ref().and_then(Room::of));
        });
        move || drop(watcher)
    });
    // On a slow machine, Yew would run an effect or a child component a frame later, so the whole chart is drawn here.
    let texts = room.zip(canvas.cast()).map(|(room, canvas)| {
        let (chart, unit_px) = room.lay_out(&props.data, &props.highlight);
        paint(&canvas, &chart, unit_px, &room.palette);
        texts(&runtime, props, &Rc::new(chart), unit_px)
    });
    html! { <div ref={frame} class="scene chart-picture"><canvas ref={canvas} aria-hidden="true" /><>{ texts }</></div> }
}

/// Renders the plots in which a click opens the nearest case. The chart moves, so the click need not hit it. The keyboard
/// opens the latest case.
fn cases(runtime: &Runtime, chart: &Rc<Chart>, drawn: &DrawnScene) -> Html {
    let unit_px = drawn.unit_px;
    let plot = |(area, latest): (Rect, CaseMessage)| {
        let title = latest.title();
        let runtime = runtime.clone();
        let chart = chart.clone();
        let onclick = move |event: MouseEvent| {
            // A click that comes from the keyboard has no place.
            if event.detail() == 0 {
                return runtime.send(latest.clone());
            }
            let [x, y] = [event.offset_x(), event.offset_y()].map(|px| f64::from(px) / unit_px);
            if let Some(message) = chart.scene.case_near(area.corner().moved(x, y), area) {
                runtime.send(message.clone());
            }
        };
        html! {
            <button key={title.clone()} type="button" class="over plot-cases" style={drawn.style_over(area)}
                aria-label={title.clone()} {title} {onclick} />
        }
    };
    chart.areas_of_cases().into_iter().map(plot).collect()
}

fn texts(runtime: &Runtime, props: &ChartPictureProps, chart: &Rc<Chart>, unit_px: f64) -> Html {
    let drawn = DrawnScene { scene: Rc::new(chart.scene.clone()), unit_px };
    let strips = match &props.data {
        ChartData::Strips(strips) => &strips.strips[..],
        _ => &[],
    };
    let is_highlighted = |strip: &Strip| props.highlight.names.contains(&strip.name);
    let slos = strips.iter().filter_map(|strip| Some((strip, strip.slo.as_ref()?)));
    let statements = slos.zip(&chart.statements).map(|((strip, slo), area)| {
        let is_dimmed = strips.iter().any(is_highlighted) && !is_highlighted(strip);
        html! {
            <div key={slo.index} class={classes!("over", "slo-statement", is_dimmed.then_some("is-dimmed"))} style={format!("{};{}", drawn.anchor_style(*area), drawn.font_style())}>
                if props.is_free {
                    { &slo.words[0] }
                    <Limit index={slo.index} statement={slo.statement()} limit={slo.limit.text.clone()} choices={slo.choices.clone()} />
                    { &slo.words[1] }
                } else {
                    { slo.statement() }
                }
            </div>
        }
    });

    html! {
        <>
            <svg viewBox={drawn.view_box()} role="img" aria-label={chart.scene.description.clone()}>
                { for chart.scene.groups.iter().map(shapes_of_group) }
            </svg>
            { drawn.picks() }
            <>{ for statements }</>
            <>{ props.is_free.then(|| cases(runtime, chart, &drawn)) }</>
            if let Some((shown, area)) = strips.iter().find_map(|strip| strip.percentile).zip(chart.percentile_button) {
                <PercentileButton {shown} style={drawn.style_over(area)} />
            }
        </>
    }
}

#[derive(PartialEq, Properties)]
struct PercentileButtonProps {
    shown: Percentile,
    style: String,
}

/// The button over the name of the percentile of Waiting, which shows the other percentile.
#[component]
fn PercentileButton(PercentileButtonProps { shown, style }: &PercentileButtonProps) -> Html {
    let (other, label) = match shown {
        Percentile::Median => (Percentile::P99, text!("Show the p99 instead of the median")),
        Percentile::P99 => (Percentile::P999, text!("Show the p99.9 instead of the p99")),
        Percentile::P999 => (Percentile::Median, text!("Show the median instead of the p99.9")),
    };
    let onclick = use_runtime().send_callback(LayoutMessage::SetPercentile(other));
    html! { <button type="button" class="over percentile" style={style.clone()} title={label} aria-label={label} {onclick} /> }
}

#[derive(PartialEq, Properties)]
struct LimitProps {
    index: usize,
    statement: String,
    limit: String,
    choices: Vec<Tick>,
}

/// The limit of an SLO, which opens the other limits.
#[component]
fn Limit(LimitProps { index, statement, limit, choices }: &LimitProps) -> Html {
    let choice =
        |tick: &Tick| (tick.text.clone(), RunMessage::SetSloLimit(*index, tick.value).into());
    let runtime = use_runtime();
    let prompt = text!("{statement}. Replay this run with another limit:");
    picker(
        &runtime,
        &format!("limit-{index}"),
        limit,
        &prompt,
        choices.iter().map(choice).collect(),
    )
}
