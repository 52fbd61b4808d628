//! Finds the lines of a textbook history that are accepted, but probably mean something else.

use std::collections::{BTreeMap, BTreeSet};

use ringside_lab::checker::{Datum, OperationId};
use ringside_language::text;

use super::TextbookHistory;
use crate::example::error::{Warning, displayed_word};
use crate::example::line::{before_comment, strip_bullets};
use crate::example::warnings::{MAX_WARNINGS, attached_comment_reason, misspelt_key_reason};
use crate::ordering::{notation, notation_with_process};

/// Lists the warnings for a history that was parsed from `text`.
pub(super) fn find(typed: &TextbookHistory, text: &str) -> Vec<Warning> {
    let about_comments = text.lines().zip(1..).filter_map(|(line, number)| {
        let line = strip_bullets(line);
        let before = before_comment(line);
        line[before.len()..].strip_prefix('#')?;
        let word = before.rsplit(char::is_whitespace).next()?;
        let is_attached = word.ends_with(char::is_alphanumeric);
        is_attached.then(|| Warning::new(number, word, attached_comment_reason()))
    });
    let about_operations = about_unwritten_values(typed).chain(about_touching_bars(typed));
    typed
        .warnings
        .iter()
        .cloned()
        .chain(about_comments)
        .chain(about_operations)
        .take(MAX_WARNINGS)
        .collect()
}

/// Warns about each bar that begins in the column in which another bar of its key ends.
fn about_touching_bars(typed: &TextbookHistory) -> impl Iterator<Item = Warning> {
    let history = &typed.record.history;
    let timed = || history.operations().iter().zip(&typed.bars).zip((0..).map(OperationId));
    // The latest end in each column.
    let mut ends = BTreeMap::new();
    for ((operation, bar), id) in timed() {
        let latest = ends.entry((&operation.key, bar.end.round() as u32)).or_insert((bar.end, id));
        if bar.end > latest.0 {
            *latest = (bar.end, id);
        }
    }
    timed().filter_map(move |((operation, bar), id)| {
        let (end, other) = *ends.get(&(&operation.key, bar.start.round() as u32))?;
        let reason = text!(
            "This bar begins in the column in which {other} ends, so the two count as overlapping.",
            other = notation_with_process(history, other)
        );
        (end > bar.start)
            .then(|| Warning::new(typed.record.line(id), &notation(history, id), reason))
    })
}

/// Warns about each read of a value that nobody writes to its key, if a misspelt key or value would explain the read.
fn about_unwritten_values(typed: &TextbookHistory) -> impl Iterator<Item = Warning> {
    let operations = typed.record.history.operations();
    let mut written: BTreeMap<&Datum, BTreeSet<&Datum>> = BTreeMap::new();
    let mut read_keys = BTreeSet::new();
    for operation in operations {
        if let Some(value) = operation.call.written() {
            written.entry(&operation.key).or_default().insert(value);
        } else {
            read_keys.insert(&operation.key);
        }
    }
    // Both maps let a read find its likely write at once, however long the history is.
    let mut by_letters = BTreeMap::new();
    let mut unread_key_by_value = BTreeMap::new();
    for (key, values) in &written {
        for value in values {
            by_letters.insert((*key, letters_and_digits(value)), *value);
            if !read_keys.contains(key) {
                unread_key_by_value.insert(*value, *key);
            }
        }
    }
    let (initial, _) = typed.initial_value();
    operations.iter().zip(0..).filter_map(move |(operation, id)| {
        let value = operation.call.observed().filter(|value| **value != initial)?;
        let line = typed.record.line(OperationId(id));
        let Some(values) = written.get(&operation.key) else {
            let reason = misspelt_key_reason(&unread_key_by_value.get(value)?.to_string());
            return Some(Warning::new(line, &operation.key.to_string(), reason));
        };
        if values.contains(value) {
            return None;
        }
        let similar = by_letters.get(&(&operation.key, letters_and_digits(value)))?;
        let reason = text!(
            "Nobody writes this value. It counts as different from “{similar}”.",
            similar = displayed_word(&similar.to_string())
        );
        Some(Warning::new(line, &value.to_string(), reason))
    })
}

/// Returns the letters and digits of a value, in lower case.
fn letters_and_digits(value: &Datum) -> String {
    value.to_string().to_lowercase().replace(|letter: char| !letter.is_alphanumeric(), "")
}
