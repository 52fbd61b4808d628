//! Converts a scenario's SLO into the form that all export formats share.
//!
//! A *target* is one goal of the SLO, such as "p95 of staleness age is at most 500 ms". It is exported as an allowed
//! share of *bad events*, here 5% of reads that are more than 500 ms stale. An [`Sli`] (service level indicator) says
//! how to count the bad events and all events. A target has two alerts: a warning, and a more severe alert that pages
//! someone.

use ringside_staleness::slo::{AlertRule, Indicator, Lasting, Severity, SloTarget, WindowParts};

use super::names::{decimal, duration, slug};
use super::sli::{Sli, allowed_share};
use super::store::Store;
use ringside_lab::Scenario;
use ringside_lab::format::{capitalised, describe_runbook_entry, indicator_name, indicator_value};
use ringside_lab::views::staleness::COMPRESSION;
use ringside_staleness::slo::Timescale;

/// The input for exporting monitoring rules. It has a scenario's SLO targets in two forms: *template* targets use
/// Ringside's metrics, and *proxy* targets use the closest metrics of a production store.
#[derive(Clone, Debug)]
pub(super) struct RulesPlan {
    /// The title of the scenario, on one line.
    pub(super) title: String,
    /// The title as an identifier in lower case with dashes, for use in the names and labels of rules.
    pub(super) name: String,
    /// The division of the SLO's sliding window into equal parts, such as an hour into 60 minutes. The rules are
    /// evaluated once per part.
    pub(super) window_parts: WindowParts,
    pub(super) store: Store,
    /// The targets in terms of the `ringside_*` metrics. No real store has these metrics, so they are a template for
    /// adding such metrics to a store.
    pub(super) template_targets: Vec<ExportedTarget>,
    /// The targets in terms of the metrics of `store` that come closest. A target is left out if the store has no
    /// metric for it.
    pub(super) proxy_targets: Vec<ExportedTarget>,
}

/// One target of an SLO, expressed as an allowed share of bad events.
#[derive(Clone, Debug)]
pub(super) struct ExportedTarget {
    /// A name that is unique among the scenario's targets: `staleness-age-p95`.
    pub(super) name: String,
    /// The target as text: `Staleness age, p95: at most 500 ms`.
    pub(super) title: String,
    /// The SLI that counts an event as bad if the event exceeds the target's limit.
    pub(super) sli: Sli,
    /// The share of bad events that the target allows.
    pub(super) allowed_share: f64,
    /// The conditions of the target's alerts.
    pub(super) conditions: Vec<AlertCondition>,
    /// A sentence that lists what to check first after an alert, or `None` if the target lists nothing.
    pub(super) check_first: Option<String>,
}

/// The condition of an alert.
#[derive(Clone, Debug)]
pub(super) struct AlertCondition {
    pub(super) severity: Severity,
    /// The SLI that counts an event as bad if the event exceeds the alert's limit. That limit may differ from the
    /// target's.
    pub(super) sli: Sli,
    /// The largest share of bad events that raises no alert.
    pub(super) allowed_share: f64,
    /// How long the share must be too high before the alert is raised: no time at all (`AtOnce`), some time in total
    /// (`Within`), or some time without interruption (`Running`). `AtOnce` looks at the share over the whole window.
    pub(super) lasting: Lasting,
    /// For `Lasting::AtOnce`: the alert is raised only if the window has at least this many events.
    pub(super) min_events: u64,
    /// For `Lasting::Within` and `Lasting::Running`: the number of window parts that must exceed `allowed_share` to
    /// raise the alert; see [`WindowParts::are_enough`].
    pub(super) parts_needed: u64,
}

impl RulesPlan {
    /// Plans the rules for a scenario. With `Timescale::Compressed`, the SLO's durations are divided by `COMPRESSION`,
    /// so that an hour becomes a minute.
    ///
    /// Call this inside `ringside_language::in_english`. The names of the rules are derived from translatable texts,
    /// and must not depend on the user's language.
    pub(super) fn new(scenario: &Scenario, store: Store, timescale: Timescale) -> Self {
        let compression = match timescale {
            Timescale::Full => 1.0,
            Timescale::Compressed => COMPRESSION,
        };
        let window_parts = scenario.slo.parts(compression);
        let title = scenario.title.split_whitespace().collect::<Vec<_>>().join(" ");
        let targets_for = |store: Option<Store>| {
            let mut targets: Vec<ExportedTarget> = Vec::new();
            let has_metric = |slo_target: &&SloTarget| {
                store.is_none_or(|store| store.proxy_sli(slo_target.indicator).is_some())
            };
            // `objectives` holds the SLO's targets.
            for slo_target in scenario.slo.objectives.iter().filter(has_metric) {
                let base_name = slug(&indicator_name(slo_target.indicator));
                let mut unique_name = base_name.clone();
                let mut number = 1;
                while targets.iter().any(|target| target.name == unique_name) {
                    number += 1;
                    unique_name = format!("{base_name}-{number}");
                }
                targets.push(ExportedTarget::new(unique_name, slo_target, window_parts, store));
            }
            targets
        };
        let template_targets = targets_for(None);
        let proxy_targets = targets_for(Some(store));
        Self { name: slug(&title), title, window_parts, store, template_targets, proxy_targets }
    }

    /// Returns the length of a part of the window, in milliseconds.
    pub(super) const fn part_ms(&self) -> u64 {
        self.window_parts.part_s * 1_000
    }

