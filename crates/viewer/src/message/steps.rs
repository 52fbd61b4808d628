//! What Next and Previous do. The keys of a presenter's remote, the buttons, a lecture and an embedding page all read it here.

use super::Message;

/// What Next and Previous would do now.
#[derive(Clone, Debug)]
pub struct Steps {
    next: StepAction,
    previous: StepAction,
}

/// What one of Next and Previous would do.
#[derive(Clone, Debug)]
pub(crate) enum StepAction {
    /// Goes to another step of what is presented.
    Within(Message),
    /// Goes beyond it, such as to a lesson's challenge or to the run's next event. A lecture or an embedding page takes the
    /// key instead.
    Beyond(Message),
    Nothing,
}

impl Steps {
    /// Asks `action` for Next (`true`) and for Previous.
    pub(crate) fn new(action: impl Fn(bool) -> StepAction) -> Self {
        Self { next: action(true), previous: action(false) }
    }

    /// Returns the message that leads to the next or the previous step, if there is one.
    pub const fn message(&self, forward: bool) -> Option<&Message> {
        match if forward { &self.next } else { &self.previous } {
            StepAction::Within(message) => Some(message),
            StepAction::Beyond(_) | StepAction::Nothing => None,
        }
    }

    /// Whether there is a next or a previous step.
    pub const fn has(&self, forward: bool) -> bool {
        self.message(forward).is_some()
    }
}

impl StepAction {
    pub(crate) fn new(message: impl Into<Message>, is_within: bool) -> Self {
        if is_within { Self::Within(message.into()) } else { Self::Beyond(message.into()) }
    }

    pub(crate) const fn is_within(&self) -> bool {
        matches!(self, Self::Within(_))
    }
}
