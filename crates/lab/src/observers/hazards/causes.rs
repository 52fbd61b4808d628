//! The hazards, and the causes that open them.

use ringside_sim::{ClientId, ClockSkew, Cluster, Entry, EntryKind, Intervention, ObservationKind};
use ringside_store::settings::Order;
use ringside_store::{Event, NodeId, Operation, RequestId};

use super::rings::{do_rings_differ, may_miss_change};
use super::{Hazards, Moment, Setup};
use crate::observers::metrics::MetricsObserver;

/// Something that has happened in a run, and may still do harm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hazard {
    /// An acknowledged write may be on so few replicas that a read misses it.
    FewReplicas(Cause),
    /// A read may have returned an unacknowledged write that a later read misses.
    UnstableReads(Cause),
    /// A write may be on fewer than W replicas. That matters when disks are lost or keys move.
    BelowW,
    /// A write may be only on fallbacks.
    Fallbacks,
    /// This many disks were lost, and a write may have been on only that many.
    DisksLost(u16, u16),
    /// A deleted value may return.
    TombstoneDropped,
    /// A wrong clock may let a value expire at the wrong time.
    Expiry,
    /// Versions were written under another order.
    OtherOrder,
    /// Writers did not report all that they had seen.
    PartialContexts,
    /// A version that a client has seen may be gone.
    SeenVersionLost,
    /// Versions have plain or truncated vectors.
    InexactVectors,
    /// Timestamps from wrong clocks order versions.
    WrongTimestamps,
    /// Registers were switched off, and their ranks may hide later writes.
    RanksEnded,
    /// A register has ranked a write after a read that may have been stale.
    StaleRanks(Cause),
    /// The same, but the read may have missed even an acknowledged write. A client may have seen the write with the
    /// lower rank, and the higher rank may return from anywhere.
    WrongRanks(Cause),
    /// A register may have lost its highest rank.
    RanksLost,
    /// An acknowledged write is only on nodes that are not its replicas.
    Stranded,
    /// Gossip is off while the members change, so their rings may differ for good.
    StalledChange,
    /// Running nodes have removed each other, and form separate clusters.
    Split,
}

/// What a disk holds, with its hints.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DiskContents {
    Nothing,
    /// Other nodes have all of its writes.
    Shared,
    /// It has a write that no other node has.
    Unique,
}

/// A reason why replicas may lack a write that the present quorums rely on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// Writes have used a smaller W.
    SmallerW,
    /// R was lowered.
    SmallerR,
    /// N, the levels or the rules for reads have changed.
    OtherQuorums,
    /// A request has chosen its own R or W.
    OwnQuorum,
    /// A node has lost its disk, or was removed with it.
    DiskLost(NodeId),
    /// A node has joined or left, or running nodes have different rings.
    Members,
    /// A change of members has not waited for a node.
    RingsDiffered,
    /// A request was coordinated outside the clients' data centre.
    OtherCentre,
    /// A request's messages were held during a change of members.
    HeldRequest,
    /// Keys may have had siblings when they became registers.
    Siblings,
}

impl Hazards {
    /// Reads an observation, of which `keys` does not know yet.
    pub(crate) fn on_observation(&mut self, observation: &ObservationKind, keys: &MetricsObserver) {
        match observation {
            ObservationKind::Copy { siblings, .. } | ObservationKind::Hinted { siblings, .. } => {
                self.times.latest_timestamp = siblings
                    .iter()
                    .map(|version| version.written)
                    .fold(self.times.latest_timestamp, Ord::max);
            }
            ObservationKind::Wiped(node) => {
                self.wiped =
                    match keys.key_statuses().filter_map(|key| key.are_shared(*node).min()).min() {
                        None => DiskContents::Nothing,
                        Some(true) => DiskContents::Shared,
                        Some(false) => DiskContents::Unique,
                    };
            }
            _ => {}
        }
    }

