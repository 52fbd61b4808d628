//! The position in a typed example, while its editor is open.

use std::rc::Rc;

use ringside_lab::{Instant, RequestId};

use super::{Guide, State};
use crate::state::place::{ExampleStep, Place, Step};

/// The line of a typed example that the app shows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ExamplePosition {
    pub(super) step: ExampleStep,
    requests: Option<Rc<[RequestId]>>,
    hidden_requests: Vec<(Instant, RequestId)>,
    is_figure: bool,
    /// Whether it has a previous and a next step.
    pub(super) has_steps: [bool; 2],
}

impl ExamplePosition {
    /// Returns the number of the line, from 1, or 0 before the first action.
    pub(crate) const fn line(&self) -> u32 {
        self.step.line
    }

    /// Returns the [slide](ExampleStep::slide).
    pub(crate) const fn slide(&self) -> Option<usize> {
        self.step.slide
    }

    /// Whether the lines are presented one by one.
    pub(crate) const fn is_presenting(&self) -> bool {
        self.step.is_presenting
    }

    /// Returns the requests that the Messages view draws, with the current line's request last. It returns `None` for
    /// a history or a diagram of events, which has its own picture.
    pub(crate) fn requests(&self) -> Option<Rc<[RequestId]>> {
        self.requests.clone()
    }

    /// Returns the requests that the Messages view draws as question marks, each with the last moment before it begins.
    pub(crate) fn hidden_requests(&self) -> &[(Instant, RequestId)] {
        &self.hidden_requests
    }
}

impl Guide {
    /// Returns the position in the typed example, if its editor is open.
    pub(crate) const fn example(&self) -> Option<&ExamplePosition> {
        match &self.state {
            State::Example(position) => Some(position),
            _ => None,
        }
    }

    /// Whether the editor shows a history or a diagram of events, in which the store takes no part.
    pub fn shows_figure(&self) -> bool {
        self.example().is_some_and(|position| position.is_figure)
    }

    pub(crate) const fn set_figure(&mut self) {
        if let State::Example(position) = &mut self.state {
            position.is_figure = true;
        }
    }

    /// Opens a typed example before its first line. Any story must have been closed.
    pub(crate) fn begin_example(&mut self, is_presenting: bool) {
        debug_assert!(self.story().is_none(), "the story would not give the speed back");
        let position = ExamplePosition {
            step: ExampleStep { line: 0, slide: None, is_presenting },
            requests: None,
            hidden_requests: Vec::new(),
            is_figure: false,
            has_steps: [false, true],
        };
        self.state = State::Example(position);
    }

    pub(crate) fn end_example(&mut self) {
        if matches!(
            self.state,
            State::Example(_) | State::Waiting(Place { step: Step::Example(_), .. })
        ) {
            self.state = State::Free;
        }
    }

    /// Goes to a line of the open example. See [`ExamplePosition::requests`] for `requests`.
    pub(crate) fn show_line(&mut self, line: u32, requests: Option<Rc<[RequestId]>>) {
        if let State::Example(position) = &mut self.state {
            position.step.line = line;
            position.requests = requests;
        }
    }

    /// Sets the [slide](ExampleStep::slide) of the open example.
    pub(crate) const fn show_slide(&mut self, slide: Option<usize>) {
        if let State::Example(position) = &mut self.state {
            position.step.slide = slide;
        }
    }

    /// Sets the [`ExamplePosition::hidden_requests`] of the open example.
    pub(crate) fn set_hidden_requests(&mut self, requests: Vec<(Instant, RequestId)>) {
        if let State::Example(position) = &mut self.state {
            position.hidden_requests = requests;
        }
    }

    /// Begins or ends the presentation of the open example.
    pub(crate) const fn set_presenting(&mut self, is_presenting: bool) {
        if let State::Example(position) = &mut self.state {
            position.step.is_presenting = is_presenting;
        }
    }
}
