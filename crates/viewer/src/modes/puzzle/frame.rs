//! What the puzzles show, as plain data.

use std::rc::Rc;

use ringside_lab::answers::holdings_of;
use ringside_lab::model_checking::{Replay, Scope, Standing};
use ringside_lab::settings::{Order, ReadRepair};
use ringside_lab::views::ring::Caption;
use ringside_language::{count, text};
use ringside_teaching::puzzle::{Brief, Design, Level};

use super::board::{Board, Tap};
use super::course_list::CourseFrame;
use crate::drawing::values::ValueMarks;
use crate::message::{Message, PuzzleMessage, RunMessage};
use crate::modes::course::way_on;
use crate::views::messages::MessagesFrame;

/// The screen of the puzzles.
#[derive(Debug)]
pub enum PuzzleFrame {
    /// The course.
    Course(Rc<CourseFrame>),
    /// One puzzle.
    Table(Box<Table>),
}

impl PuzzleFrame {
    /// Returns the open puzzle, or `None` for the course.
    pub fn table(&self) -> Option<&Table> {
        if let Self::Table(table) = self { Some(table) } else { None }
    }
}

/// A puzzle with everything around its board.
#[derive(Debug)]
pub struct Table {
    /// The title in the bar.
    pub title: String,
    /// The goal or the result, and what has just happened.
    pub caption: Caption,
    /// The board.
    pub board: Board,
    /// The diagram of the moves so far.
    pub diagram: MessagesFrame,
    /// The shapes and colours of the values.
    pub value_marks: Rc<ValueMarks>,
    /// The player's role, and its rule in a sentence.
    pub role: Caption,
    /// Each goal with its standing.
    pub goals: Vec<(String, Standing)>,
    /// N, R and W.
    pub quorum: [u16; 3],
    /// Sentences about the settings and the starting state.
    pub facts: Vec<String>,
    /// The number of moves and what they are worth, or the progress of a search.
    pub status: String,
    /// The faults that the player may cause.
    pub faults: Vec<Action>,
    /// The buttons beside the board.
    pub actions: Vec<Action>,
    /// The claim that it cannot be done, or the reasons for it while the player picks one.
    pub claims: Vec<Action>,
    /// The engineer's brief and their settings.
    pub design: Option<(&'static Brief, Design)>,
    /// What the model checker has checked, after a right claim.
    pub scope: Option<Scope>,
    /// Two quorums that must overlap, each with its name and its size.
    pub overlap: Option<[(String, u16); 2]>,
    /// Whether the puzzle is solved.
    pub is_solved: bool,
    /// The label of the button that returns to the run, if the board covers one.
    pub way_back: Option<&'static str>,
}

/// A button.
#[derive(Debug)]
pub struct Action {
    /// The words on the button.
    pub label: String,
    /// What it sends, or `None` while it is disabled.
    pub message: Option<Message>,
    /// Whether it is the likeliest next step.
    pub is_primary: bool,
    /// Whether a hint points to it.
    pub is_lit: bool,
}

impl Action {
    /// Whether it gives a link with the student's name.
    pub const fn hands_in(&self) -> bool {
        matches!(
            self.message,
            Some(
                Message::Puzzle(PuzzleMessage::HandIn) | Message::Run(RunMessage::CopySolution(_))
            )
        )
    }

    pub(super) fn new(label: impl Into<String>, message: impl Into<Message>) -> Self {
        Self {
            label: label.into(),
            message: Some(message.into()),
            is_primary: false,
            is_lit: false,
        }
    }

    pub(super) fn of_tap(label: String, tap: Option<Tap>) -> Self {
        let is_lit = tap.as_ref().is_some_and(|tap| tap.is_lit);
        Self { label, message: tap.map(|tap| tap.message.into()), is_primary: false, is_lit }
    }

    pub(super) fn primary(self) -> Self {
        Self { is_primary: true, ..self }
    }

    pub(super) fn enabled_if(self, is_enabled: bool) -> Self {
        Self { message: self.message.filter(|_| is_enabled), ..self }
    }

