//! Homework from names and bytes: layouts, archives, worksheets and saved lessons.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use proptest::prelude::*;
use proptest::sample::select;
use ringside_lab::clean_link;
use ringside_store::Instant;
use ringside_teaching::homework::{
    Archive, ArchiveError, Assignment, Class, Gradebook, Item, Layout, Submission, add_items,
    is_ignored, remove_item,
};
use ringside_teaching::lesson::{INCIDENTS, LESSONS, Lesson, built_in, handout};
use ringside_test_size::one_in;

const FOLDERS: &[&str] = &["", "red/", "blue/", "red/mia/", "Mia Stone_11_assignsubmission_file/"];
const NAMES: &[&str] = &[
    "mia.txt",
    "alex.txt",
    "class.csv",
    "text.html",
    "mia_11_507_a.txt",
    "mia_11_508_b.txt",
    "tom_12_link.html",
];
const TEXTS: &[&str] = &[
    "",
    "%PDF-",
    "LINK",
    "LINK\nLINK",
    "Hello,\nhere is my link: LINK\nThanks",
    "First try: LINK\nSecond try: LINK",
    "Mia Stone,LINK\nTom Reed,LINK,LINK\nEva Lind,",
    "Name,Link\nMia,LINK\nTom,LINK",
    "Run;Link;Note\nQuick;LINK;late",
    "Email,Link\nmia@example.org,LINK\nmia@example.org,LINK",
];

/// Reads files as the folder of a class, with another link for each `LINK`. Also returns those links.
fn read(files: &[(String, &str)], is_in_folder: bool) -> (Vec<Item>, Vec<String>) {
    let mut links = Vec::new();
    let mut items = Vec::new();
    for (path, text) in files {
        let mut text = (*text).to_owned();
        while text.contains("LINK") {
            let link = format!("A{:030}?lesson=quorums~challenge", links.len());
            text = text.replacen("LINK", &format!("https://ringside.example/#{link}"), 1);
            links.push(link);
        }
        let path = if is_in_folder { format!("all/{path}") } else { path.clone() };
        items.push(Item::file(Path::new(&path), text.as_bytes()));
    }
    (Item::tree(items), links)
}

proptest! {
    #[test]
    fn in_every_layout_each_link_and_each_unreadable_file_has_exactly_one_row(
        files in prop::collection::btree_map((select(FOLDERS), select(NAMES)), select(TEXTS), 2..14),
        is_in_folder: bool,
    ) {
        let files: Vec<_> = files.into_iter().map(|((folder, name), text)| (format!("{folder}{name}"), text)).collect();
        let (items, links) = read(&files, is_in_folder);
        for layout in Layout::ALL {
            let rows = Class::read(&items, &layout.into()).expect("a class").submissions;
            let mut found: Vec<_> = rows.iter().flat_map(|row| &row.links).map(|link| clean_link(link)).collect();
            found.sort();
            prop_assert_eq!(&found, &links, "{:?}", layout);
            for (path, _) in files.iter().filter(|(_, text)| *text == "%PDF-") {
                let owners = rows.iter().flat_map(|row| &row.files).filter(|file| file.trim_start_matches("all/") == path);
                prop_assert_eq!(owners.count(), 1, "{} in {:?}", path, layout);
            }
            let is_settled = |doubt: &String| doubt.contains("whole class");
            prop_assert!(layout == Layout::Auto || rows.iter().flat_map(|row| &row.doubt).all(is_settled));
        }
    }
}

fn students(files: &[(&str, &str)], layout: Layout) -> String {
    let files: Vec<_> = files.iter().map(|(path, text)| ((*path).to_owned(), *text)).collect();
    names(&read(&files, true).0, layout)
}

/// Lists the students, with a question mark for each doubt.
fn names(items: &[Item], layout: Layout) -> String {
    let rows = Class::read(items, &layout.into()).expect("a class").submissions;
    let names = rows.into_iter().map(|row| row.name + row.doubt.map_or("", |_| "?"));
    names.collect::<Vec<_>>().join(", ")
}

