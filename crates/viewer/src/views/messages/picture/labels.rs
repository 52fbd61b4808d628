//! The labels of operations, faults, long waits and unusual messages.
//!
//! Labels are placed in the order of their importance. Each label tries a few places and takes the first free place, or
//! is left out. A label is *due* once the run has reached its event. Until then, it only reserves its place.
//!
//! A *lane* is the horizontal line of a node or client. A *column* is one step of the run, drawn as a *mark* on a lane.
//! If `frame.paging` is set, the diagram shows one *page* of the list "All messages".

use ringside_lab::frame::OperationFrame;
use ringside_lab::views::messages::{MessageEnding, MissedWrite, SequenceStepKind};
use ringside_lab::{ClientId, Contents, Duration, Endpoint, MessageKind};
use ringside_language::{count, text};
use ringside_sorted::sort_by_key;

use super::columns::{Column, Mark};
use super::faults::{self, Span};
use super::{Diagram, marks, words};
use crate::drawing::Point;
use crate::drawing::scene::{Paint, Rect, Scene, Text};
use crate::format;

/// The horizontal distances from its best place at which a label may stand.
const SHIFTS: [f64; 7] = [0.0, 20.0, -20.0, 45.0, -45.0, 75.0, -75.0];
/// The distance between two rows of labels.
const ROW_HEIGHT: f64 = 20.0;

struct Labels<'scene, 'frame> {
    scene: &'scene mut Scene,
    diagram: &'scene Diagram<'frame>,
    /// The lines that a label avoids if it can.
    lines: Vec<[Point; 2]>,
}

pub(super) fn draw(scene: &mut Scene, diagram: &Diagram<'_>, partitions: &[Span<'_>]) {
    let columns = &diagram.columns.all;
    let lines = diagram.routes.iter().flatten().flat_map(|route| route.halves()).collect();
    let mut labels = Labels { scene, diagram, lines };
    labels.note_left_out_messages();
    let mut operations: Vec<&OperationFrame> = diagram.frame.sequence.operations.iter().collect();
    sort_by_key(&mut operations, |operation| {
        Some(operation.request) != diagram.frame.selected_request
    });
    for operation in operations {
        let start = labels.scene.next_shape();
        labels.label_operation(operation);
        if let Some(y) = diagram.lanes.y(Endpoint::Client(operation.client)) {
            diagram.lanes.name_since(labels.scene, start, y);
        }
    }
    let middle = |span: &Span<'_>| f64::midpoint(span.left, span.right);
    for span in partitions {
        let label = Text::note(Point::default(), words::fault_label(span.fault)).bad_if(true);
        labels.put_in_margin(label, middle(span), true);
    }
    for (index, column) in columns.iter().enumerate() {
        let start = labels.scene.next_shape();
        labels.label_column(column, &columns[..index]);
        diagram.lanes.name_since(labels.scene, start, column.centre.y);
    }
    for lane in diagram.lanes.all.iter().filter(|lane| lane.node().is_some()) {
        for span in faults::spans(diagram, lane.node()) {
            let label = Text::note(Point::default(), words::fault_label(span.fault)).bad_if(true);
            let start = labels.scene.next_shape();
            labels.put_beside(label, Point::new(span.left + 26.0, lane.y), 9.0, true);
            labels.scene.name_since(start, lane.name.clone());
        }
    }
    for (previous, column) in columns.iter().zip(columns.iter().skip(1)) {
        if let Some(wait) = column.long_wait {
            let label =
                Text::note(Point::default(), format!("+{}", format::measured_duration(wait)));
            labels.label_wait(label, f64::midpoint(previous.centre.x, column.centre.x), column);
        }
    }
}

impl Diagram<'_> {
    /// If a column is the arrival of the write that the selected read has missed, at a replica that had already
    /// answered that read, returns the time since that answer.
    pub(super) fn lateness(&self, column: &Column<'_>) -> Option<Duration> {
        let sequence = &self.frame.sequence;
        let read = sequence.operation(self.frame.selected_request?)?;
        let arrow = column.step.arrow().filter(|arrow| arrow.kind == MessageKind::Write)?;
        let is_missed = sequence
            .missed_writes
            .contains(&MissedWrite { read: read.request, write: arrow.request });
        let has_replica_answered =
            read.counted_votes.iter().any(|vote| Endpoint::Node(vote.node) == arrow.to);
        // This step delivers the read's request for data to the same replica.
        let read_arrival = sequence.steps.iter().rfind(|step| {
            step.arrow().is_some_and(|other| {
                (other.request, other.to, other.ending)
                    == (read.request, arrow.to, MessageEnding::Delivered)
                    && other.contents == Contents::Question
            })
        })?;
        let is_late = matches!(column.mark, Mark::Contents(_)) && read_arrival.at < column.at;
        (is_missed && has_replica_answered && is_late).then(|| column.at.since(read_arrival.at))
    }
}

