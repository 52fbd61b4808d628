//! The download size of the app: each file of dist/, raw and compressed, and the size limits.

use anyhow::{Context as _, Result, bail};
use serde_json::Value;

use crate::browser;
use crate::context::Context;
use crate::invocation::Invocation;
use crate::node;
use crate::site;

/// The script that reads and compresses the files.
const SCRIPT: &str = include_str!("weight.mjs");

/// A file's name and its sizes in bytes: raw, gzip, brotli.
type Weight = (String, [u64; 3]);

/// The files that a first visit needs before its first request can be made.
const FIRST: [&str; 7] = [
    "index.html",
    "icon.svg",
    "failure.js",
    "program/start.js",
    "program/main.js",
    "program/__wasm_split.js",
    "program/main_bg.wasm",
];

/// The most that the first screen and the whole site may weigh, in bytes of brotli. The manual does not count,
/// and neither do the languages: each is loaded by those who read it.
const BUDGET: [u64; 2] = [780_000, 3_000_000];

/// The folder of the languages.
const LANGUAGES: &str = "languages/";

/// The files that the app does not load: the notices of libraries, and the preview of links.
const NEVER_LOADED: [&str; 2] = ["licences.txt", "preview.png"];

/// Builds the site and prints the sizes of its files.
pub(crate) fn weigh(context: &Context) -> Result<()> {
    node::ensure()?;
    site::build(context)?;
    print!("\n{}", table(&weights(context)?));
    Ok(())
}

/// Prints the sizes of the site's files. Fails if they are over budget, or if a first visit downloads too much.
pub(crate) fn check(context: &Context) -> Result<()> {
    node::ensure()?;
    let weights = weights(context)?;
    print!("{}", table(&weights));
    let sums = sums(&weights).map(|[.., brotli]| brotli);
    let budgets =
        ["the first screen", "the whole site"].into_iter().zip(sums.into_iter().zip(BUDGET));
    let heavy: Vec<String> = budgets
        .filter(|(_, (size, budget))| size > budget)
        .map(|(what, (size, budget))| {
            format!("{what} has {} KB of brotli, {} are the limit", size / 1000, budget / 1000)
        })
        .collect();
    if !heavy.is_empty() {
        bail!("The app is too heavy: {}. docs/code-map.md says how it is split.", heavy.join("; "));
    }
    browser::playwright(context, "download", |playwright| playwright)
}

/// Returns the sizes of the first screen and of the whole site, in bytes: raw, gzip, brotli.
pub(crate) fn downloads(context: &Context) -> Result<[[u64; 3]; 2]> {
    Ok(sums(&weights(context)?))
}

/// The sums over the files of the first screen, and over all files but the languages and the notices.
fn sums(weights: &[Weight]) -> [[u64; 3]; 2] {
    let sum = |is_in: fn(&str) -> bool| {
        let sizes = weights.iter().filter(|(name, _)| is_in(name)).map(|(_, sizes)| *sizes);
        sizes.fold([0; 3], |sum, sizes| [0, 1, 2].map(|index| sum[index] + sizes[index]))
    };
    let is_program = |name: &str| !name.starts_with(LANGUAGES) && !NEVER_LOADED.contains(&name);
    [sum(|name| FIRST.contains(&name)), sum(is_program)]
}

/// Measures the files of the site, which must have been built.
fn weights(context: &Context) -> Result<Vec<Weight>> {
    let output = Invocation::new(&context.project, "node")
        .args(["--input-type=module", "-e", SCRIPT, "--"])
        .arg(site::dist(context))
        .read("The files of dist/ could not be measured.")?;
    parse(&output).with_context(|| format!("Node printed no sizes but: {output}"))
}

/// Parses the output of the script and sorts the largest first, or returns `None` if a size is missing.
fn parse(json: &str) -> Option<Vec<Weight>> {
    let json: Value = serde_json::from_str(json).ok()?;
    let weight = |(name, sizes): (&String, &Value)| {
        let size = |index: usize| sizes[index].as_u64();
        // The name of the program's folder changes with its content.
        let name = match name.strip_prefix("program-").and_then(|name| name.split_once('/')) {
            Some((_, file)) => format!("program/{file}"),
            None => name.clone(),
        };
        Some((name, [size(0)?, size(1)?, size(2)?]))
    };
    let mut weights: Vec<Weight> = json.as_object()?.iter().map(weight).collect::<Option<_>>()?;
    weights.sort_by_key(|(name, [.., brotli])| (u64::MAX - brotli, name.clone()));
    Some(weights)
}

/// The sizes as a table: the files of the first screen with their sum, then the others, and the sum of all.
fn table(weights: &[Weight]) -> String {
    let line = |name: &str, [raw, gzip, brotli]: [String; 3]| {
        format!("{name:44} {raw:>10} {gzip:>10} {brotli:>10}\n")
    };
    let kilobytes = |sizes: [u64; 3]| sizes.map(|size| format!("{:.1} KB", size as f64 / 1000.0));
    let [first, all] = sums(weights);
    let (in_first, others): (Vec<_>, Vec<_>) =
        weights.iter().partition(|(name, _)| FIRST.contains(&name.as_str()));
    let mut text = line("file", ["raw", "gzip", "brotli"].map(str::to_owned));
    let mut add = |name: &str, sizes| text.push_str(&line(name, kilobytes(sizes)));
    in_first.iter().for_each(|(name, sizes)| add(name, *sizes));
    add("the first screen", first);
    others.iter().for_each(|(name, sizes)| add(name, *sizes));
    add("in all, in English", all);
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_screen_has_a_sum_of_its_own() {
        let json = r#"{ "index.html": [20, 10, 8], "program-1f/main_bg.wasm": [3000, 1000, 900],
            "program-1f/split_views.wasm": [2000, 900, 800], "languages/de.json": [900, 500, 400] }"#;
        let weights = parse(json).unwrap();
        assert_eq!(weights[0].0, "program/main_bg.wasm", "the largest comes first");
        assert_eq!(sums(&weights).map(|[.., brotli]| brotli), [908, 1708]);
        let table = table(&weights);
        let [.., first, views_row, _, last] = table.lines().collect::<Vec<_>>()[..] else {
            panic!("{table}")
        };
        assert!(first.starts_with("the first screen") && first.ends_with("0.9 KB"), "{first}");
        assert!(views_row.starts_with("program/split_views.wasm"), "{views_row}");
        assert!(last.starts_with("in all") && last.ends_with("1.7 KB"), "{last}");
    }

    #[test]
    fn output_without_sizes_is_refused() {
        assert!(parse(r#"{ "a.js": "heavy" }"#).is_none());
    }
}
