//! Reads class lists, which have one line or row for each student, with a link somewhere in it.

use ringside_lab::{Lab, has_link};

/// Words that mark a column header as a student's name, in English and German.
const NAMES: [&str; 8] =
    ["name", "surname", "firstname", "lastname", "fullname", "student", "vorname", "nachname"];
/// Words that mark a column header as the link, in English and German.
const LINKS: [&str; 5] = ["link", "links", "url", "submission", "abgabe"];
/// The minimum length of a bare link, which is an encoded run without a URL in front.
const BARE_LINK: usize = 40;
/// The maximum number of extra lines over which a mail program may have wrapped a link.
const BROKEN_LINES: usize = 200;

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
    let text = with_whole_links(text);
    let separator = separator(&text);
    let mut reader = csv::ReaderBuilder::new();
    reader.has_headers(false).flexible(true).delimiter(separator as u8);
    // Reading cannot fail, because the text is in memory and rows may differ in length.
    let records = reader.from_reader(text.as_bytes()).into_records().flatten();
    let rows = records.map(|record| record.iter().map(str::to_owned).collect::<Vec<_>>());
    let is_filled = |row: &Vec<String>| row.iter().any(|cell| !cell.trim().is_empty());
    let mut rows = rows.filter(is_filled).skip_while(|row| row[0].starts_with("sep=")).peekable();
    let header = rows.next_if(|row| is_header(row)).unwrap_or_default();
    let is_name =
        |column: &usize| has_word(&header[*column], &NAMES) && !has_word(&header[*column], &LINKS);
    let names: Vec<usize> = (0..header.len()).filter(is_name).collect();
    rows.map(|row| entry(row, &names, separator)).collect()
}

/// Scores how much a word looks like a link: 2 for an encoded run, 1 for any other URL, and 0 for anything else.
pub(super) fn likeness(word: &str) -> u8 {
    let run = word.split('?').next().unwrap_or_default();
    let is_bare = run.len() >= BARE_LINK
        && run.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    if is_bare || has_link(word) {
        2
    } else {
        u8::from(
            word.contains("://")
                || word.strip_prefix('#').is_some_and(|rest| rest.starts_with('A')),
        )
    }
}

/// Extracts the name and the link from a row. If no name columns are known, the name is the text before the link, or
/// else the first text after it.
fn entry(mut row: Vec<String>, names: &[usize], separator: char) -> StudentEntry {
    let words = row
        .iter()
        .enumerate()
        .flat_map(|(column, cell)| cell.split_whitespace().map(move |word| (column, word)));
    let found = words.filter(|(_, word)| likeness(word) > 0).max_by_key(|(_, word)| likeness(word));
    let found = found.map(|(column, word)| (column, word.to_owned()));
    let mut after = Vec::new();
    if let Some((column, link)) = &found {
        let cell = row[*column].clone();
        let (before, behind) = cell.split_once(&**link).unwrap_or_default();
        after.push(behind.to_owned());
        after.extend_from_slice(&row[column + 1..]);
        before.clone_into(&mut row[*column]);
    }
    let bare = |text: &str| {
        text.trim_matches(|letter: char| letter.is_whitespace() || ",;:\"".contains(letter))
            .to_owned()
    };
    let name = if names.is_empty() {
        let end = found.as_ref().map_or(row.len(), |(column, _)| column + 1);
        let before = bare(&row[..end].join(&separator.to_string()));
        std::iter::once(before)
            .chain(after.iter().map(|cell| bare(cell)))
            .find(|name| !name.is_empty())
            .unwrap_or_default()
    } else {
        let cells = names.iter().filter_map(|column| row.get(*column)).map(|cell| cell.trim());
        cells.filter(|cell| !cell.is_empty()).collect::<Vec<_>>().join(" ")
    };
    StudentEntry { name, link: found.map(|(_, link)| link.trim_matches('"').to_owned()) }
}

/// Whether a row holds column headers. A cell such as "Student 1" counts as a name, not as a header.
fn is_header(row: &[String]) -> bool {
    let has_links =
        row.iter().flat_map(|cell| cell.split_whitespace()).any(|word| likeness(word) > 0);
    let is_title = |cell: &String| LINKS.contains(&&*cell.trim().to_lowercase());
    let has_name = row.iter().any(|cell| has_word(cell, &NAMES));
    let has_number =
        row.iter().any(|cell| has_word(cell, &["student"]) && cell.ends_with(char::is_numeric));
    !has_links && ((has_name && !has_number) || row.iter().any(is_title))
}

fn has_word(cell: &str, wanted: &[&str]) -> bool {
    cell.split(|letter: char| !letter.is_alphabetic())
        .any(|word| wanted.contains(&&*word.to_lowercase()))
}

/// Returns the separator that occurs in the most lines.
fn separator(text: &str) -> char {
    let lines = |separator: &char| {
        // Proofpoint's mail filter adds `__;` to links, and that semicolon is not a separator.
        text.lines().filter(|line| line.replace("__;", "").contains(*separator)).count()
    };
    let most =
        [',', ';', '\t'].into_iter().filter(|separator| lines(separator) > 0).max_by_key(lines);
    most.unwrap_or(',')
}

/// Joins links that a mail program has wrapped over several lines. A link is complete once its checksum is valid.
fn with_whole_links(text: &str) -> String {
    let lines: Vec<&str> = text.lines().collect();
    let mut whole = String::new();
    let mut at = 0;
    while let Some(line) = lines.get(at) {
        let pieces =
            lines[at + 1..].iter().map(|line| line.trim_start_matches(['>', ' ']).trim_end());
        let is_piece =
            |piece: &&str| !piece.is_empty() && !piece.contains([' ', '\t', ',', ';', '#']);
        let pieces: Vec<&str> = pieces.take_while(is_piece).take(BROKEN_LINES).collect();
        let last =
            line.split_whitespace().last().filter(|word| word.contains('#') && !pieces.is_empty());
        let opens = |start: &str, count: usize| {
            Lab::open_link(&format!("{start}{}", pieces[..count].concat())).is_ok()
        };
        let count = last
            .and_then(|start| (0..=pieces.len()).find(|count| opens(start, *count)))
            .unwrap_or(0);
        whole += line.trim_end_matches(' ');
        whole += &pieces[..count].concat();
        whole.push('\n');
        at += 1 + count;
    }
    whole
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
