//! The places of nodes and messages in the picture of a key's copies.
//!
//! The unit is that of the picture's SVG, with the origin at the client in its middle.

use std::f64::consts::PI;

use ringside_lab::{Endpoint, NodeId};

use super::ring::Point;

/// The size of the picture.
pub(crate) const WIDTH: f64 = 660.0;
pub(crate) const HEIGHT: f64 = 520.0;
/// The radius of the client.
pub(crate) const CLIENT: f64 = 58.0;
/// The radius of a copy on the ring.
pub(crate) const COPY: f64 = 44.0;
/// The radius of the ring.
const RING: f64 = 180.0;
/// The distance by which a piece of the ring stands apart.
const APART: f64 = 20.0;
/// The most nodes among which copies fit on the ring. Among more, up to `INSIDE_MAX` copies step inside.
const ON_RING_MAX: usize = 10;
const INSIDE_MAX: usize = 8;

/// The place of a node.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Spot {
    pub(crate) node: NodeId,
    /// Its place on the ring.
    pub(crate) anchor: Point,
    /// Its centre: the anchor, unless it has stepped inside.
    pub(crate) centre: Point,
    pub(crate) radius: f64,
    /// Whether it is large enough for a value.
    pub(crate) is_large: bool,
    /// Whether its neighbours leave no room for words.
    pub(crate) is_crowded: bool,
}

/// The ring in one piece or several, with its nodes.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Arrangement {
    pub(crate) spots: Vec<Spot>,
    /// The pieces of the ring, as an SVG path.
    pub(crate) track: String,
    /// The lines between the pieces, as an SVG path.
    pub(crate) gaps: String,
}

impl Arrangement {
    /// Places groups of nodes, each on a piece of the ring.
    pub(crate) fn new(groups: &[Vec<NodeId>], copies: &[NodeId]) -> Self {
        let nodes: usize = groups.iter().map(Vec::len).sum();
        let (step, is_split) = (1.0 / nodes.max(1) as f64, groups.len() > 1);
        let small = (0.85 * PI * RING * step).min(16.0);
        // The first of several pieces is centred at the top, so that two have a level gap.
        let mut from = -step / 2.0 * if is_split { groups[0].len() as f64 } else { 1.0 };
        let (mut placed, mut inside) = (Self::default(), 0.0);
        for group in groups {
            let to = from + step * group.len() as f64;
            let middle = f64::midpoint(from, to);
            let shift = Point::polar(middle, if is_split { APART } else { 0.0 });
            let at = |turn| {
                let on_ring = Point::polar(turn, RING);
                Point { x: on_ring.x + shift.x, y: on_ring.y + shift.y }
            };
            let [start, half, end] = [from, middle, to].map(|turn| pair(at(turn)));
            placed
                .track
                .extend([format!("M{start}A{RING} {RING} 0 0 1 {half}A{RING} {RING} 0 0 1 {end}")]);
            match groups.len() {
                1 => {}
                2 => placed.gaps = format!("M-280 {}H280", Point::polar(to, RING).y.round()),
                _ => {
                    let [near, far] = [100.0, 250.0].map(|radius| pair(Point::polar(to, radius)));
                    placed.gaps.extend([format!("M{near}L{far}")]);
                }
            }
            for (index, node) in group.iter().enumerate() {
                let anchor = at(from + step * (index as f64 + 0.5));
                let is_large =
                    copies.contains(node) && (nodes <= ON_RING_MAX || copies.len() <= INSIDE_MAX);
                let (centre, radius) = match is_large {
                    false => (anchor, small),
                    true if nodes <= ON_RING_MAX => (anchor, COPY),
                    true => {
                        inside += 1.0;
                        (Point::polar((inside - 0.5) / copies.len() as f64, 116.0), 28.0)
                    }
                };
                placed.spots.push(Spot {
                    node: *node,
                    anchor,
                    centre,
                    radius,
                    is_large,
                    is_crowded: nodes > ON_RING_MAX,
                });
            }
            from = to;
        }
        placed
    }

    pub(crate) fn spot(&self, node: NodeId) -> Option<&Spot> {
        self.spots.iter().find(|spot| spot.node == node)
    }

