//! The outline, in which a lecture is recorded and changed.

use std::rc::Rc;

use gloo::timers::callback::Timeout;
use gloo::utils::document;
use ringside_language::{count, text};
use ringside_teaching::lecture::{LecturePart, LectureStep, MAX_TITLE};
use ringside_viewer::modes::lecture::{
    Keeping, LectureChange, LectureFrame, LectureMessage, has_default_title, is_story, kind_of_part,
};
use ringside_viewer::state::lecture::Stop;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::words::{FIRST_LETTERS, focus_words, on_typing};
use super::{button, save_button, sharing_buttons};
use crate::runtime::{Runtime, use_runtime};
use crate::shell::{menu, menu_entry};
use crate::widgets::{Icon, focus, icon, is_focus_lost, reveal};

/// The element ids of the menus.
const PART_MENU: &str = "part-menu";
const STEP_MENU: &str = "step-menu";

#[derive(PartialEq, Properties)]
pub(super) struct OutlineProps {
    pub(super) frame: Rc<LectureFrame>,
    pub(super) is_typing_example: bool,
}

#[component]
pub(super) fn Outline(OutlineProps { frame, is_typing_example }: &OutlineProps) -> Html {
    let runtime = use_runtime();
    let is_renaming = use_state_eq(|| false);
    let lecture = &frame.lecture;
    // A step that has moved or gone takes its button with it.
    use_effect_with((frame.stop, lecture.step_count(), *is_renaming), |(.., is_renaming)| {
        let find = |selector| document().query_selector(selector).ok().flatten();
        let selected = find(".outline [aria-current]").or_else(|| find(".outline .primary"));
        reveal(selected.clone());
        if *is_renaming {
            focus(find(".outline li input"));
        } else if is_focus_lost() {
            focus(selected);
        }
    });
    // The field may be rendered after the outline, and a key that is typed meanwhile would be a shortcut.
    use_effect_with(frame.added_count, |count| {
        let timer = (*count > 0).then(|| Timeout::new(0, focus_words));
        move || drop(timer)
    });
    let is_outdated = frame.keeping.is_outdated();
    let parts = lecture
        .parts
        .iter()
        .enumerate()
        .map(|(index, part)| part_item(&runtime, frame, index, part, &is_renaming));
    html! {
        <aside class="outline" aria-label={text!("My lecture")}>
            <div class="outline-row">
                <input type="text" dir="auto" value={lecture.title.clone()} maxlength={MAX_TITLE.to_string()} aria-label={text!("Title of the lecture")} disabled={is_outdated}
                    oninput={on_typing(&runtime, LectureChange::SetTitle)} />
                <button type="button" class="icon-button" aria-label={text!("Close the outline")} title={text!("Close the outline")}
                    onclick={runtime.send_callback(LectureMessage::Close)}>{ icon(Icon::Close) }</button>
            </div>
            <div class="outline-actions">
                <button type="button" class={(!is_outdated).then_some("primary")} disabled={is_outdated} aria-keyshortcuts="Alt+A A" title={text!("Add this moment to the lecture (A)")}
                    onclick={on_first_click(&runtime, LectureChange::AddStep)}>{ text!("Add step") }</button>
                <button type="button" disabled={lecture.parts.is_empty()}
                    onclick={runtime.send_callback(LectureMessage::Present(Stop::default()))}>{ text!("Present") }</button>
            </div>
            if is_outdated { { keeping(&runtime, frame.keeping) } }
            <div class="outline-parts" inert={is_outdated}>
                <ol>{ for parts }</ol>
                if let Some(hint) = hint(frame, *is_typing_example) { <p>{ hint }</p> }
                <div class="outline-links">
                    <button type="button" class="link" onclick={on_first_click(&runtime, LectureChange::AddSlide)}>{ text!("Add slide") }</button>
                    <button type="button" class="link" onclick={on_first_click(&runtime, LectureChange::NewPart)}>{ text!("New part") }</button>
                    { button(&runtime, "link", text!("Add a ready part"), LectureMessage::ShowReadyParts) }
                </div>
            </div>
            <div class="outline-links">
                if !lecture.parts.is_empty() { { sharing_buttons(&runtime, &runtime.model(), "link") } }
                { save_button(&runtime, "link") }
            </div>
            if !is_outdated { { keeping(&runtime, frame.keeping) } }
            <input id={FIRST_LETTERS} class="visually-hidden" tabindex="-1" aria-hidden="true" oninput={on_typing(&runtime, LectureChange::SetWords)} />
        </aside>
    }
}

