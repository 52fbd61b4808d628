//! The listeners by which an embedded app follows the web page around it, and shares the remote's keys with reveal.js.

use std::cell::Cell;
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use js_sys::{Array, Date};
use ringside_viewer::runs::host::HostMessage;
use ringside_viewer::{Shortcut, ViewModel};
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{
    Element, IntersectionObserver, IntersectionObserverEntry, KeyboardEvent, MessageEvent, Window,
};
use yew::prelude::*;

use crate::runtime::{Runtime, use_runtime};

/// The time after the start of a slide in which reveal.js takes the focus away from its frames, in milliseconds.
const FOCUS_GUARD_MS: f64 = 1_500.0;

/// The time at which the app's slide was started, or `None` while another slide is shown.
type SlideStart = Rc<Cell<Option<f64>>>;

/// Renders nothing visible.
pub(crate) fn host_listeners(_: &Runtime, model: &ViewModel) -> Html {
    html! { <HostListeners has_steps={has_steps(model)} /> }
}

fn has_steps(model: &ViewModel) -> bool {
    model.steps.has(true) || model.steps.has(false)
}

#[derive(PartialEq, Properties)]
struct HostProps {
    has_steps: bool,
}

#[component]
fn HostListeners(props: &HostProps) -> Html {
    let runtime = use_runtime();
    let slide_start: SlideStart = use_memo((), |()| Cell::new(None));
    // A story may be ready only after its slide has started.
    use_effect_with(props.has_steps, {
        let slide_start = slide_start.clone();
        move |has_steps| {
            if *has_steps && slide_start.get().is_some() {
                _ = gloo::utils::window().focus();
            }
        }
    });
    use_effect_with(runtime, |runtime| {
        let listeners = [
            listen_to_keys(runtime),
            listen_to_slides(runtime, slide_start.clone()),
            keep_focus(slide_start),
        ];
        let runtime = runtime.clone();
        let mut is_first_report = true;
        let on_intersect = Closure::<dyn FnMut(Array)>::new(move |entries: Array| {
            if let Ok(latest) = entries.pop().dyn_into::<IntersectionObserverEntry>() {
                runtime.send(HostMessage::Visible(latest.is_intersecting()));
                // A frame that has loaded on its slide has missed `slide:start`.
                if std::mem::take(&mut is_first_report) && latest.is_intersecting() {
                    call_reveal("startEmbeddedContent");
                }
            }
        });
        let observer = IntersectionObserver::new(on_intersect.as_ref().unchecked_ref()).ok();
        if let Some(observer) = &observer {
            observer.observe(&gloo::utils::document_element());
        }
        move || {
            observer.iter().for_each(IntersectionObserver::disconnect);
            drop((listeners, on_intersect));
        }
    });
    Html::default()
}

/// Returns the window around the app's frame, or `None` if the app has a window of its own.
fn host() -> Option<Window> {
    let window = gloo::utils::window();
    window.parent().ok().flatten().filter(|parent| *parent != window)
}

/// Calls a method of reveal.js. The message carries no data, so any origin may read it, and other pages ignore it.
fn call_reveal(method: &str) {
    if let Some(host) = host() {
        _ = host.post_message(&format!("{{\"method\":\"{method}\",\"args\":[]}}").into(), "*");
    }
}

/// Takes the focus back from the option `preventIframeAutoFocus` of reveal.js, which is on by default.
fn keep_focus(slide_start: SlideStart) -> EventListener {
    EventListener::new(&gloo::utils::window(), "blur", move |_| {
        if slide_start.get().is_some_and(|start_ms| Date::now() - start_ms < FOCUS_GUARD_MS) {
            // A window cannot get the focus while it is losing it.
            let slide_start = slide_start.clone();
            Timeout::new(0, move || _ = slide_start.get().map(|_| gloo::utils::window().focus()))
                .forget();
        }
    })
}

fn listen_to_keys(runtime: &Runtime) -> EventListener {
    let runtime = runtime.clone();
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(&gloo::utils::document(), "keydown", options, move |event| {
        let Some(event) = event.dyn_ref::<KeyboardEvent>() else { return };
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let uses_arrows = target
            .is_some_and(|target| target.matches("input, select, .ring-moves *").unwrap_or(false));
        let forward = match event.key().as_str() {
            _ if event.alt_key() || event.ctrl_key() || event.meta_key() => return,
            "PageDown" => true,
            "PageUp" => false,
            "ArrowRight" if !uses_arrows => true,
            "ArrowLeft" if !uses_arrows => false,
            _ => return,
        };
        if runtime.model().steps.has(forward) {
            event.prevent_default();
            runtime.send(Shortcut::RemoteKey { forward });
        } else if let Some(host) = host() {
            call_reveal(if forward { "next" } else { "prev" });
            _ = host.focus();
        }
    })
}

/// Follows the two messages that reveal.js sends to the frames of a slide.
fn listen_to_slides(runtime: &Runtime, slide_start: SlideStart) -> EventListener {
    let runtime = runtime.clone();
    EventListener::new(&gloo::utils::window(), "message", move |event| {
        match event.unchecked_ref::<MessageEvent>().data().as_string().as_deref() {
            Some("slide:start") => {
                runtime.send(HostMessage::SlideStarted);
                slide_start.set(Some(Date::now()));
                if has_steps(&runtime.model()) {
                    _ = gloo::utils::window().focus();
                }
            }
            Some("slide:stop") => {
                slide_start.set(None);
                runtime.send(HostMessage::Visible(false));
                if gloo::utils::document().has_focus().unwrap_or(false) {
                    _ = host().map(|host| host.focus());
                }
            }
            _ => {}
        }
    })
}
