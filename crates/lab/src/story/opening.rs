//! The opening: the run that the app plays when someone visits it for the first time.
//!
//! The opening consists of rounds. In each round, Ann writes a value and Ben reads it at once. The
//! first read returns a stale value. The clients use ordinary commands, so a link reproduces the run. The stale read is
//! not scripted: the seed was picked so that the real store produces it.

use ringside_language::{Label, label};
use ringside_sim::ClientId;
use ringside_store::{Duration, Instant, NodeId, Operation, Quorum, Settings};

use super::Detail;
use super::pace::{Attention, Stretch};
use crate::format::Person;
use crate::lab::Lab;
use crate::scenario::{
    Cluster, Command, Event, LatencyModel, Network, Planned, Scenario, Tokens, Workload,
};
use crate::story::pace::pace;
use crate::views::merkle::SMALL_TREE_DEPTH;

/// The key that the clients write and read.
pub const KEY: &str = "colour";
/// The values that the opening writes, in order. The app also proposes these values for the user's own writes.
pub const PROPOSED_VALUES: [&str; 7] =
    ["blue", "yellow", "green", "violet", "orange", "pink", "teal"];
/// Further keys with their values, so that the ring has other keys to select, and a new node has keys to take over. The
/// last six lie in the range of [`KEY`], each under another leaf of its Merkle tree.
pub const OTHER_KEYS: [(&str, &str); 15] = [
    ("book", "atlas"),
    ("name", "Kim"),
    ("job", "cook"),
    ("sky", "clear"),
    ("shop", "open"),
    ("title", "draft"),
    ("size", "large"),
    ("fruit", "apple"),
    ("score", "42"),
    ("city", "Oslo"),
    ("car", "van"),
    ("mail", "sent"),
    ("cat", "Tom"),
    ("toy", "kite"),
    ("cap", "wool"),
];
/// The virtual time from which the run is shown. By then, all replicas have the first value.
pub const SHOWN_FROM: Instant = Instant::from_us(200_000);

/// The position of the ring that is drawn at the top, as a fraction of a full turn. It puts the key near the top, and its
/// replicas on the right, as in figure 2 of the Dynamo paper.
pub const TOP_OF_RING: f64 = 0.25;

const TITLE: Label = label!("A write, then an immediate read");
/// The title of a run whose cluster the user has changed.
pub const OWN_TITLE: Label = label!("Your cluster");
const NODES: u16 = 5;
/// A seed that makes the reads of the first two rounds stale: the replica answers the read before the write arrives
/// there.
const SEED: u64 = 2_401;
/// The time at which the clocks start, so that a clock can be set a minute behind at once.
const NOON: Duration = Duration::from_secs(12 * 3_600);
/// The node that coordinates the writes: A.
const WRITE_COORDINATOR: NodeId = NodeId(0);
/// The node that coordinates the reads: C.
const READ_COORDINATOR: NodeId = NodeId(2);
/// The number of rounds. The limit ensures that a forgotten browser tab becomes idle, and that its link stays short.
const ROUNDS: usize = 30;
/// The real time in which a word of a caption is read, in milliseconds.
const WORD_MS: f64 = 250.0;
/// The real time from the start until the key appears, and until its replicas get their labels, in milliseconds.
const KEY_FROM_MS: f64 = 5_250.0;
const CARDS_FROM_MS: f64 = 8_000.0;
/// The real time from the start until the first write, in milliseconds. A longer caption delays it.
const WRITE_FROM_MS: f64 = 10_000.0;
/// The real time for which the opening waits before a later write, in milliseconds.
const WAIT_BEFORE_WRITE_MS: f64 = 2_400.0;
/// The real time for which the opening waits between a write and its read, in milliseconds.
const WAIT_BEFORE_READ_MS: f64 = 1_000.0;
/// The virtual time between planning an operation and its start. A command can only be planned for the future.
const PLANNING_DELAY: Duration = Duration::from_ms(1);

/// Returns the scenario of the opening. It is built in code, so that a first visit does not have to download the parser
/// for scenario files.
pub fn scenario() -> Scenario {
    let uniform_latency = |min, max| LatencyModel::Uniform {
        min: Duration::from_ms(min),
        max: Duration::from_ms(max),
    };
    let preloads = OTHER_KEYS
        .map(|(key, value)| Command::Preload { key: key.to_owned(), value: value.to_owned() });
    let commands = preloads.into_iter().chain([put(0)]);
    Scenario {
        title: TITLE.english().to_owned(),
        description: label!(
            "Ann writes through A, and Ben reads through C as soon as the write succeeds. They \
             continue until you write or read yourself."
        )
        .english()
        .to_owned(),
        seed: SEED,
        store: settings(),
        cluster: Cluster {
            nodes: NODES,
            tokens: Tokens::evenly_spaced(NODES),
            r: 1,
            time_of_day: Some(NOON),
            ..Cluster::default()
        },
        network: Network { latency: uniform_latency(2, 80), ..Network::default() },
        workload: Workload { keys: 3, ..Workload::default() },
        events: commands.map(|command| Event { at: Duration::ZERO, command }).collect(),
        ..Scenario::default()
    }
}

