//! A model check: the model checker attacks some settings, and plays its shortest run on the board. The settings are an
//! engineer's design, or those of the run that "Show me" has covered.

use std::sync::Arc;

use ringside_lab::model_checking::{
    ModelCheckError, ModelSetup, Puzzle, Question, Replay, Standing,
};
use ringside_lab::views::ring::Caption;
use ringside_language::{count, text};
use ringside_teaching::puzzle::{
    Attack, Brief, Design, Level, Requirement, RequirementStatus, Solution,
};

use super::board::{Board, Controls, describe_result};
use super::frame::{Action, Table, describe_proof, describe_search, two_part_caption};
use crate::message::PuzzleMessage;

/// Whose settings the model checker attacks.
#[derive(Clone, Copy)]
pub(super) enum Subject {
    Design(&'static Level, &'static Brief, Design),
    Run(Question),
}

/// The state of a model check.
pub(super) struct ModelCheck {
    pub(super) subject: Subject,
    setup: ModelSetup,
    /// The attack, or `None` until the engineer asks for it.
    pub(super) attack: Option<Attack>,
    /// The position on the board.
    shown: Replay,
    /// What the last move on the board has done.
    news: Option<String>,
    /// Whether the moves follow each other by themselves.
    pub(super) is_playing: bool,
    pub(super) has_taken_hint: bool,
}

impl ModelCheck {
    pub(super) fn new(subject: Subject, setup: ModelSetup) -> Result<Self, ModelCheckError> {
        let (question, attack) = match subject {
            Subject::Run(question) => {
                (question, Some(Attack::new(&setup, &[Requirement::Never(question)])))
            }
            Subject::Design(_, brief, _) => match brief.requirements[0] {
                Requirement::Never(question) => (question, None),
                Requirement::WorksWithNodesDown(_) => (Question::StaleRead, None),
            },
        };
        let shown = Replay::new(&Arc::new(Puzzle::of_script(&setup, &setup.script(question))?));
        Ok(Self {
            subject,
            setup,
            attack,
            shown,
            news: None,
            is_playing: false,
            has_taken_hint: false,
        })
    }

    pub(super) fn of_design(level: &'static Level, brief: &'static Brief, design: Design) -> Self {
        Self::new(Subject::Design(level, brief, design), brief.setup(design))
            .expect("every design can be set up")
    }

    pub(super) fn is_searching(&self) -> bool {
        self.attack.as_ref().is_some_and(|attack| !attack.is_over())
    }

    /// Returns the first requirement that does not hold, once the attack is over.
    pub(super) fn failure(&self) -> Option<&(Requirement, RequirementStatus)> {
        self.attack.as_ref().filter(|attack| attack.is_over())?.first_open()
    }

    /// Returns the question that the model checker has answered with a run, and that run.
    pub(super) fn found_run(&self) -> Option<(Question, &Replay)> {
        match self.failure()? {
            (Requirement::Never(question), RequirementStatus::Breaks(run)) => {
                Some((*question, run))
            }
            _ => None,
        }
    }

    fn has_withstood(&self) -> bool {
        self.attack.as_ref().is_some_and(|attack| attack.first_open().is_none())
    }

    /// Returns the engineer's solution, once their design has withstood the attack.
    pub(super) fn solution(&self) -> Option<Solution> {
        let Subject::Design(.., design) = self.subject else { return None };
        self.has_withstood().then(|| Solution::of_design(design).with_hint(self.has_taken_hint))
    }

    pub(super) fn handle(&mut self, message: &PuzzleMessage, should_play: bool) {
        match (message, self.subject) {
            (PuzzleMessage::SetDesign(design), Subject::Design(level, brief, _))
                if brief.designs().contains(design) =>
            {
                *self = Self {
                    has_taken_hint: self.has_taken_hint,
                    ..Self::of_design(level, brief, *design)
                };
            }
            (PuzzleMessage::Attack, Subject::Design(_, brief, _)) if self.attack.is_none() => {
                self.attack = Some(Attack::new(&self.setup, brief.requirements));
            }
            (PuzzleMessage::Hint, _) => self.has_taken_hint |= !self.has_withstood(),
            (PuzzleMessage::WatchAgain, _) => self.rewind(should_play),
            (PuzzleMessage::Tick, _) if self.is_playing => self.play_next_move(),
            (PuzzleMessage::NextMove, _) => {
                self.is_playing = false;
                self.play_next_move();
            }
            _ => {}
        }
    }

    /// Puts the beginning of the model checker's run on the board.
    pub(super) fn rewind(&mut self, should_play: bool) {
        if let Some((_, run)) = self.found_run() {
            self.shown = Replay::new(run.puzzle());
            self.news = None;
            self.is_playing = should_play;
        }
    }

    fn play_next_move(&mut self) {
        let Some((_, run)) = self.found_run() else { return };
        let Some(next) = run.until_move(self.shown.moves().len() + 1) else { return };
        self.is_playing &= next.moves().len() < run.moves().len();
        self.news = Some(describe_result(&self.shown, &next));
        self.shown = next;
    }

