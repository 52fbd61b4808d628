//! The screen and the review of an incident. An incident is the challenge of a [lesson](super::lesson), which runs it.
//!
//! `web` draws its run only from `IncidentScreen`, which has what an operator can see. `postmortem` adds the review, from
//! replays that run in slices. Stage shows one `ReviewPage` of it at a time.

pub mod postmortem;
pub mod screen;
