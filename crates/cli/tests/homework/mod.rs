//! `ringside grade` on what learning platforms deliver. Each case runs with a lesson's link and with a puzzle's link.

mod classes;

use std::fs;
use std::io::Write as _;
use std::process::{Command, Output};
use std::sync::atomic::{AtomicUsize, Ordering};

use rawzip::extra_fields::ExtraFieldId;
use serde_json::{Value, json};

use super::{Scratch, in_repository, ringside};

const PAGE: &str = "<!DOCTYPE html><html><head><meta charset=\"UTF-8\"></head><body><p>Here:&nbsp;ESCAPED</p></body></html>";
const CANVAS_PAGE: &str = "<html>\n<head>\n<meta http-equiv=\"Refresh\" content=\"0; url=ESCAPED\">\n<title>Homework: Mia Stone</title>\n</head>\n<body>\nA URL was submitted.\n<a href=\"ESCAPED\">Go on</a>\n</body>\n</html>";

/// Grades files in which `LINK` stands for a passing link, `ESCAPED` for its form in HTML, and `OTHER` for a link
/// to another task. A name that ends in a slash is an empty folder, and the files below `class.zip/` are packed.
fn grade(files: &[(&str, &str)], arguments: &[&str]) -> [Output; 2] {
    static NEXT_FOLDER: AtomicUsize = AtomicUsize::new(0);
    let homework =
        fs::read_to_string(in_repository("tests/compatibility/homework.txt")).expect("links");
    let lesson_link =
        homework.lines().find_map(|line| line.strip_prefix("quorums\t")).expect("a link");
    let other_link =
        homework.lines().find_map(|line| line.strip_prefix("stale\t")).expect("a link");
    let puzzle_link = "#?lang=de&puzzle=solved~1~old-news.s0c.s1a~fc8a61c7";
    [("quorums", lesson_link), ("puzzles --levels old-news", puzzle_link)].map(
        |(assignment, fragment)| {
            let link = format!("https://ringside.example/{fragment}");
            let number = NEXT_FOLDER.fetch_add(1, Ordering::Relaxed);
            let folder = std::env::temp_dir()
                .join(format!("ringside-homework-{}-{number}", std::process::id()));
            fs::create_dir_all(&folder).expect("a temporary folder");
            let mut packed = Vec::new();
            for (name, text) in files {
                let path = folder.join(name);
                let text = text
                    .replace("LINK", &link)
                    .replace("ESCAPED", &link.replace('&', "&amp;"))
                    .replace("OTHER", other_link);
                if let Some(name) = name.strip_prefix("class.zip/") {
                    packed.push((name, text));
                } else if name.ends_with('/') {
                    fs::create_dir_all(path).expect("a temporary folder");
                } else {
                    fs::create_dir_all(path.parent().expect("a folder"))
                        .expect("a temporary folder");
                    fs::write(path, text).expect("a temporary file");
                }
            }
            if !packed.is_empty() {
                fs::write(folder.join("class.zip"), pack(&packed).expect("an archive"))
                    .expect("a temporary file");
            }
            let mut command = Command::new(env!("CARGO_BIN_EXE_ringside"));
            command.arg("grade").args(assignment.split(' ')).args(arguments).current_dir(&folder);
            let output = command.output().expect("the program starts");
            fs::remove_dir_all(folder).expect("the folder is there");
            output
        },
    )
}

/// Packs files as some programs do: with plain names, and the true names in the Unicode Path field.
fn pack(files: &[(&str, String)]) -> Result<Vec<u8>, rawzip::Error> {
    let mut archive = rawzip::ZipArchiveWriter::new(Vec::new());
    for (name, text) in files {
        if name.ends_with('/') {
            archive.new_dir(*name).create()?;
            continue;
        }
        let plain = name.replace(|letter: char| !letter.is_ascii(), "_");
        let field =
            [&[1], &rawzip::crc32(plain.as_bytes()).to_le_bytes()[..], name.as_bytes()].concat();
        let file = archive.new_file(plain.as_str()).extra_field(
            ExtraFieldId::INFO_ZIP_UNICODE_PATH,
            &field,
            rawzip::Header::default(),
        )?;
        let (mut entry, config) = file.start()?;
        let mut writer = config.wrap(&mut entry);
        writer.write_all(text.as_bytes())?;
        let (_, descriptor) = writer.finish()?;
        entry.finish(descriptor)?;
    }
    archive.finish()
}

