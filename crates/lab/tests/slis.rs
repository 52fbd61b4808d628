//! The metrics of whole runs, compared with a naive observer that keeps everything and looks at every disk after every
//! step.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use proptest::prelude::*;
use ringside_lab::{BuiltIn, Command, Lab, Scenario};
use ringside_sim::{ClientId, Entry, EntryKind, Outcome};
use ringside_store::settings::Order;
use ringside_store::version::{Dot, Siblings, Version};
use ringside_store::{Duration, Event, Instant, Key, NodeId, RequestId, Response};

/// An acknowledged write.
#[derive(Clone, Debug)]
struct Acknowledged {
    key: Key,
    version: Arc<Version>,
    client: ClientId,
    began: Instant,
    at: Instant,
    /// The journal entries of its invocation and its answer.
    entries: Range<u64>,
    /// The time at which all replicas were first seen to have it, or a later write.
    converged: Option<Instant>,
    /// Whether one of them had a later write then whose writer had not seen it.
    lost: bool,
    /// Whether the replicas that were up had lost it at some look, and no replica that was down held it.
    is_lost_while_down: bool,
    /// The replicas that held it at the last look.
    holders: Vec<NodeId>,
    /// Whether one of these has replaced it with a write that began after its ok, and had no answer yet.
    is_overwritten: bool,
}

/// A read that met its quorum.
#[derive(Clone, Debug)]
struct Read {
    key: Key,
    client: ClientId,
    began: Instant,
    ended: Instant,
    entries: Range<u64>,
    /// The number of writes of all keys that had been acknowledged, and of reads that had ended, when it
    /// began.
    before: (usize, usize),
    answer: Siblings,
}

#[derive(Clone, Debug)]
struct Begun {
    key: Key,
    at: Instant,
    entry: u64,
    before: (usize, usize),
}

/// A record of all operations. Everything is computed at the end, except the time at which all replicas
/// hold a write.
#[derive(Default)]
struct Naive {
    /// Whether the last write wins.
    latest_wins: bool,
    begun: BTreeMap<RequestId, Begun>,
    writes: Vec<Acknowledged>,
    reads: Vec<Read>,
    failed: u64,
    /// The key and the dot of each write that has no answer yet, with the number of writes that had been acknowledged
    /// when it began.
    unanswered: BTreeMap<RequestId, (Key, Dot, usize)>,
}

/// Whether versions hold a write, or a version whose writer had seen it.
fn has_seen(held: &Siblings, write: &Version) -> bool {
    held.iter().any(|version| version.dot == write.dot || version.past.contains(write.dot))
}

impl Naive {
    fn take(&mut self, entry: &Entry) {
        match &entry.kind {
            EntryKind::Invoked { request, key, .. } => {
                let before = (self.writes.len(), self.reads.len());
                let begun = Begun { key: key.clone(), at: entry.at, entry: entry.number, before };
                self.begun.insert(*request, begun);
            }
            EntryKind::Node {
                event: Event::Coordinating { request, dot: Some(dot), .. }, ..
            } if let Some(begun) = self.begun.get(request) => {
                self.unanswered.insert(*request, (begun.key.clone(), *dot, begun.before.0));
            }
            EntryKind::Returned { request, outcome } => {
                self.unanswered.remove(request);
                let Begun { key, at: began, entry: first_entry, before } =
                    self.begun.remove(request).expect("it has begun");
                let client = ClientId::of(*request);
                let at = entry.at;
                let entries = first_entry..entry.number;
                match outcome {
                    Outcome::Answered(Response::Found { siblings, .. }) => {
                        let answer = siblings.clone();
                        self.reads.push(Read {
                            key,
                            client,
                            began,
                            ended: at,
                            entries,
                            before,
                            answer,
                        });
                    }
                    Outcome::Answered(Response::Stored { version }) => {
                        let version = Arc::clone(version);
                        self.writes.push(Acknowledged {
                            key,
                            version,
                            client,
                            began,
                            at,
                            entries,
                            converged: None,
                            lost: false,
                            is_lost_while_down: false,
                            holders: Vec::new(),
                            is_overwritten: false,
                        });
                    }
                    _ => self.failed += 1,
                }
            }
            _ => {}
        }
    }

