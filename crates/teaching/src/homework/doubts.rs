//! The doubts that only the whole class shows: a student who may have two rows, and a row that may hold everybody.

use std::collections::{BTreeMap, BTreeSet};

use ringside_language::text;

use super::Submission;
use super::files::MIN_CLASS_SIZE;
use super::names::personal_words;
use super::submission::Source;

/// A word in more rows than these is a common name, or the title of the homework.
const MAX_ROWS_OF_ONE_STUDENT: usize = 8;

/// Marks the rows whose names could belong to one person, such as `mia` and `Mia Stone - second try`.
pub(super) fn mark_namesakes(rows: &mut [Submission]) {
    let words: Vec<BTreeSet<String>> = rows.iter().map(|row| personal_words(&row.name)).collect();
    let mut rows_by_word: BTreeMap<&str, BTreeSet<usize>> = BTreeMap::new();
    for (index, own) in words.iter().enumerate() {
        let mut keys: Vec<&str> = own.iter().map(String::as_str).collect();
        if rows[index].source == Source::Platform
            && let [joined] = keys
                .iter()
                .copied()
                .filter(|word| !word.starts_with(char::is_numeric))
                .collect::<Vec<_>>()[..]
        {
            // Canvas writes `stonemia` for Mia Stone.
            keys.extend(joined.char_indices().flat_map(|(at, _)| [&joined[..at], &joined[at..]]));
        }
        for key in keys {
            rows_by_word.entry(key).or_default().insert(index);
        }
    }
    let most_rows = rows.len().saturating_sub(1).clamp(2, MAX_ROWS_OF_ONE_STUDENT);
    for (index, own) in words.iter().enumerate() {
        let holders = own.iter().map(|word| &rows_by_word[word.as_str()]);
        // A word that everybody has, such as the title, does not have to match.
        let telling: Vec<_> =
            holders.filter(|holders| holders.len() <= most_rows.max(rows.len() / 2)).collect();
        let candidates = telling.iter().copied().filter(|holders| holders.len() <= most_rows);
        for &other in candidates.flatten().filter(|other| **other != index) {
            let shared = telling.iter().filter(|holders| holders.contains(&other)).count();
            if (shared == telling.len() || shared > 1)
                && !are_told_apart(&rows[index], &rows[other])
            {
                for [row, namesake] in [[index, other], [other, index]] {
                    let doubt = text!(
                        "the row “{name}” may belong to the same student",
                        name = rows[namesake].name
                    );
                    rows[row].doubt.get_or_insert(doubt);
                }
            }
        }
    }
}

/// Whether a platform, their accounts, their signatures, or one list shows that two rows are different students.
fn are_told_apart(one: &Submission, other: &Submission) -> bool {
    match (one.source, other.source) {
        (Source::Platform, Source::Platform)
        | (Source::Account, Source::Account)
        | (Source::Signature, Source::Signature) => true,
        (Source::Row | Source::Account, Source::Row | Source::Account) => one.files == other.files,
        _ => one.id.is_some() && other.id.is_some() && one.id != other.id,
    }
}

/// Settles every doubt, because the teacher has said what one student is. Only a row that may hold the whole class
/// stays in doubt.
pub(super) fn mark_swallowed_class(rows: &mut [Submission]) {
    let all_links: usize = rows.iter().map(|row| row.link_count).sum();
    let folders = rows.iter().filter(|row| row.source == Source::Folder).count();
    let other_rows = rows.len().saturating_sub(1);
    for row in rows {
        let has_parts =
            row.source == Source::List || (row.source == Source::Folder && row.files.len() > 1);
        let has_no_peer = folders == usize::from(row.source == Source::Folder);
        let outweighs_others = row.link_count == all_links || row.link_count > other_rows.max(2);
        let is_large = row.link_count >= MIN_CLASS_SIZE && 2 * row.link_count > all_links;
        let may_hold_class = has_parts && (is_large || (has_no_peer && outweighs_others));
        row.doubt = may_hold_class.then(|| {
            text!("{name} is read as one student, but may hold the whole class", name = row.name)
        });
    }
}
