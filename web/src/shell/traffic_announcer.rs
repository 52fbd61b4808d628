//! What a screen reader says while traffic runs.
//!
//! A screen reader normally reads each new caption. Under traffic, the caption changes too often for that, so this
//! hidden live region speaks instead.

use std::rc::Rc;

use ringside_language::text;
use ringside_viewer::{Announcer, Snapshot};
use yew::prelude::*;

use crate::runtime::{clock_ms, use_runtime};

#[derive(PartialEq, Properties)]
pub(crate) struct TrafficAnnouncerProps {
    /// The component does not read this, but renders again whenever it changes.
    pub(crate) snapshot: Rc<Snapshot>,
}

/// Announces each of the user's actions at once. It announces the action's result a single time, when the request has its
/// answer or the figures have stopped changing.
#[component]
pub(crate) fn TrafficAnnouncer(_: &TrafficAnnouncerProps) -> Html {
    let announcer = use_mut_ref(Announcer::default);
    let announced = use_mut_ref(String::new);
    let runtime = use_runtime();
    let model = runtime.model();
    let announcement =
        runtime.read(|viewer| announcer.borrow_mut().update(&model, viewer.lab(), clock_ms()));
    if announcement.is_some() || !model.is_caption_busy() {
        announced.replace(announcement.unwrap_or_default());
    }
    html! {
        <section class="visually-hidden" aria-label={text!("Last action")}>
            <p role="status">{ announced.borrow().clone() }</p>
        </section>
    }
}
