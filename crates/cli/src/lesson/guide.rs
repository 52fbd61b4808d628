//! The teacher's guide to a lesson, as Markdown. Every statement about a run is computed from that run.

use ringside_lab::format::{count, moment, setting_changes};
use ringside_lab::{BuiltIn, Command, Instant, Scenario};
use ringside_planning::report;
use ringside_teaching::lesson;
use ringside_teaching::lesson::{Lesson, LessonRun, Question};

use super::open;
use super::roles::roles;
use crate::problem::Problem;

/// A question with the index of its correct choice, and the time at which the run shows that answer.
pub(super) struct Answered<'a> {
    pub(super) question: &'a Question,
    pub(super) right: usize,
    pub(super) at: Instant,
}

/// Returns the Markdown page that lists how Ringside differs from a production store.
pub(super) fn simplified() -> Result<String, Problem> {
    let rows = lesson::simplified().map_err(|error| error.to_string())?;
    let rows = rows.iter().map(|row| format!("| {} | {} | {} |", row.about, row.here, row.there));
    let head = [
        "# What is simplified here",
        "",
        "Ringside runs a complete store, and simulates the world around it. This table shows how it \
         differs from a production store.",
        "",
        "| | in Ringside | in production |",
        "|---|---|---|",
    ];
    Ok(head.map(str::to_owned).into_iter().chain(rows).collect::<Vec<_>>().join("\n") + "\n")
}

/// Returns the teacher's guide to a lesson, as Markdown.
pub(super) fn guide(lesson: &Lesson) -> Result<String, Problem> {
    let text = &lesson.text;
    let mut lines = vec![
        format!("# {}", markdown_text(text.get("title"))),
        String::new(),
        markdown_text(text.get("goal")),
        String::new(),
        format!(
            "{}, {}. {}",
            count(lesson.minutes, "minute"),
            count(lesson.questions() as u64, "question"),
            way_in(&lesson.name)
        ),
    ];
    if !lesson.after.is_empty() {
        let before = lesson.after.iter().map(|name| {
            let title = open(name).map(|before| markdown_text(before.text.get("title")));
            title.map(|title| format!("[{title}]({name}.md)"))
        });
        let before: Vec<String> = before.collect::<Result<_, _>>()?;
        lines.extend([String::new(), format!("It builds on {}.", before.join(" and "))]);
    }
    section(
        &mut lines,
        "Notes",
        text.list("note").map(|note| format!("- {}", markdown_text(note))),
    );
    let mut questions = Vec::new();
    for run in &lesson.runs {
        for answered in answers(lesson, run)? {
            questions.extend(question(lesson, &answered));
        }
    }
    section(&mut lines, "Questions", questions.into_iter());
    section(
        &mut lines,
        "To remember",
        text.list("rule").map(|rule| format!("- {}", markdown_text(rule))),
    );
    lines.extend(acted(lesson)?);
    lines.extend(challenge(lesson)?);
    let simplified =
        "[What is simplified](simplified.md) lists how this store differs from a production store.";
    lines.extend([String::new(), simplified.to_owned()]);
    Ok(lines.join("\n") + "\n")
}

/// Escapes a lesson's text for Markdown. A `>` between spaces, as in `R + W > N`, needs no escape.
fn markdown_text(text: &str) -> String {
    report::markdown_text(text).replace(r" \> ", " > ")
}

/// Explains how to open a lesson. The app can open built-in lessons by name, and other lessons from a file.
fn way_in(name: &str) -> String {
    if lesson::LESSONS.contains(&name) {
        format!("In the app, open it from Runs, or append `#?lesson={name}` to the app's address.")
    } else {
        "To open it, drag its file onto the app.".to_owned()
    }
}

fn section(lines: &mut Vec<String>, title: &str, content: impl Iterator<Item = String>) {
    lines.extend([String::new(), format!("## {title}"), String::new()]);
    lines.extend(content);
}

/// Finds the correct answer to each question of a run by simulating the run.
pub(super) fn answers<'a>(
    lesson: &Lesson,
    run: &'a LessonRun,
) -> Result<Vec<Answered<'a>>, Problem> {
    let problem = |error: ringside_lab::ScenarioError| format!("{}: {error}", lesson.name);
    let scenario = run.scenario(&lesson.text).map_err(problem)?;
    let timed_story = scenario.time_story().map_err(problem)?.ok_or("the run has no story")?;
    let answer = |question: &'a Question| {
        let answer = question.ask(scenario.clone(), &timed_story).map_err(problem)?.answer();
        let none = || {
            format!(
                "{}: the run does not make exactly one choice of {} correct",
                lesson.name, question.id
            )
        };
        let right = answer.correct_index().ok_or_else(none)?;
        Ok(Answered { question, right, at: answer.findings[right].at })
    };
    run.questions.iter().map(answer).collect()
}

