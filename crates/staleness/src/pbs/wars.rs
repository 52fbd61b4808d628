//! The settings of a prediction: the sizes of the quorums, the replicas that a read asks, the coordinators
//! and the delays.
//!
//! A prediction simulates a write and one read after it. The WARS model is named after the four message delays to and
//! from each replica, its *legs*: the write (W), its acknowledgement (A), the read (R) and its answer (S). In the rest
//! of this file, a capital R or W is the size of a quorum, and not a leg.
//!
//! A *region* is a data centre. A [`Layout`](super::Layout) lists the region of each node. It lists the nodes in ring
//! order, starting from a key's position, so the first N nodes are that key's replicas. Layouts are optional.

use serde::{Deserialize, Serialize};

use super::delay::DelayError;
use super::legs::Legs;
use super::level::{Level, Levels, Needed};

/// The maximum number of replicas in a prediction.
pub(super) const MAX_REPLICAS: u16 = 64;

/// The replicas that a read asks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReadsTo {
    /// The read asks all N replicas and takes the first R answers, as in Dynamo and Riak.
    #[default]
    All,
    /// The read asks only R replicas and waits for all of them, as in Cassandra and Voldemort (Bailis et al., section
    /// 2.3).
    Quorum,
}

/// The nodes from which the coordinators of a write and a read are drawn.
///
/// A coordinator that is a replica needs no message to ask itself, so its own legs take no time. If each replica is in
/// a different region, the messages between such a coordinator and every other replica cross regions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Coordinator {
    /// A node that is not a replica of the key, as in the published model (Bailis et al., section 4.2).
    #[default]
    Apart,
    /// One of the N replicas, drawn independently for each write and each read.
    Replica,
    /// Any of `nodes` nodes, including the N replicas, drawn independently for each write and each read. This models a
    /// load balancer that ignores keys.
    Any {
        /// The number of nodes, at least N. It is ignored if there are layouts, which list their own nodes.
        nodes: u16,
    },
    /// Either `Apart` or `Replica`. Each figure of freshness is the worse of the two, and latencies are those of
    /// `Apart`.
    Unknown,
}

/// Whether a write and the read after it come from clients in the same region.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Clients {
    /// Any two regions: the coordinators of the write and of the read are drawn independently.
    #[default]
    Anywhere,
    /// The same region: the read's coordinator is drawn from the region of the write's coordinator.
    SameRegion,
}

/// Whether a write and the read after it go through the same coordinator. This has no effect if there are layouts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Through {
    /// The two coordinators are drawn independently, and may be the same node.
    #[default]
    Any,
    /// The same node coordinates both operations.
    Same,
    /// Two different nodes coordinate the operations.
    Another,
}

impl Coordinator {
    /// Returns the number of candidate coordinators, of which the first N are the replicas, or `None` if the
    /// coordinator is never a replica.
    pub(super) const fn candidate_count(self, n: u16) -> Option<u16> {
        match self {
            Self::Apart | Self::Unknown => None,
            Self::Replica => Some(n),
            Self::Any { nodes } if nodes < n => Some(n),
            Self::Any { nodes } => Some(nodes),
        }
    }
}

/// The WARS model with all its settings (Bailis et al., VLDB 2012, section 4.1).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Wars {
    n: u16,
    r: u16,
    w: u16,
    reads_to: ReadsTo,
    coordinator: Coordinator,
    through: Through,
    /// Whether a read reaches its replicas in the order in which the coordinator asked them.
    reads_arrive_in_order: bool,
    pub(super) prefers_own_region: bool,
    clients: Clients,
    levels: Levels,
    legs: Legs,
}

