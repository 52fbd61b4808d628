//! A dashboard for Grafana.

use ringside_staleness::slo::Severity;
use serde_json::{Value, json};

use super::names::{decimal, duration};
use super::plan::{Condition, Goal, Plan, distinct};
use super::sli::{Count, Sli};

/// The longest identifier of a dashboard.
const LONGEST_UID: usize = 40;
/// The width of a dashboard, and the height of a panel, in cells.
const WIDTH: u32 = 24;
const HEIGHT: u32 = 8;

/// Writes a dashboard with the share of bad events, the limits of the alerts and the error budget of each objective.
pub(super) fn write(plan: &Plan) -> String {
    let mut panels = Vec::new();
    let mut top = 0;
    let rows = [
        ("Measured by the store: a template to instrument one with", &plan.measured),
        (plan.store.name(), &plan.proxies),
    ];
    for (title, goals) in rows {
        let place = json!({ "h": 1, "w": WIDTH, "x": 0, "y": top });
        let id = panels.len() + 1;
        panels.push(
            json!({ "id": id, "type": "row", "title": title, "gridPos": place, "panels": [] }),
        );
        top += 1;
        for goal in goals {
            let id = panels.len() + 1;
            panels.push(share_panel(plan, goal, id, top));
            panels.push(budget_panel(plan, goal, id + 1, top));
            top += HEIGHT;
        }
    }
    let uid = format!("ringside-{}", plan.name);
    let source = json!({
        "name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus",
    });
    let dashboard = json!({
        "uid": uid[..uid.len().min(LONGEST_UID)].trim_end_matches('-'),
        "title": format!("Staleness: {}", plan.title),
        "description": format!(
            "Made by `ringside export grafana`. The rules for its alerts are in `ringside export prometheus`. {}",
            plan.store.source()
        ),
        "tags": ["ringside", "slo"],
        "schemaVersion": 39,
        "editable": true,
        "refresh": "1m",
        "time": { "from": format!("now-{}", duration(plan.window_ms() * 6)), "to": "now" },
        "templating": { "list": [source] },
        "panels": panels,
    });
    format!("{dashboard:#}\n")
}

/// Returns a chart of the share of bad events, with a line at the limit of each alert.
fn share_panel(plan: &Plan, goal: &Goal, id: usize, top: u32) -> Value {
    let slis = distinct([&goal.sli].into_iter().chain(goal.conditions.iter().map(|it| &it.sli)));
    let targets = slis.into_iter().zip('A'..='Z').map(|(sli, letter)| {
        json!({
            "refId": letter.to_string(),
            "datasource": source(),
            "expr": share(sli, "$__rate_interval"),
            "legendFormat": sli.bad_events(),
        })
    });
    let mut steps = vec![json!({ "color": "green", "value": null })];
    let mut by_limit: Vec<&Condition> = goal.conditions.iter().collect();
    ringside_sorted::sort_by(&mut by_limit, |one, other| one.allowed.total_cmp(&other.allowed));
    for condition in by_limit {
        let color = if condition.severity == Severity::Page { "red" } else { "orange" };
        steps.push(json!({ "color": color, "value": condition.allowed }));
    }
    let conditions = goal.conditions.iter().map(|it| plan.describe(it)).collect::<Vec<_>>();
    let about = [conditions.join("\n\n"), goal.sli.misses.unwrap_or_default().to_owned()];
    json!({
        "id": id,
        "type": "timeseries",
        "title": goal.words,
        "description": about.join("\n\n").trim_end(),
        "datasource": source(),
        "gridPos": { "h": HEIGHT, "w": 18, "x": 0, "y": top },
        "targets": targets.collect::<Vec<_>>(),
        "fieldConfig": {
            "defaults": {
                "unit": "percentunit",
                "min": 0,
                "custom": { "thresholdsStyle": { "mode": "line" } },
                "thresholds": { "mode": "absolute", "steps": steps },
            },
            "overrides": [],
        },
    })
}

/// Returns the share of the error budget that is left of the window.
fn budget_panel(plan: &Plan, goal: &Goal, id: usize, top: u32) -> Value {
    let window = plan.window();
    let expression = format!("1 - ({}) / {}", share(&goal.sli, &window), decimal(goal.allowed));
    json!({
        "id": id,
        "type": "stat",
        "title": format!("Error budget left of {window}"),
        "datasource": source(),
        "gridPos": { "h": HEIGHT, "w": WIDTH - 18, "x": 18, "y": top },
        "targets": [{ "refId": "A", "datasource": source(), "expr": expression, "instant": true }],
        "fieldConfig": {
            "defaults": {
                "unit": "percentunit",
                "thresholds": {
                    "mode": "absolute",
                    "steps": [
                        { "color": "red", "value": null },
                        { "color": "orange", "value": 0 },
                        { "color": "green", "value": 0.25 },
                    ],
                },
            },
            "overrides": [],
        },
    })
}

/// Returns the data source that the reader chooses on the dashboard.
fn source() -> Value {
    json!({ "type": "prometheus", "uid": "${datasource}" })
}

/// Writes the share of bad events over a range, as a query.
fn share(sli: &Sli, range: &str) -> String {
    let count = |count: &Count| count.promql(|metric| format!("sum(increase({metric}[{range}]))"));
    format!("({})\n/ ({})", count(&sli.bad), count(&sli.events))
}
