//! The state of the open story.

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::story::{Narrator, Story, TimedStep, TimedStory};
use ringside_lab::{BuiltIn, Scenario};

use super::speed::SpeedChoice;

/// Returns the story of a scenario: its own, or that of the built-in scenario that it equals.
pub fn story_of(scenario: &Scenario) -> Option<Arc<Story>> {
    let of_built_in = || BuiltIn::of(scenario)?.story().ok().map(Arc::new);
    scenario.story.clone().or_else(of_built_in)
}

/// A story with the times of its steps.
#[derive(Debug)]
pub struct PreparedStory {
    /// The captions and the rules.
    pub story: Arc<Story>,
    /// The steps with their times. There is at least one step.
    pub timed_story: TimedStory,
}

/// Whether the view follows the story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// The story leads the view.
    InControl,
    /// The user has turned to something else, and the story waits.
    Suspended,
    /// The story is over.
    Over,
}

/// A position in a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoryPosition {
    /// The step with this index.
    Step(usize),
    /// The rules at the end.
    End,
}

/// The open story, and the user's progress through it.
#[derive(Clone, Debug)]
pub struct StoryState {
    /// The story, or `None` while the times of its steps are being computed.
    pub prepared: Option<Rc<PreparedStory>>,
    /// The index of the last step that was shown.
    pub last_shown_step: Option<usize>,
    /// Whether the view follows the story.
    pub phase: Phase,
    /// The fixed speed to return to after the story, or `None` if the user had chosen the automatic pace.
    pub(crate) speed_before_story: Option<SpeedChoice>,
    pub(crate) narrator: Narrator,
    /// Whether the user has changed the run, so that it is no longer the run of the story.
    pub(crate) is_run_changed: bool,
}

impl StoryState {
    /// Returns the number of steps, which is zero until their moments are known.
    pub fn steps(&self) -> usize {
        self.prepared.as_ref().map_or(0, |prepared_story| prepared_story.timed_story.steps.len())
    }

    /// Returns the step that is shown, if any.
    pub fn step(&self) -> Option<&TimedStep> {
        self.prepared.as_ref()?.timed_story.steps.get(self.last_shown_step?)
    }

    /// Returns the next or the previous position, or `None` at either end of the story.
    pub fn neighbour(&self, forward: bool) -> Option<StoryPosition> {
        let last = self.steps().checked_sub(1)?;
        if self.phase == Phase::Over {
            return (!forward).then_some(StoryPosition::Step(last));
        }
        match self.last_shown_step {
            None => forward.then_some(StoryPosition::Step(0)),
            Some(step) if !forward => step.checked_sub(1).map(StoryPosition::Step),
            Some(step) if step >= last => Some(StoryPosition::End),
            Some(step) => Some(StoryPosition::Step(step + 1)),
        }
    }

    /// Whether the story is over, or shows its last step.
    pub fn is_at_end(&self) -> bool {
        self.phase == Phase::Over || self.neighbour(true) == Some(StoryPosition::End)
    }

    /// Whether the story sets the pace and chooses what is shown.
    pub(crate) const fn is_in_control(&self) -> bool {
        matches!(self.phase, Phase::InControl) && self.prepared.is_some()
    }
}