fn graded(files: &[(&str, &str)], arguments: &[&str]) -> [Value; 2] {
    grade(files, arguments).map(|output| {
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
    })
}

#[track_caller]
fn assert_rows(files: &[(&str, &str)], arguments: &[&str], expected: &[&str]) {
    for rows in graded(files, &[arguments, &["--json"]].concat()) {
        let describe = |row: &Value| {
            ["name", "result"].map(|field| row[field].as_str().expect("text")).join(": ")
        };
        let found: Vec<String> = rows.as_array().expect("rows").iter().map(describe).collect();
        assert_eq!(found, expected, "{rows:#}");
    }
}

/// Checks the rows for the whole folder, and for its files as a shell lists them.
#[track_caller]
fn assert_download(files: &[(&str, &str)], expected: &[&str]) {
    assert_rows(files, &["."], expected);
    assert_rows(files, &files.iter().map(|(name, _)| *name).collect::<Vec<_>>(), expected);
}

#[test]
fn a_download_from_moodle_has_a_row_for_each_student() {
    let files = [
        ("all/Mia Stone_11_assignsubmission_file/shot.png", "\0\0\0\u{1}"),
        ("all/Mia Stone_11_assignsubmission_onlinetext/onlinetext.html", PAGE),
        ("all/Mia Stone_12_assignsubmission_file_/link.txt", "Hello,\nmy link: LINK\nMia"),
        ("all/Tom Reed_13_assignsubmission_onlinetext_onlinetext.html", "<p>Sorry</p><p>Tom</p>"),
    ];
    assert_download(
        &files,
        &["Mia Stone (11): pass", "Mia Stone (12): pass", "Tom Reed (13): refused"],
    );
}

#[test]
fn a_download_from_canvas_has_a_row_for_each_student() {
    let files = [
        ("leeann_13_507_first.txt", "LINK"),
        ("leeann_13_508_notes.txt", "See the other file"),
        ("reedtom_LATE_12_text.html", PAGE),
        ("stonemia_11_link.html", CANVAS_PAGE),
    ];
    assert_download(&files, &["leeann (13): pass", "reedtom (12): pass", "stonemia (11): pass"]);
    let attachments = [files[0], files[1], ("reedtom_12_509_first.txt", "LINK")];
    assert_download(&attachments, &["leeann (13): pass", "reedtom (12): pass"]);
}

#[test]
fn numbered_files_that_only_look_like_canvas_stay_apart() {
    let files = [
        ("hw_1_1001_mia.txt", "LINK"),
        ("hw_1_1002_tom.txt", ""),
        ("sheet_1_1003_zoe.txt", "LINK"),
    ];
    let rows = ["hw_1_1001_mia: pass", "hw_1_1002_tom: refused", "sheet_1_1003_zoe: pass"];
    assert_download(&files[..2], &rows[..2]);
    assert_download(&files, &rows);
}

#[test]
fn a_note_names_each_file_that_is_merged_by_its_canvas_name() {
    let names = ["hw_1_1001_mia.txt", "hw_1_1002_tom.txt", "lab_2_1003_zoe.txt"];
    for output in grade(&names.map(|name| (name, "LINK")), &["."]) {
        let notes = String::from_utf8_lossy(&output.stderr);
        assert!(notes.contains("tom.txt is read as another Canvas file of hw (1)"), "{notes}");
        assert_eq!(notes.matches("Canvas").count(), 1, "{notes}");
    }
}

#[test]
fn a_folder_with_several_links_is_read_like_the_folders_beside_it() {
    let rows = ["ann: pass", "mia: pass", "tom: pass"];
    let students = ["ann/link.txt", "mia/first.txt", "mia/second.txt", "tom/link.txt"];
    assert_rows(&students.map(|name| (name, "LINK")), &["."], &rows);
    let mixed = ["monday/ann.txt", "monday/mia.txt", "tom/link.txt"];
    assert_rows(&mixed.map(|name| (name, "LINK")), &["."], &rows);
    let groups = ["monday/ann.txt", "monday/mia.txt", "tuesday/tom.txt", "tuesday/zoe.txt"];
    assert_rows(&groups.map(|name| (name, "LINK")), &["."], &[&rows[..], &["zoe: pass"]].concat());
}

