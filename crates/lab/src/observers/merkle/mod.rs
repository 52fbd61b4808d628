//! Records the latest anti-entropy exchanges, in which two nodes compare their Merkle trees and repair the differences.
//!
//! The records are built from journal entries and from observations. An observation is a report in which the simulator
//! reveals state that the journal does not contain, such as both nodes' versions of a key.
//!
//! The journal drops its older entries within seconds, so this module keeps its own records: all running exchanges, the
//! latest exchanges that found a difference, and the latest exchanges that found none.

mod record;

pub use record::{ExchangeEnding, MessageFate};
pub(crate) use record::{ExchangeRecord, SentMessage};

use ringside_sorted::SortedMap;
use ringside_sorted::sort_by_key;
use std::collections::VecDeque;
use std::sync::Arc;

use ringside_sim::{
    Cluster, Endpoint, Entry, EntryKind, Envelope, Intervention, MessageKind, Observation,
    ObservationKind,
};
use ringside_store::{Event, Instant, NodeId, RequestId};

use super::{Anomalies, Observer};
use record::BucketComparison;

/// The maximum length of each of the two lists of ended exchanges in [`Exchanges`].
const MAX_ENDED_EXCHANGES: usize = 24;
/// The maximum number of running exchanges that are tracked. A cluster of a hundred nodes runs fewer than this.
const MAX_RUNNING_EXCHANGES: usize = 512;

/// The latest exchanges of a run.
#[derive(Clone, Debug, Default)]
pub(crate) struct Exchanges {
    /// The running exchanges. Each exchange is identified by a request ID.
    running: SortedMap<RequestId, Arc<ExchangeRecord>>,
    /// The last ended exchanges that found a difference, oldest first.
    ended_with_differences: VecDeque<Arc<ExchangeRecord>>,
    /// The last ended exchanges that found no difference, oldest first.
    ended_without_differences: VecDeque<Arc<ExchangeRecord>>,
}

impl Observer for Exchanges {
    const READS_MESSAGES: bool = true;

    fn begin(_: &Cluster) -> Self {
        Self::default()
    }

    fn on_observation(&mut self, observation: &Observation) {
        let at = observation.at;
        match &observation.kind {
            ObservationKind::ExchangeBegun(begun) => {
                if self.running.len() == MAX_RUNNING_EXCHANGES {
                    self.running.pop_first();
                }
                let record = ExchangeRecord::new(at, (**begun).clone());
                self.running.insert(begun.exchange, Arc::new(record));
            }
            ObservationKind::ExchangeSent(sent) => {
                let (Endpoint::Node(from), Endpoint::Node(to)) =
                    (sent.message.from, sent.message.to)
                else {
                    return;
                };
                self.update_record(sent.message.request, |record| {
                    record.add_message(at, from, to, sent);
                });
            }
            ObservationKind::KeyDiffers(differing_key) => {
                self.update_record(differing_key.exchange, |record| {
                    record.add_differing_key(at, (**differing_key).clone());
                });
            }
            ObservationKind::Copy { .. }
            | ObservationKind::Hinted { .. }
            | ObservationKind::Basis { .. }
            | ObservationKind::Named { .. }
            | ObservationKind::Told { .. }
            | ObservationKind::Updating { .. }
            | ObservationKind::Wiped(_)
            | ObservationKind::Hints { .. }
            | ObservationKind::Ring { .. }
            | ObservationKind::Detector(_) => {}
        }
    }

    fn on_entry(&mut self, entry: &Entry, _: &Anomalies) {
        let at = entry.at;
        match &entry.kind {
            EntryKind::Delivered { message } => self.set_fate(message, MessageFate::Arrived(at)),
            EntryKind::Lost { message, why } => self.set_fate(message, MessageFate::Lost(at, *why)),
            EntryKind::Node { node, event } => self.observe_event(at, *node, event),
            EntryKind::Intervention(Intervention::Crash(node) | Intervention::Wipe(node)) => {
                // An exchange cannot continue without its initiator, which is `ends[0]`.
                self.interrupt_exchanges(at, |record| record.header.ends[0] == *node);
            }
            EntryKind::Intervention(Intervention::Settings(settings))
                if !settings.anti_entropy.on =>
            {
                self.interrupt_exchanges(at, |_| true);
            }
            _ => {}
        }
    }
}

