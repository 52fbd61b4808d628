//! Checks counters and sets. Each seed generates a *plan*: a random cluster with random faults. This module runs the
//! plan with every key declared as a counter or a set.
//!
//! A naive model records every update. After all faults are healed, the replicas of a key must agree on a value and a
//! vector clock. The value must equal what the model computes from the updates that the clock includes. The clock must
//! include every acknowledged update, unless all disks that stored the update were lost. No read may
//! break an invariant that is guaranteed for counters and sets.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, anyhow, bail, ensure};
use ringside_lab::guarantees::{Finding, Invariant, invariants};
use ringside_lab::scenario::DeclaredKey;
use ringside_lab::{Command, Lab};
use ringside_sim::{ClientId, Entry, EntryKind, Intervention, Outcome};
use ringside_store::crdt::{DataType, State};
use ringside_store::version::{Dot, Siblings, VersionVector};
use ringside_store::{
    Event, Instant, Key, NodeId, Operation, RequestId, Response, UnavailableReason,
};

use super::checkers::{check_none_was_guaranteed, unguaranteed_invariants};
use super::data_type_reads::ReadRules;
use super::plan::Plan;
use super::sometimes::CaseCounts;
use super::split::{Removals, Side};
use super::{CHECK_PERIOD, QUIESCENCE_TIMEOUT, quiescence};

/// The maximum number of keys in the workload. It is small, so that each key gets many concurrent updates.
const MAX_KEYS: u32 = 4;

/// An update, and what the journal has reported about it.
#[derive(Debug)]
struct Update {
    key: Key,
    operation: Operation,
    value: String,
    /// The updates that the client had seen when it made this update. A remove from a set cancels only the adds in
    /// `seen`.
    seen: VersionVector,
    /// The update's dot, which is the unique ID that the store gave it. `None` until the update has a dot.
    dot: Option<Dot>,
    /// The number of the journal entry that acknowledged the update.
    acknowledged_entry: Option<u64>,
    /// The nodes that stored the update when it was made, and have not lost their disks since.
    holders: BTreeSet<NodeId>,
    /// Whether any node has lost its disk since the update began.
    any_disk_lost_since: bool,
}

/// The naive model, which records all updates of a run and counts its stale reads.
#[derive(Debug, Default)]
struct Model {
    updates: BTreeMap<RequestId, Update>,
    /// The reads in progress, each with its key and the number of the journal entry that invoked it.
    pending_reads: BTreeMap<RequestId, (Key, u64)>,
    /// The updates that each client has seen of each key. The `Option` says how the client learned of the updates:
    /// - `None`: by reading the key.
    /// - `Some(member)`: from the acknowledgement that the client got when it added `member` to the set.
    seen: BTreeMap<(ClientId, Key, Option<String>), VersionVector>,
    stale_read_count: u64,
    read_rules: ReadRules,
    removals: Removals,
}

/// Runs a plan on counters and sets. `seed` decides which keys are counters.
///
/// # Errors
///
/// Returns a description of the property that was violated.
pub fn check(mut plan: Plan, seed: u64, case_counts: &mut CaseCounts) -> Result<()> {
    let scenario = &mut plan.scenario;
    scenario.workload.keys = scenario.workload.keys.min(MAX_KEYS);
    scenario.workload.shared_keys = true;
    let types = [DataType::Counter, DataType::Set].into_iter().cycle().skip(seed as usize % 2);
    scenario.keys = (0..MAX_KEYS)
        .zip(types)
        .map(|(number, data_type)| DeclaredKey {
            key: format!("k{number}"),
            data_type: Some(data_type),
            ..DeclaredKey::default()
        })
        .collect();
    let mut lab = Lab::open(plan.scenario.clone()).expect("every plan has a valid scenario");
    let mut model = Model::default();
    for (at, command) in &plan.commands {
        model.advance(&mut lab, *at);
        model.execute(&mut lab, command.clone());
    }
    model.advance(&mut lab, plan.end);
    for command in plan.healing_commands(lab.cluster().nodes().count() as u16) {
        model.execute(&mut lab, command);
    }
    let mut result = Err(anyhow!("the cluster was never checked"));
    while result.is_err() && lab.now() < plan.end + QUIESCENCE_TIMEOUT {
        let next_check = lab.now() + CHECK_PERIOD;
        model.advance(&mut lab, next_check);
        result = model.check(&lab, &plan, case_counts);
    }
    result
        .and_then(|()| check_none_was_guaranteed(&mut lab, model.read_rules.take_violations()))
        .context("with counters and sets")
}

impl Model {
    fn advance(&mut self, lab: &mut Lab, until: Instant) {
        lab.advance_with(until, u64::MAX, &mut |entry| self.observe(entry));
    }

