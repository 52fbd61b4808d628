//! The layout of the Ring view: the positions of nodes, clients and messages.
//!
//! The nodes form *groups*: the sides of a partition, or else the data centres. Adjacent nodes of one group share a
//! *piece* of the ring, and the pieces are drawn slightly apart. A node's angle depends only on its index in the list
//! of members, so a partition never reorders the nodes.
//!
//! A *holder* is a node that holds the selected key. A *seat* is the position of a client. Normally there is one seat,
//! and during a partition there is one for each of the two people, Ann and Ben.
//!
//! Lengths are in the units of the picture's SVG, with the origin in the middle. Angles are fractions of a full turn.

mod boundary;
mod messages;
mod seats;

use std::f64::consts::PI;

use crate::pictures::Point;
use ringside_lab::{Endpoint, NodeId};

use boundary::Boundary;
pub use messages::{HELD_RADIUS, NOTE_REACH, PlacedMessage};
pub use seats::Seat;

/// The width of the picture.
pub const WIDTH: f64 = 660.0;
/// The height of the picture.
pub const HEIGHT: f64 = 520.0;
/// The radius of the client's circle.
pub const CLIENT_RADIUS: f64 = 58.0;
/// The radius of a node that holds the key.
pub const HOLDER_RADIUS: f64 = 44.0;
/// The radius of the ring.
pub(super) const RING_RADIUS: f64 = 180.0;
/// The distance by which a partition moves a piece of the ring outwards.
const PIECE_SHIFT: f64 = 20.0;
/// The maximum number of nodes for which the holders of the key fit on the ring. With more nodes, the holders are drawn
/// inside the ring.
const MAX_UNCROWDED_NODES: usize = 10;
/// The maximum number of holders that are drawn inside the ring.
const MAX_HOLDERS_INSIDE: usize = 8;

/// The position and size of a node.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Spot {
    /// The node that is drawn here.
    pub node: NodeId,
    /// The node's point on the ring.
    pub anchor: Point,
    /// The centre of the node's circle. It equals the anchor, unless the node is drawn inside the ring.
    pub centre: Point,
    /// The radius of the node's circle.
    pub radius: f64,
    /// Whether the circle is large enough to show a value.
    pub is_large: bool,
    /// Whether the ring has too many nodes to leave room for labels.
    pub is_crowded: bool,
    /// The index of the node's group.
    pub group: usize,
}

/// The layout of the ring: its pieces, its nodes and its clients.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Arrangement {
    /// The position and size of each node.
    pub spots: Vec<Spot>,
    /// The pieces of the ring, as an SVG path.
    pub track: String,
    /// The lines between the pieces, as an SVG path.
    pub gaps: String,
    /// The straight line between the pieces, if there are exactly two.
    boundary: Option<Boundary>,
    /// The single seat in the middle, or the seats of Ann and Ben during a partition.
    pub seats: Vec<Seat>,
}

/// The input from which the ring is laid out.
#[derive(Clone, Copy)]
pub struct ArrangementInput<'view> {
    /// The nodes, clockwise from the top, each with the index of its group.
    pub grouped_nodes: &'view [(NodeId, usize)],
    /// The nodes that hold the key.
    pub holders: &'view [NodeId],
    /// Whether the groups are the sides of a partition, with Ann on the first and Ben on the second.
    pub is_partitioned: bool,
    /// Two points on the line that the user drew to partition the ring, or `None` if no line was drawn.
    pub dragged_partition_line: Option<[Point; 2]>,
}

