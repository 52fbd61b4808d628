//! Where the user is in a guide. The address, the tab's copy and every entry of the undo stack hold this one value.
//!
//! ```text
//!   intro=answered                        the opening
//!   intro=steps&step=4&since=1500000      the first five minutes
//!   tour=7&step=2&since=200000            the tour
//!   step=3   step=end                     a story
//!   lesson=stale.1&step=3&question=1~explain~0
//!   example=5&step=2&present=1
//! ```
//!
//! Steps count from 1. `step=3~waits` says that the user has left the guide at that step.

use ringside_lab::Instant;
use ringside_lab::story::opening::OpeningStage;

use super::lesson::{LessonPosition, QuestionPlace};

/// A guide, its step, and whether the user has left it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    pub step: Step,
    /// Whether the user has turned to something else, so that the run and the view are their own.
    pub is_away: bool,
}

/// A step of a guide.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    Opening(OpeningStage),
    Tour(TourStep),
    Story(StoryPosition),
    Lesson(LessonStep),
    Example(ExampleStep),
}

/// A step of the tour or of the first five minutes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TourStep {
    /// The index of the tour's part, or `None` in the first five minutes.
    pub part: Option<usize>,
    /// The number of steps that are done.
    pub steps_done: usize,
    /// The time at which the last of them was taken.
    pub began: Instant,
}

/// A position in a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoryPosition {
    /// The step with this index.
    Step(usize),
    /// The rules at the end.
    Summary,
}

/// A step of a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LessonStep {
    pub position: LessonPosition,
    /// The position in the story of the lesson's run, once that has shown a step.
    pub story: Option<StoryPosition>,
    /// The state of the run's questions, once one has been asked.
    pub question: Option<QuestionPlace>,
}

/// A step of a typed example.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExampleStep {
    /// The number of the line, from 1, or 0 before the first action.
    pub line: u32,
    /// The index of the slide of a history or a diagram. A question is slide 0 until its answer is revealed. `None`
    /// leaves the choice to the text.
    pub slide: Option<usize>,
    /// Whether the lines are presented one by one.
    pub is_presenting: bool,
}

const AWAY_SUFFIX: &str = "~waits";

/// The value of `intro` in the first five minutes.
const FIRST_MINUTES: &str = "steps";

/// The values of `intro` in the opening.
const STAGES: [(&str, OpeningStage); 6] = [
    ("nodes", OpeningStage::Introduction),
    ("key", OpeningStage::Key),
    ("replicas", OpeningStage::BeforeFirstRound),
    ("first", OpeningStage::FirstRound),
    ("answered", OpeningStage::Answered),
    ("later", OpeningStage::LaterRounds),
];

impl From<Step> for Place {
    fn from(step: Step) -> Self {
        Self { step, is_away: false }
    }
}

impl Place {
    /// The parameters of an address that hold a place.
    pub(super) const PARAMETERS: [&str; 8] =
        ["intro", "tour", "lesson", "example", "step", "since", "question", "present"];

    /// Reads a place from the parameters of an address, given as names and values.
    pub(super) fn parse(parameters: &[(&str, String)]) -> Option<Self> {
        let value_of = |name: &str| {
            let (_, value) = parameters.iter().rfind(|(other, _)| *other == name)?;
            Some(value.as_str())
        };
        let step_text = value_of("step").unwrap_or_default();
        let story = StoryPosition::parse(step_text.trim_end_matches(AWAY_SUFFIX));
        let index = story.and_then(StoryPosition::index);
        let tour_step = |part| {
            let began_us = value_of("since").and_then(|text| text.parse().ok());
            let began = Instant::from_us(began_us.unwrap_or_default());
            Step::Tour(TourStep { part, steps_done: index.unwrap_or_default(), began })
        };
        let step =
            if let Some(number) = value_of("tour").and_then(|text| text.parse::<usize>().ok()) {
                tour_step(Some(number.saturating_sub(1)))
            } else if let Some(line) = value_of("example").and_then(|text| text.parse().ok()) {
                let is_presenting = value_of("present") == Some("1");
                Step::Example(ExampleStep { line, slide: index, is_presenting })
            } else if let Some(position) = value_of("lesson").map(LessonPosition::parse) {
                let question = value_of("question").and_then(QuestionPlace::parse);
                Step::Lesson(LessonStep { position, story, question })
            } else {
                match value_of("intro") {
                    Some(FIRST_MINUTES) => tour_step(None),
                    Some(name) => Step::Opening(STAGES.iter().find(|(other, _)| *other == name)?.1),
                    None => Step::Story(story?),
                }
            };
        Some(Self { step, is_away: step_text.ends_with(AWAY_SUFFIX) })
    }

