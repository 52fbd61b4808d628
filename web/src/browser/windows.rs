//! Other windows and tabs, and the channel to the second window.

use std::rc::{Rc, Weak};

use gloo::events::{EventListener, EventListenerOptions};
use js_sys::Array;
use wasm_bindgen::closure::Closure;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{
    BroadcastChannel, Element, ImageData, MessageEvent, MutationObserver, MutationObserverInit,
    MutationRecord,
};

/// Returns the name of the second window that belongs to a tab, which is also the name of their channel.
pub(crate) fn name_for(tab_id: &str) -> String {
    format!("ringside-screen {tab_id}")
}

/// Opens a tab's second window. Returns whether the browser allowed it.
pub(crate) fn open(url: &str, tab_id: &str) -> bool {
    matches!(gloo::utils::window().open_with_url_and_target(url, &name_for(tab_id)), Ok(Some(_)))
}

/// Opens a new tab. Returns whether the browser allowed it.
pub(crate) fn open_tab(url: &str) -> bool {
    matches!(gloo::utils::window().open_with_url(url), Ok(Some(_)))
}

/// Whether the app is in a frame of another page.
pub(crate) fn is_in_frame() -> bool {
    let window = gloo::utils::window();
    window.top().ok().flatten().is_some_and(|top| top != window)
}

/// A copy of the first window's screen.
#[derive(Default)]
pub(crate) struct Screen {
    pub(crate) html: String,
    /// The language and the theme.
    pub(crate) attributes: Vec<String>,
    /// The stylesheets that came with lazily loaded parts.
    pub(crate) styles: Vec<String>,
    /// The pixels of each canvas.
    pub(crate) pictures: Vec<ImageData>,
}

/// A message between the windows. The first window is the sender.
pub(crate) enum Signal {
    ReceiverOpened,
    ReceiverClosed,
    SenderClosed,
    /// The second window is visible, and asks for the next frame.
    Frame,
    /// A key was pressed in the second window.
    Key(String),
    Screen(Screen),
    /// Only these parts of the picture have changed. Each has its index among all parts, and its HTML.
    Parts(Vec<(u32, String)>),
}

impl Signal {
    fn encode(&self) -> JsValue {
        let texts = |texts: &[String]| texts.iter().map(JsValue::from).collect::<Array>();
        match self {
            Self::ReceiverOpened => "receiver opened".into(),
            Self::ReceiverClosed => "receiver closed".into(),
            Self::Frame => "frame".into(),
            Self::Key(key) => format!("key {key}").into(),
            Self::SenderClosed => "sender closed".into(),
            Self::Parts(parts) => {
                let pair =
                    |(index, html): &(u32, String)| Array::of2(&(*index).into(), &html.into());
                parts.iter().map(pair).collect::<Array>().into()
            }
            Self::Screen(Screen { html, attributes, styles, pictures }) => Array::of4(
                &html.into(),
                &texts(attributes),
                &texts(styles),
                &pictures.iter().collect::<Array>(),
            )
            .into(),
        }
    }

    /// Returns `None` for a message from another version of the app.
    fn decode(data: &JsValue) -> Option<Self> {
        let part = |index| Some(data.dyn_ref::<Array>()?.get(index));
        let list = |index| part(index)?.dyn_into::<Array>().ok();
        let texts = |index| list(index)?.iter().map(|text| text.as_string()).collect::<Option<_>>();
        Some(match data.as_string().as_deref() {
            Some("receiver opened") => Self::ReceiverOpened,
            Some("receiver closed") => Self::ReceiverClosed,
            Some("frame") => Self::Frame,
            Some("sender closed") => Self::SenderClosed,
            Some(text) => Self::Key(text.strip_prefix("key ")?.to_owned()),
            None if part(0)?.is_array() => {
                let pair = |pair: JsValue| {
                    let pair: Array = pair.unchecked_into();
                    Some((pair.get(0).as_f64()? as u32, pair.get(1).as_string()?))
                };
                Self::Parts(data.unchecked_ref::<Array>().iter().map(pair).collect::<Option<_>>()?)
            }
            None => Self::Screen(Screen {
                html: part(0)?.as_string()?,
                attributes: texts(1)?,
                styles: texts(2)?,
                pictures: list(3)?.iter().map(JsCast::unchecked_into).collect(),
            }),
        })
    }
}

/// This window's end of the channel. It carries nothing if the browser allows no channel.
pub(crate) struct Channel(Option<(BroadcastChannel, EventListener)>);

impl Channel {
    pub(crate) fn open(name: &str, on_signal: impl Fn(&Self, Signal) + 'static) -> Rc<Self> {
        Rc::new_cyclic(|own: &Weak<Self>| {
            let own = own.clone();
            Self(BroadcastChannel::new(name).ok().map(|channel| {
                let listener = EventListener::new(&channel, "message", move |event| {
                    let signal = Signal::decode(&event.unchecked_ref::<MessageEvent>().data());
                    if let Some((own, signal)) = own.upgrade().zip(signal) {
                        on_signal(&own, signal);
                    }
                });
                (channel, listener)
            }))
        })
    }

    /// Sends a signal to the other window, if it is still there.
    pub(crate) fn post(&self, signal: &Signal) {
        if let Some((channel, _)) = &self.0 {
            _ = channel.post_message(&signal.encode());
        }
    }
}

/// Calls a function whenever anything in the document changes or scrolls, until it is dropped. The function gets the
/// elements in which that has happened.
pub(crate) struct ChangeWatcher {
    observer: MutationObserver,
    _on_change: Closure<dyn Fn(Vec<MutationRecord>)>,
    _listeners: [EventListener; 2],
}

impl ChangeWatcher {
    pub(crate) fn watch(on_change: impl Fn(Vec<Element>) + Clone + 'static) -> Self {
        let document = gloo::utils::document();
        let listeners = ["scroll", "input"].map(|name| {
            let on_change = on_change.clone();
            EventListener::new_with_options(
                &document,
                name,
                EventListenerOptions::run_in_capture_phase(),
                move |_| on_change(vec![gloo::utils::document_element()]),
            )
        });
        let element_of = |record: MutationRecord| {
            record.target()?.dyn_into().map_or_else(|text| text.parent_element(), Some)
        };
        let on_change = Closure::new(move |records: Vec<MutationRecord>| {
            on_change(records.into_iter().filter_map(element_of).collect());
        });
        let observer =
            MutationObserver::new(on_change.as_ref().unchecked_ref()).expect("a function");
        let everything = MutationObserverInit::new();
        everything.set_subtree(true);
        everything.set_child_list(true);
        everything.set_attributes(true);
        everything.set_character_data(true);
        observer.observe_with_options(&document, &everything).expect("the options are valid");
        Self { observer, _on_change: on_change, _listeners: listeners }
    }
}

impl Drop for ChangeWatcher {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}
