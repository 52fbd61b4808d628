//! Material for lectures and for students: typed examples, puzzles, lessons, lectures, the course, graded challenges, the gallery, the search for a
//! seed, and the clock calculator.

#![allow(missing_docs, reason = "above the core, a comment says only what the name cannot")]

pub mod clocks;
pub mod course;
pub mod example;
pub mod find;
pub mod gallery;
pub mod homework;
pub mod keywords;
pub mod lecture;
pub mod lesson;
pub mod ordering;
mod plain_word;
pub mod puzzle;
