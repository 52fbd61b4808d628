//! The tab's history.

use ringside_viewer::HistoryEffect;
use ringside_viewer::state::history::HistoryEntry;
use wasm_bindgen::JsValue;

use super::url::with_fragment;

/// Returns the entry that the tab shows, or `None` if the app has not marked it.
pub(crate) fn current() -> Option<HistoryEntry> {
    HistoryEntry::read(&gloo::utils::window().history().ok()?.state().ok()?.as_string()?)
}

/// Changes the history.
///
/// # Errors
///
/// The browser refuses, for example because too many addresses were written.
pub(crate) fn change(effect: &HistoryEffect) -> Result<(), JsValue> {
    let history = gloo::utils::window().history()?;
    match effect {
        HistoryEffect::Tag(entry) => history.replace_state(&entry.written().into(), ""),
        HistoryEffect::Replace(entry, fragment) => history.replace_state_with_url(
            &entry.written().into(),
            "",
            Some(&with_fragment(fragment)),
        ),
        HistoryEffect::Push(entry, fragment) => {
            history.push_state_with_url(&entry.written().into(), "", Some(&with_fragment(fragment)))
        }
    }
}
