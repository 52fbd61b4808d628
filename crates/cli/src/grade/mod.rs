//! `ringside grade`: grades the links that students hand in for a lesson's challenge. A challenge is an exercise in
//! which a student must produce a run that meets a list of criteria. The student's link records that run.

mod class_list;

use std::fmt;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use anyhow::{Result, bail};
use clap::Args;
use ringside_lab::format::{moment, shortened};
use ringside_teaching::lesson;
use ringside_teaching::lesson::{Grading, Lesson};
use serde_json::json;

use crate::input;
use crate::lesson::open_lesson;
use crate::output::{print_json, spreadsheet_text};
use crate::terminal::{coloured, note, print, print_wrapped};

/// The exit status if a link does not meet all criteria.
const EXIT_FAILED: u8 = 1;
/// The number of characters that a note quotes from a line of a class list.
const MAX_REMARK_CHARACTERS: usize = 60;

#[derive(Args, Debug)]
pub(crate) struct Grade {
    /// The name of a built-in lesson, or a lesson file
    lesson: String,

    /// Links in quotes, or class lists with a line or a CSV row for each student; - for stdin
    #[arg(required = true, num_args = 1.., value_name = "LINK")]
    links: Vec<String>,

    /// Print a table for a spreadsheet
    #[arg(long)]
    csv: bool,

    /// Print the result of one link in the format of Gradescope's autograder
    #[arg(long, conflicts_with = "csv")]
    gradescope: bool,

    /// Print a JSON array instead of text
    #[arg(long, conflicts_with_all = ["csv", "gradescope"])]
    json: bool,
}

/// A student's submission.
struct Submission {
    /// The student's name. If the name is unknown, this is the name of the file that held the link, or else the
    /// submission's number, counted from 1.
    name: String,
    /// `None` if the student's entry in the class list has no link.
    link: Option<String>,
}

/// The reason why a submission cannot be graded.
enum UngradableReason {
    NoLink,
    BadLink(lesson::GradeError),
}

impl fmt::Display for UngradableReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoLink => f.write_str("there is no link"),
            Self::BadLink(error) => error.fmt(f),
        }
    }
}

/// The grading of a link, or the reason why the link could not be graded.
type GradeResult = Result<Grading, UngradableReason>;

/// Replays the run of each link, and grades it by the criteria of the lesson's challenge.
pub(crate) fn grade(arguments: &Grade) -> Result<ExitCode> {
    let lesson = Arc::new(open_lesson(&arguments.lesson)?);
    if lesson.challenge.is_none() {
        bail!("{}: {}", arguments.lesson, lesson::GradeError::NoChallenge);
    }
    let mut submissions = Vec::new();
    for link_or_file in &arguments.links {
        collect_submissions(link_or_file, &mut submissions)?;
    }
    if submissions.is_empty() {
        bail!("there are no links to grade: give them as arguments or in a file");
    }
    let results: Vec<(Submission, GradeResult)> = submissions
        .into_iter()
        .map(|submission| {
            let result = match &submission.link {
                Some(link) => lesson::grade(&lesson, link).map_err(UngradableReason::BadLink),
                None => Err(UngradableReason::NoLink),
            };
            (submission, result)
        })
        .collect();
    let has_passed = |result: &GradeResult| result.as_ref().is_ok_and(Grading::passed);
    if arguments.csv {
        print(csv_table(&results)?.trim_end())?;
    } else if arguments.json {
        print_json(&results.iter().map(json_row).collect::<Vec<_>>())?;
    } else if arguments.gradescope {
        let [(_, result)] = &results[..] else {
            bail!("--gradescope grades one submission, so it takes one link");
        };
        print(&gradescope_json(&lesson, result)?)?;
    } else {
        print_wrapped(&results.iter().map(format_result).collect::<Vec<_>>().join("\n"))?;
    }
    let all_passed = results.iter().all(|(_, result)| has_passed(result));
    Ok(if all_passed { ExitCode::SUCCESS } else { ExitCode::from(EXIT_FAILED) })
}

