//! Sentences that describe the choices of N, R and W.

use ringside_language::{count, text};

use super::{Advice, AdviceRow, Band, Failure, PercentileBands, Requirement};
use ringside_lab::format::{configured_duration, duration, measured_duration, percent};

impl Advice {
    /// Returns a sentence that lists what the predictions do not model.
    pub fn describe_model_limits() -> &'static str {
        text!("Not modelled: extra load, repair, and failures other than an unresponsive replica.")
    }
}

impl AdviceRow {
    /// Says whether the choice meets the SLO: `yes`, `no` or `not measured`.
    pub fn verdict(&self) -> &'static str {
        match (self.meets_slo(), self.is_undecided()) {
            (true, _) => text!("yes"),
            (false, true) => text!("not measured"),
            (false, false) => text!("no"),
        }
    }

    /// Describes the reasons why the choice does not meet the SLO.
    pub fn reasons(&self) -> Vec<String> {
        self.failures.iter().map(Failure::describe).collect()
    }

    /// Answers the four questions that are asked of every choice, each in a sentence or two: are reads consistent, how
    /// many nodes can fail unnoticed, how many without a loss of data, and what share of the data each node holds.
    /// `nodes` is the number of nodes, if it is known.
    pub fn summary_sentences(&self, advice: &Advice, nodes: Option<u16>) -> [String; 4] {
        [
            self.consistency(advice),
            self.availability(),
            self.durability(),
            self.share_of_data(nodes),
        ]
    }

    fn consistency(&self, advice: &Advice) -> String {
        if self.facts.overlap > 0 {
            return text!("Reads always see the last acknowledged write.").to_owned();
        }
        let PercentileBands { p50, p99, p99_9 } = self.all_up.t_visibility_ms;
        let percentiles = [(p99_9, 0.999), (p99, 0.99), (p50, 0.5)];
        let highest_known = percentiles.into_iter().find_map(|(band, share)| Some((band?, share)));
        let stale = text!(
            "Reads can be stale: {stale} miss the last write if a key is written every {every}.",
            stale = share(self.all_up.p_stale),
            every = configured_duration(advice.write_every)
        );
        let Some((visible_ms, fresh)) = highest_known else { return stale };
        let fresh = text!(
            "{fresh} of reads see a write {time} after it succeeds.",
            time = time(visible_ms),
            fresh = percent(fresh)
        );
        format!("{stale} {fresh}")
    }

    fn availability(&self) -> String {
        match self.facts.max_down_for_reads.min(self.facts.max_down_for_writes) {
            0 => text!("No replica may fail, because reads or writes need all of them.").to_owned(),
            nodes => count!(
                nodes,
                "Reads and writes continue if # node fails.",
                "Reads and writes continue if # nodes fail."
            ),
        }
    }

    fn durability(&self) -> String {
        match self.guaranteed_replicas() - 1 {
            0 => text!(
                "One failed disk can lose an acknowledged write, until the write reaches the other replicas."
            )
            .to_owned(),
            disks => count!(
                disks,
                "No acknowledged write is lost if # disk fails.",
                "No acknowledged write is lost if # disks fail."
            ),
        }
    }

    fn share_of_data(&self, nodes: Option<u16>) -> String {
        let n = self.facts.n;
        match nodes {
            Some(nodes) => text!(
                "Each node holds {share} of the data.",
                share = percent((f64::from(n) / f64::from(nodes.max(1))).min(1.0))
            ),
            None => count!(
                n,
                "The cluster stores each key once.",
                "The cluster stores each key # times."
            ),
        }
    }
}

impl Failure {
    /// Describes the reason, as a clause: `read p99 <= 2ms: 4.12 ms`.
    pub fn describe(&self) -> String {
        match self {
            Self::Missed { requirement, value, down }
            | Self::Undecided { requirement, value, down } => {
                let value = match requirement {
                    Requirement::Fresh { .. } | Requirement::Stale { .. } => share(*value),
                    Requirement::ReadLatency { .. } | Requirement::WriteLatency { .. } => {
                        time(*value)
                    }
                    Requirement::Replicas { .. } => value.low.to_string(),
                };
                let value = match self {
                    Self::Undecided { .. } => text!("not measured, {value}"),
                    _ => value,
                };
                match down {
                    0 => format!("{requirement}: {value}"),
                    down => count!(
                        *down,
                        "{part}: {value} with # node down",
                        "{part}: {value} with # nodes down",
                        part = requirement
                    ),
                }
            }
            Self::NoReads { down } => {
                count!(*down, "reads fail with # node down", "reads fail with # nodes down")
            }
            Self::NoWrites { down } => {
                count!(*down, "writes fail with # node down", "writes fail with # nodes down")
            }
        }
    }
}

/// Formats a range of shares: `0.4%`, `0.4% to 0.9%`.
fn share(band: Band) -> String {
    range(&percent(band.low), &percent(band.high))
}

/// Formats a range of times in milliseconds: `4.1 ms`, `4.1 ms to 12.0 ms`, `at least 4.1 ms`.
fn time(band: Band) -> String {
    if band.high.is_infinite() {
        return text!("at least {time}", time = measured_duration(duration(band.low)));
    }
    range(&measured_duration(duration(band.low)), &measured_duration(duration(band.high)))
}

fn range(low: &str, high: &str) -> String {
    if low == high { low.to_owned() } else { text!("{low} to {high}") }
}
