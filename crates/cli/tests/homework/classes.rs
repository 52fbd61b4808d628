//! A property of the grader: in every layout, each student of a generated class has their own right row, or is in a
//! doubtful one.

use proptest::prelude::*;
use proptest::sample::select;
use serde_json::Value;

use super::{assert_download, assert_rows, graded};

const NAMES: [&str; 5] = ["Ana de la Cruz", "Ben Best", "Mia Stone", "Tom Link", "Zoë Reed"];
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

/// The paths of a student's files, and whether they tie them together. `N` counts the student's files.
const PATHS: [(&str, bool); 13] = [
    ("NAME_ID_assignsubmission_file/FILE", true),
    (". NAME_ID_assignsubmission_file_FILE", true),
    ("NAME_LATE_ID_90IDN_FILE", true),
    ("team_NAME_ID_90IDN_FILE", true),
    ("anon_k3PID_90IDN_FILE", true),
    ("NAMEID_question_70_90IDN_FILE", true),
    ("Quorums_NAME_attempt_2027-01-04-09-00-0N_FILE", true),
    ("ID-77 - NAME - Jan 4, 2027 90N AM/FILE", true),
    ("Quorums/Abgaben/NAME_x_login_ID/FILE", true),
    ("NAME/FILE", false),
    ("NAME - FILE", false),
    ("week2/NAME (N).txt", false),
    ("GROUP/NAME/FILE", false),
];

/// Lays a class out as a folder and as a ZIP file, and looks for each student in the rows.
fn assert_nobody_is_lost(class: &[Work], (pattern, is_platform): (&str, bool)) {
    let group = |id: usize| ["red", "blue"][id % 2];
    for root in ["class", "class.zip"] {
        let mut files = Vec::new();
        for (id, (name, work)) in (11..).zip(NAMES.iter().zip(class)) {
            for (number, (file, text)) in work.files().into_iter().enumerate() {
                let path = pattern
                    .replace("NAME", name)
                    .replace("ID", &id.to_string())
                    .replace('N', &number.to_string());
                let is_empty =
                    work.files().len() == 1 && work.links.is_empty() && pattern.ends_with("/FILE");
                let path = path
                    .replace("GROUP", group(id))
                    .replace("FILE", if is_empty { "" } else { file });
                files.push((format!("{root}/{path}"), text));
            }
        }
        // An archive without any file is refused.
        if files.iter().all(|(path, _)| path.ends_with('/')) {
            return;
        }
        let files: Vec<(&str, &str)> = files.iter().map(|(path, text)| (&**path, *text)).collect();
        for table in graded(&files, &[root, "--json"]) {
            let rows = table.as_array().expect("rows");
            for (id, (name, work)) in (11..).zip(NAMES.iter().zip(class)) {
                let names = |row: &Value, word: &str| row["name"].to_string().contains(word);
                let own: Vec<&Value> = rows
                    .iter()
                    .filter(|row| names(row, name) || names(row, &format!("{id})")))
                    .collect();
                let is_right = matches!(own[..], [row] if row["result"] == work.result());
                let holds_her = |row: &Value| {
                    [name, group(id), "week2"]
                        .iter()
                        .any(|word| row["doubt"].to_string().contains(word))
                };
                let is_in_doubt = if own.is_empty() {
                    rows.iter().any(holds_her)
                } else {
                    own.iter().all(|row| row["doubt"].is_string())
                };
                // A folder with one file is certain, whatever it is called.
                let is_alone = pattern.starts_with("GROUP")
                    && (11..11 + class.len()).filter(|other| group(*other) == group(id)).count()
                        == 1;
                let has_group_row = is_alone
                    && rows
                        .iter()
                        .any(|row| names(row, group(id)) && row["result"] == work.result());
                assert!(
                    is_right || has_group_row || (is_in_doubt && !is_platform),
                    "{name} in {files:?}: {table:#}"
                );
            }
            let is_ordinary = is_platform || (pattern == "NAME/FILE" && files.len() == class.len());
            assert!(
                !is_ordinary
                    || (rows.len() == class.len() && rows.iter().all(|row| row["doubt"].is_null())),
                "{table:#}"
            );
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(ringside_test_size::large_size(1, 2, 30)))]

    #[test]
    fn each_student_has_her_own_right_row_or_a_doubtful_one(class in prop::collection::vec(work(": "), 2..=NAMES.len())) {
        for paths in ringside_test_size::one_in(3, PATHS) {
            assert_nobody_is_lost(&class, paths);
        }
    }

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
