//! TODO

mod course;
pub mod example;
pub mod incident;
pub mod lesson;
pub mod puzzle;
pub mod teach;
