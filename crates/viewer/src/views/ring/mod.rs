//! The Ring view. The data and the caption of "One key" come from [`ringside_lab::views::ring`], so only its other
//! pictures and its takeovers need a feature.

pub mod all_keys;
pub mod picture;
pub mod ranges;
pub(crate) mod spec;
pub mod takeover;
