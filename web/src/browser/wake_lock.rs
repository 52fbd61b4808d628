//! Keeps the display from dimming. web-sys has the Screen Wake Lock API only behind a compiler flag.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::EventListener;
use js_sys::Promise;
use wasm_bindgen::prelude::*;
use wasm_bindgen_futures::JsFuture;
use yew::platform::spawn_local;

#[wasm_bindgen]
extern "C" {
    /// Throws in a browser without the API.
    #[wasm_bindgen(catch, js_namespace = ["navigator", "wakeLock"])]
    fn request(kind: &str) -> Result<Promise, JsValue>;

    type Sentinel;

    #[wasm_bindgen(method)]
    fn release(this: &Sentinel);
}

/// A granted lock, which is released when it is dropped.
struct Granted(Sentinel);

impl Drop for Granted {
    fn drop(&mut self) {
        self.0.release();
    }
}

/// Keeps the display awake until it is dropped, if the browser allows that.
pub(crate) struct WakeLock {
    _renewal: EventListener,
}

impl WakeLock {
    pub(crate) fn hold() -> Self {
        let granted = Rc::new(RefCell::new(None));
        let acquire = move || {
            let granted = granted.clone();
            spawn_local(async move {
                if let Ok(answer) = request("screen")
                    && let Ok(sentinel) = JsFuture::from(answer).await
                {
                    granted.replace(Some(Granted(sentinel.unchecked_into())));
                }
            });
        };
        acquire();
        // The browser releases the lock whenever the page is hidden.
        Self {
            _renewal: EventListener::new(&gloo::utils::document(), "visibilitychange", move |_| {
                acquire();
            }),
        }
    }
}