    /// Whether versions hold a write, or a version after it by the store's order.
    fn has(&self, held: &Siblings, write: &Version) -> bool {
        if !self.latest_wins {
            return has_seen(held, write);
        }
        held.iter().any(|version| (version.written, version.dot) >= (write.written, write.dot))
    }

    /// Looks at every disk, and notes the writes that all replicas now hold.
    fn look(&mut self, lab: &Lab) {
        let disks: Vec<_> = lab.cluster().nodes().map(|node| node.disk).collect();
        for index in 0..self.writes.len() {
            let Acknowledged { key, version, converged: None, .. } = &self.writes[index] else {
                continue;
            };
            let replicas = lab.cluster().preference_list(key);
            let held = |node: &NodeId| disks[node.index()].get(key);
            let holds =
                |node: &NodeId, dot| held(node).is_some_and(|siblings| siblings.contains(dot));
            let holds_next_write = |node: &NodeId| {
                let mut open = self.unanswered.values();
                self.latest_wins
                    && open
                        .any(|(of, dot, before)| of == key && *before > index && holds(node, *dot))
            };
            let holders: Vec<NodeId> =
                replicas.iter().copied().filter(|node| holds(node, version.dot)).collect();
            let is_overwritten = self.writes[index].is_overwritten
                || self.writes[index].holders.iter().any(holds_next_write);
            let has =
                |node: &NodeId| held(node).is_some_and(|siblings| self.has(siblings, version));
            let seen =
                |node: &NodeId| held(node).is_some_and(|siblings| has_seen(siblings, version));
            let lost = !is_overwritten && !replicas.iter().all(seen);
            let must_wait = lost && !holders.is_empty() && replicas.iter().any(holds_next_write);
            let converged = (replicas.iter().all(has) && !must_wait).then(|| lab.now());
            let is_up = |node: &NodeId| lab.cluster().node(*node).is_some_and(|node| node.up);
            let up = || replicas.iter().filter(|node| is_up(node));
            let is_lost_while_down = self.writes[index].is_lost_while_down
                || (!replicas.iter().all(is_up)
                    && !is_overwritten
                    && holders.iter().all(is_up)
                    && up().all(has)
                    && !up().all(seen));
            self.writes[index] = Acknowledged {
                converged,
                lost,
                is_lost_while_down,
                holders,
                is_overwritten,
                ..self.writes[index].clone()
            };
        }
    }

    /// Returns the journal entry from which on clients knew all that a read returned, or `None` for the initial state.
    fn known(&self, read: &Read) -> Option<u64> {
        let first = |version: &Arc<Version>| {
            let wrote = self.writes.iter().filter(|write| write.key == read.key);
            let wrote = wrote
                .filter(|write| write.version.dot == version.dot)
                .map(|write| write.entries.end);
            let shows = |other_read: &&Read| {
                other_read.key == read.key
                    && other_read.answer.iter().any(|other| other.dot == version.dot)
            };
            wrote
                .chain(self.reads.iter().filter(shows).map(|other_read| other_read.entries.end))
                .min()
        };
        read.answer.iter().filter_map(first).max()
    }

    /// Returns the writes that a read missed: those after the last one that it contains.
    fn missed<'a>(&'a self, read: &'a Read) -> Vec<&'a Acknowledged> {
        let earlier = self.writes[..read.before.0].iter().filter(|write| write.key == read.key);
        let earlier: Vec<&Acknowledged> = earlier.collect();
        let highest = earlier.iter().rposition(|write| self.has(&read.answer, &write.version));
        // One that overlapped the answer's own write may have come first.
        let known = self.known(read);
        let later = earlier[highest.map_or(0, |index| index + 1)..].iter().copied();
        later.skip_while(|write| Some(write.entries.start) < known).collect()
    }

