//! A naive model of the oracle, which applies its definitions to the whole log of calls.

mod reads;

use std::collections::{BTreeMap, BTreeSet};

use ringside_staleness::oracle::StoreModel;
use ringside_staleness::{Finding, Gauges, OperationKind, Write};

use super::{Call, Ring, Toy, Versions};

/// The log of all calls, and the state after them.
pub(crate) struct Naive {
    events: Vec<(u64, Call)>,
    ring: Ring,
    stored: BTreeMap<(u8, u8), Versions>,
    hinted: BTreeMap<(u8, u8), Versions>,
    hints: BTreeMap<u8, (u32, u64, Option<u64>)>,
    pub(crate) writes: Vec<Acknowledged>,
    divergent: BTreeSet<(u8, u8)>,
    /// The log positions of the reads that went back.
    went_back: BTreeSet<usize>,
    /// The log positions of the reads that contradicted earlier reads of their clients' own writes.
    refuted: BTreeSet<usize>,
}

/// An acknowledged write, and its fate.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent of each other")]
pub(crate) struct Acknowledged {
    request: u32,
    key: u8,
    write: u32,
    versions: Versions,
    at: u64,
    vanishes: u64,
    /// The time from which an empty replica counts as having the write.
    gone: u64,
    pending: bool,
    dropped: bool,
    /// Whether no node has it any more and none can get it back.
    gone_for_good: bool,
    /// Whether an acknowledged write follows it.
    followed: bool,
}

/// A read in the log that has returned.
struct Returned<'a> {
    /// The index in the log of its invocation.
    began: usize,
    /// The index in the log of its return.
    ended: usize,
    start: u64,
    client: u8,
    key: u8,
    answer: &'a Versions,
    /// Whether its check knows which of the deletes in progress were refused later.
    has_hindsight: bool,
}

/// Returns the moment of an index in the log. A key's initial state is known from the moment 0 on.
const fn moment(index: usize) -> u64 {
    index as u64 + 1
}

impl Naive {
    pub(crate) fn new(ring: Ring) -> Self {
        Self {
            events: Vec::new(),
            ring,
            stored: BTreeMap::new(),
            hinted: BTreeMap::new(),
            hints: BTreeMap::new(),
            refuted: BTreeSet::new(),
            writes: Vec::new(),
            divergent: BTreeSet::new(),
            went_back: BTreeSet::new(),
        }
    }

    /// Applies a call, and returns its findings.
    pub(crate) fn call(&mut self, at: u64, call: &Call) -> Vec<Finding> {
        let mut found = Vec::new();
        let mut pairs = [0; 3];
        self.converge(at, true, &mut found);
        self.diverge(at, None, &mut pairs);
        let live = self.is_live(call);
        self.events.push((at, call.clone()));
        let touched = if live { self.apply(at, call, &mut found) } else { Vec::new() };
        self.converge(at, false, &mut found);
        self.lose(at, &touched, &mut found);
        let receives = match call {
            Call::Holds { node, key, versions } if !versions.0.is_empty() => Some((*key, *node)),
            _ => None,
        };
        self.diverge(at, receives, &mut pairs);
        let [accrued, paid, written_off] = pairs;
        found.extend((accrued > 0).then_some(Finding::Accrued { pairs: accrued }));
        found.extend((paid > 0).then_some(Finding::Paid { pairs: paid }));
        found.extend((written_off > 0).then_some(Finding::WrittenOff { pairs: written_off }));
        found
    }

    pub(crate) fn gauges(&self) -> Gauges {
        let pending = || self.writes.iter().filter(|acknowledged| acknowledged.pending);
        Gauges {
            debt: self.divergent.len() as u64,
            pending: pending().count() as u64,
            oldest_pending: pending().map(|acknowledged| acknowledged.at).min(),
            hints: self.hints.values().map(|hints| u64::from(hints.0)).sum(),
            hint_bytes: self.hints.values().map(|hints| hints.1).sum(),
            oldest_hint: self.hints.values().filter_map(|hints| hints.2).min(),
        }
    }

