//! Finds the header of a class list, and what its columns hold.

use std::collections::BTreeSet;

use super::links::link_score;
use super::platforms::worksheet_id;

/// Words that mark a column header as a student's name, in English and German.
const NAME_HEADERS: [&str; 8] =
    ["name", "surname", "firstname", "lastname", "fullname", "student", "vorname", "nachname"];
/// Words that mark a column header as the link, in English and German.
const LINK_HEADERS: [&str; 5] = ["link", "links", "url", "submission", "abgabe"];
/// The headers of a column with a student's account, without spaces and hyphens.
const ACCOUNT_HEADERS: [&str; 5] =
    ["email", "emailaddress", "emailadresse", "username", "nutzername"];
/// The headers of a column with a student's number, with only their letters.
const ID_HEADERS: [&str; 21] = [
    "id",
    "sid",
    "studentid",
    "userid",
    "orgdefinedid",
    "sisid",
    "sisuserid",
    "idnumber",
    "studentnumber",
    "studentno",
    "matriculationnumber",
    "rollnumber",
    "rollno",
    "number",
    "no",
    "idnummer",
    "matrikelnummer",
    "matrikelnr",
    "matrnr",
    "nummer",
    "nr",
];
/// The header that follows `ID` in a table of Microsoft Forms, whose `ID` counts the responses.
const START_HEADERS: [&str; 2] = ["starttime", "startzeit"];
/// The first header of the table that a form fills, with a row for each response.
const FORM_HEADERS: [&str; 2] = ["timestamp", "zeitstempel"];
/// What tables have in place of an account that they do not know, without spaces and hyphens.
const MISSING_ACCOUNTS: [&str; 7] = ["", "?", "n/a", "none", "unknown", "anonymous", "anonym"];
/// The whole headers of a column of names in further languages, without spaces.
const FOREIGN_NAME_HEADERS: [&str; 8] =
    ["nom", "prénom", "nomcomplet", "nombre", "nombrecompleto", "nome", "nomecompleto", "naam"];
/// The second header of Moodle's worksheet for blind marking, which has no names.
const STATUS_HEADERS: [&str; 4] = ["status", "statut", "estado", "stato"];
/// Words that mark a column as the teacher's.
const FEEDBACK_WORDS: [&str; 3] = ["feedback", "rückmeldung", "retroalimentación"];

/// The indices of the columns that say who a student is, or that are not theirs.
pub(super) struct Columns {
    pub(super) names: Vec<usize>,
    pub(super) accounts: Vec<usize>,
    pub(super) feedback: Vec<usize>,
    pub(super) has_link_header: bool,
    /// Whether a form has filled the table.
    pub(super) is_form: bool,
    /// The column with the students' numbers.
    id: Option<usize>,
}

impl Columns {
    /// Reads a header. The rows below it help if the header's language is unknown, and show which numbers only count.
    pub(super) fn of(header: &[String], rows: &[Vec<String>]) -> Self {
        let first_row = rows.first().map_or(&[][..], Vec::as_slice);
        let columns = |is_wanted: fn(&str) -> bool| -> Vec<usize> {
            (0..header.len()).filter(|column| is_wanted(&header[*column])).collect()
        };
        let mut names =
            columns(|cell| is_name_header(cell) && !is_question(cell) && !is_id_header(cell));
        if names.is_empty() {
            names = columns(is_name_header);
        }
        let mut accounts = columns(|cell| is_one_of(cell, &ACCOUNT_HEADERS));
        if is_worksheet_row(first_row)
            && header.get(1).is_some_and(|cell| is_one_of(cell, &STATUS_HEADERS))
        {
            names = vec![0];
        } else if !header.is_empty() && is_worksheet_row(first_row) && accounts.is_empty() {
            accounts.extend(first_row.iter().position(|cell| is_email(cell)));
            names = vec![1];
        }
        Self {
            names,
            accounts,
            // "Your link, and any feedback" asks the student.
            feedback: columns(|cell| {
                has_word(cell, &FEEDBACK_WORDS)
                    && !(is_question(cell) && has_word(cell, &LINK_HEADERS))
            }),
            has_link_header: header.iter().any(|cell| has_word(cell, &LINK_HEADERS)),
            is_form: header.first().is_some_and(|cell| is_one_of(cell, &FORM_HEADERS)),
            id: columns(is_id_header)
                .into_iter()
                .find(|column| !counts_rows(header, rows, *column)),
        }
    }

    /// Returns a student's email address or user name.
    pub(super) fn account(&self, row: &[String]) -> Option<String> {
        let cell = row.get(*self.accounts.first()?)?.trim();
        (!is_one_of(cell, &MISSING_ACCOUNTS)).then(|| cell.to_owned())
    }

    pub(super) fn email(&self, row: &[String]) -> Option<String> {
        let may_have = |column: &usize| self.accounts.is_empty() || self.accounts.contains(column);
        (0..row.len())
            .filter(may_have)
            .map(|column| row[column].trim())
            .find(|cell| is_email(cell))
            .map(str::to_owned)
    }

