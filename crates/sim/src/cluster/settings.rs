//! Interventions in the settings of all nodes, the choice of the coordinator and the wall clocks.

use std::sync::Arc;

use ringside_store::{
    Clock, Duration, Levels, Needed, NodeId, Operation, Placement, Quorum, Settings,
};

use super::Cluster;
use crate::journal::Intervention;
use crate::{ClockSkew, ClusterError, CoordinatorChoice};

impl Cluster {
    /// Changes N, R and W of every node. Operations in progress keep what they began with.
    ///
    /// If N grows, a key's new replicas have no copy until a read repairs them. Consistency levels
    /// end: from now on any R or W replicas count.
    ///
    /// # Errors
    ///
    /// Refuses more replicas than there are nodes, and another N than that of the data centres;
    /// nothing has changed then.
    pub fn set_quorum(&mut self, quorum: Quorum) -> Result<(), ClusterError> {
        let nodes = self.ring().nodes().len() as u16;
        if quorum.n() > nodes {
            return Err(ClusterError::TooFewNodes { n: quorum.n(), nodes });
        }
        if let Some(placed) = self.placement().map(Placement::n).filter(|n| *n != quorum.n()) {
            return Err(ClusterError::PlacedReplicas { n: quorum.n(), placed });
        }
        self.config.quorum = quorum;
        if self.config.levels != Levels::default() {
            self.config.levels = Levels::default();
            self.record_intervention(Intervention::Levels { levels: self.config.levels, quorum });
        }
        self.record_intervention(Intervention::Quorum(quorum));
        self.reconfigure_all();
        Ok(())
    }

    /// Changes the consistency levels of every node; one that is `None` stays as it is. Operations in
    /// progress keep what they began with. R and W become the numbers that the levels need.
    ///
    /// # Errors
    ///
    /// Refuses a level of data centres in a cluster without any; nothing has changed then.
    pub fn set_levels(&mut self, levels: Levels) -> Result<(), ClusterError> {
        let mut named = [levels.read, levels.write].into_iter().flatten();
        let of_centres = named.find(|level| level.needs_centres());
        if let (None, Some(level)) = (self.placement(), of_centres) {
            return Err(ClusterError::NoDataCentres(level));
        }
        let before = self.config.levels;
        let levels =
            Levels { read: levels.read.or(before.read), write: levels.write.or(before.write) };
        let quorum = levels.sizes(self.config.quorum, self.placement());
        (self.config.levels, self.config.quorum) = (levels, quorum);
        self.record_intervention(Intervention::Levels { levels, quorum });
        self.reconfigure_all();
        Ok(())
    }

    /// Changes the settings of the store at every node. Operations in progress keep what they began
    /// with.
    pub fn set_settings(&mut self, settings: Settings) {
        self.config.settings = Arc::new(settings.clone());
        self.record_intervention(Intervention::Settings(Box::new(settings)));
        self.reconfigure_all();
    }

    /// Changes which node clients ask, for operations that begin from now on.
    pub fn set_coordinator(&mut self, choice: CoordinatorChoice) {
        self.coordinator_choice = choice;
        self.record_intervention(Intervention::Coordinator(choice));
    }

    /// Makes a node's wall clock wrong, from now on. Its timers stay right: they depend on
    /// durations, and not on the time of day.
    ///
    /// # Errors
    ///
    /// Refuses a node that is unknown; nothing has changed then.
    pub fn set_clock(&mut self, node: NodeId, skew: ClockSkew) -> Result<(), ClusterError> {
        self.host_mut(node)?.clock = skew.since(self.now);
        self.hosts[node].apply_clock(self.time_of_day);
        self.record_intervention(Intervention::Clock { node, skew });
        Ok(())
    }

    /// Lets the wall clocks of a new cluster start at a time of day instead of zero. A clock cannot show less than zero,
    /// so only this lets it be behind by more than the age of the run.
    #[must_use]
    pub fn with_time_of_day(mut self, time_of_day: Duration) -> Self {
        self.time_of_day = time_of_day;
        for id in self.hosts.ids() {
            self.hosts[id].apply_clock(time_of_day);
        }
        self
    }

    /// The time that a correct wall clock shows at the start of the run.
    pub const fn time_of_day(&self) -> Duration {
        self.time_of_day
    }

    /// N, R and W. With consistency levels, R and W are the numbers that these need, of which the
    /// data centres matter as well: see [`Cluster::needed`].
    pub const fn quorum(&self) -> Quorum {
        self.config.quorum
    }

    /// The consistency levels.
    pub const fn levels(&self) -> Levels {
        self.config.levels
    }

    /// The data centres and racks, or `None` if there are none.
    pub fn placement(&self) -> Option<&Placement> {
        self.config.placement.as_deref()
    }

    /// Returns the answers that an operation needs if this node coordinates it.
    pub fn needed(&self, operation: Operation, coordinator: NodeId) -> Needed {
        self.config.needed(operation, coordinator)
    }

    /// The settings of the store.
    pub fn settings(&self) -> &Settings {
        &self.config.settings
    }

    /// The choice of the coordinator.
    pub const fn coordinator(&self) -> CoordinatorChoice {
        self.coordinator_choice
    }

    /// Passes the configuration in force to a running node.
    pub(super) fn reconfigure(&mut self, id: NodeId) {
        let config = self.config.clone();
        self.call_node(id, |node, now| node.reconfigure(now, config));
    }

    pub(super) fn reconfigure_all(&mut self) {
        for id in self.hosts.ids() {
            let host = &mut self.hosts[id];
            if host.mailbox.is_paused() {
                // It is reconfigured when it resumes.
                host.has_missed_settings = true;
            } else {
                self.reconfigure(id);
            }
        }
    }
}

impl ClockSkew {
    /// Returns the clock of a node that has this skew from an instant on.
    pub(super) const fn since(self, since: ringside_store::Instant) -> Clock {
        Clock { skew_us: self.skew_us, drift_ppm: self.drift_ppm, since }
    }
}
