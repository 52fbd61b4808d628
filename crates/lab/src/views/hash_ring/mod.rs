//! Data of the hash ring: placement and agreement of keys, and the ranges that change hands.

mod frame;
mod handover;

pub use frame::{Agreement, FetchFrame, HashRingData, HashRingNode, KeyPoint};
pub use handover::{Handover, MemberChange, Transfer};
