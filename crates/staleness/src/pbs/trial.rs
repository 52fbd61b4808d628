//! Runs trials of the WARS model of staleness. A *trial* is one write and one read after it. Each trial has a
//! sequence number, its *ordinal*.
//!
//! Each replica has four random delays, called *legs*:
//! - Leg W carries the write to the replica, and leg A carries the acknowledgement back.
//! - Leg R carries the read to the replica, and leg S carries the answer back.
//!
//! In this file, a plain R or W without the word "leg" is a quorum size.
//!
//! A replica's answer is fresh if the write arrives before the read. So the read must start at least `leg W - leg R`
//! after the write's start. This difference is called the *gap* (`gap_ms`). A coordinator's *site* says whether the
//! coordinator is a replica, and which replicas are in its region.

mod levels;

use std::ops::Range;

use ringside_random::Seed;

use super::level::Needed;
use super::sampler::Sampler;
use super::stream::Stream;
use super::topology::{CoordinatorSite, Topology};
use super::wars::{ReadsTo, Wars};

/// Labels that derive this module's two random streams from the seed. [`Topology`] uses other labels.
const LEG_STREAM: u64 = 0;
const DOWN_STREAM: u64 = 3;

/// The number of trials that are computed together, as one *block*. A block's columns fit in the L1 cache, and the
/// compiler turns a loop over a column into vector instructions.
pub(super) const BLOCK_LEN: usize = 256;

/// One quantity, with a value for each trial in a block.
pub(super) type Column = [f64; BLOCK_LEN];

/// The results of a block of trials in milliseconds, with one column for each quantity.
#[derive(Clone, Copy, Debug, PartialEq)]
#[expect(clippy::struct_field_names, reason = "units come last in a name")]
pub(super) struct TrialOutcomes<'a> {
    /// The time after the write's acknowledgement from which a read is fresh.
    pub(super) threshold_ms: &'a [f64],
    /// The latency of the read.
    pub(super) read_ms: &'a [f64],
    /// The latency of the write.
    pub(super) write_ms: &'a [f64],
}

/// The results of a block of trials for all R and W at once, in milliseconds. They are *ranked*: the results for the
/// quorum size k are at index k - 1.
#[derive(Clone, Copy, Debug)]
pub(super) struct RankedOutcomes<'a> {
    /// For each R from 1, two columns: the latency of the read, and the smallest gap among its R answers.
    pub(super) reads: &'a [[Column; 2]],
    /// For each W from 1, the latency of the write.
    pub(super) writes: &'a [[Column; 1]],
    /// The number of valid trials at the start of each column.
    pub(super) trial_count: usize,
}

/// Runs trials for one set of settings and delays.
///
/// A replica's four random draws depend only on the seed, the trial's ordinal and the replica's index. They are the
/// same for any N, R, W and delay distributions, so that differences between two settings are not sampling noise.
#[derive(Clone, Debug)]
pub(super) struct Trials {
    n: usize,
    r: usize,
    w: usize,
    reads_to: ReadsTo,
    prefers_own_region: bool,
    /// The number of replicas that a read asks. Replicas are interchangeable, so the read asks the first `asked_count`
    /// replicas. If answers are counted by region, this number is N, because the replicas to ask then differ between
    /// trials.
    asked_count: usize,
    /// The answers that the read and the write wait for, if a consistency level counts answers by region (that is, by
    /// data centre).
    needed_by_region: Option<[Needed; 2]>,
    /// The distinct distributions of the legs.
    samplers: Vec<Sampler>,
    /// The index in `samplers` for each of the legs W, A, R and S.
    sampler_indices: [usize; 4],
    /// The extra one-way delay of a message between two regions.
    remote_ms: f64,
    leg_seed: Seed,
    down_seed: Seed,
    topology: Topology,
    /// Whether the requests of a read arrive in the order in which they were sent.
    are_read_requests_in_order: bool,
}

