//! The texts for SLOs.
//!
//! An SLO sets a target for an *indicator*, which is a measurement such as the stale-read rate. Indicators are measured
//! over a sliding *window* of time, which is divided into *parts*. An *alert rule* fires if an indicator is above a
//! limit. Some rules fire at once, and others only when the indicator has been above the limit for some time.
//! [`Lasting`] specifies that time. The *runbook* lists what an operator should check when a rule fires.

use ringside_language::{number, text};
use ringside_staleness::slo::{AlertEnd, Indicator, Lasting, RunbookEntry, Severity, Standing};

/// Returns the name of an indicator: "staleness age, p95".
pub fn indicator_name(indicator: Indicator) -> String {
    match indicator {
        Indicator::FailedRequests => text!("failed requests").to_owned(),
        Indicator::ReadLatency { quantile } => {
            text!("read latency, {percentile}", percentile = format_percentile(quantile))
        }
        Indicator::StalenessAge { quantile } => {
            text!("staleness age, {percentile}", percentile = format_percentile(quantile))
        }
        Indicator::StaleReadRate => text!("stale-read rate").to_owned(),
        Indicator::LostWrites => text!("lost writes").to_owned(),
        Indicator::Convergence { quantile } => {
            text!("convergence, {percentile}", percentile = format_percentile(quantile))
        }
    }
}

/// Formats a value of an indicator with its unit: "340 ms", "2.1 s", "0.08%".
pub fn indicator_value(indicator: Indicator, value: f64) -> String {
    if indicator.quantile().is_some() { format_duration(value) } else { format_share(value) }
}

/// Returns the name of an indicator for use within a sentence.
fn indicator_phrase(indicator: Indicator) -> String {
    match indicator {
        Indicator::FailedRequests | Indicator::ReadLatency { .. } => indicator_name(indicator),
        Indicator::StalenessAge { quantile } => {
            text!("{percentile} of staleness age", percentile = format_percentile(quantile))
        }
        Indicator::StaleReadRate => text!("the stale-read rate").to_owned(),
        Indicator::LostWrites => text!("the share of lost writes").to_owned(),
        Indicator::Convergence { quantile } => {
            text!("{percentile} of convergence", percentile = format_percentile(quantile))
        }
    }
}

/// Returns a clause which says that there was nothing to measure. A rule that fires at once looks at the whole window,
/// and any other rule looks at the latest part of the window.
fn describe_no_events(indicator: Indicator, lasting: Lasting) -> &'static str {
    if indicator.is_about_requests() {
        return text!("the window has too few requests");
    }
    if indicator == Indicator::LostWrites {
        return text!("no write was acknowledged or lost in that time");
    }
    let measures_reads = !matches!(indicator, Indicator::Convergence { .. });
    match (measures_reads, lasting == Lasting::AtOnce) {
        (true, true) => text!("no read was measured within the window"),
        (true, false) => text!("no read was measured in the latest part of the window"),
        (false, true) => text!("no write converged or was pending within the window"),
        (false, false) => {
            text!("no write converged or was pending in the latest part of the window")
        }
    }
}

/// Returns the name of an alert's severity: "fine", "warning", or "page" as in paging an operator.
pub fn severity_name(severity: Severity) -> &'static str {
    match severity {
        Severity::Fine => text!("fine"),
        Severity::Warning => text!("warning"),
        // The string after `in` tells translators which meaning of the word is intended.
        Severity::Page => text!("page" in "an alert"),
    }
}

/// Returns the name of a standing, which is the current status of an SLO target: "fine", "above target".
pub fn standing_name(standing: Standing) -> &'static str {
    match standing {
        Standing::NoData => text!("no data"),
        Standing::Measuring => text!("measuring"),
        Standing::Fine => severity_name(Severity::Fine),
        Standing::NoBudget => text!("no budget left"),
        Standing::AboveTarget => text!("above target"),
        Standing::Warning => severity_name(Severity::Warning),
        Standing::Page => severity_name(Severity::Page),
    }
}

