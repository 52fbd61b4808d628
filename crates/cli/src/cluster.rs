//! The cluster of a prediction: the number of nodes, and those that clients ask.

use anyhow::{Result, ensure};
use clap::{Args, ValueEnum};
use ringside_lab::format::count;
use ringside_lab::pbs;
use ringside_planning::latencies::Coordinators;

use crate::values;

// The options that say which nodes coordinate. (Clap would take a doc comment for the help of the
// whole command.)
#[derive(Args, Clone, Copy, Debug)]
pub(crate) struct Cluster {
    /// The number of nodes, any of which can coordinate
    #[arg(long, value_parser = values::replicas, allow_negative_numbers = true)]
    pub(crate) nodes: Option<u16>,

    /// Whether a read uses the same coordinator as the previous write
    #[arg(long, value_enum, default_value_t = Through::Any, requires = "nodes")]
    through: Through,

    /// The node that coordinates a write and a read [default: a scenario's own, apart for a preset, and for any other
    /// file the staler of the two]
    #[arg(long, value_enum, conflicts_with = "nodes")]
    coordinator: Option<Coordinator>,
}

/// The node that coordinates a write and a read.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum Coordinator {
    /// A node that is not a replica of the key, as in the PBS paper
    Apart,
    /// One of the replicas, which answers its own requests without delay
    Replica,
}

/// Explains the figures of a prediction whose coordinators are unknown.
pub(crate) const UNKNOWN_COORDINATORS: &str = "The file does not say whether coordinators are replicas, so \
    freshness is the worse of both cases. Latencies are for coordinators that are not replicas. To choose, add \
    --coordinator, or --nodes if there is one data centre.";

/// The nodes through which a write and the read after it go.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum Through {
    /// Any node, as with a load balancer
    Any,
    /// The same node
    Same,
    /// Another node
    Another,
}

impl Cluster {
    const fn through(self) -> pbs::Through {
        match self.through {
            Through::Any => pbs::Through::Any,
            Through::Same => pbs::Through::Same,
            Through::Another => pbs::Through::Another,
        }
    }

    /// Checks that there is a node for each of `n` replicas, if the number of nodes is known.
    ///
    /// # Errors
    ///
    /// Refuses fewer nodes than a key has replicas.
    pub(crate) fn check(self, n: u16) -> Result<()> {
        if let Some(nodes) = self.nodes {
            ensure!(nodes >= n, "--nodes: N is {n}, but there are only {nodes} nodes");
        }
        Ok(())
    }

    /// Whether `--coordinator` is given.
    pub(crate) const fn has_coordinator(self) -> bool {
        self.coordinator.is_some()
    }

    /// Returns the coordinators that the options name, or else those of the latencies.
    pub(crate) const fn coordinators(self, of_latencies: Coordinators) -> Coordinators {
        match (self.nodes, self.coordinator) {
            (Some(nodes), _) => Coordinators::Cluster { nodes, through: self.through() },
            (None, Some(Coordinator::Apart)) => Coordinators::Apart,
            (None, Some(Coordinator::Replica)) => Coordinators::Replica,
            (None, None) => of_latencies,
        }
    }
}

/// Completes the sentence "coordinators are …" for keys with `n` replicas.
pub(crate) fn describe(coordinators: Coordinators, n: u16) -> String {
    let kind = match coordinators.for_replicas(n) {
        pbs::Coordinator::Unknown => "unknown".to_owned(),
        pbs::Coordinator::Apart => "not replicas".to_owned(),
        pbs::Coordinator::Replica => "replicas".to_owned(),
        pbs::Coordinator::Any { nodes } => format!("any of {}", count(nodes, "node")),
    };
    let remark = match coordinators {
        Coordinators::Apart => ", as in the PBS paper",
        Coordinators::Scenario { .. } => ", by the scenario’s rule",
        Coordinators::Cluster { through: pbs::Through::Same, .. } => {
            ", and a read uses the same coordinator as the write"
        }
        Coordinators::Cluster { through: pbs::Through::Another, .. } => {
            ", and a read uses a different coordinator than the write"
        }
        _ => "",
    };
    kind + remark
}
