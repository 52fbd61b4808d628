//! The details of the Gossip view, which has no buttons of its own.

mod details;

pub(super) use details::details;
