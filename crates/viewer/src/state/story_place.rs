//! How far a story has come, and how an address says so.

/// A position in a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoryPosition {
    /// The step with this index.
    Step(usize),
    /// The rules at the end.
    Summary,
}

/// The place in a story: `step=3`, `step=end`, or `step=3~waits`. Steps count from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoryPlace {
    pub position: StoryPosition,
    /// Whether the user has turned to something else, so that the run and the view are her own.
    pub is_suspended: bool,
}

impl StoryPlace {
    pub(super) fn parse(text: &str) -> Option<Self> {
        let step = text.strip_suffix("~waits");
        let position = match step.unwrap_or(text) {
            "end" => StoryPosition::Summary,
            number => StoryPosition::Step(number.parse::<usize>().ok()?.checked_sub(1)?),
        };
        Some(Self { position, is_suspended: step.is_some() })
    }

    pub(super) fn encode(self) -> String {
        let step = match self.position {
            StoryPosition::Step(index) => (index + 1).to_string(),
            StoryPosition::Summary => "end".to_owned(),
        };
        if self.is_suspended { step + "~waits" } else { step }
    }
}
