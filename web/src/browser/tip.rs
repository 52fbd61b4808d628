//! A tooltip next to the element that it describes.

use gloo::utils::{document, window};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};

/// The id and the class of the tip.
const ID: &str = "tip";

/// The distance of the tip from its element, and the least one from the window's edges, in pixels.
const GAP_PX: f64 = 6.0;

/// The texts of a tip: a title, a text and what holds now, each possibly empty.
pub(crate) type Texts = [String; 3];

/// A tip that is shown until it is dropped.
#[derive(Debug)]
pub(crate) struct Tip {
    pub(crate) anchor: Element,
    shown: HtmlElement,
    texts: Texts,
    /// The element whose description is the tip, with its description before.
    described: Option<(Element, Option<String>)>,
}

impl Tip {
    /// Shows a tip about an element; `focused` is the element with the focus, which it describes.
    ///
    /// The tip belongs to the dialog around the element, if there is one: what is outside an open dialog can neither
    /// be touched nor read. It is no part of what Yew renders, which leaves the last child of an element alone.
    pub(crate) fn show(anchor: Element, texts: Texts, focused: Option<Element>) -> Option<Self> {
        let around = anchor.closest("dialog").ok().flatten();
        let around = around.or_else(|| document().body().map(Into::into))?;
        let shown: HtmlElement = document().create_element("div").ok()?.dyn_into().ok()?;
        shown.set_id(ID);
        shown.set_class_name("tip");
        let _ = shown.set_attribute("role", "tooltip");
        // A popover is drawn in the top layer. Browsers without popovers still show the tip above the other content.
        let _ = shown.set_attribute("popover", "manual");
        around.append_child(&shown).ok()?;
        let described =
            focused.map(|element| (element.clone(), element.get_attribute("aria-describedby")));
        if let Some((focused, before)) = &described {
            let ids = before.iter().map(String::as_str).chain([ID]).collect::<Vec<_>>().join(" ");
            let _ = focused.set_attribute("aria-describedby", &ids);
        }
        let mut tip = Self { anchor, shown, texts: Texts::default(), described };
        tip.write(texts);
        let shown = js_sys::Reflect::get(&tip.shown, &"showPopover".into());
        if shown.is_ok_and(|method| method.is_function()) {
            let _ = tip.shown.show_popover();
        }
        tip.update_position();
        Some(tip)
    }

    /// Replaces the texts if they have changed.
    pub(crate) fn update(&mut self, texts: Texts) {
        if texts != self.texts {
            self.write(texts);
            self.update_position();
        }
    }

    fn write(&mut self, texts: Texts) {
        self.shown.set_text_content(None);
        for (text, tag) in
            texts.iter().zip(["strong", "span", "em"]).filter(|part| !part.0.is_empty())
        {
            if let Ok(part) = document().create_element(tag) {
                part.set_text_content(Some(text));
                let _ = self.shown.append_child(&part);
            }
        }
        self.texts = texts;
    }

    /// Whether an element is the tip or a part of it.
    pub(crate) fn contains(&self, element: &Element) -> bool {
        self.shown.contains(Some(element))
    }

    /// Whether the element that the tip explains is still in the document.
    pub(crate) fn is_anchor_connected(&self) -> bool {
        self.anchor.is_connected()
    }

    /// Moves the tip below its element or, if there is more room, above it, within the window.
    fn update_position(&self) {
        let size =
            |result: Result<wasm_bindgen::JsValue, _>| result.ok().and_then(|value| value.as_f64());
        let (Some(wide), Some(high)) =
            (size(window().inner_width()), size(window().inner_height()))
        else {
            return;
        };
        let about = self.anchor.get_bounding_client_rect();
        let tip = self.shown.get_bounding_client_rect();
        let [left, top] = corner(
            [about.left(), about.top(), about.right(), about.bottom()],
            [tip.width(), tip.height()],
            [wide, high],
        );
        let style = self.shown.style();
        let _ = style.set_property("left", &format!("{left:.0}px"));
        let _ = style.set_property("top", &format!("{top:.0}px"));
    }
}

impl Drop for Tip {
    fn drop(&mut self) {
        self.shown.remove();
        match self.described.take() {
            Some((focused, Some(before))) => {
                let _ = focused.set_attribute("aria-describedby", &before);
            }
            Some((focused, None)) => {
                let _ = focused.remove_attribute("aria-describedby");
            }
            None => {}
        }
    }
}

/// Returns the upper left corner of a tip of this size about an element with these edges: left, top, right, bottom.
fn corner(about: [f64; 4], [wide, high]: [f64; 2], window: [f64; 2]) -> [f64; 2] {
    let [left, top, _, bottom] = about;
    let below = bottom + GAP_PX;
    let above = top - GAP_PX - high;
    let fits_below = below + high + GAP_PX <= window[1];
    let top = if fits_below || top < window[1] - bottom { below } else { above };
    let within = |at: f64, size: f64, room: f64| at.min(room - size - GAP_PX).max(GAP_PX);
    [within(left, wide, window[0]), within(top, high, window[1])]
}

#[cfg(test)]
mod tests {
    use super::*;

    const WINDOW: [f64; 2] = [400.0, 300.0];

    #[test]
    fn a_tip_is_below_its_element_or_above_it_at_the_lower_edge() {
        let corner = |top: f64| corner([50.0, top, 90.0, top + 20.0], [200.0, 60.0], WINDOW);
        assert_eq!(
            corner(20.0).map(f64::round_ties_even).map(|coordinate| coordinate as i32),
            [50, 46]
        );
        assert_eq!(
            corner(260.0).map(f64::round_ties_even).map(|coordinate| coordinate as i32),
            [50, 194]
        );
    }

    #[test]
    fn a_tip_is_never_cut_at_an_edge() {
        for (left, top) in [(-30.0, 10.0), (390.0, 140.0), (200.0, 299.0), (0.0, -20.0)] {
            let [x, y] = corner([left, top, left + 20.0, top + 20.0], [220.0, 130.0], WINDOW);
            assert!(x >= GAP_PX && x + 220.0 <= WINDOW[0] && y >= GAP_PX && y + 130.0 <= WINDOW[1]);
        }
    }
}
