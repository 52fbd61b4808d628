//! What the editor and a presented example show, as plain data.

use std::rc::Rc;

use ringside_teaching::example::ExampleError;
use ringside_teaching::ordering::Consistency;

use super::PuzzleNotes;

/// The editor as the app draws it.
#[derive(Debug, PartialEq)]
pub struct ExampleFrame {
    /// The text in the editor.
    pub text: Rc<str>,
    /// A counter that changes whenever the app, and not the user, changes the text. The text area is overwritten with
    /// `text` only then, so that the cursor and Undo work as usual while the user types.
    pub revision: u32,
    /// The number of the current line, starting at 1, or 0 if no line is current.
    pub line: u32,
    /// The answers, each with its line.
    pub answers: Vec<LineAnswer>,
    /// The numbers of the lines that the store runs after the setup. It is empty unless the text is a script.
    pub action_lines: Vec<u32>,
    /// The warnings about lines that probably mean something else, and the sentences that explain the verdict on a
    /// textbook history.
    pub notes: Vec<String>,
    /// The line that says how the text was read, unless it has a mistake or is being presented.
    pub summary: Option<String>,
    /// The consistency models that a textbook history is checked against, each with whether its verdict is shown.
    pub models: Vec<(Consistency, bool)>,
    /// What the last valid text describes.
    pub subject: Subject,
    /// What is known about the last valid text, if it is a puzzle.
    pub puzzle: Option<PuzzleNotes>,
    /// The first mistake in the text, if any.
    pub error: Option<ExampleError>,
    /// Whether the lines are presented one by one.
    pub is_presenting: bool,
    /// Whether an answer is hidden so that the class can guess it.
    pub is_answer_hidden: bool,
    /// Whether there is a previous step, and whether there is a next step.
    pub has_steps: [bool; 2],
    /// The state of the questions that have not been revealed.
    pub open_questions: OpenQuestions,
    /// The names of the user's other stored texts, the latest first.
    pub drafts: Vec<String>,
    /// Whether the shown text is one that the user has typed.
    pub is_draft: bool,
}

impl ExampleFrame {
    /// Whether requests to the store are being presented, which happens on the ordinary screen.
    pub fn is_presenting_script(&self) -> bool {
        self.is_presenting && self.subject == Subject::Store && self.puzzle.is_none()
    }
}

/// What a text describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// Requests to the store.
    Store,
    /// A history or a diagram of events, for which N, R and W mean nothing.
    Figure,
    /// A figure whose columns give the time, so that its lines must not be wrapped.
    Bars,
}

/// The state of the questions, up to the current line, whose answers have not been revealed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OpenQuestions {
    /// There are no such questions.
    None,
    /// Their answers are hidden.
    AnswersHidden,
    /// Their answers are shown for the moment, so that a picture can be saved with them.
    AnswersShown,
}

/// The answer beside a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LineAnswer {
    /// The number of the line.
    pub line: u32,
    /// The answer in a few words.
    pub text: String,
    /// The values that a read has returned.
    pub values: Vec<String>,
    /// Whether the request has failed or has no answer. If the line expects an answer: whether it got another.
    pub is_warning: bool,
}
