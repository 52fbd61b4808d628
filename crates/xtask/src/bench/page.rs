//! Measurements of the app in a real browser, by `tests/bench/bench.mjs`, as a table in the documentation.

use std::path::Path;

use anyhow::{Result, anyhow, ensure};
use serde_json::Value;

use super::clicks;
use super::{manual, weight};
use crate::context::Context;
use crate::invocation::Invocation;
use crate::node;
use crate::programs::CHROMIUM;
use crate::site;

/// The scenes whose frames the manual gives.
const SCENES_IN_MANUAL: [&str; 6] = [
    "One key in a partition, with 500 stored keys",
    "All keys in a partition, with 500 stored keys",
    "All keys in a partition, with 100,000 stored keys",
    "100 nodes, with about 2,000 messages in flight",
    "Staleness at 200 requests a second",
    "the birth of a conflict",
];

/// Builds the app, measures it, prints the table and writes it into the documentation.
///
/// `minutes` is the length of a class. `beside` is another built site, whose views are measured too.
pub(crate) fn measure(context: &Context, minutes: u32, beside: Option<&Path>) -> Result<()> {
    let project = &context.project;
    let beside = beside.map(|site| {
        let page = site.join("index.html");
        ensure!(page.is_file(), "{} is missing. --beside needs a built site.", page.display());
        Ok(std::path::absolute(site)?)
    });
    let beside = beside.transpose()?;
    node::ensure()?;
    let chromium = CHROMIUM.find_or_install(project)?;
    node::install_packages(project)?;
    site::build(context)?;
    super::commands::build(context)?;
    let ringside = context.packages()?.target.join("release/ringside");
    println!("Measuring in Chromium, for some minutes.");
    let output = Invocation::new(project, "node")
        .arg("bench/bench.mjs")
        .arg("--ringside")
        .arg(ringside.with_extension(std::env::consts::EXE_EXTENSION))
        .args(["--minutes", &minutes.to_string()])
        .args(beside.iter().map(|site| format!("--beside={}", site.display())))
        .in_folder(project, "tests")
        .env(CHROMIUM.path_variable, chromium)
        .read("The app could not be measured.")?;
    let report: Value = serde_json::from_str(&output)
        .map_err(|error| anyhow!("The browser returned no report ({error}): {output}"))?;
    let table = table(&report, weight::downloads(context)?);
    let clicks = clicks::table(&report["clicks"]);
    print!("\n{}\n{table}\n{clicks}", frames_table(&report, |_| true));
    manual::write(project, "clicks", &without_aims(&clicks))?;
    let frames = frames_table(&report, |view| SCENES_IN_MANUAL.contains(&view));
    manual::write(project, "page", &[frames, table].map(|table| without_aims(&table)).join("\n"))
}

/// The table of measurements and their aims.
fn table(report: &Value, [first, all]: [[u64; 3]; 2]) -> String {
    let at = |path: &str| report.pointer(path).and_then(Value::as_f64).unwrap_or(f64::NAN);
    let ms = |path: &str| format!("{:.1} ms", at(path));
    let other_seeks = report
        .pointer("/ten/beside")
        .map(|_| format!("; the other site: {}", ms("/ten/beside/seek_p90")));
    let mut rows = Vec::from(puzzle_rows(&report["puzzles"]));
    rows.extend(report["lectures"].as_array().into_iter().flatten().map(lecture_row));
    rows.push(second_window_row(&report["window"]));
    rows.push([
        "tasks over 50 ms in ten virtual minutes at full speed".into(),
        format!(
            "{} (longest {}), in {:.0} s",
            report["ten"]["long_tasks"],
            ms("/ten/longest_ms"),
            at("/ten/took_s")
        ),
        "none".into(),
    ]);
    rows.push([
        format!(
            "seeking within those ten minutes: p90 (median) of {} seeks",
            report["ten"]["seeks"]
        ),
        format!("{} ({:.1})", ms("/ten/seek_p90"), at("/ten/seek_p50")),
        format!("100 ms{}", other_seeks.unwrap_or_default()),
    ]);
    rows.extend(clicks::memory_rows(&report["clicks"]));
    rows.push([
        format!(
            "time until the app responds (CPU throttled 4x), median of {} visits",
            at("/first/visits")
        ),
        format!("{:.2} s", at("/first/p50") / 1e3),
        "0.8 s".into(),
    ]);
    for (what, [_, gzip, brotli], aim) in
        [("first screen", first, "780 KB"), ("whole app", all, "3000 KB")]
    {
        rows.push([
            format!("the {what}, in brotli (in gzip)"),
            format!("{:.0} KB ({:.0} KB)", brotli as f64 / 1e3, gzip as f64 / 1e3),
            aim.into(),
        ]);
    }
    let lines = rows.iter().map(|row| format!("| {} |\n", row.join(" | ")));
    "| what | measured | aim |\n|---|---:|---:|\n".to_owned() + &lines.collect::<String>()
}

/// Removes the table's last column. The manual has only the measurements.
fn without_aims(table: &str) -> String {
    let rows = table.lines().filter_map(|row| row.strip_suffix('|')?.rsplit_once('|'));
    rows.map(|(kept, _)| [kept, "|\n"].concat()).collect()
}

