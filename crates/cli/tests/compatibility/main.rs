//! Compatibility with a release: command lines, programs, links and files that were made with it keep working.
//!
//! `tests/compatibility/` has them, and its README describes each file.
//! `RINGSIDE_BLESS=1 cargo test -p ringside-cli --test compatibility -- --include-ignored` records what this build does.
//! With `--nocapture` the test also prints the results that differ and may do so, such as digests.

mod calls;
mod command_line;
mod corpus;
mod differences;
mod fields;
mod guarantees;
mod names;
mod outputs;
mod program;
mod recorded;
mod records;
mod runs;
mod scratch;
#[cfg(unix)]
mod stopped;
mod teaching;
