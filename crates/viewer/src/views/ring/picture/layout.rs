//! Where the nodes of a ring stand, and how large they are.

use ringside_lab::frame::NodeGroup;
use ringside_lab::story::opening;
use ringside_lab::views::ring::{Member, RingFrame, WalkStep};
use ringside_lab::{NodeId, Person, Scenario};

use super::faults::BADGE_RADIUS;
use super::geometry::{Span, spread};
use super::people::reach_between_people;
use super::space::Space;
use super::{Boundary, Circle, KeyDot, PlacedPerson};
use crate::drawing::Point;
use crate::drawing::scene::{Rect, TextStyle};
use crate::guide::ShownCaption;

/// With more nodes than this, the nodes that have no part in the picture shrink to ticks.
const MAX_NAMED_NODES: usize = 12;
/// The radius of the smallest disc that has a name.
const LEAST_RADIUS: f64 = 13.0;
/// The radius of the smallest disc that shows values.
pub(super) const LEAST_LARGE_RADIUS: f64 = 21.0;
/// Half the width that a tick takes on the ring.
const TICK_RADIUS: f64 = 0.8;
/// The room around a large disc for the areas of the quorums.
pub(super) const HALO: f64 = 7.0;
/// Half the width of the band.
pub(super) const BAND_REACH: f64 = 12.0;
/// The room outside the band for the walk and the keys.
const BAND_MARGIN: f64 = 27.0;
/// The radius of the selected key's dot.
pub(super) const KEY_RADIUS: f64 = 7.0;
/// The turn of the first node if the nodes are evenly spaced. The opening has its first token there too.
const FIRST_TURN: f64 = 0.06;

/// A node with its place.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct PlacedNode {
    /// The node.
    pub node: NodeId,
    /// The node's disc. It is tiny if the node is drawn as a tick.
    pub disc: Circle,
    /// The index of the node's side, which is zero without a partition.
    pub side: usize,
    /// The turn at which the node is drawn. Turns rise from node to node, so they may exceed 1.
    pub(super) turn: f64,
    /// The turn at which the node would stand if it had no neighbours.
    pub(super) ideal_turn: f64,
    /// The group on whose arc the node stands.
    pub(super) group: Option<NodeGroup>,
    /// Whether the disc has room for values.
    pub(super) is_large: bool,
}

/// The places of everything on a ring.
#[derive(Clone, Debug, PartialEq)]
pub struct RingLayout {
    /// The ring of tokens and keys.
    pub ring: Circle,
    /// The nodes, clockwise.
    pub nodes: Vec<PlacedNode>,
    /// The people, in the corners.
    pub people: Vec<PlacedPerson>,
    /// The dots of the keys that can be selected.
    pub key_dots: Vec<KeyDot>,
    /// The names of zones or data centres that open their faults.
    pub group_buttons: Vec<(NodeGroup, Rect)>,
    /// The steps of the walk that are drawn on the band, each at its drawn turn and with its label.
    pub(super) walk_tokens: Vec<(WalkStep, Rect)>,
    /// The circle on which the nodes stand. It is the ring itself unless there is a band.
    pub(super) node_circle: Circle,
    pub(super) has_band: bool,
    pub(super) has_wide_band: bool,
    pub(super) has_large_names: bool,
    pub(super) space: Space,
}

/// What a ring is laid out from.
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub(crate) struct LayoutInput<'view> {
    pub(crate) ring: &'view RingFrame,
    pub(crate) room: Rect,
    /// The room for the ring with its people and its labels.
    pub(crate) around: Rect,
    /// The turn that is drawn at the top.
    pub(crate) top: f64,
    /// The nodes that are drawn large, the most important first.
    pub(crate) large_nodes: &'view [NodeId],
    /// Further nodes that keep their names on a crowded ring.
    pub(crate) named_nodes: &'view [NodeId],
    /// The turn of the selected key, which no node may cover or pass.
    pub(crate) key_turn: Option<f64>,
    /// Whether the nodes are evenly spaced, because their tokens do not matter in the picture.
    pub(crate) ignores_tokens: bool,
    /// Whether virtual nodes get a band.
    pub(crate) shows_tokens: bool,
    /// Whether the ring is the wide band of "All keys", which has larger nodes and tints two sides.
    pub(crate) has_wide_band: bool,
    /// Whether the names must be read from the back of a room.
    pub(crate) has_large_names: bool,
    /// Two points on the line that the user has drawn, as [`RingLayout::cut_along`] returns them.
    pub(crate) dragged_line: Option<[Point; 2]>,
    /// The person who makes the next request, or `None` for a ring without people.
    pub(crate) person: Option<Person>,
    /// The caption, whose people are drawn even if they are idle.
    pub(crate) caption: Option<&'view ShownCaption>,
}

