//! The details of the measured table: its files, its SLOs and its method.

use std::rc::Rc;

use ringside_language::text;
use ringside_planning::compare::{Survival, Table};
use ringside_planning::report::choices_report;
use ringside_viewer::views::compare::CompareFrame;
use yew::prelude::*;

use crate::browser::{files, url};
use crate::runs::export::notify_of_download;
use crate::runtime::Runtime;
use crate::widgets::text_table;

/// Returns the click handler that saves the table in a file with this ending and media type.
fn save(
    runtime: &Runtime,
    frame: &Rc<CompareFrame>,
    [ending, kind]: [&'static str; 2],
    write: fn(&Table, Survival, &str) -> String,
) -> Callback<MouseEvent> {
    let name = format!("ringside-compare.{ending}");
    let runtime = runtime.clone();
    let frame = frame.clone();
    Callback::from(move |_| {
        let text = write(&frame.table, frame.survival, &url::without_parameters());
        notify_of_download(&runtime, &name, files::save_text(&name, kind, &text));
    })
}

pub(super) fn save_markdown(runtime: &Runtime, frame: &Rc<CompareFrame>) -> Callback<MouseEvent> {
    save(runtime, frame, ["md", "text/markdown"], choices_report)
}

pub(crate) fn details(runtime: &Runtime, frame: &Rc<CompareFrame>) -> Html {
    let disabled = frame.percent.is_some();
    let save_csv = save(runtime, frame, ["csv", "text/csv"], Table::csv);
    html! {
        <>
            <p>
                <button type="button" {disabled} onclick={save_markdown(runtime, frame)}>{ text!("Save as Markdown") }</button>{ " " }
                <button type="button" {disabled} onclick={save_csv}>{ text!("Save as CSV") }</button>
            </p>
            { text_table(text!("A ✓ meets all these SLOs"), &["SLO", text!("at most")], frame.table.describe_slos()) }
            { for frame.table.describe_method().into_iter().map(|text| html! { <p class="sentence">{ text }</p> }) }
            <p class="sentence">
                { text!("The table has only the present N. The command “ringside advise” predicts several N at once.") }
            </p>
        </>
    }
}
