//! Counts how often each of the store's mechanisms, such as hinted handoff or read repair, has acted during a run.

use ringside_sorted::SortedMap;

use ringside_sim::{Entry, EntryKind, Loss, Observation, ObservationKind, Outcome};
use ringside_store::{Event, NodeId, Response};
use serde::Serialize;

/// Counters of each mechanism, updated from the journal.
///
/// Some fields in this file have a `serde(rename)`, which keeps their names in exported JSON stable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Mechanisms {
    /// Hinted handoff.
    pub hints: HintCounters,
    /// Read repair.
    pub read_repair: RepairCounters,
    /// Merkle anti-entropy.
    pub anti_entropy: ExchangeCounters,
    /// Versions and conflicts.
    pub siblings: SiblingCounters,
    /// Ranges and keys that moved because nodes joined or left.
    pub streaming: StreamCounters,
    /// Deletes and values that expire.
    pub tombstones: TombstoneCounters,
    /// Gossip and suspicion.
    pub failure_detector: DetectorCounters,
    /// Queues and overload at nodes.
    pub mailbox: MailboxCounters,
    /// Digest reads and speculative reads.
    #[serde(rename = "asking")]
    pub read_strategies: ReadStrategyCounters,
    /// The hint counts that each node last reported. Nodes report running totals, so the previous counts are needed
    /// to compute the increase.
    #[serde(skip)]
    hints_by_disk: SortedMap<NodeId, DiskHintCounts>,
}

/// The hint counts of one node's disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct DiskHintCounts {
    /// The number of hints that the disk holds now.
    held: u64,
    /// The total number of hints that the disk has ever kept.
    kept: u64,
    /// The total number of hints that the node merged into its own data or into its other hints.
    adopted: u64,
}

/// Counters of hinted handoff. Every hint that was kept has been delivered, has expired, was dropped, or is still held.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct HintCounters {
    /// Writes that were kept in a hint for an unavailable replica.
    pub writes: u64,
    /// Hints that were kept. This can be less than `writes`, because several writes to one key share one hint.
    pub kept: u64,
    /// Writes that a node refused to keep as a hint, because it held too many hints or the replica had been
    /// unavailable for too long.
    pub refused: u64,
    /// Hints that were delivered to their replica.
    pub delivered: u64,
    /// Hints that expired.
    pub expired: u64,
    /// Hints that were discarded before they could be delivered or expire. Either the node that held the hint lost its
    /// disk, or that node merged the hint into its own data or into its other hints.
    pub dropped: u64,
    /// The highest number of hints that one node has held at once.
    pub most_held: u64,
}

/// Counters of read repair.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct RepairCounters {
    /// Repairs that reads sent to replicas that lacked versions.
    pub sent: u64,
    /// Repairs that changed their replica.
    pub changed: u64,
    /// Reads that delayed their reply until enough replicas held the returned versions.
    pub waited: u64,
}

/// Counters of anti-entropy. In an exchange, two replicas compare their Merkle trees and send the keys that differ.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ExchangeCounters {
    /// Exchanges begun.
    pub begun: u64,
    /// Exchanges completed.
    pub completed: u64,
    /// Exchanges abandoned because the peer stopped answering.
    pub abandoned: u64,
    /// Hashes of Merkle tree nodes that were compared.
    pub hashes_compared: u64,
    /// Keys found to differ.
    pub keys_differing: u64,
    /// Received keys that changed the receiving replica.
    pub keys_fixed: u64,
    /// Differing keys that were postponed to a later batch, because repair is throttled (rate-limited).
    pub throttled: u64,
}

/// Counters of versions and conflicts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct SiblingCounters {
    /// Reads that returned two versions or more.
    pub conflicting_reads: u64,
    /// The total number of versions that the conflicting reads returned.
    pub versions_returned: u64,
    /// The highest number of versions of one key at one replica.
    #[serde(rename = "widest")]
    pub max_versions: u64,
    /// Writes whose vector clock was truncated.
    pub truncated: u64,
}

/// Counters of data that moves when nodes join or leave. In a stream, a node fetches the keys in one range of the ring.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct StreamCounters {
    /// Ranges that a node began to fetch.
    pub begun: u64,
    /// Range fetches that resumed an earlier stream. They are also counted in `begun`.
    pub resumed: u64,
    /// Ranges fetched completely.
    pub completed: u64,
    /// Keys received by streams.
    pub keys: u64,
    /// Keys that a node handed to their new owner and then dropped.
    pub keys_handed_over: u64,
    /// The number of times that a node learned of a change in a member's status, such as joining or leaving.
    #[serde(rename = "standings_learned")]
    pub status_changes_learned: u64,
}

/// Counters of tombstones and expiry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct TombstoneCounters {
    /// Tombstones that were dropped after their grace period, counted at each replica.
    pub collected: u64,
    /// Values that expired, counted at each replica.
    pub expired: u64,
}

/// Counters of failure detectors.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct DetectorCounters {
    /// The number of times that a node began to suspect another node.
    pub suspected: u64,
    /// Suspicions that ended.
    pub recovered: u64,
    /// Suspicions that ended because the suspected node refuted them with a new incarnation number.
    pub refuted: u64,
}

