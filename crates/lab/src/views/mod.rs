//! The data behind the views: the observers' records, as plain data and sentences for display.
//!
//! | Folder | What its view shows |
//! |---|---|
//! | [`ring`] | the ring, and the quorum votes of a request |
//! | [`messages`] | the votes over time |
//! | [`versions`] | vector-clock conflicts |
//! | [`merkle`] | Merkle diffs |
//! | [`staleness`] | the live staleness charts |
//! | [`gossip`] | failure detection |
//!
//! Twins has its data in [`crate::twins`], and Compare in `ringside-planning`.

mod faults;
pub mod gossip;
pub mod merkle;
pub mod messages;
pub mod ring;
pub mod staleness;
pub mod tiles;
pub mod versions;
