//! The puzzles, played by taps on the board.

use std::assert_matches;

use ringside_lab::model_checking::{Question, RunStep};
use ringside_teaching::course::CourseProgress;
use ringside_teaching::course::Unit;
use ringside_teaching::puzzle::Solution;
use ringside_teaching::puzzle::{Design, LEVELS, Level, PuzzleProgress, Task};
use ringside_viewer::Effect;
use ringside_viewer::drawing::scene::{Rect, Size};
use ringside_viewer::guide::StoryState;
use ringside_viewer::modes::example::ExampleMessage;
use ringside_viewer::modes::lesson::LessonMessage;
use ringside_viewer::modes::puzzle::picture::BoardLayout;
use ringside_viewer::modes::puzzle::{Action, PuzzleFrame, PuzzleMessage, Table, Tap};
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::storage::StorageKey;
use ringside_viewer::{Message, Shortcut};

use crate::harness::{Browser, Tab, assert_says};

fn open(address: &str) -> Tab {
    Browser::default().open(&format!("?puzzle={address}"))
}

fn with_table<T>(tab: &Tab, read: impl FnOnce(&Table) -> T) -> T {
    read(
        tab.model()
            .snapshot
            .puzzle
            .as_ref()
            .and_then(|frame| frame.table())
            .expect("a puzzle is open"),
    )
}

fn caption(tab: &Tab) -> String {
    with_table(tab, |table| format!("{} {}", table.caption.headline, table.caption.detail))
}

fn status(tab: &Tab) -> String {
    with_table(tab, |table| table.status.clone())
}

fn actions(table: &Table) -> impl Iterator<Item = &Action> {
    table.faults.iter().chain(&table.actions).chain(&table.claims)
}

/// Lists what the taps on the board and on the faults send, and whether each is lit.
fn taps(tab: &Tab) -> Vec<(Message, bool)> {
    with_table(tab, |table| {
        let board = &table.board;
        let requests =
            board.people.iter().flat_map(|(_, requests)| requests).map(|request| &request.tap);
        let nodes = board.nodes.iter().map(|node| &node.tap);
        let on_board =
            requests.chain(nodes).chain(board.messages.iter().map(|message| &message.tap));
        let faults =
            table.faults.iter().filter_map(|fault| Some((fault.message.clone()?, fault.is_lit)));
        let on_board =
            on_board.flatten().map(|Tap { message, is_lit }| (message.clone().into(), *is_lit));
        on_board.chain(faults).collect()
    })
}

#[track_caller]
pub(crate) fn click(tab: &mut Tab, label: &str) {
    let message = with_table(tab, |table| {
        actions(table).find(|action| action.label.contains(label))?.message.clone()
    });
    tab.send(message.unwrap_or_else(|| panic!("no button {label}")));
}

/// Taps whatever is lit, until nothing is. Returns whether anything was.
fn tap_lit(tab: &mut Tab) -> bool {
    let lit = |tab: &Tab| taps(tab).into_iter().find(|(_, is_lit)| *is_lit);
    let was_lit = lit(tab).is_some();
    while let Some((message, _)) = lit(tab) {
        tab.send(message);
    }
    was_lit
}

/// Takes hints and follows them, until the puzzle is solved.
pub(crate) fn follow_hints(tab: &mut Tab) {
    for _ in 0..40 {
        if with_table(tab, |table| table.is_solved) {
            return;
        }
        tab.send(PuzzleMessage::Hint);
        tap_lit(tab);
    }
    panic!("the hints lead nowhere: {}", caption(tab));
}

fn progress(tab: &Tab) -> PuzzleProgress {
    tab.browser
        .storage
        .get("ringside.puzzles")
        .map_or_default(|text| PuzzleProgress::decode(text).unwrap())
}

fn start(operation: usize, node: u16) -> PuzzleMessage {
    PuzzleMessage::Move(RunStep::Begin { operation, through: ringside_lab::NodeId(node) })
}