#[test]
fn what_can_be_read_in_two_ways_is_marked_and_a_layout_settles_it() {
    let late =
        ["all/eva.txt", "all/max.txt", "mia/mia.txt", "tom/tom.txt"].map(|path| (path, "LINK"));
    assert_eq!(students(&late, Layout::Auto), "all?, mia, tom");
    assert_eq!(students(&late, Layout::Folder), "all, mia, tom");
    assert_eq!(students(&late, Layout::File), "eva, max, mia, tom");
    let table = [("mia.csv", "Name,Link\nFirst try,LINK\nSecond try,LINK"), ("tom.txt", "LINK")];
    assert_eq!(students(&table, Layout::Auto), "First try?, Second try?, tom");
    assert_eq!(students(&table, Layout::File), "mia, tom");
    let list = [("monday.txt", "Mia: LINK\nTom: LINK")];
    assert_eq!(students(&list, Layout::Auto), "monday?");
    assert_eq!(students(&list, Layout::Row), "Mia, Tom");
    assert_eq!(students(&[("a.csv", "Name,Link\nMia,LINK\nTom,")], Layout::Auto), "Mia, Tom");
    let attempts =
        ["Eva Roth/first.txt", "Eva Roth/second.txt", "tom.txt"].map(|path| (path, "LINK"));
    assert_eq!(students(&attempts, Layout::Auto), "Eva Roth?, tom");
}

#[test]
fn a_file_counts_once_and_can_be_removed() {
    let files = |paths: &[&str]| {
        Item::tree(paths.iter().map(|path| Item::file(Path::new(path), b"Hello")).collect())
    };
    let mut items = files(&["all/mia.txt", "all/tom.txt"]);
    let note = add_items(&mut items, files(&["all/mia.txt", "all/tom.txt", "all/zoe.txt"]));
    assert_eq!(note.as_deref(), Some("added again, and counted once: all/mia.txt, all/tom.txt"));
    assert_eq!(names(&items, Layout::Auto), "mia, tom, zoe");
    assert!(add_items(&mut items, files(&["all/tom.txt"])).is_some());
    remove_item(&mut items, 0, Some("all/tom.txt"));
    assert_eq!(names(&items, Layout::Auto), "mia, zoe");

    let mut items = files(&["link.txt"]);
    assert_eq!(
        add_items(&mut items, vec![Item::file(Path::new("link.txt"), b"Other bytes")]),
        None
    );
    remove_item(&mut items, 0, None);
    assert_eq!(items.len(), 1);
}

#[test]
fn a_link_with_the_sentence_that_was_asked_for_needs_no_note() {
    let files = ["mia.txt", "tom.txt"].map(|name| (name.to_owned(), "LINK\nThe sets overlap."));
    let class = Class::read(&read(&files, false).0, &Layout::Auto.into()).expect("a class");
    assert_eq!((class.submissions.len(), class.notes), (2, Vec::new()));
}

#[test]
fn merging_needs_evidence() {
    for (paths, layout, expected) in [
        ("red/mia.txt red/tom.pdf blue/eva.txt", Layout::Auto, "blue, red?"),
        ("red/mia.txt red/tom.pdf blue/eva.txt", Layout::Folder, "blue, red"),
        (
            "Title/Work/mia/a.txt Title/Work/tom/a.txt Title/Title.pdf",
            Layout::Folder,
            "Title, Work?",
        ),
        (
            "mia_11_507_a.txt mia_11_508_b.txt tom_12_509_a.txt",
            Layout::Folder,
            "mia (11), tom (12)",
        ),
        (
            "hw_1_1001_mia.txt hw_1_1002_tom.pdf lab_2_1003_zoe.txt",
            Layout::Auto,
            "hw (1)?, lab (2)",
        ),
        ("mia.txt mia2.txt tom.txt", Layout::Auto, "mia?, mia2?, tom"),
        ("mia.txt mia2.txt tom.txt", Layout::File, "mia, mia2, tom"),
        (
            "ds_mia_reed.txt ds_mia_stone.txt ds_tom_reed.txt",
            Layout::Auto,
            "ds_mia_reed, ds_mia_stone, ds_tom_reed",
        ),
        ("eva.txt mia.txt stonemia_11_text.html", Layout::Auto, "eva, mia?, stonemia (11)?"),
    ] {
        let files: Vec<_> = paths
            .split(' ')
            .map(|path| (path, if path.contains(".pdf") { "%PDF-" } else { "LINK" }))
            .collect();
        assert_eq!(students(&files, layout), expected);
    }
}

