//! Inquiries: one question, asked of every outcome until one shows it.

use std::sync::Arc;

use ringside_language::{count, text};
use ringside_orders::Limits;
use ringside_store::{Duration, Instant, RequestId};
use serde::{Deserialize, Serialize};

use super::{Next, Outcomes, Question, Replay, Script, Setting};
use crate::lab::Lab;
use crate::run::{LinkError, address};
use crate::scenario::Scenario;
use crate::story::{Look, Moment, Step, Story};

/// The answer to a question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// It happens in no order.
    Never {
        /// The number of all states.
        states: u32,
    },
    /// It can happen.
    Possible {
        /// The number of states that were found until then.
        states: u32,
        /// The number of moves of the shortest run.
        moves: u32,
        /// The shortest run.
        run: Box<Shortest>,
    },
    /// The search has reached a limit.
    Undecided {
        /// The number of states that were found.
        states: u32,
        /// No run of up to this many moves shows it.
        moves: u32,
    },
    /// The search has failed, for this reason.
    Failed(String),
}

/// The shortest run that shows something.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shortest {
    /// The text of the link that opens the run at the moment at which it has shown it.
    pub link: String,
    /// The moment at which the link opens the run.
    pub at: Instant,
    /// The key.
    pub key: String,
    /// The operation that shows it, or `None` if it is not known.
    pub request: Option<RequestId>,
    /// Each move with its time, in a sentence.
    pub moves: Vec<(Instant, String)>,
    /// Whether a move is a fault, and not a message that arrives.
    pub has_faults: bool,
}

/// The search for the answer to a question, in slices.
#[derive(Debug)]
pub struct Inquiry {
    question: Question,
    key: String,
    outcomes: Outcomes,
}

impl Inquiry {
    /// Prepares the search among the orders of the question's own operations.
    pub fn new(setting: &Setting, question: Question, limits: Limits) -> Self {
        Self::of_script(setting, question.script(), question, limits)
    }

    /// Prepares the search among the orders of other operations.
    pub fn of_script(
        setting: &Setting,
        script: Script,
        question: Question,
        limits: Limits,
    ) -> Self {
        let script = if question == Question::LostWrite { script.watching_disks() } else { script };
        Self { question, key: script.key.clone(), outcomes: Outcomes::new(setting, script, limits) }
    }

    /// Searches on, in no more than `most` states or one run. Returns the answer once there is one.
    pub fn advance(&mut self, most: u32) -> Option<Answer> {
        let next = self.outcomes.advance(most);
        let states = self.outcomes.states();
        match next {
            Ok(Next::Searching) => None,
            Ok(Next::Outcome(replay)) => {
                let request = self.question.shown_by(&replay.lab)?.request;
                let moves = replay.moves.len() as u32;
                Some(match self.shortest(*replay, request) {
                    Ok(run) => Answer::Possible { states, moves, run: Box::new(run) },
                    Err(reason) => Answer::Failed(reason),
                })
            }
            Ok(Next::Exhausted) => Some(Answer::Never { states }),
            Ok(Next::Stopped(moves)) => Some(Answer::Undecided { states, moves }),
            Err(reason) => Some(Answer::Failed(reason)),
        }
    }

    /// Searches to the end.
    pub fn finish(mut self) -> Answer {
        loop {
            if let Some(answer) = self.advance(u32::MAX) {
                return answer;
            }
        }
    }

    /// Makes a scenario of a run that shows what is asked, with the commands in its schedule.
    fn shortest(&self, mut replay: Replay, request: Option<RequestId>) -> Result<Shortest, String> {
        let at = replay.lab.now();
        replay.release_all();
        let [n, r, w] = self.outcomes.setting().sizes();
        let what = self.question.words();
        let sentences: Vec<&str> = replay.moves.iter().map(|(_, it)| it.as_str()).collect();
        let scenario = Scenario {
            title: format!("{what}: N {n}, R {r}, W {w}"),
            description: crate::words::shortened(&sentences.join(" "), 600),
            duration: (at + Duration::from_secs(1)).since(Instant::ZERO),
            ..replay.lab.to_scenario()
        };
        let mut lab = Lab::open(scenario).map_err(|error| error.to_string())?;
        lab.advance_to(at);
        let Replay { moves, has_faults, .. } = replay;
        Ok(Shortest { link: lab.link(), at, key: self.key.clone(), request, moves, has_faults })
    }
}

impl Answer {
    /// Whether it can happen, or `None` if that is not known.
    pub const fn is_possible(&self) -> Option<bool> {
        match self {
            Self::Never { .. } => Some(false),
            Self::Possible { .. } => Some(true),
            Self::Undecided { .. } | Self::Failed(_) => None,
        }
    }

    /// Describes what it rests on, in a sentence.
    pub fn words(&self) -> String {
        match self {
            Self::Never { states } => {
                count!(*states, "# state was tried.", "All # states were tried.")
            }
            Self::Possible { moves, run, .. } if run.has_faults => {
                count!(*moves, "The shortest way takes # step.", "The shortest way takes # steps.")
            }
            Self::Possible { moves, .. } => {
                count!(
                    *moves,
                    "The shortest way takes # message.",
                    "The shortest way takes # messages."
                )
            }
            Self::Undecided { states, moves: 0 } => {
                count!(*states, "Not decided: # state tried.", "Not decided: # states tried.")
            }
            Self::Undecided { states, moves } => count!(
                *states,
                "Not decided: # state tried, all runs of up to {moves} messages.",
                "Not decided: # states tried, all runs of up to {moves} messages."
            ),
            Self::Failed(reason) => reason.clone(),
        }
    }
}

impl Shortest {
    /// Returns the fragment of the page's address that opens the run at its moment, with its operation selected.
    pub fn address(&self) -> String {
        address(&self.link, Some(&self.key), self.request)
    }

    /// Returns the scenario of the run, with a story that tells each move.
    ///
    /// # Errors
    ///
    /// Refuses a link that is damaged.
    pub fn scenario(&self, question: Question) -> Result<Scenario, LinkError> {
        let scenario = Lab::open_link(&self.link)?.0.scenario().clone();
        let step = |at: Instant, caption: String| Step {
            when: Moment::At(at.since(Instant::ZERO)),
            caption,
            look: Look { key: Some(self.key.clone()), ..Look::default() },
            over: None,
            stop: false,
        };
        let mut steps: Vec<Step> =
            self.moves.iter().map(|(at, words)| step(*at, words.clone())).collect();
        steps.push(Step { stop: true, ..step(self.at, format!("{}.", question.words())) });
        let rules = vec![text!("No run with fewer steps does this.").to_owned()];
        let suggestion = text!("Change R or W, and see whether it can still happen.").to_owned();
        Ok(Scenario { story: Some(Arc::new(Story { steps, rules, suggestion })), ..scenario })
    }
}