/// Describes what an entry of the runbook checks: "nodes that are down".
pub fn describe_runbook_entry(entry: RunbookEntry) -> &'static str {
    match entry {
        RunbookEntry::LaggingReplicas => text!("replicas that lag behind"),
        RunbookEntry::Network => text!("delays, losses and cut links"),
        RunbookEntry::AntiEntropyBacklog => {
            text!("the stale replicas that anti-entropy has yet to repair")
        }
        RunbookEntry::Load => text!("operations a second, and queued messages"),
        RunbookEntry::NodesDown => text!("nodes that are down"),
        RunbookEntry::WriteLoad => text!("the write rate, and W"),
        RunbookEntry::HintQueues => text!("undelivered hints"),
        RunbookEntry::MerkleDifferences => text!("differences that Merkle exchanges find"),
        RunbookEntry::RepairThrottle => text!("whether repair is throttled"),
        RunbookEntry::Partitions => text!("cut links"),
        RunbookEntry::StuckReplica => text!("a stuck replica that should be taken out of rotation"),
        RunbookEntry::LostDisks => text!("lost disks, compared with W"),
        RunbookEntry::Clocks => text!("clock skew, under last write wins"),
    }
}

/// Describes why an alert ended.
pub fn describe_alert_end(end: &AlertEnd) -> String {
    let AlertEnd { indicator, rule, value, has_events, above_ms, compression } = *end;
    let limit = indicator_value(indicator, rule.above);
    match (rule.lasting, value) {
        // This kind of rule fires once the indicator has been above the limit for `ms` in total within the window.
        (Lasting::Within { ms }, _) => {
            let phrase = indicator_phrase(indicator);
            // Rules are written for real time. A simulated run is much shorter, so each rule's duration is divided by
            // the factor `compression`.
            let needed = format_duration(ms / compression);
            let lasted = format_duration(above_ms);
            text!(
                "{phrase} was above {limit} for {lasted} within the window, which is less than \
                 {needed}"
            )
        }
        // The rate is still above the limit, so the alert can only have ended because there are too few reads.
        (_, Some(value)) if indicator == Indicator::StaleReadRate && value > rule.above => {
            text!("the window has too few reads for a rate").to_owned()
        }
        (_, Some(value)) if indicator.events_min() > 0 && value > rule.above => {
            describe_no_events(indicator, rule.lasting).to_owned()
        }
        (_, Some(value)) => {
            let phrase = indicator_phrase(indicator);
            let value = indicator_value(indicator, value);
            // After rounding, the two texts can be equal. Avoid "fell to 1%, below 1%".
            if value == limit {
                text!("{phrase} fell to {value}, which is not above {limit}")
            } else {
                text!("{phrase} fell to {value}, below {limit}")
            }
        }
        // Only the convergence time can have events but no value.
        (_, None) if has_events => {
            text!("no write converged, and the pending writes were only just acknowledged")
                .to_owned()
        }
        (lasting, None) => describe_no_events(indicator, lasting).to_owned(),
    }
}

/// Formats a quantile as a percentile: "p99.9".
fn format_percentile(quantile: f64) -> String {
    // Round to six decimals, because in floating point 0.07 * 100 is 7.000000000000001.
    format!("p{}", number(&((quantile * 1e8).round() / 1e6).to_string()))
}

/// Formats a share as a percentage, with two significant digits below 1%.
fn format_share(value: f64) -> String {
    let percent = value * 100.0;
    let mut decimals = 1;
    let mut scaled = percent.abs();
    while scaled > 0.0 && scaled < 1.0 && decimals < 7 {
        (decimals, scaled) = (decimals + 1, scaled * 10.0);
    }
    text!("{number}%", number = format_decimal(percent, decimals))
}

/// Formats a time in milliseconds: "0.24 ms", "340 ms", "2.1 s", "3 min 20 s", "2 h 5 min".
fn format_duration(ms: f64) -> String {
    let seconds = ms / 1_000.0;
    // The bounds allow for rounding. For example, 999.7 ms would round to "1000 ms", so it is shown as "1 s".
    if ms < 9.995 {
        format!("{} ms", format_decimal(ms, 2))
    } else if ms < 99.95 {
        format!("{} ms", format_decimal(ms, 1))
    } else if ms < 999.5 {
        format!("{} ms", format_decimal(ms, 0))
    } else if seconds < 59.95 {
        format!("{} s", format_decimal(seconds, 1))
    } else if seconds < 3_599.5 {
        two_units(seconds.round() as u64, 60, "min", "s")
    } else {
        two_units((seconds / 60.0).round() as u64, 60, "h", "min")
    }
}

