//! Flow by link and family: lines whose thickness grows with the messages per second.

use ringside_lab::ring::Party;
use ringside_lab::{ClientId, Endpoint};
use ringside_viewer::pictures::kinds::Family;
use ringside_viewer::pictures::ranges::{Curve, Point, Scene, Streams};

use super::shapes::Pen;

/// The greatest number of links that are drawn with arrows and at full width.
const MOST_ARROWS: usize = 60;

/// The greatest thickness of a link, in CSS pixels.
const THICKEST_PX: f64 = 9.0;

/// The least thickness of a strand, in CSS pixels.
const THINNEST_PX: f64 = 0.75;

/// The place of an arrow, as a part of its link's length.
const ARROW_AT: f64 = 0.62;

/// Draws the links, the busiest last, over all others.
pub(super) fn draw(streams: &Streams, pen: &Pen<'_>, scene: &Scene) {
    let scale = scale(streams.links.first().map_or(1.0, |link| link.total));
    // Very many lines are thinner and fainter, so that they do not merge into a surface.
    let many = streams.links.len() > MOST_ARROWS;
    let (thickest, alpha) = if many { (THICKEST_PX * 0.5, 0.5) } else { (THICKEST_PX, 0.85) };
    for link in streams.links.iter().rev() {
        let Some(curve) = scene.dial.curve(end(link.from), end(link.to)) else { continue };
        let width = |per_second: f64| thickest * (per_second / scale).sqrt();
        let whole = width(link.total);
        let mut aside = -whole / 2.0;
        for (family, per_second) in Family::ALL.into_iter().zip(link.by_family) {
            if per_second <= 0.0 {
                continue;
            }
            // The strands divide the link's thickness in proportion to their messages per second.
            let thick = whole * per_second / link.total;
            let offset = (aside + thick / 2.0) * pen.pixel;
            pen.strand(&beside(&curve, offset), family, thick.max(THINNEST_PX), alpha);
            aside += thick;
        }
        if !many {
            pen.arrow(&curve, ARROW_AT, whole + 4.0);
        }
    }
}

const fn end(party: Party) -> Endpoint {
    match party {
        Some(node) => Endpoint::Node(node),
        None => Endpoint::Client(ClientId::USER),
    }
}

/// Returns the number of messages per second that the greatest thickness stands for. It is a round number, so
/// that not all lines change with each reading.
fn scale(most: f64) -> f64 {
    let mut step = 1.0;
    loop {
        for round in [1.0, 2.0, 5.0] {
            if most <= step * round {
                return step * round;
            }
        }
        step *= 10.0;
    }
}

/// Returns a curve shifted by `offset` to the right of its direction.
fn beside(curve: &Curve, offset: f64) -> [Point; 3] {
    let points = curve.points();
    let [start, _, end] = points;
    let length = start.distance(end).max(f64::EPSILON);
    let (right, down) = ((start.y - end.y) / length * offset, (end.x - start.x) / length * offset);
    points.map(|point| Point { x: point.x + right, y: point.y + down })
}

#[cfg(test)]
mod tests {
    use ringside_lab::NodeId;
    use ringside_viewer::pictures::ranges::Dial;

    use super::*;

    #[test]
    fn the_greatest_thickness_stands_for_a_round_number() {
        let close = |one: f64, other: f64| (one - other).abs() < 1e-9;
        assert!(close(scale(0.2), 1.0) && close(scale(1.5), 2.0) && close(scale(34.0), 50.0));
        assert!(close(scale(50.0), 50.0) && close(scale(51.0), 100.0));
    }

    #[test]
    fn strands_lie_side_by_side() {
        let dial = Dial::new((0..4).map(NodeId).collect());
        let ends = [0, 2].map(|node| Endpoint::Node(NodeId(node)));
        let curve = dial.curve(ends[0], ends[1]).expect("both are on the dial");
        let [start, _, end] = beside(&curve, 0.1);
        let [first, _, last] = curve.points();
        assert!(
            (start.distance(first) - 0.1).abs() < 1e-9 && (end.distance(last) - 0.1).abs() < 1e-9
        );
        assert!(start.x < first.x, "a downward line's right is the screen's left");
    }
}
