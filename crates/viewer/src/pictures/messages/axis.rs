//! The time axis of a sequence diagram. It keeps the order of events, and shortens long waits.

use ringside_lab::messages::MessagesData;
use ringside_lab::{Duration, Instant};
use ringside_sorted::sort_by;

/// The least and the most room between two events, in typical flight times of a message.
const LEAST_ROOM: f64 = 0.35;
const MAX_ROOM: f64 = 1.6;
/// The length of a wait from which the picture names it, in typical flight times.
const LONG_WAIT: f64 = 6.0;

/// The places of the moments of a sequence.
pub(super) struct Axis {
    /// The moments of the events in order, each with its place.
    stops: Vec<(Instant, f64)>,
    /// The waits that take far less room than their length, each with its middle.
    pub(super) long_waits: Vec<(f64, Duration)>,
}

impl Axis {
    pub(super) fn new(sequence: &MessagesData, left: f64, right: f64) -> Self {
        let mut moments: Vec<Instant> = Vec::new();
        for operation in &sequence.operations {
            moments.push(operation.invoked);
            moments.extend(operation.outcome.as_ref().map(|outcome| outcome.at));
        }
        moments.extend(sequence.messages.iter().flat_map(|arrow| [arrow.sent, arrow.ended]));
        sort_by(&mut moments, Ord::cmp);
        moments.dedup();

        let flights = sequence.messages.iter().map(|arrow| arrow.ended.since(arrow.sent).as_ms());
        let mut flights: Vec<f64> = flights.filter(|flight_ms| *flight_ms > 0.0).collect();
        sort_by(&mut flights, f64::total_cmp);
        let typical_ms = flights.get(flights.len() / 2).copied().unwrap_or(1.0);

        let waits = || moments.windows(2).map(|pair| pair[1].since(pair[0]));
        let room = |wait: Duration| (wait.as_ms() / typical_ms).clamp(LEAST_ROOM, MAX_ROOM);
        let scale = (right - left) / waits().map(room).sum::<f64>().max(LEAST_ROOM);
        let mut axis = Self { stops: Vec::new(), long_waits: Vec::new() };
        let mut x = left;
        for (moment, wait) in moments.iter().zip(waits().chain([Duration::ZERO])) {
            axis.stops.push((*moment, x));
            if wait.as_ms() > LONG_WAIT * typical_ms {
                axis.long_waits.push((x + room(wait) * scale / 2.0, wait));
            }
            x += room(wait) * scale;
        }
        axis
    }

    /// Returns the place of a moment. Moments outside the sequence are at its ends.
    pub(super) fn x(&self, moment: Instant) -> f64 {
        let next = self.stops.partition_point(|(at, _)| *at <= moment);
        match (self.stops.get(next.wrapping_sub(1)), self.stops.get(next)) {
            (Some((from, left)), Some((to, right))) => {
                left + (right - left) * moment.since(*from).as_ms() / to.since(*from).as_ms()
            }
            (Some((_, x)), None) | (None, Some((_, x))) => *x,
            (None, None) => 0.0,
        }
    }

    /// Whether nothing happens after a moment.
    pub(super) fn is_over(&self, moment: Instant) -> bool {
        self.stops.last().is_none_or(|(last, _)| *last <= moment)
    }
}