#[test]
fn a_link_is_read_whole_wherever_it_is_wrapped_and_whatever_is_glued_on() {
    let of_lesson = |name| lesson(name).attempt_link(&[]).expect("a link");
    let without_view = of_lesson("replicas").split('?').next().expect("a run").to_owned();
    let of_puzzle = "?puzzle=solved~1~old-news.s0c.s1a~fc8a61c7".to_owned();
    for fragment in [of_lesson("quorums"), of_lesson("old-prices"), without_view, of_puzzle] {
        let link = format!("https://ringside.example/#{fragment}");
        let escaped =
            link.replace('#', "%23").replace('?', "%3F").replace('=', "%3D").replace('/', "%2F");
        let redirect = format!("https://mail.example/?url={escaped}&data=05");
        let mut texts = vec![format!("{link}The read misses it."), format!("{link}{link}")];
        for width in one_in(7, 30..100) {
            for (link, gap) in [(&link, "\n> "), (&link, " "), (&link, "\n\n"), (&redirect, "\n")] {
                let pieces: Vec<_> =
                    link.as_bytes().chunks(width).map(String::from_utf8_lossy).collect();
                texts.push(format!("{}\nR=3 overlaps.", pieces.join(gap)));
            }
        }
        for text in texts {
            let found = Submission::of_items(&[Item::file(Path::new("a.txt"), text.as_bytes())]);
            assert_eq!(
                found.links.iter().map(|link| clean_link(link)).collect::<Vec<_>>(),
                [&*fragment],
                "{text}"
            );
        }
    }
}

#[test]
fn no_name_is_taken_from_a_file_that_is_not_utf_8() {
    let link =
        |number: u8| format!("https://ringside.example/#A{number:030}?lesson=quorums~challenge");
    // The names are in Windows-1250.
    let row = |name: &[u8], number| [name, b",", link(number).as_bytes(), b"\r\n"].concat();
    let list = [b"Name,Link\r\n".to_vec(), row(b"\xa3ukasz", 1), row(b"Zo\xeb", 2)].concat();
    let file = |path: &str, bytes: &[u8]| Item::file(Path::new(path), bytes);
    let refusal =
        Class::read(&[file("list.csv", &list)], &Layout::Auto.into()).expect_err("not UTF-8");
    assert!(refusal.to_string().starts_with("list.csv: line 2 is not UTF-8: save"), "{refusal}");

    let folder =
        Item::tree(vec![file("all/list.csv", &list), file("all/mia.txt", &row(b"Zo\xeb", 3))]);
    for layout in [Layout::Auto, Layout::File, Layout::Row] {
        let rows = Class::read(&folder, &layout.into()).expect("a class").submissions;
        let [list, mia] = &rows[..] else { panic!("{rows:?}") };
        assert_eq!((&*mia.name, &mia.links, &mia.doubt), ("mia", &vec![link(3)], &None));
        assert_eq!((&*list.name, list.links.len(), list.unread.len()), ("list", 0, 1));
    }

    // As one student's folder, the list and the file share a row.
    let rows = Class::read(&folder, &Layout::Folder.into()).expect("a class").submissions;
    let grade = Gradebook::new(Assignment::Challenge(Arc::new(lesson("quorums")))).grade(&rows[0]);
    assert_eq!((rows.len(), grade.points(), &grade.link), (1, None, &None));
    assert!(
        grade.submission.doubt.as_ref().is_some_and(|doubt| doubt.contains("may be a class list"))
    );
    assert!(grade.failure().is_some_and(|reason| reason.contains("list.csv: line 2 is not UTF-8")));
}

#[test]
fn a_long_attachment_keeps_its_link() {
    let (items, links) = read(&[("a.csv".to_owned(), &("2.5\n".repeat(20_000) + "LINK"))], false);
    let rows = Class::read(&items, &Layout::Auto.into()).expect("a class").submissions;
    assert_eq!(rows.iter().map(|row| clean_link(&row.links[0])).collect::<Vec<_>>(), links);
}

const ZIP: &[u8] = include_bytes!("../../../tests/browser/submissions.zip");