    /// Reads an entry of the journal. `cluster` may be ahead of it, but not after a command or while rings change.
    pub(crate) fn on_entry(&mut self, entry: &Entry, cluster: &Cluster) {
        self.now = Moment { at: entry.at, entry: entry.number };
        match &entry.kind {
            EntryKind::Invoked { request, operation, ttl, .. } => {
                self.use_setup();
                self.requests.insert(*request, entry.number);
                self.new_request_at.get_or_insert(entry.at);
                self.on_request(*operation, ttl.is_some());
            }
            EntryKind::Returned { request, .. } => {
                // The oracle counts an acknowledgement under the newest settings.
                self.use_setup();
                self.requests.swap_remove(request);
            }
            EntryKind::Node { node, event } => self.on_event(*node, event, cluster),
            EntryKind::Intervention(intervention) => self.on_intervention(intervention, cluster),
            _ => {}
        }
    }

    fn on_request(&mut self, operation: Operation, has_ttl: bool) {
        if operation == Operation::Get {
            return;
        }
        let w = self.used.quorum.w();
        self.fewest_acks = Some(self.fewest_acks.unwrap_or(w).min(w));
        let expires = has_ttl || self.used.settings.deletes.default_ttl.is_some();
        self.times.has_expiry |= expires;
        if expires && !self.used.wrong_clocks.is_empty() {
            self.open(Hazard::Expiry);
        }
    }

    /// Notes that the request which has just begun has its own R or W.
    pub(crate) fn on_own_quorum(&mut self, operation: Operation, size: u16) {
        let is_read = operation == Operation::Get;
        let usual = if is_read { self.used.quorum.r() } else { self.used.quorum.w() };
        if size < usual || self.used.centres.is_some() {
            self.open(Hazard::FewReplicas(Cause::OwnQuorum));
        }
        if !is_read {
            self.fewest_acks = self.fewest_acks.min(Some(size));
        }
    }

    fn on_event(&mut self, node: NodeId, event: &Event, cluster: &Cluster) {
        let is_for_client = event.request().is_some_and(|id| !ClientId::of(id).is_background());
        // Whatever touches a key may merge its versions under the new setup.
        if is_for_client || event.key().is_some() || matches!(event, Event::Streamed { .. }) {
            self.use_setup();
        }
        if matches!(event, Event::MemberChanged { .. }) {
            self.keep_open(Hazard::UnstableReads(Cause::Members));
        }
        let has_fallbacks = self.used.is_sloppy() || self.is_open(Hazard::Fallbacks);
        match event {
            Event::Coordinating { operation, .. } => {
                self.on_request(*operation, false);
                self.times.has_wrong_timestamps |=
                    *operation != Operation::Get && self.used.wrong_clocks.contains(&node);
                if self.used.overlap_at_home.is_some() && !cluster.is_at_home(node) {
                    self.open(Hazard::FewReplicas(Cause::OtherCentre));
                }
                if cluster.node(node).is_some_and(|view| view.disk.status().is_gone()) {
                    self.on_unexamined_ring(node, cluster);
                }
                if self.are_rings_changing && may_miss_change(cluster, node) {
                    self.open(Hazard::FewReplicas(Cause::RingsDiffered));
                }
            }
            Event::Ranked { request, .. } if let Some(hazard) = self.hazard_of_rank(*request) => {
                self.open(hazard);
            }
            // A change waits for one request timeout, so that no request goes by the old ring. A held request has none.
            Event::MemberChanged { .. }
                if self
                    .requests
                    .keys()
                    .any(|request| cluster.is_waiting_for_delivery(*request)) =>
            {
                self.open(Hazard::FewReplicas(Cause::HeldRequest));
            }
            Event::Truncated { .. } => self.open(Hazard::InexactVectors),
            // A delete that arrives after its grace period is acknowledged, and leaves nothing.
            Event::TombstoneCollected { .. } | Event::Stored { siblings: 0, .. } => {
                self.lose_versions(Hazard::TombstoneDropped);
            }
            Event::HintsExpired { .. } if has_fallbacks => self.lose_versions(Hazard::Fallbacks),
            _ => {}
        }
    }

