//! The browser's storage. If the browser stores nothing, a preference lasts until the tab is closed or reloaded.

use ringside_viewer::state::storage::StorageKey;
use wasm_bindgen_futures::JsFuture;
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

/// Asks the browser not to delete the storage by itself, and returns whether it has agreed.
pub(crate) async fn persist() -> bool {
    // Without https, the browser has no manager, and the call fails.
    let Ok(answer) = gloo::utils::window().navigator().storage().persist() else { return false };
    JsFuture::from(answer).await.is_ok_and(|is_granted| is_granted.is_truthy())
}
