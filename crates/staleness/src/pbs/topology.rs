//! Randomly draws the coordinators of a trial: whether each is itself a replica, and which replicas are in its region.
//!
//! A *trial* of a prediction simulates one write and one later read. A trial's number is called its *ordinal*. A
//! *region* is a data centre. A *layout* lists the region of each node, in ring order starting from a key, so the first
//! N nodes of a layout are the key's replicas. Keys in different parts of the ring can have different layouts, and each
//! trial draws one. A model without layouts has all replicas in one region, or each replica in its own region.
//!
//! Sets of replicas are bit masks, in which bit i stands for replica i.

use ringside_random::{Draws, Seed};

use super::level::Needed;
use super::wars::{Clients, Coordinator, Through, Wars};

/// Labels that derive this module's two random streams from the seed. [`trial`](super::trial) uses other labels.
const REGION_STREAM: u64 = 1;
const COORDINATOR_STREAM: u64 = 2;

/// A coordinator's *site*: where it is relative to the replicas, as bit masks with one bit for each replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct CoordinatorSite {
    /// The coordinator's own bit if it is a replica, or 0.
    own_mask: u64,
    /// The replicas in the coordinator's region.
    same_region_mask: u64,
}

impl CoordinatorSite {
    fn new(own_replica: Option<usize>, same_region_mask: u64) -> Self {
        Self { own_mask: own_replica.map_or(0, |own| 1 << own), same_region_mask }
    }

    /// Returns the replicas in the coordinator's region, as a bit mask.
    pub(super) const fn same_region_mask(self) -> u64 {
        self.same_region_mask
    }

    /// Returns the coordinator's index among the replicas, or `None` if it is not a replica.
    pub(super) fn own_replica(self) -> Option<usize> {
        (self.own_mask != 0).then(|| self.own_mask.trailing_zeros() as usize)
    }

    /// Notes that two replicas have swapped their indices.
    pub(super) fn swap(&mut self, [one, other]: [usize; 2]) {
        for mask in [&mut self.own_mask, &mut self.same_region_mask] {
            let differs = (*mask >> one ^ *mask >> other) & 1;
            *mask ^= differs << one | differs << other;
        }
    }

    /// Returns the delay of a message between the coordinator and `replica`: zero if the replica is the coordinator,
    /// `same_region_ms` if both are in the same region, and `same_region_ms + remote_ms` otherwise.
    #[inline]
    pub(super) fn leg_ms(self, replica: usize, same_region_ms: f64, remote_ms: f64) -> f64 {
        // Multiply by 0 or 1, because branches here would be unpredictable.
        let one_unless_in = |mask: u64| f64::from(!(mask >> replica) as i32 & 1);
        (same_region_ms + remote_ms * one_unless_in(self.same_region_mask))
            * one_unless_in(self.own_mask)
    }
}

/// The distribution of coordinators, prepared for drawing.
#[derive(Clone, Debug)]
pub(super) struct Topology {
    n: u16,
    /// The number of candidate coordinators if there are no layouts, or `None` if the coordinator is never a replica.
    /// The replicas are the first N candidates.
    candidate_count: Option<u16>,
    /// How the read's coordinator relates to the write's: the same node, another node, or an independent draw.
    coordinator_relation: Through,
    /// Whether message delays or consistency levels depend on the coordinators' sites.
    affects_results: bool,
    /// Whether the write's and the read's coordinator must each be in a region that has a replica. A local consistency
    /// level, such as `LOCAL_QUORUM`, requires this.
    needs_local_replica: [bool; 2],
    /// Whether the write and the read come from the same region.
    client_regions: Clients,
    /// The mask of the replicas in each region. It is used only if there are no layouts.
    region_masks: Vec<u64>,
    layouts: Vec<KeyLayout>,
    region_seed: Seed,
    coordinator_seed: Seed,
}

