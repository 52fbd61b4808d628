//! The accounts in class lists. A family or a form can share one, so an account joins only rows of one name.

use std::collections::BTreeMap;

use ringside_language::text;

use super::Submission;
use super::names::plain_words;

/// For each account, the index of the row of each name, by the name's plain words. A row without a name has no words.
#[derive(Clone, Debug, Default)]
pub(super) struct Accounts(BTreeMap<String, BTreeMap<Vec<String>, usize>>);

impl Accounts {
    pub(super) fn contains(&self, account: &str) -> bool {
        self.0.contains_key(account)
    }

    /// Returns the index of the row that an entry belongs to, which is `otherwise` if no earlier row is its own.
    /// `name` is empty if the entry has none. `is_other` tells a row that has another student's number.
    pub(super) fn row(
        &mut self,
        account: &str,
        name: &str,
        otherwise: usize,
        is_other: impl Fn(usize) -> bool,
    ) -> usize {
        let rows = self.0.entry(account.to_owned()).or_default();
        let mut words = plain_words(name);
        let is_unnamed_pair =
            rows.len() == 1 && (words.is_empty() || rows.contains_key(&Vec::new()));
        let namesake = if is_unnamed_pair { rows.values().next() } else { rows.get(&words) };
        if namesake.is_some_and(|index| is_other(*index)) {
            words.push(otherwise.to_string());
            return *rows.entry(words).or_insert(otherwise);
        }
        if rows.len() == 1
            && let Some(only) = rows.first_entry()
        {
            if words.is_empty() {
                return *only.get();
            }
            if only.key().is_empty() {
                let index = only.remove();
                return *rows.entry(words).or_insert(index);
            }
        }
        *rows.entry(words).or_insert(otherwise)
    }

    /// Warns about the rows that have one account, but different names or numbers.
    pub(super) fn warn_of_shared(&self, rows: &mut [Submission]) {
        for indices in self.0.values().map(|rows| Vec::from_iter(rows.values().copied())) {
            let [first, second, ..] = indices[..] else { continue };
            for index in indices {
                let other = &rows[if index == first { second } else { first }];
                rows[index].identity_doubt =
                    Some(text!("the row “{name}” has the same account", name = other.name));
            }
        }
    }
}
