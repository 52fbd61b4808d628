//! Where the user is in a lecture. A lecture stands above the guide, so this adds to the user's [`Place`](super::place::Place).
//!
//! An address has only `lecture=SOURCE`. The tab's copy adds the step, as in `lecture-at=edit~0~2`.

pub(crate) const OWN_PREFIX: &str = "my.";
pub(crate) const PLAN_PREFIX: &str = "plan.";

/// The open lecture, and its selected or presented step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LecturePlace {
    /// `my.NUMBER` for one of the user's own, `plan.MINUTES` for a class plan, or else the packed lecture.
    pub source: String,
    pub mode: LectureMode,
    pub stop: Stop,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum LectureMode {
    /// The lecture has yet to show its step.
    #[default]
    Opening,
    /// The outline is open.
    Editing,
    Presenting,
    /// It is presented, and the run is on its way to the step.
    Playing,
    /// The steps are shown one after the other, for their pictures.
    Handout,
}

/// A step or a ready part, by its indices. The index of the part after the last one means the lecture's end.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Stop {
    pub part: usize,
    pub step: usize,
}

/// A lecture whose last change the browser has refused to store.
#[derive(Clone, Debug)]
pub(crate) struct UnstoredLecture {
    pub(crate) source: String,
    /// What the storage really has for it.
    pub(crate) stored: Option<String>,
}

const MODES: [(&str, LectureMode); 3] = [
    ("edit", LectureMode::Editing),
    ("present", LectureMode::Presenting),
    ("play", LectureMode::Playing),
];

impl LecturePlace {
    pub(crate) fn new(source: String) -> Self {
        Self { source, mode: LectureMode::Opening, stop: Stop::default() }
    }

    /// Whether a link has brought the lecture, which is then neither the user's own nor a class plan.
    pub(crate) fn is_from_link(&self) -> bool {
        !self.source.starts_with(OWN_PREFIX) && !self.source.starts_with(PLAN_PREFIX)
    }

    /// Reads the value of `lecture-at`.
    pub(super) fn go_to(&mut self, text: &str) {
        let mut fields = text.split('~');
        let name = fields.next();
        self.mode = MODES
            .iter()
            .find(|(other, _)| Some(*other) == name)
            .map_or(self.mode, |(_, mode)| *mode);
        let mut index = || fields.next().and_then(|index| index.parse().ok()).unwrap_or_default();
        self.stop = Stop { part: index(), step: index() };
    }

    /// Returns the value of `lecture-at`, or `None` before the first step.
    pub(super) fn encode_step(&self) -> Option<String> {
        let (name, _) = MODES.iter().find(|(_, mode)| *mode == self.mode)?;
        Some(format!("{name}~{}~{}", self.stop.part, self.stop.step))
    }
}

impl Stop {
    pub const fn start_of(part: usize) -> Self {
        Self { part, step: 0 }
    }
}
