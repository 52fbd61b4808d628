//! The state of a typed example, to the right of its messages: what each node holds now.

use ringside_lab::answers::{KeyHoldings, NodeHolding};
use ringside_language::text;

use super::Diagram;
use crate::drawing::Point;
use crate::drawing::scene::{Align, Rect, Scene, Size, Text, TextStyle};

/// The room for the shapes of a node's values, before their words.
const SHAPES_WIDTH: f64 = 40.0;

/// Returns the width of the column. It grows for long values, up to a third of the picture.
pub(super) fn width(holdings: &KeyHoldings, size: Size) -> f64 {
    let labels = holdings.nodes.iter().map(|held| label(holdings, held));
    let widest = labels.map(|label| TextStyle::Note.width(&label)).fold(0.0, f64::max);
    let least: f64 = if size.is_narrow() { 96.0 } else { 140.0 };
    least.max((SHAPES_WIDTH + widest + 1.0).min(size.width / 3.0))
}

/// Returns the values that a node holds, or else the values of a hint that it keeps.
fn values<'held>(holdings: &'held KeyHoldings, held: &'held NodeHolding) -> &'held [String] {
    match holdings.hints.iter().find(|hint| hint.holder == held.node) {
        Some(hint) if held.values.is_empty() => &hint.values,
        _ => &held.values,
    }
}

fn label(holdings: &KeyHoldings, held: &NodeHolding) -> String {
    match values(holdings, held) {
        _ if held.is_deleted => text!("deleted").to_owned(),
        [] => text!("nothing").to_owned(),
        values => values.join(" | "),
    }
}

pub(super) fn draw(scene: &mut Scene, diagram: &Diagram<'_>, holdings: &KeyHoldings) {
    let left = diagram.lanes.right + 8.0;
    let label_width = width(holdings, scene.size) - SHAPES_WIDTH;
    let note =
        |x: f64, y: f64, label: String| Text::note(Point::new(x, y), label).aligned(Align::Start);
    let mut remarks = Vec::new();
    for lane in &diagram.lanes.all {
        let Some(held) = holdings.nodes.iter().find(|held| Some(held.node) == lane.node()) else {
            continue;
        };
        if remarks.is_empty() {
            remarks.push(note(left, lane.y - 28.0, text!("holds now").to_owned()));
        }
        let mut shapes: Vec<Option<&str>> =
            values(holdings, held).iter().map(|value| Some(value.as_str())).collect();
        if held.is_deleted {
            shapes.push(None);
        }
        let centre = Point::new(left + 15.0, lane.y);
        let start = scene.next_shape();
        scene.values(diagram.value_marks, &shapes, centre, 22.0);
        scene.reserve(Rect::new(centre, 33.0, 22.0));
        let label = label(holdings, held);
        scene.try_text(note(left + 33.0, lane.y, TextStyle::Note.fit(&label, label_width)));
        scene.name_since(start, lane.name.clone());
        scene.describe(&text!("{node} holds {words}.", node = held.node, words = label));
        if let Some(hint) = holdings.hints.iter().find(|hint| hint.holder == held.node) {
            remarks.push(note(
                left,
                lane.y + 21.0,
                text!("hint for {replica}", replica = hint.replica),
            ));
        }
    }
    for remark in remarks {
        scene.try_text(remark);
    }
}
