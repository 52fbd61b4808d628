//! The contents of the card of an SLO: its statement, plot and alerts, and beside them its figure and budget.

use ringside_lab::plot::Stroke;
use ringside_lab::slo::Severity;
use ringside_language::text;

use super::{Chart, Field, Form, GAP, Ink, LINE, PADDING, fits, wrap};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Rect, Text, TextColour, TextStyle};
use crate::format::whole_percent;
use crate::views::staleness::strips::{Series, SloRow, Strip};

/// Returns where the column of figures begins in a chart of some width.
pub(super) fn figures_left(width: f64) -> f64 {
    width - if width < 560.0 { 150.0 } else { 200.0 }
}

/// Returns the width of a statement in a chart of some width.
fn statement_width(width: f64) -> f64 {
    figures_left(width) - 2.0 * PADDING
}

pub(super) fn statement_height(slo: &SloRow, width: f64) -> f64 {
    LINE * wrap(&slo.statement(), statement_width(width)).len() as f64 + 4.0
}

impl Chart {
    pub(super) fn slo_row(&mut self, row: &Field<'_>, strip: &Strip, slo: &SloRow) {
        let height = statement_height(slo, self.scene.size.width);
        let statement = Rect::from_left(
            Point::new(row.left, row.top + height / 2.0),
            statement_width(self.scene.size.width),
            height,
        );
        self.scene.reserve(statement);
        self.statements.push(statement);
        self.slo_figure(row, &strip.lines[0], slo);
        for (severity, ink, thickness) in
            [(Severity::Warning, Ink::Warning, 3.0), (Severity::Page, Ink::Bad, 6.0)]
        {
            for (_, span) in slo
                .alerts
                .iter()
                .filter(|(other, span)| *other == severity && span.to_ms > row.across.from)
            {
                let middle = row.bottom - 6.0;
                self.fill(
                    ink,
                    1.0,
                    [row.x(span.from_ms), row.x(span.to_ms)],
                    [middle - thickness / 2.0, middle + thickness / 2.0],
                );
            }
        }
        let field = Field { top: row.top + height, bottom: row.bottom - 12.0, ..*row };
        if field.bottom - field.top >= 8.0 {
            self.trace(Ink::Muted, Form::Dashed(1.0), field.level(slo.limit.value));
            self.line(&field, &strip.lines[0].values, Ink::Data, Stroke::Solid, 3.0);
        }
    }

    /// Writes the figure and the verdict of an SLO, and below them its error budget.
    fn slo_figure(&mut self, row: &Field<'_>, line: &Series, slo: &SloRow) {
        let left = figures_left(self.scene.size.width);
        let right = self.scene.size.width - PADDING;
        let (ink, tone) = match slo.severity {
            Severity::Warning => (Ink::Warning, TextColour::Warning),
            Severity::Fine if !slo.is_missed => (Ink::Data, TextColour::Plain),
            _ => (Ink::Bad, TextColour::Bad),
        };
        let figure = line.figure();
        let room = right - left - TextStyle::Note.width(slo.verdict) - GAP;
        let is_large = row.bottom - row.top >= 64.0 && TextStyle::Large.width(figure) <= room;
        let style = if is_large { TextStyle::Large } else { TextStyle::StrongNote };
        let y = row.top + 3.0 + style.size() / 2.0;
        self.scene.try_text(Text {
            tone,
            ..Text::new(style, Point::new(left, y), figure).aligned(Align::Start)
        });
        let mut write_verdict = |y| {
            let verdict =
                Text { tone, ..Text::note(Point::new(right, y), slo.verdict).aligned(Align::End) };
            self.scene.try_text(if ink == Ink::Data { verdict } else { verdict.strong() })
        };
        // A verdict without room beside the figure takes the place of the budget.
        if !write_verdict(y) && write_verdict(y + LINE) {
            return;
        }
        let Some(budget) = slo.budget else { return };
        let bar_top = row.top + 1.2 * style.size() + 3.0;
        let bar = [bar_top, bar_top + style.size() / 3.0];
        self.fill(Ink::Muted, 0.18, [left, right], bar);
        self.fill(ink, 1.0, [left, left + budget * (right - left)], bar);
        let words = wrap(&describe_budget(budget), right - left);
        if fits(&words, right - left, ((row.bottom - bar[1] - 3.0) / LINE) as usize) {
            self.try_lines(
                &Text::note(Point::new(left, bar[1] + 12.0), "").aligned(Align::Start),
                &words,
            );
        }
    }
}

pub(super) fn describe_budget(left: f64) -> String {
    if left > 0.0 {
        text!("{share} of the budget left", share = whole_percent(left))
    } else {
        text!("the budget is spent").to_owned()
    }
}