fn unpack(bytes: &[u8]) -> Result<Vec<Item>, ArchiveError> {
    Archive::open("a.zip", bytes)?.collect()
}

/// Returns the archive with `count` times its first entry, in which a field of the table of contents is overwritten.
fn with_first_entry(count: u16, offset: usize, field: &[u8]) -> Vec<u8> {
    let starts: Vec<usize> =
        (0..ZIP.len()).filter(|at| ZIP[*at..].starts_with(b"PK\x01\x02")).collect();
    let mut entry = ZIP[starts[0]..starts[1]].to_vec();
    entry[offset..offset + field.len()].copy_from_slice(field);
    let table = entry.repeat(count.into());
    let mut end = ZIP[ZIP.len() - 22..].to_vec();
    end[8..12].copy_from_slice(&count.to_le_bytes().repeat(2));
    end[12..16].copy_from_slice(&(table.len() as u32).to_le_bytes());
    [&ZIP[..starts[0]], &table, &end].concat()
}

#[test]
fn a_bad_archive_is_refused_with_its_reason() {
    let [flags, method, checksum, size] = [8, 10, 16, 24];
    assert_eq!(unpack(ZIP).expect("files").len(), 4);
    assert_eq!(unpack(&with_first_entry(5_000, 0, &[])).expect("files").len(), 5_000);
    for (bytes, reason) in [
        (with_first_entry(1, flags, &[1]), "encrypted"),
        (with_first_entry(1, method, &[12]), "deflate"),
        (with_first_entry(1, checksum, &[0; 4]), "damaged"),
        (with_first_entry(1, size, &[2]), "damaged"),
        (with_first_entry(5_001, 0, &[]), "grade it in parts"),
        (with_first_entry(11, size, &19_000_000_u32.to_le_bytes()), "grade it in parts"),
    ] {
        assert!(unpack(&bytes).expect_err(reason).to_string().contains(reason), "{reason}");
    }
    assert!((0..ZIP.len()).all(|length| unpack(&ZIP[..length]).is_err()));
    let film =
        unpack(&with_first_entry(1, size, &900_000_000_u32.to_le_bytes())).expect("only her row");
    let grade = Gradebook::new(Assignment::Puzzles(Vec::new())).grade(&Submission::of_items(&film));
    assert!(grade.failure().is_some_and(|reason| reason.ends_with("larger than 20 MB")));
}

#[test]
fn names_in_an_archive_from_windows_keep_their_letters() {
    let name_offset = 46;
    let label =
        |name: &[u8]| unpack(&with_first_entry(1, name_offset, name)).expect("a file")[0].label();
    assert!(label(b"M\x81ller").contains("Müller"));
    assert!(label("Möller".as_bytes()).contains("Möller"));
    let labels: BTreeSet<String> = (128..=255).map(|byte| label(&[byte])).collect();
    assert_eq!(labels.len(), 128);
}

fn lesson(name: &str) -> Lesson {
    built_in(name).expect("built in").expect("valid")
}

