//! The state of a story that is told, with its reducer.

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::story::{Moment, Story, Telling, ToldStep, View};
use ringside_lab::{BuiltIn, RequestId, Scenario};

use crate::state::lens::Lens;
use crate::state::merkle::{MerkleAction, Watched};
use crate::state::{Action, State};
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::time::TimeAction;

/// Returns the story of a scenario: its own, or that of the built-in scenario that it is.
pub(crate) fn story_of(scenario: &Scenario) -> Option<Arc<Story>> {
    let of_built_in = || BuiltIn::of(scenario)?.story().ok().map(Arc::new);
    scenario.story.clone().or_else(of_built_in)
}

/// A story with the moments of its steps in the run that is shown.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Told {
    pub(crate) story: Arc<Story>,
    /// The moments. There is at least one.
    pub(crate) telling: Telling,
}

/// Whether the view follows the story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    /// It does.
    Followed,
    /// The user has turned to something else, and the story waits.
    Left,
    /// The story is over.
    Over,
}

/// A place in a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    /// The step of this index.
    Step(usize),
    /// The rules at the end.
    End,
}

impl Place {
    /// Returns the place after or before this one in a story of so many steps, or `None` at the ends.
    pub(crate) fn beside(here: Option<Self>, steps: usize, forward: bool) -> Option<Self> {
        let last = steps.checked_sub(1)?;
        match (here, forward) {
            (None, true) => Some(Self::Step(0)),
            (None, false) | (Some(Self::End), true) => None,
            (Some(Self::End), false) => Some(Self::Step(last)),
            (Some(Self::Step(step)), true) if step >= last => Some(Self::End),
            (Some(Self::Step(step)), true) => Some(Self::Step(step + 1)),
            (Some(Self::Step(step)), false) => step.checked_sub(1).map(Self::Step),
        }
    }
}

/// A story that is told.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct StoryState {
    /// The story, or `None` while its moments are searched for.
    pub(crate) told: Option<Rc<Told>>,
    /// The index of the last step that was shown.
    pub(crate) shown: Option<usize>,
    /// Whether the view follows.
    pub(crate) phase: Phase,
    /// The speed that was chosen before the story, to return to, or `None` if that was the automatic pace as well.
    speed_before: Option<SpeedChoice>,
}

/// An action on this state.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum StoryAction {
    /// The moments of a story are searched for.
    Begin,
    /// The moments are found. Whether time runs from now on.
    Found(Rc<Told>, bool),
    /// Shows a step, and an operation with its key: the step's own, or another one if that is all there is to show.
    Show(usize, Option<(RequestId, String)>),
    /// The story waits until it is continued.
    Wait,
    /// The user turns to something else.
    Leave,
    /// Shows the rules.
    End,
    /// Closes the story.
    Close,
}

impl StoryState {
    fn new(told: Option<Rc<Told>>, speed_before: Option<SpeedChoice>) -> Self {
        Self { told, shown: None, phase: Phase::Followed, speed_before }
    }

    pub(crate) fn steps(&self) -> usize {
        self.told.as_ref().map_or(0, |told| told.telling.steps.len())
    }

    /// The step that is shown.
    pub(crate) fn step(&self) -> Option<&ToldStep> {
        self.told.as_ref()?.telling.steps.get(self.shown?)
    }

    /// Returns the next or the previous place, or `None` at the ends.
    pub(crate) fn beside(&self, forward: bool) -> Option<Place> {
        let is_over = self.phase == Phase::Over;
        let here = if is_over { Some(Place::End) } else { self.shown.map(Place::Step) };
        Place::beside(here, self.steps(), forward)
    }

    /// Whether the run goes on from step to step of the story.
    pub(crate) const fn is_played(&self) -> bool {
        matches!(self.phase, Phase::Followed) && self.told.is_some()
    }
}

impl State {
    pub(super) fn apply_to_story(&mut self, action: StoryAction) {
        match action {
            StoryAction::Begin => {
                self.begin_story(None);
                self.playing = false;
            }
            StoryAction::Found(told, playing) => {
                self.begin_story(Some(told));
                self.playing = playing;
            }
            StoryAction::Close => {
                self.end_story();
                self.is_following = true;
                self.playing = false;
                self.time.highlighted = Rc::default();
            }
            StoryAction::Wait => self.playing = false,
            StoryAction::Show(step, operation) => self.show_step(step, operation),
            action => {
                let Some(story) = &mut self.story else { return };
                match action {
                    // The rules make way for what the user does; a lesson goes on from its end.
                    StoryAction::Leave
                        if story.phase == Phase::Followed || self.lesson.is_none() =>
                    {
                        story.phase = Phase::Left;
                    }
                    StoryAction::End => {
                        story.phase = Phase::Over;
                        self.playing = false;
                    }
                    _ => {}
                }
            }
        }
    }

