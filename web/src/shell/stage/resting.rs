//! Lets the controls of Stage rest during a presentation, and wakes them.
//!
//! This only marks the document. The styles decide what fades, and keep everything awake under the pointer, with an open
//! menu, and in a field.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use gloo::timers::callback::Timeout;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, KeyboardEvent, PointerEvent};
use yew::prelude::*;

use super::menus::close_menus;
use crate::keys;

/// The time without a movement of the pointer after which the controls rest.
const IDLE_MS: u32 = 3_000;
/// The attribute of the document that is set while they rest.
const RESTING: &str = "data-resting";
/// What a touch activates even while it wakes the controls: Next, Previous, the filled offer, and what never rests.
const ALWAYS_ACTIVE: &str =
    ".step-row [data-repeats], .story-arrow, .offers .primary, .notices, dialog, [popover]";

#[derive(Default)]
struct Controls {
    timer: RefCell<Option<Timeout>>,
    /// Whether the last press was a touch that woke the controls.
    was_woken_by_touch: Cell<bool>,
}

impl Controls {
    fn wake_for_a_while(&self) {
        set_resting(false);
        self.timer.replace(Some(Timeout::new(IDLE_MS, || set_resting(true))));
    }

    fn on_move(&self, event: &Event) {
        // A browser also reports a movement when the layout changes under a pointer that stands still.
        let event: &PointerEvent = event.unchecked_ref();
        if event.movement_x() != 0 || event.movement_y() != 0 {
            self.wake_for_a_while();
        }
    }

    fn on_press(&self, event: &Event) {
        let is_touch = event.unchecked_ref::<PointerEvent>().pointer_type() == "touch";
        let is_resting = gloo::utils::document_element().has_attribute(RESTING);
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let is_active =
            target.is_some_and(|target| matches!(target.closest(ALWAYS_ACTIVE), Ok(Some(_))));
        self.was_woken_by_touch.set(is_touch && is_resting && !is_active);
        self.wake_for_a_while();
        self.stop_waking_touch(event);
    }

    fn on_click(&self, event: &Event) {
        self.stop_waking_touch(event);
        self.was_woken_by_touch.set(false);
    }

    fn stop_waking_touch(&self, event: &Event) {
        if self.was_woken_by_touch.get() {
            event.stop_propagation();
            event.prevent_default();
        }
    }

    /// After Tab, the controls stay awake, because the keyboard may take its time.
    fn on_key(&self, event: &Event) {
        self.was_woken_by_touch.set(false);
        let key = event.unchecked_ref::<KeyboardEvent>().key();
        // The shortcuts have had their turn, and have taken the key unless it belongs to a field.
        let is_remote = event.default_prevented() && keys::remote_shortcut(&key).is_some();
        if is_remote {
            close_menus();
        }
        if is_remote || key == "Tab" {
            self.timer.take();
            set_resting(is_remote);
        }
    }
}

fn set_resting(is_resting: bool) {
    _ = gloo::utils::document_element().toggle_attribute_with_force(RESTING, is_resting);
}

/// Lets the controls rest for as long as it is rendered.
#[component]
pub(super) fn Resting() -> Html {
    use_effect_with((), |()| {
        let controls = Rc::new(Controls::default());
        controls.wake_for_a_while();
        let listen = |name: &'static str, phase, handle: fn(&Controls, &Event)| {
            let controls = controls.clone();
            let options = EventListenerOptions { phase, passive: false };
            EventListener::new_with_options(&gloo::utils::window(), name, options, move |event| {
                handle(&controls, event);
            })
        };
        let listeners = [
            listen("pointermove", EventListenerPhase::Capture, Controls::on_move),
            listen("pointerdown", EventListenerPhase::Capture, Controls::on_press),
            listen("click", EventListenerPhase::Capture, Controls::on_click),
            listen("keydown", EventListenerPhase::Bubble, Controls::on_key),
        ];
        move || {
            drop(listeners);
            set_resting(false);
        }
    });
    Html::default()
}
