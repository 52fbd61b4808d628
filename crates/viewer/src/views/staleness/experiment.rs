//! What a control is meant to show: the quantities that it trades, and the reason.
//!
//! The control and the state in which it was used choose the quantities. The reason also follows the measurements since.
//! Where several changes or faults could be the cause, there is no reason.
//!
//! `tests/viewer/claims.rs` checks that each control shows its effect.

use ringside_lab::fault_history::former_quorums;
use ringside_lab::faults::{Aspect, Fault, Impact};
use ringside_lab::format::{configured_duration, configured_duration_ms, first_few};
use ringside_lab::frame::Frame;
use ringside_lab::guarantees::{Strength, guarantee_under, read_guarantee};
use ringside_lab::settings::{Ask, Order};
use ringside_lab::story::Percentile;
use ringside_lab::timeline::ChangeKind;
use ringside_lab::views::staleness::{
    ClusterChange, OperationKind, Phase, RepairTally, Subject, has_fault_ended,
    is_rate_raised_without_limit, present_node_figures, repair_tally,
};
use ringside_lab::{Lab, Levels, Quorum, Settings};
use ringside_language::{count, text};

use super::quantity::Quantity;
use super::quantity::Quantity::{
    Backlog, Conflicts, Failed, LostWrites, MissedOwn, RefusedHints, Stale, Wait,
};
use super::setting_claims::describe_hint_limit;
use crate::format::describe_unlimited_nodes;
use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;
use crate::views::staleness::strips::{MAX_NAMED_CHANGES, NamedPhase, main_changes};

/// The point of a change.
pub(super) struct Claim {
    /// The main effect or the gain, and then the price.
    pub(super) quantities: Vec<Quantity>,
    /// Whether the first quantity stays in the caption even if it has not moved.
    pub(super) teaches_no_change: bool,
    pub(super) reason: Option<String>,
    /// The step that shows an effect, if the change has none by itself.
    pub(super) next_step: Option<Offer>,
}

impl Claim {
    pub(super) fn new(quantities: [Quantity; 2], reason: Option<String>) -> Self {
        Self { quantities: quantities.into(), teaches_no_change: false, reason, next_step: None }
    }

    /// Creates a claim whose first quantity is quoted even if it has not moved.
    pub(super) fn always(quantities: [Quantity; 2], reason: Option<String>) -> Self {
        Self { teaches_no_change: true, ..Self::new(quantities, reason) }
    }

    /// Gives all latencies the chosen percentile, or else that of the first, because they share a row.
    pub(super) fn use_one_percentile(&mut self, mut chosen: Option<Percentile>) {
        for quantity in &mut self.quantities {
            if let Wait(_, percentile) = quantity {
                *percentile = *chosen.get_or_insert(*percentile);
            }
        }
    }
}

/// The last changes, with the phases on their two sides.
pub(super) struct Experiment<'run> {
    pub(super) lab: &'run Lab,
    pub(super) frame: &'run Frame,
    pub(super) before: Option<&'run NamedPhase>,
    pub(super) present: &'run NamedPhase,
}

