//! The *readings*: status information for panels and screen readers, unrelated to the store's reads. They are the
//! event log, the status of the SLOs, and the verdict on whether the selected key is linearizable.

use std::convert::Infallible;
use std::rc::Rc;

use ringside_lab::frame::LogLine;
use ringside_lab::guarantees::invariants;
use ringside_lab::slo::SloStatus;
use ringside_lab::verdict::Verdict;
use ringside_lab::{Instant, Lab};

use crate::effect::Timer;
use crate::model::{Feature, Snapshot};
use crate::session::{Change, Session};
use crate::state::layout::SidePanel;

/// The number of log lines in a snapshot while time runs. The number is small, because all lines are rendered again for
/// every snapshot.
const LOG_LINES_PLAYING: usize = 20;

/// The number of log lines in a snapshot while the run is paused.
const LOG_LINES_PAUSED: usize = 240;

/// Checking a key goes through all its operations, so a key with more operations is checked less often. The real time
/// between two checks is this many milliseconds multiplied by the number of operations.
const CHECK_INTERVAL_MS_PER_OPERATION: f64 = 0.1;

/// The upper limit for the real time between two checks of a key that has changed, in milliseconds.
const MAX_CHECK_INTERVAL_MS: f64 = 1_000.0;

/// After a seek, a key with more records than this is checked only once the new moment has been drawn.
const LONG_HISTORY: u64 = 1_000;

/// The real time for which that check waits, in milliseconds. A user who drags along the timeline needs only the last.
const CHECK_DELAY_MS: f64 = 200.0;

/// The checkers' verdict on the selected key, with the key and the moment that it is for.
#[derive(Clone, Debug, PartialEq)]
pub enum KeyVerdict {
    /// No key is selected.
    NoKey,
    /// The history of this key is being checked.
    Checking(String),
    /// No client has read or written this key.
    Unused(String),
    /// A verdict that covers all operations up to the current moment.
    Now(Rc<Verdict>),
    /// A verdict that covers the operations up to this earlier moment. The key has been used since, and will be checked
    /// again.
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
    pub(crate) fn unchecked(key: Option<&str>) -> Self {
        key.map_or(Self::NoKey, |key| Self::Checking(key.to_owned()))
    }
}

/// The feature that adds the readings to each snapshot.
#[derive(Debug, Default)]
pub struct Readings {
    slo_status: Rc<SloStatus>,
    last_check: Option<VerdictCheck>,
    /// The real time at which the last seek ended, in milliseconds.
    seek_ended_ms: Option<f64>,
}

/// The latest verdict, with the part of the run that it covers.
#[derive(Debug)]
struct VerdictCheck {
    key: String,
    /// The revision of the key's history of operations at the time of the check. The revision grows with the history,
    /// so if it has changed, the verdict is outdated.
    history_revision: u64,
    /// The virtual time of the check.
    at: Instant,
    /// The real time of the check, in milliseconds.
    real_time_ms: f64,
    /// The verdict, or `None` if no client had used the key.
    verdict: Option<Rc<Verdict>>,
}

/// Returns the last lines of the log. Its filter holds only in its panel, so that screen readers hear of every step.
fn log_lines(session: &Session, count: usize) -> Vec<LogLine> {
    if session.layout.panel == Some(SidePanel::Log) {
        session.run.timeline.filtered_log(count, &session.selection.log_filter)
    } else {
        session.run.timeline.log(count)
    }
}

/// Returns up to `LOG_LINES_PAUSED` recent lines of the log, ending with the line `last_line_number`.
pub(crate) fn log_up_to(session: &Session, last_line_number: u64) -> Rc<Vec<LogLine>> {
    // Fetch twice as many lines as needed, because the lines after `last_line_number` are dropped.
    let mut lines = log_lines(session, 2 * LOG_LINES_PAUSED);
    lines.retain(|line| line.number <= last_line_number);
    lines.drain(..lines.len().saturating_sub(LOG_LINES_PAUSED));
    Rc::new(lines)
}

impl Readings {
    /// Whether anything uses the readings. While time runs, only an open panel uses them. While the run is paused, the
    /// readings are always needed: a screen reader reads the log, and a check can find an anomaly in the operation
    /// that is shown.
    fn are_needed(session: &Session) -> bool {
        (!session.is_playing() || session.layout.panel.is_some()) && !session.guide.is_in_incident()
    }

