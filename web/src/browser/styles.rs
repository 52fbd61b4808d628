//! Styles that are loaded with a chunk of the app, and not with the first screen.

use std::cell::RefCell;

use js_sys::{Array, Reflect};
use wasm_bindgen::JsValue;
use web_sys::CssStyleSheet;

/// The property of the document that lists the sheets that scripts have made.
const ADOPTED: &str = "adoptedStyleSheets";

thread_local! {
    static ADDED: RefCell<Vec<&'static str>> = const { RefCell::new(Vec::new()) };
}

/// Lists the stylesheets that were added, in their order.
pub(crate) fn added() -> Vec<&'static str> {
    ADDED.with_borrow(Clone::clone)
}

/// Adds a stylesheet to the document, unless it was added before.
pub(crate) fn add(styles: &'static str) {
    if ADDED.with_borrow(|added| {
        added.iter().any(|sheet| std::ptr::eq(*sheet, styles) || *sheet == styles)
    }) {
        return;
    }
    ADDED.with_borrow_mut(|added| added.push(styles));
    let document: JsValue = gloo::utils::document().into();
    let adopted = Reflect::get(&document, &ADOPTED.into()).ok().map(|sheets| Array::from(&sheets));
    let (Some(adopted), Ok(sheet)) = (adopted, CssStyleSheet::new()) else { return };
    if sheet.replace_sync(styles).is_ok() {
        adopted.push(&sheet);
        // A browser that can't do it shows the chunk without its styles.
        let _ = Reflect::set(&document, &ADOPTED.into(), &adopted);
    }
}
