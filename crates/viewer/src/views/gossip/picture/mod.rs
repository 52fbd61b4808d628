//! The picture of Gossip: who told whom of a join, or who suspects a node. A small chart counts these nodes over time.

mod count_chart;
mod failure;
mod join;
mod phi;

pub use phi::{phi_plot, phi_summary, phi_table};

use ringside_lab::{Lab, MessageKind, NodeId};

use crate::drawing::scene::{Dots, MovingLayer, Paint, Rect, Scene, Size};
use crate::model::Snapshot;
use crate::views::gossip::{GossipFrame, Opinion};
use crate::views::ring::picture::{LayoutInput, RingLayout, RingPicture};

/// The number of nodes from which only those that disagree with the majority are labelled.
const MANY_NODES: usize = 10;
/// The most gossip messages that are drawn.
const MAX_MESSAGES: usize = 24;
/// The width that stays free for labels on each side of the ring.
const LABEL_ROOM: f64 = 105.0;
/// The height of the chart below the ring.
const STACKED_CHART_HEIGHT: f64 = 128.0;

pub(crate) fn draw(frame: &GossipFrame, snapshot: &Snapshot, lab: &Lab, size: Size) -> Scene {
    let mut scene = Scene::new(size);
    let (around, chart_room) = rooms(size, frame.peer_views.is_gossip_on);
    let is_crowded = snapshot.members.len() >= MANY_NODES;
    let majority = frame.most_common_opinion().filter(|_| is_crowded);
    let has_label = |node: &NodeId| {
        let is_unusual =
            |opinion| Some(opinion) != majority && !(is_crowded && frame.news.is_some());
        *node == frame.subject || frame.opinion(*node).is_some_and(is_unusual)
    };
    let labelled: Vec<NodeId> = snapshot.members.iter().copied().filter(has_label).collect();
    let large_nodes =
        if is_crowded { std::slice::from_ref(&frame.subject) } else { &snapshot.members };
    let diameter = (around.height - 8.0).min(around.width - 2.0 * LABEL_ROOM);
    let room = Rect::square(around.centre, diameter);
    let layout = RingLayout::new(&LayoutInput {
        named_nodes: &labelled,
        dragged_line: snapshot.dragged_partition_line,
        around,
        ignores_tokens: true,
        ..LayoutInput::new(lab.scenario(), &snapshot.ring, room, large_nodes)
    });
    let nodes = layout.nodes.clone();
    let tellings = frame.news.as_ref().map_or_default(join::tellings);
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
    let arrows = picture.draw_arrows(&tellings);
    picture.draw_ticks(&|node| !node.up || node.paused);
    for node in nodes.iter().filter(|node| node.has_disc()) {
        picture.draw_node(node, paint_of(frame, node.node), None);
    }
    picture.draw_side_numbers();
    picture.take_arrows(&arrows);
    picture.label_arrows(&arrows);
    picture.begin_layer("labels");
    let labelled: Vec<_> = nodes.into_iter().filter(|node| has_label(&node.node)).collect();
    let chart = if let Some(news) = &frame.news {
        join::draw_labels(&mut picture, news, &labelled);
        join::chart(news)
    } else {
        failure::draw_labels(&mut picture, frame, lab, &labelled, majority);
        failure::chart(frame)
    };
    picture.finish();
    if let Some(room) = chart_room {
        chart.draw(&mut scene, room, lab.now());
    }
    scene
}

/// Returns the room of the ring with its labels, and that of the chart: beside the ring, or below it in a narrow scene.
fn rooms(size: Size, has_chart: bool) -> (Rect, Option<Rect>) {
    let Size { width, height } = size;
    if !has_chart {
        return (Rect::new(size.centre(), width, height), None);
    }
    if size.is_narrow() {
        let border = height - STACKED_CHART_HEIGHT;
        let chart = Rect::between([8.0, width - 8.0], [border, height]);
        return (Rect::between([0.0, width], [0.0, border]), Some(chart));
    }
    let border = width - (0.3 * width).min(330.0);
    let margin = (height - 290.0).max(0.0) / 2.0;
    let chart = Rect::between([border + 8.0, width - 4.0], [margin, height - margin]);
    (Rect::between([0.0, border], [0.0, height]), Some(chart))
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
    MovingLayer {
        shapes: failure::filled_bars(frame, lab, scene),
        dots: Some(Dots { paint: Paint::Dots, path: dots.collect(), area: ring.area_of_dots() }),
        ..MovingLayer::default()
    }
}

/// Returns the paint of a node: red if it does not answer, blue if it knows of the join, and amber if it suspects.
fn paint_of(frame: &GossipFrame, node: NodeId) -> Paint {
    if !frame.peer_views.true_states[node.index()].is_responsive() {
        Paint::Stopped
    } else if frame.news.as_ref().is_some_and(|news| !news.uninformed.contains(&node)) {
        Paint::Informed
    } else if frame.opinion(node) == Some(Opinion::Down) {
        Paint::StaleSign
    } else {
        Paint::Card
    }
}
