//! The teacher's guide to a lesson, as Markdown.
//!
//! A lesson plays one or more runs, and asks multiple-choice questions about them. It may end with a challenge, an
//! exercise whose solution a student hands in as a link. The guide finds the correct answers by simulating the runs.
//!
//! The lesson's wording is in `lesson.text`, under keys such as `title` or the ID of a question.

use anyhow::{Context as _, Result};
use ringside_lab::format::{count, setting_changes};
use ringside_lab::{BuiltIn, Command, Scenario, Settings};
use ringside_planning::report;
use ringside_teaching::lesson;
use ringside_teaching::lesson::{Lesson, LessonRun, Question};

use super::answer_sheet::answer_sheet;
use super::open_lesson;

/// The address of the app of `cargo xtask serve`. In the manual of a site, such links lead to that site.
const APP: &str = "http://127.0.0.1:8080/";

/// A question with the index of its correct choice.
pub(super) struct AnsweredQuestion<'a> {
    pub(super) question: &'a Question,
    pub(super) correct_index: usize,
}

/// Returns the Markdown page that lists how Ringside differs from a production store.
pub(super) fn simplifications_page() -> Result<String> {
    let rows = lesson::simplified()?;
    let rows = rows
        .iter()
        .map(|row| format!("| {} | {} | {} |", row.subject, row.in_ringside, row.in_production));
    let header_lines = [
        "# What is simplified here",
        "",
        "Ringside runs a complete store, and simulates the world around it. This table shows how it \
         differs from a production store.",
        "",
        "| | in Ringside | in production |",
        "|---|---|---|",
    ];
    Ok(header_lines.map(str::to_owned).into_iter().chain(rows).collect::<Vec<_>>().join("\n")
        + "\n")
}

/// Returns the teacher's guide to a lesson, as Markdown.
pub(super) fn guide(lesson: &Lesson) -> Result<String> {
    if let Some((challenge, diagnosis)) = lesson.incident() {
        return answer_sheet(lesson, challenge, diagnosis);
    }
    let text = &lesson.text;
    let mut lines = vec![
        format!("# {}", escape_markdown(text.get("title"))),
        String::new(),
        escape_markdown(text.get("goal")),
        String::new(),
        format!(
            "{}, {}. {}",
            count(lesson.minutes, "minute"),
            count(lesson.question_count() as u64, "question"),
            how_to_open(&lesson.name)
        ),
    ];
    if !lesson.prerequisites.is_empty() {
        let prerequisites = lesson.prerequisites.iter().map(|name| {
            let title = open_lesson(name)
                .map(|prerequisite| escape_markdown(prerequisite.text.get("title")));
            title.map(|title| format!("[{title}]({name}.md)"))
        });
        let prerequisites: Vec<String> = prerequisites.collect::<Result<_>>()?;
        lines.extend([String::new(), format!("It builds on {}.", prerequisites.join(" and "))]);
    }
    push_section(
        &mut lines,
        "Notes",
        text.list("note").map(|note| format!("- {}", link_manual(&escape_markdown(note)))),
    );
    let mut question_section = Vec::new();
    for run in &lesson.runs {
        if !run.example.is_empty() && !run.questions.is_empty() {
            question_section.extend(["The typed example:".to_owned(), String::new()]);
            let example_lines = run.example.iter().flat_map(|entry| entry.lines());
            // The fence must be longer than any row of backticks in the example.
            let fence = "`".repeat(3 + run.example.concat().matches('`').count());
            question_section.push(format!("{fence}ringside"));
            question_section.extend(example_lines.map(str::to_owned));
            question_section.extend([fence, String::new()]);
        }
        for answered in find_correct_answers(lesson, run)? {
            question_section.extend(question_lines(lesson, &answered));
        }
    }
    push_section(&mut lines, "Questions", question_section.into_iter());
    push_section(
        &mut lines,
        "To remember",
        text.list("rule").map(|rule| format!("- {}", escape_markdown(rule))),
    );
    if let Some(reading) = text.find("reading") {
        lines.extend([String::new(), format!("Reading: {}", escape_markdown(reading))]);
    }
    if text.find("role.1").is_some() {
        let cards = text.list("role").map(|card| format!("- {}", escape_markdown(card)));
        push_section(&mut lines, "Acting it out", cards);
    }
    lines.extend(challenge_section(lesson)?);
    Ok(lines.join("\n") + "\n")
}

/// Escapes a lesson's text for Markdown. `report::markdown_text` also escapes a `>` between spaces, as in `R + W > N`.
/// That escape is unnecessary, so this function removes it to keep the Markdown readable.
pub(super) fn escape_markdown(text: &str) -> String {
    report::markdown_text(text).replace(r" \> ", " > ")
}

/// Turns the names of the manual's files into links from `docs/teaching`.
fn link_manual(text: &str) -> String {
    let link = |word: &str| {
        word.strip_prefix("docs/").map_or(word.to_owned(), |name| format!("[{word}](../{name})"))
    };
    text.split(' ').map(link).collect::<Vec<_>>().join(" ")
}

/// Explains how to open a lesson. The app can open built-in lessons by name, and other lessons from a file.
pub(super) fn how_to_open(name: &str) -> String {
    if lesson::LESSONS.contains(&name) {
        format!("[Open the lesson]({APP}#?lesson={name}).")
    } else if lesson::INCIDENTS.contains(&name) {
        format!("[Open the incident]({APP}#?lesson={name}).")
    } else {
        "To open it, drag its file onto the app.".to_owned()
    }
}

fn push_section(lines: &mut Vec<String>, title: &str, content: impl Iterator<Item = String>) {
    lines.extend([String::new(), format!("## {title}"), String::new()]);
    lines.extend(content);
}

