//! Draws the charts of a report as SVG. A report shows one run, or compares two.
//!
//! The colours for a light background are SVG attributes, which every renderer supports. A stylesheet overrides them
//! for a dark background. The stylesheet applies only to screens, so a printed chart keeps the light colours.

use std::fmt::Write as _;

use ringside_lab::escape::escaped;
use ringside_lab::plot::{Line, Plot, PointSeries, Stroke};

/// The line styles of a report's first and second run. A series' stroke thus tells which run it belongs to, and so
/// also decides its colour and its marker.
pub(super) const RUN_STROKES: [Stroke; 2] = [Stroke::Solid, Stroke::Dashed];

/// A plot with its title and description.
#[derive(Debug)]
pub(super) struct Chart {
    /// The title, which says what is plotted.
    pub(super) title: String,
    /// A description in a sentence or two, for readers who cannot see the chart.
    pub(super) description: String,
    pub(super) plot: Box<Plot>,
}

/// The width and height of a chart, in SVG units.
const SIZE: (f64, f64) = (680.0, 300.0);
/// The area between the axes: left, top, right and bottom.
const PLOT_AREA: [f64; 4] = [62.0, 30.0, 660.0, 226.0];
/// The approximate width of a letter in SVG units, for spacing the legend's entries.
const LETTER_WIDTH: f64 = 6.4;