impl Experiment<'_> {
    pub(super) fn claim(&self) -> Claim {
        let Some(before) = self.before else {
            return Claim::new([Stale, Failed], self.describe_outage());
        };
        let changes = main_changes(&self.present.changes);
        let mut claim = match &changes[..] {
            [only] => self.of_change(only, &before.counts),
            several => {
                let mut claim = Claim::new([Failed, Stale], None);
                for change in several.iter().rev().take(MAX_NAMED_CHANGES) {
                    claim.quantities.extend(self.of_change(change, &before.counts).quantities);
                }
                // These reasons are true whichever of the changes has caused them.
                match several.last() {
                    Some(last)
                        if last.kind == ChangeKind::Recovery && self.lab.faults().is_empty() =>
                    {
                        claim.reason = self.describe_repair();
                    }
                    Some(last) if is_of_settings_panel(last) => {
                        let own = self.of_change(last, &before.counts);
                        claim = Claim {
                            quantities: [own.quantities, claim.quantities].concat(),
                            ..own
                        };
                    }
                    _ => {}
                }
                claim
            }
        };
        if self.present.rare.lost_writes > 0 {
            claim.quantities.insert(1, LostWrites);
        }
        // The answer to a new setting comes first.
        if self.present.rare.refused_hints > 0 && !changes.last().is_some_and(is_of_settings_panel)
        {
            claim.quantities.insert(0, RefusedHints);
            claim.reason = describe_hint_limit(self.frame).or(claim.reason);
        }
        claim
    }

    fn of_change(&self, change: &ClusterChange, before: &Phase) -> Claim {
        let of_harm = |quantities| Claim::new(quantities, self.describe_outage());
        let former_harm = if before.own_failed_reads + before.own_failed_writes > before.stale {
            Failed
        } else {
            Stale
        };
        let quorum = self.frame.quorum;
        match (&change.subject, change.kind) {
            (Subject::Quorum, _) => self.of_quorum(before),
            (Subject::Setting(path), _) => self.of_setting(path, before),
            (Subject::Other(Aspect::Coordinator), _) => Claim::always([MissedOwn, Stale], None),
            (Subject::ReadShare | Subject::KeyCount | Subject::OtherTraffic(_), _)
                if self.lab.workload().shared_keys =>
            {
                self.of_shared_keys()
            }
            (_, ChangeKind::Cut) if before.faults > 0 => {
                let trade = blame_earlier_writes(self.lab, &self.present.counts).map(|_| {
                    text!("With R + W > N, only writes from before can still be missed.").to_owned()
                });
                Claim::new([Stale, Failed], trade.or_else(|| self.describe_outage()))
            }
            (_, ChangeKind::Cut) if quorum.r().max(quorum.w()) > 1 => of_harm([Failed, Stale]),
            // A write that needs all replicas leaves none stale. If it fails, it leaves a sibling.
            (_, ChangeKind::NodeDown) => match quorum.n() {
                1 => of_harm([Failed, Stale]),
                n if n == quorum.w() => of_harm([Failed, Conflicts]),
                _ => Claim { teaches_no_change: before.faults == 0, ..of_harm([Failed, Backlog]) },
            },
            (Subject::Node(_), ChangeKind::Recovery) => {
                let settings = &self.frame.settings;
                let repairs = Mechanism::ReadRepair.is_on(settings)
                    || settings.hints.on
                    || settings.anti_entropy.on;
                Claim {
                    teaches_no_change: !repairs,
                    ..Claim::new([Backlog, former_harm], self.describe_repair())
                }
            }
            (_, ChangeKind::Recovery) => Claim::new([former_harm, Backlog], self.describe_repair()),
            (Subject::Fault(Fault::Slow(_)), _) => self.of_slow_node(),
            (Subject::Other(Aspect::Workload), _)
                if is_rate_raised_without_limit(self.lab) && self.lab.faults().is_empty() =>
            {
                Claim {
                    next_step: Some(Offer::LimitNodes),
                    ..Claim::new(
                        [Quantity::READ_P99, Failed],
                        Some(describe_unlimited_nodes().to_owned()),
                    )
                }
            }
            (
                Subject::Fault(Fault::Overloaded(_))
                | Subject::Other(Aspect::Workload | Aspect::Service)
                | Subject::ReadShare
                | Subject::KeyCount
                | Subject::OtherTraffic(_),
                _,
            ) => of_harm([Quantity::READ_P99, Failed]),
            (Subject::Other(Aspect::Latency | Aspect::Legs | Aspect::Regions), _) => {
                of_harm([median(OperationKind::Write), Stale])
            }
            _ => of_harm([Stale, Failed]),
        }
    }

    fn of_quorum(&self, before: &Phase) -> Claim {
        let new = self.frame.quorum;
        let replaced = former_quorums(self.lab).into_iter().find(|(at, _)| *at > before.from);
        let old = replaced.map_or(new, |(_, old)| old);
        let kind = if old.r() == new.r() { OperationKind::Write } else { OperationKind::Read };
        let outage = self.describe_outage();
        let slowness = self.describe_slowness(kind).filter(|_| old.n() == new.n());
        let waits_in_tail = self.frame.settings.quorum.ask != Ask::All
            && !self.lab.faults().nodes_with(Impact::Slows).is_empty();
        let cost = match kind {
            _ if has_outage(self.lab) => Failed,
            OperationKind::Read if waits_in_tail => Quantity::READ_P99,
            _ => median(kind),
        };
        let is_weaker = new.r() + new.w() < old.r() + old.w();
        let quantities =
            if is_weaker || slowness.is_some() { [cost, Stale] } else { [Stale, cost] };
        let replicas = (old.n() < new.n() && self.lab.faults().is_empty()).then(|| {
            text!("More replicas survive more crashes, but a write takes longer to reach them all.").to_owned()
        });
        let blame = blame_earlier_writes(self.lab, &self.present.counts);
        // Those writes stay on their side for as long as the partition lasts.
        let next_step =
            (blame.is_some() && !self.lab.sides().is_empty()).then_some(Offer::PartitionAgain);
        Claim { next_step, ..Claim::new(quantities, slowness.or(blame).or(outage).or(replicas)) }
    }

    fn of_shared_keys(&self) -> Claim {
        let (harm, number) = match self.frame.settings.order() {
            Order::LastWriteWins => (LostWrites, self.present.rare.lost_writes),
            Order::Dotted | Order::Plain => (Conflicts, self.present.counts.conflicts),
        };
        let is_race = number > 0 && self.lab.phases().iter().all(|phase| phase.faults == 0);
        let reason = is_race.then(|| {
            text!("Even without a fault, two clients can write one key at once.").to_owned()
        });
        Claim::always([harm, Stale], reason)
    }

    fn of_slow_node(&self) -> Claim {
        // A read that asks only R replicas has no spare answer, so the tail is its point.
        if self.frame.settings.quorum.ask != Ask::All {
            return Claim::new([Quantity::READ_P99, Failed], None);
        }
        let mut kinds = [OperationKind::Write, OperationKind::Read];
        if self.frame.quorum.r() > self.frame.quorum.w() {
            kinds.reverse();
        }
        let reason = self.describe_slowness(kinds[0]);
        Claim { teaches_no_change: reason.is_some(), ..Claim::new(kinds.map(median), reason) }
    }

    pub(super) fn is_a_replica_out_of_reach(&self) -> bool {
        !self.lab.sides().is_empty() || !self.lab.faults().nodes_with(Impact::Stops).is_empty()
    }

    /// Says who waits for a slow node, if that is the only fault.
    fn describe_slowness(&self, kind: OperationKind) -> Option<String> {
        let [node] = self.lab.faults().nodes_with(Impact::Slows)[..] else { return None };
        if self.lab.faults().list().len() > 1 || self.frame.settings.quorum.ask != Ask::All {
            return None;
        }
        let quorum = self.frame.quorum;
        let (letter, size) = match kind {
            OperationKind::Read => ('R', quorum.r()),
            OperationKind::Write => ('W', quorum.w()),
        };
        Some(if size == quorum.n() {
            text!("{letter} = N waits for the slow replica.")
        } else if present_node_figures(self.lab)[node.index()].requests > 0 {
            text!(
                "A quorum need not wait for {node}. The slow tail belongs to the clients of {node}."
            )
        } else {
            text!("A quorum need not wait for {node}.")
        })
    }

    /// Says what a partition or a stopped node costs, if that is the only kind of fault.
    pub(super) fn describe_outage(&self) -> Option<String> {
        let now = &self.present.counts;
        let mut faults = self.lab.faults().list();
        let has_passed = |harm: Quantity| harm.zero_after_ms(self.present).is_some();
        if has_passed(Failed) {
            return None;
        }
        if faults == [Fault::Cuts] && !self.lab.sides().is_empty() && !has_passed(Stale) {
            let sentence = match (now.stale > 0, now.failed > 0) {
                (true, true) => text!("This partition costs both consistency and availability."),
                (true, false) => {
                    text!("In this partition the store stays available, and gives up consistency.")
                }
                (false, true) => {
                    text!(
                        "In this partition the store stays consistent, and gives up availability."
                    )
                }
                (false, false) => text!("Every request reaches its quorum despite the partition."),
            };
            return Some(sentence.to_owned());
        }
        faults.retain(|fault| !matches!(fault.impact(), Impact::Stops(_) | Impact::Misdates));
        let stopped = self.lab.faults().nodes_with(Impact::Stops);
        let quorum = self.frame.quorum;
        let spare_replicas = usize::from(quorum.n() - quorum.r().max(quorum.w()));
        // Where the quorum may lack replicas, its failures may not have timed out yet, or fallbacks may vote.
        let can_spare = stopped.len() <= spare_replicas
            || (spare_replicas > 0
                && !self.present.is_brief()
                && !self.frame.settings.uses_fallbacks());
        let nodes = first_few(&stopped, 4);
        Some(match (now.own_failed_reads, now.own_failed_writes) {
            _ if stopped.is_empty() || !faults.is_empty() => return None,
            (0, 0) if !can_spare => return None,
            (0, 0) if now.failed == 0 => text!("The other replicas make a quorum without {nodes}."),
            (0, 0) => describe_earlier_failures(now.failed),
            (0, _) if now.requests == now.reads + now.failed => {
                text!("Without {nodes}, all writes fail, but new reads do not.")
            }
            (0, _) => text!("Without {nodes}, some writes fail, but new reads do not."),
            _ if self.frame.quorum.n() == 1 => text!("The keys of {nodes} have no other replica."),
            _ => text!("Without {nodes}, some requests get too few answers."),
        })
    }

    /// Says what repairs the stale copies, and how soon they were gone.
    pub(super) fn describe_repair(&self) -> Option<String> {
        let settings = &self.frame.settings;
        let repairs = repair_tally(self.lab, &self.present.counts);
        if self.is_a_replica_out_of_reach() {
            Some(text!("No repair reaches a replica while it is stopped or cut off.").to_owned())
        } else if let Some(ms) = self.present.convergence_ms {
            Some(describe_convergence(settings, repairs, ms))
        } else if settings.hints.on || settings.anti_entropy.on || repairs.streaming > 0 {
            describe_repairs(self.lab, repairs, &|mechanism| mechanism.is_on(settings))
        } else if Mechanism::ReadRepair.is_on(settings) {
            Some(text!("Read repair fixes only the keys that are read.").to_owned())
        } else {
            Some(
                text!("No repair is on, so a key stays stale until it is written again.")
                    .to_owned(),
            )
        }
    }
}

