//! A standalone copy of an SVG of the app, with its computed styles inlined.

use wasm_bindgen::JsCast;
use web_sys::{CssStyleDeclaration, Element, XmlSerializer};

use super::{computed_style, property};

/// The CSS properties that affect a picture and are inherited.
const INHERITED: [&str; 16] = [
    "fill",
    "fill-opacity",
    "stroke",
    "stroke-width",
    "stroke-opacity",
    "stroke-dasharray",
    "stroke-dashoffset",
    "stroke-linecap",
    "stroke-linejoin",
    "paint-order",
    "visibility",
    "font-family",
    "font-size",
    "font-weight",
    "letter-spacing",
    "text-anchor",
];

/// The other ones, each with the value that need not be written.
const OWN: [(&str, &str); 7] = [
    ("vector-effect", "none"),
    ("opacity", "1"),
    ("display", "inline"),
    ("dominant-baseline", "auto"),
    ("transform", "none"),
    ("transform-origin", "0px 0px"),
    ("transform-box", "view-box"),
];

/// Serialises an SVG element with its styles inlined, at the given position and size in pixels. Returns `None` if the
/// browser refuses.
pub(super) fn serialised(element: &Element, [x, y, width, height]: [f64; 4]) -> Option<String> {
    let copy: Element = element.clone_node_with_deep(true).ok()?.dyn_into().ok()?;
    inline(element, &copy, None);
    let numbers = [("x", x), ("y", y), ("width", width), ("height", height)];
    for (name, value) in numbers {
        copy.set_attribute(name, &format!("{value:.2}")).ok()?;
    }
    XmlSerializer::new().ok()?.serialize_to_string(&copy).ok()
}

/// Writes the computed styles of an element and its descendants into the `style` attributes of their clones. Styles
/// that an element inherits from its `parent` are left out.
fn inline(element: &Element, copy: &Element, parent: Option<&CssStyleDeclaration>) {
    let style = computed_style(element);
    if let Some(style) = &style {
        let inherited =
            INHERITED.map(|name| (name, parent.map_or_default(|parent| property(parent, name))));
        let own = OWN.map(|(name, usual)| (name, usual.to_owned()));
        let declared = inherited.into_iter().chain(own).filter_map(|(name, usual)| {
            let value = property(style, name);
            (!value.is_empty() && value != usual).then(|| format!("{name}:{value}"))
        });
        let declared: Vec<String> = declared.collect();
        // Setting an attribute fails only for an invalid attribute name.
        let _ = copy.set_attribute("style", &declared.join(";"));
        let _ = copy.remove_attribute("class");
        let _ = copy.remove_attribute("data-group");
    }
    let children = element.children();
    let copied_children = copy.children();
    for index in 0..children.length() {
        if let (Some(child), Some(copy)) = (children.item(index), copied_children.item(index)) {
            inline(&child, &copy, style.as_ref());
        }
    }
}
