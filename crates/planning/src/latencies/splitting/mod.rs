//! Splits measured latencies into the four one-way delays (legs) of the WARS model.
//!
//! An operator knows how long operations take, or how long the replicas' local work takes. How a round trip is divided
//! into its legs is an assumption. It matters, because staleness depends only on how long writes take to reach the
//! replicas. So there are several assumptions, and the answer is the range of results over all of them.

use ringside_language::text;
use ringside_staleness::pbs::{Delay, Legs};
use ringside_store::Duration;

use super::model::{Model, RoundTrips};
use super::parts::{half, mean, rest};
use super::{Setting, Unread};

/// Returns one model for each assumption that fits the measurements. `whole` has the times of whole round trips,
/// `local` has the times of the replicas' local work, and `rtt` is the network's round-trip time.
///
/// The sum of two legs, drawn independently, has the distribution of the measured round trips.
pub(super) fn models(
    whole: Option<&RoundTrips>,
    local: Option<&RoundTrips>,
    rtt: Option<Duration>,
) -> Result<Vec<Model>, Unread> {
    let mut all = Vec::new();
    match (whole, local, rtt) {
        (_, Some(local), Some(rtt)) => all.push(around_network(local.shifted(rtt.as_ms()), rtt)),
        (Some(whole), None, Some(rtt)) => {
            let median_ms = whole.reads.median_ms().min(whole.writes.median_ms());
            if rtt.as_ms() > median_ms {
                return Err(Unread::new(text!(
                    "half of the operations take less than {median_ms:.3} ms, so a network round \
                     trip can't take {rtt}"
                )));
            }
            all.push(around_network(whole.clone(), rtt));
        }
        (None, Some(_), None) => {
            return Err(Unread::asking(
                Setting::RoundTrip,
                text!(
                    "these are local latencies of replicas, so the network round trip is needed too"
                ),
            ));
        }
        _ => {}
    }
    let Some(whole) = whole else { return Ok(all) };
    let model = |assumption: &str, legs| Model {
        assumption: assumption.to_owned(),
        legs,
        measured: Some(whole.clone()),
    };
    let (answer_ms, writes_ms) = (half(&whole.reads.table()), whole.writes.table());
    let (answer, way) = (Delay::Table(answer_ms.clone()), Delay::Table(half(&writes_ms)));
    let halves = Legs { r: answer.clone(), s: answer.clone(), ..Legs::all(way) };
    all.push(model(text!("W takes as long as A, and R as long as S"), halves));
    // Nothing remains for W if writes are faster than an answer, and a small sample may have no solution.
    let is_longer = mean(&writes_ms) > mean(&answer_ms);
    let rest_ms = if is_longer { rest(&writes_ms, &answer_ms) } else { Vec::new() };
    if !rest_ms.is_empty() {
        // This is how the PBS paper fitted the stores of LinkedIn.
        let legs = Legs::slow_writes(Delay::Table(rest_ms), answer);
        all.push(model(text!("A, R and S take equally long, and W the rest"), legs));
    }
    Ok(all)
}

/// Returns the model in which the network takes half of `rtt` in each direction. The remaining time is the replica's
/// work, which comes before a write becomes visible, and after a read has picked its version.
fn around_network(whole: RoundTrips, rtt: Duration) -> Model {
    let ms = rtt.as_ms() / 2.0;
    let [w, s] = [&whole.writes, &whole.reads]
        .map(|distribution| Delay::Table(distribution.shifted(-ms).table()));
    Model {
        assumption: text!("a network round trip takes {rtt}, and the replica takes the rest"),
        legs: Legs { w, s, ..Legs::all(Delay::Constant { ms }) },
        measured: Some(whole),
    }
}

#[cfg(test)]
mod tests;
