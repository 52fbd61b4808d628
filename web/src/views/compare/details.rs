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

pub(crate) fn details(runtime: &Runtime, frame: &Rc<CompareFrame>) -> Html {
    let save = |label: &str,
                ending: &str,
                kind: &'static str,
                write: fn(&Table, Survival, &str) -> String| {
        let disabled = frame.percent.is_some();
        let name = format!("ringside-compare.{ending}");
        let runtime = runtime.clone();
        let frame = frame.clone();
        let onclick = move |_| {
            let text = write(&frame.table, frame.survival, &url::without_parameters());
            notify_of_download(&runtime, &name, files::save_text(&name, kind, &text));
        };
        html! { <button type="button" {disabled} {onclick}>{ label }</button> }
    };
    html! {
        <>
            <p>
                { save(text!("Save as Markdown"), "md", "text/markdown", choices_report) }{ " " }
                { save(text!("Save as CSV"), "csv", "text/csv", Table::csv) }
            </p>
            { text_table(text!("A \u{2713} meets all these SLOs"), &["SLO", text!("at most")], frame.table.describe_slos()) }
            { for frame.table.describe_method().into_iter().map(|text| html! { <p class="sentence">{ text }</p> }) }
            <p class="sentence">
                { text!("The table has only the present N. The command \u{201c}ringside advise\u{201d} predicts several N at once.") }
            </p>
        </>
    }
}
