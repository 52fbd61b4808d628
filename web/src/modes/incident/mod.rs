//! The screen of an incident. It draws the run only from `IncidentScreen`, which leaves out what an operator cannot see.

mod review;
mod task;
mod tools;

use ringside_language::text;
use ringside_viewer::drawing::scene::Highlight;
use ringside_viewer::guide::Guide;
use ringside_viewer::modes::incident::screen::IncidentScreen;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::ReviewPage;
use ringside_viewer::state::puzzle_address;
use ringside_viewer::{LayoutMessage, ViewModel, WindowMessage};
use yew::prelude::*;

use crate::browser::styles;
use crate::runs::export::open_file_button;
use crate::runtime::Runtime;
use crate::shell::notices;
use crate::views::picture::{Tool, buttons};
use crate::views::staleness::{self, chart_choice, live_chart};
use crate::widgets::StartAtTop;

/// Renders the bar, the dashboard, and the task or the review.
pub(crate) fn incident_screen(runtime: &Runtime, model: &ViewModel) -> Html {
    staleness::add_styles();
    styles::add(include_str!("../../../../static/styles/incident.css"));
    let is_unknown = model.snapshot.lesson.as_ref().is_some_and(|frame| frame.lesson.is_none());
    let waiting = || {
        let reason = if is_unknown {
            text!("This incident is not built in. Drop its file here.")
        } else {
            text!("Loading…")
        };
        let button = is_unknown.then(|| open_file_button(runtime, text!("Choose its file")));
        html! { <p class="awaited" role="status">{ reason }{ button }</p> }
    };
    html! {
        <div class="screen has-view incident">
            <header class="bar">
                <h1 aria-label="Ringside"><span>{ "Ringside" }</span></h1>
                <span class="bar-title">{ text!("On call") }</span>
                { notices(runtime, model) }
                <button type="button" onclick={runtime.send_callback(RunMessage::OpenPuzzle(puzzle_address::ALL.to_owned()))}>{ text!("Learn") }</button>
                <button type="button" onclick={runtime.send_callback(RunMessage::CopyLink)}>{ text!("Copy link") }</button>
                <button type="button" class="bar-stage incident-window" onclick={runtime.send_callback(WindowMessage::Open)}>{ text!("Second window") }</button>
                <button type="button" class="bar-stage" aria-pressed={model.stage.is_on().to_string()}
                    onclick={runtime.send_callback(LayoutMessage::ToggleStage)}>{ text!("Stage") }</button>
            </header>
            <main>{ body(runtime, model).unwrap_or_else(waiting) }</main>
        </div>
    }
}

fn body(runtime: &Runtime, model: &ViewModel) -> Option<Html> {
    let screen = runtime.read(|viewer| IncidentScreen::of(&viewer.model(), viewer.lab()))?;
    let frame = model.snapshot.lesson.as_ref()?;
    let lesson = frame.lesson.as_ref()?;
    let page = model.review_page().filter(|_| screen.review.is_some());
    let card = match &screen.review {
        Some(postmortem) => review::review(runtime, lesson, frame, postmortem, page)?,
        None => task::task(runtime, model, lesson, &screen)?,
    };
    Some(html! {
        <>
            <StartAtTop place={format!("{}, reviewed: {}", lesson.name, screen.review.is_some())} />
            <div class="incident-caption" role="group" aria-label={text!("What happens")}>
                <p role="status"><b>{ &screen.caption.headline }</b>{ " " }{ &screen.caption.detail }</p>
            </div>
            if let Some(shown) = page {
                <h2 class="visually-hidden">{ &frame.title }</h2>
                <div class="view-tools review-pages">{ buttons(runtime, ReviewPage::ALL.map(|page| {
                    Tool::choice(page.title(), LayoutMessage::ShowReviewPage(page).into(), page == shown)
                }).into()) }</div>
            } else {
                <section class="incident-story" aria-label={frame.title.clone()}>
                    <h2>{ &frame.title }</h2>
                    { task::complaint(lesson) }
                </section>
            }
            if page != Some(ReviewPage::Lesson) {
                <div class="incident-chart">
                    if page.is_none() {
                        <div class="view-tools">{ chart_choice(runtime, Guide::INCIDENT_CHARTS, model.layout.chart()) }</div>
                    }
                    { live_chart(&screen.chart, &model.layout, false, Highlight::default()) }
                </div>
            }
            <div class="card incident-card">{ card }</div>
        </>
    })
}

/// Renders a goal with its tick, or with the reason why it is not met.
fn goal(description: &str, is_met: bool, shortfall: Option<&str>) -> Html {
    html! {
        <li class={is_met.then_some("is-met")}>
            <span class="visually-hidden">{ if is_met { text!("met: ") } else { text!("not met: ") } }</span>{ description }
            if let Some(shortfall) = shortfall.filter(|_| !is_met) { <small>{ shortfall }</small> }
        </li>
    }
}
