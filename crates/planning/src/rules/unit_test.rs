//! Turns a simulated run into a unit test for the exported alert rules, in the format of `promtool test rules`.

use ringside_language::in_english;
use ringside_staleness::slo::{AlertRule, Lasting, Severity, Slo, WindowParts};
use ringside_store::Instant;

use super::names::{bucket_label, duration};
use super::plan::{AlertCondition, ExportedTarget, RulesPlan, bucket_bounds_ms};
use super::prometheus::{Alert, alert};
use super::store::Store;
use super::yaml::{Yaml, comment};
use ringside_lab::views::staleness::{AlertMetrics, COMPRESSION, SECOND_US};
use ringside_lab::{Interest, Lab, Scenario};
use ringside_staleness::slo::Timescale;

/// [`promtool_values`] abbreviates a sequence of values if it has at least this many equal steps in a row.
const MIN_EQUAL_STEPS: usize = 4;

/// A test of a scenario's Prometheus rules. The test contains the metrics of a run, and expects each alert at exactly
/// the times at which Ringside's own SLO monitor had that alert active.
///
/// The SLO's sliding window is divided into equal *parts*, such as the 60 minutes of a one-hour window. Prometheus
/// evaluates the rules once per part.
///
/// The run is replayed from its beginning, and each of its seconds becomes one part in the test. So one minute of the
/// run fills a one-hour window.
///
/// ```
/// use ringside_planning::rules::{RulesTest, Store};
/// use ringside_staleness::slo::Timescale;
/// use ringside_lab::{BuiltIn, Instant, Lab};
///
/// let lab = Lab::open(BuiltIn::find("partition").unwrap().scenario().unwrap()).unwrap();
/// let until = Instant::from_us(15_000_000);
/// let mut test = RulesTest::new(&lab, until, Store::Cassandra, Timescale::Full);
/// while !test.advance(10_000) {}
/// assert!(test.alerts_raised() > 0);
/// assert!(test.text("rules.yml").contains("alertname: RingsideStaleReadRatePage"));
/// ```
#[derive(Clone, Debug)]
pub struct RulesTest {
    /// The replay of the run.
    lab: Lab,
    plan: RulesPlan,
    /// The limits (upper bounds) of the histogram buckets for staleness age, and for convergence time.
    bucket_limits_ms: [Vec<f64>; 2],
    /// The length of the run in whole seconds.
    duration_s: u64,
    /// One entry for time zero, and one for the end of each replayed second. An entry has the value of every series, in
    /// the order of `series_names`.
    samples: Vec<Vec<u64>>,
    /// One entry for the end of each second, beginning with the first second. An entry says whether each alert was
    /// active, in the order of `conditions`.
    active_alerts: Vec<Vec<bool>>,
}

impl RulesTest {
    /// Starts a test that replays a run, including the user's commands, up to `until`. Call [`Self::advance`] until it
    /// returns `true`.
    pub fn new(lab: &Lab, until: Instant, store: Store, timescale: Timescale) -> Self {
        let scenario = lab.scenario();
        let plan = in_english(|| RulesPlan::new(scenario, store, timescale));
        let bucket_limits_ms = bucket_bounds_ms(scenario);
        let slo = with_one_second_parts(&scenario.slo, plan.window_parts);
        // Replacing the SLO does not change what happens in the run. The restart should not fail, because the rescaled
        // SLO is as valid as the original. `Interest::Operations` saves time by not observing individual messages.
        let replay = lab.restart_with_scenario(Scenario { slo, ..scenario.clone() });
        let mut replay =
            replay.unwrap_or_else(|_| lab.at_start()).for_interest(Interest::Operations);
        let [age_limits, convergence_limits] = bucket_limits_ms.clone();
        replay.export_metrics(AlertMetrics::new(age_limits, convergence_limits));
        let duration_s = until.as_us() / SECOND_US;
        let mut test = Self {
            lab: replay,
            plan,
            bucket_limits_ms,
            duration_s,
            samples: Vec::new(),
            active_alerts: Vec::new(),
        };
        test.samples.push(vec![0; test.series_names().len()]);
        test
    }

    /// Continues the replay for about `max_entries` journal entries, and for at most one second of virtual time.
    /// Returns whether the test is complete.
    pub fn advance(&mut self, max_entries: u64) -> bool {
        let sampled_seconds = self.samples.len() as u64 - 1;
        let end =
            Instant::from_us(sampled_seconds.saturating_add(1).min(self.duration_s) * SECOND_US);
        if sampled_seconds < self.duration_s {
            // Events exactly at the end of a second belong to the next second.
            let last_instant = Instant::from_us(end.as_us() - 1);
            if !self.lab.advance(last_instant, max_entries) {
                return false;
            }
            // The monitor evaluates a second only after it has ended. The replay stopped 1 µs before `end`, so this
            // records the alerts of the previous second.
            if sampled_seconds > 0 {
                self.record_alerts();
            }
            self.samples.push(self.sample(end));
            return false;
        }
        // All seconds are sampled. Advance to the very end, so that the monitor also evaluates the last second.
        if (self.active_alerts.len() as u64) < self.duration_s {
            if !self.lab.advance(end, max_entries) {
                return false;
            }
            self.record_alerts();
        }
        true
    }

