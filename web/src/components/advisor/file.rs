//! The advice as a file.

use ringside_planning::advisor::Advice;

/// A format of a file with advice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AdviceFormat {
    /// A table for spreadsheets.
    Csv,
    /// A table for documents.
    Markdown,
    /// Data for programs.
    Json,
}

impl AdviceFormat {
    /// All formats.
    pub(super) const ALL: [Self; 3] = [Self::Csv, Self::Markdown, Self::Json];

    /// The name on its button.
    pub(super) const fn name(self) -> &'static str {
        match self {
            Self::Csv => "CSV",
            Self::Markdown => "Markdown",
            Self::Json => "JSON",
        }
    }

    /// Returns the name, the type and the content of a file.
    pub(super) fn file(self, advice: &Advice) -> (&'static str, &'static str, String) {
        match self {
            Self::Csv => ("ringside-advice.csv", "text/csv", advice.csv()),
            Self::Markdown => ("ringside-advice.md", "text/markdown", advice.markdown()),
            Self::Json => {
                ("ringside-advice.json", "application/json", format!("{:#}\n", advice.json()))
            }
        }
    }
}
