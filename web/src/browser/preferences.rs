//! Preferences in local storage, from one visit to the next, and the checklist of this visit.

use super::{language, media, storage};
use crate::state::layout::Layout;
use crate::state::lens::Lens;
use crate::state::preferences::Preferences;
use ringside_viewer::state::checklist::Checklist;
use ringside_viewer::state::disclosures::Disclosures;
use ringside_viewer::state::shortcuts::Shortcuts;
use ringside_viewer::state::speed::SpeedChoice;
use ringside_viewer::state::theme::Theme;

const LENS: &str = "ringside.lens";
const DISCLOSURES: &str = "ringside.open";
const SPEED: &str = "ringside.speed";
const THEME: &str = "ringside.theme";
const SHORTCUTS: &str = "ringside.keys";
const CHECKLIST: &str = "ringside.checklist";

/// Loads the preferences of the previous visit; the theme is the system's if none was chosen.
pub(crate) fn load() -> Preferences {
    read(storage::load, || if media::prefers_dark() { Theme::Dark } else { Theme::Light })
}

/// Reads the preferences from the texts that are stored, each under its name.
pub(crate) fn read(
    stored: impl Fn(&str) -> Option<String>,
    system: impl FnOnce() -> Theme,
) -> Preferences {
    Preferences {
        lens: stored(LENS).and_then(|name| Lens::find(&name)).unwrap_or_default(),
        disclosures: stored(DISCLOSURES).map(|text| Disclosures::read(&text)).unwrap_or_default(),
        speed: stored(SPEED).and_then(|text| SpeedChoice::read(&text)).unwrap_or_default(),
        theme: stored(THEME).and_then(|name| Theme::find(&name)).unwrap_or_else(system),
        language: language::current(),
        shortcuts: stored(SHORTCUTS).map(|text| Shortcuts::read(&text)).unwrap_or_default(),
    }
}

/// Saves the open lens.
pub(crate) fn save_lens(lens: Lens) {
    storage::save(LENS, lens.name());
}

/// Saves which parts of the page are open.
pub(crate) fn save_disclosures(disclosures: Disclosures) {
    storage::save(DISCLOSURES, &disclosures.written());
}

/// Saves the chosen speed.
pub(crate) fn save_speed(speed: SpeedChoice) {
    storage::save(SPEED, &speed.written());
}

/// Saves the chosen theme.
pub(crate) fn save_theme(theme: Theme) {
    storage::save(THEME, theme.name());
}

/// Saves which keyboard shortcuts are on.
pub(crate) fn save_shortcuts(shortcuts: Shortcuts) {
    storage::save(SHORTCUTS, shortcuts.written());
}

/// Loads the checklist of this visit.
pub(crate) fn load_checklist() -> Checklist {
    storage::load_of_tab(CHECKLIST).map(|text| Checklist::read(&text)).unwrap_or_default()
}

/// Saves the checklist until the tab is closed.
pub(crate) fn save_checklist(checklist: &Checklist) {
    storage::save_in_tab(CHECKLIST, &checklist.written());
}

/// Applies a layout to the page.
pub(crate) fn apply_layout(layout: Layout) {
    if let Some(root) = gloo::utils::document().document_element() {
        let _ = root.set_attribute("data-layout", layout.name());
    }
}

/// Applies a theme to the page.
pub(crate) fn apply_theme(theme: Theme) {
    if let Some(root) = gloo::utils::document().document_element() {
        let _ = root.set_attribute("data-theme", theme.name());
    }
}
