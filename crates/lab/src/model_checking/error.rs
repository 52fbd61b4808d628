//! The reasons why model checking cannot answer a question.

use ringside_language::text;
use thiserror::Error;

use super::setup::{MAX_NODES, MAX_REPLICAS};
use crate::run::CommandError;
use crate::scenario::ScenarioError;

/// The reason why model checking cannot answer a question.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum ModelCheckError {
    /// Replicas are placed by data centre.
    #[error("{}", text!("Model checking does not support data centres."))]
    DataCentres,
    /// The scenario has more nodes than a search can cover.
    #[error("{}", text!("Model checking supports up to {MOST_NODES} nodes.", MOST_NODES = MAX_NODES))]
    TooManyNodes,
    /// N is larger than a search can cover.
    #[error("{}", text!("Model checking supports up to {MOST_REPLICAS} replicas.", MOST_REPLICAS = MAX_REPLICAS))]
    TooManyReplicas,
    /// The scenario places a key on the ring, or gives a request its own R or W.
    #[error("{}", text!("Model checking does not support placed keys, or R or W for one request."))]
    Overrides,
    /// The scenario has counters or sets.
    #[error("{}", text!("Model checking does not support counters and sets."))]
    DataTypes,
    /// Timeouts are allowed together with a sloppy quorum.
    #[error("{}", text!(
        "Model checking does not support timeouts with a sloppy quorum, because suspicions would \
         change during them."
    ))]
    TimeoutsWithSloppyQuorum,
    /// The replay of an interleaving gave other answers than the search, in which no time passes.
    #[error("{}", text!("The result depends on how much time passes, which model checking does not cover."))]
    DependsOnTime,
    /// The settings do not make a valid scenario.
    #[error(transparent)]
    Scenario(#[from] ScenarioError),
    /// The cluster refused a command that sets up a starting state.
    #[error(transparent)]
    Command(#[from] CommandError),
}
