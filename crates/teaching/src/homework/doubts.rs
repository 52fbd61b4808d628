//! Warns the teacher when the handed-in files may have been divided among the students wrongly.
//!
//! Each [`Submission`] becomes one row of the gradebook, and should be the work of one student. Two mistakes show only
//! when the rows are compared: one student has two rows, or one row has the work of the whole class. The warning is
//! stored in the row's field `doubt`.

use std::collections::{BTreeMap, BTreeSet};

use ringside_language::text;

use super::Submission;
use super::files::MIN_CLASS_SIZE;
use super::names::{personal_words, plain_spelling, without_number};
use super::submission::Source;

/// The most rows that one student is assumed to have. A word that occurs in the names of more rows is a common name, or
/// the title of the homework.
const MAX_ROWS_OF_ONE_STUDENT: usize = 8;

/// Warns about the rows whose names could belong to one student, such as `mia` and `Mia Stone - second try`.
pub(super) fn warn_of_duplicate_students(rows: &mut [Submission]) {
    let name_words: Vec<BTreeSet<String>> = rows
        .iter()
        .map(|row| personal_words(&row.name).iter().map(|word| plain_spelling(word)).collect())
        .collect();
    let rows_by_word = index_rows_by_word(rows, &name_words);
    let max_rows = rows.len().saturating_sub(1).clamp(2, MAX_ROWS_OF_ONE_STUDENT);
    for (index, words) in name_words.iter().enumerate() {
        // For each word of this name, the rows that have it. A word that most rows have, such as the title, is ignored.
        let mut rows_per_word: Vec<&BTreeSet<usize>> =
            words.iter().map(|word| &rows_by_word[word.as_str()]).collect();
        rows_per_word.retain(|indices| indices.len() <= max_rows.max(rows.len() / 2));
        let with_rare_word =
            rows_per_word.iter().copied().filter(|indices| indices.len() <= max_rows).flatten();
        for &other in with_rare_word.filter(|other| **other != index) {
            let shared_words =
                rows_per_word.iter().filter(|indices| indices.contains(&other)).count();
            let are_names_alike = shared_words == rows_per_word.len() || shared_words > 1;
            if are_names_alike && !are_known_to_be_different(&rows[index], &rows[other]) {
                for [row, duplicate] in [[index, other], [other, index]] {
                    let doubt = text!(
                        "the row “{name}” may belong to the same student",
                        name = rows[duplicate].name
                    );
                    rows[row].doubt.get_or_insert(doubt);
                }
            }
        }
    }
}

/// Returns, for each word, the indices of the rows whose names have it. `name_words` has the words of each row's name.
fn index_rows_by_word<'words>(
    rows: &[Submission],
    name_words: &'words [BTreeSet<String>],
) -> BTreeMap<&'words str, BTreeSet<usize>> {
    let mut rows_by_word: BTreeMap<&str, BTreeSet<usize>> = BTreeMap::new();
    for (index, (row, words)) in rows.iter().zip(name_words).enumerate() {
        let mut words: Vec<&str> = words.iter().map(String::as_str).collect();
        let without_numbers: Vec<&str> =
            words.iter().copied().filter(|word| !word.starts_with(char::is_numeric)).collect();
        // Canvas writes `stonemia` for Mia Stone, so each beginning and each end of that word may be a name.
        if row.source == Source::Platform
            && let [joined] = without_numbers[..]
        {
            words.extend(joined.char_indices().flat_map(|(at, _)| [&joined[..at], &joined[at..]]));
        }
        for word in words {
            rows_by_word.entry(word).or_default().insert(index);
        }
    }
    rows_by_word
}

/// Whether two rows are different students whatever their names are: a learning platform, their accounts, their
/// signatures or their IDs keep them apart, or they are two rows of the same class list.
fn are_known_to_be_different(one: &Submission, other: &Submission) -> bool {
    match (one.source, other.source) {
        (Source::Platform, Source::Platform)
        | (Source::Account, Source::Account)
        | (Source::Signature, Source::Signature) => true,
        (Source::Row | Source::Account, Source::Row | Source::Account) => one.files == other.files,
        // A list can number the students in another way than the platform does.
        _ => {
            let words = |row: &Submission| personal_words(without_number(&row.name));
            one.id.is_some()
                && other.id.is_some()
                && one.id != other.id
                && words(one) != words(other)
        }
    }
}

/// Warns about each row that may have the work of the whole class, and removes the warnings of all other rows. Call it
/// when the teacher has chosen whether a file, a folder or a list's row is one student, which answers those warnings.
pub(super) fn warn_only_of_whole_class_rows(rows: &mut [Submission]) {
    let total_links: usize = rows.iter().map(|row| row.link_count).sum();
    let folder_count = rows.iter().filter(|row| row.source == Source::Folder).count();
    let other_row_count = rows.len().saturating_sub(1);
    for row in rows {
        let could_be_split =
            row.source == Source::List || (row.source == Source::Folder && row.files.len() > 1);
        let is_no_other_row_a_folder = folder_count == usize::from(row.source == Source::Folder);
        let has_many_links =
            row.link_count == total_links || row.link_count > other_row_count.max(2);
        let has_links_of_a_class =
            row.link_count >= MIN_CLASS_SIZE && 2 * row.link_count > total_links;
        let may_hold_class = could_be_split
            && (has_links_of_a_class || (is_no_other_row_a_folder && has_many_links));
        row.may_be_several = false;
        row.doubt = may_hold_class.then(|| {
            text!("{name} is read as one student, but may hold the whole class", name = row.name)
        });
    }
}

/// Warns about the rows that have the same number. One of them may be a group whose name does not show that.
pub(super) fn warn_of_shared_ids(rows: &mut [Submission]) {
    let mut first_rows: BTreeMap<String, usize> = BTreeMap::new();
    for index in 0..rows.len() {
        let Some(id) = rows[index].id.clone() else { continue };
        let first = *first_rows.entry(id).or_insert(index);
        for [row, other] in [[index, first], [first, index]].into_iter().filter(|_| first != index)
        {
            let doubt = text!("the row “{name}” has the same number", name = rows[other].name);
            rows[row].identity_doubt.get_or_insert(doubt);
        }
    }
}
