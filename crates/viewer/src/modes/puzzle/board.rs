//! The board: the people with their requests, the nodes with their values, and the messages that wait.

use ringside_lab::answers::holdings_of;
use ringside_lab::format::{capitalised, client_text, list, moment};
use ringside_lab::model_checking::{Replay, RequestState, RunStep, SentMessage, Through};
use ringside_lab::settings::Order;
use ringside_lab::{Contents, Instant, MessageKind, NodeId, Operation};
use ringside_language::text;

use crate::message::{PendingChoice, PuzzleMessage};

/// A position, as the app draws it.
#[derive(Clone, Debug, PartialEq)]
pub struct Board {
    /// The people, each with the player's name and their requests.
    pub people: Vec<(String, Vec<BoardRequest>)>,
    /// The nodes.
    pub nodes: Vec<BoardNode>,
    /// The links that a partition has cut, each as its sender and its receiver.
    pub cuts: Vec<(NodeId, NodeId)>,
    /// All messages that were ever sent, oldest first. Only those that wait are drawn.
    pub messages: Vec<BoardMessage>,
    /// The number of moves so far.
    pub move_count: usize,
    /// Whether the last move has just been made, so that its message travels.
    pub is_last_move_new: bool,
}

/// What a tap does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tap {
    /// The message that the tap sends.
    pub message: PuzzleMessage,
    /// Whether a hint points to this tap.
    pub is_lit: bool,
}

/// A request of a person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BoardRequest {
    /// The request in a few words, such as `Write yellow`, with its number if the person has several requests.
    pub label: String,
    /// How far the request has come.
    pub state: RequestState,
    /// The state in a few words. It is empty if the request can begin at any node.
    pub detail: String,
    /// The timestamp of the write, if the last write wins.
    pub timestamp: Option<String>,
    /// The whole request in a sentence, for screen readers.
    pub description: String,
    /// Whether the player is choosing its coordinator.
    pub is_chosen: bool,
    /// What a tap does, if anything.
    pub tap: Option<Tap>,
}

/// A node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BoardNode {
    /// The node.
    pub node: NodeId,
    /// The values on its disk, or else those of a hint that it keeps.
    pub values: Vec<String>,
    /// What it holds, in a few words.
    pub label: String,
    /// The timestamp of its value, if the last write wins.
    pub timestamp: Option<String>,
    /// Whether it is a replica of the key.
    pub is_replica: bool,
    /// The node in a sentence, for screen readers.
    pub description: String,
    /// What a tap does, if anything.
    pub tap: Option<Tap>,
}

/// A message between two nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct BoardMessage {
    /// The message.
    pub sent: SentMessage,
    /// What kind of message it is, in one short word.
    pub kind: &'static str,
    /// Whose request it serves, such as `Ben 2`.
    pub owner: String,
    /// What its delivery does, in a sentence.
    pub description: String,
    /// Whether its request has ended, and it carries nothing that its receiver would store.
    pub is_late: bool,
    /// What a tap does, if anything.
    pub tap: Option<Tap>,
}

/// What the player can do on a board.
#[derive(Default)]
pub(super) struct Controls {
    pub(super) allowed_moves: Vec<RunStep>,
    pub(super) pending: Option<PendingChoice>,
    /// The move that a hint points to.
    pub(super) lit_move: Option<RunStep>,
}

impl Controls {
    /// Returns the tap that makes a move, if the move is allowed.
    pub(super) fn tap(&self, step: RunStep) -> Option<Tap> {
        let tap = Tap { message: PuzzleMessage::Move(step), is_lit: self.lit_move == Some(step) };
        self.allowed_moves.contains(&step).then_some(tap)
    }

    /// Returns the tap that begins or cancels a choice. If there is nothing to choose, the tap makes the only move.
    pub(super) fn first_tap(&self, choice: PendingChoice) -> Option<Tap> {
        let belongs = |step: &&RunStep| match (choice, **step) {
            (PendingChoice::Coordinator(index), RunStep::Begin { operation, .. }) => {
                index == operation
            }
            (PendingChoice::Crash { is_wiped: wanted }, RunStep::Crash { is_wiped, .. }) => {
                wanted == is_wiped
            }
            _ => false,
        };
        let is_pending = self.pending == Some(choice);
        match self.allowed_moves.iter().filter(belongs).collect::<Vec<_>>()[..] {
            [] => None,
            [step] => self.tap(*step),
            _ => Some(Tap {
                message: PuzzleMessage::Choose((!is_pending).then_some(choice)),
                is_lit: !is_pending && self.lit_move.iter().any(|step| belongs(&step)),
            }),
        }
    }

