//! Errors of links and commands.

use ringside_language::{count, number, text};
use ringside_sim::ClusterError;
use ringside_store::Instant;
use thiserror::Error;

use super::LINK_FORMAT;
use crate::format::{Person, Reason};
use crate::scenario::{MAX_EVENTS, ScenarioError};

/// A link that can't be opened.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum LinkError {
    /// It is truncated, changed, or not a link of Ringside.
    #[error(
        "{}",
        text!(
            "this link is damaged: part of it is missing or was changed, so its run can't be shown"
        )
    )]
    Damaged,
    /// It has another format.
    #[error(
        "{}",
        text!(
            "this link has format {found}, but this version of Ringside reads format {LINK_FORMAT}: open it with the version that made it"
        )
    )]
    Format {
        /// The format that it names.
        found: u8,
    },
    /// It would be longer than what is read.
    #[error(
        "{}",
        text!(
            "the run is too long for a link, which can have up to {most} characters: save it as a scenario file instead"
        )
    )]
    TooLong {
        /// The length of the longest link that is read.
        most: usize,
    },
    /// It unpacks to a scenario that can't be run.
    #[error("{}", text!("this link holds a scenario that can't be run: {error}", error = .0))]
    Scenario(ScenarioError),
}

impl From<ScenarioError> for LinkError {
    fn from(error: ScenarioError) -> Self {
        Self::Scenario(error)
    }
}

/// A command that is refused. Nothing has changed then.
///
/// What depends on the state of the run has a variant without text, so that its reason can be written in any language.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[error("{}", self.reason())]
pub enum CommandError {
    /// One of its values is impossible. The commands of scenarios and links are checked for that when they are opened.
    Value(ScenarioError),
    /// The cluster's state does not allow it.
    Cluster(ClusterError),
    /// The regions differ from the data centres, of which there are this many.
    RegionCountMismatch(usize),
    /// It plans a command for a moment that is not in the future.
    PlanInThePast {
        /// The moment of the plan.
        at: Instant,
        /// The present moment.
        now: Instant,
    },
    /// It plans a command, and the schedule is full.
    ScheduleFull,
    /// It cancels a command by a number that is not in the schedule.
    NotPlanned(u32),
    /// It retries the last request of a person who has made none.
    NothingToRetry(Person),
}

impl Reason for CommandError {
    fn reason(&self) -> String {
        let (field, reason) = match *self {
            Self::Value(ref error) => return error.to_string(),
            Self::Cluster(ref error) => return error.reason(),
            Self::RegionCountMismatch(centres) => (
                "regions.count",
                count!(
                    centres as u64,
                    "there is # data centre, so there must be one region",
                    "there are # data centres, so there must be as many regions"
                ),
            ),
            Self::PlanInThePast { at, now } => {
                let [at, now] = [at, now].map(|instant| number(&instant.to_string()));
                ("plan.at", text!("{at} is not in the future: the time is now {now}"))
            }
            Self::NothingToRetry(person) => {
                ("retry", text!("{who} has made no request yet", who = person.name()))
            }
            Self::ScheduleFull => (
                "plan",
                text!("at most {MOST_EVENTS} commands can be scheduled", MOST_EVENTS = MAX_EVENTS),
            ),
            Self::NotPlanned(number) => {
                ("cancel", text!("there is no scheduled command with the number {number}"))
            }
        };
        format!("{field}: {reason}")
    }
}

impl From<ScenarioError> for CommandError {
    fn from(error: ScenarioError) -> Self {
        Self::Value(error)
    }
}

impl From<ClusterError> for CommandError {
    fn from(error: ClusterError) -> Self {
        Self::Cluster(error)
    }
}
