//! The copy of the site for visits without a network.

use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

/// Returns the function of `start.js` that keeps the site. Trunk's build and the single file have none.
fn keeper() -> Option<Function> {
    Reflect::get(&js_sys::global(), &"ringsideKeep".into()).ok()?.dyn_into().ok()
}

/// Whether this build can be kept.
pub(crate) fn is_possible() -> bool {
    keeper().is_some()
}

/// Keeps the site, and returns whether all of it is kept.
pub(crate) async fn keep() -> bool {
    let Some(Ok(kept)) = keeper().map(|keep| keep.call0(&JsValue::NULL)) else { return false };
    JsFuture::from(Promise::resolve(&kept)).await.is_ok()
}
