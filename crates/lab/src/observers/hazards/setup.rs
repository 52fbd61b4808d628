//! The settings on which guarantees depend.

use ringside_sim::Cluster;
use ringside_store::settings::{Order, ReadRepair};
use ringside_store::{Levels, Needed, NodeId, Operation, Quorum, Settings};

use super::centres::{CentresGuarantee, guarantee_between_centres, needed_by_centre};

/// The settings of the store, of its clocks and of its workload at one moment.
#[derive(Clone, Debug)]
pub(crate) struct Setup {
    pub(crate) settings: Settings,
    pub(crate) quorum: Quorum,
    pub(crate) levels: Levels,
    /// The number of replicas of a key. It is below N if there are too few nodes.
    pub(crate) replicas: u16,
    /// What consistency levels guarantee across data centres, if there are both.
    pub(crate) centres: Option<CentresGuarantee>,
    /// The overlap within the clients' data centre, if reads and writes overlap only there.
    pub(crate) overlap_at_home: Option<i32>,
    /// The answers that a read needs, for each data centre of its coordinator.
    pub(crate) read_needs: Vec<Needed>,
    /// Whether a read leaves its result where the next read finds it.
    pub(crate) has_stable_reads: bool,
    pub(crate) wrong_clocks: Vec<NodeId>,
    pub(crate) has_blind_writes: bool,
    pub(crate) has_read_modify_writes: bool,
}

impl Setup {
    /// Returns the setup of a cluster, with this quorum and these levels.
    pub(crate) fn new(cluster: &Cluster, quorum: Quorum, levels: Levels) -> Self {
        let settings = cluster.settings().clone();
        let placement = cluster.placement().filter(|_| levels != Levels::default());
        let (mut read_needs, replicas) = match placement {
            Some(placed) => {
                (needed_by_centre(quorum, levels, placed, Operation::Get), &placed.replicas[..])
            }
            None => (vec![Needed::Any(quorum.r())], &[quorum.n()][..]),
        };
        let centres =
            placement.map(|placement| guarantee_between_centres(quorum, levels, placement));
        let mut overlap_at_home = None;
        if let Some(home) = cluster.home_centre()
            && centres.is_some_and(|centres| centres.shared() <= 0)
        {
            let [read, write] = [Operation::Get, Operation::Put]
                .map(|operation| levels.needed(operation, quorum, placement, home));
            overlap_at_home = Some(read.overlap(&write, replicas)).filter(|shared| *shared > 0);
            if overlap_at_home.is_some() {
                read_needs = vec![read];
            }
        }
        let meets_all = |one: &Needed| read_needs.iter().all(|two| one.overlap(two, replicas) > 0);
        let members = cluster.nodes().filter(|view| {
            cluster.ring().nodes().contains(&view.id) || (view.up && !view.disk.status().is_gone())
        });
        let wrong_clocks = cluster
            .nodes_and_people()
            .filter(|view| view.clock.skew_us != 0 || view.clock.drift_ppm != 0);
        let workload = cluster.workload();
        Self {
            quorum,
            levels,
            replicas: quorum.n().min(members.count() as u16),
            centres,
            overlap_at_home,
            has_stable_reads: settings.quorum.register
                || quorum.r() == quorum.n()
                || (settings.read_repair == ReadRepair::Blocking
                    && read_needs.iter().all(meets_all)),
            read_needs,
            settings,
            wrong_clocks: wrong_clocks.map(|view| view.id).collect(),
            has_blind_writes: workload.is_some_and(|workload| workload.blind > 0.0),
            has_read_modify_writes: workload.is_some_and(|workload| workload.modify_share > 0.0),
        }
    }

    /// Returns the least number of replicas that a read shares with a write.
    pub(crate) fn overlap(&self) -> i32 {
        let by_sizes = self.quorum.overlap() + i32::from(self.quorum.n() - self.replicas);
        self.overlap_at_home.or(self.centres.map(|centres| centres.shared())).unwrap_or(by_sizes)
    }

    /// Whether fallbacks can vote.
    pub(crate) const fn is_sloppy(&self) -> bool {
        self.settings.uses_fallbacks()
    }

    pub(crate) fn orders_by(&self, order: Order) -> bool {
        self.settings.versions.order == order
    }
}
