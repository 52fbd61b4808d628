//! The layout of strips on one time axis.

use ringside_lab::axis::Unit;
use ringside_lab::plot::Stroke;
use ringside_lab::slo::Severity;
use ringside_language::text;

use super::figures::describe_budget;
use super::{Chart, Field, Form, GAP, Ink, LINE, abridge, fits, margin_for, wrap};
use crate::drawing::strips::{PhaseLabel, SloRow, Strip, Strips};
use crate::pictures::Point;
use crate::pictures::scene::{Align, Rect, Size, Text};

/// The height that the plot of an SLO should have. Below it, the SLOs that are met give up theirs.
const SLO_PLOT: f64 = 40.0;

/// The height of the first strip of "Over time", in heights of the others.
const FIRST_WEIGHT: f64 = 1.8;

impl Chart {
    /// The smallest size in which strips can be read.
    pub const LEAST_FOR_STRIPS: Size = Size { width: 420.0, height: 290.0 };

    /// Lays out strips, with their figures at the right.
    pub fn of_strips(data: &Strips, size: Size) -> Self {
        let mut chart = Self::new(size);
        chart.scene.describe(&describe(data));
        let plain = data.strips.iter().filter(|strip| strip.slo.is_none());
        let mut whole = Field {
            across: &data.time,
            up: &data.time,
            left: margin_for(plain.flat_map(|strip| &strip.axis.ticks).map(|tick| &tick.text)),
            right: size.width - if size.width < 560.0 { 150.0 } else { 195.0 },
            top: 2.0 * LINE + 2.0,
            bottom: size.height - LINE - 7.0,
        };
        if let Some((at_ms, name)) = &data.fault {
            whole.top += chart.fault(&whole, *at_ms, name);
        }
        for (ink, spans) in [(Ink::Muted, &data.downtimes), (Ink::Bad, &data.partitions)] {
            for span in spans {
                chart.fill(
                    ink,
                    0.09,
                    [whole.x(span.from_ms), whole.x(span.to_ms)],
                    [whole.top, whole.bottom],
                );
            }
        }
        chart.markers(&whole, &data.marks);
        chart.ticks_below(&whole);
        let mut top = whole.top;
        for (strip, height) in data.strips.iter().zip(heights(&data.strips, &whole)) {
            let row = Field { up: &strip.axis, top, bottom: top + height, ..whole };
            match &strip.slo {
                Some(slo) => chart.slo_strip(&row, strip, slo),
                None => chart.plain_strip(&row, strip),
            }
            top += height;
        }
        chart
    }

    fn plain_strip(&mut self, row: &Field<'_>, strip: &Strip) {
        let field = Field { top: row.top + LINE + 2.0, ..*row };
        self.figures(row, &strip.lines);
        self.grid(&field);
        if let Some(note) = &strip.note {
            let first =
                Text::note(Point::new(row.left + GAP, row.top + 11.0), "").aligned(Align::Start);
            self.try_lines(&first, &abridge(note, row.right - row.left - GAP, 1));
        }
        let radius = if row.across.unit == Unit::Count { 13.0 } else { 3.0 };
        for (index, line) in strip.lines.iter().enumerate().rev() {
            let ink = if line.is_harm { Ink::Bad } else { Ink::Data };
            self.line(
                &field,
                &line.values,
                ink,
                if index == 0 { Stroke::Solid } else { Stroke::Dashed },
                radius,
            );
        }
        for line in &strip.lines {
            for label in &line.labels {
                self.phase_label(&field, label, line.is_harm);
            }
        }
    }

    /// Writes the figure of a phase near its line, unless the phase is too short for it.
    fn phase_label(&mut self, field: &Field<'_>, label: &PhaseLabel, is_harm: bool) {
        let [left, right] = [label.span.from_ms, label.span.to_ms].map(|at_ms| field.x(at_ms));
        let lines = wrap(&label.text, right - left);
        // A figure stays on one line with its unit.
        let max_lines = if label.text.len() > 15 { 2 } else { 1 };
        if !fits(&lines, right - left, max_lines) {
            return;
        }
        let height = LINE * lines.len() as f64;
        let tops = [0.0, -LINE, LINE, 2.0 * LINE]
            .map(|offset| field.y(label.value) - height - 1.0 + offset);
        tops.into_iter()
            .filter(|top| *top >= field.top - LINE - 2.0 && top + height <= field.bottom)
            .any(|top| {
                self.try_lines(
                    &Text::note(Point::new(left.midpoint(right), top + LINE / 2.0), "")
                        .strong()
                        .bad_if(is_harm),
                    &lines,
                )
            });
    }

