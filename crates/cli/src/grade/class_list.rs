//! Reads class lists, which have one line or row for each student, with a link somewhere in it.

use ringside_lab::{Lab, has_link};

/// Words that mark a column header as a student's name, in English and German.
const NAME_HEADERS: [&str; 8] =
    ["name", "surname", "firstname", "lastname", "fullname", "student", "vorname", "nachname"];
/// Words that mark a column header as the link, in English and German.
const LINK_HEADERS: [&str; 5] = ["link", "links", "url", "submission", "abgabe"];
/// The minimum length of a bare link, which is an encoded run without a URL in front.
const MIN_BARE_LINK_LENGTH: usize = 40;
/// The maximum number of extra lines over which a mail program may have wrapped a link.
const MAX_WRAPPED_LINES: usize = 200;

/// A student's entry.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct StudentEntry {
    /// The student's name, which is empty if the list has no names.
    pub(super) name: String,
    pub(super) link: Option<String>,
}

/// Reads the entries of a class list. Cells may be separated by tabs, semicolons or commas, and the first row may be a
/// header.
pub(super) fn read(text: &str) -> Vec<StudentEntry> {
    let text = join_wrapped_links(text);
    let separator = detect_separator(&text);
    let mut reader = csv::ReaderBuilder::new();
    reader.has_headers(false).flexible(true).delimiter(separator as u8);
    // Reading cannot fail, because the text is in memory and rows may differ in length.
    let records = reader.from_reader(text.as_bytes()).into_records().flatten();
    let rows = records.map(|record| record.iter().map(str::to_owned).collect::<Vec<_>>());
    let is_filled = |row: &Vec<String>| row.iter().any(|cell| !cell.trim().is_empty());
    let mut rows = rows.filter(is_filled).skip_while(|row| row[0].starts_with("sep=")).peekable();
    let header = rows.next_if(|row| is_header(row)).unwrap_or_default();
    let is_name_column = |column: &usize| {
        has_word(&header[*column], &NAME_HEADERS) && !has_word(&header[*column], &LINK_HEADERS)
    };
    let name_columns: Vec<usize> = (0..header.len()).filter(is_name_column).collect();
    rows.map(|row| parse_row(row, &name_columns, separator)).collect()
}

/// Scores how much a word looks like a link: 2 for an encoded run, 1 for any other URL, and 0 for anything else.
pub(super) fn link_score(word: &str) -> u8 {
    let encoded_run = word.split('?').next().unwrap_or_default();
    let is_bare = encoded_run.len() >= MIN_BARE_LINK_LENGTH
        && encoded_run.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    if is_bare || has_link(word) {
        2
    } else {
        u8::from(
            word.contains("://")
                || word.strip_prefix('#').is_some_and(|fragment| fragment.starts_with('A')),
        )
    }
}

/// Extracts the name and the link from a row. If no name columns are known, the name is the text before the link, or
/// else the first text after it.
fn parse_row(mut row: Vec<String>, name_columns: &[usize], separator: char) -> StudentEntry {
    let words = row
        .iter()
        .enumerate()
        .flat_map(|(column, cell)| cell.split_whitespace().map(move |word| (column, word)));
    let best_link =
        words.filter(|(_, word)| link_score(word) > 0).max_by_key(|(_, word)| link_score(word));
    let best_link = best_link.map(|(column, word)| (column, word.to_owned()));
    let mut cells_after_link = Vec::new();
    if let Some((column, link)) = &best_link {
        let cell = row[*column].clone();
        let (text_before, text_after) = cell.split_once(&**link).unwrap_or_default();
        cells_after_link.push(text_after.to_owned());
        cells_after_link.extend_from_slice(&row[column + 1..]);
        text_before.clone_into(&mut row[*column]);
    }
    let trim_punctuation = |text: &str| {
        text.trim_matches(|character: char| {
            character.is_whitespace() || ",;:\"".contains(character)
        })
        .to_owned()
    };
    let name = if name_columns.is_empty() {
        let end = best_link.as_ref().map_or(row.len(), |(column, _)| column + 1);
        let text_before = trim_punctuation(&row[..end].join(&separator.to_string()));
        std::iter::once(text_before)
            .chain(cells_after_link.iter().map(|cell| trim_punctuation(cell)))
            .find(|name| !name.is_empty())
            .unwrap_or_default()
    } else {
        let cells =
            name_columns.iter().filter_map(|column| row.get(*column)).map(|cell| cell.trim());
        cells.filter(|cell| !cell.is_empty()).collect::<Vec<_>>().join(" ")
    };
    StudentEntry { name, link: best_link.map(|(_, link)| link.trim_matches('"').to_owned()) }
}

