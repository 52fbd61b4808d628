//! Compares the choices of R and W.

mod choice;

pub use choice::{QuorumChoice, level_name, level_names};
