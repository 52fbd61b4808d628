//! The partitions and crashes that the Messages view draws.

use std::ops::Range;

use ringside_sim::Entry;
use ringside_sorted::sort_by_key;
use ringside_store::NodeId;

use super::{MessagesData, SequenceStep, SequenceStepKind};
use crate::analysis::fault_history::replay;
use crate::faults::{ActiveFaults, Fault, Impact, Transition};
use crate::lab::Lab;

/// The beginning or the end of a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FaultMark {
    /// The cut links change, and leave these sides. There are no sides if the cuts do not divide the nodes cleanly.
    Partition(Vec<Vec<NodeId>>),
    /// No link is cut any more.
    Heal,
    /// A node stops, and keeps its disk.
    Crash(NodeId),
    /// A node stops, and loses its disk.
    Wipe(NodeId),
    /// A node is paused.
    Pause(NodeId),
    /// A stopped node is no longer a member.
    Gone(NodeId),
    /// A node restarts or resumes.
    Return(NodeId),
}

impl FaultMark {
    /// Returns the affected node, or `None` for a fault of the network.
    pub const fn node(&self) -> Option<NodeId> {
        match self {
            Self::Partition(_) | Self::Heal => None,
            Self::Crash(node)
            | Self::Wipe(node)
            | Self::Pause(node)
            | Self::Gone(node)
            | Self::Return(node) => Some(*node),
        }
    }

    /// Whether this is the end of a fault.
    pub const fn is_end(&self) -> bool {
        matches!(self, Self::Heal | Self::Return(_))
    }

    /// Whether an entry begins or ends a fault that is drawn.
    pub(super) fn is_in(entry: &Entry) -> bool {
        let fault = Transition::of(entry).and_then(Transition::fault);
        fault
            .is_some_and(|fault| fault == Fault::Cuts || matches!(fault.impact(), Impact::Stops(_)))
    }

    /// Returns the state of a node's lane, or of the network for `None`.
    fn of_lane(node: Option<NodeId>, faults: &ActiveFaults) -> Self {
        let Some(node) = node else {
            return if faults.holds(Fault::Cuts) {
                Self::Partition(faults.sides())
            } else {
                Self::Heal
            };
        };
        match faults.stop_of(node) {
            None => Self::Return(node),
            Some(_) if faults.is_gone(node) => Self::Gone(node),
            Some(Fault::Paused(_)) => Self::Pause(node),
            Some(_) => Self::Crash(node),
        }
    }

    /// Returns the mark that a transition adds to a lane whose last mark this is.
    fn next(&self, transition: Transition<'_>, faults: &ActiveFaults) -> Option<Self> {
        match Self::of_lane(self.node(), faults) {
            Self::Crash(node) if transition == Transition::Wipe(node) => Some(Self::Wipe(node)),
            Self::Crash(node) if *self == Self::Wipe(node) => None,
            mark => (mark != *self).then_some(mark),
        }
    }
}

impl MessagesData {
    /// Adds a step for each fault within a range of journal entries, and the earlier faults that last into that range.
    pub(crate) fn add_faults(&mut self, lab: &Lab, entries: Range<u64>) {
        let first_faults = &lab.observers.interventions.first_faults;
        let lanes = lab.cluster().nodes().map(|view| Some(view.id)).chain([None]);
        let mut marks: Vec<FaultMark> =
            lanes.map(|node| FaultMark::of_lane(node, first_faults)).collect();
        self.earlier_faults.clone_from(&marks);
        replay(lab, &mut |step, faults| {
            for (last, earlier) in marks.iter_mut().zip(&mut self.earlier_faults) {
                let Some(mark) = last.next(step.transition, faults) else { continue };
                last.clone_from(&mark);
                if step.entry_number < entries.start {
                    *earlier = mark;
                } else if step.entry_number < entries.end {
                    let kind = SequenceStepKind::Fault(mark);
                    self.steps.push(SequenceStep {
                        entry_number: step.entry_number,
                        at: step.at,
                        kind,
                    });
                }
            }
        });
        self.earlier_faults.retain(|mark| !mark.is_end());
        sort_by_key(&mut self.steps, |step| step.entry_number);
    }
}
