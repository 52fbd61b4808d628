//! The text of an example, with each answer beside its line.
//!
//! A text area cannot show anything next to its lines. So a list with the same lines, in the same font, lies under it
//! and shows the answers. During a presentation, only the list is shown.

use std::rc::Rc;

use ringside_language::text;
use ringside_teaching::example::{MAX_LINES, before_comment, statement_without_answer};
use ringside_viewer::modes::example::{ExampleFrame, ExampleMessage, LineAnswer, Subject};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlDocument, HtmlTextAreaElement};
use yew::prelude::*;

use crate::runtime::{Runtime, use_runtime};
use crate::widgets::{value_mark, value_text};

/// The most lines that the list has. A longer text is refused anyway.
const MAX_ROWS: usize = MAX_LINES + 1;

/// The props of `ExampleText`.
#[derive(PartialEq, Properties)]
pub(super) struct ExampleTextProps {
    pub(super) frame: Rc<ExampleFrame>,
}

/// The text and its answers.
#[component]
pub(super) fn ExampleText(ExampleTextProps { frame }: &ExampleTextProps) -> Html {
    let runtime = use_runtime();
    let area = use_node_ref();
    let list = use_node_ref();
    // The browser owns the text while the user types, so that the cursor and Undo work as usual.
    use_effect_with(frame.revision, {
        let area = area.clone();
        let frame = frame.clone();
        move |_| {
            if let Some(area) = area.cast() {
                replace_text(&area, &frame);
            }
        }
    });
    // The answer comes later than its line, and can make the row taller.
    let answer = frame.answers.iter().find(|answer| answer.line == frame.line).cloned();
    use_effect_with((frame.line, answer, frame.is_presenting), {
        let list = list.clone();
        move |(_, _, is_presenting): &(u32, Option<LineAnswer>, bool)| {
            if *is_presenting && let Some(list) = list.cast::<Element>() {
                scroll_to_shown_line(&list);
            }
        }
    });
    let on = |send: fn(&Runtime, &HtmlTextAreaElement)| {
        let runtime = runtime.clone();
        let area = area.clone();
        Callback::from(move |()| {
            if let Some(area) = area.cast() {
                send(&runtime, &area);
            }
        })
    };
    let on_edit =
        on(|runtime, area| runtime.send(ExampleMessage::Edit(area.value(), line_of_cursor(area))));
    let on_move = on(|runtime, area| runtime.send(ExampleMessage::MoveTo(line_of_cursor(area))));
    let lines = frame.text.split('\n').take(MAX_ROWS).zip(1..);
    let lines = lines.filter(|(_, number)| {
        !frame.is_presenting_script() || frame.action_lines.binary_search(number).is_ok()
    });
    html! {
        <div ref={list} class={classes!("example-text", (frame.subject == Subject::Bars).then_some("has-bars"))} tabindex={frame.is_presenting.then_some("0")}>
            <div>
                if !frame.is_presenting {
                    <textarea ref={area} aria-label={text!("The text of the example")} aria-describedby="example-remarks"
                        aria-invalid={frame.error.is_some().to_string()} spellcheck="false" autocapitalize="off" autocomplete="off"
                        oninput={on_edit.reform(|_| ())} onkeyup={on_move.reform(|_| ())} onclick={on_move.reform(|_| ())}
                        onblur={runtime.send_callback(ExampleMessage::EndTyping)} />
                }
                <ol aria-label={text!("Lines and answers")}>
                    { for lines.map(|(line, number)| row(frame, line, number)) }
                </ol>
            </div>
        </div>
    }
}

fn row(frame: &ExampleFrame, line: &str, number: u32) -> Html {
    let answer = frame.answers.iter().find(|answer| answer.line == number);
    let is_broken = frame.error.as_ref().is_some_and(|error| error.line == number);
    let is_shown = frame.line == number && frame.error.is_none();
    let class = classes!(
        is_broken.then_some("is-broken"),
        answer.is_some_and(|answer| answer.is_warning).then_some("is-warning")
    );
    // A comment or an expected answer may give the answer away. Bars keep their indentation, which is their time.
    let line = match (frame.is_presenting, frame.subject == Subject::Bars) {
        (true, true) => before_comment(line).to_owned(),
        (true, false) => statement_without_answer(line),
        (false, _) => line.to_owned(),
    };
    html! {
        <li {class} aria-current={is_shown.then_some("step")}>
            <code>{ line }{ " " }</code>
            <span title={answer.map(|answer| answer.text.clone())}>{ answer.map(answer_text) }</span>
        </li>
    }
}

fn answer_text(answer: &LineAnswer) -> Html {
    if answer.values.is_empty() {
        return answer.text.as_str().into();
    }
    // The words of three siblings do not fit beside a line. The caption and the tooltip have them.
    if answer.values.len() > 2 {
        return html! {
            <b role="img" aria-label={answer.text.clone()}>
                { for answer.values.iter().map(|value| value_mark(value)) }
            </b>
        };
    }
    answer.values.iter().map(|value| html! { <b>{ value_text(value) }{ " " }</b> }).collect()
}

/// Returns the number of the line with the cursor. Browsers count in UTF-16.
fn line_of_cursor(area: &HtmlTextAreaElement) -> u32 {
    let cursor = area.selection_start().ok().flatten().unwrap_or_default();
    let text = area.value();
    1 + text.encode_utf16().take(cursor as usize).filter(|unit| *unit == u16::from(b'\n')).count()
        as u32
}

/// Puts the frame's text into the area, with the cursor at the end of the line that is shown.
fn replace_text(area: &HtmlTextAreaElement, frame: &ExampleFrame) {
    area.set_value(&frame.text);
    let end = length_of_lines(&frame.text, frame.line.max(1)) - 1;
    // This fails only for an element that has no cursor.
    _ = area.set_selection_range(end, end);
}

/// Counts the UTF-16 units in the first lines of a text, with a line break after each.
fn length_of_lines(text: &str, count: u32) -> u32 {
    let lines = text.split('\n').take(count as usize);
    lines.map(|line| line.encode_utf16().count() as u32 + 1).sum()
}

/// Returns a callback that types a text over the line with this number. The browser's Undo takes that back.
pub(super) fn replace_line(number: u32, line: String) -> Callback<MouseEvent> {
    Callback::from(move |_| {
        let document: HtmlDocument = gloo::utils::document().unchecked_into();
        let Ok(Some(area)) = document.query_selector(".example-text textarea") else { return };
        let area: HtmlTextAreaElement = area.unchecked_into();
        let [start, end] = [number - 1, number].map(|count| length_of_lines(&area.value(), count));
        // These fail only for an element that cannot be edited. No newer API adds to the browser's Undo.
        _ = area.focus();
        _ = area.set_selection_range(start, end - 1);
        _ = document.exec_command_with_show_ui_and_value("insertText", false, &line);
    })
}

fn scroll_to_shown_line(list: &Element) {
    if let Ok(Some(row)) = list.query_selector("[aria-current]") {
        let below_top =
            row.get_bounding_client_rect().top() - list.get_bounding_client_rect().top();
        list.set_scroll_top(list.scroll_top() + below_top as i32 - list.client_height() / 2);
    }
}
