//! The pace of the Gossip view while the news of a join spreads.

use ringside_sim::{Endpoint, MessageKind};
use ringside_store::Duration;

use super::{MIN_FLIGHT_MS, REAL_TIME_US_PER_MS, Stretch, next_event_time};
use crate::lab::Lab;
use crate::views::gossip::join_news;

/// The real time that the messages to all nodes may take, if each is sent after the other.
const ALL_FLIGHTS_MS: f64 = 8_000.0;
/// The speed between these messages, as a share of real time.
const WAITING_SPEED: f64 = 0.3;
/// The time without progress after which the news no longer slows the run, as in a partition.
const PATIENCE: Duration = Duration::from_ms(1_500);

/// Returns a stretch in which each message that brings the news can be followed, or `None` if no news spreads.
pub fn join_news_stretch(lab: &Lab) -> Option<Stretch> {
    let news = join_news(lab).filter(|news| {
        !news.uninformed.is_empty() && lab.now() < news.began_at + news.took + PATIENCE
    })?;
    let is_uninformed =
        |end| matches!(end, Endpoint::Node(node) if news.uninformed.contains(&node));
    let real_ms =
        MIN_FLIGHT_MS.min(ALL_FLIGHTS_MS / (news.informed.len() + news.uninformed.len()) as f64);
    let with_news = lab.in_flight().filter(|flight| {
        matches!(flight.kind, MessageKind::Gossip | MessageKind::GossipAnswer)
            && flight.held.is_none()
            && flight.sent >= news.began_at
            && is_uninformed(flight.to)
            && !is_uninformed(flight.from)
    });
    let speeds =
        with_news.map(|flight| flight.arrives.since(flight.sent).as_us().max(1) as f64 / real_ms);
    Some(Stretch {
        until: next_event_time(lab)?,
        us_per_ms: speeds.fold(WAITING_SPEED * REAL_TIME_US_PER_MS, f64::min),
        is_skipping: false,
    })
}