/// Whether a node or a link is out of service.
pub(super) fn has_outage(lab: &Lab) -> bool {
    let faults = lab.faults().list();
    faults.iter().any(|fault| matches!(fault.impact(), Impact::Stops(_) | Impact::Blocks))
}

/// Whether only Settings can make a change, and no control beside the picture.
pub(crate) fn is_of_settings_panel(change: &ClusterChange) -> bool {
    match &change.subject {
        Subject::Setting(path) => !["read_repair", "hints.on", "anti_entropy.on", "quorum.sloppy"]
            .contains(&path.as_str()),
        Subject::ReadShare | Subject::KeyCount | Subject::OtherTraffic(_) => true,
        subject => matches!(subject, Subject::Other(Aspect::Coordinator | Aspect::Service)),
    }
}

pub(super) const fn median(kind: OperationKind) -> Quantity {
    Wait(kind, Percentile::Median)
}

/// Says that the failures of a phase belong to requests from before its change.
pub(crate) fn describe_earlier_failures(failed: u64) -> String {
    count!(
        failed,
        "Only # request failed, which was already under way.",
        "Only # requests failed, which were already under way."
    )
}

/// Explains stale reads under overlapping quorums, if each has missed a write from before the quorums overlapped.
pub(crate) fn blame_earlier_writes(lab: &Lab, now: &Phase) -> Option<String> {
    let guarantee = (now.stale > 0).then(|| read_guarantee(lab))?;
    if guarantee.strength() == Strength::Absent || guarantee.is_sloppy {
        return None;
    }
    let quorum = lab.cluster().quorum();
    let can_be_missed = |old: &Quorum| {
        Quorum::new(quorum.n(), quorum.r(), old.w()).is_ok_and(|mixed| {
            guarantee_under(lab, mixed, Levels::default()).strength() == Strength::Absent
        })
    };
    let (until, old) = former_quorums(lab).into_iter().rfind(|(_, old)| can_be_missed(old))?;
    (now.stale_since <= until + lab.scenario().cluster.request_timeout).then(|| {
        text!("The stale reads missed earlier writes, for which W = {w} was enough.", w = old.w())
    })
}

