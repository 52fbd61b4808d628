//! Data of the hash ring: placement and agreement of keys, and the ranges that change hands.

mod frame;
mod handover;
mod shares;

pub(crate) use frame::is_overdue;
pub use frame::key_sample;
pub use frame::lagging_copy_counts;
pub use frame::{Agreement, FetchFrame, HashRingData, HashRingNode, KeyPoint};
pub use frame::{fetches, hash_ring_data};
pub use handover::handover;
pub use handover::last_member_change;
pub(crate) use handover::transfers;
pub use handover::{
    Copies, Gain, Handover, MemberChange, RangeTransfer, ReplicaChange, gains,
    members_around_last_change, replica_change,
};
pub use shares::shares_with_one_token;
