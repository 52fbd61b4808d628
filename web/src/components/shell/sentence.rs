//! The sentence above the picture: a question, a caption, or what the picture shows.

use ringside_lab::ring::Caption;
use ringside_language::{text, translated};
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::slide::Slide;
use ringside_viewer::state::story::Phase;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Message, ViewModel, format};
use yew::prelude::*;

use crate::components::widgets::{Picture, icon};
use crate::runtime::Runtime;

/// The element id of the place under a question, into which a lesson renders its choices.
pub(crate) const CHOICES: &str = "caption-choices";

/// Renders the sentence, with the actions that it offers. `story_bar` is the way through a story, if one is told.
pub(crate) fn sentence(runtime: &Runtime, model: &ViewModel, story_bar: Html) -> Html {
    let snapshot = &model.snapshot;
    let shown = snapshot.caption();
    // A load would talk over everything else.
    let is_busy = model.playing
        && model.story.is_none()
        && model.follows_latest == Some(true)
        && model.snapshot.frame.workload.on;
    // The longest caption keeps the room for all of them, so that the picture does not jump.
    let steps = model
        .story
        .iter()
        .filter_map(|story| story.prepared.as_ref())
        .flat_map(|timed| &timed.story.steps);
    let longest = steps.map(|step| translated(&step.caption)).max_by_key(|caption| caption.len());
    html! {
        <div class="caption">
            <div class="caption-room" aria-hidden="true" data-longest={longest.map(str::to_owned)} />
            <div class="caption-text" role="status" aria-label={text!("What happens")}
                aria-live={if is_busy { "off" } else { "polite" }}>{ caption_content(model, shown) }</div>
            <div class="caption-acts">
                { story_bar }
                <div id={CHOICES} />
                if matches!(model.embedding, None | Some(Embedding::Interactive)) && !model.is_lesson_shown() && snapshot.example.is_none() {
                    { offers(runtime, model) }
                }
            </div>
        </div>
    }
}

fn caption_content(model: &ViewModel, shown: &Caption) -> Html {
    if let Some(slide) = &model.slide {
        return question(slide, model.embedding == Some(Embedding::SecondWindow));
    }
    if let Some(story) = &model.story {
        // The rules of a lesson come at its end, and not with each run.
        let is_over = story.phase == Phase::Over && model.lesson.is_none();
        match (&story.prepared, story.step()) {
            _ if story.phase == Phase::Suspended => {}
            (Some(timed), _) if is_over => {
                let rules: Vec<&str> =
                    timed.story.rules.iter().map(|rule| translated(rule)).collect();
                return html! {
                    <p class="caption-rules">
                        <span class="visually-hidden">{ format!("{}. {}: ", text!("The end"), text!("To remember")) }</span>
                        <b>{ rules.join(" ") }</b>{ " " }
                        <small>{ format!("{}: {}", text!("Things to try"), translated(&timed.story.suggestion)) }</small>
                    </p>
                };
            }
            (_, Some(step)) => {
                let position = text!(
                    "Step {step} of {steps}",
                    step = story.last_shown_step.unwrap_or_default() + 1,
                    steps = story.steps()
                );
                return html! { <p><span class="visually-hidden">{ format!("{position}: ") }</span>{ translated(&step.definition.caption) }</p> };
            }
            _ => return html! { <p>{ translated(&model.scenario.title) }</p> },
        }
    }
    html! { <p><b>{ &shown.headline }</b>{ " " }<span class="caption-detail">{ &shown.detail }</span></p> }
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

/// Renders the actions that the caption offers, with the words that lead to them.
fn offers(runtime: &Runtime, model: &ViewModel) -> Html {
    let snapshot = &model.snapshot;
    let offer = |(offer, index): (&Offer, u8)| {
        let is_main = index == 0 && !matches!(offer, Offer::SkipAhead | Offer::SkipToSuspicion);
        html! {
            <button type="button" class={if is_main { "primary" } else { "link" }} onclick={runtime.send_callback(*offer)}>
                { offer.label() }
            </button>
        }
    };
    // Versions has the button that merges in its picture.
    let is_in_caption =
        |offer: &&Offer| **offer != Offer::Merge || model.layout.view != ViewKind::Versions;
    let reached_mark = model.reached_mark.filter(|_| model.embedding.is_none());
    html! {
        <div class="offers" role="group" aria-label={text!("Next")}>
            if let Some(tour) = model.tour {
                <span class="tour-part">{ tour.title() }</span>
            } else if snapshot.opening.is_some() && matches!(snapshot.offers[..], [Offer::ChangeR(..)]) {
                <span>{ text!("What if one more replica had to answer?") }</span>
            } else if let Some(mark) = reached_mark {
                <span role="status">
                    { text!("{what} at {at}", what = format::capitalised(mark.kind.name()), at = format::moment(mark.at)) }
                </span>
                if let Some(request) = mark.request {
                    <button type="button" class="link" onclick={runtime.send_callback(Message::Explain(request))}>{ text!("Why?") }</button>
                }
            }
            <>{ for snapshot.offers.iter().filter(is_in_caption).zip(0..).map(offer) }</>
            if let Some(tour) = model.tour {
                if tour.has_user_deviated {
                    <button type="button" class="link" onclick={runtime.send_callback(Offer::TourPart(tour.part))}>
                        { text!("Back to the tour") }
                    </button>
                }
                <button type="button" class="icon-button" aria-label={text!("Leave the tour")}
                    title={text!("Leave the tour")} onclick={runtime.send_callback(Message::CloseTour)}>
                    { icon(Picture::Close) }
                </button>
            }
        </div>
    }
}