/// The reason why the model's settings are invalid.
#[derive(Clone, Debug, PartialEq)]
pub enum WarsError {
    /// N, R or W is zero, or R or W is above N, or N is above 64.
    Size {
        /// The invalid size: `'n'`, `'r'` or `'w'`.
        field: char,
        /// The invalid value.
        value: u16,
        /// The maximum allowed value.
        most: u16,
    },
    /// A layout has fewer nodes than a key has replicas.
    Layout {
        /// The number of nodes.
        nodes: u16,
        /// The number of replicas.
        n: u16,
    },
    /// A field of [`Legs`] is invalid: the delays of a leg, the extra delay between regions, or the layouts.
    Leg {
        /// The invalid field: `w`, `a`, `r`, `s`, `remote_ms` or `layouts`.
        field: &'static str,
        /// The error in that field.
        error: DelayError,
    },
}

impl Wars {
    /// Creates a model with N replicas, R answers and W acknowledgements. By default the coordinators are not replicas;
    /// see [`Wars::with_coordinator`].
    ///
    /// # Errors
    ///
    /// Returns an error if a size is zero, R or W is above N, N is above 64, a delay is invalid, or a layout has fewer
    /// than N nodes.
    pub fn new(n: u16, r: u16, w: u16, reads_to: ReadsTo, legs: Legs) -> Result<Self, WarsError> {
        let size_limits = [('n', n, MAX_REPLICAS), ('r', r, n), ('w', w, n)];
        for (field, value, max) in size_limits {
            if value == 0 || value > max {
                return Err(WarsError::Size { field, value, most: max });
            }
        }
        legs.check().map_err(|(field, error)| WarsError::Leg { field, error })?;
        let node_counts = legs.layouts.iter().map(|layout| layout.regions.len());
        if let Some(node_count) =
            node_counts.min().filter(|&node_count| node_count < usize::from(n))
        {
            return Err(WarsError::Layout { nodes: node_count as u16, n });
        }
        let coordinator = Coordinator::Apart;
        let clients = Clients::Anywhere;
        let levels = Levels::default();
        let through = Through::Any;
        let reads_arrive_in_order = false;
        Ok(Self {
            n,
            r,
            w,
            reads_to,
            coordinator,
            through,
            reads_arrive_in_order,
            prefers_own_region: false,
            clients,
            levels,
            legs,
        })
    }

    /// Returns the same model with other quorums, and without consistency levels.
    ///
    /// # Errors
    ///
    /// Returns the errors of [`Wars::new`].
    pub fn with_quorum(&self, n: u16, r: u16, w: u16) -> Result<Self, WarsError> {
        let Self { levels, legs, .. } = Self::new(n, r, w, self.reads_to, self.legs.clone())?;
        Ok(Self { n, r, w, levels, legs, ..*self })
    }

    /// Sets the nodes from which coordinators are drawn.
    #[must_use]
    pub const fn with_coordinator(mut self, coordinator: Coordinator) -> Self {
        self.coordinator = coordinator;
        self
    }

    /// Returns the second model that must be predicted if the coordinators are unknown.
    pub(super) fn replica_alternative(&self) -> Option<Self> {
        (self.coordinator == Coordinator::Unknown)
            .then(|| self.clone().with_coordinator(Coordinator::Replica))
    }

    /// Models a cluster of `nodes` nodes, at least N, any of which can coordinate. `through` says whether a write and
    /// the read after it use the same coordinator.
    ///
    /// This also makes a read's requests reach the replicas in the order in which the requests were sent, as on real
    /// connections. The model imposes no such order on writes, because the measured delays of writes already include
    /// the wait for earlier messages.
    #[must_use]
    pub const fn with_cluster(mut self, nodes: u16, through: Through) -> Self {
        self.coordinator = Coordinator::Any { nodes };
        self.through = through;
        self.reads_arrive_in_order = true;
        self
    }

    /// Sets whether a read that asks only a quorum prefers the replicas in its coordinator's region, as Cassandra does.
    #[must_use]
    pub const fn preferring_own_region(mut self, prefers: bool) -> Self {
        self.prefers_own_region = prefers;
        self
    }

    /// Sets the regions from which clients send their requests.
    #[must_use]
    pub const fn with_clients(mut self, clients: Clients) -> Self {
        self.clients = clients;
        self
    }

