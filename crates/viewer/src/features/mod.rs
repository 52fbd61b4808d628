//! The features: what the viewer can do beyond the first screen. Each is a [`Feature`] with its own
//! state, and adds its data to the [`Snapshot`].

pub mod compare;
mod course;
pub mod example;
pub mod explanations;
mod feature;
pub mod files;
pub mod find;
pub mod gossip;
pub mod host;
pub mod inspector;
pub mod lessons;
pub mod merkle;
pub mod messages;
pub mod navigation;
pub mod proofs;
pub mod puzzles;
pub mod ranges;
pub mod readings;
pub mod settings;
pub mod share;
mod snapshot;
pub mod staleness;
pub mod teach;
pub mod twins;
pub mod url;
pub mod versions;

pub use feature::{Feature, LoadedFeature};
pub use snapshot::{Snapshot, ViewFrame};
