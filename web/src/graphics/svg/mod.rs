//! Exports a part of the app as a standalone picture: an SVG with all styles inlined, or a PNG.
//!
//! The app's views consist of HTML elements, text, SVG and canvases. The export converts each of these to SVG at its
//! position on the screen. An element's background and border become a rectangle, and a text node becomes SVG text. An
//! SVG element is cloned with its styles inlined, and a canvas becomes an image.

mod framing;
mod inline;

pub(crate) use framing::PictureTexts;

use std::fmt::Write as _;

use js_sys::{Function, Promise};
use ringside_lab::escape::escaped;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{
    Blob, CanvasRenderingContext2d, CssStyleDeclaration, DomRect, Element, HtmlCanvasElement,
    HtmlImageElement, Node,
};

use framing::{Drawing, framed};

/// The number of PNG pixels per CSS pixel, in each direction.
const PNG_SCALE: f64 = 2.0;
/// The empty space around a saved picture and around a cropped one, in pixels. The bounds of a shape leave out its stroke.
const MARGIN: f64 = 24.0;
const CROPPED_MARGIN: f64 = 10.0;
/// The elements that make up the content of a picture. A table is not cropped.
const CONTENT: &str = "svg > *, .chart-picture > canvas";
/// The controls that do not belong in a picture. A table's buttons, a picker's and the messages in flight are its content.
const CONTROLS: &str =
    "button:not(td > *, th > *, .picker-button, .message), .view-tools, select, progress";

/// Exports an element and its descendants as SVG, with a margin and the given texts.
pub(crate) fn export_svg(element: &Element, texts: &PictureTexts) -> String {
    export_area(element, element.get_bounding_client_rect(), texts, MARGIN)
}

/// Like [`export_svg`], but without texts, and without the empty space around the content.
pub(crate) fn export_cropped(element: &Element) -> String {
    let whole = element.get_bounding_client_rect();
    let has_table = element.query_selector("table").ok().flatten().is_some();
    let pieces = element.query_selector_all(CONTENT).ok().filter(|_| !has_table);
    let pieces = pieces.iter().flat_map(|list| {
        (0..list.length()).filter_map(|index| list.item(index)?.dyn_into::<Element>().ok())
    });
    let edges =
        pieces.map(|piece| piece.get_bounding_client_rect()).filter(|area| area.width() > 0.0);
    let edges = edges.map(|area| [-area.left(), -area.top(), area.right(), area.bottom()]);
    let outermost =
        edges.reduce(|one, other| std::array::from_fn(|edge| one[edge].max(other[edge])));
    let content = outermost.and_then(|[left, top, right, bottom]| {
        DomRect::new_with_x_and_y_and_width_and_height(-left, -top, right + left, bottom + top).ok()
    });
    export_area(element, content.unwrap_or(whole), &PictureTexts::default(), CROPPED_MARGIN)
}

fn export_area(element: &Element, bounds: DomRect, texts: &PictureTexts, margin: f64) -> String {
    let width = bounds.width().max(1.0);
    let height = bounds.height().max(1.0);
    let mut builder = SvgBuilder { bounds, markup: String::new() };
    builder.draw_element(element);
    let style = computed_style(element);
    let css_value = |name| style.as_ref().map_or_default(|style| property(style, name));
    let drawing = Drawing {
        markup: builder.markup,
        margin,
        width,
        height,
        background: css_value("--page"),
        ink: css_value("--ink"),
        font_family: css_value("font-family"),
    };
    framed(&drawing, texts)
}

