//! `ringside grade`: grades the links that students hand in for a lesson's challenge, or for the puzzles. A challenge is
//! an exercise in which a student must produce a run that meets a list of criteria. The student's link records that run.

mod class_list;
mod files;
mod grading;
mod html;
mod links;
mod names;
mod platforms;
mod submissions;

use std::process::ExitCode;

use anyhow::{Result, anyhow, bail};
use clap::Args;
use serde_json::json;

use crate::output::{print_json, spreadsheet_text};
use crate::terminal::{coloured, note, print, print_wrapped};
use grading::{Assignment, Criterion, Grading};
use submissions::Submission;

/// The exit status if a link does not meet all criteria.
const EXIT_FAILED: u8 = 1;

#[derive(Args, Debug)]
pub(crate) struct Grade {
    /// The name of a built-in lesson, a lesson file, or "puzzles"
    lesson: String,

    /// Links in quotes, class lists, or the files or folders that students handed in; - for stdin
    #[arg(required = true, num_args = 1.., value_name = "LINK")]
    links: Vec<String>,

    /// The puzzles that must be solved, such as 1-9,amnesia [default: all]
    #[arg(long, value_delimiter = ',')]
    levels: Vec<String>,

    /// Print a table for a spreadsheet
    #[arg(long)]
    csv: bool,

    /// Print the result of one student in the format of Gradescope's autograder
    #[arg(long, conflicts_with = "csv")]
    gradescope: bool,

    /// Print a JSON array instead of text
    #[arg(long, conflicts_with_all = ["csv", "gradescope"])]
    json: bool,
}

/// The grading of a link, or the reason why the link could not be graded.
type GradeResult = Result<Grading>;

/// Replays each link, and grades it.
pub(crate) fn grade(arguments: &Grade) -> Result<ExitCode> {
    if arguments.gradescope {
        return grade_for_gradescope(arguments);
    }
    let assignment = Assignment::open(&arguments.lesson, &arguments.levels)?;
    let submissions = submissions::of_class(&arguments.links)?;
    if submissions.is_empty() {
        bail!("there are no links to grade: give them as arguments or in a file");
    }
    let results: Vec<(Submission, GradeResult)> = submissions
        .into_iter()
        .map(|submission| {
            let result = best_result(&assignment, &submission);
            (submission, result)
        })
        .collect();
    if arguments.csv {
        print(csv_table(&results)?.trim_end())?;
    } else if arguments.json {
        print_json(&results.iter().map(json_row).collect::<Vec<_>>())?;
    } else {
        print_wrapped(&results.iter().map(format_result).collect::<Vec<_>>().join("\n"))?;
    }
    Ok(exit_code(results.iter().all(|(_, result)| failure_reason(result).is_none())))
}

fn exit_code(has_passed: bool) -> ExitCode {
    if has_passed { ExitCode::SUCCESS } else { ExitCode::from(EXIT_FAILED) }
}

/// Grades one student. Gradescope shows her only the results, so they are written after an error too.
fn grade_for_gradescope(arguments: &Grade) -> Result<ExitCode> {
    let graded = Assignment::open(&arguments.lesson, &arguments.levels).and_then(|assignment| {
        let result = best_result(&assignment, &submissions::of_one_student(&arguments.links)?);
        Ok((assignment, result))
    });
    match graded {
        Ok((assignment, result)) => {
            print(&gradescope_json(assignment.title(), &result)?)?;
            Ok(exit_code(failure_reason(&result).is_none()))
        }
        Err(error) => {
            let title = "The autograder could not run. Tell your teacher.";
            print(&gradescope_json(title, &Err(anyhow!("{error:#}")))?)?;
            Err(error)
        }
    }
}

/// Grades a student's links, and returns the best result. Of equal results, the last counts.
fn best_result(assignment: &Assignment, submission: &Submission) -> GradeResult {
    let results: Vec<GradeResult> =
        submission.links.iter().map(|link| assignment.grade(link)).collect();
    let graded_count = results.iter().flatten().count();
    if graded_count > 1 {
        let name = if submission.name.is_empty() { "the submission" } else { &submission.name };
        note(&format!("{name} has {graded_count} different links, and the best one counts"));
    }
    let best = results.into_iter().max_by(|one, other| match (one, other) {
        (Ok(one), Ok(other)) => one.compare(other),
        _ => one.is_ok().cmp(&other.is_ok()),
    });
    best.unwrap_or_else(|| {
        bail!("{}", submission.file_error.as_deref().unwrap_or("there is no link"))
    })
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