impl Trials {
    pub(super) fn new(wars: &Wars, seed: u64) -> Self {
        let seed = Seed::new(seed);
        let legs = wars.legs();
        let delays = [&legs.w, &legs.a, &legs.r, &legs.s];
        let mut distinct_delays = Vec::new();
        let sampler_indices = delays.map(|delay| {
            distinct_delays.iter().position(|other| *other == delay).unwrap_or_else(|| {
                distinct_delays.push(delay);
                distinct_delays.len() - 1
            })
        });
        Self {
            n: usize::from(wars.n()),
            r: usize::from(wars.r()),
            w: usize::from(wars.w()),
            reads_to: wars.reads_to(),
            prefers_own_region: wars.prefers_own_region,
            asked_count: usize::from(match wars.reads_to() {
                ReadsTo::Quorum if !wars.counts_by_data_centre() => wars.r(),
                ReadsTo::All | ReadsTo::Quorum => wars.n(),
            }),
            needed_by_region: wars.counts_by_data_centre().then(|| wars.needed()),
            samplers: distinct_delays.into_iter().map(Sampler::new).collect(),
            sampler_indices,
            remote_ms: legs.remote_ms,
            leg_seed: seed.child(LEG_STREAM),
            down_seed: seed.child(DOWN_STREAM),
            topology: Topology::new(wars, seed),
            are_read_requests_in_order: wars.reads_arrive_in_order(),
        }
    }

