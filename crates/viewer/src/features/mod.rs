//! The features: what the viewer can do beyond the first screen. Each is a [`Feature`](crate::Feature) with its own
//! state, its messages and its data for the view.

pub mod advisor;
pub mod example;
pub mod explanations;
pub mod files;
pub mod find;
pub mod gossip;
pub mod hash_ring;
pub mod lessons;
pub mod merkle;
pub mod messages;
pub mod navigation;
pub mod proofs;
pub mod readings;
pub mod second_window;
pub mod staleness;
pub mod twins;
pub mod url;
pub mod versions;