    /// Returns a student's number.
    pub(super) fn id(&self, row: &[String]) -> Option<String> {
        let of_column = || {
            row.get(self.id?).map(|cell| cell.trim()).filter(|cell| cell.contains(char::is_numeric))
        };
        worksheet_id(row.first()?).or_else(of_column).map(str::to_owned)
    }
}

pub(super) fn is_worksheet_row(row: &[String]) -> bool {
    row.first().is_some_and(|cell| worksheet_id(cell).is_some())
}

fn is_id_header(cell: &str) -> bool {
    ID_HEADERS.contains(&&*cell.to_lowercase().replace(|letter: char| !letter.is_alphabetic(), ""))
}

/// Whether a column only counts the rows, in any order.
fn counts_rows(header: &[String], rows: &[Vec<String>], column: usize) -> bool {
    let cells = rows.iter().filter_map(|row| row.get(column));
    let numbers: BTreeSet<usize> =
        cells.filter_map(|cell| cell.trim().trim_end_matches('.').parse().ok()).collect();
    header.get(column + 1).is_some_and(|next| is_one_of(next, &START_HEADERS))
        || numbers.last().is_some_and(|last| *last <= numbers.len())
}

fn is_email(cell: &str) -> bool {
    cell.split_once('@').is_some_and(|(user, host)| !user.is_empty() && host.contains('.'))
        && !cell.contains([' ', '/', '\n'])
}

fn is_name_header(cell: &str) -> bool {
    (has_word(cell, &NAME_HEADERS) && !has_word(cell, &LINK_HEADERS))
        || is_one_of(cell, &FOREIGN_NAME_HEADERS)
}

/// Whether a header is a sentence, such as "Name the rule that you used".
fn is_question(cell: &str) -> bool {
    let words: Vec<&str> = cell.split('(').next().unwrap_or_default().split_whitespace().collect();
    words.len() > 3 || matches!(words[..], [_, "the" | "a" | "one", _])
}

/// Finds the header among the rows above the first link. A title such as "Student list" can look like a header too, so
/// the row with the most column names wins.
pub(super) fn find_header(rows: &[Vec<String>]) -> Option<usize> {
    let is_candidate = |index: &usize| match index {
        0 => is_header(&rows[0]),
        _ => is_clear_header(&rows[*index]),
    };
    let score = |index: &usize| (column_name_count(&rows[*index]), is_clear_header(&rows[*index]));
    // Of equal rows, `max_by_key` returns the last one that it sees.
    (0..rows.len()).rev().filter(is_candidate).max_by_key(score)
}

fn column_name_count(row: &[String]) -> usize {
    let is_column_name =
        |cell: &&str| has_word(cell, &NAME_HEADERS) || has_word(cell, &LINK_HEADERS);
    filled_cells(row).filter(is_column_name).count()
}

/// Whether a row is a header wherever it stands. `Ben Student,no link` is not, because no cell is just a column's name.
pub(super) fn is_clear_header(row: &[String]) -> bool {
    let is_column_name = |cell: &str| {
        let name = cell.to_lowercase().replace(' ', "");
        let name = name.trim_start_matches("your").trim_end_matches(':');
        NAME_HEADERS.contains(&name)
            || LINK_HEADERS.contains(&name)
            || FOREIGN_NAME_HEADERS.contains(&name)
            || name == "studentname"
    };
    is_header(row) && filled_cells(row).any(is_column_name)
}

/// Whether a row holds column headers. A cell such as "Student 1" counts as a name, not as a header.
fn is_header(row: &[String]) -> bool {
    let has_links = best_link_score(row) > 0;
    let is_known_header = |cell: &String| {
        is_one_of(cell, &LINK_HEADERS)
            || is_one_of(cell, &ACCOUNT_HEADERS)
            || is_one_of(cell, &FORM_HEADERS)
            || is_one_of(cell, &FOREIGN_NAME_HEADERS)
    };
    let has_name = row.iter().any(|cell| has_word(cell, &NAME_HEADERS));
    let has_numbered_student =
        row.iter().any(|cell| has_word(cell, &["student"]) && cell.ends_with(char::is_numeric));
    !has_links && ((has_name && !has_numbered_student) || row.iter().any(is_known_header))
}

pub(super) fn has_word(cell: &str, keywords: &[&str]) -> bool {
    cell.split(|character: char| !character.is_alphabetic())
        .any(|word| keywords.contains(&&*word.to_lowercase()))
}

fn is_one_of(cell: &str, headers: &[&str]) -> bool {
    headers.contains(&&*cell.to_lowercase().replace([' ', '-'], ""))
}

pub(super) fn filled_cells(row: &[String]) -> impl Iterator<Item = &str> {
    row.iter().map(|cell| cell.trim()).filter(|cell| !cell.is_empty())
}

pub(super) fn best_link_score(row: &[String]) -> u8 {
    row.iter().flat_map(|cell| cell.split_whitespace()).map(link_score).max().unwrap_or(0)
}
