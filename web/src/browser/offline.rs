//! The copy of the site for visits without a network.

use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

/// Asks `start.js` to keep the site, and returns whether all of it is kept.
pub(crate) async fn keep() -> bool {
    let keep = Reflect::get(&js_sys::global(), &"ringsideKeep".into()).ok();
    let asked = keep.and_then(|it| it.dyn_ref::<Function>()?.call0(&JsValue::NULL).ok());
    let Some(asked) = asked else { return false };
    JsFuture::from(Promise::resolve(&asked)).await.is_ok()
}
