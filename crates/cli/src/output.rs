//! Prints the summary of a run, as a text table or as JSON. This module also has the helpers with which other commands
//! print links, JSON and CSV cells.
//!
//! A *typed example* is a scenario written as a few lines of text, such as `Ann writes x = v1`.

use anyhow::Result;
use ringside_lab::answers::Recorder;
use ringside_lab::format::{
    describe_alert_end, fixed, indicator_name, indicator_value, severity_name, share_of,
    standing_name,
};
use ringside_lab::frame::ring_report;
use ringside_lab::slo::{Alert, SloStatus, TargetStatus, Timescale};
use ringside_lab::views::staleness::runbook::Runbook;
use ringside_lab::views::staleness::{
    Measured, NodeFigures, OperationReport, RingReport, SummaryReport, Updates,
    present_node_figures,
};
use ringside_lab::{Duration, Lab, Refusal, Scenario};
use serde::Serialize;
use serde_json::Value;

use crate::answers::{AnswerJson, RunAnswers};
use crate::terminal::{coloured, note, print, print_wrapped, warn};

/// The JSON object of a run.
#[derive(Serialize)]
struct RunSummary<'a> {
    title: &'a str,
    seed: u64,
    /// A hash of the run's events.
    digest: String,
    virtual_time_ms: f64,
    /// The counts of events, operations and messages, and the latencies of the operations.
    #[serde(flatten)]
    report: SummaryReport,
    ring: RingReport,
    /// The counts of read-modify-write updates, if any succeeded.
    #[serde(skip_serializing_if = "Option::is_none")]
    updates: Option<Updates>,
    /// The measurements of staleness, convergence and anomalies.
    #[serde(flatten)]
    measured: Measured,
    slo: SloOutput,
    request_slo: SloOutput,
    by_node: Vec<NodeFigures>,
    refused: Vec<RefusedCommand<'a>>,
    requests: Vec<AnswerJson<'a>>,
    /// What the `sync`, `join` and `leave` lines of a typed example have done.
    reports: Vec<Value>,
}

/// A scheduled command of the scenario, such as a crash, that the simulator refused to execute.
#[derive(Serialize)]
struct RefusedCommand<'a> {
    at_ms: f64,
    command: &'a str,
    reason: &'a str,
}

/// The SLO status, evaluated over two sliding windows. `full` uses the window that the SLO specifies, such as an hour.
/// `compressed` divides all of the SLO's durations by a factor, usually 60, so that a short run can fill the window.
#[derive(Serialize)]
struct SloOutput {
    full: SloWindowOutput,
    compressed: SloWindowOutput,
}

/// The SLO status for one window.
#[derive(Serialize)]
struct SloWindowOutput {
    window_ms: f64,
    /// The factor by which the SLO's durations were divided for this window.
    compression: f64,
    /// The status of each target. It is serialised as `objectives`, to keep the JSON format stable.
    #[serde(rename = "objectives")]
    slo_targets: Vec<TargetStatus>,
    alerts: Vec<AlertOutput>,
}

/// An SLO alert, as JSON.
#[derive(Serialize)]
struct AlertOutput {
    #[serde(flatten)]
    alert: Alert,
    /// A description of why the alert ended, or `None` if it is still active.
    ended_by: Option<String>,
}

impl From<SloStatus> for SloWindowOutput {
    fn from(
        SloStatus { window_ms, compression, objectives: slo_targets, alerts }: SloStatus,
    ) -> Self {
        let to_output = |alert: Alert| AlertOutput {
            ended_by: alert.ended_by.as_ref().map(describe_alert_end),
            alert,
        };
        Self {
            window_ms,
            compression,
            slo_targets,
            alerts: alerts.into_iter().map(to_output).collect(),
        }
    }
}

/// Prints a link that opens the run in the app at its current time.
pub(crate) fn print_run_link(lab: &mut Lab) -> Result<()> {
    print(&format!("#{}", lab.link()))?;
    explain_link();
    Ok(())
}

/// Prints a note that says how to open a link. Call this after printing the link.
pub(crate) fn explain_link() {
    note("to open the link, append it to the app's address, as in http://127.0.0.1:8080/#...");
}

/// Prints a link that opens a scenario in the app at its start.
pub(crate) fn print_scenario_link(scenario: Scenario) -> Result<()> {
    print_run_link(&mut Lab::open(scenario)?)
}

