//! `ringside grade`: grades the links that students hand in for a lesson's challenge, or for the puzzles. A challenge is
//! an exercise in which a student must produce a run that meets a list of criteria. The student's link records that run.

mod class_list;
mod grading;

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context as _, Result, bail};
use clap::Args;
use ringside_lab::format::shortened;
use serde_json::json;

use crate::input;
use crate::output::{print_json, spreadsheet_text};
use crate::terminal::{coloured, note, print, print_wrapped};
use grading::{Assignment, Criterion, Grading};

/// The exit status if a link does not meet all criteria.
const EXIT_FAILED: u8 = 1;
/// The number of characters that a note quotes from a line of a class list.
const MAX_REMARK_CHARACTERS: usize = 60;

#[derive(Args, Debug)]
pub(crate) struct Grade {
    /// The name of a built-in lesson, a lesson file, or "puzzles"
    lesson: String,

    /// Links in quotes, or class lists with a line or a CSV row for each student; - for stdin
    #[arg(required = true, num_args = 1.., value_name = "LINK")]
    links: Vec<String>,

    /// The puzzles that must be solved, such as 1-9,amnesia [default: all]
    #[arg(long, value_delimiter = ',')]
    levels: Vec<String>,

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

/// The grading of a link, or the reason why the link could not be graded.
type GradeResult = Result<Grading>;

/// Replays each link, and grades it.
pub(crate) fn grade(arguments: &Grade) -> Result<ExitCode> {
    let assignment = Assignment::open(&arguments.lesson, &arguments.levels)?;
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
            let link = submission.link.as_deref().context("there is no link");
            let result = link.and_then(|link| assignment.grade(link));
            (submission, result)
        })
        .collect();
    if arguments.csv {
        print(csv_table(&results)?.trim_end())?;
    } else if arguments.json {
        print_json(&results.iter().map(json_row).collect::<Vec<_>>())?;
    } else if arguments.gradescope {
        let [(_, result)] = &results[..] else {
            bail!("--gradescope grades one submission, so it takes one link");
        };
        print(&gradescope_json(assignment.title(), result)?)?;
    } else {
        print_wrapped(&results.iter().map(format_result).collect::<Vec<_>>().join("\n"))?;
    }
    let all_passed = results.iter().all(|(_, result)| failure_reason(result).is_none());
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
        Ok(grading) => grading.failure.clone(),
        Err(reason) => Some(reason.to_string()),
    }
}

fn result_word(result: &GradeResult) -> &'static str {
    match result {
        Ok(grading) if grading.failure.is_none() => "pass",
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
            lines.extend(grading.criteria.iter().map(|criterion| {
                let status = if criterion.is_met { "met    " } else { "NOT MET" };
                format!("  {status}  {} ({})", criterion.description, criterion.detail)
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
fn gradescope_json(title: &str, result: &GradeResult) -> Result<String> {
    let tests = match result {
        Ok(grading) => {
            let test_json = |criterion: &Criterion| {
                json!({
                    "name": criterion.description,
                    "score": u8::from(criterion.is_met),
                    "max_score": 1,
                    "status": if criterion.is_met { "passed" } else { "failed" },
                    "output": criterion.verdict,
                })
            };
            grading.criteria.iter().map(test_json).collect()
        }
        Err(reason) => vec![json!({
            "name": "The link", "score": 0, "max_score": 1, "status": "failed", "output": reason.to_string(),
        })],
    };
    let score = result.as_ref().ok().and_then(|grading| grading.score.as_deref());
    let output = [Some(title), score].into_iter().flatten().collect::<Vec<_>>().join("\n");
    let results = json!({ "output": output, "tests": tests });
    Ok(serde_json::to_string_pretty(&results)?)
}