    fn slo_strip(&mut self, row: &Field<'_>, strip: &Strip, slo: &SloRow) {
        let height = statement_height(slo, row);
        let statement = Rect::from_left(
            Point::new(row.left, row.top + height / 2.0),
            row.right - row.left,
            height,
        );
        self.scene.reserve(statement);
        self.statements.push(statement);
        self.slo_figure(row, &strip.lines[0], slo);
        for (severity, ink, thickness) in
            [(Severity::Warning, Ink::Warning, 3.0), (Severity::Page, Ink::Bad, 7.0)]
        {
            for (_, span) in slo
                .alerts
                .iter()
                .filter(|(other, span)| *other == severity && span.to_ms > row.across.from)
            {
                let middle = row.bottom - 4.0;
                self.fill(
                    ink,
                    1.0,
                    [row.x(span.from_ms), row.x(span.to_ms)],
                    [middle - thickness / 2.0, middle + thickness / 2.0],
                );
            }
        }
        let field = Field { top: row.top + height, bottom: row.bottom - 11.0, ..*row };
        if field.bottom - field.top >= 8.0 {
            let field = if slo.falls {
                Field { top: field.bottom, bottom: field.top, ..field }
            } else {
                field
            };
            self.trace(Ink::Muted, Form::Dashed(1.0), field.level(slo.limit.value));
            self.line(&field, &strip.lines[0].values, Ink::Data, Stroke::Solid, 3.0);
        }
    }
}

fn statement_height(slo: &SloRow, field: &Field<'_>) -> f64 {
    LINE * wrap(&slo.statement(), field.right - field.left).len() as f64 + 4.0
}

/// Divides the height of the chart among its strips.
fn heights(strips: &[Strip], whole: &Field<'_>) -> Vec<f64> {
    let fixed =
        |strip: &Strip| strip.slo.as_ref().map_or(0.0, |slo| statement_height(slo, whole) + 8.0);
    let free = whole.bottom - whole.top - strips.iter().map(fixed).sum::<f64>();
    let is_in_trouble = |strip: &Strip| {
        strip
            .slo
            .as_ref()
            .is_some_and(|slo| slo.severity != Severity::Fine || strip.lines[0].is_alarming)
    };
    let is_tight =
        free > 0.0 && free < SLO_PLOT * strips.len() as f64 && strips.iter().any(is_in_trouble);
    let weight = |(index, strip): (usize, &Strip)| match strip.slo {
        None if index == 0 && strip.axis.unit == Unit::Share => FIRST_WEIGHT,
        Some(_) if is_tight && !is_in_trouble(strip) => 0.0,
        _ => 1.0,
    };
    let weights = strips.iter().enumerate().map(weight);
    let total: f64 = weights.clone().sum();
    strips.iter().zip(weights).map(|(strip, weight)| fixed(strip) + free * weight / total).collect()
}

/// Describes the chart for screen readers: its figures, those of the phases, and the changes.
fn describe(data: &Strips) -> String {
    let time = |at_ms| data.time.format_value(at_ms);
    let mut sentences = Vec::new();
    for strip in &data.strips {
        for line in &strip.lines {
            let figure = line.figure.as_deref().unwrap_or("\u{2013}");
            sentences.push(match &strip.slo {
                Some(slo) => format!("{}: {figure}, {}", slo.statement(), slo.verdict),
                None => format!("{figure} {}", line.name),
            });
            sentences.extend(
                line.labels
                    .iter()
                    .map(|label| format!("{}: {}", time(label.span.from_ms), label.text)),
            );
        }
        sentences.extend(strip.slo.as_ref().and_then(|slo| slo.budget).map(describe_budget));
        sentences.extend(strip.note.clone());
    }
    sentences.extend(data.fault.iter().map(|(at_ms, name)| format!("{}: {name}", time(*at_ms))));
    sentences
        .extend(data.marks.iter().map(|mark| format!("{}: {}", time(mark.at_ms), mark.label())));
    text!("A chart. {facts}", facts = sentences.join(". ") + ".")
}
