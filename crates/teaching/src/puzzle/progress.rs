//! A player's solutions, as the browser stores them and as a link carries them.
//!
//! ```text
//! 1~old-news.s0a.s1b~the-wall.x1.h~quick-reads.d130~9f3c01aa
//! ```
//!
//! After the version of the format come the levels, and then a checksum. The words after a level's name are its
//! [`Solution`]. No score is stored, because each solution is replayed when it is read.

use std::sync::Arc;

use ringside_lab::model_checking::{Puzzle, Replay, RunStep, Standing};
use ringside_lab::{checksum, clean_link};
use ringside_language::{count, text};
use ringside_store::NodeId;
use thiserror::Error;

use super::{Design, LEVELS, Level, Task};

/// What precedes the solutions in the value of a link's parameter `puzzle`.
pub const SOLVED_PREFIX: &str = "solved~";
const FORMAT: &str = "1";
/// The end of a solution for which the player has taken a hint.
const HINT_SUFFIX: &str = ".h";

/// The way in which a player has solved a level, as words that are joined by dots.
///
/// | word | meaning |
/// |---|---|
/// | `s0a` | starts the first request at the first node |
/// | `m3` | delivers the fourth message that was sent |
/// | `ca`, `wa`, `t` | crashes the first node, wipes it, causes a timeout |
/// | `x1` | claims that it cannot be done, for the second reason |
/// | `d231` | chooses R = 2 and W = 3, with the switch on |
/// | `h` | has taken a hint |
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Solution(pub String);

/// The worth of a solution that wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SolutionScore {
    /// The number of moves, or `None` for a claim or a design.
    pub moves: Option<usize>,
    /// Whether no solution is shorter, and the player took no hint.
    pub has_star: bool,
}

/// The reason why a text holds no solutions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum ProgressError {
    /// The text is another kind of link, or no link.
    #[error("{}", text!("this is not a link with solutions of puzzles"))]
    NoSolutions,
    /// The checksum does not match.
    #[error("{}", text!("the link with the solutions is incomplete or damaged"))]
    Damaged,
    /// The format is unknown.
    #[error("{}", text!("the solutions are from a newer version of Ringside"))]
    Newer,
}

/// The best solution of each level.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PuzzleProgress([Option<(Solution, SolutionScore)>; 18]);

fn move_word(position: &Replay, step: RunStep) -> String {
    let letter = |node: NodeId| char::from(b'a' + node.0 as u8);
    match step {
        RunStep::Begin { operation, through } => format!("s{operation}{}", letter(through)),
        RunStep::Deliver(name) => {
            let earlier =
                position.sent_messages().iter().take_while(|message| message.name != name);
            format!("m{}", earlier.count())
        }
        RunStep::Crash { node, is_wiped: false } => format!("c{}", letter(node)),
        RunStep::Crash { node, is_wiped: true } => format!("w{}", letter(node)),
        RunStep::Timeout => "t".to_owned(),
        RunStep::Lose(_) | RunStep::Duplicate(_) => unreachable!("a player has no such move"),
    }
}

impl Solution {
    /// Records the moves that have led to a position.
    pub fn of_moves(position: &Replay) -> Self {
        let words: Vec<String> =
            position.moves().iter().map(|step| move_word(position, *step)).collect();
        Self(words.join("."))
    }

    /// Records the claim that a level is impossible, for the reason with this index.
    pub fn of_claim(reason: usize) -> Self {
        Self(format!("x{reason}"))
    }

    /// Records a design.
    pub fn of_design(Design { r, w, is_switched_on }: Design) -> Self {
        Self(format!("d{r}{w}{}", u8::from(is_switched_on)))
    }

    /// Records whether the player has taken a hint.
    #[must_use]
    pub fn with_hint(self, has_taken_hint: bool) -> Self {
        if has_taken_hint { Self(self.0 + HINT_SUFFIX) } else { self }
    }

    /// Whether the player has taken a hint.
    pub fn has_hint(&self) -> bool {
        self.0.ends_with(HINT_SUFFIX)
    }

    /// Makes the moves in a puzzle. Returns `None` if a word is not an allowed move.
    pub fn replay(&self, puzzle: &Arc<Puzzle>) -> Option<Replay> {
        let mut position = Replay::new(puzzle);
        for word in self.0.trim_suffix(HINT_SUFFIX).split_terminator('.') {
            let mut allowed = position.allowed_moves().into_iter();
            let step = allowed.find(|step| move_word(&position, *step) == word)?;
            position.play(step);
        }
        Some(position)
    }

    /// Replays the solution, and returns its score. Returns `None` if it does not win the level.
    fn score(&self, level: &Level) -> Option<SolutionScore> {
        let words = self.0.trim_suffix(HINT_SUFFIX);
        let moves = match &level.task {
            Task::Engineer(brief) => {
                let design = brief
                    .designs()
                    .into_iter()
                    .find(|design| Self::of_design(*design).0 == words)?;
                (brief.wins)(design).then_some(None)?
            }
            Task::Network { par: None, .. } => {
                let reason = words.strip_prefix('x')?.parse().ok();
                level.puzzle()?.texts.accepts(reason).then_some(None)?
            }
            Task::Network { .. } => {
                let position = self.replay(&level.puzzle()?.puzzle)?;
                (position.standing() == Standing::Won).then(|| Some(position.moves().len()))?
            }
        };
        Some(SolutionScore { moves, has_star: moves == level.par() && !self.has_hint() })
    }
}

