//! Words a game: its caption, its goals and its buttons.

use ringside_lab::model_checking::{RunStep, Scope, Standing};
use ringside_lab::settings::ReadRepair;
use ringside_lab::views::ring::Caption;
use ringside_language::{count, text, translated};
use ringside_teaching::puzzle::{Hint, Level, objection_to};

use super::board::{Board, Controls, describe_move};
use super::frame::{Action, Table, describe_proof, describe_search, two_part_caption};
use super::game::{Game, Remark, Search};
use crate::message::{PendingChoice, PuzzleMessage};

impl Game {
    pub(super) fn table(&self) -> Table {
        let position = &self.position;
        let puzzle = position.puzzle();
        let controls = if self.is_solved() {
            Controls::default()
        } else {
            Controls {
                allowed_moves: position.allowed_moves(),
                pending: self.pending,
                lit_move: self.lit_move(),
            }
        };
        let board = Board::new(position, &controls, self.news.is_some());
        let title = self.level.map_or_else(|| self.title.clone(), Level::heading);
        let mut table = Table::new(title, position, board);
        let goals = (0..puzzle.requests().len())
            .filter_map(|index| Some((puzzle.describe_goal(index)?, position.standing_of(index))));
        table.goals = goals.collect();
        table.is_solved = self.is_solved();
        if table.is_solved {
            self.show_result(&mut table);
        } else {
            let goal = self
                .texts
                .goal
                .as_deref()
                .map_or_else(|| goal_of(&table), |goal| translated(goal).to_owned());
            table.caption = Caption::new(goal, self.instruction(&controls));
            table.faults = self.faults(&controls);
            table.claims = self.claims();
            table.actions = self.playing_actions();
        }
        match &self.search {
            Some(Search::Hint(search)) => table.status = describe_search(search.state_count()),
            Some(Search::Claim(solver, _)) => table.status = describe_search(solver.state_count()),
            Some(Search::Par(_)) | None => {}
        }
        table
    }

    fn playing_actions(&self) -> Vec<Action> {
        let has_moves = !self.position.moves().is_empty();
        let undo = Action::new(text!("Undo"), PuzzleMessage::Undo).enabled_if(has_moves);
        let hint = if self.has_taken_hint { text!("Next hint") } else { text!("Hint" in "puzzle") };
        vec![
            Action { is_lit: matches!(self.remark, Some(Remark::Hint(Hint::Undo(_)))), ..undo },
            Action::new(text!("Start again"), PuzzleMessage::Restart).enabled_if(has_moves),
            Action::new(hint, PuzzleMessage::Hint)
                .enabled_if(!matches!(self.remark, Some(Remark::Hint(_)))),
        ]
    }

    /// Returns the sentence under the goal: what to do next, or what has just happened.
    fn instruction(&self, controls: &Controls) -> String {
        let puzzle = self.position.puzzle();
        match (self.pending, self.lit_move(), &self.remark) {
            (Some(PendingChoice::Reason), ..) => {
                text!("Why can it not be done? Pick the reason.").to_owned()
            }
            (_, Some(step), _) => {
                let action = describe_move(&self.position, step);
                self.after_news(&text!("Tap what is lit: {action}"))
            }
            (Some(PendingChoice::Coordinator(index)), ..) => {
                text!(
                    "Tap the node that will coordinate {request}. It asks the replicas, and counts their replies.",
                    request = puzzle.request_name(index)
                )
            }
            (Some(PendingChoice::Crash { is_wiped: false }), ..) => {
                text!("Tap the node that crashes.").to_owned()
            }
            (Some(PendingChoice::Crash { is_wiped: true }), ..) => {
                text!("Tap the node that loses its disk.").to_owned()
            }
            (_, _, Some(remark)) => self.after_news(&self.describe_remark(remark)),
            _ => {
                let news = self.news.clone().unwrap_or_default();
                let advice = if self.position.standing() == Standing::Lost {
                    text!("That is not the wanted answer. Undo, or start again.")
                } else if controls.allowed_moves.is_empty() {
                    text!("No move is left. Undo, or start again.")
                } else if self.position.moves().is_empty() {
                    text!("Tap a request to start it.")
                } else {
                    ""
                };
                format!("{news} {advice}").trim().to_owned()
            }
        }
    }

    /// In the tutorial, where hints come unasked, puts the result of the last move before a hint.
    fn after_news(&self, hint: &str) -> String {
        match &self.news {
            Some(news) if self.is_tutorial() => format!("{news} {hint}"),
            _ => hint.to_owned(),
        }
    }

    fn describe_remark(&self, remark: &Remark) -> String {
        match remark {
            Remark::Idea => {
                text!(
                    "Hint: {hint}",
                    hint = translated(self.texts.hint.as_deref().unwrap_or_default())
                )
            }
            Remark::Hint(Hint::Undo(move_count)) => count!(
                *move_count as u64,
                "No win is left from here. Undo # move.",
                "No win is left from here. Undo # moves."
            ),
            Remark::Hint(Hint::Impossible) => {
                text!("No order of moves reaches the goal. Tap “It cannot be done”.").to_owned()
            }
            Remark::Hint(Hint::Undecided(reason)) => reason.clone(),
            Remark::WrongClaim(reason) => self.after_objection(
                *reason,
                text!("This puzzle can be solved. Keep looking, or take a hint."),
            ),
            Remark::WrongReason(reason) => self.after_objection(
                *reason,
                text!("It cannot be done, but not for that reason. Try another one."),
            ),
            Remark::Hint(Hint::Win(_)) | Remark::RightClaim { .. } => String::new(),
        }
    }

