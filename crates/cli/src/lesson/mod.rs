//! `ringside lessons` and `ringside lesson`: list the built-in lessons, check a lesson, or print its teaching material.
//!
//! A lesson plays stories, which are runs narrated step by step, and asks multiple-choice questions about them.

mod answer_sheet;
mod guide;

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context as _, Result, anyhow, bail};
use clap::{Args, Subcommand};
use ringside_lab::Duration;
use ringside_lab::format::{count, measured_duration};
use ringside_lab::scenario::duplicate_field_warnings;
use ringside_teaching::lesson::{INCIDENTS, LESSONS, Lesson, built_in, handout};
use serde::Serialize;

use crate::input;
use crate::output::print_json;
use crate::terminal::{print, warn};

/// The exit status if `ringside lesson check` finds flaws, such as a text that disagrees with what the run shows.
const EXIT_FLAWED: u8 = 1;

#[derive(Args, Debug)]
pub(crate) struct ListArguments {
    /// List the incidents instead
    #[arg(long)]
    incidents: bool,

    /// Print a JSON array instead of a table
    #[arg(long)]
    json: bool,
}

#[derive(Args, Debug)]
pub(crate) struct LessonArguments {
    #[command(subcommand)]
    command: LessonCommand,
}

#[derive(Debug, Subcommand)]
enum LessonCommand {
    /// List the built-in lessons, as `ringside lessons` does
    List(ListArguments),
    /// Run a lesson, and list where its texts and its runs disagree
    Check(LessonCheck),
    /// Print the teacher's guide, or an incident's answer sheet, as Markdown
    Guide(LessonName),
    /// Print how this store differs from a production store, as Markdown
    Simplified,
    /// Print a handout with an answer key, as a printable web page
    Handout(Handout),
}

#[derive(Args, Debug)]
struct Handout {
    #[command(flatten)]
    name: LessonName,

    /// Leave out the answer key, so that students can get the file
    #[arg(long)]
    no_key: bool,
}

#[derive(Args, Debug)]
struct LessonName {
    /// A built-in lesson or a lesson file; - for stdin
    lesson: String,
}

#[derive(Args, Debug)]
struct LessonCheck {
    #[command(flatten)]
    name: LessonName,

    /// Print one JSON object instead of text
    #[arg(long)]
    json: bool,
}

/// The result of `ringside lesson check`, as JSON.
#[derive(Serialize)]
struct CheckJson<'a> {
    name: &'a str,
    questions: Vec<QuestionJson<'a>>,
    flaws: Vec<String>,
    warnings: Vec<String>,
}

/// A question with its answer, as JSON. The serde rename keeps the established JSON field name.
#[derive(Serialize)]
struct QuestionJson<'a> {
    question: &'a str,
    choices: Vec<&'a str>,
    /// The index of the choice that the run shows to be correct.
    #[serde(rename = "right")]
    correct_index: usize,
}

/// A row of `ringside lessons`, for both the table and the JSON. The serde renames keep the established JSON field
/// names.
#[derive(Serialize)]
struct LessonRow {
    name: String,
    title: String,
    minutes: u16,
    /// The number of questions in the lesson.
    #[serde(rename = "questions")]
    question_count: usize,
    /// The names of the lessons that this lesson builds on.
    #[serde(rename = "after")]
    prerequisites: Vec<String>,
}

/// Lists the built-in lessons.
pub(crate) fn list(arguments: &ListArguments) -> Result<()> {
    let row_for = |name: &&str| {
        let lesson = open_lesson(name)?;
        let title = lesson.text.get("title").to_owned();
        let question_count = lesson.question_count();
        Ok(LessonRow {
            title,
            question_count,
            name: lesson.name,
            minutes: lesson.minutes,
            prerequisites: lesson.prerequisites,
        })
    };
    let names: &[&str] = if arguments.incidents { INCIDENTS } else { LESSONS };
    let rows: Vec<LessonRow> = names.iter().map(row_for).collect::<Result<_>>()?;
    if arguments.json {
        return print_json(&rows);
    }
    let format_row = |row: &LessonRow| {
        if arguments.incidents {
            return format!("  {:<17}{:>3} min  {}", row.name, row.minutes, row.title);
        }
        format!(
            "  {:<14}{:>3} min  {:<13}{}",
            row.name,
            row.minutes,
            count(row.question_count as u64, "question"),
            row.title
        )
    };
    print(&rows.iter().map(format_row).collect::<Vec<_>>().join("\n"))
}

