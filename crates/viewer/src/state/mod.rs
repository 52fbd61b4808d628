//! Plain data that the session owns and the view shows. These types know nothing of the session.

pub mod disclosures;
pub mod embedding;
pub mod group_action;
pub mod history;
pub mod key_settings;
pub mod language;
pub mod layout;
pub mod lesson;
pub mod mechanism;
pub mod motion;
pub mod notice;
pub mod offer;
pub mod pace;
pub mod place;
pub(crate) mod proposals;
pub mod puzzle_address;
pub mod request_form;
pub mod selection;
pub mod speed;
pub mod step_row;
pub mod storage;
pub mod theme;
pub mod timeline_position;
pub mod tokens;
pub mod view;
pub mod view_params;
