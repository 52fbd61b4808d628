//! The lines of the lanes, which are broken while a node is down, and the partitions between them.

use ringside_lab::NodeId;
use ringside_lab::views::messages::FaultMark;

use super::Diagram;
use super::columns::Mark;
use crate::drawing::Point;
use crate::drawing::scene::{Paint, Rect, Scene};

/// A stretch of the picture during which a fault lasts.
pub(super) struct Span<'data> {
    pub(super) fault: &'data FaultMark,
    pub(super) left: f64,
    pub(super) right: f64,
}

/// Draws the lanes with their faults. Returns the partitions, which still need labels.
pub(super) fn draw<'data>(scene: &mut Scene, diagram: &Diagram<'data>) -> Vec<Span<'data>> {
    let lanes = diagram.lanes;
    let partitions = spans(diagram, None);
    for Span { fault, left, right } in &partitions {
        let middle = Point::new(*left, f64::midpoint(lanes.top(), lanes.bottom()));
        let height = lanes.bottom() - lanes.top() + 2.0 * diagram.columns.radius + 6.0;
        scene.rect(Paint::Shade, Rect::from_left(middle, right - left, height), 6.0);
        let FaultMark::Partition(sides) = fault else { continue };
        let side_of = |node: NodeId| sides.iter().position(|side| side.contains(&node));
        for (upper, lower) in lanes.all.iter().zip(&lanes.all[1..]) {
            if let (Some(one), Some(other)) = (upper.node(), lower.node())
                && side_of(one) != side_of(other)
            {
                let y = f64::midpoint(upper.y, lower.y);
                scene.line(Paint::Broken, Point::new(*left, y), Point::new(*right, y));
            }
        }
    }
    for lane in &lanes.all {
        let at = |x: f64| Point::new(x, lane.y);
        let start = scene.next_shape();
        let mut up_since = lanes.left;
        for outage in lane.node().map_or_default(|node| spans(diagram, Some(node))) {
            scene.line(Paint::Rule, at(up_since), at(outage.left));
            scene.line(Paint::Broken, at(outage.left), at(outage.right));
            up_since = outage.right;
        }
        scene.line(Paint::Rule, at(up_since), at(lanes.right));
        scene.name_since(start, lane.name.clone());
    }
    partitions
}

/// Lists the faults of a node so far, or those of the network for `None`.
pub(super) fn spans<'data>(diagram: &Diagram<'data>, node: Option<NodeId>) -> Vec<Span<'data>> {
    let left_out = diagram.columns.earlier_steps.iter().filter_map(|step| step.fault());
    let earlier = diagram.frame.sequence.earlier_faults.iter().chain(left_out);
    let at_left_edge = earlier.rev().find(|fault| fault.node() == node);
    let later = diagram.columns.all.iter().filter_map(|column| match column.mark {
        Mark::Fault(fault) if fault.node() == node && column.at <= diagram.now => {
            Some((fault, column.centre.x))
        }
        _ => None,
    });
    let mut spans: Vec<Span<'data>> = Vec::new();
    for (fault, x) in at_left_edge.map(|fault| (fault, diagram.lanes.left)).into_iter().chain(later)
    {
        if let Some(previous) = spans.last_mut() {
            previous.right = x;
        }
        spans.push(Span { fault, left: x, right: diagram.lanes.right });
    }
    spans.retain(|span| !span.fault.is_end());
    spans
}
