//! The position in a puzzle: the moves that are allowed, and what a board shows.

use std::sync::Arc;

use ringside_model_checker::{Answer, Faults, RunStep, Standing, Through, Wanted};
use ringside_store::{Instant, NodeId};

use super::replay::BegunOperation;
use super::{Puzzle, Replay, SentMessage};
use crate::frame::operation_frame;
use crate::views::messages::build::messages_data;
use crate::views::messages::{MessageEnding, MessagesData};
use crate::views::versions::{LineageVersion, lineage};

/// How far a request of a puzzle has come.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RequestState {
    /// It waits for the answer to the request with this index.
    Waiting(usize),
    /// It can begin.
    Ready,
    /// Its coordinator is counting votes. With enough votes, the coordinator still waits for its repairs.
    Open {
        /// The coordinator.
        coordinator: NodeId,
        /// The votes so far.
        votes: u16,
        /// The votes that are needed.
        needed: u16,
    },
    /// This node was its coordinator, and has crashed. Only a timeout can end the request.
    Forgotten(NodeId),
    /// It has succeeded, and has read or written these values.
    Answered(Vec<String>),
    /// It has failed.
    Failed,
}

impl Replay {
    /// Returns the puzzle.
    pub const fn puzzle(&self) -> &Arc<Puzzle> {
        &self.puzzle
    }

    /// Returns the moves so far.
    pub fn moves(&self) -> &[RunStep] {
        &self.moves
    }

    /// Returns all messages that were sent between nodes, oldest first.
    pub fn sent_messages(&self) -> &[SentMessage] {
        &self.messages
    }

    /// Compares the answers so far with the wanted answers.
    pub fn standing(&self) -> Standing {
        let requests = self.puzzle.requests().iter().enumerate();
        Standing::of(
            requests.filter_map(|(index, request)| {
                Some((request.wanted.as_ref()?, self.answer(index)))
            }),
        )
    }

    /// Compares the answer of one request with its wanted answer.
    pub fn standing_of(&self, index: usize) -> Standing {
        let wanted = self.puzzle.requests()[index].wanted.iter();
        Standing::of(wanted.map(|wanted| (wanted, self.answer(index))))
    }

    /// Returns the faults that the player may still cause.
    pub fn remaining_faults(&self) -> Faults {
        let mut faults = self.puzzle.faults;
        for step in &self.moves {
            let count = match step {
                RunStep::Crash { is_wiped: false, .. } => &mut faults.crashes,
                RunStep::Crash { is_wiped: true, .. } => &mut faults.wipes,
                RunStep::Timeout => &mut faults.timeouts,
                _ => continue,
            };
            *count = count.saturating_sub(1);
        }
        faults
    }

    /// Lists the moves that a player may make now. There are none after a win.
    pub fn allowed_moves(&self) -> Vec<RunStep> {
        let mut moves = Vec::new();
        if self.standing() == Standing::Won {
            return moves;
        }
        let nodes = self.lab.members();
        for (operation, request) in self.puzzle.requests().iter().enumerate() {
            if self.operations[operation].is_none() && self.awaited_request(operation).is_none() {
                let may_coordinate = |node: &&NodeId| match request.through {
                    Through::Any | Through::Another => true,
                    Through::Node(named) => **node == named,
                    Through::Among(mask) => mask >> node.0 & 1 == 1,
                };
                let coordinators = nodes.iter().filter(may_coordinate);
                moves.extend(coordinators.map(|&through| RunStep::Begin { operation, through }));
            }
        }
        let waiting = self.messages.iter().filter(|message| message.ended_in.is_none());
        moves.extend(waiting.map(|message| RunStep::Deliver(message.name)));
        let faults = self.remaining_faults();
        for (is_wiped, count) in [(false, faults.crashes), (true, faults.wipes)] {
            if count > 0 {
                moves.extend(nodes.iter().map(|&node| RunStep::Crash { node, is_wiped }));
            }
        }
        let is_open = |begun: &BegunOperation| begun.answer.is_none() || self.is_coordinated(begun);
        if faults.timeouts > 0 && self.operations.iter().flatten().any(is_open) {
            moves.push(RunStep::Timeout);
        }
        moves
    }

    /// Returns the last request that must still end before the request with this index can begin.
    fn awaited_request(&self, index: usize) -> Option<usize> {
        let requests = self.puzzle.requests();
        (0..index).rev().find(|&earlier| {
            let is_needed = requests[index].waits_for >> earlier & 1 == 1
                || requests[earlier].client == requests[index].client;
            is_needed && self.answer(earlier).is_none()
        })
    }

    /// Whether the coordinator of an operation still remembers the operation.
    fn is_coordinated(&self, begun: &BegunOperation) -> bool {
        let node = self.lab.cluster().node(begun.coordinator).and_then(|view| view.node);
        node.is_some_and(|node| node.is_coordinating(begun.request))
    }

    /// Returns how far the request with this index has come.
    pub fn request_state(&self, index: usize) -> RequestState {
        let Some(begun) = &self.operations[index] else {
            return self.awaited_request(index).map_or(RequestState::Ready, RequestState::Waiting);
        };
        match &begun.answer {
            Some(Answer::Failed) => RequestState::Failed,
            Some(Answer::Versions(versions)) => RequestState::Answered(
                versions.values().map(|value| value.as_str().to_owned()).collect(),
            ),
            None if !self.is_coordinated(begun) => RequestState::Forgotten(begun.coordinator),
            None => {
                let frame = operation_frame(&self.lab.entries_of(begun.request));
                let (votes, needed) =
                    frame.map_or((0, 0), |frame| (frame.counted_votes.len() as u16, frame.needed));
                RequestState::Open { coordinator: begun.coordinator, votes, needed }
            }
        }
    }

    /// Returns the timestamp that an operation's coordinator gave its write, or `None` if it has given none.
    pub fn timestamp_of(&self, index: usize) -> Option<Instant> {
        let request = self.operations[index].as_ref()?.request;
        let versions = lineage(&self.lab, self.puzzle.key()).versions;
        let is_own = |version: &&LineageVersion| {
            version.writer.is_some_and(|writer| writer.request == request)
        };
        versions.iter().find(is_own)?.wall_time
    }

    /// Returns the diagram of the moves so far. The messages that still wait are left out.
    pub fn diagram(&self) -> MessagesData {
        let begun = self.operations.iter().flatten();
        let tasks: Vec<_> = begun.map(|begun| self.lab.entries_of(begun.request)).collect();
        let mut data = messages_data(&self.lab, &tasks);
        data.steps
            .retain(|step| step.arrow().is_none_or(|arrow| arrow.ending != MessageEnding::Stalled));
        data.add_anomalies(&self.lab);
        data.add_faults(&self.lab, self.puzzle.start.entries_written()..u64::MAX);
        data
    }

    /// Returns the puzzle whose goal is to get the answers of this replay.
    pub fn to_puzzle(&self) -> Puzzle {
        let mut puzzle = Puzzle::clone(&self.puzzle);
        for (index, request) in puzzle.script.operations.iter_mut().enumerate() {
            request.wanted = self.answer(index).map(|answer| match answer {
                Answer::Failed => Wanted::Failure,
                Answer::Versions(_) if request.value.is_some() => Wanted::Success,
                Answer::Versions(versions) => Wanted::Values(versions.values().cloned().collect()),
            });
            if request.through == Through::Another {
                request.through = Through::Any;
            }
        }
        puzzle
    }
}
