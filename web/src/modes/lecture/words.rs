//! The teacher's own words in the caption, with Show and Highlight beside them.

use gloo::utils::document;
use js_sys::Reflect;
use ringside_lab::story::RingDetail;
use ringside_language::text;
use ringside_teaching::lecture::{LectureStep, MAX_WORDS};
use ringside_viewer::ViewModel;
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::modes::lecture::{LectureChange, LectureMessage};
use yew::prelude::*;

use super::button;
use crate::runtime::{Runtime, use_runtime};
use crate::shell::{VIEW_BODY, caption_content, menu, sentence_with};
use crate::widgets::{focus, is_focus_lost};

/// The element id of the menu "Show".
const SHOW_MENU: &str = "show-menu";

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

/// Puts the cursor into the field of the words or of the slide.
pub(super) fn focus_words() {
    focus(document().query_selector(".words-field").ok().flatten());
}

/// Returns the handler that leaves a field at one of these keys.
pub(super) fn leave_on(keys: &'static [&'static str]) -> Callback<KeyboardEvent> {
    Callback::from(move |event: KeyboardEvent| {
        if keys.contains(&event.key().as_str()) && !event.is_composing() {
            event.prevent_default();
            event.stop_propagation();
            focus(document().get_element_by_id(VIEW_BODY));
        }
    })
}

/// Renders the caption of the selected step, with a field over its headline. The second window leaves the field out.
pub(crate) fn lecture_caption(runtime: &Runtime, model: &ViewModel) -> Html {
    let frame = model.snapshot.lecture.as_ref().filter(|frame| !frame.keeping.is_outdated());
    let step = frame.filter(|frame| frame.slide.is_none()).and_then(|frame| frame.shown_step());
    let (field, tools) = match (step, &model.caption) {
        (Some(step), ShownCaption::Picture(caption)) => {
            (field(runtime, step, &caption.headline), tools(runtime, model))
        }
        _ => Default::default(),
    };
    let content = html! { <>{ field }{ caption_content(model, |text| text.into()) }</> };
    sentence_with(runtime, model, content, tools)
}

fn field(runtime: &Runtime, step: &LectureStep, headline: &str) -> Html {
    let placeholder = if headline.is_empty() { text!("Your words") } else { headline }.to_owned();
    let set_words = |words: String| LectureChange::SetWords(words.replace('\n', " "));
    html! {
        <textarea class="words-field" rows="1" value={step.words.clone()} {placeholder} dir="auto" maxlength={MAX_WORDS.to_string()}
            aria-label={text!("Your words")} title={text!("Your words")} style={format!("--letters:{}", headline.chars().count().div_ceil(2).max(1))}
            oninput={on_typing(runtime, set_words)} onkeydown={leave_on(&["Enter", "Escape"])} />
    }
}

fn detail_name(detail: RingDetail) -> &'static str {
    match detail {
        RingDetail::Walk => text!("Replicas"),
        RingDetail::People => text!("People"),
        RingDetail::Clocks => text!("Clocks"),
        RingDetail::Votes => text!("Votes"),
        RingDetail::OtherKeys => text!("Other keys"),
        RingDetail::Shares => text!("The bars of Ranges"),
        RingDetail::Flags => text!("“Stale” and “concurrent”"),
    }
}

/// Renders Show and Highlight.
fn tools(runtime: &Runtime, model: &ViewModel) -> Html {
    let selection = &model.selection;
    let tick = |label: &'static str, is_shown: bool, change: LectureChange| {
        let onchange = runtime.send_callback(LectureMessage::Change(change));
        html! { <label><input type="checkbox" checked={is_shown} {onchange} />{ label }</label> }
    };
    let shows_sentence = model.spoken_sentence.is_none();
    let is_listed = |detail: &RingDetail| match detail {
        RingDetail::Shares => model.layout.shows_ranges() || selection.hides(*detail),
        RingDetail::Flags => selection.hides(*detail),
        _ => true,
    };
    let details = RingDetail::ALL.into_iter().filter(is_listed).map(|detail| {
        let is_hidden = selection.hides(detail);
        tick(detail_name(detail), !is_hidden, LectureChange::ShowDetail(detail, is_hidden))
    });
    let entries = html! {
        <div>
            { tick(text!("The app’s sentence"), shows_sentence, LectureChange::ShowSentence(!shows_sentence)) }
            <fieldset><legend>{ text!("On the ring") }</legend>{ for details }</fieldset>
        </div>
    };
    html! {
        <div class="step-tools">
            <button type="button" popovertarget={SHOW_MENU}>{ text!("Show" in "a menu") }</button>
            { menu(SHOW_MENU, text!("What the step shows"), entries) }
            <HighlightButton is_picking={selection.is_picking} />
            if !selection.emphasis.highlighted.is_empty() && !selection.is_picking {
                { button(runtime, "link", text!("Remove the highlight"), LectureMessage::Change(LectureChange::ClearHighlight)) }
            }
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct HighlightButtonProps {
    is_picking: bool,
}

#[component]
fn HighlightButton(&HighlightButtonProps { is_picking }: &HighlightButtonProps) -> Html {
    let runtime = use_runtime();
    let element = use_node_ref();
    // The buttons over the picture go when the choosing ends.
    use_effect_with((element.clone(), is_picking), |(element, is_picking)| {
        let element = is_picking.then(|| element.clone());
        move || focus(element.and_then(|element| element.cast()).filter(|_| is_picked_or_lost()))
    });
    html! {
        <>
            <button type="button" ref={element} aria-pressed={is_picking.to_string()}
                onclick={runtime.send_callback(LectureMessage::Pick(!is_picking))}>{ text!("Highlight") }</button>
            <span role="status">if is_picking { { text!("Click a node, a person, a version or a row. Esc ends this.") } }</span>
        </>
    }
}

fn is_picked_or_lost() -> bool {
    is_focus_lost() || document().query_selector(".picks :focus").ok().flatten().is_some()
}
