//! The ten-minute tour: the classic demonstrations as lists of ordinary actions.
//!
//! The tour only chooses the next action. The store decides what follows, and the usual captions explain it.

use ringside_lab::NodeId;
use ringside_language::{Label, label, text};

use super::{Guide, State};
use crate::message::{Message, RunMessage};
use crate::state::mechanism::Mechanism::{AntiEntropy, HintedHandoff, SloppyQuorum};
use crate::state::offer::Offer::{
    self, AddNode, ChangeR, ChangeW, Crash, Heal, Merge, Partition, Read, ReadFrom, Restart,
    SwitchOn, Write, WriteAsBen,
};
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

/// A position in the tour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TourPosition {
    part: usize,
    /// The number of the part's steps that are done.
    steps_done: usize,
    has_user_deviated: bool,
}

impl TourPosition {
    /// Returns the view in which the part begins.
    pub(crate) fn view(self) -> ViewKind {
        if self.part == STALENESS_PART { ViewKind::Staleness } else { ViewKind::Ring }
    }

    /// Returns the index of the part.
    pub const fn part(self) -> usize {
        self.part
    }

    /// Whether the user has acted on her own since the part began.
    pub const fn has_user_deviated(self) -> bool {
        self.has_user_deviated
    }

    pub(super) const fn deviate(&mut self) {
        self.has_user_deviated = true;
    }

    /// Returns the position after an offer was taken, or `None` if the offer is not the next step.
    pub(super) fn after(self, offer: Offer) -> Option<Self> {
        let is_next_step = !self.has_user_deviated && self.next() == offer;
        is_next_step.then_some(Self { steps_done: self.steps_done + 1, ..self })
    }

    /// Returns the message that undoes the last step. If no step of this part is done, it opens the previous part.
    pub(super) fn way_back(self) -> Option<Message> {
        if self.steps_done > 0 {
            return Some(Message::Undo);
        }
        Some(RunMessage::OpenTour(self.part.checked_sub(1)?).into())
    }

    /// Returns the next step.
    pub(super) fn next(self) -> Offer {
        match PARTS[self.part].1.get(self.steps_done) {
            Some(step) => *step,
            None if self.part + 1 < PARTS.len() => Offer::TourPart(self.part + 1),
            None => Offer::EndTour,
        }
    }

    /// Returns the part's title with its number in the tour.
    pub(super) fn title(self) -> String {
        text!(
            "Part {part} of {parts}: {title}",
            part = self.part + 1,
            parts = PARTS.len(),
            title = PARTS[self.part].0.text()
        )
    }
}

impl Guide {
    /// Returns the position in the tour, if the tour is open.
    pub const fn tour(&self) -> Option<TourPosition> {
        match self.state {
            State::Tour(tour) => Some(tour),
            _ => None,
        }
    }

    /// Begins the part with this index, or the last part if there is no such part. The run must be that of a first
    /// visit.
    pub(crate) fn begin_tour(&mut self, part: usize) {
        let part = part.min(PARTS.len() - 1);
        self.state = State::Tour(TourPosition { part, steps_done: 0, has_user_deviated: false });
    }

    pub(crate) fn end_tour(&mut self) {
        if self.tour().is_some() {
            self.state = State::Free;
        }
    }
}
