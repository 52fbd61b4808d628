//! The details panel of the Twins view, which compares the shown run with a second run, its *twin*. The twin differs in
//! one setting, or is another branch of the timeline. Selectors above the picture choose the twin. The panel
//! shows the first operation whose results differ, and the metrics of both runs.

use ringside_lab::guarantees::{DependentSetting, unmet_dependencies};
use ringside_lab::twins::{DifferingOperation, TwinSetting, UnpairedCounts};
use ringside_language::{Label, count, label, text};
use ringside_viewer::state::timeline_position::TimelinePosition;
use ringside_viewer::views::twins::{CompareWith, RunSnapshot, TwinsFrame, TwinsMessage};
use ringside_viewer::{Message, TimeMessage, format};
use yew::prelude::*;

use crate::runtime::Runtime;
use crate::views::select;
use crate::widgets::{fold, text_table};

/// The name of a metric, and the function that formats its value for one of the two runs (a `RunSnapshot`).
type TwinMetric = (Label, fn(&RunSnapshot) -> String);

/// The metrics of operations. They are each run's own, as in its report.
const OPERATION_METRICS: [TwinMetric; 16] = [
    (label!("Reads that met their quorum"), |run| format::thousands(run.summary.reads.ok)),
    (label!("Failed reads"), |run| format::thousands(run.summary.reads.failed)),
    (label!("Read latency, median"), |run| format_ms(run.summary.reads.latency_ms.p50)),
    (label!("Read latency, p99"), |run| format_ms(run.summary.reads.latency_ms.p99)),
    (label!("Writes that met their quorum"), |run| {
        format::thousands(run.summary.writes.ok - run.summary.preloads)
    }),
    (label!("Failed writes"), |run| format::thousands(run.summary.writes.failed)),
    (label!("Write latency, median"), |run| format_ms(run.summary.writes.latency_ms.p50)),
    (label!("Write latency, p99"), |run| format_ms(run.summary.writes.latency_ms.p99)),
    (label!("Stale reads"), |run| format::thousands(run.measured.staleness.stale)),
    (label!("Share of stale reads"), |run| stale_share(run)),
    (label!("Staleness age, p95"), |run| format_ms(run.measured.staleness.age_ms.p95)),
    (label!("Staleness age, p99"), |run| format_ms(run.measured.staleness.age_ms.p99)),
    (label!("Staleness age, max"), |run| format_ms(run.measured.staleness.age_ms.max)),
    (label!("Reads with siblings"), |run| format::thousands(run.measured.conflicts.reads)),
    (label!("Reads older than an earlier read"), |run| {
        format::thousands(run.measured.sessions.monotonic_reads)
    }),
    (label!("Reads that miss the client’s own write"), |run| {
        format::thousands(run.measured.sessions.read_your_writes)
    }),
];

/// The metrics of the nodes, from the start of the run to the current time. `debt.pairs` is the repair backlog: the
/// number of pairs of a key and a replica that need a repair.
const NODE_METRICS: [TwinMetric; 10] = [
    (label!("Convergence, median"), |run| format_ms(run.measured.convergence_ms.p50)),
    (label!("Convergence, p99"), |run| format_ms(run.measured.convergence_ms.p99)),
    (label!("Writes not converged"), |run| format::thousands(run.measured.convergence_ms.pending)),
    (label!("Acknowledged writes lost"), |run| format::thousands(run.measured.convergence_ms.lost)),
    (label!("Stale replicas"), |run| format::thousands(run.measured.debt.pairs)),
    (label!("Hints held"), |run| format::thousands(run.measured.hint_queue.held)),
    (label!("Read repairs"), |run| format::thousands(run.measured.repairs.read_repairs)),
    (label!("Merkle repairs"), |run| format::thousands(run.measured.repairs.merkle_fixed)),
    (label!("Messages sent"), |run| format::thousands(run.frame.totals.sent)),
    (label!("Messages lost"), |run| format::thousands(run.frame.totals.lost)),
];

fn format_ms(value: Option<f64>) -> String {
    value.map_or("–".to_owned(), format::measured_duration_ms)
}

