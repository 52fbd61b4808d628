//! The gallery: the runs worth knowing, as cards that open them.

mod card;
mod dialog;

pub(crate) use dialog::{GalleryButton, GalleryDialog};
