//! Sequential consistency and causal memory, against brute force that follows their definitions.

use std::assert_matches;

use proptest::prelude::*;
use ringside_checker::ordering::{Model, OrderingVerdict, check};
use ringside_checker::register::SearchLimits;
use ringside_checker::{Call, History};

/// An operation. All keys begin with the value 0.
#[derive(Clone, Copy, Debug)]
struct Step {
    process: u64,
    key: u8,
    value: u8,
    is_write: bool,
}

/// Whether the step with the first index must come before that with the second.
type Order = Vec<Vec<bool>>;

/// Histories in which every read returns 0 or a written value. With `is_unique`, no value is written twice.
fn histories(is_unique: bool) -> impl Strategy<Value = Vec<Step>> {
    prop::collection::vec((0..3_u64, 0..2_u8, any::<u8>(), any::<bool>()), 0..10).prop_map(
        move |drawn| {
            let written =
                |(index, (process, key, choice, is_write)): (usize, &(u64, u8, u8, bool))| {
                    let value = if is_unique { index as u8 + 1 } else { choice % 3 };
                    Step { process: *process, key: *key, value, is_write: *is_write }
                };
            let mut steps: Vec<Step> = drawn.iter().enumerate().map(written).collect();
            for (index, (_, key, choice, _)) in
                drawn.iter().enumerate().filter(|(_, drawn)| !drawn.3)
            {
                let writes = steps.iter().filter(|step| step.is_write && step.key == *key);
                let values: Vec<u8> = writes.map(|step| step.value).chain([0]).collect();
                steps[index].value = values[usize::from(*choice) % values.len()];
            }
            steps
        },
    )
}

fn verdict(steps: &[Step], model: Model) -> OrderingVerdict {
    let mut history = History::new();
    for step in steps {
        if step.is_write {
            let id = history.invoke(step.process, step.key, Call::Write(step.value));
            history.ok(id);
        } else {
            let id = history.invoke(step.process, step.key, Call::Read(None));
            history.ok_read(id, step.value);
        }
    }
    check(&history, &0, model, SearchLimits::default())
}

fn program_order(steps: &[Step]) -> Order {
    let row = |one: usize| {
        (0..steps.len()).map(move |other| one < other && steps[one].process == steps[other].process)
    };
    (0..steps.len()).map(|one| row(one).collect()).collect()
}

/// Whether the steps that are `left` have an arrangement that keeps an order, and in which reads return the latest write.
fn can_arrange(steps: &[Step], left: &[usize], order: &Order, memory: [u8; 2]) -> bool {
    left.is_empty()
        || left.iter().any(|next| {
            let step = steps[*next];
            let rest: Vec<usize> = left.iter().copied().filter(|other| other != next).collect();
            let mut after = memory;
            after[usize::from(step.key)] = step.value;
            left.iter().all(|other| !order[*other][*next])
                && (step.is_write || after == memory)
                && can_arrange(steps, &rest, order, after)
        })
}

/// Lists the steps that a process has to arrange: all writes and its own reads. `None` stands for all processes.
fn seen_by(steps: &[Step], process: Option<u64>) -> Vec<usize> {
    let is_seen = |index: &usize| {
        steps[*index].is_write || process.is_none_or(|own| steps[*index].process == own)
    };
    (0..steps.len()).filter(is_seen).collect()
}

/// Whether some choice of a source for each read from `first` on gives a causal order that every process can keep.
fn is_causal(steps: &[Step], first: usize, mut order: Order) -> bool {
    let all = 0..steps.len();
    let Some(read) = (first..steps.len()).find(|index| !steps[*index].is_write) else {
        for middle in all.clone() {
            for one in all.clone() {
                for other in all.clone() {
                    order[one][other] |= order[one][middle] && order[middle][other];
                }
            }
        }
        return (0..3)
            .all(|process| can_arrange(steps, &seen_by(steps, Some(process)), &order, [0; 2]));
    };
    let Step { key, value, .. } = steps[read];
    let mut sources = all.filter(|index| {
        steps[*index].is_write && (steps[*index].key, steps[*index].value) == (key, value)
    });
    (value == 0 && is_causal(steps, read + 1, order.clone()))
        || sources.any(|write| {
            let mut order = order.clone();
            order[write][read] = true;
            is_causal(steps, read + 1, order)
        })
}

fn holds(steps: &[Step], model: Model) -> bool {
    match model {
        Model::Sequential => {
            can_arrange(steps, &seen_by(steps, None), &program_order(steps), [0; 2])
        }
        Model::Causal => is_causal(steps, 0, program_order(steps)),
    }
}

/// Checks a verdict and its evidence. Only with unique values does a write have readers of its own that go with it.
fn assert_is_right(steps: &[Step], model: Model, is_unique: bool) {
    match verdict(steps, model) {
        OrderingVerdict::Explained(explanations) => {
            assert!(holds(steps, model), "{model:?} does not hold");
            for explanation in explanations {
                let listed: Vec<usize> = explanation.order.iter().map(|id| id.0 as usize).collect();
                let mut order = program_order(steps);
                listed.windows(2).for_each(|pair| order[pair[0]][pair[1]] = true);
                assert_eq!(listed.len(), seen_by(steps, explanation.process).len());
                assert!(can_arrange(steps, &listed, &order, [0; 2]), "{explanation:?}");
            }
        }
        OrderingVerdict::Contradicted(contradiction) => {
            let part: Vec<Step> =
                contradiction.operations.iter().map(|id| steps[id.0 as usize]).collect();
            assert!(!holds(steps, model) && !holds(&part, model), "{model:?} holds");
            assert!(contradiction.is_minimal);
            for (index, gone) in part.iter().enumerate().filter(|_| is_unique) {
                let mut rest = part.clone();
                rest.remove(index);
                rest.retain(|step| !gone.is_write || step.value != gone.value);
                assert!(holds(&rest, model), "{gone:?} is not needed in {part:?}");
            }
        }
        other => panic!("a small history is decided: {other:?}"),
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(3_000))]

    #[test]
    fn verdicts_on_unique_values_agree_with_brute_force(steps in histories(true)) {
        assert_is_right(&steps, Model::Sequential, true);
        assert_is_right(&steps, Model::Causal, true);
    }

    #[test]
    fn verdicts_on_repeated_values_agree_with_brute_force(steps in histories(false)) {
        assert_is_right(&steps, Model::Sequential, false);
        assert_is_right(&steps, Model::Causal, false);
    }
}

#[test]
fn a_search_that_reaches_its_limit_says_unknown() {
    let mut history = History::new();
    for index in 0..40 {
        let write = history.invoke(index % 8, 0, Call::Write(index % 3));
        history.ok(write);
        let read = history.invoke(index % 8, 0, Call::Read(None));
        history.ok_read(read, (index + 1) % 3);
    }
    let limits = SearchLimits { steps: 10, ..SearchLimits::default() };
    for model in [Model::Sequential, Model::Causal] {
        assert_matches!(check(&history, &0, model, limits), OrderingVerdict::Unknown(_));
    }
}
