//! Reads class lists, which have one line or row for each student, with a link somewhere in it.

use std::collections::BTreeSet;

use super::columns::{
    Columns, best_link_score, filled_cells, find_header, has_word, is_clear_header,
    is_worksheet_row,
};
use super::link_repair::repair_links;
use super::links::{distinct, excerpt, is_homework_link, link_score};
use super::signatures::signature;
use super::{html, names};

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
pub(super) const SEPARATORS: [char; 4] = ['|', ',', ';', '\t'];
/// The beginnings of code fences, and of the line in which Excel declares the separator.
const MARKUP_PREFIXES: [&str; 5] = ["```", "~~~", "{code", "{noformat}", "sep="];

/// A student's entry.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct StudentEntry {
    /// The student's name, which is empty if the list has no names.
    pub(super) name: String,
    pub(super) links: Vec<String>,
    /// The student's email address or user name, if a column has it.
    pub(super) account: Option<String>,
    pub(super) id: Option<String>,
    pub(super) email: Option<String>,
    /// The student's cells, each after its header.
    pub(super) text: String,
    pub(super) doubt: Option<&'static str>,
}

/// The students of a class list, and what else the list contains.
#[derive(Debug)]
pub(super) struct ClassList {
    pub(super) entries: Vec<StudentEntry>,
    /// The text of each title and remark. The caller shows them, because one could be a student without a link.
    pub(super) remarks: Vec<String>,
    pub(super) shape: Shape,
    /// Whether a header names its columns.
    pub(super) has_header: bool,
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
    let separator = detect_separator(text);
    let mut reader = csv::ReaderBuilder::new();
    reader.has_headers(false).flexible(true).delimiter(separator as u8);
    // Reading cannot fail, because the text is in memory and rows may differ in length.
    let records = reader.from_reader(text.as_bytes()).into_records().flatten();
    let rows = records.map(|record| record.iter().map(cell_text).collect::<Vec<_>>());
    let rows: Vec<Vec<String>> = rows.filter(|row| !is_decoration(row)).collect();
    let first_run = rows.iter().position(|row| best_link_score(row) == 2).unwrap_or(rows.len());
    let is_worksheet = first_run > 0
        && matches!(&rows[..], [first, second, ..] if !is_worksheet_row(first) && is_worksheet_row(second));
    let header_index = if is_worksheet { Some(0) } else { find_header(&rows[..first_run]) };
    let mut header = header_index.map_or_default(|index| rows[index].clone());
    let mut columns = Columns::of(
        &header,
        rows.get(header_index.map_or(1, |index| index + 1)..).unwrap_or_default(),
    );
    let has_names = is_clear_header(&header) && !columns.names.is_empty();
    let has_links = first_run < rows.len() || columns.has_link_header;
    let has_student_columns = header.len() > 1
        && (is_worksheet
            || !columns.accounts.is_empty()
            || (has_links && (has_names || columns.is_form)));
    let shape = if has_student_columns {
        Shape::StudentColumns
    } else if filled_cells(&header).count() > 1 || has_labelled_links(&rows) {
        Shape::Labels
    } else {
        Shape::BareRows
    };
    let has_header =
        has_student_columns || (filled_cells(&header).count() > 1 && is_clear_header(&header));
    let mut list = ClassList { entries: Vec::new(), remarks: Vec::new(), shape, has_header };
    let is_signed = |cell: &String| cell.split_whitespace().any(|word| signature(word).is_some());
    if !has_header && !header.is_empty() && rows.iter().flatten().any(is_signed) {
        // It is only a line that has a word such as "name".
        header.clear();
        columns = Columns::of(&[], &[]);
    }
    for (index, row) in rows.into_iter().enumerate().filter(|(_, row)| *row != header) {
        let is_above_students = index < first_run && list.entries.is_empty();
        let is_above_header = header_index.is_some_and(|header_index| index < header_index);
        let is_other_text =
            is_clear_header(&row) || is_remark(&row) || (is_above_students && is_title(&row));
        let words = filled_cells(&row).collect::<Vec<_>>().join(", ");
        // The assignment asks for a link, and for a sentence below it.
        let above = list.entries.last_mut().filter(|above| !has_header && !above.links.is_empty());
        if let Some(above) =
            above.filter(|_| best_link_score(&row) == 0 && names::is_phrase(&words))
        {
            above.text = excerpt(&format!("{}\n{words}", above.text));
        }
        if is_above_header || (best_link_score(&row) == 0 && is_other_text) {
            list.remarks.push(words);
        } else {
            list.entries.push(read_entry(row, &header, &columns, separator));
        }
    }
    list
}

fn read_entry(
    mut row: Vec<String>,
    header: &[String],
    columns: &Columns,
    separator: char,
) -> StudentEntry {
    let mut lines = Vec::new();
    for (column, cell) in row.iter_mut().enumerate() {
        if columns.feedback.contains(&column) {
            cell.clear();
        } else if !cell.trim().is_empty() {
            lines.push(
                header.get(column).map_or_else(|| cell.clone(), |name| format!("{name}: {cell}")),
            );
        }
    }
    let mut entry = StudentEntry {
        account: columns.account(&row),
        id: columns.id(&row),
        email: columns.email(&row),
        text: excerpt(&lines.join("\n")),
        ..parse_row(row, &columns.names, separator)
    };
    if let Some(account) = &entry.account
        && (entry.name.is_empty() || (columns.is_form && columns.names.is_empty()))
    {
        entry.name.clone_from(account);
    }
    entry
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
        repair_links(&html::to_text(cell))
    } else {
        cell.to_owned()
    }
}

/// Whether a row is empty, a horizontal rule, a code fence, or Excel's declaration of the separator.
fn is_decoration(row: &[String]) -> bool {
    let has_text = row.iter().any(|cell| cell.contains(char::is_alphanumeric));
    let is_markup = || MARKUP_PREFIXES.iter().any(|prefix| row[0].trim_start().starts_with(prefix));
    !has_text || (is_markup() && best_link_score(row) == 0)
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
    StudentEntry { name, links, ..StudentEntry::default() }
}

/// Returns the separator that occurs in the most rows, outside quoted cells.
fn detect_separator(text: &str) -> char {
    // Proofpoint's mail filter adds `__;` to links, and HTML has entities. Their semicolons separate nothing.
    let plain =
        without_quoted_cells(text).replace("__;", "").replace("&amp;", "").replace("&nbsp;", "");
    let count_rows =
        |separator: &char| plain.lines().filter(|line| line.contains(*separator)).count();
    SEPARATORS
        .into_iter()
        .filter(|separator| count_rows(separator) > 0)
        .max_by_key(count_rows)
        .unwrap_or(',')
}

fn without_quoted_cells(text: &str) -> String {
    let mut plain = String::new();
    let mut parts = text.split('"');
    while let Some(outside) = parts.next() {
        plain += outside;
        // Only a quote at the start of a cell opens it. Between a doubled quote, `outside` is empty.
        if outside.is_empty() || outside.ends_with('\n') || outside.ends_with(SEPARATORS) {
            parts.next();
        }
    }
    plain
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
        read(&repair_links(&text))
            .entries
            .into_iter()
            .map(|entry| (entry.name, is_whole(&entry.links)))
            .collect()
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
            [StudentEntry {
                name: "Ann".into(),
                text: "Name: Ann\n".into(),
                ..StudentEntry::default()
            }]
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
