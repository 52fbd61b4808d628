//! The layout of strips on one time axis. It reads as a table: a card for each quantity, and a column for each phase.

use ringside_language::text;

use super::markers::compared_labels;
use super::rows::RowStyle;
use super::slo_rows::{describe_budget, figures_left, statement_height};
use super::{Chart, Field, Form, GAP, Ink, LINE, PADDING, Stretch, fits, wrap};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Rect, Size, Text, TextStyle};
use crate::views::staleness::strips::{NamedPhase, Series, Strip, Strips};

/// The height that a plot should have. Below it, strips that the caption is not about fold.
const LEAST_PLOT: f64 = 32.0;

/// The height of the plots that the caption is about, in heights of the others.
const SUBJECT_WEIGHT: f64 = 2.0;

/// The least width of the column of the present phase.
const PRESENT_WIDTH: f64 = 118.0;

/// The least width of the column of the phase with which the present one is compared.
const BEFORE_WIDTH: f64 = 76.0;

/// The largest share of the width that the name of a compared phase may claim.
const MAX_COLUMN_SHARE: f64 = 0.42;

/// The distance between two cards.
const CARD_GAP: f64 = 4.0;
const CORNER_RADIUS: f64 = 8.0;

impl Chart {
    /// The smallest size in which strips can be read.
    pub const LEAST_FOR_STRIPS: Size = Size { width: 420.0, height: 290.0 };

    /// Lays out strips.
    pub fn of_strips(data: &Strips, size: Size) -> Self {
        let mut chart = Self::new(size);
        chart.scene.describe(&describe(data));
        let style = RowStyle::new(&data.strips, size);
        let slo = data.strips.first().and_then(|strip| strip.slo.as_ref());
        let [left, end] = if slo.is_some() {
            [PADDING, figures_left(size.width)]
        } else {
            [style.left, size.width]
        };
        let (length, stretch) = axis_length(data, end - left);
        let mut whole = Field {
            stretch,
            across: &data.time,
            up: &data.time,
            left,
            right: left + length,
            top: 2.0 * LINE + 8.0,
            bottom: size.height - LINE - 7.0,
        };
        let labels = compared_labels(&whole, data, end);
        whole.top += LINE
            * labels.iter().map(|label| label.lines.len().saturating_sub(2)).max().unwrap_or(0)
                as f64;
        if let Some((at_ms, name)) = &data.fault {
            whole.top += chart.fault(&whole, *at_ms, name);
        }
        if let Some(slo) = slo {
            let heading = Text::note(Point::new(end, whole.top - 17.0), &slo.period);
            chart.scene.try_text(heading.aligned(Align::Start));
        }
        for span in &data.faults {
            let bar = [whole.top - 7.0, whole.top - 3.0];
            chart.fill(Ink::Bad, 1.0, [whole.x(span.from_ms), whole.x(span.to_ms)], bar);
        }
        chart.markers(&whole, data, labels, end);
        chart.ticks_below(&whole);
        chart.scene.keep_bright();
        let markers = std::mem::take(&mut chart.traces);
        let head = |strip: &Strip| match &strip.slo {
            Some(slo) => statement_height(slo, size.width) + 10.0,
            None => style.head_height(strip),
        };
        let taken: f64 = data.strips.iter().map(|strip| head(strip) + CARD_GAP).sum();
        let plots = plot_heights(&data.strips, whole.bottom - whole.top - taken + CARD_GAP);
        let mut top = whole.top;
        for (strip, plot) in data.strips.iter().zip(plots) {
            let row = Field { up: &strip.axis, top, bottom: top + head(strip) + plot, ..whole };
            let first_shape = chart.scene.next_shape();
            let first_trace = chart.traces.len();
            chart.card(&row);
            match &strip.slo {
                Some(slo) => chart.slo_row(&row, strip, slo),
                None => chart.row(&row, strip, style),
            }
            let area = Rect::between([0.0, size.width], [row.top, row.bottom]);
            chart.scene.name_since(first_shape, strip.name.clone());
            chart.scene.label_thing(strip.name.clone(), strip.title.clone(), area);
            chart.rows.push((strip.name.clone(), first_trace..chart.traces.len()));
            top = row.bottom + CARD_GAP;
        }
        chart.traces.extend(markers);
        chart
    }

    /// Adds the background of a row, with round corners.
    fn card(&mut self, row: &Field<'_>) {
        let [left, top] = [1.0, row.top].map(|edge| edge + CORNER_RADIUS);
        let [right, bottom] =
            [self.scene.size.width - 1.0, row.bottom].map(|edge| edge - CORNER_RADIUS);
        let mut outline = Vec::new();
        for (quarter, (x, y)) in
            (0..).zip([(right, top), (right, bottom), (left, bottom), (left, top)])
        {
            let turns = (0..4).map(|step| f64::from(3 * quarter + step) / 12.0);
            outline.extend(turns.map(|turn| Point::polar(turn, CORNER_RADIUS).moved(x, y)));
        }
        outline.push(outline[0]);
        self.trace(Ink::Card, Form::Area, outline.clone());
        self.trace(Ink::Grid, Form::Line(1.0), outline);
    }
}

