//! The interventions of a run and the changes of its members, from which its earlier faults follow.

use std::collections::VecDeque;

use ringside_sim::{Cluster, Entry, EntryKind, Intervention, Observation, ObservationKind};
use ringside_store::{Instant, NodeId};

use super::{Anomalies, Observer};
use crate::faults::{ActiveFaults, Transition};

/// The most interventions that are kept. Chaos at its highest rate causes two a second.
const MAX_INTERVENTIONS: usize = 20_000;

/// The latest interventions, oldest first.
#[derive(Clone, Debug, Default)]
pub(crate) struct Interventions {
    /// The faults before the oldest record.
    pub(crate) first_faults: ActiveFaults,
    /// The time from which these faults are known to have held.
    pub(crate) first_at: Instant,
    records: VecDeque<Record>,
    intervention_count: usize,
}

#[derive(Clone, Debug)]
enum Record {
    Entry(Entry),
    Ring { entry_number: u64, at: Instant, nodes: Vec<NodeId> },
}

/// A transition with its place in the run.
#[derive(Clone, Copy)]
pub(crate) struct FaultStep<'run> {
    /// The number of its journal entry, or of the last entry before it.
    pub(crate) entry_number: u64,
    pub(crate) at: Instant,
    pub(crate) transition: Transition<'run>,
    /// Its intervention, or `None` if nodes have only learnt of a change of members.
    pub(crate) intervention: Option<&'run Intervention>,
}

impl Record {
    const fn intervention(&self) -> Option<(&Entry, &Intervention)> {
        match self {
            Self::Entry(entry @ Entry { kind: EntryKind::Intervention(intervention), .. }) => {
                Some((entry, intervention))
            }
            Self::Entry(_) | Self::Ring { .. } => None,
        }
    }

    fn step(&self) -> Option<FaultStep<'_>> {
        Some(match self {
            Self::Entry(entry) => FaultStep {
                entry_number: entry.number,
                at: entry.at,
                transition: Transition::of(entry)?,
                intervention: self.intervention().map(|(_, intervention)| intervention),
            },
            Self::Ring { entry_number, at, nodes } => FaultStep {
                entry_number: *entry_number,
                at: *at,
                transition: Transition::Ring(nodes),
                intervention: None,
            },
        })
    }
}

impl Interventions {
    /// The entries, oldest first.
    pub(crate) fn iter(&self) -> impl DoubleEndedIterator<Item = &Entry> {
        self.records.iter().filter_map(Record::intervention).map(|(entry, _)| entry)
    }

    /// The steps that lead from the first faults to the present ones.
    pub(crate) fn steps(&self) -> impl DoubleEndedIterator<Item = FaultStep<'_>> {
        self.records.iter().filter_map(Record::step)
    }

    fn push(&mut self, record: Record) {
        self.intervention_count += usize::from(record.intervention().is_some());
        self.records.push_back(record);
        while self.intervention_count > MAX_INTERVENTIONS
            && let Some(oldest) = self.records.pop_front()
        {
            self.intervention_count -= usize::from(oldest.intervention().is_some());
            if let Some(step) = oldest.step() {
                self.first_faults.apply(step.transition);
                self.first_at = step.at;
            }
        }
    }
}

impl Observer for Interventions {
    fn begin(cluster: &Cluster) -> Self {
        Self { first_faults: ActiveFaults::of_cluster(cluster), ..Self::default() }
    }

    fn on_entry(&mut self, entry: &Entry, _: &Anomalies) {
        if matches!(entry.kind, EntryKind::Intervention(_)) || Transition::of(entry).is_some() {
            self.push(Record::Entry(entry.clone()));
        }
    }

    fn on_observation(&mut self, observation: &Observation) {
        if let ObservationKind::Ring { ring, .. } = &observation.kind {
            self.push(Record::Ring {
                entry_number: observation.before.saturating_sub(1),
                at: observation.at,
                nodes: ring.nodes().to_vec(),
            });
        }
    }
}
