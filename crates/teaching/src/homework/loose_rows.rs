//! The rows of a text without a header, in which a student may take several lines.

use ringside_language::text;

use super::class_list::{SEPARATORS, StudentEntry};
use super::links::{excerpt, is_homework_link};
use super::names::{are_similar, begins_with_label, is_phrase, names_person, person_in};
use super::signatures::signers;

/// Returns the students in some rows, and the text of each row that is not used.
pub(super) fn students(rows: &[StudentEntry]) -> (Vec<StudentEntry>, Vec<String>) {
    let (mut unused, mut students): (Vec<_>, Vec<_>) = rows.iter().cloned().partition(is_sentence);
    if rows.iter().any(|row| !signers(&row.links).is_empty()) {
        // Signed links need no names beside them, so they often come within the greetings of emails.
        let is_student = |row: &StudentEntry| {
            has_homework(row) || (names_person(&row.name) && !begins_with_label(&row.name))
        };
        unused.extend(students.extract_if(.., |row| !is_student(row)));
    }
    let is_pair = |pair: &[StudentEntry]| {
        matches!(pair, [name, link]
            if name.links.is_empty() && person_in(&name.name).is_some() && is_bare_link(link))
    };
    if students.len() > 2 && students.chunks(2).all(is_pair) {
        students.chunks_mut(2).for_each(|pair| take_links(pair, 0));
    } else {
        for index in 1..students.len() {
            let pair = &mut students[index - 1..=index];
            if let Some(named) = (0..2).find(|named| is_signed_by(&pair[1 - named], &pair[*named]))
            {
                take_links(pair, named);
            }
        }
    }
    students.retain(|row| !row.name.is_empty() || !row.links.is_empty());
    mark_stray_lines(&mut students);
    let line = |row: &StudentEntry| row.text.trim().replace('\n', ", ");
    (students, unused.iter().map(line).collect())
}

/// Moves the links and the text of one of two rows to the other row, which has the index `named`.
fn take_links(pair: &mut [StudentEntry], named: usize) {
    let StudentEntry { links, text, .. } = std::mem::take(&mut pair[1 - named]);
    let row = &mut pair[named];
    row.links = links;
    row.text = excerpt(&format!("{}\n{text}", row.text.trim_end()));
    if let Some((_, name)) =
        row.name.split_once(':').filter(|(label, _)| label.eq_ignore_ascii_case("name"))
    {
        row.name = name.trim().to_owned();
    }
}

/// Whether a row has only a link, whose signature is the name that stands alone in the other row.
fn is_signed_by(link: &StudentEntry, name: &StudentEntry) -> bool {
    is_bare_link(link)
        && name.links.is_empty()
        && signers(&link.links).iter().any(|signer| are_similar(signer, &name.name))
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
    let is_nameless = |row: &StudentEntry| is_bare_link(row) && signers(&row.links).is_empty();
    let has_both = rows.iter().any(is_nameless) && rows.iter().any(|row| row.links.is_empty());
    for row in rows {
        let is_stray = if row.links.is_empty() {
            has_both || is_phrase(&row.name)
        } else {
            has_both && is_nameless(row)
        };
        row.doubt = is_stray.then(|| text!("this line may belong to the student above or below"));
    }
}
