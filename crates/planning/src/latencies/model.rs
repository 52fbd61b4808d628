//! Converts a file's latencies into the input of a prediction, given where and how they were measured.

use ringside_lab::format::percent;
use ringside_language::text;
use ringside_staleness::pbs::{Legs, ReadsTo};
use ringside_store::Duration;
use serde::{Deserialize, Serialize};

use super::level::{MeasuredLevel, QuorumWait};
use super::problem::LatencyProblem;
use super::{
    Distribution, Latencies, LatencyData, LatencyFileError, Note, Series, SeriesKind, Setting,
    selection, splitting,
};

/// The highest quantile that predictions are made for.
const MAX_PREDICTED_QUANTILE: f64 = 0.999;

/// The point in the system at which times were measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MeasurementPoint {
    /// At a client. The times include a round trip to the coordinator.
    Client,
    /// At a coordinator. The times cover the round trip to the replicas.
    Coordinator,
    /// At a replica. The times cover only its local work, without the network.
    Replica,
}

impl MeasurementPoint {
    /// Finds a measurement point by its name: `client`, `coordinator` or `replica`.
    pub fn find(name: &str) -> Option<Self> {
        let points = [
            ("client", Self::Client),
            ("coordinator", Self::Coordinator),
            ("replica", Self::Replica),
        ];
        points.into_iter().find(|entry| entry.0.eq_ignore_ascii_case(name)).map(|entry| entry.1)
    }
}

/// The circumstances of a measurement, as far as they are known.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Setup {
    /// The time of a round trip in the network.
    pub rtt: Option<Duration>,
    /// Where the times were measured. If `None`, the names in the file decide between a replica and a coordinator.
    pub measured_at: Option<MeasurementPoint>,
    /// The consistency level of the measured operations. If `None`, each is treated as a round trip to one replica.
    pub level: Option<MeasuredLevel>,
    /// The replicas that the store's reads ask. The default is a quorum for a Cassandra file, and all replicas
    /// otherwise.
    pub reads_to: Option<ReadsTo>,
}

/// All latency models that are consistent with a file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Models {
    /// One model for each way of dividing a round trip into legs.
    pub all: Vec<Model>,
    /// The replicas that a read asks.
    pub reads_to: ReadsTo,
    /// The assumptions that all models share.
    pub notes: Vec<Note>,
}

/// The delays of the four legs under one assumption.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Model {
    /// The assumption as a clause. Empty if the file gave one-way delays.
    pub assumption: String,
    /// The delays.
    pub legs: Legs,
    /// The measurement that the delays were derived from, or `None` if they are exact.
    pub(super) measured: Option<RoundTrips>,
}

/// The round-trip times of reads and of writes to a single replica.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct RoundTrips {
    pub(super) reads: Distribution,
    pub(super) writes: Distribution,
    /// The highest quantile that the file determines, from 0 to 1.
    pub(super) max_known_quantile: f64,
}

impl From<Legs> for Models {
    fn from(legs: Legs) -> Self {
        Self { all: vec![legs.into()], reads_to: ReadsTo::All, notes: Vec::new() }
    }
}

impl From<Legs> for Model {
    fn from(legs: Legs) -> Self {
        Self { assumption: String::new(), legs, measured: None }
    }
}

impl Latencies {
    /// Returns the four legs under every assumption that the latencies allow.
    ///
    /// # Errors
    ///
    /// Names the missing setting: the network's round-trip time, or a choice between several series.
    pub fn models(&self, setup: &Setup) -> Result<Models, LatencyFileError> {
        let default_reads_to = if self.is_cassandra { ReadsTo::Quorum } else { ReadsTo::All };
        let reads_to = setup.reads_to.unwrap_or(default_reads_to);
        let series = match &self.content {
            LatencyData::Legs(legs) => return Ok(Models { reads_to, ..legs.clone().into() }),
            LatencyData::Measured(series) => series,
        };
        let mut operations = RoundTrips::from_series(series, SeriesKind::Read, SeriesKind::Write)?;
        let mut local =
            RoundTrips::from_series(series, SeriesKind::LocalRead, SeriesKind::LocalWrite)?;
        match setup.measured_at {
            Some(MeasurementPoint::Replica) => (operations, local) = (None, local.or(operations)),
            Some(MeasurementPoint::Client | MeasurementPoint::Coordinator) => {
                (operations, local) = (operations.or(local), None);
            }
            None => {}
        }
        let mut notes: Vec<Note> = missing_kind_note(series).into_iter().map(Note::from).collect();
        if let Some(operations) = &mut operations {
            notes.extend(operations.reduce_to_one_replica(setup, reads_to)?);
        } else if setup.level.is_some() {
            notes.push(
                text!(
                    "the level is ignored, because a replica's local latency does not depend on it"
                )
                .to_owned()
                .into(),
            );
        }
        if setup.reads_to.is_none() {
            notes.push(Note::about(Setting::ReadsTo, match reads_to {
                ReadsTo::All => text!("reads are assumed to ask all replicas and take the first answers, as in Riak"),
                ReadsTo::Quorum => text!("reads are assumed to ask only as many replicas as they need, as in Cassandra"),
            }));
        }
        let models = splitting::models(operations.as_ref(), local.as_ref(), setup.rtt)?;
        let max_known_quantile = models
            .iter()
            .flat_map(|model| &model.measured)
            .map(|round_trips| round_trips.max_known_quantile)
            .fold(1.0, f64::min);
        if max_known_quantile < MAX_PREDICTED_QUANTILE - 1e-9 {
            notes.push(
                text!(
                    "it has no percentile above {quantile}",
                    quantile = percent(max_known_quantile)
                )
                .into(),
            );
        }
        Ok(Models { all: models, reads_to, notes })
    }
}

