//! Helps to choose a configuration for a real cluster.
//!
//! Measured latencies in any supported format ([`latencies`]) and a benchmark's [`workload`] become a scenario. The
//! [`advisor`] predicts N, R and W for them, and [`compare`] measures choices of R and W by running the store.
//! A [`sweep`] runs many scenarios and merges their measurements exactly.
//! [`rules`] exports the SLOs for other monitoring systems. A [`report`] describes one run or compares two.
//! [`file`](mod@file) decodes users' files.
//!
//! The crate reads no file itself, and starts threads only to decode a long log. All numbers come from `ringside_lab`.

#![allow(missing_docs, reason = "above the core, a comment says only what the name cannot")]

pub mod advisor;
pub mod compare;
pub mod file;
pub mod latencies;
pub mod report;
pub mod rules;
pub mod sweep;
pub mod workload;
