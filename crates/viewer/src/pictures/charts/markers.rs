//! The markers of a chart over time, and their labels.

use ringside_lab::staleness::{Subject, resulting_state};
use ringside_language::text;

use super::{Chart, Field, Form, GAP, Ink, LINE, Trace, abridge, fits, wrap};
use crate::drawing::strips::{Mark, short_name};
use crate::pictures::Point;
use crate::pictures::scene::{Align, Text, TextStyle};

/// A marker with less room than this always leaves its label to the next one, as when the user changes R and then W.
const LEAST_ROOM: f64 = 40.0;

/// A marker with this much room always gets its label, if necessary without its last words.
const AMPLE_ROOM: f64 = 64.0;

/// A label on the time axis.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedMark {
    /// The state that results from the marker's own changes and from those of the unlabelled markers before it.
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
    pub(super) fn markers(&mut self, field: &Field<'_>, marks: &[Mark], right: f64) {
        let foot = field.top - 8.0;
        let mut unlabelled = Vec::new();
        for (index, mark) in marks.iter().enumerate() {
            let x = field.x(mark.at_ms);
            let end = marks.get(index + 1).map_or(right, |next| field.x(next.at_ms));
            let room = end - x - GAP;
            if x > field.left && room > 0.0 {
                self.traces.push(Trace {
                    ink: Ink::Muted,
                    opacity: 0.6,
                    form: Form::Dashed(1.0),
                    points: vec![Point::new(x, field.top), Point::new(x, field.bottom)],
                });
            }
            let mark = Mark {
                at_ms: mark.at_ms,
                changes: resulting_state(unlabelled.iter().chain(&mark.changes)),
            };
            let has_healed = unlabelled
                .iter()
                .any(|change| change.subject == Subject::Partition && !change.is_fault);
            let name = match &mark.changes[..] {
                [only] if has_healed && only.is_fault => {
                    let whole = text!("healed, new partition");
                    if fits(&wrap(whole, room), room, 2) { whole } else { text!("new partition") }
                        .to_owned()
                }
                changes => short_name(changes),
            };
            let is_whole = fits(&wrap(&name, room), room, 2);
            if room < LEAST_ROOM || (room < AMPLE_ROOM && !is_whole) {
                unlabelled = mark.changes;
                continue;
            }
            unlabelled.clear();
            let lines = abridge(&name, room, 2);
            let at = Point::new(x + GAP - 1.0, foot + LINE * (0.5 - lines.len() as f64));
            self.try_lines(&Text::new(TextStyle::StrongNote, at, "").aligned(Align::Start), &lines);
            self.marks.push(PlacedMark { mark, lines });
        }
    }
}
