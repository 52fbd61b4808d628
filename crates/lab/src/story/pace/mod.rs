//! The automatic pace: chooses how fast virtual time runs, depending on what is happening in the run.
//!
//! Messages take milliseconds, but interesting operations are seconds apart, so no fixed speed can show both. The
//! automatic pace plays the messages of one operation, the *followed operation*, slowly. Other messages play somewhat
//! faster, and idle time is skipped quickly. The pace does not affect the run's results.

mod exchanges;
mod follower;
mod gossip;
mod preview;
mod watcher;

pub use exchanges::ExchangeWatcher;
pub use follower::{Follower, FollowerCue, SelectionMode};
pub use gossip::join_news_stretch;
pub use preview::{Highlight, Preview};
pub use watcher::Watcher;
pub use watcher::{is_between_effects, next_change_before_rest};

use ringside_sim::{ClientId, Endpoint, InFlight, MessageKind};
use ringside_sorted::sort_by;
use ringside_store::{Duration, Instant, RequestId};

use crate::lab::Lab;

/// The real time in which a message of the followed operation travels between two nodes, in milliseconds.
const FOLLOWED_NODE_FLIGHT_MS: f64 = 2_000.0;
/// The real time in which a message of the followed operation travels between a client and a node, in milliseconds.
const FOLLOWED_CLIENT_FLIGHT_MS: f64 = 1_000.0;
/// The minimum real time that a message's flight takes, in milliseconds. A lost message is visible for only half of
/// that time, because it disappears halfway.
const MIN_FLIGHT_MS: f64 = 1_000.0;
/// The message of a slow node takes this many times the real time of another message.
const SLOWED_FLIGHT_FACTOR: f64 = 2.5;
/// The real time that a whole request timeout takes while the followed operation waits, in milliseconds.
const TIMEOUT_PLAYBACK_MS: f64 = 3_000.0;
/// The real time that it takes to skip a *gap*, a period without messages, in milliseconds.
const GAP_PLAYBACK_MS: f64 = 400.0;
/// Real-time speed, in virtual microseconds per real millisecond. It is used for charts and when nothing is scheduled.
const REAL_TIME_US_PER_MS: f64 = 1_000.0;

/// What the user is watching, which determines the speed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attention {
    /// The messages of one operation or background task. Once all of them have arrived, this acts like
    /// [`Attention::Messages`].
    Operation(RequestId),
    /// Like [`Attention::Operation`], but faster, because the operation is not the one that the user has selected.
    Secondary(RequestId),
    /// Whichever messages are in flight.
    Messages,
    /// Charts of measurements. They fill only as time passes, so the run plays at real-time speed.
    Measurements,
}

/// An interval of the run that is played at one speed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Stretch {
    /// The end of the stretch, at which the speed must be computed again.
    pub until: Instant,
    /// The speed, in virtual microseconds per real millisecond. Zero if the run is paused.
    pub us_per_ms: f64,
    /// Whether the stretch skips a period in which no message moves.
    pub is_skipping: bool,
}

impl Stretch {
    /// Returns a stretch in which the run is paused.
    pub const fn paused(now: Instant) -> Self {
        Self { until: now, us_per_ms: 0.0, is_skipping: false }
    }

    /// Returns the stretch with its speed set to `ratio` times real-time speed. A paused stretch stays paused.
    #[must_use]
    pub fn at_ratio(self, ratio: f64) -> Self {
        if self.us_per_ms <= 0.0 {
            return self;
        }
        Self { us_per_ms: ratio * REAL_TIME_US_PER_MS, is_skipping: false, ..self }
    }

    /// Whether the speed is at least real time. Messages then arrive within a few frames, too fast to follow.
    pub fn is_too_fast_for_messages(self) -> bool {
        self.us_per_ms >= REAL_TIME_US_PER_MS
    }

    /// Returns the stretch with an end that is not after `limit`.
    #[must_use]
    pub fn ending_by(self, limit: Instant) -> Self {
        Self { until: self.until.min(limit), ..self }
    }
}

/// Converts real time into virtual time, and carries fractions over so that no time is lost to rounding.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct TimeConverter {
    /// The fraction of a microsecond that is left over from the previous call.
    carry_us: f64,
}

impl TimeConverter {
    /// Returns the virtual time that a run at `now` reaches within `remaining_ms` of real time, but no later than the
    /// end of the stretch. Reduces `remaining_ms` by the real time that was used.
    pub fn advance(&mut self, now: Instant, stretch: Stretch, remaining_ms: &mut f64) -> Instant {
        if stretch.us_per_ms <= 0.0 {
            *remaining_ms = 0.0;
            return now;
        }
        let stretch_left_us = stretch.until.since(now).as_us() as f64;
        let budget_us = *remaining_ms * stretch.us_per_ms + self.carry_us;
        if budget_us >= stretch_left_us {
            *remaining_ms = (*remaining_ms - stretch_left_us / stretch.us_per_ms).max(0.0);
            self.carry_us = 0.0;
            return stretch.until.max(now);
        }
        *remaining_ms = 0.0;
        self.carry_us = budget_us.fract();
        now + Duration::from_us(budget_us as u64)
    }
}

/// Returns the current speed of the automatic pace, and the time until which that speed applies.
pub fn pace(lab: &Lab, attention: Attention) -> Stretch {
    match attention {
        Attention::Measurements => {
            let until = lab.now() + Duration::from_ms(100);
            Stretch { until, us_per_ms: REAL_TIME_US_PER_MS, is_skipping: false }
        }
        Attention::Messages => pace_of_all_traffic(lab),
        Attention::Operation(request) => {
            let real_ms = |message: &InFlight| {
                let is_client = |endpoint| matches!(endpoint, Endpoint::Client(_));
                let involves_client = is_client(message.from) || is_client(message.to);
                if involves_client { FOLLOWED_CLIENT_FLIGHT_MS } else { FOLLOWED_NODE_FLIGHT_MS }
            };
            pace_of_request(lab, request, real_ms).unwrap_or_else(|| pace_of_all_traffic(lab))
        }
        Attention::Secondary(request) => pace_of_request(lab, request, |_| MIN_FLIGHT_MS)
            .unwrap_or_else(|| pace_of_all_traffic(lab)),
    }
}