    fn missed_own(&self, read: &Read) -> bool {
        let known = self.known(read);
        let mut earlier = self.writes[..read.before.0].iter();
        let is_own = |own: &&Acknowledged| own.key == read.key && own.client == read.client;
        earlier.any(|own| is_own(&own) && known < Some(own.entries.start))
    }

    /// Whether a read and an earlier one of the same client returned two of its own latest eight writes that overlapped,
    /// each after the other one had been acknowledged.
    fn contradicts(&self, read: &Read) -> bool {
        let is_own = |write: &&Acknowledged| {
            write.key == read.key && write.client == read.client && write.at <= read.ended
        };
        let own: Vec<&Acknowledged> = self.writes.iter().filter(is_own).rev().take(8).collect();
        let alone = |read: &Read| {
            let version = read.answer.iter().next().filter(|_| read.answer.len() == 1)?;
            own.iter().find(|write| write.at <= read.ended && write.version.dot == version.dot)
        };
        let Some(shown) = alone(read) else { return false };
        let earlier = self.reads.iter().take_while(|other| !std::ptr::eq(*other, read));
        earlier.filter(|other| other.key == read.key && other.client == read.client).any(
            |earlier| {
                let other = alone(earlier).filter(|write| write.version.dot != shown.version.dot);
                other.is_some_and(|write| {
                    write.at < read.began && shown.at < earlier.began && shown.began < write.at
                })
            },
        )
    }

    fn went_back(&self, read: &Read) -> bool {
        let mut earlier = self.reads[..read.before.1]
            .iter()
            .filter(|earlier| earlier.key == read.key && earlier.client == read.client);
        let known = self.known(read);
        earlier.any(|earlier| {
            known < Some(earlier.entries.start)
                && earlier.answer.iter().any(|version| !self.has(&read.answer, version))
        })
    }

    /// Counts the pairs of key and replica that lack a write after which no other acknowledged write comes.
    fn backlog(&self, lab: &Lab) -> u64 {
        let disks: Vec<_> = lab.cluster().nodes().map(|node| node.disk).collect();
        let mut pairs = std::collections::BTreeSet::new();
        for write in &self.writes {
            let mut others = self
                .writes
                .iter()
                .filter(|other| other.key == write.key && other.version.dot != write.version.dot);
            if others
                .any(|other| self.has(&Siblings::of(Arc::clone(&other.version)), &write.version))
            {
                continue;
            }
            for node in &lab.cluster().preference_list(&write.key) {
                let held = disks[node.index()].get(&write.key);
                if !held.is_some_and(|siblings| self.has(siblings, &write.version)) {
                    pairs.insert((write.key.clone(), *node));
                }
            }
        }
        pairs.len() as u64
    }
}

fn scenario(seed: u64, (r, w): (u16, u16), on: bool, shared: bool) -> Scenario {
    let mut scenario =
        BuiltIn::find("healthy").expect("it is built in").scenario().expect("it can be read");
    scenario.seed = seed;
    (scenario.cluster.n, scenario.cluster.r, scenario.cluster.w) = (3, r, w);
    scenario.network.loss = 0.03;
    scenario.workload.on = true;
    (scenario.workload.rate, scenario.workload.read_share) = (150.0, 0.6);
    (scenario.workload.keys, scenario.workload.shared_keys) = (6, shared);
    scenario.store.hints.on = on;
    scenario.store.anti_entropy.on = on;
    scenario.store.gossip.on = true;
    scenario.store.quorum.sloppy = on && shared;
    scenario
}

