//! The routes of messages. A message in flight and the arrow that it leaves have the same route.

use ringside_lab::{Endpoint, MessageKind, Person};

use super::rooms::penalty;
use super::{PlacedNode, PlacedPerson, RingLayout};
use crate::drawing::scene::Rect;
use crate::drawing::{Curve, Point};

/// The distances by which a route between two nodes may bend inwards, in radii of their circle.
const PULLS: [f64; 7] = [0.0, 0.2, 0.4, 0.6, 0.8, 1.05, 1.3];
/// The index of the least pull of a repair, which leads back along the route of an answer.
const REPAIR_PULL: usize = 3;
/// The distance by which a route bends to its right, so that a request and its reply do not overlap.
const LANE: f64 = 14.0;
/// The distances by which a person's route may bend.
const BENDS: [f64; 13] =
    [0.0, 35.0, -35.0, 70.0, -70.0, 110.0, -110.0, 155.0, -155.0, 205.0, -205.0, 260.0, -260.0];
/// The length below which a route is too short to be seen as an arrow.
const LEAST_LENGTH: f64 = 44.0;
/// The gap between a node's disc and the ends of its arrows.
const END_GAP: f64 = 3.0;
/// The number of pieces in which a route is checked.
const PIECES: u32 = 14;

impl PlacedNode {
    fn edge_towards(&self, target: Point) -> Point {
        self.disc.centre.stepped(target, self.disc.radius + END_GAP)
    }
}

impl RingLayout {
    /// Returns the route of a message, or `None` if it does not lead from one thing in the picture to another.
    pub fn route(&self, kind: MessageKind, from: Endpoint, to: Endpoint) -> Option<Curve> {
        let node_at = |endpoint| match endpoint {
            Endpoint::Node(node) => self.node(node),
            Endpoint::Client(_) => None,
        };
        let is_repair = kind == MessageKind::Repair;
        let (node, other) = match (node_at(from), node_at(to)) {
            (Some(sender), Some(receiver)) => {
                return Some(self.route_between(sender, receiver, is_repair));
            }
            (Some(node), None) => (node, to),
            (None, node) => (node?, from),
        };
        let own = match other {
            Endpoint::Node(node) => Some(Person::of_node(node)?),
            Endpoint::Client(client) => Person::of(client),
        };
        let people =
            self.people.iter().filter(|placed| placed.person == own || placed.side == node.side);
        let person = people.min_by_key(|placed| placed.person != own)?;
        let route = self.route_from_person(person, node, is_repair);
        Some(if other == to { route.reversed() } else { route })
    }

    /// Returns the straightest way between two nodes that stays inside their circle, and clear of the other nodes.
    pub(super) fn route_between(
        &self,
        sender: &PlacedNode,
        receiver: &PlacedNode,
        is_repair: bool,
    ) -> Curve {
        let way @ [start, end] = [sender.disc.centre, receiver.disc.centre];
        let circle = self.node_circle;
        let middle = start.towards(end, 0.5);
        let is_centre_right = middle.beside(way, 1.0).distance(circle.centre)
            <= middle.distance(circle.centre) + 0.01;
        let inwards = if is_centre_right { circle.radius } else { -circle.radius };
        let curves = PULLS[if is_repair { REPAIR_PULL } else { 0 }..].iter().map(|pull| {
            let control_point = middle.beside(way, LANE + pull * inwards);
            Curve([
                sender.edge_towards(control_point),
                control_point,
                receiver.edge_towards(control_point),
            ])
        });
        let inside = circle.grown(-6.0);
        let cost = |curve: Curve| {
            let strays =
                curve.points(PIECES).filter(|point| !inside.contains(Rect::square(*point, 0.0)));
            strays.count() as f64
                + self.cost_of_obstacles(curve, [sender, receiver], sender.side == receiver.side)
                + penalty(&[(curve.length() < LEAST_LENGTH, 3.0)])
        };
        cheapest(curves, &cost)
    }

    /// Returns the way from a person to a node. It bends around other people, who would otherwise seem to relay the
    /// person's request.
    fn route_from_person(
        &self,
        person: &PlacedPerson,
        node: &PlacedNode,
        is_repair: bool,
    ) -> Curve {
        let way @ [from, to] = [person.figure().centre, node.disc.centre];
        let control_points = BENDS[if is_repair { 5 } else { 0 }..]
            .iter()
            .map(|bend| from.towards(to, 0.55).beside(way, *bend));
        let cost = |curve: Curve| {
            let others = self.people.iter().filter(|other| other.area != person.area);
            let costs = curve.points(PIECES).map(|point| {
                let spot = Rect::square(point, 12.0);
                let is_on_ring = (point.distance(self.ring.centre) - self.ring.radius).abs() < 16.0;
                penalty(&[
                    (!self.space.room().contains(spot), 20.0),
                    (!self.space.room().contains(spot.grown(8.0)), 0.5),
                    (others.clone().any(|other| other.outline.overlaps(spot)), 6.0),
                    (is_on_ring && !node.outline().grown(16.0).overlaps(spot), 0.6),
                ])
            });
            costs.sum::<f64>()
                + self.cost_of_obstacles(curve, [node, node], person.side == node.side)
        };
        // The bend does not depend on the person's texts, which change when the answer arrives.
        let curves = control_points.map(|point| Curve([from, point, node.edge_towards(point)]));
        person.clear_part(cheapest(curves, &cost))
    }

    /// Returns the cost of passing the nodes other than `ends`, and of crossing a partition without need.
    fn cost_of_obstacles(&self, curve: Curve, ends: [&PlacedNode; 2], stays_on_side: bool) -> f64 {
        let others = self
            .nodes
            .iter()
            .filter(|node| node.has_disc() && ends.iter().all(|end| end.node != node.node));
        let costs = curve.points(PIECES).map(|point| {
            let is_across =
                |line: super::Boundary| line.depth(point) * line.depth(curve.0[0]) < 0.0;
            penalty(&[
                (
                    others.clone().any(|node| node.outline().overlaps(Rect::square(point, 16.0))),
                    4.0,
                ),
                (stays_on_side && self.boundary().is_some_and(is_across), 8.0),
            ])
        });
        costs.sum()
    }
}

/// Returns the curve with the least cost, of which each later one has a little more.
fn cheapest(curves: impl Iterator<Item = Curve>, cost: &dyn Fn(Curve) -> f64) -> Curve {
    let mut best: Option<(Curve, f64)> = None;
    for (curve, index) in curves.zip(0..) {
        let surcharge = 0.2 * f64::from(index);
        if best.is_some_and(|(_, least)| least <= surcharge) {
            break;
        }
        let cost = cost(curve) + surcharge;
        if best.is_none_or(|(_, least)| cost < least) {
            best = Some((curve, cost));
        }
    }
    best.expect("there is always a curve to try").0
}
