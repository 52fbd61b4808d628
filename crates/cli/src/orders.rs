//! The search through all orders of messages, for `ringside quorum` and `ringside find --orders`.

use std::collections::BTreeMap;

use clap::Args;
use ringside_lab::orders::{Answer, Faults, Inquiry, Limits, Question, Setting};
use serde::Serialize;

use crate::values;

/// The faults that may happen in a run, and the limit of a search.
#[derive(Args, Debug)]
#[command(next_help_heading = "All orders")]
pub(crate) struct OrdersOptions {
    /// The number of messages that may be lost in a run
    #[arg(long, default_value_t = 0, value_name = "N", allow_negative_numbers = true)]
    losses: u8,

    /// The number of messages that may arrive twice
    #[arg(long, default_value_t = 0, value_name = "N", allow_negative_numbers = true)]
    duplicates: u8,

    /// The number of crashes, each with a restart; for a lost write also with a lost disk
    #[arg(long, default_value_t = 0, value_name = "N", allow_negative_numbers = true)]
    crashes: u8,

    /// The number of times that all operations in progress may time out
    #[arg(long, default_value_t = 0, value_name = "N", allow_negative_numbers = true)]
    timeouts: u8,

    /// The number of states after which a question is left open
    #[arg(long, default_value_t = STATES, value_name = "N", value_parser = values::count)]
    #[arg(allow_negative_numbers = true)]
    states: u32,
}

/// The default limit of states. Three copies with the default settings need fewer.
const STATES: u32 = 300_000;

/// An answer, as JSON.
#[derive(Serialize)]
pub(crate) struct Summary {
    /// Whether it can happen, or `None` if that was not decided.
    possible: Option<bool>,
    /// The length of the shortest run. If it was not decided, the length up to which there is none.
    moves: Option<u32>,
    states: Option<u32>,
    link: Option<String>,
    /// The moves of the shortest run, or else what the answer rests on.
    words: Vec<String>,
}

impl OrdersOptions {
    /// Returns a setting with the faults, or the reason why they are not tried.
    pub(crate) fn apply(&self, setting: Setting) -> Result<Setting, String> {
        let Self { losses, duplicates, crashes, timeouts, .. } = *self;
        setting.with_faults(Faults { losses, duplicates, crashes, timeouts })
    }

    /// Whether any fault may happen.
    pub(crate) const fn has_faults(&self) -> bool {
        self.losses | self.duplicates | self.crashes | self.timeouts != 0
    }

    pub(crate) fn limits(&self) -> Limits {
        Limits { states: self.states, ..Limits::default() }
    }

    /// Answers all questions, each on a thread of its own.
    pub(crate) fn answers(&self, setting: &Setting) -> Vec<(Question, Answer)> {
        let all = self.limits();
        let limits = Limits { megabytes: all.megabytes / 2, ..all };
        std::thread::scope(|scope| {
            let ask = |it| scope.spawn(move || (it, Inquiry::new(setting, it, limits).finish()));
            let answer = |thread: std::thread::ScopedJoinHandle<'_, _>| {
                thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
            };
            Question::ALL.map(ask).into_iter().map(answer).collect()
        })
    }
}

impl From<&Answer> for Summary {
    fn from(answer: &Answer) -> Self {
        let (moves, states, run) = match answer {
            Answer::Never { states } => (None, Some(*states), None),
            Answer::Possible { states, moves, run } => (Some(*moves), Some(*states), Some(run)),
            Answer::Undecided { states, moves } => (Some(*moves), Some(*states), None),
            Answer::Failed(_) => (None, None, None),
        };
        let told = run.map(|run| run.moves.iter().map(|(_, words)| words.clone()).collect());
        let (link, words) =
            (run.map(|it| it.address()), told.unwrap_or_else(|| vec![answer.words()]));
        Self { possible: answer.is_possible(), moves, states, link, words }
    }
}

/// Returns the answers by the identifiers of their questions.
pub(crate) fn summaries(answers: &[(Question, Answer)]) -> BTreeMap<&'static str, Summary> {
    answers.iter().map(|(question, answer)| (question.id(), answer.into())).collect()
}

/// Returns one line for each answer.
pub(crate) fn lines(answers: &[(Question, Answer)]) -> impl Iterator<Item = String> {
    answers.iter().map(|(question, answer)| {
        let verdict = match answer.is_possible() {
            Some(true) => "Possible. ",
            Some(false) => "Never. ",
            None => "",
        };
        format!("{:<48}{verdict}{}", question.words(), answer.words())
    })
}