#[test]
fn all_levels_can_be_solved_one_after_the_other() {
    let mut tab = open("deliver-the-news");
    for level in &LEVELS {
        assert_eq!(tab.fragment(), format!("?puzzle={}", level.name));
        match &level.task {
            Task::Network { par: Some(par), .. } => {
                follow_hints(&mut tab);
                assert_says(status(&tab), &format!("Solved in {par} moves."));
            }
            Task::Network { par: None, .. } => {
                click(&mut tab, "It cannot be done");
                click(
                    &mut tab,
                    if level.number() == 5 { "reaches all replicas" } else { "remembers" },
                );
                assert_says(caption(&tab), "not for that reason");
                click(
                    &mut tab,
                    if level.number() == 5 { "shares a replica" } else { "before it answers" },
                );
                assert_says(status(&tab), "states were checked");
                assert!(with_table(&tab, |table| table.overlap.is_some() && table.scope.is_some()));
            }
            Task::Engineer(_) => {
                click(&mut tab, "Attack my design");
                assert_says(caption(&tab), "The network beats your design");
                let (r, w, is_switched_on) =
                    [(1, 3, false), (2, 2, true), (3, 3, false), (2, 2, true)][level.number() - 15];
                tab.send(PuzzleMessage::SetDesign(Design { r, w, is_switched_on }));
                click(&mut tab, "Attack my design");
                assert_says(status(&tab), "No attack succeeds.");
            }
        }
        let has_star = progress(&tab).score(level).expect(level.name).has_star;
        assert_eq!(has_star, level.number() == 1 || level.par().is_none(), "{}", level.name);
        // The course leads on to a lesson where one comes next.
        let way_on = Unit::after(level.name).map(|unit| format!("Next: {}", unit.title));
        click(&mut tab, way_on.as_deref().unwrap_or("Back to the course"));
        if let Some(next) = level
            .next()
            .filter(|next| Unit::after(level.name).is_none_or(|unit| unit.name != next.name))
        {
            tab.send(RunMessage::OpenPuzzle(next.name.to_owned()));
        }
        tab.wait_ms(1_000);
    }
    assert!(tab.model().guide.is_in_incident(), "the chapter after the last puzzle");
    tab.send(RunMessage::OpenPuzzle("all".to_owned()));
    tab.send(PuzzleMessage::CopySolutions);
    let link = tab.clipboard().unwrap().to_owned();
    assert_eq!(PuzzleProgress::from_link(&link), Ok(progress(&tab)));

    let mut other = Browser::default().open(link.split_once('#').unwrap().1);
    let frame = other.model().snapshot.puzzle.clone().unwrap();
    assert_matches!(&*frame, PuzzleFrame::Course(course) if course.is_from_link);
    assert_eq!(progress(&other), PuzzleProgress::default(), "a link changes nothing by itself");
    other.send(PuzzleMessage::KeepSolutions);
    assert_eq!(progress(&other), progress(&tab));
}

#[test]
fn the_first_level_lights_up_each_tap() {
    let mut tab = Tab::first_visit();
    tab.send(RunMessage::OpenPuzzle("deliver-the-news".to_owned()));
    assert!(tap_lit(&mut tab));
    assert_says(status(&tab), "★ Solved in 3 moves.");
    tab.back();
    assert!(tab.model().snapshot.puzzle.is_none());
}

#[test]
fn a_wrong_answer_a_wrong_claim_and_a_dead_end_are_told() {
    let mut tab = open("old-news");
    click(&mut tab, "It cannot be done");
    click(&mut tab, "reaches all replicas");
    assert_says(caption(&tab), "This puzzle can be solved.");
    tab.send(start(0, 0));
    tab.send(start(1, 0));
    assert_says(caption(&tab), "Ben’s read returns yellow. That is not the wanted answer.");
    click(&mut tab, "Hint");
    assert_says(caption(&tab), "No win is left from here. Undo 1 move.");
    tab.send(Shortcut::SendRequest(Verb::Put));
    tab.send(Message::Undo);
    click(&mut tab, "Next hint");
    assert_says(caption(&tab), "Hint: Ben needs only one answer");
    tab.send(start(1, 1));
    assert_says(status(&tab), "✓ Solved in 2 moves.");
    click(&mut tab, "Play again");
    tab.send(start(0, 0));
    tab.send(start(1, 1));
    assert!(progress(&tab).score(Level::find("old-news").unwrap()).unwrap().has_star);
}

#[test]
fn a_solution_opens_as_a_run_and_leads_to_its_lesson() {
    let mut tab = open("through-the-wall");
    follow_hints(&mut tab);
    click(&mut tab, "Open as a run");
    assert_says(tab.notice(), "You have left the puzzle.");
    tab.wait_until(|model| model.caption.to_string().contains("read 2 returns blue"));
    tab.send(Shortcut::RemoteKey { forward: true });
    tab.wait_until(|model| model.caption.to_string().contains("linearizable"));
    assert!(Question::BackwardRead.is_shown_by(tab.viewer.lab()));
    tab.send(Message::Undo);
    click(&mut tab, "Open its lesson");
    assert!(tab.model().snapshot.lesson.is_some() && tab.model().snapshot.puzzle.is_none());
}

#[test]
fn an_unavailable_design_is_shown_by_an_ordinary_run() {
    let mut tab = open("no-way-back");
    tab.send(PuzzleMessage::SetDesign(Design { r: 3, w: 3, is_switched_on: true }));
    click(&mut tab, "Attack my design");
    assert_says(
        caption(&tab),
        "fails with 1 node down. Only 2 replicas are left, but a request needs 3.",
    );
    click(&mut tab, "Open as a run");
    let editor = tab.model().snapshot.example.clone().unwrap();
    assert!(!editor.answers.is_empty() && editor.answers.iter().all(|answer| answer.is_warning));
}

