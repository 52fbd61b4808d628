//! The main layout: the caption, the picture, the requests, N, R and W, and the timeline.
//!
//! Stage has one bar in place of the controls, or the same layout with larger text. An embedded run shows part of it.

use ringside_lab::story::{Detail, Picture};
use ringside_language::text;
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::stage::Controls;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Chunk, FoldedControls, Message, ViewModel};
use yew::prelude::*;

use super::chunk;
use crate::browser::url;
use crate::runtime::Runtime;
use crate::shell::controls::{
    QuorumControls, QuorumPanel, fault_buttons, requests, settings_button, switches, unfold_button,
};
use crate::shell::story::story_bar;
use crate::shell::time::time_line;
use crate::shell::{
    PanelFrame, VIEW_BODY, ViewTabs, bar, notices, sentence, skip_links, skip_to_next_step,
    waiting_bar,
};
use crate::views::ring::ring;
use crate::widgets::set_marks;

pub(super) fn view(runtime: &Runtime, model: &ViewModel) -> Html {
    set_marks(&model.snapshot.value_marks);
    if model.embedding == Some(Embedding::SecondWindow) {
        return chunk(runtime, model, Chunk::SecondWindow);
    }
    if model.guide.is_in_incident() {
        return screen(runtime, model, Chunk::Incident);
    }
    if model.guide.teach_page().is_some() {
        return screen(runtime, model, Chunk::Teach);
    }
    if model.guide.is_in_puzzle() {
        return screen(runtime, model, Chunk::Puzzles);
    }
    if let Some(embedding) = model.embedding {
        return embedded(runtime, model, embedding);
    }
    let story = model.guide.standalone_story();
    let story_bar = story.map_or_default(|story| story_bar(runtime, model, story));
    let view = model.layout.view();
    let has_store = !model.guide.shows_figure();
    let has_stage_bar = model.stage.has_bar();
    let has_controls = has_store && model.stage.has_side_controls();
    let has_tabs = has_controls && (!model.is_lesson_shown() || model.has_tiles());
    let class = classes!(
        "screen",
        (view != ViewKind::Ring).then_some("has-view"),
        has_stage_bar.then_some("has-stage-bar"),
        (model.stage.controls == Controls::Reader).then_some("is-read"),
        model.stage.is_previewed.then_some("previews-stage"),
        (model.shown_panel().is_some() || model.guide.has_lesson_card()).then_some("has-panel"),
        model.snapshot.is_too_fast.then_some("is-fast"),
        model.has_tiles().then_some("has-tiles"),
        model.folded_controls().map(|folded| match folded {
            FoldedControls::Switches => "is-folded",
            FoldedControls::AllButBasics => "is-folded is-basic",
        }),
        model.is_lesson_shown().then_some("has-lesson"),
        model.stage.has_second_window.then_some("has-second-window"),
        (!model.has_picture() || model.selection.hides(Detail::Votes)).then_some("hides-quorum"),
    );
    let own_caption = match model.guide.lesson() {
        Some(_) => runtime.render(Chunk::LessonCaption, model),
        None if model.has_outline() && story.is_none() => {
            runtime.render(Chunk::LectureCaption, model)
        }
        None => None,
    };
    html! {
        <div {class}>
            { skip_links(has_tabs) }
            { bar(runtime, model) }
            <main>
                { own_caption.unwrap_or_else(|| sentence(runtime, model, story_bar)) }
                { side(runtime, model) }
                if has_tabs {
                    <ViewTabs {view} tiles={model.snapshot.tiles.clone()} marks={model.snapshot.value_marks.clone()} />
                    { skip_to_next_step() }
                }
                <div id={VIEW_BODY} class="view-body" role="tabpanel" tabindex="-1" aria-label={view.title()}>
                    { slide_beside(runtime, model) }
                    { picture(runtime, model) }
                </div>
            </main>
            if has_controls { { time_line(runtime, model) } }
            if has_stage_bar { { chunk(runtime, model, Chunk::Stage) } } else { { runtime.render(Chunk::Stage, model) } }
        </div>
    }
}

/// Renders a chunk that fills the window. Until it is there, the top bar stays.
fn screen(runtime: &Runtime, model: &ViewModel, name: Chunk) -> Html {
    if model.is_ready(name) || model.embedding.is_some() {
        return chunk(runtime, model, name);
    }
    html! { <div class="awaited-screen">{ waiting_bar(runtime, model) }{ chunk(runtime, model, name) }</div> }
}

