//! A takeover on the ring: the arcs of the new replicas grow, the keys in them light up, and streams carry their dots.

use std::f64::consts::TAU;

use ringside_lab::views::ring::ranges::{Gain, KeyPoint};
use ringside_lab::views::ring::streamed_keys;
use ringside_lab::{Endpoint, Lab, MessageKind};
use ringside_language::{count, text};

use super::{Circle, MessageLook, PlacedNode, RingLayout, RingPicture};
use crate::drawing::scene::{Beat, GroupRole, Move, MovingLayer, Paint, Rect, Shape, Text};
use crate::drawing::{Curve, Point};
use crate::model::ViewModel;
use crate::state::motion::{GROWTH, Motion};
use crate::views::ring::takeover::TakeoverFrame;

const FADE_MS: f64 = 250.0;
/// The radius of the dot of a key that gets a new replica.
const LIT_RADIUS: f64 = 6.5;
/// With more arcs than this, none names its node.
const MAX_NAMED_ARCS: usize = 5;
/// A message with more keys than this shows their count.
const MAX_CARRIED_DOTS: usize = 8;
/// The distance between two dots of one message, as a share of their way.
const DOT_SPACING: f64 = 0.07;

impl RingPicture<'_> {
    pub(super) fn draw_takeover(&mut self, takeover: &TakeoverFrame, model: &ViewModel) {
        let gains = &takeover.gains;
        let Some(longest) = gains.iter().map(|gain| gain.end - gain.start).reduce(f64::max) else {
            return;
        };
        let start_ms = model.snapshot.motions.start_of(&Motion::Takeover);
        let growth = start_ms.map(|start_ms| GROWTH.delayed(start_ms));
        // All arcs grow at one speed, backwards from their ends.
        let reaching = |turns: f64| {
            growth.map(|beat| Beat::new(beat.start_ms + beat.length_ms * turns / longest, FADE_MS))
        };
        if let Some(growth) = growth {
            let trace = Move::Trace([0.0, longest * TAU * self.layout.ring.radius]);
            for group in &mut self.scene.groups {
                group.moves.extend(
                    (group.role == Some(GroupRole::MovedRanges)).then_some((trace, growth)),
                );
            }
            let entrance = Beat::new(growth.start_ms - GROWTH.start_ms, GROWTH.start_ms);
            self.scene.add_move_to(
                GroupRole::Node(takeover.change.node),
                Move::ScaleFrom(1.8),
                entrance,
            );
        }
        // Ranges is about owners, and leaves out the further replicas.
        if model.layout.shows_ranges() {
            return;
        }
        let circle = self.layout.key_circle().grown(if self.layout.has_band { 7.0 } else { 18.0 });
        let gap = |gain: &Gain| circle.turns(9.0).min((gain.end - gain.start) / 4.0);
        self.begin_layer("takeover");
        self.scene.path(
            if self.layout.has_band { Paint::Strong } else { Paint::Thick },
            gains.iter().map(|gain| circle.arc(gain.end, gain.start + gap(gain))).collect(),
        );
        if let Some(growth) = growth {
            self.scene.add_move(Move::Trace([0.0, longest * TAU * circle.radius]), growth);
        }
        self.scene.lower_group(&|group| group.role == Some(GroupRole::Track));
        for point in &model.snapshot.key_sample {
            let reach = |gain: &Gain| {
                Some((gain.end - point.position).rem_euclid(1.0))
                    .filter(|turns| *turns < gain.end - gain.start)
            };
            let Some(turns) = gains.iter().find_map(reach) else { continue };
            let Some(at) = self.place_of_lit_key(point) else { continue };
            self.begin_group(&format!("takeover of {}", point.key), at);
            self.scene.circle(Paint::Paper, Point::default(), LIT_RADIUS + 2.0);
            self.scene.circle(
                if point.stands_out { Paint::BadInk } else { Paint::Ink },
                Point::default(),
                LIT_RADIUS,
            );
            if let Some(beat) = reaching(turns) {
                self.scene.add_move(Move::Appear, Beat::at(beat.start_ms));
                self.scene.add_move(Move::ScaleFrom(1.8), beat);
            }
        }
        self.begin_layer("takeover labels");
        self.label_takeover(takeover, circle);
        if let Some(beat) = reaching(longest) {
            self.scene.add_move(Move::Appear, beat);
        }
    }

    /// Returns the dot of a key that is not selected. If a node hides it, the dot stands beside that node.
    fn place_of_lit_key(&mut self, point: &KeyPoint) -> Option<Point> {
        if let Some(dot) = self.layout.key_dots.iter().find(|dot| dot.key == point.key) {
            return Some(dot.at);
        }
        let hidden = Rect::square(self.layout.key_circle().at(point.position), 2.0 * LIT_RADIUS);
        let is_selected = self.frame.key.as_ref().is_some_and(|key| key.key == point.key);
        let area = self.layout.space.nearest(hidden, 70.0, &|_| true).filter(|_| !is_selected)?;
        self.layout.space.take(area);
        Some(area.centre)
    }

    /// Names the node that takes over each arc, and counts the keys that a new node has fetched.
    fn label_takeover(&mut self, takeover: &TakeoverFrame, circle: Circle) {
        if takeover.gains.len() <= if takeover.change.joins { 1 } else { MAX_NAMED_ARCS } {
            for gain in takeover.gains.iter() {
                let at = circle.grown(20.0).at(f64::midpoint(gain.start, gain.end));
                let node = gain.node;
                let words = if takeover.change.joins {
                    text!("{node} replicates this arc")
                } else {
                    text!("to {node}")
                };
                self.label_near(Text::note(at, words).strong(), 200.0);
            }
        }
        if let Some(join) = takeover.join.filter(|join| join.keys_to_fetch > 0)
            && let Some(node) = self.layout.node(join.node)
        {
            let words = count!(
                join.keys_to_fetch,
                "{node} has {arrived} of # key",
                "{node} has {arrived} of # keys",
                node = join.node,
                arrived = join.arrived
            );
            let node_centre = node.disc.centre;
            self.label_near(Text::word(node_centre, words), 130.0);
            let staying = count!(
                join.keys - join.keys_to_fetch,
                "# key stays where it is",
                "# keys stay where they are"
            );
            let opposite = self.layout.ring.centre.towards(node_centre, -0.4);
            self.label_near(Text::note(opposite, staying).strong(), 130.0);
        }
    }
}