impl SolutionScore {
    /// Describes the score of a level in a few words.
    pub fn describe(self, level: &Level) -> String {
        match (self.moves, level.par()) {
            (Some(moves), Some(par)) if moves > par => text!("{moves} moves; {par} are enough"),
            (Some(moves), _) => count!(moves as u64, "# move", "# moves"),
            (None, _) => text!("solved").to_owned(),
        }
    }
}

fn checksum_word(body: &str) -> String {
    format!("{:08x}", u32::from_le_bytes(checksum(body.as_bytes())))
}

impl PuzzleProgress {
    /// Returns the score of a level, or `None` if the level is not solved.
    pub fn score(&self, level: &Level) -> Option<SolutionScore> {
        self.0[level.number() - 1].as_ref().map(|(_, score)| *score)
    }

    /// Returns the best solution of a level.
    pub fn solution(&self, level: &Level) -> Option<&Solution> {
        self.0[level.number() - 1].as_ref().map(|(solution, _)| solution)
    }

    /// Keeps a solution if it wins its level, and is better than the known one.
    pub fn record(&mut self, level: &Level, solution: Solution) {
        if let Some(score) = solution.score(level) {
            self.keep_better(level, solution, score);
        }
    }

    /// Keeps the better solution of each level.
    pub fn merge(&mut self, other: Self) {
        for (level, entry) in LEVELS.iter().zip(other.0) {
            if let Some((solution, score)) = entry {
                self.keep_better(level, solution, score);
            }
        }
    }

    fn keep_better(&mut self, level: &Level, solution: Solution, score: SolutionScore) {
        let cost = |score: SolutionScore| (!score.has_star, score.moves);
        if self.score(level).is_none_or(|known| cost(score) < cost(known)) {
            self.0[level.number() - 1] = Some((solution, score));
        }
    }

    /// Says how many of these levels are solved, and how many of them have a star.
    pub fn describe(&self, levels: &[&Level]) -> String {
        let scores = || levels.iter().filter_map(|level| self.score(level));
        text!(
            "{solved} of {all} solved, {stars} with a star",
            solved = scores().count(),
            all = levels.len(),
            stars = scores().filter(|score| score.has_star).count()
        )
    }

    /// Writes the solutions as a text that needs no escaping in a URL.
    pub fn encode(&self) -> String {
        self.encode_with(Vec::new())
    }

    /// Like [`Self::encode`], with further entries under the same checksum.
    pub(crate) fn encode_with(&self, other_entries: Vec<String>) -> String {
        let mut words = vec![FORMAT.to_owned()];
        for (level, entry) in LEVELS.iter().zip(&self.0) {
            words.extend(
                entry.as_ref().map(|(solution, _)| format!("{}.{}", level.name, solution.0)),
            );
        }
        words.extend(other_entries);
        let body = words.join("~");
        format!("{body}~{}", checksum_word(&body))
    }

    /// Reads a result of [`PuzzleProgress::encode`]. A solution that does not win is left out, and so is an unknown level.
    ///
    /// # Errors
    ///
    /// Fails if the text is damaged, or has a newer format.
    pub fn decode(text: &str) -> Result<Self, ProgressError> {
        let body = Self::checked_body(text).ok_or(ProgressError::Damaged)?;
        let mut entries = body.split('~');
        if entries.next() != Some(FORMAT) {
            return Err(ProgressError::Newer);
        }
        let entries: Vec<(&str, &str)> =
            entries.filter_map(|entry| entry.split_once('.')).collect();
        let mut progress = Self::default();
        for level in &LEVELS {
            if let Some((_, words)) = entries.iter().find(|(name, _)| *name == level.name) {
                progress.record(level, Solution((*words).to_owned()));
            }
        }
        Ok(progress)
    }

    /// Returns encoded solutions without their checksum, if that is right.
    pub(crate) fn checked_body(text: &str) -> Option<&str> {
        let (body, sum) = text.rsplit_once('~')?;
        (checksum_word(body) == sum).then_some(body)
    }

    /// Returns the encoded solutions in a link, which may have been passed on by mail or chat. Returns `None` for any
    /// other text.
    pub fn find_in_link(link: &str) -> Option<String> {
        let link = clean_link(link).replace("%7E", "~").replace("%7e", "~");
        let mut parameters = link.split_once('?')?.1.split('&');
        parameters.find_map(|parameter| {
            Some(parameter.strip_prefix("puzzle=")?.strip_prefix(SOLVED_PREFIX)?.to_owned())
        })
    }

    /// Reads the solutions in a link.
    ///
    /// # Errors
    ///
    /// Fails if the link has none, and in the cases of [`PuzzleProgress::decode`].
    pub fn from_link(link: &str) -> Result<Self, ProgressError> {
        Self::decode(&Self::find_in_link(link).ok_or(ProgressError::NoSolutions)?)
    }
}
