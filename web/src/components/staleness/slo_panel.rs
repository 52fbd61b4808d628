//! The panel of the SLOs, and the switch for the window that their rules use.

use std::rc::Rc;

use ringside_lab::format::{indicator_name, indicator_value};
use ringside_lab::slo::{AlertRule, Lasting, Severity, Sli, SloTargetOf, TargetStatusOf};
use ringside_lab::staleness::Timescale;
use ringside_language::text;
use ringside_viewer::format::{capitalised, configured_duration_ms, moment_ms};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::speed::Speed;
use ringside_viewer::{LayoutMessage, Snapshot};
use yew::prelude::*;

use super::alerts::Alerts;
use super::slo::{badge, budget, budget_bar, class, of_alert, status_name, value};
use crate::components::widgets::glossary::Term;
use crate::components::widgets::{Panel, Switch};
use crate::runtime::use_runtime;

/// The props of `SloPanel`.
#[derive(PartialEq, Properties)]
pub(crate) struct SloPanelProps {
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
    /// The timescale of the rules.
    pub(crate) timescale: Timescale,
    /// The fixed speed at which time runs, or `None` at the automatic pace.
    pub(crate) speed: Option<Speed>,
}

/// The SLOs with their thresholds, states and error budgets, the alerts, and a switch for the window.
#[component]
pub(crate) fn SloPanel(props: &SloPanelProps) -> Html {
    let SloPanelProps { snapshot, timescale, speed } = props;
    let runtime = use_runtime();
    let slo_status = &snapshot.slo_status;
    let compressed = *timescale == Timescale::Compressed;
    let on_switch = Callback::from(move |compressed: bool| {
        let timescale = if compressed { Timescale::Compressed } else { Timescale::Full };
        runtime.send(LayoutMessage::SetTimescale(timescale));
    });
    let window_switch = html! {
        <p class="window-switch">
            <span aria-hidden="true">{ text!("Compressed window") }</span>
            <Switch label={text!("Compressed window")} on={compressed} described_by="window-words" {on_switch} />
        </p>
    };
    let row = |(index, status): (usize, &TargetStatusOf<Sli>)| {
        slo_target(index, status, slo_status.compression)
    };
    html! {
        <Panel name="slos" title={SidePanel::Slos.title()}>
            <Alerts snapshot={snapshot.clone()} />
            { window_switch }
            <p id="window-words" class="sentence">
                { describe_window(slo_status.window_ms, slo_status.compression, *speed) }
            </p>
            <ul class="slo-list">{ for slo_status.objectives.iter().enumerate().map(row) }</ul>
        </Panel>
    }
}

/// Describes the window in force, and how long it takes to pass at the current speed.
fn describe_window(window_ms: f64, compression: f64, speed: Option<Speed>) -> String {
    let window = if compression > 1.0 {
        text!(
            "{window} of the run represents {whole} ({compression}×).",
            window = configured_duration_ms(window_ms),
            whole = configured_duration_ms(window_ms * compression)
        )
    } else {
        text!(
            "The rules cover {window}, as the SLO specifies.",
            window = configured_duration_ms(window_ms)
        )
    };
    let passing = speed.map(|speed| (speed, window_ms / speed.ratio()));
    let Some((speed, passes_ms)) = passing.filter(|(_, passes_ms)| *passes_ms > 180_000.0) else {
        return window;
    };
    text!(
        "{window} At {speed}, the window takes {time} to pass. Run faster to see alerts.",
        speed = speed.label(),
        time = configured_duration_ms(passes_ms)
    )
}

fn slo_target(index: usize, status: &TargetStatusOf<Sli>, compression: f64) -> Html {
    let slo_target = &status.objective;
    let limit = indicator_value(slo_target.indicator, slo_target.target);
    let standing = status.standing();
    // The target can be missed for a while before a rule is broken.
    let alert = if status.state == Severity::Fine {
        text!("no alert")
    } else {
        status_name(of_alert(status.state))
    };
    html! {
        <li key={index} class={classes!("slo", class(standing))}>
            <div class="slo-head">
                <h3>{ capitalised(&indicator_name(slo_target.indicator)) }</h3>
                { badge(standing) }
            </div>
            <p class="slo-value">
                if let Some(value) = value(status) {
                    <b>{ value }</b>{ " " }
                }
                { text!("(limit: {limit})") }
                <span class="slo-since">
                    { text!("{alert} since {time}", time = moment_ms(status.since_ms)) }
                </span>
            </p>
            <p class="slo-budget" data-term={Term::ErrorBudget.english_name()}>
                { budget_bar(status) }
                <span>{ describe_budget(status) }</span>
            </p>
            <p class="slo-rules">
                { rule(Severity::Warning, slo_target, slo_target.warning, compression) }
                { ". " }
                { rule(Severity::Page, slo_target, slo_target.page, compression) }{ "." }
            </p>
        </li>
    }
}

/// Describes the remaining error budget, and what it was spent on.
fn describe_budget(status: &TargetStatusOf<Sli>) -> String {
    let budget = budget(status);
    if status.events == 0 {
        return budget;
    }
    text!(
        "{bad} of {events} measurements were bad. {budget}",
        bad = status.bad,
        events = status.events
    )
}

/// Describes when a rule is broken, with its durations on the timescale in force.
fn rule(
    severity: Severity,
    slo_target: &SloTargetOf<Sli>,
    rule: AlertRule,
    compression: f64,
) -> String {
    let name = capitalised(status_name(of_alert(severity)));
    let limit = indicator_value(slo_target.indicator, rule.above);
    let lasting = |ms: f64| configured_duration_ms(ms / compression.max(1.0));
    match rule.lasting {
        Lasting::AtOnce => text!("{name} above {limit}"),
        Lasting::Within { ms } => {
            text!("{name} above {limit} for {time} in total", time = lasting(ms))
        }
        Lasting::Running { ms } => {
            text!("{name} above {limit} for {time} continuously", time = lasting(ms))
        }
    }
}
