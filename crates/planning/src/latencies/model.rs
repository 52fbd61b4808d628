//! Converts a file's latencies into the input of a prediction, given where and how they were measured.
//!
//! A prediction needs four one-way delays, called legs: a write (W), its acknowledgement (A), a read (R) and its answer
//! (S). Most files have only the times of whole round trips, which can be divided into legs in several ways. Each way
//! gives one [`Model`]. A *series* holds a file's times for one kind of operation.

use ringside_lab::format::percent;
use ringside_language::text;
use ringside_staleness::pbs::{Legs, ReadsTo};
use ringside_store::Duration;
use serde::{Deserialize, Serialize};

use super::level::{MeasuredLevel, QuorumWait};
use super::problem::LatencyProblem;
use super::{
    Coordinators, Distribution, Latencies, LatencyData, LatencyFileError, Note, Series, SeriesKind,
    Setting, selection, splitting,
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
    /// Where the times were measured. If `None`, a series with a name such as `local read` is taken to be measured at a
    /// replica, and any other series at a coordinator.
    pub measured_at: Option<MeasurementPoint>,
    /// The consistency level of the measured operations. If `None`, each operation is treated as a round trip to a
    /// single replica.
    pub level: Option<MeasuredLevel>,
    /// Whether the store sends a read to all replicas or only to a quorum. If `None`, a quorum is assumed for a
    /// Cassandra file, and all replicas for any other file.
    pub reads_to: Option<ReadsTo>,
}

/// All latency models that are consistent with a file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Models {
    /// One model for each way of dividing a round trip into legs.
    pub all: Vec<Model>,
    /// Whether a read is sent to all replicas or only to a quorum.
    pub reads_to: ReadsTo,
    /// The nodes that coordinate requests.
    pub coordinators: Coordinators,
    /// The median and the p99 of the file's reads, and of its writes, at the coordinator, if it has them.
    pub operations_ms: [[Option<f64>; 2]; 2],
    /// The assumptions that all models share.
    pub notes: Vec<Note>,
}

/// The delays of the four legs under one assumption.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Model {
    /// The assumption in words, such as `W takes as long as A, and R as long as S`. Empty if the file gave one-way
    /// delays.
    pub assumption: String,
    /// The delays.
    pub legs: Legs,
    /// The measured round trips that the legs were derived from, or `None` if the legs were given directly.
    pub(super) measured: Option<MeasuredTimes>,
}

/// The measured times of reads and of writes. In a [`Model`], each time is a round trip to a single replica. While a
/// model is being built, the times may still be those of whole operations, or of a replica's local work.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct MeasuredTimes {
    pub(super) reads: Distribution,
    pub(super) writes: Distribution,
    /// The highest quantile that the file gives a time for, from 0 to 1: 0.99 for a table that ends at p99.
    pub(super) max_known_quantile: f64,
}

impl From<Legs> for Models {
    fn from(legs: Legs) -> Self {
        Self {
            all: vec![legs.into()],
            reads_to: ReadsTo::All,
            coordinators: Coordinators::Apart,
            operations_ms: Default::default(),
            notes: Vec::new(),
        }
    }
}

impl From<Legs> for Model {
    fn from(legs: Legs) -> Self {
        Self { assumption: String::new(), legs, measured: None }
    }
}

