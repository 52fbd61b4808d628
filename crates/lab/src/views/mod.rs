//! The data behind the views: the observers' records, as plain data and sentences for display.

mod faults;
pub mod gossip;
pub mod merkle;
pub mod messages;
pub mod ring;
pub mod staleness;
pub mod tiles;
pub mod versions;
