//! A chart that is painted on a canvas, with a button that shows the same numbers as a table.

use std::rc::Rc;

use ringside_lab::plot::{Plot, Table};
use ringside_language::text;
use yew::prelude::*;

use super::picture::{ChartData, ChartPicture};
use crate::widgets::glossary::Term;
use crate::widgets::label_text;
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
    /// Whether the table is shown instead of the picture.
    pub(crate) shows_table: bool,
    /// Called to switch between the picture and the table.
    pub(crate) on_toggle_table: Callback<()>,
}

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
        let data = ChartData::Plot {
            windows: None,
            plot: plot.clone(),
            legend: Vec::new(),
            description: format!("{title}: {}", props.summary),
        };
        html! { <ChartPicture {data} theme={props.theme} /> }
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
