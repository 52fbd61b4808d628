//! The teacher's own words: the field in the caption, and the slide that takes the place of the picture.

use js_sys::Reflect;
use ringside_language::text;
use ringside_viewer::ViewModel;
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::modes::lecture::{LectureChange, LectureMessage, Slide};
use yew::prelude::*;

use super::{edit_button, sharing_buttons};
use crate::runtime::Runtime;
use crate::shell::{caption_content, sentence_with};

/// Returns the handler of a field, which sends its text as a change.
pub(super) fn on_typing(
    runtime: &Runtime,
    change: fn(String) -> LectureChange,
) -> Callback<InputEvent> {
    let runtime = runtime.clone();
    Callback::from(move |event: InputEvent| {
        let text = event
            .target()
            .and_then(|field| Reflect::get(&field, &"value".into()).ok()?.as_string());
        runtime.send(LectureMessage::Change(change(text.unwrap_or_default())));
    })
}

/// Renders the caption of the selected step, with a field over its headline. The second window leaves the field out.
pub(crate) fn lecture_caption(runtime: &Runtime, model: &ViewModel) -> Html {
    let step = model
        .snapshot
        .lecture
        .as_ref()
        .filter(|frame| !frame.keeping.is_outdated())
        .and_then(|frame| frame.shown_step());
    let field = match (step, &model.caption) {
        (Some(step), ShownCaption::Picture(caption)) if !step.is_words_only => html! {
            <input type="text" class="words-field" value={step.words.clone()} placeholder={caption.headline.clone()} dir="auto"
                maxlength={step.max_words().to_string()} aria-label={text!("Your words")} title={text!("Your words")}
                style={format!("--letters:{}", caption.headline.chars().count())} oninput={on_typing(runtime, LectureChange::SetWords)} />
        },
        _ => Html::default(),
    };
    sentence_with(
        runtime,
        model,
        html! { <>{ field }{ caption_content(model, |text| text.into()) }</> },
        Html::default(),
    )
}

/// Renders what takes the place of the picture.
pub(crate) fn lecture_slide(runtime: &Runtime, model: &ViewModel) -> Html {
    let Some(frame) = &model.snapshot.lecture else { return Html::default() };
    let step = frame.shown_step();
    let words = match &frame.slide {
        Some(Slide::Broken(reason)) => reason.clone(),
        Some(Slide::End) => text!("That was “{title}”.", title = frame.lecture.title),
        _ => step.map_or_default(|step| step.words.clone()),
    };
    let edited = step.filter(|_| {
        frame.is_editing && !frame.keeping.is_outdated() && frame.slide == Some(Slide::Words)
    });
    let style = format!(
        "--letters:{};--lines:{}",
        words.chars().count().max(1),
        words.lines().count().max(1)
    );
    html! {
        <div class="slide" {style}>
            if let Some(step) = edited {
                <textarea class="words-field" value={words.clone()} maxlength={step.max_words().to_string()} aria-label={text!("Your words")} dir="auto"
                    placeholder={text!("A title, a question, or three points")} oninput={on_typing(runtime, LectureChange::SetWords)} />
            }
            <p role="status" dir="auto">{ words }</p>
            if frame.slide == Some(Slide::End) {
                <div class="slide-buttons">{ sharing_buttons(runtime, model, "") }{ edit_button(runtime, frame) }</div>
            }
        </div>
    }
}