/// Finds the correct answer to each question about `run`, by simulating the run.
pub(super) fn find_correct_answers<'a>(
    lesson: &Lesson,
    run: &'a LessonRun,
) -> Result<Vec<AnsweredQuestion<'a>>> {
    let error_context = || lesson.name.clone();
    let answer_question = |question: &'a Question| {
        let correct_index =
            run.correct_index(question, &lesson.text).with_context(error_context)?;
        Ok(AnsweredQuestion { question, correct_index })
    };
    run.questions.iter().map(answer_question).collect()
}

fn question_lines(lesson: &Lesson, answered: &AnsweredQuestion) -> Vec<String> {
    let text = &lesson.text;
    let question = answered.question;
    let mut lines = vec![
        format!("**{}**", escape_markdown(text.get(&question.id))),
        String::new(),
        "<details><summary>Answer</summary>\n".to_owned(),
    ];
    for (index, choice) in question.choices.iter().enumerate() {
        let explanation = escape_markdown(text.get(&format!("{}.why", choice.id)));
        let choice_text = escape_markdown(text.get(&choice.id));
        // A wrong choice may name a built-in scenario that disproves it.
        let refuting_run = choice.refuted_by.as_deref().and_then(built_in_link);
        let refutation =
            refuting_run.map_or_default(|link| format!(" Compare with the run {link}."));
        lines.push(if index == answered.correct_index {
            format!("- “{choice_text}” is correct. {explanation}")
        } else {
            format!("- “{choice_text}” is wrong. {explanation}{refutation}")
        });
    }
    lines.push("\n</details>\n".to_owned());
    lines
}

fn built_in_link(name: &str) -> Option<String> {
    let title = BuiltIn::find(name)?.scenario().ok()?.title;
    Some(format!("[{title}]({APP}#?scenario={name})"))
}

fn challenge_section(lesson: &Lesson) -> Result<Vec<String>> {
    let (Some(challenge), Some(task)) = (&lesson.challenge, lesson.homework()) else {
        return Ok(Vec::new());
    };
    let mut lines = vec![
        String::new(),
        format!("## Challenge{}", if challenge.is_warm_up { ": a warm-up" } else { "" }),
        String::new(),
        format!("{} [Open it]({APP}{}).", escape_markdown(&task.description), task.fragment),
        String::new(),
    ];
    lines.extend(task.goals.iter().map(|goal| format!("- {}", escape_markdown(goal))));
    if lesson.homework_puzzle().is_some() {
        lines.push(format!(
            "This puzzle replaces [a challenge]({APP}#?lesson={}) that takes quick clicks. A solution of either passes.",
            lesson::challenge_parameter_value(&lesson.name)
        ));
    }
    lines.extend([String::new(), "<details><summary>Solution</summary>\n".to_owned()]);
    if let Some(level) = lesson.homework_puzzle() {
        lines.extend(
            level.puzzle().and_then(|puzzle| puzzle.texts.idea).as_deref().map(escape_markdown),
        );
        lines.push("In the puzzle, **Hint** leads through a solution.".to_owned());
    } else {
        let scenario = challenge.scenario().with_context(|| lesson.name.clone())?;
        lines.extend([
            format!("Run: {}. One solution:", describe_scenario(&scenario)),
            String::new(),
        ]);
        lines.extend(challenge.solution.iter().map(|scheduled| {
            let command = describe_command(&scheduled.command, &scenario.store, "Mechanisms");
            format!("- at {}: {}", scheduled.at, escape_markdown(&command))
        }));
    }
    if !task.hints.is_empty() {
        lines.extend([String::new(), format!("Hints: {}", escape_markdown(&task.hints.join(" ")))]);
    }
    lines.push("\n</details>".to_owned());
    if let (Some(figure), Some(_), None) =
        (challenge.score, challenge.best, lesson.homework_puzzle())
    {
        let score =
            format!("Score: {}. Best known: {}.", figure.describe(), figure.format(challenge.best));
        lines.extend([String::new(), score]);
    }
    lines.extend([
        String::new(),
        format!("[Grade the students' links]({APP}#?teach=grade) in the app, or with `ringside grade {} LINK...`.", lesson.name),
    ]);
    Ok(lines)
}

/// Describes a command of the challenge's solution. A `Command::Settings` holds all of the store's settings, so its
/// description names only the settings that differ from those `before` it, and the `panel` that has them.
pub(super) fn describe_command(command: &Command, before: &Settings, panel: &str) -> String {
    let settings = match command {
        Command::Settings(settings) => settings,
        Command::Clock(clock) if clock.skew.0 == 0 && clock.drift_ppm == 0 => {
            return format!("correct the wall clock of {}", clock.node);
        }
        _ => return command.describe(),
    };
    // Turns a setting's path and value into words. For example, `gossip.on` with `true` becomes "gossip: on", and
    // `quorum.sloppy` with `false` becomes "quorum: not sloppy".
    let describe_change = |(path, value): (String, String)| {
        let path = path.replace('_', " ");
        let (group, name) = path.rsplit_once('.').unwrap_or(("", &path));
        match (name, value.as_str()) {
            ("on", "true") => format!("{group}: on"),
            ("on", "false") => format!("{group}: off"),
            (_, "true") => format!("{group}: {name}"),
            (_, "false") => format!("{group}: not {name}"),
            _ => format!("{}: {value}", path.replace('.', ", ")),
        }
    };
    let changes = setting_changes(before, settings).into_iter().map(describe_change);
    format!("under “{panel}”, set {}", changes.collect::<Vec<_>>().join("; "))
}

fn describe_scenario(scenario: &Scenario) -> String {
    format!("“{}” with seed {}", escape_markdown(&scenario.title), scenario.seed)
}
