//! Signatures tell students apart, and never join or rename them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::{Arc, LazyLock};

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use ringside_store::Instant;
use ringside_teaching::homework::{
    Assignment, Class, Gradebook, Item, Layout, TeacherInput, csv_table,
};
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
    let mut gradebook = Gradebook::new(Assignment::Challenge(LESSON.clone()));
    let class = Class::read(items, &layout.into()).expect("a class");
    let grades = class.submissions.iter().map(|student| gradebook.grade(student));
    let mut rows: Vec<_> = grades
        .map(|grade| {
            format!(
                "{}: {}{}",
                grade.submission.name,
                grade.word(),
                grade.submission.doubt.as_ref().map_or("", |_| "?")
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

/// Lists, for each row with a link, the values of a parameter in its links.
fn parameters_by_row(items: &[Item], layout: Layout, parameter: &str) -> Vec<BTreeSet<String>> {
    let value = |link: &String| Some(link.split_once(parameter)?.1.split_once('&')?.0.to_owned());
    let rows = Class::read(items, &layout.into()).expect("a class").submissions.into_iter();
    let values = rows.map(|row| row.links.iter().filter_map(value).collect::<BTreeSet<_>>());
    values.filter(|values| !values.is_empty()).collect()
}

proptest! {
    #[test]
    fn signatures_lose_no_link_and_join_no_rows(
        names in subsequence(NAMES, 1..=6).prop_shuffle(),
        ways in prop::collection::vec((0..3_usize, select(PATHS), select(WRAPPINGS), 30..90_usize), 6),
        folder in select(&["", "all/"][..]),
        layout in select(&Layout::ALL[..]),
    ) {
        let files_with = |parameter: &str| {
            let mut files = BTreeMap::<_, String>::new();
            for (name, (attempt, path, wrapping, width)) in names.iter().zip(&ways) {
                let link = link(name, *attempt).replace("student=", parameter);
                let pieces: Vec<_> = link.as_bytes().chunks(*width).map(String::from_utf8_lossy).collect();
                *files.entry(*path).or_default() += &wrapping.replace("LINK", &link).replace("WRAPPED", &pieces.join("\n> "));
            }
            files
        };
        let rows_with = |parameter: &str| {
            let files = files_with(parameter).into_iter().map(|(path, text)| file(&format!("{folder}{path}"), &text));
            parameters_by_row(&Item::tree(files.collect()), layout, parameter)
        };
        let [signed, unsigned] = ["student=", "comment="].map(rows_with);
        prop_assert_eq!(signed.iter().flatten().collect::<BTreeSet<_>>().len(), names.len());
        for row in signed.iter().filter(|row| row.len() > 1) {
            prop_assert!(unsigned.iter().any(|other| other.is_superset(row)), "{:?} in {:?}", row, unsigned);
        }
        let text = files_with("student=").into_values().collect::<String>();
        let of_text = parameters_by_row(&pasted(&text), layout, "student=");
        prop_assert!(of_text.iter().all(|row| row.len() == 1), "{:?}", of_text);
        prop_assert_eq!(of_text.iter().flatten().collect::<BTreeSet<_>>().len(), names.len());
    }
}

#[test]
fn lines_with_one_signature_stay_apart_and_are_in_doubt() {
    let text = [link("Mia", 1), link("Tom", 0), link(" mia ", 2), link("Tom", 1)].join("\n");
    for layout in [Layout::Auto, Layout::Row] {
        assert_eq!(
            rows(&pasted(&text), layout),
            ["Mia: pass?", "Tom (row 2): fail?", "Tom (row 4): pass?", "mia: pass?"]
        );
    }
}

#[test]
fn files_and_folders_keep_their_names_whatever_their_signatures() {
    let work = [("Mia Stone", "Mia", 1), ("Mia Weber", "Mia", 0), ("Tom Reed", "Tom", 1)];
    for (layout, ending) in [(Layout::File, ".txt"), (Layout::Folder, "/a.txt")] {
        let files = work.map(|(name, signer, attempt)| {
            file(&format!("all/{name}{ending}"), &link(signer, attempt))
        });
        let items = Item::tree(files.into());
        for layout in [Layout::Auto, layout] {
            let expected = ["Mia Stone: pass?", "Mia Weber: fail?", "Tom Reed: pass"];
            assert_eq!(rows(&items, layout), expected);
        }
    }
    let own_files = vec![
        file("all/mia/a.txt", &link("Mia", 1)),
        file("all/mia/b.txt", &link("Mia", 2)),
        file("all/tom/a.txt", &link("Tom", 1)),
    ];
    assert_eq!(rows(&Item::tree(own_files), Layout::Folder), ["mia: pass", "tom: pass"]);
}

#[test]
fn a_signature_names_a_file_with_a_generic_name() {
    let files = [("submission.txt", "Mia"), ("submission (1).txt", "Tom")]
        .map(|(path, signer)| file(path, &link(signer, 1)));
    assert_eq!(rows(&files, Layout::Auto), ["Mia: pass", "Tom: pass"]);
}

#[test]
fn a_line_that_names_somebody_else_than_its_signature_keeps_its_row() {
    let signed = link("Mia Stone", 1);
    let text = format!("Ben Ode {signed}\nTom {}\nMia Stone {signed}", link("Tom", 1));
    assert_eq!(
        rows(&pasted(&text), Layout::Auto),
        ["Ben Ode: pass?", "Mia Stone: pass?", "Tom: pass"]
    );
}

#[test]
fn a_column_of_numbers_is_the_id_unless_it_counts_the_rows() {
    let ids = |header: &str, numbers: [u32; 2]| {
        let [mia, tom] = ["Mia", "Tom"].map(|name| link(name, 1));
        let text = format!(
            "Name,{header},Link\nMia Stone,{},{mia}\nTom Reed,{},{tom}",
            numbers[0], numbers[1]
        );
        let rows = Class::read(&pasted(&text), &Layout::Auto.into()).expect("a class").submissions;
        rows.into_iter()
            .map(|row| format!("{} {}", row.name, row.id.unwrap_or_default()))
            .collect::<Vec<_>>()
    };
    for header in ["Student ID", "ID", "Org Defined ID", "id", "ID number"] {
        assert_eq!(ids(header, [101, 205]), ["Mia Stone 101", "Tom Reed 205"]);
        assert_eq!(ids(header, [1, 2]), ["Mia Stone ", "Tom Reed "]);
    }
}

#[test]
fn the_number_of_a_group_is_no_id() {
    let files = ["all/stonemia_14_text.html", "all/red_team_14_902_a.txt"];
    let items = Item::tree(files.map(|path| file(path, &link("Mia", 1))).into());
    let rows = Class::read(&items, &Layout::Auto.into()).expect("a class").submissions;
    let numbers: Vec<_> =
        rows.iter().map(|row| [row.id.as_deref(), row.group.as_deref()]).collect();
    assert_eq!(numbers, [[None, Some("14")], [Some("14"), None]]);
}

#[test]
fn the_students_of_a_platform_or_a_table_stay_and_a_shared_name_is_a_doubt() {
    let work = [
        ("Eva", String::new()),
        ("Max", link("=Max", 0)),
        ("Mia", link("Mia", 1)),
        ("Tom", link("Mia", 1)),
    ];
    let files = work.iter().zip(1..).map(|((name, text), id)| {
        file(&format!("all/{name}_{id}_assignsubmission_file/a.txt"), text)
    });
    let expected = ["Eva (1): refused", "Max (2): fail", "Mia (3): pass?", "Tom (4): pass?"];
    assert_eq!(rows(&Item::tree(files.collect()), Layout::Auto), expected);

    let table =
        format!("Name,Link\n{}", work.map(|(name, link)| format!("{name},{link}")).join("\n"));
    assert_eq!(
        rows(&pasted(&table), Layout::Auto),
        ["Eva: refused", "Max: fail", "Mia: pass?", "Tom: pass?"]
    );

    let max = &Class::read(&pasted(&table), &Layout::Auto.into()).expect("a class").submissions[1];
    let csv = csv_table(&[Gradebook::new(Assignment::Challenge(LESSON.clone())).grade(max)]);
    assert!(csv.contains(",signed,group\nMax,fail") && csv.ends_with(",'=Max,\n"), "{csv}");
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
fn a_link_with_another_name_needs_a_look() {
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
    assert_eq!(doubtful(rows_of_list(&nicknames)), ["Eve Schmidt", "Ida Berg"]);
    let files = [("Eve Schmidt.txt", "Mia Müller"), ("Tom Weber.txt", "Tom Weber")]
        .map(|(path, signer)| file(path, &link(signer, 1)));
    assert_eq!(doubtful(rows(&files, Layout::Auto)), ["Eve Schmidt"]);
}

#[test]
fn the_sentence_below_a_pasted_link_is_handed_in_with_it() {
    let sentence = "The quorums overlap, so no read is stale.";
    let text = format!("{}\n{sentence}\n{}\nI raised W to three.", link("Mia", 1), link("Tom", 1));
    let class = Class::read(&pasted(&text), &Layout::Auto.into()).expect("a class");
    let [mia, tom] = &class.submissions[..] else { panic!("{class:?}") };
    assert!(mia.texts[0].contains(sentence), "{mia:?}");
    assert!(tom.texts[0].contains("I raised W to three."), "{tom:?}");
}

#[test]
fn a_short_name_a_number_and_a_file_of_others_links_lose_no_student_silently() {
    let files = [file("Al.txt", &link("Tom Lee", 1)), file("Uma Roy.txt", &link("Uma", 1))];
    assert_eq!(rows(&files, Layout::Auto), ["Al: pass?", "Uma Roy: pass"]);
    let list = format!("Student number,Link\n1001,{}\n1001,{}", link("Mia", 0), link("Tom", 1));
    assert_eq!(rows(&[file("a.csv", &list)], Layout::Auto).len(), 2);
    let of_others = format!("{}\n{}", link("Tom Lee", 1), link("Uma Roy", 1));
    let files = [file("Mia Stone.txt", &of_others), file("Vic Day.txt", &link("Vic", 1))];
    assert_eq!(
        rows(&files, Layout::File),
        ["Mia Stone: refused?", "Tom Lee: pass?", "Uma Roy: pass?", "Vic Day: pass"]
    );
}

#[test]
fn a_signature_fits_only_if_each_word_of_the_shorter_name_has_a_partner() {
    let fits = |name: &str, signer: &str| !rows_of_list(&[(name, signer)])[0].ends_with('?');
    for name in [
        "Mia Stone",
        "STONE Mia",
        "M. Stone",
        "Mia",
        "Mia Lea Stone",
        "stonemia",
        "mstone",
        "ms",
        "hw2_mia",
    ] {
        assert!(fits(name, "Mia Stone"), "{name}");
    }
    for (name, signer) in [
        ("joergl", "Jörg Lind"),
        ("annaeck", "Anna Eck"),
        ("Mueller Zoe", "Zoë Müller"),
        ("Al Ali", "Ali Alt"),
    ] {
        assert!(fits(name, signer), "{name}");
    }
    for (name, signer) in [
        ("Anna Schmidt", "Anna Weber"),
        ("Hannah Schmidt", "Anna Weber"),
        ("Dan Lee", "Jordan Smith"),
        ("Ben Best", "Ben Weber"),
        ("Anna Annen", "Anna Weber"),
        ("hannahw", "Anna Weber"),
    ] {
        assert!(!fits(name, signer), "{name}");
    }
}

#[test]
fn an_account_joins_only_the_rows_of_one_name() {
    let class = |names: &[&str], layout| {
        let lines = names.iter().zip([1, 0, 0]).map(|(name, attempt)| {
            format!("{name},stone@example.org,https://ringside.example/#{}\n", ATTEMPTS[attempt])
        });
        rows(
            &[file("a.csv", &format!("Name,Email,Link\n{}", lines.collect::<Vec<_>>().concat()))],
            layout,
        )
    };
    for layout in [Layout::Auto, Layout::Row] {
        assert_eq!(
            class(&["Mia Stone", "Tom Stone"], layout),
            ["Mia Stone: pass?", "Tom Stone: fail?"]
        );
        assert_eq!(class(&["Mia Stone", "Mia"], layout), ["Mia Stone: pass?", "Mia: fail?"]);
        assert_eq!(class(&["Jörg Stone", "STONE Joerg", ""], layout), ["Jörg Stone: pass"]);
        assert_eq!(
            class(&["", "Mia Stone", "Tom Stone"], layout),
            ["Mia Stone: pass?", "Tom Stone: fail?"]
        );
    }
}

#[test]
fn an_account_hides_neither_another_number_nor_another_signer() {
    let list = |text: String| rows(&[file("a.csv", &text)], Layout::Auto);
    let [right, wrong] =
        [1, 0].map(|attempt| format!("https://ringside.example/#{}", ATTEMPTS[attempt]));
    let numbered = format!(
        "Name,Student ID,Email,Link\nWei Li,20231,a@example.org,{wrong}\nLi Wei,20232,a@example.org,{right}"
    );
    assert_eq!(list(numbered), ["Li Wei: pass?", "Wei Li: fail?"]);
    let [mia, ben] = [link("Mia Stone", 1), link("Ben Stone", 0)];
    assert_eq!(
        list(format!("Email,Link\na@example.org,{mia}\na@example.org,{ben}")),
        ["a@example.org: pass?"]
    );
    assert_eq!(
        list(format!("Email,Link\ntom.fox@example.org,{mia}\nben.stone@example.org,{ben}")),
        ["ben.stone@example.org: fail", "tom.fox@example.org: pass?"]
    );
    let files = [file("Ben Stone.txt", &format!("{ben}\n{mia}")), file("Tom Fox.txt", &wrong)];
    assert_eq!(
        rows(&files, Layout::Auto),
        ["Ben Stone: fail?", "Mia Stone: pass?", "Tom Fox: fail"]
    );
}

#[test]
fn a_paste_with_one_name_and_one_link_is_that_students() {
    let unsigned = format!("https://ringside.example/#{}", ATTEMPTS[1]);
    for text in [
        "Carla Diaz\nLINK\nThe quorums overlap, so no read is stale.",
        "LINK\nName: Carla Diaz",
        "Hallo Frau Kay,\n\nanbei mein Link:\nLINK\n\nViele Grüße\nCarla Diaz",
        "Von: Carla Diaz <carla@example.org>\n\nhier ist mein Link: LINK\n\nCheers\nCarla",
        "From: Carla Diaz <carla@example.org>\nTo: Eva Lind <lind@example.org>\nDate: Mon, 4 Jan 2027 09:00\n\
         Subject: Homework\n\nDear Professor Lind,\nhere is my link: LINK\nThe sets overlap.\n\nBest regards,\nCarla",
    ] {
        for (link, expected) in [
            (&link("Carla", 1), "Carla Diaz: pass"),
            (&unsigned, "Carla Diaz: pass"),
            (&link("Anna Weber", 1), "Carla Diaz: pass?"),
        ] {
            assert_eq!(
                rows(&pasted(&text.replace("LINK", link)), Layout::Auto),
                [expected],
                "{text}"
            );
        }
    }
}

#[test]
fn a_row_that_may_be_several_students_has_no_points_if_their_results_differ() {
    let points = |links: [String; 2], layout: Layout| {
        let [first, second] = links;
        let items = [
            file("monday.txt", &format!("Mia: {first}\nTom: {second}")),
            file("Al Kim.txt", &link("Al", 1)),
        ];
        let row = &Class::read(&items, &layout.into()).expect("a class").submissions[0];
        let grade = Gradebook::new(Assignment::Challenge(LESSON.clone())).grade(row);
        (grade.word(), grade.points())
    };
    let unsigned = |attempts: [usize; 2]| {
        attempts.map(|attempt| format!("https://ringside.example/#{}", ATTEMPTS[attempt]))
    };
    assert_eq!(points(unsigned([1, 0]), Layout::Auto), ("pass", None));
    assert_eq!(points(unsigned([1, 0]), Layout::File), ("pass", Some(1)));
    assert_eq!(points(unsigned([1, 2]), Layout::Auto), ("pass", Some(1)));
    assert_eq!(points([link("Mia", 1), link("Mia", 0)], Layout::Auto), ("pass", Some(1)));
}

#[test]
fn only_the_teacher_says_whether_moodles_numbers_are_those_of_groups() {
    let owners = ["Default group", "Red Pandas_14", "Team-B_15", "Teamrat Haile_21"];
    let items = Item::tree(
        owners.map(|owner| file(&format!("all/{owner}_assignsubmission_file/a.txt"), "")).into(),
    );
    for is_group_work in [false, true] {
        let class = Class::read(&items, &TeacherInput { is_group_work, ..TeacherInput::default() })
            .expect("a class");
        assert_eq!(class.submissions[0].name, "Default group");
        let (ids, groups): (Vec<_>, Vec<_>) =
            class.submissions.iter().map(|row| (row.id.as_deref(), row.group.as_deref())).unzip();
        let (filled, empty) = if is_group_work { (groups, ids) } else { (ids, groups) };
        assert_eq!(
            (filled, empty),
            (vec![None, Some("14"), Some("15"), Some("21")], vec![None; 4])
        );
    }
}

/// Students whose names share words or letters, so that only a careful comparison tells them apart.
const CLASS: &[&str] =
    &["Anna Weber", "Anna Schmidt", "Hannah Schmidt", "Dan Lee", "Jordan Smith", "Jörg Weber"];

/// Lays out each student's text as the rows of a list, or as files whose paths follow a pattern.
fn handed_in(work: &[(&str, String)], pattern: &str) -> Vec<Item> {
    let fill = |(number, (name, text)): (usize, &(&str, String))| {
        pattern
            .replace("NAME", name)
            .replace("ID", &(number + 11).to_string())
            .replace("TEXT", text)
    };
    let filled = work.iter().enumerate().map(fill);
    match pattern {
        "NAME\nTEXT" => filled.map(|text| Item::pasted("text", text.as_bytes())).collect(),
        "NAME,family@example.org,TEXT\n" | "NAME,ID@example.org,TEXT\n" => {
            vec![file("a.csv", &format!("Name,Email,Link\n{}", filled.collect::<String>()))]
        }
        _ => Item::tree(filled.zip(work).map(|(path, (_, text))| file(&path, text)).collect()),
    }
}

proptest! {
    #[test]
    fn every_student_has_a_row_and_a_link_that_another_has_signed_raises_a_doubt(
        names in subsequence(CLASS, 2..=CLASS.len()).prop_shuffle(),
        links in prop::collection::vec((prop::option::of(select(CLASS)), 0..3_usize), CLASS.len()),
        pattern in select(&[
            "NAME\nTEXT",
            "NAME,family@example.org,TEXT\n",
            "NAME,ID@example.org,TEXT\n",
            "all/NAME.txt",
            "all/NAME/a.txt",
            "all/NAME_ID_assignsubmission_file/a.txt",
            "all/ID-77 - NAME - Jan 4, 2027 900 AM/a.txt",
        ][..]),
    ) {
        let work: Vec<_> = names.iter().zip(&links).map(|(name, (signer, attempt))| (*name, link(signer.unwrap_or(name), *attempt))).collect();
        let found = rows(&handed_in(&work, pattern), Layout::Auto);
        prop_assert_eq!(found.len(), names.len(), "{:?}", found);
        for (name, (signer, attempt)) in names.iter().zip(&links) {
            let row = found.iter().find(|row| row.starts_with(name)).expect(name);
            prop_assert_eq!(row.contains(": pass"), *attempt > 0, "{}", row);
            prop_assert!(signer.is_none_or(|signer| signer == *name) || row.ends_with('?'), "{}", row);
        }
    }
}