/// Returns the settings of the store in [`scenario`].
pub fn settings() -> Settings {
    let mut settings = Settings::default();
    settings.anti_entropy.depth = SMALL_TREE_DEPTH;
    settings
}

/// Whether `other` is the scenario of the opening. Its seed and its cluster may differ, as they do with virtual nodes and
/// in the links of earlier releases.
pub fn is_opening_scenario(other: &Scenario) -> bool {
    let has_its_keys = other.events.last().is_some_and(|event| event.command == put(0));
    (other.title == TITLE.english() || (other.title == OWN_TITLE.english() && has_its_keys))
        && !other.workload.on
        && other.events.iter().all(|event| event.at == Duration::ZERO)
}

/// Whether `other` is the scenario of the opening, or a run that was saved from it or that continues it.
pub fn begins_with_opening(other: &Scenario) -> bool {
    let first_write = other.events.get(OTHER_KEYS.len());
    let keeps_its_key = other.title == OWN_TITLE.english()
        && other.events.iter().any(|event| event.command.value_written_to(KEY).is_some());
    is_opening_scenario(other)
        || keeps_its_key
        || first_write.is_some_and(|event| event.command == put(0))
}

/// Returns the write of a round. Round 0 is the initial write, which happens before the run is shown.
fn put(round: usize) -> Command {
    let value = PROPOSED_VALUES[round % PROPOSED_VALUES.len()].to_owned();
    request(Person::FIRST, Operation::Put, Some(value), WRITE_COORDINATOR)
}

fn request(
    person: Person,
    operation: Operation,
    value: Option<String>,
    through: NodeId,
) -> Command {
    Command::Ask {
        person,
        operation,
        key: KEY.to_owned(),
        value,
        through: Some(through),
        ttl: None,
    }
}

/// An instruction that tells the caller what to do next to play the opening.
#[derive(Clone, Debug, PartialEq)]
pub enum OpeningCue {
    /// Advance the run. The [`Stretch`] gives the speed, and the virtual time up to which that speed applies.
    /// Afterwards, pass the elapsed real time to [`Opening::add_elapsed`], and call [`Opening::cue`] again.
    Run(Stretch),
    /// Execute this command, and call [`Opening::cue`] again.
    Execute(Command),
    /// Stop the run until the user continues it.
    Stop,
    /// All rounds are over.
    End,
}

/// How far the opening has progressed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum OpeningStage {
    /// The caption says what the picture is.
    #[default]
    Introduction,
    /// The caption says where the key lives.
    Key,
    /// The same caption stays, and the replicas have their labels.
    BeforeFirstRound,
    /// The first write or the first read is being shown.
    FirstRound,
    /// The first read under the present R and W has its answer, and the run is stopped so that the user can look at it.
    Answered,
    /// The second round or a later round is being shown.
    LaterRounds,
}

impl OpeningStage {
    /// Lists the details of the ring that no caption has explained yet.
    pub const fn hidden_details(self) -> &'static [Detail] {
        match self {
            Self::Introduction => &[Detail::Walk, Detail::Clocks],
            _ => &[Detail::Clocks],
        }
    }
}

/// Tracks the progress of the opening, and decides what happens next.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Opening {
    stage: OpeningStage,
    /// The number of operations that have been planned. Writes and reads alternate, beginning with a write.
    planned_count: usize,
    /// The virtual time at which the last planned operation begins.
    last_operation_start: Instant,
    /// The real time since the last operation ended, in milliseconds.
    idle_ms: f64,
    /// The real time that the user still needs to read the caption, in milliseconds.
    unread_ms: f64,
    /// N, R and W at the beginning of the present round.
    round_quorum: Option<Quorum>,
    /// N, R and W of the last round after which the run has stopped.
    shown_quorum: Option<Quorum>,
}

impl Opening {
    /// Continues the opening at a stage. Its rounds so far are read off the run's commands.
    pub fn resume(stage: OpeningStage, lab: &Lab) -> Self {
        let mut opening = Self { stage, ..Self::default() };
        let mut quorum = lab.run.first_quorum;
        for (_, command) in lab.run.all_commands() {
            match command {
                Command::Quorum { n, r, w } => quorum = Quorum::new(*n, *r, *w).unwrap_or(quorum),
                Command::Plan(planned) => {
                    if opening.planned_count.is_multiple_of(2) {
                        opening.shown_quorum = opening.round_quorum.replace(quorum);
                    }
                    opening.planned_count += 1;
                    opening.last_operation_start = Instant::ZERO + planned.at;
                }
                _ => {}
            }
        }
        let is_reading = lab.now() < opening.last_operation_start
            || lab
                .observers
                .user_operations
                .last()
                .is_some_and(|read| lab.cluster().deadline(read).is_some());
        let is_round_over = opening.planned_count.is_multiple_of(2) && !is_reading;
        if is_round_over && stage != OpeningStage::FirstRound {
            opening.shown_quorum = opening.round_quorum;
        }
        opening
    }

    /// Returns how far the opening has progressed.
    pub const fn stage(&self) -> OpeningStage {
        self.stage
    }

