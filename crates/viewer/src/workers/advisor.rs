//! The advisor's web worker. It reads files of measured latencies, and predicts how each choice of N, R and W would
//! perform with those latencies. A prediction is a Monte Carlo simulation, which consists of many random *trials*.
//!
//! A file can hold several series of latencies. The name of a series is its *tag*.

use std::collections::VecDeque;
use std::rc::Rc;

use ringside_planning::advisor::{Advice, Advisor, AdvisorSlo, Deployment};
use ringside_planning::latencies;
use ringside_planning::latencies::{
    Format, LatencyData, LatencyFileError, Models, Note, Options, Setting, Setup, Unit,
};
use serde::{Deserialize, Serialize};

use super::{WordedError, Worker, decode, encode};

/// The number of trials of each prediction. A predicted share is then accurate to 0.3 percentage points.
const TRIALS: u32 = 100_000;
/// The trial counts at which the worker sends its current advice. The first count is small, so that a result appears
/// soon.
const ANSWER_AFTER_TRIALS: [u32; 3] = [4_000, 20_000, TRIALS];
/// The number of trials that the worker runs at a time. Between two such slices, it handles newly arrived requests.
const SLICE_TRIALS: u32 = 4_000;
/// The seed of all predictions, so that two SLOs are checked against the same trials.
const SEED: u64 = 1;

/// A request from the viewer to the worker.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) enum AdvisorRequest {
    /// Reads a file.
    ReadFile(Box<FileJob>),
    /// Predicts all choices of N, R and W. It replaces any unfinished prediction.
    Advise(Box<AdviceJob>),
}

/// A file to read, with the user's settings for reading it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileJob {
    /// The name of the file.
    pub name: String,
    /// The content of the file, which may be large.
    pub bytes: Rc<Vec<u8>>,
    /// The name of the file's format; empty to detect the format from the content.
    pub format: String,
    /// The symbol of the unit of the times; empty if the file states its unit.
    pub unit: String,
    /// The tag of the series to read, if the file has several series; empty for all of them.
    pub tag: String,
    /// The header of the column that holds the times; empty to detect the column.
    pub column: String,
    /// How the latencies were measured.
    pub setup: Setup,
}

/// A job that predicts a range of choices of N, R and W.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AdviceJob {
    /// The cluster to predict for: its message delays, how often a key is written, and how requests are routed.
    pub deployment: Deployment,
    /// The SLO that a choice has to meet.
    pub slo: AdvisorSlo,
    /// The smallest and the largest N.
    pub n_range: [u16; 2],
    /// The number of a key's replicas that may be down.
    pub down_count: u16,
}

/// An answer of the worker.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) enum AdvisorAnswer {
    /// The content of a file, or the reason why it was refused.
    FileRead(Result<FileContent, LatencyFileError>),
    /// The advice from the trials so far, or the reason why the request is invalid.
    Advised(Result<Advice, WordedError>),
}

/// The latencies in a file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FileContent {
    /// A summary for the user of the data that the file contains.
    pub summary: String,
    /// Notes on data that was skipped or is doubtful.
    pub notes: Vec<Note>,
    /// The tags of the series that were read.
    pub tags: Vec<String>,
    /// Whether the file has measured times instead of ready-made one-way delays. If so, the models depend on how the
    /// times were measured (`FileJob::setup`).
    pub has_round_trips: bool,
    /// The latency models, or the error that says which information is still missing.
    pub models: Result<Models, LatencyFileError>,
}

impl FileContent {
    /// Returns empty content for a file that cannot be read until the user provides a setting, such as the unit.
    /// `question` is the error that asks for that setting.
    pub fn with_question(question: LatencyFileError) -> Self {
        let tags = if question.setting == Some(Setting::Tag) {
            question.choices.clone()
        } else {
            Vec::new()
        };
        Self {
            summary: String::new(),
            notes: Vec::new(),
            tags,
            has_round_trips: false,
            models: Err(question),
        }
    }

    /// Whether the error in `models`, or any note, asks the user to check or provide `setting`.
    pub fn asks_about(&self, setting: Setting) -> bool {
        let error_setting = self.models.as_ref().err().map(|error| error.setting);
        self.notes
            .iter()
            .map(|note| note.setting)
            .chain(error_setting)
            .any(|asked| asked == Some(setting))
    }
}

impl FileJob {
    fn read(&self) -> Result<FileContent, LatencyFileError> {
        let format = Format::find(&self.format);
        let unit = Unit::find(&self.unit);
        let tag = Some(self.tag.clone()).filter(|tag| !tag.is_empty());
        let column = Some(self.column.clone()).filter(|column| !column.is_empty());
        let options = Options { format, unit, tag, column, ..Options::default() };
        match latencies::read(&self.name, &self.bytes, &options) {
            Ok(latencies) => Ok(FileContent {
                tags: latencies.tags(),
                has_round_trips: matches!(latencies.content, LatencyData::Measured(_)),
                models: latencies.models(&self.setup),
                summary: latencies.summary,
                notes: latencies.notes,
            }),
            // The user may be able to fix the error: either the error names a setting, or the user has changed a
            // setting that could be wrong. Return the error as a question, so that the app keeps the file while the
            // user changes the settings.
            Err(error) if error.setting.is_some() || options != Options::default() => {
                Ok(FileContent::with_question(error))
            }
            Err(error) => Err(error),
        }
    }
}