    /// Returns the hazard of a register's write whose read may have missed a version, at any time since the request began.
    fn hazard_of_rank(&self, request: RequestId) -> Option<Hazard> {
        let later_periods = self
            .periods
            .iter()
            .rev()
            .take_while(|period| period.earlier_requests.contains(&request));
        let periods = self.periods.iter().rev().take(later_periods.count() + 1);
        let hazards = periods.flat_map(|period| {
            let lacks_overlap = period.setup.is_sloppy() || period.setup.overlap() <= 0;
            let hazards = period.hazards.iter().filter_map(|hazard| match *hazard {
                // Joins and leaves must not end the guarantees of registers for good.
                Hazard::FewReplicas(cause @ (Cause::Members | Cause::RingsDiffered))
                | Hazard::UnstableReads(cause) => Some(Hazard::StaleRanks(cause)),
                Hazard::FewReplicas(cause) => Some(Hazard::WrongRanks(cause)),
                _ => None,
            });
            hazards.chain(lacks_overlap.then_some(Hazard::WrongRanks(Cause::OtherQuorums)))
        });
        hazards.min_by_key(|hazard| !matches!(hazard, Hazard::WrongRanks(_)))
    }

    fn on_intervention(&mut self, intervention: &Intervention, cluster: &Cluster) {
        use Intervention as I;
        self.last_cause_entry = self.now.entry;
        match *intervention {
            I::Quorum(_) | I::Levels { .. } | I::Settings(_) | I::Load(_) => {
                self.change_setup(Setup::new(cluster, cluster.quorum(), cluster.levels()));
            }
            I::Clock { node, skew } => {
                let mut setup = self.setup().clone();
                setup.wrong_clocks.retain(|other| *other != node);
                setup.wrong_clocks.extend((skew != ClockSkew::default()).then_some(node));
                self.change_setup(setup);
                if self.times.has_expiry {
                    self.open(Hazard::Expiry);
                }
            }
            // While keys move, even an empty disk has the record of the ranges that it still lacks.
            I::Wipe(_) if self.wiped == DiskContents::Nothing && !self.are_rings_changing => {}
            I::Wipe(node) => self.lose_disk(node, self.wiped),
            I::Remove { node, .. } => {
                // Its versions are not gone for good, because it hands them over whenever it runs.
                self.lose_disk(node, DiskContents::Shared);
                self.removed_nodes.push(node);
            }
            I::Restart(node) => {
                self.counted_nodes.retain(|other| *other != node);
                if do_rings_differ(cluster) {
                    self.keep_open(Hazard::UnstableReads(Cause::Members));
                }
                self.on_unexamined_ring(node, cluster);
                // A removed node hands its versions over, and their ranks may be above those of later writes.
                if self.used.settings.quorum.register && self.removed_nodes.contains(&node) {
                    self.open(Hazard::StaleRanks(Cause::DiskLost(node)));
                }
            }
            I::Join(node) | I::Leave(node) => {
                self.counted_nodes.retain(|other| *other != node);
                self.use_setup();
                self.open(Hazard::UnstableReads(Cause::Members));
                // As a member, a removed node may keep its higher ranks for any time before it hands them over.
                if self.used.settings.quorum.register && self.removed_nodes.contains(&node) {
                    self.open(Hazard::WrongRanks(Cause::DiskLost(node)));
                }
            }
            _ => {}
        }
    }

    /// Notes that a node coordinates again, after it was down or had left. Meanwhile, hazards have closed without a
    /// look at the replicas on its ring.
    fn on_unexamined_ring(&mut self, node: NodeId, cluster: &Cluster) {
        let running = cluster.node(node).and_then(|view| view.node);
        if self.are_rings_changing
            && running.is_some_and(|node| node.ring().nodes() != cluster.ring().nodes())
            && self.periods.iter().any(|period| period.hazards.contains(&Hazard::BelowW))
        {
            self.open(Hazard::FewReplicas(Cause::RingsDiffered));
        }
    }

