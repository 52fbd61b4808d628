//! Sibling sets against naive models.

use std::collections::BTreeSet;

use proptest::prelude::*;

use super::*;
use crate::NodeId;
use crate::version::Actor;

const REPLICAS: usize = 3;
const CLIENTS: usize = 3;

/// An event in the history of one key: clients put and read at replicas, replicas exchange
/// their sets.
#[derive(Clone, Debug)]
enum Step {
    Put { client: usize, replica: usize, delete: bool, blind: bool },
    Read { client: usize, replica: usize },
    Exchange { from: usize, to: usize },
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        (0..CLIENTS, 0..REPLICAS, any::<bool>(), any::<bool>()).prop_map(
            |(client, replica, delete, blind)| Step::Put { client, replica, delete, blind }
        ),
        (0..CLIENTS, 0..REPLICAS).prop_map(|(client, replica)| Step::Read { client, replica }),
        (0..REPLICAS, 0..REPLICAS).prop_map(|(from, to)| Step::Exchange { from, to }),
    ];
    prop::collection::vec(step, 1..60)
}

/// The naive model: each write is a number with the full set of writes that it had seen, and a
/// replica is the set of all writes that ever reached it. Nothing is compressed or dropped.
#[derive(Default)]
struct Model {
    histories: Vec<BTreeSet<usize>>,
    replicas: [BTreeSet<usize>; REPLICAS],
    seen: [BTreeSet<usize>; CLIENTS],
}

impl Model {
    /// Returns the writes at a replica that no other write there had seen.
    fn maximal(&self, replica: usize) -> BTreeSet<usize> {
        let held = &self.replicas[replica];
        let replaced = |&write: &usize| held.iter().any(|&w| self.histories[w].contains(&write));
        held.iter().copied().filter(|write| !replaced(write)).collect()
    }

    fn read(&mut self, client: usize, replica: usize) {
        for write in self.maximal(replica) {
            self.seen[client].extend(&self.histories[write]);
            self.seen[client].insert(write);
        }
    }
}

/// The same history in the store's types. `dots[w]` is the dot of the model's write `w`.
#[derive(Default)]
struct Real {
    dots: Vec<Dot>,
    minted: [u64; REPLICAS],
    replicas: [Siblings; REPLICAS],
    seen: [Context; CLIENTS],
}

impl Real {
    fn put(&mut self, replica: usize, past: Context, delete: bool) {
        self.minted[replica] += 1;
        let actor = Actor { node: NodeId(replica as u16), generation: 0 };
        let dot = Dot { actor, counter: self.minted[replica] };
        let value = (!delete).then(|| Value::new("v"));
        let version = Version::for_test(dot, past, value);
        self.replicas[replica].merge(&Siblings::of(Arc::new(version)), Order::Dotted);
        self.dots.push(dot);
    }
}

fn run(steps: &[Step]) -> (Model, Real) {
    let mut model = Model::default();
    let mut real = Real::default();
    for step in steps {
        match *step {
            Step::Put { client, replica, delete, blind } => {
                let (history, past) = if blind {
                    Default::default()
                } else {
                    (model.seen[client].clone(), real.seen[client].clone())
                };
                model.replicas[replica].insert(model.histories.len());
                model.histories.push(history);
                real.put(replica, past, delete);
            }
            Step::Read { client, replica } => {
                model.read(client, replica);
                real.seen[client].merge(&real.replicas[replica].context());
            }
            Step::Exchange { from, to } => {
                let moved = model.replicas[from].clone();
                model.replicas[to].extend(moved);
                let moved = real.replicas[from].clone();
                real.replicas[to].merge(&moved, Order::Dotted);
            }
        }
    }
    (model, real)
}