/// Returns the length of the time axis within a width. It leaves room for the name and the figures of the present phase,
/// and stretches the phase before it if that is too narrow for its own.
fn axis_length(data: &Strips, width: f64) -> (f64, Option<Stretch>) {
    let figures = data.strips.iter().filter_map(|strip| strip.lines[0].figures.last());
    let starts =
        figures.map(|figure| figure.span.from_ms).chain(data.marks.last().map(|mark| mark.at_ms));
    let last_start = data.time.position(starts.fold(data.time.from, f64::max));
    let [present, before] = data.compared_phases();
    let column = |phase, least| column_width(data, phase, least, MAX_COLUMN_SHARE * width);
    let past_width = width - present.map_or(PRESENT_WIDTH, |phase| column(phase, PRESENT_WIDTH));
    // Returns the length of an even axis, if a share of it has a fixed width instead.
    let length_with = |share: f64, fixed: f64| {
        let up_to_present = (past_width - fixed).max(1.0) / (last_start - share).max(0.0);
        up_to_present.min((width - PADDING - fixed) / (1.0 - share))
    };
    let even_length = length_with(0.0, 0.0);
    let Some(before) = before else { return (even_length, None) };
    let share = data.time.position(before.span.to_ms) - data.time.position(before.span.from_ms);
    let needed = column(before, BEFORE_WIDTH);
    let length = even_length.min(length_with(share, needed));
    let extra_width = (needed - share * length).max(0.0);
    (length + extra_width, Some(Stretch { span: before.span, extra_width }))
}

/// Returns the width that a phase needs for its figures, and for its name in two lines if `most` allows that.
fn column_width(data: &Strips, phase: &NamedPhase, least: f64, most: f64) -> f64 {
    let figures = data.strips.iter().flat_map(|strip| &strip.lines).flat_map(|line| &line.figures);
    let own = figures.filter(|figure| figure.span == phase.span);
    let mut width =
        own.map(|figure| TextStyle::StrongNote.width(&figure.text) + PADDING).fold(least, f64::max);
    let name = phase.name();
    while width + GAP <= most && !fits(&wrap(&name, width - PADDING), width - PADDING, 2) {
        width += GAP;
    }
    width
}

/// Divides the free height among the plots. A strip in which nothing has happened needs none.
fn plot_heights(strips: &[Strip], free: f64) -> Vec<f64> {
    let are_all_idle = strips.iter().all(|strip| strip.is_idle);
    let is_roomy = free >= LEAST_PLOT * (strips.len() as f64 + SUBJECT_WEIGHT);
    let weight = |strip: &Strip| match (strip.is_idle, strip.is_subject && is_roomy) {
        _ if free <= 0.0 || are_all_idle => 1.0,
        (true, _) => 0.0,
        (false, true) => SUBJECT_WEIGHT,
        (false, false) => 1.0,
    };
    let mut weights: Vec<f64> = strips.iter().map(weight).collect();
    // The first strip has the stale reads, which are the chart's subject.
    let must_stay =
        |index: &usize| !strips[*index].is_idle && (strips[*index].is_subject || *index == 0);
    let mut foldable: Vec<usize> =
        (0..strips.len()).rev().filter(|index| !must_stay(index)).collect();
    let can_fold = free > 0.0 && foldable.len() < strips.len();
    // Latency gives way first, because its figures say most without a plot.
    ringside_sorted::sort_few_by_key(&mut foldable, |index| strips[*index].percentile.is_none());
    for index in foldable.into_iter().filter(|_| can_fold) {
        if free < LEAST_PLOT * weights.iter().sum::<f64>() {
            weights[index] = 0.0;
        }
    }
    let total: f64 = weights.iter().sum();
    weights.into_iter().map(|weight| free * weight / total).collect()
}

/// Gives the figures of a line with the names of their phases, oldest first.
fn describe_figures(data: &Strips, line: &Series) -> String {
    let named = line.figures.iter().map(|figure| {
        let middle_ms = figure.span.from_ms.midpoint(figure.span.to_ms);
        let is_around =
            |phase: &&NamedPhase| (phase.span.from_ms..=phase.span.to_ms).contains(&middle_ms);
        match data.phases.iter().rfind(is_around) {
            Some(phase) => format!("{} ({})", figure.text, phase.name()),
            None => figure.text.clone(),
        }
    });
    named
        .reduce(|earlier, later| text!("{earlier}, then {later}"))
        .unwrap_or_else(|| line.figure().to_owned())
}

/// Describes the chart for screen readers: each line by its phases, and then the times of the changes.
fn describe(data: &Strips) -> String {
    let time = |at_ms| data.time.format_value(at_ms);
    let mut sentences = Vec::new();
    for strip in &data.strips {
        for line in &strip.lines {
            sentences.push(match &strip.slo {
                Some(slo) => format!(
                    "{}: {} ({}), {}",
                    slo.statement(),
                    line.figure(),
                    slo.period,
                    slo.verdict
                ),
                None => format!("{}: {}", strip.name_of(line), describe_figures(data, line)),
            });
        }
        sentences.extend(strip.slo.as_ref().and_then(|slo| slo.budget).map(describe_budget));
        sentences.extend(strip.note.clone());
    }
    sentences.extend(data.fault.iter().map(|(at_ms, name)| format!("{}: {name}", time(*at_ms))));
    sentences
        .extend(data.marks.iter().map(|mark| format!("{}: {}", time(mark.at_ms), mark.label())));
    text!("A chart. {facts}", facts = sentences.join(". ") + ".")
}