#[test]
fn show_me_plays_on_the_board_and_leaves_the_run_as_it_was() {
    let mut tab = Tab::quiet();
    tab.set_quorum(3, 1, 2);
    let before = tab.moment();
    tab.send(PuzzleMessage::ShowMe(Question::StaleRead));
    tab.wait_ms(10_000);
    assert_says(caption(&tab), "It can happen in 4 moves.");
    assert_eq!(status(&tab), "Move 4 of 4");
    click(&mut tab, "Try it yourself");
    follow_hints(&mut tab);
    assert_says(status(&tab), "Solved in 4 moves.");
    tab.send(PuzzleMessage::Close);
    assert!(tab.model().snapshot.puzzle.is_none());
    assert_eq!(tab.moment(), before);
}

#[test]
fn a_teacher_types_a_puzzle_and_a_student_plays_its_link() {
    let text = "puzzle Far away\nnodes Oslo Rome Lima\nR=1 W=1\nx = old\nMia writes x = new -> ok\nTom reads x -> old";
    let mut tab = Tab::first_visit();
    tab.send(ExampleMessage::Open);
    tab.send(ExampleMessage::Edit(text.replace("R=1", "R=3"), 1));
    tab.wait_until(|model| model.caption.to_string().starts_with("It cannot be done. All"));
    tab.send(ExampleMessage::Edit(text.to_owned(), 1));
    tab.wait_until(|model| model.caption.to_string().starts_with("It can be done in 2 moves."));
    tab.send(ExampleMessage::CopyPuzzleLink);
    let fragment = tab.clipboard().unwrap().split_once('#').unwrap().1.to_owned();
    tab.send(RunMessage::OpenPuzzle("own".to_owned()));
    assert_says(caption(&tab), "Mia’s write succeeds. Tom’s read returns old.");
    tab.back();
    assert_eq!(&*tab.model().snapshot.example.as_ref().unwrap().text, text);

    let mut student = Browser::default().open(&fragment);
    click(&mut student, "It cannot be done");
    assert_says(caption(&student), "This puzzle can be solved.");
    student.send(start(0, 1));
    assert_says(caption(&student), "Rome");
    student.send(start(1, 0));
    assert_says(status(&student), "No solution is shorter.");
}

#[test]
fn a_bad_address_opens_the_list_with_a_notice() {
    for (address, notice) in
        [("old-new", "no puzzle “old-new"), ("own", "no puzzle"), ("solved~1~old", "damaged")]
    {
        let tab = open(address);
        assert!(tab.model().snapshot.puzzle.as_ref().unwrap().table().is_none());
        assert_says(tab.notice(), notice);
    }
}

#[test]
fn a_long_search_shows_its_progress_and_a_move_ends_it() {
    let browser = Browser::default();
    browser.work_ms.set(10.0);
    let mut tab = browser.open("?puzzle=amnesia");
    tab.send(PuzzleMessage::Hint);
    tab.send(PuzzleMessage::Hint);
    assert_says(status(&tab), "Searching");
    tab.send(start(0, 0));
    tab.wait_ms(1_000);
    assert_eq!(status(&tab), "1 move");
    assert!(taps(&tab).iter().all(|(_, is_lit)| !is_lit));
}

#[test]
fn an_unsolved_puzzle_keeps_its_moves_after_a_reload() {
    let mut tab = open("old-news");
    tab.send(start(0, 0));
    tab.reload();
    assert_eq!(status(&tab), "1 move");
}

#[test]
fn the_moves_of_a_solution_can_be_watched_without_becoming_the_watchers() {
    let mut student = open("old-news");
    follow_hints(&mut student);
    student.send(PuzzleMessage::CopySolutions);
    let link = student.clipboard().unwrap().split_once('#').unwrap().1.to_owned();
    let mut teacher = Browser::default().open(&link);
    student.send(RunMessage::OpenPuzzle("all".to_owned()));
    for tab in [&mut student, &mut teacher] {
        tab.send(PuzzleMessage::WatchSolution("old-news"));
        tab.wait_until(|model| model.guide.story().is_some_and(StoryState::is_at_end));
        assert_eq!(tab.model().title, "Old news");
    }
    assert!(!teacher.browser.storage.contains_key(StorageKey::Puzzles.name()));
}

#[test]
fn solutions_of_two_tabs_are_merged() {
    let mut first = open("deliver-the-news");
    tap_lit(&mut first);
    let mut second = open("old-news");
    second.send(Message::Stored(StorageKey::Puzzles, progress(&first).encode()));
    follow_hints(&mut second);
    assert_says(progress(&second).describe(&LEVELS.each_ref()), "2 of 18 solved");
}

