//! The sections about the runs' settings, and about the events in their clusters.

use ringside_sim::EntryKind;
use ringside_store::Levels;
use serde_json::Value;

use super::document::{Block, ReportTable};
use super::side::{NOTHING, Side, columns, listed};
use ringside_lab::Lab;
use ringside_lab::format::describe_intervention;
use ringside_lab::format::{
    capitalised, configured_duration, count, describe_levels, duration, measured_duration, moment,
    percent, rounded, thousands,
};
use ringside_lab::scenario::Legs;
use ringside_lab::twins::TwinSetting;

/// The maximum number of differing scenario fields that are listed.
const MAX_FIELDS: usize = 40;
/// The maximum number of events that are listed for a run.
const MAX_EVENTS: usize = 25;
/// A value with more characters than this is truncated.
const LONG: usize = 120;
/// The fields of a scenario that do not affect the run, or are in the table of the settings.
const OTHERS: [&str; 4] = ["format", "title", "description", "seed"];

/// Returns the sections about the settings and the events.
pub(super) fn blocks(sides: &[Side<'_>]) -> Vec<Block> {
    let mut blocks = vec![Block::Heading("Settings"), Block::Table(in_force(sides))];
    blocks.push(Block::Text(
        "These are the settings at the end of the run. Mechanisms that are off are not listed."
            .to_owned(),
    ));
    if let [first, second] = sides {
        blocks.extend(differing(first.lab, second.lab));
    }
    let events = listed(sides, &["at", "event"], MAX_EVENTS, events);
    if let Some((table, note)) = events {
        blocks.extend([Block::Heading("Events"), Block::Table(table)]);
        blocks.extend(note.map(Block::Text));
    }
    blocks
}

fn in_force(sides: &[Side<'_>]) -> ReportTable {
    type SettingRow = (&'static str, fn(&Lab) -> String);
    const FIRST: [SettingRow; 4] = [
        ("Scenario", |lab| lab.scenario().title.clone()),
        ("Seed", |lab| lab.scenario().seed.to_string()),
        ("Virtual time", |lab| moment(lab.now())),
        ("Nodes", |lab| thousands(lab.cluster().ring().nodes().len() as u64)),
    ];
    const LAST: [SettingRow; 5] = [
        ("Consistency levels", levels),
        ("Delay between nodes", |lab| mean(lab.latency().mean_ms())),
        ("Delays of reads and writes", |lab| lab.delays().map_or_else(nothing, legs)),
        ("Regions", regions),
        ("Load", describe_workload),
    ];
    let of_lab = |(name, value): SettingRow| {
        (name, sides.iter().map(|side| value(side.lab)).collect::<Vec<String>>())
    };
    let settings: Vec<Vec<TwinSetting>> =
        sides.iter().map(|side| TwinSetting::all_current(side.lab)).collect();
    let mut names: Vec<&'static str> = Vec::new();
    for setting in settings.iter().flatten() {
        // The delays have their own rows, because they may not match a preset.
        if !matches!(setting, TwinSetting::Latency(_)) && !names.contains(&setting.title()) {
            names.push(setting.title());
        }
    }
    let setting_row = |name: &'static str| {
        let value = |settings: &Vec<TwinSetting>| {
            let setting = settings.iter().find(|setting| setting.title() == name);
            setting.map_or_else(nothing, TwinSetting::shown_value)
        };
        (name, settings.iter().map(value).collect::<Vec<String>>())
    };
    let has_news = |(_, values): &(&str, Vec<String>)| {
        values.iter().any(|value| !matches!(value.as_str(), "off" | NOTHING))
    };
    let rows = FIRST.into_iter().map(of_lab);
    let rows = rows.chain(names.into_iter().map(setting_row)).chain(LAST.into_iter().map(of_lab));
    columns(sides, rows.filter(has_news))
}

fn nothing() -> String {
    NOTHING.to_owned()
}

fn levels(lab: &Lab) -> String {
    let levels = lab.cluster().levels();
    if levels == Levels::default() { nothing() } else { describe_levels(levels) }
}

fn mean(ms: Option<f64>) -> String {
    match ms.filter(|ms| ms.is_finite()) {
        Some(ms) => format!("{} on average", measured_duration(duration(ms))),
        None => "without a mean".to_owned(),
    }
}

fn legs(legs: &Legs) -> String {
    match legs {
        Legs::Preset(preset) => format!("{preset}. {}", legs.describe()),
        Legs::Own(_) => legs.describe(),
    }
}

fn regions(lab: &Lab) -> String {
    let regions = lab.cluster().channels().regions.filter(|regions| regions.count > 1);
    regions.map_or_else(nothing, |regions| {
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
fn differing(first: &Lab, second: &Lab) -> Vec<Block> {
    let [one, other] =
        [first, second].map(|lab| serde_json::to_value(lab.scenario()).unwrap_or_default());
    let mut rows = Vec::new();
    add_differing("", &one, &other, &mut rows);
    rows.retain(|row| !OTHERS.contains(&row[0].as_str()));
    let text = match rows.len() {
        0 => "The scenarios have the same settings.".to_owned(),
        number => {
            format!("The scenarios differ in {}, named as in --set:", count(number as u64, "field"))
        }
    };
    let left_out = rows.len().saturating_sub(MAX_FIELDS) as u64;
    rows.truncate(MAX_FIELDS);
    let mut blocks = vec![Block::Text(text)];
    if !rows.is_empty() {
        let heads = ["field", "Run 1", "Run 2"].map(str::to_owned).into();
        blocks.push(Block::Table(ReportTable { heads, rows }));
    }
    if left_out > 0 {
        blocks.push(Block::Text(format!("{} more are left out.", thousands(left_out))));
    }
    blocks
}

/// Adds the fields in which two JSON values differ, each with its path and its values.
fn add_differing(path: &str, one: &Value, other: &Value, rows: &mut Vec<Vec<String>>) {
    let (Value::Object(one), Value::Object(other)) = (one, other) else {
        if one != other {
            rows.push(vec![path.to_owned(), shown(one), shown(other)]);
        }
        return;
    };
    let only_other = other.keys().filter(|name| !one.contains_key(*name));
    for name in one.keys().chain(only_other) {
        let [one, other] = [one, other].map(|fields| fields.get(name).unwrap_or(&Value::Null));
        let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
        add_differing(&path, one, other, rows);
    }
}

/// Formats the value of a field, and truncates it if it is long.
fn shown(value: &Value) -> String {
    let text = match value {
        Value::Null => return nothing(),
        Value::String(text) => text.clone(),
        value => value.to_string(),
    };
    match text.char_indices().nth(LONG) {
        Some((end, _)) => format!("{}\u{2026}", &text[..end]),
        None => text,
    }
}

/// Lists the interventions in a run, such as crashes and partitions. Client requests are not included.
fn events(side: &Side<'_>) -> Vec<Vec<String>> {
    let event = |entry: &ringside_sim::Entry| match &entry.kind {
        EntryKind::Intervention(act) => {
            Some(vec![moment(entry.at), capitalised(&describe_intervention(act))])
        }
        _ => None,
    };
    side.lab.interventions().filter_map(event).collect()
}
