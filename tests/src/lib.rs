//! Whole-system tests of Ringside, and the workloads of its benchmarks.

#![allow(missing_docs, reason = "above the core, a comment says only what the name cannot")]

#[cfg(not(target_arch = "wasm32"))]
pub mod languages;
#[cfg(not(target_arch = "wasm32"))]
pub mod swarm;
pub mod throughput;
#[cfg(not(target_arch = "wasm32"))]
pub mod wars;
