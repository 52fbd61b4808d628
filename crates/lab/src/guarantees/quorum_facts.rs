//! Facts about a choice of N, R and W.

use ringside_language::label;
use ringside_staleness::pbs::{Prediction, Wars, k_staleness};
use ringside_store::{Needed, Operation, Quorum};
use serde::{Deserialize, Serialize};

use super::{Tolerance, read_guarantee};
use crate::lab::Lab;
use crate::observers::hazards::needed_by_centre;
use crate::scenario::ScenarioError;
use crate::scenario::check::checked_quorum;
use crate::scenario::{BuiltIn, Scenario};

/// The fewest nodes of the run that shows an answer.
const FEWEST_NODES: u16 = 5;

/// The facts about a choice of N, R and W.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct QuorumFacts {
    /// The number of replicas of a key.
    pub n: u16,
    /// The number of answers that a read needs.
    pub r: u16,
    /// The number of acknowledgements that a write needs.
    pub w: u16,
    /// The least number of replicas that a read shares with an acknowledged write: R + W - N, unless levels
    /// say more. If it is not positive, they need not share any.
    pub overlap: i32,
    /// Whether two acknowledged writes always share a replica: 2 W > N.
    pub writes_overlap: bool,
    /// The number of replicas that can be down while reads succeed.
    #[serde(rename = "reads_survive")]
    pub max_down_for_reads: u16,
    /// The number of replicas that can be down while writes succeed.
    #[serde(rename = "writes_survive")]
    pub max_down_for_writes: u16,
    /// The chance that R replicas, chosen at random, miss a write that W replicas hold: C(N - W, R) / C(N, R).
    pub p_miss: f64,
}

impl QuorumFacts {
    /// Computes the facts about a choice.
    ///
    /// # Errors
    ///
    /// Names the one of the three that is impossible.
    pub fn new(n: u16, r: u16, w: u16) -> Result<Self, ScenarioError> {
        let checked: Quorum = checked_quorum(n, r, w)?;
        let [n, r, w] = [checked.n(), checked.r(), checked.w()];
        Ok(Self {
            n,
            r,
            w,
            overlap: i32::from(r) + i32::from(w) - i32::from(n),
            writes_overlap: 2 * u32::from(w) > u32::from(n),
            max_down_for_reads: n - r,
            max_down_for_writes: n - w,
            p_miss: k_staleness(n, r, w, 1),
        })
    }

    /// Corrects the facts for the consistency levels of a run, which say in which data centres the answers must be.
    #[must_use]
    pub fn with_levels_of(self, lab: &Lab) -> Self {
        let cluster = lab.cluster();
        let Some(placement) = cluster.placement() else { return self };
        let tolerated = |operation| {
            Tolerance::of(operation, cluster.quorum(), cluster.levels(), Some(placement)).count
        };
        let replicas = &placement.replicas[..];
        let needs = |operation| {
            let by_centre =
                needed_by_centre(cluster.quorum(), cluster.levels(), placement, operation);
            match cluster.home_centre() {
                Some(home) => vec![by_centre[usize::from(home)].clone()],
                None => by_centre,
            }
        };
        let reads = needs(Operation::Get);
        let writes = needs(Operation::Put);
        let meets_all = |one: &Needed| writes.iter().all(|other| one.overlap(other, replicas) > 0);
        let chances = reads
            .iter()
            .flat_map(|read| writes.iter().map(|write| chance_to_miss(read, write, replicas)));
        Self {
            overlap: read_guarantee(lab).overlap,
            writes_overlap: writes.iter().all(meets_all),
            max_down_for_reads: tolerated(Operation::Get),
            max_down_for_writes: tolerated(Operation::Put),
            p_miss: chances.fold(0.0, f64::max),
            ..self
        }
    }

    /// Returns a scenario with this choice: a healthy cluster under load, whose stale reads are counted.
    ///
    /// # Errors
    ///
    /// Refuses more replicas than a cluster can have nodes.
    pub fn scenario(&self) -> Result<Scenario, ScenarioError> {
        let base = BuiltIn::find("latency-alone").map(BuiltIn::scenario);
        let mut scenario =
            base.ok_or_else(|| ScenarioError::new("", "the scenario is missing"))??;
        let Self { n, r, w, .. } = *self;
        scenario.title = format!("N = {n}, R = {r}, W = {w}");
        label!("A healthy cluster under load: how many of its reads are stale?")
            .english()
            .clone_into(&mut scenario.description);
        (scenario.cluster.nodes, scenario.cluster.n) = (n.max(FEWEST_NODES), n);
        (scenario.cluster.r, scenario.cluster.w) = (r, w);
        scenario.check()?;
        Ok(scenario)
    }
}

