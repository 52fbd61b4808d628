//! The stylesheet's colours and the weight of its lines, read once per theme and layout.

use crate::graphics::css_number;
use ringside_viewer::pictures::kinds::Family;

/// The colours that the painter needs, as CSS writes them.
#[derive(Clone, Debug, Default)]
pub(super) struct Colours {
    /// The background of the dots.
    pub(super) ground: String,
    /// The colour of rings and marks around a dot.
    pub(super) ink: String,
    /// The colour of the mark around the picked message.
    pub(super) accent: String,
    /// The weight of lines and dots, as a factor.
    pub(super) weight: f64,
    /// The colour of the dots of which there are many.
    quiet: String,
}

impl Colours {
    /// Reads the custom properties of the page's root; all colours are empty if the browser offers none.
    pub(super) fn read() -> Self {
        let window = gloo::utils::window();
        let Some(root) = gloo::utils::document().document_element() else {
            return Self::default();
        };
        let Ok(Some(style)) = window.get_computed_style(&root) else {
            return Self::default();
        };
        let read = |name: &str| {
            style.get_property_value(name).map(|text| text.trim().to_owned()).unwrap_or_default()
        };
        Self {
            ground: read("--page"),
            ink: read("--ink"),
            accent: read("--accent"),
            weight: css_number(&read("--line-weight")).unwrap_or(1.0),
            quiet: read("--edge"),
        }
    }

    /// Returns the colour of a family.
    pub(super) fn family(&self, family: Family) -> &str {
        if family.is_quiet() { &self.quiet } else { &self.ink }
    }
}
