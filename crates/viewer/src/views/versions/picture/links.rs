//! The arrows of Versions: from each version to those that replace it, and to its last reader.

use super::Piece;
use super::layout::{Cards, READER_WIDTH};
use crate::drawing::scene::{Paint, Rect, Scene, Text, TextStyle};
use crate::drawing::{Curve, Point, svg_point};
use crate::views::ring::picture::PERSON_OUTLINE;

impl Cards<'_> {
    /// Draws an arrow to each version from its parents. An arrow is dashed if it skips versions that are not drawn.
    pub(super) fn draw_edges(&self, scene: &mut Scene) {
        for (newer, to) in &self.positions {
            self.begin_piece(scene, *newer, Piece::Edges, *to);
            for (older, from) in self.parents(*newer) {
                let is_direct = self.frame.lineage.edges.contains(&(older, *newer));
                let is_blocked = self.positions.iter().any(|(_, card)| {
                    from.x < card.x && card.x < to.x && (card.y - to.y).abs() < self.height() / 2.0
                });
                let (path, [behind, tip]) = self.edge_from(from.moved(-to.x, -to.y), is_blocked);
                scene.path(if is_direct { Paint::Line } else { Paint::Dashed }, path);
                scene.arrow_head(Paint::Grey, behind, tip);
            }
        }
    }

    /// Returns the path of an edge to the card at the origin, with a point behind its tip and the tip.
    fn edge_from(&self, from: Point, is_blocked: bool) -> (String, [Point; 2]) {
        let half_width = self.width() / 2.0;
        let is_stacked = self.room.is_narrow() || from.x.abs() < 1.0;
        if !is_stacked && from.x > 0.0 {
            // The older sibling of a false conflict stands to the right of its descendant.
            let start = from.moved(-half_width, 0.0);
            let (bend, tip) = if from.y.abs() > self.height() / 2.0 + 20.0 {
                (Point::new(0.0, from.y), Point::new(0.0, (self.height() / 2.0).copysign(from.y)))
            } else {
                (start, Point::new(half_width, 0.0))
            };
            return (Curve([start, bend, tip]).path(), [bend, tip]);
        }
        let start = from.moved(if is_stacked { -half_width } else { half_width }, 0.0);
        let tip = Point::new(-half_width, 0.0);
        // An edge that passes a column changes its height before that column, unless a card stands in its way there.
        let bend_x = if is_blocked && !is_stacked { tip.x - self.gap } else { start.x };
        let level = Point::new(if is_stacked { tip.x } else { bend_x + self.gap } - 9.0, 0.0);
        let control_x = if is_stacked { start.x - 50.0 } else { f64::midpoint(bend_x, level.x) };
        let path = format!(
            "M{}H{bend_x:.1}C{control_x:.1} {:.1} {control_x:.1} 0 {}H{:.1}",
            svg_point(start),
            start.y,
            svg_point(level),
            tip.x
        );
        (path, [tip.moved(-20.0, 0.0), tip])
    }

    /// Lists the cards that the last read has returned, each with the words for its reader.
    fn read_cards(&self) -> impl Iterator<Item = (Point, String)> {
        self.positions
            .iter()
            .filter_map(|(version, centre)| Some((*centre, self.frame.describe_reader(*version)?)))
    }

    /// Returns the place of the reader, if they have read only cards of the last column and have room to their right.
    pub(super) fn reader_place(&self) -> Option<Point> {
        let last_x = self.positions.last()?.1.x;
        let centres: Vec<Point> = self.read_cards().map(|(centre, _)| centre).collect();
        let room = self.size.width - last_x - self.width() / 2.0;
        let has_room =
            !self.room.is_narrow() && self.verdict_width() == 0.0 && room >= READER_WIDTH - 1.0;
        let y = centres.iter().map(|centre| centre.y).sum::<f64>() / centres.len() as f64;
        (has_room
            && !centres.is_empty()
            && centres.iter().all(|centre| (centre.x - last_x).abs() < 1.0))
        .then(|| Point::new(last_x + self.width() / 2.0 + 0.6 * READER_WIDTH, y - 10.0))
    }

    /// Draws the last reader, with an arrow from each version that they got.
    pub(super) fn draw_reader(&self, scene: &mut Scene) {
        let Some((at, (_, words))) = self.reader_place().zip(self.read_cards().next()) else {
            return;
        };
        scene.begin_group("reader".to_owned(), at, false);
        let origin = Point::default();
        scene.scaled_path(Paint::Ink, PERSON_OUTLINE.to_owned(), origin, 1.0);
        scene.reserve(Rect::square(origin, 32.0));
        let words = TextStyle::StrongNote.fit(&words, 0.8 * READER_WIDTH - 4.0);
        scene.text(Text::note(Point::new(0.0, 27.0), words).strong());
        for (centre, _) in self.read_cards() {
            let start = centre.moved(self.width() / 2.0 + 3.0 - at.x, -at.y);
            // An arrow from below ends at the user's name.
            let tip =
                if start.y > 50.0 { Point::new(-8.0, 40.0) } else { origin.stepped(start, 23.0) };
            scene.line(Paint::Uncounted, start, tip.stepped(start, 6.0));
            scene.arrow_head(Paint::Grey, start, tip);
        }
    }
}
