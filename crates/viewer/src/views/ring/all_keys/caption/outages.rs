//! The captions of a partition and of crashed nodes: who can use which part of the ring.

use ringside_lab::format::{list, share_beside_limit};
use ringside_lab::slo::READS_FOR_A_RATE;
use ringside_lab::timeline::CaseKind;
use ringside_lab::views::ring::Side;
use ringside_lab::views::ring::all_keys::{Access, Coordinators, KeyRange, Outage, Stops};
use ringside_lab::views::staleness::{are_conflicts_from_failed_writes, recent_outcomes};
use ringside_lab::{NodeId, Operation};
use ringside_language::{count, text};

use super::{Finding, Store};
use crate::format;
use crate::state::offer::Offer;
use crate::views::cases::conflicts::{PartitionEffect, has_shared_keys};
use crate::views::ring::all_keys::rough_percent;
use crate::views::staleness::experiment::{blame_earlier_writes, describe_earlier_failures};

/// Hot keys are named if they move the share of failures this far from the share of the ring.
const NOTABLE_SKEW: f64 = 0.05;
/// In a partition, a smaller share of stale reads is left to the cards. Some cold keys stay stale after a short healing.
const NOTABLE_STALE: f64 = 0.03;

/// The part of the ring on which some requests fail.
#[derive(Clone, Copy)]
struct Loss {
    stops: Stops,
    share: f64,
    is_whole_ring: bool,
}

