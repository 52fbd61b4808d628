//! The shape of a cluster: its nodes, data centres, zones and replicas. Files call a zone a rack.

use ringside_language::{count, text};
use ringside_sim::{MAX_NODES, Regions};
use ringside_sorted::SortedSet;
use ringside_staleness::pbs::Preset;
use ringside_store::{Duration, NodeId, Placement};

use super::legs::effective_regions;
use super::{Legs, Scenario};

/// The extra delay between new data centres.
const CENTRES_APART: Duration = Duration::from_ms(40);

/// The numbers that describe a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shape {
    /// The nodes in all data centres.
    pub nodes: u16,
    /// The data centres.
    pub centres: u16,
    /// The zones in each data centre.
    pub zones: u16,
    /// The replicas of a key in each data centre, or the most in any.
    pub replicas: u16,
}

impl Shape {
    /// Returns the fewest nodes with which each zone has a node, and each data centre has its replicas.
    pub fn least_nodes(self) -> u16 {
        self.centres.saturating_mul(self.zones.max(self.replicas))
    }

    /// Describes the cluster: `9 nodes in 3 zones`.
    pub fn describe(self) -> String {
        let Self { centres, zones, .. } = self;
        let nodes = count!(self.nodes, "# node", "# nodes");
        match (centres > 1, zones > 1) {
            (false, false) => nodes,
            (false, true) => text!("{nodes} in {zones} zones"),
            (true, false) => text!("{nodes} in {centres} data centres"),
            (true, true) => text!("{nodes} in {centres} centres of {zones} zones"),
        }
    }
}

impl Scenario {
    /// Returns the regions of the network, which a preset of delays may bring.
    pub fn regions(&self) -> Option<Regions> {
        effective_regions(self.network.legs.as_ref(), self.network.regions)
    }

    /// Returns the shape of the cluster at its start.
    pub fn shape(&self) -> Shape {
        let nodes = self.cluster.nodes;
        let Some(placement) = &self.cluster.placement else {
            let centres = self.regions().map_or(1, |regions| regions.count);
            return Shape { nodes, centres, zones: 1, replicas: self.cluster.n.div_ceil(centres) };
        };
        Shape {
            nodes,
            centres: placement.replicas.len() as u16,
            zones: zones_of(placement, 0).len().max(1) as u16,
            replicas: placement.replicas.iter().copied().max().unwrap_or(1),
        }
    }

    /// Returns the fewest nodes that the cluster can be given. Without zones and data centres, N shrinks with them.
    pub fn least_nodes(&self) -> u16 {
        if self.cluster.placement.is_some() { self.shape().least_nodes() } else { 1 }
    }

    /// Gives the cluster another shape, and adds nodes if that needs more. R and W stay, as far as N allows.
    pub fn reshape(&mut self, shape: Shape) {
        let old = self.shape();
        if shape.centres != old.centres {
            self.clients.centre.take_if(|home| shape.centres == 1 || *home >= shape.centres);
            let apart = self
                .regions()
                .filter(|_| old.centres > 1)
                .map_or(CENTRES_APART, |regions| regions.apart);
            self.network.regions =
                (shape.centres > 1).then_some(Regions { count: shape.centres, apart });
            if shape.centres == 1 && self.network.legs == Some(Legs::Preset(Preset::Wan)) {
                // These are the same delays without the distance.
                self.network.legs = Some(Legs::Preset(Preset::LnkdDisk));
            }
        }
        if (Shape { nodes: old.nodes, ..shape }) != old {
            self.place(old, shape);
        }
        let cluster = &mut self.cluster;
        cluster.nodes = shape.nodes;
        if let Some(placement) = &mut cluster.placement {
            cluster.nodes = shape.nodes.max(shape.least_nodes());
            pad_zones(placement);
        }
        cluster.n = cluster.n.min(cluster.nodes);
        cluster.r = cluster.r.min(cluster.n);
        cluster.w = cluster.w.min(cluster.n);
        self.forget_missing_nodes();
    }

    /// Places the replicas for another shape. What the old placement says about the unchanged numbers stays.
    fn place(&mut self, old: Shape, shape: Shape) {
        self.network.regions = self.regions();
        let cluster = &mut self.cluster;
        let kept = cluster.placement.take().filter(|_| shape.centres == old.centres);
        let racks = match &kept {
            Some(kept) if shape.zones == old.zones => kept.racks.clone(),
            _ if shape.zones == 1 => Vec::new(),
            _ => (0..shape.centres * shape.zones).map(|node| node / shape.centres).collect(),
        };
        let replicas = match kept {
            Some(kept) if shape.replicas == old.replicas => kept.replicas,
            _ => vec![shape.replicas; shape.centres.into()],
        };
        let placement = Placement { replicas, racks };
        cluster.n = placement.n();
        cluster.r = cluster.r.min(cluster.n);
        cluster.w = cluster.w.min(cluster.n);
        cluster.placement = Some(placement);
        if shape.centres == 1 && shape.zones == 1 {
            // Without a placement, the levels become the numbers that they need.
            if let Ok(quorum) = cluster.quorum_in_force() {
                cluster.r = quorum.r();
                cluster.w = quorum.w();
            }
            cluster.placement = None;
            cluster.read_level = None;
            cluster.write_level = None;
        }
    }
}

/// Lists the zone of each listed node in a data centre.
fn zones_of_nodes(placement: &Placement, centre: u16) -> impl Iterator<Item = u16> {
    placement.racks.iter().copied().skip(centre.into()).step_by(placement.replicas.len())
}

fn zones_of(placement: &Placement, centre: u16) -> SortedSet<u16> {
    zones_of_nodes(placement, centre).collect()
}

/// Gives every future node the zone of its data centre that is then the smallest.
fn pad_zones(placement: &mut Placement) {
    for node in (placement.racks.len() as u16..MAX_NODES).map(NodeId) {
        let centre = placement.centre(node);
        let size =
            |zone: &u16| zones_of_nodes(placement, centre).filter(|other| other == zone).count();
        let Some(smallest) = zones_of(placement, centre).into_iter().min_by_key(size) else {
            return;
        };
        placement.racks.push(smallest);
    }
}
