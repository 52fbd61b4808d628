//! The event log: one line for each event of the run, with the newest line at the bottom.

use std::rc::Rc;

use ringside_lab::RequestId;
use ringside_lab::frame::{LogFilter, LogLine};
use ringside_language::{count, text};
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use super::log_row::LogRow;
use crate::keys;
use crate::keys::{KeyScope, ScopedAction};

/// The props of `EventLog`.
#[derive(PartialEq, Properties)]
pub(crate) struct EventLogProps {
    /// The most recent lines, oldest first.
    pub(crate) lines: Rc<Vec<LogLine>>,
    /// The filter that they have passed.
    pub(crate) filter: LogFilter,
    /// The selected operation.
    pub(crate) selected: Option<RequestId>,
    /// Called with a line's operation when the user asks for an explanation of its outcome.
    pub(crate) on_why: Callback<RequestId>,
    /// Called with a line's operation when the user selects it.
    pub(crate) on_select: Callback<RequestId>,
    /// Takes a line number, and returns the recent lines up to that number. The result can begin earlier than `lines`.
    pub(crate) fetch_lines_up_to: Callback<u64, Rc<Vec<LogLine>>>,
}

/// The log counts as scrolled to the bottom if it is at most this far from the bottom.
const NEAR_BOTTOM_PX: i32 = 24;

/// The event log. It shows new lines as they arrive, until the user scrolls up. The log then freezes its lines and only
/// counts the new events. It is not an ARIA live region, because another component announces events to screen readers.
#[component]
pub(crate) fn EventLog(props: &EventLogProps) -> Html {
    let frozen_lines = use_state(|| None::<Rc<Vec<LogLine>>>);
    use_effect_with(props.filter.clone(), {
        let frozen_lines = frozen_lines.clone();
        move |_| frozen_lines.set(None)
    });
    let is_filtered = props.filter != LogFilter::default();
    let lines = (*frozen_lines).clone().unwrap_or_else(|| props.lines.clone());
    let on_scroll = {
        let frozen_lines = frozen_lines.clone();
        let newest_lines = props.lines.clone();
        let fetch_lines_up_to = props.fetch_lines_up_to.clone();
        Callback::from(move |event: Event| {
            let Some(list) = event.target().and_then(|target| target.dyn_into::<Element>().ok())
            else {
                return;
            };
            // The stylesheet lays the list out from the bottom, so `scroll_top` is zero at the bottom and negative
            // above. Freeze the lines when the user scrolls away from the bottom, and unfreeze them when the user
            // returns.
            match (&*frozen_lines, -list.scroll_top() > NEAR_BOTTOM_PX) {
                (None, true) => {
                    frozen_lines.set(Some(lines_to_freeze(&newest_lines, &fetch_lines_up_to)));
                }
                (Some(_), false) => frozen_lines.set(None),
                _ => {}
            }
        })
    };
    let list = use_node_ref();
    let on_jump_to_newest = {
        let frozen_lines = frozen_lines.clone();
        let list = list.clone();
        Callback::from(move |_: MouseEvent| {
            frozen_lines.set(None);
            if let Some(list) = list.cast::<Element>() {
                list.set_scroll_top(0);
            }
        })
    };
    let unseen_count = frozen_lines
        .as_ref()
        .filter(|_| !is_filtered)
        .map_or(0, |frozen_lines| count_unseen(frozen_lines, &props.lines));
    // The Tab key stops at only one line, the newest line about an operation. The arrow keys reach the others.
    let tab_stop_index = lines.iter().rposition(|line| line.request.is_some());
    let yew_keys = use_yew_keys(&lines);
    let render_row = |(index, line): (usize, &LogLine)| {
        let selected = line.request.is_some() && line.request == props.selected;
        html! {
            <LogRow key={yew_keys[index]} line={line.clone()} {selected} is_tab_stop={tab_stop_index == Some(index)}
                on_why={props.on_why.clone()} on_select={props.on_select.clone()} />
        }
    };
    html! {
        <div class="event-log">
            <div ref={list} class="log-scroll" role="log" aria-label={text!("Event log")} aria-live="off"
                tabindex="0" onscroll={on_scroll} onkeydown={Callback::from(|event: KeyboardEvent| move_focus_between_lines(&event))}>
                if lines.is_empty() {
                    <p class="empty">{ if is_filtered { text!("No recent event matches.") } else { text!("Nothing has happened yet.") } }</p>
                }
                <ol>{ for lines.iter().enumerate().map(render_row) }</ol>
            </div>
            if frozen_lines.is_some() {
                <button type="button" class="to-newest" onclick={on_jump_to_newest}>
                    { newest_label(unseen_count) }
                </button>
            }
        </div>
    }
}

