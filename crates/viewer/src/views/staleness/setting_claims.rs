//! What a change of the store's settings is meant to show: a figure of the chart, or a counter of its mechanism.

use ringside_lab::Settings;
use ringside_lab::fault_history::settings_at;
use ringside_lab::format::thousands;
use ringside_lab::frame::{Frame, Mechanisms};
use ringside_lab::settings::Order;
use ringside_lab::views::ring::describe_doomed_siblings;
use ringside_lab::views::staleness::{OperationKind, Phase, counted_in_phase};
use ringside_language::{count, text};

use super::experiment::{Claim, Experiment, has_outage, median};
use super::quantity::Quantity;
use super::quantity::Quantity::{Backlog, Conflicts, Failed, LostWrites, RefusedHints, Stale};
use crate::state::offer::Offer;

/// The name of a counter of the mechanisms, and the function that reads it.
type Counter = (&'static str, fn(&Mechanisms) -> u64);

/// Returns the counter that answers a change of the field with this path, if no figure of the chart does.
fn counter_of(path: &str) -> Option<Counter> {
    let is_in = |group: &str| path.starts_with(group);
    Some(match path {
        "quorum.digests" => (text!("Digests"), |counters| counters.read_strategies.digests),
        "quorum.speculation" => {
            (text!("Speculative reads"), |counters| counters.read_strategies.speculated)
        }
        "quorum.most_in_progress" => {
            (text!("Refused requests"), |counters| counters.mailbox.overloaded)
        }
        "hints.holder" | "hints.count" => (text!("Hints kept"), |counters| counters.hints.kept),
        "hints.window" => (text!("Expired hints"), |counters| counters.hints.expired),
        "anti_entropy.depth" | "anti_entropy.concurrency" => {
            (text!("Hashes compared"), |counters| counters.anti_entropy.hashes_compared)
        }
        "deletes.grace" => (text!("Dropped tombstones"), |counters| counters.tombstones.collected),
        "deletes.default_ttl" => (text!("Expired values"), |counters| counters.tombstones.expired),
        _ if is_in("versions.truncation") => {
            (text!("Truncated clocks"), |counters| counters.siblings.truncated)
        }
        _ if is_in("gossip.") => {
            (text!("Suspicions"), |counters| counters.failure_detector.suspected)
        }
        _ if is_in("streaming.") => (text!("Streamed keys"), |counters| counters.streaming.keys),
        _ => return None,
    })
}

/// Says that hints have reached their limit, if they have.
pub(crate) fn describe_hint_limit(frame: &Frame) -> Option<String> {
    let limit = frame.settings.hints.most_per_target;
    let mut held = frame.nodes.iter().flat_map(|node| &node.hints);
    held.any(|(_, count)| *count >= limit).then(|| {
        count!(
            limit,
            "A node keeps at most # hint for each replica.",
            "A node keeps at most # hints for each replica."
        )
    })
}

pub(crate) fn describe_refused_hints(number: u64) -> String {
    count!(number, "# hint was refused.", "# hints were refused.")
}

impl Experiment<'_> {
    /// Returns the claim of a change of the field with this path, after the phase `before`.
    pub(super) fn of_setting(&self, path: &str, before: &Phase) -> Claim {
        let mut claim = match path {
            "versions.order" if self.frame.settings.order() == Order::LastWriteWins => {
                Claim::always([LostWrites, Conflicts], describe_doomed_siblings(self.lab))
            }
            "versions.order" => Claim::always([Conflicts, LostWrites], None),
            _ if path.starts_with("versions.truncation") => Claim::always([Conflicts, Stale], None),
            "quorum.ask" | "quorum.speculation" => {
                Claim::always([Quantity::READ_P99, Failed], None)
            }
            "quorum.digests" => Claim::always([median(OperationKind::Read), Stale], None),
            "quorum.register" => Claim::always([median(OperationKind::Write), Stale], None),
            "quorum.most_in_progress" => Claim::always([Failed, Quantity::READ_P99], None),
            "hints.most_per_target" => {
                Claim::always([RefusedHints, Backlog], describe_hint_limit(self.frame))
            }
            _ => self.of_repair_or_fallback(settings_at(self.lab, before.from)),
        };
        if let Some((name, counter)) = counter_of(path) {
            let number = thousands(counted_in_phase(self.lab, counter));
            claim.reason = Some(text!("{name} since then: {number}."));
        }
        claim
    }

    fn of_repair_or_fallback(&self, old: &Settings) -> Claim {
        let new = &self.frame.settings;
        let phase = &self.present.counts;
        let is_healthy = self.lab.faults().is_empty();
        let timeout = self.lab.scenario().cluster.request_timeout;
        let had_backlog = phase.oldest_pending_before.is_some_and(|at| at + timeout < phase.from);
        let without_effect = |quantities, reason: &str| Claim {
            teaches_no_change: true,
            next_step: Some(Offer::Partition),
            ..Claim::new(quantities, Some(reason.to_owned()))
        };
        if old.quorum.sloppy != new.quorum.sloppy {
            if is_healthy {
                without_effect([Failed, Stale], text!("Without a fault, no fallback is needed."))
            } else if new.uses_fallbacks() {
                let reason = text!("Fallbacks vote, so a read can be stale although R + W > N.");
                Claim::new(
                    [Failed, Stale],
                    (has_outage(self.lab) && self.frame.read_guarantee.overlap > 0)
                        .then(|| reason.to_owned()),
                )
            } else {
                Claim::new([Stale, Failed], self.describe_outage())
            }
        } else if old.read_repair == new.read_repair
            && old.hints == new.hints
            && old.anti_entropy == new.anti_entropy
        {
            Claim::new([Stale, Failed], self.describe_outage())
        } else if is_healthy && !had_backlog {
            without_effect(
                [Stale, Backlog],
                text!("Without a fault, every write reaches all replicas anyway."),
            )
        } else if self.is_a_replica_out_of_reach() {
            // The outage goes on making stale copies, which must not be put down to the repair.
            Claim {
                teaches_no_change: true,
                ..Claim::new([Stale, Backlog], self.describe_repair())
            }
        } else {
            let has_other_rate = old.hints.period != new.hints.period
                || old.hints.keys_per_second != new.hints.keys_per_second
                || old.anti_entropy.period != new.anti_entropy.period
                || old.anti_entropy.keys_per_second != new.anti_entropy.keys_per_second;
            let price = if has_other_rate { Quantity::READ_P99 } else { Stale };
            Claim::new([Backlog, price], self.describe_repair())
        }
    }
}
