//! The partitions and crashes that the Messages view draws.

use std::ops::Range;

use ringside_sim::{Entry, EntryKind, Intervention};
use ringside_sorted::{SortedSet, sort_by_key};
use ringside_store::NodeId;

use super::{MessagesData, Step, StepKind};
use crate::lab::Lab;
use crate::views::faults::clean_sides;

/// The beginning or the end of a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fault {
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
    /// A node restarts or resumes.
    Return(NodeId),
}

impl Fault {
    /// Returns the affected node, or `None` for a fault of the network.
    pub const fn node(&self) -> Option<NodeId> {
        match self {
            Self::Partition(_) | Self::Heal => None,
            Self::Crash(node) | Self::Wipe(node) | Self::Pause(node) | Self::Return(node) => {
                Some(*node)
            }
        }
    }

    /// Whether this is the end of a fault.
    pub const fn is_end(&self) -> bool {
        matches!(self, Self::Heal | Self::Return(_))
    }

    /// Returns the fault that an entry records. The sides of a partition are left empty.
    pub(super) const fn of(entry: &Entry) -> Option<Self> {
        let EntryKind::Intervention(intervention) = &entry.kind else { return None };
        Some(match intervention {
            Intervention::Cut(_) | Intervention::Mend(_) => Self::Partition(Vec::new()),
            Intervention::Heal => Self::Heal,
            Intervention::Crash(node) => Self::Crash(*node),
            Intervention::Wipe(node) => Self::Wipe(*node),
            Intervention::Pause(node) => Self::Pause(*node),
            Intervention::Restart(node) | Intervention::Resume(node) => Self::Return(*node),
            _ => return None,
        })
    }
}

/// The directed links that are cut.
type Cuts = SortedSet<(NodeId, NodeId)>;

impl MessagesData {
    /// Adds a step for each fault within a range of journal entries, and the earlier faults that last into that range.
    pub(crate) fn add_faults(&mut self, lab: &Lab, entries: Range<u64>) {
        let mut cuts = Cuts::new();
        for entry in lab.interventions().take_while(|entry| entry.number < entries.start) {
            update_cuts(&mut cuts, entry);
            if let Some(fault) = Fault::of(entry).filter(|fault| fault.node().is_some()) {
                self.earlier_faults.retain(|earlier| earlier.node() != fault.node());
                self.earlier_faults.push(fault);
            }
        }
        self.earlier_faults.push(network_fault(lab, &cuts));
        self.earlier_faults.retain(|fault| !fault.is_end());

        for entry in lab.interventions().filter(|entry| entries.contains(&entry.number)) {
            let Some(fault) = Fault::of(entry) else { continue };
            update_cuts(&mut cuts, entry);
            let fault = if fault.node().is_some() { fault } else { network_fault(lab, &cuts) };
            let kind = StepKind::Fault(fault);
            self.steps.push(Step { entry_number: entry.number, at: entry.at, kind });
        }
        sort_by_key(&mut self.steps, |step| step.entry_number);
    }
}

fn update_cuts(cuts: &mut Cuts, entry: &Entry) {
    match &entry.kind {
        EntryKind::Intervention(Intervention::Cut(links)) => cuts.extend(links.iter().copied()),
        EntryKind::Intervention(Intervention::Mend(links)) => {
            cuts.retain(|link| !links.contains(link));
        }
        EntryKind::Intervention(Intervention::Heal) => cuts.clear(),
        _ => {}
    }
}

fn network_fault(lab: &Lab, cuts: &Cuts) -> Fault {
    if cuts.is_empty() {
        return Fault::Heal;
    }
    let members = lab.members();
    Fault::Partition(clean_sides(&members, |from, to| cuts.contains(&(members[from], members[to]))))
}
