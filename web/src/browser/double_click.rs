//! Keeps the second click of a double click from undoing the first, and from hitting what the first has opened.

use std::cell::RefCell;

use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast;
use web_sys::{Element, MouseEvent};

const CONTROLS: &str = "button, a, summary, label, [type=checkbox]";
/// The controls that take only one click at a time: offers, deletions, and whatever a click switches or opens.
const SINGLE: &str = ".offers:not(.step-row) button, [data-deletes], [role=switch], [popovertarget], summary, \
    [type=checkbox], label:has([type=checkbox])";
/// The controls that count every click, even if the first has changed them.
const REPEATING: &str = "[data-repeats], [data-repeats] *";

/// A control as it was before a click.
#[derive(PartialEq)]
struct Clicked {
    control: Element,
    /// Its words and its state.
    look: [Option<String>; 4],
}

impl Clicked {
    fn of(event: &MouseEvent) -> Option<Self> {
        let control = event.target()?.dyn_into::<Element>().ok()?.closest(CONTROLS).ok()??;
        let [label, pressed, expanded] =
            ["aria-label", "aria-pressed", "aria-expanded"].map(|name| control.get_attribute(name));
        Some(Self { look: [control.text_content(), label, pressed, expanded], control })
    }
}

/// What a click allows the click after it to do.
enum Allowed {
    Anything,
    Nothing,
    /// It counts if it hits the same control, and that has not changed.
    Same(Clicked),
}

impl Allowed {
    fn after(clicked: Option<Clicked>) -> Self {
        match clicked {
            Some(clicked) if clicked.control.matches(SINGLE) == Ok(true) => Self::Nothing,
            Some(clicked) if clicked.control.matches(REPEATING) == Ok(false) => Self::Same(clicked),
            _ => Self::Anything,
        }
    }
}

pub(crate) fn ignore_second_clicks() {
    let allowed = RefCell::new(Allowed::Anything);
    let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
    EventListener::new_with_options(&gloo::utils::window(), "click", options, move |event| {
        let Some(click) = event.dyn_ref::<MouseEvent>() else { return };
        let clicked = Clicked::of(click);
        let counts = match &*allowed.borrow() {
            // A key's click has the count 0. In a longer series, every second click counts.
            _ if click.detail() == 0 || click.detail() % 2 == 1 => true,
            Allowed::Anything => true,
            Allowed::Nothing => false,
            Allowed::Same(first) => clicked.as_ref() == Some(first),
        };
        if counts {
            allowed.replace(Allowed::after(clicked));
        } else {
            event.stop_propagation();
            event.prevent_default();
        }
    })
    .forget();
}
