//! The marks on the timeline: shapes are writes, dots are reads, and red bars are stale reads.

use std::rc::Rc;

use ringside_lab::Instant;
use ringside_lab::timeline::{ChangeKind, Column};
use ringside_language::text;
use ringside_viewer::state::timeline_position::quorum_labels;
use ringside_viewer::{TimeMessage, format};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::runtime::use_runtime;
use crate::widgets::{Icon, icon, value_mark};

/// The distances from the top of the marks of writes and of reads, in pixels.
const HIGH: u8 = 7;
const LOW: u8 = 32;

#[derive(PartialEq, Properties)]
pub(super) struct ColumnsProps {
    pub(super) line: Rc<Vec<Column>>,
    /// The number of columns that lie behind the present moment.
    pub(super) behind: usize,
    /// The indices of the columns with an alert.
    pub(super) alerts: Vec<usize>,
}

/// The marks, under a slider that leads from one to the next.
#[component]
pub(super) fn Columns(ColumnsProps { line, behind, alerts }: &ColumnsProps) -> Html {
    let runtime = use_runtime();
    let columns = line.clone();
    let oninput = Callback::from(move |event: InputEvent| {
        let position = event.target_unchecked_into::<HtmlInputElement>().value_as_number() as usize;
        let column = position.checked_sub(1).and_then(|index| columns.get(index)).cloned();
        runtime.send(column.map_or(TimeMessage::ToMoment(Instant::ZERO), TimeMessage::ToColumn));
    });
    let labels = quorum_labels(line, alerts);
    let here = behind.checked_sub(1).and_then(|index| line.get(index));
    html! {
        <div style={format!("--columns:{};--behind:{behind}", line.len() + 1)}>
            <div class="line-columns" aria-hidden="true">
                <svg viewBox={format!("-1.5 0 {} 54", line.len() + 1)} preserveAspectRatio="none">
                    <path class="is-traffic" d={bands(line)} />
                    <path d={strokes(line, LOW, |column| (!column.is_traffic && column.reads > 0 && column.stale + column.failed == 0).then_some(DOT))} />
                    <path d={strokes(line, HIGH, |column| (!column.is_traffic && column.writes > 0 && column.reads == 0 && !has_value(column)).then_some(DOT))} />
                    <path class="is-stale" d={strokes(line, LOW, stale_height)} />
                </svg>
                // Yew matches keys only in a list in which every child has one.
                <>{ for line.iter().enumerate().filter_map(|(index, column)| signs(column, index, alerts.contains(&index), labels[index].clone())) }</>
            </div>
            <input type="range" aria-label={text!("Operations")} min="0" max={line.len().to_string()}
                value={behind.to_string()} {oninput}
                aria-valuetext={here.map_or_else(|| text!("Start" in "of the run").to_owned(), spoken)} />
        </div>
    }
}

/// The height of a stroke that looks like a dot. Safari would stretch a stroke without a length with the whole picture.
const DOT: f64 = 0.1;

/// Returns one path with a stroke for each column that has a height. An element for each would cost a fifth of a frame's work.
fn strokes(line: &[Column], from: u8, height: fn(&Column) -> Option<f64>) -> String {
    let stroke = |(index, column)| Some(format!("M{index} {from}v-{:.1}", height(column)?));
    line.iter().enumerate().filter_map(stroke).collect()
}

/// Returns the height of a column's red stroke, which grows with the share of its reads that were stale.
fn stale_height(column: &Column) -> Option<f64> {
    (column.stale > 0).then(|| 2.0 + 14.0 * column.stale as f64 / column.reads as f64)
}

/// Whether a column shows the value of its write. The last value of many would say nothing.
const fn has_value(column: &Column) -> bool {
    !column.is_traffic && column.writes == 1 && column.events <= 2
}

/// Renders what a column has beside its reads, or returns `None` if it has nothing.
fn signs(column: &Column, index: usize, has_alert: bool, label: Option<String>) -> Option<Html> {
    let has_value = has_value(column);
    let has_failure = column.failed > 0 && column.stale == 0;
    let is_plain = !(has_value || has_failure || has_alert) && column.change.is_none();
    (!is_plain).then(|| html! {
        <span key={column.entry} style={format!("--index:{index}")}
            class={classes!(has_failure.then_some("has-failure"), column.change.map(change_classes))}>
            if has_value {
                { column.value.as_ref().map_or_else(|| icon(Icon::Tombstone), |value| value_mark(value.as_str())) }
            }
            if has_alert {
                <small class="line-alert">{ "!" }</small>
            } else if let Some(label) = label {
                <small>{ label }</small>
            }
        </span>
    })
}

/// Returns the classes that give a change its shape.
const fn change_classes(change: ChangeKind) -> &'static str {
    match change {
        ChangeKind::Cut => "has-change is-cut",
        ChangeKind::NodeDown => "has-change is-down",
        ChangeKind::Recovery => "has-change is-recovery",
        ChangeKind::Join => "has-change is-join",
        ChangeKind::Leave => "has-change is-leave",
        ChangeKind::Other => "has-change",
    }
}

/// Returns the path that fills the columns of traffic.
fn bands(line: &[Column]) -> String {
    let band = |(index, column): (usize, &Column)| {
        column.is_traffic.then(|| format!("M{index} {HIGH}m-.5 0h1V{LOW}h-1z"))
    };
    line.iter().enumerate().filter_map(band).collect()
}

fn spoken(column: &Column) -> String {
    let Column { reads, stale, writes, failed, .. } = column;
    text!(
        "{at}. Reads: {reads}, stale: {stale}, writes: {writes}, failed: {failed}.",
        at = format::moment(column.at)
    )
}