/// Returns a Yew key for each line. A line keeps its Yew key while the line is listed. A new line takes the Yew key of
/// a removed line, so Yew reuses the removed line's DOM elements, which is much cheaper than creating new elements.
#[hook]
fn use_yew_keys(lines: &[LogLine]) -> Vec<u32> {
    let previous_keys = use_mut_ref(Vec::<(u64, u32)>::new);
    let yew_keys = assign_yew_keys(lines.iter().map(|line| line.number), &previous_keys.borrow());
    previous_keys
        .replace(lines.iter().map(|line| line.number).zip(yew_keys.iter().copied()).collect());
    yew_keys
}

/// Returns a Yew key for each of the ascending line `numbers`, as described at `use_yew_keys`. `previous_keys` holds
/// the pairs of line number and Yew key from the previous render.
fn assign_yew_keys(
    numbers: impl Iterator<Item = u64> + Clone,
    previous_keys: &[(u64, u32)],
) -> Vec<u32> {
    let previous_index =
        |number: u64| previous_keys.binary_search_by_key(&number, |(number, _)| *number).ok();
    let mut is_free = vec![true; previous_keys.len()];
    numbers.clone().filter_map(previous_index).for_each(|index| is_free[index] = false);
    let free_keys =
        previous_keys.iter().zip(is_free).filter(|(_, is_free)| *is_free).map(|((_, key), _)| *key);
    let first_unused_key = previous_keys.iter().map(|(_, key)| key + 1).max().unwrap_or_default();
    let mut available_keys = free_keys.chain(first_unused_key..);
    numbers
        .map(|number| {
            previous_index(number).map_or_else(
                || available_keys.next().unwrap_or(first_unused_key),
                |index| previous_keys[index].1,
            )
        })
        .collect()
}

/// Returns the lines to freeze when the user scrolls up: `shown_lines`, preceded by the older lines that can be
/// fetched.
fn lines_to_freeze(
    shown_lines: &Rc<Vec<LogLine>>,
    fetch_lines_up_to: &Callback<u64, Rc<Vec<LogLine>>>,
) -> Rc<Vec<LogLine>> {
    let fetched_lines = shown_lines.last().map(|last| fetch_lines_up_to.emit(last.number));
    fetched_lines
        .filter(|fetched_lines| fetched_lines.len() > shown_lines.len())
        .unwrap_or_else(|| shown_lines.clone())
}

/// Returns the label of the button that jumps back to the newest line.
fn newest_label(unseen_count: u64) -> String {
    if unseen_count == 0 {
        text!("↓ Jump to the newest").to_owned()
    } else {
        count!(unseen_count, "↓ # new event", "↓ # new events")
    }
}

/// Counts the events that have happened since the log was frozen.
fn count_unseen(frozen_lines: &[LogLine], newest_lines: &[LogLine]) -> u64 {
    let last_number = |lines: &[LogLine]| lines.last().map_or(0, |line| line.number);
    last_number(newest_lines).saturating_sub(last_number(frozen_lines))
}

/// Handles the arrow keys, Home and End, which move the focus from line to line. Lines without a button are skipped.
fn move_focus_between_lines(event: &KeyboardEvent) {
    let Some(navigation) = keys::scoped_action(KeyScope::Log, &event.key()) else { return };
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    if matches!(navigation, ScopedAction::First | ScopedAction::Last) {
        focus_first_or_last_line(event, target.as_ref(), navigation == ScopedAction::Last);
        return;
    }
    let forward = navigation == ScopedAction::Next;
    let row = target.and_then(|button| button.closest("li").ok().flatten());
    let adjacent_row = |row: Element| {
        if forward { row.next_element_sibling() } else { row.previous_element_sibling() }
    };
    let mut row = row.and_then(adjacent_row);
    while let Some(candidate) = row {
        if let Ok(Some(button)) = candidate.query_selector("button") {
            if let Ok(button) = button.dyn_into::<HtmlElement>() {
                event.prevent_default();
                let _ = button.focus();
            }
            return;
        }
        row = adjacent_row(candidate);
    }
}

/// Moves the focus to the first or the last line that has a button.
fn focus_first_or_last_line(event: &KeyboardEvent, target: Option<&Element>, to_last: bool) {
    let log = target.and_then(|element| element.closest("[role=log]").ok().flatten());
    let Some(buttons) = log.and_then(|log| log.query_selector_all("button.log-time").ok()) else {
        return;
    };
    let index = if to_last { buttons.length().saturating_sub(1) } else { 0 };
    if let Some(button) = buttons.item(index).and_then(|node| node.dyn_into::<HtmlElement>().ok()) {
        event.prevent_default();
        let _ = button.focus();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_line_takes_over_the_key_of_one_that_has_gone() {
        let first = assign_yew_keys([5, 6, 9].into_iter(), &[]);
        assert_eq!(first, [0, 1, 2]);
        let before = [(5, 0), (6, 1), (9, 2)];
        assert_eq!(assign_yew_keys([6, 9, 12, 13].into_iter(), &before), [1, 2, 0, 3]);
        assert_eq!(assign_yew_keys([20, 30, 44].into_iter(), &before), first);
    }
}
