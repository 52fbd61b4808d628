//! The sentence above the picture: a question, a caption, or what the picture shows.

use ringside_lab::copies::Sentence;
use ringside_lab::story::opening::OpeningStage;
use ringside_language::{text, translated};
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::lens::Lens;
use ringside_viewer::state::slide::Slide;
use ringside_viewer::state::story::Phase;
use ringside_viewer::{LayoutMessage, TimeMessage, View};
use yew::prelude::*;

use crate::runtime::Runtime;

/// The element id of the place under a question, into which a lesson renders its choices.
pub(crate) const CHOICES: &str = "caption-choices";

/// Renders the sentence, with the act that it offers. `story_bar` is the way through a story, if one is told.
pub(crate) fn sentence(runtime: &Runtime, view: &View, story_bar: Html) -> Html {
    let snapshot = &view.snapshot;
    let shown = snapshot.lens_sentence.as_ref().unwrap_or(&snapshot.copies.sentence);
    // A load would talk over everything else.
    let is_busy = view.playing
        && view.story.is_none()
        && view.following == Some(true)
        && view.snapshot.frame.load.on;
    // The longest caption keeps the room for all of them, so that the picture does not jump.
    let steps = view.story.iter().filter_map(|it| it.told.as_ref()).flat_map(|it| &it.story.steps);
    let longest = steps.map(|it| translated(&it.caption)).max_by_key(|it| it.len());
    html! {
        <div class="caption">
            <div class="caption-room" aria-hidden="true" data-longest={longest.map(str::to_owned)} />
            <div class="caption-text" role="status" aria-label={text!("What happens")}
                aria-live={if is_busy { "off" } else { "polite" }}>{ words(view, shown) }</div>
            <div class="caption-acts">
                { story_bar }
                <div id={CHOICES} />
                if matches!(view.embedding, None | Some(Embedding::Acting)) && !view.is_taught() {
                    { offer(runtime, view) }
                }
            </div>
        </div>
    }
}

fn words(view: &View, shown: &Sentence) -> Html {
    if let Some(slide) = &view.slide {
        return question(slide, view.embedding == Some(Embedding::Screen));
    }
    if let Some(story) = &view.story {
        // The rules of a lesson come at its end, and not with each run.
        let is_over = story.phase == Phase::Over && view.lesson.is_none();
        match (&story.told, story.step()) {
            _ if story.phase == Phase::Left => {}
            (Some(told), _) if is_over => {
                let rules: Vec<&str> = told.story.rules.iter().map(|it| translated(it)).collect();
                return html! {
                    <p class="caption-rules">
                        <span class="visually-hidden">{ format!("{}. {}: ", text!("The end"), text!("To remember")) }</span>
                        <b>{ rules.join(" ") }</b>{ " " }
                        <small>{ format!("{}: {}", text!("To try"), translated(&told.story.suggestion)) }</small>
                    </p>
                };
            }
            (_, Some(step)) => {
                let place = text!(
                    "Step {step} of {steps}",
                    step = story.shown.unwrap_or_default() + 1,
                    steps = story.steps()
                );
                return html! { <p><span class="visually-hidden">{ format!("{place}: ") }</span>{ translated(&step.step.caption) }</p> };
            }
            _ => return html! { <p>{ translated(&view.scenario.title) }</p> },
        }
    }
    html! { <p><b>{ &shown.point }</b>{ " " }{ &shown.detail }</p> }
}

/// Renders a question with its last sentence large, and for a room its choices with the hands for each.
fn question(slide: &Slide, has_choices: bool) -> Html {
    let whole = translated(&slide.sentence);
    let last = whole.rfind(". ").filter(|_| whole.ends_with('?')).map_or(0, |end| end + 2);
    let most = slide.choices.iter().map(|(_, hands)| *hands).max().unwrap_or_default();
    let choice = |(said, hands): &(String, u32)| {
        html! {
            <li>
                { translated(said) }
                if most > 0 {
                    <meter min="0" max={most.to_string()} value={hands.to_string()} aria-label={translated(said).to_owned()} />
                    <b>{ hands }</b>
                }
            </li>
        }
    };
    html! {
        <>
            <p><small>{ &whole[..last] }</small><b>{ &whole[last..] }</b></p>
            if has_choices {
                <ol>{ for slide.choices.iter().map(choice) }</ol>
            }
        </>
    }
}

/// Renders the act that answers the sentence, if there is one.
fn offer(runtime: &Runtime, view: &View) -> Html {
    let snapshot = &view.snapshot;
    let is_stale = snapshot.copies.answer.as_ref().is_some_and(|it| it.missed.is_some());
    // The panel that has the whole summary of a jump names its place too.
    let has_no_panel = view.embedding.is_none() && view.layout.panel != Some(SidePanel::Time);
    let jump = view.time.jump.as_ref().filter(|it| has_no_panel && !it.place.is_empty());
    let r = snapshot.frame.quorum.r();
    html! {
        if view.layout.lens == Lens::Ring && snapshot.opening == Some(OpeningStage::Answered) && is_stale {
            <span>{ text!("What if one more copy had to answer?") }</span>
            <button type="button" class="primary" onclick={runtime.sends(TimeMessage::ContinueOpening)}>
                { format!("R {r} \u{2192} {}", r + 1) }
            </button>
        } else if let Some(jump) = jump {
            <span role="status">{ &jump.place }</span>
            <button type="button" class="link" onclick={runtime.sends(LayoutMessage::ShowPanel(Some(SidePanel::Time)))}>
                { text!("What changed?") }
            </button>
        } else if snapshot.is_fault_unnoticed && view.following.is_some() {
            <span>{ text!("Nothing stands in yet.") }</span>
            <button type="button" class="link" onclick={runtime.sends(TimeMessage::RunUntilSuspected)}>
                { text!("Run on until they notice") }
            </button>
        }
    }
}