/// Checks that the targets are large enough, lie within the width and never overlap, on a phone and on a laptop.
fn check_layout(tab: &Tab) {
    for size in [Size { width: 376.0, height: 300.0 }, Size { width: 620.0, height: 380.0 }] {
        with_table(tab, |table| {
            let layout = BoardLayout::new(&table.board, size);
            let messages = table.board.messages.iter().zip(&layout.messages);
            let waiting = messages.filter(|(message, _)| message.sent.ended_in.is_none());
            let areas: Vec<Rect> =
                waiting.map(|(_, area)| *area).chain(layout.nodes.clone()).collect();
            for (index, area) in areas.iter().enumerate() {
                assert!(area.width.min(area.height) >= 44.0);
                assert!(area.is_within(Size { height: layout.height, ..size }), "{area:?}");
                assert!(
                    !areas[..index].iter().any(|other| other.overlaps(*area)),
                    "{}",
                    table.title
                );
            }
        });
    }
}

fn tap_at_random(tab: &mut Tab, random: &mut u64, tap_count: usize) {
    for _ in 0..tap_count {
        *random = *random * 48_271 % 2_147_483_647;
        let taps = taps(tab);
        match taps.get(*random as usize % (taps.len() + 1)) {
            Some((message, _)) => tab.send(message.clone()),
            None => tab.send(Message::Undo),
        }
        check_layout(tab);
        let descriptions: Vec<String> = with_table(tab, |table| {
            let waiting = table.board.messages.iter().filter(|message| message.tap.is_some());
            waiting.map(|message| message.description.clone()).collect()
        });
        assert!(
            descriptions
                .iter()
                .enumerate()
                .all(|(index, own)| !descriptions[..index].contains(own)),
            "{descriptions:?}"
        );
        assert!(!tab.scene().description.is_empty());
    }
}

#[test]
fn a_random_player_wins_by_doing_what_the_hints_say() {
    let mut random = 7;
    for level in LEVELS.iter().filter(|level| level.par().is_some()) {
        for tap_count in [3, 8, 20] {
            let mut tab = open(level.name);
            tap_at_random(&mut tab, &mut random, tap_count);
            tab.send(PuzzleMessage::Hint);
            tab.send(PuzzleMessage::Hint);
            if let Some((_, advice)) = caption(&tab).split_once("No win is left from here. Undo ") {
                for _ in 0..advice.split(' ').next().unwrap().parse().unwrap() {
                    tab.send(Message::Undo);
                }
            }
            follow_hints(&mut tab);
        }
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_largest_puzzles_have_room_for_all_their_messages() {
    let mut random = 11;
    for node_count in 1..=12 {
        let reads: Vec<String> =
            (0..7).map(|person| format!("meanwhile P{person} reads x -> other")).collect();
        let text = format!(
            "puzzle T\nnodes {node_count}\nN={}\nAnn writes x = a\n{}",
            node_count.min(5),
            reads.join("\n")
        );
        let mut tab = Tab::first_visit();
        tab.browser.work_ms.set(30.0);
        tab.drop_file("large.txt", &text);
        tab.send(RunMessage::OpenPuzzle("own".to_owned()));
        for operation in 0..8 {
            tab.send(start(operation, 0));
        }
        tap_at_random(&mut tab, &mut random, 15);
    }
}

#[test]
fn every_puzzle_keeps_its_moves_and_hints_while_the_student_does_something_else() {
    let mut tab = open("amnesia");
    tab.send(PuzzleMessage::Hint);
    tab.send(start(0, 0));
    tab.enter("?puzzle=old-news");
    tab.send(start(0, 0));
    tab.send(LessonMessage::Open("stale".to_owned()));
    crate::lessons::go_to_question(&mut tab);
    tab.reload();
    tab.enter("?puzzle=amnesia");
    assert_eq!(status(&tab), "1 move");
    let attempts = CourseProgress::decode(&tab.browser.storage["ringside.course"]).attempts;
    assert_eq!(attempts.len(), 2);
    assert!(Solution(attempts["amnesia"].clone()).has_hint());
    assert!(!tab.effects.contains(&Effect::PersistStorage));
    follow_hints(&mut tab);
    assert!(tab.effects.contains(&Effect::PersistStorage));
}

#[test]
fn the_moves_that_an_earlier_release_has_stored_go_on() {
    let mut browser = Browser::default();
    browser
        .storage
        .insert("ringside.course", r#"{"last_unit":"old-news","moves":"s0c"}"#.to_owned());
    assert_eq!(status(&browser.open("?puzzle=old-news")), "1 move");
}