/// The table of the work per frame. The other site, if one was measured, stands beside the aim.
fn frames_table(report: &Value, is_wanted: fn(&str) -> bool) -> String {
    let scenes = ["keys", "frames", "views", "motions"]
        .into_iter()
        .filter_map(|group| report[group].as_array());
    let rows = scenes.flatten().filter_map(|scene| {
        let name = scene["view"].as_str().filter(|name| is_wanted(name))?;
        let at = |path: &str| scene.pointer(path).and_then(Value::as_f64).unwrap_or(f64::NAN);
        let beside = scene.get("beside").map(|_| {
            let other_ms = at("/beside/snapshots/p50");
            format!(
                "; the other site: {other_ms:.1} ms, ratio with a snapshot: {:.2}",
                at("/snapshots/p50") / other_ms
            )
        });
        let work = ["/snapshots/p50", "/snapshots/p95", "/others/p50", "/others/p95"];
        Some(format!(
            "| {name} | {}x | {:.0} | {} | {}{} |\n",
            scene["throttle"],
            at("/snapshots/rate") + at("/others/rate"),
            work.map(|path| format!("{:.1} ms", at(path))).join(" | "),
            scene["aim"].as_str()?,
            beside.unwrap_or_default()
        ))
    });
    let header =
        "| scene | CPU throttled | frames a second | with a snapshot | p95 | without | p95 | aim |";
    format!("{header}\n|---{}|\n{}", "|---:".repeat(7), rows.collect::<String>())
}

fn lecture_row(lecture: &Value) -> [String; 3] {
    let times = ["open", "save", "next", "handout"]
        .map(|name| format!("{:.0} ms", lecture[name].as_f64().unwrap_or(f64::NAN)));
    [
        format!(
            "a lecture of {} steps: opening its link, saving a change, Next, the handout",
            lecture["steps"]
        ),
        times.join(", "),
        "grows no faster than the steps".into(),
    ]
}

fn second_window_row(frames: &Value) -> [String; 3] {
    let [alone, copied] = ["alone", "copied"].map(|name| frames[name].as_f64().unwrap_or(f64::NAN));
    [
        "a frame of All keys in a partition on Stage: alone, and with the second window".into(),
        format!("{alone:.1} ms, {copied:.1} ms ({:.1} times)", copied / alone),
        "2 times".into(),
    ]
}

fn puzzle_rows(puzzles: &Value) -> [[String; 3]; 3] {
    let ms = |name: &str| format!("{:.0} ms", puzzles[name].as_f64().unwrap_or(f64::NAN));
    [
        [
            format!("a tap in a puzzle (CPU throttled 4x): p95 of {} taps", puzzles["taps"]),
            format!("{}, shown in frame {}", ms("tap_p95"), puzzles["tap_frames"]),
            "frame 1".into(),
        ],
        [
            format!(
                "a hint where a win is left (CPU throttled 4x): p95 of {} hints",
                puzzles["hints"]
            ),
            ms("hint_p95"),
            "300 ms".into(),
        ],
        ["the longest search that proves a level".into(), ms("longest_search"), "3000 ms".into()],
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_table_has_one_row_per_aim() {
        let work =
            |rate: f64, p50: f64| serde_json::json!({ "rate": rate, "p50": p50, "p95": 2.0 * p50 });
        let report = serde_json::json!({
            "first": { "visits": 7, "p50": 1230.0 },
            "frames": [{ "view": "10 nodes", "throttle": 4, "aim": "16 ms", "snapshots": work(2.0, 20.0), "others": work(56.2, 3.0) }],
            "ten": { "took_s": 61.0, "long_tasks": 0, "longest_ms": 0.0, "seeks": 60, "seek_p50": 20.0, "seek_p90": 44.4 },
            "views": [{ "view": "Twins", "throttle": 4, "aim": "25 ms", "snapshots": work(2.0, 30.0), "others": work(58.0, 2.0),
                "beside": { "snapshots": work(2.0, 40.0), "others": work(30.0, 8.0) } }],
            "window": { "alone": 4.0, "copied": 6.0 },
            "puzzles": { "taps": 9, "tap_p95": 20.0, "tap_frames": 1, "hints": 5, "hint_p95": 90.0, "longest_search": 700.0 },
        });
        let table = table(&report, [[0, 400_000, 299_600], [0, 999_000, 899_600]]);
        assert_eq!(table.lines().count(), 11, "{table}");
        assert!(table.contains("4.0 ms, 6.0 ms (1.5 times)"), "{table}");
        let frames = frames_table(&report, |_| true);
        let lines: Vec<_> = frames.lines().collect();
        assert_eq!(
            lines[2],
            "| 10 nodes | 4x | 58 | 20.0 ms | 40.0 ms | 3.0 ms | 6.0 ms | 16 ms |"
        );
        assert!(
            lines[3].contains("the other site: 40.0 ms, ratio with a snapshot: 0.75"),
            "{frames}"
        );
        assert_eq!(frames_table(&report, |name| name == "Twins").lines().count(), 3);
        assert!(!table.contains("NaN"), "{table}");
        assert!(without_aims(&table).starts_with("| what | measured |\n|---|---:|\n"));
        assert!(table.contains("1.23 s") && table.contains("| 300 KB (400 KB) | 780 KB"));
    }
}
