//! The motion of consistent hashing: the key flies to its hash, and the walk counts its replicas.
//!
//! It only adds moves to a finished picture of the ring, and is not a part of the first download.

use std::f64::consts::TAU;

use ringside_lab::NodeId;
use ringside_lab::views::ring::{WalkStep, WalkStepKind};
use ringside_language::text;

use super::track::{COUNT_RADIUS, draw_token};
use super::{Circle, PlacedNode, RingLayout, RingPicture};
use crate::drawing::Point;
use crate::drawing::scene::{Beat, GroupRole, Move, Paint, Rect, Scene, Shape, ShapeGroup, Text};
use crate::format::whole_percent;
use crate::model::ViewModel;
use crate::state::motion::{FADE_MS, FLIGHT, Motion};

/// The size of a node's disc at the moment at which the walk counts it, or gives it up.
const COUNTED_SCALE: f64 = 1.25;
/// The free room in which the key's label begins, with its dot on any side.
const START_WIDTH: f64 = 130.0;
const START_HEIGHT: f64 = 70.0;

/// A token that the walk passes, at the turn at which it is drawn.
struct Stop {
    step: WalkStep,
    /// Its label, if the ring has a band.
    label: Option<Rect>,
}

/// The way of the walk's head. It has a beat for each token: it goes there, and the token is counted.
struct Way {
    circle: Circle,
    key_turn: f64,
    /// The turn at which the head begins, and those at which it stops.
    turns: Vec<f64>,
    beat: Beat,
}

impl Way {
    fn ends(&self) -> [f64; 2] {
        [self.turns[0], self.turns[self.turns.len() - 1]]
    }

    /// Returns the times of the move to a stop, and of its counting.
    fn leg(&self, index: usize) -> [Beat; 2] {
        let whole = self.beat.part(index, self.turns.len() - 1);
        let counting_ms = FADE_MS.min(whole.length_ms / 2.0);
        let moving = Beat::new(whole.start_ms, whole.length_ms - counting_ms);
        [moving, Beat::new(moving.end_ms(), counting_ms)]
    }

    /// Returns the beat that begins when the head has reached a turn.
    fn at(&self, turn: f64) -> Beat {
        let index = self.turns[1..].iter().position(|stop| *stop >= turn);
        self.leg(index.unwrap_or(self.turns.len() - 2))[1]
    }

    fn length_to(&self, turn: f64) -> f64 {
        (turn - self.key_turn) * TAU * self.circle.radius
    }
}

/// Adds the walk to a picture of the ring, if it plays. It is always the first of the motions.
pub(super) fn add_moves(picture: &mut RingPicture<'_>, model: &ViewModel) {
    let snapshot = &model.snapshot;
    let (Some((motion @ (Motion::NewKey | Motion::Walk | Motion::WalkFrom(_)), _)), Some(key)) =
        (snapshot.motions.list().first(), &snapshot.frame.key)
    else {
        return;
    };
    let layout = picture.layout.clone();
    let scene = &mut *picture.scene;
    let ending = Beat::new(motion.duration_ms() - FADE_MS, FADE_MS);
    if *motion == Motion::NewKey {
        // With Ranges, the label of a key has its number.
        let hash = (!model.layout.shows_ranges()).then_some(key.position);
        fly_key(scene, &layout, hash, ending);
    }
    for group in scene.groups.iter_mut().filter(|group| group.role == Some(GroupRole::Quorum)) {
        group.moves.push((Move::Appear, ending));
    }
    // A question may hide the walk.
    if scene.group_mut(GroupRole::WalkArc).is_none() {
        return;
    }
    let stops = stops(&layout, &snapshot.ring.walk);
    let last_replica = stops.iter().rfind(|stop| stop.step.kind == WalkStepKind::Replica);
    let end = last_replica.map_or(key.position, |stop| stop.step.token.turn);
    let earlier = if let Motion::WalkFrom(replicas) = motion { &replicas[..] } else { &[] };
    let turn_of = |node: &NodeId| earlier_turn(&layout, model, &stops, *node, key.position);
    let start = earlier.iter().filter_map(turn_of).fold(key.position, f64::max);
    let passed =
        stops.iter().map(|stop| stop.step.token.turn).filter(|turn| *turn > start && *turn < end);
    let turns = [start].into_iter().chain(passed).chain([end]).collect();
    let way =
        Way { circle: layout.key_circle(), key_turn: key.position, turns, beat: motion.walk() };
    if start > end {
        walk_back(scene, &layout, &way, earlier, &snapshot.ring.walk);
    } else {
        walk_on(scene, &layout, &way, &stops, earlier);
    }
    count_stops(picture, &way, &stops, ending);
    for Stop { step, .. } in &stops {
        if step.kind != WalkStepKind::Skipped && !earlier.contains(&step.token.node) {
            grow_node(picture, step.token.node, way.at(step.token.turn));
        }
    }
}

