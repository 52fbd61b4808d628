//! The version of the program.

use std::sync::LazyLock;

use ringside_lab::formats;
use ringside_planning::sweep;
use ringside_teaching::{example, lecture, lesson};

/// The version, with the commit if the program was built from a checkout.
pub(crate) const VERSION: &str = env!("RINGSIDE_VERSION");

/// The version, and the formats of files and links on a line of their own.
pub(crate) static LONG_VERSION: LazyLock<String> = LazyLock::new(|| {
    format!(
        "{VERSION}\n{}",
        formats(lesson::FORMAT, sweep::SHARD_FORMAT, example::FORMAT, lecture::FORMAT)
    )
});
