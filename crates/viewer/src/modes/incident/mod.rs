//! The screen and the review of an incident. An incident is the challenge of a [lesson](super::lesson), which runs it.

pub mod postmortem;
pub mod screen;
