//! The readings that panels and screen readers need: the event log, the SLOs and the checkers' verdict.

use std::rc::Rc;

use ringside_lab::frame::LogLine;
use ringside_lab::slo::SloStatus;
use ringside_lab::verdict::Verdict;
use ringside_lab::{Instant, Lab};

use crate::state::layout::SidePanel;
use crate::{Change, Feature, Session, Snapshot, Timer, Viewer};

/// The number of log lines in a snapshot while time runs. Each line is rendered again with each snapshot.
const LOG_LINES_PLAYING: usize = 20;

/// The number of log lines in a snapshot in a pause.
const LOG_LINES_PAUSED: usize = 240;

/// The least real time between two verdicts for each operation of the key, in milliseconds. A verdict goes through the
/// whole history of the key.
const VERDICT_MS_PER_OPERATION: f64 = 0.1;

/// The most real time between two verdicts, in milliseconds.
const VERDICT_EVERY_MS: f64 = 1_000.0;

/// The checkers' verdict on the selected key, with the key and the moment that it is for.
#[derive(Clone, Debug, PartialEq)]
pub enum KeyVerdict {
    /// No key is selected.
    NoKey,
    /// The history of this key is being checked.
    Checking(String),
    /// No client has asked for this key.
    Unused(String),
    /// The verdict of the present moment.
    Now(Rc<Verdict>),
    /// The verdict of an earlier moment: the key has been used since, and is being checked again.
    UpTo(Instant, Rc<Verdict>),
}

impl KeyVerdict {
    /// Returns the latest verdict, or `None` if there is none.
    pub fn latest(&self) -> Option<&Verdict> {
        match self {
            Self::Now(verdict) | Self::UpTo(_, verdict) => Some(verdict),
            Self::NoKey | Self::Checking(_) | Self::Unused(_) => None,
        }
    }

    /// Returns the state of a key that has not been checked yet.
    pub(crate) fn before_any(key: Option<&str>) -> Self {
        key.map_or(Self::NoKey, |key| Self::Checking(key.to_owned()))
    }
}

/// The feature that takes the readings.
#[derive(Debug, Default)]
pub struct Readings {
    slo_status: Rc<SloStatus>,
    checked: Option<Checked>,
}

/// The latest verdict, with the part of the run that it covers.
#[derive(Debug)]
struct Checked {
    key: String,
    /// The length of the key's history.
    length: u64,
    at: Instant,
    /// The real time of the check, in milliseconds.
    at_ms: f64,
    /// The verdict, or `None` if no client had used the key.
    verdict: Option<Rc<Verdict>>,
}

/// Lists as many lines of the log as a pause shows, up to the line with this number.
pub fn log_up_to(viewer: &Viewer, number: u64) -> Rc<Vec<LogLine>> {
    let mut lines = viewer.session().run.timeline.log(2 * LOG_LINES_PAUSED);
    lines.retain(|line| line.number <= number);
    lines.drain(..lines.len().saturating_sub(LOG_LINES_PAUSED));
    Rc::new(lines)
}

impl Readings {
    /// Whether anything shows the readings. In a pause something always does: a screen reader hears the log, and a
    /// verdict can mark an answer.
    fn are_needed(session: &Session) -> bool {
        !session.is_playing() || session.layout.panel.is_some()
    }

    /// Returns in how many milliseconds the key has to be checked again, or `None` if the latest verdict holds.
    fn verdict_due_ms(&self, lab: &Lab, key: &str, now_ms: f64) -> Option<f64> {
        let Some(checked) = self.checked.as_ref().filter(|checked| checked.key == key) else {
            return Some(0.0);
        };
        let operations = checked.verdict.as_ref().map_or(0, |verdict| verdict.operations);
        let every_ms = (operations as f64 * VERDICT_MS_PER_OPERATION).min(VERDICT_EVERY_MS);
        (checked.length != lab.history_length(key)).then_some(checked.at_ms + every_ms - now_ms)
    }

    fn verdict(&self, lab: &Lab, key: &str) -> KeyVerdict {
        let length = lab.history_length(key);
        match self.checked.as_ref().filter(|checked| checked.key == key) {
            Some(checked) if checked.length == length => checked
                .verdict
                .clone()
                .map_or_else(|| KeyVerdict::Unused(key.to_owned()), KeyVerdict::Now),
            Some(Checked { length: earlier, at, verdict: Some(verdict), .. })
                if *earlier < length =>
            {
                KeyVerdict::UpTo(*at, verdict.clone())
            }
            // A verdict of the future says nothing about the past.
            _ => KeyVerdict::Checking(key.to_owned()),
        }
    }
}

impl Feature for Readings {
    fn on_change(&mut self, _session: &mut Session, change: Change) {
        if change != Change::Seek {
            self.checked = None;
        }
    }

    /// Checks the selected key before the snapshot is taken, because a verdict can add a mark and an anomaly.
    fn update(&mut self, session: &mut Session) {
        let Some(key) = session.selection.shown_key().map(str::to_owned) else { return };
        if !Self::are_needed(session) {
            return;
        }
        let at_ms = session.now_ms();
        match self.verdict_due_ms(session.lab(), &key, at_ms) {
            Some(due_ms) if due_ms <= 0.0 => {
                let verdict = session.run.timeline.verdict(&key).map(Rc::new);
                let length = session.lab().history_length(&key);
                self.checked =
                    Some(Checked { key, length, at: session.lab().now(), at_ms, verdict });
            }
            // No frame will bring another snapshot.
            Some(due_ms) if session.playback.is_paused() => {
                session.start_timer(Timer::Refresh, due_ms.ceil() as u32);
            }
            _ => {}
        }
    }

    fn show(&mut self, session: &mut Session, snapshot: &mut Snapshot) {
        if !Self::are_needed(session) {
            return;
        }
        let lab = session.lab();
        if let Some(key) = session.selection.shown_key() {
            snapshot.verdict = self.verdict(lab, key);
        }
        let lines = if session.is_playing() { LOG_LINES_PLAYING } else { LOG_LINES_PAUSED };
        snapshot.log = Rc::new(session.run.timeline.log(lines));
        let slo_status = lab.slo_status(session.layout.timescale);
        if *self.slo_status != slo_status {
            self.slo_status = Rc::new(slo_status);
        }
        snapshot.slo_status = self.slo_status.clone();
        if session.layout.panel == Some(SidePanel::Guarantees) {
            snapshot.invariants = Some(Rc::new(lab.invariants(snapshot.verdict.latest())));
        }
    }
}