impl Labels<'_, '_> {
    /// Reserves the first free area of a label's size near `x`, at a height in `rows`. Returns the area's centre.
    fn reserve(&mut self, label: &Text, x: f64, rows: &[f64], shifts: &[f64]) -> Option<Point> {
        let width = label.area().width + 10.0;
        let height = label.area().height + 2.0;
        let x = x.min(self.scene.size.width - width / 2.0 - 1.0).max(width / 2.0 + 1.0);
        let lanes = &self.diagram.lanes.all;
        let mut areas: Vec<Rect> = rows
            .iter()
            .filter(|y| lanes.iter().all(|lane| (lane.y - **y).abs() > height / 2.0))
            .flat_map(|y| {
                shifts.iter().map(|shift| Rect::new(Point::new(x + shift, *y), width, height))
            })
            .collect();
        areas.retain(|area| self.scene.is_free(*area));
        let uncrossed =
            areas.iter().find(|area| !self.lines.iter().any(|line| crosses(*line, **area)));
        let area = *uncrossed.or(areas.first())?;
        self.scene.reserve(area);
        Some(area.centre)
    }

    /// Puts a label below or above a mark that extends `reach` from its centre.
    fn put_beside(&mut self, label: Text, centre: Point, reach: f64, is_due: bool) {
        let rows = [centre.y + reach + 10.0, centre.y - reach - 10.0];
        let shift = label.area().width / 2.0;
        if let Some(at) = self.reserve(&label, centre.x, &rows, &[0.0, shift, -shift])
            && is_due
        {
            self.scene.text(Text { at, ..label });
        }
    }

    /// Puts a label into the margin below the lanes, or else into the margin above them.
    fn put_in_margin(&mut self, label: Text, x: f64, is_due: bool) {
        let distance = self.diagram.columns.radius + 14.0;
        let below = self.diagram.lanes.bottom() + distance;
        let above = self.diagram.lanes.top() - distance;
        let rows = [below, below + ROW_HEIGHT, above, above - ROW_HEIGHT];
        if let Some(at) = self.reserve(&label, x, &rows, &SHIFTS[..5])
            && is_due
        {
            self.scene.text(Text { at, ..label });
        }
    }

    /// Labels a long wait before a column, and marks its place with a break in each lane.
    fn label_wait(&mut self, label: Text, x: f64, column: &Column<'_>) {
        let is_due = column.at <= self.diagram.now;
        for lane in &self.diagram.lanes.all {
            let centre = Point::new(x, lane.y);
            if is_due && self.scene.is_free(Rect::square(centre, 12.0)) {
                for offset in [-2.5, 2.5] {
                    self.scene.line(
                        Paint::Line,
                        centre.moved(offset - 2.0, 5.0),
                        centre.moved(offset + 2.0, -5.0),
                    );
                }
            }
        }
        self.put_in_margin(label, x, is_due);
    }

    fn note_left_out_messages(&mut self) {
        let count = self.diagram.columns.left_out_count as u64;
        if count > 0 {
            let note = count!(count, "# message is left out.", "# messages are left out.");
            self.scene.describe(&note);
            let label = Text::note(Point::default(), note);
            if let Some(at) = self.reserve(&label, 0.0, &[self.scene.size.height - 10.0], &[0.0]) {
                self.scene.text(Text { at, ..label });
            }
        }
    }