    /// Returns the move that a tap on a node would make now.
    fn move_at(&self, node: NodeId) -> Option<RunStep> {
        match self.pending? {
            PendingChoice::Coordinator(operation) => {
                Some(RunStep::Begin { operation, through: node })
            }
            PendingChoice::Crash { is_wiped } => Some(RunStep::Crash { node, is_wiped }),
            PendingChoice::Reason => None,
        }
    }
}

impl Board {
    pub(super) fn new(position: &Replay, controls: &Controls, is_last_move_new: bool) -> Self {
        let puzzle = position.puzzle();
        let mut people: Vec<(String, Vec<BoardRequest>)> = Vec::new();
        for index in 0..puzzle.requests().len() {
            let name = puzzle.person(index);
            let request = board_request(position, index, controls);
            match people.iter_mut().find(|(other, _)| *other == name) {
                Some((_, requests)) => requests.push(request),
                None => people.push((name, vec![request])),
            }
        }
        let messages = position.sent_messages().iter();
        Self {
            people,
            nodes: board_nodes(position, controls),
            cuts: position.lab.cluster().cuts().iter().copied().collect(),
            messages: messages.map(|sent| board_message(position, sent, controls)).collect(),
            move_count: position.moves().len(),
            is_last_move_new,
        }
    }
}

fn values_text(values: &[String]) -> String {
    if values.is_empty() {
        return text!("nothing").to_owned();
    }
    list(&values.iter().map(|value| client_text(value)).collect::<Vec<_>>())
}

/// Formats the timestamp that `find` returns, if timestamps order the puzzle's versions.
fn shown_timestamp(position: &Replay, find: &dyn Fn() -> Option<Instant>) -> Option<String> {
    let settings = position.lab.cluster().settings();
    let has_timestamps = settings.order() == Order::LastWriteWins && !settings.quorum.register;
    has_timestamps.then(find)?.map(moment)
}

/// Adds a timestamp to a description for screen readers.
fn with_timestamp(description: &str, timestamp: Option<&str>) -> String {
    match timestamp {
        Some(at) => format!("{description} ({})", text!("timestamp {at}")),
        None => description.to_owned(),
    }
}

fn board_request(position: &Replay, index: usize, controls: &Controls) -> BoardRequest {
    let puzzle = position.puzzle();
    let request = &puzzle.requests()[index];
    let action = match (&request.value, request.operation) {
        (Some(value), _) => text!("Write {value}", value = client_text(value)),
        (None, Operation::Get) => text!("Read" in "button").to_owned(),
        (None, _) => text!("Delete" in "button").to_owned(),
    };
    let label = match puzzle.number(index) {
        Some(number) => format!("{number}. {action}"),
        None => action,
    };
    let state = position.request_state(index);
    let detail = match &state {
        RequestState::Waiting(earlier) => {
            text!("waits for {request}", request = puzzle.request_name(*earlier))
        }
        RequestState::Ready => match request.through {
            Through::Node(node) => text!("through {node}"),
            _ => String::new(),
        },
        RequestState::Open { coordinator, votes, needed } if votes < needed => {
            if request.operation == Operation::Get {
                text!("{coordinator} has {votes} of {needed} answers")
            } else {
                text!("{coordinator} has {votes} of {needed} confirmations")
            }
        }
        RequestState::Open { coordinator, .. } => text!("{coordinator} repairs first"),
        RequestState::Forgotten(coordinator) => text!("{coordinator} has forgotten it"),
        RequestState::Answered(values) if request.operation == Operation::Get => {
            values_text(values)
        }
        RequestState::Answered(_) => text!("succeeded").to_owned(),
        RequestState::Failed => text!("failed").to_owned(),
    };
    let choice = PendingChoice::Coordinator(index);
    let timestamp = shown_timestamp(position, &|| position.timestamp_of(index));
    let description = format!("{}: {label} {detail}", puzzle.person(index));
    BoardRequest {
        description: with_timestamp(description.trim_end(), timestamp.as_deref()),
        timestamp,
        label,
        state,
        detail,
        is_chosen: controls.pending == Some(choice),
        tap: controls.first_tap(choice),
    }
}