impl<'view> LayoutInput<'view> {
    /// Returns the input for a ring that has only nodes.
    pub(crate) fn new(
        scenario: &Scenario,
        ring: &'view RingFrame,
        room: Rect,
        large_nodes: &'view [NodeId],
    ) -> Self {
        Self {
            ring,
            room,
            around: room,
            top: top_turn(scenario),
            large_nodes,
            named_nodes: &[],
            key_turn: None,
            ignores_tokens: false,
            shows_tokens: false,
            has_wide_band: false,
            has_large_names: false,
            dragged_line: None,
            person: None,
            caption: None,
        }
    }
}

/// Returns the turn that every ring of a scenario has at its top.
pub(crate) fn top_turn(scenario: &Scenario) -> f64 {
    if opening::begins_with_opening(scenario) { opening::TOP_OF_RING } else { 0.0 }
}

impl PlacedNode {
    /// Whether the node has a disc with its name. Otherwise it is a tick.
    pub fn has_disc(&self) -> bool {
        self.disc.radius >= LEAST_RADIUS
    }

    /// Returns the disc with the room around it.
    pub(super) fn outline(&self) -> Circle {
        self.disc.grown(match (self.is_large, self.has_disc()) {
            (true, _) => HALO,
            (false, true) => 3.0,
            (false, false) => 0.2,
        })
    }
}

impl RingLayout {
    pub(crate) fn new(input: &LayoutInput<'_>) -> Self {
        let members = &input.ring.topology.members;
        let has_band = input.shows_tokens && members.iter().any(|member| member.turn.is_none());
        let mut reach = input.room.width.min(input.room.height) / 2.0 - 1.0;
        if input.person.is_some() {
            reach = reach.min(reach_between_people(input.around, input.room.centre));
        }
        let large_radius = large_radius(input, reach, has_band);
        let outer = Circle { centre: input.room.centre, radius: reach, top: input.top };
        let (ring, node_circle) = if has_band {
            let ring = outer.grown(-BAND_MARGIN);
            (ring, ring.grown(-BAND_REACH - large_radius - HALO))
        } else {
            let ring = outer.grown(-large_radius - HALO - 2.0);
            (ring, ring)
        };
        let mut layout = Self {
            ring,
            nodes: Vec::new(),
            people: Vec::new(),
            key_dots: Vec::new(),
            group_buttons: Vec::new(),
            walk_tokens: Vec::new(),
            node_circle,
            has_band,
            has_wide_band: input.has_wide_band,
            has_large_names: input.has_large_names,
            space: Space::new(input.around),
        };
        layout.place_nodes(input, large_radius);
        if has_band {
            layout.space.take_track(ring.grown(5.0), BAND_REACH + 6.0);
        }
        if !has_band || layout.nodes.iter().any(|node| !node.has_disc()) {
            layout.space.take_track(node_circle, 8.0);
        }
        for node in layout.nodes.iter().filter(|node| node.has_disc()) {
            layout.space.take_disc(node.outline());
        }
        layout.space.boundary = layout.find_boundary(input.dragged_line);
        layout.place_people(input);
        layout
    }

    /// Leaves only the band, for a picture that shows the nodes elsewhere.
    pub(super) fn remove_nodes(&mut self) {
        self.nodes.clear();
        self.space = Space::new(self.space.room());
    }

    /// Returns the place of a node, or `None` if the node is no member.
    pub fn node(&self, node: NodeId) -> Option<&PlacedNode> {
        self.nodes.iter().find(|placed| placed.node == node)
    }

