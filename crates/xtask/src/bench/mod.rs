//! `cargo xtask bench`: the speed of the cluster, natively and in wasm, that of the commands, the size of the app, and
//! Ringside's parts against other crates and numpy.
//!
//! A ratio is measured within one run on one machine; figures of two machines are never compared.

mod clicks;
mod commands;
mod manual;
mod numpy;
mod page;
mod peers;
mod throughput;
mod weight;

use anyhow::Result;

use crate::arguments::BenchOptions;
use crate::context::Context;
pub(crate) use peers::MANIFEST;
pub(crate) use weight::check as check_weight;

/// Runs the benchmarks and prints their tables.
pub(crate) fn bench(context: &Context, options: &BenchOptions) -> Result<()> {
    if options.browser {
        return page::measure(context, options.minutes, options.beside.as_deref());
    }
    throughput::measure(context)?;
    commands::measure(context)?;
    weight::weigh(context)?;
    // Last, because it is the only step that other people's crates can break.
    peers::compare(context)
}
