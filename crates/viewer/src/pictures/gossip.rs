//! The picture of Gossip: one node, and whether each of the others suspects it.

use ringside_lab::gossip::suspicion_level;
use ringside_lab::{Lab, MessageKind, NodeId};
use ringside_language::text;

use super::Point;
use super::ring::{ArrangementInput, Spot};
use super::scene::{InnerRing, Paint, Rect, Scene, Size, Text, TextStyle};
use crate::features::Snapshot;
use crate::features::gossip::{GossipFrame, Opinion};

/// The number of nodes from which only those that disagree with the majority are labelled.
const MANY_NODES: usize = 10;
/// The most gossip messages that are drawn.
const MAX_MESSAGES: usize = 24;
const BAR_WIDTH: f64 = 104.0;

pub(super) fn draw(frame: &GossipFrame, snapshot: &Snapshot, lab: &Lab, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let members: Vec<NodeId> = snapshot.grouped_nodes.iter().map(|(node, _)| *node).collect();
    let is_partitioned = !snapshot.sides.is_empty();
    let plan = ArrangementInput {
        grouped_nodes: &snapshot.grouped_nodes,
        holders: if members.len() > MANY_NODES { &[] } else { &members },
        is_partitioned,
        dragged_partition_line: snapshot.dragged_partition_line,
    };
    let reach =
        (size.width.min(size.height) / 2.0 - if size.is_narrow() { 26.0 } else { 2.0 }).min(270.0);
    let ring = InnerRing::new(plan, size.centre(), reach);
    ring.draw_track(&mut scene, is_partitioned);
    for (from, to) in frame.recent_gossip.iter().take(MAX_MESSAGES) {
        if let (Some(from), Some(to)) = (ring.node(*from), ring.node(*to)) {
            scene.line(Paint::Rule, from, to);
        }
    }
    let radius = |spot: &Spot| {
        if spot.is_large { (spot.radius * ring.scale).min(34.0) } else { spot.radius * ring.scale }
    };
    for spot in &ring.arrangement.spots {
        draw_node(&mut scene, frame, spot.node, ring.to_scene(spot.centre), radius(spot));
    }
    let majority = frame.most_common_opinion();
    for spot in &ring.arrangement.spots {
        let opinion = frame.opinion(spot.node);
        let (label, bar) = match opinion {
            _ if spot.node == frame.subject => (frame.true_state_label().to_owned(), None),
            Some(opinion) if members.len() < MANY_NODES || Some(opinion) != majority => {
                (opinion.quote(frame.subject), suspicion_level(lab, spot.node, frame.subject))
            }
            _ => continue,
        };
        scene.describe(&format!("{}: {label}.", spot.node));
        let is_bad = spot.node == frame.subject && !frame.is_subject_responsive();
        let label = Text::word(ring.to_scene(spot.centre), label).bad_if(is_bad);
        draw_label(&mut scene, label, bar, spot.centre, radius(spot));
    }
    if let Some(majority) = majority.filter(|_| members.len() >= MANY_NODES) {
        let label = text!("most: {belief}", belief = majority.quote(frame.subject));
        scene.describe(&format!("{label}."));
        scene.try_text(Text::word(size.centre(), label));
    }
    let gossip = lab
        .in_flight()
        .filter(|flight| matches!(flight.kind, MessageKind::Gossip | MessageKind::GossipAnswer));
    for flight in gossip.take(MAX_MESSAGES) {
        if let Some(at) = ring.between(flight.from, flight.to, flight.progress(lab.now())) {
            scene.rect(Paint::Ink, Rect::square(at, 10.0), 5.0);
        }
    }
    scene.is_animated = frame.peer_views.is_gossip_on;
    scene
}

/// Draws a node: in ink if it suspects the subject, and dashed if it does not answer.
fn draw_node(scene: &mut Scene, frame: &GossipFrame, node: NodeId, at: Point, radius: f64) {
    let suspects = frame.opinion(node) == Some(Opinion::Down);
    let answers = frame.peer_views.true_states[node.index()].is_responsive();
    let paint = match (answers, suspects) {
        (false, _) => Paint::Absent,
        (true, true) => Paint::Ink,
        (true, false) => Paint::Card,
    };
    scene.circle(paint, at, radius);
    if radius >= 10.0 {
        let letters = if radius > 20.0 { TextStyle::Big } else { TextStyle::StrongNote };
        scene.text(Text::new(letters, at, node.to_string()).inverse_if(paint == Paint::Ink));
    }
}

/// Draws a label beside its node, with a bar for the share of the suspicion that is reached. `outwards` points from the
/// centre of the ring to the node.
fn draw_label(
    scene: &mut Scene,
    label: Text,
    suspicion: Option<f64>,
    outwards: Point,
    radius: f64,
) {
    let width = label.area().width.max(if suspicion.is_some() { BAR_WIDTH } else { 0.0 });
    let height = if suspicion.is_some() { 38.0 } else { 18.0 };
    let across = (radius + 12.0 + width / 2.0) * if outwards.x < -1.0 { -1.0 } else { 1.0 };
    let down = (radius + 6.0 + height / 2.0) * if outwards.y < -100.0 { -1.0 } else { 1.0 };
    // Above or below a node at the edge, the label moves inwards.
    let x = label.at.x.min(scene.size.width - width / 2.0 - 1.0).max(width / 2.0 + 1.0);
    let stacked = Point::new(x, label.at.y);
    let positions = [
        label.at.moved(across, 0.0),
        stacked.moved(0.0, down),
        stacked.moved(0.0, -down),
        label.at.moved(-across, 0.0),
    ];
    let mut areas = positions.into_iter().map(|position| Rect::new(position, width, height));
    let Some(area) = areas.find(|area| scene.is_free(*area)) else { return };
    scene.text(Text { at: area.centre.moved(0.0, 9.0 - height / 2.0), ..label });
    scene.reserve(area);
    if let Some(share) = suspicion {
        let left = area.centre.moved(-BAR_WIDTH / 2.0, 13.0);
        scene.rect(Paint::Shade, Rect::from_left(left, BAR_WIDTH, 10.0), 5.0);
        scene.rect(Paint::Ink, Rect::from_left(left, (BAR_WIDTH * share).round(), 10.0), 5.0);
    }
}