/// Runs a subcommand of `ringside lesson`.
pub(crate) fn run_lesson_command(arguments: &LessonArguments) -> Result<ExitCode> {
    match &arguments.command {
        LessonCommand::Check(arguments) => return check(&arguments.name.lesson, arguments.json),
        LessonCommand::Guide(name) => {
            print(guide::guide(&open_lesson(&name.lesson)?)?.trim_end())?;
        }
        LessonCommand::List(arguments) => list(arguments)?,
        LessonCommand::Simplified => print(guide::simplifications_page()?.trim_end())?,
        LessonCommand::Handout(arguments) => {
            let lesson = open_taught_lesson(&arguments.name.lesson)?;
            print(handout(&lesson, !arguments.no_key).context(lesson.name)?.trim_end())?;
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Opens a built-in lesson or a lesson file.
pub(crate) fn open_lesson(name: &str) -> Result<Lesson> {
    if let Some(lesson) = built_in(name) {
        return lesson.with_context(|| name.to_owned());
    }
    let path = Path::new(name);
    if !input::is_standard_stream(path) && !path.exists() {
        bail!(
            "{name}: there is no file or built-in lesson with this name; `ringside lessons` lists \
             the built-in lessons"
        );
    }
    let text = input::read(path)?;
    let file_name = input::name(path);
    let lesson =
        Lesson::parse(&text).map_err(|error| anyhow!("{file_name}: {}", error.with_line(&text)))?;
    for warning in duplicate_field_warnings(&text) {
        warn(&format!("{file_name}: {warning}"));
    }
    Ok(lesson)
}

/// Runs `ringside lesson check`: simulates the lesson's runs, and prints any flaws that they reveal in the lesson.
fn check(name: &str, json: bool) -> Result<ExitCode> {
    let lesson = open_lesson(name)?;
    let report = lesson.examine().with_context(|| name.to_owned())?;
    let exit_code =
        if report.flaws.is_empty() { ExitCode::SUCCESS } else { ExitCode::from(EXIT_FLAWED) };
    if json {
        let flaws = report.flaws.iter().map(ToString::to_string).collect();
        let warnings = report.warnings.iter().map(ToString::to_string).collect();
        let check_json = CheckJson {
            name: &lesson.name,
            questions: answered_questions(&lesson)?,
            flaws,
            warnings,
        };
        print_json(&check_json)?;
        return Ok(exit_code);
    }
    // `stories_ms` is the real time that the app takes to play the lesson's stories.
    let playback_time = measured_duration(Duration::from_us((report.stories_ms * 1e3) as u64));
    let minutes = count(lesson.minutes, "minute");
    let questions = count(report.question_count as u64, "question");
    let mut lines = vec![match lesson.incident() {
        Some(_) => format!("{}: an incident of {minutes}", lesson.name),
        None => format!(
            "{}: {questions} in {playback_time} of stories, for a lesson of {minutes}",
            lesson.name
        ),
    }];
    lines.extend(report.flaws.iter().map(|flaw| format!("  {flaw}")));
    if report.flaws.is_empty() {
        lines.push("  The runs agree with the lesson's answers.".to_owned());
    }
    lines.extend(report.warnings.iter().map(|warning| format!("  warning: {warning}")));
    print(&lines.join("\n"))?;
    Ok(exit_code)
}

/// Lists the lesson's questions with their correct answers, which are found by simulating the runs.
fn answered_questions(lesson: &Lesson) -> Result<Vec<QuestionJson<'_>>> {
    let mut questions = Vec::new();
    for run in &lesson.runs {
        questions.extend(guide::find_correct_answers(lesson, run)?.into_iter().map(|answered| {
            QuestionJson {
                question: lesson.text.get(&answered.question.id),
                choices: answered
                    .question
                    .choices
                    .iter()
                    .map(|choice| lesson.text.get(&choice.id))
                    .collect(),
                correct_index: answered.correct_index,
            }
        }));
    }
    Ok(questions)
}

/// Opens a lesson that has runs and questions to print.
fn open_taught_lesson(name: &str) -> Result<Lesson> {
    let lesson = open_lesson(name)?;
    if lesson.incident().is_some() {
        bail!(
            "{name} is an incident, which has no handout; `ringside lesson guide {name}` prints its answer sheet"
        );
    }
    Ok(lesson)
}
