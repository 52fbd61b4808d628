//! Stories: how a scenario is told, step by step.
//!
//! A scenario describes what happens, and its story describes how that is shown. Each step has a caption, a view and a
//! trigger (a `Trigger`). A trigger is a condition on the run, such as the first stale read of a key, so a caption
//! appears only when it is true. A story does not affect the run: digests do not depend on it, and a link does not
//! contain it.

mod check;
mod detail;
mod moment;
mod narrator;
pub mod opening;
pub mod pace;
mod picture;
mod remarks;
mod text;
mod timing;
mod watched;

pub use detail::Detail;
pub use moment::{EmptyFilter, InterventionKind, NodeFilter, OperationFilter, Trigger};
pub use narrator::{Cue, Narrator, Rehearsal};
pub use picture::Picture;
pub use timing::{StepSearch, TimedStep, TimedStory, UnreachedStep};
pub use watched::{WatchedOperation, WatchedOperations};

use ringside_store::{Duration, NodeId};
use serde::{Deserialize, Serialize};

/// The story of a scenario.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Story {
    /// The steps, in the order of their moments.
    pub steps: Vec<Step>,
    /// The rules: one or two sentences to remember.
    pub rules: Vec<String>,
    /// One thing to try after the story.
    #[serde(rename = "try")]
    pub suggestion: String,
}

/// A step of a story: a caption, and the moment at which it appears.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Step {
    /// The moment of the step: the first one after the previous step that meets the condition.
    pub when: Trigger,
    /// The caption: one or two sentences.
    pub caption: String,
    /// The view from this step on.
    #[serde(default, skip_serializing_if = "Look::is_default")]
    pub look: Look,
    /// The real time in which the run goes on from the previous step to this one, at the default pace, or `None`
    /// to take as long as the gap between two operations needs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(rename = "over")]
    pub playback_time: Option<Duration>,
    /// Whether the story waits here until it is continued.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub stop: bool,
    /// Whether the step belongs to a lesson whose student decides when the run goes on.
    #[serde(skip)]
    pub is_self_paced: bool,
}

/// The view of a step. Fields that are not given stay as they were in the previous step.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Look {
    /// The view of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[serde(rename = "lens")]
    pub view: Option<Picture>,
    /// The percentile that "Over time" shows for Waiting. It stays after the story.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub percentile: Option<Percentile>,
    /// The selected key, or `None` for that of the step's operation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// The nodes that get a thick outline in this step.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub nodes: Vec<NodeId>,
    /// What the ring leaves out in this step, because it is not taught yet or would answer a question.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub hide: Vec<Detail>,
    /// The names of the nodes, people, versions or rows of a chart that this step highlights. Everything else fades.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub spot: Vec<String>,
}

/// A percentile of the latency. Its number is its index in a list of latencies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Percentile {
    /// Half of the requests are quicker.
    Median = 0,
    /// Of a hundred requests, 99 are quicker.
    P99 = 1,
    /// Of a thousand requests, 999 are quicker.
    #[serde(rename = "p99.9")]
    P999 = 2,
}

impl Percentile {
    /// All percentiles, the lowest first.
    pub const ALL: [Self; 3] = [Self::Median, Self::P99, Self::P999];

    /// The share of the requests that are quicker.
    pub const fn quantile(self) -> f64 {
        match self {
            Self::Median => 0.5,
            Self::P99 => 0.99,
            Self::P999 => 0.999,
        }
    }

    /// The name in files and addresses.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Median => "median",
            Self::P99 => "p99",
            Self::P999 => "p99.9",
        }
    }
}

impl Look {
    /// Whether it names nothing.
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}