/// Draws a node like any other, until the walk makes it a replica.
fn grow_node(picture: &mut RingPicture<'_>, node: NodeId, beat: Beat) {
    let Some(placed) = picture.layout.node(node).filter(|placed| placed.is_large) else { return };
    let other = picture.layout.nodes.iter().find(|other| other.has_disc() && !other.is_large);
    let radius = other.map_or(0.62 * placed.disc.radius, |other| other.disc.radius);
    let small = PlacedNode { disc: Circle { radius, ..placed.disc }, is_large: false, ..*placed };
    picture.scene.add_move_to(GroupRole::Node(node), Move::Appear, Beat::at(beat.start_ms));
    picture.scene.add_move_to(
        GroupRole::Node(node),
        Move::ScaleFrom(COUNTED_SCALE),
        Beat::new(beat.start_ms, FADE_MS),
    );
    picture
        .scene
        .begin_passing_group(small.disc.centre, vec![(Move::Vanish, Beat::at(beat.start_ms))]);
    let state = &picture.frame.nodes[node.index()];
    picture.draw_disc(
        &small,
        if state.up && !state.paused { Paint::Plain } else { Paint::Stopped },
        None,
    );
}

/// Lets the key's label fly from the inside of the ring to its place, and leaves its hash behind.
fn fly_key(scene: &mut Scene, layout: &RingLayout, hash: Option<f64>, ending: Beat) {
    let middle = Rect::new(layout.ring.centre, START_WIDTH, START_HEIGHT);
    let start =
        layout.space.nearest(middle, layout.ring.radius, &|_| true).unwrap_or(middle).centre;
    let Some(key) = scene.group_mut(GroupRole::Key) else { return };
    let label = key.shapes.iter().rev().find_map(|shape| match shape {
        Shape::Text(text) => Some(text.at),
        _ => None,
    });
    if let Some(label) = label {
        key.moves.push((Move::slide(start, label), FLIGHT));
    }
    if let Some(hash) = hash {
        let appearance = Beat::new(FLIGHT.start_ms + FADE_MS, FADE_MS);
        scene.begin_passing_group(
            Point::default(),
            vec![(Move::Appear, appearance), (Move::Vanish, ending)],
        );
        let text = Text::word(start, text!("hash: {place}", place = whole_percent(hash)));
        scene.rect(Paint::Paper, text.area().grown(3.0), 6.0);
        scene.text(text);
        // The ring need not begin at its top.
        scene.path(Paint::Strong, layout.ring.tick(0.0, 9.0, 9.0));
        let zero = Text::note(layout.ring.grown(24.0).at(0.0), whole_percent(0.0)).strong();
        if let Some(area) = layout.space.nearest(zero.area(), 50.0, &|_| true) {
            scene.text(Text { at: area.centre, ..zero });
        }
    }
}

fn stops(layout: &RingLayout, walk: &[WalkStep]) -> Vec<Stop> {
    if layout.has_band {
        let stop = |(step, label): &(WalkStep, Rect)| Stop { step: *step, label: Some(*label) };
        return layout.walk_tokens.iter().map(stop).collect();
    }
    let stop = |step: &WalkStep| {
        let mut step = *step;
        step.token.turn = layout.node(step.token.node)?.turn;
        Some(Stop { step, label: None })
    };
    walk.iter().filter_map(stop).collect()
}

/// Returns the turn at which the walk first meets a node, which need not be a replica any more.
fn earlier_turn(
    layout: &RingLayout,
    model: &ViewModel,
    stops: &[Stop],
    node: NodeId,
    key_turn: f64,
) -> Option<f64> {
    if !layout.has_band {
        return Some(layout.node(node)?.turn);
    }
    let drawn = stops.iter().map(|stop| stop.step.token).find(|token| token.node == node);
    let tokens = model.snapshot.ring.topology.tokens.iter().filter(|token| token.node == node);
    let turns = tokens.map(|token| key_turn + (token.turn - key_turn).rem_euclid(1.0));
    drawn.map(|token| token.turn).or(turns.reduce(f64::min))
}

