//! Trials whose operations count answers by region, because of their consistency levels.

use std::ops::Range;

use super::{BLOCK_LEN, TrialOutcomes, Trials, threshold_ms};
use crate::pbs::ReadsTo;
use crate::pbs::level::{Needed, ReplicaSets};
use crate::pbs::topology::CoordinatorSite;

impl Trials {
    /// Runs the trials in a range of ordinals, in order, given the answers that a read and a write wait for.
    ///
    /// Which replicas count differs from trial to trial. So the trials are computed one at a time, and only the delays
    /// are drawn in blocks.
    pub(super) fn run_by_region(
        &self,
        [read, write]: [Needed; 2],
        ordinals: Range<u32>,
        mut visit: impl FnMut(TrialOutcomes<'_>),
    ) {
        let mut acks = vec![[[0.0; BLOCK_LEN]; 1]; self.n];
        let mut answers = vec![[[0.0; BLOCK_LEN]; 2]; self.n];
        let [mut thresholds_ms, mut read_ms, mut write_ms] = [[0.0; BLOCK_LEN]; 3];
        for start in ordinals.clone().step_by(BLOCK_LEN) {
            let sites = self.draw_sites(start);
            self.draw_legs(start, Some(&sites), &mut acks, &mut answers);
            let count = BLOCK_LEN.min((ordinals.end - start) as usize);
            for (index, [writer, reader]) in sites.iter().take(count).enumerate() {
                let by_region = self.topology.region_masks(u64::from(start) + index as u64);
                let near_writer = ReplicaSets { local: writer.same_region_mask(), by_region };
                let counted = write.counted(near_writer);
                let ack_ms = |replica: usize| acks[replica][0][index];
                (_, write_ms[index]) = wait_for_answers(write, near_writer, counted, ack_ms);

                let near_reader = ReplicaSets { local: reader.same_region_mask(), by_region };
                let asked = self.replicas_to_ask(read, near_reader, *reader);
                let answer_ms = |replica: usize| answers[replica][0][index];
                let (taken, at_ms) = wait_for_answers(read, near_reader, asked, answer_ms);
                read_ms[index] = at_ms;
                let gaps = members(taken).map(|replica| answers[replica][1][index]);
                let gap_ms = gaps.fold(f64::INFINITY, f64::min);
                thresholds_ms[index] = threshold_ms(gap_ms, write_ms[index]);
            }
            visit(TrialOutcomes {
                threshold_ms: &thresholds_ms[..count],
                read_ms: &read_ms[..count],
                write_ms: &write_ms[..count],
            });
        }
    }

    /// Returns the bit mask of the replicas that a read asks. A read that asks only a quorum prefers the nearest
    /// replicas, and then the first in ring order.
    fn replicas_to_ask(
        &self,
        needed: Needed,
        replicas: ReplicaSets<'_>,
        reader: CoordinatorSite,
    ) -> u64 {
        let mut asked = needed.counted(replicas);
        if self.reads_to == ReadsTo::Quorum {
            let at = |distance| {
                (0..self.n).rev().filter(move |replica| self.distance(reader, *replica) == distance)
            };
            for replica in at(2).chain(at(1)) {
                let others = asked & !(1 << replica);
                if needed.is_met(others, replicas) {
                    asked = others;
                }
            }
        }
        asked
    }
}

/// Lists the indices of the replicas in a bit mask.
fn members(mut set: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let first = (set != 0).then(|| set.trailing_zeros() as usize);
        set &= set.wrapping_sub(1);
        first
    })
}

