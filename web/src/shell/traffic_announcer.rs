//! A live region that stands in for the caption while traffic keeps changing that.

use std::rc::Rc;

use ringside_language::text;
use ringside_viewer::{Announcer, Snapshot};
use yew::prelude::*;

use crate::runtime::{clock_ms, use_runtime};

#[derive(PartialEq, Properties)]
pub(crate) struct TrafficAnnouncerProps {
    pub(crate) snapshot: Rc<Snapshot>,
}

/// Announces each action under traffic, and once its settled result.
#[component]
pub(crate) fn TrafficAnnouncer(_: &TrafficAnnouncerProps) -> Html {
    let announcer = use_mut_ref(Announcer::default);
    let announced = use_mut_ref(String::new);
    let runtime = use_runtime();
    let model = runtime.model();
    let news =
        runtime.read(|viewer| announcer.borrow_mut().update(&model, viewer.lab(), clock_ms()));
    if news.is_some() || !model.is_caption_busy() {
        announced.replace(news.unwrap_or_default());
    }
    html! {
        <section class="visually-hidden" aria-label={text!("Last action")}>
            <p role="status">{ announced.borrow().clone() }</p>
        </section>
    }
}
