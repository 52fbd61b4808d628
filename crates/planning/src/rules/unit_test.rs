//! Generates a `promtool test rules` test for the exported alert rules from a run.

use ringside_language::in_english;
use ringside_staleness::slo::{AlertRule, Lasting, Severity, Slo, WindowParts};
use ringside_store::Instant;

use super::names::{bucket_label, duration};
use super::plan::{Condition, Goal, RulesPlan, limits_ms};
use super::prometheus::{Alert, alert};
use super::store::Store;
use super::yaml::{Yaml, comment};
use ringside_lab::Interest;
use ringside_lab::Lab;
use ringside_lab::Scenario;
use ringside_lab::staleness::{AlertMetrics, COMPRESSION, SECOND_US};
use ringside_staleness::slo::Timescale;

/// The minimum number of equal steps that are abbreviated as `start+stepxcount`.
const SHORTEST_RUN: usize = 4;

/// A test of a scenario's Prometheus rules. It contains the metrics of a run, and expects each alert exactly when
/// Ringside's own SLO monitor raised it.
///
/// The run is replayed from its beginning. One second of the run corresponds to one part of the SLO window. So one
/// minute of the run fills a one-hour window, as with the app's compressed SLO windows. In the test, each second of the
/// run is stretched to the length of a part.
///
/// ```
/// use ringside_planning::rules::{RulesTest, Store};
/// use ringside_lab::staleness::Timescale;
/// use ringside_lab::{BuiltIn, Instant, Lab};
///
/// let lab = Lab::open(BuiltIn::find("partition").unwrap().scenario().unwrap()).unwrap();
/// let until = Instant::from_us(15_000_000);
/// let mut test = RulesTest::of(&lab, until, Store::Cassandra, Timescale::Full);
/// while !test.go_on(10_000) {}
/// assert!(test.raised() > 0);
/// assert!(test.text("rules.yml").contains("alertname: RingsideStaleReadRatePage"));
/// ```
#[derive(Clone, Debug)]
pub struct RulesTest {
    lab: Lab,
    plan: RulesPlan,
    /// The histogram bucket limits for staleness age, and for convergence time.
    limits_ms: [Vec<f64>; 2],
    /// The length of the run in whole seconds.
    seconds: u64,
    /// The values of each series, at time zero and at the end of each second.
    samples: Vec<Vec<u64>>,
    /// Whether each condition's alert was active at the end of each second.
    active: Vec<Vec<bool>>,
}

impl RulesTest {
    /// Starts a test that replays a run, including the user's commands, up to `until`. Call [`Self::go_on`] until it
    /// returns `true`.
    pub fn of(lab: &Lab, until: Instant, store: Store, timescale: Timescale) -> Self {
        let scenario = lab.scenario();
        let plan = in_english(|| RulesPlan::new(scenario, store, timescale));
        let limits_ms = limits_ms(scenario);
        let slo = in_seconds(&scenario.slo, plan.parts);
        // The SLO does not affect the run, and the rescaled SLO is as valid as the original.
        let start = lab.restart_with_scenario(Scenario { slo, ..scenario.clone() });
        let mut start = start.unwrap_or_else(|_| lab.at_start()).for_interest(Interest::Operations);
        let [ages, convergence] = limits_ms.clone();
        start.export_metrics(AlertMetrics::new(ages, convergence));
        let seconds = until.as_us() / SECOND_US;
        let mut test =
            Self { lab: start, plan, limits_ms, seconds, samples: Vec::new(), active: Vec::new() };
        test.samples.push(vec![0; test.series().len()]);
        test
    }

    /// Continues the replay for about `max_entries` journal entries, and at most one second. Returns whether the test is
    /// complete.
    pub fn go_on(&mut self, max_entries: u64) -> bool {
        let sampled = self.samples.len() as u64 - 1;
        let end = Instant::from_us(sampled.saturating_add(1).min(self.seconds) * SECOND_US);
        if sampled < self.seconds {
            // Events exactly at the end of a second belong to the next second.
            let last = Instant::from_us(end.as_us() - 1);
            if !self.lab.advance(last, max_entries) {
                return false;
            }
            if sampled > 0 {
                self.note_alerts();
            }
            self.samples.push(self.sample(end));
            return false;
        }
        if (self.active.len() as u64) < self.seconds {
            if !self.lab.advance(end, max_entries) {
                return false;
            }
            self.note_alerts();
        }
        true
    }

    /// Returns the share of the run that has been replayed, from 0 to 1.
    pub fn part(&self) -> f64 {
        if self.seconds == 0 { 1.0 } else { self.active.len() as f64 / self.seconds as f64 }
    }