/// Converts an SVG picture to PNG. Returns `None` if the browser can't.
pub(crate) async fn svg_to_png(svg: &str) -> Option<Blob> {
    let image = HtmlImageElement::new().ok()?;
    let encoded = js_sys::encode_uri_component(svg).as_string()?;
    image.set_src(&format!("data:image/svg+xml;charset=utf-8,{encoded}"));
    JsFuture::from(image.decode()).await.ok()?;
    let width = f64::from(image.width());
    let height = f64::from(image.height());
    let canvas = gloo::utils::document().create_element("canvas").ok()?;
    let canvas: HtmlCanvasElement = canvas.dyn_into().ok()?;
    canvas.set_width((width * PNG_SCALE) as u32);
    canvas.set_height((height * PNG_SCALE) as u32);
    let context: CanvasRenderingContext2d = canvas.get_context("2d").ok()??.dyn_into().ok()?;
    context
        .draw_image_with_html_image_element_and_dw_and_dh(
            &image,
            0.0,
            0.0,
            width * PNG_SCALE,
            height * PNG_SCALE,
        )
        .ok()?;
    let pending_blob = Promise::new(&mut |resolve: Function, reject: Function| {
        if let Err(error) = canvas.to_blob(&resolve) {
            // `reject` does not throw.
            _ = reject.call1(&JsValue::NULL, &error);
        }
    });
    JsFuture::from(pending_blob).await.ok()?.dyn_into().ok()
}

/// Builds SVG markup from DOM elements.
struct SvgBuilder {
    /// The bounds of the exported element on the screen. The top left corner is the origin of the picture.
    bounds: DomRect,
    /// The markup of the elements drawn so far.
    markup: String,
}

impl SvgBuilder {
    /// Draws an element and its descendants. Hidden elements and some controls are skipped.
    fn draw_element(&mut self, element: &Element) {
        let Some(style) = computed_style(element) else { return };
        let is_skipped = property(&style, "display") == "none"
            || property(&style, "visibility") == "hidden"
            || property(&style, "opacity") == "0"
            // This clip path hides elements that are only for screen readers.
            || property(&style, "clip-path").starts_with("inset(50%")
            || element.matches(CONTROLS).unwrap_or(false)
            || element.matches("details:not([open]) > :not(summary)").unwrap_or(false);
        if is_skipped {
            return;
        }
        let is_dimmed = element.class_list().contains("is-dimmed");
        if is_dimmed {
            _ = writeln!(self.markup, "<g opacity=\"{}\">", escaped(&property(&style, "opacity")));
        }
        match element.tag_name().to_ascii_lowercase().as_str() {
            "svg" => self.draw_svg(element),
            "canvas" => self.draw_canvas(element),
            "input" if element.matches("[type=checkbox]").unwrap_or(false) => {
                self.draw_checkbox(element, &style);
            }
            _ => {
                self.draw_box(element, &style);
                self.draw_children(element, &style);
            }
        }
        if is_dimmed {
            self.markup.push_str("</g>\n");
        }
    }

    fn draw_children(&mut self, element: &Element, style: &CssStyleDeclaration) {
        let nodes = element.child_nodes();
        for node in (0..nodes.length()).filter_map(|index| nodes.item(index)) {
            if let Some(child) = node.dyn_ref::<Element>() {
                self.draw_element(child);
            } else if node.node_type() == Node::TEXT_NODE {
                self.draw_text(&node, style);
            }
        }
    }

    /// Converts an area on the screen to picture coordinates: left, top, width and height.
    fn relative_bounds(&self, rect: &DomRect) -> [f64; 4] {
        let x = rect.left() - self.bounds.left();
        let y = rect.top() - self.bounds.top();
        [x, y, rect.width(), rect.height()]
    }

