//! The next step of the open mode: what a presenter's remote does, and what the caption offers.

use ringside_lab::story::opening::OpeningStage;
use ringside_lab::timeline::Timeline;
use ringside_lab::views::ring::RingFrame;
use ringside_language::text;

use super::{Guide, Mode, State, TourPosition};
use crate::message::{ExampleMessage, LessonMessage, Message, RunMessage, StoryMessage};
use crate::state::offer::Offer;
use crate::state::view::ViewKind;

/// What a key of a presenter's remote does.
pub(crate) enum RemoteAction {
    /// Sends a message.
    Send(Message),
    /// Plays the guide's cues at once, up to the first answer of the script.
    SkipToFirstAnswer,
    /// Takes the first offer, or steps forward by one event if nothing is offered.
    TakeOfferOrStep,
    /// Steps back by one event.
    StepBack,
    /// Does nothing.
    Nothing,
}

/// What the screen shows, as far as the offers of a mode depend on it.
pub(crate) struct Situation<'shown> {
    pub(crate) timeline: &'shown Timeline,
    pub(crate) view: ViewKind,
    pub(crate) ring: &'shown RingFrame,
    /// The R of the shown quorum.
    pub(crate) r: u16,
    /// Whether the app is a part of another page.
    pub(crate) is_embedded: bool,
    /// Whether the browser has stored some progress in the course.
    pub(crate) has_begun_course: bool,
    /// Finds out whether nothing more will happen to the shown key unless the user acts.
    pub(crate) is_at_rest: &'shown dyn Fn() -> bool,
}

impl Guide {
    /// Returns what the forward key does.
    pub(crate) fn next(&self, timeline: &Timeline) -> RemoteAction {
        match self.leading_mode(timeline) {
            Some(Mode::Lesson) => RemoteAction::Send(LessonMessage::Next.into()),
            Some(Mode::Story) => RemoteAction::Send(StoryMessage::Next.into()),
            Some(Mode::Example) => RemoteAction::Send(ExampleMessage::Next.into()),
            Some(Mode::Opening) if self.is_before_first_answer(timeline) => {
                RemoteAction::SkipToFirstAnswer
            }
            Some(Mode::Opening | Mode::Tour) | None => RemoteAction::TakeOfferOrStep,
        }
    }

    /// Returns what the back key does.
    pub(crate) fn previous(&self, timeline: &Timeline) -> RemoteAction {
        match self.leading_mode(timeline) {
            Some(Mode::Lesson | Mode::Story) => RemoteAction::Send(StoryMessage::Previous.into()),
            Some(Mode::Example) => RemoteAction::Send(ExampleMessage::Previous.into()),
            Some(Mode::Tour) => {
                let message = self.tour().and_then(TourPosition::way_back);
                message.map_or(RemoteAction::Nothing, RemoteAction::Send)
            }
            Some(Mode::Opening) => RemoteAction::Nothing,
            None => RemoteAction::StepBack,
        }
    }

    /// Returns the message that plays the opening again while it leads, and otherwise tells the scenario's story.
    pub(crate) fn replay_message(&self, timeline: &Timeline) -> Message {
        if self.leading_mode(timeline) == Some(Mode::Opening) {
            RunMessage::ReplayOpening.into()
        } else {
            StoryMessage::Tell.into()
        }
    }

    /// Whether the mode leaves the user free to choose an action, so that actions may be offered.
    pub(crate) fn allows_offers(&self) -> bool {
        !self.has_lesson_card()
            && !matches!(self.state, State::Example(..) | State::Puzzle(_))
            && !self.is_in_control()
    }

    /// Returns the mode's own offers, or `None` if the state of the run decides what is offered.
    pub(crate) fn offers(&self, situation: &Situation) -> Option<Vec<Offer>> {
        match self.state {
            _ if !self.allows_offers() => Some(Vec::new()),
            State::Tour(tour) if !tour.has_user_deviated() => {
                Some(vec![if (situation.is_at_rest)() { tour.next() } else { Offer::SkipAhead }])
            }
            // If the first read of the opening is stale, offer a larger R, and after that traffic. From that read on, offer the course.
            State::Opening(_) if situation.view == ViewKind::Ring => {
                let stage = self.opening_stage(situation.timeline)?;
                let answer = situation.ring.answer.as_ref();
                let is_stale = answer.is_some_and(|answer| answer.is_warning);
                let mut offers = Vec::new();
                if stage == OpeningStage::Answered
                    && is_stale
                    && situation.r < situation.timeline.lab().cluster().quorum().n()
                {
                    offers.push(Offer::ChangeR(situation.r, situation.r + 1));
                } else if stage == OpeningStage::Answered && !situation.is_embedded {
                    offers.push(Offer::StartTraffic);
                }
                let way_to_learn = if situation.has_begun_course {
                    Some(Offer::ContinueCourse)
                } else {
                    (!self.is_before_first_answer(situation.timeline)).then_some(Offer::FirstLesson)
                };
                offers.extend(way_to_learn.filter(|_| !situation.is_embedded));
                Some(offers)
            }
            _ => None,
        }
    }

    /// Whether the caption has a row for offers. A lesson and a typed example have buttons of their own instead.
    pub fn has_row_of_offers(&self) -> bool {
        !self.has_lesson_card() && self.example().is_none()
    }

    /// Returns the words that lead to the offers, if the mode has any.
    pub fn prompt(&self, offers: &[Offer]) -> Option<String> {
        match (&self.state, offers) {
            (State::Tour(tour), _) => Some(tour.title()),
            (State::Opening(_), [Offer::ChangeR(..), ..]) => {
                Some(text!("What if one more replica had to answer?").to_owned())
            }
            (State::Opening(_), [Offer::StartTraffic, ..]) => {
                Some(text!("What happens with many keys and clients?").to_owned())
            }
            (_, [Offer::FirstLesson]) => Some(text!("New to this?").to_owned()),
            _ => None,
        }
    }
}