    /// Returns the length of a part of the window as text: `1m`.
    pub(super) fn part_text(&self) -> String {
        duration(self.part_ms())
    }

    /// Returns the length of the window, in milliseconds.
    pub(super) const fn window_ms(&self) -> u64 {
        self.part_ms() * self.window_parts.count
    }

    /// Returns the length of the window as text: `1h`.
    pub(super) fn window_text(&self) -> String {
        duration(self.window_ms())
    }

    /// Converts one of the SLO's durations to the plan's timescale, in milliseconds. On the full timescale, the result
    /// equals `ms`.
    pub(super) fn scaled_ms(&self, ms: f64) -> u64 {
        (ms / self.window_parts.compression).round() as u64
    }

    /// Describes the condition of an alert in a sentence.
    pub(super) fn describe(&self, condition: &AlertCondition) -> String {
        let AlertCondition { sli, allowed_share, .. } = condition;
        let percent = decimal(allowed_share * 100.0);
        let window = self.window_text();
        let duration_text = |ms| duration(self.scaled_ms(ms));
        let period_text = match condition.lasting {
            Lasting::AtOnce => format!("Over {window}"),
            Lasting::Within { ms } => format!("For {} in total within {window}", duration_text(ms)),
            Lasting::Running { ms } => format!("For more than {} continuously", duration_text(ms)),
        };
        format!("{period_text}, more than {percent}% of the {} {}.", sli.subject, sli.bad_predicate)
    }
}

impl ExportedTarget {
    /// Returns a name that is unique among both the template targets and the proxy targets: `staleness-age-p95` or
    /// `riak-staleness-age-p95`.
    pub(super) fn id(&self, plan: &RulesPlan) -> String {
        // Only the SLI of a proxy target has a `proxy_caveat`.
        match self.sli.proxy_caveat {
            Some(_) => format!("{}-{}", plan.store.id(), self.name),
            None => self.name.clone(),
        }
    }

    /// Converts an SLO target. It uses the metrics of `store`, or the `ringside_*` metrics if `store` is `None`.
    fn new(
        name: String,
        slo_target: &SloTarget,
        window_parts: WindowParts,
        store: Option<Store>,
    ) -> Self {
        let indicator = slo_target.indicator;
        let proxy = store.and_then(|store| store.proxy_sli(indicator));
        let sli_with_limit =
            |limit| proxy.clone().unwrap_or_else(|| Sli::from_template(indicator, limit));
        // `rule.above` is the limit above which the alert is raised. `slo_target.target` is the target's own limit.
        let condition = |rule: AlertRule, severity| AlertCondition {
            severity,
            sli: sli_with_limit(rule.above),
            allowed_share: allowed_share(indicator, rule.above),
            lasting: rule.lasting,
            min_events: indicator.events_min(),
            // The default, one part more than the window has, applies to a condition such as "for more than a whole
            // window". It also applies to `AtOnce`, which does not use this field.
            parts_needed: (1..=window_parts.count)
                .find(|part_count| window_parts.are_enough(*part_count, rule.lasting))
                .unwrap_or(window_parts.count + 1),
        };
        let warning = condition(slo_target.warning, Severity::Warning);
        let page = condition(slo_target.page, Severity::Page);
        // A real store's metrics do not depend on an alert's limit, such as 500 ms of staleness. So the warning and the
        // paging alert may end up with the same condition. In that case, only the paging alert is kept.
        let has_equal_conditions = warning.sli == page.sli
            && warning.allowed_share.total_cmp(&page.allowed_share).is_eq()
            && warning.lasting == page.lasting;
        let conditions =
            if store.is_some() && has_equal_conditions { vec![page] } else { vec![warning, page] };
        let things_to_check = slo_target
            .look_at
            .iter()
            .map(|entry| describe_runbook_entry(*entry))
            .collect::<Vec<_>>();
        Self {
            name,
            title: capitalised(&format!(
                "{}: at most {}",
                indicator_name(indicator),
                indicator_value(indicator, slo_target.target)
            )),
            sli: sli_with_limit(slo_target.target),
            allowed_share: allowed_share(indicator, slo_target.target),
            conditions,
            check_first: (!things_to_check.is_empty())
                .then(|| format!("Check first: {}.", things_to_check.join("; "))),
        }
    }
}

/// Removes duplicate SLIs, and keeps the remaining ones in order.
pub(super) fn distinct_slis<'a>(slis: impl Iterator<Item = &'a Sli>) -> Vec<&'a Sli> {
    let mut distinct: Vec<&Sli> = Vec::new();
    for sli in slis {
        if !distinct.contains(&sli) {
            distinct.push(sli);
        }
    }
    distinct
}

/// Returns the bucket bounds that two histograms need for a scenario's alerts, in milliseconds. The first list is for
/// the histogram of staleness age, and the second is for the histogram of convergence time.
pub(super) fn bucket_bounds_ms(scenario: &Scenario) -> [Vec<f64>; 2] {
    let mut bounds = [Vec::new(), Vec::new()];
    for slo_target in &scenario.slo.objectives {
        let histogram_bounds = match slo_target.indicator {
            Indicator::StalenessAge { .. } => &mut bounds[0],
            Indicator::Convergence { .. } => &mut bounds[1],
            _ => continue,
        };
        for limit in [slo_target.warning.above, slo_target.page.above] {
            if !histogram_bounds.contains(&limit) {
                histogram_bounds.push(limit);
            }
        }
    }
    bounds
}