    /// Returns the milliseconds until the key's next check, or `None` if the latest verdict is still up to date. A
    /// result of zero or less means that the check is due.
    fn ms_until_check(&self, lab: &Lab, key: &str, now_ms: f64) -> Option<f64> {
        let delay_ms =
            self.seek_ended_ms.map_or(0.0, |ended_ms| ended_ms + CHECK_DELAY_MS - now_ms);
        if delay_ms > 0.0 && lab.history_revision(key) > LONG_HISTORY {
            return Some(delay_ms);
        }
        let Some(check) = self.last_check.as_ref().filter(|check| check.key == key) else {
            return Some(0.0);
        };
        let operation_count = check.verdict.as_ref().map_or(0, |verdict| verdict.operations);
        let interval_ms =
            (operation_count as f64 * CHECK_INTERVAL_MS_PER_OPERATION).min(MAX_CHECK_INTERVAL_MS);
        (check.history_revision != lab.history_revision(key))
            .then_some(check.real_time_ms + interval_ms - now_ms)
    }

    /// Returns the verdict of the key's last check, labelled with whether it is up to date.
    fn cached_verdict(&self, lab: &Lab, key: &str) -> KeyVerdict {
        let current_revision = lab.history_revision(key);
        match self.last_check.as_ref().filter(|check| check.key == key) {
            Some(check) if check.history_revision == current_revision => check
                .verdict
                .clone()
                .map_or_else(|| KeyVerdict::Unused(key.to_owned()), KeyVerdict::Now),
            Some(VerdictCheck {
                history_revision: checked_revision,
                at,
                verdict: Some(verdict),
                ..
            }) if *checked_revision < current_revision => KeyVerdict::UpTo(*at, verdict.clone()),
            // There is no usable verdict. If the user has rewound, a verdict may exist, but it is from a later moment.
            _ => KeyVerdict::Checking(key.to_owned()),
        }
    }
}

impl Feature for Readings {
    type Message = Infallible;

    fn on_change(&mut self, session: &mut Session, change: Change) {
        self.seek_ended_ms = (change == Change::Seek).then(|| session.now_ms());
        if change != Change::Seek {
            self.last_check = None;
        }
    }

    /// Checks the selected key if a check is due. This happens before the snapshot is built, because a check can add an
    /// anomaly to an operation and to the timeline.
    fn update(&mut self, session: &mut Session) {
        let Some(key) = session.selection.shown_key().map(str::to_owned) else { return };
        if !Self::are_needed(session) {
            return;
        }
        let now_ms = session.now_ms();
        match self.ms_until_check(session.lab(), &key, now_ms) {
            Some(remaining_ms) if remaining_ms <= 0.0 => {
                let verdict = session.run.timeline.verdict(&key).map(Rc::new);
                let history_revision = session.lab().history_revision(&key);
                self.last_check = Some(VerdictCheck {
                    key,
                    history_revision,
                    at: session.lab().now(),
                    real_time_ms: now_ms,
                    verdict,
                });
            }
            // While the run is paused, no animation frame calls this method again. Set a timer for the check instead.
            Some(remaining_ms) if session.playback.is_paused() => {
                session.start_timer(Timer::Refresh, remaining_ms.ceil() as u32);
            }
            _ => {}
        }
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        if !Self::are_needed(session) {
            return;
        }
        let lab = session.lab();
        if let Some(key) = session.selection.shown_key() {
            snapshot.verdict = self.cached_verdict(lab, key);
        }
        let line_count = if session.is_playing() { LOG_LINES_PLAYING } else { LOG_LINES_PAUSED };
        snapshot.log = Rc::new(log_lines(session, line_count));
        let slo_status = lab.slos(session.layout.timescale);
        if *self.slo_status != slo_status {
            self.slo_status = Rc::new(slo_status);
        }
        snapshot.slo_status = self.slo_status.clone();
        if session.layout.panel == Some(SidePanel::Guarantees) {
            let statuses = invariants(lab, snapshot.verdict.latest());
            snapshot.invariant_statuses = Some(Rc::new(statuses));
        }
    }
}
