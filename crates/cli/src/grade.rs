//! `ringside grade`: grades the links that students hand in for a lesson's challenge, or for the puzzles. A challenge is
//! an exercise in which a student must produce a run that meets a list of criteria. The student's link records that run.

use std::fmt::Display;
use std::fs;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use anyhow::{Result, anyhow, bail};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser as _};
use ringside_teaching::homework::{
    self, Archive, Assignment, Class, Criterion, Gradebook, Item, Layout, LinkGrade, PUZZLES,
    Submission, TeacherInput, add_items, archive_among_files, are_class_archives, chosen_levels,
    csv_table, is_archive, is_ignored, looks_like_link,
};
use ringside_teaching::lesson::GradeError;
use serde_json::json;
use walkdir::WalkDir;

use crate::input;
use crate::lesson::open_lesson;
use crate::output::print_json;
use crate::terminal::{coloured, note, print, print_wrapped};

/// The exit status if a link does not meet all criteria.
const EXIT_FAILED: u8 = 1;

#[derive(Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are the command's flags")]
pub(crate) struct Grade {
    /// The name of a built-in lesson, a lesson file, or "puzzles"
    lesson: String,

    /// Links in quotes, class lists, ZIP files, or the files or folders of students; - for stdin
    #[arg(required = true, num_args = 1.., value_name = "LINK")]
    links: Vec<String>,

    /// The puzzles that must be solved, such as 1-9,amnesia [default: all]
    #[arg(long, value_delimiter = ',')]
    levels: Vec<String>,

    /// What one student is; auto guesses it, and marks the rows that are in doubt
    #[arg(long, value_name = "LAYOUT", default_value = "auto", conflicts_with = "gradescope",
        value_parser = PossibleValuesParser::new(Layout::ALL.map(<&str>::from)).try_map(|name| name.parse::<Layout>().map_err(|_| name)))]
    student_per: Layout,

    /// The homework was done in groups, so a platform's numbers fill `group`, and not `id`
    #[arg(long, conflicts_with = "gradescope")]
    groups: bool,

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

/// Replays each link, and grades it.
pub(crate) fn grade(arguments: &Grade) -> Result<ExitCode> {
    if arguments.gradescope {
        return grade_for_gradescope(arguments);
    }
    let mut gradebook = Gradebook::new(open_assignment(arguments)?);
    let mut items = Vec::new();
    let repeated = add_items(&mut items, read_arguments(arguments)?);
    let input = TeacherInput { is_group_work: arguments.groups, ..arguments.student_per.into() };
    let class = Class::read(&items, &input)?;
    for text in repeated.iter().chain(&class.notes) {
        note(text);
    }
    if class.is_from_moodle && !arguments.groups {
        note(
            "Moodle's numbers are read as those of students, and fill `id`; for group work, add --groups",
        );
    }
    if class.submissions.iter().any(|submission| submission.doubt.is_some()) {
        note(
            "some rows are in doubt; say what one student is with --student-per file, folder or row",
        );
    }
    if class.submissions.is_empty() {
        bail!("there are no links to grade: give them as arguments or in a file");
    }
    let grades: Vec<_> = class
        .submissions
        .iter()
        .map(|submission| grade_student(&mut gradebook, submission))
        .collect();
    if arguments.csv {
        print(csv_table(&grades).trim_end())?;
    } else if arguments.json {
        print_json(&grades.iter().map(json_row).collect::<Vec<_>>())?;
    } else {
        print_wrapped(&grades.iter().map(format_result).collect::<Vec<_>>().join("\n"))?;
    }
    Ok(exit_code(grades.iter().all(|grade| grade.failure().is_none())))
}

fn open_assignment(Grade { lesson: name, levels, .. }: &Grade) -> Result<Assignment> {
    if name == PUZZLES && !Path::new(name).is_file() {
        return chosen_levels(levels)
            .map(Assignment::Puzzles)
            .map_err(|error| anyhow!("--levels: {error}"));
    }
    if !levels.is_empty() {
        bail!("--levels applies only to `ringside grade puzzles`");
    }
    let lesson = open_lesson(name)?;
    if lesson.challenge.is_none() {
        bail!("{name}: {}", GradeError::NoChallenge);
    }
    Ok(Assignment::Challenge(Arc::new(lesson)))
}

fn read_arguments(arguments: &Grade) -> Result<Vec<Item>> {
    let are_all_archives = are_class_archives(arguments.links.iter());
    let read = |argument: &String| {
        let path = Path::new(argument);
        if input::is_standard_stream(path) {
            Ok(Item::pasted(&input::name(path), &input::read_bytes(path)?))
        } else if !arguments.gradescope && is_archive(path) && path.is_file() {
            Ok(match read_archive(path) {
                Ok(folder) if are_all_archives => folder,
                Ok(folder) => archive_among_files(path, folder),
                Err(reason) => Item::unreadable(path, &reason.to_string()),
            })
        } else if path.exists() {
            read_path(path, 0)
        } else if looks_like_link(argument) || path.extension().is_none() {
            Ok(Item::link(argument))
        } else if arguments.gradescope {
            read_path(path, 0)
        } else {
            Ok(Item::file(path, &input::read_bytes(path)?))
        }
    };
    arguments.links.iter().map(read).collect()
}

