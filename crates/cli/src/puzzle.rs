//! `ringside run` for a puzzle: prints its shortest solution, or says that there is none.

use std::process::ExitCode;

use anyhow::{Context as _, Result};
use ringside_lab::Lab;
use ringside_lab::format::count;
use ringside_lab::model_checking::{Limits, ModelCheckResult, Replay, Scope, Solvability, Solver};
use ringside_teaching::example::{TypedPuzzle, text_only_scenario};
use serde::Serialize;
use serde_json::json;

use crate::arguments::RunArguments;
use crate::model_checking::scope_lines;
use crate::output::{explain_link, print_json};
use crate::terminal::{print, print_wrapped, warn};

/// The verdict on a puzzle, as the JSON has it.
#[derive(Default, Serialize)]
struct Summary {
    /// Whether the wanted answers can happen, or `None` if that is not decided.
    possible: Option<bool>,
    /// The number of moves in a shortest solution.
    moves: Option<usize>,
    /// A sentence for each of these moves.
    solution: Vec<String>,
    /// The number of states that were checked.
    states: u32,
    /// The scope within which the puzzle is impossible.
    #[serde(skip_serializing_if = "Option::is_none")]
    scope: Option<Scope>,
    /// Why the puzzle is not decided.
    #[serde(skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
}

/// Solves the puzzle `text`, which came from the input `name`.
pub(crate) fn run_puzzle(name: &str, text: &str, arguments: &RunArguments) -> Result<ExitCode> {
    arguments.refuse_run_options("a puzzle")?;
    let typed = TypedPuzzle::parse(text).with_context(|| name.to_owned())?;
    for warning in &typed.warnings {
        warn(&format!("{name}: {}", warning.message()));
    }
    if arguments.link {
        let link = Lab::open(text_only_scenario(text, &typed.title))?.link();
        print(&format!("#{link}?puzzle=own"))?;
        explain_link();
        return Ok(ExitCode::SUCCESS);
    }
    typed.puzzle.start().scenario().names.use_in_texts();
    let summary = solve(&typed);
    if arguments.json {
        print_json(&json!({ "title": typed.title, "puzzle": summary }))?;
    } else {
        print_wrapped(&lines(&format!("{}\n{}", typed.title, typed.summary), &summary).join("\n"))?;
    }
    Ok(ExitCode::SUCCESS)
}

fn solve(typed: &TypedPuzzle) -> Summary {
    let mut solver = Solver::new(Replay::new(&typed.puzzle), Limits::default());
    let verdict = loop {
        if let Some(verdict) = solver.advance(u32::MAX) {
            break verdict;
        }
    };
    let summary = Summary { states: solver.state_count(), ..Summary::default() };
    match verdict {
        Solvability::Possible(won) => Summary {
            possible: Some(true),
            moves: Some(won.moves().len()),
            solution: won.steps.into_iter().map(|(_, sentence)| sentence).collect(),
            ..summary
        },
        Solvability::Impossible(_) => Summary {
            possible: Some(false),
            scope: Some(Scope::of_puzzle(&typed.puzzle)),
            ..summary
        },
        Solvability::Undecided(reason) => Summary { reason: Some(reason), ..summary },
    }
}

fn lines(title: &str, summary: &Summary) -> Vec<String> {
    let mut lines = vec![title.to_owned(), String::new()];
    if let Some(moves) = summary.moves {
        lines.push(format!(
            "Possible. The shortest solution takes {}:",
            count(moves as u64, "move")
        ));
        let numbered = summary.solution.iter().zip(1..);
        lines.extend(
            numbered.map(|(sentence, number): (_, u32)| format!("{number:>4}. {sentence}")),
        );
    }
    if let Some(scope) = &summary.scope {
        let never =
            ModelCheckResult::Never { state_count: summary.states, scope: Box::new(scope.clone()) };
        lines.push(format!("Impossible. {} This holds only within this scope:", never.describe()));
        lines.extend(scope_lines(scope, |_| true));
    }
    lines.extend(summary.reason.clone());
    lines
}