/// Prints the run as one JSON object.
pub(crate) fn print_run_json(lab: &Lab, answers: &RunAnswers) -> Result<()> {
    let summary = RunSummary {
        title: &lab.scenario().title,
        seed: lab.scenario().seed,
        digest: lab.digest().to_string(),
        virtual_time_ms: lab.now().as_ms(),
        report: lab.summary().report(),
        ring: ring_report(lab),
        updates: Some(lab.updates()).filter(|updates| updates.ok > 0),
        measured: lab.measured(),
        slo: SloOutput {
            full: lab.slo_status(Timescale::Full).into(),
            compressed: lab.slo_status(Timescale::Compressed).into(),
        },
        request_slo: SloOutput {
            full: lab.request_slos(Timescale::Full).into(),
            compressed: lab.request_slos(Timescale::Compressed).into(),
        },
        by_node: present_node_figures(lab),
        refused: lab
            .refusals()
            .iter()
            .map(|Refusal { at, command, reason }| RefusedCommand {
                at_ms: at.as_ms(),
                command,
                reason,
            })
            .collect(),
        requests: answers.requests_json(),
        reports: answers.reports_json(),
    };
    let mut summary = serde_json::to_value(&summary)?;
    // The JSON has two objects about hinted handoff: `hint_queue` from `measured`, and `hints` from `report`. Merge
    // `hint_queue` into `hints`.
    if let (Some(queue), Some(hints)) = (
        summary.as_object_mut().and_then(|fields| fields.remove("hint_queue")),
        summary["hints"].as_object_mut(),
    ) && let Value::Object(queue) = queue
    {
        hints.extend(queue);
    }
    print_json(&summary)
}

/// Prints the run as text. For a typed example without a workload, this prints only the answers to the example's
/// requests. For any other run, it also prints message counts and a section for each active mechanism, such as gossip.
/// A run with a workload also gets latency percentiles, staleness and SLOs.
pub(crate) fn print_run_table(lab: &Lab, recorder: &Recorder) -> Result<()> {
    let has_workload = recorder.has_workload() || lab.workload().on;
    let answer_lines = RunAnswers::new(lab, recorder).lines(lab);
    if lab.scenario().example.is_some() && !has_workload {
        warn_of_refusals(lab);
        return print_wrapped(&format!("{}\n\n{}", lab.scenario().title, answer_lines.join("\n")));
    }
    let report = lab.summary().report();
    let ring = ring_report(lab);
    let mut lines = vec![
        lab.scenario().title.clone(),
        String::new(),
        format!("virtual time  {}", lab.now()),
        format!("seed          {}", lab.scenario().seed),
        format!("events        {}", report.events),
        format!("digest        {}", lab.digest()),
        format!(
            "ring          {} nodes, {} tokens, balance {:.2}",
            ring.nodes, ring.tokens, ring.balance
        ),
    ];
    if !answer_lines.is_empty() {
        lines.extend([String::new(), "requests".to_owned()]);
        lines.extend(answer_lines);
    }
    if has_workload {
        lines.extend([
            String::new(),
            format!(
                "{:<12} {:>8} {:>8} {:>11} {:>11} {:>11}",
                "operations", "ok", "failed", "p50 ms", "p99 ms", "p99.9 ms"
            ),
            operations_line("reads", &report.reads),
            operations_line("writes", &report.writes),
        ]);
        lines.extend(staleness_lines(lab));
        lines.extend(anomaly_lines(lab));
        lines.extend(slo_lines(lab));
    } else if let anomalies = anomaly_lines(lab)
        && !anomalies.is_empty()
    {
        lines.push(String::new());
        lines.extend(anomalies);
    }
    lines.extend(message_lines(&report));
    for (mechanism, rows) in report.mechanisms.rows() {
        lines.extend([String::new(), mechanism.to_owned()]);
        lines.extend(rows.iter().map(|(name, count)| format!("  {name:<24} {count:>8}")));
    }
    if report.skipped_writes > 0 {
        lines.push(format!(
            "\nskipped writes: {} (not sent, because the client was still writing that key)",
            report.skipped_writes
        ));
    }
    if report.in_progress > 0 {
        lines.push(format!("\n{} operations were still in progress", report.in_progress));
    }
    if !lab.refusals().is_empty() {
        lines.extend([String::new(), "scheduled commands that were refused".to_owned()]);
        lines.extend(
            lab.refusals().iter().map(|refusal| format!("  {}", describe_refusal(refusal))),
        );
    }
    print_wrapped(&lines.join("\n"))
}

