//! How evenly the nodes own the ring.

use ringside_store::Ring;

use crate::lab::Lab;

/// The largest share of the ring that one node owns, from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct LargestShare {
    /// The share with the run's tokens.
    pub present: f64,
    /// The share if each of the same nodes had one random token.
    pub with_one_token: f64,
    /// The share if all nodes owned the same.
    pub if_even: f64,
}

impl LargestShare {
    /// Measures the present ring of a run without data centres.
    pub fn of(lab: &Lab) -> Self {
        let ring = lab.cluster().ring();
        let largest =
            |ring: &Ring| ring.shares(1).into_iter().map(|(_, share)| share).fold(0.0, f64::max);
        Self {
            present: largest(ring),
            with_one_token: largest(&Ring::new(ring.nodes().iter().copied(), 1)),
            if_even: 1.0 / ring.nodes().len() as f64,
        }
    }
}