/// Renders the caption and the picture. An embedded run also has the timeline, and the requests if they are allowed.
fn embedded(runtime: &Runtime, model: &ViewModel, embedding: Embedding) -> Html {
    html! {
        <main class={classes!("embedded", (embedding != Embedding::Interactive).then_some("is-watched"))}>
            <h1 class="visually-hidden">{ "Ringside" }</h1>
            { sentence(runtime, model, Html::default()) }
            <div class="view-body">{ slide_beside(runtime, model) }{ picture(runtime, model) }</div>
            if model.is_presenting_lecture() && model.guide.has_lesson_card() {
                <div class="card side-panel lesson-card">{ chunk(runtime, model, Chunk::Lessons) }</div>
            }
            <div class="embedded-bar">
                if model.snapshot.example.is_some() {
                    { chunk(runtime, model, Chunk::Example) }
                } else {
                    if embedding == Embedding::Interactive && !(model.is_presenting_lecture() && model.is_lesson_shown()) {
                        { requests(model) }
                    }
                    { time_line(runtime, model) }
                }
                <a href={url::without_parameters()} target="_blank" rel="noopener"
                    title={text!("Open this run with all controls")}>{ "Ringside" }</a>
            </div>
            { notices(runtime, model) }
            if let Some(panel @ SidePanel::Node) = model.layout.panel {
                <PanelFrame {panel}>{ chunk(runtime, model, Chunk::Panel(panel)) }</PanelFrame>
            }
        </main>
    }
}

fn slide_beside(runtime: &Runtime, model: &ViewModel) -> Option<Html> {
    model.snapshot.lecture.as_ref()?.slide_beside()?;
    runtime.render(Chunk::LectureSlide, model)
}

fn picture(runtime: &Runtime, model: &ViewModel) -> Html {
    let ring_part = match model.layout.picture() {
        Picture::AllKeys => Some(Chunk::AllKeys),
        Picture::Ranges => Some(Chunk::Ranges),
        _ => None,
    };
    // "One key" stays while the code of another picture is loading.
    let ring_part =
        ring_part.filter(|chunk| model.is_ready(*chunk) || model.has_download_failed(*chunk));
    match model.layout.view() {
        _ if model.snapshot.lecture.as_ref().is_some_and(|lecture| lecture.slide.is_some()) => {
            chunk(runtime, model, Chunk::LectureSlide)
        }
        _ if !model.has_picture() => chunk(runtime, model, Chunk::Illustration),
        ViewKind::Ring if let Some(ring_part) = ring_part => chunk(runtime, model, ring_part),
        ViewKind::Ring => {
            runtime.render(Chunk::RingMotion, model).unwrap_or_else(|| ring(runtime, model))
        }
        view => chunk(runtime, model, Chunk::View(view)),
    }
}

/// Renders the cards beside the picture. A panel covers a lesson, whose open sections stay open meanwhile.
fn side(runtime: &Runtime, model: &ViewModel) -> Html {
    let panel = model.shown_panel();
    if model.shows_editor() && panel.is_none() {
        return chunk(runtime, model, Chunk::Example);
    }
    html! {
        <div class="side">
            if model.stage.has_side_controls() { { controls(runtime, model) } }
            if model.guide.has_lesson_card() {
                <div class="card side-panel lesson-card" hidden={panel.is_some()}>{ chunk(runtime, model, Chunk::Lessons) }</div>
            }
            // The script neither takes the focus nor scrolls a phone away from the picture.
            if let Some(panel @ SidePanel::Script) = panel {
                { chunk(runtime, model, Chunk::Panel(panel)) }
            } else if let Some(panel) = panel {
                <PanelFrame {panel}>{ chunk(runtime, model, Chunk::Panel(panel)) }</PanelFrame>
            }
        </div>
    }
}

/// Renders the requests, N, R and W, the faults and the switches.
fn controls(runtime: &Runtime, model: &ViewModel) -> Html {
    let snapshot = &model.snapshot;
    let panel = model.layout.panel;
    let quorum = QuorumControls::new(model);
    html! {
        <>
            if !model.is_lesson_shown() && [Verb::Put, Verb::Get].iter().any(|verb| model.guide.allows(&Message::Request(*verb))) {
                { requests(model) }
            }
            <QuorumPanel ..quorum />
            if !model.is_lesson_shown() {
                <div class="hands">{ for fault_buttons(runtime, snapshot) }</div>
                if !matches!(panel, Some(SidePanel::Settings | SidePanel::Script)) { { switches(runtime, &snapshot.frame.settings) } }
                if panel.is_none() && model.offers_settings() { { settings_button(runtime) } }
                if model.folded_controls().is_some() { { unfold_button(runtime) } }
            }
        </>
    }
}
