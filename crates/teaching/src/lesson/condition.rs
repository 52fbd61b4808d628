//! Conditions on a run. Each choice of a lesson's question has a condition, and is correct if that condition holds. The
//! goals of a lesson's challenge are conditions too.

use ringside_language::text;
use ringside_store::NodeId;
use serde::{Deserialize, Serialize};

use super::figure::Figure;
use crate::clocks::{Clocks, Relation};
use ringside_lab::ScenarioError;
use ringside_lab::format::{joined, list, rounded};
use ringside_lab::guarantees::{Invariant, QuorumFacts};
use ringside_lab::story::Trigger;
use ringside_store::Duration;

/// A condition on a time interval of a run. "At the end" refers to the end of that interval.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Condition {
    /// An event that matches the `Trigger` happens during the interval.
    Happens(Trigger),
    /// No event that matches the `Trigger` happens during the interval.
    Never(Trigger),
    /// An event of the journal that matches the `Trigger` happens while a link is cut.
    InPartition(Trigger),
    /// The last successful read returns exactly these values.
    Returns(ExpectedRead),
    /// At the end, a node holds exactly these values of a key.
    #[serde(rename = "holds")]
    NodeHolds(ExpectedValues),
    /// At the end, one of a node's values lists exactly these items, in any case, order and separator.
    HoldsItems(ExpectedValues),
    /// At the end, no replica of the key holds siblings.
    NoSiblings {
        /// The key.
        key: String,
    },
    /// At the end, the key has these replicas, in ring order.
    Replicas {
        /// The key.
        key: String,
        /// The expected replicas.
        nodes: Vec<NodeId>,
    },
    /// At the end, all replicas of the key hold the same versions.
    Agreed {
        /// The key.
        key: String,
    },
    /// The run has not violated an invariant up to the end. Invariants about a single key are checked for `key`.
    #[serde(rename = "keeps")]
    KeepsInvariant {
        /// The invariant.
        invariant: Invariant,
        /// The key.
        key: String,
    },
    /// Every request has begun while an invariant was guaranteed for a key, so that no luck was needed.
    Guaranteed {
        /// The invariant.
        invariant: Invariant,
        /// The key.
        key: String,
    },
    /// At the end, this hash differs between the Merkle trees of the first two nodes. The root is 1, and the children of i are 2i and 2i + 1.
    HashDiffers(u32),
    /// At the end, a [`Figure`], which is a number measured on the run, is within bounds.
    Figure(Bounds),
    /// Two vector clocks have this relation. This does not depend on the run.
    Clocks {
        /// The first clock, as `A:2,B:7`.
        first: String,
        /// The second clock.
        second: String,
        /// The expected relation of the first clock to the second.
        #[serde(rename = "are")]
        relation: Relation,
    },
    /// A combination of N, R and W has the given properties. This does not depend on the run.
    Quorum(QuorumClaim),
    /// All of these conditions hold.
    All(Vec<Self>),
    /// At least one of these conditions holds.
    Any(Vec<Self>),
    /// The inner condition does not hold.
    Not(Box<Self>),
}

/// The values that a read is expected to return.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExpectedRead {
    /// An event of the journal. Reads that end before it has first happened do not count.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<Trigger>,
    /// The key of the read, or `None` for any key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The coordinator of the read, or `None` for any node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub through: Option<NodeId>,
    /// The values, in any order. The list is empty if the key has no value.
    pub values: Vec<String>,
}

/// The values that a node is expected to hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExpectedValues {
    /// The key.
    pub key: String,
    /// The node.
    pub node: NodeId,
    /// The values, in any order. The list is empty if the node holds no value.
    pub values: Vec<String>,
}

/// The range that a [`Figure`] is expected to be in.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Bounds {
    /// The figure to check.
    #[serde(rename = "of")]
    pub figure: Figure,
    /// The minimum value, or `None` for no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub min: Option<f64>,
    /// The maximum value, or `None` for no limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max: Option<f64>,
    /// The time before the end in which the figure is counted, or `None` for the whole run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last: Option<Duration>,
}

