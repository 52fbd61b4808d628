//! The second window, for a projector. It shows a copy of the first window's screen, as Stage at rest.
//!
//! The copy is made from the document, so it has every view, mode and panel without any work on their part. An element
//! stays out of the copy only if [`copy`] names it as private.

mod copy;
mod patch;

use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Interval;
use ringside_language::text;
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::{ViewModel, WindowMessage};
use wasm_bindgen::JsCast;
use web_sys::Element;
use yew::prelude::*;

use crate::browser::styles;
use crate::browser::windows::{self, ChangeWatcher, Channel, Signal};
use crate::keys;
use crate::runtime::{Runtime, use_runtime};

/// The time between two frames while the first window is hidden, in milliseconds.
const FRAME_INTERVAL_MS: u32 = 33;
const STYLES: &str = include_str!("../../../../static/styles/second-window.css");

/// Renders the copy in the second window. In the first window, it renders nothing and sends the copy.
pub(crate) fn second_window(_: &Runtime, model: &ViewModel) -> Html {
    styles::add(STYLES);
    if model.embedding == Some(Embedding::SecondWindow) {
        html! { <Receiver /> }
    } else {
        html! { <Sender /> }
    }
}

#[component]
fn Sender() -> Html {
    let runtime = use_runtime();
    use_effect_with(runtime, |runtime| {
        let channel = Channel::open(&windows::name_for(&runtime.model().tab_id), {
            let runtime = runtime.clone();
            move |channel, signal| match signal {
                Signal::ReceiverOpened => {
                    runtime.send(WindowMessage::Connected(true));
                    channel.post(&copy::of_screen(runtime.model().stage));
                }
                Signal::ReceiverClosed => runtime.send(WindowMessage::Connected(false)),
                // A hidden window gets no animation frames of its own.
                Signal::Frame if gloo::utils::document().hidden() => runtime.tick_now(),
                Signal::Key(key) => {
                    if let Some(shortcut) = keys::remote_shortcut(&key) {
                        runtime.send(shortcut);
                    }
                }
                Signal::SenderClosed | Signal::Screen(_) | Signal::Parts(_) | Signal::Frame => {}
            }
        });
        let runtime = runtime.clone();
        let farewell = post_when_closing(&channel, Signal::SenderClosed);
        // The second window may have asked before this part of the app had loaded.
        channel.post(&copy::of_screen(runtime.model().stage));
        let watcher = ChangeWatcher::watch(move |changed| {
            let stage = runtime.model().stage;
            if stage.has_second_window
                && let Some(signal) = copy::of_changes(changed, stage)
            {
                channel.post(&signal);
            }
        });
        move || drop((watcher, farewell))
    });
    Html::default()
}

#[component]
fn Receiver() -> Html {
    let root = use_node_ref();
    use_effect_with(root.clone(), |root| {
        let root: Element = root.cast().expect("the component has rendered its element");
        // A window keeps its name through a reload.
        let name = gloo::utils::window().name().unwrap_or_default();
        let channel = Channel::open(&name, move |channel, signal| match signal {
            Signal::Screen(screen) => patch::show(&root, &screen),
            Signal::Parts(parts) => _ = patch::show_parts(&root, &parts),
            Signal::SenderClosed => root.set_inner_html(""),
            // Another second window has closed, and the first window must not stop sending.
            Signal::ReceiverClosed => channel.post(&Signal::ReceiverOpened),
            Signal::ReceiverOpened | Signal::Frame | Signal::Key(_) => {}
        });
        channel.post(&Signal::ReceiverOpened);
        let farewell = post_when_closing(&channel, Signal::ReceiverClosed);
        let frames = Interval::new(FRAME_INTERVAL_MS, {
            let channel = channel.clone();
            move || channel.post(&Signal::Frame)
        });
        let forwarding = forward_remote(channel.clone());
        // A new copy is fitted to the new size.
        let resizing = EventListener::new(&gloo::utils::window(), "resize", move |_| {
            channel.post(&Signal::ReceiverOpened);
        });
        move || drop((farewell, forwarding, resizing, frames))
    });
    html! {
        <>
            <div ref={root} class="copy" role="group" aria-label={text!("Second window")} aria-disabled="true" />
            <main class="copy-missing"><h1>{ text!("Choose “Second window” in the menu of the first window.") }</h1></main>
        </>
    }
}

/// Passes on the keys of a remote, which arrive here once the teacher has dragged this window to the projector.
fn forward_remote(channel: Rc<Channel>) -> EventListener {
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&gloo::utils::document(), "keydown", options, move |event| {
        let event: &KeyboardEvent = event.unchecked_ref();
        let has_modifier = event.ctrl_key() || event.meta_key() || event.alt_key();
        if !has_modifier && keys::remote_shortcut(&event.key()).is_some() {
            event.prevent_default();
            if !event.repeat() {
                channel.post(&Signal::Key(event.key()));
            }
        }
    })
}

fn post_when_closing(channel: &Rc<Channel>, signal: Signal) -> EventListener {
    let channel = channel.clone();
    EventListener::new(&gloo::utils::window(), "pagehide", move |_| channel.post(&signal))
}