    /// Returns the buttons that lead on from a solved level: along the course, to the next level if the course has a
    /// lesson first, and to the level's own lesson.
    pub(super) fn after_level(level: &Level) -> Vec<Self> {
        let (label, message) = way_on(level.name);
        let next_level = level.next().filter(|_| matches!(message, Message::Lesson(_)));
        let next_level = next_level.map(|next| {
            Self::new(text!("Next puzzle"), RunMessage::OpenPuzzle(next.name.to_owned()))
        });
        let lesson = Self::new(text!("Open its lesson"), PuzzleMessage::OpenLesson);
        [Self::new(label, message).primary()]
            .into_iter()
            .chain(next_level)
            .chain([lesson])
            .collect()
    }
}

impl Table {
    /// Returns the table of a position, without a caption, goals or buttons.
    pub(super) fn new(title: String, position: &Replay, board: Board) -> Self {
        let quorum = position.lab.cluster().quorum();
        Self {
            title,
            caption: Caption::new("", ""),
            diagram: diagram_of(position),
            value_marks: value_marks(position).into(),
            role: Caption::new(
                text!("You are the network"),
                text!("A message arrives only when you tap it."),
            ),
            goals: Vec::new(),
            quorum: [quorum.n(), quorum.r(), quorum.w()],
            facts: facts(position),
            status: count!(board.move_count as u64, "# move", "# moves"),
            board,
            faults: Vec::new(),
            actions: Vec::new(),
            claims: Vec::new(),
            design: None,
            scope: None,
            overlap: None,
            is_solved: false,
            way_back: None,
        }
    }
}

/// Returns the diagram of the moves that have led to a position.
pub(crate) fn diagram_of(position: &Replay) -> MessagesFrame {
    let mut idle_clients = Vec::new();
    for request in position.puzzle().requests() {
        if !idle_clients.contains(&request.client) {
            idle_clients.push(request.client);
        }
    }
    MessagesFrame {
        sequence: position.diagram().into(),
        idle_nodes: position.lab.members(),
        idle_clients,
        frozen_at: Some(position.lab.now()),
        ..MessagesFrame::default()
    }
}

/// Gives each value of a puzzle its mark. The marks are the same in every position.
pub(crate) fn value_marks(position: &Replay) -> ValueMarks {
    let puzzle = position.puzzle();
    let holdings = holdings_of(puzzle.start(), puzzle.key());
    let starting = holdings.nodes.iter().flat_map(|held| &held.values);
    let written = puzzle.requests().iter().filter_map(|request| request.value.as_ref());
    let mut marks = ValueMarks::default();
    marks.assign(&starting.chain(written).map(String::as_str).collect::<Vec<_>>());
    marks
}

fn facts(position: &Replay) -> Vec<String> {
    let settings = position.lab.cluster().settings();
    let faults = position.puzzle().faults();
    let mechanisms = [
        (
            position.lab.cluster().quorum().r() > 1,
            text!("A read compares its answers, and drops the older values."),
        ),
        (
            faults.crashes > 0,
            text!("A crashed node is back at once with its disk, but forgets its open requests."),
        ),
        (faults.wipes > 0, text!("A wiped node is back at once, with an empty disk.")),
        (faults.timeouts > 0, text!("A timeout makes every open request fail.")),
        (
            settings.read_repair == ReadRepair::Blocking,
            text!(
                "Blocking read repair: before a read answers, it repairs the stale replicas that it has heard."
            ),
        ),
        (
            settings.read_repair == ReadRepair::Asynchronous,
            text!("Read repair: a read repairs stale replicas after it has answered."),
        ),
        (
            settings.versions.order == Order::LastWriteWins,
            text!("Last write wins: the value with the later timestamp stays."),
        ),
        (
            settings.quorum.sloppy,
            text!("Sloppy quorum: a fallback takes the place of a replica that is out of reach."),
        ),
        (settings.quorum.register, text!("The key is a linearizable register.")),
    ];
    let mechanisms =
        mechanisms.into_iter().filter(|(is_on, _)| *is_on).map(|(_, sentence)| sentence.to_owned());
    mechanisms.chain(position.puzzle().start_description().iter().cloned()).collect()
}

/// Divides a text into its first sentence and the rest.
pub(super) fn two_part_caption(text: &str) -> Caption {
    let (headline, detail) = text.split_at(text.find(". ").map_or(text.len(), |end| end + 1));
    Caption::new(headline, detail.trim_start())
}

/// Describes the progress of a search.
pub(crate) fn describe_search(state_count: u32) -> String {
    count!(state_count, "Searching: # state …", "Searching: # states …")
}

pub(crate) fn describe_proof(state_count: u32) -> String {
    count!(state_count, "# state was checked.", "All # states were checked.")
}
