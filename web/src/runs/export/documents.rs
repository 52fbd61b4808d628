//! The buttons that save a report.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_lab::twins::Companion;
use ringside_language::text;
use ringside_planning::report::{ReportFormat, Subject};
use ringside_viewer::Viewer;
use yew::prelude::*;

use super::notify_of_download;
use crate::browser::{files, url};
use crate::runtime::Runtime;

/// Writes a report about the run so far. While the Twins view is open, the report compares both runs.
fn write_report(viewer: &Viewer, format: ReportFormat) -> String {
    let other_run = viewer.other_run();
    let answers = other_run.map(Companion::comparison_in_english);
    let other = other_run.map(|companion| companion.timeline().lab()).zip(answers.as_ref());
    let subject = Subject { run: viewer.lab(), other, base_url: Some(&url::without_parameters()) };
    ringside_planning::report::report(&subject, format)
}

/// Renders the buttons that save a report about the run, one per format.
pub(super) fn report_buttons(runtime: &Runtime, scenario: &Rc<Scenario>) -> Html {
    let save = |format: ReportFormat| {
        let runtime = runtime.clone();
        let scenario = scenario.clone();
        Callback::from(move |_: MouseEvent| {
            let (ending, kind) = match format {
                ReportFormat::Html => ("-report.html", "text/html"),
                ReportFormat::Markdown => ("-report.md", "text/markdown"),
            };
            let name = files::name(&scenario, ending);
            let text = runtime.read_when_finished(|viewer| write_report(viewer, format));
            notify_of_download(&runtime, &name, files::save_text(&name, kind, &text));
        })
    };
    html! {
        <div class="export-row">
            <button type="button" onclick={save(ReportFormat::Html)}>{ text!("Save as HTML") }</button>
            <button type="button" onclick={save(ReportFormat::Markdown)}>{ text!("Save as Markdown") }</button>
        </div>
    }
}
