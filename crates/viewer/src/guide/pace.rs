//! How the open mode moves time.

use ringside_lab::pace::Stretch;
use ringside_lab::story::opening::OpeningCue;
use ringside_lab::timeline::Timeline;
use ringside_lab::{Command, Lab};

use super::{Guide, State, StoryState};

/// The way in which a mode sets the pace while time runs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pacer {
    /// The guide's cues make requests at their own pace, and the view shows the latest of them.
    Script,
    /// The guide's cues lead from step to step. At a fixed speed, they only give time to read the captions.
    Steps,
    /// The mode's feature advances the run by itself.
    Feature,
}

/// What the session does next while the guide sets the pace.
pub(crate) enum Cue {
    /// Plays a stretch, which is an interval of the run with one speed.
    Run(Stretch),
    /// Executes a command of the script.
    Execute(Command),
    /// Shows the step with this index.
    Show(usize),
    /// Stops time.
    Stop,
}

impl Guide {
    /// Returns how the mode sets the pace, or `None` if it leaves the pace to the user's choice of speed.
    pub(crate) fn pacer(&self, timeline: &Timeline) -> Option<Pacer> {
        match self.state {
            State::Example(..) => Some(Pacer::Feature),
            State::Opening(_) => self.opening_stage(timeline).map(|_| Pacer::Script),
            _ => self.is_in_control().then_some(Pacer::Steps),
        }
    }

    /// Whether the mode sets the pace and chooses the view, the key and the operation.
    pub fn is_in_control(&self) -> bool {
        self.story().is_some_and(StoryState::is_in_control)
    }

    /// Whether time stops when the user opens another view. It does in a lesson, so that the run does not pass the
    /// moment of the next question.
    pub(crate) const fn pauses_in_other_views(&self) -> bool {
        self.lesson().is_some()
    }

    /// Returns the next cue for the present moment of the run. A mode that has reached its end says [`Cue::Stop`].
    pub(crate) fn cue(&mut self, lab: &Lab) -> Cue {
        let State::Opening(opening) = &mut self.state else {
            return self.story_mut().map_or(Cue::Stop, |story| story.cue(lab));
        };
        match opening.cue(lab) {
            OpeningCue::Run(stretch) => Cue::Run(stretch),
            OpeningCue::Execute(command) => Cue::Execute(command),
            OpeningCue::Stop => Cue::Stop,
            OpeningCue::End => {
                self.state = State::Free;
                Cue::Stop
            }
        }
    }

    /// Adds the real time that a [`Cue::Run`] has taken, in milliseconds.
    pub(crate) fn add_elapsed(&mut self, real_ms: f64) {
        if let State::Opening(opening) = &mut self.state {
            opening.add_elapsed(real_ms);
        } else if let Some(story) = self.story_mut() {
            story.add_elapsed(real_ms);
        }
    }
}
