//! In the second window: shows a copy of the screen. Only what differs is changed, so that animations do not restart.

use std::iter::successors;

use js_sys::Reflect;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{Element, Node};

use super::copy::{DOCUMENT_ATTRIBUTES, PARTS, context_of, find_all};
use crate::browser::styles;
use crate::browser::windows::Screen;

pub(super) fn show(root: &Element, screen: &Screen) {
    for sheet in screen.styles.iter().filter(|sheet| !styles::added().contains(&sheet.as_str())) {
        styles::add(sheet.clone().leak());
    }
    if update(root, screen).is_err() {
        // The class must not see a screen that is half old.
        root.set_inner_html("");
    }
}

/// Updates some parts of the picture. The copy has the same parts as the screen, because any other change copies everything.
pub(super) fn show_parts(root: &Element, parts: &[(u32, String)]) -> Option<()> {
    let all = root.query_selector_all(PARTS).ok()?;
    for (index, html) in parts {
        let shown: Element = all.item(*index)?.unchecked_into();
        // The kind of its parent says whether it is HTML or SVG.
        let parent: Element = shown.parent_node()?.clone_node().ok()?.unchecked_into();
        parent.set_inner_html(html);
        let wanted = parent.first_element_child()?;
        patch_attributes(&shown, &wanted).and_then(|()| patch_children(&shown, &wanted)).ok()?;
    }
    Some(())
}

fn update(root: &Element, screen: &Screen) -> Result<(), JsValue> {
    for (name, value) in DOCUMENT_ATTRIBUTES.into_iter().zip(&screen.attributes) {
        set_attribute(&gloo::utils::document_element(), name, value)?;
    }
    let wanted = gloo::utils::document().create_element("div")?;
    wanted.set_inner_html(&screen.html);
    patch_children(root, &wanted)?;
    for field in find_all(root, "[data-value]:not([type=file])") {
        Reflect::set(&field, &"value".into(), &field.get_attribute("data-value").into())?;
    }
    for area in find_all(root, "[data-scroll]") {
        let share: f64 = area
            .get_attribute("data-scroll")
            .and_then(|share| share.parse().ok())
            .unwrap_or_default();
        area.set_scroll_top(
            (share * f64::from(area.scroll_height() - area.client_height())) as i32,
        );
    }
    let contexts = find_all(root, "canvas").filter_map(|canvas| context_of(canvas.unchecked_ref()));
    for (context, pixels) in contexts.zip(&screen.pictures) {
        context.put_image_data(pixels, 0.0, 0.0)?;
    }
    for scene in find_all(root, "[data-fitted]") {
        let pane = scene.parent_element().expect("it was found inside the root");
        let ratio = |length: fn(&Element) -> i32| {
            f64::from(length(&pane)) / f64::from(length(&scene).max(1))
        };
        set_attribute(
            &pane,
            "style",
            &format!("--fit:{}", ratio(Element::client_width).min(ratio(Element::client_height))),
        )?;
    }
    Ok(())
}

/// Makes the children of `shown` equal to those of `wanted`, and takes new children from there.
fn patch_children(shown: &Node, wanted: &Node) -> Result<(), JsValue> {
    let mut next_shown = shown.first_child();
    let mut next_wanted = wanted.first_child();
    loop {
        let old = next_shown;
        let new = next_wanted;
        next_shown = old.as_ref().and_then(Node::next_sibling);
        next_wanted = new.as_ref().and_then(Node::next_sibling);
        match (old, new) {
            (None, None) => return Ok(()),
            (Some(old), None) => _ = shown.remove_child(&old)?,
            (None, Some(new)) => _ = shown.append_child(&new)?,
            (Some(old), Some(new)) if old.is_equal_node(Some(&new)) => {}
            // A group that took over the element of another group would slide in from that group's place.
            (Some(old), Some(new)) if group_key(&old) != group_key(&new) => {
                let key = group_key(&old);
                if successors(new.next_sibling(), Node::next_sibling)
                    .any(|later| group_key(&later) == key)
                {
                    shown.insert_before(&new, Some(&old))?;
                    next_shown = Some(old);
                } else {
                    shown.remove_child(&old)?;
                    next_wanted = Some(new);
                }
            }
            (Some(old), Some(new))
                if old.node_type() == Node::ELEMENT_NODE && old.node_name() == new.node_name() =>
            {
                patch_attributes(old.unchecked_ref(), new.unchecked_ref())?;
                patch_children(&old, &new)?;
            }
            (Some(old), Some(new)) => _ = shown.replace_child(&new, &old)?,
        }
    }
}

/// Returns the key of a scene's group, or `None` for any other node.
fn group_key(node: &Node) -> Option<String> {
    node.dyn_ref::<Element>()?.get_attribute("data-group")
}

fn patch_attributes(shown: &Element, wanted: &Element) -> Result<(), JsValue> {
    let names = shown.get_attribute_names().concat(&wanted.get_attribute_names());
    names.iter().filter_map(|name| name.as_string()).try_for_each(|name| {
        match wanted.get_attribute(&name) {
            Some(value) => set_attribute(shown, &name, &value),
            None => shown.remove_attribute(&name),
        }
    })
}

fn set_attribute(element: &Element, name: &str, value: &str) -> Result<(), JsValue> {
    if element.get_attribute(name).as_deref() == Some(value) {
        Ok(())
    } else {
        element.set_attribute(name, value)
    }
}
