//! The model checking options and output that `ringside quorum` and `ringside find --orders` share.
//!
//! A [`Question`] asks whether one kind of anomaly, such as a stale read, can happen. The answer is "possible", with a
//! run that shows the anomaly, or "never", or undecided. A "never" holds only within its [`Scope`]: a list of clauses
//! that say which operations, nodes and faults the search covered.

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

/// The default value of `--states`. It is enough to check three replicas with the store's default settings.
const DEFAULT_MAX_STATES: u32 = 300_000;

/// The answer to one question, as JSON. The `rename` attributes keep the field names of the published format.
#[derive(Serialize)]
pub(crate) struct ModelCheckSummary {
    /// Whether the anomaly can happen, or `None` if model checking could not decide.
    #[serde(rename = "possible")]
    is_possible: Option<bool>,
    /// If the anomaly is possible, the number of steps in the run that shows it. If the answer is undecided, the depth
    /// that the search reached: no run with up to this many steps shows the anomaly.
    #[serde(rename = "moves")]
    step_count: Option<u32>,
    /// The number of states that were explored.
    #[serde(rename = "states")]
    state_count: Option<u32>,
    /// A link that opens the run with the anomaly in the app, if the anomaly is possible.
    link: Option<String>,
    /// A description of each step of the run with the anomaly. If no such run was found, one text that explains the
    /// answer.
    #[serde(rename = "words")]
    descriptions: Vec<String>,
    /// Sentences that describe the starting state of the run with the anomaly. Empty for the default starting state.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[serde(rename = "start")]
    start_description: Vec<String>,
    /// Whether it is certain that no shorter run shows the anomaly.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(rename = "shortest")]
    is_shortest: Option<bool>,
    /// If the answer is "never", the scope within which that answer holds.
    #[serde(skip_serializing_if = "Option::is_none")]
    scope: Option<Scope>,
}

impl ModelCheckOptions {
    pub(crate) const fn faults(&self) -> Faults {
        let Self { losses, duplicates, crashes, timeouts, .. } = *self;
        Faults { losses, duplicates, crashes, wipes: 0, timeouts }
    }

    /// Whether `--states` differs from its default.
    pub(crate) const fn has_custom_state_limit(&self) -> bool {
        self.states != DEFAULT_MAX_STATES
    }

    pub(crate) fn limits(&self) -> Limits {
        Limits { states: self.states, ..Limits::default() }
    }

    /// Model checks every question in `Question::ALL`, each on its own thread, and returns the answers.
    pub(crate) fn check_all_questions(
        &self,
        setup: &ModelSetup,
    ) -> Vec<(Question, ModelCheckResult)> {
        // The searches run at the same time, so each search gets only half of the usual memory limit.
        let usual_limits = self.limits();
        let limits = Limits { megabytes: usual_limits.megabytes / 2, ..usual_limits };
        std::thread::scope(|threads| {
            let spawn_search = |question| {
                // An `Inquiry` is the search for one question, and `finish` runs the search to its end.
                threads.spawn(move || (question, Inquiry::new(setup, question, limits).finish()))
            };
            let join_search = |thread: std::thread::ScopedJoinHandle<'_, _>| {
                thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
            };
            Question::ALL.map(spawn_search).into_iter().map(join_search).collect()
        })
    }
}

impl From<&ModelCheckResult> for ModelCheckSummary {
    fn from(answer: &ModelCheckResult) -> Self {
        let (step_count, state_count, run) = match answer {
            ModelCheckResult::Never { state_count, .. } => (None, Some(*state_count), None),
            ModelCheckResult::Possible { state_count, step_count, run } => {
                (Some(*step_count), Some(*state_count), Some(run))
            }
            ModelCheckResult::Undecided { state_count, step_count } => {
                (Some(*step_count), Some(*state_count), None)
            }
            ModelCheckResult::Unsupported(_) => (None, None, None),
        };
        let step_descriptions =
            run.map(|run| run.steps.iter().map(|(_, description)| description.clone()).collect());
        let link = run.map(|run| run.url_fragment());
        let descriptions = step_descriptions.unwrap_or_else(|| vec![answer.describe()]);
        let start_description = run.map_or_default(|run| run.start_description.clone());
        let is_shortest = run.map(|run| run.is_shortest);
        let scope = answer.scope().cloned();
        Self {
            is_possible: answer.is_possible(),
            step_count,
            state_count,
            link,
            descriptions,
            start_description,
            is_shortest,
            scope,
        }
    }
}

/// Converts the answers to their JSON form, keyed by the ID of each question.
pub(crate) fn summaries(
    answers: &[(Question, ModelCheckResult)],
) -> BTreeMap<&'static str, ModelCheckSummary> {
    answers.iter().map(|(question, answer)| (question.id(), answer.into())).collect()
}

/// Formats the answers as text, with one line for each question. The scopes follow: first the clauses that every
/// "never" shares, and then the clauses of each single "never".
pub(crate) fn answer_lines(answers: &[(Question, ModelCheckResult)]) -> Vec<String> {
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
    }
    if let Some(scope) = scopes().next() {
        lines.push(String::new());
        lines.push("Each \"never\" holds only within this scope:".to_owned());
        lines.extend(scope_lines(scope, is_shared));
    }
    for (question, answer) in answers {
        let Some(scope) = answer.scope() else { continue };
        let own_lines = scope_lines(scope, |clause| !is_shared(clause));
        if !own_lines.is_empty() {
            lines.push(format!("For \"{}\":", question.describe()));
            lines.extend(own_lines);
        }
    }
    lines
}

/// Returns an indented line for each clause of `scope` for which `is_shown` returns true.
pub(crate) fn scope_lines(scope: &Scope, is_shown: impl Fn(&String) -> bool) -> Vec<String> {
    let mut lines = Vec::new();
    for (mut heading, clauses) in scope.sections() {
        for clause in clauses.iter().filter(|clause| is_shown(clause)) {
            // `take` leaves `heading` empty, so only the first line of a section shows the heading.
            lines.push(format!("  {:<17}{clause}", std::mem::take(&mut heading)));
        }
    }
    lines
}
