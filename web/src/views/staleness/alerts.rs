//! The alerts and their runbooks.

use std::rc::Rc;

use ringside_lab::format::{
    describe_alert_end, describe_runbook_entry, indicator_value, severity_name,
};
use ringside_lab::frame::Frame;
use ringside_lab::slo::{Alert, Lasting, RunbookEntry, Severity, TargetStatus};
use ringside_lab::views::staleness::runbook::Runbook;
use ringside_language::text;
use ringside_viewer::Snapshot;
use ringside_viewer::format::{capitalised, measured_duration_ms, moment_ms};
use ringside_viewer::views::staleness::describe_slo;
use yew::prelude::*;

use crate::widgets::glossary::Term;
use crate::widgets::{Icon, fold, icon};

/// The props of `Alerts`.
#[derive(PartialEq, Properties)]
pub(super) struct AlertsProps {
    /// The latest snapshot.
    pub(super) snapshot: Rc<Snapshot>,
}

/// The most ended alerts that are listed.
const ENDED: usize = 5;

/// The alerts in force with their runbooks, and the latest ended alerts with the reason why they ended.
#[component]
pub(super) fn Alerts(props: &AlertsProps) -> Html {
    let Snapshot { slo_status, staleness_readings: readings, frame, .. } = &*props.snapshot;
    let status = |alert: &Alert| slo_status.objectives.get(alert.objective);
    let (lasting, ended): (Vec<&Alert>, Vec<&Alert>) =
        slo_status.alerts.iter().partition(|alert| alert.until_ms.is_none());
    let runbook = readings.details.as_ref().map(|details| &details.runbook);
    // If both a paging alert and a warning fire for the same SLO, one card is enough.
    let is_worst = |alert: &Alert| {
        let same = lasting.iter().filter(|other| other.objective == alert.objective);
        same.map(|other| other.severity).max() == Some(alert.severity)
    };
    let lasting = lasting.iter().filter(|alert| is_worst(alert)).filter_map(|alert| {
        let status = status(alert)?;
        let look_at = runbook.map(|runbook| runbook_list(status, runbook));
        Some(in_force(alert, status, frame, look_at.unwrap_or_default()))
    });
    let lasting: Vec<Html> = lasting.collect();
    let ended = ended.into_iter().take(ENDED);
    let ended: Vec<Html> = ended.filter_map(|alert| Some(over(alert, status(alert)?))).collect();
    html! {
        <section class="alerts" aria-labelledby="alerts-heading">
            <h3 id="alerts-heading" data-term={Term::Slo.english_name()}>{ text!("Runbook") }</h3>
            if let Some(faults) = runbook.and_then(Runbook::faults) {
                <p>{ capitalised(&faults) }{ "." }</p>
            }
            if lasting.is_empty() && ended.is_empty() {
                <p class="empty">
                    { text!("No alert yet. Partition the network or crash a node while traffic runs. \
                         Violated SLOs then appear here, with what to check.") }
                </p>
            }
            <ul class="alert-list" aria-label={text!("Active alerts")}>{ for lasting }</ul>
            if !ended.is_empty() {
                <ul class="alert-list" aria-label={text!("Alerts that ended")}>{ for ended }</ul>
            }
            if let Some(runbook) = runbook.filter(|runbook| !runbook.lagging.is_empty()) {
                <ul class="runbook">{ runbook_line(runbook, RunbookEntry::LaggingReplicas) }</ul>
            }
        </section>
    }
}

/// Renders an alert in force: its value, its duration, and what to look at.
fn in_force(alert: &Alert, status: &TargetStatus, frame: &Frame, look_at: Html) -> Html {
    let indicator = status.objective.indicator;
    let lasts_ms = (frame.now.as_ms() - alert.since_ms).max(0.0);
    let rule = if alert.severity == Severity::Page {
        status.objective.page
    } else {
        status.objective.warning
    };
    let mut value = indicator_value(indicator, alert.value);
    if rule.lasting != Lasting::AtOnce {
        value = text!("The latest bad interval had {value}");
    }
    html! {
        <li key={key(alert)} class={classes!("alert", class(alert.severity))}>
            <p class="alert-head">
                { badge(alert.severity) }
                <b>{ "SLO: " }{ describe_slo(&status.objective) }</b>
            </p>
            <p>
                { text!(
                    "{value} against the alert’s threshold of {limit}, for {time} (since {since}); \
                     {worst} at worst.",
                    limit = indicator_value(indicator, alert.limit),
                    time = measured_duration_ms(lasts_ms),
                    since = moment_ms(alert.since_ms),
                    worst = indicator_value(indicator, alert.worst)
                ) }
            </p>
            { look_at }
        </li>
    }
}

/// Renders the runbook of an SLO, with the current figures in each entry.
fn runbook_list(status: &TargetStatus, runbook: &Runbook) -> Html {
    let lines = status.objective.look_at.iter().map(|entry| runbook_line(runbook, *entry));
    fold(text!("What to check"), html! { <ul class="runbook">{ for lines }</ul> })
}

fn runbook_line(runbook: &Runbook, entry: RunbookEntry) -> Html {
    html! {
        <li key={entry as u8}>
            <b>{ capitalised(describe_runbook_entry(entry)) }</b>
            { runbook.figures(entry) }
        </li>
    }
}

/// Renders an alert that has ended, and the reason why it ended.
fn over(alert: &Alert, status: &TargetStatus) -> Html {
    let indicator = status.objective.indicator;
    let until_ms = alert.until_ms.unwrap_or(alert.since_ms);
    let by = alert
        .ended_by
        .as_ref()
        .map_or_else(|| text!("it has ended").to_owned(), describe_alert_end);
    html! {
        <li key={key(alert)} class="alert is-over">
            <p class="alert-head">
                { badge(alert.severity) }
                <b>{ "SLO: " }{ describe_slo(&status.objective) }</b>
                <span class="alert-over">{ text!("ended at {time}", time = moment_ms(until_ms)) }</span>
            </p>
            <p>
                { text!(
                    "Lasted {time}, {worst} at worst. Ended: {by}.",
                    time = measured_duration_ms(until_ms - alert.since_ms),
                    worst = indicator_value(indicator, alert.worst)
                ) }
            </p>
        </li>
    }
}

fn key(alert: &Alert) -> String {
    format!("{}-{}-{}", alert.objective, severity_name(alert.severity), alert.since_ms)
}

fn class(severity: Severity) -> &'static str {
    if severity == Severity::Page { "is-page" } else { "is-warning" }
}

/// Renders a severity as a shape and a word.
fn badge(severity: Severity) -> Html {
    let picture = if severity == Severity::Page { Icon::SevereAlert } else { Icon::Warning };
    html! { <span class={classes!("slo-state", class(severity))}>{ icon(picture) }{ severity_name(severity) }</span> }
}
