//! The report's sections "Settings" and "Events". They list each run's settings, and events such as crashes and
//! partitions. If the report compares two runs, "Settings" also lists how the two scenarios differ.

use ringside_sim::{EntryKind, Intervention};
use ringside_store::Levels;
use serde_json::Value;

use super::document::{Block, ReportTable};
use super::run::{EMPTY_CELL, ReportedRun, table_by_run, table_of_items};
use crate::latencies::network::{median_and_p99, with_median_and_p99};
use ringside_lab::Lab;
use ringside_lab::format::describe_intervention;
use ringside_lab::format::{
    capitalised, configured_duration, count, describe_levels, duration, measured_duration, moment,
    percent, rounded, thousands,
};
use ringside_lab::scenario::Legs;
use ringside_lab::twins::TwinSetting;

/// The maximum number of differing scenario fields that are listed.
const MAX_LISTED_FIELDS: usize = 40;
/// The maximum number of events that are listed for a run.
const MAX_EVENTS: usize = 25;
/// The maximum number of characters that are shown of a scenario field's value.
const MAX_VALUE_LENGTH: usize = 120;
/// The scenario fields that are not listed as differences. They either do not affect the run, or already appear in the
/// settings table.
const IGNORED_FIELDS: [&str; 4] = ["format", "title", "description", "seed"];

