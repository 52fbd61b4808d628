//! The message of an exchange that is on its way, with what it really carries.

use ringside_sim::{Endpoint, Payload};
use ringside_store::{Message, NodeId, Range, RequestId};

use crate::lab::Lab;

#[derive(Clone, Debug, PartialEq)]
pub struct Crossing {
    pub from: NodeId,
    /// The share of its way that lies behind it.
    pub progress: f64,
    pub cargo: Cargo,
}

/// What a message of an exchange carries. Hashes and digests are counted in all ranges.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cargo {
    /// The hashes of one range's tree, each with its number.
    Hashes {
        of_range: Vec<(u32, u64)>,
        count: usize,
    },
    /// Keys, each with the digest of its versions.
    Digests(Vec<(String, u64)>),
    Versions,
}

/// Returns the message of an exchange that is in flight or held, with the hashes that it has for `range`.
pub fn crossing(lab: &Lab, exchange: RequestId, range: Range) -> Option<Crossing> {
    let flight = lab.in_flight().find(|flight| flight.request == exchange)?;
    let Endpoint::Node(from) = flight.from else { return None };
    let Payload::Node(message) = lab.cluster().payload(flight.id)? else { return None };
    let cargo = match message {
        Message::TreeHashes { trees, .. } => {
            let of_range = trees.iter().filter(|(other, _)| *other == range);
            Cargo::Hashes {
                of_range: of_range.flat_map(|(_, hashes)| hashes).copied().collect(),
                count: trees.iter().map(|(_, hashes)| hashes.len()).sum(),
            }
        }
        Message::TreeKeys { buckets, .. } => {
            let keys = buckets.iter().flat_map(|(_, keys)| keys);
            Cargo::Digests(keys.map(|(key, digest)| (key.name().to_owned(), *digest)).collect())
        }
        _ => Cargo::Versions,
    };
    Some(Crossing { from, progress: flight.progress(lab.now()), cargo })
}