    /// Returns the number of alerts that the SLO monitor has raised so far.
    pub fn raised(&self) -> u64 {
        let begins = |(index, active): (usize, &Vec<bool>)| {
            let before = index.checked_sub(1).map(|before| &self.active[before]);
            let is_new = |condition: usize| !before.is_some_and(|before| before[condition]);
            let active = active.iter().enumerate();
            active.filter(|(condition, is_active)| **is_active && is_new(*condition)).count() as u64
        };
        self.active.iter().enumerate().map(begins).sum()
    }

    /// Returns the text of the test. `rules_file` is the path of the rules, relative to the test's folder.
    pub fn text(&self, rules_file: &str) -> String {
        in_english(|| self.write(rules_file))
    }

    fn write(&self, rules_file: &str) -> String {
        let part = self.plan.part();
        let mut file = comment(
            0,
            &format!(
                "A test of the alert rules in {rules_file}. Run `promtool test rules` on this \
                 file.\nGenerated by `ringside export prometheus --test` from a run of \
                 \"{}\".\n\nThe series are the metrics of that run, and each alert is expected \
                 exactly when Ringside's SLO monitor raised it. There is no tolerance, because \
                 every sample is taken at an evaluation. {part} here is one second of the run.",
                self.plan.title
            ),
        );
        let series = self.series().into_iter().enumerate().map(|(index, series)| {
            let samples: Vec<u64> = self.samples.iter().map(|sample| sample[index]).collect();
            Yaml::Map(vec![
                ("series", Yaml::text(series)),
                ("values", Yaml::text(values(&samples))),
            ])
        });
        let (mut alerts, mut totals) = (Vec::new(), Vec::new());
        for (index, (goal, condition)) in self.conditions().enumerate() {
            let alert = alert(&self.plan, goal, condition);
            alerts.extend(self.expected_changes(index, &alert));
            totals.push(self.expected_total(index, &alert));
        }
        let test = Yaml::Map(vec![
            ("name", Yaml::text(&*self.plan.title)),
            ("interval", Yaml::Plain(part.clone())),
            ("input_series", Yaml::List(series.collect())),
            ("alert_rule_test", Yaml::List(alerts)),
            ("promql_expr_test", Yaml::List(totals)),
        ]);
        let document = Yaml::Map(vec![
            ("rule_files", Yaml::List(vec![Yaml::text(rules_file)])),
            ("evaluation_interval", Yaml::Plain(part)),
            ("tests", Yaml::List(vec![test])),
        ]);
        file.push_str(&document.document());
        file
    }

    /// Returns test cases that check an alert just before and after each change of its state, and at the end of the
    /// run.
    fn expected_changes(&self, condition: usize, alert: &Alert) -> impl Iterator<Item = Yaml> {
        let is_active = move |second: u64| {
            let active_alerts =
                second.checked_sub(1).and_then(|index| self.active.get(index as usize));
            active_alerts.is_some_and(|active| active[condition])
        };
        let changes = move |second: u64| is_active(second) != is_active(second - 1);
        let seconds = (1..=self.seconds).filter(move |&second| {
            second == self.seconds || changes(second) || changes(second + 1)
        });
        seconds.map(move |second| {
            let expected = Yaml::Map(vec![
                ("exp_labels", alert.labels.clone()),
                ("exp_annotations", alert.annotations.clone()),
            ]);
            let expected = if is_active(second) { vec![expected] } else { Vec::new() };
            Yaml::Map(vec![
                ("eval_time", Yaml::Plain(self.time(second))),
                ("alertname", Yaml::text(&*alert.name)),
                ("exp_alerts", Yaml::List(expected)),
            ])
        })
    }

    /// Returns a test case that checks at how many evaluations an alert was active. This catches errors between the
    /// changes.
    fn expected_total(&self, condition: usize, alert: &Alert) -> Yaml {
        let total = self.active.iter().filter(|active| active[condition]).count();
        let sample = Yaml::Map(vec![
            ("labels", Yaml::text("{}")),
            ("value", Yaml::Plain(total.to_string())),
        ]);
        let expression = format!(
            "sum(count_over_time(ALERTS{{alertname=\"{}\", alertstate=\"firing\"}}[{}]))",
            alert.name,
            self.time(self.seconds + 1)
        );
        Yaml::Map(vec![
            ("expr", Yaml::text(expression)),
            ("eval_time", Yaml::Plain(self.time(self.seconds))),
            ("exp_samples", Yaml::List(if total > 0 { vec![sample] } else { Vec::new() })),
        ])
    }

