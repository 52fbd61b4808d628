//! The position in a typed example, while its editor is open.

use std::rc::Rc;

use ringside_lab::RequestId;

/// The line of a typed example that the app shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExamplePosition {
    /// The number of the line, from 1, or 0 before the first action.
    pub line: u32,
    /// Whether the lines are presented one by one.
    pub is_presenting: bool,
    /// The requests that the Messages view draws, with the current line's request last. It is `None` for a history,
    /// which has its own picture.
    pub(crate) requests: Option<Rc<[RequestId]>>,
}
