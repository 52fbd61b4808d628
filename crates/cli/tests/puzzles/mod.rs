//! `ringside run` and `ringside grade` with puzzles.

use ringside_teaching::puzzle::{Design, Level, PuzzleProgress, Solution};

use super::{Scratch, json, refused, ringside};

const WALL: &str = "puzzle Wall\nR=2 W=2\nx = a\nAnn writes x = b -> ok\nBen reads x -> a\n";

#[test]
fn a_puzzle_and_its_link_have_the_same_verdict() {
    let wall = Scratch::new("wall.txt", WALL);
    let verdict = json(&["run", wall.name(), "--json"]);
    assert_eq!(verdict["puzzle"]["possible"], false);
    assert!(verdict["puzzle"]["moves"].is_null() && verdict["puzzle"]["scope"].is_object());
    let link = String::from_utf8(ringside(&["run", wall.name(), "--link"]).stdout).unwrap();
    assert!(link.trim().ends_with("?puzzle=own"), "{link}");
    assert_eq!(json(&["run", link.trim(), "--json"]), verdict);

    let gap = Scratch::new("gap.txt", &WALL.replace("W=2", "W=1"));
    let verdict = &json(&["run", gap.name(), "--json"])["puzzle"];
    assert_eq!(verdict["moves"], 4);
    assert_eq!(verdict["solution"].as_array().unwrap().len(), 4);
}

#[test]
fn what_does_not_apply_to_a_puzzle_is_refused() {
    let wall = Scratch::new("options.txt", WALL);
    assert!(refused(&["run", wall.name(), "-r", "1"]).contains("does not apply to a puzzle"));
    assert!(refused(&["invariants", wall.name()]).contains("this is a puzzle"));
    let broken = Scratch::new("broken.txt", &WALL.replace("reads x", "reads x, R=1"));
    assert!(refused(&["run", broken.name()]).contains("broken.txt: line 5"));
    assert!(refused(&["grade", "puzzles", "#?puzzle=all", "--levels", "9-1"]).contains("--levels"));
    assert!(refused(&["grade", "stale", "#A", "--levels", "1"]).contains("--levels"));
}

#[test]
fn a_class_list_is_graded_for_the_chosen_levels() {
    let mut progress = PuzzleProgress::default();
    progress.record(Level::find("the-wall").unwrap(), Solution::of_claim(1));
    let link = |progress: &PuzzleProgress| {
        format!("https://example.org/#?puzzle=solved~{}", progress.encode())
    };
    let one_level = link(&progress);
    let design = Solution::of_design(Design { r: 1, w: 3, is_switched_on: false });
    progress.record(Level::find("quick-reads").unwrap(), design.with_hint(true));
    let both = link(&progress);
    let (start, end) = both.split_at(50);
    let class = format!(
        "Name,Link\nAnn,{start}\n{end}\nBen,{one_level}\nCy,{start}\nDee,https://example.org/\n"
    );
    let class = Scratch::new("puzzle-class.csv", &class);
    let output =
        ringside(&["grade", "puzzles", class.name(), "--levels", "5,quick-reads", "--csv"]);
    assert_eq!(output.status.code(), Some(1));
    assert_eq!(
        String::from_utf8(output.stdout).unwrap().lines().skip(1).collect::<Vec<_>>(),
        [
            format!("Ann,pass,,\"2 of 2 solved, 1 with a star\",,,,2,{both},,"),
            format!("Ben,fail,not solved: 15,\"1 of 2 solved, 1 with a star\",,,,1,{one_level},,"),
            format!(
                "Cy,refused,the link with the solutions is incomplete or damaged,,,,,,{start},,"
            ),
            "Dee,refused,this is not a link with solutions of puzzles,,,,,,https://example.org/,,"
                .to_owned(),
        ]
    );
}
