//! How evenly the nodes would own the ring without virtual nodes.

use ringside_store::{NodeId, Ring};

use crate::lab::Lab;

/// Returns the share of the ring that each of its nodes would own with one random token, from 0 to 1.
pub fn shares_with_one_token(lab: &Lab) -> Vec<(NodeId, f64)> {
    Ring::new(lab.cluster().ring().nodes().iter().copied(), 1).shares(1)
}
