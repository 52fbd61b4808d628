//! A chart that is painted on a canvas, with a button that shows the same numbers as a table.

use std::rc::Rc;

use gloo::timers::callback::Timeout;
use ringside_language::text;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, HtmlCanvasElement, IntersectionObserver, IntersectionObserverEntry};
use yew::prelude::*;

use crate::browser::resize_observer::ResizeWatcher;
use crate::components::widgets::glossary::Term;
use crate::components::widgets::label_text;
use crate::graphics::charts::{Plot, Table, paint};
use ringside_viewer::state::theme::Theme;

/// The props of `Chart`.
#[derive(PartialEq, Properties)]
pub(crate) struct ChartProps {
    /// The chart's ID, which must be unique in the document.
    pub(crate) id: AttrValue,
    pub(crate) title: AttrValue,
    /// The glossary term that explains the title.
    #[prop_or_default]
    pub(crate) term: Option<Term>,
    /// The plot that is painted.
    pub(crate) plot: Rc<Plot>,
    /// The same numbers as a table.
    pub(crate) table_data: Rc<Table>,
    /// A sentence below the chart.
    pub(crate) caption: AttrValue,
    /// The description of the picture for screen readers.
    pub(crate) summary: AttrValue,
    /// The sentence that is shown instead of an empty plot.
    pub(crate) empty_text: AttrValue,
    /// The colour theme.
    pub(crate) theme: Theme,
    /// The chart's position in the painting order. The chart is painted after `paint_index` times `PAINT_STAGGER_MS`.
    #[prop_or_default]
    pub(crate) paint_index: u32,
    /// Whether the table is shown instead of the picture.
    pub(crate) shows_table: bool,
    /// Called to switch between the picture and the table.
    pub(crate) on_toggle_table: Callback<()>,
    /// The content below the picture.
    #[prop_or_default]
    pub(crate) children: Html,
}

/// The delay between painting one chart and the next, which spreads the work over several animation frames.
const PAINT_STAGGER_MS: u32 = 24;

/// The maximum number of table rows while the run is playing. More would be slow to render and too many to read.
const MAX_ROWS_WHILE_PLAYING: usize = 40;

/// Returns the maximum number of rows in a chart's table.
pub(crate) const fn max_rows(playing: bool) -> usize {
    if playing { MAX_ROWS_WHILE_PLAYING } else { usize::MAX }
}

/// A figure with a title, a picture or a table, and a caption.
#[component]
pub(crate) fn Chart(props: &ChartProps) -> Html {
    let ChartProps { id, title, plot, table_data, caption, shows_table, .. } = props;
    let heading_id = format!("{id}-title");
    let body = if plot.is_empty() {
        html! { <p class="empty chart-empty">{ &props.empty_text }</p> }
    } else if *shows_table {
        data_table(title, table_data)
    } else {
        html! {
            <ChartCanvas plot={plot.clone()} theme={props.theme} paint_index={props.paint_index}
                summary={format!("{title}: {}", props.summary)} />
        }
    };
    html! {
        <figure class="chart" aria-labelledby={heading_id.clone()}>
            <header class="chart-head">
                <h3 id={heading_id}>{ label_text(title, props.term) }</h3>
                if !plot.is_empty() {
                    <button type="button" class="quiet" aria-label={text!("Table of {title}")}
                        aria-pressed={shows_table.to_string()} onclick={props.on_toggle_table.reform(|_| ())}>
                        { text!("Table") }
                    </button>
                }
            </header>
            { body }
            { props.children.clone() }
            <figcaption>{ caption }</figcaption>
        </figure>
    }
}

/// Renders a chart's numbers as a table. The first cell of each row is the row's heading.
pub(super) fn data_table(title: &str, table_data: &Table) -> Html {
    let render_row = |row: &Vec<String>| {
        let mut cells = row.iter();
        let heading = cells.next();
        html! {
            <tr key={heading.cloned().unwrap_or_default()}>
                <th scope="row">{ heading }</th>
                { for cells.map(|cell| html! { <td>{ cell }</td> }) }
            </tr>
        }
    };
    html! {
        <div class="chart-table" tabindex="0" role="region" aria-label={text!("{title}, as a table")}>
            <table>
                <caption class="visually-hidden">{ title }</caption>
                <thead>
                    <tr>{ for table_data.headers.iter().map(|heading| html! { <th scope="col">{ heading }</th> }) }</tr>
                </thead>
                <tbody>{ for table_data.rows.iter().map(render_row) }</tbody>
            </table>
            if table_data.omitted_row_count > 0 {
                <p class="empty">
                    { text!("and {rows} earlier rows; pause to list them all.", rows = table_data.omitted_row_count) }
                </p>
            }
        </div>
    }
}

