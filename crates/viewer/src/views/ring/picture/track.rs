//! The ring itself: its tokens, and the walk from the selected key to its replicas.

use ringside_lab::NodeId;
use ringside_lab::views::ring::{RingToken, WalkStep, WalkStepKind};
use ringside_language::text;

use super::faults::side_badges;
use super::geometry::{Span, spread};
use super::layout::{BAND_REACH, KEY_RADIUS};
use super::{Circle, PlacedNode, RingPicture};
use crate::drawing::scene::{GroupRole, Paint, Rect, Scene, Text, TextStyle};
use crate::drawing::{Point, svg_point};
use crate::format;

/// The distance of the walk and the keys from the middle of the band.
pub(super) const WALK_OFFSET: f64 = BAND_REACH + 7.0;
/// A longer walk is drawn without the tokens that it skips.
const MAX_STEPS_WITH_SKIPS: usize = 10;
/// The height of a token's label on the band.
const TOKEN_HEIGHT: f64 = 21.0;
/// The greatest width of the name in a token's label.
const MAX_TOKEN_WIDTH: f64 = 46.0;
/// The radius of the number of a replica, and of the cross on a skipped token.
pub(super) const COUNT_RADIUS: f64 = 10.0;

impl RingPicture<'_> {
    /// Draws the ring without its tokens.
    pub(crate) fn draw_track(&mut self) {
        self.begin_role("track", GroupRole::Track);
        self.draw_group_arcs();
        self.scene.path(Paint::Track, self.layout.ring.arc(0.0, 1.0));
    }

    pub(super) fn draw_track_and_walk(&mut self) {
        self.draw_track();
        let ring = self.layout.ring;
        if !self.layout.has_band {
            self.draw_walk();
            return self.draw_moved_tokens();
        }
        let tokens = &self.ring.topology.tokens;
        let is_busy = self.frame.workload.on
            || self.ring.answer.as_ref().is_some_and(|answer| answer.is_waiting);
        let has_letters = !is_busy
            && !tokens.is_empty()
            && ring.turns(TOKEN_HEIGHT + 2.0) * (tokens.len() + 2) as f64 <= 1.0
            && self.layout.nodes.iter().all(|node| node.node.to_string().chars().count() == 1);
        if has_letters {
            self.scene.path(Paint::Band, ring.arc(0.0, 1.0));
        } else {
            self.scene.path(
                Paint::Line,
                tokens.iter().map(|token| ring.tick(token.turn, 4.0, 4.0)).collect(),
            );
        }
        let drawn_steps = self.draw_walk();
        if has_letters {
            self.draw_other_tokens(&drawn_steps);
        }
    }

    /// Draws the walk. On a band, returns its steps with the turns at which they are drawn.
    pub(super) fn draw_walk(&mut self) -> Vec<WalkStep> {
        let Some(key) = self.frame.key.as_ref().filter(|_| !self.holders.is_empty()) else {
            self.begin_layer("walk");
            return Vec::new();
        };
        let replicas = self.ring.walk.iter().filter(|step| step.kind == WalkStepKind::Replica);
        let replicas: Vec<NodeId> = replicas.map(|step| step.token.node).collect();
        self.scene.describe(&text!(
            "The key {name} is {place} of the way around the ring. Its replicas are {nodes}.",
            name = format::short_key(&key.key),
            place = format::whole_percent(key.position),
            nodes = format::first_few(&replicas, 7)
        ));
        if self.layout.has_band {
            return self.draw_walk_on_band(key.position);
        }
        self.draw_walk_over_nodes(key.position, &replicas);
        self.begin_layer("walk");
        Vec::new()
    }

    fn draw_walk_over_nodes(&mut self, start: f64, replicas: &[NodeId]) {
        let ring = self.layout.ring;
        let place_of = |node: &NodeId| self.layout.node(*node).copied();
        let (Some(first), Some(last)) =
            (replicas.first().and_then(place_of), replicas.last().and_then(place_of))
        else {
            return;
        };
        let end = self.ring.walk.last().and_then(|step| place_of(&step.token.node));
        self.begin_role("walk on", GroupRole::WalkOn);
        if let Some(end) = end.filter(|end| end.turn > last.turn) {
            self.scene.path(Paint::WalkOn, ring.arc(last.turn, end.turn));
            let fallbacks =
                self.ring.walk.iter().filter(|step| step.kind == WalkStepKind::Fallback);
            for node in fallbacks.filter_map(|step| self.layout.node(step.token.node)) {
                let tip = node.turn - ring.turns(node.outline().radius);
                self.scene.path(Paint::Grey, head_on_circle(ring, tip, 9.0));
            }
        }
        self.begin_role("walk arc", GroupRole::WalkArc);
        self.scene.path(Paint::Walk, ring.arc(start, last.turn));
        // Only the first step has an arrow, because arrows from node to node would look like chain replication.
        self.draw_arrow(ring, start, first.turn - ring.turns(first.outline().radius), 10.0);
    }

    /// Draws an arrow along a circle, unless it would be too short for its head. The head has a layer of its own.
    pub(super) fn draw_arrow(&mut self, circle: Circle, start: f64, tip: f64, half_width: f64) {
        let base = tip - circle.turns(1.7 * half_width);
        if base > start + circle.turns(KEY_RADIUS) {
            // On the ring itself, a dark arrow would be taken for a message.
            let is_on_ring = circle == self.layout.ring && !self.holders.is_empty();
            if !is_on_ring {
                self.scene.path(Paint::Thick, circle.arc(start, base));
            }
            self.begin_role("walk head", GroupRole::WalkHead);
            let paint = if is_on_ring { Paint::Grey } else { Paint::Ink };
            self.scene.path(paint, head_on_circle(circle, tip, half_width));
        }
    }

    /// Numbers the replicas in the order in which the walk has found them, and the fallbacks after them.
    pub(super) fn number_replicas(&mut self) {
        let mut found: Vec<NodeId> = Vec::new();
        let mut badges: Vec<Circle> =
            side_badges(&self.layout).into_iter().map(|(badge, _)| badge).collect();
        let replicas = self.ring.walk.iter().filter(|step| step.kind == WalkStepKind::Replica);
        let others = self.ring.walk.iter().filter(|step| step.kind != WalkStepKind::Replica);
        let is_replica = |node| replicas.clone().any(|step| step.token.node == node);
        for step in replicas.clone().chain(others).filter(|_| !self.holders.is_empty()) {
            let node = step.token.node;
            if found.contains(&node) {
                continue;
            }
            found.push(node);
            let placed = self.layout.node(node).filter(|placed| placed.has_disc());
            let is_numbered = self.holders.iter().any(|holder| holder.node == node);
            let Some(badge) = placed
                .filter(|_| is_numbered)
                .and_then(|placed| self.badge_of(placed, found.len(), &badges))
            else {
                continue;
            };
            badges.push(badge);
            self.begin_role(&format!("count of {node}"), GroupRole::Count(node));
            self.scene.brighten_with(node.to_string());
            self.scene.circle(
                if is_replica(node) { Paint::Ink } else { Paint::Sign },
                badge.centre,
                badge.radius,
            );
            self.label(
                Text::note(badge.centre, found.len().to_string())
                    .strong()
                    .inverse_if(is_replica(node)),
            );
            self.layout.space.take_disc(badge);
        }
    }

    /// Finds the place of a number on the rim of a node's disc. It prefers the side that no message comes from.
    fn badge_of(&self, node: &PlacedNode, number: usize, taken: &[Circle]) -> Option<Circle> {
        let layout = &self.layout;
        let rim = node.disc.grown(if node.is_large { 2.0 } else { 7.0 });
        let name_width =
            TextStyle::Huge.width(&node.node.to_string()).min(2.0 * node.disc.radius - 4.0);
        // The name stands above the marks of the values, or else in the middle.
        let name = Rect::new(node.disc.centre, name_width, 2.1 * node.disc.radius);
        let turns = [0.13, -0.13, 0.07, -0.07, 0.0, 0.2, -0.2, 0.3, -0.3, 0.4, -0.4, 0.5];
        let mut badges =
            turns.into_iter().map(|turn| Circle::new(rim.at(node.turn + turn), COUNT_RADIUS));
        badges.find(|badge| {
            let digits = Text::note(badge.centre, number.to_string()).area();
            let others =
                layout.nodes.iter().filter(|other| other.node != node.node).map(|other| other.disc);
            layout.space.room().contains(badge.bounds())
                && !name.overlaps(digits)
                && !layout.space.covers_text(digits)
                && !others.chain(taken.iter().copied()).any(|disc| disc.overlaps(badge.bounds()))
        })
    }

    /// Finds and takes the room for a mark beside a token that the walk skips.
    pub(super) fn place_beside_step(&mut self, step: &WalkStep) -> Option<Point> {
        let ring = self.layout.ring;
        if self.layout.has_band {
            // The arrow keeps its way free.
            return Some(ring.grown(BAND_REACH + COUNT_RADIUS).at(step.token.turn));
        }
        let node = self.layout.node(step.token.node).filter(|node| node.has_disc())?;
        let at = ring.grown(-node.outline().radius - COUNT_RADIUS - 3.0).at(node.turn);
        let area =
            self.layout.space.nearest(Rect::square(at, 2.0 * COUNT_RADIUS), 30.0, &|_| true)?;
        self.layout.space.take(area);
        Some(area.centre)
    }

    /// Says why the fallbacks are these nodes, beside the walk that leads to the first of them.
    pub(super) fn label_walk_on(&mut self) {
        let walk = &self.ring.walk;
        let turn_of = |step: &WalkStep| {
            let mut drawn = self.layout.walk_tokens.iter().map(|(drawn, _)| drawn.token);
            let on_band = drawn.find(|token| token.node == step.token.node).map(|token| token.turn);
            on_band.or(self
                .layout
                .node(step.token.node)
                .map(|node| node.turn)
                .filter(|_| !self.layout.has_band))
        };
        let last_replica =
            walk.iter().rfind(|step| step.kind == WalkStepKind::Replica).and_then(turn_of);
        let fallback =
            walk.iter().find(|step| step.kind == WalkStepKind::Fallback).and_then(turn_of);
        let Some((from, to)) = last_replica.zip(fallback).filter(|(from, to)| from < to) else {
            return;
        };
        let at = self.layout.rim().grown(20.0).at(f64::midpoint(from, to));
        self.begin_role("walk on label", GroupRole::OfReplicas);
        let label = Text::note(at, text!("next on the ring"));
        if label.word_count() <= self.words_left() {
            self.label_near(label, 50.0);
        }
    }

    /// Marks the true position of each token whose disc had to make room.
    pub(super) fn draw_moved_tokens(&mut self) {
        let layout = &self.layout;
        let ring = layout.ring;
        let mut ticks = String::new();
        for node in layout.nodes.iter().filter(|node| node.has_disc()) {
            if (node.turn - node.ideal_turn).abs() > ring.turns(4.0) {
                // The tick must reach out from under any disc that stands on it.
                let spot = Rect::square(ring.at(node.ideal_turn), 1.0);
                let covering =
                    layout.nodes.iter().map(PlacedNode::outline).find(|disc| disc.overlaps(spot));
                ticks += &ring.tick(
                    node.ideal_turn,
                    covering.map_or(10.0, |disc| disc.radius + 6.0),
                    10.0,
                );
            }
        }
        self.scene.path(Paint::Line, ticks);
    }

    /// Draws the tokens of the walk, spread apart so that each can be read, and an arrow over them.
    fn draw_walk_on_band(&mut self, start: f64) -> Vec<WalkStep> {
        let ring = self.layout.ring;
        let mut steps = self.ring.walk.clone();
        if steps.len() > MAX_STEPS_WITH_SKIPS {
            steps.retain(|step| step.kind != WalkStepKind::Skipped);
        }
        let widths = steps.iter().map(|step| TextStyle::StrongNote.width(&token_name(step)) + 6.0);
        let width = widths.fold(TOKEN_HEIGHT, f64::max);
        let length = ring.turns(width + 3.0);
        steps.truncate((0.95 / length) as usize);
        let spans: Vec<Span> =
            steps.iter().map(|step| Span { middle: step.token.turn, length }).collect();
        for (step, turn) in steps.iter_mut().zip(spread(&spans, start, start + 0.95)) {
            step.token.turn = turn;
        }
        let outside = ring.grown(WALK_OFFSET);
        let last_replica = steps.iter().rfind(|step| step.kind == WalkStepKind::Replica);
        let ends = last_replica.zip(steps.last());
        if let Some((last_replica, last)) = ends {
            let tip = last_replica.token.turn + outside.turns(8.0);
            self.begin_role("walk arc", GroupRole::WalkArc);
            self.draw_arrow(outside, start, tip, 7.0);
            self.begin_role("walk on", GroupRole::WalkOn);
            if last.token.turn > tip {
                self.scene.path(Paint::Uncounted, outside.arc(tip, last.token.turn));
            }
        }
        self.begin_layer("walk");
        for step in &steps {
            // A wide label moves outwards until it is clear of the nodes.
            let mut areas = (0..8).map(|shift| {
                Rect::new(ring.grown(f64::from(2 * shift)).at(step.token.turn), width, TOKEN_HEIGHT)
            });
            if let Some(area) =
                areas.find(|area| self.layout.space.covers_nothing(area.grown(-3.0)))
            {
                let label_area = draw_token(self.scene, step, area);
                self.layout.space.take(label_area);
                self.layout.walk_tokens.push((*step, area));
            }
        }
        if let Some((_, last)) = ends {
            // Other keys stay off the arrow, where the tokens are not at their true positions.
            for step in 0..((last.token.turn - start) / outside.turns(12.0)) as u32 + 2 {
                self.layout.space.take_disc(Circle::new(
                    outside.at(start + outside.turns(12.0 * f64::from(step))),
                    5.0,
                ));
            }
        }
        steps
    }

    /// Writes the node of each token that the walk does not reach on the band.
    fn draw_other_tokens(&mut self, drawn_steps: &[WalkStep]) {
        let ring = self.layout.ring;
        let start = self.frame.key.as_ref().map_or(0.0, |key| key.position);
        let tokens = &self.ring.topology.tokens;
        let (before, after) = tokens.split_at(tokens.partition_point(|token| token.turn < start));
        let walked = if drawn_steps.is_empty() { 0 } else { self.ring.walk.len() };
        let others: Vec<&RingToken> = after.iter().chain(before).skip(walked).collect();
        let length = ring.turns(TOKEN_HEIGHT - 1.0);
        let span = |token: &&RingToken| Span {
            middle: start + (token.turn - start).rem_euclid(1.0),
            length,
        };
        let spans: Vec<Span> = others.iter().map(span).collect();
        let from = drawn_steps.last().map_or(start, |step| step.token.turn + length * 0.6);
        for (token, turn) in others.iter().zip(spread(&spans, from, start + 1.0)) {
            self.label_on_band(Text::note(ring.at(turn), token.node.to_string()));
        }
    }

    /// Adds a text on the band, unless it would cover something.
    pub(super) fn label_on_band(&mut self, text: Text) {
        if self.layout.space.covers_nothing(text.area()) {
            self.label(text);
        }
    }
}

/// Returns the SVG path of an arrow's head that points clockwise along a circle.
fn head_on_circle(circle: Circle, tip: f64, half_width: f64) -> String {
    let base = circle.tick(tip - circle.turns(1.7 * half_width), half_width, half_width);
    format!("{base}L{}z", svg_point(circle.at(tip)))
}

fn token_name(step: &WalkStep) -> String {
    TextStyle::StrongNote.fit(&step.token.node.to_string(), MAX_TOKEN_WIDTH)
}

/// Draws a token of the walk on the band, and returns the area of its name.
pub(super) fn draw_token(scene: &mut Scene, step: &WalkStep, area: Rect) -> Rect {
    let label = Text::note(area.centre, token_name(step));
    let (paint, label) = match step.kind {
        WalkStepKind::Replica => (Paint::Ink, label.strong().inverse_if(true)),
        WalkStepKind::Fallback => (Paint::Sign, label.strong()),
        WalkStepKind::Skipped => (Paint::Sheet, label),
    };
    let label_area = label.area();
    scene.rect(paint, area, TOKEN_HEIGHT / 2.0);
    scene.text(label);
    label_area
}
