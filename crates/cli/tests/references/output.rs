//! The fields and columns of outputs, in `docs/output.md`.

use std::collections::BTreeSet;

use serde_json::Value;

use super::{assert_generated, code_list, rows, section};
use crate::samples::Folder;

#[test]
fn every_field_and_column_of_the_outputs_is_described() {
    let folder = Folder::new("outputs");
    let run = |script: &str| folder.run(script).unwrap_or_else(|error| panic!("{error:#}"));
    let summary = run("ringside run lost-update --json");
    let series = run("ringside run healthy --until 1s --series s.csv > /dev/null; head -1 s.csv");
    let sweep = run("ringside sweep healthy --until 1s --out t.csv > /dev/null; head -1 t.csv");
    let sections = [
        json_fields(&serde_json::from_str(&summary).expect("JSON")),
        columns("Columns of a time series", include_str!("series.txt"), &series),
        columns("Columns of a sweep", include_str!("sweep.txt"), &sweep),
    ];
    assert_generated("output.md", &sections.concat());
}

fn json_fields(summary: &Value) -> String {
    let described = rows::<2>(include_str!("summary.txt"));
    let found = summary.as_object().expect("an object").keys().map(String::as_str);
    let names: BTreeSet<&str> = described.iter().map(|[name, _]| *name).collect();
    assert_eq!(names, found.collect(), "summary.txt needs a row for each field");
    let rows = described.iter().map(|[name, meaning]| {
        let inner = summary[name].as_object().into_iter().flat_map(|fields| fields.keys());
        [code_list([name]), (*meaning).to_owned(), code_list(inner)]
    });
    section("Fields of run --json", ["Field", "Meaning", "Its fields"], rows)
}

fn columns(title: &str, descriptions: &str, header: &str) -> String {
    let described = rows::<2>(descriptions);
    let names: Vec<&str> = described.iter().flat_map(|[names, _]| names.split(' ')).collect();
    assert_eq!(names.join(","), header.trim_end(), "{title}: each column needs a description");
    let rows = described
        .iter()
        .map(|[names, meaning]| [code_list(names.split(' ')), (*meaning).to_owned()]);
    section(title, ["Columns", "Meaning"], rows)
}
