//! The contents of the card of a quantity: its title, a figure for each phase, and its plot.

use ringside_lab::axis::Unit;
use ringside_lab::plot::Stroke;
use ringside_lab::timeline::{Among, CaseKind};

use super::steps::{Step, half_window_ms, steps_by_phase};
use super::{Chart, Field, Form, GAP, Ink, LINE, PADDING, Trace, abridge, fits, margin_for, wrap};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Rect, Size, Text, TextColour, TextStyle};
use crate::views::cases::CaseMessage;
use crate::views::staleness::strips::{Series, Strip};

/// The length of the piece of line beside a line's name.
const SAMPLE: f64 = 18.0;

/// The form that all rows of a chart have.
#[derive(Clone, Copy)]
pub(super) struct RowStyle {
    /// The left edge of the plots.
    pub(super) left: f64,
    /// Whether the titles stand above the plots, and not beside them.
    is_stacked: bool,
    has_large_figures: bool,
}

impl RowStyle {
    pub(super) fn new(strips: &[Strip], size: Size) -> Self {
        let widest =
            |width: &dyn Fn(&Strip) -> f64| PADDING + strips.iter().map(width).fold(0.0, f64::max);
        let beside =
            widest(&|strip| TextStyle::Bold.width(&strip.title) + GAP + names_width(strip));
        let is_upright = size.width < 560.0 && size.height >= 330.0;
        let is_stacked = is_upright || beside > (size.width / 2.0).min(260.0);
        let left = if is_stacked {
            widest(&|strip| names_width(strip).max(ticks_width(strip)))
        } else {
            // A wide chart has room for longer remarks.
            beside.max(0.24 * size.width)
        };
        Self { left, is_stacked, has_large_figures: !is_stacked && size.height >= 380.0 }
    }

    fn figure_style(self, strip: &Strip) -> TextStyle {
        if self.is_stacked {
            TextStyle::StrongNote
        } else if self.has_large_figures && strip.lines.len() == 1 {
            TextStyle::Large
        } else {
            TextStyle::Bold
        }
    }

    /// Returns the distance from the top of a card to the middle of the figures of one of its lines.
    fn figure_offset(self, strip: &Strip, index: usize) -> f64 {
        let title = if self.is_stacked { LINE } else { 0.0 };
        3.0 + title + (index as f64 + 0.5) * (self.figure_style(strip).size() + 2.0)
    }

    /// Returns the height of a card without its plot.
    pub(super) fn head_height(self, strip: &Strip) -> f64 {
        self.figure_offset(strip, strip.lines.len() - 1)
            + self.figure_style(strip).size() / 2.0
            + 3.0
    }
}

fn names_width(strip: &Strip) -> f64 {
    match &strip.lines[..] {
        [_] => 0.0,
        lines => margin_for(lines.iter().map(|line| &line.name)) + SAMPLE + GAP,
    }
}

fn ticks_width(strip: &Strip) -> f64 {
    margin_for(strip.axis.ticks.iter().map(|tick| &tick.text))
}

impl Chart {
    /// Lets a click on a second with cases show one of them.
    fn lead_to_cases(&mut self, row: &Field<'_>, kind: CaseKind, shares: &[(f64, Option<f64>)]) {
        let half_ms = half_window_ms(shares);
        for (at_ms, _) in shares.iter().filter(|(_, share)| *share > Some(0.0)) {
            let ends_ms = [at_ms - half_ms, at_ms + half_ms];
            let area = Rect::between(ends_ms.map(|ms| row.x(ms)), [row.top, row.bottom]);
            self.scene.cases.push((area, CaseMessage::Show(kind, Among::Period(ends_ms))));
        }
    }

    pub(super) fn row(&mut self, row: &Field<'_>, strip: &Strip, style: RowStyle) {
        let field = Field {
            top: row.top + style.head_height(strip) + 5.0,
            bottom: row.bottom - 9.0,
            ..*row
        };
        let has_plot = field.bottom - field.top >= 8.0;
        if has_plot {
            self.grid(&field);
        }
        if let Some(kind) = strip.case {
            self.lead_to_cases(row, kind, &strip.lines[0].values);
        }
        let strokes = [Stroke::Solid, Stroke::Dashed, Stroke::Grey, Stroke::Dotted];
        for (index, (line, stroke)) in strip.lines.iter().zip(strokes).enumerate().rev() {
            let y = row.top + style.figure_offset(strip, index);
            let ink = if line.is_harm { Ink::Bad } else { Ink::Data };
            self.figures(row, line, y, style.figure_style(strip));
            if strip.lines.len() > 1 {
                let end = Point::new(row.left - GAP, y);
                let start = end.moved(-SAMPLE, 0.0);
                self.scene.text(Text::note(start.moved(-GAP, 0.0), &line.name).aligned(Align::End));
                self.stroke(ink, stroke, 5.0, vec![start, start.moved(SAMPLE / 2.0, 0.0), end]);
            }
            if has_plot && strip.lines.len() == 1 {
                for steps in steps_by_phase(line, field.up.unit) {
                    self.area(&field, &steps, ink);
                }
            } else if has_plot {
                for steps in steps_by_phase(line, field.up.unit) {
                    let middle =
                        |step: &Step| (step.span.from_ms.midpoint(step.span.to_ms), step.value);
                    self.line(
                        &field,
                        &steps.iter().map(middle).collect::<Vec<_>>(),
                        ink,
                        stroke,
                        3.0,
                    );
                }
            }
        }
        self.title(row, strip, style);
    }