/// Returns the table of the messages that were sent, delivered and lost. The table calls lost messages "dropped".
fn message_lines(report: &SummaryReport) -> Vec<String> {
    let mut lines = vec![
        String::new(),
        format!("{:<14} {:>8} {:>10} {:>9}", "messages", "sent", "delivered", "dropped"),
    ];
    let messages = &report.messages;
    for (kind, sent) in messages.sent.iter().filter(|(_, sent)| **sent > 0) {
        let delivered = messages.delivered[kind];
        let dropped = messages.lost[kind];
        lines.push(format!("{kind:<14} {sent:>8} {delivered:>10} {dropped:>9}"));
    }
    lines
}

fn describe_refusal(Refusal { at, command, reason }: &Refusal) -> String {
    format!("{at}: {command}: {reason}")
}

/// Prints a warning for each scheduled command that was refused. Call this if the normal output has no list of the
/// refused commands.
pub(crate) fn warn_of_refusals(lab: &Lab) {
    for refusal in lab.refusals() {
        warn(&format!("refused at {}", describe_refusal(refusal)));
    }
}

/// Returns the lines about staleness, convergence and lost updates.
fn staleness_lines(lab: &Lab) -> Vec<String> {
    let measured = lab.measured();
    let format_ms = |value: Option<f64>| value.map_or("-".to_owned(), |ms| format!("{ms:.2}"));
    // The repair backlog has a (key, replica) pair for each replica that is out of date for a key.
    let Measured { staleness, convergence_ms: convergence, debt: backlog, .. } = &measured;
    let stale_rate = match staleness.reads {
        0 => "-".to_owned(),
        reads => share_of(staleness.stale, reads),
    };
    let age = &staleness.age_ms;
    let mut lines = vec![
        String::new(),
        format!(
            "{:<12} {:>20} {:>11} {:>11} {:>11}",
            "staleness", "", "p50 ms", "p95 ms", "p99 ms"
        ),
        format!(
            "{:<12} {:>20} {:>11} {:>11} {:>11}",
            "age",
            format!("{} of {} stale", staleness.stale, staleness.reads),
            format_ms(age.p50),
            format_ms(age.p95),
            format_ms(age.p99)
        ),
        format!("{:<12} {stale_rate:>20}", "stale rate"),
        format!("{:<12} {:>20} {:>11} {:>11} {:>11}", "", "", "p50 ms", "p99 ms", "p99.9 ms"),
        format!(
            "{:<12} {:>20} {:>11} {:>11} {:>11}",
            "converged in",
            format!("{} pending", convergence.pending),
            format_ms(convergence.p50),
            format_ms(convergence.p99),
            format_ms(convergence.p99_9)
        ),
        // `pairs` is the backlog's current size. `accrued` counts the pairs that were added during the run, and `paid`
        // counts the repaired pairs.
        format!(
            "{:<14} {:>18}  {} added, {} repaired",
            "stale replicas", backlog.pairs, backlog.accrued, backlog.paid
        ),
    ];
    // `Updates` counts read-modify-writes. `lost` is a lower bound, so the text says "at least".
    let Updates { ok, lost, siblings } = lab.updates();
    if ok > 0 {
        let at_least = if lost > 0 { "at least " } else { "" };
        let lost_text = format!("{at_least}{lost} of {ok} lost");
        let siblings_text =
            if siblings > 0 { format!("  {siblings} became siblings") } else { String::new() };
        lines.push(format!("{:<12} {lost_text:>20}{siblings_text}", "updates"));
    }
    lines
}

/// Returns one line, with a count, for each kind of anomaly that occurred, other than stale reads.
fn anomaly_lines(lab: &Lab) -> Vec<String> {
    let Measured { convergence_ms: convergence, sessions, conflicts, .. } = lab.measured();
    let counts = [
        ("reads that went back in time", sessions.monotonic_reads),
        ("reads that missed their client's own write", sessions.read_your_writes),
        ("reads that returned siblings", conflicts.reads),
        ("acknowledged writes that were lost", convergence.lost),
    ];
    counts
        .iter()
        .filter(|(_, count)| *count > 0)
        .map(|(label, count)| format!("{label:<40} {count:>8}"))
        .collect()
}