fn read_archive(path: &Path) -> Result<Item> {
    let bytes = fs::read(path).map_err(|error| anyhow!(input::reason(&error)))?;
    let files = Archive::open(&path.file_name().unwrap_or_default().to_string_lossy(), bytes)?;
    Ok(Item::tree(files.collect::<Result<_, _>>()?).remove(0))
}

/// Reads a file, or a folder with everything below it.
fn read_path(path: &Path, depth: usize) -> Result<Item> {
    if !path.is_dir() {
        return Ok(match fs::read(path) {
            Ok(bytes) => Item::file(path, &bytes),
            Err(error) => Item::unreadable(path, &input::reason(&error)),
        });
    }
    let mut items = Vec::new();
    let walk = WalkDir::new(path).min_depth(1).max_depth(1).sort_by_file_name();
    for entry in walk.into_iter().filter_entry(|entry| !is_ignored(Path::new(entry.file_name()))) {
        let path = entry?.into_path();
        // A student's symbolic link could lead back to the folder of the class.
        if depth == 0 || !(path.is_symlink() && path.is_dir()) {
            items.push(read_path(&path, depth + 1)?);
        }
    }
    Ok(Item::folder(path, items))
}

fn exit_code(has_passed: bool) -> ExitCode {
    if has_passed { ExitCode::SUCCESS } else { ExitCode::from(EXIT_FAILED) }
}

/// Grades one student. Gradescope shows the student only the results, so they are written after an error too.
fn grade_for_gradescope(arguments: &Grade) -> Result<ExitCode> {
    let graded = open_assignment(arguments).and_then(|assignment| {
        let title = assignment.title().to_owned();
        let submission = Submission::of_items(&read_arguments(arguments)?);
        Ok((title, grade_student(&mut Gradebook::new(assignment), &submission)))
    });
    match graded {
        Ok((title, grade)) => {
            print(&gradescope_json(&title, grade.result.as_ref())?)?;
            Ok(exit_code(grade.failure().is_none()))
        }
        Err(error) => {
            let title = "The autograder could not run. Tell your teacher.";
            print(&gradescope_json(title, Err(&error))?)?;
            Err(error)
        }
    }
}

fn grade_student(gradebook: &mut Gradebook, submission: &Submission) -> homework::Grade {
    let grade = gradebook.grade(submission);
    if grade.graded_count > 1 {
        let name = if submission.name.is_empty() { "the submission" } else { &submission.name };
        note(&format!(
            "{name} has {} different links, and the best one counts",
            grade.graded_count
        ));
    }
    if grade.awaits_layout {
        note(&format!(
            "{} may be several students with different results, and gets no points without --student-per",
            submission.name
        ));
    }
    grade
}

fn format_result(grade: &homework::Grade) -> String {
    let mut lines = vec![format!(
        "{}: {}",
        grade.submission.name,
        coloured(grade.word(), grade.failure().is_none())
    )];
    match &grade.result {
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
    let other_name = grade.signed().filter(|name| *name != grade.submission.name);
    lines.extend(other_name.map(|name| format!("  signed: {name}")));
    lines.extend(grade.describe_unread().map(|files| format!("  {files}")));
    lines.extend(grade.submission.doubt.iter().map(|doubt| format!("  doubt: {doubt}")));
    lines.join("\n")
}

fn json_row(grade: &homework::Grade) -> serde_json::Value {
    let Submission { name, doubt, id, group, email, .. } = &grade.submission;
    json!({
        "name": name, "result": grade.word(), "reason": grade.failure(), "score": grade.score(), "doubt": doubt,
        "id": id, "group": group, "email": email, "points": grade.points(), "link": grade.tidy_link(), "signed": grade.signed(),
    })
}

/// Returns the `results.json` that Gradescope, a grading service, expects from an autograder. It has one test for each
/// criterion.
fn gradescope_json(title: &str, result: Result<&LinkGrade, impl Display>) -> Result<String> {
    let tests = match &result {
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
            "name": "The link", "score": 0, "max_score": 1, "status": "failed", "output": format!("{reason:#}"),
        })],
    };
    let grading = result.ok();
    // Without a total, Gradescope would add up the goals that a failed challenge has met.
    let counted = grading.filter(|grading| grading.points > 0);
    let total = counted
        .map_or(0, |grading| grading.criteria.iter().filter(|criterion| criterion.is_met).count());
    let score = grading.and_then(|grading| grading.score.as_deref());
    let output = [Some(title), score].into_iter().flatten().collect::<Vec<_>>().join("\n");
    let results = json!({ "score": total, "output": output, "tests": tests });
    Ok(serde_json::to_string_pretty(&results)?)
}
