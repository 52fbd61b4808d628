//! Puzzles: their format, the built-in levels, hints and solutions.

use std::assert_matches;

use ringside_lab::Lab;
use ringside_lab::answers::{answers_of, holdings_of};
use ringside_lab::model_checking::{Limits, Replay, RunStep, Solvability, Solver, Standing};
use ringside_store::NodeId;
use ringside_teaching::example::{Script, Suggestion, TypedPuzzle};
use ringside_teaching::lesson::LESSONS;
use ringside_teaching::puzzle::{
    Attack, Design, Hint, HintSearch, LEVELS, Level, ProgressError, PuzzleProgress,
    RequirementStatus, Solution, Task,
};

fn start(text: &str) -> Replay {
    Replay::new(&TypedPuzzle::parse(text).unwrap_or_else(|error| panic!("{text}\n{error}")).puzzle)
}

fn solve(position: &Replay) -> Option<Replay> {
    match Solver::new(position.clone(), Limits::default()).finish() {
        Solvability::Possible(won) => Some(*won),
        Solvability::Impossible(_) => None,
        Solvability::Undecided(reason) => panic!("after {:?}: {reason}", position.steps),
    }
}

fn par(lines: &str) -> Option<usize> {
    solve(&start(&format!("puzzle T\n{}", lines.replace("; ", "\n")))).map(|won| won.moves().len())
}

fn hint(position: &Replay) -> Hint {
    let mut search = HintSearch::new(position);
    std::iter::repeat_with(|| search.advance(10_000)).flatten().next().unwrap()
}

fn level(name: &str) -> &'static Level {
    Level::find(name).unwrap()
}