    /// Converts the end of a second of the run into a time in the test.
    fn time(&self, second: u64) -> String {
        duration(second * self.plan.part_ms())
    }

    fn conditions(&self) -> impl Iterator<Item = (&Goal, &Condition)> {
        let goals = self.plan.measured.iter();
        goals.flat_map(|goal| goal.conditions.iter().map(move |condition| (goal, condition)))
    }

    /// Lists the names of the series, in the order of [`RulesTest::sample`].
    fn series(&self) -> Vec<String> {
        let [ages, convergence] = &self.limits_ms;
        let buckets = |metric: &'static str, limits: &[f64]| {
            let limits = limits.iter().map(|limit| bucket_label(*limit)).collect::<Vec<_>>();
            limits.into_iter().map(move |limit| format!("{metric}_bucket{{le=\"{limit}\"}}"))
        };
        let (age, converged) = ("ringside_staleness_age_seconds", "ringside_convergence_seconds");
        let pending = "ringside_writes_pending_age_seconds";
        [
            "ringside_reads_total",
            "ringside_reads_stale_total",
            "ringside_writes_total",
            "ringside_writes_lost_total",
        ]
        .map(ToOwned::to_owned)
        .into_iter()
        .chain(buckets(age, ages))
        .chain([format!("{age}_count")])
        .chain(buckets(converged, convergence))
        .chain([format!("{converged}_count")])
        .chain(buckets(pending, convergence))
        .chain([format!("{pending}_bucket{{le=\"+Inf\"}}")])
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
        let pending = self.limits_ms[1].iter().map(|limit| self.lab.pending_within(*limit, end));
        sample.extend(pending);
        sample.push(self.lab.pending());
        sample
    }

    /// Records which alerts are active at the end of the last second that the SLO monitor has evaluated.
    fn note_alerts(&mut self) {
        let slo_status = self.lab.slo_status(Timescale::Compressed);
        let is_active = |target_index: usize, severity: Severity| {
            slo_status.alerts.iter().any(|alert| {
                alert.until_ms.is_none()
                    && alert.objective == target_index
                    && alert.severity == severity
            })
        };
        let goals = self.plan.measured.iter().enumerate();
        let active = goals.flat_map(|(target_index, goal)| {
            let conditions = goal.conditions.iter();
            conditions.map(move |condition| (target_index, condition.severity))
        });
        let active =
            active.map(|(target_index, severity)| is_active(target_index, severity)).collect();
        self.active.push(active);
    }
}

/// Rescales an SLO so that each part of its window lasts one second on the compressed timescale. An SLO with a one-hour
/// window is unchanged.
fn in_seconds(slo: &Slo, parts: WindowParts) -> Slo {
    let scaled = |ms: f64| ms * COMPRESSION / (parts.part_s as f64 * parts.compression);
    let rule = |rule: AlertRule| AlertRule {
        lasting: match rule.lasting {
            Lasting::AtOnce => Lasting::AtOnce,
            Lasting::Within { ms } => Lasting::Within { ms: scaled(ms) },
            Lasting::Running { ms } => Lasting::Running { ms: scaled(ms) },
        },
        ..rule
    };
    let mut slo = slo.clone();
    slo.window_ms = parts.count as f64 * 1_000.0 * COMPRESSION;
    for slo_target in &mut slo.objectives {
        (slo_target.warning, slo_target.page) = (rule(slo_target.warning), rule(slo_target.page));
    }
    slo
}

/// Writes values in the notation of `promtool`: `0+2x3` is 0, 2, 4 and 6.
fn values(samples: &[u64]) -> String {
    let mut written: Vec<String> = Vec::new();
    let mut left = samples;
    while let [first, rest @ ..] = left {
        let step = rest.first().map_or(0, |second| i128::from(*second) - i128::from(*first));
        let steps =
            left.windows(2).take_while(|pair| i128::from(pair[1]) - i128::from(pair[0]) == step);
        let steps = steps.count();
        if steps < SHORTEST_RUN {
            written.push(first.to_string());
            left = rest;
        } else {
            written.push(format!("{first}{step:+}x{steps}"));
            left = &left[steps + 1..];
        }
    }
    written.join(" ")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn the_default_slo_already_has_one_second_parts() {
        let slo = Slo::default();
        assert_eq!(in_seconds(&slo, slo.parts(1.0)), slo);
        assert_eq!(in_seconds(&slo, slo.parts(COMPRESSION)), slo);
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
            let (first, step): (i64, i64) =
                (first[..sign].parse().unwrap(), first[sign..].parse().unwrap());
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
            prop_assert_eq!(expanded(&values(&samples)), expected);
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
            let scaled = in_seconds(&slo, of_rules);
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
