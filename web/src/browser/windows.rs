//! The second window, and the channel between the two windows.

use gloo::events::EventListener;
use js_sys::{Array, JsString};
use wasm_bindgen::JsCast;
use web_sys::{BroadcastChannel, MessageEvent};

use super::url;

/// Returns the name of the channel and of the second window. A copy of the app at another path has its own name,
/// because it may be another version.
fn name() -> String {
    format!("ringside-screen {}", url::path())
}

/// Opens the second window. Returns whether the browser allowed it.
pub(crate) fn open(url: &str) -> bool {
    matches!(gloo::utils::window().open_with_url_and_target(url, &name()), Ok(Some(_)))
}

/// This window's end of the channel.
pub(crate) struct Channel {
    channel: BroadcastChannel,
    _on_message: EventListener,
}

impl Channel {
    /// Opens the channel, or returns `None` if the browser has none.
    pub(crate) fn open(on_texts: impl Fn(Vec<String>) + 'static) -> Option<Self> {
        let channel = BroadcastChannel::new(&name()).ok()?;
        let on_message = EventListener::new(&channel, "message", move |event| {
            let data = event.unchecked_ref::<MessageEvent>().data();
            on_texts(Array::from(&data).iter().filter_map(|text| text.as_string()).collect());
        });
        Some(Self { channel, _on_message: on_message })
    }

    /// Sends texts to the other window, if it is still there.
    pub(crate) fn post(&self, texts: &[String]) {
        let texts: Array = texts.iter().map(|text| JsString::from(text.as_str())).collect();
        _ = self.channel.post_message(&texts);
    }
}