    pub(crate) fn pending_by_second(&self) -> BTreeMap<u64, u32> {
        let mut by_second = BTreeMap::new();
        for write in self.writes.iter().filter(|acknowledged| acknowledged.pending) {
            *by_second.entry(write.at / 1_000_000).or_default() += 1;
        }
        by_second
    }

    /// Whether a call is about an operation in progress, or about none.
    fn is_live(&self, call: &Call) -> bool {
        let (Call::Wrote { request: asked, .. }
        | Call::Read { request: asked, .. }
        | Call::Ended { request: asked, .. }) = call
        else {
            return true;
        };
        !self.events.iter().any(|(_, call)| match call {
            Call::Wrote { request, .. }
            | Call::Read { request, .. }
            | Call::Ended { request, .. } => request == asked,
            _ => false,
        })
    }

    /// Applies a call to the state, and returns the keys at which a write may be lost now.
    fn apply(&mut self, at: u64, call: &Call, found: &mut Vec<Finding>) -> Vec<u8> {
        match call {
            Call::Assigned(ring) => {
                self.ring = ring.clone();
                return (0..=u8::MAX).collect();
            }
            Call::Holds { node, key, versions } => return self.hold(*node, *key, versions, found),
            Call::Wiped(node) => {
                self.hints.remove(node);
                let held = self.stored.iter().chain(&self.hinted);
                let keys =
                    held.filter(|((holder, _), versions)| holder == node && !versions.0.is_empty());
                let keys = keys.map(|((_, key), _)| *key).collect();
                self.stored.retain(|(holder, _), _| holder != node);
                self.hinted.retain(|(holder, _), _| holder != node);
                return keys;
            }
            Call::Hinted { node, key, versions } => {
                self.hinted.insert((*node, *key), versions.clone());
                return vec![*key];
            }
            Call::Hints { node, held, bytes, oldest } => {
                self.hints.insert(*node, (*held, *bytes, *oldest));
            }
            Call::Wrote { request, write, versions, vanishes } => {
                return vec![self.acknowledge(
                    at,
                    *request,
                    *write,
                    versions,
                    vanishes.unwrap_or(u64::MAX),
                    found,
                )];
            }
            Call::Read { .. } => {
                let position = self.events.len() - 1;
                let read = self.check_read(position, false);
                self.went_back.extend(read.went_back.then_some(position));
                let is_refuted =
                    self.returned(position).is_some_and(|read| self.contradicts(&read));
                self.refuted.extend(is_refuted.then_some(position));
                found.push(Finding::Read(read));
            }
            Call::Ended { request, .. } => found.push(Finding::Failed(self.began(*request).3)),
            Call::Invoked { .. } | Call::Coordinated { .. } | Call::Committed { .. } => {}
        }
        Vec::new()
    }

    fn hold(
        &mut self,
        node: u8,
        key: u8,
        versions: &Versions,
        found: &mut Vec<Finding>,
    ) -> Vec<u8> {
        let before = self.stored.insert((node, key), versions.clone()).unwrap_or_default();
        let had = before.0.len();
        let has = versions.0.len();
        if has >= 2 && has > had {
            found.push(Finding::Merged { branches: has as u16 });
        }
        if had > 0 && has == 0 && !Toy::has_value(&before) {
            // A delete that is dropped has taken effect.
            let at = self.events.last().map_or(0, |event| event.0);
            let deleted = |acknowledged: &&mut Acknowledged| {
                acknowledged.key == key && Toy::has(&before, acknowledged.write)
            };
            for acknowledged in self.writes.iter_mut().filter(deleted) {
                (acknowledged.vanishes, acknowledged.gone) =
                    (acknowledged.vanishes.min(at), acknowledged.gone.min(at));
            }
        }
        let intended = Toy::replicas(&self.ring, &key).contains(&node);
        if intended && had > 0 && has > 0 {
            for acknowledged in
                self.writes.iter_mut().filter(|acknowledged| acknowledged.key == key)
            {
                acknowledged.dropped |= Toy::has(&before, acknowledged.write)
                    && !Toy::has(versions, acknowledged.write);
            }
        }
        if intended || had > 0 || has > 0 { vec![key] } else { Vec::new() }
    }