    fn lose_disk(&mut self, node: NodeId, contents: DiskContents) {
        self.use_setup();
        self.open(Hazard::FewReplicas(Cause::DiskLost(node)));
        let Some(fewest_acks) = self.fewest_acks else { return };
        if contents != DiskContents::Nothing && !self.counted_nodes.contains(&node) {
            self.counted_nodes.push(node);
            self.lost_disks = self.lost_disks.saturating_add(1);
        }
        let hazard = Hazard::DisksLost(self.lost_disks, fewest_acks);
        match (self.lost_disks >= fewest_acks, contents == DiskContents::Unique) {
            (true, true) => self.lose_versions(hazard),
            (true, false) => self.open(hazard),
            (false, true) => self.open(Hazard::SeenVersionLost),
            (false, false) => {}
        }
    }

    /// Opens a hazard by which a version may have left the cluster for good.
    fn lose_versions(&mut self, hazard: Hazard) {
        self.open(Hazard::SeenVersionLost);
        if self.used.settings.quorum.register {
            self.open(Hazard::RanksLost);
        }
        self.open(hazard);
    }

    /// Lists the hazards of going on under `new`, after the setup that was used last.
    pub(super) fn hazards_of_change(&self, new: &Setup) -> Vec<Hazard> {
        let Some(fewest_acks) = self.fewest_acks else { return Vec::new() };
        let old = &*self.used;
        let either_orders_by = |order| old.orders_by(order) || new.orders_by(order);
        let [was_ranked, is_ranked] = [old, new].map(|setup| setup.settings.quorum.register);
        let has_other_order =
            !old.orders_by(new.settings.versions.order) || was_ranked != is_ranked;
        let uses_timestamps = either_orders_by(Order::LastWriteWins) || was_ranked != is_ranked;
        // Quorums can also come to overlap because nodes leave.
        let has_other_replicas = (old.quorum.n(), old.levels) != (new.quorum.n(), new.levels)
            || (old.replicas != new.replicas && old.overlap() <= 0);
        let has_larger_w = new.quorum.w() > old.quorum.w().max(fewest_acks);
        let read_rules = |setup: &Setup| (setup.quorum, setup.has_stable_reads, setup.is_sloppy());
        let hides_context = |setup: &Setup| setup.has_blind_writes || setup.has_read_modify_writes;
        let hazards = [
            (Hazard::UnstableReads(Cause::OtherQuorums), read_rules(old) != read_rules(new)),
            (Hazard::FewReplicas(Cause::SmallerR), new.quorum.r() < old.quorum.r()),
            (Hazard::FewReplicas(Cause::SmallerW), has_larger_w),
            (Hazard::FewReplicas(Cause::OtherQuorums), has_other_replicas),
            (Hazard::Fallbacks, old.is_sloppy() && !new.is_sloppy()),
            (Hazard::PartialContexts, hides_context(old) && !hides_context(new)),
            (
                Hazard::SeenVersionLost,
                has_other_order
                    && new.settings.order() == Order::LastWriteWins
                    && self.may_have_siblings,
            ),
            (
                Hazard::WrongRanks(Cause::Siblings),
                is_ranked && !was_ranked && self.may_have_siblings,
            ),
            (Hazard::OtherOrder, has_other_order),
            (Hazard::InexactVectors, has_other_order && either_orders_by(Order::Plain)),
            (Hazard::WrongTimestamps, self.times.has_wrong_timestamps && uses_timestamps),
            (Hazard::RanksEnded, was_ranked && !is_ranked),
        ];
        hazards.into_iter().filter(|(_, opens)| *opens).map(|(hazard, _)| hazard).collect()
    }
}
