//! What a control is meant to show: the quantities that it trades, and the reason.
//!
//! The control and the state in which it was used choose the quantities. The reason also follows the measurements since.

use ringside_lab::format::{configured_duration, configured_duration_ms, first_few};
use ringside_lab::frame::{Frame, NodeFrame};
use ringside_lab::settings::Ask;
use ringside_lab::staleness::{
    OperationKind, Phase, RepairCounts, Subject, former_quorums, present_node_figures,
    repairs_since,
};
use ringside_lab::{EntryKind, Intervention, Lab, NodeId, Settings};
use ringside_language::{count, text};

use super::quantity::Quantity::{Backlog, Conflicts, Failed, Stale, Wait};
use super::quantity::{Percentile, Quantity};
use crate::drawing::strips::NamedPhase;
use crate::state::mechanism::Mechanism;
use crate::state::offer::Offer;

/// The point of a change.
pub(super) struct Claim {
    /// The main effect or the gain, and then the price.
    pub(super) quantities: [Quantity; 2],
    pub(super) reason: Option<String>,
    /// The step that shows an effect, if the change has none by itself.
    pub(super) next_step: Option<Offer>,
}

impl Claim {
    const fn new(quantities: [Quantity; 2], reason: Option<String>) -> Self {
        Self { quantities, reason, next_step: None }
    }
}

/// The last change, with the phases on its two sides.
pub(super) struct Experiment<'run> {
    pub(super) lab: &'run Lab,
    pub(super) frame: &'run Frame,
    pub(super) before: Option<&'run NamedPhase>,
    pub(super) present: &'run NamedPhase,
}