    fn acknowledge(
        &mut self,
        at: u64,
        request: u32,
        write: u32,
        versions: &Versions,
        vanishes: u64,
        found: &mut Vec<Finding>,
    ) -> u8 {
        let (_, start, (_, key), _) = self.began(request);
        let committed = self.events.iter().rev().find_map(|(_, call)| match call {
            Call::Committed { request: of, acknowledgements, n } if *of == request => {
                Some(n.saturating_sub(*acknowledgements))
            }
            _ => None,
        });
        found.push(Finding::Write(Write {
            latency_us: at - start,
            replica_lag: committed.unwrap_or(0),
        }));
        let following = self.writes.iter().filter(|acknowledged| {
            acknowledged.key == key
                && acknowledged.is_in_frontier()
                && Toy::has(&acknowledged.versions, write)
        });
        let followed = following.clone().count() > 0;
        let gone = following.map(|acknowledged| acknowledged.vanishes).fold(vanishes, u64::min);
        for earlier in self.writes.iter_mut().filter(|acknowledged| {
            acknowledged.key == key && Toy::has(versions, acknowledged.write)
        }) {
            earlier.followed = true;
            earlier.gone = earlier.gone.min(vanishes);
        }
        let versions = versions.clone();
        let pending = true;
        let dropped = false;
        let gone_for_good = false;
        self.writes.push(Acknowledged {
            request,
            key,
            write,
            versions,
            at,
            vanishes,
            gone,
            pending,
            dropped,
            gone_for_good,
            followed,
        });
        key
    }

    fn versions_at(&self, node: u8, key: u8) -> Versions {
        self.stored.get(&(node, key)).cloned().unwrap_or_default()
    }

    fn replicas(&self, key: u8) -> Vec<Versions> {
        Toy::replicas(&self.ring, &key)
            .into_iter()
            .map(|node| self.versions_at(node, key))
            .collect()
    }

    /// Ends the writes that all intended replicas have; if only time has passed, at the instant of vanishing.
    fn converge(&mut self, at: u64, by_time: bool, found: &mut Vec<Finding>) {
        for index in 0..self.writes.len() {
            let acknowledged = &self.writes[index];
            let has = |versions: &Versions| {
                if versions.0.is_empty() {
                    acknowledged.gone <= at
                } else {
                    Toy::has(versions, acknowledged.write)
                }
            };
            if acknowledged.pending && self.replicas(acknowledged.key).iter().all(has) {
                let until = if by_time { acknowledged.gone } else { at };
                found.push(Finding::Converged { took_us: until - acknowledged.at });
                self.writes[index].pending = false;
            }
        }
    }

    fn is_hinted(&self, write: &Acknowledged) -> bool {
        self.hinted
            .iter()
            .any(|((_, key), versions)| *key == write.key && Toy::has(versions, write.write))
    }

    /// Compares the divergent pairs with the previous pairs. `receives` is the pair whose replica has new versions.
    fn diverge(&mut self, at: u64, receives: Option<(u8, u8)>, pairs: &mut [u32; 3]) {
        let mut now = BTreeSet::new();
        for acknowledged in self.writes.iter().filter(|acknowledged| acknowledged.is_in_frontier())
        {
            for node in Toy::replicas(&self.ring, &acknowledged.key) {
                if acknowledged.is_lacked_by(&self.versions_at(node, acknowledged.key), at) {
                    now.insert((acknowledged.key, node));
                }
            }
        }
        pairs[0] += now.difference(&self.divergent).count() as u32;
        for pair in self.divergent.difference(&now) {
            pairs[if Some(*pair) == receives { 1 } else { 2 }] += 1;
        }
        self.divergent = now;
    }