/// Counters of mailboxes. A mailbox is the queue of messages that wait for a busy node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct MailboxCounters {
    /// Messages that were queued.
    pub queued: u64,
    /// The highest number of messages that were queued at one node.
    #[serde(rename = "longest")]
    pub longest_queue: u64,
    /// Messages that a full mailbox refused.
    pub refused: u64,
    /// Requests that a coordinator refused because it had reached its limit of requests in progress.
    pub overloaded: u64,
}

/// Counters of digest reads, in which some replicas send only a hash, and of speculative reads, in which a slow read
/// asks an extra replica.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ReadStrategyCounters {
    /// Answers that contained only a digest, except those that the coordinator ignored.
    pub digests: u64,
    /// Reads in which the replicas' digests differed.
    pub digest_mismatches: u64,
    /// Extra replicas that slow reads asked.
    pub speculated: u64,
    /// Extra replicas whose answer completed the read.
    pub speculations_won: u64,
}

/// The name and the value of a counter.
type CounterRow = (&'static str, u64);

impl Mechanisms {
    /// Returns the name and the non-zero counters of each mechanism. Mechanisms with only zeros are left out.
    pub fn rows(&self) -> Vec<(&'static str, Vec<CounterRow>)> {
        let all: [(&str, Vec<CounterRow>); 9] = [
            ("hinted handoff", self.hints.rows().into()),
            ("read repair", self.read_repair.rows().into()),
            ("anti-entropy", self.anti_entropy.rows().into()),
            ("siblings", self.siblings.rows().into()),
            ("streaming", self.streaming.rows().into()),
            ("deletes and expiry", self.tombstones.rows().into()),
            ("failure detector", self.failure_detector.rows().into()),
            ("mailboxes", self.mailbox.rows().into()),
            ("read strategies", self.read_strategies.rows().into()),
        ];
        let nonzero = all.into_iter().map(|(name, mut rows)| {
            rows.retain(|(_, count)| *count > 0);
            (name, rows)
        });
        nonzero.filter(|(_, rows)| !rows.is_empty()).collect()
    }

    /// Updates the hint counters when a node's hints change or its disk is wiped. The simulator reports these changes
    /// as observations, which are not in the journal.
    pub(crate) fn on_observation(&mut self, observation: &Observation) {
        match observation.kind {
            ObservationKind::Hints { node, held, kept, adopted, .. } => {
                let current = DiskHintCounts { held: u64::from(held), kept, adopted };
                let previous = self.hints_by_disk.insert(node, current).unwrap_or_default();
                self.hints.kept += kept - previous.kept;
                self.hints.dropped += adopted - previous.adopted;
            }
            ObservationKind::Wiped(node) => {
                self.hints.dropped += self.hints_by_disk.remove(&node).map_or(0, |disk| disk.held);
            }
            _ => {}
        }
    }

    /// Updates the counters for one entry of the journal.
    pub(crate) fn on_entry(&mut self, entry: &Entry) {
        match &entry.kind {
            EntryKind::Node { event, .. } => {
                self.count_operation_event(event);
                self.count_background_event(event);
            }
            EntryKind::Queued { waiting, .. } => {
                self.mailbox.queued += 1;
                update_max(&mut self.mailbox.longest_queue, u64::from(*waiting));
            }
            EntryKind::Lost { why: Loss::Full, .. } => self.mailbox.refused += 1,
            EntryKind::Returned {
                outcome: Outcome::Answered(Response::Found { siblings, .. }),
                ..
            } => {
                let live_versions = siblings.values().count() as u64;
                if live_versions > 1 {
                    self.siblings.conflicting_reads += 1;
                    self.siblings.versions_returned += live_versions;
                }
            }
            _ => {}
        }
    }

    /// Counts a node's event, if a client's read or write caused it.
    fn count_operation_event(&mut self, event: &Event) {
        match event {
            Event::Stored { siblings, .. } => {
                update_max(&mut self.siblings.max_versions, u64::from(*siblings));
            }
            Event::Overloaded { .. } => self.mailbox.overloaded += 1,
            Event::Truncated { .. } => self.siblings.truncated += 1,
            Event::DigestAnswered { .. } => self.read_strategies.digests += 1,
            Event::DigestMismatch { .. } => self.read_strategies.digest_mismatches += 1,
            Event::Speculating { .. } => self.read_strategies.speculated += 1,
            Event::SpeculationWon { .. } => self.read_strategies.speculations_won += 1,
            // A read delays its reply until enough replicas hold the result.
            Event::WritingBack { .. } => self.read_repair.waited += 1,
            Event::Repairing { .. } => self.read_repair.sent += 1,
            Event::Repaired { changed, siblings, .. } => {
                self.read_repair.changed += u64::from(*changed);
                update_max(&mut self.siblings.max_versions, u64::from(*siblings));
            }
            Event::HintKept { held, .. } => {
                self.hints.writes += 1;
                update_max(&mut self.hints.most_held, u64::from(*held));
            }
            Event::HintRefused { .. } => self.hints.refused += 1,
            _ => {}
        }
    }

    /// Counts a node's event, if it belongs to background work such as hint delivery, anti-entropy or gossip.
    fn count_background_event(&mut self, event: &Event) {
        match event {
            Event::HintsExpired { dropped, .. } => self.hints.expired += u64::from(*dropped),
            Event::HandedOff { hint: true, .. } => self.hints.delivered += 1,
            // A handoff that is not a hint moves a key to its new owner.
            Event::HandedOff { hint: false, .. } => self.streaming.keys_handed_over += 1,
            Event::ExchangeBegan { .. } => self.anti_entropy.begun += 1,
            Event::HashesCompared { hashes, .. } => {
                self.anti_entropy.hashes_compared += hashes.len() as u64;
            }
            Event::KeysCompared { differing, .. } => {
                self.anti_entropy.keys_differing += differing.len() as u64;
            }
            Event::Exchanged { changed, siblings, .. } => {
                self.anti_entropy.keys_fixed += u64::from(*changed);
                update_max(&mut self.siblings.max_versions, u64::from(*siblings));
            }
            Event::ExchangeThrottled { left, .. } => {
                self.anti_entropy.throttled += u64::from(*left);
            }
            Event::ExchangeEnded { complete: true, .. } => self.anti_entropy.completed += 1,
            Event::ExchangeEnded { complete: false, .. } => self.anti_entropy.abandoned += 1,
            Event::Suspected { .. } => self.failure_detector.suspected += 1,
            Event::Recovered { refuted, .. } => {
                self.failure_detector.recovered += 1;
                self.failure_detector.refuted += u64::from(*refuted);
            }
            Event::MemberChanged { .. } => self.streaming.status_changes_learned += 1,
            Event::StreamBegan { resumed, .. } => {
                self.streaming.begun += 1;
                self.streaming.resumed += u64::from(*resumed);
            }
            Event::Streamed { keys, .. } => self.streaming.keys += u64::from(*keys),
            Event::StreamEnded { .. } => self.streaming.completed += 1,
            Event::Expired { .. } => self.tombstones.expired += 1,
            Event::TombstoneCollected { .. } => self.tombstones.collected += 1,
            _ => {}
        }
    }
}

impl HintCounters {
    const fn rows(&self) -> [CounterRow; 7] {
        [
            ("writes kept", self.writes),
            ("writes not kept", self.refused),
            ("hints kept", self.kept),
            ("hints delivered", self.delivered),
            ("hints expired", self.expired),
            ("hints dropped", self.dropped),
            ("most held by a node", self.most_held),
        ]
    }
}

impl RepairCounters {
    const fn rows(&self) -> [CounterRow; 3] {
        [
            ("repairs sent", self.sent),
            ("changed a replica", self.changed),
            ("reads that waited", self.waited),
        ]
    }
}

impl ExchangeCounters {
    const fn rows(&self) -> [CounterRow; 7] {
        [
            ("exchanges started", self.begun),
            ("completed", self.completed),
            ("abandoned", self.abandoned),
            ("hashes compared", self.hashes_compared),
            ("keys differing", self.keys_differing),
            ("keys fixed", self.keys_fixed),
            ("keys postponed", self.throttled),
        ]
    }
}

impl SiblingCounters {
    const fn rows(&self) -> [CounterRow; 4] {
        // One version per key is the normal case. Report it as zero, so that `Mechanisms::rows` leaves the row out.
        let max_versions = if self.max_versions > 1 { self.max_versions } else { 0 };
        [
            ("conflicting reads", self.conflicting_reads),
            ("versions returned", self.versions_returned),
            ("max siblings per key", max_versions),
            ("clocks truncated", self.truncated),
        ]
    }
}

impl StreamCounters {
    const fn rows(&self) -> [CounterRow; 6] {
        [
            ("ranges started", self.begun),
            ("ranges resumed", self.resumed),
            ("ranges completed", self.completed),
            ("keys fetched", self.keys),
            ("keys handed over", self.keys_handed_over),
            ("membership changes", self.status_changes_learned),
        ]
    }
}

impl TombstoneCounters {
    const fn rows(&self) -> [CounterRow; 2] {
        [("tombstones dropped", self.collected), ("values expired", self.expired)]
    }
}

impl DetectorCounters {
    const fn rows(&self) -> [CounterRow; 3] {
        [
            ("suspicions", self.suspected),
            ("ended", self.recovered),
            ("refuted by the node", self.refuted),
        ]
    }
}

impl MailboxCounters {
    const fn rows(&self) -> [CounterRow; 4] {
        [
            ("messages queued", self.queued),
            ("longest queue", self.longest_queue),
            ("messages refused", self.refused),
            ("requests refused", self.overloaded),
        ]
    }
}

impl ReadStrategyCounters {
    const fn rows(&self) -> [CounterRow; 4] {
        [
            ("digests", self.digests),
            ("digest mismatches", self.digest_mismatches),
            ("speculative reads", self.speculated),
            ("completed by them", self.speculations_won),
        ]
    }
}

fn update_max(max: &mut u64, value: u64) {
    *max = value.max(*max);
}