/// A combination of N, R and W, with the properties that it is expected to have. Properties that are `None` are not
/// checked.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct QuorumClaim {
    /// The number of replicas of a key.
    pub n: u16,
    /// The number of answers that a read needs.
    pub r: u16,
    /// The number of acknowledgements that a write needs.
    pub w: u16,
    /// Whether every read quorum overlaps every write quorum.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub overlaps: Option<bool>,
    /// A lower bound on the probability that a read misses the last write.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub miss_min: Option<f64>,
    /// An upper bound on the probability that a read misses the last write.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub miss_max: Option<f64>,
    /// The exact number of replicas that may fail while both reads and writes still succeed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "survives")]
    pub tolerated_failures: Option<u16>,
}

impl Bounds {
    /// Whether `value` is within the bounds. A figure that was not measured (`None`) is never within bounds.
    pub(super) fn contains(&self, value: Option<f64>) -> bool {
        value.is_some_and(|value| {
            self.min.is_none_or(|min| value >= min) && self.max.is_none_or(|max| value <= max)
        })
    }
}

impl QuorumClaim {
    /// Whether N, R and W have all the expected properties.
    pub(super) fn holds(&self) -> Result<bool, ScenarioError> {
        let facts = QuorumFacts::new(self.n, self.r, self.w)?;
        let tolerated_failures = facts.max_down_for_reads.min(facts.max_down_for_writes);
        Ok(self.overlaps.is_none_or(|expected| expected == (facts.overlap > 0))
            && self.miss_min.is_none_or(|min| facts.p_miss >= min)
            && self.miss_max.is_none_or(|max| facts.p_miss <= max)
            && self.tolerated_failures.is_none_or(|expected| expected == tolerated_failures))
    }
}

impl Condition {
    /// Checks that the vector clocks and the quorum sizes in the condition are valid. This needs no run.
    ///
    /// # Errors
    ///
    /// Returns an error that names the invalid value.
    pub(super) fn validate(&self) -> Result<(), ScenarioError> {
        match self {
            Self::Clocks { first, second, .. } => Clocks::parse(first, second)
                .map(|_| ())
                .map_err(|error| ScenarioError::new("clocks", error)),
            Self::Quorum(claim) => {
                claim.holds().map(|_| ()).map_err(|error| error.within("quorum"))
            }
            Self::All(conditions) | Self::Any(conditions) => {
                conditions.iter().try_for_each(Self::validate)
            }
            Self::Not(condition) => condition.validate(),
            Self::Figure(Bounds { figure, last: Some(_), .. }) if !figure.counts_events() => {
                Err(ScenarioError::new(
                    "figure.last",
                    text!("needs a figure that counts events, such as stale_reads"),
                ))
            }
            _ => Ok(()),
        }
    }