    /// Whether an area is in the room, and covers no text, no person and no node, not even a tick. It may cover lines.
    pub(super) fn has_room_for(&self, area: Rect) -> bool {
        self.space.covers_nothing(area) && !self.nodes.iter().any(|node| node.disc.overlaps(area))
    }

    /// Returns the line between the sides. It is `None` without a partition, and if the sides are numbered instead.
    pub const fn boundary(&self) -> Option<Boundary> {
        self.space.boundary
    }

    /// Whether there is a partition whose sides neither a straight line nor their tints tell apart.
    pub fn has_numbered_sides(&self) -> bool {
        let tinted_count = if self.has_wide_band { 2 } else { 1 };
        self.boundary().is_none() && self.nodes.iter().any(|node| node.side >= tinted_count)
    }

    /// Returns the nodes on the smaller side of a line, and the line relative to the ring, so that it fits a ring of any
    /// size. Returns `None` if all nodes are on one side.
    pub fn cut_along(&self, [from, to]: [Point; 2]) -> Option<(Vec<NodeId>, [Point; 2])> {
        // The sign of the cross product tells which side of the line a point is on.
        let is_left = |node: &&PlacedNode| {
            let at = node.disc.centre;
            (to.x - from.x) * (at.y - from.y) < (to.y - from.y) * (at.x - from.x)
        };
        let is_left_smaller = 2 * self.nodes.iter().filter(is_left).count() < self.nodes.len();
        let smaller_side = self.nodes.iter().filter(|node| is_left(node) == is_left_smaller);
        let mut side: Vec<NodeId> = smaller_side.map(|node| node.node).collect();
        ringside_sorted::sort_few(&mut side);
        let Circle { centre, radius, .. } = self.node_circle;
        let relative =
            |at: Point| Point::new((at.x - centre.x) / radius, (at.y - centre.y) / radius);
        (!side.is_empty()).then(|| (side, [from, to].map(relative)))
    }

    /// Lists the turns at which one side of a partition ends and another begins.
    pub(super) fn borders(&self) -> Vec<f64> {
        self.borders_where(|node, next| node.side != next.side)
    }

    /// Lists the turns between the neighbours that `differ`.
    pub(super) fn borders_where(&self, differ: fn(&PlacedNode, &PlacedNode) -> bool) -> Vec<f64> {
        let pairs = self.nodes.iter().zip(self.nodes.iter().cycle().skip(1));
        let border = |(node, next): (&PlacedNode, &PlacedNode)| {
            let gap = (next.turn - node.turn).rem_euclid(1.0);
            node.turn
                + f64::midpoint(gap, self.node_circle.turns(node.disc.radius - next.disc.radius))
        };
        pairs.filter(|(node, next)| differ(node, next)).map(border).collect()
    }

    fn find_boundary(&self, dragged_line: Option<[Point; 2]>) -> Option<Boundary> {
        let borders: [f64; 2] = self.borders().try_into().ok()?;
        let Circle { centre, radius, .. } = self.node_circle;
        let dragged = dragged_line.and_then(|line| {
            let points = line.map(|point| centre.moved(point.x * radius, point.y * radius));
            Boundary::parallel_to(points, points[0], centre, &self.nodes, &[])
        });
        let points = borders.map(|turn| self.node_circle.at(turn));
        let (line, _) =
            dragged.or_else(|| Boundary::parallel_to(points, centre, centre, &self.nodes, &[]))?;
        Some(line)
    }

    /// Puts each node as near to its token as its neighbours and the key allow, or else spaces the nodes evenly.
    fn place_nodes(&mut self, input: &LayoutInput<'_>, large_radius: f64) {
        let members = &input.ring.topology.members;
        let turns = ideal_turns(members, input);
        let (Some(first), Some(last)) = (turns.first(), turns.last()) else { return };
        let key_turn = input.key_turn.filter(|_| !self.has_band);
        let start = key_turn.unwrap_or(f64::midpoint(*first, last - 1.0));
        for (member, turn) in members.iter().zip(&turns) {
            self.nodes.push(PlacedNode {
                node: member.node,
                disc: self.ring,
                side: member.side,
                turn: *turn,
                ideal_turn: if *turn < start { turn + 1.0 } else { *turn },
                group: member.group,
                is_large: false,
            });
        }
        self.nodes.rotate_left(turns.iter().filter(|turn| **turn < start).count());
        let key_room = if key_turn.is_some() { self.ring.turns(KEY_RADIUS) } else { 0.0 };
        let spans = self.size_nodes(input, large_radius, 1.0 - 2.0 * key_room);
        let turns = spread(&spans, start + key_room, start + 1.0 - key_room);
        for (node, turn) in self.nodes.iter_mut().zip(turns) {
            node.turn = turn;
            node.disc.centre = self.node_circle.at(turn);
        }
    }