impl Latencies {
    /// Returns one model for each way of dividing the measured times into the four legs.
    ///
    /// # Errors
    ///
    /// The error names the setting that the user must provide: the network's round-trip time, or a choice between
    /// several series.
    pub fn models(&self, setup: &Setup) -> Result<Models, LatencyFileError> {
        let default_reads_to = if self.is_cassandra { ReadsTo::Quorum } else { ReadsTo::All };
        let reads_to = setup.reads_to.unwrap_or(default_reads_to);
        let coordinators = self.coordinators;
        let series = match &self.content {
            LatencyData::Legs(legs) => {
                return Ok(Models { reads_to, coordinators, ..legs.clone().into() });
            }
            LatencyData::Measured(series) => series,
        };
        let mut operation_times =
            MeasuredTimes::from_series(series, SeriesKind::Read, SeriesKind::Write)?;
        let mut local_work_times =
            MeasuredTimes::from_series(series, SeriesKind::LocalRead, SeriesKind::LocalWrite)?;
        // If the user says where the times were measured, that overrides what the names of the series suggest.
        match setup.measured_at {
            Some(MeasurementPoint::Replica) => {
                (operation_times, local_work_times) = (None, local_work_times.or(operation_times));
            }
            Some(MeasurementPoint::Client | MeasurementPoint::Coordinator) => {
                (operation_times, local_work_times) = (operation_times.or(local_work_times), None);
            }
            None => {}
        }
        let operations_ms =
            operation_times.as_ref().map_or_default(|times| times.at_coordinator_ms(setup));
        let mut notes: Vec<Note> = missing_kind_note(series).into_iter().map(Note::from).collect();
        if let Some(operation_times) = &mut operation_times {
            notes.extend(operation_times.reduce_to_one_replica(setup, reads_to)?);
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
        let models =
            splitting::models(operation_times.as_ref(), local_work_times.as_ref(), setup.rtt)?;
        let max_known_quantile = models
            .iter()
            .flat_map(|model| &model.measured)
            .map(|times| times.max_known_quantile)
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
        Ok(Models { all: models, reads_to, coordinators, operations_ms, notes })
    }
}

impl MeasuredTimes {
    /// Takes the read times from the series of `read_kind`, and the write times from the series of `write_kind`. If
    /// only one of the two kinds was measured, its times are used for both. Returns `None` if neither was measured.
    fn from_series(
        series: &[Series],
        read_kind: SeriesKind,
        write_kind: SeriesKind,
    ) -> Result<Option<Self>, LatencyProblem> {
        // If no series has a known kind, the series count as ordinary reads, not as a replica's local reads.
        let uses_unknown_series = read_kind == SeriesKind::Read
            && series.iter().all(|series| series.kind == SeriesKind::Unknown);
        let reads = merge_series_of_kind(
            series,
            if uses_unknown_series { SeriesKind::Unknown } else { read_kind },
        )?;
        let writes = merge_series_of_kind(series, write_kind)?;
        let reads_and_writes = reads.clone().or_else(|| writes.clone()).zip(writes.or(reads));
        Ok(reads_and_writes.map(|(reads, writes)| Self {
            max_known_quantile: reads.max_known_quantile().min(writes.max_known_quantile()),
            reads,
            writes,
        }))
    }

    fn at_coordinator_ms(&self, setup: &Setup) -> [[Option<f64>; 2]; 2] {
        let trip = setup
            .rtt
            .filter(|_| setup.measured_at == Some(MeasurementPoint::Client))
            .unwrap_or_default();
        [&self.reads, &self.writes].map(|times| {
            [0.5, 0.99].map(|quantile| Some(times.quantile_bounds_ms(quantile)?.1 - trip.as_ms()))
        })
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
            // Each measured read was sent only to the replicas that it waited for, not to all replicas.
            reads = QuorumWait { asked: reads.needed, ..reads };
        }
        (self.reads, self.writes) =
            (self.reads.for_one_replica(reads), self.writes.for_one_replica(writes));
        Ok(notes)
    }
}

/// Merges all series of one kind into one distribution. For example, inserts and updates are both writes. Returns
/// `None` if there is no series of that kind.
fn merge_series_of_kind(
    series: &[Series],
    kind: SeriesKind,
) -> Result<Option<Distribution>, LatencyProblem> {
    let matching: Vec<&Series> = series.iter().filter(|series| series.kind == kind).collect();
    match matching[..] {
        [] => Ok(None),
        [only] => Ok(Some(only.distribution.clone())),
        _ => {
            // The user must choose one series in two cases. If the kind is unknown, the series may be unrelated. If
            // `Distribution::sum` returns `None`, a series has only percentiles and no counts, so it cannot be merged.
            let sum = Distribution::sum(matching.iter().map(|series| &series.distribution))
                .filter(|_| kind != SeriesKind::Unknown);
            sum.map(Some)
                .ok_or_else(|| selection::ambiguity(matching.iter().map(|series| &*series.name)))
        }
    }
}

/// If the file lacks reads or writes, returns a note that the same times are used for both.
fn missing_kind_note(series: &[Series]) -> Option<String> {
    let has_any_of =
        |kinds: [SeriesKind; 2]| series.iter().any(|series| kinds.contains(&series.kind));
    let message = match (
        has_any_of([SeriesKind::Read, SeriesKind::LocalRead]),
        has_any_of([SeriesKind::Write, SeriesKind::LocalWrite]),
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
