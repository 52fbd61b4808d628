//! The watcher plays a run in which the user acts, and shows what happens to one key.

use ringside_sim::Contents;
use ringside_store::{Duration, Instant, RequestId, Status};

use super::next_event_time;
use super::pace;
use super::pace_for_messages;
use super::{Attention, MIN_FLIGHT_MS, REAL_TIME_US_PER_MS, Stretch};
use crate::lab::Lab;
use crate::views::ring::is_repair_expected;
use crate::views::ring::repair_task;

/// The real time in which a caption is read before time is skipped, in milliseconds.
const READING_MS: f64 = 2_000.0;
/// The speeds while a caption is read and while time is skipped, in virtual microseconds per real millisecond.
const READING_SPEED: f64 = 30.0;
const SKIPPING_SPEED: f64 = 2_000.0;
/// The virtual time after the last command from which nothing is waited for any more.
const PATIENCE: Duration = Duration::from_ms(60_000);
/// The number of keys that a new node receives in slow motion, if a key is watched. The rest of them are skipped.
const WATCHED_KEYS: u32 = 60;

/// What a run does that concerns a key.
enum Activity {
    /// Messages of the user's request, or of a repair of the key, are on their way.
    Messages(Stretch),
    /// Keys are on their way to a new node.
    Streaming(Stretch),
    /// Something will happen by itself: a hint, a repair, a suspicion, or the next step of a join.
    Waiting,
    Idle,
}

/// The pace of a run in which the user acts. It shows the user's request and the repairs of a key
/// in slow motion, and skips the time in between.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Watcher {
    /// The real time since the last request or repair was shown, in milliseconds.
    since_ms: f64,
}

impl Watcher {
    /// Adds real time that has passed, in milliseconds at the default pace.
    pub fn add_elapsed(&mut self, real_ms: f64) {
        self.since_ms += real_ms;
    }

    /// Returns the next stretch of the run. `request` is the operation that is shown. Call [`Watcher::add_elapsed`] with the
    /// real time that the stretch took, and then ask again.
    pub fn stretch(&mut self, lab: &Lab, key: &str, request: Option<RequestId>) -> Stretch {
        let until = next_event(lab);
        let real_time = Stretch { until, us_per_ms: REAL_TIME_US_PER_MS, is_skipping: false };
        match activity(lab, key, request) {
            Activity::Messages(stretch) => {
                self.since_ms = 0.0;
                stretch.ending_by(until)
            }
            Activity::Streaming(stretch) => stretch.ending_by(until),
            // Traffic keeps its own speed while nothing of the key is on its way.
            Activity::Waiting if lab.workload().on => real_time,
            Activity::Waiting if self.since_ms < READING_MS => {
                Stretch { until, us_per_ms: READING_SPEED, is_skipping: false }
            }
            Activity::Waiting => Stretch { until, us_per_ms: SKIPPING_SPEED, is_skipping: true },
            Activity::Idle => real_time,
        }
    }
}

/// Returns the next moment at which the run can change, or `None` if all that concerns a key and a request is over.
pub fn next_change_before_rest(
    lab: &Lab,
    key: &str,
    request: Option<RequestId>,
) -> Option<Instant> {
    (!matches!(activity(lab, key, request), Activity::Idle)).then(|| next_event(lab))
}

/// Whether a key or a request has effects to come, but none of its messages is on its way, and no request waits for an answer.
pub fn is_between_effects(lab: &Lab, key: &str, request: Option<RequestId>) -> bool {
    matches!(activity(lab, key, request), Activity::Waiting)
}

/// Returns the time of the next event, but at most a second ahead.
pub(super) fn next_event(lab: &Lab) -> Instant {
    let now = lab.now();
    let latest = now + Duration::from_secs(1);
    next_event_time(lab).unwrap_or(latest).clamp(now + Duration::from_us(1), latest)
}

fn activity(lab: &Lab, key: &str, request: Option<RequestId>) -> Activity {
    if let Some(request) = request.filter(|request| lab.is_under_way(*request)) {
        return Activity::Messages(pace(lab, Attention::Operation(request)));
    }
    if let Some(task) = repair_task(lab, key) {
        return Activity::Messages(pace(lab, Attention::Secondary(task)));
    }
    let cluster = lab.cluster();
    let last_command = lab.commands().last().map_or(Instant::ZERO, |(at, _)| *at);
    if lab.now().since(last_command) > PATIENCE {
        return Activity::Idle;
    }
    // A node also fetches keys after a larger N, and when another node leaves.
    let is_streaming_on = cluster.settings().streaming.on;
    if let Some(newcomer) = cluster.nodes().find(|view| {
        view.node.is_some_and(|node| {
            view.disk.status() == Status::Joining || (is_streaming_on && node.fetching() > 0)
        })
    }) {
        let parts = cluster.in_flight_with_contents(None).filter_map(|(flight, contents, _)| {
            (matches!(contents, Contents::Keys(_)) && flight.held.is_none()).then_some(flight)
        });
        return match pace_for_messages(lab, parts, |_| MIN_FLIGHT_MS) {
            Some(stretch) if !key.is_empty() && newcomer.disk.live_keys() < WATCHED_KEYS => {
                Activity::Streaming(stretch)
            }
            _ => Activity::Waiting,
        };
    }
    // A coordinator asks for hints when its time for the silent replicas is up.
    let awaits_hint = cluster.settings().hints.on
        && request.is_some_and(|request| {
            cluster.nodes().filter_map(|view| view.node).any(|node| node.is_working_on(request))
        });
    // A join or a leave ends only when its news has spread.
    let awaits_owner = cluster.nodes().any(|view| {
        let is_owner = cluster.ring().nodes().contains(&view.id);
        view.up
            && match view.disk.status() {
                Status::Normal => !is_owner,
                Status::Leaving => true,
                _ => false,
            }
    });
    if awaits_hint || awaits_owner || is_repair_expected(lab, key) || lab.is_fault_unnoticed() {
        Activity::Waiting
    } else {
        Activity::Idle
    }
}
