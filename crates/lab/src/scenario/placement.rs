//! Data centres, racks and consistency levels in scenarios, and their checks.

use ringside_language::text;
use ringside_sim::{ClusterError, MAX_NODES, Regions};
use ringside_store::{Level, Levels, NodeId, Placement, Quorum};

use super::Cluster;
use super::bounds::{CheckResult, check_range};
use crate::format::Reason;
use crate::scenario::Command;
use crate::scenario::ScenarioError;

impl Cluster {
    /// Returns the consistency levels.
    pub const fn levels(&self) -> Levels {
        Levels { read: self.read_level, write: self.write_level }
    }

    /// Returns N, R and W. With consistency levels, R and W are the numbers that these need.
    ///
    /// # Errors
    ///
    /// Names the one of the three that is impossible.
    pub fn quorum_in_force(&self) -> Result<Quorum, ScenarioError> {
        Ok(self.levels().sizes(self.quorum()?, self.placement.as_ref()))
    }

    /// Checks the data centres, the racks and the levels, with the regions of the network.
    pub(super) fn check_placement(&self, regions: Option<Regions>) -> CheckResult {
        self.check_level("read_level", self.read_level)?;
        self.check_level("write_level", self.write_level)?;
        let Some(placement) = &self.placement else { return Ok(()) };
        let centres = placement.replicas.len();
        if centres == 0 {
            let reason = text!("give the replicas of at least one data centre");
            return Err(ScenarioError::new("placement.replicas", reason));
        }
        for (centre, &replicas) in (0..).zip(&placement.replicas) {
            let nodes = (0..self.nodes).filter(|node| placement.centre(NodeId(*node)) == centre);
            let path = format!("placement.replicas[{centre}]");
            check_range(&path, replicas, 1..=nodes.count() as u16).map_err(|error| {
                if replicas == 0 || centres == 1 {
                    return error;
                }
                ScenarioError::new(
                    &path,
                    text!(
                        "{reason}, because nodes join the data centres in turn",
                        reason = error.reason
                    ),
                )
            })?;
        }
        self.check_replicas(self.n)?;
        if placement.racks.len() > usize::from(MAX_NODES) {
            let reason = text!("a cluster can have at most {MAX_NODES} nodes");
            return Err(ScenarioError::new("placement.racks", reason));
        }
        if regions.map_or(1, |regions| usize::from(regions.count)) != centres {
            let reason = text!(
                "there are {centres} data centres, so network.regions needs \"count\": {centres}"
            );
            return Err(ScenarioError::new("placement.replicas", reason));
        }
        Ok(())
    }

    /// Checks a command against the data centres, which never change in a run.
    pub(super) fn check_command(&self, command: &Command) -> CheckResult {
        match command {
            Command::Quorum { n, .. } => self.check_replicas(*n),
            Command::Levels { read, write } => {
                self.check_level("read", *read)?;
                self.check_level("write", *write)
            }
            _ => Ok(()),
        }
    }

    fn check_replicas(&self, n: u16) -> CheckResult {
        match self.placement.as_ref().map(Placement::n) {
            Some(placed) if placed != n => {
                Err(ScenarioError::new("n", ClusterError::PlacedReplicas { n, placed }.reason()))
            }
            _ => Ok(()),
        }
    }

    fn check_level(&self, field: &str, level: Option<Level>) -> CheckResult {
        match level {
            Some(level) if level.needs_centres() && self.placement.is_none() => {
                Err(ScenarioError::new(field, ClusterError::NoDataCentres(level).reason()))
            }
            _ => Ok(()),
        }
    }
}
