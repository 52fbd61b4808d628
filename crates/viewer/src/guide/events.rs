//! What the user's actions do to the open mode.

use ringside_lab::story::opening::Opening;
use ringside_lab::timeline::Timeline;

use super::{Guide, Phase, State, TourPosition};
use crate::state::offer::Offer;
use crate::state::speed::SpeedChoice;

/// Something that has happened in the session.
#[derive(Clone, Copy)]
pub(crate) enum Event {
    /// A command was executed, for the user or for the app. See [`is_takeover`](super::is_takeover) for the flag.
    Command { is_takeover: bool },
    /// The user has given a command.
    UserAction,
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

/// The progress of a mode that Undo takes back together with an action.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Bookmark {
    None,
    Opening(Opening),
    Tour(TourPosition),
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
            | (State::Tour(_), Event::Measurement | Event::BranchSwitch)
            | (State::Tour(TourPosition { part: None, .. }), Event::UserAction) => {
                self.state = State::Free;
            }
            (State::Tour(tour), Event::UserAction) => tour.has_user_deviated = true,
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

    /// Returns the present progress.
    pub(crate) const fn bookmark(&self) -> Bookmark {
        match self.state {
            State::Opening(opening) => Bookmark::Opening(opening),
            State::Tour(tour) => Bookmark::Tour(tour),
            _ => Bookmark::None,
        }
    }

    /// Returns the progress after the user has taken an offer, or `None` if the offer is not the mode's next step.
    pub(crate) fn bookmark_after(&self, offer: Offer, timeline: &Timeline) -> Option<Bookmark> {
        self.position(timeline)?.after(offer, timeline.now()).map(Bookmark::Tour)
    }

    /// Returns the progress before the user took an offer, or `None` if the offer was not the mode's last step.
    pub(crate) fn bookmark_before(&self, offer: Offer) -> Option<Bookmark> {
        let State::Tour(tour) = self.state else { return None };
        tour.before(offer).map(Bookmark::Tour)
    }

    /// Goes to a bookmark. The opening and the first five minutes begin again after an action has ended them, but a tour
    /// that was closed stays closed.
    pub(crate) fn go_to(&mut self, bookmark: Bookmark) {
        if !matches!(self.state, State::Free | State::Opening(_) | State::Tour(_)) {
            return;
        }
        self.state = match bookmark {
            Bookmark::Opening(opening) => State::Opening(opening),
            Bookmark::Tour(tour) if tour.part == self.tour_part() => State::Tour(tour),
            _ => State::Free,
        };
    }
}