pub(crate) fn details(runtime: &Runtime, twins: &TwinsFrame) -> Html {
    let [shown_name, twin_name] = twins.names();
    let table = |title, metrics: &[TwinMetric]| {
        let [shown, twin] = twins.runs.as_ref()?;
        let row = |(name, format_value): &TwinMetric| {
            vec![name.text().to_owned(), format_value(shown), format_value(twin)]
        };
        Some(text_table(
            title,
            &[text!("Metric"), &shown_name, &twin_name],
            metrics.iter().map(row).collect(),
        ))
    };
    // Prefer the first operation whose answers differ. If there is none, show the first whose latencies differ.
    let difference = twins.first_answer_difference.as_ref().or(twins.first_difference.as_ref());
    let differs = |(_, format_value): &&TwinMetric| {
        twins.runs.as_ref().is_some_and(|[shown, twin]| format_value(shown) != format_value(twin))
    };
    let differing: Vec<TwinMetric> =
        OPERATION_METRICS.iter().chain(&NODE_METRICS).filter(differs).copied().collect();
    let all = html! {
        <>
            { table(text!("Operations, so far"), &OPERATION_METRICS) }
            { table(text!("Nodes, so far"), &NODE_METRICS) }
        </>
    };
    html! {
        <>
            { difference.map(|difference| difference_paragraph(runtime, twins, difference)) }
            { table(text!("Figures that differ, over the whole run"), &differing).filter(|_| !differing.is_empty()) }
            <p class="sentence">{ describe_comparison(twins) }{ describe_unpaired(twins.unpaired, &twin_name) }</p>
            { fold(text!("All figures"), all) }
        </>
    }
}

/// Renders a selector for the setting or branch to compare with. If a setting is chosen, a second selector chooses the
/// value that this setting has in the twin.
pub(crate) fn comparison_selects(
    runtime: &Runtime,
    twins: &TwinsFrame,
    position: &TimelinePosition,
) -> Html {
    let option =
        |name: String, compare_with| (name, Message::from(TwinsMessage::Compare(compare_with)));
    // Each entry of `twins.alternative_settings` lists the alternative values of one setting. Choosing a setting picks
    // the first value.
    let settings = twins.alternative_settings.iter().filter_map(|values| values.first());
    let mut comparison_options: Vec<_> = settings
        .map(|setting| option(setting.display_name().to_owned(), CompareWith::Setting(*setting)))
        .collect();
    // Each branch of the timeline is a run.
    let branches = position
        .branch_names
        .iter()
        .enumerate()
        .filter(|(index, _)| *index != position.shown_branch);
    comparison_options
        .extend(branches.map(|(_, run)| option(run.short_name(), CompareWith::Run(run.number))));
    let Some(CompareWith::Setting(setting)) = twins.compare_with else {
        let [_, twin_name] = twins.names();
        return select(runtime, text!("Differs in"), comparison_options, &twin_name);
    };
    let mut values: Vec<TwinSetting> = twins
        .alternative_settings
        .iter()
        .flatten()
        .filter(|other| other.url_name() == setting.url_name())
        .copied()
        .collect();
    if !values.contains(&setting) {
        values.push(setting);
    }
    let value_options =
        values.into_iter().map(|value| option(value.display_value(), CompareWith::Setting(value)));
    html! {
        <>
            { select(runtime, text!("Differs in"), comparison_options, setting.display_name()) }
            { select(runtime, text!("In the twin"), value_options.collect(), &setting.display_value()) }
        </>
    }
}

/// Renders an operation whose results differ between the runs, with a button that moves the timeline to it.
fn difference_paragraph(
    runtime: &Runtime,
    twins: &TwinsFrame,
    difference: &DifferingOperation,
) -> Html {
    let heading = if twins.first_answer_difference.is_some() {
        text!("First different answer")
    } else {
        text!("First difference in latency only")
    };
    let names = twins.names();
    let answers = [0, 1].map(|run_index| {
        let latency = format::measured_duration_ms(difference.latencies_ms[run_index]);
        format!(
            "{}: {}.",
            names[run_index],
            text!("{answer}, after {time}", answer = difference.answers[run_index], time = latency)
        )
    });
    html! {
        <p>
            <b>{ heading }</b>{ text!(" at {time}: ", time = format::moment(difference.invoked)) }
            { format!("{}. {} ", difference.description, answers.join(" ")) }
            <button type="button" class="link" onclick={runtime.send_callback(TimeMessage::ToOperation(difference.both_answered_at, difference.request))}>
                { text!("Go there") }
            </button>
        </p>
    }
}

