//! A signed link belongs to its name, however it is handed in.

use std::path::Path;
use std::sync::{Arc, LazyLock};

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use ringside_store::Instant;
use ringside_teaching::homework::{Assignment, Class, Gradebook, Item, Layout, csv_table};
use ringside_teaching::lesson::{Lesson, built_in};

const NAMES: &[&str] = &[
    "Mia",
    "Mia Stone",
    "Stone, Mia",
    "Zoë O'Neil",
    "李明",
    "Alessone",
    "First try",
    "=1+1 & #2?",
    "Link",
    "<b>Tom",
];
const PATHS: &[&str] =
    &["a.txt", "class.csv", "mia.txt", "red/a.txt", "red/b.md", "red/tom/a.txt", "blue/page.html"];
const WRAPPINGS: &[&str] = &[
    "LINK\n",
    "LINK ",
    "LINK,",
    "LINK",
    "Somebody Else;LINK;late\n",
    "Name: Eva Lind\nLINK\nR + W > N, so the quorums overlap.\n\n",
    "Hi, my name is below, and \"thanks for the feedback\n(LINK).\nhttps://uni.example/\n",
    "\"see [this](LINK)\n----------------------------------------------\n",
    "First try: LINK\nAgain: LINK\n",
    "> WRAPPED\n>\n> Thanks\n",
];

static LESSON: LazyLock<Arc<Lesson>> =
    LazyLock::new(|| built_in("stale").expect("built in").expect("valid").into());
/// The links that fail, that solve the challenge, and that solve the lesson's puzzle.
static ATTEMPTS: LazyLock<[String; 3]> = LazyLock::new(|| {
    let events = LESSON.challenge.as_ref().expect("a challenge").solution.iter();
    let solution: Vec<_> =
        events.map(|event| (Instant::ZERO + event.at, event.command.clone())).collect();
    let [idle, solved] =
        [&[][..], &solution].map(|commands| LESSON.attempt_link(commands).expect("a link"));
    [idle, solved, "?puzzle=solved~1~old-news.s0c.s1a~fc8a61c7".to_owned()]
});

fn link(name: &str, attempt: usize) -> String {
    let signature = format!("?student={}&", utf8_percent_encode(name, NON_ALPHANUMERIC));
    format!("https://ringside.example/#{}", ATTEMPTS[attempt].replacen('?', &signature, 1))
}

/// Returns the sorted rows as `name: result`, with a question mark for a doubt.
fn rows(items: &[Item], layout: Layout) -> Vec<String> {
    rows_with_doubts(items, layout, |_| true)
}

fn rows_with_doubts(items: &[Item], layout: Layout, counts: fn(&&String) -> bool) -> Vec<String> {
    let mut gradebook = Gradebook::new(Assignment::Challenge(LESSON.clone()));
    let class = Class::read(items, layout).expect("a class");
    let grades = class.submissions.iter().map(|student| gradebook.grade(student));
    let mut rows: Vec<_> = grades
        .map(|grade| {
            format!(
                "{}: {}{}",
                grade.submission.name,
                grade.word(),
                grade.submission.doubt.as_ref().filter(counts).map_or("", |_| "?")
            )
        })
        .collect();
    rows.sort();
    rows
}

fn pasted(text: &str) -> [Item; 1] {
    [Item::pasted("text", text.as_bytes())]
}

fn file(path: &str, text: &str) -> Item {
    Item::file(Path::new(path), text.as_bytes())
}

proptest! {
    #[test]
    fn in_any_layout_each_name_has_one_row_with_its_verdict(
        names in subsequence(NAMES, 1..=6).prop_shuffle(),
        ways in prop::collection::vec((0..3_usize, select(PATHS), select(WRAPPINGS), 30..90_usize), 6),
        folder in select(&["", "all/"][..]),
        layout in select(&Layout::ALL[..]),
    ) {
        let mut files = std::collections::BTreeMap::<_, String>::new();
        let mut expected = Vec::new();
        for (name, (attempt, path, wrapping, width)) in names.into_iter().zip(ways) {
            // In this layout, a second line is a second student.
            let is_two_rows = layout == Layout::Row && wrapping.starts_with("First try");
            let wrapping = if is_two_rows { "LINK\n" } else { wrapping };
            let link = link(name, attempt);
            let pieces: Vec<_> = link.as_bytes().chunks(width).map(String::from_utf8_lossy).collect();
            *files.entry(path).or_default() += &wrapping.replace("LINK", &link).replace("WRAPPED", &pieces.join("\n> "));
            expected.push(format!("{name}: {}", if attempt > 0 { "pass" } else { "fail" }));
        }
        expected.sort();
        let items = Item::tree(files.iter().map(|(path, text)| file(&format!("{folder}{path}"), text)).collect());
        // Some of the files and lines name other people, which is a doubt of its own.
        let rows = |items: &[Item]| rows_with_doubts(items, layout, |doubt| !doubt.contains("” is signed “"));
        prop_assert_eq!(&rows(&items), &expected);
        prop_assert_eq!(rows(&pasted(&files.into_values().collect::<String>())), expected);
    }
}

