//! Pictures as plain data, and their painters.

pub(crate) mod charts;
pub(crate) mod svg;

/// Returns the number with which a CSS value begins, without its unit, or `None` if it begins with none. The browser parses it:
/// our own parser's tables would be loaded with the first screen.
pub(crate) fn css_number(value: &str) -> Option<f64> {
    Some(js_sys::parse_float(value)).filter(|number| number.is_finite())
}
