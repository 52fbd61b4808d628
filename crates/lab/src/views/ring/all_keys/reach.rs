//! Which ranges of the ring each side can use.
//!
//! An [`Outage`] is certain: no request that it names can succeed. The other requests are sure of their quorum only
//! if the [`Reach`] is exact.

use ringside_sorted::SortedSet;
use ringside_store::settings::Ask;
use ringside_store::{Level, Levels, Needed, NodeId, Operation, PreferenceList, Quorum};

use super::Access;
use crate::faults::Fault;
use crate::frame::FULL_TURN;
use crate::lab::Lab;
use crate::observers::hazards::are_ranges_moving;

/// The kinds of request that an outage stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stops {
    Reads,
    Writes,
    Both,
}

impl Stops {
    pub(super) const fn of(can_read: bool, can_write: bool) -> Option<Self> {
        match (can_read, can_write) {
            (true, true) => None,
            (false, true) => Some(Self::Reads),
            (true, false) => Some(Self::Writes),
            (false, false) => Some(Self::Both),
        }
    }

    pub const fn includes(self, operation: Operation) -> bool {
        matches!(
            (self, matches!(operation, Operation::Get)),
            (Self::Both, _) | (Self::Reads, true) | (Self::Writes, false)
        )
    }
}

/// The running nodes of one side that need the same answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Coordinators {
    /// The index of the side, which is zero without a partition.
    pub side: usize,
    /// Their data centre, if a local level makes that matter.
    pub centre: Option<u16>,
}

/// Some coordinators reach too few replicas of a range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    pub coordinators: Coordinators,
    pub stops: Stops,
    /// The most replicas that one of these coordinators reaches. While fallbacks are used, every node counts.
    pub reached: usize,
}

/// A range of the ring, with the nodes that store its keys.
#[derive(Clone, Debug, PartialEq)]
pub struct KeyRange {
    /// The turn after which the range begins. It is negative if the range wraps around the top.
    pub start: f64,
    /// The turn at which the range ends.
    pub end: f64,
    pub replicas: PreferenceList,
    pub outages: Vec<Outage>,
    pub access: Access,
}

impl KeyRange {
    /// Returns the share of the ring that the range covers.
    pub fn share(&self) -> f64 {
        self.end - self.start
    }

    /// Whether the range has an outage for an operation on any side.
    pub fn fails(&self, operation: Operation) -> bool {
        self.outages.iter().any(|outage| outage.stops.includes(operation))
    }
}

/// All that a [`Reach`] depends on within one run. It needs to be computed again only if these change.
#[derive(Clone, Debug, PartialEq)]
pub struct ReachInputs {
    ring_nodes: Vec<NodeId>,
    quorum: Quorum,
    levels: Levels,
    uses_fallbacks: bool,
    /// Whether a request fails only if too few of its replicas run on its side.
    is_plain: bool,
    /// The members that are neither down nor paused.
    running: Vec<NodeId>,
    /// The running members whose ring is not the cluster's, so that they may ask other nodes.
    with_other_ring: Vec<NodeId>,
    cuts: SortedSet<(NodeId, NodeId)>,
    sides: Vec<Vec<NodeId>>,
}

impl ReachInputs {
    pub fn of(lab: &Lab) -> Self {
        let cluster = lab.cluster();
        let members = lab.members();
        let views = cluster.nodes().filter(|view| !view.paused && members.contains(&view.id));
        let running: Vec<_> = views.filter_map(|view| view.node).collect();
        let ring_nodes = cluster.ring().nodes();
        let with_other_ring = running.iter().filter(|node| node.ring().nodes() != ring_nodes);
        let sides = lab.sides();
        let is_plain_fault = |fault: Fault| match fault {
            Fault::Down(_) | Fault::WrongClock(_) => true,
            Fault::Cuts => !sides.is_empty(),
            _ => false,
        };
        let settings = cluster.settings();
        // A register needs a second round, and a read that asks only R replicas may ask the wrong ones.
        let is_plain = !settings.uses_fallbacks()
            && !settings.quorum.register
            && settings.quorum.ask == Ask::All
            && !are_ranges_moving(cluster)
            && lab.faults().list().into_iter().all(is_plain_fault);
        Self {
            ring_nodes: ring_nodes.to_vec(),
            quorum: cluster.quorum(),
            levels: cluster.levels(),
            uses_fallbacks: settings.uses_fallbacks(),
            is_plain,
            running: running.iter().map(|node| node.id()).collect(),
            with_other_ring: with_other_ring.map(|node| node.id()).collect(),
            cuts: cluster.cuts().clone(),
            sides,
        }
    }

    /// Lists the running nodes that a coordinator can ask and hear.
    fn reached_by(&self, coordinator: NodeId) -> Vec<NodeId> {
        let is_linked = |node: &NodeId| {
            !self.cuts.contains(&(coordinator, *node)) && !self.cuts.contains(&(*node, coordinator))
        };
        self.running.iter().copied().filter(is_linked).collect()
    }
}

