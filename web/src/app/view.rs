//! The main layout: the caption, the picture, the requests, N, R and W, and the timeline.
//!
//! Stage has the same layout with larger text. An embedded run and the second window show part of it.

use ringside_language::text;
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::lens::Lens;
use ringside_viewer::{Part, View};
use yew::prelude::*;

use super::part;
use crate::browser::address;
use crate::components::controls::{QuorumPanel, fault_buttons, requests, switches};
use crate::components::ring::ring;
use crate::components::shell::{LENS_BODY, LensTabs, PanelFrame, bar, notices, sentence};
use crate::components::story::story_bar;
use crate::components::time::time_line;
use crate::components::widgets::set_marks;
use crate::runtime::Runtime;

pub(super) fn view(runtime: &Runtime, view: &View) -> Html {
    set_marks(&view.snapshot.marks);
    if let Some(embedding) = view.embedding {
        return embedded(runtime, view, embedding);
    }
    let story_bar = match &view.story {
        Some(story) if view.lesson.is_none() => story_bar(runtime, story),
        _ => Html::default(),
    };
    let lens = view.layout.lens;
    let class = classes!(
        "view",
        (lens != Lens::Ring).then_some("has-lens"),
        (view.layout.panel.is_some() || view.lesson.is_some()).then_some("has-panel"),
        view.is_taught().then_some("is-taught"),
        (!view.has_picture()).then_some("has-no-picture"),
    );
    html! {
        <div {class}>
            { bar(runtime, view) }
            <main>
                { sentence(runtime, view, story_bar) }
                { side(runtime, view) }
                <LensTabs {lens} />
                <div id={LENS_BODY} class="lens-body" role="tabpanel" tabindex="-1" aria-labelledby={lens.tab_id()}>
                    { picture(runtime, view) }
                </div>
            </main>
            { time_line(runtime, view) }
        </div>
    }
}

/// Renders the caption and the picture. An embedded run also has the timeline, and the requests if they are allowed.
fn embedded(runtime: &Runtime, view: &View, embedding: Embedding) -> Html {
    html! {
        <main class={classes!("embedded", (embedding != Embedding::Acting).then_some("is-watched"))}>
            <h1 class="visually-hidden">{ "Ringside" }</h1>
            { sentence(runtime, view, Html::default()) }
            <div class="lens-body">{ picture(runtime, view) }</div>
            if embedding == Embedding::Screen {
                <output class="visually-hidden" aria-label={text!("Digest")}>{ &view.snapshot.frame.digest }</output>
            } else {
                <div class="embedded-bar">
                    if embedding == Embedding::Acting {
                        { requests(runtime, view) }
                    }
                    { time_line(runtime, view) }
                    <a href={address::without_parameters()} target="_blank" rel="noopener"
                        title={text!("Open this run with all controls")}>{ "Ringside" }</a>
                </div>
                { notices(runtime, view) }
            }
        </main>
    }
}

fn picture(runtime: &Runtime, view: &View) -> Html {
    match view.layout.lens {
        _ if !view.has_picture() => Html::default(),
        Lens::Ring => ring(runtime, view),
        lens => part(runtime, view, Part::Lens(lens)),
    }
}

/// Renders the cards beside the picture. A panel covers a lesson, whose open sections stay open meanwhile.
fn side(runtime: &Runtime, view: &View) -> Html {
    let snapshot = &view.snapshot;
    let frame = &snapshot.frame;
    let panel = view.layout.panel;
    if snapshot.example.is_some() && panel.is_none() {
        return part(runtime, view, Part::Example);
    }
    html! {
        <div class="side">
            if !view.is_taught() {
                { requests(runtime, view) }
            }
            <QuorumPanel quorum={frame.quorum} promise={frame.promise.clone()} levels={frame.levels}
                centres={frame.centres_promise} ring={snapshot.ring.clone()}
                nodes={snapshot.members.len().max(1)}>
                { runtime.render(Part::Proofs, view) }
            </QuorumPanel>
            if panel.is_none() && !view.is_taught() {
                { fault_buttons(runtime, frame, snapshot.partition.clone()) }
                { switches(runtime, &frame.settings) }
            }
            if view.lesson.is_some() {
                <div class="card side-panel" hidden={panel.is_some()}>{ part(runtime, view, Part::Lessons) }</div>
            }
            if let Some(panel) = panel {
                <PanelFrame {panel}>{ part(runtime, view, Part::Panel(panel)) }</PanelFrame>
            }
        </div>
    }
}
