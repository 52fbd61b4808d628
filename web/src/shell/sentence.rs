//! The caption above the picture, and the actions that it offers.

use ringside_language::text;
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::modes::lecture::LectureMessage;
use ringside_viewer::state::embedding::Embedding;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::offer::Offer;
use ringside_viewer::state::stage::Controls;
use ringside_viewer::{LayoutMessage, Message, ViewModel, format};
use yew::prelude::*;

use super::step_row::StepButtons;
use crate::runtime::Runtime;
use crate::widgets::{Icon, icon};

/// The element id of the place under a question, into which a lesson renders its choices.
pub(crate) const CHOICES: &str = "caption-choices";

/// A longer second line gets smaller letters, and may wrap.
const MAX_DETAIL_LETTERS: usize = 72;

/// Renders the sentence, with the actions that it offers. `story_bar` is the way through a story, if one is told.
pub(crate) fn sentence(runtime: &Runtime, model: &ViewModel, story_bar: Html) -> Html {
    sentence_with(runtime, model, caption_content(model, |text| text.into()), story_bar)
}

/// Renders a caption's content, with `below` and the offered actions under it.
pub(crate) fn sentence_with(
    runtime: &Runtime,
    model: &ViewModel,
    content: Html,
    below: Html,
) -> Html {
    let longest = model.guide.longest_caption();
    let is_lecture = model.is_presenting_lecture();
    let on_title: Message = if is_lecture {
        LectureMessage::ShowParts.into()
    } else {
        LayoutMessage::ShowPanel(Some(SidePanel::Script)).into()
    };
    html! {
        <div class="caption">
            <div class="caption-room" aria-hidden="true" data-longest={longest.map(str::to_owned)} />
            // A screen reader may speak the label of a live region in place of its text, so a wrapper has the label.
            <div class="caption-text" role="group" aria-label={text!("What happens")}>
                <div role="status" aria-live={if model.is_caption_busy() { "off" } else { "polite" }}>{ content }</div>
            </div>
            <div class="caption-acts">
                { below }
                <div id={CHOICES} />
                if model.stage.controls == Controls::Reader {
                    // The reader's bar leads on.
                } else if let Some(row) = model.snapshot.step_row.clone().filter(|_| is_lecture || model.embedding.is_none()) {
                    <StepButtons has_previous={model.steps.has(false)} {row} on_title={runtime.send_callback(on_title)} is_plain={model.guide.has_lesson_card()} />
                } else if is_lecture || (matches!(model.embedding, None | Some(Embedding::Interactive))
                    && (model.guide.has_row_of_offers() || model.guide.left_guide().is_some())) {
                    { offers(runtime, model) }
                }
            </div>
            { Html::VRef(place_beside_offers().into()) }
        </div>
    }
}

/// Renders the words of the caption. `narration` renders a text of a story or a lesson.
pub(crate) fn caption_content(model: &ViewModel, narration: fn(&str) -> Html) -> Html {
    let spoken =
        |label: &str| html! { <span class="visually-hidden">{ format!("{label}: ") }</span> };
    match &model.caption {
        ShownCaption::Picture(caption) => {
            // The second line is not bold, and so a sixth narrower.
            let detail_letters = caption.detail.chars().count();
            let is_long = detail_letters > MAX_DETAIL_LETTERS;
            let letters = caption.headline.chars().count().max(if is_long {
                0
            } else {
                detail_letters * 5 / 6
            });
            // Words that stand alone have both lines.
            let letters =
                if model.spoken_sentence.is_some() { letters.div_ceil(2) } else { letters };
            html! {
                <p class="caption-lines" style={format!("--letters:{}", letters.max(1))}>
                    <b dir="auto">{ &caption.headline }</b>{ " " }<span class={classes!("caption-detail", is_long.then_some("is-long"))}>{ &caption.detail }</span>
                    if let Some(sentence) = &model.spoken_sentence { <span class="visually-hidden">{ sentence }</span> }
                </p>
            }
        }
        ShownCaption::Title(title) => html! { <p>{ narration(title) }</p> },
        ShownCaption::Step { label, text } => html! { <p>{ spoken(label) }{ narration(text) }</p> },
        ShownCaption::Rules { label, rules, suggestion } => html! {
            <p class="caption-rules">{ spoken(label) }<b>{ rules }</b>{ " " }<small>{ suggestion }</small></p>
        },
        ShownCaption::Question { context, question, choices } => html! {
            <>
                <p><small>{ context }</small><b>{ question }</b></p>
                // Only the second window shows this list. The first has the lesson's buttons.
                if model.stage.has_second_window {
                    { choice_list(choices) }
                }
            </>
        },
    }
}

/// Renders the choices of a question for a room, with the hands that were raised for each.
fn choice_list(choices: &[(String, u32)]) -> Html {
    let most = choices.iter().map(|(_, hands)| *hands).max().unwrap_or_default();
    let item = |(choice, hands): &(String, u32)| {
        html! {
            <li>
                { choice }
                if most > 0 {
                    <meter min="0" max={most.to_string()} value={hands.to_string()} aria-label={choice.clone()} />
                    <b>{ hands }</b>
                }
            </li>
        }
    };
    html! { <ol class="room-choices">{ for choices.iter().map(item) }</ol> }
}

/// Renders the actions that the caption offers, with the words that lead to them.
fn offers(runtime: &Runtime, model: &ViewModel) -> Html {
    let snapshot = &model.snapshot;
    let prompt = model.prompt().filter(|_| !model.is_presenting_lecture());
    let offer = |(index, offer): (usize, &Offer)| {
        // A step's button and "Skip ahead" replace each other, so both are as wide as the wider label.
        let twin = match (index, snapshot.playing_step) {
            (0, Some(step)) => Some(step.label()),
            (0, None) if snapshot.has_filled_offer && prompt.is_some() => {
                Some(Offer::SkipAhead.label())
            }
            _ => None,
        };
        let class = match offer {
            _ if index == 0 && snapshot.has_filled_offer => "primary",
            _ if twin.is_some() => "skips-step",
            Offer::ShowAlert => "link offer-alert",
            _ => "link",
        };
        html! { <button type="button" {class} data-twin={twin} onclick={runtime.send_callback(*offer)}>{ snapshot.label_of(*offer) }</button> }
    };
    let is_in_tour = model.guide.tour_part().is_some() && !model.is_presenting_lecture();
    let reached_mark = model.reached_mark.filter(|_| model.embedding.is_none());
    html! {
        <div class="offers" role="group" aria-label={text!("Next")}>
            if let Some(prompt) = &prompt {
                <span class={classes!(is_in_tour.then_some("tour-part"))}>{ prompt }</span>
            } else if let Some(mark) = reached_mark {
                <span role="status">
                    { text!("{what} at {at}", what = format::capitalised(mark.kind.name()), at = format::moment(mark.at)) }
                </span>
            }
            <>{ for snapshot.offers.iter().enumerate().map(offer) }</>
            if is_in_tour {
                <button type="button" class="icon-button" aria-label={text!("Leave the tour")}
                    title={text!("Leave the tour")} onclick={runtime.send_callback(Message::CloseTour)}>
                    { icon(Icon::Close) }
                </button>
            }
        </div>
    }
}

/// Returns the element in which Stage has the controls of the view. It outlives the caption, so a view never has to look for it.
pub(crate) fn place_beside_offers() -> web_sys::Element {
    thread_local! {
        static PLACE: web_sys::Element = {
            let place = gloo::utils::document().create_element("div").expect("the tag is valid");
            place.set_id("caption-tools");
            place
        };
    }
    PLACE.with(Clone::clone)
}
