//! `cargo xtask`: the build, the checks and the benchmarks of Ringside, in one program that needs only
//! cargo.
//!
//! It does not depend on the store; it starts other programs: cargo, node and browsers. Every error is one or two
//! sentences that say what is wrong and what to do, so that no bare `?` passes on an error of the system.

mod arguments;
mod bench;
mod browser;
mod changes;
mod checks;
mod context;
mod debian;
mod invocation;
mod licences;
mod markdown;
mod node;
mod packages;
mod picture;
mod program;
mod programs;
mod progress;
mod project;
mod report;
mod rustc_wrapper;
mod serve;
mod site;
mod swarm;
mod times;
mod tools;
mod trunk;
mod wars;

use std::process::ExitCode;

use anyhow::Result;
use arguments::{Arguments, Task};
use clap::Parser;
use context::Context;

fn main() -> ExitCode {
    match rustc_wrapper::run_if_called().unwrap_or_else(|| run(&Arguments::parse())) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("\nerror: {error}");
            ExitCode::FAILURE
        }
    }
}

/// Runs the task that the command line names, and returns whether everything that it checked passed.
fn run(arguments: &Arguments) -> Result<bool> {
    let context = Context::open()?;
    match &arguments.task {
        Task::Serve(options) => serve::serve(&context, options)?,
        Task::Build(options) if options.single_file => site::build_single(&context)?,
        Task::Build(options) if options.with_download => site::build_with_download(&context)?,
        Task::Build(_) => site::build(&context)?,
        Task::Test(options) => return checks::test(&context, options),
        Task::Swarm(options) => swarm::swarm(&context, options)?,
        Task::Bench(options) => bench::bench(&context, options)?,
        Task::Picture => picture::picture(&context)?,
        Task::Licences => licences::write(&context.project)?,
        Task::Tidy => checks::check_tidy(&context)?,
    }
    Ok(true)
}
