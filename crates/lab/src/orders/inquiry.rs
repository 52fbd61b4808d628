//! An inquiry checks each outcome for one anomaly, until it finds an outcome that shows it.

use std::sync::Arc;

use ringside_language::{count, text};
use ringside_orders::{Faults, Limits};
use ringside_store::{Duration, Instant, RequestId};
use serde::{Deserialize, Serialize};

use super::{Next, Outcomes, Question, Replay, Scope, Script, Setting};
use crate::lab::Lab;
use crate::run::{LinkError, address};
use crate::scenario::Scenario;
use crate::story::{Look, Moment, Step, Story};

/// The answer to a question.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    /// It happens in no interleaving within a scope.
    Never {
        /// The number of all states.
        states: u32,
        /// What was tried.
        scope: Box<Scope>,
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
    /// The search can't cover what was asked, for this reason.
    Unsupported(String),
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
    /// The sentences that describe its starting state, if that is unusual.
    pub start: Vec<String>,
    /// Each move with its time, in a sentence.
    pub moves: Vec<(Instant, String)>,
    /// Whether a move is a fault, and not a message that arrives.
    pub has_faults: bool,
    /// Whether it is known that no starting state has a shorter run. A search that has reached a limit may not know.
    pub is_shortest: bool,
}

/// The search for the answer to a question, in slices.
#[derive(Debug)]
pub struct Inquiry {
    question: Question,
    scope: Scope,
    outcomes: Outcomes,
}

impl Inquiry {
    /// Prepares the search among the orders of the question's own operations.
    pub fn new(setting: &Setting, question: Question, limits: Limits) -> Self {
        Self::of_script(setting, question.script(), question, limits)
    }

    /// Prepares the search among the orders of a scenario's first scheduled requests that could show the anomaly, on the
    /// scenario's own nodes. If it has none, the question's own operations are tried with the scenario's settings.
    ///
    /// # Errors
    ///
    /// Returns the reason why the scenario can't be checked.
    pub fn of_scenario(
        lab: &Lab,
        question: Question,
        faults: Faults,
        limits: Limits,
    ) -> Result<Self, String> {
        let (setting, script, tried) =
            match Script::of_scenario(lab.scenario(), question, faults.crashes > 0) {
                Some(script) => {
                    let tried = script.lines.len();
                    (Setting::of_own_nodes(lab)?, script, tried)
                }
                None if lab.scenario().has_data_types() => {
                    return Err(
                        text!("Model checking does not support counters and sets.").to_owned()
                    );
                }
                None => (Setting::of_run(lab)?, question.script(), 0),
            };
        let mut inquiry = Self::of_script(&setting.with_faults(faults)?, script, question, limits);
        inquiry.scope.leave_out(lab.scenario(), tried);
        Ok(inquiry)
    }

    fn of_script(setting: &Setting, script: Script, question: Question, limits: Limits) -> Self {
        let script = if question == Question::LostWrite { script.watching_disks() } else { script };
        let scope = Scope::new(setting, &script, question);
        Self { question, scope, outcomes: Outcomes::new(setting, script, limits) }
    }

    /// The operations that are tried.
    pub const fn script(&self) -> &Script {
        self.outcomes.script()
    }

    /// What the search covers.
    pub const fn scope(&self) -> &Scope {
        &self.scope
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
                    Err(reason) => Answer::Unsupported(reason),
                })
            }
            Ok(Next::Exhausted) => {
                Some(Answer::Never { states, scope: Box::new(self.scope.clone()) })
            }
            Ok(Next::Stopped(moves)) => Some(Answer::Undecided { states, moves }),
            Err(reason) => Some(Answer::Unsupported(reason)),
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
        let moves = replay.moves.iter().map(|(_, words)| words);
        let sentences: Vec<&str> = replay.start.iter().chain(moves).map(String::as_str).collect();
        let scenario = Scenario {
            title: format!("{what}: N {n}, R {r}, W {w}"),
            description: crate::words::shortened(&sentences.join(" "), 600),
            duration: (at + Duration::from_secs(1)).since(Instant::ZERO),
            ..replay.lab.to_scenario()
        };
        let mut lab = Lab::open(scenario).map_err(|error| error.to_string())?;
        lab.advance_to(at);
        let Replay { start, moves, has_faults, .. } = replay;
        let is_shortest = self.outcomes.is_shortest(moves.len() as u32);
        let key = self.script().key.clone();
        Ok(Shortest { link: lab.link(), at, key, request, start, moves, has_faults, is_shortest })
    }
}

impl Answer {
    /// Whether it can happen, or `None` if that is not known.
    pub const fn is_possible(&self) -> Option<bool> {
        match self {
            Self::Never { .. } => Some(false),
            Self::Possible { .. } => Some(true),
            Self::Undecided { .. } | Self::Unsupported(_) => None,
        }
    }

    /// Returns what a "never" covers, or `None` for any other answer.
    pub fn scope(&self) -> Option<&Scope> {
        if let Self::Never { scope, .. } = self { Some(scope) } else { None }
    }

    /// Describes what it rests on, in a sentence.
    pub fn words(&self) -> String {
        match self {
            Self::Never { states, .. } => {
                count!(*states, "# state was checked.", "All # states were checked.")
            }
            Self::Possible { moves, run, .. } if !run.is_shortest => {
                text!("One such run takes {moves} steps; there may be a shorter one.")
            }
            Self::Possible { moves, run, .. } if run.has_faults => {
                count!(
                    *moves,
                    "The shortest such run takes # step.",
                    "The shortest such run takes # steps."
                )
            }
            Self::Possible { moves, .. } => {
                count!(
                    *moves,
                    "The shortest such run takes # message.",
                    "The shortest such run takes # messages."
                )
            }
            Self::Undecided { states, moves: 0 } => {
                count!(*states, "Not decided: # state checked.", "Not decided: # states checked.")
            }
            Self::Undecided { states, moves } => count!(
                *states,
                "Not decided: # state checked, covering all runs of up to {moves} messages.",
                "Not decided: # states checked, covering all runs of up to {moves} messages."
            ),
            Self::Unsupported(reason) => text!("Not decided. {reason}"),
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
        steps[0].caption = [&self.start[..], &[steps[0].caption.clone()]].concat().join(" ");
        let rule = if self.is_shortest {
            text!("No run of these operations shows this in fewer steps.")
        } else {
            text!("The search reached its limit, so there may be a run with fewer steps.")
        };
        let rules = vec![rule.to_owned()];
        let suggestion = text!("Change R or W, and see whether it can still happen.").to_owned();
        Ok(Scenario { story: Some(Arc::new(Story { steps, rules, suggestion })), ..scenario })
    }
}
