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

/// The reason why the site is not kept.
pub(crate) enum KeepError {
    /// A file did not arrive.
    Network,
    /// The browser keeps no site here.
    Refused,
}

/// Keeps the whole site.
pub(crate) async fn keep() -> Result<(), KeepError> {
    let kept =
        keeper().and_then(|keep| keep.call0(&JsValue::NULL).ok()).ok_or(KeepError::Refused)?;
    match JsFuture::from(Promise::resolve(&kept)).await {
        Ok(has_arrived) if has_arrived.is_truthy() => Ok(()),
        Ok(_) => Err(KeepError::Network),
        Err(_) => Err(KeepError::Refused),
    }
}
