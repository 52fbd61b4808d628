//! `ringside lessons`, `lesson`, `grade`, `clock` and `quorum`.
//!
//! `RINGSIDE_BLESS=1 cargo test -p ringside-cli --test ringside guides` rewrites docs/teaching/ from the lessons.

use ringside_test_files::assert_current;

use super::{Scratch, in_repository, json, refused, ringside};

fn text(arguments: &[&str]) -> String {
    String::from_utf8(ringside(arguments).stdout).expect("text")
}

#[test]
fn the_guides_are_those_of_the_lessons() {
    let folder = in_repository("docs/teaching");
    let check = |name: &str, made: String| assert_current(folder.join(format!("{name}.md")), &made);
    let lessons = json(&["lessons", "--json"]);
    let mut rows = Vec::new();
    for lesson in lessons.as_array().expect("an array") {
        let [name, title] = ["name", "title"].map(|field| lesson[field].as_str().expect("a text"));
        rows.push(format!("| [{title}]({name}.md) | {} min |\n", lesson["minutes"]));
        check(name, text(&["lesson", "guide", name]));
    }
    let list = std::fs::read_to_string(folder.join("README.md")).expect("the list of guides");
    let (before, rest) = list.split_once("|---|---|\n").expect("a table");
    let (_, after) = rest.split_once("\n\n").expect("its end");
    check("README", format!("{before}|---|---|\n{}\n{after}", rows.concat()));
    let simplified = std::fs::read_to_string(folder.join("simplified.md")).expect("a page");
    let written = &simplified[simplified.find("\n## ").expect("a section after the table")..];
    check("simplified", text(&["lesson", "simplified"]) + written);
}

#[test]
fn the_answer_sheets_are_those_of_the_incidents() {
    let incidents = json(&["lesson", "list", "--incidents", "--json"]);
    let incidents = incidents.as_array().expect("an array");
    assert_eq!(incidents.len(), 7);
    for incident in incidents {
        let name = incident["name"].as_str().expect("a name");
        assert_current(
            in_repository(&format!("docs/teaching/{name}.md")),
            &text(&["lesson", "guide", name]),
        );
    }
}

#[test]
fn lessons_are_listed_with_their_length() {
    let lessons = json(&["lessons", "--json"]);
    let lessons = lessons.as_array().expect("an array");
    assert!(lessons.len() >= 14);
    for lesson in lessons {
        assert!(lesson["title"].is_string() && lesson["minutes"].as_u64() > Some(2), "{lesson}");
        assert!(lesson["questions"].as_u64() > Some(1), "{lesson}");
    }
}

#[test]
fn a_handout_has_its_key_on_a_page_of_its_own() {
    let handout = text(&["lesson", "handout", "stale"]);
    let (questions, key) = handout.split_once("class=\"key\"").expect("a key");
    assert!(
        questions.contains("Through which node") && !questions.contains("One answer is enough")
    );
    assert!(key.contains("<strong>C</strong> One answer is enough"));
    assert!(questions.contains("#?puzzle=old-news"));
}

#[test]
fn a_handout_for_students_has_the_same_questions_and_no_key() {
    let with_key = text(&["lesson", "handout", "stale"]);
    let (questions, _) = with_key.split_once("<section class=\"key\"").expect("a key");
    let without_key = text(&["lesson", "handout", "stale", "--no-key"]);
    assert_eq!(without_key.trim_end(), format!("{questions}</body></html>"));
}

#[test]
fn a_lesson_file_is_checked_and_its_errors_name_the_line() {
    let structure = include_str!("../../../teaching/lessons/durability.json");
    let texts = include_str!("../../../teaching/lessons/en/durability.json");
    let whole = structure.trim_end().trim_end_matches('}').trim_end().to_owned();
    let whole = format!("{whole},\n  \"text\": {texts}}}\n");
    let file = Scratch::new("lesson.json", &whole);
    assert!(
        text(&["lesson", "check", file.name()])
            .contains("The runs agree with the lesson's answers.")
    );
    let broken = Scratch::new("broken.json", &whole.replace("\"acked-gone\"", "\"acked\""));
    let error = refused(&["lesson", "check", broken.name()]);
    assert!(error.contains("line ") && error.contains("no built-in scenario acked"), "{error}");
    assert!(
        refused(&["lesson", "check", "no-such"])
            .contains("`ringside lessons` lists the built-in lessons")
    );
}

#[test]
fn links_are_graded_one_by_one_and_as_tables() {
    let link = text(&["run", "first-look", "--link"]);
    let other = ringside(&["grade", "stale", link.trim()]);
    assert_eq!(other.status.code(), Some(1));
    let other = String::from_utf8(other.stdout).expect("text");
    assert!(other.contains("refused") && other.contains("a different scenario"), "{other}");
    let file = Scratch::new("links.txt", &format!("Ada, {link}\n\n{link}"));
    let table = text(&["grade", "stale", file.name(), "--csv"]);
    let rows: Vec<&str> = table.lines().collect();
    assert_eq!(
        (rows.len(), rows[0]),
        (3, "name,result,reason,score,doubt,id,email,points,link,signed,group")
    );
    assert!(rows[1].starts_with("Ada,refused,") && rows[2].starts_with("2,refused,"), "{table}");
    let rows = ringside(&["grade", "stale", file.name(), "--json"]).stdout;
    let rows: serde_json::Value = serde_json::from_slice(&rows).expect("JSON");
    assert_eq!((&rows[0]["name"], &rows[0]["result"]), (&"Ada".into(), &"refused".into()));
    assert!(rows[1]["reason"].as_str().is_some_and(|reason| reason.contains("A first look")));
    let results = ringside(&["grade", "stale", link.trim(), "--gradescope"]).stdout;
    let results: serde_json::Value = serde_json::from_slice(&results).expect("JSON");
    assert_eq!(results["tests"][0]["status"], "failed");
}

#[test]
fn two_clocks_are_compared() {
    let compared = json(&["clock", "A:2,B:7", "A:1,B:8", "--json"]);
    assert_eq!(compared["relation"], "concurrent");
    assert_eq!(compared["merged"], serde_json::json!({ "A": 2, "B": 8 }));
    let relation = |one, other| json(&["clock", one, other, "--json"])["relation"].clone();
    assert_eq!(relation("A:1", "A:1,B:1"), "before");
    assert_eq!(relation("A:1,B:1", "A:1"), "after");
    assert_eq!(relation("A:1", "A:1"), "equal");
    assert!(refused(&["clock", "A:1", "A"]).contains("the second clock"));
    let link = text(&["clock", "A:2,B:1", "A:1,B:2", "--link"]);
    let run = json(&["run", link.trim(), "--until", "20s", "--json"]);
    assert_eq!(run["conflicts"]["reads"], 1, "the last read returns both versions");
}

#[test]
fn a_quorum_is_computed() {
    let facts = json(&["quorum", "--n", "10", "--r", "5", "--w", "5", "--json"]);
    assert_eq!((facts["overlap"].as_i64(), facts["reads_survive"].as_i64()), (Some(0), Some(5)));
    let p_miss = facts["p_miss"].as_f64().expect("a chance");
    assert!((p_miss - 1.0 / 252.0).abs() < 1e-12, "{p_miss}");
    let arguments = ["quorum", "--r", "1", "--w", "1", "--latency", "LNKD-DISK", "--json"];
    let p_stale = json(&arguments)["p_stale"].as_f64().expect("a chance");
    assert!((p_stale - 0.561).abs() < 0.01, "the paper's 43.9% of fresh reads: {p_stale}");
    assert!(refused(&["quorum", "--r", "4"]).contains("--r"));
}