/// The advisor's worker. Each request has a number, and each answer carries the number of its request.
#[derive(Debug, Default)]
pub struct AdvisorWorker {
    /// The requests that have not been started, each with its number.
    requests: VecDeque<(u32, AdvisorRequest)>,
    /// The unfinished prediction. A newer `Advise` request replaces it.
    prediction: Option<Prediction>,
}

/// A prediction in progress.
#[derive(Debug)]
struct Prediction {
    /// The number of the request that started the prediction.
    request_number: u32,
    advisor: Advisor,
    /// The number of trials that have been run so far.
    trial_count: u32,
}

impl Worker for AdvisorWorker {
    fn receive(&mut self, request: &[u8]) {
        self.requests.push_back(decode(request));
    }

    fn is_busy(&self) -> bool {
        self.prediction.is_some() || !self.requests.is_empty()
    }

    fn work(&mut self) -> Option<Vec<u8>> {
        let answer = match self.requests.pop_front() {
            Some((request_number, request)) => {
                (request_number, self.start_request(request_number, request)?)
            }
            None => self.run_next_slice()?,
        };
        Some(encode(&answer))
    }
}

impl AdvisorWorker {
    /// Starts a request, and returns its answer if the answer is available immediately.
    fn start_request(
        &mut self,
        request_number: u32,
        request: AdvisorRequest,
    ) -> Option<AdvisorAnswer> {
        let job = match request {
            AdvisorRequest::ReadFile(job) => return Some(AdvisorAnswer::FileRead(job.read())),
            AdvisorRequest::Advise(job) => job,
        };
        self.prediction = None;
        match job.advisor() {
            Ok(advisor) => {
                self.prediction = Some(Prediction { request_number, advisor, trial_count: 0 });
            }
            Err(reason) => return Some(AdvisorAnswer::Advised(Err(reason))),
        }
        None
    }

    /// Runs the next slice of trials, and returns an answer if one is due.
    fn run_next_slice(&mut self) -> Option<(u32, AdvisorAnswer)> {
        let Prediction { request_number, advisor, trial_count } = self.prediction.as_mut()?;
        advisor.run(*trial_count..*trial_count + SLICE_TRIALS);
        *trial_count += SLICE_TRIALS;
        let answer = ANSWER_AFTER_TRIALS
            .contains(trial_count)
            .then(|| (*request_number, AdvisorAnswer::Advised(Ok(advisor.advice()))));
        if *trial_count >= TRIALS {
            self.prediction = None;
        }
        answer
    }
}

impl AdviceJob {
    /// Creates the advisor for this job, without running any trials.
    fn advisor(self) -> Result<Advisor, WordedError> {
        let Self { deployment, slo, n_range: [min_n, max_n], down_count } = self;
        let advisor = Advisor::new(deployment, slo, min_n..=max_n, down_count, SEED);
        advisor.map_err(WordedError::new)
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::pbs::Preset;

    use super::*;

    fn file(text: &str) -> FileJob {
        FileJob { name: "x".to_owned(), bytes: Rc::new(text.into()), ..FileJob::default() }
    }

    #[test]
    fn requests_and_answers_survive_their_encoding() {
        let job = AdviceJob {
            deployment: Deployment::new(Preset::LnkdSsd.legs()),
            slo: "99% fresh after 1ms, read p99 <= 2ms".parse().expect("an SLO"),
            n_range: [2, 3],
            down_count: 1,
        };
        let request = AdvisorRequest::Advise(Box::new(job.clone()));
        let bytes = postcard::to_allocvec(&request).expect("bytes");
        assert_eq!(postcard::from_bytes(&bytes), Ok(request));
        let mut advisor = job.advisor().expect("possible");
        advisor.run(0..SLICE_TRIALS);
        let advice = advisor.advice();
        assert_eq!(advice.rows.len(), 4 + 9);
        let bytes = postcard::to_allocvec(&advice).expect("bytes");
        assert_eq!(postcard::from_bytes(&bytes), Ok(advice));
    }

    #[test]
    fn a_file_is_named_or_asked_about_or_refused() {
        let raw: String = (1..2_000)
            .map(|latency| format!("READ,1700000000000,{latency}"))
            .collect::<Vec<_>>()
            .join("\n");
        let content = file(&raw).read().expect("raw data of YCSB");
        assert!(content.summary.starts_with("raw YCSB data"), "{content:?}");
        assert_eq!(content.tags, ["READ"]);
        let bytes = postcard::to_allocvec(&content).expect("bytes");
        assert_eq!(postcard::from_bytes(&bytes).as_ref(), Ok(&content));
        assert!(content.models.expect("halves").all.len() > 1);
        assert!(file("latency\n1").read().is_ok_and(|content| content.asks_about(Setting::Unit)));
        let error = file("hello").read().expect_err("no latencies").to_string();
        assert!(error.starts_with("line 1: "), "{error}");
    }
}
