//! Keeps the second click of a double click from taking an offer, or from hitting what the first click has opened.

use std::cell::Cell;

use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast;
use web_sys::{Element, MouseEvent};

/// The buttons that take only one click at a time. Next and Previous may be clicked quickly.
const OFFERS: &str = ".offers:not(.step-row) button";

pub(crate) fn ignore_second_clicks() {
    let was_on_offer = Cell::new(false);
    let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
    EventListener::new_with_options(&gloo::utils::window(), "click", options, move |event| {
        // A key's click has the count 0. In a longer series, every second click counts.
        let count = event.dyn_ref::<MouseEvent>().map_or(0, |click| click.detail());
        if count > 0 && count % 2 == 0 && was_on_offer.get() {
            event.stop_propagation();
            event.prevent_default();
        } else {
            let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
            was_on_offer
                .set(target.is_some_and(|target| matches!(target.closest(OFFERS), Ok(Some(_)))));
        }
    })
    .forget();
}
