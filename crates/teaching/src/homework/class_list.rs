//! Reads class lists, which have one line or row for each student, with a link somewhere in it.

use std::collections::BTreeSet;

use super::links::{distinct, is_homework_link, join_wrapped_links, link_score};
use super::{html, names};

/// Words that mark a column header as a student's name, in English and German.
const NAME_HEADERS: [&str; 8] =
    ["name", "surname", "firstname", "lastname", "fullname", "student", "vorname", "nachname"];
/// Words that mark a column header as the link, in English and German.
const LINK_HEADERS: [&str; 5] = ["link", "links", "url", "submission", "abgabe"];
/// The headers of a column with a student's account, without spaces and hyphens.
const ACCOUNT_HEADERS: [&str; 5] =
    ["email", "emailaddress", "emailadresse", "username", "nutzername"];
/// The first header of the table that a form fills, with a row for each response.
const FORM_HEADERS: [&str; 2] = ["timestamp", "zeitstempel"];
/// Words that mark a row above the students as a title, in English and German.
const TITLE_WORDS: [&str; 14] = [
    "homework",
    "assignment",
    "exercise",
    "lesson",
    "class",
    "course",
    "list",
    "submissions",
    "points",
    "deadline",
    "hausaufgabe",
    "aufgabe",
    "blatt",
    "kurs",
];
/// What tables have in place of an account that they do not know, without spaces and hyphens.
const MISSING_ACCOUNTS: [&str; 7] = ["", "?", "n/a", "none", "unknown", "anonymous", "anonym"];
/// The beginnings of code fences, and of the line in which Excel declares the separator.
const MARKUP_PREFIXES: [&str; 5] = ["```", "~~~", "{code", "{noformat}", "sep="];

/// A student's entry.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct StudentEntry {
    /// The student's name, which is empty if the list has no names.
    pub(super) name: String,
    pub(super) links: Vec<String>,
    /// The student's email address or user name, if a column has it.
    pub(super) account: Option<String>,
}

/// The students of a class list, and what else the list contains.
#[derive(Debug)]
pub(super) struct ClassList {
    pub(super) entries: Vec<StudentEntry>,
    /// The text of each title and remark. The caller shows them, because one could be a student without a link.
    pub(super) remarks: Vec<String>,
    pub(super) shape: Shape,
}

/// What the shape of a text shows about its rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// A header names the columns of a table of students, which a student's own text would not do.
    StudentColumns,
    /// Another header, such as `Run,Link`, or lines such as `Quick Way: link`.
    Labels,
    /// Rows without a header. Only their words tell a class from one student's attempts.
    BareRows,
}

impl ClassList {
    /// Lists the text beside the links of each row that has a run or solutions.
    pub(super) fn link_labels(&self) -> impl Iterator<Item = &str> {
        let has_link =
            |entry: &&StudentEntry| entry.links.iter().any(|link| is_homework_link(link));
        self.entries.iter().filter(has_link).map(|entry| entry.name.as_str())
    }

    pub(super) fn homework_links(&self) -> impl Iterator<Item = &String> {
        self.entries.iter().flat_map(|entry| &entry.links).filter(|link| is_homework_link(link))
    }

    /// Lists the people whom the rows could name beside their links.
    pub(super) fn people(&self) -> BTreeSet<String> {
        self.link_labels().filter_map(names::person_in).collect()
    }

    /// Whether every row, with or without a link, has a first and a last name.
    pub(super) fn has_only_full_names(&self) -> bool {
        self.entries.iter().all(|entry| names::is_full_name(&entry.name))
    }

    /// Whether the links have labels such as "First try", and no label names a person.
    pub(super) fn has_only_own_labels(&self) -> bool {
        if self.shape == Shape::BareRows {
            self.link_labels().any(names::is_own_label) && self.people().is_empty()
        } else {
            self.link_labels().next().is_some() && self.link_labels().all(names::is_phrase)
        }
    }
}

