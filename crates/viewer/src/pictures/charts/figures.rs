//! The present figures, at the right of the strips.

use ringside_lab::slo::Severity;
use ringside_language::text;

use super::{Chart, Field, GAP, Ink, LINE, abridge, fits, wrap};
use crate::drawing::strips::{Series, SloRow};
use crate::format::whole_percent;
use crate::pictures::Point;
use crate::pictures::scene::{Align, Text, TextColour, TextStyle};

/// The distance between a plot and its figures.
const INDENT: f64 = 14.0;

impl Chart {
    /// Writes the figure and the name of each line: below each other, or side by side in a low strip.
    pub(super) fn figures(&mut self, row: &Field<'_>, lines: &[Series]) {
        let left = row.right + INDENT;
        let width = self.scene.size.width - left - 1.0;
        let slot = (row.bottom - row.top) / lines.len() as f64;
        for (index, line) in lines.iter().enumerate() {
            let figure = line.figure.as_deref().unwrap_or("\u{2013}");
            let middle = row.top + slot * (index as f64 + 0.5);
            let name = abridge(&line.name, width, if slot >= 3.0 * LINE { 2 } else { 1 });
            let height = |style: TextStyle| 1.1 * style.size() + LINE * name.len() as f64;
            let large = [TextStyle::Huge, TextStyle::Big]
                .into_iter()
                .find(|style| 1.2 * height(*style) <= slot && style.width(figure) <= width);
            let style = large.unwrap_or(TextStyle::Word);
            let note = |x, y| Text::note(Point::new(x, y), "").aligned(Align::Start);
            let mut y = middle;
            if height(style) <= slot {
                y += (style.size() - height(style)) / 2.0;
                self.try_lines(&note(left, y + 0.6 * style.size() + LINE / 2.0), &name);
            } else {
                let taken = style.width(figure) + GAP;
                self.try_lines(&note(left + taken, y), &abridge(&line.name, width - taken, 1));
            }
            self.scene.try_text(
                Text::new(style, Point::new(left, y), figure)
                    .aligned(Align::Start)
                    .bad_if(line.is_alarming),
            );
        }
    }

    /// Writes the figure and the verdict of an SLO, and below them its error budget.
    pub(super) fn slo_figure(&mut self, row: &Field<'_>, line: &Series, slo: &SloRow) {
        let left = row.right + INDENT;
        let right = self.scene.size.width - 1.0;
        let (ink, tone) = match slo.severity {
            Severity::Warning => (Ink::Warning, TextColour::Warning),
            Severity::Fine if !line.is_alarming => (Ink::Data, TextColour::Plain),
            _ => (Ink::Bad, TextColour::Bad),
        };
        let figure = line.figure.as_deref().unwrap_or("\u{2013}");
        let room = right - left - TextStyle::Note.width(slo.verdict) - GAP;
        let is_large = row.bottom - row.top >= 64.0 && TextStyle::Big.width(figure) <= room;
        let style = if is_large { TextStyle::Big } else { TextStyle::StrongNote };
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
