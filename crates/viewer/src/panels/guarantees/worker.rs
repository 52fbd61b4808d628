//! The worker that does model checking: it tries every interleaving of the messages of a few operations.

use std::collections::VecDeque;

use ringside_lab::model_checking::{Inquiry, Limits, ModelSetup, Question};

use crate::worker::{Worker, decode, encode};

/// The limits of a search in the app, which must fit into the memory of a phone.
pub(crate) const LIMITS: Limits = Limits { states: 300_000, megabytes: 100 };

/// The most states of one step of a search.
pub(crate) const STEP: u32 = 500;

/// The prover. An order is a list of numbered questions, and replaces the previous list. Each answer has the number of
/// its question.
#[derive(Debug, Default)]
pub struct Prover {
    open: VecDeque<(u32, ModelSetup, Question)>,
    /// The unfinished search, with the number of its question.
    search: Option<(u32, Inquiry)>,
}

impl Worker for Prover {
    fn receive(&mut self, order: &[u8]) {
        let questions: Vec<_> = decode(order);
        self.open = questions.into();
        let first = self.open.front().map(|(number, ..)| *number);
        self.search.take_if(|(number, _)| first != Some(*number));
    }

    fn is_busy(&self) -> bool {
        !self.open.is_empty()
    }

    fn work(&mut self) -> Option<Vec<u8>> {
        let (number, setting, question) = self.open.front()?;
        let (_, search) =
            self.search.get_or_insert_with(|| (*number, Inquiry::new(setting, *question, LIMITS)));
        let answer = encode(&(*number, search.advance(STEP)?));
        self.open.pop_front();
        self.search = None;
        Some(answer)
    }
}
