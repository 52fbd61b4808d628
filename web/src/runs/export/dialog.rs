//! The dialog "Export".

use std::rc::Rc;

use ringside_lab::Scenario;
use ringside_lab::export::csv;
use ringside_language::text;
use ringside_viewer::state::layout::Dialog;
use ringside_viewer::{LayoutMessage, ViewModel};
use yew::prelude::*;

use super::alert_rules::AlertRules;
use super::documents::report_buttons;
use super::notify_of_download;
use super::pictures::PictureExport;
use super::record::HistoryExport;
use super::scenario::scenario_button;
use crate::browser::{files, styles};
use crate::runtime::Runtime;
use crate::widgets::{Modal, fold, read_more};

/// Renders the dialog. The files that only other tools read are folded.
pub(crate) fn export_dialog(runtime: &Runtime, model: &ViewModel) -> Html {
    styles::add(include_str!("../../../../static/styles/export.css"));
    let is_open = model.layout.dialog == Some(Dialog::Export);
    let scenario = &model.scenario;
    let for_tools = || {
        html! {
            <>
                { section(text!("Series"), text!("The measurements over virtual time, one line per window."), series_button(runtime, scenario)) }
                { section(text!("History"), text!("The clients’ operations for “ringside check”, or each host’s events for ShiViz."),
                    html! { <HistoryExport scenario={scenario.clone()} /> }) }
                { section(text!("Alert rules"), text!("This scenario’s SLOs, for monitoring your own store."), html! { <AlertRules scenario={scenario.clone()} /> }) }
            </>
        }
    };
    html! {
        <Modal name="export-dialog" title={text!("Export")} aside={read_more("web-app.html#save-and-export").unwrap_or_default()} {is_open}
            on_close={runtime.send_callback(LayoutMessage::ShowDialog(None))}>
            if is_open {
                { section(text!("Report"), text!("The settings, the measurements and the charts of this run, in English. With Twins open, it compares both runs."),
                    report_buttons(runtime, scenario)) }
                { section(text!("Picture"), text!("The current view, or one of its charts."),
                    html! { <PictureExport scenario={scenario.clone()} view={model.layout.view()} /> }) }
                { section(text!("Scenario"), text!("This run with your actions. Drop the file on the app to open it again."), scenario_button(runtime, scenario)) }
                { fold(text!("For other tools: series, history and alert rules"), for_tools()) }
            }
        </Modal>
    }
}

fn section(name: &'static str, description: &'static str, body: Html) -> Html {
    html! {
        <section class="export-part" aria-label={name}>
            <h3>{ name }</h3>
            <p>{ description }</p>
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