/// Reads a class list. Cells may be separated by tabs, semicolons, commas or bars. The list may have a header, with
/// titles above it.
pub(super) fn read(text: &str) -> ClassList {
    let text = join_wrapped_links(text);
    let separator = detect_separator(&text);
    let mut reader = csv::ReaderBuilder::new();
    reader.has_headers(false).flexible(true).delimiter(separator as u8);
    // Reading cannot fail, because the text is in memory and rows may differ in length.
    let records = reader.from_reader(text.as_bytes()).into_records().flatten();
    let rows = records.map(|record| record.iter().map(cell_text).collect::<Vec<_>>());
    let rows: Vec<Vec<String>> = rows.filter(|row| !is_decoration(row)).collect();
    let first_run = rows.iter().position(|row| best_link_score(row) == 2).unwrap_or(rows.len());
    let header_index = find_header(&rows[..first_run]);
    let header = header_index.map(|index| rows[index].clone()).unwrap_or_default();
    let is_name_column = |column: &usize| {
        has_word(&header[*column], &NAME_HEADERS) && !has_word(&header[*column], &LINK_HEADERS)
    };
    let name_columns: Vec<usize> = (0..header.len()).filter(is_name_column).collect();
    let account_column = header.iter().position(|cell| is_one_of(cell, &ACCOUNT_HEADERS));
    let is_form = header.first().is_some_and(|cell| is_one_of(cell, &FORM_HEADERS));
    let has_names = is_clear_header(&header) && !name_columns.is_empty();
    let has_links =
        first_run < rows.len() || header.iter().any(|cell| has_word(cell, &LINK_HEADERS));
    let has_student_columns =
        header.len() > 1 && (account_column.is_some() || (has_links && (has_names || is_form)));
    let shape = if has_student_columns {
        Shape::StudentColumns
    } else if filled_cells(&header).count() > 1 || has_labelled_links(&rows) {
        Shape::Labels
    } else {
        Shape::BareRows
    };
    let mut list = ClassList { entries: Vec::new(), remarks: Vec::new(), shape };
    for (index, row) in rows.into_iter().enumerate().filter(|(_, row)| *row != header) {
        let is_above_students = index < first_run && list.entries.is_empty();
        let is_above_header = header_index.is_some_and(|header_index| index < header_index);
        let is_other_text =
            is_clear_header(&row) || is_remark(&row) || (is_above_students && is_title(&row));
        if is_above_header || (best_link_score(&row) == 0 && is_other_text) {
            list.remarks.push(filled_cells(&row).collect::<Vec<_>>().join(", "));
        } else {
            let account = account_column.and_then(|column| row.get(column));
            let account = account
                .map(|cell| cell.trim().to_owned())
                .filter(|cell| !is_one_of(cell, &MISSING_ACCOUNTS));
            let mut entry = StudentEntry { account, ..parse_row(row, &name_columns, separator) };
            if let Some(account) = &entry.account
                && (entry.name.is_empty() || (is_form && name_columns.is_empty()))
            {
                entry.name.clone_from(account);
            }
            list.entries.push(entry);
        }
    }
    list
}

/// Whether at least half of the rows with a link begin like `Label: link`.
fn has_labelled_links(rows: &[Vec<String>]) -> bool {
    let is_labelled = |row: &&Vec<String>| {
        let words: Vec<&str> = row[0].split_whitespace().collect();
        words.windows(2).any(|pair| pair[0].ends_with(':') && is_homework_link(pair[1]))
    };
    let labelled = rows.iter().filter(is_labelled).count();
    labelled > 0 && labelled * 2 >= rows.iter().filter(|row| best_link_score(row) == 2).count()
}

/// Removes the HTML from a cell with a link. Any other cell stays as it is, because it may be a name.
fn cell_text(cell: &str) -> String {
    if html::has_tags(cell) && cell.split_whitespace().any(|word| link_score(word) > 0) {
        html::to_text(cell)
    } else {
        cell.to_owned()
    }
}

fn is_one_of(cell: &str, headers: &[&str]) -> bool {
    headers.contains(&&*cell.to_lowercase().replace([' ', '-'], ""))
}

fn filled_cells(row: &[String]) -> impl Iterator<Item = &str> {
    row.iter().map(|cell| cell.trim()).filter(|cell| !cell.is_empty())
}

fn best_link_score(row: &[String]) -> u8 {
    row.iter().flat_map(|cell| cell.split_whitespace()).map(link_score).max().unwrap_or(0)
}

/// Whether a row is empty, a horizontal rule, a code fence, or Excel's declaration of the separator.
fn is_decoration(row: &[String]) -> bool {
    let has_text = row.iter().any(|cell| cell.contains(char::is_alphanumeric));
    let is_markup = || MARKUP_PREFIXES.iter().any(|prefix| row[0].trim_start().starts_with(prefix));
    !has_text || (is_markup() && best_link_score(row) == 0)
}