impl Arrangement {
    /// Spaces the nodes evenly. Adjacent nodes of the same group share one piece of the ring.
    pub fn new(input: ArrangementInput<'_>) -> Self {
        let grouped_nodes = input.grouped_nodes;
        let node_count = grouped_nodes.len();
        let turns_per_node = 1.0 / node_count.max(1) as f64;
        let begins_piece = |index: &usize| {
            grouped_nodes[*index].1 != grouped_nodes[(index + node_count - 1) % node_count].1
        };
        let piece_starts: Vec<usize> = (0..node_count).filter(begins_piece).collect();
        let mut arrangement = Self::default();
        // For each node, the vector by which its piece is moved away from the other pieces.
        let mut shifts = vec![Point::default(); node_count];
        // Exactly two pieces are separated by one straight line. More pieces each move outwards, with a radial line in
        // each gap.
        if let [first_start, second_start] = piece_starts[..] {
            let boundary = Boundary::between(
                grouped_nodes,
                [first_start, second_start],
                input.dragged_partition_line,
            );
            arrangement.track = boundary.track();
            arrangement.gaps = boundary.path();
            for (index, shift) in shifts.iter_mut().enumerate() {
                *shift = boundary.shift(Point::polar(index as f64 * turns_per_node, RING_RADIUS));
            }
            arrangement.boundary = Some(boundary);
        } else if piece_starts.is_empty() {
            arrangement.track = arc([0.0, 0.5, 1.0].map(|angle| Point::polar(angle, RING_RADIUS)));
        } else {
            for (piece_index, start) in piece_starts.iter().enumerate() {
                let end = piece_starts
                    .get(piece_index + 1)
                    .copied()
                    .unwrap_or(piece_starts[0] + node_count);
                let start_angle = (*start as f64 - 0.5) * turns_per_node;
                let end_angle = (end as f64 - 0.5) * turns_per_node;
                let middle_angle = f64::midpoint(start_angle, end_angle);
                let shift = Point::polar(middle_angle, PIECE_SHIFT);
                arrangement.track += &arc([start_angle, middle_angle, end_angle]
                    .map(|angle| add_points(Point::polar(angle, RING_RADIUS), shift)));
                let [near, far] =
                    [140.0, 245.0].map(|radius| svg_point(Point::polar(end_angle, radius)));
                arrangement.gaps.extend([format!("M{near}L{far}")]);
                for index in *start..end {
                    shifts[index % node_count] = shift;
                }
            }
        }
        arrangement.place_nodes(input, &shifts);
        arrangement.seats =
            seats::place_seats(&arrangement.spots, arrangement.boundary, input.is_partitioned);
        arrangement
    }

    /// Fills `spots`. Holders are drawn large. If the ring is crowded, the holders are placed on a smaller circle
    /// inside the ring.
    fn place_nodes(
        &mut self,
        ArrangementInput { grouped_nodes, holders, .. }: ArrangementInput<'_>,
        shifts: &[Point],
    ) {
        let turns_per_node = 1.0 / grouped_nodes.len().max(1) as f64;
        let is_crowded = grouped_nodes.len() > MAX_UNCROWDED_NODES;
        let small_radius = (0.85 * PI * RING_RADIUS * turns_per_node).min(16.0);
        let mut inside_count = 0.0;
        for (index, &(node, group)) in grouped_nodes.iter().enumerate() {
            let anchor =
                add_points(Point::polar(index as f64 * turns_per_node, RING_RADIUS), shifts[index]);
            let is_large =
                holders.contains(&node) && (!is_crowded || holders.len() <= MAX_HOLDERS_INSIDE);
            let (centre, radius) = if !is_large {
                (anchor, small_radius)
            } else if is_crowded {
                inside_count += 1.0;
                (Point::polar((inside_count - 0.5) / holders.len() as f64, 116.0), 28.0)
            } else {
                (anchor, HOLDER_RADIUS)
            };
            self.spots.push(Spot { node, anchor, centre, radius, is_large, is_crowded, group });
        }
    }

    /// Whether one straight line shows which side each node is on.
    pub const fn has_straight_boundary(&self) -> bool {
        self.boundary.is_some()
    }

    /// Returns the index of the seat that is on this node's side of the partition, or 0 if there is only one seat.
    pub fn seat_of(&self, node: NodeId) -> usize {
        self.spot(node).map_or(0, |spot| spot.group.min(self.seats.len() - 1))
    }

    /// Returns the position and size of a node, or `None` if the node is not in the picture.
    pub fn spot(&self, node: NodeId) -> Option<&Spot> {
        self.spots.iter().find(|spot| spot.node == node)
    }

