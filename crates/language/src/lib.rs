//! Translates texts into the reader's language.
//!
//! English is built into the program. Every other language is a file in `static/languages/` that maps English texts to
//! their translations. [`choose`] sets the language once, before the first text is used. A text stays in English if no
//! language was chosen, or if the language has no translation for it.
//!
//! Three macros mark the texts that need translation:
//!
//! ```
//! use ringside_language::{count, label, text};
//!
//! let apart = "2 s";
//! let keys = 2_u64;
//! assert_eq!(text!("Copy link"), "Copy link");
//! assert_eq!(text!("{apart} later"), "2 s later");
//! assert_eq!(count!(keys, "# key", "# keys"), "2 keys");
//! assert_eq!(label!("Copy link").text(), "Copy link");
//! ```
//!
//! - `text!` supports the same placeholders as `format!`: variables, arguments, and formats such as `{age:.1}`. It
//!   returns a `&'static str` if the text has no placeholder, and a `String` otherwise. If one English word needs
//!   several translations, add a *context*: `text!("Cut" in "link")` has its own key in the language files,
//!   `Cut [link]`.
//! - `count!` chooses between singular and plural, and replaces `#` with the number. In the language files, the plural
//!   has the key `# keys`, and the singular has the key `# keys [one]`. To add a context, write `in "context"` after
//!   the plural.
//! - `label!` makes a [`Label`], which can be stored in a constant and is translated later.
//!
//! The functions that the macros call are never inlined, because they have thousands of call sites, and inlining them
//! would enlarge the app.
//!
//! Text from a data file, such as the title of a scenario, is translated by [`translated`] when it is shown.

use std::cell::Cell;
use std::fmt::{Display, Write as _};
use std::sync::OnceLock;

pub use ringside_language_macros::{count, label, text};
use ringside_sorted::SortedMap;

static LANGUAGE: OnceLock<Language> = OnceLock::new();

thread_local! {
    /// Whether [`in_english`] has turned translation off on this thread.
    static IS_TRANSLATION_OFF: Cell<bool> = const { Cell::new(false) };
}

/// A language other than the built-in English.
#[derive(Debug)]
pub struct Language {
    /// The translation of each English text.
    pub texts: SortedMap<&'static str, &'static str>,
    /// The decimal separator.
    pub decimal_separator: String,
    /// The thousands separator.
    pub thousands_separator: String,
    /// Returns the name of a number's plural category in Unicode's plural rules, such as `one`, `few` or `other`.
    pub plural_category: fn(u64) -> String,
}

/// Sets the language of all texts. Only the first call has an effect.
pub fn choose(language: Language) {
    // A second call is ignored, because the texts that are already in use would stay in the first language.
    let _ = LANGUAGE.set(language);
}

/// Calls a function with translation turned off, for texts that are always English, such as a journal or an exported
/// file.
pub fn in_english<T>(call: impl FnOnce() -> T) -> T {
    let was_off = IS_TRANSLATION_OFF.replace(true);
    let result = call();
    IS_TRANSLATION_OFF.set(was_off);
    result
}

/// Returns the current language, or `None` for English.
#[inline(never)]
fn current_language() -> Option<&'static Language> {
    LANGUAGE.get().filter(|_| !IS_TRANSLATION_OFF.get())
}

/// Returns the translation of a text, or the text itself if there is none.
#[inline(never)]
pub fn translated(text: &str) -> &str {
    current_language().and_then(|language| language.texts.get(text)).copied().unwrap_or(text)
}

/// Returns the translation of a text that has a context. For example, `key` is `Cut [link]` and `text` is `Cut`.
/// Returns `text` if there is no translation.
#[doc(hidden)]
#[inline(never)]
pub fn in_context(key: &'static str, text: &'static str) -> &'static str {
    current_language().and_then(|language| language.texts.get(key)).copied().unwrap_or(text)
}

/// A text that can be stored in a constant, and is translated when [`Label::text`] is called.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Label {
    /// The key in the language files: the English text, with its context if it has one.
    key: &'static str,
    english: &'static str,
}

impl Label {
    #[doc(hidden)]
    pub const fn new(key: &'static str, english: &'static str) -> Self {
        Self { key, english }
    }

    /// Returns the text in the language of the reader.
    pub fn text(self) -> &'static str {
        in_context(self.key, self.english)
    }

    /// Returns the English text, for use as a name in URLs and saved files.
    pub const fn english(self) -> &'static str {
        self.english
    }
}

/// Fills the placeholders of a translation. `values` are in the order of the placeholders in the English text, and the
/// translation may use them in another order.
#[doc(hidden)]
#[inline(never)]
pub fn fill(english: &str, translation: &str, values: &[&dyn Display]) -> String {
    let mut text = String::new();
    let mut positional_count = 0;
    let mut rest = translation;
    while let Some((before, after)) = rest.split_once('{') {
        let (placeholder, after) = after.split_once('}').unwrap_or((after, ""));
        let name = placeholder.split(':').next().unwrap_or_default();
        // Find the same placeholder in the English text. The nth `{}` of the translation matches the nth `{}` there,
        // and `{name}` matches by its name.
        let index = if name.is_empty() {
            positional_count += 1;
            placeholder_names(english)
                .enumerate()
                .filter(|(_, english_name)| english_name.is_empty())
                .nth(positional_count - 1)
                .map(|(index, _)| index)
        } else {
            placeholder_names(english).position(|english_name| english_name == name)
        };
        text.push_str(before);
        if let Some(value) = index.and_then(|index| values.get(index)) {
            let _ = write!(text, "{value}");
        }
        rest = after;
    }
    text.push_str(rest);
    text
}

/// Returns the name of each placeholder in a text. A positional placeholder has an empty name.
fn placeholder_names(text: &str) -> impl Iterator<Item = &str> {
    text.split('{')
        .skip(1)
        .map(|placeholder| placeholder.split(['}', ':']).next().unwrap_or_default())
}

/// Chooses the singular or plural of a text for `number`, translates it, and fills in the number and the values. `key`
/// is the text's key in the language files: the English plural, with its context if it has one.
#[doc(hidden)]
#[inline(never)]
pub fn counted(
    number: u64,
    [singular, plural]: [&'static str; 2],
    key: &'static str,
    values: &[&dyn Display],
) -> String {
    let found_translation = current_language().and_then(|language| {
        // Prefer the form for the number's plural category, such as `# keys [few]`, to the general plural.
        let category_key = format!("{key} [{}]", (language.plural_category)(number));
        let translation = language.texts.get(category_key.as_str());
        translation.or_else(|| language.texts.get(key)).copied()
    });
    let translation = found_translation.unwrap_or(if number == 1 { singular } else { plural });
    fill(plural, &translation.replace('#', &grouped(number)), values)
}

/// Formats a whole number with thousands separators. In English, the separator is a narrow no-break space.
#[inline(never)]
pub fn grouped(number: u64) -> String {
    let separator = current_language().map_or("\u{202f}", |language| &language.thousands_separator);
    let digits = number.to_string();
    let mut text = String::with_capacity(digits.len() * 2);
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push_str(separator);
        }
        text.push(digit);
    }
    text
}

/// Replaces the decimal point in a formatted number, such as `2.5`, with the decimal separator of the current language.
#[inline(never)]
pub fn number(digits: &str) -> String {
    match current_language() {
        Some(language) => digits.replace('.', &language.decimal_separator),
        None => digits.to_owned(),
    }
}
