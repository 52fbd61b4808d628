//! The data of the ring's picture "All keys": the state of the whole store.
//!
//! The picture has one *track* for each replica of a key. A *segment* is one node's replica of one range. A position is a
//! *turn*: a fraction of the full circle, clockwise from the top.

mod census;
mod reach;
mod repairs;

pub use census::{Census, CensusPass, HotKeys, MAX_TRACKS, Spot, is_key_of_traffic};
pub use reach::{KeyRange, Outage, Reach, ReachInputs, Stops};
pub use repairs::{Exchange, Fix, FixKind, HintDelivery, RecentRepairs};
