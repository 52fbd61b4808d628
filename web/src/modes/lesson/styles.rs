//! The styles of the lessons. They are loaded with the lessons, and not with the first screen.

use crate::browser::styles;

const STYLES: &str = include_str!("../../../../static/styles/lessons.css");

/// Adds the lesson styles to the document, unless they were added before.
pub(crate) fn add_styles() {
    styles::add(STYLES);
}
