//! The values of the URL's parameter `puzzle`. Besides these, it can be a level's name, or `solved~` and solutions.

/// The course, which lists all levels and lessons.
pub const ALL: &str = "all";
/// The puzzle whose text the URL's run carries.
pub const OWN: &str = "own";
/// What the addresses of Teach begin with. Teach covers the run as the course does, but a URL says `teach=PAGE`. Besides
/// the two below, a page can be the name of a lesson, for its worksheet.
pub const TEACH_PREFIX: &str = "teach~";
/// The first screen of Teach.
pub const TEACH: &str = "teach~all";
/// The grading of a class.
pub const GRADE: &str = "teach~grade";
