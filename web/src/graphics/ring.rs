//! The places of nodes and messages in the picture of a key's copies.
//!
//! The unit is that of the picture's SVG, with the origin at the client in its middle.

use std::f64::consts::PI;

use ringside_lab::{Endpoint, NodeId};

use ringside_viewer::pictures::ranges::Point;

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

/// The place of a client.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Seat {
    pub(crate) centre: Point,
    pub(crate) radius: f64,
}

/// The ring in one piece or several, with its nodes.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Arrangement {
    pub(crate) spots: Vec<Spot>,
    /// The pieces of the ring, as an SVG path.
    pub(crate) track: String,
    /// The lines between the pieces, as an SVG path.
    pub(crate) gaps: String,
    /// The height of the gap between two pieces.
    gap_y: f64,
    /// The client in the middle, or one on each side of a cut.
    pub(crate) seats: Vec<Seat>,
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
                2 => {
                    placed.gap_y = Point::polar(to, RING).y.round();
                    placed.gaps = format!("M-280 {}H280", placed.gap_y);
                }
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
        placed.seats.push(Seat { centre: Point::default(), radius: CLIENT });
        placed
    }

    /// Gives each of two pieces a client: between its nodes if there is room, or else in a corner.
    pub(crate) fn with_two_clients(mut self) -> Self {
        const RADIUS: f64 = 48.0;
        let seat = |side: f64| {
            let y = side * (side * self.gap_y + RADIUS + 8.0).max(0.0);
            let is_free = self
                .spots
                .iter()
                .all(|it| it.centre.distance(Point { x: 0.0, y }) > it.radius + RADIUS + 10.0);
            let is_inside = y.abs() + RADIUS < RING + APART;
            let centre = if is_free && is_inside {
                Point { x: 0.0, y }
            } else {
                Point { x: 272.0, y: side * 208.0 }
            };
            Seat { centre, radius: RADIUS }
        };
        self.seats = vec![seat(-1.0), seat(1.0)];
        self
    }

    /// Returns the index of the seat from which a node is asked.
    pub(crate) fn seat_of(&self, node: NodeId) -> usize {
        let is_below = self.spot(node).is_some_and(|it| it.anchor.y > self.gap_y);
        usize::from(is_below && self.seats.len() > 1)
    }

    pub(crate) fn spot(&self, node: NodeId) -> Option<&Spot> {
        self.spots.iter().find(|spot| spot.node == node)
    }

    /// Returns the way of a message from edge to edge, or `None` if a node is not in the picture.
    pub(crate) fn way(&self, from: Endpoint, to: Endpoint) -> Option<Way> {
        let disc = |end, other| match (end, other) {
            (Endpoint::Node(node), _) => self.spot(node).map(|spot| (spot.centre, spot.radius)),
            (_, Endpoint::Node(node)) => {
                self.seats.get(self.seat_of(node)).map(|it| (it.centre, it.radius))
            }
            _ => None,
        };
        let (start, end) = (disc(from, to)?, disc(to, from)?);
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
    fn each_side_of_a_cut_has_a_client_that_covers_no_node() {
        for count in 2..=10 {
            for first in 1..count {
                let sides = [nodes(0..first), nodes(first..count)];
                let ring = Arrangement::new(&sides, &nodes(0..count)).with_two_clients();
                for spot in &ring.spots {
                    assert_eq!(ring.seat_of(spot.node), usize::from(spot.node.0 >= first));
                    let is_apart =
                        |it: &Seat| it.centre.distance(spot.centre) > it.radius + spot.radius;
                    assert!(ring.seats.iter().all(is_apart), "{first} of {count} nodes");
                }
                assert!(ring.seats[0].centre.y < ring.gap_y && ring.gap_y < ring.seats[1].centre.y);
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
