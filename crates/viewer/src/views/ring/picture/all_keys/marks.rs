//! The marks on the tracks: the stored keys, the stale replicas, the conflicts, and the replicas that were just fixed.

use ringside_lab::views::ring::all_keys::{FixKind, Spot};

use super::{AllKeysPicture, LANE_WIDTH};
use crate::drawing::scene::{Paint, Rect};
use crate::drawing::{Point, svg_point};
use crate::views::cases::CaseMessage;

/// The least length of a tick, so that one stale replica in a large bin can be seen.
const LEAST_TICK: f64 = 4.0;

/// Returns the area in which a click hits a mark.
pub(super) fn target(at: Point) -> Rect {
    Rect::square(at, 20.0)
}

pub(super) fn dot(at: Point) -> String {
    format!("M{}h0.1", svg_point(at))
}

pub(super) fn diamond(at: Point) -> String {
    format!("M{}m0-5l5 5l-5 5l-5-5z", svg_point(at))
}

/// Returns the mark of a replica that was just fixed. Each mechanism has its own shape.
pub(super) fn fix_mark(kind: FixKind, at: Point) -> String {
    let outline = match kind {
        FixKind::ReadRepair => "m-4 0a4 4 0 0 0 8 0a4 4 0 0 0-8 0",
        FixKind::Hint => "m-3.5-3.5h7v7h-7z",
        FixKind::AntiEntropy => "m0-5l5 8.5h-10z",
    };
    format!("M{}{outline}", svg_point(at))
}

impl AllKeysPicture<'_> {
    fn drawn_turn(&self, turn: f64) -> f64 {
        self.tracks.turn_of_key(&self.keys.reach, turn)
    }

    pub(super) fn draw_keys(&mut self) {
        let tracks = self.tracks;
        let census = &self.keys.census;
        let mut stored = String::new();
        let mut stale = String::new();
        let mut conflicts = String::new();
        // After a change of N, a large store's census may be that of the old tracks for a moment.
        let is_current = census.n == usize::from(self.ring.frame.quorum.n());
        for spot in census.spots.iter().filter(|_| is_current) {
            let turn = self.drawn_turn(spot.turn);
            let direction = Point::polar(turn - tracks.hub.top, 1.0);
            let at =
                |radius: f64| tracks.hub.centre.moved(direction.x * radius, direction.y * radius);
            for track in 0..tracks.count {
                let inner = tracks.edge(track).radius + 1.0;
                let length = tracks.width - 4.0;
                if spot.stale[track] > 0 {
                    let share = f64::from(spot.stale[track]) / f64::from(spot.replicas);
                    let ends = [inner, inner + (length * share).max(LEAST_TICK)];
                    let [from, to] = ends.map(at).map(svg_point);
                    stale.extend(["M", &from, "L", &to]);
                    let message = CaseMessage::ShowKey(spot.key.clone());
                    self.ring.scene.cases.push((target(at(inner + length / 2.0)), message));
                } else if spot.held[track] > 0 {
                    stored += &dot(at(inner + length / 2.0));
                }
            }
            if self.has_arrived_in_lane(spot) {
                stored += &dot(at(tracks.lane().radius + LANE_WIDTH / 2.0));
            }
            if spot.conflicts > 0 {
                let place = at(tracks.lane().radius + LANE_WIDTH / 2.0 - 1.0);
                conflicts += &diamond(place);
                self.ring
                    .scene
                    .cases
                    .push((target(place), CaseMessage::ShowSiblings(spot.key.clone())));
            }
        }
        for (name, paint, path) in [
            ("stored keys", Paint::KeyDots, stored),
            ("stale replicas", Paint::StaleTick, stale),
            ("conflicts", Paint::Ink, conflicts),
            ("hot keys", Paint::HotDots, self.hot_dots()),
            ("fixes", Paint::Sign, self.fix_marks()),
        ] {
            self.ring.begin_layer(name);
            self.ring.scene.path(paint, path);
        }
    }

    /// Whether a key has reached a node that fetches its range, and is no replica of it yet.
    fn has_arrived_in_lane(&self, spot: &Spot) -> bool {
        self.keys.fetches.iter().take(super::MAX_DRAWN_RANGES).any(|fetch| {
            let fetched = fetch.fetched_fraction * (fetch.end - fetch.start);
            (spot.turn - fetch.start).rem_euclid(1.0) <= fetched
                && self.track_of(fetch.to, spot.turn).is_none()
        })
    }

    fn hot_dots(&mut self) -> String {
        let mut path = String::new();
        for (key, turn) in self.keys.census.hot.iter().flat_map(|hot| &hot.keys) {
            for track in 0..self.tracks.count {
                let place = self.tracks.middle(track).grown(-1.0).at(self.drawn_turn(*turn));
                path += &dot(place);
                self.ring.scene.cases.push((target(place), CaseMessage::ShowKey(key.clone())));
            }
        }
        path
    }

    fn fix_marks(&self) -> String {
        let marks = self.keys.repairs.fixes.iter().filter_map(|fix| {
            let circle = self.tracks.middle(self.track_of(fix.node, fix.turn)?).grown(-1.0);
            Some(fix_mark(fix.kind, circle.at(self.drawn_turn(fix.turn))))
        });
        marks.collect()
    }
}
