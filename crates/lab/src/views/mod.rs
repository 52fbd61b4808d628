//! The data behind the views: the observers' records, as plain data and sentences for display.

pub mod explain;
mod faults;
pub mod frame;
pub mod gossip;
pub mod guarantees;
pub mod hash_ring;
pub mod inspect;
pub mod merkle;
pub mod messages;
pub mod present;
pub mod ring;
pub mod staleness;
pub mod tiles;
pub mod verdict;
pub mod versions;
