//! Compares the search for wanted answers with the naive explorer, on random small puzzles.

use ringside_model_checker::{Explorer, Faults, Limits, Plan, Progress, RunStep, Wanted};
use ringside_store::settings::{Order, ReadRepair};
use ringside_store::{NodeId, Quorum, Settings, Value};

use crate::naive::{Naive, shortest_win};

/// A linear congruential generator.
struct Draws(u64);

impl Draws {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) as usize % bound
    }

    fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())].clone()
    }
}

/// Returns two operations on three nodes, or three operations on two nodes.
fn random_puzzle(draws: &mut Draws) -> Plan {
    let n = draws.pick(&[2, 2, 3]);
    let mut size = || 1 + draws.below(n.into()) as u16;
    let quorum = Quorum::new(n, size(), size()).unwrap();
    let read_repair =
        draws.pick(&[ReadRepair::Off, ReadRepair::Asynchronous, ReadRepair::Blocking]);
    let mut settings = Settings { read_repair, ..Settings::default() };
    settings.versions.order = draws.pick(&[Order::Dotted, Order::LastWriteWins]);
    let none = Faults::default();
    let faults = draws.pick(&[
        none,
        Faults { wipes: 1, ..none },
        Faults { timeouts: 1, ..none },
        Faults { crashes: 1, ..none },
    ]);
    let mut operations = vec!["0a", draws.pick(&["0", "1", "1!"])];
    if n == 2 {
        operations.insert(1, draws.pick(&["1b", "1b!", "1", "0b"]));
    }
    let mut plan = crate::plan(quorum, &settings, &operations, faults);
    let values =
        |texts: &[&str]| Some(Wanted::Values(texts.iter().map(|text| Value::new(text)).collect()));
    for planned in &mut plan.operations {
        planned.wanted = if planned.value.is_some() {
            draws.pick(&[None, Some(Wanted::Success), Some(Wanted::Success), Some(Wanted::Failure)])
        } else {
            draws.pick(&[values(&[]), values(&["a"]), values(&["a"]), values(&["b", "a"])])
        };
    }
    if draws.below(5) == 0 {
        plan.cuts = (1..n)
            .flat_map(|node| [(NodeId(0), NodeId(node)), (NodeId(node), NodeId(0))])
            .collect();
        plan.classes = (0..n.into()).collect();
    }
    plan
}

fn solve(plan: &Plan, steps: &[RunStep]) -> Option<Vec<RunStep>> {
    let mut explorer = Explorer::after(plan.clone(), steps, Limits::default()).unwrap();
    loop {
        match explorer.advance(1_000) {
            Progress::Searching => {}
            Progress::Outcome(run) => return Some(run.steps),
            Progress::Exhausted => return None,
            Progress::Stopped(_) => panic!("the puzzle is too large"),
        }
    }
}

#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn random_puzzles_have_the_same_shortest_win_from_any_position_without_any_saving() {
    let mut counts = [0; 2];
    for seed in 0..300 {
        let mut draws = Draws(seed);
        let plan = random_puzzle(&mut draws);
        let mut position = Naive::new(&plan);
        let mut steps = Vec::new();
        for _ in 0..draws.pick(&[0, 0, 1, 2, 4]) {
            let moves = position.moves(&plan);
            if moves.is_empty() {
                break;
            }
            let step = draws.pick(&moves);
            position = position.after(&plan, step);
            steps.push(step);
        }
        if position.is_won(&plan) {
            continue;
        }
        let solution = solve(&plan, &steps);
        assert_eq!(solution.as_ref().map(Vec::len), shortest_win(&plan, &position), "seed {seed}");
        counts[usize::from(solution.is_some())] += 1;
        if let Some(solution) = solution {
            let end = solution.iter().fold(position, |state, step| state.after(&plan, *step));
            assert!(end.is_won(&plan), "seed {seed}");
        }
    }
    assert!(counts.iter().all(|count| *count >= 50), "impossible and possible: {counts:?}");
}
