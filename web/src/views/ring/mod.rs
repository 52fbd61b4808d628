//! The Ring view: its scene, and the buttons and messages on top of it.

mod all_keys;
mod dots;
mod ground;
mod messages;
mod node_name;
mod picture;
pub(super) mod ranges;

pub(crate) use all_keys::ring_with_all_keys;
pub(crate) use messages::FlyingMessages;
pub(crate) use picture::{moving_ring, node_buttons, ring, ring_with_ranges};
