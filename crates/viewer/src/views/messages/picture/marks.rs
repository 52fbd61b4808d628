//! The arrows, and the marks at their ends.

use ringside_lab::frame::OperationFrame;
use ringside_lab::{Anomaly, Contents};

use super::Diagram;
use super::columns::{Column, Mark};
use super::routes::Route;
use crate::drawing::scene::{ArrowButton, NoteRoom, Paint, Rect, Scene, Text};
use crate::format;

pub(super) fn draw(scene: &mut Scene, diagram: &Diagram<'_>) {
    for (column, route) in diagram.columns.all.iter().zip(&diagram.routes) {
        if let Some(route) = route {
            let start = scene.next_shape();
            draw_arrow(scene, diagram, column, *route);
            // A highlighted lane keeps what it sends, as well as what it gets.
            let sender = column.step.arrow().and_then(|arrow| diagram.lanes.y(arrow.from));
            for y in sender.into_iter().chain([column.centre.y]) {
                diagram.lanes.name_since(scene, start, y);
            }
        }
    }
    for column in &diagram.columns.all {
        let reach = column.reach(diagram.columns.radius);
        // The marks that are still to come reserve their areas too, so that no label has to move later.
        if reach > 0.0 {
            scene.reserve(Rect::square(column.centre, 2.0 * reach));
        }
        let start = scene.next_shape();
        if column.at <= diagram.now {
            draw_mark(scene, diagram, column);
        } else if diagram.is_awaited(column) {
            scene.circle(Paint::Absent, column.centre, reach);
        }
        diagram.lanes.name_since(scene, start, column.centre.y);
    }
    for lane in &diagram.lanes.all {
        let is_on_lane = |column: &&Column<'_>| {
            column.at <= diagram.now && (column.centre.y - lane.y).abs() < 1.0
        };
        let last = diagram.columns.all.iter().rfind(is_on_lane);
        let target = last.map(|column| Rect::square(column.centre, 2.0 * diagram.columns.radius));
        scene.add_note_room(NoteRoom { name: lane.name.clone(), target, taken: Vec::new() });
    }
}

/// Whether an operation is a read that missed an acknowledged write.
pub(super) fn is_stale(operation: &OperationFrame) -> bool {
    operation.anomalies.iter().any(|anomaly| matches!(anomaly, Anomaly::Stale { .. }))
}

impl Diagram<'_> {
    /// Whether a column is the arrival of a write that the selected read has missed, and that is still on its way. The
    /// picture then shows where the write will arrive.
    pub(super) fn is_awaited(&self, column: &Column<'_>) -> bool {
        let read = self.frame.selected_request.and_then(|read| self.frame.sequence.operation(read));
        let outcome = read.and_then(|read| read.outcome.as_ref());
        outcome.is_some_and(|outcome| outcome.at <= self.now)
            && column.at > self.now
            && self.lateness(column).is_some()
    }

    /// Whether a column is drawn in ink: it belongs to the selected operation, or is a write that came too late for it.
    fn is_prominent(&self, column: &Column<'_>) -> bool {
        self.frame.selected_request.is_none_or(|selected| column.task() == Some(selected))
            || self.lateness(column).is_some()
    }

    fn is_bad_outcome(&self, column: &Column<'_>) -> bool {
        let operation = column.task().and_then(|task| self.frame.sequence.operation(task));
        column.is_outcome
            && (column.mark == Mark::Contents(&Contents::Failure)
                || operation.is_some_and(is_stale))
    }
}

/// Draws the arrow of a message as far as the message has travelled.
fn draw_arrow(scene: &mut Scene, diagram: &Diagram<'_>, column: &Column<'_>, route: Route) {
    let progress = match column.step.sent() {
        _ if column.at <= diagram.now => 1.0,
        Some(sent) if sent <= diagram.now => {
            diagram.now.since(sent).as_ms() / column.at.since(sent).as_ms()
        }
        _ => return,
    };
    if diagram.is_awaited(column) {
        scene.path(Paint::Dashed, route.path());
    }
    let travelled = route.up_to(progress);
    // A puzzle has its own run, and its messages are played on the board.
    if let Some(arrow) = column.step.arrow().filter(|_| diagram.frame.frozen_at.is_none()) {
        scene.arrow_buttons.push(ArrowButton {
            message: arrow.id,
            area: Rect::square(column.centre, 2.0 * diagram.columns.radius),
            path: route.path(),
            label: format::message_name(arrow.kind, arrow.from, arrow.to),
        });
    }
    if matches!(column.mark, Mark::Lost | Mark::Stalled) && column.at <= diagram.now {
        return scene.path(Paint::Dashed, travelled.path());
    }
    let paint = if diagram.is_prominent(column) { Paint::Strong } else { Paint::Line };
    scene.path(paint, travelled.path());
    if travelled.tail.distance(travelled.tip) > 8.0 {
        scene.arrow_head(paint, travelled.control, travelled.tip);
    }
}

fn draw_mark(scene: &mut Scene, diagram: &Diagram<'_>, column: &Column<'_>) {
    let centre = column.centre;
    let radius = diagram.columns.radius;
    let mut sign =
        |paint: Paint, path: &str| scene.scaled_path(paint, path.to_owned(), centre, 1.0);
    match column.mark {
        Mark::Lost => sign(Paint::Bad, "M-7-7l14 14m0-14l-14 14"),
        Mark::Stalled => sign(Paint::Strong, "M-3-7v14m6-14v14"),
        Mark::Fault(fault) if fault.node().is_some() => {
            sign(if fault.is_end() { Paint::Strong } else { Paint::Bad }, "M0-8v16");
        }
        Mark::Start | Mark::Fault(_) => {}
        Mark::Hidden => {
            scene.circle(Paint::Ink, centre, radius);
            scene.text(Text::word(centre, "?").inverse_if(true));
        }
        Mark::Contents(contents) => {
            let paint = if diagram.is_bad_outcome(column) {
                Paint::Warning
            } else if diagram.is_prominent(column) {
                Paint::Card
            } else {
                Paint::Plain
            };
            scene.circle(paint, centre, radius);
            scene.contents(diagram.value_marks, contents, centre, 1.25 * radius);
        }
    }
}