    /// Whether a built-in scenario that is opened tells its story by itself: the user has chosen the automatic pace.
    pub(crate) fn tells_stories(&self) -> bool {
        let before = self.story.as_ref().and_then(|story| story.speed_before);
        before.unwrap_or(self.speed).is_automatic
    }

    /// Begins a story, which is played at the automatic pace, whatever was chosen before.
    fn begin_story(&mut self, told: Option<Rc<Told>>) {
        let is_fixed = !self.speed.is_automatic;
        let before = match &self.story {
            Some(story) => story.speed_before,
            None => is_fixed.then_some(self.speed),
        };
        if self.story.is_none() {
            self.speed = self.speed.automatic(true);
        }
        self.story = Some(StoryState::new(told, before));
        self.followed_key = None;
    }

    /// Ends the story, if one is told, and returns to the speed that was chosen before it.
    pub(super) fn end_story(&mut self) {
        if let Some(before) = self.story.take().and_then(|story| story.speed_before) {
            self.speed = before;
        }
    }

    /// Sets the speed as the user chooses it, which outlives a story.
    pub(super) fn choose_speed(&mut self, speed: SpeedChoice) {
        self.speed = speed;
        if let Some(story) = &mut self.story {
            story.speed_before = None;
        }
    }

    fn show_step(&mut self, index: usize, operation: Option<(RequestId, String)>) {
        let Some(story) = &mut self.story else { return };
        (story.shown, story.phase) = (Some(index), Phase::Followed);
        let Some(step) = story.step().cloned() else { return };
        self.lens = step.lens.map_or(self.lens, lens_of);
        let (operation, key) = operation.unzip();
        if let Some(key) = step.key.or(key) {
            (self.key, self.key_before) = (key, None);
        }
        if let (Moment::Difference(_) | Moment::Exchanged(_), Some(exchange)) =
            (&step.step.when, step.request)
        {
            // Other exchanges may have begun since.
            self.merkle.apply(MerkleAction::Watch(Watched::Exchange(exchange)));
        }
        self.operation = operation.or(self.operation);
        (self.time.why, self.time.jump) = (None, None);
        self.time.highlighted = Rc::new(step.step.look.nodes);
    }

    /// Lets the story wait if the user looks at something else.
    pub(super) fn note_turn(&mut self, action: &Action) {
        let turns = match action {
            Action::Look(lens) => *lens != self.lens,
            Action::SetKey(key) => *key != self.key,
            Action::TakeOperation(..) | Action::Time(TimeAction::Explain(Some(_))) => true,
            _ => false,
        };
        if let Some(story) = &mut self.story
            && turns
            && story.phase == Phase::Followed
        {
            story.phase = Phase::Left;
            self.playing = false;
        }
    }
}

const fn lens_of(view: View) -> Lens {
    match view {
        View::Ring => Lens::Ring,
        View::Diagram => Lens::Diagram,
        View::Versions => Lens::Versions,
        View::Merkle => Lens::Merkle,
        View::Gossip => Lens::Gossip,
        View::Twins => Lens::Twins,
        View::Ranges => Lens::Ranges,
        View::Staleness => Lens::Staleness,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn next_and_previous_lead_through_the_story_to_its_end_and_back() {
        let scenario = BuiltIn::find("latency-alone").expect("built in").scenario();
        let scenario = scenario.expect("a scenario");
        let story = story_of(&scenario).expect("a story");
        let telling = Scenario { story: Some(story.clone()), ..scenario }.tell();
        let telling = telling.expect("a run").expect("a story");
        let mut state = StoryState::new(None, None);
        assert_eq!([false, true].map(|on| state.beside(on)), [None, None], "while searching");
        assert!(!state.is_played());
        state.told = Some(Rc::new(Told { story, telling }));
        assert_eq!([false, true].map(|on| state.beside(on)), [None, Some(Place::Step(0))]);
        state.shown = Some(1);
        let beside = [Some(Place::Step(0)), Some(Place::Step(2))];
        assert_eq!([false, true].map(|on| state.beside(on)), beside);
        state.shown = Some(2);
        assert_eq!(state.beside(true), Some(Place::End));
        state.phase = Phase::Over;
        assert_eq!([false, true].map(|on| state.beside(on)), [Some(Place::Step(2)), None]);
    }

    #[test]
    fn a_scenario_that_was_changed_has_no_story_of_the_built_in_one() {
        let scenario = BuiltIn::find("partition").expect("built in").scenario();
        let scenario = scenario.expect("a scenario");
        assert!(story_of(&scenario).is_some());
        assert_eq!(story_of(&Scenario { seed: scenario.seed + 1, ..scenario }), None);
    }
}