/// Finds the header among the rows above the first link. A title such as "Student list" can look like a header too, so
/// the row with the most column names wins.
fn find_header(rows: &[Vec<String>]) -> Option<usize> {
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
fn is_clear_header(row: &[String]) -> bool {
    let is_column_name = |cell: &str| {
        let name = cell.to_lowercase().replace(' ', "");
        let name = name.trim_start_matches("your").trim_end_matches(':');
        NAME_HEADERS.contains(&name) || LINK_HEADERS.contains(&name) || name == "studentname"
    };
    is_header(row) && filled_cells(row).any(is_column_name)
}

/// Whether a row above the students is a title, such as "Homework 2".
fn is_title(row: &[String]) -> bool {
    filled_cells(row).next().is_some_and(|cell| has_word(cell, &TITLE_WORDS))
}

/// Whether a row begins like a comment or a sentence, and not like a name.
fn is_remark(row: &[String]) -> bool {
    let Some(first_cell) = filled_cells(row).next() else { return false };
    let has_more_than_a_name =
        first_cell.split_whitespace().count() > 3 || first_cell.ends_with(['.', ':', '!']);
    ["# ", "## ", "//", "("].iter().any(|prefix| first_cell.starts_with(prefix))
        || (names::begins_like_sentence(first_cell) && has_more_than_a_name)
}

/// Extracts the name and the links from a row. If no name columns are known, the name is the text before the first
/// link, or else the first text after it.
fn parse_row(mut row: Vec<String>, name_columns: &[usize], separator: char) -> StudentEntry {
    let words = row
        .iter()
        .enumerate()
        .flat_map(|(column, cell)| cell.split_whitespace().map(move |word| (column, word)));
    let best_score = best_link_score(&row).max(1);
    let mut found = words.filter(|(_, word)| link_score(word) == best_score).peekable();
    let first_link = found.peek().map(|(column, word)| (*column, (*word).to_owned()));
    let links = distinct(found.map(|(_, link)| link.trim_matches('"').to_owned()));
    let mut cells_after_link = Vec::new();
    if let Some((column, link)) = &first_link {
        let cell = row[*column].clone();
        let (text_before, text_after) = cell.split_once(&**link).unwrap_or_default();
        cells_after_link.push(text_after.to_owned());
        cells_after_link.extend_from_slice(&row[column + 1..]);
        text_before.clone_into(&mut row[*column]);
    }
    let trim_punctuation = |text: &str| {
        text.trim_matches(|character: char| {
            character.is_whitespace() || ",;:|\"".contains(character)
        })
        .to_owned()
    };
    let name = if name_columns.is_empty() {
        let end = first_link.as_ref().map_or(row.len(), |(column, _)| column + 1);
        let text_before = trim_punctuation(&row[..end].join(&separator.to_string()));
        std::iter::once(text_before)
            .chain(cells_after_link.iter().map(|cell| trim_punctuation(cell)))
            .find(|name| !name.is_empty() && !name.split_whitespace().any(is_homework_link))
            .unwrap_or_default()
    } else {
        let cells =
            name_columns.iter().filter_map(|column| row.get(*column)).map(|cell| cell.trim());
        cells.filter(|cell| !cell.is_empty()).collect::<Vec<_>>().join(" ")
    };
    StudentEntry { name, links, account: None }
}

/// Whether a row holds column headers. A cell such as "Student 1" counts as a name, not as a header.
fn is_header(row: &[String]) -> bool {
    let has_links = best_link_score(row) > 0;
    let is_known_header = |cell: &String| {
        is_one_of(cell, &LINK_HEADERS)
            || is_one_of(cell, &ACCOUNT_HEADERS)
            || is_one_of(cell, &FORM_HEADERS)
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

/// Returns the separator that occurs in the most lines.
fn detect_separator(text: &str) -> char {
    let count_lines = |separator: &char| {
        // Proofpoint's mail filter adds `__;` to links, and HTML has entities. Their semicolons separate nothing.
        let plain = |line: &str| line.replace("__;", "").replace("&amp;", "").replace("&nbsp;", "");
        text.lines().filter(|line| plain(line).contains(*separator)).count()
    };
    let most_frequent = ['|', ',', ';', '\t']
        .into_iter()
        .filter(|separator| count_lines(separator) > 0)
        .max_by_key(count_lines);
    most_frequent.unwrap_or(',')
}

#[cfg(test)]
mod tests {
    use ringside_lab::{BuiltIn, Lab, clean_link};

    use super::*;

    fn link() -> String {
        let scenario = BuiltIn::find("healthy").expect("built in").scenario().expect("valid");
        Lab::open(scenario).expect("valid").link()
    }

    /// Returns the name of each entry, and whether it has the whole link.
    fn entries(text: &str) -> Vec<(String, bool)> {
        let link = link();
        let text = text.replace("LINK", &format!("http://localhost/#{link}")).replace("RUN", &link);
        let is_whole = |found: &[String]| matches!(found, [found] if clean_link(found) == link);
        read(&text).entries.into_iter().map(|entry| (entry.name, is_whole(&entry.links))).collect()
    }

    #[test]
    fn the_link_and_the_name_are_found_in_any_column() {
        for text in [
            "Ann Example LINK\nBen Sample",
            "Ann Example RUN\n\nBen Sample\n",
            "Name,Link\nAnn Example,LINK\nBen Sample,",
            "Ann Example,LINK,late\nBen Sample,,",
            "LINK\tAnn Example\n\tBen Sample",
            "sep=;\nTime;Your link;First name;Last name\n9:00;LINK;Ann;Example\n9:05;sorry;Ben;Sample",
            "Student,Answer\n\"Ann Example\",\"Here it is:\nLINK thanks\"\nBen Sample",
            "Ann Example https://mail.example/?url=http%3A%2F%2Flocalhost%2F%23RUN&data=05%7C02\nBen Sample",
            "Ann Example https://mail.example/?url=https%3A%2F%2Fb.example%2F%3Fq%3Dx%2523RUN%26s%3D1\nBen Sample",
            "Ann Example,https://mail.example/v3/__http://localhost/*RUN__;Iw!!abc$\nBen Sample,",
        ] {
            assert_eq!(
                entries(text),
                [("Ann Example".into(), true), ("Ben Sample".into(), false)],
                "{text}"
            );
        }
    }

    #[test]
    fn titles_and_remarks_are_not_students() {
        let lists = [
            (
                "Name,Email,Link\n",
                "Ann Example,ann@example.org,LINK\nBen Sample,ben@example.org,\n",
            ),
            ("| Name | Link |\n|---|---|\n", "| Ann Example | LINK |\n| Ben Sample | |\n"),
            ("", "Ann Example,LINK\nBen Sample,\n"),
        ];
        for (header, students) in lists {
            for (above, between, below) in [
                ("Homework 2\n\n", "", ""),
                ("Student list\n", "", ""),
                ("# Exported on Monday\n", "", "Late work is not accepted.\n"),
                ("```csv\n", "", "```\n"),
                ("", "(required)\n", header),
                ("", header, ""),
            ] {
                let text = [above, header, between, students, below].concat();
                let expected = [("Ann Example".into(), true), ("Ben Sample".into(), false)];
                assert_eq!(entries(&text), expected, "{text}");
            }
        }
        let list = read("Spring 2027,,\n,,\nName,Email,Link\nVorname,E-Mail,Abgabe\nAnn,,");
        assert_eq!(list.remarks, ["Spring 2027", "Vorname, E-Mail, Abgabe"]);
        assert_eq!(
            list.entries,
            [StudentEntry { name: "Ann".into(), links: Vec::new(), account: None }]
        );
    }

    #[test]
    fn a_student_without_a_link_stays_in_every_position() {
        for name in ["Ben Sample", "Ana de la Cruz", "ben sample", "Ben Sample Jr.", "Student 7"] {
            for header in ["", "Name,Link\n"] {
                let text = format!("{header}{name},\nAnn,LINK\n{name},\n");
                let expected = [(name.into(), false), ("Ann".into(), true), (name.into(), false)];
                assert_eq!(entries(&text), expected, "{text}");
            }
        }
    }

    #[test]
    fn a_name_keeps_its_commas_and_quotes() {
        assert_eq!(entries("Example, Ann LINK"), [("Example, Ann".into(), true)]);
        assert_eq!(
            entries("\"Ann \"\"Annie\"\" Example\",LINK"),
            [("Ann \"Annie\" Example".into(), true)]
        );
    }

    #[test]
    fn a_link_that_a_mail_has_broken_is_joined() {
        let link = link();
        let (start, end) = link.split_at(50);
        let text = format!("Ann #{start}\n> {end}\nBen");
        assert_eq!(entries(&text), [("Ann".into(), true), ("Ben".into(), false)]);
    }
}