    /// Returns the share of the run that has been replayed, from 0 to 1.
    pub fn progress(&self) -> f64 {
        if self.duration_s == 0 {
            1.0
        } else {
            self.active_alerts.len() as f64 / self.duration_s as f64
        }
    }

    /// Returns the number of alerts that the SLO monitor has raised so far.
    pub fn alerts_raised(&self) -> u64 {
        let count_new_alerts = |(index, active): (usize, &Vec<bool>)| {
            let previous =
                index.checked_sub(1).map(|previous_index| &self.active_alerts[previous_index]);
            let is_new = |condition: usize| !previous.is_some_and(|previous| previous[condition]);
            let active_by_condition = active.iter().enumerate();
            active_by_condition
                .filter(|(condition, is_active)| **is_active && is_new(*condition))
                .count() as u64
        };
        self.active_alerts.iter().enumerate().map(count_new_alerts).sum()
    }

    /// Returns the text of the test. `rules_file` is the path of the rules, relative to the test's folder.
    pub fn text(&self, rules_file: &str) -> String {
        in_english(|| self.render(rules_file))
    }

    fn render(&self, rules_file: &str) -> String {
        let interval = self.plan.part_text();
        let mut file = comment(
            0,
            &format!(
                "A test of the alert rules in {rules_file}. Run `promtool test rules` on this \
                 file.\nGenerated by `ringside export prometheus --test` from a run of \
                 \"{}\".\n\nThe series are the metrics of that run, and each alert is expected \
                 exactly when Ringside's SLO monitor raised it. There is no tolerance, because \
                 every sample is taken at an evaluation. {interval} here is one second of the run.",
                self.plan.title
            ),
        );
        let series = self.series_names().into_iter().enumerate().map(|(index, series_name)| {
            let values: Vec<u64> = self.samples.iter().map(|sample| sample[index]).collect();
            Yaml::Map(vec![
                ("series", Yaml::text(series_name)),
                ("values", Yaml::text(promtool_values(&values))),
            ])
        });
        let mut change_cases = Vec::new();
        let mut total_cases = Vec::new();
        for (index, (target, condition)) in self.conditions().enumerate() {
            let alert = alert(&self.plan, target, condition);
            change_cases.extend(self.expected_changes(index, &alert));
            total_cases.push(self.expected_total(index, &alert));
        }
        let test = Yaml::Map(vec![
            ("name", Yaml::text(&*self.plan.title)),
            ("interval", Yaml::Plain(interval.clone())),
            ("input_series", Yaml::List(series.collect())),
            ("alert_rule_test", Yaml::List(change_cases)),
            ("promql_expr_test", Yaml::List(total_cases)),
        ]);
        let document = Yaml::Map(vec![
            ("rule_files", Yaml::List(vec![Yaml::text(rules_file)])),
            ("evaluation_interval", Yaml::Plain(interval)),
            ("tests", Yaml::List(vec![test])),
        ]);
        file.push_str(&document.document());
        file
    }

    /// Returns test cases that check an alert just before and after each change of its state, and at the end of the
    /// run.
    fn expected_changes(
        &self,
        condition_index: usize,
        alert: &Alert,
    ) -> impl Iterator<Item = Yaml> {
        let is_active = move |second: u64| {
            let active_alerts =
                second.checked_sub(1).and_then(|index| self.active_alerts.get(index as usize));
            active_alerts.is_some_and(|active| active[condition_index])
        };
        let changes_at = move |second: u64| is_active(second) != is_active(second - 1);
        let checked_seconds = (1..=self.duration_s).filter(move |&second| {
            second == self.duration_s || changes_at(second) || changes_at(second + 1)
        });
        checked_seconds.map(move |second| {
            let expected_alert = Yaml::Map(vec![
                ("exp_labels", alert.labels.clone()),
                ("exp_annotations", alert.annotations.clone()),
            ]);
            let expected_alerts = if is_active(second) { vec![expected_alert] } else { Vec::new() };
            Yaml::Map(vec![
                ("eval_time", Yaml::Plain(self.test_time(second))),
                ("alertname", Yaml::text(&*alert.name)),
                ("exp_alerts", Yaml::List(expected_alerts)),
            ])
        })
    }

