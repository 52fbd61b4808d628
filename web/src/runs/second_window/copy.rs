//! In the first window: makes the copy of the screen.

use js_sys::Reflect;
use ringside_viewer::state::stage::Stage;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{CanvasRenderingContext2d, Element, HtmlCanvasElement, ImageData};

use crate::browser::styles;
use crate::browser::windows::{Screen, Signal};

/// What only the teacher sees: menus, dialogs, notices, a lesson's card with its notes, an example's script, and the
/// field for their words.
const PRIVATE: &str = ".bar > :not(h1), dialog, [popover], .lesson-card, .script, #caption-choices, .words-field, .step-tools";
/// What Stage at rest leaves out of the other screens.
const CONTROLS: &str = ".side:not(.example) > :not(.side-panel), .view-bar, .line, .stage-controls";
/// The parts of a picture that change in nearly every frame, and are then copied alone.
pub(super) const PARTS: &str = ".view-body :is([data-group], .moving, .flying)";
/// The attributes of the document that the second window takes over.
pub(super) const DOCUMENT_ATTRIBUTES: [&str; 2] = ["lang", "data-theme"];

/// Returns what brings the copy up to date after changes in some elements, or `None` if it has none of them.
pub(super) fn of_changes(mut changed: Vec<Element>, stage: Stage) -> Option<Signal> {
    let enclosing = |element: &Element, selector| element.closest(selector).ok().flatten();
    changed.dedup();
    changed.retain(|element| stage.projects_controls || enclosing(element, CONTROLS).is_none());
    let Some(parts) =
        changed.iter().map(|element| enclosing(element, PARTS)).collect::<Option<Vec<_>>>()
    else {
        return Some(of_screen(stage));
    };
    let all = (0..).zip(find_all(&gloo::utils::document_element(), PARTS));
    let copies = all
        .filter(|(_, part)| parts.contains(part))
        .map(|(index, part)| (index, part.outer_html()));
    (!parts.is_empty()).then(|| Signal::Parts(copies.collect()))
}

pub(super) fn of_screen(stage: Stage) -> Signal {
    let document = gloo::utils::document_element();
    let mut screen = Screen {
        attributes: DOCUMENT_ATTRIBUTES
            .map(|name| document.get_attribute(name).unwrap_or_default())
            .into(),
        styles: styles::added().into_iter().map(str::to_owned).collect(),
        ..Screen::default()
    };
    for original in find_all(&document, ".screen, .puzzles") {
        screen.html += &html_of(&original, stage).unwrap_or_default();
        let canvases = find_all(&original, "canvas")
            .filter(|canvas| matches!(canvas.closest(PRIVATE), Ok(None)));
        screen.pictures.extend(canvases.filter_map(|canvas| pixels_of(canvas.unchecked_ref())));
    }
    Signal::Screen(screen)
}

fn html_of(original: &Element, stage: Stage) -> Result<String, JsValue> {
    let copy: Element = original.clone_node_with_deep(true)?.unchecked_into();
    let pairs = |selector| find_all(original, selector).zip(find_all(&copy, selector));
    // HTML has only the first value of a field.
    for (field, copied) in pairs("input, select, textarea") {
        copied.set_attribute(
            "data-value",
            &Reflect::get(&field, &"value".into())?.as_string().unwrap_or_default(),
        )?;
    }
    for (area, copied) in pairs(".side-panel, .view-room, .example-text") {
        let share = f64::from(area.scroll_top())
            / f64::from((area.scroll_height() - area.client_height()).max(1));
        copied.set_attribute("data-scroll", &share.to_string())?;
    }
    // A scene or a puzzle's board keeps the size that it was laid out for, and is scaled as a whole.
    for (scene, copied) in pairs(".scene, .board-net") {
        let room = copied.clone_node()?;
        copied.replace_with_with_node_1(&room)?;
        if scene.client_width() > 0 {
            copied.set_attribute(
                "style",
                &format!("width:{}px;height:{}px", scene.client_width(), scene.client_height()),
            )?;
            copied.set_attribute("data-fitted", "")?;
            room.append_child(&copied)?;
        }
    }
    if !stage.projects_controls {
        copy.set_class_name("screen has-stage-bar");
        find_all(&copy, CONTROLS).for_each(|control| control.remove());
    }
    find_all(&copy, PRIVATE).for_each(|private| private.remove());
    Ok(copy.outer_html())
}

fn pixels_of(canvas: &HtmlCanvasElement) -> Option<ImageData> {
    context_of(canvas)?.get_image_data(0.0, 0.0, canvas.width().into(), canvas.height().into()).ok()
}

pub(super) fn context_of(canvas: &HtmlCanvasElement) -> Option<CanvasRenderingContext2d> {
    Some(canvas.get_context("2d").ok()??.unchecked_into())
}

pub(super) fn find_all(within: &Element, selector: &str) -> impl Iterator<Item = Element> + use<> {
    let list = within.query_selector_all(selector).expect("the selector is valid");
    (0..list.length()).filter_map(move |index| list.item(index)).map(JsCast::unchecked_into)
}
