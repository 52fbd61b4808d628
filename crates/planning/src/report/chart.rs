//! The charts of reports, as SVG.
//!
//! The colours for a light background are attributes, which every SVG renderer reads. The colours for a dark background
//! are in a stylesheet for screens, so print stays light.

use std::fmt::Write as _;

use ringside_lab::plot::{Line, Plot, PointSeries, Stroke};

use super::escape::markup;

/// The strokes of the first and the second run of a report.
pub(super) const STROKES: [Stroke; 2] = [Stroke::Solid, Stroke::Dashed];

/// A plot with its title and description.
#[derive(Debug)]
pub(super) struct Chart {
    /// The title, which also names the values.
    pub(super) title: String,
    /// A description in a sentence or two, for readers who cannot see the chart.
    pub(super) description: String,
    pub(super) plot: Box<Plot>,
}

/// The width and height of a chart, in SVG units.
const SIZE: (f64, f64) = (680.0, 300.0);
/// The area between the axes: left, top, right and bottom.
const AREA: [f64; 4] = [62.0, 30.0, 660.0, 226.0];
/// The approximate width of a letter.
const LETTER: f64 = 6.4;

/// A colour: the suffix of its CSS classes, its value on a light background, and its value on a dark background.
#[derive(Clone, Copy)]
struct Ink(&'static str, &'static str, &'static str);

const GROUND: Ink = Ink("ground", "#ffffff", "#14181e");
const TEXT: Ink = Ink("text", "#1c2127", "#e6e8eb");
const RULE: Ink = Ink("rule", "#dcd8ce", "#3a434e");
/// The colours of the runs, which are distinct with any kind of colour vision.
const RUNS: [Ink; 2] = [Ink("run-1", "#0072b2", "#62bdf3"), Ink("run-2", "#c95400", "#ff9248")];

impl Ink {
    fn fill(self) -> String {
        format!("class=\"fill-{}\" fill=\"{}\"", self.0, self.1)
    }

    fn stroke(self) -> String {
        format!("class=\"line-{}\" stroke=\"{}\" fill=\"none\"", self.0, self.1)
    }
}

/// Returns the CSS that recolours all charts for a dark background.
pub(super) fn styles() -> String {
    let mut styles = "@media screen and (prefers-color-scheme:dark){".to_owned();
    for Ink(name, _, dark) in [GROUND, TEXT, RULE].into_iter().chain(RUNS) {
        // Writing to a string can't fail.
        _ = write!(styles, ".fill-{name}{{fill:{dark}}}.line-{name}{{stroke:{dark}}}");
    }
    styles + "}"
}

/// Draws a chart as an element of an HTML document that includes the [`styles`]. `number` must be unique in the
/// document.
pub(super) fn inline(chart: &Chart, number: usize) -> String {
    draw(chart, number, "", "")
}

/// Draws a chart as a standalone SVG image.
pub(super) fn standalone(chart: &Chart) -> String {
    let (width, height) = SIZE;
    let attributes =
        format!("xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" ");
    draw(chart, 1, &attributes, &format!("<style>{}</style>", styles()))
}

fn draw(chart: &Chart, number: usize, attributes: &str, style: &str) -> String {
    let (width, height) = SIZE;
    let mut svg = format!(
        "<svg {attributes}viewBox=\"0 0 {width} {height}\" role=\"img\" aria-labelledby=\"chart-{number} about-{number}\" \
         font-family=\"system-ui, sans-serif\" font-size=\"12\">\
         <title id=\"chart-{number}\">{}</title><desc id=\"about-{number}\">{}</desc>{style}\
         <rect width=\"{width}\" height=\"{height}\" {}/>",
        markup(&chart.title),
        markup(&chart.description),
        GROUND.fill()
    );
    let plot = &chart.plot;
    axes(&mut svg, plot);
    plot.lines.iter().for_each(|series| line(&mut svg, plot, series));
    plot.points.iter().for_each(|series| points_of(&mut svg, plot, series));
    legend(&mut svg, plot);
    svg + "</svg>"
}

/// Converts a pair of axis values into SVG coordinates.
fn position(plot: &Plot, at: f64, value: f64) -> (f64, f64) {
    let [left, top, right, bottom] = AREA;
    let (across, up) = (plot.x_axis.position(at), plot.y_axis.position(value));
    (left + across * (right - left), bottom - up * (bottom - top))
}

fn text(svg: &mut String, x: f64, y: f64, anchor: &str, text: &str) {
    let (ink, text) = (TEXT.fill(), markup(text));
    _ = write!(svg, "<text x=\"{x:.1}\" y=\"{y:.1}\" text-anchor=\"{anchor}\" {ink}>{text}</text>");
}

fn axes(svg: &mut String, plot: &Plot) {
    let [left, _, right, bottom] = AREA;
    let mut rules = String::new();
    for tick in &plot.y_axis.ticks {
        let (_, y) = position(plot, 0.0, tick.value);
        _ = write!(rules, "M{left} {y:.1}H{right}");
        text(svg, left - 7.0, y + 4.0, "end", &tick.text);
    }
    for tick in &plot.x_axis.ticks {
        let (x, _) = position(plot, tick.value, 0.0);
        _ = write!(rules, "M{x:.1} {bottom}v5");
        text(svg, x, bottom + 19.0, "middle", &tick.text);
    }
    _ = write!(svg, "<path d=\"{rules}\" {}/>", RULE.stroke());
    text(svg, left, 16.0, "start", &plot.y_axis.name);
    text(svg, f64::midpoint(left, right), bottom + 38.0, "middle", &plot.x_axis.name);
}

/// Returns the colour and the dash attribute of the run that is drawn with `stroke`.
fn style(stroke: Stroke) -> (Ink, &'static str) {
    if stroke == STROKES[0] { (RUNS[0], "") } else { (RUNS[1], " stroke-dasharray=\"7 4\"") }
}

fn line(svg: &mut String, plot: &Plot, line: &Line) {
    let mut path = String::new();
    let mut sign = 'M';
    for (at, value) in &line.values {
        let Some(value) = value else {
            sign = 'M';
            continue;
        };
        let (x, y) = position(plot, *at, *value);
        // A zero-length segment with round caps makes a single value between two gaps visible.
        let dot = if sign == 'M' { "h0" } else { "" };
        _ = write!(path, "{sign}{x:.1} {y:.1}{dot}");
        sign = 'L';
    }
    let (ink, dashes) = style(line.stroke);
    let ends = "stroke-width=\"2\" stroke-linecap=\"round\" stroke-linejoin=\"round\"";
    _ = write!(svg, "<path d=\"{path}\" {}{dashes} {ends}/>", ink.stroke());
}

fn points_of(svg: &mut String, plot: &Plot, PointSeries { stroke, points, .. }: &PointSeries) {
    let (ink, _) = style(*stroke);
    let mut intervals = String::new();
    for point in points {
        let (x, low) = position(plot, point.at, point.low);
        let (_, high) = position(plot, point.at, point.high);
        _ = write!(intervals, "M{x:.1} {low:.1}V{high:.1}");
    }
    _ = write!(svg, "<path d=\"{intervals}\" {}/>", ink.stroke());
    points.iter().for_each(|point| mark(svg, *stroke, position(plot, point.at, point.value)));
}

/// Draws a point's marker: a disc for the first run, a square for the second.
fn mark(svg: &mut String, stroke: Stroke, at: (f64, f64)) {
    let (x, y) = at;
    let fill = style(stroke).0.fill();
    _ = if stroke == STROKES[0] {
        write!(svg, "<circle cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"3.5\" {fill}/>")
    } else {
        let (x, y) = (x - 3.2, y - 3.2);
        write!(svg, "<rect x=\"{x:.1}\" y=\"{y:.1}\" width=\"6.4\" height=\"6.4\" {fill}/>")
    };
}

/// Draws the legend: the lines and points of the first run, then the lines and points of the second.
fn legend(svg: &mut String, plot: &Plot) {
    let (mut x, y) = (AREA[0], SIZE.1 - 12.0);
    for stroke in STROKES {
        let lines =
            plot.lines.iter().filter(|line| line.stroke == stroke).map(|line| (&line.name, true));
        let points = plot.points.iter().filter(|series| series.stroke == stroke);
        for (name, is_line) in lines.chain(points.map(|series| (&series.name, false))) {
            if is_line {
                let (ink, dashes) = style(stroke);
                let ink = ink.stroke();
                _ = write!(svg, "<path d=\"M{x:.1} {y}h22\" {ink}{dashes} stroke-width=\"2\"/>");
            } else {
                mark(svg, stroke, (x + 11.0, y));
            }
            text(svg, x + 29.0, y + 4.0, "start", name);
            x += 29.0 + LETTER * name.chars().count() as f64 + 18.0;
        }
    }
}