    /// Sets the consistency levels of reads and writes, which override R and W. A level of `None` leaves R or W in
    /// effect.
    ///
    /// Levels such as `LOCAL_QUORUM` count answers by data centre. The data centres are the regions of the
    /// [`Layout`](super::Layout)s. Without layouts there is a single data centre, or one for each replica if
    /// [`Legs::remote_ms`] is above zero.
    #[must_use]
    pub fn with_levels(
        mut self,
        read: impl Into<Option<Level>>,
        write: impl Into<Option<Level>>,
    ) -> Self {
        self.levels = Levels { read: read.into(), write: write.into() };
        // `Level::count` returns the quorum size, or `None` for a level that counts answers by data centre.
        let quorum_size = |level: Option<Level>| level.and_then(|level| level.count(self.n));
        self.r = quorum_size(self.levels.read).unwrap_or(self.r);
        self.w = quorum_size(self.levels.write).unwrap_or(self.w);
        self
    }

    /// N, the number of replicas.
    pub const fn n(&self) -> u16 {
        self.n
    }

    /// R, the number of answers that a read waits for. It has no effect if the read level counts by data centre.
    pub const fn r(&self) -> u16 {
        self.r
    }

    /// W, the number of acknowledgements that a write waits for. It has no effect if the write level counts by data
    /// centre.
    pub const fn w(&self) -> u16 {
        self.w
    }

    /// The replicas that a read asks.
    pub const fn reads_to(&self) -> ReadsTo {
        self.reads_to
    }

    /// The nodes from which coordinators are drawn.
    pub const fn coordinator(&self) -> Coordinator {
        self.coordinator
    }

    /// Whether a write and the read after it use the same coordinator.
    pub const fn through(&self) -> Through {
        self.through
    }

    /// Whether a read reaches its replicas in the order in which the coordinator asked them.
    pub(super) const fn reads_arrive_in_order(&self) -> bool {
        self.reads_arrive_in_order
    }

    /// The regions from which clients send their requests.
    pub const fn clients(&self) -> Clients {
        self.clients
    }

    /// The consistency levels.
    pub const fn levels(&self) -> Levels {
        self.levels
    }

    /// Returns the answers that the read waits for, and the acknowledgements that the write waits for.
    pub(super) const fn needed(&self) -> [Needed; 2] {
        [Needed::new(self.levels.read, self.r), Needed::new(self.levels.write, self.w)]
    }

    /// Whether reads or writes count their answers by data centre.
    pub(super) const fn counts_by_data_centre(&self) -> bool {
        !matches!(self.needed(), [Needed::Any(_), Needed::Any(_)])
    }

    /// The delays of the four legs. [`Legs`] also holds the layouts, and the extra delay between regions.
    pub const fn legs(&self) -> &Legs {
        &self.legs
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use crate::pbs::{Delay, Preset};

    #[test]
    fn impossible_settings_are_refused_with_the_reason() {
        let error = |n, r, w, legs| {
            Wars::new(n, r, w, ReadsTo::All, legs).expect_err("impossible settings")
        };
        let size = |field, value, most| WarsError::Size { field, value, most };
        let ssd = || Preset::LnkdSsd.legs();
        assert_eq!(error(0, 1, 1, ssd()), size('n', 0, 64));
        assert_eq!(error(65, 1, 1, ssd()), size('n', 65, 64));
        assert_eq!(error(3, 4, 1, ssd()), size('r', 4, 3));
        assert_eq!(error(3, 1, 0, ssd()), size('w', 0, 3));
        let bad = Legs { s: Delay::Constant { ms: -1.0 }, ..ssd() };
        assert_matches!(error(3, 1, 1, bad), WarsError::Leg { field: "s", .. });
        let layouts = vec![crate::pbs::Layout { weight: 1.0, regions: vec![0, 1] }];
        let small = Legs { layouts, ..ssd() };
        assert_eq!(error(3, 1, 1, small), WarsError::Layout { nodes: 2, n: 3 });
    }
}
