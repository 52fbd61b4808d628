//! Preferences: what outlives a visit.

use super::lens::Lens;
use ringside_viewer::state::disclosures::Disclosures;
use ringside_viewer::state::language::Language;
use ringside_viewer::state::shortcuts::Shortcuts;
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::theme::Theme;

/// The preferences that a fresh page starts from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Preferences {
    /// The open lens.
    pub(crate) lens: Lens,
    /// Which parts of the page are open.
    pub(crate) disclosures: Disclosures,
    pub(crate) speed: SpeedChoice,
    /// The colours.
    pub(crate) theme: Theme,
    /// The language of the page.
    pub(crate) language: Language,
    /// Which keyboard shortcuts are on.
    pub(crate) shortcuts: Shortcuts,
}
