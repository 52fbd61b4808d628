//! The data of the panels beside the picture. Settings has none here: it shows [`present`](crate::present).

pub mod inspector;
pub mod why;