    /// Writes the title, and as much of the remark as fits.
    fn title(&mut self, row: &Field<'_>, strip: &Strip, style: RowStyle) {
        let offset = if style.is_stacked { 12.0 } else { style.figure_offset(strip, 0) };
        let at = Point::new(PADDING, row.top + offset);
        self.scene.text(Text::word(at, &strip.title).aligned(Align::Start));
        let Some(note) = &strip.note else { return };
        let (start, right, max_lines) = if style.is_stacked {
            (
                at.moved(TextStyle::Bold.width(&strip.title) + PADDING, 0.0),
                self.scene.size.width - PADDING,
                1,
            )
        } else {
            let right = row.left - ticks_width(strip).max(names_width(strip));
            (at.moved(0.0, LINE + 1.0), right, ((row.bottom - at.y - 10.0) / LINE) as usize)
        };
        if strip.percentile.is_some() {
            let width = TextStyle::Note.width(note) + 2.0 * PADDING;
            self.percentile_button = Some(Rect::from_left(start, width, LINE + GAP));
            self.scene.text(Text::note(start, note).aligned(Align::Start));
        } else if max_lines > 0 {
            let width = right - start.x;
            let short_note =
                strip.short_note.as_ref().filter(|_| !fits(&wrap(note, width), width, max_lines));
            self.try_lines(
                &Text::note(start, "").aligned(Align::Start),
                &abridge(short_note.unwrap_or(note), width, max_lines),
            );
        }
    }

    /// Writes the present figure of a line, and that of each earlier phase that has a name and enough room.
    fn figures(&mut self, row: &Field<'_>, line: &Series, y: f64, style: TextStyle) {
        for (age, figure) in line.figures.iter().rev().enumerate() {
            let left = row.x(figure.span.from_ms);
            let right = if age == 0 { self.scene.size.width } else { row.x(figure.span.to_ms) };
            let is_named =
                self.marks.iter().any(|placed| (row.x(placed.mark.at_ms) - left).abs() < 0.01);
            let mut styles = [style, TextStyle::Bold, TextStyle::StrongNote].into_iter();
            let fitting = styles.find(|style| style.width(&figure.text) + GAP <= right - left);
            if let Some(style) = fitting.filter(|_| age == 0 || is_named) {
                let tone = match (figure.value > 0.0, line.is_harm && figure.value > line.limit) {
                    (false, _) => TextColour::Muted,
                    (true, true) => TextColour::Bad,
                    (true, false) => TextColour::Plain,
                };
                let text = Text::new(style, Point::new(left + GAP - 1.0, y), &figure.text);
                self.scene.text(Text { tone, ..text.aligned(Align::Start) });
                let x = left + style.width(&figure.text) + 2.0 * GAP;
                if let Some(note) =
                    figure.note.as_ref().filter(|note| x + TextStyle::Note.width(note) < right)
                {
                    self.scene.try_text(Text::note(Point::new(x, y), note).aligned(Align::Start));
                }
            }
        }
    }

    /// Adds a line with the area below it. A share holds for its whole second, and so is a step. Zero is grey.
    fn area(&mut self, field: &Field<'_>, steps: &[Step], ink: Ink) {
        let is_share = field.up.unit == Unit::Share;
        let is_zero = |step: &Step| step.value.map(|value| is_share && value == 0.0);
        for piece in steps.chunk_by(|one, next| is_zero(one) == is_zero(next)) {
            let mut points = Vec::new();
            for (span, value) in piece.iter().filter_map(|step| Some((step.span, step.value?))) {
                if is_share || points.is_empty() {
                    points.push(field.point(span.from_ms, value));
                }
                points.push(field.point(span.to_ms, value));
            }
            let [first, .., last] = points[..] else { continue };
            if is_zero(&piece[0]) == Some(true) {
                self.trace(Ink::Muted, Form::Line(1.5), vec![first, last]);
            } else {
                let floor = [last, first].map(|end| Point::new(end.x, field.bottom));
                let outline = [&points[..], &floor].concat();
                self.traces.push(Trace { ink, opacity: 0.18, form: Form::Area, points: outline });
                self.trace(ink, Form::Line(2.5), points);
            }
        }
    }
}
