//! The manual against the program: its examples, its links into the app, its excerpts of code, and its summaries.

use std::fmt::Write as _;
use std::fs;
use std::path::{Path, PathBuf};

use ringside_lab::{BUILT_IN, BuiltIn};
use ringside_teaching::course::{Term, split_at_terms, unit_names};
use ringside_teaching::example::TextKind;
use ringside_teaching::lesson::LESSONS;
use ringside_test_files::assert_current;

use crate::examples::{answer_texts, diagram_answers, verdicts};
use crate::lessons::lesson;

pub(crate) const APP: &str = "http://127.0.0.1:8080/";

pub(crate) fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Lists the Markdown files below a folder, with their texts.
fn pages(folder: &Path) -> Vec<(PathBuf, String)> {
    let mut found = Vec::new();
    for path in fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("a file").path()) {
        if path.is_dir() {
            found.extend(pages(&path));
        } else if path.extension().is_some_and(|extension| extension == "md") {
            found.push((path.clone(), fs::read_to_string(path).expect("a text")));
        }
    }
    found
}

fn between<'text>(
    text: &'text str,
    start: &'text str,
    end: &'text str,
) -> impl Iterator<Item = &'text str> {
    text.split(start).skip(1).filter_map(move |rest| Some(rest.split_once(end)?.0))
}

#[test]
fn every_example_runs_and_gives_the_answers_that_the_manual_prints() {
    let mut count = 0;
    for (path, page) in pages(&root().join("docs")) {
        for block in between(&page, "```ringside", "```") {
            let (_, text) = block.split_once('\n').unwrap();
            let printed: Vec<&str> = between(text, "# -> ", "\n").collect();
            let found = match TextKind::of(text) {
                TextKind::History => vec![verdicts(text)],
                TextKind::Diagram => diagram_answers(text),
                _ => answer_texts(text),
            };
            // The guide to a lesson has its answers below the example.
            if !path.parent().unwrap().ends_with("teaching") {
                assert_eq!(found, printed, "{}: {text}", path.display());
            }
            count += 1;
        }
    }
    assert!(count > 40, "{count}");
}

#[test]
fn every_named_run_is_a_link_to_a_run_that_exists() {
    for (path, page) in pages(&root().join("docs")) {
        for query in between(&page, "8080/#?", ")") {
            let (kind, name) =
                query.split(['&', '.', '~']).next().unwrap().split_once('=').unwrap();
            let exists = match kind {
                "scenario" => BuiltIn::find(name).is_some(),
                "lesson" | "puzzle" => name == "all" || unit_names().any(|unit| unit == name),
                _ => ["tour", "example", "teach"].contains(&kind),
            };
            assert!(exists, "{}: {query}", path.display());
        }
        // A name without a hyphen, such as `partition`, may also be a command.
        let names = BUILT_IN.iter().map(|built_in| built_in.name).chain(unit_names());
        for name in names.filter(|name| name.contains('-')) {
            let is_linked =
                page.split(&format!("`{name}`")).skip(1).all(|rest| rest.starts_with("]("));
            assert!(is_linked, "{}: {name} is no link", path.display());
        }
    }
}

/// Returns a function of a source file with its doc comment, without their common indentation.
fn function(source: &str, name: &str) -> Vec<String> {
    let lines: Vec<&str> = source.lines().collect();
    let signature =
        lines.iter().position(|line| line.contains(&format!("fn {name}("))).expect(name);
    let indent = lines[signature].len() - lines[signature].trim_start().len();
    let comment = lines[..signature].iter().rev().take_while(|line| line.contains("///")).count();
    let length =
        lines[signature..].iter().position(|line| line.get(indent..) == Some("}")).expect("an end");
    lines[signature - comment..=signature + length]
        .iter()
        .map(|line| line.get(indent..).unwrap_or_default().to_owned())
        .collect()
}

#[test]
fn the_code_that_decides_is_the_code_that_runs() {
    let pages = pages(&root().join("docs/store"));
    assert_eq!(pages.len(), 7);
    for (path, page) in pages {
        let file = between(&page, "](../../", ")").next().unwrap();
        let shown = between(&page, "```rust\n", "\n```").next().unwrap();
        let name = between(shown, "fn ", "(").next().unwrap();
        let lines = function(&fs::read_to_string(root().join(file)).unwrap(), name);
        assert!(lines.len() <= 25, "{name} is too long for a student");
        assert_current(&path, &page.replace(shown, &lines.join("\n")));
    }
}

const REVISION_HEAD: &str = "\
<!-- Written by a test in crates/teaching/tests/manual.rs from the lessons. -->

# Everything to remember

These are the summaries of all lessons, in the order of [the course](course.md). Each term links to the
[glossary](glossary.md).
";

#[test]
fn one_page_has_what_each_lesson_asks_to_remember() {
    let glossary = include_str!("../../../docs/glossary.md").replace("(counters-and-sets.md)", "");
    let letters = |text: &str| text.replace(|letter: char| !letter.is_alphanumeric(), "");
    let anchor = |term: &Term| {
        let entry = glossary
            .split("\n## ")
            .find(|entry| letters(entry).contains(&letters(term.meaning.text())));
        entry.unwrap().lines().next().unwrap().to_lowercase().replace(',', "").replace(' ', "-")
    };
    let mut page = REVISION_HEAD.to_owned();
    for name in LESSONS {
        let text = lesson(name).text;
        write!(page, "\n## {}\n\n- ", text.get("title")).unwrap();
        for (words, term) in split_at_terms(&text.list("rule").collect::<Vec<_>>().join("\n- ")) {
            page += &term.map_or(words.to_owned(), |term| {
                format!("[{words}](glossary.md#{})", anchor(term))
            });
        }
        writeln!(page, "\n\n[Take the lesson]({APP}#?lesson={name}).").unwrap();
    }
    assert_current(root().join("docs/revision.md"), &page);
}