fn board_nodes(position: &Replay, controls: &Controls) -> Vec<BoardNode> {
    let holdings = holdings_of(&position.lab, position.puzzle().key());
    let nodes = holdings.nodes.iter().map(|held| {
        let node = held.node;
        let is_replica = holdings.replicas.contains(&node);
        let hint = holdings.hints.iter().find(|hint| hint.holder == node && held.values.is_empty());
        let values = hint.map_or(&held.values, |hint| &hint.values).clone();
        let (label, words) = match hint {
            Some(hint) => {
                let label = text!("hint for {replica}", replica = hint.replica);
                let words = format!("{} ({label})", values_text(&values));
                (label, words)
            }
            None if held.is_deleted => (text!("deleted").to_owned(), text!("nothing").to_owned()),
            None if !is_replica => (text!("no replica").to_owned(), values_text(&values)),
            None => (values_text(&values), values_text(&values)),
        };
        let step = controls.move_at(node);
        let timestamp = shown_timestamp(position, &|| {
            let disk = position.lab.cluster().node(node)?.disk;
            Some(disk.get(&position.lab.key(position.puzzle().key()))?.iter().next()?.written)
        });
        let holding =
            text!("{node} holds {words}.", words = with_timestamp(&words, timestamp.as_deref()));
        let description = match step {
            Some(step) => format!("{} {holding}", describe_move(position, step)),
            None => holding,
        };
        BoardNode {
            node,
            values,
            label,
            timestamp,
            is_replica,
            description,
            tap: step.and_then(|step| controls.tap(step)),
        }
    });
    nodes.collect()
}

fn board_message(position: &Replay, sent: &SentMessage, controls: &Controls) -> BoardMessage {
    let puzzle = position.puzzle();
    let index = sent.name.operation;
    let person = puzzle.person(index);
    let has_ended = matches!(
        position.request_state(index),
        RequestState::Answered(_) | RequestState::Failed | RequestState::Forgotten(_)
    );
    let is_stored =
        matches!(sent.name.kind, MessageKind::Write | MessageKind::Repair | MessageKind::Hint);
    let step = RunStep::Deliver(sent.name);
    BoardMessage {
        sent: sent.clone(),
        kind: match (sent.name.kind, &sent.contents) {
            (MessageKind::Repair, _) => text!("repair" in "card"),
            (MessageKind::Hint, _) => text!("hint" in "card"),
            (MessageKind::Write, _) => text!("write" in "card"),
            (MessageKind::ReadAnswer, _) => text!("answer" in "card"),
            (_, Contents::Question) => text!("question" in "card"),
            (_, Contents::Acknowledgement) => text!("confirm" in "card"),
            _ => text!("message" in "card"),
        },
        owner: puzzle
            .number(index)
            .map_or_else(|| person.clone(), |number| format!("{person} {number}")),
        description: describe_move(position, step),
        is_late: has_ended && !is_stored,
        tap: controls.tap(step),
    }
}

/// Describes a move as an instruction.
pub(super) fn describe_move(position: &Replay, step: RunStep) -> String {
    let puzzle = position.puzzle();
    match step {
        RunStep::Begin { operation, through } => {
            text!("Start {request} at {through}.", request = puzzle.request_name(operation))
        }
        RunStep::Deliver(name) | RunStep::Lose(name) | RunStep::Duplicate(name) => {
            let sent = position.sent_messages().iter().find(|sent| sent.name == name);
            text!(
                "Deliver {contents} from {from} to {to}, for {request}.",
                contents = sent.map_or_default(SentMessage::describe_contents),
                from = name.from,
                to = name.to,
                request = puzzle.request_name(name.operation)
            )
        }
        RunStep::Crash { node, is_wiped: false } => text!("Crash {node}."),
        RunStep::Crash { node, is_wiped: true } => text!("Wipe the disk of {node}."),
        RunStep::Timeout => text!("Let the open requests time out.").to_owned(),
    }
}

/// Says what the last move of `after` has done, and which requests it has ended.
pub(super) fn describe_result(before: &Replay, after: &Replay) -> String {
    let puzzle = after.puzzle();
    let mut sentences = Vec::from_iter(after.steps.last().map(|(_, sentence)| sentence.clone()));
    for (index, scripted) in puzzle.requests().iter().enumerate() {
        let request = capitalised(&puzzle.request_name(index));
        sentences.push(match after.request_state(index) {
            state if state == before.request_state(index) => continue,
            RequestState::Answered(values) if scripted.operation == Operation::Get => {
                text!("{request} returns {values}.", values = values_text(&values))
            }
            RequestState::Answered(_) => text!("{request} succeeds."),
            RequestState::Failed => text!("{request} fails."),
            _ => continue,
        });
    }
    sentences.join(" ")
}
