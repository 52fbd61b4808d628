//! Preferences: what outlives a visit.

use super::disclosures::Disclosures;
use super::language::Language;
use super::lens::Lens;
use super::shortcuts::Shortcuts;
use super::speed::SpeedChoice;
use super::theme::Theme;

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