fn commands() -> impl Strategy<Value = Vec<(u64, Command)>> {
    let node = || (0..5_u16).prop_map(NodeId);
    let command = prop_oneof![
        node().prop_map(Command::Crash),
        node().prop_map(Command::Restart),
        node().prop_map(Command::Isolate),
        Just(Command::Heal),
        Just(Command::Join(NodeId(5))),
        node().prop_map(Command::Leave),
        (1..4_u16, 1..4_u16).prop_map(|(r, w)| Command::Quorum { n: 3, r, w }),
        Just(Command::Quorum { n: 2, r: 1, w: 1 }),
    ];
    prop::collection::vec((0..900_u64, command), 0..8)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn metrics_agree_with_the_naive_record(
        seed: u64,
        quorum in (1..4_u16, 1..4_u16),
        on: bool,
        shared: bool,
        latest_wins: bool,
        commands in commands(),
    ) {
        let mut scenario = scenario(seed, quorum, on, shared);
        if latest_wins {
            scenario.store.versions.order = Order::LastWriteWins;
        }
        let mut lab = Lab::open(scenario).expect("it can be opened");
        let mut naive = Naive { latest_wins, ..Naive::default() };
        let mut number = 0;
        let mut run_to = |lab: &mut Lab, naive: &mut Naive, until: Instant| {
            while lab.now() <= until && lab.step() {
                let written = lab.cluster().journal().written();
                lab.journal(number..written).for_each(|entry| naive.take(entry));
                number = written;
                naive.look(lab);
            }
        };
        for (ms, command) in commands {
            let until = lab.now() + Duration::from_ms(ms);
            run_to(&mut lab, &mut naive, until);
            // A command that the cluster's state does not allow is refused, and changes nothing.
            _ = lab.command(command);
            // A command may reduce the replicas that must hold a write.
            naive.look(&lab);
        }
        let until = lab.now() + Duration::from_ms(1_500);
        run_to(&mut lab, &mut naive, until);

        let measured = lab.measured();
        let us = |value: Option<f64>| value.map_or(0, |ms| (ms * 1e3).round() as u64);
        let staleness = &measured.staleness;
        prop_assert_eq!(staleness.reads, naive.reads.len() as u64);
        let missed: Vec<_> = naive.reads.iter().map(|read| (read, naive.missed(read))).collect();
        let stale = missed.iter().filter(|(_, missed)| !missed.is_empty());
        prop_assert_eq!(staleness.stale, stale.clone().count() as u64);
        let oldest = stale.clone().map(|(read, missed)| read.began.since(missed[0].at).as_us()).max();
        prop_assert_eq!(us(staleness.age_ms.max), oldest.unwrap_or(0));
        let furthest = stale.map(|(_, missed)| missed.len() as u64).max();
        prop_assert_eq!(staleness.version_lag.max.unwrap_or(0), furthest.unwrap_or(0));
        let lags: usize = missed.iter().map(|(_, missed)| missed.len()).sum();
        let mean = staleness.version_lag.mean.unwrap_or(0.0);
        prop_assert!((mean * missed.len() as f64 - lags as f64).abs() < 1e-6 * lags.max(1) as f64);

        let (converged, pending): (Vec<_>, Vec<_>) =
            naive.writes.iter().partition(|write| write.converged.is_some());
        let convergence = &measured.convergence_ms;
        let (lost, converged): (Vec<_>, Vec<_>) = converged.into_iter().partition(|write| write.lost);
        // The oracle need not wait for a replica that is down before it calls a write lost. All other counts are exact.
        let is_certain = |write: &&&Acknowledged| !write.is_lost_while_down;
        for (count, writes) in [(convergence.writes, &converged), (convergence.pending, &pending)] {
            prop_assert!((writes.iter().filter(is_certain).count()..=writes.len()).contains(&(count as usize)));
        }
        prop_assert_eq!(convergence.writes + convergence.pending + convergence.lost, naive.writes.len() as u64);
        prop_assert!(latest_wins || (lost.is_empty() && convergence.lost == 0));
        let took_us = |write: &&Acknowledged| write.converged.map_or(0, |at| at.since(write.at).as_us());
        let slowest = converged.iter().map(took_us).max().unwrap_or(0);
        let slowest_certain = converged.iter().filter(is_certain).map(took_us).max().unwrap_or(0);
        prop_assert!((slowest_certain..=slowest).contains(&us(convergence.max)));

        let conflicts = naive.reads.iter().filter(|read| read.answer.len() > 1).count();
        prop_assert_eq!(measured.conflicts.reads, conflicts as u64);
        prop_assert_eq!(measured.debt.pairs, naive.backlog(&lab));
        let backlog = &measured.debt;
        prop_assert_eq!(backlog.accrued, backlog.paid + backlog.written_off + backlog.pairs);
        let sessions = &measured.sessions;
        let count = |broken: &dyn Fn(&Read) -> bool| naive.reads.iter().filter(|read| broken(read)).count() as u64;
        // Of the reads that contradict each other, the oracle counts only those of the write that was read less often.
        let certain = count(&|read| naive.missed_own(read));
        let possible = count(&|read| naive.missed_own(read) || naive.contradicts(read));
        prop_assert!((certain.max(possible.min(1))..=possible).contains(&sessions.read_your_writes));
        // Where the last write wins, a read may return to a value that its client had left; the naive record leaves that out.
        let back = count(&|read| naive.went_back(read));
        prop_assert!(sessions.monotonic_reads == back || latest_wins && sessions.monotonic_reads > back);
        let met = naive.reads.len() + naive.writes.len();
        let failed = naive.failed;
        prop_assert_eq!(measured.quorums.met, met as u64);
        prop_assert_eq!(measured.quorums.failed_reads + measured.quorums.failed_writes, failed);
        let hints: u32 = lab.cluster().nodes().map(|node| node.disk.hints().len()).sum();
        prop_assert_eq!(measured.hint_queue.held, u64::from(hints));
        let ended = naive.reads.iter().map(|read| read.ended).max();
        prop_assert!(ended.is_none_or(|ended| ended <= lab.now()));
    }
}