/// Draws the arc, and makes each node a replica when the arc reaches it.
fn walk_on(scene: &mut Scene, layout: &RingLayout, way: &Way, stops: &[Stop], earlier: &[NodeId]) {
    let end = way.at(way.ends()[1]);
    for (index, leg) in way.turns.windows(2).enumerate() {
        let lengths = [leg[0], leg[1]].map(|turn| way.length_to(turn));
        scene.add_move_to(GroupRole::WalkArc, Move::Trace(lengths), way.leg(index)[0]);
    }
    scene.add_move_to(GroupRole::WalkOn, Move::Appear, end);
    for Stop { step, .. } in stops.iter().filter(|stop| stop.step.token.turn > way.ends()[1]) {
        if step.kind == WalkStepKind::Fallback {
            scene.add_move_to(GroupRole::Count(step.token.node), Move::Appear, end);
        }
    }
    if layout.has_band {
        scene.add_move_to(GroupRole::WalkHead, Move::Appear, end);
    } else if let Some(first) = stops.first().filter(|_| earlier.is_empty()) {
        scene.add_move_to(GroupRole::WalkHead, Move::Appear, way.at(first.step.token.turn));
    }
    for Stop { step, label } in stops {
        let node = step.token.node;
        if step.kind == WalkStepKind::Skipped || earlier.contains(&node) {
            continue;
        }
        let beat = way.at(step.token.turn);
        scene.add_move_to(GroupRole::Label(node), Move::Appear, beat);
        if let Some(label) = label {
            scene.begin_passing_group(Point::default(), vec![(Move::Vanish, beat)]);
            draw_token(scene, &WalkStep { kind: WalkStepKind::Skipped, ..*step }, *label);
        }
    }
    // What else points at the replicas waits for the end, unless most of it was there before.
    if earlier.is_empty() {
        // Even an arc without a length would be drawn as a dot.
        scene.add_move_to(
            GroupRole::WalkArc,
            Move::Appear,
            Beat::new(way.beat.start_ms - 50.0, 50.0),
        );
        let waits = |group: &&mut ShapeGroup| {
            matches!(group.role, Some(GroupRole::Label(_) | GroupRole::OfReplicas))
        };
        for group in scene.groups.iter_mut().filter(waits).filter(|group| group.moves.is_empty()) {
            group.moves.push((Move::Appear, end));
        }
    }
}

/// Takes back the end of the arc, and shrinks the nodes that are replicas no more.
fn walk_back(
    scene: &mut Scene,
    layout: &RingLayout,
    way: &Way,
    earlier: &[NodeId],
    walk: &[WalkStep],
) {
    let [start, end] = way.ends();
    let length = way.length_to(start) - way.length_to(end);
    let beats = vec![(Move::Trace([length, 0.0]), way.leg(0)[0]), (Move::Vanish, way.at(end))];
    scene.begin_passing_group(Point::default(), beats);
    let paint = if layout.has_band { Paint::Thick } else { Paint::Walk };
    scene.path(paint, way.circle.arc(end, start));
    // The arc lies under the nodes, like the rest of the walk.
    scene.lower_group(&|group| group.role == Some(GroupRole::WalkArc));
    let is_replica = |node| {
        walk.iter().any(|step| step.token.node == node && step.kind != WalkStepKind::Skipped)
    };
    for node in earlier.iter().filter(|node| !is_replica(**node)) {
        scene.add_move_to(GroupRole::Node(*node), Move::ScaleFrom(COUNTED_SCALE), way.at(end));
    }
}

/// Lets the numbers of the replicas appear as the walk reaches them, and crosses out the tokens that it skips.
fn count_stops(picture: &mut RingPicture<'_>, way: &Way, stops: &[Stop], ending: Beat) {
    let [start, end] = way.ends();
    for Stop { step, .. } in
        stops.iter().filter(|stop| (start..=end).contains(&stop.step.token.turn))
    {
        let appearance = way.at(step.token.turn);
        if step.kind != WalkStepKind::Skipped {
            // After a change of N, the walk begins at a replica that has its number.
            if step.token.turn > start || start <= way.key_turn {
                picture.scene.add_move_to(
                    GroupRole::Count(step.token.node),
                    Move::Appear,
                    appearance,
                );
            }
        } else if let Some(at) = picture.place_beside_step(step) {
            let scene = &mut *picture.scene;
            scene.begin_passing_group(
                Point::default(),
                vec![(Move::Appear, appearance), (Move::Vanish, ending)],
            );
            scene.circle(Paint::Warning, at, COUNT_RADIUS);
            scene.text(Text::note(at, "×").strong().bad_if(true));
        }
    }
}