/// Returns the lines about the SLOs. They are evaluated over the full window, unless the run is shorter than that
/// window. A shorter run uses the compressed window, which [`SloOutput`] explains.
fn slo_lines(lab: &Lab) -> Vec<String> {
    let slo_status = lab.slos_for_run();
    let window = Duration::from_ms(slo_status.window_ms as u64);
    let title = format!("SLOs over {window}");
    let mut lines = vec![
        String::new(),
        format!("{title:<28} {:>11} {:>11} {:>11}  alert", "value", "target", "budget left"),
    ];
    // `objectives` has a status for each of the SLO's targets. In a status, `objective.indicator` is what is measured,
    // and `objective.target` is the limit on that measurement.
    for target_status in &slo_status.objectives {
        let indicator = target_status.objective.indicator;
        let format_value = |value: Option<f64>| {
            value.map_or("-".to_owned(), |value| indicator_value(indicator, value))
        };
        // Show no error budget if there are too few reads to evaluate the stale read rate. A negative share means that
        // the budget is exceeded.
        let budget_left = target_status.budget_left.filter(|_| !target_status.has_few_events());
        let budget = match budget_left {
            None => "-".to_owned(),
            // `false` marks the word as bad news, which is shown in red.
            Some(..0.0) => coloured("   exceeded", false),
            Some(share) => format!("{}%", fixed(100.0 * share, 0)),
        };
        lines.push(format!(
            "{:<28} {:>11} {:>11} {budget:>11}  {}",
            indicator_name(indicator),
            format_value(target_status.value),
            indicator_value(indicator, target_status.objective.target),
            // The column "alert" shows the target's state, such as "fine" or "above target".
            standing_name(target_status.standing())
        ));
    }
    if slo_status.compression > 1.0 {
        let full_window = Duration::from_ms((slo_status.window_ms * slo_status.compression) as u64);
        lines.push(format!(
            "The run is short, so the window of {full_window} is compressed to {window}."
        ));
    }
    lines.extend(alert_lines(&slo_status));
    let lagging = Runbook::of(lab).lagging;
    if !lagging.is_empty() {
        lines.extend([String::new(), "Replicas that lag at the end".to_owned()]);
        lines.extend(lagging.iter().map(NodeFigures::describe_lag));
    }
    lines
}

/// Lists the latest alerts that have fired, in the order of their beginnings.
fn alert_lines(slos: &SloStatus) -> Vec<String> {
    const MAX_ALERTS: usize = 20;
    let mut alerts: Vec<_> = slos.alerts.iter().take(MAX_ALERTS).collect();
    if alerts.is_empty() {
        return Vec::new();
    }
    alerts.sort_by(|one, other| one.since_ms.total_cmp(&other.since_ms));
    let time = |ms: f64| format!("{:.0} s", ms / 1e3);
    let mut lines = vec![
        String::new(),
        format!("{:<28} {:>11} {:>11} {:>11}", "Alerts", "from", "to", "worst"),
    ];
    for alert in alerts {
        let indicator = slos.objectives[alert.objective].objective.indicator;
        lines.push(format!(
            "{:<28} {:>11} {:>11} {:>11}  {}",
            indicator_name(indicator),
            time(alert.since_ms),
            alert.until_ms.map_or("the end".to_owned(), time),
            indicator_value(indicator, alert.worst),
            severity_name(alert.severity)
        ));
    }
    if slos.alerts.len() > MAX_ALERTS {
        lines.push("Earlier alerts are left out; --json lists more.".to_owned());
    }
    lines
}

fn operations_line(name: &str, report: &OperationReport) -> String {
    let format_ms = |value: Option<f64>| value.map_or("-".to_owned(), |ms| format!("{ms:.2}"));
    let latency = &report.latency_ms;
    let [p50, p99, p99_9] =
        [format_ms(latency.p50), format_ms(latency.p99), format_ms(latency.p99_9)];
    let ok = report.ok;
    let failed = report.failed;
    format!("{name:<12} {ok:>8} {failed:>8} {p50:>11} {p99:>11} {p99_9:>11}")
}

/// Prints a value as JSON.
pub(crate) fn print_json(value: &impl Serialize) -> Result<()> {
    print(&serde_json::to_string_pretty(value)?)
}
