//! Stories, lessons, and links that solve a challenge, as teachers and students have saved them.

use anyhow::{Context, Result, ensure};
use ringside_teaching::lesson::Lesson;
use serde_json::{Value, json};

use crate::corpus::{entries, links, scenarios, text};
use crate::differences::compare_stored;
use crate::guarantees::{Found, Tried, check_against_records, in_threads, report};
use crate::program;

/// Scenarios that take several seconds in a development build. A quarter of their load has the same story.
const BUSY: [&str; 2] = ["/pbs.json", "/pbs-wan.json"];
const QUIET: [&str; 2] = ["--set", "load.rate=100"];

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn tell_accepts_the_stories_of_scenario_files() {
    let files = scenarios().into_iter().filter(|file| text(file).contains("\"story\""));
    all_open(files.map(|file| (format!("story {file}"), file)), |file| {
        let quiet: &[&str] =
            if BUSY.iter().any(|name| file.ends_with(name)) { &QUIET } else { &[] };
        let story = program::json(&[&["tell", file, "--json"], quiet].concat())?;
        let steps = story["steps"].as_array().context("the story has no steps")?;
        let moments: Vec<&Value> = steps.iter().map(|step| &step["at_ms"]).collect();
        let must = json!({
            "title": story["title"],
            "rules": story["rules"],
            "try": story["try"],
            "begins": story["steps"][0]["caption"],
        });
        // A step is told only if its moment comes, which a correction of the store may change.
        Ok(Found { must, may: json!({ "moments_ms": moments, "untold": story["untold"] }) })
    });
}

#[test]
fn lesson_files_ask_the_same_questions() {
    let named = |file: String| {
        let name = file.trim_start_matches("lessons/").trim_end_matches(".json");
        (format!("lesson {name}"), file)
    };
    all_open(entries("lessons").into_iter().map(named), |file| {
        // `ringside lesson check` would run the whole lesson. It reads the file in the same way.
        let lesson = Lesson::parse(&text(file))?;
        let questions = lesson.runs.iter().flat_map(|run| &run.questions).map(|question| {
            let choices = question.choices.iter().map(|choice| lesson.text.get(&choice.id));
            json!([lesson.text.get(&question.id), choices.collect::<Vec<_>>()])
        });
        let must = json!({ "name": lesson.name, "questions": questions.collect::<Vec<_>>() });
        Ok(Found { must, may: Value::Null })
    });
}

#[test]
fn homework_is_graded_for_the_built_in_lesson_and_for_its_file() {
    let homework = links("homework.txt").into_iter().flat_map(|(name, link)| {
        let file = format!("lessons/{name}.json");
        [
            (format!("homework {name}"), (name.clone(), link.clone())),
            (format!("homework {name} of a lesson file"), (file, link)),
        ]
    });
    all_open(homework, |(lesson, link)| {
        let table = program::accepted(&["grade", lesson, link, "--csv"], None)?;
        let row = csv::Reader::from_reader(table.as_bytes()).into_records().next();
        let row = row.context("the table has no row")?.context("the first row cannot be read")?;
        let [result, reason, score] = [1, 2, 3].map(|column| row.get(column).unwrap_or_default());
        ensure!(result != "refused", "refused: {reason}");
        Ok(Found { must: Value::Null, may: json!({ "result": result, "score": score }) })
    });
}

/// Opens what is stored under each name, and compares it with what is recorded.
pub(crate) fn all_open<T: Sync>(
    stored: impl Iterator<Item = (String, T)>,
    open: impl Fn(&T) -> Result<Found> + Sync,
) {
    let stored: Vec<(String, T)> = stored.collect();
    let opened = in_threads(&stored, |(_, item)| open(item));
    let tried: Vec<Tried> = stored.into_iter().map(|(name, _)| name).zip(opened).collect();
    report(&check_against_records(&tried, compare_stored));
}
