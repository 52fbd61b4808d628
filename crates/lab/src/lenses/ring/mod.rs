//! Data of the hash ring: placement and agreement of keys, and the ranges that change hands.

mod frame;
mod handover;

pub use frame::{Agreement, FetchFrame, KeyPoint, RingFrame, RingNode};
pub use handover::{Handover, MemberChange, Transfer};
