//! The run that a first visit opens with: a write, and an immediate read that returns the old value.
//!
//! Two clients take turns by ordinary commands, so that a link repeats the run. Only the seed is chosen; what each read
//! returns is up to the store.

use ringside_language::label;
use ringside_sim::ClientId;
use ringside_store::{Duration, Instant, NodeId};

use super::pace::{Attention, Stretch};
use crate::lab::Lab;
use crate::scenario::{
    Cluster, Command, Event, LatencyModel, Network, Planned, Scenario, Workload,
};

/// The key of the run.
pub const KEY: &str = "colour";
/// The values, in the order in which they are written.
pub const VALUES: [&str; 3] = ["blue", "yellow", "green"];
/// The time at which all replicas have the first value, and the run is first shown.
pub const SHOWN_FROM: Instant = Instant::from_us(200_000);

/// A seed with which the reader's copy is late in the first two rounds.
const SEED: u64 = 737;
const WRITER: NodeId = NodeId(0);
const READER: NodeId = NodeId(4);
/// The rounds after which the clients rest, so that a page that is left open stays idle and its link short.
const ROUNDS: usize = 30;
/// The real time for which the picture stands before a write, and before the read that follows it, in milliseconds.
const BEFORE_WRITE_MS: f64 = 2_400.0;
const BEFORE_READ_MS: f64 = 1_000.0;
/// The virtual time from one operation's end to the next one's beginning, at least.
const AT_ONCE: Duration = Duration::from_ms(1);

/// Returns the scenario. It is no file, because a first visit would otherwise load all that reads scenarios.
pub fn scenario() -> Scenario {
    let between = |min, max| LatencyModel::Uniform {
        min: Duration::from_ms(min),
        max: Duration::from_ms(max),
    };
    Scenario {
        title: label!("A write, then an immediate read").english().to_owned(),
        description: label!(
            "A client writes through A, and another client reads through E as soon as the write \
             succeeds. They continue until you write or read yourself."
        )
        .english()
        .to_owned(),
        seed: SEED,
        cluster: Cluster { nodes: 5, r: 1, ..Cluster::default() },
        network: Network { latency: between(2, 80), ..Network::default() },
        workload: Workload { keys: 3, ..Workload::default() },
        events: vec![Event { at: Duration::ZERO, command: put(0) }],
        ..Scenario::default()
    }
}

/// Whether a scenario is that of a first visit, with any seed.
pub fn is_scenario(other: &Scenario) -> bool {
    *other == Scenario { seed: other.seed, ..scenario() }
}

fn put(round: usize) -> Command {
    let value = VALUES[round % VALUES.len()].to_owned();
    Command::Put { key: KEY.to_owned(), value, through: Some(WRITER), ttl: None }
}

/// The instruction for the next moments of the opening.
#[derive(Clone, Debug, PartialEq)]
pub enum OpeningCue {
    /// Run on at this speed, report the real time to [`Opening::pass`], and ask again.
    Run(Stretch),
    /// Execute this command, and ask again.
    Act(Command),
    /// Let time stand still until somebody acts.
    Stop,
    /// The clients rest.
    End,
}

/// The part of the opening that is shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum OpeningStage {
    /// The replicas are idle, before any request.
    #[default]
    AtRest,
    /// The first write and its read.
    FirstRound,
    /// The first read's answer, at which time stands still.
    Answered,
    /// The rounds after that.
    GoingOn,
}

/// The position in the opening.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Opening {
    stage: OpeningStage,
    /// The operations that were planned: writes and reads in turn.
    planned: usize,
    /// The moment at which the last of them begins.
    begins: Instant,
    /// The real time since it ended, in milliseconds.
    since_ms: f64,
}

impl Opening {
    /// The part that is shown.
    pub const fn stage(&self) -> OpeningStage {
        self.stage
    }

    /// Adds real time that has passed, in milliseconds.
    pub fn pass(&mut self, real_ms: f64) {
        self.since_ms += real_ms;
    }

    /// Returns the instruction for the present moment of the run.
    pub fn cue(&mut self, lab: &Lab) -> OpeningCue {
        let now = lab.now();
        if now < self.begins {
            return OpeningCue::Run(lab.pace(Attention::Measurements).ending_by(self.begins));
        }
        let last = lab.observers.user_operations.last();
        if let Some(open) = last.filter(|request| lab.cluster().deadline(*request).is_some()) {
            self.since_ms = 0.0;
            return OpeningCue::Run(lab.pace(Attention::Secondary(open)));
        }
        match (self.stage, self.planned) {
            (OpeningStage::FirstRound, 2) => {
                self.stage = OpeningStage::Answered;
                return OpeningCue::Stop;
            }
            (OpeningStage::Answered, _) => {
                (self.stage, self.since_ms) = (OpeningStage::GoingOn, BEFORE_WRITE_MS);
            }
            _ => {}
        }
        let writes = self.planned.is_multiple_of(2);
        if self.since_ms < if writes { BEFORE_WRITE_MS } else { BEFORE_READ_MS } {
            return OpeningCue::Run(Stretch::paused(now));
        }
        if let Some(stretch) = stragglers(lab).filter(|_| writes) {
            return OpeningCue::Run(stretch);
        }
        if self.planned == 2 * ROUNDS {
            return OpeningCue::End;
        }
        if self.stage == OpeningStage::AtRest {
            self.stage = OpeningStage::FirstRound;
        }
        let get = Command::Get { key: KEY.to_owned(), through: Some(READER) };
        let command = Box::new(if writes { put(self.planned / 2 + 1) } else { get });
        (self.planned, self.begins, self.since_ms) = (self.planned + 1, now + AT_ONCE, 0.0);
        // A planned command is not the user's own work.
        OpeningCue::Act(Command::Plan(Planned { at: self.begins.since_start(), command }))
    }
}

/// Returns the stretch in which the next message of the last round arrives, or `None` if all have.
fn stragglers(lab: &Lab) -> Option<Stretch> {
    /// A tenth of real time.
    const US_PER_MS: f64 = 100.0;
    let own = lab
        .in_flight()
        .filter(|message| message.held.is_none() && ClientId::of(message.request).is_user());
    let until = own.map(|message| message.arrives).min()?;
    Some(Stretch { until, us_per_ms: US_PER_MS, skips: false })
}
