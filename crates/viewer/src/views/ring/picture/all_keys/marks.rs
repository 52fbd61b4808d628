//! The marks inside the band: a speck for stored keys, a tick for each stale replica, and a diamond for a conflict.

use ringside_lab::views::ring::all_keys::{BINS, Spot};

use super::AllKeysPicture;
use crate::drawing::scene::{Paint, Rect};
use crate::drawing::{Point, svg_point};
use crate::views::cases::CaseMessage;

/// The number of bins that share a speck.
const BINS_PER_SPECK: usize = 3;
/// The gap before each tick of a stack.
const TICK_GAP: f64 = 2.0;
/// The side of the square in which a click hits a mark.
const TARGET_SIZE: f64 = 18.0;

pub(super) fn diamond(at: Point) -> String {
    format!("M{}m0-5l5 5l-5 5l-5-5z", svg_point(at))
}

impl AllKeysPicture<'_> {
    /// Returns the turn at which a key is drawn. The keys of a range move together, so that no node hides them.
    fn drawn_turn(&self, turn: f64) -> f64 {
        let layout = &self.ring.layout;
        let Some(range) = self.keys.reach.range_at(turn).filter(|_| !layout.has_band) else {
            return turn;
        };
        let radius = layout.nodes.first().map_or(0.0, |node| node.disc.radius);
        let margin = self.band.circle.turns(0.9 * radius).min(range.share() / 4.0);
        let part = (turn - range.start).rem_euclid(1.0) / range.share();
        range.start + margin + (range.share() - 2.0 * margin) * part.min(1.0)
    }

    /// Returns the SVG path of a spot's ticks, which stand on top of each other.
    fn ticks(&self, spot: &Spot) -> String {
        let turn = self.drawn_turn(spot.turn());
        let length = self.band.lane_width / spot.stale.max(2) as f64;
        let gap = TICK_GAP.min(length / 3.0);
        let tick = |index| {
            self.band.inner().grown(-gap - length * index as f64).tick(turn, length - gap, 0.0)
        };
        (0..spot.stale).map(tick).collect()
    }

    pub(super) fn draw_keys(&mut self) {
        let Some(census) = &self.keys.census else { return };
        let inner = self.band.inner();
        let mut specks = String::new();
        for (index, bins) in census.bins.chunks(BINS_PER_SPECK).enumerate() {
            if bins.iter().any(Option::is_some) {
                let turn = ((index * BINS_PER_SPECK) as f64 + 1.5) / BINS as f64;
                specks.extend([
                    "M",
                    &svg_point(inner.grown(-6.0).at(self.drawn_turn(turn))),
                    "h.1",
                ]);
            }
        }
        self.ring.begin_layer("stored keys");
        self.ring.scene.path(Paint::KeyDots, specks);

        for repaired in &self.keys.repaired_ticks {
            self.ring.begin_layer(&format!("repaired after {} ms", repaired.at_ms as u64));
            let ticks = repaired.spots.iter().map(|spot| self.ticks(spot)).collect();
            self.ring.scene.path(Paint::RepairedTick, ticks);
        }

        let mut ticks = String::new();
        let mut diamonds = String::new();
        for spot in census.bins.iter().flatten() {
            let place = |depth: f64| inner.grown(-depth).at(self.drawn_turn(spot.turn()));
            let mut cases = Vec::new();
            if spot.stale > 0 {
                ticks += &self.ticks(spot);
                cases.push((
                    place(self.band.lane_width / 3.0),
                    CaseMessage::ShowKey(spot.key.clone()),
                ));
            }
            if let Some(key) = &spot.conflict {
                let at = place(self.band.lane_width + 6.0);
                diamonds += &diamond(at);
                cases.push((at, CaseMessage::ShowSiblings(key.clone())));
            }
            let targets = cases.into_iter().map(|(at, case)| (Rect::square(at, TARGET_SIZE), case));
            self.ring.scene.cases.extend(targets);
        }
        self.ring.begin_layer("stale replicas");
        self.ring.scene.path(Paint::StaleTick, ticks);
        self.ring.begin_layer("conflicts");
        self.ring.scene.path(Paint::Ink, diamonds);
    }
}