#[test]
fn each_level_has_its_stored_par_and_its_sentences() {
    for level in &LEVELS {
        assert!(LESSONS.contains(&level.lesson), "{}", level.name);
        let Some(typed) = level.puzzle() else { continue };
        let won = solve(&Replay::new(&typed.puzzle));
        assert_eq!(won.as_ref().map(|won| won.moves().len()), level.par(), "{}", level.name);
        assert_eq!(typed.title, level.title.text());
        assert_eq!(typed.warnings, []);
        let texts = &typed.texts;
        assert!(texts.goal.is_some() && texts.hint.is_some() && texts.idea.is_some());
        // All levels offer reasons, or the reasons would give the impossible levels away.
        let right_count = texts.reasons.iter().filter(|reason| reason.is_right).count();
        assert_eq!((texts.reasons.len(), right_count), (3, usize::from(won.is_none())));
        if let Some(won) = won {
            let holdings = holdings_of(&won.lab, "x");
            let run = won.into_run(typed.title, None, true).unwrap();
            let scenario = run.scenario_ending_in("The end.".to_owned(), "A rule.").unwrap();
            let mut lab = Lab::open(scenario).unwrap();
            lab.advance_to(run.at);
            assert_eq!(holdings_of(&lab, "x"), holdings, "{}", level.name);
        }
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn exactly_the_stored_designs_withstand_the_attack() {
    for level in &LEVELS {
        let Task::Engineer(brief) = &level.task else { continue };
        let mut winners = Vec::new();
        for design in brief.designs() {
            let mut attack = Attack::new(&brief.setup(design), brief.requirements);
            // A design that is unavailable has lost, so the long searches with large quorums can be left out.
            let is_unavailable = attack
                .findings()
                .iter()
                .any(|(_, finding)| matches!(finding, RequirementStatus::Unavailable(_)));
            while !is_unavailable && !attack.advance(10_000) {}
            assert!(
                !attack
                    .findings()
                    .iter()
                    .any(|(_, finding)| matches!(finding, RequirementStatus::Undecided(_)))
            );
            let mut progress = PuzzleProgress::default();
            progress.record(level, Solution::of_design(design));
            let wins = attack.first_open().is_none();
            assert_eq!(wins, progress.score(level).is_some(), "{} {design:?}", level.name);
            winners.extend(wins.then_some(design));
        }
        assert!(!winners.is_empty() && !winners.contains(&brief.first_design), "{}", level.name);
    }
}

#[test]
fn an_ordinary_run_shows_that_a_large_quorum_fails_during_an_outage() {
    let Task::Engineer(brief) = &level("five-nodes").task else { panic!() };
    let text = brief.outage_example(Design { r: 4, w: 3, is_switched_on: false }, 2);
    let scenario = Script::parse(&text).unwrap().compile("").unwrap().scenario;
    let answers = answers_of(scenario).unwrap();
    assert_eq!(answers[0].summary, "ok");
    assert!(answers[1].summary.contains("fail"), "{}", answers[1].summary);
}

#[test]
fn wanted_answers_waiting_and_coordinators_mean_what_the_manual_says() {
    for (lines, moves) in [
        ("R=1 W=1; Ann writes x = a -> ok; Ben reads x -> nothing", Some(2)),
        ("R=1 W=1; x = a; Ann deletes x -> ok; Ben reads x via A → nothing", Some(2)),
        ("R=1 W=1; Ann writes x = ok -> ok; Ben reads x -> \"ok\"", Some(2)),
        ("R=1 W=1; Ann writes x = -> -> ok; Ben reads x -> \"->\"  # a comment", Some(2)),
        ("R=1 W=1; x = a; Ann writes x = b via A -> ok; Ben reads x via A -> a", None),
        ("R=1 W=1; x = a; Ann writes x = b via A -> ok; meanwhile Ben reads x via A -> a", Some(2)),
        ("R=2 W=2; Ann writes x = a -> fails", None),
        ("R=2 W=2; allow 1 timeout; Ann writes x = a -> fails", Some(2)),
        (
            "R=1 W=1; x = a; partition A Ann | B C Ben; Ann writes x = b -> ok; Ben reads x -> b",
            None,
        ),
        ("R=1 W=1; x = a; partition A | B C; Ann writes x = b -> ok; Ben reads x -> b", Some(2)),
        ("R=3 W=1; allow 1 crash; x = a; Ann writes x = b -> ok; Ben reads x -> a", None),
        ("R=1 W=1; allow = a; Ann reads allow -> a", Some(1)),
        ("nodes 4; R=1 W=1; x on A B C; x = a; Ann reads x via D -> a", Some(3)),
    ] {
        assert_eq!(par(lines), moves, "{lines}");
    }
}

#[test]
fn a_text_that_was_valid_before_is_no_puzzle() {
    for text in [
        "puzzle reads x",
        "puzzle = 5",
        "puzzle on A B C",
        "puzzle: W(x)a\nP2: R(x)a",
        "R=1\npuzzle T",
    ] {
        assert!(!TypedPuzzle::is_puzzle(text), "{text}");
    }
    for text in ["puzzle T", "\u{feff}# par 2\r\n\r\n- Puzzle: Ann's \"news", "puzzle"] {
        assert!(TypedPuzzle::is_puzzle(text), "{text}");
    }
}

#[test]
fn what_a_puzzle_does_not_support_is_refused_at_its_line() {
    let nine_reads = ["Ann reads x -> ok"; 9].join("; ");
    for (lines, line, reason) in [
        ("Ann reads x", 1, "needs a request with a wanted answer"),
        ("x = a; Ann reads y -> a", 3, "one key"),
        ("x = a; Ann reads x->a", 3, "a space on each side"),
        ("Ann reads x, lost to A -> ok", 2, "the only clause"),
        ("Ann reads x, R=1 -> ok", 2, "the only clause"),
        ("Ann reads x ?", 2, "states the answer"),
        ("x is a counter; Ann reads x -> 0", 2, "no counter or set"),
        ("N=6; Ann reads x -> ok", 2, "up to 5 replicas"),
        ("nodes 13; Ann reads x -> ok", 2, "up to 12 nodes"),
        (&nine_reads, 10, "up to 8 requests"),
        ("crash A; Ann reads x -> ok", 2, "the player causes the faults"),
        ("Ann reads x -> ok; heal", 3, "only requests"),
        ("Ann reads x -> ok; partition A | B C", 3, "one partition"),
        ("Ann reads x -> ok; x = a", 3, "part of the setup"),
        ("Ann writes x = a -> a", 2, "Only a read returns values"),
        ("x = a -> ok; Ann reads x -> a", 2, "Only a request"),
        ("Ann reads x ->", 2, "After the arrow"),
        ("Ann reads x -> a b", 2, "After the arrow"),
        ("allow 1 loss; Ann reads x -> ok", 2, "crashes, timeouts and wipes"),
        ("allow 10 crashes; Ann reads x -> ok", 2, "from 0 to 9"),
        ("goal: A; goal: B; Ann reads x -> ok", 3, "already set"),
        ("partition A Ann | B C; Ann reads x via B -> ok", 3, "separates this node"),
        ("with sloppy quorum; allow 1 timeout; partition A | B C; Ann reads x -> ok", 3, "timeout"),
    ] {
        let error =
            TypedPuzzle::parse(&format!("puzzle T\n{}", lines.replace("; ", "\n"))).unwrap_err();
        assert!(error.line == line && error.reason.contains(reason), "{lines}: {error}");
    }
}

#[test]
fn a_correction_keeps_the_wanted_answer_and_a_misspelt_value_gets_a_warning() {
    let error = TypedPuzzle::parse("puzzle T\nx = blue\nBen raeds x -> blue").unwrap_err();
    assert_eq!(error.suggestion, Suggestion::Correction("Ben reads x -> blue".to_owned()));
    let warnings = TypedPuzzle::parse("puzzle T\nx = blue\nBen reads x -> bleu").unwrap().warnings;
    assert_matches!(&warnings[..], [warning] if warning.line == 3, "{warnings:?}");
}

/// The search from the start treats symmetric nodes as one, and a search after a move does not.
#[test]
fn symmetry_hides_no_shorter_win() {
    for lines in [
        "R=2 W=1; x = a; Ann writes x = b via B -> ok; Ben reads x -> a",
        "nodes 4; R=1 W=2; x = a; Ann writes x = b -> ok; Ben reads x -> a",
        "R=1 W=1; with lww; clock C -1min; x = a; Ann writes x = b -> ok; Ben writes x = c -> ok; Ben reads x -> b",
        "R=2 W=2; x = a; partition A | B C; Ann writes x = b -> ok; Ben reads x -> b",
    ] {
        let start = start(&format!("puzzle T\n{}", lines.replace("; ", "\n")));
        let after_first_moves = start.allowed_moves().into_iter().filter_map(|step| {
            Some(solve(&Replay::of_moves(start.puzzle(), &[step]).unwrap())?.moves().len())
        });
        assert_eq!(after_first_moves.min(), par(lines), "{lines}");
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn a_random_player_gets_only_true_hints() {
    let mut random = 1_u64;
    let mut counts = [0; 3];
    for level in &LEVELS {
        let Some(typed) = level.puzzle() else { continue };
        for _ in 0..8 {
            let mut positions = vec![Replay::new(&typed.puzzle)];
            loop {
                random = random * 48_271 % 2_147_483_647;
                let mut position = positions.last().unwrap().clone();
                let moves = position.allowed_moves();
                if moves.is_empty() || (positions.len() > 2 && random.is_multiple_of(7)) {
                    break;
                }
                assert!(position.play(moves[random as usize / 7 % moves.len()]));
                positions.push(position);
            }
            let position = positions.last().unwrap();
            match hint(position) {
                Hint::Win(moves) => {
                    assert!(moves.starts_with(position.moves()));
                    assert_eq!(
                        Replay::of_moves(&typed.puzzle, &moves).unwrap().standing(),
                        Standing::Won
                    );
                    counts[0] += 1;
                }
                Hint::Undo(count) => {
                    // All these positions have been played, so none of them may hide a win.
                    let (earlier, lost) = positions.split_at(positions.len() - count);
                    assert!(solve(earlier.last().unwrap()).is_some());
                    assert!(lost.iter().all(|position| solve(position).is_none()));
                    assert!(!wins_by_chance(&lost[0], &mut random), "{:?}", lost[0].steps);
                    counts[1] += 1;
                }
                Hint::Impossible => {
                    assert_eq!(level.par(), None);
                    counts[2] += 1;
                }
                Hint::Undecided(reason) => {
                    panic!("{} after {:?}: {reason}", level.name, position.steps)
                }
            }
        }
    }
    assert!(counts.iter().all(|count| *count >= 10), "{counts:?}");
}

/// Plays random games in the simulator, which shares no search with the model checker.
fn wins_by_chance(start: &Replay, random: &mut u64) -> bool {
    (0..30).any(|_| {
        let mut position = start.clone();
        while position.standing() == Standing::Open && !position.allowed_moves().is_empty() {
            *random = *random * 48_271 % 2_147_483_647;
            let moves = position.allowed_moves();
            position.play(moves[*random as usize % moves.len()]);
        }
        position.standing() == Standing::Won
    })
}

#[test]
fn only_solutions_that_win_are_kept() {
    let old_news = level("old-news");
    let puzzle = old_news.puzzle().unwrap().puzzle;
    let begin = |operation, node| RunStep::Begin { operation, through: NodeId(node) };
    let solution =
        |moves: &[RunStep]| Solution::of_moves(&Replay::of_moves(&puzzle, moves).unwrap());
    let mut progress = PuzzleProgress::default();
    progress.record(old_news, solution(&[begin(0, 0), begin(1, 0)]));
    progress.record(old_news, solution(&[begin(0, 0)]));
    progress.record(old_news, Solution::of_claim(0));
    progress.record(level("the-wall"), Solution::of_claim(0));
    assert_eq!(progress, PuzzleProgress::default());

    let shortest = solution(&[begin(0, 0), begin(1, 1)]);
    progress.record(old_news, shortest.clone().with_hint(true));
    assert!(!progress.score(old_news).unwrap().has_star);
    progress.record(old_news, shortest.clone());
    progress.record(old_news, shortest.with_hint(true));
    assert!(progress.score(old_news).unwrap().has_star);
    progress.record(level("the-wall"), Solution::of_claim(1));

    let encoded = progress.encode();
    assert!(encoded.starts_with("1~old-news.s0a.s1b~the-wall.x1~"), "{encoded}");
    let link = format!("<https://example.org/#?puzzle=solved~{encoded}&lang=de>.");
    assert_eq!(PuzzleProgress::from_link(&link.replace('~', "%7E")), Ok(progress));
    for length in 0..encoded.len() {
        assert_eq!(PuzzleProgress::decode(&encoded[..length]), Err(ProgressError::Damaged));
    }
}

#[test]
fn a_link_with_a_valid_checksum_is_replayed_and_not_believed() {
    let body =
        "1~old-news.s0a.s1a~ask-two.x1~the-wall.s0a~five-nodes.d220~back-in-time.m99~later.t";
    let checksum = u32::from_le_bytes(ringside_lab::checksum(body.as_bytes()));
    assert_eq!(
        PuzzleProgress::decode(&format!("{body}~{checksum:08x}")),
        Ok(PuzzleProgress::default())
    );
}
