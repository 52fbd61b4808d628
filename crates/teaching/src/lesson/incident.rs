//! Incidents: lessons without runs, whose challenge hides its cause until the student has named it.

use ringside_lab::format::setting_changes;
use ringside_lab::scenario::{Clock, Event, Skew};
use ringside_lab::{Command, Scenario, ScenarioError};
use ringside_language::text;
use ringside_store::{Duration, NodeId};
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::{Challenge, Figure, Lesson};

/// What follows the lesson's name in a link to an incident. The student's guess comes after it.
pub const INCIDENT_SUFFIX: &str = "~incident";

/// What follows the guess in a link to an incident whose review is open.
pub const REVIEW_SUFFIX: &str = "-review";

/// The commands and the settings that an incident allows, unless it lists its own.
const TOOLS: [&str; 8] = ["quorum", "settings", "crash", "restart", "wipe", "clock", "get", "put"];
const REPAIR_SETTINGS: [&str; 4] = ["read_repair", "hints", "anti_entropy", "streaming"];

/// The hidden cause of an incident.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Diagnosis {
    /// What is wrong.
    pub cause: Cause,
    /// The nodes that it is wrong with. It is enough to name one of them.
    #[serde(default)]
    pub nodes: Vec<NodeId>,
    /// The time at which the fault begins.
    pub at: Duration,
    /// Commands that seem to help, and must not meet the goals.
    pub tempting: Vec<Event>,
    /// The address of a public report of such an incident.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub report: Option<String>,
}

/// The causes that every incident offers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum Cause {
    /// A node is overloaded.
    Overload,
    /// A node's network is faulty.
    Network,
    /// A node's clock is wrong.
    Clock,
    /// A node has missed writes.
    MissedWrites,
    /// A node has joined without its data.
    JoinedEmpty,
    /// A node holds deleted data.
    DeletedData,
    /// Repair overloads the cluster. This cause has no node.
    Repair,
}

/// The student's diagnosis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Guess {
    /// What the student thinks is wrong.
    pub cause: Cause,
    /// The node that the student blames. [`Cause::Repair`] ignores it.
    pub node: NodeId,
}

impl Cause {
    /// All causes, in the order in which they are offered.
    pub const ALL: [Self; 7] = [
        Self::Overload,
        Self::Network,
        Self::Clock,
        Self::MissedWrites,
        Self::JoinedEmpty,
        Self::DeletedData,
        Self::Repair,
    ];
}

impl Guess {
    /// Says it in a clause.
    pub fn describe(self) -> String {
        let node = self.node;
        match self.cause {
            Cause::Overload => text!("{node} is overloaded"),
            Cause::Network => text!("{node} has a faulty network"),
            Cause::Clock => text!("{node} has a wrong clock"),
            Cause::MissedWrites => text!("{node} has missed writes"),
            Cause::JoinedEmpty => text!("{node} joined empty"),
            Cause::DeletedData => text!("{node} holds deleted data"),
            Cause::Repair => text!("Repair overloads the cluster").to_owned(),
        }
    }

    /// Writes it for a link, as in `-network-2`.
    pub fn encode(self) -> String {
        format!("-{}-{}", <&str>::from(self.cause), self.node.0)
    }

    /// Reads the result of [`Self::encode`].
    pub fn decode(text: &str) -> Option<Self> {
        let (name, node) =
            text.trim_end_matches(REVIEW_SUFFIX).strip_prefix('-')?.split_once('-')?;
        Some(Self {
            cause: Cause::ALL.into_iter().find(|cause| <&str>::from(cause) == name)?,
            node: NodeId(node.parse().ok()?),
        })
    }
}

impl Diagnosis {
    /// Whether a guess is right. A node that has joined empty has also missed writes.
    pub fn confirms(&self, guess: Guess) -> bool {
        (guess.cause == self.cause
            || (guess.cause, self.cause) == (Cause::MissedWrites, Cause::JoinedEmpty))
            && (self.cause == Cause::Repair || self.nodes.contains(&guess.node))
    }

    /// Returns a guess that is right.
    pub fn right_guess(&self) -> Guess {
        Guess { cause: self.cause, node: self.nodes.first().copied().unwrap_or(NodeId(0)) }
    }

    pub(super) fn check_fields(&self, scenario: &Scenario) -> Result<(), ScenarioError> {
        let exists = |node: &NodeId| {
            node.0 < scenario.cluster.nodes
                || scenario.events.iter().any(|event| event.command == Command::Join(*node))
        };
        if (self.nodes.is_empty() && self.cause != Cause::Repair) || !self.nodes.iter().all(exists)
        {
            return Err(ScenarioError::new("nodes", text!("must list nodes of the scenario")));
        }
        if self.report.as_ref().is_some_and(|address| !address.starts_with("https://")) {
            return Err(ScenarioError::new("report", text!("must be an https address")));
        }
        Ok(())
    }
}

impl Lesson {
    /// Returns the challenge with its hidden cause, if the lesson is an incident.
    pub fn incident(&self) -> Option<(&Challenge, &Diagnosis)> {
        let challenge = self.challenge.as_ref()?;
        Some((challenge, challenge.diagnosis.as_ref()?))
    }
}

impl Challenge {
    /// Gives an incident the usual tools and score, where it names none.
    pub(super) fn add_incident_defaults(&mut self) {
        if self.diagnosis.is_none() {
            return;
        }
        if self.allowed.is_empty() {
            self.allowed = TOOLS.map(str::to_owned).into();
        }
        self.settings.get_or_insert_with(|| REPAIR_SETTINGS.map(str::to_owned).into());
        self.score.get_or_insert(Figure::Harm);
    }

    /// Whether a command leaves alone all but the allowed settings, as `scenario` has them when the challenge begins.
    pub fn allows_settings(&self, command: &Command, scenario: &Scenario) -> bool {
        let Some(allowed) = &self.settings else { return true };
        let mut given = &scenario.store;
        let mut given_n = scenario.cluster.n;
        for event in scenario.events.iter().filter(|event| event.at <= self.begins_at) {
            match &event.command {
                Command::Settings(settings) => given = settings,
                Command::Quorum { n, .. } => given_n = *n,
                _ => {}
            }
        }
        let is_allowed = |path: &str| {
            allowed
                .iter()
                .any(|allowed| path == allowed || path.starts_with(&format!("{allowed}.")))
        };
        match command {
            Command::Settings(settings) => {
                setting_changes(given, settings).iter().all(|(path, _)| is_allowed(path))
            }
            Command::Quorum { n, .. } => *n == given_n || is_allowed("n"),
            Command::Plan(planned) => self.allows_settings(&planned.command, scenario),
            _ => true,
        }
    }
}

/// Lists what an operator can do to a node, each tool with its commands.
pub fn node_tools(node: NodeId, is_up: bool) -> Vec<(&'static str, Vec<Command>)> {
    let stop = Vec::from_iter(is_up.then_some(Command::Crash(node)));
    vec![
        (text!("Stop"), stop.clone()),
        (text!("Restart"), stop.into_iter().chain([Command::Restart(node)]).collect()),
        (text!("Wipe and restart"), vec![Command::Wipe(node), Command::Restart(node)]),
        (text!("Set clock"), vec![Command::Clock(Clock { node, skew: Skew(0), drift_ppm: 0 })]),
    ]
}
