//! The versions of the formats in which runs and their results are stored.

use ringside_language::text;

use super::LINK_FORMAT;
use crate::scenario;

/// Returns the formats that this program writes, and the earlier ones that it reads, in words. The arguments are the formats
/// that the crates above `lab` define.
pub fn formats(lesson: u32, sweep: u32, example: u32, lecture: u32) -> String {
    text!(
        "Formats: link {link}, scenario {scenario} (reads {oldest}), lesson {lesson}, sweep {sweep}, example {example}, lecture {lecture}",
        link = LINK_FORMAT,
        scenario = scenario::FORMAT,
        oldest = scenario::OLDEST_FORMAT,
    )
}