#[test]
fn metrics_do_not_depend_on_time_slices() {
    let run = |most: u64| {
        let mut lab = Lab::open(scenario(3, (1, 1), true, true)).expect("it can be opened");
        for second in 1..=20 {
            while !lab.advance(Instant::ZERO + Duration::from_ms(1_000 * second), most) {}
            if second == 5 {
                lab.command(Command::Isolate(NodeId(1))).expect("B is there");
            }
        }
        let slo_statuses = [
            ringside_staleness::slo::Timescale::Full,
            ringside_staleness::slo::Timescale::Compressed,
        ]
        .map(|timescale| lab.slo_status(timescale));
        (lab.measured(), lab.series(), slo_statuses, lab.curve(), lab.phases().to_vec())
    };
    let whole = run(u64::MAX);
    assert!(whole.0.staleness.stale > 0 && whole.1.len() > 10 && !whole.3.is_empty());
    assert_eq!(whole, run(1));
    assert_eq!(whole, run(777));
}

#[test]
fn operations_are_counted_under_the_quorum_that_is_in_force() {
    let mut lab = Lab::open(scenario(3, (2, 2), false, false)).expect("it can be opened");
    lab.advance_to(Instant::ZERO + Duration::from_ms(4_000));
    lab.command(Command::Quorum { n: 3, r: 1, w: 1 }).expect("possible");
    lab.advance_to(Instant::ZERO + Duration::from_ms(10_000));
    let [strict, weak] = *lab.phases() else { panic!("two quorums were in force") };
    assert_eq!(weak.from.as_us(), 4_000_000);
    let measured = lab.measured();
    // What began under one and ended under the other is left out.
    let left_out = measured.staleness.reads - weak.reads - strict.reads;
    assert!((1..50).contains(&left_out), "{left_out}");
    assert!(weak.stale > 0 && weak.stale <= measured.staleness.stale);
    assert_eq!(strict.stale, 0, "overlapping quorums without a failure miss nothing");
}