/// Returns the handler of a button that adds something, and so ignores the second click of a double click.
fn on_first_click(runtime: &Runtime, change: LectureChange) -> Callback<MouseEvent> {
    let send = runtime.send_callback(LectureMessage::Change(change));
    Callback::from(move |event: MouseEvent| {
        if event.detail() > 1 {
            focus_words();
        } else {
            send.emit(event);
        }
    })
}

/// Says what the browser's storage has of the lecture.
fn keeping(runtime: &Runtime, keeping: Keeping) -> Html {
    let words = match keeping {
        Keeping::Kept => return html! { <p>{ text!("Kept in this browser.") }</p> },
        Keeping::Refused => text!("Not kept: save the file."),
        Keeping::Changed => text!("Another tab has changed this lecture."),
        Keeping::Deleted => text!("This lecture was deleted in another tab."),
    };
    html! {
        <>
            <p class="is-unstored" role="alert">{ words }</p>
            if keeping.is_outdated() { { button(runtime, "primary", text!("Continue here"), LectureMessage::ContinueHere) } }
        </>
    }
}

/// Says what to do next, until the lecture shows that the user knows.
fn hint(frame: &LectureFrame, is_typing_example: bool) -> Option<&'static str> {
    let mut steps = frame.lecture.steps();
    let part = frame.lecture.parts.get(frame.stop.part);
    if is_typing_example && (frame.is_away || part.is_none()) {
        Some(text!("Add step adds your whole example as a part."))
    } else if part.is_none_or(LecturePart::is_empty) {
        Some(text!(
            "Act first: write, crash a node, or open a view. Then click Add step wherever you want to stop and talk. In class, your actions play from one step to the next."
        ))
    } else if frame.shown_step().is_some()
        && frame.slide.is_none()
        && steps.all(|step| step.words.is_empty())
    {
        Some(text!("To say it in your own words, type over the headline."))
    } else if part.is_some_and(has_default_title) {
        Some(text!("To name this part, click its “…” and Rename."))
    } else {
        None
    }
}

fn part_item(
    runtime: &Runtime,
    frame: &LectureFrame,
    index: usize,
    part: &LecturePart,
    is_renaming: &UseStateHandle<bool>,
) -> Html {
    let is_selected = index == frame.stop.part;
    let size = if part.is_ready() {
        kind_of_part(part).to_owned()
    } else {
        count!(part.steps.len() as u64, "# step", "# steps")
    };
    let needs_check = !is_selected && frame.steps_to_check.iter().any(|stop| stop.part == index);
    let steps = part.steps.iter().enumerate().map(|(step_index, step)| {
        step_item(runtime, frame, Stop { part: index, step: step_index }, step)
    });
    let rename = is_renaming.setter();
    let end_renaming = is_renaming.setter().to_callback();
    let on_key = end_renaming.filter_reform(|event: KeyboardEvent| {
        // Enter would go on to press the button that gets the focus.
        matches!(event.key().as_str(), "Enter" | "Escape")
            .then(|| event.prevent_default())
            .map(|()| false)
    });
    html! {
        <li>
            <div class={classes!("outline-row", (is_selected && part.steps.is_empty()).then_some("is-selected"))}>
                if is_selected && **is_renaming {
                    <input type="text" dir="auto" value={part.title.clone()} maxlength={MAX_TITLE.to_string()} aria-label={text!("Title of the part")}
                        oninput={on_typing(runtime, LectureChange::SetPartTitle)} onkeydown={move |event| _ = on_key.emit(event)}
                        onfocus={|event: FocusEvent| event.target_unchecked_into::<HtmlInputElement>().select()}
                        onblur={end_renaming.reform(|_| false)} />
                } else {
                    <button type="button" class="outline-item" aria-current={(is_selected && part.steps.is_empty()).then_some("step")}
                        onclick={runtime.send_callback(LectureMessage::GoTo(Stop::start_of(index)))}>
                        <b dir="auto">{ &part.title }{ check_mark(needs_check) }</b>{ " " }<small>{ size }</small>
                    </button>
                }
                if is_selected {
                    { menu_button(PART_MENU, text!("Change this part")) }
                    { part_menu(runtime, frame, Callback::from(move |_| rename.set(true))) }
                }
            </div>
            if is_selected && !part.is_ready() { <ol>{ for steps }</ol> }
        </li>
    }
}