    /// Lists the parameters that hold this place.
    pub(super) fn parameters(&self) -> Vec<(&'static str, String)> {
        let step = |position: Option<StoryPosition>| {
            let suffix = if self.is_away { AWAY_SUFFIX } else { "" };
            let text = position.map_or_default(StoryPosition::encode) + suffix;
            (!text.is_empty()).then_some(("step", text))
        };
        let parameters = match &self.step {
            Step::Opening(stage) => {
                let name = STAGES.iter().find(|(_, other)| other == stage);
                [name.map(|(name, _)| ("intro", (*name).to_owned())), None, None]
            }
            Step::Tour(TourStep { part, steps_done, began }) => [
                Some(match part {
                    Some(part) => ("tour", (part + 1).to_string()),
                    None => ("intro", FIRST_MINUTES.to_owned()),
                }),
                step((*steps_done > 0).then_some(StoryPosition::Step(*steps_done))),
                (*steps_done > 0).then(|| ("since", began.as_us().to_string())),
            ],
            Step::Story(position) => [step(Some(*position)), None, None],
            Step::Lesson(LessonStep { position, story, question }) => [
                Some(("lesson", position.encode())),
                step(*story),
                question.as_ref().map(|question| ("question", question.encode())),
            ],
            Step::Example(ExampleStep { line, slide, is_presenting }) => [
                Some(("example", line.to_string())),
                step(slide.map(StoryPosition::Step)),
                is_presenting.then(|| ("present", "1".to_owned())),
            ],
        };
        parameters.into_iter().flatten().collect()
    }

    /// Returns what a shared link keeps of this place. It leaves out the user's own answers, a guide that they have left,
    /// and the guides whose steps are their own actions.
    pub(crate) fn shared(self) -> Option<Self> {
        let step = match self.step {
            _ if self.is_away => return None,
            Step::Opening(_) | Step::Tour(_) => return None,
            Step::Lesson(lesson) => Step::Lesson(LessonStep { question: None, ..lesson }),
            Step::Example(example) if !example.is_presenting => {
                Step::Example(ExampleStep { slide: None, ..example })
            }
            step @ (Step::Story(_) | Step::Example(_)) => step,
        };
        Some(step.into())
    }
}

impl Step {
    /// Whether both steps are in the same part of the tour, in the same lesson, or else in guides of the same kind.
    pub(crate) fn has_guide_of(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Tour(one), Self::Tour(other)) => one.part == other.part,
            (Self::Lesson(one), Self::Lesson(other)) => one.position.name == other.position.name,
            _ => std::mem::discriminant(self) == std::mem::discriminant(other),
        }
    }
}

impl TourStep {
    /// Returns the beginning of a part, or of the first five minutes for `None`.
    pub(crate) const fn start(part: Option<usize>) -> Self {
        Self { part, steps_done: 0, began: Instant::ZERO }
    }
}

impl ExampleStep {
    /// Returns a line in the editor.
    pub const fn at_line(line: u32) -> Self {
        Self { line, slide: None, is_presenting: false }
    }
}

impl StoryPosition {
    fn parse(text: &str) -> Option<Self> {
        match text {
            "end" => Some(Self::Summary),
            number => Some(Self::Step(number.parse::<usize>().ok()?.checked_sub(1)?)),
        }
    }

    fn encode(self) -> String {
        self.index().map_or_else(|| "end".to_owned(), |index| (index + 1).to_string())
    }

    pub(crate) const fn index(self) -> Option<usize> {
        if let Self::Step(index) = self { Some(index) } else { None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::lesson::QuestionStage;

    #[test]
    fn every_kind_of_place_is_read_again() {
        let began = Instant::from_us(1_500_000);
        let question = QuestionPlace {
            asked_count: 2,
            stage: Some(QuestionStage::Explain),
            picked_choice: Some(0),
            hands: vec![3, 0, 12],
        };
        let lesson = LessonStep {
            position: LessonPosition::parse("stale.2"),
            story: Some(StoryPosition::Step(0)),
            question: Some(question),
        };
        let steps = [
            Step::Tour(TourStep { part: None, steps_done: 4, began }),
            Step::Tour(TourStep { part: Some(6), steps_done: 1, began }),
            Step::Tour(TourStep::start(Some(0))),
            Step::Story(StoryPosition::Step(2)),
            Step::Story(StoryPosition::Summary),
            Step::Lesson(LessonStep { question: Some(QuestionPlace::default()), ..lesson.clone() }),
            Step::Lesson(lesson),
            Step::Example(ExampleStep::at_line(7)),
            Step::Example(ExampleStep { line: 0, slide: Some(0), is_presenting: true }),
        ];
        let places = steps
            .iter()
            .flat_map(|step| [false, true].map(|is_away| Place { step: step.clone(), is_away }));
        for place in places.chain(STAGES.map(|(_, stage)| Step::Opening(stage).into())) {
            assert_eq!(Place::parse(&place.parameters()), Some(place));
        }
    }
}
