//! Tests of plans for real clusters by the public interface.

mod advisor;
#[cfg(not(target_arch = "wasm32"))]
mod compare;
mod long_outages;
mod report;
#[cfg(not(target_arch = "wasm32"))]
mod sweep;
mod workload;
