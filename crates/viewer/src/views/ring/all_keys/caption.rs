//! The caption of "All keys". Its first line says what the last change has done to the whole store, and its second says why.

use ringside_lab::fault_history::former_quorums;
use ringside_lab::faults::{Fault, Impact};
use ringside_lab::format::{capitalised, list, share_beside_limit};
use ringside_lab::frame::Frame;
use ringside_lab::guarantees::Strength;
use ringside_lab::slo::READS_FOR_A_RATE;
use ringside_lab::timeline::{CaseKind, ChangeKind, Timeline};
use ringside_lab::views::ring::all_keys::{KeyRange, Outage, Stops};
use ringside_lab::views::ring::ranges::last_member_change;
use ringside_lab::views::ring::{Caption, Side};
use ringside_lab::views::staleness::{
    ClusterChange, Phase, State, Subject, changes, lasting_state, present_outcomes, repairs_since,
};
use ringside_lab::{Duration, Instant, Lab, NodeId, Operation};
use ringside_language::{count, text};
use ringside_planning::compare::QuorumChoice;

use super::AllKeysFrame;
use super::outages::OutageWords;
use crate::format;
use crate::model::Snapshot;
use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;
use crate::views::cases::conflicts::{PartitionEffect, has_shared_keys};
use crate::views::staleness::experiment::{blame_earlier_writes, list_repairs};

/// The time for which a change that has had all its effects stays in the caption.
const NEWS: Duration = Duration::from_secs(20);
/// Hot keys are named if they move the share of failures this far from the share of the ring.
const NOTABLE_SKEW: f64 = 0.05;
/// In a partition, a smaller share of stale reads is left to the cards. Some cold keys stay stale after a short healing.
const NOTABLE_STALE: f64 = 0.03;

/// Returns the caption and its offers. Until the keys `are_counted`, it says nothing that depends on their census.
pub(super) fn finding(
    timeline: &Timeline,
    snapshot: &Snapshot,
    keys: &AllKeysFrame,
    are_counted: bool,
) -> (Caption, Vec<Offer>) {
    let lab = timeline.lab();
    let store = Store {
        lab,
        frame: &snapshot.frame,
        keys,
        words: OutageWords { frame: &snapshot.frame, sides: &snapshot.ring.topology.sides },
        phase: lab.traffic_phase().filter(|_| lab.workload().on),
    };
    let mut faults = lab.faults().list();
    faults.retain(|fault| fault.impact() != Impact::Misdates);
    let is_partitioned = !snapshot.sides.is_empty();
    let is_plain = |fault: &Fault| {
        matches!(fault, Fault::Down(_)) || (*fault == Fault::Cuts && is_partitioned)
    };
    let (caption, mut offers) = if !faults.iter().all(is_plain) {
        store.of_other_faults()
    } else if is_partitioned {
        store.of_partition()
    } else if !faults.is_empty() {
        store.of_crash()
    } else if !are_counted {
        (Caption::new(text!("Counting the keys …"), ""), Vec::new())
    } else {
        store.of_new_ring().or_else(|| store.of_recovery()).unwrap_or_else(|| store.of_health())
    };
    if store.phase.is_none() {
        offers.retain(|offer| *offer != Offer::Partition);
        offers.insert(0, Offer::StartTraffic);
    } else {
        store.offer_cases(timeline, &mut offers);
    }
    (caption, offers)
}

/// The store at one moment.
struct Store<'view> {
    lab: &'view Lab,
    frame: &'view Frame,
    keys: &'view AllKeysFrame,
    words: OutageWords<'view>,
    /// The present phase, or `None` without traffic.
    phase: Option<Phase>,
}