    /// Makes the nodes as large as they can be within `max_turns`, and returns their spans. First the discs shrink, and then
    /// the least important nodes become ticks.
    fn size_nodes(
        &mut self,
        input: &LayoutInput<'_>,
        mut large_radius: f64,
        max_turns: f64,
    ) -> Vec<Span> {
        let mut named = [input.large_nodes, input.named_nodes].concat();
        if self.nodes.len() <= MAX_NAMED_NODES {
            named.extend(self.nodes.iter().map(|node| node.node));
        }
        let name_radius = name_radius(input);
        // Names of two letters, such as AW, are never shortened.
        let least_radius = if self.nodes.len() > 26 { LEAST_RADIUS + 2.5 } else { LEAST_RADIUS };
        let small_share = if self.has_wide_band && !self.has_band { 0.75 } else { 0.55 };
        loop {
            let small_radius =
                (small_share * large_radius).max(name_radius).min(large_radius).max(least_radius);
            let mut spans = Vec::new();
            for node in &mut self.nodes {
                node.is_large =
                    large_radius >= LEAST_LARGE_RADIUS && input.large_nodes.contains(&node.node);
                node.disc.radius = match (node.is_large, named.contains(&node.node)) {
                    (true, _) => large_radius,
                    (false, true) => small_radius,
                    (false, false) => TICK_RADIUS,
                };
                let mut length = self.node_circle.turns(2.0 * node.outline().radius);
                if node.has_disc() && !input.ring.topology.sides.is_empty() {
                    // The number of the side may have to fit inside the node.
                    let badges = self.node_circle.grown(-node.disc.radius - BADGE_RADIUS);
                    length = length.max(badges.turns(2.0 * BADGE_RADIUS));
                }
                spans.push(Span { middle: node.ideal_turn, length });
            }
            if spans.iter().map(|span| span.length).sum::<f64>() <= max_turns || named.is_empty() {
                return spans;
            }
            if large_radius > LEAST_RADIUS {
                large_radius -= 1.0;
            } else {
                named.pop();
            }
        }
    }
}

/// Returns the radius of a disc in which each node's name fits.
fn name_radius(input: &LayoutInput<'_>) -> f64 {
    let names = input.ring.topology.members.iter().map(|member| member.node.to_string());
    let radii = names.map(|name| TextStyle::StrongNote.width(&name) / 2.0 + 3.0);
    radii.fold(if input.has_large_names { 21.0 } else { LEAST_RADIUS }, f64::max)
}

/// Returns the radius of a large disc on a ring that has room for all its nodes.
fn large_radius(input: &LayoutInput<'_>, reach: f64, has_band: bool) -> f64 {
    let usual = (reach / if has_band { 8.2 } else { 6.8 }).min(35.0);
    let for_names = (name_radius(input) + 7.0).min(reach / 5.5);
    usual.max(for_names).max(LEAST_LARGE_RADIUS).floor()
}

/// Returns the turn of each member: that of its token, or else an even spacing with a gap between groups.
fn ideal_turns(members: &[Member], input: &LayoutInput<'_>) -> Vec<f64> {
    let gap = (members.len() as f64 / 14.0).max(0.5);
    let mut steps = Vec::new();
    let mut total = 0.0;
    for (member, next) in members.iter().zip(members.iter().cycle().skip(1)) {
        steps.push(total);
        total += if member.group == next.group { 1.0 } else { 1.0 + gap };
    }
    let first = members.first().and_then(|member| member.turn).unwrap_or(input.top + FIRST_TURN);
    let turn = |(member, step): (&Member, f64)| {
        member.turn.filter(|_| !input.ignores_tokens).unwrap_or(first + step / total)
    };
    members.iter().zip(steps).map(turn).collect()
}