    /// Executes a command, and passes the resulting journal entries to the model.
    fn execute(&mut self, lab: &mut Lab, command: Command) {
        let first_entry = lab.entries_written();
        // The cluster may refuse the command in its current state.
        let _ = lab.command(command);
        lab.journal(first_entry..lab.entries_written()).for_each(|entry| self.observe(entry));
    }

    fn observe(&mut self, entry: &Entry) {
        self.read_rules.observe(entry);
        self.removals.observe(entry);
        match &entry.kind {
            // An operation without a value is a read.
            EntryKind::Invoked { request, key, value: None, .. } => {
                self.pending_reads.insert(*request, (key.clone(), entry.number));
            }
            EntryKind::Invoked { request, operation, key, value: Some(value), .. } => {
                let value = value.as_str().to_owned();
                let mut seen = self.client_seen_mut(*request, key, None).clone();
                seen.merge(self.client_seen_mut(*request, key, Some(value.clone())));
                let update = Update {
                    key: key.clone(),
                    operation: *operation,
                    value,
                    seen,
                    dot: None,
                    acknowledged_entry: None,
                    holders: BTreeSet::new(),
                    any_disk_lost_since: false,
                };
                self.updates.insert(*request, update);
            }
            EntryKind::Node { node, event: Event::Stored { request, dot, .. } } => {
                let update = self.updates.get_mut(request).expect("only updates are stored");
                update.dot = Some(*dot);
                update.holders.insert(*node);
            }
            EntryKind::Node {
                event: Event::Coordinating { request, dot: Some(dot), .. }, ..
            } => {
                let update = self.updates.get_mut(request).expect("only updates have dots");
                assert!(update.dot.is_none(), "an update is applied twice: {entry:?}");
                update.dot = Some(*dot);
            }
            EntryKind::Node {
                event: Event::QuorumFailed { request, cause: UnavailableReason::TooFewNodes, .. },
                ..
            } => {
                // The coordinator refused the request without applying it, so the update never happened.
                self.updates.remove(request);
            }
            EntryKind::Returned { request, outcome } => {
                self.finish_operation(entry.number, *request, outcome);
            }
            EntryKind::Intervention(
                Intervention::Wipe(node) | Intervention::Remove { node, .. },
            ) => {
                for update in self.updates.values_mut() {
                    update.holders.remove(node);
                    update.any_disk_lost_since = true;
                }
            }
            _ => {}
        }
    }

    /// Records an operation's result. A read is stale if it lacks an update that was acknowledged before the read
    /// began.
    fn finish_operation(&mut self, entry_number: u64, request: RequestId, outcome: &Outcome) {
        match (outcome, self.pending_reads.remove(&request)) {
            (Outcome::Answered(Response::Found { siblings, .. }), Some((key, invoked_entry))) => {
                let clock = siblings.clock();
                let is_missed = |update: &Update| {
                    update
                        .acknowledged_entry
                        .is_some_and(|acknowledged_entry| acknowledged_entry < invoked_entry)
                        && update.dot.is_some_and(|dot| !clock.contains(dot))
                };
                let is_stale = self.updates_of(&key).any(is_missed);
                self.stale_read_count += u64::from(is_stale);
                self.client_seen_mut(request, &key, None).merge(&clock);
            }
            (Outcome::Answered(Response::Stored { version }), _) => {
                let update = self.updates.get_mut(&request).expect("only updates are stored");
                update.acknowledged_entry = Some(entry_number);
                if update.operation == Operation::Add {
                    let key = update.key.clone();
                    let member = update.value.clone();
                    self.client_seen_mut(request, &key, Some(member)).merge(version.past.vector());
                }
            }
            _ => {}
        }
    }

    /// Returns the vector in `self.seen` for the client that made `request`. Inserts an empty vector if there is none.
    fn client_seen_mut(
        &mut self,
        request: RequestId,
        key: &Key,
        member: Option<String>,
    ) -> &mut VersionVector {
        self.seen.entry((ClientId::of(request), key.clone(), member)).or_default()
    }

    fn updates_of<'model>(&'model self, key: &'model Key) -> impl Iterator<Item = &'model Update> {
        self.updates.values().filter(move |update| update.key == *key)
    }