/// Returns the sections about the settings and the events.
pub(super) fn blocks(runs: &[ReportedRun<'_>]) -> Vec<Block> {
    let mut blocks = vec![Block::Heading("Settings"), Block::Table(settings_table(runs))];
    blocks.push(Block::Text(
        "These are the settings at the end of the run. Mechanisms that are off are not listed."
            .to_owned(),
    ));
    if let [first, second] = runs {
        blocks.extend(scenario_differences(first.lab, second.lab));
    }
    let events = table_of_items(runs, &["at", "event"], MAX_EVENTS, event_rows);
    if let Some((table, left_out_note)) = events {
        blocks.extend([Block::Heading("Events"), Block::Table(table)]);
        blocks.extend(left_out_note.map(Block::Text));
    }
    blocks
}

type RowDefinition = (&'static str, fn(&Lab) -> String);

fn build_row((name, cell_of): RowDefinition, labs: &[&Lab]) -> (&'static str, Vec<String>) {
    (name, labs.iter().copied().map(cell_of).collect())
}

/// Returns a table with one row for each setting and one column for each run.
fn settings_table(runs: &[ReportedRun<'_>]) -> ReportTable {
    const FIRST_ROWS: [RowDefinition; 4] = [
        ("Scenario", |lab| lab.scenario().title.clone()),
        ("Seed", |lab| lab.scenario().seed.to_string()),
        ("Virtual time", |lab| moment(lab.now())),
        ("Nodes", |lab| thousands(lab.cluster().ring().nodes().len() as u64)),
    ];
    let labs: Vec<&Lab> = runs.iter().map(|run| run.lab).collect();
    table_by_run(runs, FIRST_ROWS.map(|row| build_row(row, &labs)).into_iter().chain(rows(&labs)))
}

/// Lists the settings of the store, the network and the traffic, each with its value in each run. A setting that is off or absent in
/// every run is left out.
pub(super) fn rows(labs: &[&Lab]) -> Vec<(&'static str, Vec<String>)> {
    const LAST_ROWS: [RowDefinition; 9] = [
        ("Zones", |lab| match lab.scenario().shape().zones {
            1 => empty_cell(),
            zones => zones.to_string(),
        }),
        ("Request timeout", |lab| configured_duration(lab.scenario().cluster.request_timeout)),
        ("Consistency levels", levels_cell),
        ("Delay between nodes", describe_delay),
        ("Delays of reads and writes", |lab| lab.legs().map_or_else(empty_cell, describe_legs)),
        ("Regions", describe_regions),
        ("Load", describe_workload),
        ("Popularity of keys", |lab| {
            if lab.workload().on { lab.workload().distribution.describe() } else { empty_cell() }
        }),
        ("Clients", |lab| {
            lab.cluster()
                .home_centre()
                .map_or_else(empty_cell, |centre| format!("in centre {}", centre + 1))
        }),
    ];
    // A `TwinSetting` is a setting that the app can vary in a side-by-side comparison, such as N or read repair.
    let twin_settings_by_run: Vec<Vec<TwinSetting>> =
        labs.iter().copied().map(TwinSetting::all_current).collect();
    let mut names: Vec<&'static str> = Vec::new();
    for setting in twin_settings_by_run.iter().flatten() {
        // `TwinSetting::Latency` can only name a preset, but a run may have custom delays. So it is skipped here, and
        // `LAST_ROWS` describes the delays.
        if !matches!(setting, TwinSetting::Latency(_)) && !names.contains(&setting.display_name()) {
            names.push(setting.display_name());
        }
    }
    let twin_setting_row = |name: &'static str| {
        let cell_of = |settings: &Vec<TwinSetting>| {
            let setting = settings.iter().find(|setting| setting.display_name() == name);
            setting.map_or_else(empty_cell, TwinSetting::display_value)
        };
        (name, twin_settings_by_run.iter().map(cell_of).collect::<Vec<String>>())
    };
    let is_in_use = |(_, values): &(&str, Vec<String>)| {
        values.iter().any(|value| !matches!(value.as_str(), "off" | EMPTY_CELL))
    };
    names
        .into_iter()
        .map(twin_setting_row)
        .chain(LAST_ROWS.map(|row| build_row(row, labs)))
        .filter(is_in_use)
        .collect()
}

fn empty_cell() -> String {
    EMPTY_CELL.to_owned()
}

fn levels_cell(lab: &Lab) -> String {
    let levels = lab.cluster().levels();
    if levels == Levels::default() { empty_cell() } else { describe_levels(levels) }
}

/// Describes the delay as it was typed. A heavy-tailed distribution may have no finite mean.
fn describe_delay(lab: &Lab) -> String {
    if let Some([median, p99]) = median_and_p99(lab.latency())
        && median.as_us() > 0
        && with_median_and_p99(median, p99) == *lab.latency()
    {
        return format!("median {}, p99 {}", configured_duration(median), configured_duration(p99));
    }
    match lab.latency().mean_ms().filter(|ms| ms.is_finite()) {
        Some(ms) => format!("{} on average", measured_duration(duration(ms))),
        None => "without a mean".to_owned(),
    }
}

/// Describes the delays of the four legs: a write, its acknowledgement, a read and its answer.
fn describe_legs(legs: &Legs) -> String {
    match legs {
        Legs::Preset(preset) => format!("{preset}. {}", legs.describe()),
        Legs::Custom(_) | Legs::Measured(_) => legs.describe(),
    }
}

fn describe_regions(lab: &Lab) -> String {
    let regions = lab.cluster().channels().regions.filter(|regions| regions.count > 1);
    regions.map_or_else(empty_cell, |regions| {
        format!("{}, {} apart", regions.count, configured_duration(regions.apart))
    })
}

fn describe_workload(lab: &Lab) -> String {
    let workload = lab.workload();
    if !workload.on {
        return "none".to_owned();
    }
    format!(
        "{} operations a second, {} of them reads; {}, {}",
        rounded(workload.rate, 1),
        percent(workload.read_share),
        count(workload.keys, "key"),
        count(workload.clients, "client")
    )
}

/// Returns the blocks that list the fields in which two scenarios differ.
fn scenario_differences(first: &Lab, second: &Lab) -> Vec<Block> {
    let [first_json, second_json] =
        [first, second].map(|lab| serde_json::to_value(lab.scenario()).unwrap_or_default());
    let mut rows = Vec::new();
    collect_differences("", &first_json, &second_json, &mut rows);
    rows.retain(|row| !IGNORED_FIELDS.contains(&row[0].as_str()));
    let text = match rows.len() {
        0 => "The scenarios have the same settings.".to_owned(),
        field_count => {
            format!(
                "The scenarios differ in {}, named as in --set:",
                count(field_count as u64, "field")
            )
        }
    };
    let left_out_count = rows.len().saturating_sub(MAX_LISTED_FIELDS) as u64;
    rows.truncate(MAX_LISTED_FIELDS);
    let mut blocks = vec![Block::Text(text)];
    if !rows.is_empty() {
        let headers = ["field", "Run 1", "Run 2"].map(str::to_owned).into();
        blocks.push(Block::Table(ReportTable { headers, rows }));
    }
    if left_out_count > 0 {
        blocks.push(Block::Text(format!("{} more are left out.", thousands(left_out_count))));
    }
    blocks
}

/// Compares two JSON values recursively. For each field that differs, adds a row with the field's dotted path, its
/// value in `first`, and its value in `second`.
fn collect_differences(path: &str, first: &Value, second: &Value, rows: &mut Vec<Vec<String>>) {
    let (Value::Object(first), Value::Object(second)) = (first, second) else {
        if first != second {
            rows.push(vec![path.to_owned(), format_value(first), format_value(second)]);
        }
        return;
    };
    let only_in_second = second.keys().filter(|name| !first.contains_key(*name));
    for name in first.keys().chain(only_in_second) {
        let [first, second] =
            [first, second].map(|fields| fields.get(name).unwrap_or(&Value::Null));
        let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
        collect_differences(&path, first, second, rows);
    }
}

/// Formats the value of a field, and truncates it if it is long.
fn format_value(value: &Value) -> String {
    let text = match value {
        Value::Null => return empty_cell(),
        Value::String(text) => text.clone(),
        value => value.to_string(),
    };
    match text.char_indices().nth(MAX_VALUE_LENGTH) {
        Some((end, _)) => format!("{}…", &text[..end]),
        None => text,
    }
}

/// Returns a row with the time and a description for each intervention in a run, such as a crash or a partition. Client
/// requests are not included.
fn event_rows(run: &ReportedRun<'_>) -> Vec<Vec<String>> {
    let mut has_traffic = run.lab.scenario().workload.on;
    let mut rows = Vec::new();
    for entry in run.lab.interventions() {
        let EntryKind::Intervention(intervention) = &entry.kind else { continue };
        // A change of the traffic's settings has no effect while it stays off.
        if let Intervention::Load(workload) = intervention
            && !std::mem::replace(&mut has_traffic, workload.is_some())
            && !has_traffic
        {
            continue;
        }
        rows.push(vec![moment(entry.at), capitalised(&describe_intervention(intervention))]);
    }
    rows
}
