//! The export dialog, and the button that opens it.

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_lab::export::csv;
use ringside_language::{Label, label, text};
use ringside_viewer::state::view::ViewKind;
use yew::prelude::*;

use super::alert_rules::AlertRules;
use super::documents::report_buttons;
use super::notify_of_download;
use super::pictures::PictureExport;
use super::record::HistoryExport;
use crate::browser::files;
use crate::components::widgets::{Picture, icon, read_more, use_modal};
use crate::runtime::{Runtime, use_runtime};

/// The props of `ExportDialog`.
#[derive(PartialEq, Properties)]
pub(crate) struct ExportDialogProps {
    /// The scenario of the shown run.
    pub(crate) scenario: Rc<Scenario>,
    /// The view that the app currently shows, which can be exported as a picture.
    pub(crate) view: ViewKind,
}

/// The Export button and its dialog. The dialog's content is rendered only while the dialog is open.
#[component]
pub(crate) fn ExportDialog(props: &ExportDialogProps) -> Html {
    let runtime = use_runtime();
    let is_open = use_state(|| false);
    let dialog = use_modal(*is_open);
    let is_open_setter = |value: bool| {
        let is_open = is_open.clone();
        move || is_open.set(value)
    };
    let open_dialog = is_open_setter(true);
    let close_dialog = is_open_setter(false);
    // Escape fires `cancel`. Close the dialog through `is_open` instead of letting the browser close it, so that
    // `is_open` stays correct.
    let on_cancel = {
        let close = is_open_setter(false);
        Callback::from(move |event: Event| {
            event.prevent_default();
            close();
        })
    };
    html! {
        <>
            <button type="button" aria-haspopup="dialog" onclick={Callback::from(move |_: MouseEvent| open_dialog())}>
                { text!("Export") }
            </button>
            <dialog ref={dialog} class="export-dialog" aria-labelledby="export-heading" oncancel={on_cancel}>
                if *is_open {
                    <div class="export-head">
                        <h2 id="export-heading">{ text!("Export") }</h2>
                        <button type="button" class="icon-button" aria-label={text!("Close")} title={text!("Close")}
                            onclick={Callback::from(move |_: MouseEvent| close_dialog())}>
                            { icon(Picture::Close) }
                        </button>
                    </div>
                    { body(&runtime, props) }
                }
            </dialog>
        </>
    }
}

fn body(runtime: &Runtime, props: &ExportDialogProps) -> Html {
    let ExportDialogProps { scenario, view } = props;
    html! {
        <div class="export-parts">
            { section(label!("Picture"), "hosting.html#share-and-embed", text!("The current view, or one of its charts."),
                html! { <PictureExport scenario={scenario.clone()} view={*view} /> }) }
            { section(label!("Report"), "output.html#reports", text!("Settings, predictions, measurements, charts and verdicts in one document, in \
             English. If the Twins view is open, the report compares both runs."), report_buttons(runtime, scenario)) }
            { section(label!("Series"), "output.html#columns-of-a-time-series", text!("The measurements over virtual time, one line per window."),
                series_button(runtime, scenario)) }
            { section(label!("History"), "histories.html", text!("The clients’ operations for “ringside check”, or each host’s events for ShiViz. \
                 The run is replayed from its start to write the file."),
                html! { <HistoryExport scenario={scenario.clone()} /> }) }
            { section(label!("Alert rules"), "monitoring.html#exporting-alert-rules", text!("This scenario\u{2019}s SLOs, for monitoring your own store."), html! { <AlertRules scenario={scenario.clone()} /> }) }
        </div>
    }
}

/// Renders one section of the dialog. Its element ID comes from the English name, so the ID is the same in all
/// languages.
fn section(name: Label, page: &str, description: &'static str, body: Html) -> Html {
    let id = format!("export-{}", name.english().to_lowercase().replace(' ', "-"));
    html! {
        <section class="export-part" aria-labelledby={id.clone()}>
            <h3 {id}>{ name.text() }</h3>
            <p>{ description }{ " " }{ read_more(page) }</p>
            { body }
        </section>
    }
}

/// Renders the button that saves the run's metrics over time as a CSV file.
fn series_button(runtime: &Runtime, scenario: &Rc<Scenario>) -> Html {
    let on_save = {
        let runtime = runtime.clone();
        let scenario = scenario.clone();
        Callback::from(move |_: MouseEvent| {
            let name = files::name(&scenario, "-series.csv");
            notify_of_download(
                &runtime,
                &name,
                files::save_text(
                    &name,
                    "text/csv",
                    &runtime.read_when_finished(|viewer| csv(&viewer.lab().series())),
                ),
            );
        })
    };
    html! {
        <div class="export-row">
            <button type="button" onclick={on_save}>{ text!("Save series as CSV") }</button>
        </div>
    }
}