/// The props of `ChartCanvas`.
#[derive(PartialEq, Properties)]
pub(crate) struct ChartCanvasProps {
    pub(crate) plot: Rc<Plot>,
    pub(crate) theme: Theme,
    /// The chart's position in the painting order. The chart is painted after `paint_index` times `PAINT_STAGGER_MS`.
    pub(crate) paint_index: u32,
    /// The description of the picture for screen readers.
    pub(crate) summary: AttrValue,
}

/// A chart's canvas. While it is on screen, it is repainted whenever the plot, the theme or the canvas's size changes.
#[component]
pub(crate) fn ChartCanvas(props: &ChartCanvasProps) -> Html {
    let canvas = use_node_ref();
    let layout = use_canvas_layout(&canvas);
    // The theme and the size are dependencies only to trigger a repaint. `paint` reads both from the canvas element.
    let dependencies = (canvas.clone(), props.plot.clone(), props.theme, props.paint_index, layout);
    use_effect_with(dependencies, |(canvas, plot, _, paint_index, layout)| {
        let paint_timer = layout.in_view.then(|| {
            let canvas = canvas.clone();
            let plot = plot.clone();
            Timeout::new(paint_index * PAINT_STAGGER_MS, move || {
                if let Some(canvas) = canvas.cast::<HtmlCanvasElement>() {
                    paint(&canvas, &plot);
                }
            })
        });
        // Dropping the timer cancels a paint that has not happened yet.
        move || drop(paint_timer)
    });
    html! { <canvas ref={canvas} role="img" aria-label={&props.summary} /> }
}

/// The visibility and size of a canvas.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub(super) struct CanvasLayout {
    /// Whether any part of the canvas is on screen.
    in_view: bool,
    /// The width and height, in CSS pixels.
    size: (i32, i32),
}

/// Watches the size of a canvas, and whether it is scrolled out of view.
#[hook]
pub(super) fn use_canvas_layout(canvas: &NodeRef) -> CanvasLayout {
    let layout = use_state(CanvasLayout::default);
    let setter = layout.setter();
    // Each of the two observers below updates one field, so each needs the current value of the other field. The
    // callbacks read it from this cell. They cannot read `layout`, because a captured state handle keeps its value
    // from the first render.
    let latest_layout = use_mut_ref(CanvasLayout::default);
    use_effect_with(canvas.clone(), move |canvas| {
        let element = canvas.cast::<Element>();
        let on_resize = {
            let latest_layout = latest_layout.clone();
            let setter = setter.clone();
            let element = element.clone();
            move || {
                if let Some(element) = &element {
                    let mut latest = latest_layout.borrow_mut();
                    latest.size = (element.client_width(), element.client_height());
                    setter.set(*latest);
                }
            }
        };
        let on_intersect =
            Closure::<dyn FnMut(js_sys::Array)>::new(move |entries: js_sys::Array| {
                // The last entry is the most recent change.
                let entry = entries.pop().dyn_into::<IntersectionObserverEntry>();
                if let Ok(entry) = entry {
                    let mut latest = latest_layout.borrow_mut();
                    latest.in_view = entry.is_intersecting();
                    setter.set(*latest);
                }
            });
        let resize_observer = ResizeWatcher::watch(element.as_ref(), on_resize);
        let intersection_observer =
            IntersectionObserver::new(on_intersect.as_ref().unchecked_ref()).ok();
        if let Some(element) = &element {
            intersection_observer.iter().for_each(|observer| observer.observe(element));
        }
        move || {
            intersection_observer.iter().for_each(IntersectionObserver::disconnect);
            // The cleanup closure owns these two values, so that the observers' callbacks stay alive until it runs.
            drop((resize_observer, on_intersect));
        }
    });
    *layout
}