fn question(lesson: &Lesson, answered: &Answered) -> Vec<String> {
    let (text, question) = (&lesson.text, answered.question);
    let mut lines = vec![format!("**{}**", markdown_text(text.get(&question.id))), String::new()];
    for (index, choice) in question.choices.iter().enumerate() {
        let why = markdown_text(text.get(&format!("{}.why", choice.id)));
        let said = markdown_text(text.get(&choice.id));
        let other = choice.refuted_by.as_deref().and_then(title_of);
        let other = other
            .map(|title| format!(" The run \u{201c}{title}\u{201d} disproves it."))
            .unwrap_or_default();
        lines.push(if index == answered.right {
            format!(
                "- \u{201c}{said}\u{201d} is correct: the run shows it at {}. {why}",
                moment(answered.at)
            )
        } else {
            format!("- \u{201c}{said}\u{201d} is wrong. {why}{other}")
        });
    }
    lines.push(String::new());
    lines
}

fn title_of(name: &str) -> Option<String> {
    Some(BuiltIn::find(name)?.scenario().ok()?.title)
}

/// Returns the section "Acting it out", with role cards for the lesson's first run. It is empty if there are no cards.
fn acted(lesson: &Lesson) -> Result<Vec<String>, Problem> {
    let Some(run) = lesson.runs.first() else { return Ok(Vec::new()) };
    let problem = |error: ringside_lab::ScenarioError| format!("{}: {error}", lesson.name);
    let scenario = run.scenario(&lesson.text).map_err(problem)?;
    let cards = roles(&scenario).map_err(problem)?;
    if cards.is_empty() {
        return Ok(Vec::new());
    }
    let mut lines = vec![
        String::new(),
        "## Acting it out".to_owned(),
        String::new(),
        format!(
            "Give each card to one student. A message is a slip of paper that someone carries \
             across the room. Afterwards, show the same run on the projector: {}.",
            described(&scenario)
        ),
    ];
    for card in cards {
        lines.extend([String::new(), format!("### {}", markdown_text(&card.name)), String::new()]);
        lines.extend(
            (1..)
                .zip(&card.lines)
                .map(|(number, line)| format!("{number}. {}", markdown_text(line))),
        );
    }
    Ok(lines)
}

fn challenge(lesson: &Lesson) -> Result<Vec<String>, Problem> {
    let text = &lesson.text;
    let Some(challenge) = &lesson.challenge else { return Ok(Vec::new()) };
    let scenario = challenge.scenario().map_err(|error| format!("{}: {error}", lesson.name))?;
    let mut lines = vec![
        String::new(),
        "## Challenge".to_owned(),
        String::new(),
        markdown_text(text.get("challenge")),
    ];
    lines.push(String::new());
    lines.extend(
        challenge.goals.iter().map(|goal| format!("- {}", markdown_text(text.get(&goal.id)))),
    );
    lines.extend([
        String::new(),
        format!("It uses the run {}. One solution:", described(&scenario)),
        String::new(),
    ]);
    let solution = challenge.solution.iter();
    lines.extend(solution.map(|event| {
        format!("- at {}: {}", event.at, markdown_text(&order(&event.command, &scenario)))
    }));
    lines.extend([
        String::new(),
        format!("`ringside grade {} LINK...` grades the links that students hand in.", lesson.name),
    ]);
    Ok(lines)
}

/// Describes a command of the challenge's solution. For a change of settings, it names only the settings that differ
/// from the scenario.
fn order(command: &Command, scenario: &Scenario) -> String {
    let settings = match command {
        Command::Settings(settings) => settings,
        Command::Clock(clock) if clock.skew.0 == 0 && clock.drift_ppm == 0 => {
            return format!("correct the wall clock of {}", clock.node);
        }
        _ => return command.describe(),
    };
    let change = |(path, value): (String, String)| {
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
    let changes = setting_changes(&scenario.store, settings).into_iter().map(change);
    format!("under \u{201c}Mechanisms\u{201d}, set {}", changes.collect::<Vec<_>>().join("; "))
}

fn described(scenario: &Scenario) -> String {
    format!("\u{201c}{}\u{201d} with seed {}", markdown_text(&scenario.title), scenario.seed)
}