/// One layout, with the coordinator sites that it allows.
#[derive(Clone, Debug)]
struct KeyLayout {
    /// The share of keys that have this layout or an earlier layout in `Topology::layouts`.
    cumulative_share: f64,
    /// The mask of the replicas in each region that has replicas.
    region_masks: Vec<u64>,
    /// The site of each node that may coordinate.
    sites: Vec<CoordinatorSite>,
    /// The number of `sites` that have a replica in their region. If the write or the read has a local consistency
    /// level, these sites come first.
    local_site_count: usize,
}

impl KeyLayout {
    /// Prepares a layout. `node_regions` has the region number of each node, and must list at least N nodes. `wars` has
    /// the settings of the prediction.
    fn new(node_regions: &[u16], cumulative_share: f64, wars: &Wars) -> Self {
        let n = usize::from(wars.n());
        let replica_regions = &node_regions[..n];
        let mask_of_region = |region: &u16| {
            replica_regions
                .iter()
                .rev()
                .fold(0, |mask, replica_region| mask << 1 | u64::from(replica_region == region))
        };
        let candidates = match wars.coordinator() {
            // `Apart` means that the coordinator is never a replica.
            Coordinator::Apart | Coordinator::Unknown => n..node_regions.len(),
            Coordinator::Replica => 0..n,
            Coordinator::Any { .. } => 0..node_regions.len(),
        };
        let site = |node| {
            CoordinatorSite::new(
                Some(node).filter(|&index| index < n),
                mask_of_region(&node_regions[node]),
            )
        };
        let mut sites: Vec<_> = candidates.map(site).collect();
        let mut region_masks: Vec<u64> = replica_regions.iter().map(mask_of_region).collect();
        let has_local_replica = |site: &CoordinatorSite| site.same_region_mask != 0;
        if wars.needed().into_iter().any(Needed::is_local) {
            // A local consistency level needs a coordinator in a region with a replica. If no candidate is in such a
            // region, assume that each replica's region has an extra node that stores no data and can coordinate.
            if !sites.iter().any(has_local_replica) {
                sites = region_masks
                    .iter()
                    .map(|&same_region_mask| CoordinatorSite::new(None, same_region_mask))
                    .collect();
            }
            ringside_sorted::sort_by_key(&mut sites, |site| !has_local_replica(site));
        } else if sites.is_empty() {
            // If every node is a replica, assume a separate coordinator outside all regions.
            sites.push(CoordinatorSite::new(None, 0));
        }
        ringside_sorted::sort_by(&mut region_masks, Ord::cmp);
        region_masks.dedup();
        let local_site_count = sites.iter().filter(|site| has_local_replica(site)).count();
        Self { cumulative_share, region_masks, sites, local_site_count }
    }

    /// Lists the sites of the nodes that may coordinate. With `needs_local_replica`, only nodes in a region that has a
    /// replica are listed.
    fn sites(&self, needs_local_replica: bool) -> &[CoordinatorSite] {
        if needs_local_replica { &self.sites[..self.local_site_count] } else { &self.sites }
    }
}

impl Topology {
    /// Builds the topology from the settings of a prediction (`wars`), which `Wars::new` has already validated.
    pub(super) fn new(wars: &Wars, seed: Seed) -> Self {
        let legs = wars.legs();
        let n = wars.n();
        let client_regions = wars.clients();
        let total_weight: f64 = legs.layouts.iter().map(|layout| layout.weight).sum();
        let mut cumulative_share = 0.0;
        let layouts = legs.layouts.iter().map(|layout| {
            cumulative_share += layout.weight / total_weight;
            KeyLayout::new(&layout.regions, cumulative_share, wars)
        });
        let layouts = layouts.collect();
        let candidate_count = wars.coordinator().candidate_count(n);
        // `wars.needed()` lists the read first, whereas the other pairs in this file list the write first.
        let [is_read_local, is_write_local] = wars.needed().map(Needed::is_local);
        // If the write and the read come from the same region and either needs a local replica, then both coordinators
        // must be in a region that has a replica.
        let both_need_local_replica =
            client_regions == Clients::SameRegion && (is_write_local || is_read_local);
        Self {
            n,
            candidate_count,
            coordinator_relation: wars.through(),
            affects_results: legs.remote_ms > 0.0
                || candidate_count.is_some()
                || wars.counts_by_data_centre(),
            needs_local_replica: [
                is_write_local || both_need_local_replica,
                is_read_local || both_need_local_replica,
            ],
            client_regions,
            // With a delay between regions, each replica has its own region. Otherwise one region has all N replicas.
            region_masks: if legs.remote_ms > 0.0 {
                (0..n).map(|replica| 1 << replica).collect()
            } else {
                vec![u64::MAX >> (u64::BITS - u32::from(n))]
            },
            layouts,
            region_seed: seed.child(REGION_STREAM),
            coordinator_seed: seed.child(COORDINATOR_STREAM),
        }
    }