proptest! {
    #[test]
    fn replicas_hold_exactly_what_nothing_known_replaces(steps in steps()) {
        let (model, real) = run(&steps);
        for replica in 0..REPLICAS {
            let expected: BTreeSet<Dot> =
                model.maximal(replica).into_iter().map(|write| real.dots[write]).collect();
            let held: BTreeSet<Dot> =
                real.replicas[replica].iter().map(|version| version.dot).collect();
            prop_assert_eq!(held, expected, "replica {}", replica);
        }
    }

    #[test]
    fn merge_obeys_the_laws_of_a_join(steps in steps()) {
        let (_, real) = run(&steps);
        let [a, b, c] = &real.replicas;
        let join = |x: &Siblings, y: &Siblings| {
            let mut joined = x.clone();
            let changed = joined.merge(y, Order::Dotted);
            assert_eq!(changed, !x.covers(y, Order::Dotted), "covers predicts whether a merge changes anything");
            joined
        };
        prop_assert_eq!(join(a, b), join(b, a));
        prop_assert_eq!(join(&join(a, b), c), join(a, &join(b, c)));
        prop_assert_eq!(join(a, a), a.clone());
        for part in [a, b] {
            prop_assert!(join(a, b).covers(part, Order::Dotted));
        }
        prop_assert!(join(a, &b.lacking(a, Order::Dotted)) == join(a, b));
    }
}

/// A set as in early Riak: one clock by node, and its writes.
#[derive(Clone, Debug, Default, PartialEq)]
struct PlainSet {
    clock: [u64; REPLICAS],
    writes: BTreeSet<usize>,
}

impl PlainSet {
    fn descends(&self, other: &[u64; REPLICAS]) -> bool {
        self.clock.iter().zip(other).all(|(mine, theirs)| mine >= theirs)
    }

    fn raise(&mut self, other: &[u64; REPLICAS]) {
        self.clock.iter_mut().zip(other).for_each(|(mine, theirs)| *mine = *theirs.max(mine));
    }

    fn merge(&mut self, other: &Self) {
        match (self.descends(&other.clock), other.descends(&self.clock)) {
            (true, false) => {}
            (false, true) => *self = other.clone(),
            _ => {
                self.raise(&other.clock);
                self.writes.extend(&other.writes);
            }
        }
    }
}

