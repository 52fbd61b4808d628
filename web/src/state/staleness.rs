//! Readings of the instruments, taken a few times a second.

use std::rc::Rc;

use ringside_lab::instruments::Timescale;
use ringside_lab::instruments::{CurvePoint, Measured, ModelParameters, QuorumFigures, Window};
use ringside_lab::promises::Promise;
use ringside_lab::slo::Board;
use ringside_lab::verdict::Verdict;
use ringside_lab::{Instant, Quorum};

/// The readings of the instruments at one moment. They are compared by number, since they hold too much to be
/// compared at every rendering.
#[derive(Clone, Debug, Default)]
pub(crate) struct InstrumentReadings {
    /// A number unique to these readings.
    pub(crate) number: u64,
    /// The detailed readings, while the staleness lens is open.
    pub(crate) close: Option<Close>,
}

impl PartialEq for InstrumentReadings {
    fn eq(&self, other: &Self) -> bool {
        self.number == other.number
    }
}

/// The detailed readings that the staleness lens shows.
#[derive(Clone, Debug)]
pub(crate) struct Close {
    /// The objectives, whose thresholds the charts show.
    pub(crate) board: Board,
    /// The measurements of the run so far.
    pub(crate) measured: Measured,
    /// The same by time window.
    pub(crate) windows: Vec<Window>,
    /// The points of the staleness curve.
    pub(crate) curve: Vec<CurvePoint>,
    /// The same by N, R and W, since a time.
    pub(crate) by_quorum: Vec<QuorumFigures>,
    /// The time since which latencies, load and settings are the present ones.
    pub(crate) by_quorum_since: Instant,
    /// The promise to reads under each N, R and W of Compare.
    pub(crate) promises: Vec<(Quorum, Promise)>,
    /// The model parameters that PBS derives from the run, or the reason why it can't.
    pub(crate) model_parameters: Result<ModelParameters, String>,
}

impl Close {
    /// Returns what reads are promised under an N, R and W, or `None` if Compare has no such row.
    pub(crate) fn promise(&self, quorum: Quorum) -> Option<&Promise> {
        self.promises.iter().find(|(other, _)| *other == quorum).map(|(_, promise)| promise)
    }
}

/// The checkers' verdict on the selected key, with the key and the moment that it is for.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum KeyVerdict {
    /// No key is selected.
    #[default]
    NoKey,
    /// The history of this key is being judged.
    Judging(String),
    /// No client has asked for this key.
    Unused(String),
    /// The verdict of the present moment.
    Now(Rc<Verdict>),
    /// The verdict of an earlier moment: the key has been used since, and is being judged again.
    UpTo(Instant, Rc<Verdict>),
}

impl KeyVerdict {
    /// Returns the latest verdict, or `None` if there is none.
    pub(crate) fn latest(&self) -> Option<&Verdict> {
        match self {
            Self::Now(verdict) | Self::UpTo(_, verdict) => Some(verdict),
            Self::NoKey | Self::Judging(_) | Self::Unused(_) => None,
        }
    }

    /// Returns the verdict on a key: this one if it is for that key, or else that the key is being judged.
    pub(crate) fn on(&self, key: &str) -> Self {
        let own = match self {
            Self::NoKey => "",
            Self::Judging(own) | Self::Unused(own) => own,
            Self::Now(verdict) | Self::UpTo(_, verdict) => &verdict.key,
        };
        match key {
            "" => Self::NoKey,
            key if key == own => self.clone(),
            key => Self::Judging(key.to_owned()),
        }
    }
}

/// The readings that the page needs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Subscription {
    /// The key whose history is checked.
    pub(crate) key: Option<String>,
    /// The window that the rules run on.
    pub(crate) timescale: Timescale,
    /// Whether the detailed readings are needed.
    pub(crate) close: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_verdict_is_never_shown_for_another_key() {
        let unused = KeyVerdict::Unused("cart".to_owned());
        assert_eq!(unused.on("cart"), unused);
        assert_eq!(unused.on("car"), KeyVerdict::Judging("car".to_owned()));
        assert_eq!(unused.on(""), KeyVerdict::NoKey);
        assert_eq!(KeyVerdict::NoKey.on("cart"), KeyVerdict::Judging("cart".to_owned()));
    }
}
