//! The modes that teach: lessons, incidents, typed examples, puzzles, and Teach. `ringside-teaching` has their content
//! and their rules, and the [`guide`](crate::guide) says which mode is open.

mod course;
pub mod example;
pub mod incident;
pub mod lesson;
pub mod puzzle;
pub mod teach;
