//! Snapshots: pictures of the run, as the engine sends them to the page.

use std::rc::Rc;

use ringside_lab::checklist::Task;
use ringside_lab::copies::CopiesFrame;
use ringside_lab::frame::{Frame, LogLine, Reader};
use ringside_lab::promises::InvariantStatus;
use ringside_lab::slo::Board;
use ringside_lab::sorted::SortedSet;
use ringside_lab::story::opening::OpeningStage;
use ringside_lab::{InFlight, Refusal, Scenario, Token};
use ringside_viewer::pictures::ranges::Dial;
use ringside_viewer::state::pace::{Pace, Passed};
use ringside_viewer::state::timeline_position::TimelinePosition;

use crate::state::lens::LensFrame;
use crate::state::staleness::{InstrumentReadings, KeyVerdict};

/// A picture of the run at one moment, as the lab describes it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Snapshot {
    /// Everything but the messages in flight.
    pub(crate) frame: Frame,
    /// The copies of the selected key.
    pub(crate) copies: Rc<CopiesFrame>,
    /// The part of the first visit's run that is shown, while its clients ask.
    pub(crate) opening: Option<OpeningStage>,
    /// The stale reads and all reads under the present N, R and W, as the table of them counts.
    pub(crate) reads: (u64, u64),
    /// The tokens of the ring.
    pub(crate) tokens: Rc<Vec<Token>>,
    /// The places of the nodes on the ring.
    pub(crate) dial: Rc<Dial>,
    /// The client that the user writes as, with what it has read of the selected key, or `None` if no key is selected.
    pub(crate) reader: Option<Reader>,
    /// The last lines of the event log, oldest first.
    pub(crate) log: Rc<Vec<LogLine>>,
    /// The messages that the user can act on: the held ones and, while paused, the next to arrive.
    pub(crate) flights: Vec<InFlight>,
    /// The number of messages in flight or held.
    pub(crate) flying: usize,
    /// Whether the run keeps up with the chosen speed.
    pub(crate) pace: Pace,
    /// The time that the automatic pace has passed over last, or is passing over, if any.
    pub(crate) passed: Option<Passed>,
    /// The objectives of the run and their states.
    pub(crate) board: Rc<Board>,
    /// The checkers' verdict on the selected key.
    pub(crate) verdict: KeyVerdict,
    /// The invariants of the configuration, and what the run has shown of them.
    pub(crate) invariants: Option<Rc<Vec<InvariantStatus>>>,
    pub(crate) readings: Rc<InstrumentReadings>,
    /// The frame of the open lens.
    pub(crate) lens: LensFrame,
    /// The position of the run in time.
    pub(crate) position: TimelinePosition,
    /// The share of a link's run that is repeated, from 0 to 1, or `None` once all of it is.
    pub(crate) repeated: Option<f64>,
    /// The tasks of the checklist that were done by hand in this run.
    pub(crate) tasks_done: SortedSet<Task>,
    /// The latest command of the schedule that was refused.
    pub(crate) refusal: Option<Refusal>,
}

/// A run that was just opened.
#[derive(Clone, Debug)]
pub(crate) struct Opened {
    /// The origin of the run.
    pub(crate) origin: Origin,
    pub(crate) scenario: Rc<Scenario>,
    /// Its first picture.
    pub(crate) snapshot: Rc<Snapshot>,
}

/// The origin of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// The built-in scenario of this name.
    BuiltIn(&'static str),
    /// A link in the page's address.
    Link,
    /// A scenario that the user wrote or opened.
    Own,
}
