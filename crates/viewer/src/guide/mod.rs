//! The guide: the mode that leads the user through a run, and every decision that depends on that mode.
//!
//! The modes are the *opening* (the scripted write and read of a first visit), the tour, a story, a lesson, a typed
//! example and a puzzle. At most one is open. The guide never moves the run. The session reports what has happened, asks the guide
//! what to do, and does it.
//!
//! The file of each mode holds its data. The other files each answer one question for all modes:
//!
//! - `commands`: is a command allowed, and does it start time?
//! - `events`: what does an action do to the mode?
//! - `place`: where is the user, and how do they get there again?
//! - `pace`: who moves time, and how far?
//! - `steps`: what do next and previous do, and what is offered?
//! - `caption`: what does the caption say?

mod caption;
mod commands;
mod events;
mod example;
mod first_minutes;
mod incident;
mod lesson;
mod opening;
mod pace;
mod place;
mod puzzle;
mod shown_question;
mod steps;
mod story;
mod tour;

use ringside_lab::story::opening::{Opening, OpeningStage};
use ringside_lab::timeline::Timeline;

pub use crate::state::place::StoryPosition;
pub use caption::ShownCaption;
pub(crate) use commands::{Permission, is_takeover};
pub(crate) use events::Event;
pub(crate) use example::ExamplePosition;
pub(crate) use pace::{Cue, Pacer};
pub(crate) use shown_question::ShownQuestion;
pub(crate) use steps::Situation;
pub use story::{Phase, PreparedStory, StoryState, story_of};
pub(crate) use tour::tour_titles;

use crate::state::layout::CompareTable;
use crate::state::offer::GuideKind;
use crate::state::place::{Place, TourStep};
use lesson::OpenLesson;
use puzzle::OpenPuzzle;

/// The open mode, with its data.
#[derive(Clone, Debug, Default)]
pub struct Guide {
    state: State,
}

#[derive(Clone, Debug, Default)]
enum State {
    /// Nothing leads the user.
    #[default]
    Free,
    Opening(Opening),
    Tour {
        step: TourStep,
        /// Whether the user has acted on their own since that step.
        is_away: bool,
    },
    /// The tour has just ended at this step. Nothing leads the user, but Previous returns there.
    AfterTour(TourStep),
    Story(StoryState),
    Lesson(OpenLesson),
    /// The editor of a typed example is open.
    Example(ExamplePosition),
    /// The puzzles fill the screen, and the run waits behind them.
    Puzzle(Box<OpenPuzzle>),
    /// The opening waits for the replay of its run, or an example waits for its editor or for the user's return.
    Waiting(Place),
}

impl Guide {
    /// Whether the ring may show all keys. That picture would give away the cause of an incident or the answer to a
    /// question, and a typed example has no traffic.
    pub fn allows_all_keys(&self) -> bool {
        !self.is_in_incident()
            && !self.is_in_puzzle()
            && !self.hides_answers()
            && self.example().is_none()
    }

    /// Returns the mode that leads the user now. An open mode does not lead while it leaves the user to act, as a
    /// lesson does during its challenge.
    pub(crate) fn leading_mode(&self, timeline: &Timeline) -> Option<GuideKind> {
        match &self.state {
            State::Free | State::AfterTour(_) | State::Puzzle(_) | State::Waiting(_) => None,
            State::Opening(_) => {
                let stage = self.opening_stage(timeline)?;
                (stage != OpeningStage::LaterRounds).then_some(GuideKind::Opening)
            }
            State::Tour { is_away, .. } => (!is_away).then_some(GuideKind::Tour),
            State::Story(_) => Some(GuideKind::Story),
            State::Lesson(_)
                if self.is_lesson_shown()
                    || (self.story().is_some() && !self.has_lesson_card()) =>
            {
                Some(GuideKind::Lesson)
            }
            State::Lesson(_) => self.story().map(|_| GuideKind::Story),
            State::Example(..) => Some(GuideKind::Example),
        }
    }

    /// Returns the table that Compare shows. Only free play begins with the measured one, and lessons, typed examples and
    /// puzzles have no SLOs to measure.
    pub fn compare_table(&self, chosen: Option<CompareTable>) -> CompareTable {
        match self.state {
            State::Free
            | State::AfterTour(_)
            | State::Opening(_)
            | State::Waiting(_)
            | State::Tour { step: TourStep { part: None, .. }, .. } => {
                chosen.unwrap_or(CompareTable::Measured)
            }
            State::Story(_) | State::Tour { .. } => chosen.unwrap_or(CompareTable::Predicted),
            State::Lesson(_) | State::Example(_) | State::Puzzle(_) => CompareTable::Predicted,
        }
    }

    /// Whether a story or a lesson tells the user where to look.
    pub const fn is_narrating(&self) -> bool {
        matches!(self.state, State::Story(_) | State::Lesson(_))
    }
}
