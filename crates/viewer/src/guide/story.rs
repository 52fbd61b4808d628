//! The open story, which stands alone or belongs to a lesson.
//!
//! A story is a list of steps, each of which shows a caption at one moment of the run. After the last step comes the
//! *summary*, which lists the rules that the story has taught. A story is *prepared* once a separate run has found the
//! times of its steps. It is *in control* while it sets the pace and chooses what is shown.

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::story::{self, Narrator, Story, TimedStep, TimedStory};
use ringside_lab::{BuiltIn, Instant, Lab, Scenario};

use super::{Cue, Event, Guide, State};
use crate::state::place::StoryPosition;
use crate::state::speed::SpeedChoice;

/// The index of the last step while the number of steps is not known.
const BEYOND_LAST_STEP: usize = usize::MAX - 1;

/// Returns the story of a scenario: its own, or that of the built-in scenario that it equals.
pub fn story_of(scenario: &Scenario) -> Option<Arc<Story>> {
    let built_in_story = || BuiltIn::of(scenario)?.story().ok().map(Arc::new);
    scenario.story.clone().or_else(built_in_story)
}

/// A story with the times of its steps.
#[derive(Debug)]
pub struct PreparedStory {
    /// The captions of the steps, and the summary.
    pub story: Arc<Story>,
    /// The steps with their times. There is at least one step.
    pub timed_story: TimedStory,
}

/// The phase of the open story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// The story sets the pace and chooses what is shown.
    InControl,
    /// The user has turned to something else, and the story waits.
    Suspended,
    /// The story has passed its last step, and shows its summary.
    Summary,
}

/// The open story, and the user's progress through it.
#[derive(Clone, Debug)]
pub struct StoryState {
    prepared: Option<Rc<PreparedStory>>,
    last_shown_step: Option<usize>,
    phase: Phase,
    /// The fixed speed to return to after the story, or `None` if the user had chosen the automatic pace.
    speed_before_story: Option<SpeedChoice>,
    narrator: Narrator,
    /// Whether the user has changed the run, so that it is no longer the run of the story.
    is_run_changed: bool,
    /// Whether the story has been put at its step by an address or by Undo, and has yet to show that step.
    is_returning: bool,
}

impl StoryState {
    /// Returns the story, or `None` while the times of its steps are being computed.
    pub const fn prepared(&self) -> Option<&Rc<PreparedStory>> {
        self.prepared.as_ref()
    }

    /// Returns the index of the last step that was shown.
    pub fn step_index(&self) -> Option<usize> {
        self.last_shown_step.filter(|_| self.prepared.is_some())
    }

    /// Returns the story's phase.
    pub const fn phase(&self) -> Phase {
        self.phase
    }

    /// Returns the number of steps, which is zero until the story is prepared.
    pub fn step_count(&self) -> usize {
        self.prepared.as_ref().map_or(0, |prepared_story| prepared_story.timed_story.steps.len())
    }

    /// Returns the step that is shown, if any.
    pub fn step(&self) -> Option<&TimedStep> {
        self.prepared.as_ref()?.timed_story.steps.get(self.last_shown_step?)
    }

    /// Returns the present position, or `None` before the first step. A story that was left by then waits at that step.
    pub(super) fn position(&self) -> Option<StoryPosition> {
        let first = (self.phase == Phase::Suspended).then_some(0);
        let step = StoryPosition::Step(self.last_shown_step.or(first)?);
        Some(if self.phase == Phase::Summary { StoryPosition::Summary } else { step })
    }

    /// Whether the story has been put at its step by an address or by Undo, and has yet to show that step.
    pub(crate) const fn is_returning(&self) -> bool {
        self.is_returning
    }

    /// Returns the next or the previous position, or `None` if there is no position in that direction.
    pub fn neighbour(&self, forward: bool) -> Option<StoryPosition> {
        let last = self.step_count().checked_sub(1)?;
        if self.phase == Phase::Summary {
            return (!forward).then_some(StoryPosition::Step(last));
        }
        match self.last_shown_step {
            None => forward.then_some(StoryPosition::Step(0)),
            Some(step) if !forward => step.checked_sub(1).map(StoryPosition::Step),
            Some(step) if step >= last => Some(StoryPosition::Summary),
            Some(step) => Some(StoryPosition::Step(step + 1)),
        }
    }

    /// Whether the story shows its last step or its summary.
    pub fn is_at_end(&self) -> bool {
        self.phase == Phase::Summary || self.neighbour(true) == Some(StoryPosition::Summary)
    }

    /// Whether the story sets the pace and chooses what is shown.
    pub(crate) const fn is_in_control(&self) -> bool {
        matches!(self.phase, Phase::InControl) && self.prepared.is_some() && !self.is_returning
    }

    /// Whether the story is prepared, and the user has not changed its run.
    pub(crate) const fn has_original_run(&self) -> bool {
        self.prepared.is_some() && !self.is_run_changed
    }

    pub(super) fn handle(&mut self, event: Event) {
        match event {
            Event::Command { .. } | Event::BranchSwitch => self.is_run_changed = true,
            Event::Interruption => self.phase = Phase::Suspended,
            Event::Play => self.narrator.resume(),
            // The user has chosen a new speed, so do not restore the earlier speed after the story.
            Event::SpeedChoice => self.speed_before_story = None,
            Event::UserAction | Event::OwnRun | Event::Seek | Event::Measurement => {}
        }
    }