/// Returns the pace that shows all messages but gossip, and skips the time between them at `idle_us_per_ms`.
pub(super) fn pace_of_script(lab: &Lab, idle_us_per_ms: f64) -> Stretch {
    // A workload has too many messages to follow.
    let mut messages = lab.in_flight().filter(|message| {
        !lab.workload().on
            && message.held.is_none()
            && !matches!(message.kind, MessageKind::Gossip | MessageKind::GossipAnswer)
    });
    let soonest = lab.now() + Duration::from_us(1);
    let until = next_event_time(lab).unwrap_or(Instant::from_us(u64::MAX)).max(soonest);
    messages.next().map_or(
        Stretch { until, us_per_ms: idle_us_per_ms.max(REAL_TIME_US_PER_MS), is_skipping: true },
        |message| pace(lab, Attention::Secondary(message.request)).ending_by(until),
    )
}

/// Returns the pace that shows the messages of an operation, or `None` if the operation is over. `real_ms` gives
/// the real time that a message's flight should take.
fn pace_of_request(
    lab: &Lab,
    request: RequestId,
    real_ms: impl Fn(&InFlight) -> f64,
) -> Option<Stretch> {
    let belongs_to_request =
        |message: &InFlight| message.request == request && message.held.is_none();
    if let Some(stretch) =
        pace_for_messages(lab, lab.in_flight().filter(belongs_to_request), real_ms)
    {
        return Some(stretch);
    }
    // No message is in flight, so the operation is waiting for a node's work or for its timeout. Choose the speed
    // at which the whole timeout takes `TIMEOUT_PLAYBACK_MS`.
    let (_, deadline) = lab.run.cluster.deadline(request)?;
    let timeout = lab.scenario().cluster.request_timeout;
    let us_per_ms = timeout.as_us().max(1) as f64 / TIMEOUT_PLAYBACK_MS;
    let until = next_event_time(lab).map_or(deadline, |next| next.min(deadline));
    let until = until.max(lab.now() + Duration::from_us(1));
    Some(Stretch { until, us_per_ms, is_skipping: false })
}

/// Returns the pace that shows whichever messages are in flight. Messages of clients' operations take priority over
/// background messages.
fn pace_of_all_traffic(lab: &Lab) -> Stretch {
    let is_moving = |message: &InFlight| message.held.is_none();
    let is_client_operation = |message: &InFlight| !ClientId::of(message.request).is_background();
    let operation_messages =
        lab.in_flight().filter(|message| is_moving(message) && is_client_operation(message));
    pace_for_messages(lab, operation_messages, |_| MIN_FLIGHT_MS)
        .or_else(|| pace_for_messages(lab, lab.in_flight().filter(is_moving), |_| MIN_FLIGHT_MS))
        .unwrap_or_else(|| pace_of_gap(lab))
}

/// Returns the pace that shows these messages until the first of them arrives, or `None` if there are no messages.
///
/// Each message has an ideal speed, at which its flight takes `real_ms(message)`. The result is the median of these
/// speeds, lowered if necessary so that every flight takes at least `MIN_FLIGHT_MS`.
fn pace_for_messages(
    lab: &Lab,
    messages: impl Iterator<Item = InFlight>,
    real_ms: impl Fn(&InFlight) -> f64,
) -> Option<Stretch> {
    let now = lab.now();
    let mut speeds = Vec::new();
    let mut max_speed = f64::INFINITY;
    let mut until = None;
    for message in messages {
        let flight_us = message.arrives.since(message.sent).as_us().max(1) as f64;
        let is_slowed = matches!(message.from, Endpoint::Node(from) if lab.cluster().send_delay(from) > Duration::ZERO)
            && matches!(message.to, Endpoint::Node(_));
        let stretch = if is_slowed { SLOWED_FLIGHT_FACTOR } else { 1.0 };
        speeds.push(flight_us / (stretch * real_ms(&message)));
        max_speed = max_speed.min(flight_us / MIN_FLIGHT_MS);
        until = Some(until.map_or(message.arrives, |until: Instant| until.min(message.arrives)));
    }
    sort_by(&mut speeds, f64::total_cmp);
    let median_speed = *speeds.get(speeds.len() / 2)?;
    let until = until?.max(now + Duration::from_us(1));
    Some(Stretch { until, us_per_ms: median_speed.min(max_speed), is_skipping: false })
}

/// Returns the pace that skips a period without messages.
fn pace_of_gap(lab: &Lab) -> Stretch {
    let now = lab.now();
    let Some(next_event_time) =
        next_event_time(lab).filter(|next_event_time| *next_event_time > now)
    else {
        let until = now + Duration::from_ms(1);
        return Stretch { until, us_per_ms: REAL_TIME_US_PER_MS, is_skipping: true };
    };
    let gap_us = next_event_time.since(now).as_us() as f64;
    Stretch {
        until: next_event_time,
        us_per_ms: (gap_us / GAP_PLAYBACK_MS).max(REAL_TIME_US_PER_MS),
        is_skipping: true,
    }
}

/// Returns the time of the next event or command, or `None` if nothing is due.
fn next_event_time(lab: &Lab) -> Option<Instant> {
    lab.run.cluster.next_due().into_iter().chain(lab.run.next_command_time()).min()
}
