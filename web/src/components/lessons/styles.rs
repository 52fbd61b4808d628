//! The styles of the lessons. They are loaded with the lessons, and not with the first screen.

use crate::browser::styles;

const STYLES: &str = include_str!("../../../../static/styles/lessons.css");

/// Adds the styles to the page, once.
pub(crate) fn add_styles() {
    styles::add(STYLES);
}
