//! The modes that teach: lessons, incidents, typed examples, puzzles, lectures, and Teach. `ringside-teaching` has their content
//! and their rules, and the [`guide`](crate::guide) says which mode is open.

mod course;
pub mod example;
pub mod incident;
pub mod lecture;
pub mod lesson;
pub mod puzzle;
pub mod teach;