#[test]
fn a_note_lists_the_lines_that_were_not_used() {
    let text = format!("Name: Mia\n{}\nEva Lind\n{}", link("Mia", 1), link("Tom", 0));
    let notes = Class::read(&pasted(&text), Layout::Auto).expect("a class").notes;
    assert_eq!(
        notes,
        ["Name: Mia", "Eva Lind"].map(|line| format!("text: `{line}` is not read as a student"))
    );
}

#[test]
fn links_with_one_name_share_a_row_which_is_in_doubt_if_their_verdicts_differ() {
    let text = [link("Mia", 1), link("Tom", 0), link(" mia ", 2), link("Tom", 1)].join("\n");
    for layout in [Layout::Auto, Layout::File, Layout::Folder] {
        assert_eq!(rows(&pasted(&text), layout), ["Mia: pass", "Tom: pass?"]);
    }
    assert_eq!(
        rows(&pasted(&text), Layout::Row),
        ["Mia: pass?", "Tom (row 2): fail?", "Tom (row 4): pass?", "mia: pass?"]
    );
}

#[test]
fn equal_signatures_in_different_files_are_named_and_a_layout_keeps_them_apart() {
    let signers =
        [("kim", "Alex"), ("ruiz", "Alex"), ("ben", "Mia"), ("mia", "Mia"), ("tom", "Tom")];
    for (layout, ending) in [(Layout::File, ".txt"), (Layout::Folder, "/a.txt")] {
        let files =
            signers.map(|(path, name)| file(&format!("all/{path}{ending}"), &link(name, 1)));
        let items = Item::tree(files.into());
        assert_eq!(rows(&items, Layout::Auto), ["Alex: pass?", "Mia: pass?", "Tom: pass"]);
        let class = Class::read(&items, Layout::Auto).expect("a class");
        let alex = class.submissions.iter().find(|row| row.name == "Alex").expect("a row");
        let doubt = alex.doubt.as_ref().expect("a doubt");
        assert!(doubt.contains("kim") && doubt.contains("ruiz"), "{doubt}");

        let apart = rows(&items, layout);
        assert_eq!(apart.len(), 5, "{apart:?}");
        assert!(apart[2].starts_with("Mia (all") && apart[2].contains("ben"), "{apart:?}");
    }
    let own_files = vec![
        file("all/mia/a.txt", &link("Mia", 1)),
        file("all/mia/b.txt", &link("Mia", 2)),
        file("all/tom/a.txt", &link("Tom", 1)),
    ];
    assert_eq!(rows(&Item::tree(own_files), Layout::Folder), ["Mia: pass", "Tom: pass"]);
}

#[test]
fn a_line_that_names_somebody_else_than_its_signature_is_not_lost_silently() {
    let signed = link("Mia Stone", 1);
    let text = format!("Ben Ode {signed}\nTom {}", link("Tom", 1));
    let notes = Class::read(&pasted(&text), Layout::Auto).expect("a class").notes;
    assert_eq!(notes, ["text: `Ben Ode` is not read as a student"]);
    let text = format!("{text}\nMia Stone {signed}");
    assert_eq!(rows(&pasted(&text), Layout::Auto), ["Mia Stone: pass?", "Tom: pass"]);
    assert_eq!(rows(&pasted(&text), Layout::Row).len(), 3);
}

