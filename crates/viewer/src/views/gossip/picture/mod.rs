//! The picture of Gossip: one node, and whether each of the others suspects it.

mod phi;

pub use phi::{phi_plot, phi_summary, phi_table};

use ringside_lab::views::gossip::suspicion_level;
use ringside_lab::{Lab, MessageKind, NodeId};
use ringside_language::text;

use crate::drawing::scene::{Dots, MovingLayer, Paint, Rect, Scene, Size, Text};
use crate::drawing::{Point, svg_point};
use crate::model::Snapshot;
use crate::views::gossip::{GossipFrame, Opinion};
use crate::views::ring::picture::{LayoutInput, PlacedNode, RingLayout, RingPicture};

/// The number of nodes from which only those that disagree with the majority are labelled.
const MANY_NODES: usize = 10;
/// The most gossip messages that are drawn.
const MAX_MESSAGES: usize = 24;
const BAR_WIDTH: f64 = 96.0;
const BAR_HEIGHT: f64 = 10.0;

pub(crate) fn draw(frame: &GossipFrame, snapshot: &Snapshot, lab: &Lab, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let is_crowded = snapshot.members.len() >= MANY_NODES;
    let majority = frame.most_common_opinion().filter(|_| is_crowded);
    let has_label = |node: &NodeId| {
        *node == frame.subject
            || frame.opinion(*node).is_some_and(|opinion| Some(opinion) != majority)
    };
    let labelled: Vec<NodeId> = snapshot.members.iter().copied().filter(has_label).collect();
    let large_nodes =
        if is_crowded { std::slice::from_ref(&frame.subject) } else { &snapshot.members };
    let layout = RingLayout::new(&LayoutInput {
        named_nodes: &labelled,
        dragged_line: snapshot.dragged_partition_line,
        ..LayoutInput::new(
            lab.scenario(),
            &snapshot.ring,
            Rect::new(size.centre(), size.width, size.height),
            large_nodes,
        )
    });
    let nodes = layout.nodes.clone();
    let mut picture = RingPicture {
        scene: &mut scene,
        layout,
        frame: &snapshot.frame,
        ring: &snapshot.ring,
        marks: &snapshot.value_marks,
        holders: &[],
    };
    picture.draw_track();
    picture.draw_faults();
    picture.begin_layer("gossip");
    for (from, to) in frame.recent_gossip.iter().take(MAX_MESSAGES) {
        if let (Some(from), Some(to)) = (picture.layout.node(*from), picture.layout.node(*to)) {
            picture.scene.line(Paint::Rule, from.disc.centre, to.disc.centre);
        }
    }
    picture.draw_ticks(&|node| !node.up || node.paused);
    for node in nodes.iter().filter(|node| node.has_disc()) {
        picture.draw_node(node, paint_of(frame, node.node), None);
    }
    picture.draw_side_numbers();
    picture.begin_layer("opinions");
    for node in nodes.iter().filter(|node| has_label(&node.node)) {
        draw_label(&mut picture, frame, lab, node);
    }
    if let Some(majority) = majority {
        let label = text!("most: {belief}", belief = majority.quote(frame.subject));
        picture.scene.describe(&format!("{label}."));
        picture.scene.try_text(Text::word(size.centre(), label));
    }
    picture.finish();
    scene
}

/// Returns the gossip messages, and the filled parts of the bars, at the present moment.
pub(crate) fn moving_layer(frame: &GossipFrame, lab: &Lab, scene: &Scene) -> MovingLayer {
    let Some(ring) = &scene.ring else { return MovingLayer::default() };
    let gossip = lab
        .in_flight()
        .filter(|flight| matches!(flight.kind, MessageKind::Gossip | MessageKind::GossipAnswer));
    let dots = gossip
        .take(MAX_MESSAGES)
        .filter_map(|flight| ring.dot(flight.from, flight.to, flight.progress(lab.now())));
    let mut dots = Dots { paint: Paint::InkDots, path: dots.collect(), area: ring.area_of_dots() };
    for &(node, left) in &scene.suspicion_bars {
        dots.area = dots.area.union(Rect::from_left(left, BAR_WIDTH, BAR_HEIGHT));
        let share = suspicion_level(lab, node, frame.subject).unwrap_or_default();
        let start = left.moved(BAR_HEIGHT / 2.0, 0.0);
        let end = start.moved(((BAR_WIDTH - BAR_HEIGHT) * share).round(), 0.0);
        if end.x > start.x {
            dots.path.extend(["M", &svg_point(start), "L", &svg_point(end)]);
        }
    }
    MovingLayer { dots: Some(dots), ..MovingLayer::default() }
}

/// Returns the paint of a node: ink if it suspects the subject, and dashed if it does not answer.
fn paint_of(frame: &GossipFrame, node: NodeId) -> Paint {
    if !frame.peer_views.true_states[node.index()].is_responsive() {
        Paint::Down
    } else if frame.opinion(node) == Some(Opinion::Down) {
        Paint::Ink
    } else {
        Paint::Card
    }
}

/// Draws what a node believes, with an empty bar for its suspicion. The subject gets its true state instead.
fn draw_label(picture: &mut RingPicture<'_>, frame: &GossipFrame, lab: &Lab, node: &PlacedNode) {
    let opinion = frame.opinion(node.node).filter(|_| node.node != frame.subject);
    let words = opinion.map_or_else(
        || frame.true_state_label().to_owned(),
        |opinion| opinion.quote(frame.subject),
    );
    picture.scene.describe(&format!("{}: {words}.", node.node));
    let label = Text::word(Point::default(), words)
        .bad_if(opinion.is_none() && !frame.is_subject_responsive());
    let has_bar = opinion.is_some() && suspicion_level(lab, node.node, frame.subject).is_some();
    let mut wanted = label.area();
    if has_bar {
        wanted = Rect::new(wanted.centre, wanted.width.max(BAR_WIDTH), 36.0);
    }
    let Some(area) = picture.take_area_beside(node, wanted.grown(1.0)) else { return };
    picture.scene.text(Text { at: area.centre.moved(0.0, 9.5 - area.height / 2.0), ..label });
    picture.scene.reserve(area);
    if has_bar {
        let left = area.centre.moved(-BAR_WIDTH / 2.0, 12.0);
        picture.scene.rect(
            Paint::Shade,
            Rect::from_left(left, BAR_WIDTH, BAR_HEIGHT),
            BAR_HEIGHT / 2.0,
        );
        picture.scene.suspicion_bars.push((node.node, left));
    }
}
