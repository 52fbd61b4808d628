//! The ten-minute tour: the classic demonstrations as lists of ordinary actions.
//!
//! The tour only chooses the next action. The store decides what follows, and the usual captions explain it.

use ringside_lab::NodeId;
use ringside_language::{Label, label, text};

use super::mechanism::Mechanism::{AntiEntropy, HintedHandoff, SloppyQuorum};
use super::offer::Offer::{
    self, AddNode, ChangeR, ChangeW, Crash, Heal, Merge, Partition, Read, ReadFrom, Restart,
    SwitchOn, Write, WriteAcross,
};

/// The first replica of the key in the run of a first visit.
const C: NodeId = NodeId(2);

/// The parts, each with its title. Each begins with a reset.
const PARTS: [(Label, &[Offer]); 8] = [
    (label!("Quorum votes"), &[Write]),
    (label!("CAP"), &[Partition, Write, WriteAcross]),
    (
        label!("A conflict"),
        &[ChangeW(2, 1), Partition, Write, WriteAcross, Heal, Read, ChangeR(1, 3), Read, Merge],
    ),
    (label!("Read repair"), &[Crash(C), Write, Restart(C), ReadFrom(C)]),
    (label!("Hinted handoff"), &[SwitchOn(HintedHandoff), Crash(C), Write, Restart(C)]),
    (label!("Sloppy quorum"), &[SwitchOn(SloppyQuorum), Partition, WriteAcross]),
    (label!("Anti-entropy"), &[Crash(C), Write, Restart(C), SwitchOn(AntiEntropy)]),
    (label!("A node joins"), &[AddNode]),
];

/// A position in the tour.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TourPosition {
    /// The index of the part.
    pub part: usize,
    /// The number of its steps that are done.
    pub(crate) steps_done: usize,
    /// Whether the user has acted on her own since the part began.
    pub has_user_deviated: bool,
}

impl TourPosition {
    /// Returns the beginning of the part with this index, or of the last part if there is no such part.
    pub(crate) fn start(part: usize) -> Self {
        Self { part: part.min(PARTS.len() - 1), steps_done: 0, has_user_deviated: false }
    }

    /// Returns the next step.
    pub(crate) fn next(self) -> Offer {
        match PARTS[self.part].1.get(self.steps_done) {
            Some(step) => *step,
            None if self.part + 1 < PARTS.len() => Offer::TourPart(self.part + 1),
            None => Offer::EndTour,
        }
    }

    /// Returns the part's title with its number in the tour.
    pub fn title(self) -> String {
        text!(
            "Part {part} of {parts}: {title}",
            part = self.part + 1,
            parts = PARTS.len(),
            title = PARTS[self.part].0.text()
        )
    }
}
