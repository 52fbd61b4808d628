//! Measurements of the app in a real browser, by `tests/bench/bench.mjs`, as a table in the documentation.

use std::path::Path;

use anyhow::{Result, anyhow, ensure};
use serde_json::Value;

use super::{manual, weight};
use crate::context::Context;
use crate::invocation::Invocation;
use crate::node;
use crate::programs::CHROMIUM;
use crate::site;

/// Builds the app, measures it, prints the table and writes it into the documentation.
///
/// The memory is that after a number of virtual minutes. `beside` is another built site, whose views are measured too.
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
    let table = table(&report, weight::brotli(context)?);
    print!("\n{table}");
    manual::write(project, "page", &without_aims(&table))
}

/// The table of measurements and their aims.
fn table(report: &Value, [first, all]: [u64; 2]) -> String {
    let at = |path: &str| report.pointer(path).and_then(Value::as_f64).unwrap_or(f64::NAN);
    let ms = |path: &str| format!("{:.1} ms", at(path));
    let other_seeks = report
        .pointer("/ten/beside")
        .map(|_| format!("; the other site: {}", ms("/ten/beside/seek_p90")));
    let mut rows = Vec::new();
    for group in ["frames", "views", "motions"] {
        rows.extend(report[group].as_array().into_iter().flatten().map(view_row));
    }
    rows.extend(puzzle_rows(&report["puzzles"]));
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
        format!("{} ({:.1})", ms("/ten/seek_p90"), at("/ten/seek_p50"))
            + &other_seeks.unwrap_or_default(),
        "100 ms".into(),
    ]);
    for (index, aim) in ["", "10 MB more at most, and 60 MB of the program"].into_iter().enumerate()
    {
        let memory = |name: &str| at(&format!("/memory/{index}/{name}"));
        rows.push([
            format!("memory after {} virtual minutes of the live chart", memory("minutes")),
            format!(
                "{:.1} MB of the program, {:.1} MB of scripts",
                memory("program"),
                memory("heap")
            ),
            aim.into(),
        ]);
    }
    rows.push([
        format!(
            "time until the app responds (CPU throttled 4x), median of {} visits",
            at("/first/visits")
        ),
        format!("{:.2} s", at("/first/p50") / 1e3),
        "0.8 s".into(),
    ]);
    for (what, bytes, aim) in [("first screen", first, "400 KB"), ("whole app", all, "1100 KB")] {
        rows.push([
            format!("the {what}, brotli"),
            format!("{:.0} KB", bytes as f64 / 1e3),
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

/// Describes the work per frame, and that of the other site if one was measured.
fn compared_work(measured: &Value) -> String {
    let beside = measured.get("beside").map(|other| {
        let [own_ms, other_ms] =
            [measured, other].map(|site| site["snapshots"]["p50"].as_f64().unwrap_or(f64::NAN));
        format!(
            "; the other site: {}; ratio with a snapshot: {:.2}",
            frame_work(other),
            own_ms / other_ms
        )
    });
    frame_work(measured) + &beside.unwrap_or_default()
}

fn view_row(view: &Value) -> [String; 3] {
    let text = |name: &str| view[name].as_str().unwrap_or_default().to_owned();
    [
        format!("frames a second: {} (CPU throttled {}x)", text("view"), view["throttle"]),
        compared_work(view),
        text("aim"),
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

fn frame_work(frames: &Value) -> String {
    let [snapshots, others] = ["snapshots", "others"].map(|group| {
        let [p50, p95, rate] =
            ["p50", "p95", "rate"].map(|name| frames[group][name].as_f64().unwrap_or(f64::NAN));
        format!("{rate:.0} of {p50:.1} ms ({p95:.1})")
    });
    format!("{snapshots} with a snapshot, {others} without")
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
            "puzzles": { "taps": 9, "tap_p95": 20.0, "tap_frames": 1, "hints": 5, "hint_p95": 90.0, "longest_search": 700.0 },
            "memory": [{ "minutes": 20, "program": 40.0, "heap": 2.5 }, { "minutes": 120, "program": 45.2, "heap": 2.6 }],
        });
        let table = table(&report, [299_600, 899_600]);
        let lines: Vec<_> = table.lines().collect();
        assert_eq!(lines.len(), 14, "{table}");
        assert!(
            lines[3].contains("the other site: 2 of 40.0 ms")
                && lines[3].contains("ratio with a snapshot: 0.75"),
            "{table}"
        );
        assert!(
            lines[2].contains("10 nodes (CPU throttled 4x)")
                && lines[2].contains(
                    "2 of 20.0 ms (40.0) with a snapshot, 56 of 3.0 ms (6.0) without | 16 ms"
                ),
            "{table}"
        );
        assert!(!table.contains("NaN"), "{table}");
        assert!(without_aims(&table).starts_with("| what | measured |\n|---|---:|\n"));
        assert!(
            table.contains("45.2 MB")
                && table.contains("1.23 s")
                && table.contains("| 300 KB | 400 KB")
        );
    }
}
