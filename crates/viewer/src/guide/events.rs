//! What the user's actions do to the open mode.

use super::{Guide, Phase, State};
use crate::state::place::{Place, Step, TourStep};
use crate::state::speed::SpeedChoice;

/// Something that has happened in the session.
#[derive(Clone, Copy)]
pub(crate) enum Event {
    /// A command was executed, for the user or for the app. See [`is_takeover`](super::is_takeover) for the flag.
    Command { is_takeover: bool },
    /// The user has given a command.
    UserAction,
    /// Undo or Redo has led to a state of the run that no guide leads.
    OwnRun,
    /// The user has turned to something else: a command, another moment, another view or another operation.
    Interruption,
    /// A seek has begun.
    Seek,
    /// A run at full speed has begun.
    Measurement,
    /// Another branch of the run is shown.
    BranchSwitch,
    /// Time was started.
    Play,
    /// The user has chosen a speed.
    SpeedChoice,
}

/// The user's own choices that a mode had overridden, and that apply again after its end.
pub(crate) struct ChoicesToRestore {
    /// Whether the view that the user chose last is shown again.
    pub(crate) restores_view: bool,
    /// The speed to return to, if the mode has changed it.
    pub(crate) speed: Option<SpeedChoice>,
}

impl Guide {
    /// Updates or ends the mode after an event.
    pub(crate) fn handle(&mut self, event: Event) {
        // Whatever happens to the run must be seen.
        self.end_puzzle();
        match (&mut self.state, event) {
            (
                State::Opening(_),
                Event::Command { is_takeover: true } | Event::Seek | Event::Measurement,
            )
            | (
                State::Tour { step: TourStep { part: None, .. }, .. },
                Event::UserAction | Event::Measurement | Event::BranchSwitch,
            )
            | (
                State::Opening(_)
                | State::Waiting(Place { step: Step::Opening(_), .. })
                | State::Tour { step: TourStep { part: None, .. }, .. },
                Event::OwnRun,
            )
            | (
                State::AfterTour(_),
                Event::UserAction
                | Event::OwnRun
                | Event::Seek
                | Event::Measurement
                | Event::BranchSwitch,
            ) => self.state = State::Free,
            (
                State::Tour { is_away, .. },
                Event::UserAction | Event::Measurement | Event::BranchSwitch,
            ) => {
                *is_away = true;
            }
            // The example's answers no longer describe the run.
            (State::Example(position), Event::Command { .. } | Event::BranchSwitch) => {
                self.state =
                    State::Waiting(Place { step: Step::Example(position.step), is_away: true });
            }
            (State::Story(story), _) => story.handle(event),
            (State::Lesson(lesson), _) => match (&mut lesson.story, event) {
                // A story that has finished is not suspended, because the lesson continues from the story's end.
                (Some(story), Event::Interruption) if story.phase() == Phase::Summary => {}
                (Some(story), _) => story.handle(event),
                (None, _) => {}
            },
            _ => {}
        }
    }

    /// Ends the mode, because another run replaces its run. A lesson's challenge continues if the same scenario
    /// starts again.
    pub(crate) fn leave_run(&mut self, is_same_scenario: bool) -> ChoicesToRestore {
        self.end_puzzle();
        let restores_view = self.story().is_some();
        let speed = self.end_story();
        let continues = match self.state {
            State::Lesson(_) => is_same_scenario && !self.is_lesson_shown(),
            _ => false,
        };
        if !continues {
            self.state = State::Free;
        }
        ChoicesToRestore { restores_view, speed }
    }
}
