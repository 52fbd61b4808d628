//! The markers of a chart over time, and their labels.

use ringside_lab::views::staleness::{ClusterChange, resulting_state};
use ringside_sorted::sort_by;

use super::{Chart, Field, Form, GAP, Ink, LINE, Trace, abridge, fits, margin_for, wrap};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Text, TextStyle};
use crate::views::staleness::strips::{MAX_NAMED_CHANGES, Mark, NamedPhase, Strips, short_name};

/// A marker with less room than this always leaves its label to the next one, as when the user changes R and then W.
const LEAST_ROOM: f64 = 40.0;

/// A marker with this much room always gets its label, if necessary without its last words.
const AMPLE_ROOM: f64 = 104.0;

/// The most lines of the name of a compared phase. Other labels have two.
const MAX_LINES: usize = 4;

/// A label on the time axis.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedMark {
    /// The state that results from the marker's own changes and from those of the unlabelled markers before it. For
    /// a compared phase, the changes that name it.
    pub mark: Mark,
    /// The lines of the label.
    pub lines: Vec<String>,
}

impl Chart {
    /// Marks a revealed fault, and returns the height of its label, which has rows of its own above the other labels.
    pub(super) fn fault(&mut self, field: &Field<'_>, at_ms: f64, name: &str) -> f64 {
        let x = field.x(at_ms);
        self.trace(
            Ink::Bad,
            Form::Dashed(2.0),
            vec![Point::new(x, 0.0), Point::new(x, field.bottom)],
        );
        let lines = abridge(name, self.scene.size.width - x - GAP, 3);
        let first = Text::new(TextStyle::StrongNote, Point::new(x + GAP / 2.0, LINE / 2.0), "");
        self.try_lines(&first.aligned(Align::Start).bad_if(true), &lines);
        LINE * lines.len() as f64
    }

    /// Adds a line for each mark. A label stands between its own line and the next, so it is true of the time below it.
    /// The labels of the `compared` phases come first, and the others get the room that is left.
    pub(super) fn markers(
        &mut self,
        field: &Field<'_>,
        data: &Strips,
        compared: Vec<PlacedMark>,
        right: f64,
    ) {
        // Among many markers, the labels take turns in two rows, so that each has the room up to the next but one.
        let is_staggered =
            compared.is_empty() && data.marks.len() as f64 * AMPLE_ROOM > right - field.left;
        let mut taken = Vec::new();
        for label in compared {
            let x = field.x(label.mark.at_ms);
            taken.push(x..x + margin_for(label.lines.iter()));
            self.label(field, label, 0.0);
        }
        let mut unlabelled = Vec::new();
        for (index, mark) in data.marks.iter().enumerate() {
            let x = field.x(mark.at_ms);
            let end_at =
                |next: usize| data.marks.get(next).map_or(right, |next| field.x(next.at_ms));
            let room = end_at(index + 1) - x - GAP;
            let end = end_at(index + if is_staggered { 2 } else { 1 });
            // The first mark only gives the state at the start of the axis.
            let is_within_phase = mark.at_ms <= data.time.from
                && matches!(data.compared_phases(), [_, Some(before)] if before.span.from_ms < mark.at_ms && mark.at_ms < before.span.to_ms);
            if x > field.left && room > 0.0 && !is_within_phase {
                self.traces.push(Trace {
                    ink: Ink::Muted,
                    opacity: 0.6,
                    form: Form::Dashed(1.0),
                    points: vec![Point::new(x, field.top), Point::new(x, field.bottom)],
                });
            }
            if is_within_phase || taken.iter().any(|span| span.contains(&x)) {
                unlabelled.clear();
                continue;
            }
            unlabelled = resulting_state(unlabelled.iter().chain(&mark.changes));
            let later_starts = taken.iter().map(|span| span.start).filter(|start| *start > x);
            let room = later_starts.fold(end, f64::min) - x - GAP;
            if let Some(lines) = label_lines(&unlabelled, room, if is_staggered { 1 } else { 2 }) {
                let mark = Mark { at_ms: mark.at_ms, changes: std::mem::take(&mut unlabelled) };
                let lift = if is_staggered && index % 2 == 1 { LINE } else { 0.0 };
                self.label(field, PlacedMark { mark, lines }, lift);
            }
        }
        sort_by(&mut self.marks, |one, other| one.mark.at_ms.total_cmp(&other.mark.at_ms));
    }

    fn label(&mut self, field: &Field<'_>, label: PlacedMark, lift: f64) {
        let y = field.top - 8.0 - lift + LINE * (0.5 - label.lines.len() as f64);
        let at = Point::new(field.x(label.mark.at_ms) + GAP - 1.0, y);
        self.try_lines(
            &Text::new(TextStyle::StrongNote, at, "").aligned(Align::Start),
            &label.lines,
        );
        self.marks.push(label);
    }
}

/// Labels the phases that the caption compares, with the names that the caption gives them.
pub(super) fn compared_labels(field: &Field<'_>, data: &Strips, right: f64) -> Vec<PlacedMark> {
    let label = |phase: &NamedPhase, end: f64| PlacedMark {
        mark: Mark { at_ms: phase.span.from_ms, changes: phase.changes.clone() },
        lines: abridge(&phase.name(), end - field.x(phase.span.from_ms) - GAP, MAX_LINES),
    };
    let [present, before] = data.compared_phases();
    let before = before.map(|phase| label(phase, field.x(phase.span.to_ms)));
    before.into_iter().chain(present.map(|phase| label(phase, right))).collect()
}

/// Names as many of the last changes as have room, or returns `None` if the label is left to the next marker.
fn label_lines(changes: &[ClusterChange], room: f64, max_lines: usize) -> Option<Vec<String>> {
    let mut names =
        (1..=MAX_NAMED_CHANGES).rev().map(|count| wrap(&short_name(changes, count), room));
    let whole = names.find(|lines| room >= LEAST_ROOM && fits(lines, room, max_lines));
    whole
        .or_else(|| (room >= AMPLE_ROOM).then(|| abridge(&short_name(changes, 1), room, max_lines)))
}
