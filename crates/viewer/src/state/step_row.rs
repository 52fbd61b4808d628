//! The row under the caption that leads through a presented example or a lecture, in place of the offers.

use ringside_language::text;

/// Where a presentation stands, and how it goes on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepRow {
    pub title: String,
    /// The number of the shown step, which is 0 before the first one.
    pub number: usize,
    /// The number of steps, or 0 if they are not counted.
    pub count: usize,
    pub next: NextStep,
    /// The longest of the buttons that the presentation has. Every other one is as wide, so that nothing moves.
    pub widest: NextStep,
}

/// What the forward key of a presentation does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NextStep {
    Step,
    Answer,
    /// Nothing is left.
    End,
}

impl StepRow {
    /// Returns what follows the title, such as " · 2 of 7".
    pub fn position(&self) -> String {
        if self.count == 0 {
            return String::new();
        }
        format!(" · {}", text!("{part} of {cases}", part = self.number, cases = self.count))
    }

    pub fn short_title(&self) -> String {
        ringside_lab::format::shortened(&self.title, 40)
    }
}

impl NextStep {
    /// Returns the words on the button.
    pub fn label(self) -> &'static str {
        match self {
            Self::Step => text!("Next"),
            Self::Answer => text!("Show the answer"),
            Self::End => text!("The end"),
        }
    }
}