    /// Runs the trials in a range of ordinals, and passes each block's results to `visit` in order.
    pub(super) fn run(&self, ordinals: Range<u32>, mut visit: impl FnMut(TrialOutcomes<'_>)) {
        if let Some(needed) = self.needed_by_region {
            return self.run_by_region(needed, ordinals, visit);
        }
        // For each replica, `acks` has one column: the round-trip time of the write. `answers` has two columns: the
        // round-trip time of the read, and the gap.
        let mut acks = vec![[[0.0; BLOCK_LEN]; 1]; self.n];
        let mut answers = vec![[[0.0; BLOCK_LEN]; 2]; self.n];
        for first_ordinal in ordinals.clone().step_by(BLOCK_LEN) {
            // The last block may extend past `ordinals.end`. Its extra trials are computed, but `trial_count` leaves
            // them out.
            let sites = self.topology.affects_results().then(|| self.draw_sites(first_ordinal));
            self.draw_legs(first_ordinal, sites.as_deref(), &mut acks, &mut answers);
            if let Some(sites) = sites.filter(|_| self.asked_count < self.n) {
                self.move_nearest_first(&mut answers, sites.iter().map(|[_, reader]| *reader));
            }
            let [write_ms] = sort_smallest(&mut acks, self.w);
            let asked_answers = &mut answers[..self.asked_count];
            let [read_ms, _] = *sort_smallest(asked_answers, self.r);
            // The read is fresh if any of its R answers is fresh, so take the smallest gap among them.
            let [_, mut gap_ms] = asked_answers[0];
            for [_, other_gap_ms] in &asked_answers[1..self.r] {
                gap_ms
                    .iter_mut()
                    .zip(other_gap_ms)
                    .for_each(|(least, other)| *least = least.min(*other));
            }
            let threshold_ms: Column =
                std::array::from_fn(|index| threshold_ms(gap_ms[index], write_ms[index]));
            let trial_count = BLOCK_LEN.min((ordinals.end - first_ordinal) as usize);
            visit(TrialOutcomes {
                threshold_ms: &threshold_ms[..trial_count],
                read_ms: &read_ms[..trial_count],
                write_ms: &write_ms[..trial_count],
            });
        }
    }

    /// Runs the trials in a range of ordinals for all R and W at once. `up_count` is the number of replicas that are up
    /// and answer, and must be at least 1. The same replicas answer the write and the read of a trial.
    pub(super) fn run_ranked(
        &self,
        ordinals: Range<u32>,
        up_count: usize,
        mut visit: impl FnMut(RankedOutcomes<'_>),
    ) {
        let mut acks = vec![[[0.0; BLOCK_LEN]; 1]; self.n];
        let mut answers = vec![[[0.0; BLOCK_LEN]; 2]; self.n];
        for first_ordinal in ordinals.clone().step_by(BLOCK_LEN) {
            let sites = self.topology.affects_results().then(|| self.draw_sites(first_ordinal));
            self.draw_legs(first_ordinal, sites.as_deref(), &mut acks, &mut answers);
            let mut readers: Vec<CoordinatorSite> =
                sites.iter().flatten().map(|[_, reader]| *reader).collect();
            if up_count < self.n && self.topology.distinguishes_replicas() {
                self.take_replicas_down(
                    first_ordinal,
                    up_count,
                    sites.as_deref(),
                    &mut readers,
                    &mut acks,
                    &mut answers,
                );
            }
            let writes = &mut acks[..up_count];
            let reads = &mut answers[..up_count];
            sort_smallest(writes, up_count);
            match self.reads_to {
                ReadsTo::All => _ = sort_smallest(reads, up_count),
                ReadsTo::Quorum => self.move_nearest_first(reads, readers.into_iter()),
            }
            // A read takes as long as its slowest answer, and is fresh if any of its answers is fresh. So compute the
            // running maximum of the latencies and the running minimum of the gaps. `reads[r - 1]` then has the result
            // for R = r.
            for rank in 1..up_count {
                let [longest_read_ms, least_gap_ms] = reads[rank - 1];
                let [read_ms, gap_ms] = &mut reads[rank];
                read_ms
                    .iter_mut()
                    .zip(longest_read_ms)
                    .for_each(|(read, longest)| *read = read.max(longest));
                gap_ms.iter_mut().zip(least_gap_ms).for_each(|(gap, least)| *gap = gap.min(least));
            }
            let trial_count = BLOCK_LEN.min((ordinals.end - first_ordinal) as usize);
            visit(RankedOutcomes { reads, writes, trial_count });
        }
    }

    /// Chooses at random which replicas are down in each trial, and moves them behind the first `up_count` replicas.
    /// This is needed only if replicas differ by region or can coordinate. A coordinator is taken down only if no other
    /// replica is left to choose. The sites in `readers` are updated when their replicas move.
    fn take_replicas_down(
        &self,
        first_ordinal: u32,
        up_count: usize,
        sites: Option<&[[CoordinatorSite; 2]]>,
        readers: &mut [CoordinatorSite],
        acks: &mut [[Column; 1]],
        answers: &mut [[Column; 2]],
    ) {
        for trial_index in 0..BLOCK_LEN {
            let mut draws =
                self.down_seed.child(u64::from(first_ordinal) + trial_index as u64).draws();
            let coordinator_indices = sites
                .map_or([None; 2], |sites| sites[trial_index].map(CoordinatorSite::own_replica));
            // Bit i is set if replica i coordinates the write or the read.
            let mut coordinator_mask: u64 = coordinator_indices
                .into_iter()
                .flatten()
                .fold(0, |mask, replica| mask | 1 << replica);
            for last in (up_count..self.n).rev() {
                let candidates = (0..=last).filter(|replica| coordinator_mask >> replica & 1 == 0);
                let candidate_count = candidates.clone().count() as u64;
                let chosen = match candidate_count {
                    0 => last,
                    candidate_count => candidates
                        .clone()
                        .nth(draws.below(candidate_count) as usize)
                        .unwrap_or(last),
                };
                // The chosen replica swaps places with replica `last`, so move the bit of `last` to `chosen`.
                let last_bit = coordinator_mask >> last & 1;
                coordinator_mask =
                    coordinator_mask & !(1 << last) & !(1 << chosen) | last_bit << chosen;
                if chosen < last {
                    swap_replicas(acks, [chosen, last], trial_index);
                    swap_replicas(answers, [chosen, last], trial_index);
                    if let Some(reader) = readers.get_mut(trial_index) {
                        reader.swap([chosen, last]);
                    }
                }
            }
        }
    }

    /// Ranks a replica for a read that asks only a quorum. The coordinator always asks itself.
    fn distance(&self, reader: CoordinatorSite, replica: usize) -> u8 {
        let is_remote = self.prefers_own_region && reader.same_region_mask() >> replica & 1 == 0;
        if reader.own_replica() == Some(replica) { 0 } else { 1 + u8::from(is_remote) }
    }

    /// Sorts the answers of each trial by [`Self::distance`], and keeps the ring's order among equals.
    fn move_nearest_first(
        &self,
        answers: &mut [[Column; 2]],
        readers: impl Iterator<Item = CoordinatorSite>,
    ) {
        for (trial_index, mut reader) in readers.enumerate() {
            for mut place in 1..answers.len() {
                while place > 0 && self.distance(reader, place) < self.distance(reader, place - 1) {
                    swap_replicas(answers, [place - 1, place], trial_index);
                    reader.swap([place - 1, place]);
                    place -= 1;
                }
            }
        }
    }

    /// Draws the sites of the write's and the read's coordinators for the block that begins with `first_ordinal`.
    fn draw_sites(&self, first_ordinal: u32) -> Vec<[CoordinatorSite; 2]> {
        let first_ordinal = u64::from(first_ordinal);
        (first_ordinal..first_ordinal + BLOCK_LEN as u64)
            .map(|ordinal| self.topology.draw(ordinal))
            .collect()
    }

    /// Draws the legs of all replicas for the block that begins with `first_ordinal`, and fills `acks` and `answers`.
    /// `sites` is `None` if the coordinators' sites do not affect the delays.
    fn draw_legs(
        &self,
        first_ordinal: u32,
        sites: Option<&[[CoordinatorSite; 2]]>,
        acks: &mut [[Column; 1]],
        answers: &mut [[Column; 2]],
    ) {
        let mut streams: [Stream; BLOCK_LEN] = std::array::from_fn(|index| {
            Stream::new(self.leg_seed, u64::from(first_ordinal) + index as u64)
        });
        let mut legs_ms = [[0.0; BLOCK_LEN]; 4];
        let mut previous_arrival_ms = [0.0_f64; BLOCK_LEN];
        for (replica, ([ack_ms], [read_ms, gap_ms])) in
            acks.iter_mut().zip(&mut *answers).enumerate()
        {
            for (column, &sampler_index) in legs_ms.iter_mut().zip(&self.sampler_indices) {
                column
                    .iter_mut()
                    .zip(&mut streams)
                    .for_each(|(value, stream)| *value = stream.draw());
                self.samplers[sampler_index].sample(column);
            }
            if let Some(sites) = sites {
                for (leg, column) in legs_ms.iter_mut().enumerate() {
                    // Legs 0 and 1 (W and A) belong to the write's coordinator, and legs 2 and 3 (R and S) to the
                    // read's coordinator. `CoordinatorSite::leg_ms` adds `remote_ms` if the replica is in another
                    // region, and returns 0 if the replica is the coordinator itself.
                    for (leg_ms, trial_sites) in column.iter_mut().zip(sites) {
                        *leg_ms = trial_sites[leg / 2].leg_ms(replica, *leg_ms, self.remote_ms);
                    }
                }
            }
            // Delay each read request (leg R) until the previous replica's request has arrived. The coordinator's
            // request to itself is exempt, because it needs no message.
            if self.are_read_requests_in_order {
                for (trial_index, (request_ms, previous_arrival_ms)) in
                    legs_ms[2].iter_mut().zip(&mut previous_arrival_ms).enumerate()
                {
                    let read_coordinator =
                        sites.and_then(|sites| sites[trial_index][1].own_replica());
                    if read_coordinator != Some(replica) {
                        *request_ms = request_ms.max(*previous_arrival_ms);
                        *previous_arrival_ms = *request_ms;
                    }
                }
            }
            let [leg_w, leg_a, leg_r, leg_s] = &legs_ms;
            for index in 0..BLOCK_LEN {
                ack_ms[index] = leg_w[index] + leg_a[index];
                read_ms[index] = leg_r[index] + leg_s[index];
                gap_ms[index] = leg_w[index] - leg_r[index];
            }
        }
    }
}

/// Returns the time after a write's acknowledgement from which a read is fresh. `gap_ms` is the time after the write's
/// start from which the read is fresh, and `write_ms` is the write's latency.
#[inline]
pub(super) fn threshold_ms(gap_ms: f64, write_ms: f64) -> f64 {
    let after_ack_ms = gap_ms - write_ms;
    if after_ack_ms > 0.0 { after_ack_ms } else { 0.0 }
}

/// Partially sorts the replicas by their first column in each trial, so that the smallest `count` come first, in order.
/// Returns the columns at index `count - 1`. Selection sort is fastest here, because a key has few replicas.
fn sort_smallest<const COLUMNS: usize>(
    replicas: &mut [[Column; COLUMNS]],
    count: usize,
) -> &[Column; COLUMNS] {
    for rank in 0..count {
        let [smallest, others @ ..] = &mut replicas[rank..] else { break };
        others.iter_mut().for_each(|other| put_in_order(smallest, other));
    }
    &replicas[count - 1]
}

/// Swaps two replicas in the trial at `trial_index`. `lower` must be less than `higher`.
fn swap_replicas<const COLUMNS: usize>(
    replicas: &mut [[Column; COLUMNS]],
    [lower, higher]: [usize; 2],
    trial_index: usize,
) {
    let (before, from_higher) = replicas.split_at_mut(higher);
    for (lower_column, higher_column) in before[lower].iter_mut().zip(&mut from_higher[0]) {
        std::mem::swap(&mut lower_column[trial_index], &mut higher_column[trial_index]);
    }
}

/// Swaps two replicas in every trial in which `later` has a smaller value than `earlier` in the first column.
fn put_in_order<const COLUMNS: usize>(
    earlier: &mut [Column; COLUMNS],
    later: &mut [Column; COLUMNS],
) {
    // The first column is the sort key, so it must change last.
    for column in (0..COLUMNS).rev() {
        for index in 0..BLOCK_LEN {
            // Swap by XOR, because the compiler would turn a conditional swap of floats into an unpredictable branch.
            // `swap_mask` is all ones if the values must be swapped, and otherwise zero.
            let swap_mask = u64::from(later[0][index] < earlier[0][index]).wrapping_neg();
            let earlier_bits = earlier[column][index].to_bits();
            let later_bits = later[column][index].to_bits();
            let differing_bits = (earlier_bits ^ later_bits) & swap_mask;
            earlier[column][index] = f64::from_bits(earlier_bits ^ differing_bits);
            later[column][index] = f64::from_bits(later_bits ^ differing_bits);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::pbs::{Coordinator, Delay, Legs, Preset};

    /// Returns the threshold, the read's latency and the write's of each trial, in milliseconds.
    pub(super) fn outcomes(wars: &Wars, ordinals: Range<u32>) -> Vec<[f64; 3]> {
        let mut all = Vec::new();
        Trials::new(wars, 5).run(ordinals, |outcomes| {
            let TrialOutcomes { threshold_ms, read_ms, write_ms } = outcomes;
            let latencies = read_ms.iter().zip(write_ms);
            let each = threshold_ms.iter().zip(latencies);
            all.extend(each.map(|(threshold, (read, write))| [*threshold, *read, *write]));
        });
        all
    }

    /// Draws the legs of a replica, and changes them as its coordinators' positions demand.
    pub(super) fn legs_ms(
        trials: &Trials,
        stream: &mut Stream,
        replica: usize,
        sites: Option<[CoordinatorSite; 2]>,
    ) -> [f64; 4] {
        let mut index = 0;
        trials.sampler_indices.map(|leg| {
            let mut leg_ms = [stream.draw()];
            trials.samplers[leg].sample(&mut leg_ms);
            let site = sites.map(|sites| sites[index / 2]);
            index += 1;
            site.map_or(leg_ms[0], |site| site.leg_ms(replica, leg_ms[0], trials.remote_ms))
        })
    }

    /// Whether a read is fresh `t_ms` after the write, without a threshold: draw, sort, take, compare (section 4.1).
    fn is_fresh(trials: &Trials, ordinal: u32, t_ms: f64) -> bool {
        let mut stream = Stream::new(trials.leg_seed, u64::from(ordinal));
        let matters = trials.topology.affects_results();
        let sites = matters.then(|| trials.topology.draw(u64::from(ordinal)));
        let legs: Vec<[f64; 4]> =
            (0..trials.n).map(|replica| legs_ms(trials, &mut stream, replica, sites)).collect();
        let mut acks: Vec<f64> = legs.iter().map(|[w, a, ..]| w + a).collect();
        acks.sort_by(f64::total_cmp);
        let committed = acks[trials.w - 1];
        let mut asked: Vec<usize> = (0..legs.len()).collect();
        asked.sort_by_key(|&replica| {
            sites.is_some_and(|[_, reader]| reader.own_replica() != Some(replica))
        });
        let mut answers: Vec<[f64; 4]> =
            asked[..trials.asked_count].iter().map(|&replica| legs[replica]).collect();
        answers.sort_by(|[.., r, s], [.., r2, s2]| (r + s).total_cmp(&(r2 + s2)));
        answers[..trials.r].iter().any(|[w, _, r, _]| committed + t_ms + r >= *w)
    }

    #[test]
    fn constant_delays_give_exact_outcomes() {
        let constant = |ms| Delay::Constant { ms };
        let w = Delay::Table(vec![10.0]);
        let a = constant(1.0);
        let legs = Legs { w, a, r: constant(2.0), ..Legs::all(constant(3.0)) };
        let wars = Wars::new(3, 1, 1, ReadsTo::All, legs).expect("possible settings");
        assert_eq!(outcomes(&wars, 0..1), [[0.0, 5.0, 11.0]]);
    }

    #[test]
    fn a_trial_does_not_depend_on_its_position_in_a_block() {
        let wars = Wars::new(3, 2, 1, ReadsTo::Quorum, Preset::Wan.legs()).expect("possible");
        let wars = wars.with_coordinator(Coordinator::Any { nodes: 5 });
        let end = 2 * BLOCK_LEN as u32 + 50;
        let whole = outcomes(&wars, 0..end);
        assert_eq!(whole.len(), end as usize);
        assert_eq!(outcomes(&wars, 77..end), whole[77..]);
        assert_eq!(outcomes(&wars, u32::MAX - 5..u32::MAX).len(), 5);
    }

    pub(super) fn coordinator() -> impl Strategy<Value = Coordinator> {
        let any = (0..20_u16).prop_map(|nodes| Coordinator::Any { nodes });
        prop_oneof![Just(Coordinator::Apart), Just(Coordinator::Replica), any]
    }

    proptest! {
        #[test]
        fn a_read_turns_fresh_at_its_threshold(
            (n, r, w) in (1..9_u16).prop_flat_map(|n| (Just(n), 1..=n, 1..=n)),
            preset in prop::sample::select(Preset::ALL.to_vec()),
            reads_to in prop::sample::select(vec![ReadsTo::All, ReadsTo::Quorum]),
            coordinator in coordinator(),
            ordinal: u16,
        ) {
            let wars = Wars::new(n, r, w, reads_to, preset.legs()).expect("possible settings");
            let wars = wars.with_coordinator(coordinator);
            let trials = Trials::new(&wars, 5);
            let ordinal = u32::from(ordinal);
            let [threshold_ms, ..] = outcomes(&wars, ordinal..ordinal + 1)[0];
            prop_assert!(is_fresh(&trials, ordinal, threshold_ms + 1e-6));
            prop_assert!(threshold_ms < 1e-6 || !is_fresh(&trials, ordinal, threshold_ms - 1e-6));
        }

        #[test]
        fn the_smallest_agree_with_a_sort(
            items in prop::collection::vec(0.0..9.0, 1..12),
            count in 1..12_usize,
        ) {
            let count = count.min(items.len());
            // Each trial has the same numbers in another order, and the second column follows the first.
            let replica = |shift| {
                let column: Column = std::array::from_fn(|index| items[(index + shift) % items.len()]);
                [column, column.map(|item| item + 1.0)]
            };
            let mut replicas: Vec<[Column; 2]> = (0..items.len()).map(replica).collect();
            let last = *sort_smallest(&mut replicas, count);
            let mut sorted = items.clone();
            sorted.sort_by(f64::total_cmp);
            prop_assert_eq!(last, [[sorted[count - 1]; BLOCK_LEN], [sorted[count - 1] + 1.0; BLOCK_LEN]]);
            for (replica, item) in replicas.iter().zip(&sorted[..count]) {
                prop_assert_eq!(replica, &[[*item; BLOCK_LEN], [item + 1.0; BLOCK_LEN]]);
            }
        }
    }
}
