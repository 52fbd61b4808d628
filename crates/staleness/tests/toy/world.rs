//! Random runs of the toy store.

use std::collections::BTreeMap;

use proptest::prelude::*;
use ringside_staleness::OperationKind;

use super::{Call, DELETES, Ring, Versions};

const NODES: u8 = 5;
const KEYS: u8 = 2;
const CLIENTS: u8 = 2;
/// The number of latest operations that steps refer to.
const WINDOW: usize = 8;

/// The kind of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Read,
    Write,
    Delete,
    /// A write whose value expires so long after its acknowledgement.
    Expiring(u16),
}

/// A step of a run; numbers are taken modulo the number of candidates.
#[derive(Clone, Debug)]
pub(crate) enum Step {
    Invoke {
        client: u8,
        key: u8,
        kind: Kind,
    },
    /// A coordinator accepts an operation. A write follows all that one node has, or nothing.
    Coordinate {
        operation: u8,
        sees: Option<u8>,
        stamp: u8,
    },
    Store {
        operation: u8,
        node: u8,
    },
    Commit {
        operation: u8,
        acknowledgements: u8,
    },
    Return {
        operation: u8,
        nodes: u8,
    },
    End {
        operation: u8,
        undone: bool,
    },
    Sync {
        from: u8,
        to: u8,
        key: u8,
    },
    /// A node replaces its versions with another node's versions, or drops the key.
    Replace {
        from: Option<u8>,
        to: u8,
        key: u8,
    },
    Wipe(u8),
    Ring {
        from: u8,
        n: u8,
    },
    /// A node keeps the write of an operation as its hint, or drops its hint of that operation's key.
    Hinted {
        operation: u8,
        node: u8,
        keeps: bool,
    },
    Hints {
        node: u8,
        held: u8,
    },
}

/// A random run: steps, each with the pause before it, and whether the last write wins.
#[derive(Clone, Debug)]
pub(crate) struct Run {
    pub(crate) steps: Vec<(u16, Step)>,
    pub(crate) last_write_wins: bool,
}

/// Makes runs, half of them without values that expire: reads of nothing prove little beside those.
pub(crate) fn runs(length: usize) -> impl Strategy<Value = Run> {
    prop_oneof![runs_with(length, 0), runs_with(length, 10)]
}

fn runs_with(length: usize, expiring: u32) -> impl Strategy<Value = Run> {
    let pick = any::<u8>;
    let seen = prop_oneof![3 => pick().prop_map(Some), 1 => Just(None)];
    let kind = |expiring: u32| {
        prop_oneof![
            40 => Just(Kind::Read),
            30 => Just(Kind::Write),
            10 => Just(Kind::Delete),
            expiring => (0..9_000_u16).prop_map(Kind::Expiring),
        ]
    };
    let other = prop_oneof![pick().prop_map(Some), Just(None)];
    let step = prop_oneof![
        8 => (pick(), pick(), kind(expiring)).prop_map(|(client, key, kind)| Step::Invoke { client, key, kind }),
        4 => (pick(), seen, pick()).prop_map(|(operation, sees, stamp)| Step::Coordinate { operation, sees, stamp }),
        12 => (pick(), pick()).prop_map(|(operation, node)| Step::Store { operation, node }),
        4 => (pick(), 0..5_u8).prop_map(|(operation, acknowledgements)| Step::Commit { operation, acknowledgements }),
        12 => (pick(), pick()).prop_map(|(operation, nodes)| Step::Return { operation, nodes }),
        1 => (pick(), any::<bool>()).prop_map(|(operation, undone)| Step::End { operation, undone }),
        12 => (pick(), pick(), pick()).prop_map(|(from, to, key)| Step::Sync { from, to, key }),
        2 => (other, pick(), pick()).prop_map(|(from, to, key)| Step::Replace { from, to, key }),
        1 => pick().prop_map(Step::Wipe),
        1 => (pick(), 1..4_u8).prop_map(|(from, n)| Step::Ring { from, n }),
        2 => (pick(), pick(), any::<bool>()).prop_map(|(operation, node, keeps)| Step::Hinted { operation, node, keeps }),
        1 => (pick(), 0..3_u8).prop_map(|(node, held)| Step::Hints { node, held }),
    ];
    let paused = (prop_oneof![Just(0), 1..2_000_u16], step);
    (prop::collection::vec(paused, length / 4..length), any::<bool>())
        .prop_map(|(steps, last_write_wins)| Run { steps, last_write_wins })
}

