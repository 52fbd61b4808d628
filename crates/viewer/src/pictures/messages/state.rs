//! The state of a typed example beside its messages: what each node holds now, which are down, and any partition.

use ringside_lab::answers::KeyHoldings;
use ringside_lab::{Endpoint, NodeId};
use ringside_language::text;

use super::Diagram;
use crate::format;
use crate::pictures::Point;
use crate::pictures::scene::{Align, Scene, Size, Text, TextStyle};

/// Returns the width of the column at the right edge.
pub(super) fn width(size: Size) -> f64 {
    if size.is_narrow() { 96.0 } else { 140.0 }
}

pub(super) fn draw(
    scene: &mut Scene,
    diagram: &Diagram<'_>,
    holdings: &KeyHoldings,
    sides: &[Vec<NodeId>],
) {
    let width = width(scene.size);
    let left = scene.size.width - width + 6.0;
    let note =
        |x: f64, y: f64, label: String| Text::note(Point::new(x, y), label).aligned(Align::Start);
    let mut top: Option<f64> = None;
    for held in &holdings.nodes {
        let Some((_, y)) = diagram.lanes.iter().find(|(end, _)| *end == Endpoint::Node(held.node))
        else {
            continue;
        };
        top.get_or_insert(*y);
        let hint = holdings.hints.iter().find(|hint| hint.holder == held.node);
        let values =
            hint.filter(|_| held.values.is_empty()).map_or(&held.values, |hint| &hint.values);
        let mut marks: Vec<Option<&str>> =
            values.iter().map(|value| Some(value.as_str())).collect();
        let label = if held.is_deleted {
            marks.push(None);
            text!("deleted").to_owned()
        } else if values.is_empty() {
            text!("nothing").to_owned()
        } else {
            values.join(" | ")
        };
        scene.values(diagram.value_marks, &marks, Point::new(left + 12.0, *y), 22.0);
        scene.try_text(note(left + 32.0, *y, TextStyle::Note.fit(&label, width - 40.0)));
        scene.describe(&text!("{node} holds {words}.", node = held.node, words = label));
        let remark = match hint {
            _ if !held.is_up => text!("down").to_owned(),
            Some(hint) => text!("hint for {replica}", replica = hint.replica),
            None => continue,
        };
        scene.try_text(note(left, y + 21.0, remark).bad_if(!held.is_up));
    }
    if let Some(top) = top {
        scene.try_text(note(left, top - 28.0, text!("holds now").to_owned()));
    }
    if !sides.is_empty() {
        let sides: Vec<String> = sides.iter().map(|side| format::first_few(side, 4)).collect();
        let label = text!("It is partitioned: {sides}.", sides = sides.join(" | "));
        scene.describe(&label);
        scene.try_text(note(2.0, scene.size.height - 10.0, label).bad_if(true));
    }
}
