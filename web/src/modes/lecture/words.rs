//! The teacher's own words in the caption, with Show and Highlight beside them.

use gloo::utils::document;
use js_sys::Reflect;
use ringside_lab::story::Detail;
use ringside_language::text;
use ringside_teaching::lecture::LectureStep;
use ringside_viewer::ViewModel;
use ringside_viewer::guide::ShownCaption;
use ringside_viewer::modes::lecture::{LectureChange, LectureMessage};
use ringside_viewer::state::emphasis::{Emphasis, MAX_NOTE};
use wasm_bindgen::JsCast;
use web_sys::{HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::button;
use crate::runtime::{Runtime, use_runtime};
use crate::shell::{VIEW_BODY, caption_content, menu, sentence_with};
use crate::widgets::{focus, is_focus_lost};

/// The element ids of the menus "Show" and "Notes".
const SHOW_MENU: &str = "show-menu";
const NOTES_MENU: &str = "notes-menu";

/// Returns the handler of a field, which sends its text as a change.
pub(super) fn on_typing(
    runtime: &Runtime,
    change: impl Fn(String) -> LectureChange + 'static,
) -> Callback<InputEvent> {
    let runtime = runtime.clone();
    Callback::from(move |event: InputEvent| {
        let text = event
            .target()
            .and_then(|field| Reflect::get(&field, &"value".into()).ok()?.as_string());
        runtime.send(LectureMessage::Change(change(text.unwrap_or_default())));
    })
}

/// The element id of a hidden field. It takes the letters that are typed after `A`, until the field of the words is rendered.
pub(crate) const FIRST_LETTERS: &str = "first-letters";

/// Puts the cursor into the field of the slide or else of the words, after the letters that were typed meanwhile.
pub(super) fn focus_words() {
    let find = |selector| document().query_selector(selector).ok().flatten();
    let field = find(".slide .words-field").or_else(|| find(".words-field"));
    let typing = document().active_element().filter(|active| active.id() == FIRST_LETTERS);
    if let Some((field, typing)) = field.as_ref().zip(typing) {
        let typing: HtmlInputElement = typing.unchecked_into();
        field.unchecked_ref::<HtmlTextAreaElement>().set_value(&typing.value());
        typing.set_value("");
    }
    focus(field);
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
        <textarea class="words-field" rows="1" value={step.words.clone()} {placeholder} dir="auto"
            aria-label={text!("Your words")} title={text!("Your words")} style={format!("--letters:{}", headline.chars().count().div_ceil(2).max(1))}
            oninput={on_typing(runtime, set_words)} onkeydown={leave_on(&["Enter", "Escape"])} />
    }
}

fn detail_name(detail: Detail) -> &'static str {
    match detail {
        Detail::Key => text!("The key"),
        Detail::Walk => text!("Replicas"),
        Detail::People => text!("People"),
        Detail::Arrows => text!("Arrows"),
        Detail::Quorums => text!("Quorums"),
        Detail::Clocks | Detail::VersionClocks => text!("Clocks"),
        Detail::Votes => text!("Votes"),
        Detail::VoteTimes => text!("The votes’ times"),
        Detail::OtherKeys => text!("Other keys"),
        Detail::Shares => text!("The bars"),
        Detail::ReplicaCircles => text!("The replicas’ circles"),
        Detail::Ticks => text!("Ticks"),
        Detail::Counts => text!("Counts"),
        Detail::Holders => text!("Holders"),
        Detail::Shapes => text!("Shapes"),
        Detail::Flags => text!("“Stale” and “concurrent”"),
        Detail::StaleReads => text!("Stale reads"),
        Detail::FailedRequests => text!("Failed requests"),
        Detail::Latency => text!("Latency"),
        Detail::StaleReplicas => text!("Stale replicas"),
        Detail::Conflicts => text!("Conflicts"),
        Detail::LostWrites => text!("Lost writes"),
        Detail::RefusedHints => text!("Refused hints"),
        Detail::MissedOwnWrites => text!("Own write missed"),
        Detail::StateLine => text!("N, R, W and the mechanisms"),
    }
}

/// Renders the menu with a field for the note on each highlighted thing.
fn notes(runtime: &Runtime, emphasis: &Emphasis) -> Html {
    let field = |thing: &String| {
        let plot = Detail::ALL.iter().find(|detail| detail.name() == thing);
        let typed = emphasis
            .notes
            .iter()
            .find(|(other, _)| other == thing)
            .map_or_default(|(_, text)| text.clone());
        let owned = thing.clone();
        html! {
            <label key={thing.clone()}>
                <bdi>{ plot.map_or(thing.as_str(), |plot| detail_name(*plot)) }</bdi>
                <input type="text" dir="auto" value={typed} maxlength={MAX_NOTE.to_string()}
                    oninput={on_typing(runtime, move |note| LectureChange::SetNote { name: owned.clone(), note })} />
            </label>
        }
    };
    html! {
        <>
            <button type="button" popovertarget={NOTES_MENU}>{ text!("Notes") }</button>
            { menu(NOTES_MENU, text!("Your notes in the picture"), html! { <div>{ for emphasis.highlighted.iter().map(field) }</div> }) }
        </>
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
    let details = model.details().map(|detail| {
        let is_hidden = selection.hides(detail);
        tick(detail_name(detail), !is_hidden, LectureChange::ShowDetail(detail, is_hidden))
    });
    let entries = html! {
        <div>
            { tick(text!("The app’s sentence"), shows_sentence, LectureChange::ShowSentence(!shows_sentence)) }
            <fieldset><legend>{ model.layout.picture().title() }</legend>{ for details }</fieldset>
        </div>
    };
    html! {
        <div class="step-tools">
            <button type="button" popovertarget={SHOW_MENU}>{ text!("Show" in "a menu") }</button>
            { menu(SHOW_MENU, text!("What the step shows"), entries) }
            <HighlightButton is_picking={selection.is_picking} />
            if !selection.emphasis.highlighted.is_empty() && !selection.is_picking {
                { notes(runtime, &selection.emphasis) }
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
