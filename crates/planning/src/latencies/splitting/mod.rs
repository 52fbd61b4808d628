//! Splits measured latencies into the four one-way delays (legs) of the WARS model.
//!
//! An operator knows how long operations take, or how long the replicas' local work takes. How a round trip is divided
//! into its legs is an assumption. It matters, because staleness depends only on how long writes take to reach the
//! replicas. So there are several assumptions, and the answer is the range of results over all of them.

use ringside_language::text;
use ringside_staleness::pbs::{Delay, Legs};
use ringside_store::Duration;

use super::deconvolution::{equal_part, mean, remaining_part};
use super::model::{MeasuredTimes, Model};
use super::problem::LatencyProblem;

/// Returns one model for each assumption that fits the measurements. `operations` has the times of whole round trips,
/// `local` has the times of the replicas' local work, and `rtt` is the network's round-trip time.
///
/// The sum of two legs, drawn independently, has the distribution of the measured round trips.
pub(super) fn models(
    operations: Option<&MeasuredTimes>,
    local: Option<&MeasuredTimes>,
    rtt: Option<Duration>,
) -> Result<Vec<Model>, LatencyProblem> {
    let mut models = Vec::new();
    match (operations, local, rtt) {
        (_, Some(local), Some(rtt)) => {
            models.push(model_with_known_rtt(local.shifted(rtt.as_ms()), rtt));
        }
        (Some(operations), None, Some(rtt)) => {
            let median_ms = operations.reads.median_ms().min(operations.writes.median_ms());
            if rtt.as_ms() > median_ms {
                return Err(LatencyProblem::RoundTripTooLong { rtt, median_ms });
            }
            models.push(model_with_known_rtt(operations.clone(), rtt));
        }
        (None, Some(_), None) => return Err(LatencyProblem::ReplicaWithoutRoundTrip),
        _ => {}
    }
    let Some(operations) = operations else { return Ok(models) };
    let model = |assumption: &str, legs| Model {
        assumption: assumption.to_owned(),
        legs,
        measured: Some(operations.clone()),
    };
    let answer_ms = equal_part(&operations.reads.samples());
    let writes_ms = operations.writes.samples();
    let answer = Delay::Table(answer_ms.clone());
    let write_leg = Delay::Table(equal_part(&writes_ms));
    let halves = Legs { r: answer.clone(), s: answer.clone(), ..Legs::all(write_leg) };
    models.push(model(text!("W takes as long as A, and R as long as S"), halves));
    // Nothing remains for W if writes are faster than an answer, and a small sample may have no solution.
    let is_longer = mean(&writes_ms) > mean(&answer_ms);
    let rest_ms = if is_longer { remaining_part(&writes_ms, &answer_ms) } else { Vec::new() };
    if !rest_ms.is_empty() {
        // This is how the PBS paper fitted the stores of LinkedIn.
        let legs = Legs::slow_writes(Delay::Table(rest_ms), answer);
        models.push(model(text!("A, R and S take equally long, and W the rest"), legs));
    }
    Ok(models)
}

/// Returns the model in which the network takes half of `rtt` in each direction. The remaining time is the replica's
/// work, which comes before a write becomes visible, and after a read has picked its version.
fn model_with_known_rtt(operations: MeasuredTimes, rtt: Duration) -> Model {
    let one_way_ms = rtt.as_ms() / 2.0;
    let [w, s] = [&operations.writes, &operations.reads]
        .map(|distribution| Delay::Table(distribution.shifted(-one_way_ms).samples()));
    Model {
        assumption: text!("a network round trip takes {rtt}, and the replica takes the rest"),
        legs: Legs { w, s, ..Legs::all(Delay::Constant { ms: one_way_ms }) },
        measured: Some(operations),
    }
}

#[cfg(test)]
mod tests;
