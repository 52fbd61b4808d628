//! The one model of a chart: traces and texts, laid out in scene units. `web` only paints it.

mod freshness;
mod markers;
mod one_write;
mod plot;
mod rows;
mod slo_rows;
mod steps;
mod strips;
mod windows;

use std::ops::Range;

use ringside_lab::axis::Axis;
use ringside_lab::plot::Stroke;
use ringside_lab::timeline::Among;

use crate::drawing::Point;
use crate::drawing::scene::{
    Align, Highlight, NoteRoom, Rect, Scene, Size, Text, TextStyle, with_notes,
};
use crate::views::cases::CaseMessage;
use crate::views::staleness::strips::TimeSpan;
pub use freshness::Freshness;
pub use markers::PlacedMark;

/// The distance between two lines of small text.
const LINE: f64 = 18.0;

/// The distance between a text and what it labels.
const GAP: f64 = 6.0;

/// The distance between the edge of a card and its contents.
const PADDING: f64 = 10.0;

/// The opacity of the rows that are not highlighted. The stylesheet has the same for texts.
const DIMMED_OPACITY: f64 = 0.22;

/// A chart that is ready to be painted.
#[derive(Clone, Debug, PartialEq)]
pub struct Chart {
    /// The lines, bands and dots, from back to front.
    pub traces: Vec<Trace>,
    /// The texts, which lie on top, and the description.
    pub scene: Scene,
    /// The markers that have a label.
    pub marks: Vec<PlacedMark>,
    /// For each SLO, the area of its statement, which holds a button.
    pub statements: Vec<Rect>,
    /// The area of the button that lies over the name of the percentile, and changes it.
    pub percentile_button: Option<Rect>,
    /// The name of each row, with the indices of its traces.
    rows: Vec<(String, Range<usize>)>,
}

/// Some points, and how they are painted.
#[derive(Clone, Debug, PartialEq)]
pub struct Trace {
    /// The colour.
    pub ink: Ink,
    /// The opacity, from 0 to 1.
    pub opacity: f64,
    /// What the points form.
    pub form: Form,
    /// The points.
    pub points: Vec<Point>,
}

impl Trace {
    /// Lists rectangles that cover it.
    pub fn areas(&self) -> Vec<Rect> {
        let dots = self.points.iter().map(|point| Rect::square(*point, GAP));
        match self.form {
            Form::Area => Vec::from_iter(dots.reduce(Rect::union)),
            Form::Dots(_) | Form::Rings(_) => dots.collect(),
            Form::Line(_) | Form::Dashed(_) => {
                dots.clone().zip(dots.skip(1)).map(|(start, end)| start.union(end)).collect()
            }
        }
    }
}

/// The colour of a trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ink {
    /// For measurements.
    Data,
    /// For limits, markers and intervals.
    Muted,
    /// For the background of a row.
    Card,
    /// For the grid.
    Grid,
    /// Red.
    Bad,
    /// Amber.
    Warning,
}

/// What the points of a trace form.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Form {
    /// A line of this width.
    Line(f64),
    /// A dashed line of this width.
    Dashed(f64),
    /// A filled polygon.
    Area,
    /// Filled dots of this radius.
    Dots(f64),
    /// Hollow dots of this radius.
    Rings(f64),
}

/// The rectangle between two axes.
#[derive(Clone, Copy)]
struct Field<'axes> {
    across: &'axes Axis,
    up: &'axes Axis,
    left: f64,
    right: f64,
    top: f64,
    bottom: f64,
    stretch: Option<Stretch>,
}

/// A span of the horizontal axis that is drawn wider. It may lie before the start of the axis.
#[derive(Clone, Copy)]
struct Stretch {
    span: TimeSpan,
    extra_width: f64,
}

impl Field<'_> {
    fn x(&self, at: f64) -> f64 {
        let position = self.across.position(at);
        let shift = self.stretch.map_or(0.0, |Stretch { span, extra_width }| {
            let passed = ((at - span.from_ms) / (span.to_ms - span.from_ms)).clamp(0.0, 1.0);
            extra_width * (passed - position)
        });
        self.left + position * (self.right - self.left) + shift
    }

    fn y(&self, value: f64) -> f64 {
        self.bottom - self.up.position(value) * (self.bottom - self.top)
    }

    fn point(&self, at: f64, value: f64) -> Point {
        Point::new(self.x(at), self.y(value))
    }

    /// Returns the ends of a horizontal line at a value.
    fn level(&self, value: f64) -> Vec<Point> {
        vec![Point::new(self.left, self.y(value)), Point::new(self.right, self.y(value))]
    }
}