    /// Returns a test case that checks the total number of evaluations at which an alert was active. This catches
    /// errors at the times that `expected_changes` does not check.
    fn expected_total(&self, condition_index: usize, alert: &Alert) -> Yaml {
        let total = self.active_alerts.iter().filter(|active| active[condition_index]).count();
        let sample = Yaml::Map(vec![
            ("labels", Yaml::text("{}")),
            ("value", Yaml::Plain(total.to_string())),
        ]);
        let expression = format!(
            "sum(count_over_time(ALERTS{{alertname=\"{}\", alertstate=\"firing\"}}[{}]))",
            alert.name,
            self.test_time(self.duration_s + 1)
        );
        Yaml::Map(vec![
            ("expr", Yaml::text(expression)),
            ("eval_time", Yaml::Plain(self.test_time(self.duration_s))),
            ("exp_samples", Yaml::List(if total > 0 { vec![sample] } else { Vec::new() })),
        ])
    }

    /// Converts the end of a second of the run into a time in the test.
    fn test_time(&self, second: u64) -> String {
        duration(second * self.plan.part_ms())
    }

    /// Lists the condition of every alert in the test, with its SLO target. Only the rules over the `ringside_*`
    /// metrics (`template_targets`) are tested, because a run does not produce the metrics of a real store.
    fn conditions(&self) -> impl Iterator<Item = (&ExportedTarget, &AlertCondition)> {
        let targets = self.plan.template_targets.iter();
        targets
            .flat_map(|target| target.conditions.iter().map(move |condition| (target, condition)))
    }

    /// Lists the names of the series, in the order of [`RulesTest::sample`].
    fn series_names(&self) -> Vec<String> {
        let [age_limits, convergence_limits] = &self.bucket_limits_ms;
        let buckets = |metric: &'static str, limits: &[f64]| {
            let limits = limits.iter().map(|limit| bucket_label(*limit)).collect::<Vec<_>>();
            limits.into_iter().map(move |limit| format!("{metric}_bucket{{le=\"{limit}\"}}"))
        };
        let age_metric = "ringside_staleness_age_seconds";
        let convergence_metric = "ringside_convergence_seconds";
        let pending_metric = "ringside_writes_pending_age_seconds";
        [
            "ringside_reads_total",
            "ringside_reads_stale_total",
            "ringside_writes_total",
            "ringside_writes_lost_total",
        ]
        .map(ToOwned::to_owned)
        .into_iter()
        .chain(buckets(age_metric, age_limits))
        .chain([format!("{age_metric}_count")])
        .chain(buckets(convergence_metric, convergence_limits))
        .chain([format!("{convergence_metric}_count")])
        .chain(buckets(pending_metric, convergence_limits))
        .chain([format!("{pending_metric}_bucket{{le=\"+Inf\"}}")])
        .collect()
    }

    /// Returns the values of the series at the end of a second.
    fn sample(&self, end: Instant) -> Vec<u64> {
        let Some(metrics) = self.lab.metrics() else { return Vec::new() };
        let mut sample =
            vec![metrics.reads, metrics.stale_reads, metrics.writes, metrics.lost_writes];
        for buckets in [&metrics.ages, &metrics.convergence] {
            sample.extend(&buckets.within);
            sample.push(buckets.count);
        }
        // A pending write is acknowledged, but not yet on all replicas. The histogram of pending writes has the same
        // bucket limits as the histogram of convergence times.
        let [_, convergence_limits] = &self.bucket_limits_ms;
        let pending = convergence_limits.iter().map(|limit| self.lab.pending_within(*limit, end));
        sample.extend(pending);
        sample.push(self.lab.pending());
        sample
    }

    /// Appends an entry to `active_alerts`, for the latest second that the SLO monitor has evaluated.
    fn record_alerts(&mut self) {
        let slo_status = self.lab.slo_status(Timescale::Compressed);
        let is_active = |target_index: usize, severity: Severity| {
            // An alert is active if it has no end time. `alert.objective` is the index of the alert's SLO target.
            slo_status.alerts.iter().any(|alert| {
                alert.until_ms.is_none()
                    && alert.objective == target_index
                    && alert.severity == severity
            })
        };
        let targets = self.plan.template_targets.iter().enumerate();
        let alert_keys = targets.flat_map(|(target_index, target)| {
            let conditions = target.conditions.iter();
            conditions.map(move |condition| (target_index, condition.severity))
        });
        let active =
            alert_keys.map(|(target_index, severity)| is_active(target_index, severity)).collect();
        self.active_alerts.push(active);
    }
}

