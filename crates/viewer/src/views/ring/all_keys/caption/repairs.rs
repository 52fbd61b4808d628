//! The captions without a fault: moving ranges, and the repair of what a fault has left.

use ringside_lab::fault_history::former_quorums;
use ringside_lab::faults::Fault;
use ringside_lab::format::share_beside_limit;
use ringside_lab::timeline::{CaseKind, ChangeKind};
use ringside_lab::views::ring::all_keys::Census;
use ringside_lab::views::ring::ranges::last_member_change;
use ringside_lab::views::staleness::{RepairTally, State, Subject, changes, repair_tally};
use ringside_lab::{Duration, Instant};
use ringside_language::{count, text};

use super::{Finding, NEWS, Store};
use crate::format;
use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;
use crate::views::cases::conflicts::PartitionEffect;
use crate::views::ring::all_keys::rough_percent;
use crate::views::staleness::describe_present_convergence;
use crate::views::staleness::experiment::describe_repairs;

impl Store<'_> {
    /// Words a join, a leave or a change of N, while its keys move and for a while after that.
    pub(super) fn of_new_ring(&self) -> Option<Finding> {
        let n = self.frame.quorum.n();
        let n_changed_at =
            former_quorums(self.lab).into_iter().rfind(|(_, old)| old.n() != n).map(|(at, _)| at);
        let member = last_member_change(self.lab).filter(|change| Some(change.at) >= n_changed_at);
        let at = member.map(|change| change.at).or(n_changed_at)?;
        let is_moving = self.frame.read_guarantee.are_ranges_moving;
        let phase = self.lab.phases().last()?;
        if !is_moving && (at < phase.from || self.lab.now().since(at) > NEWS) {
            return None;
        }
        let ring_nodes = self.lab.cluster().ring().nodes();
        let headline = match member.map(|change| (change.node, change.joins)) {
            Some((node, true)) if ring_nodes.contains(&node) => text!(
                "{node} has joined, and is a replica for {share} of the ring.",
                share =
                    rough_percent(self.keys.reach.share(&|range| range.replicas.contains(&node)))
            ),
            Some((node, true)) => text!("{node} joins, and is no replica yet."),
            Some((node, false)) if ring_nodes.contains(&node) => {
                text!("{node} leaves, and is still a replica.")
            }
            Some((node, false)) => text!("{node} is gone, and other nodes have its ranges."),
            None => count!(
                ring_nodes.len().min(n.into()) as u64,
                "N is now {n}, so each key has # replica.",
                "N is now {n}, so each key has # replicas."
            ),
        };
        let streamed = self.tally_since(at).streaming;
        let detail = if !self.frame.settings.streaming.on {
            text!("Streaming is off, so a new replica starts empty.").to_owned()
        } else if is_moving {
            count!(
                streamed,
                "So far, # key has arrived by streaming.",
                "So far, # keys have arrived by streaming."
            )
        } else {
            count!(streamed, "Streaming has copied # key.", "Streaming has copied # keys.")
        };
        Some(Finding::new(headline, detail))
    }

    fn tally_since(&self, at: Instant) -> RepairTally {
        let phase = self.lab.phases().iter().rfind(|phase| phase.from <= at);
        phase.map_or_default(|phase| repair_tally(self.lab, phase))
    }

    /// Words the end of the last fault, while its stale replicas remain and for a while after that.
    pub(super) fn of_recovery(&self, census: &Census) -> Option<Finding> {
        let changes = changes(self.lab);
        let index = changes
            .iter()
            .rposition(|change| change.kind == ChangeKind::Recovery && !change.is_side_effect)?;
        let recovery = &changes[index];
        let age = self.lab.now().since(recovery.at);
        let is_behind = self.keys.stale_count > 0
            && (census.overdue > 0 || age <= self.lab.scenario().cluster.request_timeout);
        let phase = self.lab.phases().last()?;
        let timeout = self.lab.scenario().cluster.request_timeout;
        // A later change is a part of the recovery only if it has found the replicas still behind.
        let is_of_recovery = phase.from <= recovery.at
            || phase.oldest_pending_before.is_some_and(|at| at + timeout < phase.from);
        let is_superseded = changes[index..].iter().any(|later| later.subject == Subject::Quorum)
            || !is_of_recovery
            || self.lab.now().since(phase.from) > NEWS;
        if is_superseded && !is_behind {
            return None;
        }
        let when = match age.as_us() / 1_000_000 {
            0 => text!("just now").to_owned(),
            seconds => text!(
                "{time} ago",
                time = format::configured_duration(Duration::from_secs(seconds))
            ),
        };
        let event = match recovery.state {
            State::Ended(Fault::Cuts) | State::LinkHealed(..) => text!("Healed {when}"),
            State::Ended(Fault::Down(node) | Fault::Paused(node)) => {
                text!("{node} came back {when}")
            }
            _ => text!("The fault ended {when}"),
        };
        if recovery.state == State::Ended(Fault::Cuts)
            && let Some(finding) = self.of_conflicts(&event, recovery.at)
        {
            return Some(finding);
        }
        if is_behind {
            let headline = count!(
                self.keys.stale_count,
                "{event}: # replica is still stale.",
                "{event}: # replicas are still stale."
            );
            let (detail, offer) = self.describe_repair(census);
            let finding = Finding::new(headline, detail).about(CaseKind::StaleRead);
            return Some(Finding { offers: Vec::from_iter(offer), ..finding });
        }
        Some(self.of_finished_recovery(&event, recovery.at))
    }

    /// Words the end of a fault that has left no stale replica, or whose stale replicas are repaired.
    fn of_finished_recovery(&self, event: &str, at: Instant) -> Finding {
        let phases = self.lab.phases();
        let has_failed_writes = phases.iter().any(|phase| phase.own_failed_writes > 0);
        let (headline, first_sentence) = if has_failed_writes
            && !self.frame.settings.anti_entropy.on
        {
            let warning = text!("A failed write is not undone, so they can still differ.");
            (text!("{event}: the replicas have the acknowledged writes."), Some(warning.to_owned()))
        } else if phases
            .iter()
            .rfind(|phase| phase.from <= at)
            .is_some_and(|phase| phase.backlog_before == 0)
        {
            (text!("{event}: the fault has left no stale replica."), None)
        } else {
            (text!("{event}: the replicas have caught up."), describe_present_convergence(self.lab))
        };
        let tally = describe_repairs(self.lab, self.tally_since(at), &|_| false);
        Finding::new(
            headline,
            first_sentence.into_iter().chain(tally).collect::<Vec<_>>().join(" "),
        )
    }

    /// Words the first seconds after a partition with shared keys, in which its conflicts come to light.
    fn of_conflicts(&self, event: &str, healed_at: Instant) -> Option<Finding> {
        let phase = self.phase.filter(|phase| phase.from == healed_at && phase.reads > 0)?;
        let effect =
            PartitionEffect::of(self.lab).filter(|_| self.lab.now().since(healed_at) <= NEWS)?;
        let headline = match self.keys.lost_writes {
            Some(lost) => count!(
                lost,
                "{event}: # write has been lost so far.",
                "{event}: # writes have been lost so far."
            ),
            None => text!(
                "{event}: {share} of the reads return siblings.",
                share = share_beside_limit(phase.conflicts, phase.reads, 0.0)
            ),
        };
        Some(Finding::new(headline, effect.describe()).about(CaseKind::Conflict))
    }

    /// Says what works on the stale replicas, and offers the repair that reaches all of them.
    fn describe_repair(&self, census: &Census) -> (&'static str, Option<Offer>) {
        let settings = &self.frame.settings;
        let mut members = self.lab.members().into_iter();
        if settings.hints.on && members.any(|node| !self.frame.nodes[node.index()].hints.is_empty())
        {
            return (text!("Other nodes hold the missed writes as hints, and deliver them."), None);
        }
        if settings.anti_entropy.on {
            let detail = text!(
                "Anti-entropy compares Merkle trees, so it also fixes keys that nobody reads."
            );
            return (detail, Some(Offer::ShowTrees));
        }
        let detail = if !Mechanism::ReadRepair.is_on(settings) {
            text!("No repair is on, so a key stays stale until it is written again.")
        } else if census.hot.is_some() && self.phase.is_some() {
            text!("Read repair fixes only the keys that are read: hot keys at once, others slowly.")
        } else {
            text!("Read repair fixes only the keys that are read.")
        };
        (detail, Some(Offer::SwitchOn(Mechanism::AntiEntropy)))
    }
}
