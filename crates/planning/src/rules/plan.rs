//! The content that all formats share: a scenario's SLOs as shares of bad events, with their alert conditions.

use ringside_staleness::slo::{AlertRule, Indicator, Lasting, Objective, Severity, WindowParts};

use super::names::{decimal, duration, name};
use super::sli::{Sli, allowed};
use super::store::Store;
use ringside_lab::Scenario;
use ringside_lab::instruments::COMPRESSION;
use ringside_lab::words::{capital, indicator_name, indicator_value, runbook_words};
use ringside_staleness::slo::Timescale;

/// The objectives of a scenario in two forms.
#[derive(Clone, Debug)]
pub(super) struct Plan {
    /// The title of the scenario, on one line.
    pub(super) title: String,
    /// The name of the scenario's rules.
    pub(super) name: String,
    pub(super) parts: WindowParts,
    pub(super) store: Store,
    /// The objectives over the metrics of Ringside's instruments.
    pub(super) measured: Vec<Goal>,
    /// The objectives over the nearest metrics of the store, as far as it has any.
    pub(super) proxies: Vec<Goal>,
}

/// An objective as a share of bad events.
#[derive(Clone, Debug)]
pub(super) struct Goal {
    /// Its name among the objectives of the scenario: `staleness-age-p95`.
    pub(super) name: String,
    /// Its promise in words: `Staleness age, p95: at most 500 ms`.
    pub(super) words: String,
    /// The bad events are those above the target.
    pub(super) sli: Sli,
    /// The share of bad events that the target allows.
    pub(super) allowed: f64,
    /// The conditions of its alerts.
    pub(super) conditions: Vec<Condition>,
    /// The things to check when an alert is raised, in a sentence, or `None` if the runbook is empty.
    pub(super) check_first: Option<String>,
}

/// The condition of an alert.
#[derive(Clone, Debug)]
pub(super) struct Condition {
    pub(super) severity: Severity,
    /// The bad events are those above the limit of the rule.
    pub(super) sli: Sli,
    /// The share of bad events that raises no alert.
    pub(super) allowed: f64,
    pub(super) lasting: Lasting,
    /// The least number of events by which a whole window is judged.
    pub(super) events_min: u64,
    /// The least number of the window's parts that break the rule; see [`WindowParts::are_enough`].
    pub(super) needed: u64,
}

impl Plan {
    /// Plans the rules for a scenario. The texts must be read in English.
    pub(super) fn new(scenario: &Scenario, store: Store, timescale: Timescale) -> Self {
        let compression = match timescale {
            Timescale::Full => 1.0,
            Timescale::Compressed => COMPRESSION,
        };
        let parts = scenario.slo.parts(compression);
        let title = scenario.title.split_whitespace().collect::<Vec<_>>().join(" ");
        let goals = |store: Option<Store>| {
            let mut goals: Vec<Goal> = Vec::new();
            let is_there =
                |it: &&Objective| store.is_none_or(|store| store.proxy(it.indicator).is_some());
            for objective in scenario.slo.objectives.iter().filter(is_there) {
                let indicator = name(&indicator_name(objective.indicator));
                let mut unique = indicator.clone();
                let mut number = 1;
                while goals.iter().any(|goal| goal.name == unique) {
                    number += 1;
                    unique = format!("{indicator}-{number}");
                }
                goals.push(Goal::new(unique, objective, parts, store));
            }
            goals
        };
        let (measured, proxies) = (goals(None), goals(Some(store)));
        Self { name: name(&title), title, parts, store, measured, proxies }
    }

    /// Returns the length of a part of the window, in milliseconds.
    pub(super) const fn part_ms(&self) -> u64 {
        self.parts.part_s * 1_000
    }

    /// Returns the length of a part of the window as text: `1m`.
    pub(super) fn part(&self) -> String {
        duration(self.part_ms())
    }

    /// Returns the length of the window, in milliseconds.
    pub(super) const fn window_ms(&self) -> u64 {
        self.part_ms() * self.parts.count
    }

