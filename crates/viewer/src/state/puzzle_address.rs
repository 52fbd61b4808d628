//! The values of the URL's parameter `puzzle`. Besides these, it can be a level's name, or `solved~` and solutions.

/// The course, which lists all levels and lessons.
pub const ALL: &str = "all";
/// The puzzle whose text the URL's run carries.
pub const OWN: &str = "own";
