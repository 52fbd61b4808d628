//! Guarantees across data centres: which writes a read sees, and whether writes survive the loss of a data centre.

use ringside_language::text;
use ringside_store::{Levels, Needed, Operation, Placement, Quorum};
use serde::Serialize;

/// The guarantees of a cluster with data centres, derived from the answers that its reads and writes need. Later
/// repairs add no guarantee, because nobody waits for them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct CentresGuarantee {
    /// The least number of replicas that a read shares with a write, both coordinated in one data centre. At zero or
    /// below, they may share none.
    pub shared_within: i32,
    /// The same for a read and a write that are coordinated in two data centres.
    pub shared_between: i32,
    /// Whether every acknowledged write is in more than one data centre.
    pub survives_loss: bool,
}

impl CentresGuarantee {
    /// Returns the least number of replicas that a read shares with a write, wherever they are coordinated.
    pub(crate) fn shared(&self) -> i32 {
        self.shared_within.min(self.shared_between)
    }

    /// Describes which writes a read finds, in a sentence.
    pub fn reads(&self) -> &'static str {
        match (self.shared_within > 0, self.shared_between > 0) {
            (true, true) => text!("A read sees the last write from any data centre."),
            (true, false) => text!(
                "A read sees the last write from its own data centre. It can miss a write from \
                 another data centre until that write arrives."
            ),
            (false, _) => {
                text!("A read can miss the last write, even from its own data centre.")
            }
        }
    }

    /// Describes what becomes of writes if a data centre is lost, in a sentence.
    pub fn writes(&self) -> &'static str {
        if self.survives_loss {
            text!("An acknowledged write survives the loss of a data centre.")
        } else {
            text!("An acknowledged write may exist in only one data centre, and be lost with it.")
        }
    }
}

/// Returns, for each data centre, the answers that an operation needs if it is coordinated there.
pub(crate) fn needed_by_centre(
    quorum: Quorum,
    levels: Levels,
    placement: &Placement,
    operation: Operation,
) -> Vec<Needed> {
    let centres = 0..placement.replicas.len() as u16;
    centres.map(|local| levels.needed(operation, quorum, Some(placement), local)).collect()
}

pub(crate) fn guarantee_between_centres(
    quorum: Quorum,
    levels: Levels,
    placement: &Placement,
) -> CentresGuarantee {
    let replicas = &placement.replicas[..];
    let reads = needed_by_centre(quorum, levels, placement, Operation::Get);
    let writes = needed_by_centre(quorum, levels, placement, Operation::Put);
    let shared = |is_one: bool| {
        let pairs = reads.iter().enumerate().flat_map(|(at, read)| {
            let writes =
                writes.iter().enumerate().filter(move |(other, _)| (at == *other) == is_one);
            writes.map(move |(_, write)| read.overlap(write, replicas))
        });
        pairs.min()
    };
    let shared_within = shared(true).unwrap_or(0);
    // A write survives if it always shares a replica with the whole of the other data centres.
    let survives = |lost: usize| {
        let mut others = replicas.to_vec();
        others[lost] = 0;
        let others = Needed::of_centres(others);
        writes.iter().all(|write| write.overlap(&others, replicas) > 0)
    };
    CentresGuarantee {
        shared_within,
        shared_between: shared(false).unwrap_or(shared_within),
        survives_loss: (0..replicas.len()).all(survives),
    }
}