    /// Returns the path of a message between the edges of two circles, or `None` if a node is not in the picture.
    pub fn message_path(&self, from: Endpoint, to: Endpoint) -> Option<MessagePath> {
        // In a scenario that was typed as lines of text, a hidden node coordinates each person's requests. `shown`
        // replaces such a node with the person's client.
        let from = from.shown();
        let to = to.shown();
        // Returns the centre and radius of the circle at `endpoint`. A client's circle is the seat on the
        // same side of the partition as the node at `other`.
        let circle_of = |endpoint, other| match (endpoint, other) {
            (Endpoint::Node(node), _) => self.spot(node).map(|spot| (spot.centre, spot.radius)),
            (_, Endpoint::Node(node)) => {
                self.seats.get(self.seat_of(node)).map(|seat| (seat.centre, seat.radius))
            }
            _ => None,
        };
        let start_circle = circle_of(from, to)?;
        let end_circle = circle_of(to, from)?;
        let path_through = |control_point: Point| {
            let edge = |(centre, radius): (Point, f64)| {
                centre.towards(control_point, (radius / centre.distance(control_point)).min(1.0))
            };
            MessagePath([edge(start_circle), control_point, edge(end_circle)])
        };
        let middle = start_circle.0.towards(end_circle.0, 0.5);
        if !matches!((from, to), (Endpoint::Node(_), Endpoint::Node(_))) {
            return Some(path_through(middle));
        }
        // A path between two nodes curves around the seats. The two directions bend by different amounts, so that a
        // request and its reply do not overlap.
        let origin_to_middle = middle.distance(Point::default());
        // The direction of the bend is from the origin towards `middle`. For diametrically opposite nodes, `middle` is
        // the origin itself, so bend at a right angle to the line between the nodes.
        let outwards = if origin_to_middle < 1.0 {
            Point { x: -start_circle.0.y, y: start_circle.0.x }
        } else {
            middle
        };
        let extra_bend = if from < to { 0.0 } else { 44.0 };
        // The distance of the control point from the origin. The curve's midpoint lies halfway between `middle` and the
        // control point, so the first term puts that midpoint 26 units outside a central seat. The second term is a
        // lower limit, which keeps the curve between two nearby nodes from bending far inwards.
        let preferred_distance =
            (2.0 * (CLIENT_RADIUS + 26.0) - origin_to_middle).max(0.7 * origin_to_middle);
        let bent_path = |distance: f64| {
            path_through(
                Point::default().towards(outwards, distance / outwards.distance(Point::default())),
            )
        };
        let is_clear = |distance: &f64| {
            let path = bent_path(*distance);
            let misses_seat = |seat: &Seat, fraction| {
                path.at(fraction).distance(seat.centre) > seat.radius + 10.0
            };
            self.seats
                .iter()
                .all(|seat| [0.3, 0.5, 0.7].into_iter().all(|fraction| misses_seat(seat, fraction)))
        };
        let distance =
            [0.0, 60.0, 120.0].map(|extra| preferred_distance + extra).into_iter().find(is_clear);
        Some(bent_path(distance.unwrap_or(preferred_distance) + extra_bend))
    }

    /// Splits the nodes by the line through `from` and `to`, and returns the nodes on the side that has fewer. The list
    /// is empty if all nodes are on one side of the line.
    pub fn smaller_side(&self, from: Point, to: Point) -> Vec<NodeId> {
        // The sign of the cross product tells which side of the line a point is on.
        let is_left =
            |at: Point| (to.x - from.x) * (at.y - from.y) < (to.y - from.y) * (at.x - from.x);
        let left_count = self.spots.iter().filter(|spot| is_left(spot.anchor)).count();
        let side = self
            .spots
            .iter()
            .filter(|spot| is_left(spot.anchor) == (2 * left_count < self.spots.len()));
        side.map(|spot| spot.node).collect()
    }
}

/// The path of a message: a quadratic Bézier curve, given by its start, its control point and its end.
#[derive(Clone, Copy, Debug)]
pub struct MessagePath(pub(super) [Point; 3]);

impl MessagePath {
    /// Returns the point at a fraction of the path, from 0 to 1.
    pub fn at(self, fraction: f64) -> Point {
        let [start, control_point, end] = self.0;
        start
            .towards(control_point, fraction)
            .towards(control_point.towards(end, fraction), fraction)
    }

    /// Formats the curve as an SVG path.
    pub fn path(self) -> String {
        let [start, control_point, end] = self.0.map(svg_point);
        format!("M{start}Q{control_point} {end}")
    }
}

fn add_points(one: Point, other: Point) -> Point {
    Point { x: one.x + other.x, y: one.y + other.y }
}

/// Returns the SVG path that leads clockwise along the ring through three points.
fn arc(points: [Point; 3]) -> String {
    let [start, middle, end] = points.map(svg_point);
    format!(
        "M{start}A{RING_RADIUS} {RING_RADIUS} 0 0 1 {middle}A{RING_RADIUS} {RING_RADIUS} 0 0 1 {end}"
    )
}

/// Formats a point as an SVG coordinate pair.
pub fn svg_point(point: Point) -> String {
    format!("{:.1} {:.1}", point.x, point.y)
}