#[test]
fn a_list_with_a_header_keeps_its_students_if_only_one_has_a_link() {
    let page = "<table><tr><th>Name</th><th>Link</th></tr><tr><td>Mia</td><td>ESCAPED</td></tr><tr><td>Tom</td><td></td></tr></table>";
    for file in [
        ("class.html", page),
        ("hw_1_2026_class.html", page),
        ("class.txt", "Name,Link\nMia,LINK\nTom,"),
    ] {
        assert_download(&[file], &["Mia: pass", "Tom: refused"]);
    }
    assert_rows(&[("mia.txt", "Name: Mia\nLink: LINK\nThanks")], &["."], &["mia: pass"]);
}

#[test]
fn a_file_or_a_folder_names_its_student() {
    let files = [("ann.txt", ""), ("mia.txt", "Mia Stone\nLINK"), ("tom.html", PAGE)];
    assert_download(&files, &["ann: refused", "mia: pass", "tom: pass"]);
    let files = [
        (".DS_Store", "x"),
        ("a/mia/link.txt", "LINK"),
        ("a/mia/notes.txt", "Hi"),
        ("a/tom/link.txt", "LINK"),
    ];
    assert_rows(&files, &["."], &["mia: pass", "tom: pass"]);
    assert_rows(
        &files,
        &[files[1].0, files[3].0],
        &["a/mia/link.txt: pass", "a/tom/link.txt: pass"],
    );
}

#[test]
fn a_form_has_a_row_for_each_account() {
    let form = "Timestamp,Email Address,Paste your link\n10:00,mia@example.org,oops\n10:02,tom@example.org,\n10:05,Mia@example.org,LINK";
    assert_download(&[("form.csv", form)], &["mia@example.org: pass", "tom@example.org: refused"]);
    let form = "Zeitstempel,Nutzername,Name,Dein Link\n10:00,m1,Mia,LINK\n10:02,m2,Mia,LINK";
    assert_download(&[("form.csv", form)], &["Mia (m1): pass", "Mia (m2): pass"]);
}

#[test]
fn a_table_may_have_html() {
    let cells = "Mia,<p>ESCAPED</p>\n<b>Tom</b>,\"<p><a href=\"\"ESCAPED\"\">ESCAPED</a><br></p>\"";
    assert_download(&[("class.csv", cells)], &["Mia: pass", "<b>Tom</b>: pass"]);
    let page = "<table><tr><th>Name</th><th>Link</th></tr><tr><td>Zo&euml;</td><td><p>ESCAPED</p></td></tr><tr><td>Tom</td><td><a href='ESCAPED'>here</a></td></tr></table>";
    assert_download(&[("class.html", page)], &["Zoë: pass", "Tom: pass"]);
}

#[test]
fn gradescope_always_gets_a_result() {
    for (text, argument, status, output) in [
        ("Mia Stone\nLINK\nLINK", "answer.txt", "passed", ""),
        ("See https://example.org and LINK", ".", "passed", ""),
        ("", "answer.txt", "failed", "there is no link"),
        ("LINK", "link.txt", "failed", "link.txt: there is no such file"),
    ] {
        for results in graded(&[("answer.txt", text)], &[argument, "--gradescope"]) {
            assert_eq!(results["tests"][0]["status"], status, "{results}");
            assert!(results["tests"][0]["output"].to_string().contains(output), "{results}");
            let tests = results["tests"].as_array().expect("tests");
            assert_eq!(results["score"], if status == "passed" { tests.len() } else { 0 });
        }
    }
    let output = ringside(&["grade", "nothing", "#A", "--gradescope"]);
    let results: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!(output.status.code(), Some(2));
    assert!(results["tests"][0]["output"].to_string().contains("nothing"), "{results}");
}

#[test]
fn gradescope_gives_nothing_for_the_goals_that_a_failed_challenge_meets() {
    let lesson = ringside_teaching::lesson::built_in("quorums").expect("built in").expect("valid");
    let output =
        ringside(&["grade", "quorums", &lesson.attempt_link(&[]).expect("a link"), "--gradescope"]);
    let results: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert!(results["tests"].as_array().expect("tests").iter().any(|test| test["score"] == 1));
    assert_eq!(results["score"], 0);
}

