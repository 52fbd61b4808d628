//! The next step of the open mode: what a presenter's remote does, and what the caption offers.

use ringside_lab::Instant;
use ringside_lab::timeline::Timeline;
use ringside_language::text;

use super::{Guide, State, first_minutes};
use crate::message::{
    ExampleMessage, LessonMessage, Message, RunMessage, StepAction, StoryMessage, TimeMessage,
};
use crate::state::lesson::Section;
use crate::state::offer::GuideKind;
use crate::state::offer::Offer;
use crate::state::place::TourStep;
use crate::state::view::ViewKind;

/// What the screen shows, as far as the offers of a mode depend on it.
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct Situation<'shown> {
    pub(crate) timeline: &'shown Timeline,
    pub(crate) view: ViewKind,
    pub(crate) shows_ranges: bool,
    /// Whether the shown answer is a stale one.
    pub(crate) is_answer_stale: bool,
    /// Whether Write would write the opening's key as Ann, through any node.
    pub(crate) is_form_unchanged: bool,
    /// Whether the app is a part of another page.
    pub(crate) is_embedded: bool,
    /// The offer that leads to the course, which depends on the stored progress.
    pub(crate) course: Offer,
    /// Finds out whether the user has seen all effects of the step that was taken at this time.
    pub(crate) has_seen_step: &'shown dyn Fn(Instant) -> bool,
}

impl Guide {
    /// Returns what Next or Previous does. `offer` is what the screen offers first, as far as a remote may take it.
    pub(crate) fn step_action(
        &self,
        forward: bool,
        timeline: &Timeline,
        offer: Option<Offer>,
    ) -> StepAction {
        // The last step of the tour is first played to its end.
        let is_step_playing =
            forward && self.tour_part().is_some() && offer == Some(Offer::SkipAhead);
        let message: Message = match (self.leading_mode(timeline), forward) {
            (_, true) if let Some(guide) = self.left_guide() => Offer::BackTo(guide).into(),
            (Some(GuideKind::Lesson), true) => LessonMessage::Next.into(),
            (Some(GuideKind::Lesson), false) if !self.has_earlier_step_in_section() => {
                LessonMessage::Previous.into()
            }
            (Some(GuideKind::Story), true) => StoryMessage::Next.into(),
            (Some(GuideKind::Lesson | GuideKind::Story), false) => StoryMessage::Previous.into(),
            (Some(GuideKind::Example), true) => ExampleMessage::Next.into(),
            (Some(GuideKind::Example), false) => ExampleMessage::Previous.into(),
            (Some(GuideKind::Opening), true) if self.is_before_first_answer(timeline) => {
                Offer::SkipAhead.into()
            }
            (Some(GuideKind::Opening | GuideKind::Tour) | None, true) => {
                offer.map_or(TimeMessage::StepForward.into(), Message::from)
            }
            (Some(GuideKind::Tour), false)
                if let Some(message) = self.tour_step(timeline).and_then(TourStep::way_back) =>
            {
                message
            }
            (Some(GuideKind::Opening | GuideKind::Tour), false) => return StepAction::Nothing,
            (None, false) if matches!(self.state, State::AfterTour(_)) => Message::UndoStep,
            (None, false) => TimeMessage::StepBack.into(),
        };
        StepAction::new(message, is_step_playing || self.has_step(forward))
    }

    /// Whether the guide has a next or a previous step. A puzzle or an incident is one step, each part of the tour
    /// stands alone, and a lesson's last step comes before its challenge.
    pub fn has_step(&self, forward: bool) -> bool {
        match &self.state {
            State::Free | State::AfterTour(_) | State::Opening(_) | State::Puzzle(_) => false,
            State::Waiting(place) => forward && !place.is_away,
            State::Tour { step, .. } if forward => {
                !matches!(step.next(), None | Some(Offer::TourPart(_) | Offer::EndTour))
            }
            State::Tour { step, .. } => step.steps_done > 0,
            State::Story(story) => {
                story.neighbour(forward).is_some() || (forward && story.prepared().is_none())
            }
            State::Example(position) => position.has_steps[usize::from(forward)],
            State::Lesson(lesson) => match lesson.position.section {
                Section::Run(_) => true,
                Section::Goal => forward,
                Section::Rules => !forward,
                Section::Demo(_) if forward => !lesson.is_demo_over,
                Section::Demo(part) => part > 0 || self.has_earlier_step_in_section(),
                Section::Challenge | Section::Incident(_) | Section::Practice => false,
            },
        }
    }

    /// Whether a story or a ready demo leads the user. Unlike a lesson, it asks no questions.
    pub(crate) fn tells_story(&self) -> bool {
        let is_demo =
            self.lesson().is_some_and(|lesson| matches!(lesson.section, Section::Demo(_)));
        (is_demo || self.standalone_story().is_some()) && self.left_guide().is_none()
    }

    /// Notes what only an example's or a demo's feature knows: whether it has a previous and a next step.
    pub(crate) const fn report_steps(&mut self, has_steps: [bool; 2]) {
        match &mut self.state {
            State::Example(position) => position.has_steps = has_steps,
            State::Lesson(lesson) => lesson.is_demo_over = !has_steps[1],
            _ => {}
        }
    }

