//! Who coordinates the requests of a prediction. Freshness depends on that, and a latency file does not say it.

use ringside_lab::CoordinatorChoice;
use ringside_lab::views::staleness::model_coordinator;
use ringside_staleness::pbs::{Coordinator, Through, Wars};
use serde::{Deserialize, Serialize};

/// What is known about the nodes that coordinate requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Coordinators {
    /// Nothing, so each figure of freshness is the worse of `Apart` and `Replica`.
    Unknown,
    /// They are not replicas of the key, as in the PBS paper.
    Apart,
    /// They are replicas of the key.
    Replica,
    /// Any node of a real cluster coordinates.
    Cluster {
        /// The number of nodes.
        nodes: u16,
        /// Whether a read uses the same coordinator as the write before it.
        through: Through,
    },
    /// They are those of a scenario.
    Scenario {
        /// The number of nodes. A larger N needs a larger cluster, which then has N nodes.
        nodes: u16,
        /// How the scenario's clients choose among the nodes.
        choice: CoordinatorChoice,
    },
}

impl Coordinators {
    /// Returns the number of nodes, if it is known.
    pub const fn nodes(self) -> Option<u16> {
        match self {
            Self::Cluster { nodes, .. } | Self::Scenario { nodes, .. } => Some(nodes),
            Self::Unknown | Self::Apart | Self::Replica => None,
        }
    }

    /// Returns the model's coordinators for keys with `n` replicas.
    pub fn for_replicas(self, n: u16) -> Coordinator {
        match self {
            Self::Unknown => Coordinator::Unknown,
            Self::Apart => Coordinator::Apart,
            Self::Replica => Coordinator::Replica,
            Self::Cluster { nodes, .. } => Coordinator::Any { nodes },
            Self::Scenario { nodes, choice } => model_coordinator(choice, nodes.max(n), n),
        }
    }

    /// Sets the coordinators of a model.
    pub fn apply(self, wars: Wars) -> Wars {
        if let Self::Cluster { nodes, through } = self {
            return wars.with_cluster(nodes, through);
        }
        let coordinator = self.for_replicas(wars.n());
        wars.with_coordinator(coordinator)
    }
}

/// The JSON fields that name the coordinators behind the figures of a prediction.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct ModelNames {
    freshness_model: &'static str,
    latency_model: &'static str,
}

impl From<Coordinator> for ModelNames {
    fn from(coordinator: Coordinator) -> Self {
        let (freshness_model, latency_model) = match coordinator {
            Coordinator::Unknown => ("worse_of_apart_and_replica", "apart"),
            Coordinator::Apart => ("apart", "apart"),
            Coordinator::Replica => ("replica", "replica"),
            Coordinator::Any { .. } => ("any", "any"),
        };
        Self { freshness_model, latency_model }
    }
}
