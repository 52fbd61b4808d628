//! Facts about a choice of N, R and W.

use ringside_language::label;
use ringside_staleness::pbs::{Prediction, Wars, k_staleness};
use ringside_store::Quorum;
use serde::{Deserialize, Serialize};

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
    /// The least number of replicas that a read shares with an acknowledged write: R + W - N. If it is not positive,
    /// they need not share any.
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

/// Predicts the chance that a read is stale that begins when a write is acknowledged, from a number of trials.
pub fn p_stale_at_once(wars: Wars, trials: u32) -> f64 {
    let Ok(mut prediction) = Prediction::new(wars, &[], 1) else { return 0.0 };
    prediction.run(0..trials);
    1.0 - prediction.p_at_once().map_or(1.0, |share| share.value)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::Lab;
    use ringside_store::Instant;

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