#[test]
fn moodles_numbers_are_ids_unless_it_was_group_work() {
    let files = [("Red Pandas_14_assignsubmission_file/a.txt", "LINK")];
    for (options, column) in [(&[".", "--json"][..], "id"), (&[".", "--json", "--groups"], "group")]
    {
        for output in grade(&files, options) {
            let rows: Value = serde_json::from_slice(&output.stdout).expect("JSON");
            assert_eq!(rows[0][column], "14");
            assert_eq!(
                String::from_utf8_lossy(&output.stderr).contains("--groups"),
                column == "id"
            );
        }
    }
}

#[test]
fn labelled_links_are_a_list_unless_their_file_names_a_student() {
    let list = ("list.txt", "Mia Stone: LINK\nTom Reed: LINK");
    assert_rows(&[list], &[list.0], &["Mia Stone: pass", "Tom Reed: pass"]);
    let zoe = ("zoe.txt", "LINK");
    assert_download(&[list, zoe], &["Mia Stone: pass", "Tom Reed: pass", "zoe: pass"]);
    let own_file = ("eva.txt", "Quick Way: LINK\nSlow Way: LINK");
    assert_download(&[own_file, zoe], &["eva: pass", "zoe: pass"]);
    let names = ["Mia Stone", "Tom Reed", "Eva Lind", "Max Holt", "Ida Berg"];
    let lines = names.map(|name| format!("{name}: LINK")).join("\n");
    let rows = names.map(|name| format!("{name}: pass"));
    let rows: Vec<&str> = rows.iter().map(String::as_str).chain(["zoe: pass"]).collect();
    assert_download(&[("monday.txt", &lines), zoe], &rows);
}

#[test]
fn lists_without_a_header_stay_lists_among_other_files() {
    let rows = ["mia: pass", "tom: pass", "ann: pass", "zoe: pass"];
    for [first, second] in [
        ["monday.txt", "tuesday.txt"],
        ["monday/all.csv", "tuesday/all.csv"],
        ["hw_1_2026_monday.csv", "lab_2_2026_tuesday.csv"],
    ] {
        assert_download(&[(first, "mia,LINK\ntom,LINK"), (second, "ann,LINK\nzoe,LINK")], &rows);
        assert_download(
            &[(first, "Name,Link\nmia,LINK\ntom,LINK"), (second, "Name,Link\nann,LINK\nzoe,LINK")],
            &rows,
        );
    }
}

#[test]
fn a_list_without_a_header_gets_a_note_and_may_lack_links() {
    for name in ["monday.csv", "monday.txt", "monday"] {
        for separator in [',', ';', '\t'] {
            let list = format!("Mia Stone{separator}LINK\nTom Reed{separator}");
            let files = [(name, &*list), ("zoe.txt", "LINK")];
            assert_rows(&files, &["."], &["Mia Stone: pass", "Tom Reed: refused", "zoe: pass"]);
        }
    }
    for output in grade(&[("monday.csv", "Mia,LINK\nTom,")], &["."]) {
        let notes = String::from_utf8_lossy(&output.stderr);
        assert!(notes.contains("monday.csv has no header, and is read as a class list"), "{notes}");
    }
}

#[test]
fn a_table_stays_one_students_with_her_own_header_or_from_a_platform() {
    let runs = "Quick Way,OTHER\nSafe Way,LINK";
    let headed = format!("Run,Link\n{runs}");
    assert_download(&[("mia.csv", &headed), ("tom.txt", "LINK")], &["mia: pass", "tom: pass"]);
    for names in [
        ["mia_11_507_runs.csv", "tom_12_508_runs.csv"],
        ["mia_11_assignsubmission_file/runs.csv", "tom_12_assignsubmission_file/runs.csv"],
    ] {
        assert_download(&names.map(|name| (name, runs)), &["mia (11): pass", "tom (12): pass"]);
    }
}

#[test]
fn a_doubt_names_the_option_that_settles_it() {
    let files = [("monday.txt", "Mia: LINK\nTom: LINK")];
    for output in grade(&files, &[".", "--json"]) {
        assert!(String::from_utf8_lossy(&output.stderr).contains("--student-per"), "{output:?}");
        let rows: Value = serde_json::from_slice(&output.stdout).expect("JSON");
        assert!(rows[0]["doubt"].is_string(), "{rows}");
    }
    assert_rows(&files, &[".", "--student-per", "row"], &["Mia: pass", "Tom: pass"]);
}