impl RoundTrips {
    /// Combines the series of the kinds `read` and `write`, or returns `None` if there are none. If only one kind was
    /// measured, or only an unnamed series, it is used for both reads and writes.
    fn from_series(
        series: &[Series],
        read: SeriesKind,
        write: SeriesKind,
    ) -> Result<Option<Self>, LatencyProblem> {
        let is_unnamed = read == SeriesKind::Read
            && series.iter().all(|series| series.kind == SeriesKind::Unknown);
        let reads = sum_of_kind(series, if is_unnamed { SeriesKind::Unknown } else { read })?;
        let writes = sum_of_kind(series, write)?;
        let reads_and_writes = reads.clone().or_else(|| writes.clone()).zip(writes.or(reads));
        Ok(reads_and_writes.map(|(reads, writes)| Self {
            max_known_quantile: reads.max_known_quantile().min(writes.max_known_quantile()),
            reads,
            writes,
        }))
    }

    /// Returns the times with `ms` added to each. `ms` may be negative.
    pub(super) fn shifted(&self, ms: f64) -> Self {
        Self {
            reads: self.reads.shifted(ms),
            writes: self.writes.shifted(ms),
            max_known_quantile: self.max_known_quantile,
        }
    }

    /// Converts the times of whole operations into round trips to a single replica, by removing the client's trip and
    /// the wait for a quorum. Returns notes on the assumptions.
    fn reduce_to_one_replica(
        &mut self,
        setup: &Setup,
        reads_to: ReadsTo,
    ) -> Result<Vec<Note>, LatencyProblem> {
        let mut notes = Vec::new();
        if setup.measured_at == Some(MeasurementPoint::Client) {
            let rtt = setup.rtt.ok_or(LatencyProblem::ClientWithoutRoundTrip)?;
            *self = self.shifted(-rtt.as_ms());
            notes.push(
                text!(
                    "the client's round trip of {rtt} is subtracted, and is not in the predicted \
                     latencies"
                )
                .into(),
            );
        } else if setup.measured_at.is_none() {
            let message = text!(
                "its latencies are assumed to be measured at the coordinator, not at the client"
            );
            notes.push(Note::about(Setting::MeasuredAt, message));
        }
        let Some(MeasuredLevel { mut reads, writes }) = setup.level else {
            let message = text!(
                "these are latencies of whole operations, which differ from one replica's latency \
                 if they wait for several replicas"
            );
            notes.push(Note::about(Setting::Level, message));
            return Ok(notes);
        };
        notes.push(
            text!("the measured reads waited for {reads} replicas, and the writes for {writes}")
                .into(),
        );
        if reads_to == ReadsTo::Quorum {
            reads = QuorumWait { asked: reads.needed, ..reads };
        }
        (self.reads, self.writes) =
            (self.reads.for_one_replica(reads), self.writes.for_one_replica(writes));
        Ok(notes)
    }
}

/// Adds up the series of one kind, such as inserts and updates.
fn sum_of_kind(
    series: &[Series],
    kind: SeriesKind,
) -> Result<Option<Distribution>, LatencyProblem> {
    let matching: Vec<&Series> = series.iter().filter(|series| series.kind == kind).collect();
    match matching[..] {
        [] => Ok(None),
        [only] => Ok(Some(only.distribution.clone())),
        _ => {
            let sum = Distribution::sum(matching.iter().map(|series| &series.distribution))
                .filter(|_| kind != SeriesKind::Unknown);
            sum.map(Some)
                .ok_or_else(|| selection::ambiguity(matching.iter().map(|series| &*series.name)))
        }
    }
}

/// Returns a note if reads or writes are missing, so that the same times are used for both.
fn missing_kind_note(series: &[Series]) -> Option<String> {
    let has = |kinds: [SeriesKind; 2]| series.iter().any(|series| kinds.contains(&series.kind));
    let message = match (
        has([SeriesKind::Read, SeriesKind::LocalRead]),
        has([SeriesKind::Write, SeriesKind::LocalWrite]),
    ) {
        (true, true) => return None,
        (true, false) => text!("it has no writes, so they are assumed to take as long as reads"),
        (false, true) => text!("it has no reads, so they are assumed to take as long as writes"),
        (false, false) => {
            text!("it names no operations, so reads and writes are assumed to take equally long")
        }
    };
    Some(message.to_owned())
}
