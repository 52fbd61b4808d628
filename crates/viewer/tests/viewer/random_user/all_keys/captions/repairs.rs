//! The claims of the sentences about hints, repairs and recovery.

use ringside_lab::{Command, Duration, Instant, Operation};

use super::{Claims, number};
use crate::random_user::captions::parts;

impl Claims<'_> {
    /// Counts the keys that a mechanism has changed on all nodes.
    pub(super) fn total_repairs(&self, mechanism: &str) -> u64 {
        let figures = ringside_lab::views::staleness::present_node_figures(self.lab);
        let counts = figures.iter().map(|node| match mechanism {
            "hints" => node.totals.repaired.hints,
            "reads" => node.totals.repaired.reads,
            "anti-entropy" => node.totals.repaired.anti_entropy,
            "streaming" => node.totals.repaired.streaming,
            _ => self.requests.len() as u64,
        });
        counts.sum()
    }

    fn held_hints(&self) -> u64 {
        let members = self.lab.members();
        let nodes = self.lab.cluster().nodes().filter(|view| members.contains(&view.id));
        nodes.map(|view| u64::from(view.disk.hints().len())).sum()
    }

    /// Checks `Healed 8 s ago` or `B came back just now` against the commands.
    pub(super) fn has_recovered(&self, event: &str) -> Option<bool> {
        let (what, seconds) = if let Some([what]) = parts(event, "* just now") {
            (what, Some(0))
        } else {
            let time_from = event.find(|letter: char| letter.is_ascii_digit())?;
            let seconds =
                event[time_from..].strip_suffix(" s ago").and_then(|number| number.parse().ok());
            (event[..time_from].trim_end(), seconds)
        };
        let is_it = |command: &Command| match (command, parts(what, "* came back")) {
            (Command::Plan(_) | Command::Chaos(_), _)
            | (Command::Heal | Command::HealLinks(_), None) => true,
            (Command::Restart(node) | Command::Resume(node), Some([name])) => {
                self.node(name) == *node
            }
            (Command::Unclog(_), None) => what == "The fault ended",
            _ => false,
        };
        let scheduled = self
            .lab
            .scenario()
            .events
            .iter()
            .map(|event| (Instant::ZERO + event.at, &event.command));
        let mut commands =
            scheduled.chain(self.lab.commands().iter().map(|(at, command)| (*at, command)));
        Some(commands.any(|(at, command)| {
            let is_delayed = matches!(command, Command::Plan(_) | Command::Chaos(_));
            is_it(command)
                && (is_delayed
                    || seconds.is_none_or(|seconds| {
                        // Without events, the run's time can be ahead of the snapshot although their digests agree.
                        let age_us = self.snapshot.frame.now.as_us().checked_sub(at.as_us());
                        age_us.is_some_and(|age_us| age_us / 1_000_000 == seconds)
                    }))
        }))
    }

    pub(super) fn of_repairs(&self, text: &str) -> Option<bool> {
        let settings = self.lab.cluster().settings();
        let has_read_repair = ringside_viewer::Mechanism::ReadRepair.is_on(settings);
        Some(match text {
            "Other nodes hold the missed writes as hints, and deliver them." => {
                settings.hints.on && self.held_hints() > 0
            }
            "Anti-entropy compares Merkle trees, so it also fixes keys that nobody reads." => {
                settings.anti_entropy.on
            }
            "No repair is on, so a key stays stale until it is written again." => {
                let has_hints = settings.hints.on && self.held_hints() > 0;
                !(has_read_repair || settings.anti_entropy.on || has_hints)
            }
            "Read repair fixes only the keys that are read." => has_read_repair,
            "Read repair fixes only the keys that are read: hot keys at once, others slowly." => {
                has_read_repair && self.keys.census.as_ref()?.hot.is_some()
            }
            _ if let Some([counts]) = parts(text, "Repaired since the fault: *.") => {
                counts.split(", ").all(|count| {
                    let (count, by) = count.split_once(" by ").expect("a count");
                    number(count) <= self.total_repairs(by)
                })
            }
            "A failed write is not undone, so they can still differ." => self
                .requests
                .values()
                .any(|request| request.operation != Operation::Get && request.has_failed()),
            _ if let Some([seconds]) =
                parts(text, "Converged within * s, with anti-entropy every *.")
                    .or(parts(text, "Converged within * s, with hints at *."))
                    .map(|[seconds, _]| [seconds])
                    .or(parts(text, "Converged within * s.")) =>
            {
                let converged_at = self.phase.from + Duration::from_secs(number(seconds));
                let oldest_pending_ms = self.lab.recent_seconds().last()?.oldest_pending_ms;
                converged_at < self.lab.now() + Duration::from_secs(1)
                    && oldest_pending_ms < Some(self.lab.now().since(self.phase.from).as_ms())
            }
            _ if let Some([limit, _]) =
                parts(text, "A node keeps at most * hint* for each replica.") =>
            {
                number(limit) == u64::from(settings.hints.most_per_target)
            }
            _ if let Some([count, _]) = parts(text, "* hint* refused.") => {
                (1..=self.snapshot.frame.mechanisms.hints.refused).contains(&number(count))
            }
            _ if let Some([event]) = parts(text, "*: the replicas have caught up.")
                .or(parts(text, "*: the replicas have the acknowledged writes."))
                .or(parts(text, "*: the fault has left no stale replica.")) =>
            {
                let lagging = ringside_lab::views::ring::ranges::lagging_copy_counts(self.lab);
                self.has_recovered(event)? && lagging.iter().all(|count| *count == 0)
            }
            _ => {
                let [event, stale, _] = parts(text, "*: * replica* still stale.")?;
                self.has_recovered(event)? && number(stale) == self.lab.backlog()
            }
        })
    }
}