fn step_item(runtime: &Runtime, frame: &LectureFrame, place: Stop, step: &LectureStep) -> Html {
    let is_selected = place == frame.stop;
    html! {
        <li class={classes!("outline-row", is_selected.then_some("is-selected"))}>
            <button type="button" class="outline-item" aria-current={is_selected.then_some("step")} onclick={runtime.send_callback(LectureMessage::GoTo(place))}>
                <small>{ place.step + 1 }</small>{ " " }
                <span dir="auto" class={(step.own_words().is_none() && step.slide.is_none()).then_some("is-usual")}>
                    { step.title() }{ check_mark(frame.steps_to_check.contains(&place)) }
                </span>
            </button>
            if is_selected {
                { menu_button(STEP_MENU, text!("Change this step")) }
                { step_menu(runtime, frame, step) }
            }
        </li>
    }
}

fn check_mark(needs_check: bool) -> Html {
    html! { if needs_check { <em title={text!("Its run differs from what you recorded, or it does not open.")}>{ text!("Check this step") }</em> } }
}

fn menu_button(menu: &'static str, label: &'static str) -> Html {
    html! { <button type="button" class="icon-button" aria-label={label} title={label} popovertarget={menu}>{ icon(Icon::More) }</button> }
}

fn part_menu(runtime: &Runtime, frame: &LectureFrame, on_rename: Callback<MouseEvent>) -> Html {
    let index = frame.stop.part;
    let entry = |label, change| {
        menu_entry(PART_MENU, label, runtime.send_callback(LectureMessage::Change(change)))
    };
    let parts = &frame.lecture.parts;
    let can_join = index > 0 && !parts[index - 1].is_ready() && !parts[index].is_ready();
    let entries = html! {
        <div>
            { menu_entry(PART_MENU, text!("Rename"), on_rename) }
            if is_story(&parts[index]) { { entry(text!("Turn into steps"), LectureChange::TurnIntoSteps) } }
            if can_join { { entry(text!("Join with the part above"), LectureChange::JoinPart) } }
            { menu_entry(PART_MENU, text!("Present from here"), runtime.send_callback(LectureMessage::Present(Stop::start_of(index)))) }
            if index > 0 { { entry(text!("Move up"), LectureChange::MovePart { forward: false }) } }
            if index + 1 < frame.lecture.parts.len() { { entry(text!("Move down"), LectureChange::MovePart { forward: true }) } }
            { entry(text!("Delete this part"), LectureChange::DeletePart) }
        </div>
    };
    menu(PART_MENU, text!("Change this part"), entries)
}

fn step_menu(runtime: &Runtime, frame: &LectureFrame, step: &LectureStep) -> Html {
    let Stop { part, step: index } = frame.stop;
    let parts = &frame.lecture.parts;
    let has_steps = |parts: &[LecturePart]| parts.iter().any(|part| !part.is_ready());
    let has_later_step = index + 1 < parts[part].steps.len();
    let entry = |label, change| {
        menu_entry(STEP_MENU, label, runtime.send_callback(LectureMessage::Change(change)))
    };
    let can_accept = frame.steps_to_check.contains(&frame.stop) && frame.slide.is_none();
    let entries = html! {
        <div>
            { menu_entry(STEP_MENU, text!("Present from here"), runtime.send_callback(LectureMessage::Present(frame.stop))) }
            if can_accept { { entry(text!("Accept the new run"), LectureChange::Accept) } }
            if !step.is_slide() { { entry(text!("Use this view"), LectureChange::UseThisView) } }
            if step.is_beside {
                { entry(text!("Delete the slide"), LectureChange::RemoveSlide) }
            } else if step.slide.is_none() {
                { entry(text!("Add a slide beside it"), LectureChange::PutSideBySide) }
            } else if frame.lecture.run_at(part, index).is_some() {
                { entry(text!("Show it beside the picture"), LectureChange::PutSideBySide) }
            }
            if index > 0 || has_steps(&parts[..part]) { { entry(text!("Move up"), LectureChange::MoveStep { forward: false }) } }
            if has_later_step || has_steps(&parts[part + 1..]) { { entry(text!("Move down"), LectureChange::MoveStep { forward: true }) } }
            if has_later_step { { entry(text!("Record again from here"), LectureChange::RecordAgain) } }
            { entry(text!("Delete this step"), LectureChange::DeleteStep) }
        </div>
    };
    menu(STEP_MENU, text!("Change this step"), entries)
}
