//! Data for the Gossip view: each node's view of the membership, and one node's suspicion of another over time.

mod beliefs;
mod phi_trace;

pub use beliefs::{Belief, BeliefError, Beliefs, Truth};
pub use phi_trace::PhiTrace;
