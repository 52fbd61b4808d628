//! Plain data that describes what the app shows.

pub mod checklist;
pub mod compare;
pub mod disclosures;
pub mod embedding;
pub mod language;
pub mod lesson;
pub mod notice;
pub mod pace;
pub mod request_form;
pub mod shortcuts;
pub mod slide;
pub mod speed;
pub mod theme;
pub mod time;
pub mod timeline_position;