    /// Finds the writes to keys that no node has any more: the pending ones are lost.
    fn lose(&mut self, at: u64, touched: &[u8], found: &mut Vec<Finding>) {
        for index in 0..self.writes.len() {
            let acknowledged = &self.writes[index];
            let counts = |versions: &Versions| versions.0.is_empty() && acknowledged.gone <= at;
            if acknowledged.pending
                && touched.contains(&acknowledged.key)
                && self.is_nowhere(acknowledged)
                && !self.replicas(acknowledged.key).iter().any(counts)
                && (acknowledged.dropped || !self.is_hinted(acknowledged))
            {
                found.push(Finding::Lost {
                    request: acknowledged.request.into(),
                    had_converged: false,
                });
                (self.writes[index].pending, self.writes[index].gone_for_good) = (false, true);
            }
        }
        // The others are owed by nobody, which matters once a replica lacks something.
        let owed = |key: u8| {
            let mut frontier = self
                .writes
                .iter()
                .filter(|acknowledged| acknowledged.key == key && acknowledged.is_in_frontier());
            frontier.any(|acknowledged| {
                self.replicas(key).iter().any(|versions| acknowledged.is_lacked_by(versions, at))
            })
        };
        let gone = self.writes.iter().map(|acknowledged| {
            let for_good = acknowledged.is_in_frontier()
                && (acknowledged.vanishes <= at || !self.is_hinted(acknowledged));
            for_good
                && touched.contains(&acknowledged.key)
                && self.is_nowhere(acknowledged)
                && owed(acknowledged.key)
        });
        for (index, is_gone) in gone.collect::<Vec<_>>().into_iter().enumerate() {
            let acknowledged = &mut self.writes[index];
            if is_gone && acknowledged.vanishes > at {
                found.push(Finding::Lost {
                    request: acknowledged.request.into(),
                    had_converged: true,
                });
            }
            acknowledged.gone_for_good |= is_gone;
        }
    }

    fn is_nowhere(&self, acknowledged: &Acknowledged) -> bool {
        let mut stored = self.stored.iter().filter(|((_, key), _)| *key == acknowledged.key);
        !stored.any(|(_, versions)| Toy::has(versions, acknowledged.write))
    }

    /// Returns the index in the log of an operation's invocation, its instant, its client and key, and its kind.
    fn began(&self, asked: u32) -> (usize, u64, (u8, u8), OperationKind) {
        let found = self.events.iter().enumerate().find_map(|(index, (at, call))| match call {
            Call::Invoked { request, client, key, sort, .. } if *request == asked => {
                Some((index, *at, (*client, *key), *sort))
            }
            _ => None,
        });
        found.expect("what returns has begun")
    }

    fn returned(&self, ended: usize) -> Option<Returned<'_>> {
        let Call::Read { request, answer } = &self.events[ended].1 else { return None };
        let (began, start, (client, key), _) = self.began(*request);
        Some(Returned { began, ended, start, client, key, answer, has_hindsight: false })
    }

    /// Lists the writes to a key that were acknowledged before an index in the log: the write, its client,
    /// the index and the instant of its acknowledgement, when it vanishes, when it was committed, and the moment of
    /// its invocation.
    fn acknowledged(&self, key: u8, before: usize) -> Vec<(u32, u8, usize, u64, u64, u64, u64)> {
        let mut found = Vec::new();
        for (index, (at, call)) in self.events[..before].iter().enumerate() {
            let Call::Wrote { request, write, vanishes, .. } = call else { continue };
            let (began, _, (client, of), _) = self.began(*request);
            if of == key {
                let commits = self.events[..index].iter().rev();
                let committed = commits.filter(|(_, call)| matches!(call, Call::Committed { request: other_request, .. } if other_request == request));
                let committed = committed.map(|event| event.0).next().unwrap_or(*at);
                let vanishes = vanishes.unwrap_or(u64::MAX);
                found.push((*write, client, index, *at, vanishes, committed, moment(began)));
            }
        }
        found
    }
}

impl Acknowledged {
    fn is_in_frontier(&self) -> bool {
        !self.followed && !self.gone_for_good
    }

    /// Whether a replica lacks the write. An empty replica does not lack a write that has vanished.
    fn is_lacked_by(&self, versions: &Versions, at: u64) -> bool {
        if versions.0.is_empty() { self.vanishes > at } else { !Toy::has(versions, self.write) }
    }
}
