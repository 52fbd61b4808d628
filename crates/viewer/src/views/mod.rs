//! The views of a run, one folder each.
//!
//! | Folder | What it shows |
//! |---|---|
//! | [`ring`] | the ring, and the quorum votes of a request |
//! | [`messages`] | the votes over time |
//! | [`versions`] | vector-clock conflicts |
//! | [`merkle`] | Merkle diffs |
//! | [`staleness`] | the live staleness charts |
//! | [`compare`], [`gossip`], [`twins`] | the choices of R and W; failure detection; two runs side by side |
//!
//! A folder has the view's policy and messages in `spec.rs`, and its [`Feature`](crate::Feature) in `mod.rs`. It may also
//! have a `caption.rs`, a `picture` that lays out its scene, and a `worker.rs`. [`tiles`] draws the miniatures on the tabs,
//! and [`cases`] leads from a figure in one view to a request or a key in another.

pub mod cases;
pub mod compare;
pub mod gossip;
pub mod merkle;
pub mod messages;
pub mod ring;
pub mod staleness;
pub mod tiles;
pub mod twins;
pub mod versions;
