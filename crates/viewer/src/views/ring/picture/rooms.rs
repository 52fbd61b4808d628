//! The parts of the picture "One key": the ring, its two sides, and on a phone the rows below it.

use super::{Circle, PlacedPerson, RingLayout};
use crate::drawing::Point;
use crate::drawing::scene::{Rect, Size};

/// A narrower scene has its labels and votes in rows below the ring, and its people above it.
pub(super) const LEAST_WIDTH_WITH_SIDES: f64 = 620.0;
/// The share of a scene's width that stays free on each side of the ring.
const SIDE_SHARE: f64 = 0.235;
/// The height of three rows of labels and of the votes. A tall scene has up to two more rows.
const ROWS_HEIGHT: f64 = 104.0;
/// The height that the rule adds to the rows.
pub(super) const RULE_HEIGHT: f64 = 22.0;
/// The distance between the heights that a search tries.
const STEP: f64 = 8.0;

/// The parts of a scene. They do not depend on what happens, so the ring never moves.
pub(super) struct Rooms {
    pub(super) ring: Rect,
    /// The ring with the people and the labels around it.
    pub(super) around: Rect,
    pub(super) rows: Option<Rect>,
}

impl Rooms {
    pub(super) fn new(size: Size, has_rule: bool) -> Self {
        let Size { width, height } = size;
        if width >= LEAST_WIDTH_WITH_SIDES {
            let ring =
                Rect::square(size.centre(), (height - 8.0).min((1.0 - 2.0 * SIDE_SHARE) * width));
            return Self { ring, around: Rect::new(size.centre(), width, height), rows: None };
        }
        let rule_height = if has_rule { RULE_HEIGHT } else { 0.0 };
        // The people stand in the corners of a small ring, and wholly above a large one.
        let top = (0.3 * (height - 350.0)).clamp(4.0, 70.0);
        let rows_height = ROWS_HEIGHT + (0.22 * (height - 380.0)).clamp(0.0, 40.0);
        let bottom = (height - rows_height - rule_height).min(top + 0.86 * width);
        Self {
            ring: Rect::between([0.0, width], [top, bottom - 4.0]),
            around: Rect::between([0.0, width], [0.0, bottom]),
            rows: Some(Rect::between([2.0, width - 2.0], [bottom, height])),
        }
    }

    /// Returns the greatest width of a label.
    pub(super) fn label_width(&self) -> f64 {
        let side = (self.around.width - self.ring.width) / 2.0;
        self.rows.map_or((side - 12.0).min(260.0), |rows| rows.width - 60.0)
    }
}

impl RingLayout {
    /// Returns the circle that labels stay outside of, apart from the nodes on it.
    pub(super) fn rim(&self) -> Circle {
        self.ring.grown(if self.has_band { 28.0 } else { 24.0 })
    }

    /// Returns an area of this size at a height, as near to the ring's right (`side` 1) or left (-1) as the nodes allow.
    pub(super) fn beside_ring(&self, block: Size, side: f64, y: f64) -> Rect {
        let middle = self.ring.centre.x;
        let discs =
            self.nodes.iter().filter(|node| node.has_disc()).map(|node| node.outline().grown(9.0));
        let reaches = discs.chain([self.rim()]).filter_map(|circle| {
            let rise = ((circle.centre.y - y).abs() - block.height / 2.0).max(0.0);
            let half_chord = (circle.radius * circle.radius - rise * rise).sqrt();
            (rise < circle.radius).then_some(side * (circle.centre.x - middle) + half_chord)
        });
        let x = middle + side * (reaches.fold(0.0, f64::max) + block.width / 2.0 + 1.0);
        Rect::new(Point::new(x, y), block.width, block.height)
    }

    /// Finds the area beside the ring that covers nothing, and has the least `cost` plus distance from the height `y`.
    /// `area_at` takes a side and a height.
    pub(super) fn cheapest(
        &self,
        y: f64,
        area_at: &dyn Fn(f64, f64) -> Rect,
        cost: &dyn Fn(Rect) -> f64,
    ) -> Option<Rect> {
        let mut best = None;
        let mut least_cost = f64::MAX;
        for step in 0..(self.space.room().height / STEP) as u32 {
            let distance = STEP * f64::from(step);
            if distance / 2.0 >= least_cost {
                break;
            }
            for (side, direction) in [(1.0, -1.0), (-1.0, -1.0), (1.0, 1.0), (-1.0, 1.0)] {
                let area = area_at(side, y + direction * distance);
                if (step > 0 || direction > 0.0) && self.space.covers_nothing(area) {
                    let cost = distance / 2.0 + cost(area);
                    if cost < least_cost {
                        (best, least_cost) = (Some(area), cost);
                    }
                }
            }
        }
        best
    }

    /// Finds and takes a place at the edge of the picture, as near to `near` as the people and the `spared` areas allow.
    pub(super) fn take_block(&mut self, size: Size, near: Point, spared: &[Rect]) -> Option<Rect> {
        let room = self.space.room();
        let middle = self.ring.centre.x;
        let offset = (room.width / 2.0 - 3.0 - size.width / 2.0)
            .min(self.rim().radius + 60.0 + size.width / 2.0);
        let area_at = |side: f64, y: f64| {
            Rect::new(Point::new(middle + side * offset, y), size.width, size.height)
        };
        let side_of = |area: Rect| self.boundary().map(|boundary| boundary.side_of(area));
        let cost = |area: Rect| {
            let rooms = self.people.iter().map(PlacedPerson::room);
            let covered =
                rooms.chain(spared.iter().copied()).filter(|other| other.overlaps(area.grown(4.0)));
            let faults = [
                ((area.centre.x > middle) != (near.x > middle), 250.0),
                (self.rim().overlaps(area), 1_000.0),
                (!self.space.is_free(area), 500.0),
                (side_of(area) != side_of(Rect::square(near, 0.0)), 200.0),
            ];
            300.0 * covered.count() as f64 + penalty(&faults)
        };
        let area = self.cheapest(near.y, &area_at, &cost)?;
        self.space.take(area.grown(3.0));
        Some(area)
    }
}

/// Adds up the costs of the faults that apply.
pub(super) fn penalty(faults: &[(bool, f64)]) -> f64 {
    faults.iter().filter(|(applies, _)| *applies).map(|(_, cost)| cost).sum()
}
