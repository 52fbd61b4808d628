//! The command line.

use clap::{Args, Parser, Subcommand};

/// Builds, serves and checks Ringside.
#[derive(Debug, Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask", max_term_width = 100)]
pub(crate) struct Arguments {
    #[command(subcommand)]
    pub(crate) task: Task,
}

/// The tasks of `cargo xtask`.
#[derive(Debug, Subcommand)]
pub(crate) enum Task {
    /// Build the app in release mode and serve it on this machine.
    Serve(ServeOptions),
    /// Build the static site into dist/.
    Build(BuildOptions),
    /// Run the quick suite, or the checks that the options choose.
    Test(TestOptions),
    /// Run random clusters under random faults, and then the property tests, with new seeds.
    Swarm(SwarmOptions),
    /// Run the benchmarks and print the size of the bundle.
    Bench(BenchOptions),
    /// Take the README's film, the manual's pictures and the preview of links from the app.
    Picture,
    /// Write the notices of the libraries that are a part of the app or of `ringside`.
    Licences,
    /// Check the house rules that a program can check.
    Tidy,
}

#[derive(Args, Debug)]
pub(crate) struct BuildOptions {
    /// Build one HTML file instead, which opens by a double click, without a server.
    #[arg(long)]
    pub(crate) single_file: bool,
    /// Add that file to the site, for "Download the app". This compiles the app a second time.
    #[arg(long, conflicts_with = "single_file")]
    pub(crate) with_download: bool,
}

#[derive(Args, Debug)]
pub(crate) struct ServeOptions {
    #[arg(long, default_value_t = 8080, value_parser = clap::value_parser!(u16).range(1..))]
    pub(crate) port: u16,
    /// Build in the development profile: fast to rebuild, slow to run.
    #[arg(long)]
    pub(crate) dev: bool,
    /// Don't open a browser.
    #[arg(long)]
    pub(crate) no_open: bool,
}

#[derive(Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct TestOptions {
    /// Run every check: also the lints, the release site, the long random runs, other browsers and more.
    #[arg(long)]
    pub(crate) all: bool,
    /// Like --all, but without the checks that rarely break, and without the largest sizes.
    #[arg(long, conflicts_with = "all")]
    pub(crate) ci: bool,
    /// Run only this check and the checks that it needs; may be repeated.
    #[arg(long, value_name = "NAME")]
    pub(crate) only: Vec<String>,
    /// Run only the checks that the changed files can break: those that differ from the upstream branch, or from this commit.
    #[arg(long, value_name = "COMMIT", num_args = 0..=1, require_equals = true, default_missing_value = "")]
    pub(crate) changed: Option<String>,
    /// List the checks without running them.
    #[arg(long)]
    pub(crate) list: bool,
    /// Stop at the first failure.
    #[arg(long)]
    pub(crate) fail_fast: bool,
    /// What a missing program, such as a browser, does to the check that needs it.
    #[arg(long, value_parser = ["skip", "fail"], default_value = "skip")]
    pub(crate) missing: String,
}

#[derive(Args, Debug)]
pub(crate) struct BenchOptions {
    /// Measure the app in Chromium instead, and write the table into docs/performance.md.
    #[arg(long)]
    pub(crate) browser: bool,
    /// The length of the class whose run is measured, in virtual minutes.
    #[arg(long, default_value_t = 90, requires = "browser", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) minutes: u32,
    /// The folder of another built site, such as that of an earlier commit. Its views are measured in the same run.
    #[arg(long, requires = "browser", value_name = "SITE")]
    pub(crate) beside: Option<std::path::PathBuf>,
}

#[derive(Args, Debug)]
pub(crate) struct SwarmOptions {
    /// The number of seeds to run.
    #[arg(long, default_value_t = 2_000)]
    pub(crate) seeds: u64,
    /// Start at this seed instead of a new one, and skip the property tests.
    #[arg(long, value_name = "SEED")]
    pub(crate) from: Option<u64>,
    /// Write the journal of the first seed to a file, one JSON object per line.
    #[arg(long, value_name = "FILE")]
    pub(crate) journal: Option<String>,
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use clap::CommandFactory;

    use super::*;

    #[test]
    fn the_command_line_is_valid() {
        Arguments::command().debug_assert();
    }

    #[test]
    fn serve_takes_a_port() {
        let arguments =
            Arguments::try_parse_from(["cargo xtask", "serve", "--port", "9000"]).unwrap();
        assert_matches!(arguments.task, Task::Serve(options) if options.port == 9000);
        assert!(Arguments::try_parse_from(["cargo xtask", "serve", "--port", "0"]).is_err());
    }
}
