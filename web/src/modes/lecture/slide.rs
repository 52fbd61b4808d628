//! What takes the place of a lecture's picture: a slide, the lecture's end, or the reason why a step does not open.
//! A slide can also stand beside the picture.

use ringside_language::text;
use ringside_teaching::lecture::slide_html;
use ringside_viewer::ViewModel;
use ringside_viewer::modes::lecture::{LectureChange, Slide};
use web_sys::HtmlElement;
use yew::prelude::*;

use super::words::{leave_on, on_typing};
use super::{edit_button, sharing_buttons};
use crate::browser::resize_observer::ResizeWatcher;
use crate::runtime::Runtime;

/// The largest letters of a slide, as shares of its room's height and width.
const MAX_SHARE_OF_HEIGHT: f64 = 0.068;
const MAX_SHARE_OF_WIDTH: f64 = 0.055;
/// The same for the width of the column beside a picture.
const MAX_SHARE_OF_COLUMN: f64 = 0.075;
/// The smallest letters, in pixels. A slide that does not fit with them scrolls.
const LEAST_PX: f64 = 9.0;

pub(crate) fn lecture_slide(runtime: &Runtime, model: &ViewModel) -> Html {
    let Some(frame) = &model.snapshot.lecture else { return Html::default() };
    let sentence = |words: String, below: Html| {
        html! { <div class="slide is-alone is-sentence"><p role="status" dir="auto">{ words }</p>{ below }</div> }
    };
    match &frame.slide {
        Some(Slide::Broken(reason)) => return sentence(reason.clone(), Html::default()),
        Some(Slide::End) => {
            let buttons = html! { <div class="slide-buttons">{ sharing_buttons(runtime, model, "") }{ edit_button(runtime, frame) }</div> };
            return sentence(
                text!("That was “{title}”.", title = frame.lecture.shown_title()),
                buttons,
            );
        }
        _ => {}
    }
    let markdown = frame.shown_step().and_then(|step| step.slide.clone()).unwrap_or_default();
    let is_beside = frame.slide.is_none();
    html! {
        <div class={if is_beside { "slide is-beside" } else { "slide is-alone" }}>
            if frame.is_editing && !frame.keeping.is_outdated() {
                <textarea class="words-field" value={markdown.clone()} dir="auto"
                    aria-label={text!("The slide’s text, in Markdown")} placeholder={text!("# A heading\n- a point\n- a **bold** point")}
                    oninput={on_typing(runtime, LectureChange::SetSlide)} onkeydown={leave_on(&["Escape"])} />
            }
            <FittedSlide {markdown} {is_beside} is_announced={!frame.is_editing} />
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct FittedSlideProps {
    markdown: String,
    is_beside: bool,
    is_announced: bool,
}

#[component]
fn FittedSlide(FittedSlideProps { markdown, is_beside, is_announced }: &FittedSlideProps) -> Html {
    let room = use_node_ref();
    let page = use_node_ref();
    use_effect_with(
        (room.clone(), page.clone(), *is_beside, markdown.clone()),
        |(room, page, is_beside, _)| {
            let share_of_width = if *is_beside { MAX_SHARE_OF_COLUMN } else { MAX_SHARE_OF_WIDTH };
            let elements = room.cast::<HtmlElement>().zip(page.cast::<HtmlElement>());
            let fit = move || {
                elements.iter().for_each(|(room, page)| fit_letters(room, page, share_of_width));
            };
            fit();
            let watcher = ResizeWatcher::watch(room.cast().as_ref(), fit);
            move || drop(watcher)
        },
    );
    html! {
        <div ref={room} class="slide-room">
            <div ref={page} class="slide-page" dir="auto" role={is_announced.then_some("status")}>
                { Html::from_html_unchecked(slide_html(markdown, 2).into()) }
            </div>
        </div>
    }
}

/// Gives a slide the largest letters with which it fits. Their size is relative to the room, so it also fits the second window.
fn fit_letters(room: &HtmlElement, page: &HtmlElement, share_of_width: f64) {
    let width = f64::from(room.client_width().max(1));
    let height = f64::from(room.client_height().max(1));
    let mut size_px = (MAX_SHARE_OF_HEIGHT * height).min(share_of_width * width);
    loop {
        let size =
            format!("min({:.2}cqw, {:.2}cqh)", 100.0 * size_px / width, 100.0 * size_px / height);
        _ = page.style().set_property("font-size", &size);
        let fits = page.offset_height() <= room.client_height()
            && page.scroll_width() <= page.client_width();
        if fits || size_px <= LEAST_PX {
            // The keyboard must be able to scroll it.
            return room.set_tab_index(if fits { -1 } else { 0 });
        }
        size_px *= 0.94;
    }
}