impl Store<'_> {
    /// Adds the offers that lead to the traffic's cases, and to the traffic with the classic conflict.
    fn offer_cases(&self, timeline: &Timeline, offers: &mut Vec<Offer>) {
        let is_writable = |range: &KeyRange| !range.fails(Operation::Put);
        let can_both_write = self.keys.reach.ranges.iter().any(is_writable);
        if self.has_two_running_sides()
            && !self.lab.workload().shared_keys
            && (can_both_write || self.keys.are_conflicts_from_failed_writes)
        {
            offers.push(Offer::ShareKeys);
        }
        let exists = |kind: &CaseKind| match kind {
            CaseKind::Conflict => self.keys.census.conflicts > 0,
            _ => timeline.has_case(*kind),
        };
        offers.extend(CaseKind::ALL.into_iter().filter(exists).map(Offer::Show));
        // Heal has a button of its own.
        if offers.len() > 4 {
            offers.retain(|offer| *offer != Offer::Heal);
        }
    }

    fn has_two_running_sides(&self) -> bool {
        let is_running = |side: &Side| side.nodes.iter().any(|node| self.is_up(*node));
        self.words.sides.len() == 2 && self.words.sides.iter().all(is_running)
    }

    /// Words a partition in which both sides want to write the same keys.
    fn of_shared_keys(&self) -> Option<Caption> {
        let effect = PartitionEffect::of(self.lab).filter(|_| self.has_two_running_sides())?;
        let conflicts = self.keys.census.conflicts;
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
        Some(Caption::new(headline, sentences.join(" ")))
    }

    /// Words the first seconds after such a partition, in which the reads find its conflicts.
    fn of_siblings(&self, event: &str, healed_at: Instant) -> Option<Caption> {
        let phase = self.phase.filter(|phase| phase.from == healed_at && phase.reads > 0)?;
        let effect =
            PartitionEffect::of(self.lab).filter(|_| self.lab.now().since(healed_at) <= NEWS)?;
        let share = share_beside_limit(phase.conflicts, phase.reads, 0.0);
        Some(Caption::new(
            text!("{event}: {share} of the reads return siblings."),
            effect.describe(),
        ))
    }

    fn of_health(&self) -> (Caption, Vec<Offer>) {
        let Some(phase) = self.phase else {
            let headline =
                count!(self.keys.census.stored, "# key is stored.", "# keys are stored.");
            let detail = text!("Start traffic to see what clients get.");
            return (Caption::new(headline, detail), Vec::new());
        };
        let choice = QuorumChoice::of(self.frame).label();
        let guarantee = &self.frame.read_guarantee;
        let detail = match self.lab.describe_overload() {
            Some(overload) => overload,
            None if self.is_only_overtaken() => {
                text!("Every write goes to all replicas, but a read can overtake it.").to_owned()
            }
            None => blame_earlier_writes(self.lab, &phase).unwrap_or_else(|| guarantee.describe()),
        };
        let can_split = self.lab.members().len() > 1;
        let headline = format!("{choice}: {}", self.describe_harm(&phase));
        (Caption::new(headline, detail), Vec::from_iter(can_split.then_some(Offer::Partition)))
    }

    /// Whether reads are stale although no replica lags for long.
    fn is_only_overtaken(&self) -> bool {
        self.frame.read_guarantee.strength() == Strength::Absent
            && self.phase.is_some_and(|phase| phase.stale > 0)
            && self.keys.census.overdue == 0
    }

    /// Gives the stale reads of the phase, and its failures if it has any.
    fn describe_harm(&self, phase: &Phase) -> String {
        let stale = share_beside_limit(phase.stale, phase.reads, self.keys.limits.stale_share);
        let failed = self.failed_share(phase);
        match (phase.stale, phase.failed) {
            (0, 0) if phase.reads == 0 => text!("no read has been answered yet.").to_owned(),
            (0, 0) => text!("no read is stale, and no request fails.").to_owned(),
            (0, _) => text!("{new} of requests fail.", new = failed),
            (_, 0) => text!("{new} of the reads are stale.", new = stale),
            _ => text!("{stale} of the reads are stale, and {failed} of requests fail."),
        }
    }

    fn failed_share(&self, phase: &Phase) -> String {
        share_beside_limit(phase.failed, phase.requests, self.keys.limits.failed_share)
    }

    fn of_other_faults(&self) -> (Caption, Vec<Offer>) {
        let states = lasting_state(self.lab, &[], self.lab.now());
        let states = states.iter().filter(|state| !state.is_side_effect);
        let labels: Vec<String> = states.map(ClusterChange::label).collect();
        let faults = capitalised(&format::first_few(&labels, 2));
        let headline = match &self.phase {
            Some(phase) => format!("{faults}: {}", self.describe_harm(phase)),
            None => format!("{faults}."),
        };
        let detail = text!("With such faults, a request can also fail where no red arc is.");
        let heal = self.lab.faults().holds(Fault::Cuts).then_some(Offer::Heal);
        (Caption::new(headline, detail), Vec::from_iter(heal))
    }

    fn of_partition(&self) -> (Caption, Vec<Offer>) {
        let ranges = &self.keys.reach.ranges;
        let quorum = self.frame.quorum;
        let fails_on_one_side = |range: &KeyRange| {
            matches!(range.outages[..], [Outage { stops: Stops::Both, centre: None, .. }])
        };
        let is_divided = self.has_two_running_sides()
            && self.keys.reach.is_ring_known
            && ranges.iter().all(fails_on_one_side);
        let is_fresh = self.phase.is_some_and(|phase| phase.reads > 0 && phase.stale == 0);
        let headline = match (is_divided, is_fresh) {
            (true, true) => text!("No read is stale, but each key works on only one side."),
            (true, false) => text!("Each key works on only one side of the partition."),
            _ if self.keys.census.overdue > 0 && self.phase.is_some() => {
                text!("Writes cannot cross the partition, so the replicas drift apart.")
            }
            _ => text!("No message crosses the partition."),
        };
        let often_stale =
            self.phase.filter(|phase| phase.stale as f64 >= NOTABLE_STALE * phase.reads as f64);
        let blame = often_stale.and_then(|phase| blame_earlier_writes(self.lab, &phase));
        let mut offers = vec![Offer::Heal];
        if blame.is_some() {
            offers.insert(0, Offer::PartitionAgain);
        } else if self.frame.read_guarantee.overlap <= 0 && !self.frame.read_guarantee.has_levels {
            offers.insert(0, Offer::UseMajorities(quorum.n() / 2 + 1));
        }
        if let Some(caption) = self.of_shared_keys() {
            return (caption, vec![Offer::Heal]);
        }
        let detail = blame.unwrap_or_else(|| match self.describe_worst_outage() {
            Some(_) if is_divided && !self.frame.settings.quorum.sloppy => text!(
                "A request needs {need} of the key’s {n} replicas on its own side.",
                need = self.words.need(Stops::Both),
                n = quorum.n()
            ),
            Some(outage) => outage,
            None => self.describe_doubt().unwrap_or_else(|| {
                text!("Each side reaches enough replicas of every key.").to_owned()
            }),
        });
        (Caption::new(headline, detail), offers)
    }

    fn is_up(&self, node: NodeId) -> bool {
        self.frame.nodes[node.index()].up
    }

    /// Names the clients that cannot read or cannot write the largest part of the ring.
    fn describe_worst_outage(&self) -> Option<String> {
        let reach = &self.keys.reach;
        let mut groups: Vec<Outage> = Vec::new();
        let is_same =
            |one: &Outage, other: &Outage| (one.side, one.centre) == (other.side, other.centre);
        for outage in reach.ranges.iter().flat_map(|range| &range.outages) {
            if !groups.iter().any(|group| is_same(group, outage)) {
                groups.push(*outage);
            }
        }
        let with_shares = groups.into_iter().map(|group| {
            let shares = [Operation::Get, Operation::Put].map(|operation| {
                let is_stopped =
                    |outage: &Outage| is_same(outage, &group) && outage.stops.includes(operation);
                reach.share(&|range| range.outages.iter().any(is_stopped))
            });
            (group, worst_of(shares))
        });
        let (group, (stops, share)) =
            with_shares.max_by(|(_, (_, one)), (_, (_, other))| one.total_cmp(other))?;
        let clients = self.words.clients(group)?;
        let share = ring_share(share);
        Some(match stops {
            Stops::Reads => {
                text!("{clients} cannot read {share} of the ring: too few replicas are in reach.")
            }
            Stops::Writes => {
                text!("{clients} cannot write {share} of the ring: too few replicas are in reach.")
            }
            Stops::Both => {
                text!("{clients} cannot use {share} of the ring: too few replicas are in reach.")
            }
        })
    }

    /// Says why requests can fail although no arc says so, if they can.
    fn describe_doubt(&self) -> Option<String> {
        let doubt = if self.frame.settings.quorum.sloppy {
            text!("Fallbacks take the place of the replicas that a coordinator suspects.")
        } else if !self.keys.reach.is_ring_known || self.frame.read_guarantee.are_ranges_moving {
            text!("Ranges are moving, so a request can also fail where no red arc is.")
        } else {
            return None;
        };
        Some(doubt.to_owned())
    }

    fn of_crash(&self) -> (Caption, Vec<Offer>) {
        let down = self.lab.members_down();
        let nodes = if down.len() > 4 { format::first_few(&down, 3) } else { list(&down) };
        let fault = count!(down.len() as u64, "{nodes} is down", "{nodes} are down");
        let reach = &self.keys.reach;
        let shares =
            [Operation::Get, Operation::Put].map(|kind| reach.share(&|range| range.fails(kind)));
        let (stops, share) = worst_of(shares);
        let mut offers = Vec::from_iter(down.first().copied().map(Offer::Restart));
        if share > 0.0 {
            return (self.of_unavailable_ranges(&fault, stops, share), offers);
        }
        let headline = match &self.phase {
            Some(phase) if phase.own_failed_reads + phase.own_failed_writes > 0 => {
                text!("{fault}, and {share} of requests fail.", share = self.failed_share(phase))
            }
            Some(_) => text!("{fault}, and no new request fails."),
            None => format!("{fault}."),
        };
        let up_count =
            |range: &KeyRange| range.replicas.iter().filter(|node| self.is_up(**node)).count();
        let mut sentences = vec![self.describe_doubt().unwrap_or_else(|| {
            text!(
                "Every key still has {up} of {n} replicas.",
                up = reach.ranges.iter().map(up_count).min().unwrap_or_default(),
                n = self.frame.quorum.n()
            )
        })];
        match self.held_hints() {
            0 => {}
            hints => sentences.push(count!(
                hints,
                "Other nodes hold # hint.",
                "Other nodes hold # hints."
            )),
        }
        if let [node] = down[..]
            && !self.frame.settings.hints.on
            && let Some(neighbour) = self.fellow_replica(node)
        {
            offers.push(Offer::Crash(neighbour));
        }
        (Caption::new(headline, sentences.join(" ")), offers)
    }

    /// Returns the replica that follows a node in one of its ranges.
    fn fellow_replica(&self, node: NodeId) -> Option<NodeId> {
        let range = self.keys.reach.ranges.iter().find(|range| range.replicas[0] == node)?;
        range.replicas.get(1).copied()
    }

    fn held_hints(&self) -> u64 {
        let members = self.lab.members();
        let holders = members.iter().map(|node| &self.frame.nodes[node.index()]);
        holders.flat_map(|node| &node.hints).map(|(_, count)| u64::from(*count)).sum()
    }

    /// Words a crash after which requests of a kind fail on a `part` of the ring.
    fn of_unavailable_ranges(&self, fault: &str, stops: Stops, part: f64) -> Caption {
        let share = ring_share(part);
        if let Some(outage) = self.describe_worst_outage() {
            return Caption::new(text!("{fault}, so some requests fail."), outage);
        }
        let headline = match stops {
            Stops::Reads => text!("{fault}, so reads fail on {share} of the ring."),
            Stops::Writes => text!("{fault}, so writes fail on {share} of the ring."),
            Stops::Both => text!("{fault}, so requests fail on {share} of the ring."),
        };
        let reason = text!("Those keys have too few replicas up for a quorum.");
        let unsent = (stops != Stops::Writes && has_shared_keys(self.lab.workload()))
            .then(|| text!("A client that cannot read does not write.").to_owned());
        let sentences: Vec<String> = [reason.to_owned()]
            .into_iter()
            .chain(unsent.or_else(|| self.describe_skew(stops, part)))
            .collect();
        Caption::new(headline, sentences.join(" "))
    }

    /// Explains by the hot keys why the share of failures differs from the `part` of the ring that fails.
    fn describe_skew(&self, stops: Stops, part: f64) -> Option<String> {
        let hot = self.keys.census.hot.as_ref()?;
        let phase = self.phase.filter(|phase| phase.requests >= 2 * READS_FOR_A_RATE)?;
        let operation = if stops == Stops::Reads { Operation::Get } else { Operation::Put };
        let fails =
            |turn| self.keys.reach.range_at(turn).is_some_and(|range| range.fails(operation));
        let inside = hot.keys.iter().filter(|(_, turn)| fails(*turn)).count();
        let all = hot.keys.len();
        let skew = hot.share * (inside as f64 / all as f64 - part);
        let outcomes = present_outcomes(self.lab, &|_| true);
        let [failed, requests] = match stops {
            Stops::Reads => [outcomes.failed_reads, outcomes.failed_reads + outcomes.reads],
            Stops::Writes => [outcomes.failed_writes, outcomes.failed_writes + outcomes.writes],
            Stops::Both => [phase.failed, phase.requests],
        };
        let measured_skew = failed as f64 / requests.max(1) as f64 - part;
        let is_explained = skew.abs() >= NOTABLE_SKEW && measured_skew / skew >= 0.5;
        let share = share_beside_limit(failed, requests, self.keys.limits.failed_share);
        is_explained
            .then(|| text!("{inside} of the {all} hot keys are among them, so {share} fail."))
    }

    /// Words a join, a leave or a change of N, while its keys move and for a while after that.
    fn of_new_ring(&self) -> Option<(Caption, Vec<Offer>)> {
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
                share = ring_share(self.keys.reach.share(&|range| range.replicas.contains(&node)))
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
        let streamed =
            self.phase_at(at).map_or(0, |phase| repairs_since(self.lab, phase).streaming);
        let detail = if !self.keys.fetches.is_empty() {
            text!("Streaming copies the keys into each dashed segment.").to_owned()
        } else if !self.frame.settings.streaming.on {
            text!("Streaming is off, so a new replica starts empty.").to_owned()
        } else {
            count!(streamed, "Streaming has copied # key.", "Streaming has copied # keys.")
        };
        Some((Caption::new(headline, detail), Vec::new()))
    }

    fn phase_at(&self, at: Instant) -> Option<&Phase> {
        self.lab.phases().iter().rfind(|phase| phase.from <= at)
    }

    /// Words the end of the last fault, while its stale replicas remain and for a while after that.
    fn of_recovery(&self) -> Option<(Caption, Vec<Offer>)> {
        let changes = changes(self.lab);
        let index = changes
            .iter()
            .rposition(|change| change.kind == ChangeKind::Recovery && !change.is_side_effect)?;
        let recovery = &changes[index];
        let age = self.lab.now().since(recovery.at);
        let is_behind = self.keys.stale_count > 0
            && (self.keys.census.overdue > 0 || age <= self.lab.scenario().cluster.request_timeout);
        let is_superseded = changes[index..].iter().any(|later| later.subject == Subject::Quorum)
            || self.lab.now().since(self.lab.phases().last()?.from) > NEWS;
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
            && let Some(caption) = self.of_siblings(&event, recovery.at)
        {
            return Some((caption, Vec::new()));
        }
        if is_behind {
            let stale = self.keys.stale_count;
            let headline = count!(
                stale,
                "{event}: # replica is still stale.",
                "{event}: # replicas are still stale."
            );
            let (detail, offer) = self.describe_repair();
            return Some((Caption::new(headline, detail), Vec::from_iter(offer)));
        }
        let repairs = self.phase_at(recovery.at).map(|phase| repairs_since(self.lab, phase));
        let counts = repairs.and_then(|repairs| list_repairs(repairs, &|_| false));
        let mut sentences =
            Vec::from_iter(counts.map(|counts| text!("Repaired since then: {counts}.")));
        if self.is_only_overtaken() {
            sentences.push(text!("A read can still overtake a new write.").to_owned());
        }
        let detail = sentences.join(" ");
        Some((Caption::new(text!("{event}: the replicas have caught up."), detail), Vec::new()))
    }

    /// Says what works on the stale replicas, and offers the repair that reaches all of them.
    fn describe_repair(&self) -> (&'static str, Option<Offer>) {
        let settings = &self.frame.settings;
        if settings.hints.on && self.held_hints() > 0 {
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
        } else if self.keys.census.hot.is_some() && self.phase.is_some() {
            text!("Read repair fixes only the keys that are read: hot keys at once, others slowly.")
        } else {
            text!("Read repair fixes only the keys that are read.")
        };
        (detail, Some(Offer::SwitchOn(Mechanism::AntiEntropy)))
    }
}

/// Takes the shares of the ring on which reads and on which writes fail, and returns the larger with its kind.
fn worst_of([reads, writes]: [f64; 2]) -> (Stops, f64) {
    match reads.total_cmp(&writes) {
        std::cmp::Ordering::Less => (Stops::Writes, writes),
        std::cmp::Ordering::Equal => (Stops::Both, reads),
        std::cmp::Ordering::Greater => (Stops::Reads, reads),
    }
}

/// Formats a share of the ring. A small part is not rounded to nothing, nor a large part to all.
pub(crate) fn ring_share(share: f64) -> String {
    if (0.01..=0.99).contains(&share) {
        format::whole_percent(share)
    } else {
        format::percent(share)
    }
}