    /// Checks a healed cluster against the model: the number of stale reads, and the value and durability of each key.
    fn check(&self, lab: &Lab, plan: &Plan, case_counts: &mut CaseCounts) -> Result<()> {
        let split = quiescence::check(lab.cluster(), &self.removals)?;
        // The oracle is the lab's own detector of stale reads.
        let counted = lab.measured().staleness.stale;
        ensure!(
            counted == self.stale_read_count,
            "the oracle counts {counted} stale reads, and the model {}",
            self.stale_read_count
        );
        if let Some(sides) = split {
            sides.iter().try_for_each(|side| self.check_keys(lab, plan, side))?;
            case_counts.split_runs += 1;
            return Ok(());
        }
        self.check_keys(lab, plan, &lab.cluster().nodes().map(|node| node.id).collect())?;
        let agreement = invariants(lab, None)
            .into_iter()
            .find(|status| status.invariant == Invariant::Agreement);
        if let Some(Finding::Broken(evidence)) = agreement.map(|status| status.finding) {
            bail!("{}", evidence.why);
        }
        Ok(())
    }

    /// Checks each key on the nodes of one side, which are all nodes unless the cluster is split.
    fn check_keys(&self, lab: &Lab, plan: &Plan, side: &Side) -> Result<()> {
        let is_durable = !unguaranteed_invariants(lab).contains(&Invariant::Durable);
        for declared in &plan.scenario.keys {
            let key = lab.key(&declared.key);
            let nodes = lab.cluster().nodes().filter(|node| side.contains(&node.id));
            let mut replica_siblings = nodes.filter_map(|node| node.disk.get(&key));
            let agreed_siblings = replica_siblings.next().cloned().unwrap_or_default();
            ensure!(
                replica_siblings.all(|other| *other == agreed_siblings),
                "the replicas of {key} differ"
            );
            self.check_value(&key, &agreed_siblings)?;
            self.check_durability(&key, &agreed_siblings, plan, side, is_durable)?;
        }
        Ok(())
    }

    /// Checks the state on which the replicas agree. Its value must equal the value that the model computes from the
    /// updates in the state's clock.
    fn check_value(&self, key: &Key, agreed_siblings: &Siblings) -> Result<()> {
        let Some(state) = agreed_siblings.state() else { return Ok(()) };
        let clock = agreed_siblings.clock();
        let included: Vec<(&Update, Dot)> = self
            .updates_of(key)
            .filter_map(|update| Some((update, update.dot.filter(|dot| clock.contains(*dot))?)))
            .collect();
        let included_updates_with =
            |operation| included.iter().filter(move |(update, _)| update.operation == operation);
        let expected = match state {
            State::Counter(_) => vec![
                (included_updates_with(Operation::Add).count() as i128
                    - included_updates_with(Operation::Subtract).count() as i128)
                    .to_string(),
            ],
            State::Set(_) => {
                let is_removed = |add: &Update, dot| {
                    included_updates_with(Operation::Remove)
                        .any(|(remove, _)| remove.value == add.value && remove.seen.contains(dot))
                };
                let surviving_adds = included_updates_with(Operation::Add)
                    .filter(|(add, dot)| !is_removed(add, *dot));
                let members: BTreeSet<String> =
                    surviving_adds.map(|(add, _)| add.value.clone()).collect();
                members.into_iter().collect()
            }
        };
        ensure!(
            state.values() == expected,
            "{key} is {:?}, but its updates give {expected:?}",
            state.values()
        );
        // The clock must not count any update that the model does not know.
        let updates_in_clock: u64 = clock.iter().map(|(_, update_count)| update_count).sum();
        ensure!(
            updates_in_clock == included.len() as u64,
            "{key} has {updates_in_clock} dots for {} updates",
            included.len()
        );
        Ok(())
    }

    /// Checks that the replicas lack an acknowledged update only if every disk that held the update may have been lost.
    /// If durability is guaranteed, the replicas must have every acknowledged update.
    fn check_durability(
        &self,
        key: &Key,
        agreed_siblings: &Siblings,
        plan: &Plan,
        side: &Side,
        is_guaranteed: bool,
    ) -> Result<()> {
        // A change of membership or of N moves keys to other nodes, and the journal does not say which disks hold an
        // update afterwards. So if keys can move, the loss of any disk excuses a missing update.
        let can_keys_move = plan.commands.iter().any(|(_, command)| {
            matches!(
                command,
                Command::Join(_)
                    | Command::Leave(_)
                    | Command::Remove { .. }
                    | Command::Quorum { .. }
            )
        });
        let clock = agreed_siblings.clock();
        let may_be_lost = |update: &Update| {
            update.holders.is_disjoint(side) || (can_keys_move && update.any_disk_lost_since)
        };
        for update in self.updates_of(key).filter(|update| update.acknowledged_entry.is_some()) {
            let is_included = update.dot.is_some_and(|dot| clock.contains(dot));
            ensure!(is_included || may_be_lost(update), "{key} lacks {update:?}");
            ensure!(
                is_included || !is_guaranteed,
                "durability is guaranteed, but {key} lacks {update:?}"
            );
        }
        Ok(())
    }
}
