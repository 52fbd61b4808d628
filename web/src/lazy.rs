//! Code that is loaded when it is first needed.
//!
//! `cargo xtask build` moves whatever is reachable only from a [`lazy!`] expression into a file of its own. Trunk builds
//! the program as one file, and every such expression is ready at once.

use std::pin::Pin;

use js_sys::{Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};

/// The file with some code did not arrive.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Missing;

#[cfg(feature = "split")]
impl From<wasm_split_helpers::SplitLoaderError> for Missing {
    fn from(_: wasm_split_helpers::SplitLoaderError) -> Self {
        Self
    }
}

/// A value whose code is on its way.
pub(crate) type Loading<T> = Pin<Box<dyn Future<Output = Result<T, Missing>>>>;

/// Returns the URL of an embedded file if the whole site is bundled into one file. Otherwise returns `None`, and the
/// file's name is its URL.
pub(crate) fn file_url(name: &str) -> Option<String> {
    let files = Reflect::get(&js_sys::global(), &"ringsideFile".into()).ok()?;
    files.dyn_ref::<Function>()?.call1(&JsValue::NULL, &name.into()).ok()?.as_string()
}

/// Loads the file `split_NAME.wasm` and then evaluates an expression: `lazy!(NAME: Type = expression)`. The result is a
/// [`Loading`]. A load that has failed can be repeated.
macro_rules! lazy {
    ($file:ident: $type:ty = $value:expr) => {{
        #[cfg(feature = "split")]
        #[wasm_split_helpers::wasm_split($file, fallible)]
        fn load() -> Result<$type, $crate::lazy::Missing> {
            Ok($value)
        }

        #[cfg(feature = "split")]
        let loading: $crate::lazy::Loading<$type> = Box::pin(load());
        #[cfg(not(feature = "split"))]
        let loading: $crate::lazy::Loading<$type> = Box::pin(async { Ok::<$type, _>($value) });
        loading
    }};
}

pub(crate) use lazy;