    /// Returns a message that leads nearer to the last step, or `None` if that is shown. The tour goes no further than
    /// `max_tour_steps`.
    pub(crate) fn way_to_last_step(&self, max_tour_steps: usize) -> Option<Message> {
        let message = match &self.state {
            State::Tour { step, .. } if step.steps_done >= max_tour_steps => return None,
            State::Tour { step, .. } => step.next()?.into(),
            State::Story(_) => StoryMessage::Last.into(),
            State::Lesson(_) => LessonMessage::Last.into(),
            _ => ExampleMessage::Last.into(),
        };
        self.has_step(true).then_some(message)
    }

    fn has_earlier_step_in_section(&self) -> bool {
        self.lesson().is_some_and(|position| position.section != Section::Rules)
            && self.story().is_some_and(|story| story.neighbour(false).is_some())
    }

    /// Returns the message that plays the opening again while it leads, and otherwise tells the scenario's story.
    pub(crate) fn replay_message(&self, timeline: &Timeline) -> Message {
        if self.leading_mode(timeline) == Some(GuideKind::Opening) {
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

    /// Returns the position in the list of steps that leads the user. The first five minutes begin at the opening's
    /// second answer.
    pub(super) fn tour_step(&self, timeline: &Timeline) -> Option<TourStep> {
        if let State::Tour { step, is_away } = self.state {
            return (!is_away).then_some(step);
        }
        let quorum = timeline.lab().cluster().quorum();
        let is_ready = self.is_answered(timeline)
            && [quorum.n(), quorum.r(), quorum.w()] == first_minutes::QUORUM;
        is_ready.then(|| TourStep::start(None))
    }

    /// Returns the time at which the user took the last step of a list.
    pub(crate) fn step_began(&self, timeline: &Timeline) -> Option<Instant> {
        Some(self.tour_step(timeline)?.began)
    }

    /// Returns the offers that take the place of all others, or `None` if the run and the view decide what is offered.
    pub(crate) fn offers(&self, situation: &Situation) -> Option<Vec<Offer>> {
        let Situation { timeline, view, is_embedded, .. } = *situation;
        let step = |position: TourStep| {
            let has_seen = (situation.has_seen_step)(position.began);
            if has_seen { position.next() } else { Some(Offer::SkipAhead) }
        };
        // A newcomer first watches the opening.
        let course = Some(situation.course).filter(|course| {
            *course == Offer::ContinueCourse || !self.is_before_first_answer(timeline)
        });
        let next = match self.state {
            State::Tour { step: TourStep { part: Some(_), .. }, .. } => {
                return Some(Vec::from_iter(step(self.tour_step(timeline)?)));
            }
            // Ranges makes its own offers.
            _ if situation.shows_ranges => return None,
            State::Tour { step: position, .. }
                if position.view().map(ViewKind::of) == Some(view)
                    && situation.is_form_unchanged
                    && !timeline.is_in_the_past() =>
            {
                step(position)
            }
            State::Opening(_) if view == ViewKind::Ring && !timeline.is_in_the_past() => {
                if self.is_answered(timeline) {
                    self.offer_after_answer(situation)
                } else {
                    self.playing_step(timeline).map(|_| Offer::SkipAhead)
                }
            }
            _ => return None,
        };
        Some(next.into_iter().chain(course.filter(|_| !is_embedded)).collect())
    }

    /// Returns what follows an answer in the opening: a larger R if it was stale, and then the first five minutes.
    fn offer_after_answer(&self, situation: &Situation) -> Option<Offer> {
        let quorum = situation.timeline.lab().cluster().quorum();
        if situation.is_answer_stale && quorum.r() < quorum.n() {
            return Some(Offer::ChangeR(quorum.r(), quorum.r() + 1));
        }
        let position = self.tour_step(situation.timeline).filter(|_| situation.is_form_unchanged);
        position
            .map_or(Some(Offer::StartTraffic), TourStep::next)
            .filter(|_| !situation.is_embedded)
    }

    /// Whether the caption has a row for offers. A lesson and a typed example have buttons of their own instead.
    pub fn has_row_of_offers(&self) -> bool {
        !self.has_lesson_card() && self.example().is_none()
    }

    /// Returns the offer of the step that was taken last. "Skip ahead" takes its place while that step plays.
    pub(crate) fn playing_step(&self, timeline: &Timeline) -> Option<Offer> {
        match &self.state {
            State::Tour { step, is_away: false } => step.last(),
            State::Opening(opening) => {
                let shown_r = opening.shown_quorum()?.r();
                let r = timeline.lab().cluster().quorum().r();
                (r > shown_r).then_some(Offer::ChangeR(shown_r, r))
            }
            _ => None,
        }
    }

    /// Returns the words that lead to the first offer, or in the tour to any offer. They stay while a step plays.
    pub(crate) fn prompt(&self, first: Option<Offer>) -> Option<String> {
        let step = match (&self.state, first) {
            (State::Tour { step, .. }, _) if step.part.is_some() => *step,
            (State::Tour { step, .. }, Some(Offer::SkipAhead)) => step.before()?,
            (State::Tour { step, .. }, Some(offer))
                if offer.opens_course() || step.next() == first =>
            {
                *step
            }
            (State::Opening(_), Some(Offer::Partition)) => TourStep::start(None),
            (State::Opening(_), Some(Offer::ChangeR(..) | Offer::SkipAhead)) => {
                return Some(text!("What if one more replica had to answer?").to_owned());
            }
            (State::Opening(_), Some(Offer::StartTraffic)) => {
                return Some(text!("What happens with many keys and clients?").to_owned());
            }
            _ => return None,
        };
        Some(step.prompt())
    }
}