impl Store<'_> {
    /// Measures where reads fail and where writes fail, and returns the larger part, or `None` if there is neither.
    fn loss(&self, fails: &dyn Fn(&KeyRange, Operation) -> bool) -> Option<Loss> {
        let reach = &self.keys.reach;
        let [reads, writes] = [Operation::Get, Operation::Put]
            .map(|operation| reach.share(&|range| fails(range, operation)));
        let (stops, operation) = match reads.total_cmp(&writes) {
            std::cmp::Ordering::Less => (Stops::Writes, Operation::Put),
            std::cmp::Ordering::Equal => (Stops::Both, Operation::Get),
            std::cmp::Ordering::Greater => (Stops::Reads, Operation::Get),
        };
        let is_whole_ring = reach.ranges.iter().all(|range| fails(range, operation));
        Some(Loss { stops, share: reads.max(writes), is_whole_ring })
            .filter(|loss| loss.share > 0.0)
    }

    /// Returns the part of the ring that is red.
    fn loss_of_everybody(&self) -> Option<Loss> {
        self.loss(&|range, operation| {
            matches!(range.access, Access::Nobody(stops) if stops.includes(operation))
        })
    }

    fn is_every_range(&self, is_meant: fn(Access) -> bool) -> bool {
        self.keys.reach.ranges.iter().all(|range| is_meant(range.access))
    }

    fn is_up(&self, node: NodeId) -> bool {
        self.frame.nodes[node.index()].up
    }

    fn has_two_running_sides(&self) -> bool {
        let is_running = |side: &Side| side.nodes.iter().any(|node| self.is_up(*node));
        self.words.sides.len() == 2 && self.words.sides.iter().all(is_running)
    }

    pub(super) fn of_partition(&self) -> Finding {
        if let Some(loss) = self.loss_of_everybody() {
            return self.of_no_side(loss);
        }
        if let Some(finding) = self.of_shared_keys() {
            return finding;
        }
        let mut finding = self.of_sides();
        let often_stale =
            self.phase.filter(|phase| phase.stale as f64 >= NOTABLE_STALE * phase.reads as f64);
        let guarantee = &self.frame.read_guarantee;
        if let Some(blame) = often_stale.and_then(|phase| blame_earlier_writes(self.lab, &phase)) {
            finding.caption.detail = blame;
            finding.offers.push(Offer::PartitionAgain);
        } else if guarantee.overlap <= 0 && !guarantee.has_levels {
            finding.offers.push(Offer::UseMajorities(self.frame.quorum.n() / 2 + 1));
        }
        let can_both_write =
            self.keys.reach.ranges.iter().any(|range| !range.fails(Operation::Put));
        if self.phase.is_some()
            && self.has_two_running_sides()
            && !self.lab.workload().shared_keys
            && (can_both_write || are_conflicts_from_failed_writes(self.lab))
        {
            finding.offers.push(Offer::ShareKeys);
        }
        finding
    }

    /// Words a partition in which both sides want to write the same keys.
    pub(super) fn of_shared_keys(&self) -> Option<Finding> {
        let effect = PartitionEffect::of(self.lab).filter(|_| self.has_two_running_sides())?;
        let Some(conflicts) = self.conflicts() else { return Some(Finding::counting()) };
        let mut sentences = vec![effect.describe()];
        let headline = match effect {
            PartitionEffect::OneSideWrites => {
                let others =
                    text!("The diamonds come from earlier writes, or from races on one side.");
                sentences.extend((conflicts > 0).then_some(others));
                text!("With R = {r}, the sides do not conflict.", r = self.frame.quorum.r())
            }
            PartitionEffect::DroppedWrites => {
                text!("With shared keys, writes will be lost.").to_owned()
            }
            PartitionEffect::FailedWritesStay | PartitionEffect::BothSidesWrite => count!(
                conflicts,
                "With shared keys, # key is in conflict.",
                "With shared keys, # keys are in conflict."
            ),
        };
        Some(Finding::new(headline, sentences.join(" ")).about(CaseKind::Conflict))
    }

    /// Words a partition in which every side lacks a quorum for some ranges.
    fn of_no_side(&self, loss: Loss) -> Finding {
        let nobody =
            if self.words.sides.len() == 2 { text!("Neither side") } else { text!("No side") };
        let keys = if loss.is_whole_ring {
            text!("any key").to_owned()
        } else {
            text!("the keys on {share} of the ring", share = rough_percent(loss.share))
        };
        let headline = match loss.stops {
            Stops::Reads => text!("{nobody} can read {keys}."),
            Stops::Writes => text!("{nobody} can write {keys}."),
            Stops::Both => text!("{nobody} can read or write {keys}."),
        };
        let need = self.words.need(loss.stops);
        Finding::new(headline, text!("No side reaches enough replicas (needed: {need})."))
            .about(CaseKind::FailedRequest)
    }

    /// Words a partition in which some side can use each range.
    fn of_sides(&self) -> Finding {
        if self.is_every_range(|access| matches!(access, Access::OnlySide(_))) {
            let headline = if self.phase.is_some_and(|phase| phase.reads > 0 && phase.stale == 0) {
                text!("Each key works on only one side, so no read is stale.")
            } else {
                text!("Each key works on only one side of the partition.")
            };
            return Finding::new(headline, self.describe_rule()).about(CaseKind::FailedRequest);
        }
        if self.is_every_range(|access| {
            matches!(access, Access::OnlySide(_) | Access::OneSideWrites(_))
        }) {
            return Finding::new(
                text!("Each key can be written on only one side."),
                text!("Where the other side can still read it, it may get a stale value."),
            )
            .about(CaseKind::StaleRead);
        }
        let is_drifting = self.keys.census.as_ref().is_some_and(|census| census.overdue > 0);
        let headline = if is_drifting && self.phase.is_some() {
            text!("Writes cannot cross the partition, so the replicas drift apart.")
        } else {
            text!("No message crosses the partition.")
        };
        let detail = self
            .describe_worst_outage()
            .unwrap_or_else(|| text!("Each side reaches enough replicas of every key.").to_owned());
        Finding {
            cases: vec![CaseKind::StaleRead, CaseKind::FailedRequest],
            ..Finding::new(headline, detail)
        }
    }

    /// Says which side gets a range. Its place between two nodes does not tell.
    fn describe_rule(&self) -> String {
        let quorum = self.frame.quorum;
        let n = quorum.n();
        let need = quorum.r().max(quorum.w());
        if self.frame.read_guarantee.has_levels {
            text!("A range works on the side that has a quorum of its replicas.").to_owned()
        } else if self.frame.placement.is_some()
            || self.keys.reach.ranges.len() > self.lab.members().len()
            || n == 1
        {
            text!("A range works on the side that has {need} of its {n} replicas.")
        } else {
            text!(
                "A range’s replicas are the next {n} nodes clockwise. It works on the side that has {need} of them."
            )
        }
    }

    /// Names the clients that cannot read or cannot write the largest part of the ring.
    fn describe_worst_outage(&self) -> Option<String> {
        let outages = self.keys.reach.ranges.iter().flat_map(|range| &range.outages);
        let mut groups: Vec<Coordinators> = Vec::new();
        for outage in outages {
            if !groups.contains(&outage.coordinators) {
                groups.push(outage.coordinators);
            }
        }
        let losses = groups.into_iter().filter_map(|group| {
            let loss = self.loss(&|range, operation| {
                let is_stopped = |outage: &Outage| {
                    outage.coordinators == group && outage.stops.includes(operation)
                };
                range.outages.iter().any(is_stopped)
            });
            Some((group, loss?))
        });
        let (group, loss) =
            losses.max_by(|(_, one), (_, other)| one.share.total_cmp(&other.share))?;
        let clients = self.words.clients(group)?;
        let keys = if loss.is_whole_ring {
            text!("any key" in "cannot use").to_owned()
        } else {
            text!("{share} of the ring", share = rough_percent(loss.share))
        };
        Some(match loss.stops {
            Stops::Reads => text!("{clients} cannot read {keys}: too few replicas are in reach."),
            Stops::Writes => text!("{clients} cannot write {keys}: too few replicas are in reach."),
            Stops::Both => text!("{clients} cannot use {keys}: too few replicas are in reach."),
        })
    }

    /// Words crashed nodes. Returns `None` if requests fail although every range has its quorum.
    pub(super) fn of_crash(&self) -> Option<Finding> {
        let down = self.lab.members_down();
        let nodes = if down.len() > 4 { format::first_few(&down, 3) } else { list(&down) };
        let fault = count!(down.len() as u64, "{nodes} is down", "{nodes} are down");
        let mut offers = Vec::from_iter(down.first().copied().map(Offer::Restart));
        let finding = if let Some(loss) = self.loss_of_everybody() {
            self.of_unavailable_ranges(&fault, loss).about(CaseKind::FailedRequest)
        } else if let Some(outage) = self.describe_worst_outage() {
            Finding::new(text!("{fault}, so some requests fail."), outage)
                .about(CaseKind::FailedRequest)
        } else {
            if let [node] = down[..]
                && !self.frame.settings.hints.on
            {
                offers.extend(self.fellow_replica(node).map(Offer::Crash));
            }
            self.of_harmless_crash(&fault)?
        };
        Some(Finding { offers, ..finding })
    }

    fn of_harmless_crash(&self, fault: &str) -> Option<Finding> {
        let headline = match &self.phase {
            Some(phase) if phase.own_failed_reads + phase.own_failed_writes > 0 => return None,
            Some(_) => text!("{fault}, and no new request fails."),
            None => format!("{fault}."),
        };
        let up_count =
            |range: &KeyRange| range.replicas.iter().filter(|node| self.is_up(**node)).count();
        let mut sentences = vec![text!(
            "Every key still has at least {up} of {n} replicas.",
            up = self.keys.reach.ranges.iter().map(up_count).min().unwrap_or_default(),
            n = self.frame.quorum.n()
        )];
        let failures = self.phase.map(|phase| phase.failed).filter(|failed| *failed > 0);
        sentences.extend(failures.map(describe_earlier_failures));
        Some(Finding::new(headline, sentences.join(" ")))
    }

    /// Returns the replica that follows a node in one of its ranges.
    fn fellow_replica(&self, node: NodeId) -> Option<NodeId> {
        let range = self.keys.reach.ranges.iter().find(|range| range.replicas[0] == node)?;
        range.replicas.get(1).copied()
    }

    fn of_unavailable_ranges(&self, fault: &str, loss: Loss) -> Finding {
        let share = rough_percent(loss.share);
        let headline = match loss.stops {
            Stops::Reads => text!("{fault}, so reads fail on {share} of the ring."),
            Stops::Writes => text!("{fault}, so writes fail on {share} of the ring."),
            Stops::Both => text!("{fault}, so requests fail on {share} of the ring."),
        };
        let mut sentences =
            vec![text!("Those keys have too few replicas up for a quorum.").to_owned()];
        if loss.stops != Stops::Writes && has_shared_keys(self.lab.workload()) {
            sentences.push(text!("A client that cannot read does not write.").to_owned());
        } else {
            sentences.extend(self.describe_skew(loss));
        }
        Finding::new(headline, sentences.join(" "))
    }

    /// Explains by the hot keys why the share of failures on the card differs from the part of the ring that fails.
    fn describe_skew(&self, loss: Loss) -> Option<String> {
        let hot = self.keys.census.as_ref()?.hot.as_ref()?;
        self.phase.filter(|phase| phase.requests >= 2 * READS_FOR_A_RATE)?;
        let outcomes = recent_outcomes(self.lab, &|_| true)?;
        // A write of a busy key moves to another key, so the reads show the hot keys best.
        let (operation, failed, requests) = match loss.stops {
            Stops::Writes => (Operation::Put, outcomes.failed_writes, outcomes.writes),
            Stops::Both if self.keys.are_quorums_equal => {
                let [failed, sent] = outcomes.failed_and_sent();
                (Operation::Get, failed, sent)
            }
            Stops::Reads | Stops::Both => (Operation::Get, outcomes.failed_reads, outcomes.reads),
        };
        let fails = |turn: &&f64| {
            self.keys.reach.range_at(**turn).is_some_and(|range| range.fails(operation))
        };
        let inside = hot.turns.iter().filter(fails).count();
        let all = hot.turns.len();
        let skew = hot.share * (inside as f64 / all as f64 - loss.share);
        let measured_skew = failed as f64 / requests.max(1) as f64 - loss.share;
        let is_explained = skew.abs() >= NOTABLE_SKEW && measured_skew / skew >= 0.5;
        let share = share_beside_limit(failed, requests, 0.0);
        is_explained.then(|| {
            count!(
                inside as u64,
                "# of the {all} hot keys is among them, so {share} fail.",
                "# of the {all} hot keys are among them, so {share} fail."
            )
        })
    }
}
