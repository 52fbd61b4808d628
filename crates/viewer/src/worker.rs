//! Work that takes too long for a frame, as state machines that the browser runs in web workers.
//!
//! Jobs and results pass between the viewer and a worker as bytes. So the code that encodes them is loaded with the
//! feature that needs the worker, and the runtime has one kind of channel for all workers.

use serde::Serialize;
use serde::de::DeserializeOwned;

/// The kind of a worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkerKind {
    /// Predicts staleness with PBS.
    Predictor,
    /// Searches for a run that meets a condition.
    Finder,
    /// Reads a file of measured latencies.
    LatencyReader,
    /// Measures every choice of R and W.
    Comparer,
    /// Does model checking.
    Prover,
    /// Checks a teacher's lesson.
    LessonChecker,
}

impl WorkerKind {
    /// All kinds.
    pub const ALL: [Self; 6] = [
        Self::Predictor,
        Self::Finder,
        Self::LatencyReader,
        Self::Comparer,
        Self::Prover,
        Self::LessonChecker,
    ];

    /// The name in the URL of the worker's script.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Predictor => "predictor",
            Self::Finder => "finder",
            Self::LatencyReader => "latencies",
            Self::Comparer => "comparer",
            Self::Prover => "prover",
            Self::LessonChecker => "lessons",
        }
    }
}

/// A worker. It works in slices, so that a newer request can replace an unfinished request.
pub trait Worker {
    /// Receives the request of an [`Effect::SendToWorker`](crate::Effect::SendToWorker).
    fn receive(&mut self, request: &[u8]);

    /// Whether a request is unfinished.
    fn is_busy(&self) -> bool;

    /// Does a slice of work, and returns the bytes of a [`Message::WorkerAnswer`](crate::Message::WorkerAnswer) if there
    /// is something to report. Call it while the worker is busy.
    fn work(&mut self) -> Option<Vec<u8>>;
}

pub(crate) fn encode(value: &impl Serialize) -> Vec<u8> {
    postcard::to_vec(value)
        .unwrap_or_else(|_| unreachable!("every order and answer can be encoded"))
}

pub(crate) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> T {
    postcard::from_bytes(bytes)
        .unwrap_or_else(|_| unreachable!("the app and its workers are one build"))
}