/// Returns the chance that a read shares no replica with a write, if both choose at random among those that count.
fn chance_to_miss(read: &Needed, write: &Needed, replicas: &[u16]) -> f64 {
    let (Needed::OfCentres(reads), Needed::OfCentres(writes)) = (read, write) else {
        return k_staleness(replicas.iter().sum(), read.total(), write.total(), 1);
    };
    let centres = replicas.iter().zip(reads.iter().zip(writes));
    let shared = centres.filter(|(_, (r, w))| **r > 0 && **w > 0);
    shared.map(|(n, (r, w))| k_staleness(*n, *r, *w, 1)).product()
}

/// Predicts the chance that a read is stale that begins when a write is acknowledged, from a number of trials.
pub fn p_stale_at_once(wars: Wars, trials: u32) -> f64 {
    let Ok(mut prediction) = Prediction::new(wars, &[], 1) else { return 0.0 };
    prediction.run(0..trials);
    1.0 - prediction.p_at_once().map_or(1.0, |share| share.value)
}

#[cfg(test)]
mod tests {
    use super::*;
    use ringside_sim::Regions;
    use ringside_store::{Duration, Instant, Level, Placement};

    fn facts(n: u16, r: u16, w: u16) -> QuorumFacts {
        QuorumFacts::new(n, r, w).expect("a quorum")
    }

    #[test]
    fn the_questions_of_courses_have_their_answers() {
        // Nine replicas, a write reached five: how many must be read?
        assert!(facts(9, 5, 5).overlap > 0 && facts(9, 4, 5).overlap == 0);
        assert!((facts(9, 4, 5).p_miss - 1.0 / 126.0).abs() < 1e-12);
        // Six replicas, W = N/2 + 1: R = N/2 - 1 is one too few.
        assert!((facts(6, 2, 4).p_miss - 1.0 / 15.0).abs() < 1e-12);
        assert!((facts(10, 1, 8).p_miss - 0.2).abs() < 1e-12);
        assert_eq!((facts(10, 1, 8).overlap, facts(5, 3, 3).max_down_for_reads), (-1, 2));
        assert!(facts(5, 3, 3).writes_overlap && !facts(4, 3, 2).writes_overlap);
        assert_eq!(QuorumFacts::new(3, 4, 1).expect_err("r is too large").field(), Some("r"));
    }

    #[test]
    fn at_all_levels_a_read_can_miss_a_write_exactly_if_overlap_is_not_guaranteed() {
        let with_levels = |replicas: &[u16], read, write, home| {
            let mut scenario = Scenario::default();
            scenario.cluster.nodes = 9;
            scenario.cluster.n = replicas.iter().sum();
            scenario.cluster.placement =
                Some(Placement { replicas: replicas.to_vec(), racks: Vec::new() });
            scenario.cluster.read_level = Some(read);
            scenario.cluster.write_level = Some(write);
            scenario.network.regions =
                Some(Regions { count: replicas.len() as u16, apart: Duration::from_ms(40) });
            scenario.clients.centre = home;
            let lab = Lab::open(scenario).expect("a run");
            let sizes = lab.cluster().quorum();
            facts(sizes.n(), sizes.r(), sizes.w()).with_levels_of(&lab)
        };
        for replicas in [&[3, 3][..], &[3, 3, 3], &[3, 2, 1]] {
            for (read, write) in
                Level::ALL.into_iter().flat_map(|read| Level::ALL.map(|write| (read, write)))
            {
                let facts = with_levels(replicas, read, write, None);
                assert_eq!(facts.p_miss > 0.0, facts.overlap <= 0, "{read} {write}: {facts:?}");
            }
        }
        assert_eq!(with_levels(&[3, 3], Level::LocalQuorum, Level::EachQuorum, None).overlap, 1);
        assert!(with_levels(&[3, 3], Level::LocalQuorum, Level::LocalQuorum, None).p_miss >= 1.0);
        let at_home = with_levels(&[3, 3], Level::LocalQuorum, Level::LocalQuorum, Some(1));
        assert!(at_home.overlap == 1 && at_home.writes_overlap && at_home.p_miss <= 0.0);
    }

    #[test]
    fn its_run_has_stale_reads_exactly_without_overlap() {
        for (r, w) in [(1, 1), (2, 1), (2, 2), (1, 3)] {
            let facts = facts(3, r, w);
            let mut lab = Lab::open(facts.scenario().expect("a scenario")).expect("a run");
            lab.advance_to(Instant::from_us(30_000_000));
            let staleness = lab.measured().staleness;
            assert!(staleness.reads > 100, "{facts:?}");
            assert_eq!(staleness.stale > 0, facts.overlap <= 0, "{facts:?}: {staleness:?}");
        }
    }
}