    /// Draws an element's background and border as a rectangle. The style of the top border is used for all four sides.
    fn draw_box(&mut self, element: &Element, style: &CssStyleDeclaration) {
        let [x, y, width, height] = self.relative_bounds(&element.get_bounding_client_rect());
        let border_width: f64 = parse_pixels(&property(style, "border-top-width"));
        let border_style = property(style, "border-top-style");
        let has_border = border_width > 0.0 && border_style != "none";
        let background = property(style, "background-color");
        let has_background = !is_transparent(&background);
        if (!has_border && !has_background) || width <= 0.0 || height <= 0.0 {
            return;
        }
        // SVG centres a stroke on the outline, but CSS draws a border inside the box. So shrink the rectangle by half
        // the border.
        let inset = if has_border { border_width / 2.0 } else { 0.0 };
        let radius = parse_radius(&property(style, "border-top-left-radius"), width);
        let fill = if has_background { background } else { "none".to_owned() };
        let stroke = match (has_border, border_style.as_str()) {
            (false, _) => String::new(),
            (true, border_style) => {
                let dash = match border_style {
                    "dashed" => {
                        format!(" stroke-dasharray=\"{} {}\"", border_width * 2.0, border_width)
                    }
                    "dotted" => format!(" stroke-dasharray=\"{border_width} {border_width}\""),
                    _ => String::new(),
                };
                let colour = escaped(&property(style, "border-top-color"));
                format!(" stroke=\"{colour}\" stroke-width=\"{border_width}\"{dash}")
            }
        };
        // Writing to a string can't fail.
        _ = writeln!(
            self.markup,
            "<rect x=\"{:.2}\" y=\"{:.2}\" width=\"{:.2}\" height=\"{:.2}\" rx=\"{:.2}\" \
             fill=\"{}\"{stroke}/>",
            x + inset,
            y + inset,
            (width - 2.0 * inset).max(0.0),
            (height - 2.0 * inset).max(0.0),
            (radius - inset).max(0.0),
            escaped(&fill)
        );
    }

    /// Draws a text node, line by line.
    fn draw_text(&mut self, node: &Node, style: &CssStyleDeclaration) {
        let text = node.text_content().unwrap_or_default();
        let mut collapsed_text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        let range = gloo::utils::document().create_range();
        let (Ok(range), false) = (range, collapsed_text.is_empty()) else { return };
        if range.select_node_contents(node).is_err() {
            return;
        }
        let [x, y, width, height] = self.relative_bounds(&range.get_bounding_client_rect());
        if width <= 0.0 {
            return;
        }
        // The browser shows a leading space if other content precedes the text on its line, so keep that space. The
        // preceding content is either a sibling of this node or, if the parent element is inline, a sibling of the
        // parent.
        let parent = node.parent_node().filter(|_| property(style, "display") == "inline");
        let previous_sibling = node.previous_sibling().or_else(|| parent?.previous_sibling());
        if text.starts_with(char::is_whitespace) && previous_sibling.is_some() {
            collapsed_text.insert(0, ' ');
        }
        if text.ends_with(char::is_whitespace) && node.next_sibling().is_some() {
            collapsed_text.push(' ');
        }
        let font_size = parse_pixels(&property(style, "font-size")).max(1.0);
        // The browser wraps long text, but SVG does not. Wrap the text into as many lines as it has on the screen.
        let line_count = range.get_client_rects().map_or(1, |lines| lines.length().max(1) as usize);
        let line_height = height / line_count as f64;
        let lines = if line_count == 1 {
            vec![collapsed_text]
        } else {
            wrap_lines(&collapsed_text, line_count)
        };
        for (index, line) in lines.into_iter().enumerate() {
            let middle_y = y + line_height * (index as f64 + 0.5);
            // Stretch a single line to its width on the screen, in case the picture is later shown with another font.
            let length_attributes = if line_count == 1 {
                format!(" textLength=\"{width:.2}\" lengthAdjust=\"spacingAndGlyphs\"")
            } else {
                String::new()
            };
            _ = writeln!(
                self.markup,
                "<text x=\"{x:.2}\" y=\"{middle_y:.2}\" dominant-baseline=\"central\"{length_attributes} \
                 xml:space=\"preserve\" font-family=\"{}\" font-size=\"{font_size}\" font-weight=\"{}\" fill=\"{}\">{}</text>",
                escaped(&property(style, "font-family")),
                escaped(&property(style, "font-weight")),
                escaped(&property(style, "color")),
                escaped(&line)
            );
        }
    }

    /// Draws a checkbox, which the browser paints without any style.
    fn draw_checkbox(&mut self, element: &Element, style: &CssStyleDeclaration) {
        let [x, y, width, _] = self.relative_bounds(&element.get_bounding_client_rect());
        let tick =
            if element.matches(":checked").unwrap_or(false) { "M3 8.5l3.5 3.5L13 4.5" } else { "" };
        _ = writeln!(
            self.markup,
            "<path transform=\"translate({x:.2} {y:.2}) scale({:.2})\" d=\"M1 1h14v14H1z{tick}\" fill=\"none\" stroke=\"{}\" stroke-width=\"1.5\"/>",
            width / 16.0,
            escaped(&property(style, "color"))
        );
    }

