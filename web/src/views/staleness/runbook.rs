//! The runbook: the alerts, the rules that raise them, and the switch for the window that their rules use.

use ringside_lab::format::{indicator_value, severity_name};
use ringside_lab::slo::{AlertRule, Lasting, Severity, SloTarget, TargetStatus, Timescale};
use ringside_language::text;
use ringside_viewer::format::configured_duration_ms;
use ringside_viewer::state::speed::Speed;
use ringside_viewer::views::staleness::describe_slo;
use ringside_viewer::{LayoutMessage, ViewModel};
use yew::prelude::*;

use super::alerts::Alerts;

use crate::runtime::Runtime;
use crate::widgets::glossary::Term;
use crate::widgets::{Switch, fold, text_table};

/// Renders the alerts with what to check, and the rules.
pub(super) fn runbook(runtime: &Runtime, model: &ViewModel) -> Html {
    let snapshot = &model.snapshot;
    let runtime = runtime.clone();
    let slo_status = &snapshot.slo_status;
    let compressed = model.layout.timescale == Timescale::Compressed;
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
    let row = |status: &TargetStatus| {
        let slo = &status.objective;
        let [warning, page] =
            [slo.warning, slo.page].map(|rule| describe_rule(slo, rule, slo_status.compression));
        vec![describe_slo(slo), warning, page]
    };
    let heads = ["SLO", severity_name(Severity::Warning), severity_name(Severity::Page)];
    let rules = html! {
        <>
            { window_switch }
            <p id="window-words" class="sentence">
                { describe_window(slo_status.window_ms, slo_status.compression, model.speed.fixed_speed()) }
            </p>
            <p class="sentence" data-term={Term::ErrorBudget.english_name()}>{ text!("Each bar is the error budget that is left in this window.") }</p>
            { text_table(text!("Alert rules"), &heads, slo_status.objectives.iter().map(row).collect()) }
        </>
    };
    html! { <><Alerts snapshot={snapshot.clone()} />{ fold(text!("When an alert fires"), rules) }</> }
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

/// Describes when a rule is broken, with its durations on the timescale in force.
fn describe_rule(slo_target: &SloTarget, rule: AlertRule, compression: f64) -> String {
    let limit = indicator_value(slo_target.indicator, rule.above);
    let lasting = |ms: f64| configured_duration_ms(ms / compression.max(1.0));
    match rule.lasting {
        Lasting::AtOnce => text!("above {limit}"),
        Lasting::Within { ms } => {
            text!("above {limit} for {time} in total", time = lasting(ms))
        }
        Lasting::Running { ms } => {
            text!("above {limit} for {time} continuously", time = lasting(ms))
        }
    }
}
