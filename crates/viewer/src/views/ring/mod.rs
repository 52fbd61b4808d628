//! The Ring view. Its data and its caption come from [`ringside_lab::views::ring`], so only its ranges and takeovers need
//! a feature.

pub mod picture;
pub mod ranges;
pub(crate) mod spec;
pub mod takeover;