/// Draws each message of a stream as the dots of the keys that it really carries. The dots go from the sender to the
/// receiver in single file, and each key's place on the ring is marked meanwhile.
pub(crate) fn carry_keys(layer: &mut MovingLayer, layout: &RingLayout, lab: &Lab) {
    for message in
        layer.messages.iter_mut().filter(|message| message.flight.kind == MessageKind::StreamPart)
    {
        let turns = streamed_keys(lab, message.flight.id);
        let outline = |end| match end {
            Endpoint::Node(node) => layout.node(node).map(PlacedNode::outline),
            Endpoint::Client(_) => None,
        };
        let Some((sender, receiver)) = outline(message.flight.from).zip(outline(message.flight.to))
        else {
            continue;
        };
        if !(1..=MAX_CARRIED_DOTS).contains(&turns.len()) {
            continue;
        }
        let centre = layout.ring.centre;
        let [start, goal] = [sender, receiver]
            .map(|disc| disc.centre.stepped(centre, disc.radius + 2.0 * LIT_RADIUS));
        let way = Curve([start, start.towards(goal, 0.5).towards(centre, 0.6), goal]);
        layer.shapes.push(Shape::Path(Paint::Dotted, way.path()));
        message.look = MessageLook::Clear;
        let file_length = DOT_SPACING * (turns.len() - 1) as f64;
        let last_share = message.flight.progress(lab.now()) * (1.0 - file_length);
        for (place, turn) in (0..).zip(turns) {
            let home = layout.key_circle().at(turn);
            let at = way.at(last_share + DOT_SPACING * f64::from(place));
            if layout.space.covers_nothing(Rect::square(home, 1.0)) {
                layer.shapes.push(Shape::Box(Paint::Strong, Rect::square(home, 24.0), 12.0));
            }
            layer.shapes.push(Shape::Box(
                Paint::Ink,
                Rect::square(at, 2.0 * LIT_RADIUS),
                LIT_RADIUS,
            ));
            message.area = Rect::square(at, 24.0);
        }
        // As for any message, there is no word where it has no room.
        if !layout.space.covers_nothing(message.area) {
            message.word.clear();
        }
    }
}
