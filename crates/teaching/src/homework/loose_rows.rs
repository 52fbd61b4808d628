//! The rows of a text without a header, in which a student may take several lines.

use ringside_language::text;

use super::class_list::{SEPARATORS, StudentEntry};
use super::links::{excerpt, is_homework_link};
use super::names::{begins_with_label, fit, is_phrase, names_person, person_in};
use super::signatures::signers;

/// The labels before a student's name in a note or an email, in English and German.
const NAME_LABELS: [&str; 3] = ["name", "from", "von"];
/// The labels of an email's other headers.
const HEADER_LABELS: [&str; 10] =
    ["to", "cc", "subject", "date", "sent", "reply-to", "an", "betreff", "datum", "gesendet"];

/// Returns the students in some rows, and the text of each row that is not used.
pub(super) fn students(rows: &[StudentEntry]) -> (Vec<StudentEntry>, Vec<String>) {
    let (mut unused, mut students): (Vec<_>, Vec<_>) = rows.iter().cloned().partition(is_sentence);
    for row in students.iter_mut().filter(|row| row.links.is_empty()) {
        if let Some(name) = after_label(&row.name, &NAME_LABELS) {
            row.name = name.split_once(" <").map_or(name, |(name, _)| name).replace('"', "");
        }
    }
    let with_link: Vec<_> = rows.iter().filter(|row| has_homework(row)).collect();
    let is_one_hand_in = matches!(with_link[..], [only] if !is_name(&only.name));
    if is_one_hand_in || with_link.iter().any(|row| !signers(&row.links).is_empty()) {
        // Such links often come within the headers and the greetings of emails.
        unused.extend(students.extract_if(.., |row| !has_homework(row) && !is_name(&row.name)));
    }
    let is_pair = |pair: &[StudentEntry]| {
        matches!(pair, [name, link]
            if name.links.is_empty() && person_in(&name.name).is_some() && is_bare_link(link))
    };
    if is_one_hand_in && let Some(student) = single_student(&students) {
        students = vec![student];
    } else if students.len() > 2 && students.chunks(2).all(is_pair) {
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
    mark_stray_lines(&mut students, is_one_hand_in);
    let line = |row: &StudentEntry| row.text.trim().replace('\n', ", ");
    (students, unused.iter().map(line).collect())
}

fn is_name(line: &str) -> bool {
    names_person(line) && !begins_with_label(line) && after_label(line, &HEADER_LABELS).is_none()
}

/// Moves the links and the text of one of two rows to the other row, which has the index `named`.
fn take_links(pair: &mut [StudentEntry], named: usize) {
    let StudentEntry { links, text, .. } = std::mem::take(&mut pair[1 - named]);
    let row = &mut pair[named];
    row.links = links;
    row.text = excerpt(&format!("{}\n{text}", row.text.trim_end()));
}

/// Returns the rest of a line that begins with one of the labels and a colon.
fn after_label<'line>(line: &'line str, labels: &[&str]) -> Option<&'line str> {
    let (label, rest) = line.split_once(':')?;
    labels.iter().any(|known| label.eq_ignore_ascii_case(known)).then(|| rest.trim())
}

/// Joins the row of a link with the other rows, if these name one person, and the link has at most one signature.
fn single_student(rows: &[StudentEntry]) -> Option<StudentEntry> {
    let (with_link, named): (Vec<_>, Vec<_>) = rows.iter().partition(|row| has_homework(row));
    let [link] = with_link[..] else { return None };
    let name = &named.iter().max_by_key(|row| row.name.len())?.name;
    let is_one_student =
        signers(&link.links).len() <= 1 && named.iter().all(|row| fit(&row.name, name));
    let lines: Vec<&str> = rows.iter().map(|row| row.text.trim_end()).collect();
    is_one_student.then(|| StudentEntry {
        name: name.clone(),
        text: excerpt(&lines.join("\n")),
        ..link.clone()
    })
}

/// Whether a row has a link without a name, whose signature is the name that stands alone in the other row.
fn is_signed_by(link: &StudentEntry, name: &StudentEntry) -> bool {
    !is_name(&link.name)
        && name.links.is_empty()
        && signers(&link.links).iter().any(|signer| fit(signer, &name.name))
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
/// In a text with one link, even a signature does not show that the link is none of those names'.
fn mark_stray_lines(rows: &mut [StudentEntry], is_one_hand_in: bool) {
    let is_nameless = |row: &StudentEntry| {
        if is_one_hand_in {
            has_homework(row) && !is_name(&row.name)
        } else {
            is_bare_link(row) && signers(&row.links).is_empty()
        }
    };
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