/// Formats a count of small units as large units and a remainder. Omits a zero remainder.
fn two_units(small_units: u64, per_large: u64, large_name: &str, small_name: &str) -> String {
    match (small_units / per_large, small_units % per_large) {
        (large, 0) => format!("{large} {large_name}"),
        (large, remainder) => format!("{large} {large_name} {remainder} {small_name}"),
    }
}

/// Formats a number with at most `decimals` decimals.
fn format_decimal(value: f64, decimals: usize) -> String {
    let text = format!("{value:.decimals$}");
    if !text.contains('.') {
        return text;
    }
    // `number` applies the decimal separator of the current language.
    number(text.trim_end_matches('0').trim_end_matches('.'))
}

#[cfg(test)]
mod tests {
    use ringside_staleness::slo::AlertRule;

    use super::*;

    #[test]
    fn values_have_their_units() {
        let times = [
            (0.0, "0 ms"),
            (0.235, "0.23 ms"),
            (9.999, "10 ms"),
            (340.4, "340 ms"),
            (999.7, "1 s"),
            (2_104.0, "2.1 s"),
            (59_990.0, "1 min"),
            (200_000.0, "3 min 20 s"),
            (300_000.0, "5 min"),
            (3_599_900.0, "1 h"),
            (7_500_000.0, "2 h 5 min"),
        ];
        for (ms, text) in times {
            assert_eq!(format_duration(ms), text, "{ms}");
        }
        let shares = [
            (0.0, "0%"),
            (0.000_004, "0.0004%"),
            (0.000_5, "0.05%"),
            (0.000_834, "0.083%"),
            (0.001, "0.1%"),
            (0.123, "12.3%"),
            (1.0, "100%"),
        ];
        for (value, text) in shares {
            assert_eq!(format_share(value), text, "{value}");
        }
    }

    #[test]
    fn indicators_have_names() {
        assert_eq!(
            indicator_name(Indicator::StalenessAge { quantile: 0.95 }),
            "staleness age, p95"
        );
        assert_eq!(indicator_name(Indicator::StaleReadRate), "stale-read rate");
        assert_eq!(
            indicator_name(Indicator::Convergence { quantile: 0.999 }),
            "convergence, p99.9"
        );
        assert_eq!(indicator_name(Indicator::Convergence { quantile: 0.07 }), "convergence, p7");
    }

    #[test]
    fn the_end_of_an_alert_has_a_reason() {
        let age = Indicator::StalenessAge { quantile: 0.95 };
        let end = |indicator, above, lasting, value| AlertEnd {
            indicator,
            rule: AlertRule { above, lasting },
            value,
            has_events: false,
            above_ms: 240_000.0,
            compression: 1.0,
        };
        let within = end(age, 500.0, Lasting::Within { ms: 300_000.0 }, Some(0.0));
        let running = Lasting::Running { ms: 600_000.0 };
        let rate = |value| end(Indicator::StaleReadRate, 0.001, Lasting::AtOnce, value);
        let pending = Indicator::Convergence { quantile: 0.999 };
        let pending = end(pending, 5_000.0, Lasting::AtOnce, None);
        for (end, expected) in [
            (
                within,
                "p95 of staleness age was above 500 ms for 4 min within the window, which is less than 5 min",
            ),
            (
                end(age, 500.0, running, Some(0.0)),
                "p95 of staleness age fell to 0 ms, below 500 ms",
            ),
            (rate(Some(0.000_9)), "the stale-read rate fell to 0.09%, below 0.1%"),
            (rate(Some(0.001)), "the stale-read rate fell to 0.1%, which is not above 0.1%"),
            (rate(None), "no read was measured within the window"),
            (pending, "no write converged or was pending within the window"),
            (
                AlertEnd { has_events: true, ..pending },
                "no write converged, and the pending writes were only just acknowledged",
            ),
        ] {
            assert_eq!(describe_alert_end(&end), expected);
        }
    }
}
