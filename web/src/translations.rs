//! The translations of a language, which come as one file, for the app and for its workers.

use std::cell::RefCell;

use js_sys::{Array, Function, Intl, JSON, Object, Promise, Reflect};
use ringside_lab::sorted::SortedMap;
use ringside_language::Language;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::Response;

use crate::lazy::file_url;

/// The file of a language.
#[derive(Clone, Debug)]
pub(crate) struct LanguageFile {
    /// The language's tag, as in `lang="de"`.
    pub(crate) tag: String,
    /// The URL of the file with the language's texts.
    pub(crate) url: String,
}

thread_local! {
    static LOADED: RefCell<Option<LanguageFile>> = const { RefCell::new(None) };
    /// The plural rules of the language that was loaded. The browser takes long to make them.
    static PLURAL_RULES: Intl::PluralRules = plural_rules();
}

impl LanguageFile {
    /// Returns the file for one of the app's languages.
    pub(crate) fn of(tag: &str) -> Self {
        let name = format!("languages/{tag}.json");
        Self { tag: tag.to_owned(), url: file_url(&name).unwrap_or(name) }
    }

    /// Returns the file that was loaded, or `None` if all texts are English.
    pub(crate) fn loaded() -> Option<Self> {
        LOADED.with_borrow(Clone::clone)
    }

    /// Loads the translations, before the first text is read, and has all texts written in the language.
    ///
    /// # Errors
    ///
    /// The file did not arrive, and the texts are English.
    pub(crate) async fn load(self) -> Result<(), JsValue> {
        let texts = self.texts().await?;
        let [decimal, group] = separators(&self.tag);
        LOADED.set(Some(self));
        ringside_language::choose(Language {
            texts,
            decimal_separator: decimal,
            thousands_separator: group,
            plural_category,
        });
        Ok(())
    }

    /// Loads the translations, by the English texts.
    async fn texts(&self) -> Result<SortedMap<&'static str, &'static str>, JsValue> {
        // A worker has no window to ask.
        let global = js_sys::global();
        let fetch: Function = Reflect::get(&global, &"fetch".into())?.dyn_into()?;
        let answer: Promise = fetch.call1(&global, &self.url.as_str().into())?.dyn_into()?;
        let answer: Response = JsFuture::from(answer).await?.dyn_into()?;
        if !answer.ok() {
            return Err(answer.status_text().into());
        }
        let text = JsFuture::from(answer.text()?).await?.as_string().unwrap_or_default();
        let entries = Object::entries(&JSON::parse(&text)?.dyn_into::<Object>()?);
        // The texts are leaked, because they are needed as long as the app runs.
        let kept = |value: JsValue| &*String::leak(value.as_string().unwrap_or_default());
        let entry = |entry: JsValue| {
            let entry = Array::from(&entry);
            (kept(entry.get(0)), kept(entry.get(1)))
        };
        Ok(entries.iter().map(entry).collect())
    }
}

/// Returns the plural category of a number in the language that was loaded.
fn plural_category(number: u64) -> String {
    PLURAL_RULES.with(|rules| String::from(rules.select(number as f64)))
}

/// Returns the plural rules of the language that was loaded.
fn plural_rules() -> Intl::PluralRules {
    let tag = LanguageFile::loaded().map_or_else(String::new, |file| file.tag);
    Intl::PluralRules::new(&Array::of1(&tag.into()), &Object::new())
}

/// Returns the decimal separator of a language, and that of groups of digits.
fn separators(tag: &str) -> [String; 2] {
    let parts = Intl::NumberFormat::new(&Array::of1(&tag.into()), &Object::new());
    let parts = parts.format_to_parts(12_345.5);
    let field = |part: &JsValue, name: &str| Reflect::get(part, &name.into()).ok()?.as_string();
    ["decimal", "group"].map(|kind| {
        let part = parts.iter().find(|part| field(part, "type").as_deref() == Some(kind));
        part.and_then(|part| field(&part, "value")).unwrap_or_default()
    })
}