    /// Returns the way of a message from edge to edge, or `None` if a node is not in the picture.
    pub(crate) fn way(&self, from: Endpoint, to: Endpoint) -> Option<Way> {
        let disc = |end| match end {
            Endpoint::Client(_) => Some((Point::default(), CLIENT)),
            Endpoint::Node(node) => self.spot(node).map(|spot| (spot.centre, spot.radius)),
        };
        let (start, end) = (disc(from)?, disc(to)?);
        let mut bend = start.0.towards(end.0, 0.5);
        if matches!((from, to), (Endpoint::Node(_), Endpoint::Node(_))) {
            // It goes around the client, and beside what comes the other way.
            let off = bend.distance(Point::default());
            let outwards = if off < 1.0 { Point { x: -start.0.y, y: start.0.x } } else { bend };
            let wanted =
                (2.0 * (CLIENT + 26.0) - off).max(0.7 * off) + if from < to { 0.0 } else { 44.0 };
            bend = Point::default().towards(outwards, wanted / outwards.distance(Point::default()));
        }
        let edge = |(centre, radius): (Point, f64)| {
            centre.towards(bend, (radius / centre.distance(bend)).min(1.0))
        };
        Some(Way([edge(start), bend, edge(end)]))
    }

    /// Returns the nodes on the smaller side of the line through two places; none if all are on one side.
    pub(crate) fn beyond(&self, from: Point, to: Point) -> Vec<NodeId> {
        let is_left =
            |at: Point| (to.x - from.x) * (at.y - from.y) < (to.y - from.y) * (at.x - from.x);
        let left = self.spots.iter().filter(|spot| is_left(spot.anchor)).count();
        let side =
            self.spots.iter().filter(|spot| is_left(spot.anchor) == (2 * left < self.spots.len()));
        side.map(|spot| spot.node).collect()
    }
}

/// The way of a message: a quadratic curve.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Way([Point; 3]);

impl Way {
    pub(crate) fn at(self, part: f64) -> Point {
        let [start, bend, end] = self.0;
        start.towards(bend, part).towards(bend.towards(end, part), part)
    }

    /// Returns the way as an SVG path.
    pub(crate) fn path(self) -> String {
        let [start, bend, end] = self.0.map(pair);
        format!("M{start}Q{bend} {end}")
    }
}

/// Writes a place for SVG.
pub(crate) fn pair(place: Point) -> String {
    format!("{:.1} {:.1}", place.x, place.y)
}

/// Writes a place as the properties by which the stylesheet lays an element over the picture.
pub(crate) fn over(place: Point, radius: f64) -> String {
    format!("--x:{:.1};--y:{:.1};--r:{radius:.1}", place.x, place.y)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nodes(range: std::ops::Range<u16>) -> Vec<NodeId> {
        range.map(NodeId).collect()
    }

    #[test]
    fn no_nodes_overlap_and_all_are_in_the_picture() {
        for count in 2..=100 {
            for groups in
                [vec![nodes(0..count)], vec![nodes(0..count / 2), nodes(count / 2..count)]]
            {
                let spots = Arrangement::new(&groups, &nodes(0..count.min(8))).spots;
                for (index, spot) in spots.iter().enumerate() {
                    assert!(spot.centre.y.abs() + spot.radius < HEIGHT / 2.0);
                    let is_apart =
                        |it: &Spot| it.centre.distance(spot.centre) > it.radius + spot.radius;
                    assert!(spots[..index].iter().all(is_apart), "{count} nodes");
                }
            }
        }
    }

    #[test]
    fn messages_between_nodes_go_around_the_client() {
        for count in 2..=10 {
            let ring = Arrangement::new(&[nodes(0..count)], &nodes(0..2));
            for to in nodes(1..count) {
                let way = ring
                    .way(Endpoint::Node(NodeId(0)), Endpoint::Node(to))
                    .expect("both are there");
                assert!(
                    (0..=20)
                        .all(|step| way.at(f64::from(step) / 20.0).distance(Point::default())
                            > CLIENT)
                );
            }
        }
    }

    #[test]
    fn a_line_cuts_off_the_smaller_side() {
        let ring = Arrangement::new(&[nodes(0..5)], &[]);
        let level = |y| ring.beyond(Point { x: -300.0, y }, Point { x: 300.0, y });
        assert_eq!([level(70.0), level(-100.0), level(250.0)], [nodes(2..4), nodes(0..1), vec![]]);
    }
}