    pub(super) fn table(&self) -> Table {
        let board = Board::new(&self.shown, &Controls::default(), self.news.is_some());
        let mut table = Table::new(String::new(), &self.shown, board);
        let rule = text!("The model checker tries every order of the messages.");
        match self.subject {
            Subject::Design(level, brief, design) => {
                table.title = level.heading();
                table.role = Caption::new(text!("You are the engineer"), rule);
                table.design = Some((brief, design));
                table.goals = brief
                    .requirements
                    .iter()
                    .map(|wanted| (wanted.describe(), Standing::Open))
                    .collect();
                let advice = if self.has_taken_hint {
                    text!("Hint: {hint}", hint = brief.hint.text())
                } else {
                    text!("Choose your settings, and then let the network attack them.").to_owned()
                };
                table.caption = Caption::new(brief.goal.text(), advice);
                table.status.clear();
                // An attack takes over the caption.
                if self.attack.is_some() {
                    table.facts.insert(0, brief.goal.text().to_owned());
                }
                table.is_solved = self.has_withstood();
                if table.is_solved {
                    table.caption = two_part_caption(brief.idea.text());
                    table.actions.extend(Action::after_level(level));
                } else {
                    let attack = Action::new(text!("Attack my design"), PuzzleMessage::Attack);
                    table.actions.push(attack.primary().enabled_if(self.attack.is_none()));
                    table.actions.push(
                        Action::new(text!("Hint" in "puzzle"), PuzzleMessage::Hint)
                            .enabled_if(!self.has_taken_hint),
                    );
                    table.facts.extend(
                        self.has_taken_hint
                            .then(|| text!("Hint: {hint}", hint = brief.hint.text()))
                            .filter(|_| self.attack.is_some()),
                    );
                }
            }
            Subject::Run(question) => {
                question.describe().clone_into(&mut table.title);
                table.role = Caption::new(text!("The shortest run"), rule);
                table.caption = Caption::new(format!("{}?", question.describe()), "");
            }
        }
        self.show_attack(&mut table);
        table
    }

    fn show_attack(&self, table: &mut Table) {
        let Some(attack) = &self.attack else { return };
        for ((_, standing), (_, finding)) in table.goals.iter_mut().zip(attack.findings()) {
            *standing = match finding {
                RequirementStatus::Holds => Standing::Won,
                RequirementStatus::Breaks(_) | RequirementStatus::Unavailable(_) => Standing::Lost,
                RequirementStatus::Searching(_) | RequirementStatus::Undecided(_) => Standing::Open,
            };
        }
        match self.failure() {
            _ if self.is_searching() => table.status = describe_search(attack.state_count()),
            None => {
                let mark = if self.has_taken_hint { "✓" } else { "★" };
                table.status = format!(
                    "{mark} {} {}",
                    text!("No attack succeeds."),
                    describe_proof(attack.state_count())
                );
            }
            Some((Requirement::Never(question), RequirementStatus::Breaks(run))) => {
                self.show_run(*question, run, table);
            }
            Some((_, RequirementStatus::Unavailable(down_count))) => {
                let [n, r, w] = table.quorum;
                let headline = count!(
                    *down_count,
                    "Your design fails with # node down.",
                    "Your design fails with # nodes down."
                );
                let detail = text!(
                    "Only {up} replicas are left, but a request needs {needed}.",
                    up = n - down_count,
                    needed = r.max(w)
                );
                table.caption = Caption::new(headline, detail);
                table.actions.push(Action::new(text!("Open as a run"), PuzzleMessage::OpenAsRun));
            }
            Some((_, RequirementStatus::Undecided(reason))) => {
                table.caption.detail.clone_from(reason);
            }
            Some(_) => {
                unreachable!("a requirement that does not hold has one of the findings above")
            }
        }
    }

    fn show_run(&self, question: Question, run: &Replay, table: &mut Table) {
        let total = run.moves().len();
        let played = self.shown.moves().len();
        let headline = match self.subject {
            Subject::Design(..) => {
                count!(
                    total as u64,
                    "The network beats your design in # move.",
                    "The network beats your design in # moves."
                )
            }
            Subject::Run(_) => {
                count!(total as u64, "It can happen in # move.", "It can happen in # moves.")
            }
        };
        let mut detail = self.news.clone().unwrap_or_default();
        if played == total {
            detail = format!("{detail} {}.", question.describe());
        }
        table.caption = Caption::new(headline, detail);
        table.status = text!("Move {played} of {total}");
        if matches!(self.subject, Subject::Run(_)) {
            table
                .actions
                .push(Action::new(text!("Try it yourself"), PuzzleMessage::TryIt).primary());
        }
        table.actions.push(if played < total {
            Action::new(text!("Next move"), PuzzleMessage::NextMove)
        } else {
            Action::new(text!("Watch again"), PuzzleMessage::WatchAgain)
        });
        table.actions.push(Action::new(text!("Open as a run"), PuzzleMessage::OpenAsRun));
    }
}
