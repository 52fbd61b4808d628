//! Invariants: whether their list is open, and what it holds.

use std::rc::Rc;

use ringside_lab::promises::InvariantStatus;
use ringside_language::text;

/// The invariants in a snapshot.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct InvariantsFrame {
    /// The number of invariants that the run has broken so far.
    pub(crate) broken: usize,
    /// The list, while it is open.
    pub(crate) list: Option<Rc<Vec<InvariantStatus>>>,
}

impl InvariantsFrame {
    /// Describes the state of the run in a few words.
    pub(crate) fn words(&self) -> String {
        match self.broken {
            0 => text!("none broken").to_owned(),
            broken => text!("{broken} broken"),
        }
    }
}
