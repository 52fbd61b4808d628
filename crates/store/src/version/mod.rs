//! Versions: dots, version vectors, causal contexts and siblings.
//!
//! These are pure values that know no messages. The names are the field's: *increment*, *merge*,
//! *descends*, *dominates*, *concurrent*.

mod context;
mod dot;
mod runs;
mod siblings;
mod vector;
mod write;

pub use context::{Context, MAX_WRITTEN_RANGES};
pub use dot::{Actor, Dot};
pub use siblings::Siblings;
pub use vector::VersionVector;
pub use write::{LastWriteRank, Version};