/// The ring at the start of every run.
pub(crate) fn first_ring() -> Ring {
    Ring { nodes: (0..NODES).collect(), n: 3 }
}

#[derive(Clone, Debug)]
struct Operation {
    client_key: (u8, u8),
    write: Option<Versions>,
    kind: Kind,
    over: bool,
}

/// The toy store itself.
#[derive(Default)]
struct World {
    last_write_wins: bool,
    stored: BTreeMap<(u8, u8), Versions>,
    operations: Vec<Operation>,
    /// The timestamp of each write, for the order of last writes.
    stamps: BTreeMap<u32, u8>,
}

impl Run {
    /// Returns the calls, each with its instant.
    pub(crate) fn calls(&self) -> Vec<(u64, Call)> {
        let mut world = World { last_write_wins: self.last_write_wins, ..World::default() };
        let mut at = 0;
        let mut calls = Vec::new();
        for (pause, step) in &self.steps {
            at += u64::from(*pause);
            calls.extend(world.step(at, step).map(|call| (at, call)));
        }
        calls
    }
}

impl World {
    fn step(&mut self, at: u64, step: &Step) -> Option<Call> {
        match *step {
            Step::Invoke { client, key, kind } => {
                Some(self.invoke(client % CLIENTS, key % KEYS, kind))
            }
            Step::Coordinate { operation, sees, stamp } => self.coordinate(operation, sees, stamp),
            Step::Store { operation, node } => {
                let index = self.pick(operation)?;
                self.name(index, Some(node), operation);
                let Operation { client_key: (_, key), write, .. } = self.operations[index].clone();
                Some(self.merge(node % NODES, key, &write?))
            }
            Step::Commit { operation, acknowledgements } => {
                let request = self.pick(operation)? as u32;
                Some(Call::Committed { request, acknowledgements: acknowledgements.into(), n: 3 })
            }
            Step::Return { operation, nodes } => self.return_to_client(at, operation, nodes),
            Step::End { operation, undone } => {
                let request = self.pick_live(operation)?;
                self.operations[request].over = true;
                Some(Call::Ended { request: request as u32, undone })
            }
            Step::Sync { from, to, key } => {
                let theirs = self.versions_at(from % NODES, key % KEYS);
                Some(self.merge(to % NODES, key % KEYS, &theirs))
            }
            Step::Replace { from, to, key } => {
                let theirs = from.map_or_else(Versions::default, |from| {
                    self.versions_at(from % NODES, key % KEYS)
                });
                Some(self.hold(to % NODES, key % KEYS, theirs))
            }
            Step::Wipe(node) => {
                self.stored.retain(|(holder, _), _| *holder != node % NODES);
                Some(Call::Wiped(node % NODES))
            }
            Step::Ring { from, n } => {
                let mut nodes: Vec<u8> = (0..NODES).collect();
                nodes.rotate_left(usize::from(from % NODES));
                Some(Call::Assigned(Ring { nodes, n: n.into() }))
            }
            Step::Hinted { operation, node, keeps } => {
                let Operation { client_key: (_, key), write, .. } =
                    &self.operations[self.pick(operation)?];
                let versions = if keeps { write.clone()? } else { Versions::default() };
                Some(Call::Hinted { node: node % NODES, key: *key, versions })
            }
            Step::Hints { node, held } => {
                let bytes = u64::from(held) * 10;
                let held = u32::from(held);
                Some(Call::Hints {
                    node: node % NODES,
                    held,
                    bytes,
                    oldest: (held > 0).then_some(at / 2),
                })
            }
        }
    }