/// What some coordinators need, and whom they reach.
struct Outlook {
    coordinators: Coordinators,
    for_reads: Needed,
    for_writes: Needed,
    /// The sorted lists of the nodes that they reach. There is only one list, unless single links are cut.
    reached_nodes: Vec<Vec<NodeId>>,
    is_ring_known: bool,
}

impl Outlook {
    fn list(lab: &Lab, inputs: &ReachInputs) -> Vec<Self> {
        let placement = lab.cluster().placement();
        let is_local =
            [inputs.levels.read, inputs.levels.write].into_iter().flatten().any(Level::is_local);
        let new_group = |side, centre: Option<u16>| {
            let needed = |operation| {
                inputs.levels.needed(operation, inputs.quorum, placement, centre.unwrap_or(0))
            };
            Self {
                coordinators: Coordinators { side, centre },
                for_reads: needed(Operation::Get),
                for_writes: needed(Operation::Put),
                reached_nodes: Vec::new(),
                is_ring_known: true,
            }
        };
        let mut groups: Vec<Self> = Vec::new();
        for &node in &inputs.running {
            let side = inputs.sides.iter().position(|side| side.contains(&node)).unwrap_or(0);
            let centre = placement.filter(|_| is_local).map(|placement| placement.centre(node));
            let known =
                groups.iter().position(|group| group.coordinators == Coordinators { side, centre });
            let index = known.unwrap_or_else(|| {
                groups.push(new_group(side, centre));
                groups.len() - 1
            });
            let group = &mut groups[index];
            group.is_ring_known &= !inputs.with_other_ring.contains(&node);
            let reached = inputs.reached_by(node);
            if !group.reached_nodes.contains(&reached) {
                group.reached_nodes.push(reached);
            }
        }
        if groups.is_empty() {
            groups.push(Self { reached_nodes: vec![Vec::new()], ..new_group(0, None) });
        }
        ringside_sorted::sort_by_key(&mut groups, |group| group.coordinators);
        groups
    }

    fn outage(&self, replicas: &[NodeId], uses_fallbacks: bool) -> Option<Outage> {
        let mut can_read = false;
        let mut can_write = false;
        let mut most_reached = 0;
        for nodes in &self.reached_nodes {
            let reached: PreferenceList =
                replicas.iter().copied().filter(|node| nodes.binary_search(node).is_ok()).collect();
            let voters = if uses_fallbacks { &nodes[..] } else { &reached[..] };
            can_read |= self.for_reads.is_met_by(voters);
            can_write |= self.for_writes.is_met_by(voters);
            most_reached = most_reached.max(voters.len());
        }
        // Coordinators with another ring may ask other nodes, so their outage would be a guess.
        let stops = Stops::of(can_read, can_write).filter(|_| self.is_ring_known)?;
        Some(Outage { coordinators: self.coordinators, stops, reached: most_reached })
    }
}

/// The ranges of the ring with their outages.
#[derive(Clone, Debug, PartialEq)]
pub struct Reach {
    /// The ranges, clockwise.
    pub ranges: Vec<KeyRange>,
    /// Whether every request without an outage finds its quorum.
    pub is_exact: bool,
}

impl Reach {
    /// Computes the outages. `inputs` must be those of the run's present moment.
    pub fn new(lab: &Lab, inputs: &ReachInputs) -> Self {
        let outlooks = Outlook::list(lab, inputs);
        let groups: Vec<Coordinators> =
            outlooks.iter().map(|outlook| outlook.coordinators).collect();
        let is_exact = inputs.is_plain && inputs.with_other_ring.is_empty();
        let arcs = lab.cluster().ring().arcs(inputs.quorum.n());
        let ranges = arcs.into_iter().map(|(arc, replicas)| {
            let end = arc.end as f64 / FULL_TURN;
            let outage = |outlook: &Outlook| outlook.outage(&replicas, inputs.uses_fallbacks);
            let outages: Vec<Outage> = outlooks.iter().filter_map(outage).collect();
            KeyRange {
                start: end - arc.width() as f64 / FULL_TURN,
                end,
                access: Access::of(&outages, &groups, inputs.sides.len(), is_exact),
                outages,
                replicas,
            }
        });
        Self { ranges: ranges.collect(), is_exact }
    }

    /// Returns the index of the range that contains a turn.
    pub fn index_at(&self, turn: f64) -> usize {
        let index = self.ranges.partition_point(|range| range.end < turn.rem_euclid(1.0));
        if index == self.ranges.len() { 0 } else { index }
    }

    /// Returns the range that contains a turn, or `None` if the ring has no tokens.
    pub fn range_at(&self, turn: f64) -> Option<&KeyRange> {
        self.ranges.get(self.index_at(turn))
    }

    /// Returns the share of the ring whose ranges `is_counted` accepts.
    pub fn share(&self, is_counted: &dyn Fn(&KeyRange) -> bool) -> f64 {
        self.ranges.iter().filter(|range| is_counted(range)).map(KeyRange::share).sum()
    }
}