proptest! {
    /// The naive model keeps clocks as arrays, and the writes of a set beside its clock.
    #[test]
    fn plain_vectors_keep_one_clock_per_set(steps in steps()) {
        let mut model: [PlainSet; REPLICAS] = Default::default();
        let mut seen = [[0; REPLICAS]; CLIENTS];
        let mut real: [Siblings; REPLICAS] = Default::default();
        let mut contexts: [Context; CLIENTS] = Default::default();
        let mut dots = Vec::new();
        for step in &steps {
            match *step {
                Step::Put { client, replica, blind, .. } => {
                    let actor = Actor { node: NodeId(replica as u16), generation: 0 };
                    let counter = model[replica].clock[replica].max(seen[client][replica]) + 1;
                    let (past, knows) = if blind {
                        Default::default()
                    } else {
                        (contexts[client].clone(), seen[client])
                    };
                    let mut set = PlainSet { clock: knows, writes: [dots.len()].into() };
                    if !set.descends(&model[replica].clock) {
                        set.writes.extend(&model[replica].writes);
                    }
                    set.raise(&model[replica].clock);
                    set.clock[replica] = counter;
                    model[replica] = set;
                    let dot = Dot { actor, counter };
                    dots.push(dot);
                    let value = Some(Value::new("v"));
                    let version = Version::for_test(dot, past, value);
                    real[replica].put_plain(&Arc::new(version));
                }
                Step::Read { client, replica } => {
                    let known = model[replica].clock;
                    (0..REPLICAS).for_each(|replica| seen[client][replica] = known[replica].max(seen[client][replica]));
                    contexts[client].merge(&real[replica].context());
                }
                Step::Exchange { from, to } => {
                    let moved = model[from].clone();
                    let set = real[from].clone();
                    model[to].merge(&moved);
                    let covered = real[to].covers(&set, Order::Plain);
                    prop_assert_eq!(real[to].merge(&set, Order::Plain), !covered);
                }
            }
            for (model, real) in model.iter().zip(&real) {
                let held: BTreeSet<Dot> = real.iter().map(|version| version.dot).collect();
                prop_assert_eq!(held, model.writes.iter().map(|&write| dots[write]).collect());
                let clock = real.clock();
                for (node, &counter) in (0..).zip(&model.clock) {
                    let actor = Actor { node: NodeId(node), generation: 0 };
                    prop_assert_eq!(clock.get(actor), counter);
                }
            }
        }
    }

    /// The naive model is the maximum of all versions that were merged: of equal times a delete wins, as in
    /// Cassandra.
    #[test]
    fn the_last_write_is_the_maximum_of_all(
        writes in prop::collection::vec(
            (0..3_u64, 0..5_u64, any::<bool>(), 0..3_u16, any::<bool>()), 0..12,
        ),
    ) {
        let mut set = Siblings::new();
        for (index, &(rank, written, delete, node, expired)) in writes.iter().enumerate() {
            let actor = Actor { node: NodeId(node), generation: 0 };
            let dot = Dot { actor, counter: (rank * 5 + written) * 2 + u64::from(delete) + 1 };
            let written = Instant::from_us(written);
            let past = Context::new();
            let value = (!expired && !delete).then(|| Value::new("v"));
            let expires = (!delete).then_some(written);
            let version = Version { dot, past, rank, written, expires, value, state: None };
            let one = Siblings::of(Arc::new(version));
            let covered = set.covers(&one, Order::LastWriteWins);
            let lacking = one.lacking(&set, Order::LastWriteWins);
            prop_assert_eq!(lacking.is_empty(), covered);
            let before = set.clone();
            prop_assert_eq!(set.merge(&one, Order::LastWriteWins), !covered);
            prop_assert_eq!(set == before, covered);
            // Whether a delete has expired as well has no meaning.
            let sort_key = |&(rank, written, delete, node, expired): &(u64, u64, bool, u16, bool)| {
                (rank, written, delete, node, expired || delete)
            };
            let greatest = writes[..=index].iter().map(sort_key).max();
            let held: Vec<_> = set.iter().map(|version| {
                let delete = version.is_tombstone() && version.expires.is_none();
                (version.rank, version.written.as_us(), delete, version.dot.actor.node.0, version.is_tombstone())
            }).collect();
            prop_assert_eq!(held, greatest.into_iter().collect::<Vec<_>>());
        }
    }
}

/// Returns the node and counter of many writes, and whether each has expired.
fn large_set() -> impl Strategy<Value = Vec<(u16, u64, bool)>> {
    prop::collection::vec((0..3_u16, 1..12_u64, prop::bool::weighted(0.1)), 0..30)
}

proptest! {
    /// The clocks are random, so they need not be transitive. Truncated clocks are not either.
    #[test]
    fn large_sets_merge_as_if_each_version_were_inserted(
        ours in large_set(),
        theirs in large_set(),
        pasts in prop::collection::vec(prop::collection::vec((0..3_u16, 1..12_u64), 0..3), 36),
    ) {
        let dot = |node, counter| Dot { actor: Actor { node: NodeId(node), generation: 0 }, counter };
        let set = |writes: &[(u16, u64, bool)]| {
            let mut set = Siblings::new();
            for &(node, counter, has_expired) in writes {
                let mut past = Context::new();
                for &(node, seen) in &pasts[usize::from(node) * 12 + counter as usize] {
                    if seen < counter {
                        past.insert(dot(node, seen));
                    }
                }
                let value = (!has_expired).then(|| Value::new("v"));
                let dot = dot(node, counter);
                let version = Version::for_test(dot, past, value);
                set.insert_dotted(&Arc::new(version));
            }
            set
        };
        let ours = set(&ours);
        let theirs = set(&theirs);
        let mut expected = ours.clone();
        let mut merged = ours.clone();
        prop_assert_eq!(merged.merge_dotted_in_bulk(&theirs), expected.insert_each(&theirs));
        prop_assert_eq!(merged, expected);
        let lacking = theirs.filtered(|_, version| !ours.covers_version(version));
        prop_assert_eq!(ours.covers(&theirs, Order::Dotted), lacking.is_empty());
        prop_assert_eq!(theirs.lacking(&ours, Order::Dotted), lacking);
    }
}