    /// Whether message delays or consistency levels depend on the coordinators' sites.
    pub(super) const fn affects_results(&self) -> bool {
        self.affects_results
    }

    /// Whether replicas are distinguishable, because layouts assign them to regions or because they can coordinate.
    pub(super) const fn distinguishes_replicas(&self) -> bool {
        !self.layouts.is_empty() || self.candidate_count.is_some()
    }

    /// Draws the sites of the write's and of the read's coordinator in a trial.
    pub(super) fn draw(&self, ordinal: u64) -> [CoordinatorSite; 2] {
        let mut region_draws = self.region_seed.child(ordinal).draws();
        let mut coordinator_draws = self.coordinator_seed.child(ordinal).draws();
        if self.layouts.is_empty() {
            return self.draw_without_layout(&mut region_draws, &mut coordinator_draws);
        }
        let layout = self.choose_layout(region_draws.unit());
        let [write_candidates, read_candidates] =
            self.needs_local_replica.map(|needs_local_replica| layout.sites(needs_local_replica));
        let write_site =
            write_candidates[coordinator_draws.below(write_candidates.len() as u64) as usize];
        let read_site = match self.client_regions {
            Clients::Anywhere => {
                read_candidates[coordinator_draws.below(read_candidates.len() as u64) as usize]
            }
            Clients::SameRegion => {
                // Equal masks mean the same region. All regions without replicas have the mask 0, and can be treated as
                // one region, because they are equally far from every replica.
                let mut same_region = read_candidates
                    .iter()
                    .filter(|site| site.same_region_mask == write_site.same_region_mask);
                let count = same_region.clone().count() as u64;
                *same_region.nth(coordinator_draws.below(count) as usize).unwrap_or(&write_site)
            }
        };
        [write_site, read_site]
    }

    /// Returns the mask of the replicas in each region that has replicas, for the trial with this ordinal.
    pub(super) fn region_masks(&self, ordinal: u64) -> &[u64] {
        if self.layouts.is_empty() {
            return &self.region_masks;
        }
        &self.choose_layout(self.region_seed.child(ordinal).draws().unit()).region_masks
    }

    /// Chooses a layout in proportion to its share of the keys. `draw` is a uniform random number in (0, 1].
    fn choose_layout(&self, draw: f64) -> &KeyLayout {
        // Rounding may leave the last cumulative share slightly below 1, so clamp the index.
        let index = self.layouts.partition_point(|layout| layout.cumulative_share < draw);
        &self.layouts[index.min(self.layouts.len() - 1)]
    }

    /// Draws the index of the node that coordinates an operation. `write_coordinator` is the index that was drawn
    /// for the write, or `None` if this call draws for the write.
    fn draw_coordinator(
        &self,
        candidate_count: u16,
        write_coordinator: Option<u64>,
        draws: &mut Draws,
    ) -> u64 {
        let candidate_count = u64::from(candidate_count);
        match (write_coordinator, self.coordinator_relation) {
            (Some(write_coordinator), Through::Same) => write_coordinator,
            (Some(write_coordinator), Through::Another) if candidate_count > 1 => {
                // Draw uniformly from all nodes except the write's coordinator.
                (write_coordinator + 1 + draws.below(candidate_count - 1)) % candidate_count
            }
            _ => draws.below(candidate_count),
        }
    }