/// Whether a row holds column headers. A cell such as "Student 1" counts as a name, not as a header.
fn is_header(row: &[String]) -> bool {
    let has_links =
        row.iter().flat_map(|cell| cell.split_whitespace()).any(|word| link_score(word) > 0);
    let is_link_header = |cell: &String| LINK_HEADERS.contains(&&*cell.trim().to_lowercase());
    let has_name = row.iter().any(|cell| has_word(cell, &NAME_HEADERS));
    let has_numbered_student =
        row.iter().any(|cell| has_word(cell, &["student"]) && cell.ends_with(char::is_numeric));
    !has_links && ((has_name && !has_numbered_student) || row.iter().any(is_link_header))
}

fn has_word(cell: &str, keywords: &[&str]) -> bool {
    cell.split(|character: char| !character.is_alphabetic())
        .any(|word| keywords.contains(&&*word.to_lowercase()))
}

/// Returns the separator that occurs in the most lines.
fn detect_separator(text: &str) -> char {
    let count_lines = |separator: &char| {
        // Proofpoint's mail filter adds `__;` to links, and that semicolon is not a separator.
        text.lines().filter(|line| line.replace("__;", "").contains(*separator)).count()
    };
    let most_frequent = [',', ';', '\t']
        .into_iter()
        .filter(|separator| count_lines(separator) > 0)
        .max_by_key(count_lines);
    most_frequent.unwrap_or(',')
}

/// Joins links that a mail program has wrapped over several lines. A link is complete once its checksum is valid.
fn join_wrapped_links(text: &str) -> String {
    let lines: Vec<&str> = text.lines().collect();
    let mut joined = String::new();
    let mut line_index = 0;
    while let Some(line) = lines.get(line_index) {
        let pieces = lines[line_index + 1..]
            .iter()
            .map(|line| line.trim_start_matches(['>', ' ']).trim_end());
        let is_piece =
            |piece: &&str| !piece.is_empty() && !piece.contains([' ', '\t', ',', ';', '#']);
        let pieces: Vec<&str> = pieces.take_while(is_piece).take(MAX_WRAPPED_LINES).collect();
        let link_start =
            line.split_whitespace().last().filter(|word| word.contains('#') && !pieces.is_empty());
        let is_valid_link = |start: &str, count: usize| {
            Lab::open_link(&format!("{start}{}", pieces[..count].concat())).is_ok()
        };
        let piece_count = link_start
            .and_then(|start| (0..=pieces.len()).find(|count| is_valid_link(start, *count)))
            .unwrap_or(0);
        joined += line.trim_end_matches(' ');
        joined += &pieces[..piece_count].concat();
        joined.push('\n');
        line_index += 1 + piece_count;
    }
    joined
}

#[cfg(test)]
mod tests {
    use ringside_lab::{BuiltIn, clean_link};

    use super::*;

    fn link() -> String {
        let scenario = BuiltIn::find("healthy").expect("built in").scenario().expect("valid");
        Lab::open(scenario).expect("valid").link()
    }

    /// Returns the name of each entry, and whether it has the whole link.
    fn entries(text: &str) -> Vec<(String, bool)> {
        let link = link();
        let text = text.replace("LINK", &format!("http://localhost/#{link}")).replace("RUN", &link);
        let is_whole =
            |found: Option<String>| found.is_some_and(|found| clean_link(&found) == link);
        read(&text).into_iter().map(|entry| (entry.name, is_whole(entry.link))).collect()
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
