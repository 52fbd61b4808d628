//! The choice of a configuration for a real cluster.
//!
//! Measured latencies of any format ([`latencies`]) and the load of a benchmark ([`workload`]) become a scenario; the
//! [`advisor`] ranks N, R and W for them; a [`sweep`] runs many scenarios and joins their measurements exactly; [`rules`]
//! are the objectives for other monitoring systems; a [`report`] compares one run or two. [`file`](mod@file) decodes
//! what people bring.
//!
//! The crate reads no file itself, and starts threads only to decode a long log. All numbers come from `ringside_lab`.

pub mod advisor;
pub mod file;
pub mod latencies;
pub mod report;
pub mod rules;
pub mod sweep;
pub mod workload;