impl Exchanges {
    /// Records that a message of an exchange has arrived or was lost. Ignores messages of other kinds.
    fn set_fate(&mut self, message: &Envelope, fate: MessageFate) {
        if matches!(
            message.kind,
            MessageKind::TreeHashes | MessageKind::TreeKeys | MessageKind::TreeVersions
        ) {
            self.update_record(message.request, |record| record.set_fate(message.id, fate));
        }
    }

    /// Adds a node's event to the record of the exchange that the event belongs to.
    fn observe_event(&mut self, at: Instant, node: NodeId, event: &Event) {
        match event {
            Event::HashesCompared { exchange, hashes, .. } => {
                self.update_record(*exchange, |record| {
                    record.add_hash_comparison(at, node, hashes);
                });
            }
            Event::KeysCompared { exchange, same, differing, .. } => {
                let same_key_count = *same;
                let differing_key_count = differing.len() as u32;
                let comparison =
                    BucketComparison { at, by: node, same_key_count, differing_key_count };
                self.update_record(*exchange, |record| record.bucket_comparisons.push(comparison));
            }
            Event::Exchanged { exchange, key, changed, .. } => {
                self.update_record(*exchange, |record| {
                    record.add_key_transfer(at, node, key, *changed);
                });
            }
            Event::ExchangeThrottled { exchange, left: deferred_count } => {
                self.update_record(*exchange, |record| record.deferred_key_count += deferred_count);
            }
            Event::ExchangeEnded { exchange, complete, .. } => {
                let ending =
                    if *complete { ExchangeEnding::Complete } else { ExchangeEnding::TimedOut };
                self.end_exchange(at, *exchange, ending);
            }
            _ => {}
        }
    }

    /// Ends the running exchanges for which `should_end` is true. This is needed after a crash or a change of settings.
    fn interrupt_exchanges(&mut self, at: Instant, should_end: impl Fn(&ExchangeRecord) -> bool) {
        let records = self.running.values().filter(|record| should_end(record));
        let exchanges: Vec<RequestId> = records.map(|record| record.id()).collect();
        exchanges
            .into_iter()
            .for_each(|exchange| self.end_exchange(at, exchange, ExchangeEnding::Interrupted));
    }

    /// Moves a running exchange to one of the lists of ended exchanges. If that list is full, drops its oldest record.
    fn end_exchange(&mut self, at: Instant, exchange: RequestId, ending: ExchangeEnding) {
        let Some(mut record) = self.running.remove(&exchange) else { return };
        Arc::make_mut(&mut record).ended = Some((at, ending));
        let has_differences = record.differing_key_count > 0;
        let ended = if has_differences {
            &mut self.ended_with_differences
        } else {
            &mut self.ended_without_differences
        };
        if ended.len() == MAX_ENDED_EXCHANGES {
            ended.pop_front();
        }
        ended.push_back(record);
    }

    /// Applies `change` to the record of an exchange, if the record is still kept. Ended exchanges are searched too,
    /// because the last message of an exchange arrives after its end.
    fn update_record(&mut self, exchange: RequestId, change: impl FnOnce(&mut ExchangeRecord)) {
        let ended =
            self.ended_with_differences.iter_mut().chain(&mut self.ended_without_differences);
        let record = match self.running.get_mut(&exchange) {
            Some(running) => Some(running),
            None => ended.rev().find(|record| record.id() == exchange),
        };
        if let Some(record) = record {
            change(Arc::make_mut(record));
        }
    }

    /// Lists the records of the running exchanges.
    pub(crate) fn running(&self) -> impl Iterator<Item = &ExchangeRecord> {
        self.running.values().map(|record| &**record)
    }

    /// Lists the kept records, newest first.
    pub(crate) fn newest_first(&self) -> Vec<&ExchangeRecord> {
        let all = self
            .running
            .values()
            .chain(&self.ended_with_differences)
            .chain(&self.ended_without_differences);
        let mut all: Vec<&ExchangeRecord> = all.map(|record| &**record).collect();
        sort_by_key(&mut all, |record| std::cmp::Reverse((record.began_at, record.id())));
        all
    }

    /// Returns the record of a running or ended exchange, or `None` if the record is no longer kept.
    pub(crate) fn find(&self, exchange: RequestId) -> Option<&ExchangeRecord> {
        let ended = self.ended_with_differences.iter().chain(&self.ended_without_differences);
        let record = self.running.get(&exchange);
        record
            .or_else(|| ended.rev().find(|record| record.id() == exchange))
            .map(|record| &**record)
    }
}
