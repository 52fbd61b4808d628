//! The browser's storage. If the browser stores nothing, a preference lasts until the tab is closed or reloaded.

use ringside_viewer::state::storage::StorageKey;
use web_sys::Storage;

fn storage_of(key: StorageKey) -> Option<Storage> {
    let window = gloo::utils::window();
    let storage = if key.is_per_tab() { window.session_storage() } else { window.local_storage() };
    storage.ok().flatten()
}

/// Returns a stored text, or `None` if there is none.
pub(crate) fn load(key: StorageKey) -> Option<String> {
    storage_of(key)?.get_item(key.name()).ok().flatten()
}

/// Stores a text, and returns whether the browser has accepted it.
pub(crate) fn save(key: StorageKey, text: &str) -> bool {
    let Some(storage) = storage_of(key) else { return false };
    let is_stored = storage.set_item(key.name(), text).is_ok();
    if !is_stored && key.is_per_tab() {
        // An outdated copy would win over the address.
        _ = storage.remove_item(key.name());
    }
    is_stored
}
