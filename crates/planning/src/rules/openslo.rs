//! SLOs, indicators and alert policies in the `OpenSLO` format.

use ringside_staleness::slo::Lasting;

use super::names::{decimal, joined};
use super::plan::{Condition, Goal, Plan, distinct};
use super::prometheus::severity;
use super::sli::{Count, Sli};
use super::yaml::{Yaml, comment};
use ringside_lab::words::capital;

/// The only target of notifications, which readers replace by their own.
const TARGET: &str = "on-call";

/// The longest title of an object, in characters.
const LONGEST_TITLE: usize = 63;

/// A minute, the shortest duration that the format has.
const MINUTE_MS: u64 = 60_000;

/// Writes the objects, each as a document.
pub(super) fn write(plan: &Plan) -> String {
    let mut text = comment(
        0,
        &format!(
            "Service level objectives of \"{}\" in the format OpenSLO v1.\n\
             Made by `ringside export openslo`.\n\n\
             Each objective is here twice: over ringside_* metrics, a template to instrument a store with, and over what \
             {} counts today. {}\n\n\
             A quantile is a budget here: p95 is above 500 ms exactly if more than 5% of the events are. A burn rate of 1 \
             uses the budget up. The format has no \"in total within the window\": such a condition must last as long \
             without a pause here, so that its alert comes later or not at all. It has no seconds either, and shorter times \
             are rounded up to a minute. `ringside export prometheus` has the exact conditions.",
            plan.title,
            plan.store.name(),
            plan.store.source(),
        ),
    );
    let mut objects = vec![
        object("Service", &plan.name, &plan.title, Vec::new()),
        object("AlertNotificationTarget", TARGET, "On call", vec![("target", Yaml::text("pager"))]),
    ];
    for goals in [&plan.measured, &plan.proxies] {
        let conditions = goals.iter().flat_map(|it| &it.conditions).map(|it| &it.sli);
        let slis = distinct(goals.iter().map(|it| &it.sli).chain(conditions));
        objects.extend(slis.into_iter().map(|sli| indicator(plan, sli)));
        objects.extend(goals.iter().flat_map(|goal| objectives(plan, goal)));
        objects.extend(goals.iter().flat_map(|goal| {
            goal.conditions.iter().map(|condition| policy(plan, goal, condition))
        }));
    }
    let documents = objects.iter().map(Yaml::document).collect::<Vec<_>>();
    text.push_str(&documents.join("---\n"));
    text
}