/// Formats the share of stale reads.
fn stale_share(run: &RunSnapshot) -> String {
    let staleness = &run.measured.staleness;
    match staleness.reads {
        0 => "–".to_owned(),
        reads => format::share_of(staleness.stale, reads),
    }
}

/// Describes how the twin differs from the shown run.
fn describe_comparison(twins: &TwinsFrame) -> String {
    match twins.compare_with {
        Some(CompareWith::Setting(setting)) if twins.shown_setting == Some(setting) => text!(
            "Both have {knob} = {value} now: choose another value for the twin.",
            knob = setting.display_name(),
            value = setting.display_value()
        ),
        Some(CompareWith::Setting(setting)) => text!(
            "The twin has {knob} = {value} from its start. Both runs have the same seed, traffic, \
             faults and commands, except commands on single messages. A write may go to another key if \
             its own is busy.{lack}",
            knob = setting.display_name(),
            value = setting.display_value(),
            lack = describe_unmet_dependency(twins, setting)
        ),
        Some(CompareWith::Run(_)) => {
            text!("Both runs are shown at the same time. Your commands apply only to this run.")
                .to_owned()
        }
        None => text!("The other run is being opened.").to_owned(),
    }
}

/// Some settings have no effect on their own: a sloppy quorum, for example, needs gossip. Returns a sentence, with a
/// leading space, that says what the twin lacks for `setting` to work, or an empty string if it lacks nothing.
fn describe_unmet_dependency(twins: &TwinsFrame, setting: TwinSetting) -> String {
    let dependent_setting = match setting {
        TwinSetting::Sloppy(true) => DependentSetting::Sloppy,
        TwinSetting::Register(true) => DependentSetting::Register,
        _ => return String::new(),
    };
    let Some([_, twin]) = &twins.runs else { return String::new() };
    let mut unmet =
        unmet_dependencies(&twin.frame.settings, twin.frame.quorum, twin.frame.centres_guarantee)
            .into_iter();
    unmet
        .find(|dependency| dependency.setting == dependent_setting)
        .map_or_else(String::new, |dependency| format!(" {}", dependency.reason))
}

/// Describes the operations that are not compared, because only one of the runs has answered them. Each
/// `UnpairedCounts` is about the operations that one run has answered: `in_progress` counts those that the other run
/// still has in progress, and `never_requested` counts those that the other run never requested.
fn describe_unpaired([shown_run, twin_run]: [UnpairedCounts; 2], twin_name: &str) -> String {
    let mut parts = Vec::new();
    let mut add_if_nonzero =
        |operation_count: u64, text: String| parts.extend((operation_count > 0).then_some(text));
    add_if_nonzero(
        shown_run.in_progress,
        count!(
            shown_run.in_progress,
            "# operation answered in this run, and still in progress in the other ({other})",
            "# operations answered in this run, and still in progress in the other ({other})",
            other = twin_name
        ),
    );
    add_if_nonzero(
        twin_run.in_progress,
        count!(
            twin_run.in_progress,
            "# operation answered in the other run ({other}), and still in progress in this one",
            "# operations answered in the other run ({other}), and still in progress in this one",
            other = twin_name
        ),
    );
    let one_run_only_count = shown_run.never_requested + twin_run.never_requested;
    let text = count!(
        one_run_only_count,
        "# operation requested in one run only",
        "# operations requested in one run only"
    );
    add_if_nonzero(one_run_only_count, text);
    if parts.is_empty() {
        return String::new();
    }
    text!(" Answers not compared: {operations}.", operations = parts.join("; "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_not_compared_is_named() {
        let unpaired = |open, alone| UnpairedCounts { in_progress: open, never_requested: alone };
        assert_eq!(describe_unpaired([unpaired(0, 0); 2], "Twin: R = 1"), "");
        assert_eq!(
            describe_unpaired([unpaired(0, 0), unpaired(1, 2)], "Twin: R = 1"),
            " Answers not compared: 1 operation answered in the other run (Twin: R = 1), and still in \
             progress in this one; 2 operations requested in one run only."
        );
    }
}