    /// Puts what is wrong with the player's reason before a verdict.
    fn after_objection(&self, reason: Option<usize>, verdict: &str) -> String {
        let objection = reason.and_then(|index| objection_to(&self.texts.reasons.get(index)?.text));
        objection.map_or_else(|| verdict.to_owned(), |objection| format!("{objection} {verdict}"))
    }

    fn faults(&self, controls: &Controls) -> Vec<Action> {
        let allowed = self.position.puzzle().faults();
        let left = self.position.remaining_faults();
        let crash = |is_wiped| controls.first_tap(PendingChoice::Crash { is_wiped });
        let faults = [
            (
                allowed.crashes,
                text!("Crash a node ({left} left)", left = left.crashes),
                crash(false),
            ),
            (allowed.wipes, text!("Wipe a disk ({left} left)", left = left.wipes), crash(true)),
            (
                allowed.timeouts,
                text!("Time out ({left} left)", left = left.timeouts),
                controls.tap(RunStep::Timeout),
            ),
        ];
        let faults = faults.into_iter().filter(|(count, ..)| *count > 0);
        faults.map(|(_, label, tap)| Action::of_tap(label, tap)).collect()
    }

    fn claims(&self) -> Vec<Action> {
        let reasons = &self.texts.reasons;
        if self.pending == Some(PendingChoice::Reason)
            || matches!(self.remark, Some(Remark::WrongReason(_)))
        {
            let reasons = reasons.iter().enumerate();
            let picks = reasons.map(|(index, reason)| {
                Action::new(translated(&reason.text), PuzzleMessage::Claim(Some(index)))
            });
            return picks
                .chain([Action::new(text!("Keep playing"), PuzzleMessage::Choose(None))])
                .collect();
        }
        let message = if reasons.is_empty() {
            PuzzleMessage::Claim(None)
        } else {
            PuzzleMessage::Choose(Some(PendingChoice::Reason))
        };
        let is_lit = matches!(self.remark, Some(Remark::Hint(Hint::Impossible)));
        vec![Action { is_lit, ..Action::new(text!("It cannot be done"), message) }]
    }

    /// Fills in the table of a solved puzzle.
    fn show_result(&self, table: &mut Table) {
        let idea = self.texts.idea.as_deref().map(translated);
        table.actions.extend(self.level.into_iter().flat_map(Action::after_level));
        let star = if self.has_taken_hint { "✓" } else { "★" };
        if let Some(Remark::RightClaim { state_count, .. }) = self.remark {
            let verdict = text!("Right: it cannot be done.");
            table.caption = Caption::new(verdict, idea.unwrap_or_default());
            table.status = format!("{star} {}", describe_proof(state_count));
            // The moves that were tried before the claim no longer count.
            for (_, standing) in &mut table.goals {
                *standing = Standing::Open;
            }
            table.scope = Some(Scope::of_puzzle(self.position.puzzle()));
            let [_, r, w] = table.quorum;
            let has_repair =
                self.position.lab.cluster().settings().read_repair == ReadRepair::Blocking;
            let quorums = if has_repair {
                [(text!("Repaired by read 1: {r}"), r), (text!("Read 2: R = {r}"), r)]
            } else {
                [(text!("Write: W = {w}"), w), (text!("Read: R = {r}"), r)]
            };
            table.overlap = self.level.is_some().then_some(quorums);
        } else {
            table.caption = idea.map_or_else(
                || Caption::new(text!("Solved."), self.news.clone().unwrap_or_default()),
                two_part_caption,
            );
            let move_count = self.position.moves().len();
            let solved = count!(move_count as u64, "Solved in # move.", "Solved in # moves.");
            table.status = match self.par {
                Some(par) if par < move_count => {
                    format!("✓ {solved} {}", text!("It can be done in {par}."))
                }
                Some(_) if self.has_taken_hint => {
                    format!("{star} {solved} {}", text!("Without a hint, that earns a star."))
                }
                Some(_) => format!("{star} {solved} {}", text!("No solution is shorter.")),
                None => format!("✓ {solved}"),
            };
            table.actions.push(Action::new(text!("Open as a run"), PuzzleMessage::OpenAsRun));
        }
        table.actions.push(Action::new(text!("Play again"), PuzzleMessage::Restart));
    }
}

/// Returns the goal of a puzzle whose author has not worded it.
fn goal_of(table: &Table) -> String {
    let goals: Vec<&str> = table.goals.iter().map(|(goal, _)| goal.as_str()).collect();
    text!("Make this happen: {goals}", goals = goals.join(" "))
}