/// Gives [`list_repairs`] as a sentence.
pub(crate) fn describe_repairs(
    lab: &Lab,
    repairs: RepairTally,
    is_expected: &dyn Fn(Mechanism) -> bool,
) -> Option<String> {
    let counts = list_repairs(repairs, is_expected)?;
    Some(if has_fault_ended(lab) {
        text!("Repaired since the fault: {counts}.")
    } else {
        text!("Repaired since then: {counts}.")
    })
}

/// Counts the repairs of each mechanism that has repaired something, or is expected to.
pub(super) fn list_repairs(
    repairs: RepairTally,
    is_expected: &dyn Fn(Mechanism) -> bool,
) -> Option<String> {
    let RepairTally { hints, reads, anti_entropy, streaming, new_writes, late_writes } = repairs;
    // A few writes are always on their way. They matter only if they are most of the backlog, as after a pause.
    let are_most_late = late_writes > hints + reads + anti_entropy + new_writes;
    let parts = [
        (anti_entropy > 0 || is_expected(Mechanism::AntiEntropy))
            .then(|| text!("{anti_entropy} by anti-entropy")),
        (hints > 0 || is_expected(Mechanism::HintedHandoff)).then(|| text!("{hints} by hints")),
        (reads > 0 || is_expected(Mechanism::ReadRepair)).then(|| text!("{reads} by reads")),
        (new_writes > 0).then(|| text!("{new_writes} by new writes")),
        are_most_late.then(|| text!("{late_writes} by writes that arrived late")),
        (streaming > 0).then(|| text!("{streaming} by streaming")),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Says how soon a phase has converged, with the setting of the background repair that has done most of the work.
pub(super) fn describe_convergence(settings: &Settings, repairs: RepairTally, ms: f64) -> String {
    let time = configured_duration_ms(ms);
    if repairs.anti_entropy > repairs.hints {
        text!(
            "Converged within {time}, with anti-entropy every {period}.",
            period = configured_duration(settings.anti_entropy.period)
        )
    } else if repairs.hints > 0 {
        text!(
            "Converged within {time}, with hints at {rate} keys/s.",
            rate = settings.hints.keys_per_second
        )
    } else {
        text!("Converged within {time}.")
    }
}