/// A colour: the suffix of its CSS classes, its value on a light background, and its value on a dark background.
#[derive(Clone, Copy)]
struct Colour(&'static str, &'static str, &'static str);

const BACKGROUND: Colour = Colour("ground", "#ffffff", "#14181e");
const TEXT: Colour = Colour("text", "#1c2127", "#e6e8eb");
const GRID: Colour = Colour("rule", "#dcd8ce", "#3a434e");
/// The colours of the first and the second run. Colour-blind readers can tell them apart too.
const RUN_COLOURS: [Colour; 2] =
    [Colour("run-1", "#0072b2", "#62bdf3"), Colour("run-2", "#c95400", "#ff9248")];

impl Colour {
    /// Returns the SVG attributes that fill a shape with this colour.
    fn fill_attributes(self) -> String {
        format!("class=\"fill-{}\" fill=\"{}\"", self.0, self.1)
    }

    /// Returns the SVG attributes that draw a line in this colour.
    fn stroke_attributes(self) -> String {
        format!("class=\"line-{}\" stroke=\"{}\" fill=\"none\"", self.0, self.1)
    }
}

/// Returns the CSS that recolours all charts for a dark background.
pub(super) fn dark_styles() -> String {
    let mut styles = "@media screen and (prefers-color-scheme:dark){".to_owned();
    for Colour(name, _, dark) in [BACKGROUND, TEXT, GRID].into_iter().chain(RUN_COLOURS) {
        // Writing to a string can't fail.
        _ = write!(styles, ".fill-{name}{{fill:{dark}}}.line-{name}{{stroke:{dark}}}");
    }
    styles + "}"
}

/// Draws a chart as an element of an HTML document that includes the [`dark_styles`]. `id` must be unique in the
/// document.
pub(super) fn inline_svg(chart: &Chart, id: usize) -> String {
    draw(chart, id, "", "")
}

/// Draws a chart as a standalone SVG image.
pub(super) fn standalone_svg(chart: &Chart) -> String {
    let (width, height) = SIZE;
    let attributes =
        format!("xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" ");
    draw(chart, 1, &attributes, &format!("<style>{}</style>", dark_styles()))
}

/// Draws a plot as a standalone SVG image, in the style of a report.
pub fn plot_as_svg(title: &str, description: &str, plot: Plot) -> String {
    standalone_svg(&Chart {
        title: title.to_owned(),
        description: description.to_owned(),
        plot: Box::new(plot),
    })
}

/// Returns the `<svg>` element. `attributes` are added to its opening tag, and `style` is a `<style>` element or empty.
fn draw(chart: &Chart, id: usize, attributes: &str, style: &str) -> String {
    let (width, height) = SIZE;
    let mut svg = format!(
        "<svg {attributes}viewBox=\"0 0 {width} {height}\" role=\"img\" aria-labelledby=\"chart-{id} about-{id}\" \
         font-family=\"system-ui, sans-serif\" font-size=\"12\">\
         <title id=\"chart-{id}\">{}</title><desc id=\"about-{id}\">{}</desc>{style}\
         <rect width=\"{width}\" height=\"{height}\" {}/>",
        escaped(&chart.title),
        escaped(&chart.description),
        BACKGROUND.fill_attributes()
    );
    let plot = &chart.plot;
    draw_axes(&mut svg, plot);
    plot.lines.iter().for_each(|line| draw_line(&mut svg, plot, line));
    plot.point_series.iter().for_each(|series| draw_points(&mut svg, plot, series));
    draw_legend(&mut svg, plot);
    svg + "</svg>"
}

/// Converts a pair of axis values into SVG coordinates.
fn to_svg_coordinates(plot: &Plot, x_value: f64, y_value: f64) -> (f64, f64) {
    let [left, top, right, bottom] = PLOT_AREA;
    let x_fraction = plot.x_axis.position(x_value);
    let y_fraction = plot.y_axis.position(y_value);
    (left + x_fraction * (right - left), bottom - y_fraction * (bottom - top))
}

fn draw_text(svg: &mut String, x: f64, y: f64, anchor: &str, text: &str) {
    let fill = TEXT.fill_attributes();
    let text = escaped(text);
    _ = write!(
        svg,
        "<text x=\"{x:.1}\" y=\"{y:.1}\" text-anchor=\"{anchor}\" {fill}>{text}</text>"
    );
}

fn draw_axes(svg: &mut String, plot: &Plot) {
    let [left, _, right, bottom] = PLOT_AREA;
    let mut grid_path = String::new();
    for tick in &plot.y_axis.ticks {
        let (_, y) = to_svg_coordinates(plot, 0.0, tick.value);
        _ = write!(grid_path, "M{left} {y:.1}H{right}");
        draw_text(svg, left - 7.0, y + 4.0, "end", &tick.text);
    }
    for tick in &plot.x_axis.ticks {
        let (x, _) = to_svg_coordinates(plot, tick.value, 0.0);
        _ = write!(grid_path, "M{x:.1} {bottom}v5");
        draw_text(svg, x, bottom + 19.0, "middle", &tick.text);
    }
    _ = write!(svg, "<path d=\"{grid_path}\" {}/>", GRID.stroke_attributes());
    draw_text(svg, left, 16.0, "start", &plot.y_axis.name);
    draw_text(svg, f64::midpoint(left, right), bottom + 38.0, "middle", &plot.x_axis.name);
}

/// Returns the colour and the dash attribute of the run that is drawn with `stroke`.
fn run_style(stroke: Stroke) -> (Colour, &'static str) {
    if stroke == RUN_STROKES[0] {
        (RUN_COLOURS[0], "")
    } else {
        (RUN_COLOURS[1], " stroke-dasharray=\"7 4\"")
    }
}

fn draw_line(svg: &mut String, plot: &Plot, line: &Line) {
    let mut path = String::new();
    // The next SVG path command: `M` begins a new piece of the line after a gap, and `L` continues the line.
    let mut command = 'M';
    for (x_value, y_value) in &line.values {
        let Some(y_value) = y_value else {
            command = 'M';
            continue;
        };
        let (x, y) = to_svg_coordinates(plot, *x_value, *y_value);
        // `h0` adds a segment of length zero, which round line caps draw as a dot. Without it, a single value between
        // two gaps would be invisible.
        let dot = if command == 'M' { "h0" } else { "" };
        _ = write!(path, "{command}{x:.1} {y:.1}{dot}");
        command = 'L';
    }
    let (colour, dashes) = run_style(line.stroke);
    let line_style = "stroke-width=\"2\" stroke-linecap=\"round\" stroke-linejoin=\"round\"";
    _ = write!(svg, "<path d=\"{path}\" {}{dashes} {line_style}/>", colour.stroke_attributes());
}

/// Draws each point as a marker, with a vertical bar for its confidence interval.
fn draw_points(svg: &mut String, plot: &Plot, PointSeries { stroke, points, .. }: &PointSeries) {
    let (colour, _) = run_style(*stroke);
    let mut interval_path = String::new();
    for point in points {
        let (x, low_y) = to_svg_coordinates(plot, point.at, point.low);
        let (_, high_y) = to_svg_coordinates(plot, point.at, point.high);
        _ = write!(interval_path, "M{x:.1} {low_y:.1}V{high_y:.1}");
    }
    _ = write!(svg, "<path d=\"{interval_path}\" {}/>", colour.stroke_attributes());
    points.iter().for_each(|point| {
        draw_marker(svg, *stroke, to_svg_coordinates(plot, point.at, point.value));
    });
}

/// Draws a point's marker: a disc for the first run, a square for the second.
fn draw_marker(svg: &mut String, stroke: Stroke, centre: (f64, f64)) {
    let (x, y) = centre;
    let fill = run_style(stroke).0.fill_attributes();
    _ = if stroke == RUN_STROKES[0] {
        write!(svg, "<circle cx=\"{x:.1}\" cy=\"{y:.1}\" r=\"3.5\" {fill}/>")
    } else {
        let x = x - 3.2;
        let y = y - 3.2;
        write!(svg, "<rect x=\"{x:.1}\" y=\"{y:.1}\" width=\"6.4\" height=\"6.4\" {fill}/>")
    };
}

/// Draws the legend: the lines and points of the first run, then the lines and points of the second.
fn draw_legend(svg: &mut String, plot: &Plot) {
    let mut x = PLOT_AREA[0];
    let y = SIZE.1 - 12.0;
    for stroke in RUN_STROKES {
        let lines =
            plot.lines.iter().filter(|line| line.stroke == stroke).map(|line| (&line.name, true));
        let points = plot.point_series.iter().filter(|series| series.stroke == stroke);
        for (name, is_line) in lines.chain(points.map(|series| (&series.name, false))) {
            if is_line {
                let (colour, dashes) = run_style(stroke);
                let stroke_attributes = colour.stroke_attributes();
                _ = write!(
                    svg,
                    "<path d=\"M{x:.1} {y}h22\" {stroke_attributes}{dashes} stroke-width=\"2\"/>"
                );
            } else {
                draw_marker(svg, stroke, (x + 11.0, y));
            }
            draw_text(svg, x + 29.0, y + 4.0, "start", name);
            // Move past the symbol, the name, and a gap before the next entry.
            x += 29.0 + LETTER_WIDTH * name.chars().count() as f64 + 18.0;
        }
    }
}
