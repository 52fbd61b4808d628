//! The layout of "After a write" under traffic: a row for each write's window, above the staleness curve.

use ringside_lab::Duration;
use ringside_lab::axis::{Axis, Scale, Tick, Unit};
use ringside_lab::format::configured_duration_ms;
use ringside_lab::plot::Plot;
use ringside_lab::views::staleness::windows::ReadAfterWrite;
use ringside_language::{count, text};

use super::plot::plot_edges;
use super::{Chart, Field, Form, GAP, Ink, LINE, Trace};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Rect, Size, Text, TextStyle};
use crate::views::cases::CaseMessage;
use crate::views::staleness::WindowPlot;

/// The share of the height that the windows take.
const UPPER_SHARE: f64 = 0.56;
const AREA_OPACITY: f64 = 0.26;
const FRESH: Form = Form::Dots(2.2);
const STALE: Form = Form::Dots(5.0);
/// The outline of the windows before the last change.
const EARLIER: Form = Form::Line(2.0);
/// The room on the right of both plots, for a label such as "later: 0.5%".
const LABEL_ROOM: f64 = 95.0;

impl Chart {
    pub fn of_windows(
        upper: &WindowPlot,
        plot: &Plot,
        legend: &[String],
        description: &str,
        size: Size,
    ) -> Self {
        let mut chart = Self::new(size);
        let height = UPPER_SHARE * size.height;
        let [left, right] = plot_edges(plot, size);
        let names_width =
            row_names().iter().map(|name| TextStyle::Note.width(name)).fold(0.0, f64::max);
        // The right edge must not move when the lower plot gets a label there.
        let edges = [left.max(names_width + 2.0 * GAP), right.min(size.width - LABEL_ROOM)];
        chart.windows(upper, height, edges);
        // A small plot has room only for the names of the line and the dots.
        let is_small = size.height - height < 11.0 * LINE || size.width < 30.0 * LINE;
        let legend = if is_small { &legend[..legend.len().min(2)] } else { legend };
        chart.with_plot(plot, legend, description, height, edges)
    }

    fn windows(&mut self, plot: &WindowPlot, height: f64, [left, right]: [f64; 2]) {
        let WindowPlot { windows, axis_ms, .. } = plot;
        let time = time_axis(*axis_ms);
        let title = count!(
            windows.lengths.len() as u64,
            "The last # write",
            "The last # writes, one per row"
        );
        self.scene
            .text(Text::note(Point::new(1.0, LINE / 2.0), &title).strong().aligned(Align::Start));
        let top = self
            .window_legend(TextStyle::StrongNote.width(&title), !plot.earlier_lengths.is_empty())
            + LINE;
        let field = Field {
            across: &time,
            up: &time,
            left,
            right,
            top,
            bottom: height - 2.0 * LINE,
            stretch: None,
        };
        for (name, y) in row_names().into_iter().zip([field.top + GAP, field.bottom - GAP]) {
            self.scene.try_text(Text::note(Point::new(1.0, y), name).aligned(Align::Start));
        }
        self.ticks_below(&field);
        let y = |row: f64| {
            field.top + (field.bottom - field.top) * row / windows.lengths.len().max(1) as f64
        };
        let edge = [field.bottom, field.top].map(|y| Point::new(left, y));
        let width = self.scene.size.width;
        self.traces.push(Trace {
            ink: Ink::Bad,
            opacity: AREA_OPACITY,
            form: Form::Area,
            points: [edge.to_vec(), outline(&windows.lengths, &field, width)].concat(),
        });
        self.trace(Ink::Muted, EARLIER, outline(&plot.earlier_lengths, &field, width));
        self.trace(Ink::Data, Form::Dashed(2.0), edge.into());
        // A stale read beyond the axis stands in the margin.
        let place = |read: &ReadAfterWrite| {
            let ms = read.delay.as_ms();
            Point::new(
                if ms > *axis_ms { field.right + LINE } else { field.x(ms) },
                y(read.row as f64 + 0.5),
            )
        };
        let fresh =
            windows.reads.iter().filter(|read| !read.is_stale && read.delay.as_ms() <= *axis_ms);
        let stale = windows.reads.iter().filter(|read| read.is_stale);
        self.traces.push(Trace {
            ink: Ink::Muted,
            opacity: 0.6,
            form: FRESH,
            points: fresh.map(place).collect(),
        });
        self.trace(Ink::Bad, STALE, stale.clone().map(place).collect());
        self.scene.cases.extend(stale.map(|read| {
            (Rect::square(place(read), 24.0), CaseMessage::ShowStaleRead(read.request))
        }));
        self.scene.describe(&text!(
            "{title}: {number} with a window. Stale reads after them: {stale}.",
            number = windows.nonempty().len(),
            stale = self.scene.cases.len()
        ));
    }

    /// Explains the area and the dots, beside the title or below it. Returns the height of that line.
    fn window_legend(&mut self, title_width: f64, has_earlier: bool) -> f64 {
        let mut entries = vec![
            (text!("a replica lacks it"), Ink::Bad, Form::Area),
            (text!("fresh read"), Ink::Muted, FRESH),
            (text!("stale read" in "legend"), Ink::Bad, STALE),
        ];
        entries.extend(has_earlier.then_some((text!("before"), Ink::Muted, EARLIER)));
        let width = |name: &str| TextStyle::Note.width(name) + LINE + GAP;
        let mut x = (self.scene.size.width
            - entries.iter().map(|(name, ..)| width(name)).sum::<f64>())
        .max(0.0);
        let y = LINE * if x > title_width + GAP { 0.5 } else { 1.5 };
        for (name, ink, form) in entries {
            if form == Form::Area {
                self.fill(ink, AREA_OPACITY, [x, x + 14.0], [y - 7.0, y + 7.0]);
            } else if form == EARLIER {
                self.trace(ink, form, vec![Point::new(x, y), Point::new(x + 14.0, y)]);
            } else {
                self.trace(ink, form, vec![Point::new(x + 7.0, y)]);
            }
            self.scene.try_text(Text::note(Point::new(x + LINE, y), name).aligned(Align::Start));
            x += width(name);
        }
        y
    }
}

/// Returns the line along the ends of some windows. A window beyond the axis reaches the edge of the chart.
fn outline(lengths: &[Option<Duration>], field: &Field<'_>, chart_width: f64) -> Vec<Point> {
    let row_height = (field.bottom - field.top) / lengths.len() as f64;
    let mut points = Vec::new();
    for (length, row) in lengths.iter().zip(0..) {
        let on_axis = length.filter(|length| length.as_ms() <= field.across.to);
        let x = on_axis.map_or(chart_width, |length| field.x(length.as_ms()));
        points.extend(
            [row, row + 1].map(|row| Point::new(x, field.top + f64::from(row) * row_height)),
        );
    }
    points
}

fn row_names() -> [&'static str; 2] {
    [text!("shortest"), text!("longest")]
}

pub(super) fn time_axis(axis_ms: f64) -> Axis {
    let tick = |fifth: u8| {
        let value = axis_ms * f64::from(fifth) / 5.0;
        Tick {
            value,
            text: if fifth == 0 { text!("ok").to_owned() } else { configured_duration_ms(value) },
        }
    };
    Axis {
        name: text!("time since the write").to_owned(),
        scale: Scale::Linear,
        unit: Unit::Ms,
        from: 0.0,
        to: axis_ms,
        ticks: (0..=5).map(tick).collect(),
    }
}
