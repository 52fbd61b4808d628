//! Who can use a range, as the band of "All keys" says it.

use ringside_store::Operation;

use super::{Coordinators, Outage, Stops};

/// Who can use a range. A side is given by its index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    /// The range has no outage, and there are no sides that are sure to reach it.
    Unmarked,
    /// Nobody can make these requests.
    Nobody(Stops),
    BothSides,
    OnlySide(usize),
    /// Both sides can read, and this side can write.
    OneSideWrites(usize),
    /// Both sides can write, and this side can read.
    OneSideReads(usize),
    /// So many of three or more sides can read, and can write.
    SomeSides {
        readers: usize,
        writers: usize,
    },
    /// Only the range's outages are certain, or they divide a side.
    AllButOutages,
}

impl Access {
    /// Sums up the outages of a range among all `groups` of coordinators. `is_exact` says that a request without an
    /// outage gets its quorum.
    pub(super) fn of(
        outages: &[Outage],
        groups: &[Coordinators],
        side_count: usize,
        is_exact: bool,
    ) -> Self {
        let is_stopped = |group: &Coordinators, operation| {
            outages
                .iter()
                .any(|outage| outage.coordinators == *group && outage.stops.includes(operation))
        };
        let sides_of = |operation, are_stopped: bool| {
            let chosen = groups.iter().filter(|group| is_stopped(group, operation) == are_stopped);
            let mut sides: Vec<usize> = chosen.map(|group| group.side).collect();
            sides.dedup();
            sides
        };
        let readers = sides_of(Operation::Get, false);
        let writers = sides_of(Operation::Put, false);
        if let Some(stops) = Stops::of(!readers.is_empty(), !writers.is_empty()) {
            return Self::Nobody(stops);
        }
        let is_a_side_divided =
            sides_of(Operation::Get, true).iter().any(|side| readers.contains(side))
                || sides_of(Operation::Put, true).iter().any(|side| writers.contains(side));
        let unsure = if outages.is_empty() { Self::Unmarked } else { Self::AllButOutages };
        match (&readers[..], &writers[..]) {
            _ if !is_exact || is_a_side_divided || side_count == 0 => unsure,
            _ if side_count > 2 => {
                Self::SomeSides { readers: readers.len(), writers: writers.len() }
            }
            ([_, _], [_, _]) => Self::BothSides,
            ([_, _], [writer]) => Self::OneSideWrites(*writer),
            ([reader], [_, _]) => Self::OneSideReads(*reader),
            ([reader], [writer]) if reader == writer => Self::OnlySide(*reader),
            _ => unsure,
        }
    }
}