impl Chart {
    fn new(size: Size) -> Self {
        Self {
            traces: Vec::new(),
            scene: Scene::new(size),
            marks: Vec::new(),
            statements: Vec::new(),
            percentile_button: None,
            rows: Vec::new(),
        }
    }

    /// Lays out a chart with its highlight and its notes. A note stands in its own row, and points at the highest value.
    pub fn directed(size: Size, highlight: &Highlight, lay_out: impl Fn(Size) -> Self) -> Self {
        let with_rooms = |size| {
            let mut chart = lay_out(size);
            for (name, own) in
                chart.rows.iter().filter(|(name, _)| highlight.note_on(name).is_some())
            {
                let is_data =
                    |trace: &&Trace| matches!(trace.ink, Ink::Data | Ink::Bad | Ink::Warning);
                let values = chart.traces[own.clone()]
                    .iter()
                    .filter(is_data)
                    .flat_map(|trace| &trace.points);
                let peak = values.min_by(|one, other| one.y.total_cmp(&other.y));
                let target = peak.map(|peak| Rect::square(*peak, GAP));
                let drawn = chart.traces.iter().filter(|trace| trace.ink != Ink::Card);
                let taken = drawn.flat_map(Trace::areas).collect();
                chart.scene.add_note_room(NoteRoom { name: name.clone(), target, taken });
            }
            Some(chart)
        };
        let chart = with_notes(size, highlight, with_rooms, |chart| &mut chart.scene);
        let mut chart = chart.expect("every size has a chart");
        chart.highlight(highlight);
        chart
    }

    /// Like [`Scene::highlight`], for the texts and the traces.
    pub fn highlight(&mut self, highlight: &Highlight) -> bool {
        let is_shown = self.scene.highlight(highlight);
        for (_, traces) in
            self.rows.iter().filter(|(name, _)| is_shown && !highlight.names.contains(name))
        {
            self.traces[traces.clone()]
                .iter_mut()
                .for_each(|trace| trace.opacity *= DIMMED_OPACITY);
        }
        is_shown
    }

    /// Lists the areas in which a click opens a case: one for each plot, with the case that the keyboard opens.
    pub fn areas_of_cases(&self) -> Vec<(Rect, CaseMessage)> {
        let is_same_plot = |one: &CaseMessage, other: &CaseMessage| match (one, other) {
            (CaseMessage::Show(one, _), CaseMessage::Show(other, _)) => one == other,
            _ => true,
        };
        let plots = self.scene.cases.chunk_by(|(_, one), (_, other)| is_same_plot(one, other));
        let area_of = |plot: &[(Rect, CaseMessage)]| {
            let area = plot.iter().map(|(area, _)| *area).reduce(Rect::union)?;
            let latest = match &plot.last()?.1 {
                CaseMessage::Show(kind, _) => CaseMessage::Show(*kind, Among::All),
                read => read.clone(),
            };
            Some((area, latest))
        };
        plots.filter_map(area_of).collect()
    }

    fn trace(&mut self, ink: Ink, form: Form, points: Vec<Point>) {
        self.traces.push(Trace { ink, opacity: 1.0, form, points });
    }

    fn fill(&mut self, ink: Ink, opacity: f64, [left, right]: [f64; 2], [top, bottom]: [f64; 2]) {
        let points = vec![
            Point::new(left, top),
            Point::new(right, top),
            Point::new(right, bottom),
            Point::new(left, bottom),
        ];
        self.traces.push(Trace { ink, opacity, form: Form::Area, points });
    }

    /// Adds a line, with gaps where nothing was measured. A lone value becomes a dot of the given radius.
    fn line(
        &mut self,
        field: &Field<'_>,
        values: &[(f64, Option<f64>)],
        ink: Ink,
        stroke: Stroke,
        radius: f64,
    ) {
        for piece in values.split(|(_, value)| value.is_none()).filter(|piece| !piece.is_empty()) {
            let points = piece.iter().filter_map(|(at, value)| Some(field.point(*at, (*value)?)));
            self.stroke(ink, stroke, radius, points.collect());
        }
    }

