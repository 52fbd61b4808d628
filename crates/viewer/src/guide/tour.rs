//! The ten-minute tour: the classic demonstrations as lists of ordinary actions. The first five minutes are one more such
//! list, outside the tour's numbered parts.
//!
//! The tour only chooses the next action. The store decides what follows, and the usual captions explain it.

use ringside_lab::NodeId;
use ringside_lab::story::Picture;
use ringside_lab::timeline::Timeline;
use ringside_language::{Label, label, text};

use super::first_minutes::STEPS;
use super::{Guide, State};
use crate::message::{Message, RunMessage};
use crate::state::mechanism::Mechanism::{AntiEntropy, HintedHandoff, SloppyQuorum};
use crate::state::offer::Offer::{
    self, AddNode, ChangeR, ChangeW, Crash, Heal, Merge, Partition, Read, ReadFrom, Restart,
    SwitchOn, Write, WriteAsBen,
};
use crate::state::place::TourStep;
use crate::state::view::ViewKind;

/// The last replica of the key in the run of a first visit.
const C: NodeId = NodeId(2);

/// The parts, each with its title. Each begins with a reset.
const PARTS: [(Label, &[Offer]); 10] = [
    (label!("Quorum votes"), &[Write]),
    (label!("CAP"), &[Partition, Write, WriteAsBen]),
    (
        label!("A conflict"),
        &[ChangeW(2, 1), Partition, Write, WriteAsBen, Heal, Read, ChangeR(1, 3), Read, Merge],
    ),
    (label!("Read repair"), &[Crash(C), Write, Restart(C), ReadFrom(C)]),
    (label!("Hinted handoff"), &[SwitchOn(HintedHandoff), Crash(C), Write, Restart(C)]),
    (label!("Sloppy quorum"), &[SwitchOn(SloppyQuorum), Partition, WriteAsBen]),
    (label!("Anti-entropy"), &[Crash(C), Write, Restart(C), Offer::ShowTrees, Offer::CompareTrees]),
    (label!("A node joins"), &[AddNode]),
    (label!("Staleness"), &[Offer::StartTraffic, Partition, ChangeR(1, 2), Heal]),
    (
        label!("All keys"),
        &[
            Offer::StartTraffic,
            ChangeW(2, 1),
            Partition,
            Offer::UseMajorities(2),
            Offer::PartitionAgain,
            Heal,
            SwitchOn(AntiEntropy),
        ],
    ),
];

/// The index of the one part that does not begin on the ring.
const STALENESS_PART: usize = 8;

/// Lists the titles of the parts.
pub(crate) fn tour_titles() -> impl Iterator<Item = &'static str> {
    PARTS.iter().map(|(title, _)| title.text())
}

impl TourStep {
    /// Returns the offer of the last step that is done.
    pub(super) fn last(self) -> Option<Offer> {
        self.before()?.next()
    }

    /// Returns the position before the last step that is done.
    pub(super) fn before(self) -> Option<Self> {
        Some(Self { steps_done: self.steps_done.checked_sub(1)?, ..self })
    }

    /// Returns the message that undoes the last step. If no step of this part is done, it leads to the last step of the
    /// previous part.
    pub(super) fn way_back(self) -> Option<Message> {
        if self.steps_done > 0 {
            return Some(Message::UndoStep);
        }
        let part = self.part?.checked_sub(1)?;
        Some(RunMessage::OpenTourStep { part, steps_done: PARTS[part].1.len() }.into())
    }

    /// Returns the next step, or `None` after the first five minutes.
    pub(super) fn next(self) -> Option<Offer> {
        let Some(part) = self.part else {
            return STEPS.get(self.steps_done).map(|step| step.offer);
        };
        Some(match PARTS[part].1.get(self.steps_done) {
            Some(step) => *step,
            None if part + 1 < PARTS.len() => Offer::TourPart(part + 1),
            None => Offer::EndTour,
        })
    }

    /// Returns the view that shows the last step of the first five minutes. The tour's parts leave the view alone.
    pub(super) fn view(self) -> Option<Picture> {
        let last = self.steps_done.checked_sub(1).filter(|_| self.part.is_none())?;
        Some(STEPS[last].view)
    }

    /// Returns the part's title with its number in the tour, or the question that the next step answers.
    pub(super) fn prompt(self) -> String {
        match self.part {
            Some(part) => text!(
                "Part {part} of {parts}: {title}",
                part = part + 1,
                parts = PARTS.len(),
                title = PARTS[part].0.text()
            ),
            None => STEPS
                .get(self.steps_done)
                .map_or(text!("Would you like to know more?"), |step| step.question.text())
                .to_owned(),
        }
    }
}

impl Guide {
    /// Returns the index of the tour's part, if the tour is open.
    pub const fn tour_part(&self) -> Option<usize> {
        match self.state {
            State::Tour { step, .. } => step.part,
            _ => None,
        }
    }

    /// Returns the view of the step at which the first five minutes stand, if they lead the user.
    pub(crate) fn view_of_step(&self) -> Option<Picture> {
        match self.state {
            State::Tour { step, .. } => step.view(),
            _ => None,
        }
    }

    /// Whether the first five minutes have no step left.
    pub(crate) fn has_shown_all(&self) -> bool {
        matches!(self.state, State::Tour { step, .. } if step.next().is_none())
    }

    /// Begins the part with this index, or the last part if there is no such part, and returns the view in which it
    /// begins. The run must be that of a first visit.
    pub(crate) fn begin_tour(&mut self, part: usize) -> ViewKind {
        self.go_to_tour_step(TourStep::start(Some(part)), false);
        if part == STALENESS_PART { ViewKind::Staleness } else { ViewKind::Ring }
    }

    /// Goes to a step, or to the last one if an address names a later one.
    pub(crate) fn go_to_tour_step(&mut self, step: TourStep, is_away: bool) {
        let part = step.part.map(|part| part.min(PARTS.len() - 1));
        let step_count = part.map_or(STEPS.len(), |part| PARTS[part].1.len());
        let step = TourStep { part, steps_done: step.steps_done.min(step_count), ..step };
        self.state = State::Tour { step, is_away: is_away && part.is_some() };
    }

    /// Returns the step to which an offer leads within this run, or `None` if the offer is not the next step.
    pub(crate) fn step_after(&self, offer: Offer, timeline: &Timeline) -> Option<TourStep> {
        let step = self.tour_step(timeline).filter(|step| step.next() == Some(offer))?;
        let ends_part = matches!(offer, Offer::TourPart(_) | Offer::EndTour);
        (!ends_part).then_some(TourStep {
            steps_done: step.steps_done + 1,
            began: timeline.now(),
            ..step
        })
    }

    /// Returns the present step, if an offer has led to it.
    pub(crate) fn step_of(&self, offer: Offer) -> Option<TourStep> {
        match self.state {
            State::Tour { step, is_away: false } if step.last() == Some(offer) => Some(step),
            _ => None,
        }
    }

    pub(crate) fn end_tour(&mut self) {
        if let State::Tour { step: step @ TourStep { part: Some(_), .. }, is_away } = self.state {
            self.state = if is_away { State::Free } else { State::AfterTour(step) };
        }
    }

    /// Returns to the step at which the tour has just ended, if it has.
    pub(crate) fn reopen_tour(&mut self) {
        if let State::AfterTour(step) = self.state {
            self.go_to_tour_step(step, false);
        }
    }
}
