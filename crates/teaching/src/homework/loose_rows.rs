//! The rows of a text without a header, in which a student may take several lines.

use ringside_language::text;

use super::class_list::{SEPARATORS, StudentEntry};
use super::links::is_homework_link;
use super::names::{is_phrase, person_in};
use super::signatures::{is_unsigned_homework, signers};

/// Returns the students in some rows, and the text of each row that is not used.
pub(super) fn students(rows: &[StudentEntry]) -> (Vec<StudentEntry>, Vec<String>) {
    let (mut unused, mut students): (Vec<_>, Vec<_>) = rows.iter().cloned().partition(is_sentence);
    let is_signed = |row: &StudentEntry| !signers(&row.links).is_empty();
    let has_signatures = rows.iter().any(is_signed);
    let needs_names = rows.iter().flat_map(|row| &row.links).any(|link| is_unsigned_homework(link));
    let is_pair = |pair: &[StudentEntry]| {
        matches!(pair, [name, link]
            if name.links.is_empty() && person_in(&name.name).is_some() && is_bare_link(link))
    };
    if needs_names && students.len() > 2 && students.chunks(2).all(is_pair) {
        for pair in students.chunks_mut(2).filter(|pair| !is_signed(&pair[1])) {
            pair[0].links = std::mem::take(&mut pair[1].links);
        }
        students.retain(|row| !row.name.is_empty() || !row.links.is_empty());
    } else {
        mark_stray_lines(&mut students);
    }
    if has_signatures {
        unused.extend(students.extract_if(.., |row| !has_homework(row)));
    }
    let line = |row: &StudentEntry| row.text.trim().replace('\n', ", ");
    (students, unused.iter().map(line).collect())
}

fn has_homework(row: &StudentEntry) -> bool {
    row.links.iter().any(|link| is_homework_link(link))
}

fn is_bare_link(row: &StudentEntry) -> bool {
    row.name.is_empty() && has_homework(row)
}

/// Whether a row is a sentence whose comma was taken for the end of a cell.
fn is_sentence(row: &StudentEntry) -> bool {
    let first_cell = row.name.split(SEPARATORS).next().unwrap_or_default();
    row.links.is_empty()
        && row.name.ends_with(['.', '!'])
        && is_phrase(&row.name)
        && person_in(first_cell).is_none()
}

/// Marks the names without a link and the links without a name, if there are both, and what may be a sentence.
fn mark_stray_lines(rows: &mut [StudentEntry]) {
    let has_both = rows.iter().any(is_bare_link) && rows.iter().any(|row| row.links.is_empty());
    for row in rows {
        let is_stray = if row.links.is_empty() {
            has_both || is_phrase(&row.name)
        } else {
            has_both && is_bare_link(row)
        };
        row.doubt = is_stray.then(|| text!("this line may belong to the student above or below"));
    }
}