#[test]
fn a_refusal_says_what_was_handed_in() {
    let mut gradebook = Gradebook::new(Assignment::Challenge(Arc::new(lesson("replicas"))));
    for (item, reason) in [
        (Item::link("https://example.org/#?lesson=replicas~challenge"), "only an address"),
        (Item::link("https://example.org/#?lesson=quorums~challenge"), "made for the lesson"),
        (Item::file(Path::new("homework.docx"), ZIP), "open the document"),
    ] {
        let failure = gradebook.grade(&Submission::of_items(&[item])).failure().expect(reason);
        assert!(failure.contains(reason), "{failure}");
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn an_endless_run_costs_only_its_row() {
    let lesson = Arc::new(lesson("checkout-errors"));
    let flood =
        serde_json::from_str(r#"{"load": {"rate": 20000, "read_share": 1}}"#).expect("a command");
    let mut gradebook = Gradebook::new(Assignment::Challenge(lesson.clone()));
    let words = [vec![(Instant::ZERO, flood)], Vec::new()].map(|commands| {
        let link = lesson.attempt_link(&commands).expect("a link");
        gradebook.grade(&Submission::of_items(&[Item::link(&link)])).word()
    });
    assert_eq!(words, ["refused", "fail"]);
}

#[test]
fn a_saved_lesson_opens_under_its_new_name_without_a_flaw() {
    for name in one_in(6, LESSONS.iter().chain(INCIDENTS)) {
        let mut original = lesson(name);
        let saved = Lesson::parse(&original.editable_file().1).expect(name);
        original.challenge.iter_mut().for_each(|challenge| challenge.needs_quick_clicks = false);
        assert_eq!(saved.name, format!("my-{name}"));
        assert_eq!((&saved.runs, &saved.challenge), (&original.runs, &original.challenge));
        assert_eq!(saved.examine().expect(name).flaws, [], "{name}");
    }
}

#[test]
fn each_question_of_a_worksheet_has_its_facts_or_else_its_captions() {
    for name in LESSONS {
        let lesson = lesson(name);
        let sheet = handout(&lesson, false).expect(name);
        for question in lesson.runs.iter().flat_map(|run| &run.questions) {
            assert!(sheet.contains(lesson.text.get(&format!("{}.facts", question.id))), "{name}");
        }
    }
    let own = lesson("quorums")
        .editable_file()
        .1
        .replace(".facts", ".unused")
        .replace("A majority", "<b>");
    let sheet = handout(&Lesson::parse(&own).expect("valid"), false).expect("a sheet");
    assert!(
        sheet.contains("N = 3, R = 1 and W = 2.") && sheet.contains("&lt;b&gt; has the new price")
    );
}

#[test]
fn a_worksheet_draws_the_ring_or_the_tree_that_its_questions_need() {
    for name in LESSONS {
        let sheet = handout(&lesson(name), false).expect(name);
        let labels: &[&str] = match *name {
            "keys" => &[">cover 95<", ">E<", ">90<"],
            "merkle" => &[">figs<", ">tea<"],
            _ => &[],
        };
        assert_eq!(sheet.matches("<svg").count(), labels.len().min(1), "{name}");
        assert!(labels.iter().all(|label| sheet.contains(label)), "{sheet}");
        assert!(!sheet.contains(">F<"), "where F joins is an answer");
    }
}

#[test]
fn only_the_key_solves_the_challenge() {
    for has_key in [false, true] {
        let sheet = handout(&lesson("quorums"), has_key).expect("a sheet");
        assert_eq!(sheet.contains("Raise N to 4 and R to 3"), has_key);
    }
}

#[test]
fn a_student_who_takes_several_lines_gets_one_row_or_a_doubt() {
    for (text, expected) in [
        (
            "Mia Stone\nLINK\nWHY\n\nTom Reed\nLINK\nThe sets must meet.\n\nEva\nLINK",
            "Mia Stone, Tom Reed, Eva",
        ),
        ("Mia Stone LINK\nWHY\nTom Reed LINK\nWHY\nEva Lind", "Mia Stone, Tom Reed, Eva Lind"),
        ("Mia Stone\nLINK\nEva Lind\nTom Reed\nLINK", "Mia Stone?, 2?, Eva Lind?, Tom Reed?, 5?"),
        ("Mia Stone LINK\nWell, the sets must meet.", "Mia Stone, Well, the sets must meet.?"),
    ] {
        let text = text.replace("WHY", "R + W > N, so the quorums overlap.");
        let text = text.replace(
            "LINK",
            &format!("https://ringside.example/#A{:030}?lesson=quorums~challenge", 0),
        );
        assert_eq!(
            names(&[Item::pasted("text", text.as_bytes())], Layout::Auto),
            expected,
            "{text}"
        );
    }
}

#[test]
fn blind_marking_and_a_name_with_a_leading_dot_lose_nobody() {
    let sheet = "Identifier,Status,Grade,Online text,Last modified (grade)\n\
        Participant 31,Submitted,,LINK,-\nParticipant 32,Submitted,,LINK,-\nParticipant 33,Submitted,,,-";
    let files = [("Grades.csv", sheet), ("Participant_33_assignsubmission_file/a.txt", "LINK")];
    for files in [&files[..1], &files] {
        assert_eq!(students(files, Layout::Auto), "Participant 31, Participant 32, Participant 33");
    }
    assert!(!is_ignored(Path::new(".NET Owls_4_assignsubmission_file/a.txt")));
    assert!(is_ignored(Path::new("._Owls_4_assignsubmission_file")));
}