#[test]
fn the_students_of_a_platform_or_a_table_stay_and_a_shared_name_is_a_doubt() {
    let work = [
        ("Eva", String::new()),
        ("Max", link("=M", 0)),
        ("Mia", link("Mia", 1)),
        ("Tom", link("Mia", 1)),
    ];
    let files = work
        .iter()
        .map(|(name, text)| file(&format!("all/{name}_1_assignsubmission_file/a.txt"), text));
    let expected = ["Eva (1): refused", "Max (1): fail", "Mia (1): pass?", "Tom (1): pass?"];
    assert_eq!(rows(&Item::tree(files.collect()), Layout::Auto), expected);

    let table =
        format!("Name,Link\n{}", work.map(|(name, link)| format!("{name},{link}")).join("\n"));
    assert_eq!(rows(&pasted(&table), Layout::Auto), expected.map(|row| row.replace(" (1)", "")));
    let with_late_link = [file("class.csv", &table), Item::link(&link("Eva", 1))];
    assert_eq!(rows(&with_late_link, Layout::Auto)[..2], ["Eva: pass", "Max: fail"]);

    let max = &Class::read(&pasted(&table), Layout::Auto).expect("a class").submissions[1];
    let csv = csv_table(&[Gradebook::new(Assignment::Challenge(LESSON.clone())).grade(max)]);
    assert!(csv.contains(",signed\nMax,fail") && csv.ends_with(",'=M\n"), "{csv}");
}

#[test]
fn a_link_that_is_cut_off_yields_the_whole_name_or_a_doubt() {
    let whole = link("Mia Stone", 1);
    for end in whole.find('?').expect("parameters")..=whole.len() {
        let found = rows(&pasted(&format!("{}\n{}", link("Tom", 1), &whole[..end])), Layout::Auto);
        assert!(found[0].starts_with("Mia Stone: ") || found[0] == "2: pass?", "{found:?}");
    }
}

#[test]
fn unsigned_work_beside_signed_links_keeps_its_row() {
    let unsigned = format!("https://ringside.example/#{}", ATTEMPTS[1]);
    let text = format!("Eva Lind {unsigned}\n{}", link("Mia", 1));
    assert_eq!(rows(&pasted(&text), Layout::Auto), ["Eva Lind: pass", "Mia: pass"]);
    let files = vec![
        file("all/red/a.txt", &link("Mia", 1)),
        file("all/red/b.txt", &link("Max", 0)),
        file("all/red/tom.pdf", "%PDF-"),
    ];
    assert_eq!(rows(&Item::tree(files), Layout::Auto), ["Max: fail", "Mia: pass", "tom: refused"]);
}

/// Returns the rows of a list with a header, in which each student has signed a solution with some name.
fn rows_of_list(students: &[(&str, &str)]) -> Vec<String> {
    let lines = students.iter().map(|(name, signer)| format!("{name},{}\n", link(signer, 1)));
    let text = format!("Name,Link\n{}", lines.collect::<Vec<_>>().concat());
    rows(&[file("class.csv", &text)], Layout::Auto)
}

#[test]
fn a_link_with_another_name_needs_a_look_where_most_links_match() {
    let doubtful = |rows: Vec<String>| -> Vec<String> {
        let rows = rows.into_iter().filter(|row| row.ends_with('?'));
        rows.filter_map(|row| Some(row.split_once(':')?.0.to_owned())).collect()
    };
    let class = [
        ("Eve Schmidt", "Mia Müller"),
        ("Tom Weber", "tom"),
        ("joergl", "Jörg Lind"),
        ("ZOE PERRIN", "Zoë P."),
        ("李明", "李明"),
    ];
    assert_eq!(doubtful(rows_of_list(&class)), ["Eve Schmidt"]);
    let nicknames = [("Eve Schmidt", "Blue Fox"), ("Tom Weber", "tom"), ("Ida Berg", "Red Owl")];
    assert_eq!(doubtful(rows_of_list(&nicknames)), [""; 0]);
    let files = [("Eve Schmidt.txt", "Mia Müller"), ("Tom Weber.txt", "Tom Weber")]
        .map(|(path, signer)| file(path, &link(signer, 1)));
    assert_eq!(doubtful(rows(&files, Layout::Auto)), ["Mia Müller"]);
}

#[test]
fn the_sentence_below_a_pasted_link_is_handed_in_with_it() {
    let sentence = "The quorums overlap, so no read is stale.";
    let text = format!("{}\n{sentence}\n{}\nI raised W to three.", link("Mia", 1), link("Tom", 1));
    let class = Class::read(&pasted(&text), Layout::Auto).expect("a class");
    let [mia, tom] = &class.submissions[..] else { panic!("{class:?}") };
    assert!(mia.texts[0].contains(sentence), "{mia:?}");
    assert!(tom.texts[0].contains("I raised W to three."), "{tom:?}");
}
