//! TODO

pub mod compare;
pub mod gossip;
pub mod merkle;
pub mod messages;
pub mod ring;
pub mod staleness;
pub mod tiles;
pub mod twins;
pub mod versions;
