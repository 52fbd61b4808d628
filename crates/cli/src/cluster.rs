//! The cluster of a prediction: the number of nodes, and those that clients ask.

use anyhow::{Result, ensure};
use clap::{Args, ValueEnum};
use ringside_lab::pbs::{self, Wars};

use crate::values;

// The options of predictions for a cluster in which any node coordinates. (Clap would take a doc comment for the help of the
// whole command.)
#[derive(Args, Clone, Copy, Debug)]
pub(crate) struct Cluster {
    /// The number of nodes, any of which can coordinate [default: coordinators are not replicas, as in the PBS
    /// paper]
    #[arg(long, value_parser = values::replicas, allow_negative_numbers = true)]
    pub(crate) nodes: Option<u16>,

    /// Whether a read uses the same coordinator as the previous write
    #[arg(long, value_enum, default_value_t = Through::Any, requires = "nodes")]
    through: Through,
}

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
    pub(crate) const fn through(self) -> pbs::Through {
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

    /// Sets the cluster of a model, if the number of nodes is known.
    ///
    /// # Errors
    ///
    /// As [`Cluster::check`].
    pub(crate) fn apply(self, wars: Wars) -> Result<Wars> {
        self.check(wars.n())?;
        Ok(match self.nodes {
            None => wars,
            Some(nodes) => wars.with_cluster(nodes, self.through()),
        })
    }
}