/// Takes answers from the `asked` replicas in order of arrival until `needed` is met. Returns the replicas whose
/// answers were taken, and the arrival time of the last answer.
fn wait_for_answers(
    needed: Needed,
    replicas: ReplicaSets<'_>,
    asked: u64,
    time_ms: impl Fn(usize) -> f64,
) -> (u64, f64) {
    let mut taken = 0;
    let mut at_ms = 0.0;
    while !needed.is_met(taken, replicas) {
        let mut next = None;
        for replica in members(asked & !taken) {
            let replica_ms = time_ms(replica);
            if next.is_none_or(|(_, next_ms)| replica_ms < next_ms) {
                next = Some((replica, replica_ms));
            }
        }
        // The asked replicas together always meet the requirement, so `next` is never `None`.
        let Some((replica, replica_ms)) = next else { break };
        taken |= 1 << replica;
        at_ms = replica_ms;
    }
    (taken, at_ms)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::super::tests::{coordinator, legs_ms, outcomes};
    use super::*;
    use crate::pbs::stream::Stream;
    use crate::pbs::{Clients, Layout, Legs, Level, Preset, Wars};

    /// Lists the groups of replicas that an operation waits for, each with the number of answers that it needs.
    /// `count` is R or W.
    fn groups(
        (level, count): (Option<Level>, u16),
        regions: &[u16],
        local: Option<u16>,
    ) -> Vec<(Vec<usize>, usize)> {
        let replicas = || 0..regions.len();
        let of = |region| {
            replicas().filter(|&replica| Some(regions[replica]) == region).collect::<Vec<_>>()
        };
        let majority = |group: Vec<usize>| {
            let needed = group.len() / 2 + 1;
            (group, needed)
        };
        let Some(level) = level else { return vec![(replicas().collect(), count.into())] };
        match level {
            Level::One => vec![(replicas().collect(), 1)],
            Level::Quorum => vec![majority(replicas().collect())],
            Level::All => vec![(replicas().collect(), regions.len())],
            Level::LocalOne => vec![(of(local), 1)],
            Level::LocalQuorum => vec![majority(of(local))],
            Level::EachQuorum => {
                let groups = (0..3).map(|region| of(Some(region)));
                groups.filter(|group| !group.is_empty()).map(majority).collect()
            }
        }
    }

    /// Returns the time at which each group has its answers, given the time of each replica's answer.
    fn met_ms(groups: &[(Vec<usize>, usize)], times_ms: &[f64]) -> f64 {
        let group_ms = |(group, needed): &(Vec<usize>, usize)| {
            let mut group_ms: Vec<f64> = group.iter().map(|&replica| times_ms[replica]).collect();
            group_ms.sort_by(f64::total_cmp);
            group_ms[needed - 1]
        };
        groups.iter().map(group_ms).fold(0.0, f64::max)
    }

    /// Returns the threshold, the read's latency and the write's of one trial, by sorts and filters.
    fn naive(
        trials: &Trials,
        ordinal: u32,
        regions: &[u16],
        [read, write]: [(Option<Level>, u16); 2],
    ) -> [f64; 3] {
        let sites = trials.topology.draw(ordinal.into());
        let mut stream = Stream::new(trials.leg_seed, ordinal.into());
        let legs: Vec<[f64; 4]> = (0..trials.n)
            .map(|replica| legs_ms(trials, &mut stream, replica, Some(sites)))
            .collect();
        let [writer, reader] = sites.map(|site| {
            (0..trials.n)
                .find(|replica| site.same_region_mask() >> replica & 1 == 1)
                .map(|replica| regions[replica])
        });
        let acks_ms: Vec<f64> = legs.iter().map(|[w, a, ..]| w + a).collect();
        let write_ms = met_ms(&groups(write, regions, writer), &acks_ms);

        let answers_ms: Vec<f64> = legs.iter().map(|[.., r, s]| r + s).collect();
        let mut groups = groups(read, regions, reader);
        if trials.reads_to == ReadsTo::Quorum {
            for (group, needed) in &mut groups {
                group.sort_by_key(|&replica| sites[1].own_replica() != Some(replica));
                group.truncate(*needed);
            }
        }
        let read_ms = met_ms(&groups, &answers_ms);
        let asked = groups.iter().flat_map(|(group, _)| group);
        let taken = asked.filter(|&&replica| answers_ms[replica] <= read_ms);
        let gaps_ms = taken.map(|&replica| legs[replica][0] - legs[replica][2]);
        [(gaps_ms.fold(f64::MAX, f64::min) - write_ms).max(0.0), read_ms, write_ms]
    }

    fn level() -> impl Strategy<Value = Option<Level>> {
        prop::option::weighted(0.9, prop::sample::select(Level::LEVELS.to_vec()))
    }

    proptest! {
        #[test]
        fn trials_agree_with_sorts_and_filters(
            (n, r, w) in (1..=9_u16).prop_flat_map(|n| (Just(n), 1..=n, 1..=n)),
            nodes in prop::collection::vec(0..3_u16, 9..14),
            (read, write) in (level(), level()),
            preset in prop::sample::select(Preset::ALL.to_vec()),
            reads_to in prop::sample::select(vec![ReadsTo::All, ReadsTo::Quorum]),
            coordinator in coordinator(),
            clients in prop::sample::select(vec![Clients::Anywhere, Clients::SameRegion]),
            start: u16,
        ) {
            let layouts = vec![Layout { weight: 1.0, regions: nodes.clone() }];
            let legs = Legs { remote_ms: 20.0, layouts, ..preset.legs() };
            let wars = Wars::new(n, r, w, reads_to, legs).expect("possible settings");
            let wars = wars.with_coordinator(coordinator).with_clients(clients);
            let wars = wars.with_levels(read, write);
            let trials = Trials::new(&wars, 5);
            let ordinals = u32::from(start)..u32::from(start) + 20;
            let regions = &nodes[..usize::from(n)];
            let needed = [(read, r), (write, w)];
            let expected = ordinals.clone().map(|ordinal| naive(&trials, ordinal, regions, needed));
            prop_assert_eq!(outcomes(&wars, ordinals.clone()), expected.collect::<Vec<_>>());
        }
    }

    #[test]
    fn a_trial_at_a_level_does_not_depend_on_its_position_in_a_block() {
        let wars = Wars::new(5, 1, 1, ReadsTo::All, Preset::Wan.legs()).expect("possible");
        let wars = wars.with_levels(Level::EachQuorum, Level::LocalOne);
        let end = 2 * BLOCK_LEN as u32 + 50;
        let whole = outcomes(&wars, 0..end);
        assert_eq!(whole.len(), end as usize);
        assert_eq!(outcomes(&wars, 77..end), whole[77..]);
        assert_eq!(outcomes(&wars, u32::MAX - 5..u32::MAX).len(), 5);
    }
}