    /// Returns the length of the window as text: `1h`.
    pub(super) fn window(&self) -> String {
        duration(self.window_ms())
    }

    /// Returns a duration of the SLO after compression, in milliseconds.
    pub(super) fn compressed_ms(&self, ms: f64) -> u64 {
        (ms / self.parts.compression).round() as u64
    }

    /// Describes the condition of an alert in a sentence.
    pub(super) fn describe(&self, condition: &Condition) -> String {
        let Condition { sli, allowed, .. } = condition;
        let (percent, window) = (decimal(allowed * 100.0), self.window());
        let time = |ms| duration(self.compressed_ms(ms));
        let lasting = match condition.lasting {
            Lasting::AtOnce => format!("Over {window}"),
            Lasting::Within { ms } => format!("For {} in total within {window}", time(ms)),
            Lasting::Running { ms } => format!("For more than {} continuously", time(ms)),
        };
        format!("{lasting}, more than {percent}% of the {} {}.", sli.subject, sli.were_bad)
    }
}

impl Goal {
    /// Returns its name among the objectives of both forms: `staleness-age-p95`, `riak-staleness-age-p95`.
    pub(super) fn id(&self, plan: &Plan) -> String {
        match self.sli.misses {
            Some(_) => format!("{}-{}", plan.store.id(), self.name),
            None => self.name.clone(),
        }
    }

    /// Converts an objective, over the metrics of Ringside's instruments or of a store.
    fn new(name: String, objective: &Objective, parts: WindowParts, store: Option<Store>) -> Self {
        let indicator = objective.indicator;
        let proxy = store.and_then(|store| store.proxy(indicator));
        let sli = |limit| proxy.clone().unwrap_or_else(|| Sli::measured(indicator, limit));
        let condition = |rule: AlertRule, severity| Condition {
            severity,
            sli: sli(rule.above),
            allowed: allowed(indicator, rule.above),
            lasting: rule.lasting,
            events_min: indicator.events_min(),
            // A rule breaks within its window, or one part after it.
            needed: (1..=parts.count)
                .find(|number| parts.are_enough(*number, rule.lasting))
                .unwrap_or(parts.count + 1),
        };
        let warning = condition(objective.warning, Severity::Warning);
        let page = condition(objective.page, Severity::Page);
        // The limits of a warning and a page can be the same to a store that has no ages.
        let is_same = warning.sli == page.sli
            && warning.allowed.total_cmp(&page.allowed).is_eq()
            && warning.lasting == page.lasting;
        let conditions = if store.is_some() && is_same { vec![page] } else { vec![warning, page] };
        let check_first = objective.look_at.iter().map(|it| runbook_words(*it)).collect::<Vec<_>>();
        Self {
            name,
            words: capital(&format!(
                "{}: at most {}",
                indicator_name(indicator),
                indicator_value(indicator, objective.target)
            )),
            sli: sli(objective.target),
            allowed: allowed(indicator, objective.target),
            conditions,
            check_first: (!check_first.is_empty())
                .then(|| format!("Check first: {}.", check_first.join("; "))),
        }
    }
}

/// Lists the indicators of some conditions, each once.
pub(super) fn distinct<'a>(slis: impl Iterator<Item = &'a Sli>) -> Vec<&'a Sli> {
    let mut distinct: Vec<&Sli> = Vec::new();
    for sli in slis {
        if !distinct.contains(&sli) {
            distinct.push(sli);
        }
    }
    distinct
}

/// The limits in milliseconds above which the conditions of a scenario count ages, and times to converge.
pub(super) fn limits_ms(scenario: &Scenario) -> [Vec<f64>; 2] {
    let mut limits = [Vec::new(), Vec::new()];
    for objective in &scenario.slo.objectives {
        let limits = match objective.indicator {
            Indicator::StalenessAge { .. } => &mut limits[0],
            Indicator::Convergence { .. } => &mut limits[1],
            Indicator::StaleReadRate | Indicator::LostWrites => continue,
        };
        for limit in [objective.warning.above, objective.page.above] {
            if !limits.contains(&limit) {
                limits.push(limit);
            }
        }
    }
    limits
}
