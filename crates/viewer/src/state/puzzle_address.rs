//! The values of the URL's parameter `puzzle`. Besides these, it can be a level's name, or `solved~` and solutions.

/// The list of all levels.
pub const ALL: &str = "all";
/// The puzzle whose text the URL's run carries.
pub const OWN: &str = "own";
/// The first level.
pub const FIRST: &str = "deliver-the-news";