impl Experiment<'_> {
    pub(super) fn claim(&self) -> Claim {
        let of_harm = |quantities| Claim::new(quantities, self.describe_outage());
        let from = self.present.counts.from;
        let control =
            self.lab.interventions().rfind(|entry| entry.at == from).map(|entry| &entry.kind);
        let (Some(before), Some(EntryKind::Intervention(control))) = (self.before, control) else {
            return of_harm([Stale, Failed]);
        };
        let before = &before.counts;
        let former_harm = if before.own_failed_reads + before.own_failed_writes > before.stale {
            Failed
        } else {
            Stale
        };
        let quorum = self.frame.quorum;
        match control {
            Intervention::Quorum(_) | Intervention::Levels { .. } => self.of_quorum(before),
            Intervention::Settings(_) => self.of_settings(),
            Intervention::Cut(_) if before.faults > 0 => {
                let trade = blame_earlier_writes(self.lab, &self.present.counts).map(|_| {
                    text!("With R + W > N, only writes from before can still be missed.").to_owned()
                });
                Claim::new([Stale, Failed], trade.or_else(|| self.describe_outage()))
            }
            Intervention::Cut(_) if quorum.r().max(quorum.w()) > 1 => of_harm([Failed, Stale]),
            Intervention::Crash(_) | Intervention::Wipe(_) | Intervention::Pause(_) => {
                // A write that needs all replicas leaves none stale. If it fails, it leaves a sibling.
                match quorum.n() {
                    1 => of_harm([Failed, Stale]),
                    n if n == quorum.w() => of_harm([Failed, Conflicts]),
                    _ => of_harm([Failed, Backlog]),
                }
            }
            Intervention::Heal | Intervention::Mend(_) => {
                Claim::new([former_harm, Backlog], self.describe_repair())
            }
            Intervention::Restart(_) | Intervention::Resume(_) => {
                Claim::new([Backlog, former_harm], self.describe_repair())
            }
            Intervention::Slow { .. } | Intervention::Load(_) | Intervention::Service(_) => {
                of_harm([Quantity::READ_P99, Failed])
            }
            Intervention::Latency(_) | Intervention::Legs(_) => {
                of_harm([median(OperationKind::Write), Stale])
            }
            _ if control.slowed_sender().is_some() => self.of_slow_node(),
            _ => of_harm([Stale, Failed]),
        }
    }

    fn of_quorum(&self, before: &Phase) -> Claim {
        let new = self.frame.quorum;
        let replaced = former_quorums(self.lab).into_iter().find(|(at, _)| *at > before.from);
        let old = replaced.map_or(new, |(_, old)| old);
        let kind = if old.r() == new.r() { OperationKind::Write } else { OperationKind::Read };
        let outage = self.describe_outage();
        let slowness = self.describe_slowness(kind);
        let waits_in_tail = self.frame.settings.quorum.ask != Ask::All
            && !self.members(NodeFrame::is_slow).is_empty();
        let cost = match kind {
            _ if outage.is_some() => Failed,
            OperationKind::Read if waits_in_tail => Quantity::READ_P99,
            _ => median(kind),
        };
        let is_weaker = new.r() + new.w() < old.r() + old.w();
        let quantities =
            if is_weaker || slowness.is_some() { [cost, Stale] } else { [Stale, cost] };
        let replicas = (old.n() != new.n()).then(|| {
            text!("More replicas survive more crashes, but take longer to agree.").to_owned()
        });
        let blame = blame_earlier_writes(self.lab, &self.present.counts);
        // Those writes stay on their side for as long as the partition lasts.
        let next_step =
            (blame.is_some() && !self.lab.sides().is_empty()).then_some(Offer::PartitionAgain);
        Claim { quantities, reason: slowness.or(blame).or(outage).or(replicas), next_step }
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
        Claim::new(kinds.map(median), self.describe_slowness(kinds[0]))
    }

    fn of_settings(&self) -> Claim {
        let changes = |parts: &[&str]| {
            self.present.changes.iter().any(|change| {
                matches!(&change.subject, Subject::Setting(path) if parts.iter().any(|part| path.contains(part)))
            })
        };
        let phase = &self.present.counts;
        let is_healthy = phase.faults == 0 && self.frame.loss == 0.0;
        let timeout = self.lab.scenario().cluster.request_timeout;
        let had_backlog = phase.oldest_pending_before.is_some_and(|at| at + timeout < phase.from);
        let without_effect = |quantities, reason: &str| Claim {
            quantities,
            reason: Some(reason.to_owned()),
            next_step: Some(Offer::Partition),
        };
        if changes(&["sloppy"]) {
            let quorum = self.frame.quorum;
            if is_healthy {
                without_effect([Failed, Stale], text!("Without a fault, no fallback is needed."))
            } else if self.frame.settings.quorum.sloppy {
                let reason = text!("Fallbacks vote, so a read can be stale although R + W > N.");
                Claim::new(
                    [Failed, Stale],
                    (quorum.r() + quorum.w() > quorum.n()).then(|| reason.to_owned()),
                )
            } else {
                Claim::new([Stale, Failed], self.describe_outage())
            }
        } else if changes(&["speculation", "ask"]) {
            Claim::new([Quantity::READ_P99, Failed], None)
        } else if changes(&["versions"]) {
            Claim::new([Conflicts, Stale], None)
        } else if !changes(&["read_repair", "hints", "anti_entropy"]) {
            Claim::new([Stale, Failed], self.describe_outage())
        } else if is_healthy && !had_backlog {
            without_effect(
                [Stale, Backlog],
                text!("Without a fault, every write reaches all replicas anyway."),
            )
        } else {
            let price =
                if changes(&["keys_per_second", "period"]) { Quantity::READ_P99 } else { Stale };
            Claim::new([Backlog, price], self.describe_repair())
        }
    }

    fn members(&self, is_meant: fn(&NodeFrame) -> bool) -> Vec<NodeId> {
        let members = self.frame.nodes.iter().filter(|node| !node.status.is_gone());
        members.filter(|node| is_meant(node)).map(|node| node.id).collect()
    }

    /// Says who waits for a slow node, if that is the only fault.
    fn describe_slowness(&self, kind: OperationKind) -> Option<String> {
        let [node] = self.members(NodeFrame::is_slow)[..] else { return None };
        if self.present.counts.faults > 1 || self.frame.settings.quorum.ask != Ask::All {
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

    /// Says what a partition or a stopped node costs, or returns `None` if there is neither.
    fn describe_outage(&self) -> Option<String> {
        let now = &self.present.counts;
        if !self.frame.cuts.is_empty() {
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
        let stopped = self.members(|node| !node.up || node.paused);
        let nodes = first_few(&stopped, 4);
        Some(match (now.own_failed_reads, now.own_failed_writes) {
            _ if stopped.is_empty() => return None,
            (0, 0) if now.failed == 0 => text!("The other replicas make a quorum without {nodes}."),
            (0, 0) => count!(
                now.failed,
                "Only # request failed, which was already under way.",
                "Only # requests failed, which were already under way."
            ),
            (0, _) => text!("Without {nodes}, some writes fail, but new reads do not."),
            _ if self.frame.quorum.n() == 1 => text!("The keys of {nodes} have no other replica."),
            _ => text!("Without {nodes}, some requests get too few answers."),
        })
    }

    /// Says what repairs the stale copies, and how soon they were gone.
    fn describe_repair(&self) -> Option<String> {
        let settings = &self.frame.settings;
        let repairs = repairs_since(self.lab, &self.present.counts);
        if self.describe_outage().is_some() {
            Some(text!("No repair reaches a replica while it is stopped or cut off.").to_owned())
        } else if let Some(ms) = self.present.convergence_ms {
            Some(describe_convergence(settings, repairs, ms))
        } else if settings.hints.on || settings.anti_entropy.on || repairs.streaming > 0 {
            list_repairs(repairs, &|mechanism| mechanism.is_on(settings))
                .map(|counts| text!("Repaired so far: {counts}."))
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

const fn median(kind: OperationKind) -> Quantity {
    Wait(kind, Percentile::Median)
}

/// Explains stale reads under overlapping quorums, if each has missed a write from before the quorums overlapped.
fn blame_earlier_writes(lab: &Lab, now: &Phase) -> Option<String> {
    let quorum = lab.cluster().quorum();
    if now.stale == 0
        || quorum.r() + quorum.w() <= quorum.n()
        || lab.cluster().settings().quorum.sloppy
    {
        return None;
    }
    let (until, old) =
        former_quorums(lab).into_iter().rfind(|(_, old)| old.w() + quorum.r() <= quorum.n())?;
    (now.stale_since <= until + lab.scenario().cluster.request_timeout).then(|| {
        text!("The stale reads missed earlier writes, for which W = {w} was enough.", w = old.w())
    })
}

/// Counts the repairs of each mechanism that has repaired something, or is expected to.
pub(super) fn list_repairs(
    repairs: RepairCounts,
    is_expected: &dyn Fn(Mechanism) -> bool,
) -> Option<String> {
    let RepairCounts { hints, reads, anti_entropy, streaming } = repairs;
    let parts = [
        (anti_entropy > 0 || is_expected(Mechanism::AntiEntropy))
            .then(|| text!("{anti_entropy} by anti-entropy")),
        (hints > 0 || is_expected(Mechanism::HintedHandoff)).then(|| text!("{hints} by hints")),
        (reads > 0 || is_expected(Mechanism::ReadRepair)).then(|| text!("{reads} by reads")),
        (streaming > 0).then(|| text!("{streaming} by streaming")),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    (!parts.is_empty()).then(|| parts.join(", "))
}

/// Says how soon a phase has converged, with the setting of the background repair that has done most of the work.
fn describe_convergence(settings: &Settings, repairs: RepairCounts, ms: f64) -> String {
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
