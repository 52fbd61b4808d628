//! The worker that turns a file of measured latencies into the delays of a network.

use std::rc::Rc;

use ringside_lab::pbs::ReadsTo;
use ringside_lab::scenario::Legs;
use ringside_lab::settings::Ask;
use ringside_language::text;
use ringside_planning::latencies::{
    self, Coordinators, Format, LatencyData, LatencyFileError, MeasurementPoint, Note, Options,
    Setting, Setup, Unit, network,
};
use serde::{Deserialize, Serialize};

use crate::worker::{Worker, decode, encode};

/// A file to read, with what the user has said about it.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct FileJob {
    pub(crate) name: String,
    pub(crate) bytes: Rc<Vec<u8>>,
    /// The user's answers, which have been checked, in the words of the command's options.
    pub(crate) answers: Vec<(Setting, String)>,
}

/// What a file gives.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct FileContent {
    pub(crate) summary: String,
    /// What was left out or assumed.
    pub(crate) notes: Vec<Note>,
    /// The names of the series that were read.
    pub(crate) tags: Vec<String>,
    /// The delays, or why there are none.
    pub(crate) legs: Result<Legs, LatencyFileError>,
    pub(crate) fit: Option<Fit>,
}

/// How the delays were fitted to a file that has no one-way delays.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Fit {
    /// The replicas that its reads are assumed to have asked. No coordinator is assumed to be a replica.
    pub(crate) ask: Ask,
    /// The median and the p99 of its reads, and of its writes.
    pub(crate) operations_ms: [[Option<f64>; 2]; 2],
}

impl FileJob {
    pub(crate) fn answer(&self, setting: Setting) -> Option<&str> {
        self.answers.iter().find(|(other, _)| *other == setting).map(|(_, text)| text.as_str())
    }

    fn read(&self) -> FileContent {
        let options = Options {
            format: self.answer(Setting::Format).and_then(Format::find),
            unit: self.answer(Setting::Unit).and_then(Unit::find),
            tag: self.answer(Setting::Tag).map(str::to_owned),
            column: self.answer(Setting::Column).map(str::to_owned),
            ..Options::default()
        };
        let setup = Setup {
            rtt: self.answer(Setting::RoundTrip).and_then(|text| text.parse().ok()),
            measured_at: self.answer(Setting::MeasuredAt).and_then(MeasurementPoint::find),
            level: self.answer(Setting::Level).and_then(|text| text.parse().ok()),
            reads_to: None,
        };
        let latencies = match latencies::read(&self.name, &self.bytes, &options) {
            Ok(latencies) => latencies,
            Err(error) => {
                return FileContent {
                    summary: String::new(),
                    notes: Vec::new(),
                    tags: Vec::new(),
                    legs: Err(error),
                    fit: None,
                };
            }
        };
        let mut notes = latencies.notes.clone();
        let mut fit = None;
        let legs = latencies.models(&setup).map(|models| {
            let model = network::stalest(&models).expect("a file that was read has a model");
            if models.all.len() > 1 {
                notes.push(Note::about(Setting::RoundTrip, text!(
                    "it has no one-way delays, so its times are split in the way that gives the most stale reads").to_owned()));
            } else if !model.assumption.is_empty() {
                notes.push(Note::about(Setting::RoundTrip, model.assumption.clone()));
            }
            notes.extend(models.notes.iter().cloned());
            let ask = if models.reads_to == ReadsTo::Quorum { Ask::Quorum } else { Ask::All };
            fit = matches!(latencies.content, LatencyData::Measured(_)).then_some(Fit { ask, operations_ms: models.operations_ms });
            // The run takes only the delays, even from a scenario.
            network::legs(&model.legs, Coordinators::Unknown)
        });
        FileContent { tags: latencies.tags(), summary: latencies.summary, notes, legs, fit }
    }
}

/// The worker. It reads only the latest job, and its answer repeats that job's number.
#[derive(Debug, Default)]
pub struct LatencyReader(Option<(u32, FileJob)>);

impl Worker for LatencyReader {
    fn receive(&mut self, request: &[u8]) {
        self.0 = Some(decode(request));
    }

    fn is_busy(&self) -> bool {
        self.0.is_some()
    }

    fn work(&mut self) -> Option<Vec<u8>> {
        let (number, job) = self.0.take()?;
        Some(encode(&(number, job.read())))
    }
}
