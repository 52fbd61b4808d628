//! Stored runs: links, and scenario files.

use std::collections::BTreeMap;

use anyhow::Result;
use serde_json::{Value, json};

use crate::corpus::{links, scenarios};
use crate::differences::compare_stored;
use crate::guarantees::{Found, Tried, check_against_records, in_threads, report};
use crate::program;

/// The moment of the links, and the one up to which scenarios run.
const UNTIL: &str = "20s";

#[test]
fn links_and_scenario_files_open_the_same_runs_as_before() {
    let links = links("links.txt").into_iter();
    let links = links.map(|(name, link)| (format!("link {name}"), vec![link]));
    let until = |file| vec![file, "--until".to_owned(), UNTIL.to_owned()];
    let files = scenarios().into_iter().map(|file| (format!("scenario {file}"), until(file)));
    let stored: Vec<(String, Vec<String>)> = links.chain(files).collect();
    let opened = in_threads(&stored, |(_, arguments)| open(arguments));
    let tried: Vec<Tried> = stored.into_iter().map(|(name, _)| name).zip(opened).collect();
    let mut broken = check_against_records(&tried, compare_stored);
    broken.extend(other_runs(&tried));
    report(&broken);
}

/// Opens a run; returns what identifies it, and its digest.
fn open(arguments: &[String]) -> Result<Found> {
    let command_line = [&["run".to_owned()], arguments, &["--json".to_owned()]].concat();
    let run = program::json(&command_line)?;
    let must = json!({
        "title": run["title"],
        "seed": run["seed"],
        "virtual_time_ms": run["virtual_time_ms"],
    });
    Ok(Found { must, may: json!({ "digest": run["digest"] }) })
}

/// Finds the runs whose link leads elsewhere than their scenario file. The two have one digest in every release, whatever
/// it is.
fn other_runs(tried: &[Tried]) -> Vec<String> {
    let digests = tried.iter().filter_map(|(name, found)| {
        let found = found.as_ref().ok()?;
        Some((name.as_str(), &found.may["digest"]))
    });
    let digests: BTreeMap<&str, &Value> = digests.collect();
    let mut others = Vec::new();
    for (link, digest) in &digests {
        let name =
            ["link built-in ", "link by-hand "].iter().find_map(|prefix| link.strip_prefix(prefix));
        for folder in ["written", "saved", "every"] {
            let file = name.map(|name| format!("scenario scenarios/{folder}/{name}.json"));
            let file = file.filter(|file| {
                digests.get(file.as_str()).is_some_and(|file_digest| file_digest != digest)
            });
            others
                .extend(file.map(|file| format!("{link} and {file}: they lead to different runs")));
        }
    }
    others
}
