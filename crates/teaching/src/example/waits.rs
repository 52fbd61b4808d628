//! The waits of an example: how gossip is slowed during the long ones, and which are still too long to simulate.

use ringside_lab::Scenario;
use ringside_lab::scenario::MAX_DURATION;
use ringside_language::text;
use ringside_store::settings::Order;
use ringside_store::{Detection, Duration, Settings};

use super::error::ExampleError;
use super::statement::{Fault, ParsedLine, Statement};

/// The maximum number of journal entries (simulated events) in an example's run. Only gossip during long waits comes
/// near this limit.
pub(super) const MAX_ENTRIES: u64 = 3_000_000;
/// The estimate above which a run is refused without trying it. Gossip partners are random, so the estimate must
/// exceed [`MAX_ENTRIES`] by a margin.
const MAX_ESTIMATED_ENTRIES: f64 = 1.02 * MAX_ENTRIES as f64;

/// The time at each end of a slowed wait in which nodes gossip as usual, so that their news has spread before it, and
/// their failure detectors are right after it.
pub(super) const USUAL_MARGIN: Duration = Duration::from_secs(60);
/// The shortest wait that is slowed.
const LONG_WAIT: Duration = Duration::from_secs(300);
/// The longest period of slowed gossip.
const SLOW_PERIOD: Duration = Duration::from_secs(3_600);

/// How often nodes gossip during long waits.
#[derive(Clone, Copy, Debug)]
pub(super) enum Pace {
    Usual,
    /// Gossip is rare, but stays on. Without it, nodes would forget since when a peer is silent, and keep hints for
    /// that peer after the hint window.
    Slowed,
}

/// The middle of a long wait. It is a whole number of periods, because a new period takes effect only after the round
/// that is already due.
#[derive(Clone, Copy, Debug)]
pub(super) struct SlowPart {
    period: Duration,
    rounds: u64,
}

impl SlowPart {
    /// Returns the part of a wait that is slowed, if any is.
    pub(super) fn of(wait: Duration, pace: Pace) -> Option<Self> {
        if matches!(pace, Pace::Usual) || wait < LONG_WAIT {
            return None;
        }
        let middle_us = wait.as_us() - 2 * USUAL_MARGIN.as_us();
        let rounds = middle_us.div_ceil(SLOW_PERIOD.as_us());
        Some(Self { period: Duration::from_us(middle_us / rounds), rounds })
    }

    pub(super) const fn length(self) -> Duration {
        Duration::from_us(self.period.as_us() * self.rounds)
    }

    /// Returns the settings for this part, under which no node begins to suspect another.
    pub(super) fn settings(self, usual: &Settings) -> Settings {
        let mut slowed = usual.clone();
        slowed.gossip.period = self.period;
        slowed.gossip.detection = Detection::Timeout { after: MAX_DURATION };
        slowed.hints.period = self.period;
        slowed
    }
}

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
pub(super) fn check(
    lines: &[ParsedLine],
    scenario: &Scenario,
    pace: Pace,
) -> Result<(), ExampleError> {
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
            let rounds_in = |time_us: u64| time_us as f64 / gossip.period.as_us() as f64;
            let rounds = match SlowPart::of(time, pace) {
                Some(slow) => slow.rounds as f64 + rounds_in(2 * USUAL_MARGIN.as_us()),
                None => rounds_in(time.as_us()),
            };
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
            Statement::Partition { sides, is_added } => {
                let earlier = if *is_added { self.separated } else { 0 };
                self.separated = earlier + sides[1..].iter().map(Vec::len).sum::<usize>();
            }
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
