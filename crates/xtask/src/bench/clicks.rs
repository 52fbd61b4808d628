//! The tables of the benchmark `tests/bench/clicks.mjs`.

use std::collections::BTreeSet;

use serde_json::Value;

fn runs(report: &Value) -> impl Iterator<Item = &Value> {
    report.as_array().into_iter().flatten()
}

fn lengths(report: &Value) -> BTreeSet<u64> {
    runs(report).filter_map(|run| run["minutes"].as_u64()).collect()
}

/// Returns the worst longest task and the worst time of a click among the runs of a length. `site` is a path within a run.
fn cell(report: &Value, minutes: u64, site: &str, click: &str) -> String {
    let runs = || runs(report).filter(|run| run["minutes"] == minutes);
    let worst = |name: &str| {
        runs().filter_map(|run| run.pointer(site)?[click][name].as_f64()).reduce(f64::max)
    };
    worst("longest")
        .zip(worst("total"))
        .map_or_default(|(longest, total)| format!("{longest:.0} ({total:.0})"))
}

/// Returns a row for each kind of click, and a column for each length of a run. The last column has the other site.
pub(super) fn table(report: &Value) -> String {
    let lengths = lengths(report);
    let clicks =
        runs(report).filter_map(|run| run["clicks"].as_object()).flat_map(|clicks| clicks.keys());
    let row = |click: &String| {
        let cells = |site| {
            lengths.iter().map(|minutes| cell(report, *minutes, site, click)).collect::<Vec<_>>()
        };
        format!(
            "| {click} | {} | {} |\n",
            cells("/clicks").join(" | "),
            cells("/beside/clicks").join(", ")
        )
    };
    let headings: Vec<String> = lengths
        .iter()
        .map(|minutes| if *minutes == 0 { "fresh".to_owned() } else { format!("{minutes} min") })
        .collect();
    format!(
        "| click | {} | the other site |\n|---|{}---:|\n{}",
        headings.join(" | "),
        "---:|".repeat(lengths.len()),
        clicks.collect::<BTreeSet<_>>().into_iter().map(row).collect::<String>()
    )
}

/// Returns the memory of each of the longest runs. The other site stands beside the aim.
pub(super) fn memory_rows(report: &Value) -> impl Iterator<Item = [String; 3]> {
    let longest = lengths(report).last().copied().unwrap_or_default();
    let describe = |run: &Value| Some(format!("{:.0} MB", run["memory_mb"].as_f64()?));
    runs(report).filter(move |run| run["minutes"] == longest).map(move |run| {
        let beside =
            describe(&run["beside"]).map_or_default(|other| format!("; the other site: {other}"));
        [
            format!("{longest} minutes, {}: memory", run["traffic"].as_str().unwrap_or_default()),
            describe(run).unwrap_or_default(),
            format!("grows no faster than the run{beside}"),
        ]
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_cell_has_the_worst_of_the_kinds_of_traffic() {
        let site = |longest: f64, total: f64| json!({ "memory_mb": 150.0, "clicks": { "Opening the link": { "longest": longest, "total": total } } });
        let run = |traffic: &str, minutes: u64, mut own: Value| {
            own["traffic"] = traffic.into();
            own["minutes"] = minutes.into();
            own["beside"] = site(900.0, 40_000.0);
            own
        };
        let report = json!([
            run("Traffic", 0, site(20.0, 30.0)),
            run("Traffic", 90, site(80.0, 20_000.0)),
            run("shared keys", 90, site(60.0, 25_000.0)),
        ]);
        let row = "| Opening the link | 20 (30) | 80 (25000) | 900 (40000), 900 (40000) |";
        assert_eq!(table(&report).lines().nth(2), Some(row));
        let rows: Vec<_> = memory_rows(&report).collect();
        assert_eq!((rows.len(), rows[0][1].as_str()), (2, "150 MB"));
        assert!(rows[1][2].ends_with("the other site: 150 MB"));
    }
}
