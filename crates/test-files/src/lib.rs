//! Compares a file that a test generates with the committed one. With `RINGSIDE_BLESS=1`, the test rewrites the file.

use std::path::Path;
use std::{env, fs};

use similar::TextDiff;

/// Checks that the file at `path` contains `generated`, or writes it if `RINGSIDE_BLESS` is set.
///
/// # Panics
///
/// Panics with a diff if the file is out of date. A missing file counts as empty.
#[track_caller]
pub fn assert_current(path: impl AsRef<Path>, generated: &str) {
    let path = path.as_ref();
    let committed = fs::read_to_string(path).unwrap_or_default();
    if committed == generated {
        return;
    }
    assert!(
        env::var_os("RINGSIDE_BLESS").is_some(),
        "{} is out of date; RINGSIDE_BLESS=1 rewrites it\n{}",
        path.display(),
        diff(&committed, generated)
    );
    fs::write(path, generated).expect("the file can be written");
}

fn diff(committed: &str, generated: &str) -> String {
    let diff = TextDiff::from_lines(committed, generated);
    diff.unified_diff().context_radius(1).header("committed", "generated").to_string()
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_diff_shows_the_changed_line_between_its_neighbours() {
        let diff = super::diff("a\nb\nc\nd\n", "a\nb\nC\nd\n");
        assert_eq!(diff, "--- committed\n+++ generated\n@@ -2,3 +2,3 @@\n b\n-c\n+C\n d\n");
    }
}
