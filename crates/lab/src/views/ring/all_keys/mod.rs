//! The data of the ring's picture "All keys": the state of the whole store.
//!
//! A position is a *turn*: a fraction of the full circle, clockwise from the top.

mod access;
mod census;
mod reach;
mod transfers;

pub use access::Access;
pub use census::{BINS, Census, CensusPass, HotKeys, Spot, is_key_of_traffic};
pub use reach::{Coordinators, KeyRange, Outage, Reach, ReachInputs, Stops};
pub use transfers::{KeyTransfer, RecentTransfers, TransferKind};
