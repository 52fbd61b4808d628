//! SLOs in the format of Sloth, which generates Prometheus rules from them.

use super::names::{alert_name, decimal};
use super::plan::{Goal, Plan};
use super::sli::Count;
use super::yaml::{Yaml, comment};

/// Writes the objectives of both forms.
pub(super) fn write(plan: &Plan) -> String {
    let mut text = comment(
        0,
        &format!(
            "Service level objectives of \"{}\" for Sloth (`sloth generate -i FILE`).\n\
             Made by `ringside export sloth`.\n\n\
             Each objective is here twice: over ringside_* metrics, a template to instrument a store with, and over what \
             {} counts today. {}\n\n\
             A quantile is a budget here: p95 is above 500 ms exactly if more than 5% of the events are. Sloth has alerts of \
             its own: its budget is that of 30 days, and it alerts on burn rates of 14.4, 6, 3 and 1. Those of the scenario, \
             with a window of {}, are in `ringside export prometheus`.",
            plan.title,
            plan.store.name(),
            plan.store.source(),
            plan.window(),
        ),
    );
    let goals = plan.measured.iter().chain(&plan.proxies);
    let document = Yaml::Map(vec![
        ("version", Yaml::text("prometheus/v1")),
        ("service", Yaml::text(&*plan.name)),
        ("slos", Yaml::List(goals.map(|goal| objective(plan, goal)).collect())),
    ]);
    text.push_str(&document.document());
    text
}

fn objective(plan: &Plan, goal: &Goal) -> Yaml {
    let source = if goal.sli.misses.is_some() { plan.store.id() } else { "ringside" };
    let name = format!("{source}-{}", goal.name);
    let query = |count: &Count| {
        let growth = |metric: &str| format!("sum(increase({metric}[{{{{.window}}}}]))");
        Yaml::Block(count.promql(growth))
    };
    let events =
        vec![("error_query", query(&goal.sli.bad)), ("total_query", query(&goal.sli.events))];
    let severity = |severity: &str| {
        Yaml::Map(vec![("labels", Yaml::Map(vec![("severity", Yaml::text(severity))]))])
    };
    let annotations = goal.check_first.iter().map(|it| ("description", Yaml::text(&**it)));
    let alerting = vec![
        ("name", Yaml::text(alert_name(&name))),
        ("annotations", Yaml::Map(annotations.collect())),
        ("page_alert", severity("page")),
        ("ticket_alert", severity("warning")),
    ];
    let objective = Yaml::Map(vec![
        ("name", Yaml::text(name)),
        ("objective", Yaml::Plain(decimal((1.0 - goal.allowed) * 100.0))),
        ("description", Yaml::text(goal.sli.budget(goal.allowed))),
        ("sli", Yaml::Map(vec![("events", Yaml::Map(events))])),
        ("alerting", Yaml::Map(alerting)),
    ]);
    match goal.sli.misses {
        Some(misses) => objective.under(misses),
        None => objective,
    }
}
