//! The columns of the table: the healthy cluster, and the faults that suit its shape.

use ringside_lab::Command;
use ringside_lab::format::{joined, list};
use ringside_lab::frame::NodeGroup;
use ringside_language::text;
use ringside_store::NodeId;
use serde::{Deserialize, Serialize};

/// What happens to the cluster in a column.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Situation {
    /// Nothing.
    Healthy,
    /// A node is down.
    Node,
    /// A data centre or a zone is down. Without these, two replicas of one key are.
    Zone,
    /// Some nodes are cut off from the others.
    Partition,
}

impl Situation {
    /// All situations with a fault.
    pub const FAULTS: [Self; 3] = [Self::Node, Self::Zone, Self::Partition];

    /// Returns the name in options, addresses and files.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Healthy => "healthy",
            Self::Node => "node",
            Self::Zone => "zone",
            Self::Partition => "partition",
        }
    }
}

/// The situations in which the SLOs must be met. The healthy cluster is always one of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Survival([bool; 4]);

impl Default for Survival {
    fn default() -> Self {
        Self::NO_FAULT.with(Situation::Node, true)
    }
}

impl Survival {
    /// Only the healthy cluster.
    pub const NO_FAULT: Self = Self([true, false, false, false]);

    /// Whether the SLOs must be met in a situation.
    pub const fn includes(self, situation: Situation) -> bool {
        self.0[situation as usize]
    }

    /// Adds or removes a fault.
    #[must_use]
    pub const fn with(mut self, fault: Situation, is_included: bool) -> Self {
        self.0[fault as usize] = is_included || matches!(fault, Situation::Healthy);
        self
    }

    /// Reads `none`, or a list such as `node,zone`.
    pub fn parse(text: &str) -> Option<Self> {
        if text == "none" {
            return Some(Self::NO_FAULT);
        }
        text.split(',').try_fold(Self::NO_FAULT, |survival, name| {
            let fault = Situation::FAULTS.into_iter().find(|fault| fault.name() == name.trim())?;
            Some(survival.with(fault, true))
        })
    }

    /// Writes the text that [`Self::parse`] reads.
    pub fn encode(self) -> String {
        let faults = Situation::FAULTS.into_iter().filter(|fault| self.includes(*fault));
        let names: Vec<&str> = faults.map(Situation::name).collect();
        if names.is_empty() { "none".to_owned() } else { names.join(",") }
    }
}

/// A situation, with the nodes that it affects in this cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Column {
    /// The situation.
    pub situation: Situation,
    /// The nodes that are down or cut off.
    pub nodes: Vec<NodeId>,
    /// The data centre or the zone that consists of these nodes.
    pub(super) group: Option<NodeGroup>,
}

impl Column {
    /// Returns the commands that begin the fault, and those that end it.
    pub(super) fn commands(&self) -> [Vec<Command>; 2] {
        if self.situation == Situation::Partition {
            return [vec![Command::Partition(self.nodes.clone())], vec![Command::Heal]];
        }
        [Command::Crash, Command::Restart]
            .map(|command| self.nodes.iter().copied().map(command).collect())
    }

    /// Returns the heading: `A node down`.
    pub fn title(&self) -> &'static str {
        match (self.situation, self.group) {
            (Situation::Healthy, _) => text!("Healthy"),
            (Situation::Node, _) => text!("A node down"),
            (Situation::Zone, None) => text!("Two down"),
            (Situation::Zone, Some(NodeGroup { zone: Some(_), .. })) => text!("A zone down"),
            (Situation::Zone, Some(_)) => text!("A centre down"),
            (Situation::Partition, _) => text!("Partition"),
        }
    }

    /// Names the affected nodes: `A and B`, or `Zone 2 cut off`.
    pub fn subject(&self) -> String {
        let group = self.group.map(NodeGroup::title);
        if self.situation == Situation::Partition {
            text!("{nodes} cut off", nodes = group.unwrap_or_else(|| joined(&self.nodes)))
        } else {
            group.unwrap_or_else(|| list(&self.nodes))
        }
    }

    /// Returns the situation within a sentence: `with a node down`.
    pub fn phrase(&self) -> &'static str {
        match (self.situation, self.group) {
            (Situation::Healthy, _) => text!("even when healthy"),
            (Situation::Node, _) => text!("with a node down"),
            (Situation::Zone, None) => text!("with two nodes down"),
            (Situation::Zone, Some(NodeGroup { zone: Some(_), .. })) => text!("with a zone down"),
            (Situation::Zone, Some(_)) => text!("with a centre down"),
            (Situation::Partition, _) => text!("with a partition"),
        }
    }
}
