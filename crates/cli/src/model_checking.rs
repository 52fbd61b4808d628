//! Model checking for `ringside quorum` and `ringside find --orders`.

use std::collections::BTreeMap;

use clap::Args;
use ringside_lab::model_checking::{
    Faults, Inquiry, Limits, ModelCheckResult, ModelSetup, Question, Scope,
};
use serde::Serialize;

use crate::values;

/// The faults that may happen in a run, and the limit of a search.
#[derive(Args, Debug)]
#[command(next_help_heading = "Model checking")]
pub(crate) struct ModelCheckOptions {
    /// The number of messages that may be lost in a run
    #[arg(long, default_value_t = 0, value_name = "N", allow_negative_numbers = true)]
    losses: u8,

    /// The number of messages that may arrive twice
    #[arg(long, default_value_t = 0, value_name = "N", allow_negative_numbers = true)]
    duplicates: u8,

    /// The number of crashes with a restart; when checking for lost writes, a crash may also lose the disk
    #[arg(long, default_value_t = 0, value_name = "N", allow_negative_numbers = true)]
    crashes: u8,

    /// The number of times that all operations in progress may time out
    #[arg(long, default_value_t = 0, value_name = "N", allow_negative_numbers = true)]
    timeouts: u8,

    /// Give up on a question after this many states
    #[arg(long, default_value_t = DEFAULT_MAX_STATES, value_name = "N", value_parser = values::count)]
    #[arg(allow_negative_numbers = true)]
    states: u32,
}

/// The default limit on states. Three replicas with the default settings need fewer.
const DEFAULT_MAX_STATES: u32 = 300_000;

/// An answer, as JSON.
#[derive(Serialize)]
pub(crate) struct ModelCheckSummary {
    /// Whether it can happen, or `None` if that was not decided.
    possible: Option<bool>,
    /// The length of the shortest run. If it was not decided, the length up to which there is none.
    moves: Option<u32>,
    states: Option<u32>,
    link: Option<String>,
    /// The steps of the shortest run, or an explanation of the answer if there is no such run.
    #[serde(rename = "words")]
    descriptions: Vec<String>,
    /// The starting state of the shortest run in sentences, if it is unusual.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    start: Vec<String>,
    /// Whether the run is known to be the shortest.
    #[serde(skip_serializing_if = "Option::is_none")]
    shortest: Option<bool>,
    /// What "never" covers.
    #[serde(skip_serializing_if = "Option::is_none")]
    scope: Option<Scope>,
}

impl ModelCheckOptions {
    pub(crate) const fn faults(&self) -> Faults {
        let Self { losses, duplicates, crashes, timeouts, .. } = *self;
        Faults { losses, duplicates, crashes, timeouts }
    }

    /// Whether `--states` has another value than its default.
    pub(crate) const fn has_limit(&self) -> bool {
        self.states != DEFAULT_MAX_STATES
    }

    pub(crate) fn limits(&self) -> Limits {
        Limits { states: self.states, ..Limits::default() }
    }

    /// Answers all questions, each on a thread of its own.
    pub(crate) fn answers(&self, setting: &ModelSetup) -> Vec<(Question, ModelCheckResult)> {
        let all = self.limits();
        let limits = Limits { megabytes: all.megabytes / 2, ..all };
        std::thread::scope(|scope| {
            let ask = |question| {
                scope.spawn(move || (question, Inquiry::new(setting, question, limits).finish()))
            };
            let answer = |thread: std::thread::ScopedJoinHandle<'_, _>| {
                thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
            };
            Question::ALL.map(ask).into_iter().map(answer).collect()
        })
    }
}

impl From<&ModelCheckResult> for ModelCheckSummary {
    fn from(answer: &ModelCheckResult) -> Self {
        let (moves, states, run) = match answer {
            ModelCheckResult::Never { states, .. } => (None, Some(*states), None),
            ModelCheckResult::Possible { states, moves, run } => {
                (Some(*moves), Some(*states), Some(run))
            }
            ModelCheckResult::Undecided { states, moves } => (Some(*moves), Some(*states), None),
            ModelCheckResult::Unsupported(_) => (None, None, None),
        };
        let steps =
            run.map(|run| run.moves.iter().map(|(_, description)| description.clone()).collect());
        let link = run.map(|run| run.url_fragment());
        let descriptions = steps.unwrap_or_else(|| vec![answer.describe()]);
        let start = run.map(|run| run.start.clone()).unwrap_or_default();
        let shortest = run.map(|run| run.is_shortest);
        let scope = answer.scope().cloned();
        Self {
            possible: answer.is_possible(),
            moves,
            states,
            link,
            descriptions,
            start,
            shortest,
            scope,
        }
    }
}

/// Returns the answers by the identifiers of their questions.
pub(crate) fn summaries(
    answers: &[(Question, ModelCheckResult)],
) -> BTreeMap<&'static str, ModelCheckSummary> {
    answers.iter().map(|(question, answer)| (question.id(), answer.into())).collect()
}

/// Returns a line for each answer, and the scope of each "never". What all scopes share stands once, at the end.
pub(crate) fn lines(answers: &[(Question, ModelCheckResult)]) -> Vec<String> {
    let scopes = || answers.iter().filter_map(|(_, answer)| answer.scope());
    let is_shared = |clause: &String| {
        scopes().all(|scope| scope.sections().iter().any(|(_, clauses)| clauses.contains(clause)))
    };
    let mut lines = Vec::new();
    for (question, answer) in answers {
        let verdict = match answer.is_possible() {
            Some(true) => "Possible. ",
            Some(false) => "Never. ",
            None => "",
        };
        lines.push(format!("{:<48}{verdict}{}", question.describe(), answer.describe()));
        if let Some(scope) = answer.scope() {
            lines.extend(scope_lines(scope, |clause| !is_shared(clause)));
        }
    }
    if let Some(scope) = scopes().next() {
        lines.push(String::new());
        lines.push("Each \"never\" holds only within this scope:".to_owned());
        lines.extend(scope_lines(scope, is_shared));
    }
    lines
}

/// Returns an indented line for each clause of a scope that `is_shown` accepts.
pub(crate) fn scope_lines(scope: &Scope, is_shown: impl Fn(&String) -> bool) -> Vec<String> {
    let mut lines = Vec::new();
    for (mut heading, clauses) in scope.sections() {
        for clause in clauses.iter().filter(|clause| is_shown(clause)) {
            lines.push(format!("  {:<17}{clause}", std::mem::take(&mut heading)));
        }
    }
    lines
}