    /// Labels an operation beside its client's lane, with the long wording if there is room for it.
    fn label_operation(&mut self, operation: &OperationFrame) {
        let Diagram { frame, lanes, columns, now, .. } = self.diagram;
        let own_columns =
            || columns.all.iter().filter(|column| column.task() == Some(operation.request));
        let begin =
            own_columns().find(|column| matches!(column.step.kind, SequenceStepKind::Begin(_)));
        let end = own_columns().find(|column| column.is_outcome);
        let (Some(first), Some(last)) = (begin.or(end), end.or(begin)) else { return };
        // A page has no room for many labels, and may end before the operation does.
        let is_over = (end.is_some() || frame.paging.is_none())
            && operation.outcome.as_ref().is_some_and(|outcome| outcome.at <= *now);
        let wordings: &[fn(&OperationFrame, bool) -> String] = match frame.paging {
            Some(_) => &[words::label_with_key],
            None => &[words::long_label, words::short_label],
        };
        let is_upper = first.centre.y <= f64::midpoint(lanes.top(), lanes.bottom());
        let rows = [14.0, 14.0 + ROW_HEIGHT].map(|distance| {
            first.centre.y + (columns.radius + distance) * if is_upper { -1.0 } else { 1.0 }
        });
        let x = f64::midpoint(first.centre.x, last.centre.x);
        for wording in wordings {
            let [running, ended] = [false, true]
                .map(|is_over| Text::word(Point::default(), wording(operation, is_over)));
            let is_end_wider = end.is_some() && ended.area().width > running.area().width;
            let widest = if is_end_wider || is_over && end.is_none() { &ended } else { &running };
            let Some(at) = self.reserve(widest, x, &rows, &SHIFTS) else { continue };
            let has_failed = operation.outcome.as_ref().is_some_and(|outcome| !outcome.ok);
            if is_over {
                self.scene
                    .text(Text { at, ..ended }.bad_if(has_failed || marks::is_stale(operation)));
            } else if operation.invoked <= *now {
                self.scene.text(Text { at, ..running });
            }
            return;
        }
    }

    /// Labels a column if its mark alone does not tell what happens.
    fn label_column(&mut self, column: &Column<'_>, earlier: &[Column<'_>]) {
        let diagram = self.diagram;
        let long_latency =
            column.step.latency().filter(|latency| *latency >= diagram.columns.long_wait);
        let kind = column.step.arrow().map(|arrow| arrow.kind);
        // Nodes that talk back and forth, as in a Merkle exchange, need only one label.
        let kind_label = kind.and_then(words::kind_label).filter(|kind_label| {
            let is_repeat = |other: &Column<'_>| {
                let other_label =
                    other.step.arrow().and_then(|arrow| words::kind_label(arrow.kind));
                other.task() == column.task()
                    && other.mark != Mark::Start
                    && other_label == Some(*kind_label)
            };
            kind == Some(MessageKind::Repair) || !earlier.iter().any(is_repeat)
        });
        // An awaited column is the arrival of a write that the selected read has missed, and that is still in flight.
        let is_awaited = diagram.is_awaited(column);
        let label = match (column.mark, &column.step.kind) {
            (Mark::Fault(fault), _) if fault.is_end() && fault.node().is_some() => {
                words::fault_label(fault)
            }
            (Mark::Start | Mark::Fault(_), _) => return,
            (_, SequenceStepKind::Hidden(request)) => text!(
                "{who}: answer hidden",
                who = format::capitalised(&format::client_name(ClientId::of(*request)))
            ),
            _ if is_awaited => text!("still on its way").to_owned(),
            _ if let Some(replica) = column.hint_for => text!("hint for {replica}"),
            _ if let Some(lateness) = diagram.lateness(column) => {
                text!("{time} too late", time = format::measured_duration(lateness))
            }
            _ if let Some(kind_label) = kind_label => kind_label.to_owned(),
            _ if let Some(rank) = column.step.arrow().and_then(|arrow| arrow.rank) => {
                text!("rank {rank}")
            }
            _ if let Some(latency) = long_latency => {
                text!("took {time}", time = format::measured_duration(latency))
            }
            _ => return,
        };
        let label = Text::note(Point::default(), label);
        let reach = column.reach(diagram.columns.radius).max(9.0);
        self.put_beside(label, column.centre, reach, is_awaited || column.at <= diagram.now);
    }
}

/// Whether a line passes through an area.
fn crosses([one, other]: [Point; 2], area: Rect) -> bool {
    let [from, to] = if one.x <= other.x { [one, other] } else { [other, one] };
    let corner = area.corner();
    let left = corner.x.max(from.x);
    let right = (corner.x + area.width).min(to.x);
    let y_at = |x: f64| from.towards(to, (x - from.x) / (to.x - from.x).max(0.01)).y;
    left <= right
        && y_at(left).min(y_at(right)) <= corner.y + area.height
        && y_at(left).max(y_at(right)) >= corner.y
}