    /// Returns N, R and W of the last answer at which the run has stopped.
    pub const fn shown_quorum(&self) -> Option<Quorum> {
        self.shown_quorum
    }

    /// Whether the run stands at an answer that was given under this quorum.
    pub fn is_answered(&self, quorum: Quorum) -> bool {
        self.stage == OpeningStage::Answered && self.shown_quorum == Some(quorum)
    }

    /// Adds real time that has passed, in milliseconds.
    pub fn add_elapsed(&mut self, real_ms: f64) {
        self.idle_ms += real_ms;
        self.unread_ms -= real_ms;
    }

    /// Holds the next caption back until a new one with this many words has been read.
    pub fn allow_reading(&mut self, word_count: usize) {
        self.unread_ms = WORD_MS * word_count as f64;
    }

    /// Returns the instruction for the present moment of the run.
    pub fn cue(&mut self, lab: &Lab) -> OpeningCue {
        let now = lab.now();
        if now < self.last_operation_start {
            // Run until the planned operation begins. `Attention::Measurements` selects real-time speed.
            return OpeningCue::Run(
                pace(lab, Attention::Measurements).ending_by(self.last_operation_start),
            );
        }
        // The opening's requests use the user's client, so `user_operations` lists them.
        let last_request = lab.observers.user_operations.last();
        // An operation has a deadline only while it is in progress. Play such an operation slowly enough to watch its
        // messages. `Attention::Secondary` is the speed for an operation that the user has not selected.
        if let Some(running_request) =
            last_request.filter(|request| lab.cluster().deadline(*request).is_some())
        {
            self.idle_ms = 0.0;
            return OpeningCue::Run(pace(lab, Attention::Secondary(running_request)));
        }
        match (self.stage, self.planned_count) {
            (OpeningStage::Introduction, _) => {
                if self.idle_ms >= KEY_FROM_MS && self.unread_ms <= 0.0 {
                    self.stage = OpeningStage::Key;
                    self.idle_ms = KEY_FROM_MS;
                }
                return OpeningCue::Run(Stretch::paused(now));
            }
            (OpeningStage::Key, _) if self.idle_ms >= CARDS_FROM_MS => {
                self.stage = OpeningStage::BeforeFirstRound;
            }
            // A write and its read have both ended.
            (OpeningStage::FirstRound | OpeningStage::LaterRounds, count)
                if count.is_multiple_of(2) && self.shown_quorum != self.round_quorum =>
            {
                self.shown_quorum = self.round_quorum;
                self.stage = OpeningStage::Answered;
                return OpeningCue::Stop;
            }
            (OpeningStage::Answered, _) => {
                // The user has continued after the stop, so count the wait before the next write as already over.
                (self.stage, self.idle_ms) = (OpeningStage::LaterRounds, WAIT_BEFORE_WRITE_MS);
            }
            _ => {}
        }
        let is_write_next = self.planned_count.is_multiple_of(2);
        let wait_ms = match self.planned_count {
            0 => WRITE_FROM_MS,
            _ if is_write_next => WAIT_BEFORE_WRITE_MS,
            _ => WAIT_BEFORE_READ_MS,
        };
        if self.idle_ms < wait_ms || self.unread_ms > 0.0 {
            return OpeningCue::Run(Stretch::paused(now));
        }
        // Before the next write, let the remaining messages of the previous round arrive.
        if let Some(stretch) = pace_for_remaining_messages(lab).filter(|_| is_write_next) {
            return OpeningCue::Run(stretch);
        }
        if self.planned_count == 2 * ROUNDS {
            return OpeningCue::End;
        }
        if self.stage == OpeningStage::BeforeFirstRound {
            self.stage = OpeningStage::FirstRound;
        }
        if is_write_next {
            self.round_quorum = Some(lab.cluster().quorum());
        }
        let get = request(Person::SECOND, Operation::Get, None, READ_COORDINATOR);
        let command = Box::new(if is_write_next { put(self.planned_count / 2 + 1) } else { get });
        (self.planned_count, self.last_operation_start, self.idle_ms) =
            (self.planned_count + 1, now + PLANNING_DELAY, 0.0);
        // Plan the request instead of sending it directly. The app would treat a direct request as one that the user
        // made by hand.
        OpeningCue::Execute(Command::Plan(Planned {
            at: self.last_operation_start.since_start(),
            command,
        }))
    }
}

/// Returns a stretch of slow playback up to the next arrival of a message from the earlier operations. Returns `None`
/// if all these messages have arrived.
fn pace_for_remaining_messages(lab: &Lab) -> Option<Stretch> {
    /// The playback speed, in virtual microseconds per real millisecond: a tenth of real-time speed.
    const SLOW_SPEED_US_PER_MS: f64 = 100.0;
    // A message with `held` set is being held back and is not moving, so do not wait for it.
    let remaining_messages = lab
        .in_flight()
        .filter(|message| message.held.is_none() && ClientId::of(message.request).is_user());
    let until = remaining_messages.map(|message| message.arrives).min()?;
    Some(Stretch { until, us_per_ms: SLOW_SPEED_US_PER_MS, is_skipping: false })
}
