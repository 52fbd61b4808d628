//! Refuses an example whose waits are too long, before any of them is simulated.

use ringside_lab::Scenario;
use ringside_lab::scenario::MAX_DURATION;
use ringside_language::text;
use ringside_store::Duration;
use ringside_store::settings::Order;

use super::error::ExampleError;
use super::statement::{Fault, ParsedLine, Statement};

/// The maximum number of journal entries (simulated events) in an example's run. Only gossip during long waits comes
/// near this limit.
pub(super) const MAX_ENTRIES: u64 = 3_000_000;
/// The estimate above which a run is refused without trying it. Gossip partners are random, so the estimate must
/// exceed [`MAX_ENTRIES`] by a margin.
const MAX_ESTIMATED_ENTRIES: f64 = 1.02 * MAX_ENTRIES as f64;

/// Returns the reason for refusing a run of more than [`MAX_ENTRIES`], in lower case and without a full stop.
pub(super) fn too_much_gossip() -> &'static str {
    text!(
        "the example is too long to run, because the nodes gossip all the time; use shorter times or fewer nodes"
    )
}

/// Returns the time to wait before the first action, and the line that causes that wait.
///
/// Under last write wins, a write whose coordinator's clock is behind could lose against a starting value. So an
/// example waits for as long as its slowest clock is behind. Every later write then has a newer timestamp than the
/// starting values.
pub(super) fn initial_wait<'script>(
    lines: &'script [ParsedLine],
    scenario: &Scenario,
) -> Option<(Duration, &'script ParsedLine)> {
    let lags = lines.iter().filter_map(|parsed| match parsed.statement {
        Statement::Clock(_, skew) if scenario.store.versions.order == Order::LastWriteWins => {
            Some((Duration::from_us(skew.0.min(0).unsigned_abs()), parsed))
        }
        _ => None,
    });
    lags.max_by_key(|(lag, _)| *lag)
}

/// Checks that the waits fit into the longest run, and that the gossip during the waits fits into the journal.
pub(super) fn check(lines: &[ParsedLine], scenario: &Scenario) -> Result<(), ExampleError> {
    let mut nodes = NodeCounts { members: scenario.cluster.nodes.into(), ..NodeCounts::default() };
    let mut total_us = 0;
    let mut entries = 0.0;
    let mut add_wait = |time: Duration, parsed: &ParsedLine, nodes: &NodeCounts| {
        total_us += time.as_us();
        if total_us >= MAX_DURATION.as_us() {
            let reason = text!("the waits of an example must add up to less than 1,000 days");
            return Err(parsed.run_error(reason));
        }
        let gossip = scenario.store.gossip;
        if gossip.on {
            let rounds = time.as_us() as f64 / gossip.period.as_us() as f64;
            entries += rounds * nodes.min_entries_per_round(scenario);
        }
        if entries > MAX_ESTIMATED_ENTRIES {
            return Err(parsed.run_error(too_much_gossip()));
        }
        Ok(())
    };
    if let Some((time, parsed)) = initial_wait(lines, scenario) {
        add_wait(time, parsed, &nodes)?;
    }
    for parsed in lines {
        match &parsed.statement {
            Statement::Wait(time) => add_wait(*time, parsed, &nodes)?,
            other => nodes.apply(other),
        }
    }
    Ok(())
}

/// The numbers of nodes at one line of an example.
#[derive(Default)]
struct NodeCounts {
    /// The members of the ring.
    members: usize,
    /// The nodes that have left the ring. They still gossip with the members.
    departed: usize,
    down: usize,
    /// The nodes that a partition separates from its first side.
    separated: usize,
}

impl NodeCounts {
    fn apply(&mut self, statement: &Statement) {
        match statement {
            Statement::Join(_) => self.members += 1,
            Statement::Leave(_) => {
                self.members = self.members.saturating_sub(1);
                self.departed += 1;
            }
            Statement::Fault(Fault::Crash, names) => self.down += names.len(),
            Statement::Fault(Fault::Restart, names) => {
                self.down = self.down.saturating_sub(names.len());
            }
            Statement::Partition(sides) => self.separated = sides[1..].iter().map(Vec::len).sum(),
            Statement::Heal => self.separated = 0,
            _ => {}
        }
    }

    /// Returns a lower bound on the mean number of journal entries in a round of gossip. Each running node sends one
    /// message to a random member, which answers if the message arrives. Each message makes two entries.
    fn min_entries_per_round(&self, scenario: &Scenario) -> f64 {
        if self.members < 2 {
            return 0.0;
        }
        let senders = (self.members + self.departed).saturating_sub(self.down);
        let is_reliable = scenario.network.loss == 0.0 && scenario.network.links.is_empty();
        let connected =
            if is_reliable { self.members.saturating_sub(self.down + self.separated) } else { 0 };
        let answers = (connected * connected.saturating_sub(1)) as f64 / (self.members - 1) as f64;
        2.0 * (senders as f64 + answers)
    }
}