    /// Appends the leaves of the condition tree to `leaves`, in order. A leaf is any condition but `All`, `Any` and
    /// `Not`.
    pub(super) fn collect_leaves<'a>(&'a self, leaves: &mut Vec<&'a Self>) {
        match self {
            Self::All(conditions) | Self::Any(conditions) => {
                conditions.iter().for_each(|condition| condition.collect_leaves(leaves));
            }
            Self::Not(condition) => condition.collect_leaves(leaves),
            leaf => leaves.push(leaf),
        }
    }

    /// Whether the condition depends on the run, rather than on arithmetic alone.
    pub(super) fn is_about_run(&self) -> bool {
        let mut leaves = Vec::new();
        self.collect_leaves(&mut leaves);
        leaves.iter().any(|leaf| !matches!(leaf, Self::Clocks { .. } | Self::Quorum(_)))
    }

    /// Describes the condition as part of a sentence, such as "the last read returns nothing".
    pub fn describe(&self) -> String {
        match self {
            Self::Happens(trigger) => trigger.describe(),
            Self::Never(trigger) => {
                text!("it never happens that {moment}", moment = trigger.describe())
            }
            Self::Returns(expected @ ExpectedRead { after: Some(trigger), .. }) => {
                text!(
                    "{moment}, and then {read}",
                    moment = trigger.describe(),
                    read = expected.describe()
                )
            }
            Self::Returns(expected) => expected.describe(),
            Self::NoSiblings { key } => text!("in the end {key} has no siblings"),
            Self::NodeHolds(ExpectedValues { key, node, values })
            | Self::HoldsItems(ExpectedValues { key, node, values }) => {
                text!("in the end {node} holds {values} of {key}", values = quoted(values))
            }
            Self::Replicas { key, nodes } => {
                text!("the replicas of {key} are {nodes}", nodes = joined(nodes))
            }
            Self::Agreed { key } => text!("in the end all replicas of {key} are equal"),
            Self::KeepsInvariant { invariant, key } => {
                text!("“{invariant}” holds for {key}", invariant = invariant.name())
            }
            Self::InPartition(trigger) => {
                text!("in a partition, {moment}", moment = trigger.describe())
            }
            Self::Guaranteed { invariant, .. } => {
                text!("the settings guarantee “{invariant}”", invariant = invariant.name())
            }
            Self::HashDiffers(number) => text!("the trees differ in hash {number}"),
            Self::Figure(bounds) => bounds.describe(),
            Self::Clocks { first, second, relation } => match relation {
                Relation::Before => text!("{first} is before {second}"),
                Relation::After => text!("{first} is after {second}"),
                Relation::Equal => text!("{first} is equal to {second}"),
                Relation::Concurrent => text!("{first} is concurrent with {second}"),
            },
            Self::Quorum(QuorumClaim { n, r, w, .. }) => {
                text!("N = {n}, R = {r} and W = {w} match the choice")
            }
            Self::All(conditions) => {
                let clauses = conditions.iter().map(Self::describe);
                clauses.reduce(|all, next| text!("{all}, and {next}")).unwrap_or_default()
            }
            Self::Any(conditions) => {
                let clauses = conditions.iter().map(Self::describe);
                clauses.reduce(|all, next| text!("{all}, or {next}")).unwrap_or_default()
            }
            Self::Not(condition) => {
                text!("it is not true that {condition}", condition = condition.describe())
            }
        }
    }
}

impl ExpectedRead {
    fn describe(&self) -> String {
        let values = quoted(&self.values);
        match (&self.key, self.through) {
            (Some(key), Some(node)) => {
                text!("the last read of {key} through {node} returns {values}")
            }
            (Some(key), None) => text!("the last read of {key} returns {values}"),
            (None, Some(node)) => text!("the last read through {node} returns {values}"),
            (None, None) => text!("the last read returns {values}"),
        }
    }
}

impl Bounds {
    fn describe(&self) -> String {
        let format_number = |value: f64| rounded(value, 3);
        let figure = match self.figure.unit() {
            _ if let Some(time) = self.last => {
                text!("{figure} in the last {time}", figure = self.figure.describe())
            }
            "" => self.figure.describe().to_owned(),
            _ => text!("{figure}, in ms,", figure = self.figure.describe()),
        };
        match (self.min.map(format_number), self.max.map(format_number)) {
            (Some(min), Some(max)) => text!("{figure} is from {min} to {max}"),
            (Some(min), None) => text!("{figure} is at least {min}"),
            (None, Some(max)) => text!("{figure} is at most {max}"),
            (None, None) => text!("{figure} is known"),
        }
    }
}

/// Lists the values in quotation marks, or returns "nothing" if there are none.
pub(super) fn quoted(values: &[String]) -> String {
    if values.is_empty() {
        return text!("nothing").to_owned();
    }
    let quoted: Vec<String> = values.iter().map(|value| text!("“{value}”")).collect();
    list(&quoted)
}