/// Formats a point and a radius as the CSS custom properties that position an element over the picture.
pub fn overlay_style(point: Point, radius: f64) -> String {
    format!("--x:{:.1};--y:{:.1};--r:{radius:.1}", point.x, point.y)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn nodes(range: std::ops::Range<u16>) -> Vec<NodeId> {
        range.map(NodeId).collect()
    }

    /// Arranges `count` nodes, of which those in `bens` are on the second side of a partition.
    fn arranged(
        count: u16,
        bens: &[NodeId],
        holder_count: u16,
        dragged_partition_line: Option<[Point; 2]>,
    ) -> Arrangement {
        let grouped_nodes: Vec<_> = nodes(0..count)
            .into_iter()
            .map(|node| (node, usize::from(bens.contains(&node))))
            .collect();
        let holders = nodes(0..holder_count);
        Arrangement::new(ArrangementInput {
            grouped_nodes: &grouped_nodes,
            holders: &holders,
            is_partitioned: !bens.is_empty(),
            dragged_partition_line,
        })
    }

    #[test]
    fn no_nodes_overlap_and_all_are_in_the_picture() {
        for count in 2..=100 {
            let every_other: Vec<NodeId> = nodes(0..count).into_iter().skip(1).step_by(2).collect();
            for bens in [Vec::new(), nodes(count / 2..count), every_other] {
                let spots = arranged(count, &bens, count.min(8), None).spots;
                for (index, spot) in spots.iter().enumerate() {
                    assert!(spot.centre.y.abs() + spot.radius < HEIGHT / 2.0);
                    let is_apart = |other: &Spot| {
                        other.centre.distance(spot.centre) > other.radius + spot.radius
                    };
                    assert!(spots[..index].iter().all(is_apart), "{count} nodes");
                }
            }
        }
    }

    #[test]
    fn messages_between_nodes_go_around_the_client() {
        for count in 2..=10 {
            let ring = arranged(count, &[], 2, None);
            for to in nodes(1..count) {
                let way = ring
                    .message_path(Endpoint::Node(NodeId(0)), Endpoint::Node(to))
                    .expect("both are there");
                assert!(
                    (0..=20).all(|step| way.at(f64::from(step) / 20.0).distance(Point::default())
                        > CLIENT_RADIUS)
                );
            }
        }
    }

    #[test]
    fn any_partition_keeps_the_nodes_in_position_and_gives_each_person_a_free_seat() {
        for count in 2..=8_u16 {
            let whole = arranged(count, &[], count, None);
            for bits in
                (1..(1_u32 << count) - 1).filter(|bits| 2 * bits.count_ones() <= u32::from(count))
            {
                let bens: Vec<NodeId> =
                    nodes(0..count).into_iter().filter(|node| bits & (1 << node.0) != 0).collect();
                let ring = arranged(count, &bens, count, None);
                for (spot, before) in ring.spots.iter().zip(&whole.spots) {
                    assert!(spot.centre.distance(before.centre) <= PIECE_SHIFT + 0.1);
                    assert_eq!(ring.seat_of(spot.node), usize::from(bens.contains(&spot.node)));
                    let is_apart =
                        |seat: &Seat| seat.centre.distance(spot.centre) > seat.radius + spot.radius;
                    assert!(ring.seats.iter().all(is_apart), "{bens:?} of {count} nodes");
                }
                let [ann, ben] = ring.seats[..] else { panic!("two people") };
                assert!(ann.centre.distance(ben.centre) > ann.radius + ben.radius);
                if let Some(boundary) = ring.boundary {
                    assert!(
                        boundary.depth(ann.centre) < -ann.radius
                            && boundary.depth(ben.centre) > ben.radius,
                        "{bens:?} of {count}"
                    );
                }
            }
        }
    }

    #[test]
    fn a_dragged_line_cuts_off_the_smaller_side_and_stays_where_it_was_drawn() {
        let ring = arranged(5, &[], 0, None);
        let level = |y| ring.smaller_side(Point { x: -300.0, y }, Point { x: 300.0, y });
        assert_eq!([level(70.0), level(-100.0), level(250.0)], [nodes(2..4), nodes(0..1), vec![]]);

        let line = [Point { x: -200.0, y: 130.0 }, Point { x: 250.0, y: -10.0 }];
        let bens = ring.smaller_side(line[0], line[1]);
        let boundary = arranged(5, &bens, 3, Some(line)).boundary.expect("two pieces");
        assert!(line.iter().all(|point| boundary.depth(*point).abs() < 0.01));
    }
}