    pub(super) fn cue(&mut self, lab: &Lab) -> Cue {
        let prepared_story = self.prepared.as_ref().expect("only a prepared story is in control");
        match self.narrator.cue(&prepared_story.timed_story, lab) {
            story::Cue::Run(stretch) => Cue::Run(stretch),
            story::Cue::Show(index) => Cue::Show(index),
            story::Cue::Stop => Cue::Stop,
            story::Cue::End => {
                self.phase = Phase::Summary;
                Cue::Stop
            }
        }
    }

    pub(super) fn add_elapsed(&mut self, real_ms: f64) {
        self.narrator.add_elapsed(real_ms);
    }
}

impl Guide {
    /// Returns the open story, which may belong to a lesson.
    pub const fn story(&self) -> Option<&StoryState> {
        match &self.state {
            State::Story(story) => Some(story),
            State::Lesson(lesson) => lesson.story.as_ref(),
            _ => None,
        }
    }

    /// Returns the open story, unless it belongs to a lesson.
    pub const fn standalone_story(&self) -> Option<&StoryState> {
        match &self.state {
            State::Story(story) => Some(story),
            _ => None,
        }
    }

    pub(super) const fn story_mut(&mut self) -> Option<&mut StoryState> {
        match &mut self.state {
            State::Story(story) => Some(story),
            State::Lesson(lesson) => lesson.story.as_mut(),
            _ => None,
        }
    }

    /// Whether the times of a story's steps are still being computed.
    pub fn is_preparing(&self) -> bool {
        self.story().is_some_and(|story| story.prepared.is_none())
    }

    /// Returns the speed that the user has chosen. It differs from `current_speed` if a story has changed the speed.
    pub(crate) fn chosen_speed(&self, current_speed: SpeedChoice) -> SpeedChoice {
        self.story().and_then(|story| story.speed_before_story).unwrap_or(current_speed)
    }

    /// Begins a story, within the lesson if one is open, and sets `speed` to the automatic pace. `prepared` is `None`
    /// until the times of the story's steps are known.
    pub(crate) fn begin_story(
        &mut self,
        prepared: Option<Rc<PreparedStory>>,
        speed: &mut SpeedChoice,
    ) {
        // Remember a fixed speed, to restore it after the story. If a story is already open, keep its remembered speed.
        let speed_before_story = if let Some(story) = self.story() {
            story.speed_before_story
        } else {
            let chosen_speed = std::mem::replace(speed, speed.with_automatic(true));
            (!chosen_speed.is_automatic).then_some(chosen_speed)
        };
        let story = StoryState {
            prepared,
            last_shown_step: None,
            phase: Phase::InControl,
            speed_before_story,
            narrator: Narrator::default(),
            is_run_changed: false,
            is_returning: false,
        };
        match &mut self.state {
            State::Lesson(lesson) => lesson.story = Some(story),
            state => *state = State::Story(story),
        }
    }

    /// Ends the story if there is one. Returns the speed to go back to, if the story has changed it.
    pub(crate) fn end_story(&mut self) -> Option<SpeedChoice> {
        let speed = self.story()?.speed_before_story;
        match &mut self.state {
            State::Lesson(lesson) => lesson.story = None,
            state => *state = State::Free,
        }
        speed
    }

    /// Lets the story continue after the step with this index. Returns the moment of that step, to which the caller
    /// seeks, or `None` if there is no such step.
    pub(crate) fn skip_to_step(&mut self, index: usize) -> Option<Instant> {
        let story = self.story_mut()?;
        let at = story.prepared.as_ref()?.timed_story.steps.get(index)?.at;
        story.narrator = Narrator::with_steps_shown(index + 1);
        Some(at)
    }

    /// Shows the step with this index, and puts the story in control. Returns the story, or `None` if none is open.
    pub(crate) fn show_step(&mut self, index: usize) -> Option<Rc<PreparedStory>> {
        let story = self.story_mut()?;
        story.last_shown_step = Some(index);
        story.phase = Phase::InControl;
        story.prepared.clone()
    }

    /// Puts the open story, or a new one that is not prepared yet, at a position.
    pub(super) fn return_to_story(
        &mut self,
        position: StoryPosition,
        is_away: bool,
        speed: &mut SpeedChoice,
    ) {
        if self.story().is_none() {
            self.begin_story(None, speed);
        }
        let story = self.story_mut().expect("a story has begun");
        story.is_returning = true;
        story.last_shown_step = Some(position.index().unwrap_or(BEYOND_LAST_STEP));
        story.phase = match position {
            _ if is_away => Phase::Suspended,
            StoryPosition::Step(_) => Phase::InControl,
            StoryPosition::Summary => Phase::Summary,
        };
    }

    /// Gives a returning story its steps, and returns the index of the step at which it stands.
    pub(crate) fn resume_story(
        &mut self,
        prepared: Rc<PreparedStory>,
        is_run_changed: bool,
    ) -> Option<usize> {
        let story = self.story_mut()?;
        let index = story.last_shown_step?.min(prepared.timed_story.steps.len() - 1);
        *story = StoryState {
            prepared: Some(prepared),
            last_shown_step: Some(index),
            narrator: Narrator::with_steps_shown(index + 1),
            is_run_changed,
            is_returning: false,
            ..*story
        };
        Some(index)
    }

    /// Shows the story's summary.
    pub(crate) const fn show_summary(&mut self) {
        if let Some(story) = self.story_mut() {
            story.phase = Phase::Summary;
        }
    }
}
