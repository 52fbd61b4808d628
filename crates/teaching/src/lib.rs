//! Material for lectures and for students: typed examples, puzzles, lessons, graded challenges, the gallery, the search for a
//! seed, and the clock calculator.

pub mod clocks;
pub mod example;
pub mod find;
pub mod gallery;
pub mod lesson;
pub mod ordering;
pub mod puzzle;