/// Returns an object with its specification. A title that is too long is shortened.
fn object(kind: &str, name: &str, title: &str, spec: Vec<(&'static str, Yaml)>) -> Yaml {
    let mut title = title.to_owned();
    if let Some((end, _)) = title.char_indices().nth(LONGEST_TITLE) {
        title.truncate(end);
        title.pop();
        title.push('…');
    }
    Yaml::Map(vec![
        ("apiVersion", Yaml::text("openslo/v1")),
        ("kind", Yaml::text(kind)),
        (
            "metadata",
            Yaml::Map(vec![("name", Yaml::text(name)), ("displayName", Yaml::text(title))]),
        ),
        ("spec", Yaml::Map(spec)),
    ])
}

/// Returns an indicator as the ratio of bad events to all.
fn indicator(plan: &Plan, sli: &Sli) -> Yaml {
    let metric = |count: &Count| {
        let query = Yaml::Block(count.promql(|metric| format!("sum({metric})")));
        let source =
            vec![("type", Yaml::text("Prometheus")), ("spec", Yaml::Map(vec![("query", query)]))];
        Yaml::Map(vec![("metricSource", Yaml::Map(source))])
    };
    let ratio = vec![
        // A write that has not converged moves from one metric to another when it has, and is counted once.
        ("counter", Yaml::Plain("true".to_owned())),
        ("bad", metric(&sli.bad)),
        ("total", metric(&sli.events)),
    ];
    let mut spec = vec![("ratioMetric", Yaml::Map(ratio))];
    if let Some(misses) = sli.misses {
        spec.insert(0, ("description", Yaml::text(misses)));
    }
    object("SLI", &joined(&plan.name, &sli.name), &capital(&sli.bad_events()), spec)
}

/// Returns an objective, and more of them for alerts whose limit is another one than the target.
fn objectives(plan: &Plan, goal: &Goal) -> Vec<Yaml> {
    let slis = distinct([&goal.sli].into_iter().chain(goal.conditions.iter().map(|it| &it.sli)));
    let objective = |sli: &Sli| {
        let of_sli: Vec<&Condition> = goal.conditions.iter().filter(|it| it.sli == *sli).collect();
        let (mut id, mut title) = (goal.id(plan), goal.words.clone());
        if sli.misses.is_some() {
            title = format!("{title} ({})", plan.store.name());
        }
        if *sli != goal.sli {
            let severities = of_sli.iter().map(|it| severity(it.severity)).collect::<Vec<_>>();
            id = format!("{id}-{}", severities.join("-"));
            title = format!("{title}; limit of its {}", severities.join(" and "));
        }
        let window = vec![
            ("duration", Yaml::Plain(shorthand(plan.window_ms()))),
            ("isRolling", Yaml::Plain("true".to_owned())),
        ];
        let target = vec![
            ("displayName", Yaml::text(sli.budget(goal.allowed))),
            ("target", Yaml::Plain(decimal(1.0 - goal.allowed))),
        ];
        let policies = of_sli
            .iter()
            .map(|it| Yaml::Map(vec![("alertPolicyRef", Yaml::text(policy_name(plan, goal, it)))]));
        let spec = vec![
            ("service", Yaml::text(&*plan.name)),
            ("indicatorRef", Yaml::text(joined(&plan.name, &sli.name))),
            ("timeWindow", Yaml::List(vec![Yaml::Map(window)])),
            ("budgetingMethod", Yaml::text("Occurrences")),
            ("objectives", Yaml::List(vec![Yaml::Map(target)])),
            ("alertPolicies", Yaml::List(policies.collect())),
        ];
        object("SLO", &joined(&plan.name, &id), &title, spec)
    };
    slis.into_iter().map(objective).collect()
}

/// Returns the name of an alert's policy.
fn policy_name(plan: &Plan, goal: &Goal, condition: &Condition) -> String {
    joined(&plan.name, &format!("{}-{}", goal.id(plan), severity(condition.severity)))
}

/// Returns the policy of an alert, with its condition as a burn rate.
fn policy(plan: &Plan, goal: &Goal, condition: &Condition) -> Yaml {
    let severity = severity(condition.severity);
    let (lookback_ms, after_ms) = match condition.lasting {
        Lasting::AtOnce => (plan.window_ms(), None),
        Lasting::Within { ms } | Lasting::Running { ms } => {
            (plan.part_ms(), Some(plan.compressed_ms(ms)))
        }
    };
    let mut burn_rate = vec![
        ("kind", Yaml::text("burnrate")),
        ("op", Yaml::text("gt")),
        ("threshold", Yaml::Plain(decimal(condition.allowed / goal.allowed))),
        ("lookbackWindow", Yaml::Plain(shorthand(lookback_ms))),
    ];
    burn_rate.extend(after_ms.map(|ms| ("alertAfter", Yaml::Plain(shorthand(ms)))));
    let name = policy_name(plan, goal, condition);
    let alert = vec![
        ("description", Yaml::text(plan.describe(condition))),
        ("severity", Yaml::text(severity)),
        ("condition", Yaml::Map(burn_rate)),
    ];
    let alert = Yaml::Map(vec![
        ("kind", Yaml::text("AlertCondition")),
        ("metadata", Yaml::Map(vec![("name", Yaml::text(&*name))])),
        ("spec", Yaml::Map(alert)),
    ]);
    let target = Yaml::Map(vec![("targetRef", Yaml::text(TARGET))]);
    let spec = vec![
        ("alertWhenNoData", Yaml::Plain("false".to_owned())),
        ("alertWhenResolved", Yaml::Plain("false".to_owned())),
        ("alertWhenBreaching", Yaml::Plain("true".to_owned())),
        ("conditions", Yaml::List(vec![alert])),
        ("notificationTargets", Yaml::List(vec![target])),
    ];
    object("AlertPolicy", &name, &format!("{}: {severity}", goal.words), spec)
}

/// Writes a duration as the format does: a whole number of one unit, rounded up to minutes.
fn shorthand(ms: u64) -> String {
    let minutes = ms.div_ceil(MINUTE_MS).max(1);
    let units = [("d", 1_440), ("h", 60), ("m", 1)];
    let unit = units.into_iter().find(|(_, length)| minutes.is_multiple_of(*length));
    let (unit, length) = unit.unwrap_or(("m", 1));
    format!("{}{unit}", minutes / length)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_whole_minutes() {
        let durations = [(1_000, "1m"), (300_000, "5m"), (3_600_000, "1h"), (5_400_000, "90m")];
        for (ms, text) in durations.into_iter().chain([(61_000, "2m"), (172_800_000, "2d")]) {
            assert_eq!(shorthand(ms), text);
        }
    }
}
