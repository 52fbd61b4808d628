//! Follows the joins and leaves of a typed example, and finds out which keys really arrive at their new replicas.

use ringside_language::{count, text};
use ringside_sim::{Entry, EntryKind};
use ringside_sorted::SortedMap;
use ringside_store::{Event, Instant, NodeId, Operation};

use super::ring_reports::RingChange;
use super::{Move, Report};
use crate::lab::Lab;
use crate::scenario::Command;

/// The `join` and `leave` lines of an example, in the order of their times.
#[derive(Debug)]
pub(super) struct MemberChanges {
    records: Vec<ChangeRecord>,
    /// The number of records whose keys have been checked.
    checked_count: usize,
}

#[derive(Debug)]
struct ChangeRecord {
    at: Instant,
    /// The last moment before the example's next command, by which the change has ended.
    check_at: Instant,
    /// The report on the ranges, without the keys.
    report: Report,
    has_keys: bool,
    /// The keys whose replicas change, each with whether its new replica is still waiting for it.
    moves: Vec<(Move, bool)>,
}

impl MemberChanges {
    pub(super) fn new(lab: &Lab) -> Self {
        let scenario = lab.scenario();
        let lines = scenario.example.iter().flat_map(|example| &example.lines);
        let ring_of =
            |members: &[NodeId]| lab.cluster().partitioning().ring(members.iter().copied());
        let mut members: Vec<NodeId> = (0..scenario.cluster.nodes).map(NodeId).collect();
        let mut n = scenario.cluster.n;
        // The keys so far, each with whether it was written. An exercise about the ring only places its keys.
        let mut keys: SortedMap<&str, bool> =
            scenario.keys.iter().map(|key| (key.key.as_str(), false)).collect();
        let mut records = Vec::new();
        for (event, line) in scenario.events.iter().zip(lines) {
            match &event.command {
                Command::Join(node) | Command::Leave(node) | Command::Remove { node, .. } => {
                    let before = ring_of(&members);
                    members.retain(|member| member != node);
                    members.extend(matches!(event.command, Command::Join(_)).then_some(*node));
                    let change =
                        RingChange { lab, node: *node, n, before, after: ring_of(&members) };
                    let next = scenario.events.iter().find(|other| other.at > event.at);
                    let check_at_us =
                        next.map_or(scenario.duration.as_us(), |next| next.at.as_us() - 1);
                    let moves = keys.iter().filter_map(|(key, is_written)| {
                        let moved = change.move_of(key)?;
                        let is_awaited = *is_written && moved.to.is_some();
                        Some((moved, is_awaited))
                    });
                    let mut record = ChangeRecord {
                        at: Instant::ZERO + event.at,
                        check_at: Instant::from_us(check_at_us),
                        report: change.report(*line),
                        has_keys: !keys.is_empty(),
                        moves: moves.collect(),
                    };
                    if matches!(event.command, Command::Remove { .. }) {
                        record.mark_as_removal(*node);
                    }
                    records.push(record);
                }
                Command::Quorum { n: new_n, .. } => n = *new_n,
                Command::Preload { key, .. } => _ = keys.insert(key, true),
                other if let Some(request) = other.request() => {
                    *keys.entry(request.key).or_default() |= request.operation != Operation::Get;
                }
                _ => {}
            }
        }
        Self { records, checked_count: 0 }
    }

    /// Counts a tombstone as arrived if its new replica drops it before the check.
    pub(super) fn observe(&mut self, entry: &Entry) {
        let EntryKind::Node { node, event: Event::TombstoneCollected { key, .. } } = &entry.kind
        else {
            return;
        };
        let unchecked = self.records[self.checked_count..].iter_mut();
        let begun = unchecked.take_while(|record| record.at <= entry.at);
        for (moved, is_awaited) in begun.flat_map(|record| &mut record.moves) {
            *is_awaited &= moved.to != Some(*node) || moved.what != key.name();
        }
    }

    /// Returns the time at which the run must stop for [`Self::check`].
    pub(super) fn next_check(&self) -> Option<Instant> {
        self.records.get(self.checked_count).map(|record| record.check_at)
    }

    /// Looks at the disks of the new replicas, for each change that has ended by `now`.
    pub(super) fn check(&mut self, lab: &Lab, now: Instant) {
        while self.next_check().is_some_and(|at| at <= now) {
            for (moved, is_awaited) in &mut self.records[self.checked_count].moves {
                let replica = moved.to.and_then(|node| lab.cluster().node(node));
                *is_awaited &=
                    replica.is_none_or(|view| view.disk.get(&lab.key(&moved.what)).is_none());
            }
            self.checked_count += 1;
        }
    }

    /// Reports the changes that have begun. Only those that have ended name their keys.
    pub(super) fn reports(&self, now: Instant) -> Vec<Report> {
        let (checked, others) = self.records.split_at(self.checked_count);
        let unfinished = others.iter().take_while(|record| record.at <= now);
        let reports = checked.iter().map(ChangeRecord::report_with_keys);
        reports.chain(unfinished.map(|record| record.report.clone())).collect()
    }
}

impl ChangeRecord {
    /// Says that the node was removed, and so has sent no key itself.
    fn mark_as_removal(&mut self, node: NodeId) {
        let removal = text!(
            "{node} is down, so it is removed. The others restore its keys from any replica that is left."
        );
        self.report.reason = format!("{removal} {}", self.report.reason);
        for (moved, _) in self.moves.iter_mut().filter(|(moved, _)| moved.to.is_some()) {
            moved.from = None;
        }
    }

    fn report_with_keys(&self) -> Report {
        let moves_that = |are_awaited: bool| -> Vec<Move> {
            let moves = self.moves.iter().filter(|(_, is_awaited)| *is_awaited == are_awaited);
            moves.map(|(moved, _)| moved.clone()).collect()
        };
        let moved_keys = moves_that(false);
        let missing = moves_that(true);
        let mut sentences = vec![self.report.reason.clone()];
        if !moved_keys.is_empty() {
            sentences.push(text!("Keys that move: {moves}.", moves = Move::list(&moved_keys)));
        }
        if !missing.is_empty() {
            sentences.push(count!(
                missing.len() as u64,
                "One key should move, but nothing arrives: {moves}.",
                "# keys should move, but nothing arrives: {moves}.",
                moves = Move::list(&missing)
            ));
        }
        if self.has_keys && self.moves.is_empty() {
            sentences.push(text!("None of the example’s keys moves.").to_owned());
        }
        Report { reason: sentences.join(" "), moved_keys, ..self.report.clone() }
    }
}