    /// Adds a line through some points, or a dot of the given radius at a lone point.
    fn stroke(&mut self, ink: Ink, stroke: Stroke, radius: f64, points: Vec<Point>) {
        let form = match stroke {
            _ if points.len() == 1 => Form::Dots(radius),
            Stroke::Solid | Stroke::Grey => Form::Line(2.5),
            Stroke::Thin => Form::Line(1.0),
            Stroke::Dashed => Form::Dashed(2.0),
            Stroke::Dotted => Form::Dots(2.5),
        };
        let opacity = if stroke == Stroke::Grey { 0.35 } else { 1.0 };
        self.traces.push(Trace { ink, opacity, form, points });
    }

    /// Adds the ticks of the vertical axis, with their grid lines. Its top is labelled first, because that gives the scale.
    fn grid(&mut self, field: &Field<'_>) {
        for tick in field.up.ticks.last().into_iter().chain(&field.up.ticks) {
            let label = Text::note(Point::new(field.left - GAP, field.y(tick.value)), &tick.text);
            if self.scene.try_text(label.aligned(Align::End)) {
                self.trace(Ink::Grid, Form::Line(1.0), field.level(tick.value));
            }
        }
    }

    /// Labels the ticks of the horizontal axis, as far as they have room.
    fn ticks_below(&mut self, field: &Field<'_>) {
        let mut taken = f64::NEG_INFINITY;
        for tick in &field.across.ticks {
            let half = TextStyle::Note.width(&tick.text) / 2.0;
            let x = field.x(tick.value).max(half + 0.5);
            if x - half > taken
                && self.scene.try_text(Text::note(Point::new(x, field.bottom + 16.0), &tick.text))
            {
                taken = x + half + GAP;
            }
        }
    }

    /// Writes lines below each other, in the manner and from the place of `first`. Returns `false` and writes nothing
    /// unless all of them have room.
    fn try_lines(&mut self, first: &Text, lines: &[String]) -> bool {
        let line = |(row, content): (u32, &String)| Text {
            at: first.at.moved(0.0, f64::from(row) * LINE),
            content: content.clone(),
            ..first.clone()
        };
        let texts: Vec<Text> = (0..).zip(lines).map(line).collect();
        let has_room = texts.iter().all(|text| self.scene.is_free(text.area()));
        for text in texts.into_iter().filter(|_| has_room) {
            self.scene.text(text);
        }
        has_room
    }
}

/// Returns the width that the longest of some small texts needs beside a plot.
fn margin_for<'text>(texts: impl Iterator<Item = &'text String>) -> f64 {
    texts.map(|text| TextStyle::Note.width(text)).fold(0.0, f64::max) + GAP + 1.0
}

/// Splits a text at the spaces where a line may end, so that `W 2`, `4 s` and `A → B` each stay together.
fn words(text: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    for word in text.split(' ') {
        match words.last_mut() {
            Some(last)
                if ["N", "R", "W"].contains(&last.as_str())
                    || ["s", "ms", "→"].contains(&word.trim_end_matches(','))
                    || last.ends_with('→') =>
            {
                last.extend([" ", word]);
            }
            _ => words.push(word.to_owned()),
        }
    }
    words
}

/// Breaks a small text into lines. Only a single word can exceed the width.
fn wrap(text: &str, width: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in words(text) {
        match lines.last_mut() {
            Some(line) if TextStyle::Note.width(&format!("{line} {word}")) <= width => {
                line.extend([" ", &word]);
            }
            _ => lines.push(word),
        }
    }
    lines
}

/// Whether wrapped lines fit into a width and a number of lines.
fn fits(lines: &[String], width: f64, max_lines: usize) -> bool {
    lines.len() <= max_lines && lines.iter().all(|line| TextStyle::Note.width(line) <= width)
}

/// Like [`wrap`], but leaves out the last words, behind an ellipsis, until the text fits.
fn abridge(text: &str, width: f64, max_lines: usize) -> Vec<String> {
    let shorter = text.rmatch_indices(' ').map(|(end, _)| format!("{}…", &text[..end]));
    let mut candidates =
        std::iter::once(text.to_owned()).chain(shorter).map(|text| wrap(&text, width));
    candidates
        .find(|lines| fits(lines, width, max_lines))
        .unwrap_or_else(|| vec![TextStyle::Note.fit(text, width)])
}