#[test]
fn labels_are_not_students() {
    assert_download(&[("mia.txt", "First try: OTHER\nFinal answer: LINK")], &["mia: pass"]);
    let unknown = "Alpha: LINK\nBeta: OTHER";
    for other in [unknown, "LINK"] {
        assert_download(&[("mia.txt", unknown), ("tom.txt", other)], &["mia: pass", "tom: pass"]);
    }
}

#[test]
fn rows_without_an_account_stay_apart() {
    let table = "Name,Email,Link\nMia,-,LINK\nTom,-,\nAnn,anonymous,LINK\nZoe,anonymous,";
    assert_download(
        &[("class.csv", table)],
        &["Mia: pass", "Tom: refused", "Ann: pass", "Zoe: refused"],
    );
}

#[test]
fn of_two_passing_links_the_better_score_counts() {
    let lesson = ringside_teaching::lesson::built_in("merkle").expect("built in").expect("valid");
    let [frequent, rare] = ["3s", "12s"].map(|period| {
        let anti_entropy = json!({ "on": true, "period": period, "depth": 4 });
        let settings = json!({ "read_repair": "off", "anti_entropy": anti_entropy });
        let command = serde_json::from_value(json!({ "settings": settings })).expect("a command");
        lesson
            .attempt_link(&[(ringside_lab::Instant::from_us(18_000_000), command)])
            .expect("a run")
    });
    let table = format!("Ann,{rare}\nBen,{frequent}\nMia,{rare},{frequent}\nTom,{frequent} {rare}");
    let rows =
        super::json(&["grade", "merkle", Scratch::new("scores.csv", &table).name(), "--json"]);
    let is_best = [0, 1, 2, 3].map(|row| rows[row]["score"] == rows[0]["score"]);
    assert_eq!(is_best, [true, false, true, true], "{rows:#}");
}

#[test]
fn a_download_joins_its_worksheet_and_a_late_file() {
    for header in [
        "Identifier,Full name,Email address,Feedback comments",
        "Identifiant,Nom complet,Adresse de courriel,Feedback",
    ] {
        let sheet = format!(
            "{header}\nParticipant 11,Mia Stone,m@example.org,\nParticipant 12,Tom Reed,t@example.org,See LINK"
        );
        let files = [
            (
                "class.zip/Mia Stone_11_assignsubmission_file/a.html",
                "<a href='https://a.example/OTHER'>ESCAPED</a>",
            ),
            ("class.zip/Tom Reed_12_assignsubmission_file/draft.txt", "OTHER"),
            ("class.zip/Tom Reed_12_assignsubmission_file/final.pdf", "%PDF-"),
            ("class.zip/Tom Reed_12_assignfeedback_file/model.txt", "LINK"),
            ("sheet.csv", &sheet),
            ("eva.txt", "(LINK)"),
        ];
        for rows in graded(&files, &["class.zip", "sheet.csv", "eva.txt", "--json"]) {
            let fields =
                |row: &Value| json!(["id", "email", "points", "doubt"].map(|field| &row[field]));
            assert_eq!(
                rows.as_array().expect("rows").iter().map(fields).collect::<Value>(),
                json!([
                    ["11", "m@example.org", 1, null],
                    ["12", "t@example.org", null, null],
                    [null, null, 1, null]
                ])
            );
            assert!(rows[1]["reason"].to_string().contains("final.pdf"), "{rows}");
            assert_eq!(rows[2]["link"], rows[0]["link"]);
        }
    }
}

#[test]
fn an_answer_changes_neither_the_separator_nor_the_name() {
    let form = "Name,Link,Name the rule that you used\nMia,LINK,\"N=3;\nR=\"\"3\"\";\nW=1;\nthey overlap;\"\nTom,,A guess";
    assert_download(&[("form.csv", form)], &["Mia: pass", "Tom: refused"]);
}

#[test]
fn a_lesson_that_sets_a_puzzle_accepts_both_kinds_of_link() {
    let links =
        fs::read_to_string(in_repository("tests/compatibility/homework.txt")).expect("links");
    let puzzles = "#?puzzle=solved~1~old-news.s0c.s1a~fc8a61c7";
    let status = |homework, link| ringside(&["grade", homework, link]).status.code();
    for name in ["stale", "siblings"] {
        let run = links.lines().find_map(|line| line.strip_prefix(name)).expect("a link");
        assert_eq!(status(name, run.trim()), Some(0));
    }
    assert_eq!(
        ["stale", "siblings", "puzzles"].map(|name| status(name, puzzles)),
        [0, 1, 1].map(Some)
    );
}