    /// Draws a copy of an SVG element.
    fn draw_svg(&mut self, element: &Element) {
        let [x, y, width, height] = self.relative_bounds(&element.get_bounding_client_rect());
        if let Some(svg_markup) = inline::serialised(element, [x, y, width, height]) {
            self.markup.push_str(&svg_markup);
            self.markup.push('\n');
        }
    }

    /// Draws the contents of a canvas as an image.
    fn draw_canvas(&mut self, element: &Element) {
        let [x, y, width, height] = self.relative_bounds(&element.get_bounding_client_rect());
        let canvas = element.dyn_ref::<HtmlCanvasElement>();
        let Some(Ok(data_url)) = canvas.map(HtmlCanvasElement::to_data_url) else { return };
        _ = writeln!(
            self.markup,
            "<image x=\"{x:.2}\" y=\"{y:.2}\" width=\"{width:.2}\" height=\"{height:.2}\" \
             href=\"{data_url}\"/>"
        );
    }
}

fn computed_style(element: &Element) -> Option<CssStyleDeclaration> {
    gloo::utils::window().get_computed_style(element).ok().flatten()
}

fn property(style: &CssStyleDeclaration, name: &str) -> String {
    style.get_property_value(name).unwrap_or_default()
}

/// Parses a length in pixels, such as `12.5px`. Returns zero for any other text.
fn parse_pixels(text: &str) -> f64 {
    text.trim_end_matches("px").parse().unwrap_or(0.0)
}

/// Parses a corner's radius, in pixels or as a percentage of the width.
fn parse_radius(text: &str, width: f64) -> f64 {
    let horizontal_radius = text.split(' ').next().unwrap_or_default();
    match horizontal_radius.strip_suffix('%') {
        Some(percentage) => percentage.parse::<f64>().unwrap_or(0.0) / 100.0 * width,
        None => parse_pixels(horizontal_radius),
    }
}

/// Whether a computed colour is fully transparent.
fn is_transparent(colour: &str) -> bool {
    let transparent_values = ["", "transparent", "rgba(0, 0, 0, 0)"];
    transparent_values.contains(&colour)
}

/// Breaks a text into at most `count` lines of about the same length.
fn wrap_lines(text: &str, count: usize) -> Vec<String> {
    let target_length = text.chars().count().div_ceil(count.max(1)).max(1);
    let mut lines: Vec<String> = vec![String::new()];
    for word in text.split(' ') {
        let is_last_line = lines.len() >= count;
        let Some(line) = lines.last_mut() else { break };
        let length_with_word = line.chars().count() + 1 + word.chars().count();
        if line.is_empty() {
            line.push_str(word);
        // Append the word if at least half of it fits within `target_length`. The last line takes all remaining words.
        } else if is_last_line || length_with_word <= target_length + word.chars().count() / 2 {
            line.push(' ');
            line.push_str(word);
        } else {
            lines.push(word.to_owned());
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn styles_are_parsed_in_the_notation_of_browsers() {
        assert!((parse_pixels("12.5px") - 12.5).abs() < 1e-9 && parse_pixels("auto").abs() < 1e-9);
        assert!((parse_radius("50%", 40.0) - 20.0).abs() < 1e-9);
        assert!((parse_radius("4px 8px", 40.0) - 4.0).abs() < 1e-9);
        assert!(is_transparent("rgba(0, 0, 0, 0)") && !is_transparent("rgb(0, 0, 0)"));
    }

    #[test]
    fn a_text_is_broken_into_at_most_count_lines_without_losing_words() {
        let text = "one two three four five six seven";
        for count in 1..9 {
            let lines = wrap_lines(text, count);
            assert!(lines.len() <= count, "{lines:?}");
            assert_eq!(lines.join(" "), text);
        }
    }
}
