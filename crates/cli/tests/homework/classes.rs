//! A property of the grader: in every layout, the rows of a generated class are exactly its students.

use proptest::prelude::*;
use proptest::sample::select;

use super::{assert_download, assert_rows};

const NAMES: [&str; 5] = ["Ana de la Cruz", "Ben Best", "Mia Stone", "Tom Link", "Zo\u{eb} Reed"];
const GREETINGS: [&str; 4] =
    ["", "Hello,\n", "Dear Professor Example,\n\n", "Hi, my name is below\n"];
const CLOSINGS: [&str; 3] = ["", "Best regards\n", "Thanks; see https://example.org\n"];
const LABELS: [[&str; 3]; 6] = [
    ["", "", ""],
    ["First try: ", "Second Try: ", "Final answer: "],
    ["Task 1, ", "Task 2, ", "Task 3, "],
    ["1. ", "2. ", "3. "],
    ["here is my link: ", "I forgot this ", "Sorry, take that instead: "],
    ["Quorums\t", "Stale\t", "Merkle\t"],
];
const ATTACHMENTS: [(&str, &str); 3] = [
    ("series.csv", "time,reads\n1,20\n2,23"),
    ("nodes.tsv", "name\tkeys\nA\t20\nB\t23"),
    ("shot.png", "\0\0\0\u{1}"),
];

/// What one student hands in.
#[derive(Clone, Debug)]
struct Work {
    links: Vec<&'static str>,
    letter: String,
    second_attempt: Option<&'static str>,
    attachment: Option<(&'static str, &'static str)>,
}

impl Work {
    fn files(&self) -> Vec<(&str, &str)> {
        let second = self.second_attempt.map(|link| ("attempt2.txt", link));
        [Some(("homework.txt", &*self.letter)), second, self.attachment]
            .into_iter()
            .flatten()
            .collect()
    }

    fn result(&self) -> &'static str {
        let has_passed = self.links.contains(&"LINK") || self.second_attempt == Some("LINK");
        if has_passed { "pass" } else { "refused" }
    }
}

fn label(end: &str) -> BoxedStrategy<String> {
    let words = "[A-Z][a-z]{2,8}( [A-Za-z][a-z]{2,8}| [0-9]{1,4}){0,2}";
    prop::string::string_regex(&format!("{words}({end})")).expect("a pattern").boxed()
}

prop_compose! {
    /// Draws work in which any words may label a link, if the pattern `label_end` follows them.
    fn work(label_end: &'static str)(
        links in prop::collection::vec(select(&["LINK", "OTHER"][..]), 0..=3),
        greeting in select(&GREETINGS[..]),
        labels in prop_oneof![
            select(&LABELS[..]).prop_map(|labels| labels.map(str::to_owned)),
            prop::array::uniform3(label(label_end)),
        ],
        closing in select(&CLOSINGS[..]),
        second_attempt in prop::option::of(select(&["LINK", "OTHER"][..])),
        attachment in prop::option::of(select(&ATTACHMENTS[..])),
    ) -> Work {
        let lines = labels.iter().zip(&links).flat_map(|(label, link)| [label.as_str(), link, "\n"]);
        let letter = [greeting, &lines.collect::<String>(), closing].concat();
        Work { links, letter, second_attempt, attachment }
    }
}

#[derive(Clone, Copy)]
enum Layout {
    Files,
    Folders,
    Moodle,
    Canvas,
    /// A table with this header, and a row for each attempt.
    Table(&'static str),
}

const LAYOUTS: [Layout; 6] = [
    Layout::Files,
    Layout::Folders,
    Layout::Moodle,
    Layout::Canvas,
    Layout::Table("Timestamp,Name,Email Address,Link for task 1,Link for task 2,Link for task 3"),
    Layout::Table("Started on,Full name,Username,Response 1,Response 2,Response 3"),
];

fn assert_rows_are_students(class: &[Work], layout: Layout) {
    let mut files: Vec<(String, String)> = Vec::new();
    let mut table = Vec::new();
    let mut rows = Vec::new();
    for (id, (name, work)) in (11..).zip(NAMES.iter().zip(class)) {
        let below = |prefix: String| {
            work.files()
                .into_iter()
                .map(move |(file, text)| (format!("{prefix}{file}"), text.to_owned()))
        };
        match layout {
            Layout::Files => {
                let text = [&work.letter, work.second_attempt.unwrap_or_default()].concat();
                files.push((format!("{name}.txt"), text));
            }
            Layout::Folders => files.extend(below(format!("{name}/"))),
            Layout::Moodle => files.extend(below(format!("{name}_{id}_assignsubmission_file/"))),
            Layout::Canvas => files.extend(below(format!("{name}_{id}_90{id}_"))),
            Layout::Table(_) => {
                let row = |links: &str| format!("10:00,{name},s{id}@example.org,{links}");
                table.push(row(&work.links.join(",")));
                table.extend(work.second_attempt.map(row));
            }
        }
        rows.push(match layout {
            Layout::Moodle | Layout::Canvas => format!("{name} ({id}): {}", work.result()),
            _ => format!("{name}: {}", work.result()),
        });
    }
    if let Layout::Table(header) = layout {
        files.push(("responses.csv".to_owned(), format!("{header}\n{}", table.join("\n"))));
    }
    let files: Vec<(&str, &str)> = files.iter().map(|(name, text)| (&**name, &**text)).collect();
    let rows: Vec<&str> = rows.iter().map(String::as_str).collect();
    if matches!(layout, Layout::Folders) {
        assert_rows(&files, &["."], &rows);
        assert_rows(&files, &NAMES[..class.len()], &rows);
    } else {
        assert_download(&files, &rows);
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(ringside_test_size::large_size(1, 6, 30)))]

    #[test]
    fn the_rows_are_exactly_the_students(
        class in prop::collection::vec(work(": "), 2..=NAMES.len()),
        class_with_tables in prop::collection::vec(work(": |,|\t"), 2..=NAMES.len()),
    ) {
        for layout in LAYOUTS {
            // Unless a platform names the student, `Any Words,link` is a row of a class list.
            let is_platform = matches!(layout, Layout::Moodle | Layout::Canvas);
            assert_rows_are_students(if is_platform { &class_with_tables } else { &class }, layout);
        }
    }
}
