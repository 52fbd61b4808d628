//! The language of the page: that of its address, or the one that was chosen last.

use std::cell::Cell;

use super::storage;
use crate::translations::Source;
use ringside_viewer::state::language::Language;

/// The name under which the chosen language is stored.
const LANGUAGE: &str = "ringside.language";

thread_local! {
    static MISSING: Cell<Option<Language>> = const { Cell::new(None) };
}

/// Returns the language that the page is written in.
pub(crate) fn current() -> Language {
    Source::loaded().and_then(|it| Language::find(&it.tag)).unwrap_or_default()
}

/// Returns the language whose texts did not arrive, if any. The page is in English then.
pub(crate) fn missing() -> Option<Language> {
    MISSING.get()
}

/// Loads the texts of the language that the page is to be written in, before the first of them is read: the language of
/// the address, or else the one that was chosen last.
pub(crate) async fn prepare(of_address: Option<Language>) {
    let language = of_address.or_else(|| chosen(storage::load)).unwrap_or_default();
    if language == Language::English {
        return;
    }
    if Source::of(language.tag()).load().await.is_err() {
        return MISSING.set(Some(language));
    }
    if let Some(root) = gloo::utils::document().document_element() {
        let _ = root.set_attribute("lang", language.tag());
    }
}

/// Returns the language that was chosen last, from the texts that are stored, each under its name.
pub(crate) fn chosen(stored: impl Fn(&str) -> Option<String>) -> Option<Language> {
    Language::find(&stored(LANGUAGE)?)
}

/// Writes the page in another language, from its next load on, which begins at once.
pub(crate) fn change(language: Language) {
    storage::save(LANGUAGE, language.tag());
    reload();
}

/// Loads the page again, with the texts of the language that its address names.
pub(crate) fn reload() {
    let _ = gloo::utils::window().location().reload();
}
