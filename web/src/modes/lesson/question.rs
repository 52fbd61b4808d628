//! An open question. A class first sees it without its choices.

use ringside_language::{text, translated};
use ringside_teaching::lesson::{Question, Text};
use ringside_viewer::modes::lesson::{LessonFrame, LessonMessage, Progress, QuestionStage};
use web_sys::{HtmlInputElement, SubmitEvent};
use yew::prelude::*;

use super::caption::with_terms;
use super::panel::NEXT_ID;
use crate::runtime::Runtime;
use crate::shell::CHOICES;
use crate::shell::on_step;

/// The element id of the form, to which the choices belong although they stand under the question.
const FORM: &str = "lesson-form";

/// Renders a question.
pub(super) fn question(
    runtime: &Runtime,
    frame: &LessonFrame,
    text: &Text,
    question: &Question,
    number: String,
    progress: &Progress,
) -> Html {
    let stage = progress.stage.unwrap_or(QuestionStage::Think);
    let on_submit = runtime
        .send_callback(LessonMessage::Next)
        .reform(|event: SubmitEvent| event.prevent_default());
    let act = {
        let runtime = runtime.clone();
        Callback::from(move |message: LessonMessage| runtime.send(message))
    };
    let word = match stage {
        QuestionStage::Think => text!("Show the choices"),
        QuestionStage::Choose => text!("See what happens"),
        QuestionStage::Await | QuestionStage::Explain => text!("Skip to the outcome"),
    };
    let model = runtime.model();
    let quorum = model.snapshot.frame.quorum;
    let count = question.choices.len();
    let shift = usize::from(frame.is_retry && !frame.is_before_class);
    let needs_pick = stage == QuestionStage::Choose
        && progress.picked_choice.is_none()
        && !frame.is_before_class;
    let choices = html! {
        <div class="lesson-choices" role="radiogroup" aria-labelledby="lesson-question">
            { for (0..count).map(|place| choice(text, question, (place + shift) % count, stage, progress, &act)) }
        </div>
    };
    html! {
        <form id={FORM} class="lesson-body" onsubmit={on_submit}>
            <p class="lesson-number">
                { number }
                if frame.question_to_answer().is_some() && question.choices.iter().any(|choice| choice.node.is_some() || choice.hash.is_some()) {
                    { " · " }<b>{ text!("tap the picture") }</b>
                }
                <span class="lesson-quorum">{ format!(" · N {}, R {}, W {}", quorum.n(), quorum.r(), quorum.w()) }</span>
            </p>
            // Before a class, the question stands above the picture until the run goes on.
            <h3 id="lesson-question" tabindex="-1" class={(frame.is_before_class && stage != QuestionStage::Await).then_some("visually-hidden")}
                aria-live={(!frame.is_before_class).then_some("polite")}>{ with_terms(translated(text.get(&question.id))) }</h3>
            if !frame.is_before_class {
                { choices }
            } else if stage == QuestionStage::Think {
                <p class="lesson-hint">
                    { text!("Think first. Say what you expect, or write it down, before you see the choices.") }
                </p>
            } else {
                if let Some(under_question) = gloo::utils::document().get_element_by_id(CHOICES) {
                    { create_portal(choices, under_question) }
                }
                { hands(text, question, stage, progress, &act) }
            }
            { earlier_captions(frame) }
            <div class="lesson-buttons" data-repeats="">
                <button type="submit" id={NEXT_ID} class="primary" disabled={needs_pick}>{ word }</button>
                if stage != QuestionStage::Await && model.steps.has(false) {
                    <button type="button" class="lesson-back" onclick={on_step(runtime, &model, false)}>{ text!("Back") }</button>
                }
            </div>
        </form>
    }
}

fn choice(
    text: &Text,
    question: &Question,
    index: usize,
    stage: QuestionStage,
    progress: &Progress,
    act: &Callback<LessonMessage>,
) -> Html {
    let on_pick = act.reform(move |_: Event| LessonMessage::Pick(index));
    let is_picked = progress.picked_choice == Some(index);
    html! {
        <label class={classes!("lesson-choice", is_picked.then_some("is-picked"))}>
            <input type="radio" form={FORM} name="lesson-choice" checked={is_picked} disabled={stage != QuestionStage::Choose}
                onchange={on_pick} />
            <span>{ translated(text.get(&question.choices[index].id)) }</span>
        </label>
    }
}

/// Renders the show of hands: a number for each choice, and bars. Nothing of it is stored or sent.
fn hands(
    text: &Text,
    question: &Question,
    stage: QuestionStage,
    progress: &Progress,
    act: &Callback<LessonMessage>,
) -> Html {
    let most = progress.hands.iter().copied().max().unwrap_or_default().max(1);
    let row = |index: usize| {
        let counted = progress.hands.get(index).copied().unwrap_or_default();
        let on_count = act.reform(move |event: InputEvent| {
            let input: HtmlInputElement = event.target_unchecked_into();
            // An empty field is no hand.
            LessonMessage::CountHands(index, input.value().parse().unwrap_or_default())
        });
        let said = translated(text.get(&question.choices[index].id));
        html! {
            <li>
                <label>
                    <span>{ said }</span>
                    <input type="number" min="0" max="9999" value={counted.to_string()} oninput={on_count}
                        disabled={stage != QuestionStage::Choose} />
                </label>
                <meter min="0" max={most.to_string()} value={counted.to_string()} aria-hidden="true"></meter>
            </li>
        }
    };
    html! {
        <details class="lesson-hands">
            <summary>{ text!("Show of hands") }</summary>
            <ul>{ for (0..question.choices.len()).map(row) }</ul>
        </details>
    }
}

/// Renders what the run has shown before its present caption.
pub(super) fn earlier_captions(frame: &LessonFrame) -> Html {
    // A class sees the card from afar, so it gets only the last caption.
    let skipped_count =
        frame.earlier_captions.len().saturating_sub(if frame.is_before_class { 1 } else { 4 });
    html! {
        if !frame.earlier_captions.is_empty() {
            <div class="lesson-so-far">
                <p class="lesson-hint">{ text!("So far:") }</p>
                <ol>{ for frame.earlier_captions.iter().skip(skipped_count).map(|caption| html! { <li>{ caption }</li> }) }</ol>
            </div>
        }
    }
}
