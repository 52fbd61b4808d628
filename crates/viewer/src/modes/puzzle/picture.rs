//! The places of the nodes and the waiting messages on a puzzle's board. Lengths are in CSS pixels at the usual size of
//! type.
//!
//! A message waits beside its link, near its sender. It keeps its place until it is delivered, and never covers a node
//! or another message, so that a finger always hits what it aims at.

use crate::drawing::scene::{Rect, Size};
use crate::drawing::{Point, svg_point};
use crate::modes::puzzle::Board;

/// The size of a message, which is a target for a finger.
const MESSAGE: Size = Size { width: 64.0, height: 54.0 };
/// The least distance between two things on the board.
const GAP: f64 = 4.0;
/// The distance between the places that are tried for a message.
const GRID_STEP: f64 = 10.0;
/// The greatest ratio of the cluster's width to its height.
const MAX_ASPECT: f64 = 1.9;

/// The areas of everything on a board.
#[derive(Clone, Debug, PartialEq)]
pub struct BoardLayout {
    /// The area of each node.
    pub nodes: Vec<Rect>,
    /// The area of each message that was ever sent.
    pub messages: Vec<Rect>,
    /// The height that the board needs. It exceeds the given height if the messages do not fit.
    pub height: f64,
}

impl BoardLayout {
    /// Lays out a board.
    pub fn new(board: &Board, size: Size) -> Self {
        let nodes = node_areas(board.nodes.len(), size);
        let mut messages: Vec<Rect> = Vec::new();
        let mut height = size.height;
        for message in &board.messages {
            let sent = &message.sent;
            // The messages that were waiting when this one was sent decide its place, so later moves never change it.
            let earlier = board.messages.iter().zip(&messages);
            let waiting = earlier
                .filter(|(other, _)| other.sent.ended_in.is_none_or(|end| end > sent.sent_in));
            let taken: Vec<Rect> =
                waiting.map(|(_, area)| *area).chain(nodes.iter().copied()).collect();
            let ideal = ideal_place(nodes[sent.name.from.index()], nodes[sent.name.to.index()]);
            let area = nearest_free_area(ideal, &taken, size);
            if sent.ended_in.is_none() {
                height = height.max(area.centre.y + area.height / 2.0);
            }
            messages.push(area);
        }
        Self { nodes, messages, height }
    }

    /// Returns the SVG path of a short arrow that points from a message to its receiver.
    pub fn arrow(message: Rect, receiver: Rect) -> String {
        let length = message.centre.distance(receiver.centre).max(1.0);
        let x = (receiver.centre.x - message.centre.x) / length;
        let y = (receiver.centre.y - message.centre.y) / length;
        let to_edge = (message.width / 2.0 / x.abs()).min(message.height / 2.0 / y.abs());
        let at = |along: f64, aside: f64| {
            svg_point(
                message
                    .centre
                    .moved(x * (to_edge + along) + y * aside, y * (to_edge + along) - x * aside),
            )
        };
        let tip = at(16.0, 0.0);
        format!("M{}L{tip}M{}L{tip}L{}", at(0.0, 0.0), at(9.0, 4.5), at(9.0, -4.5))
    }
}

/// Places the nodes clockwise from the top, and stretches them to fill the board.
fn node_areas(count: usize, size: Size) -> Vec<Rect> {
    let diameter = match count {
        0..=3 => 78.0,
        4..=6 => 66.0,
        _ => 46.0,
    };
    // Two nodes stand side by side.
    let first_turn = if count == 2 { 0.75 } else { 0.0 };
    let points: Vec<Point> = (0..count)
        .map(|index| Point::polar(first_turn + index as f64 / count as f64, 1.0))
        .collect();
    let max_x = points.iter().map(|point| point.x).fold(0.01, f64::max);
    let top = points.iter().map(|point| point.y).fold(-0.01, f64::min);
    let bottom = points.iter().map(|point| point.y).fold(0.01, f64::max);
    // The margin below the lowest nodes has room for the messages on the link between them.
    let height = size.height - diameter - 24.0;
    let width = (size.width - diameter - 2.0 * GAP).min(height * MAX_ASPECT);
    let area = |point: &Point| {
        let x = size.width / 2.0 + point.x / max_x * width / 2.0;
        let y = diameter / 2.0 + GAP + (point.y - top) / (bottom - top) * height;
        Rect::square(Point::new(x, y), diameter)
    };
    points.iter().map(area).collect()
}

/// Returns the place beside the link that is nearest to the sender. Each direction has its own side of the link.
fn ideal_place(from: Rect, to: Rect) -> Point {
    let length = from.centre.distance(to.centre).max(1.0);
    let along =
        Point::new((to.centre.x - from.centre.x) / length, (to.centre.y - from.centre.y) / length);
    let distance = f64::midpoint(from.width, MESSAGE.width) + 2.0 * GAP;
    let aside = (MESSAGE.width * along.y.abs() + MESSAGE.height * along.x.abs() + 3.0 * GAP) * 0.5;
    let on_link = from.centre.towards(to.centre, (distance / length).max(0.3));
    on_link.moved(along.y * aside, -along.x * aside)
}

/// Returns the free area that is nearest to `ideal`. If the board is full, the area lies below it.
fn nearest_free_area(ideal: Point, taken: &[Rect], size: Size) -> Rect {
    let area_at = |centre| Rect::new(centre, MESSAGE.width, MESSAGE.height);
    let is_free = |centre: Point| {
        let with_gap = Rect::new(centre, MESSAGE.width + 2.0 * GAP, MESSAGE.height + 2.0 * GAP);
        !taken.iter().any(|other| other.overlaps(with_gap))
    };
    if area_at(ideal).is_within(size) && is_free(ideal) {
        return area_at(ideal);
    }
    let column_count = ((size.width - MESSAGE.width) / GRID_STEP).max(0.0) as u32 + 1;
    let mut nearest: Option<(f64, Point)> = None;
    let mut y = MESSAGE.height / 2.0;
    loop {
        if let Some((_, centre)) = nearest
            && y + MESSAGE.height / 2.0 > size.height
        {
            return area_at(centre);
        }
        for column in 0..column_count {
            let centre = Point::new(MESSAGE.width / 2.0 + f64::from(column) * GRID_STEP, y);
            let offset = centre.moved(-ideal.x, -ideal.y);
            let squared_distance = offset.x * offset.x + offset.y * offset.y;
            if nearest.is_none_or(|(least, _)| squared_distance < least) && is_free(centre) {
                nearest = Some((squared_distance, centre));
            }
        }
        y += GRID_STEP;
    }
}
