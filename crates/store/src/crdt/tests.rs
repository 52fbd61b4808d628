//! Properties of the merge, on the states that random updates and merges reach.

use std::assert_matches;
use std::collections::BTreeSet;
use std::sync::Arc;

use proptest::prelude::*;

use super::{DataType, State, Update};
use crate::settings::Order;
use crate::version::{Actor, Dot, Siblings, Version, VersionVector};
use crate::{Instant, NodeId, Value};

const REPLICAS: usize = 4;
const MEMBERS: u32 = 3;

/// A step of a history. The numbers are replicas.
#[derive(Clone, Copy, Debug)]
enum Step {
    Add {
        at: usize,
        number: u32,
    },
    /// A subtraction, or a remove by a client that has read the replica `read`.
    Take {
        at: usize,
        number: u32,
        read: usize,
    },
    Merge {
        into: usize,
        from: usize,
    },
    Wipe(usize),
}

/// A replica, with the naive model of it: all updates that it has received.
#[derive(Clone, Debug, Default)]
struct Replica {
    generation: u16,
    held: Siblings,
    updates: BTreeSet<usize>,
}

/// An update of the naive model, with the updates that its client had seen.
type Logged = (Update, BTreeSet<usize>);

fn steps() -> impl Strategy<Value = Vec<(Step, u64)>> {
    let replica = || 0..REPLICAS;
    let step = prop_oneof![
        6 => (replica(), 0..MEMBERS).prop_map(|(at, number)| Step::Add { at, number }),
        4 => (replica(), 0..MEMBERS, replica()).prop_map(|(at, number, read)| Step::Take { at, number, read }),
        6 => (replica(), replica()).prop_map(|(into, from)| Step::Merge { into, from }),
        1 => replica().prop_map(Step::Wipe),
    ];
    // The second part is the wall clock, which may jump in both directions.
    prop::collection::vec((step, 0..20_u64), 1..60)
}

fn data_types() -> impl Strategy<Value = DataType> {
    prop_oneof![Just(DataType::Counter), Just(DataType::Set)]
}

fn member(number: u32) -> Value {
    Value::new(&format!("m{number}"))
}

fn merged(one: &Siblings, other: &Siblings) -> Siblings {
    let mut merged = one.clone();
    merged.merge(other, Order::LastWriteWins);
    merged
}

fn apply(held: &Siblings, actor: Actor, update: &Update, wall_us: u64) -> Siblings {
    let held = held.with_state().map(Arc::as_ref);
    Siblings::of(Arc::new(Version::updated(held, actor, update, Instant::from_us(wall_us))))
}

/// Plays a history. Returns each state that a replica had, and all updates.
fn play(data_type: DataType, steps: &[(Step, u64)]) -> (Vec<Replica>, Vec<Logged>) {
    let mut replicas = vec![Replica::default(); REPLICAS];
    let mut states = vec![Replica::default()];
    let mut log = Vec::new();
    for (step, wall_us) in steps {
        let (at, update, read) = match (*step, data_type) {
            (Step::Add { at, number }, DataType::Counter) => (at, Update::Increment(number), at),
            (Step::Take { at, number, read }, DataType::Counter) => {
                (at, Update::Decrement(number), read)
            }
            (Step::Add { at, number }, DataType::Set) => (at, Update::Add(member(number)), at),
            (Step::Take { at, number, read }, DataType::Set) => {
                (at, Update::Remove(member(number), replicas[read].held.clock()), read)
            }
            (Step::Merge { into, from }, _) => {
                let Replica { held, updates, .. } = replicas[from].clone();
                replicas[into].held.merge(&held, Order::Dotted);
                replicas[into].updates.extend(updates);
                states.push(replicas[into].clone());
                continue;
            }
            (Step::Wipe(at), _) => {
                replicas[at] =
                    Replica { generation: replicas[at].generation + 1, ..Replica::default() };
                continue;
            }
        };
        let seen = replicas[read].updates.clone();
        let replica = &mut replicas[at];
        let actor = Actor { node: NodeId(at as u16), generation: replica.generation };
        replica.held = apply(&replica.held, actor, &update, *wall_us);
        replica.updates.insert(log.len());
        log.push((update, seen));
        states.push(replica.clone());
    }
    (states, log)
}