    /// Returns one of the latest operations.
    fn pick(&self, operation: u8) -> Option<usize> {
        let back = usize::from(operation).checked_rem(self.operations.len().min(WINDOW))?;
        Some(self.operations.len() - 1 - back)
    }

    /// Returns one of the operations in progress.
    fn pick_live(&self, operation: u8) -> Option<usize> {
        let live: Vec<usize> =
            (0..self.operations.len()).filter(|index| !self.operations[*index].over).collect();
        live.get(usize::from(operation).checked_rem(live.len())?).copied()
    }

    fn versions_at(&self, node: u8, key: u8) -> Versions {
        self.stored.get(&(node, key)).cloned().unwrap_or_default()
    }

    fn hold(&mut self, node: u8, key: u8, versions: Versions) -> Call {
        self.stored.insert((node, key), versions.clone());
        Call::Holds { node, key, versions }
    }

    fn merge(&mut self, node: u8, key: u8, other: &Versions) -> Call {
        let copy = self.join(&self.versions_at(node, key), other);
        self.hold(node, key, copy)
    }

    fn join(&self, a: &Versions, b: &Versions) -> Versions {
        if !self.last_write_wins {
            return a.merged(b);
        }
        let both = a.0.iter().chain(&b.0);
        let last = both.max_by_key(|(write, _)| (self.stamps[*write], **write));
        Versions(last.map(|(write, past)| (*write, past.clone())).into_iter().collect())
    }

    fn invoke(&mut self, client: u8, key: u8, kind: Kind) -> Call {
        let request = self.operations.len() as u32;
        let client_key = (client, key);
        self.operations.push(Operation { client_key, write: None, kind, over: false });
        let is_read = kind == Kind::Read;
        let sort = if is_read { OperationKind::Read } else { OperationKind::Write };
        let vanishes = !matches!(kind, Kind::Read | Kind::Write);
        Call::Invoked { request, client, key, sort, vanishes }
    }

    fn coordinate(&mut self, operation: u8, sees: Option<u8>, stamp: u8) -> Option<Call> {
        let request = self.pick(operation)?;
        self.name(request, sees, stamp);
        let version = self.operations[request].write.as_ref();
        let write = version.and_then(|versions| versions.0.keys().next().copied());
        Some(Call::Coordinated { request: request as u32, write })
    }

    /// Assigns a version to an operation's write, unless it is a read or has one.
    fn name(&mut self, operation: usize, sees: Option<u8>, stamp: u8) {
        let Operation { client_key: (_, key), ref write, kind, .. } = self.operations[operation];
        if kind != Kind::Read && write.is_none() {
            let deletes = if kind == Kind::Delete { DELETES } else { 0 };
            let write = self.stamps.len() as u32 + deletes;
            self.stamps.insert(write, stamp);
            let past = sees
                .map_or_else(Versions::default, |node| self.versions_at(node % NODES, key))
                .past();
            self.operations[operation].write = Some(Versions::of(write, past));
        }
    }

    /// Returns an operation to its client. The answer to a read merges the versions of a set of nodes.
    fn return_to_client(&mut self, at: u64, operation: u8, nodes: u8) -> Option<Call> {
        let index = self.pick_live(operation)?;
        self.name(index, Some(nodes), nodes);
        let Operation { client_key: (_, key), write, kind, .. } = self.operations[index].clone();
        let request = index as u32;
        let call = if kind == Kind::Read {
            let asked = (0..NODES).filter(|node| nodes >> node & 1 == 1);
            let answer = asked.fold(Versions::default(), |answer, node| {
                self.join(&answer, &self.versions_at(node, key))
            });
            Call::Read { request, answer }
        } else {
            let versions = write?;
            let write = *versions.0.keys().next()?;
            let vanishes = match kind {
                Kind::Read | Kind::Write => None,
                Kind::Delete => Some(at),
                Kind::Expiring(after) => Some(at + u64::from(after)),
            };
            Call::Wrote { request, write, versions, vanishes }
        };
        self.operations[index].over = true;
        Some(call)
    }
}