/// Rescales an SLO so that one part of its window lasts one second of the replay.
///
/// Each duration is divided by the length in seconds that a part has in the original SLO. The replay's monitor speeds
/// every SLO up by the fixed factor `COMPRESSION`, so the result is multiplied by that factor to cancel the speed-up.
fn with_one_second_parts(slo: &Slo, parts: WindowParts) -> Slo {
    // The exported rules may have their own speed-up, `parts.compression`. Undo it to get the original length.
    let original_part_s = parts.part_s as f64 * parts.compression;
    let scale_ms = |ms: f64| ms * COMPRESSION / original_part_s;
    // `lasting` says how long a value must exceed the rule's limit before the alert is raised: for `ms` in
    // total within the window (`Within`), or for `ms` without a break (`Running`).
    let scale_rule = |rule: AlertRule| AlertRule {
        lasting: match rule.lasting {
            Lasting::AtOnce => Lasting::AtOnce,
            Lasting::Within { ms } => Lasting::Within { ms: scale_ms(ms) },
            Lasting::Running { ms } => Lasting::Running { ms: scale_ms(ms) },
        },
        ..rule
    };
    let mut slo = slo.clone();
    slo.window_ms = parts.count as f64 * 1_000.0 * COMPRESSION;
    for slo_target in &mut slo.objectives {
        (slo_target.warning, slo_target.page) =
            (scale_rule(slo_target.warning), scale_rule(slo_target.page));
    }
    slo
}

/// Writes values in the notation of `promtool`: `0+2x3` is 0, 2, 4 and 6.
fn promtool_values(values: &[u64]) -> String {
    let mut terms: Vec<String> = Vec::new();
    let mut remaining = values;
    while let [first, rest @ ..] = remaining {
        let step =
            rest.first().map_or(0, |next_value| i128::from(*next_value) - i128::from(*first));
        let equal_steps = remaining
            .windows(2)
            .take_while(|pair| i128::from(pair[1]) - i128::from(pair[0]) == step);
        let step_count = equal_steps.count();
        if step_count < MIN_EQUAL_STEPS {
            terms.push(first.to_string());
            remaining = rest;
        } else {
            terms.push(format!("{first}{step:+}x{step_count}"));
            remaining = &remaining[step_count + 1..];
        }
    }
    terms.join(" ")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn the_default_slo_already_has_one_second_parts() {
        let slo = Slo::default();
        assert_eq!(with_one_second_parts(&slo, slo.parts(1.0)), slo);
        assert_eq!(with_one_second_parts(&slo, slo.parts(COMPRESSION)), slo);
    }

    /// Expands the notation as its documentation describes it.
    fn expanded(text: &str) -> Vec<i64> {
        let mut values = Vec::new();
        for word in text.split_whitespace() {
            let Some((first, steps)) = word.split_once('x') else {
                values.push(word.parse().unwrap());
                continue;
            };
            let sign = first.rfind(['+', '-']).unwrap();
            let step: i64 = first[sign..].parse().unwrap();
            let first: i64 = first[..sign].parse().unwrap();
            values.extend((0..=steps.parse::<i64>().unwrap()).map(|number| first + step * number));
        }
        values
    }

    proptest! {
        #[test]
        fn short_values_are_the_same_values(runs in prop::collection::vec((0..50_u64, 0..5_u64, 1..9_u64), 0..9)) {
            let samples: Vec<u64> = runs
                .into_iter()
                .flat_map(|(first, step, length)| (0..length).map(move |index| first + step * index))
                .collect();
            let expected: Vec<i64> = samples.iter().map(|value| value.cast_signed()).collect();
            prop_assert_eq!(expanded(&promtool_values(&samples)), expected);
        }

        /// The original and the rescaled SLO have the same window parts, so a rule needs the same number of parts in
        /// both.
        #[test]
        fn seconds_stand_for_the_parts_of_any_window(
            window_s in 60..2_592_000_u64,
            share in 0.001..1.0_f64,
            is_compressed: bool,
            parts in 0..70_u64,
        ) {
            let window_ms = window_s as f64 * 1e3;
            let rule = |lasting| AlertRule { above: 1.0, lasting };
            let mut slo = Slo { window_ms, ..Slo::default() };
            let ms = (window_ms * share).ceil();
            slo.objectives[0].warning = rule(Lasting::Within { ms });
            slo.objectives[0].page = rule(Lasting::Running { ms });
            let of_rules = slo.parts(if is_compressed { COMPRESSION } else { 1.0 });
            let scaled = with_one_second_parts(&slo, of_rules);
            prop_assert!(scaled.check().is_ok());
            let of_run = scaled.parts(COMPRESSION);
            prop_assert_eq!((of_run.part_s, of_run.count), (1, of_rules.count));
            for (one, other) in [
                (slo.objectives[0].warning, scaled.objectives[0].warning),
                (slo.objectives[0].page, scaled.objectives[0].page),
            ] {
                let [one, other] =
                    [of_rules.are_enough(parts, one.lasting), of_run.are_enough(parts, other.lasting)];
                prop_assert_eq!(one, other);
            }
        }
    }
}