/// Adds the submissions of one command-line argument to `submissions`. The argument is either a link, or a class list:
/// a file with a name and a link for each student.
fn collect_submissions(argument: &str, submissions: &mut Vec<Submission>) -> Result<()> {
    let path = Path::new(argument);
    let next_numbered_name = |submissions: &[Submission]| (submissions.len() + 1).to_string();
    // An argument such as `class.csv` is treated as a file even if it does not exist, so that the user gets an error
    // about the missing file.
    let looks_like_link = argument.contains('#') || class_list::link_score(argument) != 0;
    let looks_like_file_name = path.extension().is_some() && !looks_like_link;
    if !input::is_standard_stream(path) && !path.exists() && !looks_like_file_name {
        submissions.push(Submission {
            name: next_numbered_name(submissions),
            link: Some(argument.to_owned()),
        });
        return Ok(());
    }
    let class_list::ClassList { entries, remarks } = class_list::read(&input::read_whole(path)?);
    for remark in remarks {
        let remark = shortened(&remark, MAX_REMARK_CHARACTERS);
        note(&format!("{}: `{remark}` is not read as a student", input::name(path)));
    }
    // A file with a single entry is probably named after its student. If that entry has no name, use the file's name.
    let is_single_entry_file = entries.len() == 1 && !input::is_standard_stream(path);
    let file_stem = path
        .file_stem()
        .filter(|_| is_single_entry_file)
        .map(|stem| stem.to_string_lossy().into_owned());
    for class_list::StudentEntry { name, link } in entries {
        let name = Some(name).filter(|name| !name.is_empty()).or_else(|| file_stem.clone());
        submissions.push(Submission {
            name: name.unwrap_or_else(|| next_numbered_name(submissions)),
            link,
        });
    }
    Ok(())
}

/// Returns the reason why a link does not pass, or `None` if the link passes.
fn failure_reason(result: &GradeResult) -> Option<String> {
    match result {
        Ok(grading) => grading.first_failure().map(|criterion| {
            format!("{}: not met at {}", criterion.description, moment(criterion.at))
        }),
        Err(reason) => Some(reason.to_string()),
    }
}

fn result_word(result: &GradeResult) -> &'static str {
    match result {
        Ok(grading) if grading.passed() => "pass",
        Ok(_) => "fail",
        Err(_) => "refused",
    }
}

fn format_result((submission, result): &(Submission, GradeResult)) -> String {
    let mut lines = vec![format!(
        "{}: {}",
        submission.name,
        coloured(result_word(result), failure_reason(result).is_none())
    )];
    match result {
        Ok(grading) => {
            lines.extend(grading.verdicts.iter().map(|criterion| {
                let status = if criterion.met { "met    " } else { "NOT MET" };
                format!("  {status}  {} ({})", criterion.description, moment(criterion.at))
            }));
            // Some challenges also have a score, which rates a solution independently of whether it passes.
            lines.extend(grading.score.iter().map(|score| format!("           {score}")));
        }
        Err(reason) => lines.push(format!("  {reason}")),
    }
    lines.join("\n")
}

fn json_row((submission, result): &(Submission, GradeResult)) -> serde_json::Value {
    let score = result.as_ref().ok().and_then(|grading| grading.score.as_ref());
    json!({ "name": submission.name, "result": result_word(result), "reason": failure_reason(result), "score": score })
}

fn csv_table(results: &[(Submission, GradeResult)]) -> Result<String> {
    let mut writer = csv::Writer::from_writer(Vec::new());
    // `spreadsheet_text` escapes text that a spreadsheet would evaluate as a formula.
    let mut write = |row: [&str; 4]| writer.write_record(row.map(spreadsheet_text));
    write(["name", "result", "reason", "score"])?;
    for (submission, result) in results {
        let score =
            result.as_ref().ok().and_then(|grading| grading.score.clone()).unwrap_or_default();
        write([
            &submission.name,
            result_word(result),
            &failure_reason(result).unwrap_or_default(),
            &score,
        ])?;
    }
    let bytes = writer.into_inner()?;
    Ok(String::from_utf8(bytes)?)
}

/// Returns the `results.json` that Gradescope, a grading service, expects from an autograder. It has one test for each
/// criterion.
fn gradescope_json(lesson: &Lesson, result: &GradeResult) -> Result<String> {
    let tests = match result {
        Ok(grading) => {
            let test_json = |criterion: &lesson::CriterionVerdict| {
                json!({
                    "name": criterion.description,
                    "score": u8::from(criterion.met),
                    "max_score": 1,
                    "status": if criterion.met { "passed" } else { "failed" },
                    "output": format!("{} at {}", if criterion.met { "met" } else { "not met" }, moment(criterion.at)),
                })
            };
            grading.verdicts.iter().map(test_json).collect()
        }
        Err(reason) => vec![json!({
            "name": "The link", "score": 0, "max_score": 1, "status": "failed", "output": reason.to_string(),
        })],
    };
    let score = result.as_ref().ok().and_then(|grading| grading.score.as_deref());
    let output = [Some(lesson.text.get("title")), score]
        .into_iter()
        .flatten()
        .collect::<Vec<_>>()
        .join("\n");
    let results = json!({ "output": output, "tests": tests });
    Ok(serde_json::to_string_pretty(&results)?)
}
