//! The texts that the user has typed, which the browser stores.
//!
//! The *draft* is the text that the user typed last. When the user begins to change another text, such as a starter or the text of
//! a link, or replaces the whole text, the draft joins the earlier texts. Only the user deletes one of those.

use std::collections::BTreeMap;

use ringside_lab::format::shortened;
use ringside_language::text;

use crate::session::Session;
use crate::state::storage::{Storage, StorageKey};

/// Separates stored texts. A normalized text never contains this character.
const SEPARATOR: &str = "\0";

/// The length of a word or two.
const MAX_ERASED_BYTES: usize = 10;

/// The number of characters by which an earlier text is listed.
const NAME_LENGTH: usize = 32;

/// The text that the user typed last, and the last version of that text that was valid.
pub(super) struct Draft {
    pub(super) valid_text: String,
    pub(super) text: String,
}

impl Draft {
    pub(super) fn read(storage: &Storage) -> Option<Self> {
        let (valid_text, text) = storage.get(StorageKey::Example)?.split_once(SEPARATOR)?;
        Some(Self { valid_text: valid_text.to_owned(), text: text.to_owned() })
    }

    /// Stores this draft, which the user has made by changing the text `before`.
    pub(super) fn store(&self, session: &mut Session, before: &str) {
        let storage = &session.environment.storage;
        let is_left = |draft: &Self| draft.text != before || replaces_most(before, &self.text);
        if let Some(replaced) = Self::read(storage).filter(is_left) {
            let mut texts = vec![replaced.text.as_str()];
            texts.extend(earlier_texts(storage).filter(|text| *text != replaced.text));
            session.save_in_browser(StorageKey::EarlierExamples, &texts.join(SEPARATOR));
        }
        session
            .save_in_browser(StorageKey::Example, &[&*self.valid_text, &self.text].join(SEPARATOR));
    }

    /// Lists the user's texts that differ from the one that is shown, the latest first, each with its name.
    pub(super) fn others(storage: &Storage, shown: &str) -> Vec<(String, Self)> {
        let last = Self::read(storage).map(|draft| (text!("My last text").to_owned(), draft));
        let texts: Vec<&str> = earlier_texts(storage).collect();
        let earlier = names(&texts).into_iter().zip(texts).map(|(name, text)| {
            (text!("My text “{name}”"), Self { valid_text: text.to_owned(), text: text.to_owned() })
        });
        last.into_iter().chain(earlier).filter(|(_, draft)| draft.text != shown).collect()
    }

    pub(super) fn is_stored(storage: &Storage, text: &str) -> bool {
        Self::read(storage).is_some_and(|draft| draft.text == text)
            || earlier_texts(storage).any(|earlier| earlier == text)
    }

    /// Deletes a text. If it is the draft, the latest earlier text becomes the draft.
    pub(super) fn delete(session: &mut Session, text: &str) {
        let storage = &session.environment.storage;
        let mut earlier = earlier_texts(storage).filter(|earlier| *earlier != text);
        let is_draft = Self::read(storage).is_some_and(|draft| draft.text == text);
        let draft =
            is_draft.then(|| earlier.next().map_or_default(|next| [next; 2].join(SEPARATOR)));
        let earlier = earlier.collect::<Vec<_>>().join(SEPARATOR);
        session.save_in_browser(StorageKey::EarlierExamples, &earlier);
        if let Some(draft) = draft {
            session.save_in_browser(StorageKey::Example, &draft);
        }
    }
}

/// Names each text by its first line. If other texts begin alike, the name has the line that the fewest of them have,
/// and a number if that is not enough.
fn names(texts: &[&str]) -> Vec<String> {
    fn title(text: &str) -> &str {
        text.trim_start().lines().next().unwrap_or_default().trim_start_matches("title ")
    }
    let mut line_counts: BTreeMap<(&str, &str), usize> = BTreeMap::new();
    let mut title_counts: BTreeMap<&str, usize> = BTreeMap::new();
    for text in texts {
        *title_counts.entry(title(text)).or_default() += 1;
        for line in text.lines() {
            *line_counts.entry((title(text), line)).or_default() += 1;
        }
    }
    let mut name_counts: BTreeMap<String, usize> = BTreeMap::new();
    let name = |text: &&str| {
        let title = title(text);
        let lines = text.lines().filter(|line| !line.trim().is_empty());
        let count = |line: &&str| line_counts[&(title, *line)];
        let rarest = lines.min_by_key(count).filter(|line| count(line) < title_counts[title]);
        let parts = [Some(title), rarest].into_iter().flatten();
        let name = parts.map(|part| shortened(part, NAME_LENGTH)).collect::<Vec<_>>().join(" · ");
        match name_counts.entry(name.clone()).and_modify(|count| *count += 1).or_insert(1) {
            1 => name,
            number => format!("{name} ({number})"),
        }
    };
    texts.iter().map(name).collect()
}

/// Whether one change has removed most of a text, as pasting over all of it does. Deleting a few letters never counts.
fn replaces_most(before: &str, after: &str) -> bool {
    let is_same = |(one, other): &(u8, u8)| one == other;
    let beginning = before.bytes().zip(after.bytes()).take_while(is_same).count();
    let end = before.bytes().rev().zip(after.bytes().rev()).take_while(is_same).count();
    let removed = before.len() - (beginning + end).min(before.len()).min(after.len());
    removed > MAX_ERASED_BYTES && 2 * removed >= before.len()
}

/// Lists the texts that the user has typed, the latest first.
pub(in crate::modes) fn own_texts(storage: &Storage) -> Vec<String> {
    let texts = Draft::others(storage, "").into_iter().map(|(_, draft)| draft.valid_text);
    texts.filter(|text| !text.trim().is_empty()).collect()
}

fn earlier_texts(storage: &Storage) -> impl Iterator<Item = &str> {
    let stored = storage.get(StorageKey::EarlierExamples).unwrap_or_default();
    stored.split(SEPARATOR).filter(|text| !text.trim().is_empty())
}
