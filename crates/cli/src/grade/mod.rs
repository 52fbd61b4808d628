//! `ringside grade`: grades the links that students hand in for a lesson's challenge.

mod class_list;

use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use clap::Args;
use ringside_lab::format::moment;
use ringside_teaching::lesson;
use ringside_teaching::lesson::{Grading, Lesson};
use serde_json::json;

use crate::input;
use crate::lesson::open;
use crate::output::{print_json, spreadsheet_text};
use crate::problem::Problem;
use crate::terminal::{coloured, print, print_wrapped};

/// The exit status if a link does not meet all criteria.
const FAILED: u8 = 1;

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
struct Work {
    /// The student's name. If it is unknown, the file name or a running number is used.
    name: String,
    link: Option<String>,
}

/// The grading of a link, or the reason why the link could not be graded.
type Graded = Result<Grading, String>;

/// Replays the run of each link, and grades it by the criteria of the lesson's challenge.
pub(crate) fn grade(arguments: &Grade) -> Result<ExitCode, Problem> {
    let lesson = Arc::new(open(&arguments.lesson)?);
    if lesson.challenge.is_none() {
        return Err(format!("{}: {}", arguments.lesson, lesson::GradeError::NoChallenge));
    }
    let mut works = Vec::new();
    for link in &arguments.links {
        collect(link, &mut works)?;
    }
    if works.is_empty() {
        return Err("there are no links to grade: give them as arguments or in a file".to_owned());
    }
    let graded: Vec<(Work, Graded)> = works
        .into_iter()
        .map(|work| {
            let graded = match &work.link {
                Some(link) => lesson::grade(&lesson, link).map_err(|refused| refused.to_string()),
                None => Err("there is no link".to_owned()),
            };
            (work, graded)
        })
        .collect();
    let passed = |graded: &Graded| graded.as_ref().is_ok_and(Grading::passed);
    if arguments.csv {
        print(table(&graded)?.trim_end())?;
    } else if arguments.json {
        print_json(&graded.iter().map(row).collect::<Vec<_>>())?;
    } else if arguments.gradescope {
        let [(_, graded)] = &graded[..] else {
            return Err("--gradescope grades one submission, so it takes one link".to_owned());
        };
        print(&gradescope(&lesson, graded)?)?;
    } else {
        print_wrapped(&graded.iter().map(text).collect::<Vec<_>>().join("\n"))?;
    }
    let all = graded.iter().all(|(_, result)| passed(result));
    Ok(if all { ExitCode::SUCCESS } else { ExitCode::from(FAILED) })
}

/// Adds the submissions of one command-line argument, which is either a link or a file of links.
fn collect(argument: &str, works: &mut Vec<Work>) -> Result<(), Problem> {
    let path = Path::new(argument);
    let number = |works: &[Work]| (works.len() + 1).to_string();
    let may_be_file = path.extension().is_some()
        && !argument.contains('#')
        && class_list::likeness(argument) == 0;
    if !input::is_standard(path) && !path.exists() && !may_be_file {
        works.push(Work { name: number(works), link: Some(argument.to_owned()) });
        return Ok(());
    }
    let entries = class_list::read(&input::read_whole(path)?);
    let is_of_one = entries.len() == 1 && !input::is_standard(path);
    let file =
        path.file_stem().filter(|_| is_of_one).map(|stem| stem.to_string_lossy().into_owned());
    for class_list::StudentEntry { name, link } in entries {
        let name = Some(name).filter(|name| !name.is_empty()).or_else(|| file.clone());
        works.push(Work { name: name.unwrap_or_else(|| number(works)), link });
    }
    Ok(())
}

/// Returns the reason why a link does not pass, or `None` if the link passes.
fn reason(graded: &Graded) -> Option<String> {
    match graded {
        Ok(grading) => grading.first_failure().map(|criterion| {
            format!("{}: not met at {}", criterion.description, moment(criterion.at))
        }),
        Err(refused) => Some(refused.clone()),
    }
}

fn verdict(graded: &Graded) -> &'static str {
    match graded {
        Ok(grading) if grading.passed() => "pass",
        Ok(_) => "fail",
        Err(_) => "refused",
    }
}

fn text((work, graded): &(Work, Graded)) -> String {
    let mut lines =
        vec![format!("{}: {}", work.name, coloured(verdict(graded), reason(graded).is_none()))];
    match graded {
        Ok(grading) => {
            lines.extend(grading.verdicts.iter().map(|criterion| {
                let sign = if criterion.met { "met    " } else { "NOT MET" };
                format!("  {sign}  {} ({})", criterion.description, moment(criterion.at))
            }));
            lines.extend(grading.score.iter().map(|score| format!("           {score}")));
        }
        Err(refused) => lines.push(format!("  {refused}")),
    }
    lines.join("\n")
}

fn row((work, graded): &(Work, Graded)) -> serde_json::Value {
    let score = graded.as_ref().ok().and_then(|grading| grading.score.as_ref());
    json!({ "name": work.name, "result": verdict(graded), "reason": reason(graded), "score": score })
}

fn table(graded: &[(Work, Graded)]) -> Result<String, Problem> {
    let mut writer = csv::Writer::from_writer(Vec::new());
    let mut write = |row: [&str; 4]| {
        writer.write_record(row.map(spreadsheet_text)).map_err(|error| error.to_string())
    };
    write(["name", "result", "reason", "score"])?;
    for (work, graded) in graded {
        let score =
            graded.as_ref().ok().and_then(|grading| grading.score.clone()).unwrap_or_default();
        write([&work.name, verdict(graded), &reason(graded).unwrap_or_default(), &score])?;
    }
    let bytes = writer.into_inner().map_err(|error| error.to_string())?;
    String::from_utf8(bytes).map_err(|error| error.to_string())
}

/// Returns the content of Gradescope's results.json: one test for each criterion.
fn gradescope(lesson: &Lesson, graded: &Graded) -> Result<String, Problem> {
    let tests = match graded {
        Ok(grading) => {
            let test = |criterion: &lesson::CriterionVerdict| {
                json!({
                    "name": criterion.description,
                    "score": u8::from(criterion.met),
                    "max_score": 1,
                    "status": if criterion.met { "passed" } else { "failed" },
                    "output": format!("{} at {}", if criterion.met { "met" } else { "not met" }, moment(criterion.at)),
                })
            };
            grading.verdicts.iter().map(test).collect()
        }
        Err(refused) => vec![json!({
            "name": "The link", "score": 0, "max_score": 1, "status": "failed", "output": refused,
        })],
    };
    let score = graded.as_ref().ok().and_then(|grading| grading.score.as_deref());
    let output = [Some(lesson.text.get("title")), score]
        .into_iter()
        .flatten()
        .collect::<Vec<_>>()
        .join("\n");
    let results = json!({ "output": output, "tests": tests });
    serde_json::to_string_pretty(&results).map_err(|error| error.to_string())
}