    /// Draws both coordinators for a model without layouts, in which each replica has its own region, or all replicas
    /// share one region.
    fn draw_without_layout(
        &self,
        region_draws: &mut Draws,
        coordinator_draws: &mut Draws,
    ) -> [CoordinatorSite; 2] {
        let n = u64::from(self.n);
        let mut shared_region = None;
        let mut write_coordinator = None;
        // The closure runs first for the write, and then for the read.
        [(); 2].map(|()| {
            let random_region = region_draws.below(n) as usize;
            let coordinator = self.candidate_count.map(|candidate_count| {
                self.draw_coordinator(candidate_count, write_coordinator, coordinator_draws)
            });
            write_coordinator = write_coordinator.or(coordinator);
            let own_replica = coordinator.filter(|&node| node < n).map(|node| node as usize);
            if let [all_replicas] = self.region_masks[..] {
                return CoordinatorSite::new(own_replica, all_replicas);
            }
            let mut region = own_replica.unwrap_or(random_region);
            if self.client_regions == Clients::SameRegion {
                region = *shared_region.get_or_insert(region);
            }
            // Each region has exactly one replica, with the same index. So a coordinator that is a replica gets the
            // index `region`, which differs from `own_replica` if `SameRegion` has moved it to the write's region.
            CoordinatorSite::new(own_replica.map(|_| region), self.region_masks[region])
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::pbs::{Delay, Layout, Legs, Level, ReadsTo};

    /// Draws the positions of many trials, N = 3.
    fn drawn(layouts: &[(f64, &[u16])], coordinator: Coordinator) -> Vec<[CoordinatorSite; 2]> {
        drawn_with(layouts, |wars| wars.with_coordinator(coordinator))
    }

    fn drawn_with(
        layouts: &[(f64, &[u16])],
        set: impl Fn(Wars) -> Wars,
    ) -> Vec<[CoordinatorSite; 2]> {
        let layout = |(weight, regions): &(f64, &[u16])| Layout {
            weight: *weight,
            regions: regions.to_vec(),
        };
        let layouts = layouts.iter().map(layout).collect();
        let legs = Legs { remote_ms: 1.0, layouts, ..Legs::all(Delay::Constant { ms: 1.0 }) };
        let wars = Wars::new(3, 1, 1, ReadsTo::All, legs).expect("possible settings");
        let topology = Topology::new(&set(wars), Seed::new(9));
        (0..30_000).map(|ordinal| topology.draw(ordinal)).collect()
    }

    fn is_near(site: CoordinatorSite, replica: usize) -> bool {
        site.same_region_mask >> replica & 1 == 1
    }

    /// Returns the share of the writers' positions that meet a condition.
    fn share(drawn: &[[CoordinatorSite; 2]], is: impl Fn(CoordinatorSite) -> bool) -> f64 {
        drawn.iter().filter(|[site, _]| is(*site)).count() as f64 / drawn.len() as f64
    }

    #[test]
    fn replicas_in_the_coordinators_region_are_near() {
        let near = |site: CoordinatorSite| [0, 1, 2].map(|replica| is_near(site, replica));
        let regions: [(f64, &[u16]); 1] = [(1.0, &[0, 1, 0, 1, 2])];
        for [site, _] in drawn(&regions, Coordinator::Replica) {
            let own = site.own_replica().expect("it is a replica");
            assert_eq!(
                near(site),
                if own == 1 { [false, true, false] } else { [true, false, true] }
            );
        }
        let any = drawn(&regions, Coordinator::Any { nodes: 5 });
        assert!((share(&any, |site| site.own_replica().is_none()) - 0.4).abs() < 0.015);
        assert!((share(&any, |site| near(site) == [false; 3]) - 0.2).abs() < 0.015);
        let apart = drawn(&regions, Coordinator::Apart);
        assert!(apart.iter().flatten().all(|site| site.own_replica().is_none()));
        assert!((share(&apart, |site| near(site) == [false, true, false]) - 0.5).abs() < 0.015);
        let none = drawn(&[(1.0, &[0, 0, 0])], Coordinator::Apart);
        assert!(none.iter().flatten().all(|site| near(*site) == [false; 3]));
    }

    #[test]
    fn layouts_are_drawn_by_weight_and_shared_by_both_coordinators() {
        let layouts: [(f64, &[u16]); 2] = [(3.0, &[0, 0, 0]), (1.0, &[0, 1, 2])];
        let drawn = drawn(&layouts, Coordinator::Replica);
        let is_together = |site: CoordinatorSite| (0..3).all(|replica| is_near(site, replica));
        assert!((share(&drawn, is_together) - 0.75).abs() < 0.015);
        assert!(drawn.iter().all(|[writer, reader]| is_together(*writer) == is_together(*reader)));
    }

    #[test]
    fn clients_may_stay_in_one_region() {
        let regions: [(f64, &[u16]); 1] = [(1.0, &[0, 1, 0, 1, 2, 2, 3])];
        for coordinator in [Coordinator::Any { nodes: 7 }, Coordinator::Replica, Coordinator::Apart]
        {
            let set =
                |wars: Wars| wars.with_coordinator(coordinator).with_clients(Clients::SameRegion);
            let drawn = drawn_with(&regions, set);
            assert!(
                drawn
                    .iter()
                    .all(|[writer, reader]| writer.same_region_mask == reader.same_region_mask)
            );
            assert!(drawn.iter().any(|[writer, _]| writer.same_region_mask == 0b010));
        }
        // Without layouts each replica has a region of its own, and a third of the other nodes.
        let any = |wars: Wars| wars.with_coordinator(Coordinator::Any { nodes: 6 });
        let drawn = drawn_with(&[], |wars| any(wars).with_clients(Clients::SameRegion));
        assert!(
            drawn.iter().all(|[writer, reader]| writer.same_region_mask == reader.same_region_mask)
        );
        let both =
            drawn.iter().filter(|[writer, reader]| writer.own_mask & reader.own_mask != 0).count();
        assert!((both as f64 / drawn.len() as f64 - 0.25).abs() < 0.015);
    }

    #[test]
    fn an_operation_at_a_local_level_begins_where_a_replica_is() {
        let any = |wars: Wars| wars.with_coordinator(Coordinator::Any { nodes: 6 });
        // Half of the nodes are in a region without replicas.
        let regions: [(f64, &[u16]); 1] = [(1.0, &[0, 0, 0, 1, 1, 1])];
        let far = |drawn: &[[CoordinatorSite; 2]]| {
            [0, 1].map(|end| {
                let far = drawn.iter().filter(|sites| sites[end].same_region_mask == 0).count();
                (10.0 * far as f64 / drawn.len() as f64).round() as u32
            })
        };
        let levels = |read, write| move |wars: Wars| any(wars).with_levels(read, write);
        let local = Level::LocalQuorum;
        let each = Level::EachQuorum;
        assert_eq!(far(&drawn_with(&regions, levels(each, each))), [5, 5]);
        assert_eq!(far(&drawn_with(&regions, levels(local, each))), [5, 0]);
        assert_eq!(far(&drawn_with(&regions, levels(each, local))), [0, 5]);
        let same = |wars| levels(each, local)(wars).with_clients(Clients::SameRegion);
        assert_eq!(far(&drawn_with(&regions, same)), [0, 0]);
        // No node is left that holds no data and has a local replica.
        for regions in [&[0, 1, 1][..], &[0, 1, 1, 2]] {
            let apart = |wars: Wars| wars.with_levels(local, local);
            let drawn = drawn_with(&[(1.0, regions)], apart);
            assert!(drawn.iter().flatten().all(|site| site.own_replica().is_none()));
            assert!(
                (share(&drawn, |site| site.same_region_mask == 0b110) - 2.0 / 3.0).abs() < 0.015
            );
            assert!(
                (share(&drawn, |site| site.same_region_mask == 0b001) - 1.0 / 3.0).abs() < 0.015
            );
        }
    }
}