/// Returns the value of some updates: their sum, or the members with an add that no remove had seen.
fn naive_values(data_type: DataType, updates: &BTreeSet<usize>, log: &[Logged]) -> Vec<String> {
    let mut sum = 0;
    let mut members = BTreeSet::new();
    for index in updates {
        match &log[*index].0 {
            Update::Increment(amount) => sum += i64::from(*amount),
            Update::Decrement(amount) => sum -= i64::from(*amount),
            Update::Add(added) => {
                let cancels = |(update, seen): &Logged| {
                    matches!(update, Update::Remove(removed, _) if removed == added)
                        && seen.contains(index)
                };
                if !updates.iter().any(|other| cancels(&log[*other])) {
                    members.insert(added.as_str().to_owned());
                }
            }
            Update::Remove(..) => {}
        }
    }
    match data_type {
        DataType::Counter => vec![sum.to_string()],
        DataType::Set => members.into_iter().collect(),
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn merge_is_commutative_associative_and_idempotent(
        data_type in data_types(),
        steps in steps(),
        chosen in any::<[prop::sample::Index; 3]>(),
    ) {
        let (states, _) = play(data_type, &steps);
        let [a, b, c] = chosen.map(|index| &index.get(&states).held);
        prop_assert_eq!(merged(a, b), merged(b, a));
        prop_assert_eq!(merged(&merged(a, b), c), merged(a, &merged(b, c)));
        prop_assert_eq!(&merged(a, a), a);
        prop_assert_eq!(a.covers(b, Order::Plain), merged(a, b) == *a);
        prop_assert_eq!(a.digest(Order::Dotted) == b.digest(Order::Dotted), a == b);
        // `Siblings` skips the merge if one state includes the other, so the states are merged directly too.
        if let (Some(ours), Some(theirs)) = (a.with_state(), b.with_state()) {
            prop_assert_eq!(Siblings::of(Arc::new(ours.merged(theirs))), merged(a, b));
            prop_assert_eq!(&ours.merged(ours), &**ours);
        }
    }

    #[test]
    fn each_state_has_the_value_of_the_naive_model(data_type in data_types(), steps in steps()) {
        let (states, log) = play(data_type, &steps);
        for Replica { held, updates, .. } in states {
            let values = held.state().unwrap_or(&State::new(data_type)).values();
            prop_assert_eq!(values, naive_values(data_type, &updates, &log));
        }
    }
}

#[test]
fn the_size_of_a_state_does_not_grow_with_its_updates() {
    let mut counter = Siblings::new();
    let mut set = Siblings::new();
    for round in 0..10_000_u32 {
        let actor = Actor { node: NodeId((round % 3) as u16), generation: 0 };
        counter = apply(&counter, actor, &Update::Increment(1), 0);
        set = apply(&set, actor, &Update::Add(member(round)), 0);
        if let Some(old) = round.checked_sub(5) {
            set = apply(&set, actor, &Update::Remove(member(old), set.clock()), 0);
        }
    }
    let (Some(State::Counter(counter)), Some(State::Set(set))) = (counter.state(), set.state())
    else {
        panic!("the types stay");
    };
    assert_eq!((counter.value(), counter.entries().len()), (10_000, 3));
    assert_eq!((set.adds().len(), set.deferred(), set.clock().iter().count()), (5, 0, 3));
}

#[test]
fn a_remove_that_overtakes_its_add_waits_for_it() {
    let [a, b] = [0, 1].map(|node| Actor { node: NodeId(node), generation: 0 });
    let added = apply(&Siblings::new(), a, &Update::Add(member(0)), 0);
    let mut seen = VersionVector::new();
    assert_eq!(seen.increment(a), Dot { actor: a, counter: 1 });
    let removed = apply(&Siblings::new(), b, &Update::Remove(member(0), seen), 0);
    assert_matches!(removed.state(), Some(State::Set(set)) if set.deferred() == 1);
    assert_matches!(merged(&added, &removed).state(), Some(State::Set(set)) if set.adds().is_empty() && set.deferred() == 0
    );
}
